#!/usr/bin/env bash
# test.sh [ARGS for the runner]: runs the tests of all crates with cargo-nextest (scripts/nextest.sh), or with cargo test
# if it cannot be installed. Sets the environment variables that the system tests read:
#
#   WOAD_BIN_DIR       directory of the binaries under test (woad, woadctl); the development build unless set
#   WOAD_PYTHON        Python with tests/requirements.txt
#   WOAD_NODE_MODULES  packages of tests/web, if Node and npm are installed
#   WOAD_ARTIFACTS     directory for test artifacts (screenshots)
#
# WOAD_FULL=1 runs the tests at full size (make test-full).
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

# Nodes reject writes when less than 4 GiB is free, and concurrent tests use another 2 GiB.
free=$(($(stat --file-system --format '%a * %S' "${TMPDIR:-/tmp}") >> 30))
if ((free < 6)); then
    echo "test.sh: $free GiB are free in ${TMPDIR:-/tmp}, and the tests' nodes need 6. Set TMPDIR to another disk, or free some space:" >&2
    du -sh "$CARGO_TARGET_DIR"/*/ >&2
    exit 1
fi

if scripts/nextest.sh; then
    # Four slots per CPU: .config/nextest.toml sets how many slots each test takes.
    status=0
    before=$(head -n 1 /proc/stat)
    cargo nextest run --locked --workspace --no-tests=pass --test-threads $((4 * $(nproc))) "$@" || status=$?
    python3 scripts/slowest.py target/nextest/default/junit.xml "$before" || true
    exit "$status"
fi
exec cargo test --locked --workspace --lib --bins --tests "$@"
