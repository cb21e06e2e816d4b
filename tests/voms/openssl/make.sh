#!/bin/sh
# Generates the certificates in this directory, which the tests cannot create themselves: SHA-1 signatures and small RSA
# keys. They are valid for 20 years.
set -eu
to=$(cd "$(dirname "$0")" && pwd)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"

cat > config <<'END'
[req]
distinguished_name = name
prompt = no
[name]
CN = unused
[ca]
default_ca = lists
[lists]
database = index
crlnumber = number
default_crl_days = 7300
default_md = sha1
[authority]
basicConstraints = critical, CA:TRUE
keyUsage = critical, keyCertSign, cRLSign
[user]
keyUsage = critical, digitalSignature
[proxy]
keyUsage = critical, digitalSignature
proxyCertInfo = critical, language:id-ppl-inheritAll
END
export OPENSSL_CONF=config

# request NAME BITS SUBJECT: generates a key and a certificate request.
request() {
    openssl req -new -newkey "rsa:$2" -nodes -keyout "$1.key" -out "$1.csr" -subj "$3" 2>/dev/null
}

# sign NAME SERIAL DIGEST BY KIND: issues the certificate.
sign() {
    openssl x509 -req -in "$1.csr" -out "$1.pem" -set_serial "$2" "-$3" -CA "$4.pem" -CAkey "$4.key" -days 7300 \
        -extfile config -extensions "$5" 2>/dev/null
}

openssl req -x509 -newkey rsa:2048 -nodes -keyout sha1-ca.key -out sha1-ca.pem -subj "/CN=Old CA" -sha1 -days 7300 \
    -extensions authority 2>/dev/null
request sha1-user 2048 "/CN=Alice"
sign sha1-user 1 sha1 sha1-ca user
request sha256-user 2048 "/CN=Alice"
sign sha256-user 2 sha256 sha1-ca user
request revoked-user 2048 "/CN=Bob"
sign revoked-user 3 sha256 sha1-ca user
request small-user 1024 "/CN=Alice"
sign small-user 4 sha256 sha1-ca user
request small-proxy 1024 "/CN=Alice/CN=1"
sign small-proxy 5 sha256 sha256-user proxy

: > index
echo 01 > number
openssl ca -config config -revoke revoked-user.pem -keyfile sha1-ca.key -cert sha1-ca.pem 2>/dev/null
openssl ca -config config -gencrl -keyfile sha1-ca.key -cert sha1-ca.pem -out sha1-ca.crl 2>/dev/null

cat small-proxy.key sha256-user.pem >> small-proxy.pem
cp sha1-ca.pem sha1-ca.crl sha1-user.pem sha256-user.pem revoked-user.pem small-user.pem small-proxy.pem "$to"
