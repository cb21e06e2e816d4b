"""Says whether the token in AUTHORIZATION may read /data/run3."""

from os import environ

from woad_verify import WLCG_ANY_AUDIENCE, Verifier

# Omit WLCG_ANY_AUDIENCE to accept only tokens that were requested for this service.
AUDIENCES = ["https://storage.example.org", WLCG_ANY_AUDIENCE]
verifier = Verifier(environ["ISSUER"], AUDIENCES, environ["CLIENT_ID"], environ["CLIENT_SECRET"])
verifier.refresh()
token = verifier.check(environ["AUTHORIZATION"])
print(token.allows("storage.read", "/data/run3"))
