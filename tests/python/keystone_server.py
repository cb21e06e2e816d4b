"""Keystone on SQLite behind Apache, set as docs/integrate/applications/openstack.md says.

Prints the status of each user's sign-in.
The argument is JSON: folder (with server.pem, server.key and authorities.pem), port, issuer, client_id, client_secret,
users, password, rules.
"""

import grp
import json
import os
import pwd
import socket
import subprocess
import sys
import threading
import time
from importlib import import_module
from pathlib import Path
from wsgiref.simple_server import make_server

import requests
from browser import Browser

MODULES = "mpm_prefork authn_core authz_core authz_user ssl proxy proxy_http auth_openidc"
SIGN_IN = "/v3/OS-FEDERATION/identity_providers/woad/protocols/openid/auth"

asked = json.loads(sys.argv.pop(1))
folder, port = Path(asked["folder"]), asked["port"]
(folder / "keystone.conf").write_text(f"""
[database]
connection = sqlite:///{folder}/keystone.db
[fernet_tokens]
key_repository = {folder}/fernet
[fernet_receipts]
key_repository = {folder}/fernet
[auth]
methods = password,token,openid
[openid]
remote_id_attribute = HTTP_OIDC_ISS
""")
owner = ["--keystone-user", pwd.getpwuid(os.getuid()).pw_name, "--keystone-group", grp.getgrgid(os.getgid()).gr_name]
for words in (["db_sync"], ["fernet_setup", *owner], ["bootstrap", "--bootstrap-password", asked["password"]]):
    program = Path(sys.executable).with_name("keystone-manage")
    subprocess.run([program, "--config-file", folder / "keystone.conf", *words], check=True, stdout=sys.stderr)
os.environ["OS_KEYSTONE_CONFIG_DIR"] = str(folder)
keystone = make_server("127.0.0.1", 0, import_module("keystone.wsgi.api").application)
threading.Thread(target=keystone.serve_forever, daemon=True).start()

base, default = f"http://127.0.0.1:{keystone.server_port}", {"id": "default"}
admin = {
    "methods": ["password"],
    "password": {"user": {"name": "admin", "domain": default, "password": asked["password"]}},
}
answer = requests.post(
    f"{base}/v3/auth/tokens", json={"auth": {"identity": admin, "scope": {"system": {"all": True}}}}, timeout=60
)
token = {"X-Auth-Token": answer.headers["X-Subject-Token"]}
for method, path, body in [
    ("POST", "groups", {"group": {"name": "cms", "domain_id": "default"}}),
    (
        "PUT",
        "OS-FEDERATION/identity_providers/woad",
        {"identity_provider": {"remote_ids": [asked["issuer"]], "enabled": True}},
    ),
    ("PUT", "OS-FEDERATION/mappings/woad", {"mapping": {"rules": asked["rules"]}}),
    ("PUT", "OS-FEDERATION/identity_providers/woad/protocols/openid", {"protocol": {"mapping_id": "woad"}}),
]:
    requests.request(method, f"{base}/v3/{path}", json=body, headers=token, timeout=60).raise_for_status()

modules = "".join(f"LoadModule {name}_module /usr/lib/apache2/modules/mod_{name}.so\n" for name in MODULES.split())
(folder / "apache.conf").write_text(f"""{modules}
ServerRoot {folder}
PidFile {folder}/apache.pid
ServerName localhost
Listen 127.0.0.1:{port}
ErrorLog {folder}/apache.log
User nobody
Group nogroup
Mutex posixsem default
KeepAlive Off
SSLEngine on
SSLSessionCache none
SSLCertificateFile {folder}/server.pem
SSLCertificateKeyFile {folder}/server.key
OIDCCABundlePath {folder}/authorities.pem
OIDCProviderMetadataURL {asked["issuer"]}/.well-known/openid-configuration
OIDCClientID {asked["client_id"]}
OIDCClientSecret {asked["client_secret"]}
OIDCRedirectURI https://localhost:{port}{SIGN_IN}/redirect_uri
OIDCCryptoPassphrase of-this-test
OIDCPKCEMethod S256
OIDCScope "openid profile email"
OIDCClaimPrefix OIDC-
OIDCClaimDelimiter ;
ProxyPass /v3 {base}/v3
<Location {SIGN_IN}>
AuthType openid-connect
Require valid-user
</Location>
""")
apache = subprocess.Popen(["/usr/sbin/apache2", "-X", "-f", folder / "apache.conf"])
try:
    while apache.poll() is None:
        with socket.socket() as probe:
            if probe.connect_ex(("127.0.0.1", port)) == 0:
                break
        time.sleep(0.05)
    url, trusted = f"https://localhost:{port}{SIGN_IN}", str(folder / "authorities.pem")
    pages = [Browser(trusted).go(url, user=user, password=asked["password"]) for user in asked["users"]]
    print(json.dumps([page.status_code for page in pages]))
finally:
    apache.kill()
