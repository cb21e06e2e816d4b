"""Makes the cases that both libraries are given. Each states why it is rejected, or "passed".

token_cases.py key                 prints a new keystore
token_cases.py KEYSTORE TOKEN      prints cases made of a good token of the realm that signs with that key
"""

import base64
import hashlib
import json
import sys
import time
import uuid
from pathlib import Path
from typing import Any

import jwt
from cryptography.hazmat.primitives.asymmetric import ec
from token_tables import PERMISSIONS, PROOF_URLS

URL = "https://storage.example.org/data"
ANY_AUDIENCE = "https://wlcg.cern.ch/jwt/v1/any"


def new_key() -> dict[str, str]:
    return dict(jwt.algorithms.ECAlgorithm.to_jwk(ec.generate_private_key(ec.SECP256R1()), as_dict=True))


def encoded(data: bytes) -> str:
    return base64.urlsafe_b64encode(data).decode().rstrip("=")


def hashed(text: str) -> str:
    return encoded(hashlib.sha256(text.encode()).digest())


def public(key: dict[str, str]) -> dict[str, str]:
    return {name: key[name] for name in ("crv", "kty", "x", "y")}


def signed(claims: dict[str, Any], key: dict[str, str], header: dict[str, object]) -> str:
    payload = json.dumps({name: value for name, value in claims.items() if value is not ...}).encode()
    return str(jwt.PyJWS().encode(payload, jwt.PyJWK(key).key, "ES256", {"typ": None, **header}))


def cases(key: dict[str, str], good: str) -> list[dict[str, Any]]:
    claims, now, holder, thief = (
        jwt.decode(good, options={"verify_signature": False}),
        int(time.time()),
        new_key(),
        new_key(),
    )
    head, body, signature = good.split(".")

    def token(changes: dict[str, object], by: dict[str, str] = key, **header: object) -> str:
        return signed(claims | changes, by, {"kid": key["kid"], **header})

    bound = token({"cnf": {"jkt": hashed(json.dumps(public(holder), separators=(",", ":")))}})

    def proof(
        by: dict[str, str] = holder, shows: dict[str, str] = holder, typ: str = "dpop+jwt", **changes: object
    ) -> dict[str, str]:
        own = {"jti": str(uuid.uuid4()), "htm": "GET", "htu": URL, "iat": now, "ath": hashed(bound)}
        return {"authorization": f"DPoP {bound}", "dpop": signed(own | changes, by, {"typ": typ, "jwk": public(shows)})}

    once, of_certificate = proof(), token({"cnf": {"x5t#S256": hashed("its certificate")}})
    by_secret = jwt.encode(claims, json.dumps(public(key)).encode().hex(), "HS256", {"kid": key["kid"], "typ": None})
    all_cases: dict[str, dict[str, Any]] = {
        "passed": {
            "as it was issued": good,
            "typed": token({}, typ="at+jwt"),
            "for several": token({"aud": ["other", claims["aud"]]}),
            "with its proof": once,
            "with its certificate": {"authorization": f"Bearer {of_certificate}", "certificate": "its certificate"},
        },
        "invalid": {
            "nothing": {"authorization": ""},
            "another scheme": {"authorization": f"Basic {good}"},
            "cut": good[:-9],
            "no signature": f"{head}.{body}.",
            "algorithm none": encoded(json.dumps({"alg": "none", "kid": key["kid"]}).encode()) + f".{body}.",
            "the public key as a secret": by_secret,
            "other claims": f"{head}.{encoded(json.dumps(claims | {'sub': 'root'}).encode())}.{signature}",
            "another key": token({}, thief),
            "a key of its own": token({}, thief, jwk=public(thief)),
            "an unknown key": token({}, kid="other"),
            "a critical header": token({}, crit=["b64"], b64=True),
            "another issuer": token({"iss": "https://other.example.org/"}),
            "a logout token": token({}, typ="logout+jwt"),
            "no client": token({"client_id": ...}),
            "another kind of id": token({"jti": "1"}),
            "no end": token({"exp": ...}),
            "an end in words": token({"exp": "never"}),
            "too long": token({"more": "x" * 9000}),
            "no object": f"{encoded(b'[]')}.{body}.{signature}",
        },
        "expired": {"ended": token({"exp": now - 1}), "not begun": token({"nbf": now + 3600})},
        "audience": {
            "for another": token({"aud": claims["aud"] + ".evil.example"}),
            "without an aud claim": token({"aud": ...}),
            "of another sector": token({"sub": str(uuid.uuid4()), "sector": "other.example"}),
        },
        "unproved": {
            "bound, as a bearer token": bound,
            "bound, as a bearer token with a proof": proof() | {"authorization": f"Bearer {bound}"},
            "without a proof": {"authorization": f"DPoP {bound}"},
            "a proof again": once,
            "a proof by another key": proof(thief, thief),
            "a proof that shows another key": proof(thief),
            "a proof of another type": proof(typ="JWT"),
            "a proof for another method": proof(htm="PUT"),
            "a proof for another address": proof(htu=URL + "2"),
            "a proof for another token": proof(ath=hashed(good)),
            "an old proof": proof(iat=now - 600),
            "not bound, as if it were": proof() | {"authorization": f"DPoP {good}"},
            "without its certificate": of_certificate,
            "another certificate": {"authorization": f"Bearer {of_certificate}", "certificate": "another"},
            "bound in an unknown way": token({"cnf": {"kid": "1"}}),
        },
    }
    single = [
        {"name": name, "expected": expected, "at": now, "method": "GET", "url": URL + "?x=1"}
        | ({"authorization": f"Bearer {case}"} if isinstance(case, str) else case)
        for expected, named in all_cases.items()
        for name, case in named.items()
    ]

    def create_case(expected: object, changes: dict[str, object], **fields: object) -> dict[str, Any]:
        return {"expected": expected, "at": now, "authorization": f"Bearer {token(changes)}", **fields}

    for changes, call, allowed, denied in PERMISSIONS:
        single += [create_case(last in allowed, changes, call=[*call.split(), last]) for last in allowed + denied]
    for url, matching, others in PROOF_URLS:
        for htu in matching + others:
            result = "passed" if htu in matching else "unproved"
            single.append(create_case(result, {}, name=htu, method="GET", url=url) | proof(htu=htu))
    dpop = 'DPoP algs="ES256 RS256 PS256 EdDSA"'
    for authorization, challenge in [
        ("", f"Bearer, {dpop}"),
        ("Basic YTpi", f"Bearer, {dpop}"),
        (f"bearer {bound}", f'Bearer error="invalid_token", {dpop}'),
        ("DPoP none", f'Bearer, {dpop}, error="invalid_token"'),
        (f"DPoP {bound}", f'Bearer, {dpop}, error="invalid_dpop_proof"'),
    ]:
        single.append(create_case(challenge, {}, authorization=authorization, challenge=True))
    return [
        *single,
        *(case | {"set": True} for case in single),
        # Only the realm's verifier in the set accepts this audience. The set's other verifier is never refreshed.
        create_case("audience", {"aud": ANY_AUDIENCE}),
        create_case("passed", {"aud": ANY_AUDIENCE}, set=True),
        create_case("stale", {"iss": "https://stale.example.org"}, set=True),
        *(create_case("invalid", {"iss": iss}, set=True) for iss in (claims["iss"] + "/", [claims["iss"]], ...)),
    ]


if sys.argv[1] == "key":
    print(json.dumps({"keys": [new_key() | {"kid": "known", "alg": "ES256"}]}))
else:
    print(json.dumps(cases(json.loads(Path(sys.argv[1]).read_text(encoding="utf-8"))["keys"][0], sys.argv[2])))
