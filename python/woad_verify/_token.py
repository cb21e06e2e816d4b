"""A token that has passed, and what it allows."""

from dataclasses import dataclass

from ._jws import Claims
from ._resource_path import ResourcePath

# Scopes that another scope implies (WLCG profile §2.2.1).
IMPLIED_BY = {"storage.create": "storage.modify", "storage.poll": "storage.stage"}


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

    @property
    def issuer(self) -> str:
        """The issuer. Subjects, groups, roles and paths are meaningful only within their issuer."""
        return str(self.claims["iss"])

    def _scopes(self) -> list[str]:
        return " ".join(texts(self.claims, "scope")).split()

    def has_scope(self, scope: str) -> bool:
        """Whether it has exactly this scope."""
        return scope in self._scopes()

    def _granted_paths(self, scope: str) -> list[ResourcePath]:
        prefixes = {f"{scope}:", f"{IMPLIED_BY.get(scope, scope)}:"}
        paths = (own.removeprefix(prefix) for own in self._scopes() for prefix in prefixes if own.startswith(prefix))
        return [path for path in map(ResourcePath.parse, paths) if path is not None]

    def allows(self, scope: str, path: str) -> bool:
        """Whether it has a scope such as storage.read for this path, or for a folder above it.

        storage.modify implies storage.create, and storage.stage implies storage.poll.

        The path is written as in a URL, without the query, and compared after decoding. A scope for /a/ does not cover
        the file /a. A path with "..", an empty segment or an encoded "/" is never allowed.
        """
        asked = ResourcePath.parse(path)
        return asked is not None and any(granted.contains(asked) for granted in self._granted_paths(scope))

    def can_stat(self, path: str) -> bool:
        """Whether it may query this path's metadata, which the scopes to read, create, modify and stage all permit."""
        return any(self.allows(scope, path) for scope in ("storage.read", "storage.create", "storage.stage"))

    def can_create_directory(self, path: str) -> bool:
        """Whether it may create this directory, which includes the parents of a path that it may create or modify."""
        directory = ResourcePath.parse(path)
        return directory is not None and any(map(directory.overlaps, self._granted_paths("storage.create")))

    def has_role(self, role: str) -> bool:
        """Whether it lists a client's role (wiki/editor) or, only in the kc profile, a realm role (staff)."""
        client, separator, name = role.rpartition("/")
        owners, roles = texts(self.claims, "roles_of"), texts(self.claims, "roles")
        if not separator:
            access = self.claims.get("realm_access")
        elif client in owners:
            # Without roles_of, the roles claim lists groups. Its names are unqualified in a token for one client.
            return role in roles or (len(owners) == 1 and name in roles)
        else:
            clients = self.claims.get("resource_access")
            access = clients.get(client) if isinstance(clients, dict) else None
        return isinstance(access, dict) and name in texts(access, "roles")

    def is_in(self, group: str) -> bool:
        """Whether it names this group in groups or wlcg.groups, with or without the first slash.

        By default, access tokens have neither claim, and the result is False even for a member. Request the scope
        wlcg.groups in the wlcg profile, or groups in a realm with --include-authn-info.
        """
        groups = texts(self.claims, "groups") + texts(self.claims, "wlcg.groups")
        return group.lstrip("/") in [own.lstrip("/") for own in groups]
