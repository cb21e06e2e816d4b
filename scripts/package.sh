#!/usr/bin/env bash
# package.sh OUT [PROFILE]: builds woad_….deb and woad-….rpm in the directory OUT from the woad and woadctl binaries in
# $CARGO_TARGET_DIR/PROFILE (default: release). Both packages contain the same files. Does nothing if OUT already has
# packages of the same binaries.
#
#   WOAD_VERSION           the package version; the binaries must be built with the same value (default: from Cargo.toml)
#   WOAD_PACKAGE_REVISION  distinguishes packages of the same version (default: 1)
#   WOAD_PACKAGE_FAST      if set, packages are larger and have no symbols, but build and unpack faster (for tests)
#   SOURCE_DATE_EPOCH      the modification time of all files (default: the time of the last commit)
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
# shellcheck source=scripts/env.sh
. scripts/env.sh

out=$(mkdir -p "$1" && cd "$1" && pwd)
profile=${2:-release}
built=$CARGO_TARGET_DIR/$profile
version=${WOAD_VERSION:-$(sed -n 's/^version = "\(.*\)"/\1/p' Cargo.toml | head -n 1)}
revision=${WOAD_PACKAGE_REVISION:-1}
export SOURCE_DATE_EPOCH=${SOURCE_DATE_EPOCH:-$(git log -1 --format=%ct)}

inputs=("$built/woad" "$built/woadctl" deploy CHANGELOG.md LICENSE scripts/package.sh node/Cargo.toml)
made=$(find "$out" -name "woad_$version-${revision}_*.deb" -newer "$built/woad")
if [[ -n $made && -z $(find "${inputs[@]}" -type f -newer "$made") && -d target/package ]]; then
    exit 0
fi
rm -f "$out"/woad[-_]*
tools=$(scripts/package_tools.sh cargo-deb cargo-generate-rpm)

die() {
    echo "package.sh: $*" >&2
    exit 1
}

[[ $("$built/woad" --version) == "woad $version" ]] || die "$built/woad is not version $version: build it with WOAD_VERSION=$version"

# ---- stage the files as they are installed on a host -----------------------------------------------------------------

root=target/package
rm -rf "$root"
install -d "$root"/{bin,units,man,doc,needrestart} "$root"/completions/{bash,zsh,fish}
# Keep function names for backtraces.
strip=--strip-debug
[[ -z ${WOAD_PACKAGE_FAST:-} ]] || strip=--strip-all
for name in woad woadctl; do
    objcopy "$strip" "$built/$name" "$root/bin/$name"
    "$built/$name" completion bash >"$root/completions/bash/$name"
    "$built/$name" completion zsh >"$root/completions/zsh/_$name"
    "$built/$name" completion fish >"$root/completions/fish/$name.fish"
    "$built/$name" man "$root/man" 2>/dev/null
done
gzip -9n "$root"/man/*
install -m 0644 deploy/woad.service "$root/units/"
install -m 0644 deploy/package/needrestart.conf "$root/needrestart/woad.conf"
install -m 0644 deploy/woad.toml deploy/ansible.yml deploy/compose.yml deploy/alerts.yml deploy/dashboard.json CHANGELOG.md LICENSE "$root/doc/"
for example in deploy/nginx*.conf deploy/haproxy*.cfg; do
    [[ ! -e $example ]] || install -m 0644 "$example" "$root/doc/"
done
find "$root" -exec touch -h -d "@$SOURCE_DATE_EPOCH" {} +

# ---- check that the binaries start on EL 9 and Debian 12 -------------------------------------------------------------

for name in woad woadctl; do
    needed=$(objdump -T "$root/bin/$name")
    ! grep -q 'GLIBCXX_' <<<"$needed" || die "$name needs the build machine's libstdc++, which must be linked statically (scripts/env.sh)"
    newest=$(grep -oE 'GLIBC_[0-9.]+' <<<"$needed" | sort -Vu | tail -n 1)
    [[ $(printf '%s\n' "$newest" GLIBC_2.34 | sort -V | tail -n 1) == GLIBC_2.34 ]] ||
        die "$name needs $newest, which EL 9 does not have: build it on Debian 12 or an older system"
done

# ---- build the packages ----------------------------------------------------------------------------------------------

"$tools/cargo-deb" --quiet --package woad --no-build --no-strip ${WOAD_PACKAGE_FAST:+--fast --compress-type gz --compress-system} \
    --deb-version "$version-$revision" --output "$out/woad_$version-${revision}_$(dpkg --print-architecture).deb"
"$tools/cargo-generate-rpm" --package node --source-date "$SOURCE_DATE_EPOCH" ${WOAD_PACKAGE_FAST:+--payload-compress=gzip} \
    --set-metadata "version = \"$version\"" --set-metadata "release = \"$revision\"" --output "$out/"
