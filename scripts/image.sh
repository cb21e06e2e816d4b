#!/usr/bin/env bash
# image.sh OUT: builds the container image woad-….oci.tar in the directory OUT from the binaries that
# scripts/package.sh staged in target/package. It contains them, their shared libraries and the public root CAs.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

out=$(mkdir -p "$1" && cd "$1" && pwd)
programs=target/package/bin
version=$("$programs/woad" --version)
version=${version#woad }
export SOURCE_DATE_EPOCH=${SOURCE_DATE_EPOCH:-$(git log -1 --format=%ct)}
command -v buildah >/dev/null || {
    echo "image.sh: buildah is missing: run scripts/setup.sh package" >&2
    exit 1
}

root=$(mktemp -d)
storage=$(mktemp -d)
build() { buildah --root "$storage/root" --runroot "$storage/run" --storage-driver vfs "$@"; }
# A non-root user needs buildah to delete files that belong to the image's user.
as_owner=()
(($(id -u) == 0)) || as_owner=(buildah unshare)
trap '"${as_owner[@]}" rm -rf "$root" "$storage"' EXIT

install -d "$root"/{usr/bin,etc/ssl/certs,etc/woad}
install -d -m 1777 "$root/tmp"
install -m 0755 "$programs"/{woad,woadctl} "$root/usr/bin/"
# Use the paths at which the binaries look for them on this system.
ldd "$programs/woad" "$programs/woadctl" | grep -oE '/[^ ]+' | grep -v ':$' | sort -u | while read -r library; do
    install -D -m 0755 "$(readlink -f "$library")" "$root$library"
done
install -m 0644 /etc/ssl/certs/ca-certificates.crt "$root/etc/ssl/certs/"
echo 'woad:x:65532:65532::/var/lib/woad:/usr/sbin/nologin' >"$root/etc/passwd"
echo 'woad:x:65532:' >"$root/etc/group"
find "$root" -exec touch -h -d "@$SOURCE_DATE_EPOCH" {} +

container=$(build from scratch)
build copy --quiet "$container" "$root" / >/dev/null
install -d -m 0700 "$storage/data"
touch -d "@$SOURCE_DATE_EPOCH" "$storage/data"
build copy --quiet --chown 65532:65532 "$container" "$storage/data" /var/lib/woad >/dev/null
build config --user 65532:65532 --workingdir /var/lib/woad --volume /var/lib/woad --port 8443 --port 7443 \
    --entrypoint '["/usr/bin/woad"]' --cmd '' --env PATH=/usr/bin --stop-signal SIGTERM \
    --label org.opencontainers.image.title=woad --label "org.opencontainers.image.version=$version" \
    --label org.opencontainers.image.licenses=Apache-2.0 "$container"
build commit --quiet --timestamp "$SOURCE_DATE_EPOCH" "$container" "woad:$version" >/dev/null
build push --quiet "woad:$version" "oci:$storage/image:woad:$version"
tar --create --file "$out/woad-$version.oci.tar" --directory "$storage/image" --sort=name --mtime="@$SOURCE_DATE_EPOCH" \
    --owner=0 --group=0 --numeric-owner .
