# The project's entry points; `make` lists them. Builds go to a cache directory shared by all checkouts (scripts/env.sh).
SHELL := /bin/bash
MAKEFLAGS += --no-print-directory
.NOTPARALLEL:

RUN  := scripts/run.sh
STEP := scripts/run.sh -s
# Runs a shell command in which the variables of env.sh are expanded.
SH   := scripts/run.sh bash -euc
# All development builds select the same features of dependencies, so that cargo compiles them once. The examples are small,
# and enable the features of dev-dependencies as tests do.
BUILD_DEMO := cargo build --locked --workspace --examples
BUILD := $(BUILD_DEMO) --profile test
# Release programs are built on their own, because the whole workspace would enable the simulation's features (ADR 0016).
BUILD_RELEASE := cargo build --locked --release -p woad -p woadctl
# One build serves both targets: a deliberate bug is active only if the environment selects it.
ACCESS_SIMULATOR := cargo run --locked --profile search -p woad-access-simulator --features mutants
# The directory of the programs under test, in the target directory.
PROGRAMS := debug
# The number of users in a benchmark. PEOPLE is its former name.
USERS ?= $(PEOPLE)

.DEFAULT_GOAL := help
# These targets link a fully optimised RocksDB.
package bench-build bench-against bench-applications: export WOAD_RELEASE = 1

.PHONY: help
help: ## list the targets
	@awk -F ':.*## ' '/^[a-z-]+:.*## / {printf "  make %-13s %s\n", $$1, $$2}' $(firstword $(MAKEFILE_LIST))

.PHONY: demo
demo: ## run three nodes on this machine and kill one under load; ARGS=--check exits with the result
	@$(RUN) scripts/plan.sh demo
	@$(RUN) scripts/setup.sh build
	@$(STEP) 'build woad and woadctl' $(BUILD_DEMO) --bin woad --bin woadctl
	@$(SH) 'exec "$$CARGO_TARGET_DIR/debug/woadctl" demo $(ARGS)'

.PHONY: book
book: ## build the manual as a website, with mdBook
	@$(RUN) scripts/book.sh

.PHONY: package
package: ## build Debian and EL packages, a container image, the Python wheel, SBOMs and checksums in dist/; WOAD_SIGNING_KEY=FILE signs them
	@$(STEP) 'set-up' scripts/setup.sh package
	@$(STEP) 'build (release)' $(BUILD_RELEASE)
	@$(STEP) 'packages' scripts/package.sh dist
	@$(STEP) 'container image' scripts/image.sh dist
	@$(STEP) 'wheel' scripts/wheel.sh dist
	@$(STEP) 'bill of materials' scripts/bill_of_materials.sh dist
	@$(STEP) 'signatures' scripts/sign.sh dist

.PHONY: test
test: ## build and run all tests; ARGS is passed to cargo-nextest
	@$(RUN) scripts/plan.sh test
	@$(STEP) 'set-up' scripts/setup.sh test
	@$(STEP) 'build tests and the programs under test' $(BUILD) --bins --tests
	@$(STEP) 'packages' env WOAD_PACKAGE_FAST=1 $(SH) 'exec scripts/package.sh "$$CARGO_TARGET_DIR/$(PROGRAMS)/packages" $(PROGRAMS)'
	@$(STEP) 'tests' scripts/test.sh $(ARGS)
	@$(STEP) 'examples in the documentation' cargo test --locked --workspace --doc --quiet

.PHONY: test-full
test-full: export WOAD_FULL = 1
test-full: ## run all tests at their full size, against release builds of woad and woadctl
	@WOAD_RELEASE=1 $(STEP) 'set-up (release)' scripts/setup.sh build
	@$(STEP) 'build (release)' $(BUILD_RELEASE)
	@$(SH) 'cd "$$CARGO_TARGET_DIR"; mkdir -p full; cp -pf release/woad release/woadctl full; ln -sfn ../debug/examples full/examples'
	@$(SH) 'WOAD_BIN_DIR=$$CARGO_TARGET_DIR/full exec $(MAKE) test PROGRAMS=full'

.PHONY: test-console
test-console: ## do the everyday tasks in Chromium, and check every page with axe and save screenshots of it
	@$(SH) 'rm -rf "$${WOAD_ARTIFACTS:-$$WOAD_CACHE/artifacts}/gallery"'
	@WOAD_FULL=1 $(MAKE) test ARGS="--run-ignored all -E 'test(/^(gallery|everyday_tasks|certificate|saml_modules|saml_idp_products)::.*chromium/)'"

.PHONY: test-sites
test-sites: ARGS = --run-ignored only -E 'binary(authorization) & test(/^sites::/)'
test-sites: test ## test real applications as docs/integrate/applications configures them (needs micromamba)
	@$(STEP) 'applications' scripts/sites.sh

.PHONY: providers
providers: ## test the identity sources, and update the table in docs/administer/identity-sources.md
	-@WOAD_REQUIRE_ALL=1 $(MAKE) test ARGS="-E '$$(python3 scripts/providers.py filter)'"
	@python3 scripts/providers.py write target/nextest/default/junit.xml

.PHONY: chaos
chaos: ## run 500 simulation seeds and access-search, then the full fault matrix (needs root); ARGS='--only F02,F08' or '--list' runs only the matrix
	@$(STEP) 'set-up' scripts/setup.sh test
	@$(STEP) 'build the simulation, the chaos tests and the programs under test' $(BUILD) --bins
	@$(if $(ARGS),,$(STEP) 'simulation' $(SH) 'exec "$$CARGO_TARGET_DIR/debug/woad-simulation" run --seeds 1..=500 --jobs 2')
	@$(if $(ARGS),,$(MAKE) access-search)
	@$(STEP) 'chaos tests' scripts/chaos.sh --profile full $(ARGS)

.PHONY: access-search
access-search: ## run the access simulator on new seeds for 20 minutes; ARGS='seed 7' or ARGS=--help runs another of its commands
	@$(RUN) $(ACCESS_SIMULATOR) -- $(or $(ARGS),search)

.PHONY: access-mutants
access-mutants: ## check that the access simulator finds each deliberate bug from new seeds; ARGS selects some
	@$(RUN) $(ACCESS_SIMULATOR) -- mutants $(ARGS)

.PHONY: upgrade-check
upgrade-check: ## test mixed clusters, rolling upgrades and rollbacks with the last release
	@$(STEP) 'set-up' scripts/setup.sh test
	@$(STEP) 'build tests and the programs under test' $(BUILD) --bins --test released
	@$(SH) 'WOAD_RELEASED_PROGRAM=$$(scripts/released.sh 53611cb1); export WOAD_RELEASED_PROGRAM; \
		exec scripts/test.sh --test released --run-ignored only'

.PHONY: verify
verify: ## run the gate: all checks and tests, without changing any file
	@$(STEP) 'make verify' $(MAKE) verify-steps

.PHONY: verify-steps
verify-steps:
	@$(STEP) 'set-up' scripts/setup.sh verify
	@scripts/prefetch.sh $(MAKE) verify-checks

.PHONY: verify-checks
verify-checks:
	@$(STEP) 'format' cargo fmt --all --check
	@$(STEP) 'tests of the scripts' bash -euc 'python3 scripts/arrows.py --self-test; python3 scripts/supply_chain.py --self-test; python3 scripts/mutants.py --self-test; python3 scripts/performance.py --self-test; python3 scripts/slowest.py --self-test; python3 scripts/dashboard.py --check'
	@$(STEP) 'crate dependencies, file lengths and import cycles' python3 scripts/arrows.py
	@$(STEP) 'tests that pages name' python3 scripts/named_tests.py
	@$(STEP) 'supply chain' python3 scripts/supply_chain.py
	@$(STEP) 'lock file of tests/openidconnect' cargo update --workspace --locked --quiet --manifest-path tests/openidconnect/Cargo.toml
	@$(STEP) 'Python files' scripts/python_checks.sh
	@$(STEP) 'exposure of the systemd unit' bash -euc '! command -v systemd-analyze >/dev/null || \
		systemd-analyze security --offline=true --threshold=16 deploy/woad.service >/dev/null'
	@$(STEP) 'clippy' env CARGO_BUILD_WARNINGS=deny cargo clippy --locked --workspace --all-targets --quiet
	@$(STEP) 'documentation' scripts/rustdoc.sh
	@$(MAKE) test

.PHONY: fix
fix: ## format the code and apply clippy's fixes
	@$(STEP) 'set-up' scripts/setup.sh verify
	@$(STEP) 'clippy --fix' cargo clippy --fix --allow-dirty --allow-staged --locked --workspace --all-targets --quiet
	@$(STEP) 'format' cargo fmt --all

.PHONY: fuzz
fuzz: setup-build ## run coverage-guided fuzzing; TARGET=name (TARGET=list lists them), SECONDS=60 for each
	@$(STEP) 'fuzz' scripts/fuzz.sh $(or $(TARGET),all) $(or $(SECONDS),60)

.PHONY: mutants
mutants: ## check that the simulation and the chaos tests catch each deliberate bug; ARGS selects some
	@$(STEP) 'set-up' scripts/setup.sh test
	@$(STEP) 'build programs with deliberate bugs' $(BUILD) --bins --features woad/mutants,woad-simulation/mutants
	@$(SH) 'mkdir -p "$$CARGO_TARGET_DIR/mutants"; cd "$$CARGO_TARGET_DIR/debug"; cp -f woad woadctl woad-simulation woad-chaos ../mutants'
	@$(STEP) 'mutants' $(SH) 'exec python3 scripts/mutants.py "$$CARGO_TARGET_DIR/mutants" $(ARGS)'

.PHONY: bench-quick
bench-quick: bench-build ## run the short benchmarks against etcd and oidc-provider; ARGS='--only durable' selects some
	@$(SH) 'WOAD_PEERS="$$(scripts/peers.sh)" exec "$$CARGO_TARGET_DIR/release/woad-benches" quick $(ARGS)'

.PHONY: bench
bench: export WOAD_BENCH_JSON = docs/performance.json
bench: export WOAD_BENCH_SVG = docs/performance.svg
bench: bench-quick ## run bench-quick, large data sets, backup, directory, decisions, saml-idps and realm-size, and update docs/; LARGE='--users 100000' sets the size
	@$(SH) 'WOAD_BENCH_JSON=docs/performance-large.json exec "$$CARGO_TARGET_DIR/release/woad-benches" large $(LARGE)'
	@$(SH) 'unset WOAD_BENCH_JSON; WOAD_PEERS="$$(scripts/peers.sh)" \
		exec "$$CARGO_TARGET_DIR/release/woad-benches" backup $(USERS)'
	@$(SH) 'unset WOAD_BENCH_JSON; exec "$$CARGO_TARGET_DIR/release/woad-benches" directory'
	@$(SH) 'unset WOAD_BENCH_JSON; exec "$$CARGO_TARGET_DIR/release/woad-benches" decisions'
	@$(SH) 'unset WOAD_BENCH_JSON; exec "$$CARGO_TARGET_DIR/release/woad-benches" saml-idps'
	@python3 scripts/performance.py tables
	@$(SH) 'unset WOAD_BENCH_JSON; exec "$$CARGO_TARGET_DIR/release/woad-benches" realm-size'

.PHONY: bench-lists
bench-lists: bench-build ## compare lists of 10⁶ users and memberships with lists of 10³; USERS=100000 sets the size
	@$(SH) 'exec "$$CARGO_TARGET_DIR/release/woad-benches" lists $(USERS)'

.PHONY: bench-realm-size
bench-realm-size: bench-build ## compare the cost of small operations with 10⁵ users and 10⁴ clients and with a tenth; USERS=10000 sets the size
	@$(SH) 'exec "$$CARGO_TARGET_DIR/release/woad-benches" realm-size $(USERS)'

.PHONY: bench-import
bench-import: bench-build ## compare woadctl import file with SCIM; USERS=10000 sets the size
	@$(SH) 'exec "$$CARGO_TARGET_DIR/release/woad-benches" import $(USERS)'

.PHONY: bench-directory
bench-directory: bench-build ## compare synchronising 50,000 users from slapd with SCIM; USERS=10000 sets the size
	@$(SH) 'exec "$$CARGO_TARGET_DIR/release/woad-benches" directory $(USERS)'

.PHONY: bench-decisions
bench-decisions: bench-build ## compare policy decisions with introspection, and measure tokens during a dry run; USERS=10000 sets the size
	@$(SH) 'exec "$$CARGO_TARGET_DIR/release/woad-benches" decisions $(USERS)'

.PHONY: bench-applications
bench-applications: bench-build ## measure custom claims and forward authentication; RELEASE=53611cb1 also compares tokens with that commit
	@$(SH) '$(if $(RELEASE),programs=$$(scripts/released.sh --bench "$(RELEASE)");) \
		exec "$$CARGO_TARGET_DIR/release/woad-benches" applications $(if $(RELEASE),"$$programs")'

.PHONY: bench-hooks
bench-hooks: bench-build ## compare the latency of tokens with and without another client whose hook hangs
	@$(SH) 'exec "$$CARGO_TARGET_DIR/release/woad-benches" hooks'

# bench-institutes is the former name.
.PHONY: bench-saml-idps bench-institutes
bench-institutes: bench-saml-idps
bench-saml-idps: bench-build ## compare searches among 10,000 SAML identity providers with searches among 100
	@$(SH) 'exec "$$CARGO_TARGET_DIR/release/woad-benches" saml-idps'

.PHONY: bench-backup
bench-backup: bench-build ## compare backup and restore of 10⁶ users with tar, zstd and age; USERS=100000 sets the size
	@$(SH) 'WOAD_PEERS="$$(scripts/peers.sh)" exec "$$CARGO_TARGET_DIR/release/woad-benches" backup $(USERS)'

.PHONY: bench-twice
bench-twice: bench-build ## run bench-quick twice, and fail if a ratio to a peer differs by more than 15 %
	@$(SH) 'WOAD_PEERS="$$(scripts/peers.sh)"; export WOAD_PEERS; for run in 1 2; do \
		WOAD_BENCH_JSON="$$CARGO_TARGET_DIR/bench-$$run.json" "$$CARGO_TARGET_DIR/release/woad-benches" quick $(ARGS); done; \
		exec python3 scripts/performance.py compare "$$CARGO_TARGET_DIR"/bench-{1,2}.json'

.PHONY: bench-against
bench-against: bench-build ## compare with an earlier release in one run; RELEASE=53611cb1 is any commit or tag, ARGS='--only store' selects some
	@$(SH) 'programs=$$(scripts/released.sh --bench "$(or $(RELEASE),53611cb1)"); WOAD_PEERS="$$(scripts/peers.sh)" \
		exec "$$CARGO_TARGET_DIR/release/woad-benches" against "$(or $(RELEASE),53611cb1)" "$$programs" $(ARGS)'

.PHONY: bench-build
bench-build:
	@$(STEP) 'set-up' scripts/setup.sh bench
	@$(STEP) 'build (release)' cargo build --release --locked -p woad -p woadctl -p woad-benches -p woad-bench-store

.PHONY: setup-build
setup-build:
	@$(RUN) scripts/setup.sh build
