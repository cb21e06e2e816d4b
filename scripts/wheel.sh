#!/usr/bin/env bash
# wheel.sh OUT: builds the Python package woad-verify in the directory OUT.
set -euo pipefail
out=$(mkdir -p "$1" && cd "$1" && pwd)
cd "$(dirname "${BASH_SOURCE[0]}")/.."

python=$(scripts/python.sh scripts/requirements.txt)
cd python
"$python" -B -c 'import sys, flit_core.buildapi as flit; flit.build_wheel(sys.argv[1])' "$out"
