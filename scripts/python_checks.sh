#!/usr/bin/env bash
# Runs ruff (lint and format) and mypy on the Python files that ruff.toml does not exclude.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
# shellcheck source=scripts/env.sh
. scripts/env.sh

programs=$(dirname "$(scripts/python.sh scripts/requirements.txt)")
mapfile -t files < <("$programs/ruff" check --show-files | grep '\.py$')
((${#files[@]})) || exit 0
"$programs/ruff" check --quiet --no-cache
"$programs/ruff" format --check --quiet --no-cache
"$programs/mypy" --no-error-summary --cache-dir "$WOAD_CACHE/mypy" "${files[@]}"
