# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# Each target does its own setup. Those that depend on `setup` need root on Debian 12 or 13.
.PHONY: help tools check lint types unit format docs contract setup demo demo-down test test-all lock e2e e2e-all e2e-one e2e-default e2e-stacked e2e-production e2e-online vm bench

TOOLS := .cache/tools
# Python imports the checkout as ansible_collections.k8n.cluster through this link.
LINK := .cache/alone/ansible_collections/k8n/cluster
RUN := env -u PYTHONDONTWRITEBYTECODE PATH="$(CURDIR)/$(TOOLS)/bin:$$PATH" PYTHONPATH="$(CURDIR)/.cache/alone"

help: ## list the targets
	@grep -E '^[a-z0-9-]+:.*##' $(MAKEFILE_LIST) | sed 's/:.*## /\t/' | expand -t 12

tools:
	@tests/venv.sh $(TOOLS) tests/requirements/lint.txt tests/requirements/units.txt
	@test -L $(LINK) || { mkdir -p $(dir $(LINK)) && ln -s ../../../.. $(LINK); }

check: lint types unit ## lint, types, the quick unit tests and the playbooks that need no host; needs no root, containers or Kubespray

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

contract: tools ## compare the supported Kubespray releases and master with what the collection relies on; see tests/contract
	@$(RUN) python tests/contract/report.py $(if $(REPOSITORY),--repository '$(REPOSITORY)') $(REFS)

setup: ## install the system packages, .venv and Kubespray
	@tests/setup.sh

demo: setup ## fix three misconfigured SSH hosts and deploy a cluster on them
	@.venv/bin/python tests/demo/demo.py

demo-down: setup ## remove the demo's hosts and files
	@.venv/bin/python tests/demo/demo.py --down

test: setup ## the CI suite: lint, types, unit, sanity, Molecule and integration tests, and the demo
	@.venv/bin/nox

test-all: NEWEST := K8N_LOCKS=.cache/newest
test-all: setup ## before a release: test, then the slow tests, fuzzing, mutants, and every ansible-core and Kubespray, with the newest packages
	@$(NEWEST) $(MAKE) --no-print-directory lock
	@$(NEWEST) tests/setup.sh
	@$(NEWEST) K8N_ALL_WAYS=1 .venv/bin/nox
	@$(NEWEST) .venv/bin/nox -s molecule -- firewall alternative
	@$(NEWEST) .venv/bin/nox -s integration -- -m slow
	@$(NEWEST) .venv/bin/nox -s 'fuzz(minute)' mutants e2e-one integration-core controller execution-environment
	@$(NEWEST) .venv/bin/nox -k '(units or sanity or gates) and not (newest or source or engine)'

lock: ## update the locked versions of the Python packages that the tests install
	@python3 -m venv .cache/uv && .cache/uv/bin/pip install -q --upgrade uv
	@.cache/uv/bin/python tests/lock.py --upgrade

e2e: setup ## air-gapped deployments, interrupted runs and fault injection
	@.venv/bin/nox -s e2e -- -m first_day

e2e-all: setup ## every end-to-end test that has not passed on this source; TESTS=FILE selects tests
	@.venv/bin/nox -s e2e -- --resume $(TESTS)

e2e-one: setup ## deploy a cluster on one host
	@.venv/bin/nox -s e2e-one

e2e-default: setup ## the life cycle of the README's cluster; STAGE=NAME runs one stage; K8N_E2E_BUNDLE=DIRECTORY supplies Calico
	@.venv/bin/nox -s e2e -- $(if $(STAGE),'tests/e2e/test_life_default.py::test_stage[$(STAGE)]',--resume tests/e2e/test_life_default.py)

e2e-stacked: setup ## the life cycle of three control plane hosts; STAGE=NAME runs one stage
	@.venv/bin/nox -s e2e -- $(if $(STAGE),'tests/e2e/test_life_stacked.py::test_stage[$(STAGE)]',--resume tests/e2e/test_life_stacked.py)

e2e-production: setup ## the life cycle of docs/production.md; STAGE=NAME runs one stage
	@.venv/bin/nox -s e2e -- $(if $(STAGE),'tests/e2e/test_life_production.py::test_stage[$(STAGE)]',--resume tests/e2e/test_life_production.py)

e2e-online: setup ## deploy on four machines with internet access; see tests/e2e/README.md
	@.venv/bin/nox -s "e2e-online(kubespray='release-2.32')"

vm: setup ## preflight, prepare, firewalls and reboots on a Debian VM; needs qemu-system-x86
	@.venv/bin/nox -s vm

bench: setup ## a deployment and three changes against plain Kubespray; BENCH="checks many" selects the long runs
	@.venv/bin/nox -s bench -- $(BENCH)
