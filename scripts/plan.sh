#!/usr/bin/env bash
# plan.sh demo|test: prints what the command is about to do.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
# shellcheck source=scripts/env.sh
. scripts/env.sh

first=
[[ -e $WOAD_ROCKSDB/librocksdb.a ]] || first+="compile RocksDB (once for this machine), "
case $1 in
    demo)
        [[ -e $CARGO_TARGET_DIR/debug/woadctl ]] || first+="build Woad (slow only the first time), "
        echo "make demo: ${first}start three nodes, and kill one under load" ;;
    test)
        compgen -G "$CARGO_TARGET_DIR/debug/build/woad-tests/*/out/provisioning-*" >/dev/null || first+="build Woad and its tests (slow only the first time), "
        echo "make test: ${first}run all tests" ;;
esac
[[ -z $first ]] || echo "See docs/internals/measurements.md#build-and-test-times for how long this takes."
