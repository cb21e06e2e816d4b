#!/usr/bin/env bash
# package_tools.sh [TOOL…]: installs the pinned versions of the packaging tools into the cache and prints the directory
# of their binaries. The first run on a machine takes a few minutes.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
# shellcheck source=scripts/env.sh
. scripts/env.sh

declare -A versions=([cargo-deb]=3.8.0 [cargo-generate-rpm]=0.21.1 [cargo-sbom]=0.10.0)
tools=$WOAD_CACHE/tools
options=()
if [[ -n ${WOAD_PACKAGE_FAST:-} ]]; then
    # Tests run each tool once, so only its compression and its checksums are worth optimising.
    tools=$WOAD_CACHE/tools-for-tests
    options=(--config profile.release.opt-level=0)
    for crate in crc32fast keccak sha2 sha3 zlib-rs; do
        options+=(--config "profile.release.package.$crate.opt-level=2")
    done
fi

exec 9>"$tools.lock"
flock 9 # scripts/prefetch.sh may be installing them
for tool in "$@"; do
    version=${versions[$tool]}
    if [[ -x $tools/bin/$tool && -e $tools/$tool-$version ]]; then
        continue
    fi
    echo "installing $tool $version (once per machine)" >&2
    # Outside the checkout, whose flags are for Woad.
    (cd "$WOAD_CACHE" && CARGO_TARGET_DIR="$tools/target" cargo install --quiet --locked --root "$tools" "${options[@]}" "$tool@$version" >&2)
    touch "$tools/$tool-$version"
done
echo "$tools/bin"
