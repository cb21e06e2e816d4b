"""Checking a request by what was read last."""

import logging
import ssl
import threading
import time
from collections.abc import Sequence

from ._jws import LEEWAY, MALFORMED, Claims, hashed
from ._known import Known, NotReadError, Source
from ._proof import Used
from ._token import Token, texts

MAX_TOKEN = 8192
# The audience of WLCG tokens that are meant for every service. A verifier accepts it only if it is among its audiences,
# because any service that receives such a token can use it at the others.
WLCG_ANY_AUDIENCE = "https://wlcg.cern.ch/jwt/v1/any"


class RefusedError(Exception):
    """A token does not pass. `reason` may be logged, and told to the caller.

    It is invalid, expired, audience, revoked or unproved; or stale, which is not the caller's fault: answer with 503.
    """

    def __init__(self, reason: str) -> None:
        super().__init__(reason)
        self.reason = reason

    def challenge(self, authorization: str) -> str:
        """The WWW-Authenticate header for a 401 response to a request with this Authorization header.

        It offers both schemes, and reports the error in the scheme that the request used (RFC 9449 §7.2).
        """
        dpop = 'DPoP algs="ES256 RS256 PS256 EdDSA"'
        match authorization.partition(" ")[0].lower():
            case "bearer":
                return f'Bearer error="invalid_token", {dpop}'
            case "dpop" if self.reason == "unproved":
                return f'Bearer, {dpop}, error="invalid_dpop_proof"'
            case "dpop":
                return f'Bearer, {dpop}, error="invalid_token"'
            case _:
                return f"Bearer, {dpop}"


def concerns(claims: Claims) -> tuple[int, list[str]]:
    """The revision that a token was issued from, and all that an entry of the list may be about if it concerns it."""
    client, subject = claims["client_id"], claims["sub"]
    version, revision, grant, _ = claims["jti"].split(".")
    if version != "w1" or not all(isinstance(one, str) and one for one in (client, subject)):
        raise ValueError("no access token")
    # An exchanged token may be about another client.
    clients = [f"client {client}", f"client {subject}"]
    subjects = [f"subject {subject}", f"consent {subject} {client}"]
    return int(revision, 16), ["realm", f"token {claims['jti']}", f"grant {grant}", *clients, *subjects]


class Verifier:
    """Checks tokens of one realm for one service. Threads may share it. Before `refresh`, nothing passes."""

    def __init__(
        self,
        issuer: str,
        audience: str | Sequence[str],
        client_id: str,
        client_secret: str,
        *,
        address: str | None = None,
        max_list_age: float = 300,
        max_keys_age: float = 86_400,
        tls: ssl.SSLContext | None = None,
    ) -> None:
        """The client has to be allowed to introspect. `address` is where to read, by default the issuer.

        A revoked token may pass for `max_list_age` seconds. A new key is published two days before it signs.
        """
        self._source = Source(issuer, address or issuer, client_id, client_secret, tls)
        self._audiences = {audience} if isinstance(audience, str) else set(audience)
        self._longest = min(max_list_age, max_keys_age)
        self._known: Known | None = None
        self._reading = threading.Lock()
        self._used = Used()

    def refresh(self) -> None:
        """Reads the keys, and what was revoked since the last time. Raises NotReadError."""
        with self._reading:
            self._known = self._source.read(self._known, time.time())

    def keep_fresh(self) -> None:
        """Refreshes in a thread every 30 seconds, or more often if the ages need that. Call it after forks."""

        def run() -> None:
            while True:
                try:
                    self.refresh()
                except NotReadError as error:
                    logging.getLogger("woad_verify").warning(
                        "keys and revocations were not read: %s (issuer %s)", error, self._source.issuer
                    )
                time.sleep(max(1, min(30, self._longest / 4)))

        threading.Thread(target=run, name="woad_verify", daemon=True).start()

    def check(
        self,
        authorization: str,
        *,
        dpop: str | None = None,
        method: str = "",
        url: str = "",
        certificate: bytes | None = None,
        now: float | None = None,
    ) -> Token:
        """The token in a header Authorization, if it is valid. Sends no request. Raises RefusedError.

        Bound tokens need the header DPoP with the request's method and address, or the client certificate in DER.
        Take the address's scheme and host from your configuration, never from the request.
        """
        known, now = self._known, time.time() if now is None else now
        if known is None or not -LEEWAY <= now - known.read_at <= self._longest:
            raise RefusedError("stale")
        scheme, _, text = authorization.partition(" ")
        try:
            if scheme.lower() not in {"bearer", "dpop"} or len(text) > MAX_TOKEN:
                raise ValueError("no token")
            claims = known.signed(text, [None, "at+jwt"])
            revision, about = concerns(claims)
            ends, begins = claims["exp"], claims.get("nbf", 0)
            if claims["iss"] != self._source.issuer or {type(ends), type(begins)} != {int}:
                raise ValueError("no token of the realm")
        except MALFORMED:
            raise RefusedError("invalid") from None
        if now >= ends or begins > now + LEEWAY:
            raise RefusedError("expired")
        # The list names users as its client's sector knows them, so it says nothing of those in another's tokens.
        is_of_other_sector = claims.get("sector", "") != known.sector and claims["sub"] != claims["client_id"]
        if is_of_other_sector or self._audiences.isdisjoint(texts(claims, "aud")):
            raise RefusedError("audience")
        if known.ends(revision, about):
            raise RefusedError("revoked")
        match scheme.lower(), claims.get("cnf"):
            case "bearer", None:
                is_proved = "cnf" not in claims
            case "bearer", {"x5t#S256": bound, **others}:
                is_proved = not others and certificate is not None and hashed(certificate, 32) == bound
            case "dpop", {"jkt": key, **others}:
                is_proved = not others and self._used.takes(dpop or "", (method, url), text, key, now)
            case _:
                is_proved = False
        if not is_proved:
            raise RefusedError("unproved")
        return Token(claims)
