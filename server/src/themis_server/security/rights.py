"""Who is calling (`Principal`), and what its grants allow (`Rights`)."""

from __future__ import annotations

import math
from collections.abc import Iterable
from typing import Final, Literal, TypeAlias

import msgspec

Role: TypeAlias = Literal["reader", "writer", "admin", "operator"]

ALL: Final = "*"
"""In place of a namespace: all of them, and the cluster itself."""

_INCLUDED: Final[dict[Role, tuple[Role, ...]]] = {
    "reader": ("reader",),
    "writer": ("reader", "writer"),
    "admin": ("reader", "writer", "admin"),
    "operator": ("operator",),
}


class Grant(msgspec.Struct, frozen=True, order=True):
    """A role in one namespace or in `ALL`, which is the only place for an operator."""

    namespace: str
    role: Role


CLUSTER_ADMIN: Final = Grant(ALL, "admin")


class ExternalRights(msgspec.Struct, frozen=True, gc=False):
    """What an OIDC token grants. The provider cannot revoke it, so it travels with its principal until it expires."""

    grants: tuple[Grant, ...]
    expires_ms: int


class Principal(msgspec.Struct, frozen=True, omit_defaults=True, cache_hash=True, gc=False):
    """A caller; sent between nodes. Every check looks up the rights of a local user, so a revocation reaches it."""

    user: str = ""
    user_id: str = ""
    """Tells the user from an earlier one of the same name."""
    token_id: str = ""
    """The session or API token that it presented; empty for a client certificate."""
    is_system: bool = False
    external: ExternalRights | None = None
    """Set for a user of the OIDC provider, who has no record in the cluster."""
    is_untrusted: bool = False
    """Whether it has only its grants in every access mode, like another user of the node's machine."""


NOBODY: Final = Principal()
"""A caller without valid credentials, and the default everywhere. It has no rights."""
SYSTEM: Final = Principal(is_system=True)
"""The node itself, for work that no client asked for."""


class QueryScope(msgspec.Struct, frozen=True):
    """The one saved query that a query token may run, and the parameters that its holder may set."""

    name: str
    parameters: tuple[str, ...]
    digest: str = ""
    """Of the query when the token was issued. Otherwise any writer could make the token reveal other data."""


class Scope(msgspec.Struct, frozen=True, omit_defaults=True):
    """How a token narrows the rights of its user."""

    namespaces: tuple[str, ...] = ()
    """Empty: all."""
    read_only: bool = False
    query: QueryScope | None = None
    """Set for a query token, which also is read-only and has one namespace."""

    def narrow(self, grants: Iterable[Grant]) -> set[Grant]:
        """Return what remains of some grants."""
        kept = set(grants)
        if self.namespaces:
            kept = {
                Grant(name, grant.role)
                for grant in kept
                for name in self.namespaces
                if grant.role != "operator" and grant.namespace in (name, ALL)
            }
        if self.read_only:
            operates = {Grant(ALL, "operator")} if CLUSTER_ADMIN in kept else set()
            kept = operates | {one if one.role == "operator" else Grant(one.namespace, "reader") for one in kept}
        return kept


UNSCOPED: Final = Scope()


class Rights:
    """What a principal may do, until `expires_ms`. An admin of all namespaces is also an operator."""

    __slots__ = ("expires_ms", "grants", "namespaces", "scope")

    def __init__(self, grants: Iterable[Grant], scope: Scope = UNSCOPED, expires_ms: float = math.inf) -> None:
        self.grants = tuple(sorted(scope.narrow(grants)))
        self.scope = scope
        self.expires_ms = expires_ms
        self.namespaces: dict[Role, frozenset[str]] = {
            role: frozenset([grant.namespace for grant in self.grants if role in _INCLUDED[grant.role]])
            for role in _INCLUDED
        }
        """Where each role is held."""
        if CLUSTER_ADMIN in self.grants:
            self.namespaces["operator"] = frozenset([ALL])

    def has(self, role: Role, namespace: str) -> bool:
        """Whether a role is held in a namespace, or for `ALL` in the whole cluster."""
        held = self.namespaces[role]
        return namespace in held or ALL in held

    def operates(self, *, changes: bool) -> bool:
        """Whether it may look at the cluster as an operator, or with `changes` alter it."""
        return self.has("operator", ALL) and not (changes and self.scope.read_only)


NO_RIGHTS: Final = Rights((), expires_ms=-math.inf)
"""The rights of a principal whose credentials are not valid."""
