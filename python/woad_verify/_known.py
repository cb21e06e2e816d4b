"""A realm's keys and revocations, and reading them."""

import base64
import contextlib
import http.client
import json
import ssl
import urllib.parse
import urllib.request
from dataclasses import dataclass, field

import jwt

from ._jws import LEEWAY, MALFORMED, Claims, hashed, header, public_key, signed

TIMEOUT = 10
# Seconds after which the whole list is read again, so that what no longer matters is dropped.
WHOLE_EVERY = 86_400


class NotReadError(Exception):
    """Keys or revocations were not read. What was read before stays."""


@dataclass
class Known:
    """What was read. Times are seconds since 1970."""

    keys: dict[str, jwt.PyJWK]
    read_at: float
    whole_at: float
    not_before: dict[str, int]
    position: int = 2**64
    sector: str = ""
    lost: list[list[int]] = field(default_factory=list)

    def signed(self, text: str, types: list[str | None]) -> Claims:
        """The claims of something that the realm has signed under one of these types."""
        found = header(text)
        if found.get("typ") not in types:
            raise ValueError("typ")
        return signed(text, self.keys[found["kid"]])

    def ends(self, revision: int, about: list[str]) -> bool:
        """Whether a token of this revision is revoked by an entry about one of these."""
        is_lost = any(first <= revision <= last for first, last in self.lost)
        return is_lost or any(revision < self.not_before.get(hashed(one.encode(), 16), 0) for one in about)


@dataclass
class Source:
    """A realm, and a client that may introspect."""

    issuer: str
    address: str
    client_id: str
    client_secret: str = field(repr=False)
    tls: ssl.SSLContext | None

    def _ask(self, path: str, form: dict[str, object] | None = None) -> str:
        data = urllib.parse.urlencode(form).encode() if form else None
        # The address is the application's own setting.
        request = urllib.request.Request(self.address.rstrip("/") + path, data)  # noqa: S310
        if form:
            pair = ":".join(urllib.parse.quote(part, safe="") for part in (self.client_id, self.client_secret))
            request.add_unredirected_header("Authorization", "Basic " + base64.b64encode(pair.encode()).decode())
        with urllib.request.urlopen(request, timeout=TIMEOUT, context=self.tls) as answer:  # noqa: S310
            return str(answer.read().decode())

    def _read(self, old: Known | None, now: float) -> Known:
        kept = old if old and now - old.whole_at < WHOLE_EVERY else None
        new = Known({}, now, kept.whole_at, dict(kept.not_before)) if kept else Known({}, now, now, {})
        for jwk in json.loads(self._ask("/jwk"))["keys"]:
            with contextlib.suppress(*MALFORMED):
                new.keys[jwk["kid"]] = public_key(jwk, jwk["alg"])
        since, cursor = kept.position if kept else 0, ""
        while cursor is not None:
            form = {"since": since, "page": cursor, "iss": self.issuer}
            page = new.signed(self._ask("/revocations", form), ["revocations+jwt"])
            if page["iss"] != self.issuer:
                raise ValueError(
                    f"the configured issuer is {json.dumps(self.issuer)}, "
                    f"but the realm's issuer is {json.dumps(page['iss'])}: they must match exactly"
                )
            asked = [self.client_id, since, cursor]
            if [page[name] for name in ("aud", "since", "page")] != asked:
                raise ValueError("the list is not the one that was asked for")
            if old and page["position"] < old.position:
                raise ValueError("the list is older than the one before")
            if kept and kept.sector != page["sector"]:
                return self._read(None, now)
            for about, first in page["not_before"].items():
                new.not_before[about] = max(first, new.not_before.get(about, 0))
            # What changes while later pages are read comes after the first one's position.
            new.position, new.sector, new.lost = min(new.position, page["position"]), page["sector"], page["lost"]
            new.read_at, cursor = min(new.read_at, page["iat"] + LEEWAY), page["next"]
        return new

    def read(self, old: Known | None, now: float) -> Known:
        """The keys, and the revocations since `old` was read. `now` is the time before anything is asked."""
        try:
            return self._read(old, now)
        except (OSError, http.client.HTTPException, *MALFORMED) as error:
            raise NotReadError(str(error)) from error
