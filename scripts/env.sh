# shellcheck shell=bash
# Sourced by scripts/run.sh: where builds and caches are, so that every checkout on a machine shares one build of RocksDB.
#
#   WOAD_CACHE        ${XDG_CACHE_HOME:-$HOME/.cache}/woad unless set
#   CARGO_TARGET_DIR  $WOAD_CACHE/target unless set
#   WOAD_RELEASE      1 for release builds, whose RocksDB is fully optimised; that of other builds compiles in half the time
#   WOAD_ROCKSDB      folder of the RocksDB that scripts/rocksdb.sh compiles, named by its version and all that it is made with
#   ROCKSDB_LIB_DIR   the same once the library is there, unless set

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
: "${HOME:=$(getent passwd "$(id -u)" | cut -d: -f6)}"
export HOME
export WOAD_CACHE="${WOAD_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/woad}"
export CARGO_TARGET_DIR="${CARGO_TARGET_DIR:-$WOAD_CACHE/target}"
case $CARGO_TARGET_DIR in
    /*) ;;
    *) CARGO_TARGET_DIR="$PWD/$CARGO_TARGET_DIR" ;;
esac
mkdir -p "$WOAD_CACHE" "$CARGO_TARGET_DIR"

# Shells that are not login shells may lack rustup's folder.
if ! command -v cargo >/dev/null 2>&1; then
    PATH="$PATH:${CARGO_HOME:-$HOME/.cargo}/bin"
fi
# Tools that setup.sh fetched without installing them (Prometheus).
export PATH="$PATH:$WOAD_CACHE/bin"

locked_version() { sed -n "/^name = \"$1\"\$/{n;s/^version = \"\(.*\)\"/\1/p}" "$root/Cargo.lock"; }
recipe=$({ c++ --version && cat "$root/scripts/cxx.sh" "$root/scripts/rocksdb.sh"; } 2>/dev/null | cksum | cut -d' ' -f1)
if [[ ${WOAD_RELEASE:-} == 1 ]]; then WOAD_ROCKSDB_OPTIMISATION=-O2; else WOAD_ROCKSDB_OPTIMISATION=-Og; fi
WOAD_ROCKSDB=$WOAD_CACHE/rocksdb/$(locked_version librocksdb-sys)-$recipe$WOAD_ROCKSDB_OPTIMISATION
export WOAD_ROCKSDB WOAD_ROCKSDB_OPTIMISATION
if [[ -z ${ROCKSDB_LIB_DIR:-} && -e $WOAD_ROCKSDB/librocksdb.a ]]; then
    export ROCKSDB_LIB_DIR=$WOAD_ROCKSDB ROCKSDB_STATIC=1
    # The linker looks here first, and so links the C++ library in: programs start on systems whose own is older.
    [[ -e $WOAD_ROCKSDB/libstdc++.a ]] || "$root/scripts/libstdcxx.sh" "$WOAD_ROCKSDB"
    # In place of .cargo/config.toml's, which lies in the checkout: build scripts run again where this variable differs.
    export CXX="${CXX:-c++}"
fi

# Two checkouts give their crates the same names in a shared target directory, and cargo tells them apart by file times alone:
# going back to the older checkout it would take the newer one's code for fresh. So whoever builds after another forgets what
# was built of our own crates, and only of these. What the compiler kept of them, some gigabytes, fits no other folder either.
if [[ $(cat "$CARGO_TARGET_DIR/.checkout" 2>/dev/null) != "$root" ]]; then
    rm -rf "$CARGO_TARGET_DIR"/*/.fingerprint/{woad,woad-*,woadctl-*,raft-store-*} "$CARGO_TARGET_DIR"/*/incremental
    printf '%s\n' "$root" >"$CARGO_TARGET_DIR/.checkout"
fi
