"""Validates the tokens of several issuers."""

from collections.abc import Iterable
from concurrent.futures import ThreadPoolExecutor

import jwt

from ._jws import MALFORMED
from ._known import NotReadError
from ._token import Token
from ._verifier import MAX_TOKEN, RefusedError, Verifier


class VerifierSet:
    """Passes each request to the Verifier whose issuer is exactly the token's iss. Threads may share the set.

    Any issuer can issue any subject, group or path, so decide on access by `Token.issuer` as well.
    """

    def __init__(self, verifiers: Iterable[Verifier]) -> None:
        """Each verifier keeps its own settings, keys and revocations. Raises ValueError if two have the same issuer."""
        self._verifiers: dict[str, Verifier] = {}
        for verifier in verifiers:
            issuer = verifier._source.issuer
            if issuer in self._verifiers:
                raise ValueError(f'the issuer "{issuer}" has two verifiers: use one verifier with all of its audiences')
            self._verifiers[issuer] = verifier

    def refresh(self) -> dict[str, NotReadError]:
        """Refreshes all verifiers concurrently, and returns the errors by issuer."""
        with ThreadPoolExecutor(max(1, len(self._verifiers))) as pool:
            futures = {issuer: pool.submit(verifier.refresh) for issuer, verifier in self._verifiers.items()}
        errors = {}
        for issuer, future in futures.items():
            try:
                future.result()
            except NotReadError as error:
                errors[issuer] = error
        return errors

    def keep_fresh(self) -> None:
        """Refreshes in a thread for each issuer, so that a slow issuer delays no other. Call it after forks."""
        for verifier in self._verifiers.values():
            verifier.keep_fresh()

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
        """Like `Verifier.check`. A token of an unknown issuer is invalid, and causes no request."""
        text = authorization.partition(" ")[2]
        if len(text) > MAX_TOKEN:
            raise RefusedError("invalid")
        try:
            # The unverified claim only selects the verifier, which validates it again.
            verifier = self._verifiers[jwt.decode(text, options={"verify_signature": False})["iss"]]
        except MALFORMED:
            raise RefusedError("invalid") from None
        return verifier.check(authorization, dpop=dpop, method=method, url=url, certificate=certificate, now=now)
