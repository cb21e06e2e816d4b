#!/usr/bin/env bash
# released.sh COMMIT: builds the node of an earlier release, once per machine, and prints its path.
# released.sh --bench COMMIT: builds only the node and the store, for benchmarks, in release mode; prints their directory.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
[[ $1 != --bench ]] || export WOAD_RELEASE=1
# shellcheck source=scripts/env.sh
. scripts/env.sh

# With the examples, cargo selects the features of the Makefile's development builds.
profile=debug programs=(woad) build=(--profile test --workspace --examples --bin woad)
if [[ $1 == --bench ]]; then
    shift
    profile=release programs=(woad woad-bench-store)
    # The packages of `make bench-build`: with others, cargo would choose other features of dependencies and compile them again.
    build=(--release -p woad -p woadctl -p woad-benches -p woad-bench-store --bin woad --bin woad-bench-store)
fi
commit=$(git rev-parse --verify --quiet --short=7 "$1^{commit}") || { echo "released.sh: there is no commit $1" >&2 && exit 1; }
folder=$WOAD_CACHE/released/$commit
[[ $profile == debug ]] || folder+=/$profile
if [[ ! -x $folder/${programs[-1]} ]]; then
    source=$(mktemp -d "$WOAD_CACHE/released-XXXXXX")
    trap 'rm -rf "$source"' EXIT
    git archive "$commit" | tar -x -C "$source"
    printf 'Building %s of %s, once a machine: some minutes.\n' "${programs[*]}" "$commit" >&2
    # A separate target directory, which is not kept; the compiled RocksDB is shared where the versions are the same.
    # Use the current flags and profiles, so that third-party crates that are already compiled are reused.
    cp .cargo/config.toml "$source/.cargo/config.toml"
    cp scripts/cxx.sh "$source/scripts/"
    sed -i '/^\[profile/,$d' "$source/Cargo.toml"
    sed -n '/^\[profile/,$p' Cargo.toml >>"$source/Cargo.toml"
    mkdir -p "$source/target/$profile/build"
    for package in "$CARGO_TARGET_DIR/$profile"/build/*/; do
        case $(basename "$package") in
            woad* | raft-store* | '*') ;;
            *) cp -a "$package" "$source/target/$profile/build/" ;;
        esac
    done
    (cd "$source" && CARGO_TARGET_DIR=$source/target cargo build --locked "${build[@]}" >&2)
    mkdir -p "$folder"
    for program in "${programs[@]}"; do
        cp "$source/target/$profile/$program" "$folder/$program.new"
        mv "$folder/$program.new" "$folder/$program"
    done
fi
if [[ $profile == debug ]]; then printf '%s\n' "$folder/woad"; else printf '%s\n' "$folder"; fi
