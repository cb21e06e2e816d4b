#!/usr/bin/env bash
# Prints the path of a directory with the benchmark's baselines: oidc-provider.mjs and its packages, etcd, age, voms-server and
# MariaDB. It is created in the cache once per version of benches/peers, this script and Node; nothing is installed.
# Unavailable baselines (no npm, no apt-get) are skipped, and the benchmark reports that.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
# shellcheck source=scripts/env.sh
. scripts/env.sh

key=$({ node --version 2>/dev/null || true; cat benches/peers/* scripts/peers.sh; } | sha256sum | cut -c1-16)
folder=$WOAD_CACHE/peers-$key
if [[ ! -e $folder/complete ]]; then
    {
        exec 9>"$WOAD_CACHE/peers.lock"
        flock 9
        if [[ ! -e $folder/complete ]]; then
            rm -rf "$folder"
            mkdir -p "$folder/deb"
            cp benches/peers/* tests/web/.npmrc "$folder"
            if command -v npm >/dev/null 2>&1; then
                npm ci --prefix "$folder" --ignore-scripts --no-audit --no-fund --loglevel=error
            fi
            if command -v etcd >/dev/null 2>&1; then
                ln -s "$(command -v etcd)" "$folder/etcd"
            elif command -v apt-get >/dev/null 2>&1; then
                # Installing Debian's package would start a service; only its binary is needed.
                (cd "$folder/deb" && { apt-get download -qq -o APT::Sandbox::User=root etcd-server || { apt-get update -qq && apt-get download -qq -o APT::Sandbox::User=root etcd-server; }; })
                dpkg --extract "$folder"/deb/etcd-server_*.deb "$folder/deb"
                mv "$folder/deb/usr/bin/etcd" "$folder/etcd"
            fi
            for program in age age-keygen; do
                if command -v "$program" >/dev/null 2>&1; then
                    ln -s "$(command -v "$program")" "$folder/$program"
                elif command -v apt-get >/dev/null 2>&1; then
                    (cd "$folder/deb" && apt-get download -qq -o APT::Sandbox::User=root age)
                    dpkg --extract "$folder"/deb/age_*.deb "$folder/deb"
                    mv "$folder/deb/usr/bin/$program" "$folder/$program"
                fi
            done
            if command -v apt-get >/dev/null 2>&1; then
                # These four even if they are installed, and the libraries that this machine lacks.
                wanted=$(apt-get --simulate install --reinstall --no-install-recommends voms-server voms-mysql-plugin \
                    mariadb-server-core mariadb-client-core | awk '/^Inst/ {print $2}')
                # shellcheck disable=SC2086
                (cd "$folder/deb" && apt-get download -qq -o APT::Sandbox::User=root $wanted)
                for package in $wanted; do dpkg --extract "$folder/deb/$package"_*.deb "$folder/voms"; done
            fi
            rm -rf "$folder/deb"
            touch "$folder/complete"
        fi
    } >&2
fi
printf '%s\n' "$folder"
