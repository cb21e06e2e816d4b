#!/usr/bin/env bash
# sign.sh OUT: signs each file in the directory OUT as FILE.asc, with the secret OpenPGP key in the file WOAD_SIGNING_KEY.
# WOAD_SIGNING_PASSPHRASE is the path of a file with the key's passphrase, if any. Without a key, nothing is signed.
set -euo pipefail

out=$1
rm -f "$out"/*.asc
if [[ -z ${WOAD_SIGNING_KEY:-} ]]; then
    echo "sign.sh: nothing is signed: WOAD_SIGNING_KEY is not set" >&2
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
