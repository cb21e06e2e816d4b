#!/usr/bin/env bash
# libstdcxx.sh DIR: writes a libstdc++.a to DIR with which the binaries start on both EL 9 and Debian 12. The C++ library
# of a newer system gets random numbers from arc4random, which exists only in glibc 2.36 and later, so this script adds
# a function of that name, which calls the kernel, to the archive.
set -euo pipefail

library=$(c++ -print-file-name=libstdc++.a)
# Without the archive (libstdc++-static on some systems), the binaries use the system's library.
[[ $library == /* ]] || exit 0

work=$(mktemp -d "$1/libstdcxx.XXXXXX")
trap 'rm -rf "$work"' EXIT
cp "$library" "$work/libstdc++.a"
cc -O2 -fPIC -x c -c -o "$work/arc4random.o" - <<'END'
#include <sys/random.h>

unsigned int arc4random(void) {
    unsigned int number;
    while (getrandom(&number, sizeof number, 0) != sizeof number) {
    }
    return number;
}
END
ar rs "$work/libstdc++.a" "$work/arc4random.o" 2>/dev/null
mv "$work/libstdc++.a" "$1/libstdc++.a"
