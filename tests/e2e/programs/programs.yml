---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# How each folder beside this file becomes programs: its go.mod names the module and, as tools, the main packages; a
# main.go there is one of our own, of parts of the module.
#   version  the variable of Kubespray that says which version is wanted; without it, the one in go.mod
#   stamp    variables of the linker; {version} is the version without v, {major} and {minor} its parts
#   staging  the module's own go.mod has parts of it in folders beside it: take the published ones, v0 for v1
#   cgo      needs a C compiler; tags and ldflags go to the Go toolchain as they are
#   names    what a program is called where its package's last part does not say so
kubernetes:
  version: kube_version
  staging: true
  stamp:
    k8s.io/component-base/version.gitVersion: v{version}
    k8s.io/component-base/version.gitMajor: "{major}"
    k8s.io/component-base/version.gitMinor: "{minor}"
    k8s.io/component-base/version.gitTreeState: clean
    k8s.io/client-go/pkg/version.gitVersion: v{version}
    k8s.io/client-go/pkg/version.gitMajor: "{major}"
    k8s.io/client-go/pkg/version.gitMinor: "{minor}"
    k8s.io/client-go/pkg/version.gitTreeState: clean
etcd:
  version: etcd_version
  names: {server: etcd}
containerd:
  version: containerd_version
  tags: no_btrfs
  stamp: {github.com/containerd/containerd/v2/version.Version: "v{version}"}
runc:
  version: runc_version
  cgo: true
  tags: seccomp
  stamp: {main.version: "{version}"}
cni-plugins:
  version: cni_version
  stamp: {github.com/containernetworking/plugins/pkg/utils/buildversion.BuildVersion: "v{version}"}
flannel-cni: {}
flannel:
  version: flannel_version
  cgo: true
  ldflags: -extldflags -static
  stamp: {github.com/flannel-io/flannel/pkg/version.Version: "v{version}"}
  names: {flannel: flanneld}
coredns:
  version: coredns_version
crictl:
  version: crictl_version
  stamp: {sigs.k8s.io/cri-tools/pkg/version.Version: "v{version}"}
registry: {}
metrics-server:
  stamp: {k8s.io/client-go/pkg/version.gitVersion: "v{version}"}
kube-router: {}
