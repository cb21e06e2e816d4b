#!/usr/bin/env bash
# package_tools.sh [TOOL…]: installs the pinned versions of the packaging tools into the cache and prints the directory
# of their binaries. The first run on a machine takes a few minutes.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
# shellcheck source=scripts/env.sh
. scripts/env.sh

declare -A versions=([cargo-deb]=3.8.0 [cargo-generate-rpm]=0.21.1 [cargo-sbom]=0.10.0)
tools=$WOAD_CACHE/tools

for tool in "$@"; do
    version=${versions[$tool]}
    if [[ -x $tools/bin/$tool && -e $tools/$tool-$version ]]; then
        continue
    fi
    echo "installing $tool $version (once per machine)" >&2
    # Outside the checkout, whose flags are for Woad.
    (cd "$WOAD_CACHE" && CARGO_TARGET_DIR="$tools/target" cargo install --quiet --locked --root "$tools" "$tool@$version" >&2)
    touch "$tools/$tool-$version"
done
echo "$tools/bin"
