#!/usr/bin/env bash
# run.sh [-s TITLE] COMMAND...: runs COMMAND at the repository's root in the environment of env.sh; with -s as a named step, whose
# duration it prints. A step with nested steps finally lists the duration of each.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
[[ " $* " != *" --release "* ]] || export WOAD_RELEASE=1
# shellcheck source=scripts/env.sh
. scripts/env.sh

if [[ ${1:-} != -s ]]; then
    exec "$@"
fi

title=$2
shift 2
# The timing files of the enclosing step, if any, and of the steps nested in this one.
outer=${STEPS:-}
STEPS=$(mktemp)
export STEPS
trap 'rm -f "$STEPS"' EXIT
printf '\n── %s\n' "$title"
start=$EPOCHREALTIME
status=0
"$@" || status=$?
tenths=$(((${EPOCHREALTIME/[.,]/} - ${start/[.,]/}) / 100000))
verdict=ok
((status == 0)) || verdict="FAILED (exit $status)"
took=$((tenths / 10)).$((tenths % 10))
sort -rn "$STEPS"
printf '── %s: %s, %s s\n' "$title" "$verdict" "$took"
[[ -z $outer ]] || printf '%8s s  %s\n' "$took" "$title" >>"$outer"
exit "$status"
