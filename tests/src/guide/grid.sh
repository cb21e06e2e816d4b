# Creates a research grid CA in $GRID, for the VOMS guide.
GRID="$ROOT/grid"
mkdir "$GRID"
cat >"$GRID/openssl.cnf" <<'END'
[req]
distinguished_name = name
[name]
[authority]
basicConstraints = critical, CA:TRUE
keyUsage = critical, keyCertSign, cRLSign
subjectKeyIdentifier = hash
[certificate]
keyUsage = critical, digitalSignature, keyEncipherment
subjectKeyIdentifier = hash
authorityKeyIdentifier = keyid
END
export OPENSSL_CONF="$GRID/openssl.cnf"
openssl req -x509 -newkey rsa:2048 -nodes -days 30 -subj '/O=Example Grid/CN=Example Grid CA' -extensions authority \
    -keyout "$GRID/ca.key" -out "$GRID/ca.pem"

# Signs the certificate request on standard input.
grid_answers() {
    openssl x509 -req -days 30 -CA "$GRID/ca.pem" -CAkey "$GRID/ca.key" -copy_extensions copy \
        -extfile "$OPENSSL_CONF" -extensions certificate
}

# grid_certifies SUBJECT FILE [NAMES]: creates FILE.key and FILE.pem.
grid_certifies() {
    openssl req -new -newkey rsa:2048 -nodes -subj "$1" -keyout "$2.key" ${3:+-addext "subjectAltName=$3"} |
        grid_answers >"$2.pem"
    chmod 600 "$2.key"
}

# The CA files that each host has.
for number in 1 2 3; do
    etc="$ROOT/iam$number/etc"
    mkdir -p "$etc/grid-security/certificates" "$etc/grid-security/vomsdir"
    cp "$GRID/ca.pem" "$etc/grid-security/certificates"
    grid_certifies "/O=Example Grid/CN=iam$number.example.org" "$etc/woad/tls/voms" \
        "DNS:voms.example.org,DNS:iam$number.example.org,IP:127.0.0.$number"
done
