"""woad_verify at the command of a test. Each line of standard input is a case, or null for a refresh.

Arguments: issuer, audience, client id, secret. Answers with a line of JSON.
"""

import json
import sys
from typing import Any

from woad_verify import WLCG_ANY_AUDIENCE, NotReadError, RefusedError, Verifier, VerifierSet

issuer, audience, client_id, secret = sys.argv[1:]
usual = Verifier(issuer, audience, client_id, secret)
patient = Verifier(
    issuer, [audience, WLCG_ANY_AUDIENCE], client_id, secret, max_list_age=2 * 86_400, max_keys_age=2 * 86_400
)
verifier_set = VerifierSet([patient, Verifier("https://stale.example.org", audience, client_id, secret)])


def refreshed() -> bool:
    try:
        usual.refresh()
        patient.refresh()
    except NotReadError:
        return False
    return True


def checked(case: dict[str, Any]) -> object:
    given = {name: case[name] for name in ("dpop", "method", "url") if name in case}
    certificate = case["certificate"].encode() if "certificate" in case else None
    try:
        verifier = patient if case.get("patient") else usual
        check = verifier_set.check if case.get("set") else verifier.check
        token = check(case["authorization"], certificate=certificate, now=case["at"], **given)
    except RefusedError as error:
        return error.challenge(case["authorization"]) if case.get("challenge") else error.reason
    if "call" in case:
        return getattr(token, case["call"][0])(*case["call"][1:])
    if "path" in case:
        return token.allows("storage.read", case["path"])
    return token.is_in(case["group"]) if "group" in case else "passed"


for line in sys.stdin:
    asked = json.loads(line)
    print(json.dumps(refreshed() if asked is None else checked(asked)), flush=True)
