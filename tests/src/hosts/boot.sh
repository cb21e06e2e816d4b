#!/bin/bash
# boot.sh NAME DIR SHARE: becomes the init of a host that uses this machine's disk, with all changes kept in memory. It runs
# in its own mount, PID, UTS and cgroup namespaces. SHARE is a directory that all hosts mount at /srv.
set -euo pipefail
name=$1 folder=$2 share=$3

mkdir -p "$folder/changes" "$folder/root"
mount -t tmpfs tmpfs "$folder/changes"
mkdir "$folder/changes/upper" "$folder/changes/work"
root=$folder/root
mount -t overlay overlay -o "lowerdir=/,upperdir=$folder/changes/upper,workdir=$folder/changes/work" "$root"

mount -t proc proc "$root/proc"
# This host must not change kernel settings.
mount --bind "$root/proc/sys" "$root/proc/sys"
mount -o remount,bind,ro "$root/proc/sys"
mount -t sysfs sysfs "$root/sys"
mount -t cgroup2 cgroup2 "$root/sys/fs/cgroup"
mount -t tmpfs tmpfs "$root/run"
mount -t tmpfs tmpfs "$root/tmp"
mount -t tmpfs tmpfs "$root/dev"
while read -r device major minor; do
    mknod -m 666 "$root/dev/$device" c "$major" "$minor"
done <<'END'
null 1 3
zero 1 5
full 1 7
random 1 8
urandom 1 9
tty 5 0
END
mkdir "$root/dev/pts" "$root/dev/shm"
mount -t devpts -o newinstance,ptmxmode=0666 devpts "$root/dev/pts"
ln -s pts/ptmx "$root/dev/ptmx"
ln -s /proc/self/fd "$root/dev/fd"
mount -t tmpfs tmpfs "$root/dev/shm"
mkdir -p "$root/srv"
mount --bind "$share" "$root/srv"

# The hosts cannot reach Debian's servers, so only the specified packages are installed.
echo 'APT::Install-Recommends "false";' >"$root/etc/apt/apt.conf.d/99-test"
# They do not need the package lists either, which apt takes seconds to read on each start.
mount -t tmpfs tmpfs "$root/var/lib/apt/lists"

# Packages install faster without fsync and without indexing manual pages.
echo force-unsafe-io >"$root/etc/dpkg/dpkg.cfg.d/test"
rm -f "$root/var/lib/man-db/auto-update"

# Keep only the units needed on a host without devices or users.
rm -rf "$root"/etc/systemd/system/*.wants "$root/var/log/journal" "$root/etc/woad" "$root/var/lib/woad"
for unit in getty.target systemd-logind.service systemd-networkd.service systemd-resolved.service apt-daily.timer; do
    ln -sf /dev/null "$root/etc/systemd/system/$unit"
done
# Two hosts with the same machine ID would share IP addresses and journals.
rm -f "$root/etc/machine-id" "$root/var/lib/dbus/machine-id"
md5sum <<<"$name" | cut -d' ' -f1 >"$root/etc/machine-id"
echo "$name" >"$root/etc/hostname"
hostname "$name"
cat "$share/hosts" >"$root/etc/hosts"

exec chroot "$root" /usr/bin/env -i container=woad PATH=/usr/sbin:/usr/bin:/sbin:/bin \
    /lib/systemd/systemd --system --unit=multi-user.target
