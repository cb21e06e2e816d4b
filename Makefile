# The entry points people need; `make` alone lists them. Builds go to a cache folder shared by all checkouts (scripts/env.sh).
SHELL := /bin/bash
MAKEFLAGS += --no-print-directory
.NOTPARALLEL:

RUN  := scripts/run.sh
STEP := scripts/run.sh -s
# For the programs that recipes start: the words of env.sh, expanded by run.sh's shell.
SH   := scripts/run.sh bash -euc
# All development builds select the same features of dependencies, so that cargo compiles these once. The examples are small,
# and enable the features of dev-dependencies as tests do.
BUILD := cargo build --locked --workspace --examples
# What people install is built alone: with the whole workspace it would have what the simulation needs (docs/adr/0016).
BUILD_RELEASE := cargo build --locked --release -p woad -p woadctl

.PHONY: help
help: ## this list
	@awk -F ':.*## ' '/^[a-z-]+:.*## / {printf "  make %-13s %s\n", $$1, $$2}' $(firstword $(MAKEFILE_LIST))

.PHONY: demo
demo: ## three nodes on this machine, one killed under load; ARGS=--check ends with a verdict
	@$(RUN) scripts/plan.sh demo
	@$(RUN) scripts/setup.sh build
	@$(STEP) 'build woad and woadctl' $(BUILD) --bin woad --bin woadctl
	@$(SH) 'exec "$$CARGO_TARGET_DIR/debug/woadctl" demo $(ARGS)'

.PHONY: package
package: ## packages for Debian and EL, a container image, the Python wheel, the list of what is in them and checksums, in dist/; WOAD_SIGNING_KEY=FILE: signed
	@$(STEP) 'set-up' scripts/setup.sh package
	@$(STEP) 'build (release)' $(BUILD_RELEASE)
	@$(STEP) 'packages' scripts/package.sh dist
	@$(STEP) 'container image' scripts/image.sh dist
	@$(STEP) 'wheel' scripts/wheel.sh dist
	@$(STEP) 'bill of materials' scripts/bill_of_materials.sh dist
	@$(STEP) 'signatures' scripts/sign.sh dist

.PHONY: test
test: ## all tests, with real processes
	@$(RUN) scripts/plan.sh test
	@$(STEP) 'set-up' scripts/setup.sh test
	@$(STEP) 'build tests and the programs under test' $(BUILD) --bins --tests
	@$(STEP) 'packages' env WOAD_PACKAGE_FAST=1 $(SH) 'exec scripts/package.sh "$$CARGO_TARGET_DIR/debug/packages" debug'
	@$(STEP) 'tests' scripts/test.sh $(ARGS)
	@$(STEP) 'examples in the documentation' cargo test --locked --workspace --doc --quiet

.PHONY: test-full
test-full: export WOAD_FULL = 1
test-full: test ## the same, each test at its full size

.PHONY: test-sites
test-sites: ARGS = --run-ignored only -E 'binary(authorisation) & test(/^sites::/)'
test-sites: test ## Keystone and Rucio, as docs/integrations.md sets them up

.PHONY: providers
providers: ## the tests with directories and providers; from their results, the table in docs/identity-managers.md
	-@WOAD_REQUIRE_ALL=1 $(MAKE) test ARGS="-E '$$(python3 scripts/providers.py filter)'"
	@python3 scripts/providers.py write target/nextest/default/junit.xml

.PHONY: chaos
chaos: ## 500 seeds of the simulation, then the full fault matrix, as root; ARGS='--only F02,F08' or '--list': the matrix alone
	@$(STEP) 'set-up' scripts/setup.sh test
	@$(STEP) 'build the laboratories and the programs under test' $(BUILD) --bins
	@$(if $(ARGS),,$(STEP) 'simulation' $(SH) 'exec "$$CARGO_TARGET_DIR/debug/woad-simulation" run --seeds 1..=500 --jobs 2')
	@$(STEP) 'fault lab' scripts/chaos.sh --profile full $(ARGS)

.PHONY: upgrade-check
upgrade-check: ## the last release beside today's: each kind leads; under load, nodes are upgraded, put back and upgraded again
	@$(STEP) 'set-up' scripts/setup.sh test
	@$(STEP) 'build tests and the programs under test' $(BUILD) --bins --test released
	@$(SH) 'WOAD_RELEASED_PROGRAM=$$(scripts/released.sh 53611cb1); export WOAD_RELEASED_PROGRAM; \
		exec scripts/test.sh --test released --run-ignored only'

.PHONY: verify
verify: ## the gate: everything that must hold, changing no file of the checkout
	@$(STEP) 'make verify' $(MAKE) verify-steps

.PHONY: verify-steps
verify-steps:
	@$(STEP) 'set-up' scripts/setup.sh verify
	@$(STEP) 'format' cargo fmt --all --check
	@$(STEP) 'tests of the scripts' bash -euc 'python3 scripts/arrows.py --self-test; python3 scripts/supply_chain.py --self-test; python3 scripts/mutants.py --self-test; python3 scripts/performance.py --self-test; python3 scripts/slowest.py --self-test; python3 scripts/dashboard.py --check'
	@$(STEP) 'crate arrows and file lengths' python3 scripts/arrows.py
	@$(STEP) 'tests that pages name' python3 scripts/named_tests.py
	@$(STEP) 'supply chain' python3 scripts/supply_chain.py
	@$(STEP) 'lock file of tests/openidconnect' cargo update --workspace --locked --quiet --manifest-path tests/openidconnect/Cargo.toml
	@$(STEP) 'Python files' scripts/python_checks.sh
	@$(STEP) 'exposure of the systemd unit' bash -euc '! command -v systemd-analyze >/dev/null || \
		systemd-analyze security --offline=true --threshold=16 deploy/woad.service >/dev/null'
	@$(STEP) 'clippy' cargo clippy --locked --workspace --all-targets --quiet -- -D warnings
	@$(STEP) 'documentation' env RUSTDOCFLAGS='-D warnings' cargo doc --locked --workspace --no-deps --quiet
	@$(MAKE) test

.PHONY: fix
fix: ## format, and apply what clippy can repair
	@$(STEP) 'set-up' scripts/setup.sh verify
	@$(STEP) 'clippy --fix' cargo clippy --fix --allow-dirty --allow-staged --locked --workspace --all-targets --quiet
	@$(STEP) 'format' cargo fmt --all

.PHONY: fuzz
fuzz: setup-build ## fuzzing guided by coverage; TARGET=name (make fuzz TARGET=list names them), SECONDS=60 for each
	@$(STEP) 'fuzz' scripts/fuzz.sh $(or $(TARGET),all) $(or $(SECONDS),60)

.PHONY: mutants
mutants: ## twenty-two deliberate bugs, each of which a laboratory must catch; ARGS names some of them
	@$(STEP) 'set-up' scripts/setup.sh test
	@$(STEP) 'build programs with deliberate bugs' $(BUILD) --bins --features woad/mutants,woad-simulation/mutants
	@$(SH) 'mkdir -p "$$CARGO_TARGET_DIR/mutants"; cd "$$CARGO_TARGET_DIR/debug"; cp -f woad woadctl woad-simulation woad-chaos ../mutants'
	@$(STEP) 'mutants' $(SH) 'exec python3 scripts/mutants.py "$$CARGO_TARGET_DIR/mutants" $(ARGS)'

.PHONY: bench-quick
bench-quick: bench-build ## first figures in a quarter of an hour, beside etcd, oidc-provider and the measured fdatasync; ARGS='--only durable': some
	@$(SH) 'WOAD_PEERS="$$(scripts/peers.sh)" exec "$$CARGO_TARGET_DIR/release/woad-benches" quick $(ARGS)'

.PHONY: bench
bench: export WOAD_BENCH_JSON = docs/performance.json
bench: export WOAD_BENCH_SVG = docs/performance.svg
bench: bench-quick ## the same, then 10⁶ people, 10⁶ families, 10⁷ tokens, backups: over an hour; figures, tables and plot go to docs/; LARGE='--users 100000'
	@$(SH) 'WOAD_BENCH_JSON=docs/performance-large.json exec "$$CARGO_TARGET_DIR/release/woad-benches" large $(LARGE)'
	@$(SH) 'WOAD_BENCH_JSON=docs/performance-backup.json WOAD_PEERS="$$(scripts/peers.sh)" \
		exec "$$CARGO_TARGET_DIR/release/woad-benches" backup $(PEOPLE)'
	@$(SH) 'exec "$$CARGO_TARGET_DIR/release/woad-benches" directory'
	@$(SH) 'exec "$$CARGO_TARGET_DIR/release/woad-benches" decisions'
	@$(SH) 'exec "$$CARGO_TARGET_DIR/release/woad-benches" institutes'
	@python3 scripts/performance.py tables

.PHONY: bench-lists
bench-lists: bench-build ## people, groups and lists alone: 10⁶ people and memberships at one node, each request beside the same with 10³; PEOPLE=100000: as many
	@$(SH) 'exec "$$CARGO_TARGET_DIR/release/woad-benches" lists $(PEOPLE)'

.PHONY: bench-import
bench-import: bench-build ## woadctl import file beside the same people made by SCIM; PEOPLE=10000: as many
	@$(SH) 'exec "$$CARGO_TARGET_DIR/release/woad-benches" import $(PEOPLE)'

.PHONY: bench-directory
bench-directory: bench-build ## 50,000 people from slapd beside as many made by SCIM; PEOPLE=10000: as many
	@$(SH) 'exec "$$CARGO_TARGET_DIR/release/woad-benches" directory $(PEOPLE)'

.PHONY: bench-decisions
bench-decisions: bench-build ## policy decisions beside introspections, and tokens beside a dry run over 10⁵ people; PEOPLE=10000: as many
	@$(SH) 'exec "$$CARGO_TARGET_DIR/release/woad-benches" decisions $(PEOPLE)'

.PHONY: bench-institutes
bench-institutes: bench-build ## searches in the page for choosing an institute: among 10,000 beside the same among 100
	@$(SH) 'exec "$$CARGO_TARGET_DIR/release/woad-benches" institutes'

.PHONY: bench-backup
bench-backup: bench-build ## backup and restore of 10⁶ people beside tar, zstd and age of the same data; PEOPLE=100000: as many
	@$(SH) 'WOAD_PEERS="$$(scripts/peers.sh)" exec "$$CARGO_TARGET_DIR/release/woad-benches" backup $(PEOPLE)'

.PHONY: bench-twice
bench-twice: bench-build ## the same as bench-quick two times, and how far the ratios to the peers lie apart: at most 15 %
	@$(SH) 'WOAD_PEERS="$$(scripts/peers.sh)"; export WOAD_PEERS; for run in 1 2; do \
		WOAD_BENCH_JSON="$$CARGO_TARGET_DIR/bench-$$run.json" "$$CARGO_TARGET_DIR/release/woad-benches" quick $(ARGS); done; \
		exec python3 scripts/performance.py compare "$$CARGO_TARGET_DIR"/bench-{1,2}.json'

.PHONY: bench-against
bench-against: bench-build ## tokens, store, transactions and SCIM beside those of an earlier release, in one run: RELEASE=53611cb1, any commit or tag; ARGS='--only store': some
	@$(SH) 'programs=$$(scripts/released.sh --bench "$(or $(RELEASE),53611cb1)"); WOAD_PEERS="$$(scripts/peers.sh)" \
		exec "$$CARGO_TARGET_DIR/release/woad-benches" against "$(or $(RELEASE),53611cb1)" "$$programs" $(ARGS)'

.PHONY: bench-build
bench-build:
	@$(STEP) 'set-up' scripts/setup.sh bench
	@$(STEP) 'build (release)' cargo build --release --locked -p woad -p woadctl -p woad-benches -p woad-bench-store

.PHONY: setup-build
setup-build:
	@$(RUN) scripts/setup.sh build
