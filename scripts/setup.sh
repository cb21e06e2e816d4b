#!/usr/bin/env bash
# setup.sh [build|package|bench|test|verify]: prepares a machine that has Rust and gcc; silent and fast if it is ready. As
# root on a Debian-like system it installs missing packages; elsewhere it prints the command to run and exits with 1.
#
#   build   for `cargo build`: C++ compiler, libclang (bindgen reads RocksDB's header), RocksDB (scripts/rocksdb.sh)
#   package adds the tools for packages and the container image: buildah, jq, the public root CAs
#   bench   adds the tools for benchmark baselines and injected delays: zstd, strace, slapd, xmlsec1; it needs Node.js with npm
#   test    all of these, plus the tools of the system tests: Prometheus, Python with venv, curl, Chromium,
#           Apache with mod_auth_openidc, nginx and HAProxy (the tests start them with their own configurations; no
#           service is set up), rpm and Ansible, age, the VOMS clients, oidc-agent, XRootD, Samba, 389 DS,
#           SimpleSAMLphp, LemonLDAP::NG, mod_auth_mellon, mod_shib; and the tools of the
#           chaos tests: iproute2, nftables, e2fsprogs, libfaketime
#   verify  adds rustfmt and clippy
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
# shellcheck source=scripts/env.sh
. scripts/env.sh

level=${1:-build}
case $level in
    build | package | bench | test | verify) ;;
    *) echo "usage: setup.sh [build|package|bench|test|verify]" >&2 && exit 2 ;;
esac

say() { printf 'setup: %s\n' "$*" >&2; }
have() { command -v "$1" >/dev/null 2>&1; }
# Succeeds if the level is one of the given levels or includes one.
wants() { [[ $level == test || $level == verify || " $* " == *" $level "* ]]; }

# ---- find missing packages -------------------------------------------------------------------------------------------

have_libclang() {
    [[ -z ${LIBCLANG_PATH:-} ]] || return 0
    local dir
    for dir in /usr/lib/llvm*/lib /usr/lib64/llvm*/lib* /usr/lib/*-linux-gnu /usr/lib /usr/lib64 /usr/local/lib /usr/local/llvm*/lib; do
        if compgen -G "$dir/libclang.so*" >/dev/null || compgen -G "$dir/libclang-[0-9]*.so*" >/dev/null; then
            return 0
        fi
    done
    return 1
}

# libclang alone lacks the compiler's own headers (stddef.h).
have_clang_headers() {
    [[ -z ${BINDGEN_EXTRA_CLANG_ARGS:-} ]] || return 0
    compgen -G '/usr/lib*/llvm*/lib*/clang/*/include/stddef.h' >/dev/null ||
        compgen -G '/usr/lib*/clang/*/include/stddef.h' >/dev/null ||
        compgen -G '/usr/local/lib*/clang/*/include/stddef.h' >/dev/null
}

python_ready() { python3 -c 'import ensurepip, venv, sys; sys.exit(sys.version_info < (3, 11))' 2>/dev/null; }

# The version that tests/web/package.json requires.
node_ready() { have npm && node -e 'process.exit(parseInt(process.version.slice(1)) < 26 ? 1 : 0)' 2>/dev/null; }
# System binaries are not on every user's PATH.
have_tool() { have "$1" || [[ -x /usr/sbin/$1 || -x /sbin/$1 ]]; }
have_openidc() {
    compgen -G '/usr/lib*/apache2/modules/mod_auth_openidc.so' >/dev/null ||
        compgen -G '/usr/lib*/httpd/modules/mod_auth_openidc.so' >/dev/null
}

missing=() # names of Debian packages
have gcc || missing+=(gcc)
have g++ || missing+=(g++)
have make || missing+=(make)
{ have_libclang && have_clang_headers; } || missing+=(libclang-dev)
# The guides, whose command blocks are tests, use curl and jq. The gate's scripts also need Python.
if wants test && ! have curl; then missing+=(curl); fi
if wants package && ! have jq; then missing+=(jq); fi
if { wants test || wants package; } && ! python_ready; then missing+=(python3-venv); fi
# Browsers and relying parties. Without apt-get to install them, the tests that need them are listed as not exercised.
clients=()
if wants bench; then
    have_tool strace || clients+=(strace)
    have zstd || clients+=(zstd)
    have_tool slapd || clients+=(slapd)
    have ldapmodify || clients+=(ldap-utils)
    have xmlsec1 || clients+=(xmlsec1)
    have_tool mariadbd || clients+=(mariadb-server-core)
    have mariadb-dump || clients+=(mariadb-client)
fi
if [[ $level == package ]]; then
    have buildah || missing+=(buildah)
    [[ -e /etc/ssl/certs/ca-certificates.crt ]] || missing+=(ca-certificates)
fi
if wants test; then
    have chromium-headless-shell || have chromium || clients+=(chromium-headless-shell)
    { have apache2 || have httpd; } || clients+=(apache2-bin)
    have_openidc || clients+=(libapache2-mod-auth-openidc)
    have_tool nginx || clients+=(nginx)
    compgen -G '/usr/lib*/nginx/modules/ngx_stream_module.so' >/dev/null || clients+=(libnginx-mod-stream)
    have_tool haproxy || clients+=(haproxy)
    # Clients used at grid sites.
    have voms-proxy-init2 || clients+=(voms-clients)
    have voms-proxy-init3 || clients+=(voms-clients-java)
    have arcproxy || clients+=(nordugrid-arc-client)
    have oidc-gen || clients+=(oidc-agent-cli)
    have xrootd || clients+=(xrootd-server xrootd-server-plugins)
    compgen -G '/usr/lib*/*/libXrdAccSciTokens-5.so' >/dev/null || clients+=(xrootd-scitokens-plugins)
    # Tools that build and install packages and images.
    have rpm || clients+=(rpm)
    [[ -x /lib/systemd/systemd || -x /usr/lib/systemd/systemd ]] || clients+=(systemd)
    have buildah || clients+=(buildah)
    have ansible-playbook || clients+=(ansible-core)
    # The SMTP server for the outbox tests.
    have_tool exim4 || clients+=(exim4-daemon-light)
    have_tool ns-slapd || clients+=(389-ds-base)
    # Active Directory.
    [[ -d /usr/share/samba/setup ]] && have_tool samba || clients+=(samba-ad-dc samba-ad-provision samba-dsdb-modules samba-vfs-modules)
    # GnuPG for package signatures, and third-party SAML software.
    have gpg && have gpg-agent || clients+=(gpg gpg-agent)
    [[ -d /usr/share/simplesamlphp/www ]] || clients+=(simplesamlphp php-cli php-xml php-mbstring)
    [[ -d /usr/share/lemonldap-ng/portal ]] || clients+=(liblemonldap-ng-portal-perl liblasso-perl libxml-simple-perl libio-string-perl)
    [[ -e /usr/lib/apache2/modules/mod_auth_mellon.so ]] || clients+=(libapache2-mod-auth-mellon)
    [[ -e /usr/lib/apache2/modules/mod_shib.so ]] || clients+=(libapache2-mod-shib)
    # Decrypts a backup without Woad.
    have age || clients+=(age)
    # For the chaos tests: namespaces, packet filter, disks, system calls, clocks.
    have_tool ip || clients+=(iproute2)
    have_tool nft || clients+=(nftables)
    have_tool mkfs.ext4 || clients+=(e2fsprogs)
    compgen -G '/usr/lib*/*/faketime/libfaketimeMT.so.1' >/dev/null || clients+=(libfaketime)
fi
if have apt-get; then
    missing+=("${clients[@]}")
elif ((${#clients[@]})); then
    say "not found: ${clients[*]} (Debian package names); anything that needs them is skipped and reported"
    [[ ${WOAD_REQUIRE_ALL:-} != 1 ]] || exit 1
fi
lacks_promtool=false
if wants test && ! { have promtool && have prometheus; }; then lacks_promtool=true; fi

# ---- Rust: checked early, but never installed by this script ---------------------------------------------------------

rust_version=$(sed -n 's/^rust-version = "\(.*\)"/\1/p' Cargo.toml | head -n 1)
if ! have cargo; then
    say "cargo is missing: install Rust $rust_version or newer (https://rustup.rs), then run this again"
    exit 1
fi
found=$(rustc --version | cut -d' ' -f2)
if [[ $(printf '%s\n' "$rust_version" "${found%%-*}" | sort -V | head -n 1) != "$rust_version" ]]; then
    say "Rust $found is too old, $rust_version is needed; run: rustup update stable"
    exit 1
fi
if [[ $level == verify ]] && ! { have cargo-fmt && have cargo-clippy && cargo fmt --version && cargo clippy --version; } >/dev/null 2>&1; then
    if have rustup; then
        say "adding rustfmt and clippy"
        rustup component add rustfmt clippy
    else
        say "rustfmt or clippy is missing: install the packages of your Rust distribution, then run this again"
        exit 1
    fi
fi

# ---- Node.js: not installed by this script, because the packages of distributions are too old ------------------------

if wants bench && ! node_ready; then
    say "Node.js 26 or newer with npm is needed (found: $(node --version 2>/dev/null || echo none)); install it (https://nodejs.org), then run this again"
    exit 1
fi

# ---- Prometheus and promtool: extracted from their package, because installing it would start a server ---------------

fetch_promtool() {
    have apt-get && have dpkg-deb || return 1
    local work
    work=$(mktemp -d "$WOAD_CACHE/promtool.XXXXXX")
    (
        cd "$work"
        apt-get download prometheus >/dev/null 2>&1 || exit 1
        dpkg-deb --fsys-tarfile prometheus_*.deb | tar -x ./usr/bin/promtool ./usr/bin/prometheus
        mkdir -p "$WOAD_CACHE/bin"
        mv usr/bin/promtool usr/bin/prometheus "$WOAD_CACHE/bin"
    ) || { rm -rf "$work" && return 1; }
    rm -rf "$work"
    "$WOAD_CACHE/bin/promtool" --version >/dev/null 2>&1
}

# ---- install the packages, or print the command ----------------------------------------------------------------------

apt() { DEBIAN_FRONTEND=noninteractive apt-get -qq -o DPkg::Lock::Timeout=300 "$@" </dev/null >&2; }
# Installs packages without starting their services, now or at boot: port 80 may already be in use.
install_quietly() ( # packages
    policy=/usr/sbin/policy-rc.d
    if [[ ! -e $policy ]]; then
        trap 'rm -f "$policy"' EXIT
        printf '#!/bin/sh\nexit 101\n' >"$policy"
        chmod 0755 "$policy"
    fi
    apt install -y --no-install-recommends "$@"
    local services=(nginx haproxy slapd)
    [[ " $* " != *" samba-ad-dc "* ]] || { services+=(samba-ad-dc smbd nmbd winbind) && set -- "$@" smbd nmbd winbind; }
    for name in "${services[@]}"; do
        if [[ " $* " == *" $name "* ]] && have systemctl; then systemctl disable --quiet "$name" >&2 || true; fi
    done
)
apt_updated=false
apt_update() {
    $apt_updated || apt update
    apt_updated=true
}

print_command() { # packages
    local names=("$@")
    if have apt-get; then
        say "this needs root, once: sudo sh -c 'apt-get update && apt-get install -y --no-install-recommends ${names[*]}'"
        return
    fi
    local tool translate
    if have dnf; then
        tool="sudo dnf install -y" translate="s/^g++$/gcc-c++/; s/^libclang-dev$/clang-devel/; s/^python3-venv$/python3/"
    elif have zypper; then
        tool="sudo zypper install -y" translate="s/^g++$/gcc-c++/; s/^libclang-dev$/clang-devel/; s/^python3-venv$/python311/"
    elif have pacman; then
        tool="sudo pacman -S --needed" translate="s/^g++$/gcc/; s/^libclang-dev$/clang/; s/^python3-venv$/python/"
    elif have apk; then
        tool="sudo apk add" translate="s/^libclang-dev$/clang-dev/; s/^python3-venv$/python3/"
    else
        tool="(your package manager) install" translate=""
    fi
    say "run this once: $tool $(printf '%s\n' "${names[@]}" | sed "$translate" | sort -u | tr '\n' ' ')"
}

if ((${#missing[@]} == 0)) && ! $lacks_promtool; then
    exec scripts/rocksdb.sh
fi

if have apt-get && (($(id -u) == 0)); then
    if ((${#missing[@]})); then
        # apt leaves a CPU idle. It may also replace the compiler, so a failure here is not final.
        if have g++; then
            set -m
            { scripts/rocksdb.sh && rm -f "$WOAD_ROCKSDB/failed"; } </dev/null &
            set +m
            trap '[[ -z $(jobs -pr) ]] || kill -- "-$!"' EXIT
        fi
        say "installing ${missing[*]}"
        apt_update
        install_quietly "${missing[@]}"
        wait
    fi
    if $lacks_promtool; then
        say "fetching Prometheus"
        fetch_promtool || { apt_update && fetch_promtool; } || {
            say "Prometheus is unavailable: the package prometheus is not in this machine's package lists"
            exit 1
        }
    fi
    if wants test && ! python_ready; then
        say "Python 3.11 or newer with venv is needed, $(python3 --version 2>&1 | head -n 1) was found"
        exit 1
    fi
    exec scripts/rocksdb.sh
fi

if $lacks_promtool && have apt-get; then
    say "fetching Prometheus"
    fetch_promtool || missing+=(prometheus)
elif $lacks_promtool; then
    say "Prometheus and promtool are not on PATH: the checks of metrics and alerts will be listed as not exercised"
    [[ ${WOAD_REQUIRE_ALL:-} != 1 ]] || exit 1
fi
((${#missing[@]})) || exec scripts/rocksdb.sh
print_command "${missing[@]}"
exit 1
