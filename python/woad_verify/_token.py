"""A token that has passed, and what it allows."""

import re
from dataclasses import dataclass

from ._jws import Claims

HIDES = re.compile(r"%2e|%2f|%5c|%25|[\\\x00-\x1f\x7f-\x9f]", re.IGNORECASE)


def names(path: str) -> list[str] | None:
    """The names in a path, or None if it could lead elsewhere than it seems to."""
    found = path.removesuffix("/").split("/")[1:]
    is_plain = path.startswith("/") and not HIDES.search(path)
    return found if is_plain and not any(name.split(";")[0] in {"", ".", ".."} for name in found) else None


def texts(claims: Claims, claim: str) -> list[str]:
    """A claim that is a text, or a list of them."""
    value = claims.get(claim)
    return [one for one in (value if isinstance(value, list) else [value]) if isinstance(one, str)]


@dataclass(frozen=True)
class Token:
    """All that it says is in `claims`."""

    claims: Claims

    @property
    def subject(self) -> str:
        """The ID of its user, or of its client."""
        return str(self.claims["sub"])

    def _scopes(self) -> list[str]:
        return " ".join(texts(self.claims, "scope")).split()

    def has_scope(self, scope: str) -> bool:
        """Whether it has exactly this scope."""
        return scope in self._scopes()

    def allows(self, scope: str, path: str) -> bool:
        """Whether it has a scope such as storage.read for this path, or for a folder above it.

        The path is written as in a URL. One with "..", an empty name or an encoded "/" or "." is never allowed.
        """
        asked = names(path)
        folders = [names(own.removeprefix(f"{scope}:")) for own in self._scopes() if own.startswith(f"{scope}:")]
        return asked is not None and any(one is not None and asked[: len(one)] == one for one in folders)

    def is_in(self, group: str) -> bool:
        """Whether it names this group in groups or wlcg.groups, with or without the first slash."""
        groups = texts(self.claims, "groups") + texts(self.claims, "wlcg.groups")
        return group.lstrip("/") in [own.lstrip("/") for own in groups]
