#!/usr/bin/env bash
# Compiles the RocksDB of the crate librocksdb-sys to $WOAD_ROCKSDB/librocksdb.a, which env.sh hands to cargo. The crate
# compiles 343 files, each of which parses the same headers; here eight files include them all, in the crate's order and
# with its flags, and take a fraction of the processor time.
#
# If that fails, the script warns and still exits with 0, because `cargo build` then compiles RocksDB file by file.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
# shellcheck source=scripts/env.sh
. scripts/env.sh

log() { printf 'setup: %s\n' "$*" >&2; }
is_built() {
    [[ ! -e $WOAD_ROCKSDB/failed ]] ||
        log "RocksDB is compiled file by file, which is slow, because the unity build failed earlier (remove $WOAD_ROCKSDB to try again)"
    [[ -e $WOAD_ROCKSDB/librocksdb.a || -e $WOAD_ROCKSDB/failed ]]
}
# Prints the source directory of a crate in Cargo.lock.
crate_dir() { (cd "${CARGO_HOME:-$HOME/.cargo}"/registry/src/*/"$1-$(locked_version "$1")" && pwd); }

is_built && exit 0
mkdir -p "$WOAD_ROCKSDB"
exec 9>"$WOAD_ROCKSDB/lock"
flock 9 # two checkouts may be set up concurrently
is_built && exit 0

# GCC cannot satisfy the forced inlining of xxHash at -Og.
inlining=()
[[ $WOAD_ROCKSDB_OPTIMISATION != -Og ]] || inlining=(-DXXH_NO_INLINE_HINTS=1)

units=$WOAD_ROCKSDB/units
compile() {
    local sources lz4 files total
    cargo fetch --locked --quiet && sources=$(crate_dir librocksdb-sys) && lz4=$(crate_dir lz4-sys) || return 1
    rm -rf "$units" && mkdir "$units"
    # The checksum code is compiled separately, because scripts/cxx.sh adds flags for it.
    mapfile -t files < <(grep -vx -e util/build_version.cc -e util/crc32c.cc "$sources/rocksdb_lib_sources.txt" | sed "s|^|$sources/rocksdb/|")
    # Parts of about equal size, so that all cores finish at about the same time.
    wc -c "${files[@]}" "$sources/build_version.cc" | awk -v units="$units" '
        $2 != "total" { size[++count] = $1; path[count] = $2; all += $1 }
        END {
            for (i = 1; i <= count; i++) {
                printf "#include \"%s\"\n", path[i] > sprintf("%s/%02d.cc", units, int(8 * before / all))
                before += size[i]
            }
        }'
    total=$(($(find "$units" -name '*.cc' | wc -l) + 1))
    # shellcheck disable=SC2016 # expanded by the inner shell
    { echo "$sources/rocksdb/util/crc32c.cc" && find "$units" -name '*.cc' | sort; } | xargs -P "$(nproc)" -I{} bash -euc '
        source=$1 units=$2 total=$3 && shift 3
        "$@" -c "$source" -o "$units/$(basename "$source" .cc).o"
        echo "setup: RocksDB, $(find "$units" -name "*.o" | wc -l) of $total parts compiled" >&2' bash {} "$units" "$total" \
        scripts/cxx.sh "$WOAD_ROCKSDB_OPTIMISATION" -ffunction-sections -fdata-sections -fPIC -std=c++20 -w -include cstdint \
        "${inlining[@]}" -DLZ4=1 -DNDEBUG=1 -DHAVE_ALIGNED_NEW -DHAVE_UINT128_EXTENSION -DOS_LINUX -DROCKSDB_PLATFORM_POSIX \
        -DROCKSDB_LIB_IO_POSIX -DROCKSDB_SCHED_GETCPU_PRESENT -DROCKSDB_AUXV_GETAUXVAL_PRESENT \
        -DROCKSDB_FALLOCATE_PRESENT -DROCKSDB_RANGESYNC_PRESENT \
        -I"$sources/rocksdb/include" -I"$sources/rocksdb" -I"$sources/rocksdb/third-party/gtest-1.8.1/fused-src" \
        -I"$sources" -I"$lz4/liblz4/lib" || return 1
    ar crs "$units/librocksdb.a" "$units"/*.o && mv "$units/librocksdb.a" "$WOAD_ROCKSDB/librocksdb.a"
}

log "compiling RocksDB, once for this machine; this takes a few minutes"
if ! compile; then
    log "RocksDB could not be compiled in parts; cargo compiles it file by file instead, which takes three times as long"
    touch "$WOAD_ROCKSDB/failed"
fi
rm -rf "$units"
