#!/bin/bash
# boot.sh NAME FOLDER SHARE: becomes the init of a host whose disk is this machine's, with all changes kept in memory. It runs
# in namespaces of its own for mounts, processes, names and control groups. SHARE is a folder that all hosts have at /srv.
set -euo pipefail
name=$1 folder=$2 share=$3

mkdir -p "$folder/changes" "$folder/root"
mount -t tmpfs tmpfs "$folder/changes"
mkdir "$folder/changes/upper" "$folder/changes/work"
root=$folder/root
mount -t overlay overlay -o "lowerdir=/,upperdir=$folder/changes/upper,workdir=$folder/changes/work" "$root"

mount -t proc proc "$root/proc"
# Settings of the kernel are not this host's to change.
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

# The hosts can't reach Debian's servers, so only what is named is installed.
echo 'APT::Install-Recommends "false";' >"$root/etc/apt/apt.conf.d/99-test"
# Nor do they need the lists of what is there, which apt would read for seconds each time it starts.
mount -t tmpfs tmpfs "$root/var/lib/apt/lists"

# Packages are installed sooner without flushes and without an index of manual pages.
echo force-unsafe-io >"$root/etc/dpkg/dpkg.cfg.d/test"
rm -f "$root/var/lib/man-db/auto-update"

# Only what belongs to a host without devices and people.
rm -rf "$root"/etc/systemd/system/*.wants "$root/var/log/journal" "$root/etc/woad" "$root/var/lib/woad"
for unit in getty.target systemd-logind.service systemd-networkd.service systemd-resolved.service apt-daily.timer; do
    ln -sf /dev/null "$root/etc/systemd/system/$unit"
done
# Two hosts with one machine id would take each other's addresses, and journals.
rm -f "$root/etc/machine-id" "$root/var/lib/dbus/machine-id"
md5sum <<<"$name" | cut -d' ' -f1 >"$root/etc/machine-id"
echo "$name" >"$root/etc/hostname"
hostname "$name"
cat "$share/hosts" >"$root/etc/hosts"

exec chroot "$root" /usr/bin/env -i container=woad PATH=/usr/sbin:/usr/bin:/sbin:/bin \
    /lib/systemd/systemd --system --unit=multi-user.target
