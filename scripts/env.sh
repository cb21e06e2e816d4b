# shellcheck shell=bash
# Sourced by scripts/run.sh: sets the locations of builds and caches, so that every checkout on a machine shares one build of RocksDB.
#
#   WOAD_CACHE        ${XDG_CACHE_HOME:-$HOME/.cache}/woad unless set
#   CARGO_TARGET_DIR  $WOAD_CACHE/target unless set
#   WOAD_RELEASE      1 for release builds, whose RocksDB is fully optimised; that of other builds compiles faster
#   WOAD_ROCKSDB      directory of the RocksDB that scripts/rocksdb.sh compiles, named after its version and compiler settings
#   ROCKSDB_LIB_DIR   that directory once the library exists, unless set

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

# Shells that are not login shells may lack rustup's directory.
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
    # The linker looks here first, and so links libstdc++ statically: the programs then run on older systems.
    [[ -e $WOAD_ROCKSDB/libstdc++.a ]] || "$root/scripts/libstdcxx.sh" "$WOAD_ROCKSDB"
    # Overrides .cargo/config.toml, whose value is a path in the checkout: build scripts rerun when this variable changes.
    export CXX="${CXX:-c++}"
fi

# Lets rustc's allocator (jemalloc) use huge pages.
export MALLOC_CONF="${MALLOC_CONF:-thp:always,metadata_thp:always}"

# The wrapper's path is part of the hash of each crate, so all checkouts use one copy. A compiler cache such as sccache
# would not see the options that it adds.
if [[ ${WOAD_RELEASE:-} != 1 && -z ${RUSTC_WORKSPACE_WRAPPER:-}${RUSTC_WRAPPER:-} ]]; then
    export RUSTC_WORKSPACE_WRAPPER=$WOAD_CACHE/bin/compiler_wrapper.sh
    cmp -s "$root/scripts/compiler_wrapper.sh" "$RUSTC_WORKSPACE_WRAPPER" || install -D "$root/scripts/compiler_wrapper.sh" "$RUSTC_WORKSPACE_WRAPPER"
fi

# In a shared target directory, two checkouts give their crates the same names, and cargo tells them apart only by file times.
# Back in the older checkout, it would treat the newer one's code as fresh. So a change of checkout discards the fingerprints of
# our own crates, and the incremental caches, which take gigabytes and are useless to another checkout. Do not run two
# checkouts at the same time with one target directory.
if [[ $(cat "$CARGO_TARGET_DIR/.checkout" 2>/dev/null) != "$root" ]]; then
    rm -rf "$CARGO_TARGET_DIR"/*/build/{woad,raft-store}*/*/fingerprint "$CARGO_TARGET_DIR"/*/incremental
    printf '%s\n' "$root" >"$CARGO_TARGET_DIR/.checkout"
fi
