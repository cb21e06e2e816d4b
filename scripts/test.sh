#!/usr/bin/env bash
# test.sh [ARGS for the runner]: the tests of all crates with cargo-nextest (scripts/nextest.sh), or with cargo test where it
# can't be installed; and in the environment what whole-system tests look for:
#
#   WOAD_BIN_DIR       folder of the programs under test (woad, woadctl), development profile
#   WOAD_PYTHON        Python with tests/requirements.txt
#   WOAD_NODE_MODULES  packages of tests/web, where there is Node with npm
#   WOAD_ARTIFACTS     folder for what tests leave to be looked at (screenshots)
#
# WOAD_FULL=1 gives tests their full size (make test-full).
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
# shellcheck source=scripts/env.sh
. scripts/env.sh

export WOAD_BIN_DIR="${WOAD_BIN_DIR:-$CARGO_TARGET_DIR/debug}"
WOAD_PYTHON=$(scripts/python.sh)
export WOAD_PYTHON
if command -v npm >/dev/null 2>&1; then
    WOAD_NODE_MODULES=$(scripts/node_modules.sh)
    export WOAD_NODE_MODULES
fi
export WOAD_ARTIFACTS="${WOAD_ARTIFACTS:-$WOAD_CACHE/artifacts}"
mkdir -p "$WOAD_ARTIFACTS"

# Nodes refuse writes when less than 4 GiB are free, and the tests that run at the same time take two more.
free=$(($(stat --file-system --format '%a * %S' "${TMPDIR:-/tmp}") >> 30))
if ((free < 6)); then
    echo "test.sh: $free GiB are free in ${TMPDIR:-/tmp}, and the tests' nodes need 6. Name another disk in TMPDIR, or make room:" >&2
    du -sh "$CARGO_TARGET_DIR"/*/ >&2
    exit 1
fi

if scripts/nextest.sh; then
    # Four places for each processor: .config/nextest.toml says how many of them a test takes.
    status=0
    before=$(head -n 1 /proc/stat)
    cargo nextest run --locked --workspace --no-tests=pass --test-threads $((4 * $(nproc))) "$@" || status=$?
    python3 scripts/slowest.py target/nextest/default/junit.xml "$before" || true
    exit "$status"
fi
exec cargo test --locked --workspace --lib --bins --tests "$@"
