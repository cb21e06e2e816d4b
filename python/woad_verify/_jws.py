"""Signatures and digests."""

import base64
import hashlib
import json
from typing import Any

import jwt

# How far clocks may differ, in seconds.
LEEWAY = 60
# What a malformed token, key or proof may raise.
MALFORMED = (jwt.PyJWTError, ValueError, KeyError, TypeError, AttributeError, RecursionError)
Claims = dict[str, Any]


def hashed(data: bytes, length: int) -> str:
    """SHA-256 in base64url, cut to so many bytes."""
    return base64.urlsafe_b64encode(hashlib.sha256(data).digest()[:length]).decode().rstrip("=")


def header(text: str) -> Claims:
    """The header, unless it has parameters that must be understood."""
    found: Claims = jwt.get_unverified_header(text)
    if "crit" in found:
        raise ValueError("crit")
    return found


def public_key(jwk: Claims, algorithm: str) -> jwt.PyJWK:
    """A key for this one algorithm."""
    if "d" in jwk or jwk["kty"] == "oct" or algorithm[:2] not in {"ES", "RS", "PS", "Ed"}:
        raise ValueError("no public key")
    return jwt.PyJWK(jwk, algorithm)


def signed(text: str, key: jwt.PyJWK) -> Claims:
    """The claims, if this key has signed them. None of them is checked."""
    return dict(json.loads(jwt.PyJWS().decode(text, key.key, [key.algorithm_name])).items())
