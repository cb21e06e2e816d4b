#!/usr/bin/env bash
# book.sh: builds the manual with mdBook in $WOAD_CACHE/book. Installs mdBook into the cache, unless the machine has it.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
# shellcheck source=scripts/env.sh
. scripts/env.sh

VERSION=0.5.2

if ! command -v mdbook >/dev/null 2>&1; then
    echo "installing mdBook $VERSION, once for this machine; this takes a few minutes" >&2
    # Outside the checkout, whose compiler flags are for Woad.
    (cd "$WOAD_CACHE" && cargo install --quiet --locked --debug mdbook --version "$VERSION" --root "$WOAD_CACHE" \
        --no-default-features --features search --target-dir "$WOAD_CACHE/mdbook-build")
    rm -rf "$WOAD_CACHE/mdbook-build"
fi
mdbook build docs --dest-dir "$WOAD_CACHE/book"
echo "The manual is at $WOAD_CACHE/book/index.html"
