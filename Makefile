# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# Each target does its own setup. Those that depend on `setup` need root on Debian 12 or 13.
.PHONY: help tools check lint types unit format docs setup demo demo-down test test-all e2e e2e-all e2e-one e2e-online vm bench

TOOLS := .cache/tools
# Python imports the checkout as ansible_collections.k8n.cluster through this link.
LINK := .cache/alone/ansible_collections/k8n/cluster
RUN := env -u PYTHONDONTWRITEBYTECODE PATH="$(CURDIR)/$(TOOLS)/bin:$$PATH" PYTHONPATH="$(CURDIR)/.cache/alone"

help: ## show this
	@grep -E '^[a-z0-9-]+:.*##' $(MAKEFILE_LIST) | sed 's/:.*## /\t/' | expand -t 12

tools:
	@tests/venv.sh $(TOOLS) tests/requirements/lint.txt tests/requirements/units.txt
	@test -L $(LINK) || { mkdir -p $(dir $(LINK)) && ln -s ../../../.. $(LINK); }

check: lint types unit ## lint, types and the quick unit tests; needs no root, containers or Kubespray

lint: tools ## ruff and yamllint
	@$(RUN) ruff check .
	@$(RUN) ruff format --check .
	@$(RUN) yamllint --strict .

types: tools ## mypy on the source
	@$(RUN) mypy

unit: tools ## the quick unit tests, or any unit tests with TESTS='FILE [pytest options]'
ifdef TESTS
	@$(RUN) pytest -q $(TESTS)
else
	@$(RUN) K8N_QUICK=1 pytest -q -rfE -n auto --dist worksteal -m 'not slow' tests/unit
endif

format: tools ## sort imports and format the Python code
	@$(RUN) ruff check --select I --fix .
	@$(RUN) ruff format .

docs: tools ## regenerate the generated documentation
	@$(RUN) python docs/generate.py

setup: ## system packages, .venv, Kubespray
	@tests/setup.sh

demo: setup ## real SSH hosts with three mistakes, fixed, then Kubespray to Ready nodes (8 minutes, the first time 22)
	@.venv/bin/python tests/demo/demo.py

demo-down: setup ## remove everything that demo made
	@.venv/bin/python tests/demo/demo.py --down

test: setup ## what CI runs: lint, types, units, sanity, molecule, integration, one host to Ready (36 minutes, longer the first time)
	@.venv/bin/nox

test-all: setup ## test, units and sanity on every ansible-core, every Kubespray
	@.venv/bin/nox
	@.venv/bin/nox -k 'units or sanity or gates'

e2e: setup ## addresses to Ready nodes by the real Kubespray, in a closed place; interrupted, and broken for verify (70 minutes)
	@.venv/bin/nox -s e2e -- -m first_day

e2e-all: setup ## e2e, and the later days: growing, upgrades, recovery, the bundle, the next Kubespray (about four hours)
	@.venv/bin/nox -s e2e

e2e-one: setup ## one host to Ready (five minutes, the first time fifteen)
	@.venv/bin/nox -s e2e-one

e2e-online: setup ## four machines with internet to Ready nodes; tests/e2e/README.md says how they are named
	@.venv/bin/nox -s "e2e-online(kubespray='v2.31.0')"

vm: setup ## preflight, prepare, firewalls and reboots on a Debian VM; needs qemu-system-x86
	@.venv/bin/nox -s vm

bench: setup ## three changes on three hosts against plain Kubespray; BENCH="checks many" selects the long runs
	@.venv/bin/nox -s bench -- $(BENCH)
