#!/usr/bin/env bash
# plan.sh demo|test: prints what the command is about to do. docs/internals/measurements.md has the times.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
# shellcheck source=scripts/env.sh
. scripts/env.sh

first=
[[ -e $WOAD_ROCKSDB/librocksdb.a ]] || first+="compile RocksDB (about two minutes, once for this machine), "
case $1 in
    demo)
        [[ -e $CARGO_TARGET_DIR/debug/woadctl ]] || first+="build Woad (about seven minutes on two cores, later seconds), "
        echo "make demo: ${first}start three nodes, and kill one under load (half a minute)" ;;
    test)
        compgen -G "$CARGO_TARGET_DIR/debug/build/woad-tests/*/out/provisioning-*" >/dev/null || first+="build Woad and its tests (15 to 25 minutes on two cores, later less), "
        echo "make test: ${first}run all tests (about half an hour)" ;;
esac
