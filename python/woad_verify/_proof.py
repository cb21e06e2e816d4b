"""Proofs that the sender of a request holds a key (RFC 9449)."""

import heapq
import json
import threading

from ._jws import LEEWAY, MALFORMED, Claims, hashed, header, public_key, signed
from ._uri import normalise_url

# Proofs that are remembered. Beyond so many in two minutes they are rejected.
MOST_PROOFS = 1_000_000
MAX_BYTES = 8192
# What a key's thumbprint is made of (RFC 7638).
MEMBERS = {"EC": ("crv", "kty", "x", "y"), "RSA": ("e", "kty", "n"), "OKP": ("crv", "kty", "x")}


def thumbprint(jwk: Claims) -> str:
    return hashed(json.dumps({name: jwk[name] for name in MEMBERS[jwk["kty"]]}, separators=(",", ":")).encode(), 32)


class Used:
    """Proofs that this process has taken."""

    def __init__(self) -> None:
        self._lock = threading.Lock()
        self._ids: set[str] = set()
        self._by_time: list[tuple[float, str]] = []

    def takes(self, text: str, request: tuple[str, str], token: str, key: str, now: float) -> bool:
        """Whether this is a new proof for that method, address and token, by the key with that thumbprint."""
        try:
            found = header(text[:MAX_BYTES])
            proof = signed(text[:MAX_BYTES], public_key(found["jwk"], found["alg"]))
            expected = ["dpop+jwt", key, request[0], normalise_url(request[1]), hashed(token.encode(), 32)]
            url = normalise_url(proof["htu"])
            fits = [found["typ"], thumbprint(found["jwk"]), proof["htm"], url, proof["ath"]] == expected
            fits = fits and len(text) <= MAX_BYTES and abs(proof["iat"] - now) <= LEEWAY
            name = hashed(f"{key} {proof['jti']}".encode(), 16)
        except (*MALFORMED, OverflowError):
            return False
        with self._lock:
            while self._by_time and self._by_time[0][0] < now - 2 * LEEWAY:
                self._ids.discard(heapq.heappop(self._by_time)[1])
            if not fits or name in self._ids or len(self._ids) >= MOST_PROOFS:
                return False
            self._ids.add(name)
            heapq.heappush(self._by_time, (proof["iat"], name))
            return True
