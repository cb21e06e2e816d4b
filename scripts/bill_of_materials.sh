#!/usr/bin/env bash
# bill_of_materials.sh OUT: writes into OUT what woad and woadctl are made of (CycloneDX), and the checksums of all that lies
# there.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

out=$1
when=${SOURCE_DATE_EPOCH:-$(git log -1 --format=%ct)}
tools=$(scripts/package_tools.sh cargo-sbom)
for name in woad woadctl; do
    # In an order and without a number that change each time.
    "$tools/cargo-sbom" --output-format cyclone_dx_json_1_6 --cargo-package "$name" |
        jq --sort-keys --arg now "$(date -u -d "@$when" +%FT%TZ)" 'del(.serialNumber) | .metadata.timestamp = $now |
            .components |= sort_by(."bom-ref") | .dependencies |= (map(.dependsOn |= (. // [] | sort)) | sort_by(.ref))' \
            >"$out/$name.cdx.json"
done
cd "$out"
rm -f SHA256SUMS ./*.asc
sha256sum -- * >SHA256SUMS
