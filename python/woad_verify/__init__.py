"""Checks Woad's access tokens without asking Woad each time.

A Verifier reads the realm's keys and its list of revocations. When these are older than the application allows,
nothing passes.
"""

from ._known import NotReadError
from ._token import Token
from ._verifier import WLCG_ANY_AUDIENCE, RefusedError, Verifier
from ._verifier_set import VerifierSet

__all__ = ["WLCG_ANY_AUDIENCE", "NotReadError", "RefusedError", "Token", "Verifier", "VerifierSet"]
