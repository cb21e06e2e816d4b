#!/usr/bin/env bash
# chaos.sh [ARGS]: runs the chaos tests on the development build and writes JSON results to the artifacts directory.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
# shellcheck source=scripts/env.sh
. scripts/env.sh

export WOAD_BIN_DIR="${WOAD_BIN_DIR:-$CARGO_TARGET_DIR/debug}"
export WOAD_ARTIFACTS="${WOAD_ARTIFACTS:-$WOAD_CACHE/artifacts}"
mkdir -p "$WOAD_ARTIFACTS"
exec "$WOAD_BIN_DIR/woad-chaos" "$@"
