#!/usr/bin/env bash
# sites.sh [PYTEST_ARGUMENT...]: runs tests/sites, which tests real applications with the settings in their guides. The
# applications are installed in the cache, once per version of tests/sites/conda-packages.txt and requirements.txt.
#
#   WOAD_BIN_DIR        directory of woad and woadctl; the debug build unless set
#   WOAD_SITES_PROFILE  the realm's default token profile; wlcg unless set
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
# shellcheck source=scripts/env.sh
. scripts/env.sh

packages=tests/sites/conda-packages.txt
prefix=$WOAD_CACHE/sites-$(sha256sum <"$packages" | cut -c1-16)
(
    flock 9 # two test runs may start concurrently
    [[ ! -e $prefix/complete ]] || exit 0
    if ! command -v micromamba >/dev/null 2>&1; then
        echo "micromamba is needed to install the programs in $packages from conda-forge: install it and add it to PATH" >&2
        exit 1
    fi
    rm -rf "$prefix"
    micromamba create --yes --quiet --root-prefix "$WOAD_CACHE/micromamba" --prefix "$prefix" \
        --override-channels --channel conda-forge --file "$packages"
    touch "$prefix/complete"
) 9>"$WOAD_CACHE/sites.lock"
python=$(scripts/python.sh tests/sites/requirements.txt)

export WOAD_BIN_DIR=${WOAD_BIN_DIR:-$CARGO_TARGET_DIR/debug} PATH=$prefix/bin:$PATH
exec "$python" -B -m pytest -p no:cacheprovider tests/sites "$@"
