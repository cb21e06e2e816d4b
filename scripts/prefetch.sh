#!/usr/bin/env bash
# prefetch.sh COMMAND...: runs COMMAND, and meanwhile installs the tools of the tests with the CPU time that it leaves idle.
# Errors are ignored here: the step that needs a tool installs it if it is missing, and reports them.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

# Job control gives the installations a process group, so that they can be stopped together.
set -m
nice -n 19 bash -c '
    WOAD_PACKAGE_FAST=1 scripts/package_tools.sh cargo-deb cargo-generate-rpm &
    scripts/python.sh
    scripts/node_modules.sh
    wait' </dev/null >/dev/null 2>&1 &
set +m
trap '[[ -z $(jobs -pr) ]] || kill -- "-$!"' EXIT
"$@"
