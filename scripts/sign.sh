#!/usr/bin/env bash
# sign.sh OUT: signs each file in the folder OUT as FILE.asc, with the secret OpenPGP key in the file that WOAD_SIGNING_KEY names.
# WOAD_SIGNING_PASSPHRASE names a file with its passphrase, if it has one. Without a key nothing is signed.
set -euo pipefail

out=$1
rm -f "$out"/*.asc
if [[ -z ${WOAD_SIGNING_KEY:-} ]]; then
    echo "sign.sh: nothing is signed: WOAD_SIGNING_KEY names no key" >&2
    exit 0
fi
GNUPGHOME=$(mktemp -d)
export GNUPGHOME
trap 'gpgconf --kill gpg-agent; rm -rf "$GNUPGHOME"' EXIT
gpg=(gpg --batch --quiet --pinentry-mode loopback --passphrase-file "${WOAD_SIGNING_PASSPHRASE:-/dev/null}")
"${gpg[@]}" --import "$WOAD_SIGNING_KEY"
for file in "$out"/*; do
    "${gpg[@]}" --armor --detach-sign "$file"
done
