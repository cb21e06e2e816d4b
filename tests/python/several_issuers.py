"""Runs a verifier set against mock issuers, as crates/verify/tests/several_issuers.rs does for the Rust crate."""

import json
import select
import threading
import time
import unittest
from http.server import BaseHTTPRequestHandler, HTTPServer

import jwt
from cryptography.hazmat.primitives.asymmetric import ec

from woad_verify import RefusedError, Verifier, VerifierSet


class IssuerHandler(BaseHTTPRequestHandler):
    server: "MockIssuer"

    def respond(self, body: str) -> None:
        self.send_response_only(200)
        self.end_headers()
        self.wfile.write(body.encode())

    def do_GET(self) -> None:
        jwk = jwt.algorithms.ECAlgorithm.to_jwk(self.server.key.public_key(), as_dict=True)
        self.respond(json.dumps({"keys": [jwk | {"kid": "1", "alg": "ES256"}]}))

    def do_POST(self) -> None:
        self.rfile.read(int(self.headers["Content-Length"]))
        page = {"iss": self.server.url, "aud": "api", "iat": int(time.time()), "since": 0, "page": ""}
        page |= {"position": 0, "next": None, "sector": "", "not_before": {}, "lost": []}
        self.respond(self.server.sign("revocations+jwt", page))


class MockIssuer(HTTPServer):
    def __init__(self, *, responds: bool = True) -> None:
        super().__init__(("127.0.0.1", 0), IssuerHandler)
        self.url = f"http://127.0.0.1:{self.server_port}"
        self.key = ec.generate_private_key(ec.SECP256R1())
        if responds:
            threading.Thread(target=self.serve_forever, daemon=True).start()

    def sign(self, kind: str, claims: dict[str, object]) -> str:
        return str(jwt.encode(claims, self.key, "ES256", {"kid": "1", "typ": kind}))


def create_set(*issuers: str) -> VerifierSet:
    return VerifierSet(Verifier(issuer, "storage", "api", "secret") for issuer in issuers)


def check(verifiers: VerifierSet, signer: MockIssuer, iss: str) -> str:
    """Validates a token that `signer` signed with this iss. Returns its issuer, or the reason for rejecting it."""
    expiry = int(time.time()) + 600
    claims = {"iss": iss, "sub": "a", "client_id": "a", "aud": "storage", "jti": "w1.1.a.b", "exp": expiry}
    try:
        return verifiers.check(f"Bearer {signer.sign('at+jwt', claims)}").issuer
    except RefusedError as error:
        return error.reason


class VerifierSetTest(unittest.TestCase):
    def test_token_is_validated_only_with_the_keys_of_its_issuer(self) -> None:
        cms, atlas = MockIssuer(), MockIssuer()
        verifiers = create_set(cms.url, atlas.url)
        assert verifiers.refresh() == {}
        assert check(verifiers, cms, cms.url) == cms.url
        assert check(verifiers, atlas, atlas.url) == atlas.url
        assert check(verifiers, cms, atlas.url) == "invalid"
        with MockIssuer(responds=False) as unknown:
            assert check(verifiers, unknown, unknown.url) == "invalid"
            assert not select.select([unknown], [], [], 0.05)[0]

    def test_unresponsive_issuer_delays_no_other(self) -> None:
        cms = MockIssuer()
        with MockIssuer(responds=False) as silent:
            verifiers = create_set(silent.url, cms.url)
            # The request to the silent issuer times out after ten seconds.
            deadline = time.monotonic() + 9
            verifiers.keep_fresh()
            while check(verifiers, cms, cms.url) != cms.url and time.monotonic() < deadline:
                time.sleep(0.01)
            assert time.monotonic() < deadline
            assert check(verifiers, silent, silent.url) == "stale"

    def test_mistyped_issuer_is_reported_with_both_spellings(self) -> None:
        cms = MockIssuer()
        mistyped = cms.url + "/"
        verifiers = create_set(mistyped, cms.url)
        errors = verifiers.refresh()
        assert list(errors) == [mistyped]
        assert all(f'"{issuer}"' in str(errors[mistyped]) for issuer in (mistyped, cms.url))
        assert check(verifiers, cms, cms.url) == cms.url

    def test_duplicate_issuer_is_rejected(self) -> None:
        with self.assertRaisesRegex(ValueError, "two verifiers"):
            create_set("https://iam.example.org", "https://iam.example.org")


if __name__ == "__main__":
    unittest.main()
