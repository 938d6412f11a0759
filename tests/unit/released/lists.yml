---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# Sample host lists with the expected hosts, grouped by the first release that could parse them. In `file`, each
# character is one byte.
0.1.0:
  - file: "\xEF\xBB\xBF# all nodes\r\n10.1.1.1 b,10.1.1.2 # two\r\n\r\n10.1.1.3,\r\n"
    hosts: 10.1.1.1 b=10.1.1.2 10.1.1.3
  - file: "10.1.1.1"
    hosts: 10.1.1.1
  - file: "192.0.2.11\t198.51.100.1\n192.0.2.12\t198.51.100.2"
    hosts: 192.0.2.11 198.51.100.1 192.0.2.12 198.51.100.2
  - file: "one,192.0.2.11, 198.51.100.1\ntwo,192.0.2.12, 198.51.100.2"
    hosts: one=192.0.2.11 198.51.100.1 two=192.0.2.12 198.51.100.2
  - file: "192.0.2.11"
    hosts: 192.0.2.11
  - file: "\xC2\_10.1.0.1, 1-2,10.1.1.1\r\n"
    hosts: 10.1.0.1 1-2=10.1.1.1
0.2.0:
  - file: "10.1.1.1\n10.1.1.2 # caf\xE9\n"
    hosts: 10.1.1.1 10.1.1.2
  - file: "hostname,ip\rone,192.0.2.11\rtwo,192.0.2.12\r"
    hosts: one=192.0.2.11 two=192.0.2.12
  - file: "sep=;\rServers in 192.0.2.0/24;;\r;;\rIP-Adresse;Host Name;Note\r192.0.2.11;one;caf\xE9\
      , left\r192.0.2.12;two;\r;;"
    hosts: one=192.0.2.11 two=192.0.2.12
  - file: "IP list\rName\tMAC address\tPrivateIpAddress\tGateway\rone\t02:00:00:00:00:01\t\
      192.0.2.11\t198.51.100.1\rtwo\t\t192.0.2.12\t198.51.100.1"
    hosts: one=192.0.2.11 two=192.0.2.12
  - file: "#,name,ip,note\r1,\"one\", \"192.0.2.11\",\"rack #1,\rtop\"\r#2,old,198.51.100.1\r\
      3,two,192.0.2.12 # new"
    hosts: one=192.0.2.11 two=192.0.2.12
  - file: "name,ip\rone,192.0.2.11\rname,ip\rtwo,192.0.2.12"
    hosts: one=192.0.2.11 two=192.0.2.12
  - file: "name,ansible_host\rone,192.0.2.11\rtwo,192.0.2.12"
    hosts: one=192.0.2.11 two=192.0.2.12
  - file: "| Node | IP |\r|---|:--|\r| one | 192.0.2.11 |\r| two | 192.0.2.12 |"
    hosts: one=192.0.2.11 two=192.0.2.12
  - file: "NAME  INTERNAL-IP  EXTERNAL-IP  OS\rone   192.0.2.11   <none>   Debian 12\r\
      two   192.0.2.12   <none>   Debian 12"
    hosts: one=192.0.2.11 two=192.0.2.12
  - file: "name ip\rone 192.0.2.11\rtwo 192.0.2.12"
    hosts: one=192.0.2.11 two=192.0.2.12
  - file: "one\t192.0.2.11\rtwo\t192.0.2.12"
    hosts: one=192.0.2.11 two=192.0.2.12
  - file: "\"one\";\"192.0.2.11\";\rtwo, 192.0.2.12"
    hosts: one=192.0.2.11 two=192.0.2.12
  - file: "127.0.0.1 localhost\r::1 ip6-localhost\rfe00::0 ip6-localnet\rff02::1 ip6-allnodes\r\
      192.0.2.11 one a.test\r192.0.2.12\ttwo # x"
    hosts: one=192.0.2.11 two=192.0.2.12
  - file: "{\"one\": \"192.0.2.11\", \"two\": \"192.0.2.12\"}"
    hosts: one=192.0.2.11 two=192.0.2.12
  - file: "{\"one\": {\"ip\": \"192.0.2.11\"}, \"two\": {\"ip\": \"192.0.2.12\"}}"
    hosts: one=192.0.2.11 two=192.0.2.12
  - file: "[{\"name\": \"one\", \"private_ip\": \"192.0.2.11\", \"id\": 1}, {\"name\"\
      : \"two\", \"private_ip\": \"192.0.2.12\"}]"
    hosts: one=192.0.2.11 two=192.0.2.12
  - file: "declare -a IPS=(one,192.0.2.11 two,192.0.2.12)"
    hosts: one=192.0.2.11 two=192.0.2.12
  - file: "192.0.2.11 # first\r192.0.2.12\r"
    hosts: 192.0.2.11 192.0.2.12
  - file: "IP address\r192.0.2.11\r192.0.2.12"
    hosts: 192.0.2.11 192.0.2.12
  - file: "192.0.2.11;192.0.2.12"
    hosts: 192.0.2.11 192.0.2.12
  - file: "```json\r// nodes\r[\"192.0.2.11\", \"192.0.2.12\"]\r```"
    hosts: 192.0.2.11 192.0.2.12
  - file: "---\r- 192.0.2.11\r- '192.0.2.12'"
    hosts: 192.0.2.11 192.0.2.12
  - file: "[\r  \"192.0.2.11\",\r  \"192.0.2.12\"\r]"
    hosts: 192.0.2.11 192.0.2.12
  - file: "[[\"192.0.2.11\"], [\"192.0.2.12\"]]"
    hosts: 192.0.2.11 192.0.2.12
  - file: "{\"ips\": {\"type\": [\"list\", \"string\"], \"value\": [\"192.0.2.11\",\
      \ \"192.0.2.12\"]}, \"id\": {\"value\": \"x\"}}"
    hosts: 192.0.2.11 192.0.2.12
  - file: "[\r  \"192.0.2.11\",\r  \"192.0.2.12\",\r]"
    hosts: 192.0.2.11 192.0.2.12
  - file: "ips = tolist([\r  \"192.0.2.11\",\r  \"192.0.2.12\",\r])"
    hosts: 192.0.2.11 192.0.2.12
  - file: "[192.0.2.11,192.0.2.12]"
    hosts: 192.0.2.11 192.0.2.12
  - file: "#!/bin/bash\rIPS=(\r  \"192.0.2.11\" # first (a)\r  192.0.2.12\r)\rpython3\
      \ inventory.py ${IPS[@]}"
    hosts: 192.0.2.11 192.0.2.12
  - file: "declare -a IPS=([0]=\"192.0.2.11\" [1]=\"192.0.2.12\")"
    hosts: 192.0.2.11 192.0.2.12
  - file: "export IPS=\"192.0.2.11 192.0.2.12\""
    hosts: 192.0.2.11 192.0.2.12
  - file: "access_ip;ip\r198.51.100.1;192.0.2.11\r;192.0.2.12"
    hosts: 192.0.2.11 192.0.2.12
  - file: "IPv4,IPv6,ansible_host\r192.0.2.11,2001:db8::1,198.51.100.1"
    hosts: 192.0.2.11
  - file: "192.0.2.11 db1.dc-1.example.com"
    hosts: db1.dc-1.example.com=192.0.2.11
  - file: "Rechner,ip,Role\none,192.0.2.11,worker"
    hosts: 192.0.2.11
  - file: "VM,Primary IP Address,Host\none,192.0.2.11,esx1"
    hosts: esx1=192.0.2.11
  - file: "[{\"VM name\": \"one\", \"Node\": \"pve1\", \"IP\": \"192.0.2.11\"}]"
    hosts: pve1=192.0.2.11
  - file: "{\"node_ips\": [\"192.0.2.11\", \"192.0.2.12\"], \"tags\": []}"
    hosts: 192.0.2.11 192.0.2.12
  - file: "rack  ip          gateway\n1     192.0.2.11  192.0.2.1\n1     192.0.2.12"
    hosts: 192.0.2.11 192.0.2.12
  - file: "ip\n192.0.2.11"
    hosts: 192.0.2.11
  - file: "[\"192.0.2.11\"]"
    hosts: 192.0.2.11
  - file: "IPS=(192.0.2.11)"
    hosts: 192.0.2.11
  - file: "\nip_addr,hostname,description,mac,owner,state,switch,port,not\
      e\n10.0.0.4,a,,52:54:00:00:00:01,,Used,sw1,1,\n\
      10.0.0.5,b,,52:54:00:00:00:02,,Used,sw1,2,"
    hosts: a=10.0.0.4 b=10.0.0.5
  - file: "\nName    State     IPv4        Image\na       Running   10.0.0.4    Ubuntu\
      \ 24.04 LTS\nb       Running   10.0.0.5    Ubuntu 24.04 LTS"
    hosts: a=10.0.0.4 b=10.0.0.5
  - file: "\nVM,Powerstate,DNS Name,Primary IP Address,Network #1,Cluster,Host\na,poweredOn,a.example.com,10.0.0.4,VM\
      \ Network,prod,esx1.example.com\nb,poweredOn,b.example.com,10.0.0.5,VM Network,prod,esx2.example.com"
    hosts: esx1.example.com=10.0.0.4 esx2.example.com=10.0.0.5
  - file: "{\"masters\": [\"192.0.2.11\", \"192.0.2.12\"], \"workers\": []}"
    hosts: 192.0.2.11 192.0.2.12
  - file: "{\"cluster_name\": {\"value\": \"prod\"}, \"node_network_ips\": {\"value\"\
      : [\"192.0.2.11\", \"192.0.2.12\"]}}"
    hosts: 192.0.2.11 192.0.2.12
  - file: "Node,IP,VM\none,192.0.2.11,101\ntwo,192.0.2.12,102\n"
    hosts: one=192.0.2.11 two=192.0.2.12
  - file: "Host,IP,VM name\none,192.0.2.11,vm-101\ntwo,192.0.2.12,vm-102\n"
    hosts: one=192.0.2.11 two=192.0.2.12
  - file: "Server,IP,VM\none,192.0.2.11,yes\ntwo,192.0.2.12,no\n"
    hosts: one=192.0.2.11 two=192.0.2.12
  - file: "{\"lb_backends\": [\"192.0.2.11\", \"192.0.2.12\"], \"region\": \"west\"}"
    hosts: 192.0.2.11 192.0.2.12
  - file: "{\"private_subnet_ips\": {\"value\": [\"192.0.2.11\"]}, \"node_names\": {\"\
      value\": [\"one\"]}}"
    hosts: 192.0.2.11
0.3.0:
  - file: "\nIP Address,VRF,Status,Role,Tenant,Assigned,DNS name,Description,ID,NAT\
      \ (Inside)\n10.0.0.4/24,Global,Active,,,,a,,1,\n10.0.0.5/24,Global,Active,,,,b,,2,"
    hosts: a=10.0.0.4 b=10.0.0.5
  - file: "\naddress,vrf,tenant,status,role,dns_name,description,tags\n10.0.0.4/16,core,,active,,a,,\n\
      10.0.0.5/16,core,,active,,b,,"
    hosts: a=10.0.0.4 b=10.0.0.5
  - file: "\n Expiry Time           MAC address         Protocol   IP address    Hostname\
      \   Client ID or DUID\n-----------------------------------------\
      -------------------------------------------------------\n\
      \ 2026-01-01 10:00:00   52:54:00:00:00:01   ipv4       10.0.0.4/24   a       \
      \   -\n 2026-01-01 10:00:00   52:54:00:00:00:02   ipv4       10.0.0.5/24   b \
      \         01:52:54:00:00:00:02"
    hosts: a=10.0.0.4 b=10.0.0.5
  - file: "\nNAME  ZONE        MACHINE_TYPE  PREEMPTIBLE  INTERNAL_IP  EXTERNAL_IP \
      \ STATUS\na     us-east1-c  e2-medium                  10.0.0.4              \
      \    RUNNING\nb     us-east1-c  e2-medium     true         10.0.0.5          \
      \        RUNNING"
    hosts: a=10.0.0.4 b=10.0.0.5
0.4.0:
  - file: "Name,IP Address,IPv4 Address\na,10.0.0.4/31,10.0.0.4/31\nb,10.0.0.6/24,10.0.0.6/24"
    hosts: a=10.0.0.4 b=10.0.0.6
0.5.0:
  - file: "ID  NAME  STATUS   IPV4      IPV6\n1   a     running  10.0.0.4  2001:db8:1::/64\n\
      2   b     running  10.0.0.5  2001:db8:2::/64"
    hosts: a=10.0.0.4 b=10.0.0.5
