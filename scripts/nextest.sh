#!/usr/bin/env bash
# nextest.sh: installs cargo-nextest into the cache unless it is already installed. The first run takes a few minutes.
# Under `cargo test`, the tests of a file share a process, so tests that exhaust its limits make the others fail.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
# shellcheck source=scripts/env.sh
. scripts/env.sh

VERSION=0.9.114

if cargo nextest --version >/dev/null 2>&1; then
    exit 0
fi
echo "installing cargo-nextest $VERSION (once per machine; takes a few minutes)" >&2
export CARGO_TARGET_DIR="$WOAD_CACHE/nextest-build"
# Build outside the checkout, whose compiler flags are meant for Woad.
cd "$WOAD_CACHE"
# Build without the self-update features.
cargo install --quiet --locked cargo-nextest --version "$VERSION" --root "$WOAD_CACHE" \
    --no-default-features --features default-no-update >&2
rm -rf "$CARGO_TARGET_DIR"
