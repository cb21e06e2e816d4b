#!/usr/bin/env bash
# plan.sh demo|test: says what the command is going to do, and how long that takes.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
# shellcheck source=scripts/env.sh
. scripts/env.sh

first=
[[ -e $WOAD_ROCKSDB/librocksdb.a ]] || first+="compile RocksDB (4 to 7 minutes on two cores, once for this machine), "
case $1 in
    demo)
        [[ -e $CARGO_TARGET_DIR/debug/woadctl ]] || first+="build Woad with 400 crates (6 to 16 minutes, later seconds), "
        echo "make demo: ${first}start three nodes, and tell what they do when one is killed (half a minute)" ;;
    test)
        compgen -G "$CARGO_TARGET_DIR/debug/deps/provisioning-*" >/dev/null || first+="build Woad and its tests (10 minutes, later less), "
        echo "make test: ${first}run all tests (a quarter of an hour)" ;;
esac
