"""Rucio's REST server on SQLite, set as docs/integrate/applications/rucio.md says. Prints what it makes of each token.

The argument is JSON: folder, issuer, client_id, client_secret, subject, tokens.
"""

import json
import os
import sys
from importlib import import_module
from pathlib import Path

asked = json.loads(sys.argv[1])
folder, issuer = Path(asked["folder"]), asked["issuer"]
client = {"client_id": asked["client_id"], "client_secret": asked["client_secret"], "redirect_uris": []}
(folder / "idpsecrets.json").write_text(json.dumps({"woad": {"issuer": issuer, **client, "SCIM": client}}))
(folder / "rucio.cfg").write_text(f"""
[database]
default = sqlite:///{folder}/rucio.db
[cache]
# Disables the cache, which would otherwise use a memcached on this machine.
url = {folder}/no-memcached.sock
[api]
endpoints = accounts
[oidc]
idpsecrets = {folder}/idpsecrets.json
admin_issuer = woad
expected_audience = rucio
expected_scope = openid profile
""")
os.environ["RUCIO_CONFIG"] = str(folder / "rucio.cfg")

# Rucio reads its configuration when it is imported.
import_module("rucio.db.sqla.models").register_models(import_module("rucio.db.sqla.session").get_engine())
import_module("rucio.db.sqla.util").create_base_vo()
kinds, mira = import_module("rucio.db.sqla.constants"), import_module("rucio.common.types").InternalAccount("mira")
with import_module("rucio.db.sqla.session").db_session(kinds.DatabaseOperationType.WRITE) as session:
    import_module("rucio.core.account").add_account(mira, kinds.AccountType.USER, "mira@example.org", session=session)
identity = f"SUB={asked['subject']}, ISS={issuer}"
import_module("rucio.core.identity").add_account_identity(identity, kinds.IdentityType.OIDC, mira, "mira@example.org")
server = import_module("rucio.web.rest.flaskapi.v1.main").application.test_client()
answers = [server.get("/accounts/mira", headers={"X-Rucio-Auth-Token": token}).status_code for token in asked["tokens"]]
# The tokens of one transfer, with the scopes that rucio/transfertool/fts3.py requests.
rse, request_token = import_module("rucio.core.rse"), import_module("rucio.core.oidc").request_token
storage = rse.add_rse("STORAGE")
webdav = {"scheme": "davs", "impl": "rucio.rse.protocols.webdav.Default"}
rse.add_protocol(storage, {**webdav, "hostname": "storage.example.org", "port": 443, "prefix": "/data"})
own = {"fts": request_token("fts.example.org", "fts", use_cache=False)}
for purpose, scopes in {"source": ["storage.read"], "destination": ["storage.modify", "storage.read"]}.items():
    scope = rse.determine_scope_for_rse(storage, scopes, extra_scopes=["offline_access"])
    own[purpose] = request_token(rse.determine_audience_for_rse(storage), scope, use_cache=False)
print(json.dumps({"answers": answers, "own": own}))
