#!/usr/bin/env bash
# voms-server.sh PORT DATABASE-PORT DIR VECTORS: runs Debian's voms-server and MariaDB on loopback, with the host
# certificate and the CAs in VECTORS. Their files are written to DIR. Both exit when standard input is closed.
set -euo pipefail
# The server starts child processes, which exit with this process if it is the first in a PID namespace.
[[ $$ == 1 ]] || exec unshare --pid --fork --kill-child "$0" "$@"
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
port=$1 database=$2 folder=$3 vectors=$4
root=$here/voms
export LD_LIBRARY_PATH=$root/usr/lib/x86_64-linux-gnu:$root/usr/lib/aarch64-linux-gnu
share=$root/usr/share/mysql
mkdir -p "$folder/db" "$folder/tmp"
server=("$root/usr/sbin/mariadbd" --no-defaults --datadir="$folder/db" --tmpdir="$folder/tmp" --lc-messages-dir="$share"
    --character-sets-dir="$share/charsets" --plugin-dir="$folder" --socket="$folder/socket" --skip-log-bin --user="$(id -un)")
printf 'CREATE DATABASE mysql;\nUSE mysql;\n' | cat - "$share/mysql_system_tables.sql" "$share/mysql_system_tables_data.sql" |
    "${server[@]}" --bootstrap
"${server[@]}" --port="$database" --bind-address=127.0.0.1 &
mariadb=$!
client=("$root/usr/bin/mariadb" --no-defaults --socket="$folder/socket" --user=root)
until "${client[@]}" --execute='SELECT 1' >/dev/null 2>&1; do
    kill -0 "$mariadb"
    sleep 0.1
done
"${client[@]}" <"$here/voms.sql"

# The file must end with a newline and have mode 640.
(umask 027 && printf 'not-a-secret\n' >"$folder/password")
(umask 077 && cp "$vectors/pki/host.key.pem" "$folder/host.key.pem")
chmod 640 "$folder/password"
cat >"$folder/voms.conf" <<END
--vo=test.vo
--port=$port
--uri=voms.test.example:15000
--sqlloc=$root/usr/lib/voms/libvomsmysql.so
--dbname=voms
--username=voms
--contactstring=127.0.0.1
--mysql-port=$database
--passfile=$folder/password
--x509_cert_dir=$vectors/pki/certificates
--x509_user_cert=$vectors/pki/host.cert.pem
--x509_user_key=$folder/host.key.pem
--logfile=$folder/voms.log
--timeout=43200
END
"$root/usr/sbin/voms" -conf "$folder/voms.conf" -foreground
# The server keeps running in the background.
cat >/dev/null
kill -KILL -1
wait
