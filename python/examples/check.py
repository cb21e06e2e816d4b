"""Says whether the token in AUTHORIZATION may read /data/run3."""

from os import environ

from woad_verify import Verifier

verifier = Verifier(environ["ISSUER"], "https://storage.example.org", environ["CLIENT_ID"], environ["CLIENT_SECRET"])
verifier.refresh()
token = verifier.check(environ["AUTHORIZATION"])
print(token.allows("storage.read", "/data/run3"))
