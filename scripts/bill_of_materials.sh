#!/usr/bin/env bash
# bill_of_materials.sh OUT: writes the CycloneDX bill of materials of woad and woadctl, and the checksums of all
# files in OUT, to the directory OUT.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

out=$1
when=${SOURCE_DATE_EPOCH:-$(git log -1 --format=%ct)}
tools=$(scripts/package_tools.sh cargo-sbom)
for name in woad woadctl; do
    # Reproducible output: a fixed order and no serial number.
    "$tools/cargo-sbom" --output-format cyclone_dx_json_1_6 --cargo-package "$name" |
        jq --sort-keys --arg now "$(date -u -d "@$when" +%FT%TZ)" 'del(.serialNumber) | .metadata.timestamp = $now |
            .components |= sort_by(."bom-ref") | .dependencies |= (map(.dependsOn |= (. // [] | sort)) | sort_by(.ref))' \
            >"$out/$name.cdx.json"
done
cd "$out"
rm -f SHA256SUMS ./*.asc
sha256sum -- * >SHA256SUMS
