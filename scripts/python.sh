#!/usr/bin/env bash
# python.sh [FILE]: prints the path of a Python with the packages listed in FILE (default: tests/requirements.txt). The
# virtual environment is created in the cache, once per version of that file and of Python.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
# shellcheck source=scripts/env.sh
. scripts/env.sh

requirements=${1:-tests/requirements.txt}
key=$({ python3 --version; cat "$requirements"; } | sha256sum | cut -c1-16)
venv=$WOAD_CACHE/python-$key
if [[ ! -e $venv/complete ]]; then
    {
        exec 9>"$venv.lock"
        flock 9 # two test runs may start concurrently
        if [[ ! -e $venv/complete ]]; then
            rm -rf "$venv"
            python3 -m venv "$venv"
            "$venv/bin/python" -m pip install --quiet --disable-pip-version-check --no-deps --requirement "$requirements"
            "$venv/bin/python" -m pip check
            touch "$venv/complete"
        fi
    } >&2
fi
printf '%s\n' "$venv/bin/python"
