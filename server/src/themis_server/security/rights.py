"""Who is calling (`Principal`), and what its grants allow (`Rights`)."""

from __future__ import annotations

import hashlib
import math
from collections.abc import Iterable, Mapping
from copy import copy
from typing import Any, Final, get_args

import msgspec
from msgspec.structs import replace

from themis_server.security.restrictions import CollectionPolicies, Policy, Privilege, Restriction, Restrictions
from themis_server.security.roles import PREDEFINED, CustomRole, NamespacePrivilege

ALL: Final = "*"
"""In place of a namespace: all of them, and the cluster itself."""

_READ_ALL: Final = Policy(("read",))
_PRIVILEGES: Final = frozenset(get_args(Privilege))


class Grant(msgspec.Struct, frozen=True, order=True, omit_defaults=True):
    """A role in one namespace or in `ALL`, which is the only place for an operator, and none for a custom role."""

    namespace: str
    role: str
    act_as: bool = False
    """Whether it only lets its holder act in the role for end users. The role is then a custom one."""


CLUSTER_ADMIN: Final = Grant(ALL, "admin")


class ExternalRights(msgspec.Struct, frozen=True, omit_defaults=True, gc=False):
    """What an OIDC token grants. The provider cannot revoke it, so it travels with its principal until it expires."""

    grants: tuple[Grant, ...]
    expires_ms: int
    attributes: bytes = b"{}"
    """The value of `@auth`, as JSON. Its `user` defaults to the name of the principal."""


class Acting(msgspec.Struct, frozen=True, omit_defaults=True, cache_hash=True, gc=False):
    """For whom a request acts, as its caller claims. Every check looks up whether the caller may."""

    namespace: str
    user: str
    roles: tuple[str, ...]
    """Empty in the view of a user of the cluster, whose grants and attributes then apply."""
    attributes: str = "{}"
    """What policies read as `@auth`, as JSON."""
    is_view: bool = False
    """Whether an admin only looks at what the user gets."""

    @property
    def digest(self) -> str:
        """Identifies the end user. Equal names with other attributes, as in two tenants, are other users."""
        return "for:" + hashlib.sha256(msgspec.json.encode(self)).hexdigest()[:32]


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
    acting: Acting | None = None
    actor: Principal | None = None
    """With `acting`, the caller itself."""

    def acting_for(self, acting: Acting) -> Principal:
        """Return the principal of its requests for an end user.

        That has a `user_id` of its own, so it owns nothing of the caller or of another end user.
        """
        user_id = f"{self.user_id} {acting.digest}"
        return Principal(self.user, user_id, self.token_id, is_untrusted=True, acting=acting, actor=self)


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
        """Return what remains of some grants. `Rights` narrows what a custom role allows."""
        kept = set(grants)
        if self.namespaces:
            kept = {
                replace(grant, namespace=name)
                for grant in kept
                for name in self.namespaces
                if grant.role != "operator" and grant.namespace in (name, ALL)
            }
        if self.read_only:
            operates = {Grant(ALL, "operator")} if CLUSTER_ADMIN in kept else set()
            kept = operates | {replace(one, role="reader") if one.role in ("writer", "admin") else one for one in kept}
        return kept


UNSCOPED: Final = Scope()


class Rights:
    """What a principal may do, until `expires_ms`. An admin of all namespaces is also an operator."""

    __slots__ = (
        "_administers",
        "_restrictions",
        "acts_as",
        "attributes",
        "custom",
        "expires_ms",
        "grants",
        "namespaces",
        "restrictions",
        "rights_digest",
        "scope",
    )

    def __init__(
        self,
        grants: Iterable[Grant],
        scope: Scope = UNSCOPED,
        expires_ms: float = math.inf,
        roles: Mapping[str, Mapping[str, CustomRole]] | None = None,
        attributes: Mapping[str, Any] | None = None,
    ) -> None:
        """`roles`: the custom roles by namespace and name. The grant of one that does not exist gives nothing."""
        self.scope = scope
        self.expires_ms = expires_ms
        self.custom: dict[str, dict[str, CustomRole]] = {}
        """The custom roles that it holds, by namespace and name, narrowed to its scope."""
        held: dict[NamespacePrivilege, set[str]] = {privilege: set() for privilege in get_args(NamespacePrivilege)}
        in_scope = sorted(Scope(scope.namespaces).narrow(grants))
        delegable = in_scope if scope.query is None else []
        self.acts_as = tuple([grant for grant in delegable if grant.act_as])
        """The grants to act for end users. They are no part of its own rights."""
        self._administers = {grant.namespace for grant in delegable if grant.role == "admin"}
        kept = []
        for grant in sorted(scope.narrow([grant for grant in in_scope if not grant.act_as])):
            if (privileges := PREDEFINED.get(grant.role)) is None:
                if (role := (roles or {}).get(grant.namespace, {}).get(grant.role)) is None:
                    continue
                role = role.read_only() if scope.read_only else role
                self.custom.setdefault(grant.namespace, {})[grant.role] = role
                privileges = role.privileges
            kept.append(grant)
            for privilege in privileges:
                held[privilege].add(grant.namespace)
        if ALL in held["admin"]:
            held["operator"].add(ALL)
        self.grants = tuple(kept)
        self.namespaces = {privilege: frozenset(names) for privilege, names in held.items()}
        """Where each privilege is held."""
        self.attributes = msgspec.json.encode(attributes or {}, order="sorted")
        """The value of `@auth`."""
        seen = (sorted(held["read_all"]), self.custom, self.attributes if self.custom else b"")
        self.rights_digest = hashlib.sha256(msgspec.json.encode(seen)).hexdigest()[:32]
        """Differs between two callers, or two moments, if they may see other data."""
        self._restrictions: dict[tuple[str, str, bool], Restriction | None] = {}
        self.restrictions = self._all_restrictions() if self.custom else None
        """What narrows its queries; None if nothing does."""

    def with_attributes(self, attributes: Mapping[str, Any]) -> Rights:
        """Return the same roles with another value of `@auth`, in a time that does not grow with their size."""
        other = copy(self)
        other.attributes, other._restrictions = msgspec.json.encode(attributes, order="sorted"), {}
        if self.custom:
            other.rights_digest = hashlib.sha256(self.rights_digest.encode() + other.attributes).hexdigest()[:32]
        if self.restrictions is not None:
            other.restrictions = replace(self.restrictions, attributes=other.attributes)
        return other

    def _all_restrictions(self) -> Restrictions | None:
        found = []
        for namespace, roles in self.custom.items():
            for name in sorted({name for role in roles.values() for name in role.collections}):
                restriction = self.restriction(namespace, name, writes=True)
                if restriction is not None and not restriction.policies:
                    restriction = self.restriction(namespace, name, writes=False)
                if restriction is not None:
                    found.append(CollectionPolicies(namespace, name, restriction.policies))
        return Restrictions(tuple(found), self.attributes) if found else None

    def has(self, privilege: NamespacePrivilege, namespace: str) -> bool:
        """Whether a privilege is held in a namespace, or for `ALL` in the whole cluster."""
        held = self.namespaces[privilege]
        return namespace in held or ALL in held

    def lacks_for(self, acting: Acting) -> Grant | None:
        """Return a grant that it needs in order to act so, but lacks. A read-only scope narrows only the result."""
        namespace = acting.namespace
        if namespace in self._administers or ALL in self._administers:
            return None
        needed = (
            [Grant(namespace, "admin")] if acting.is_view else [Grant(namespace, one, True) for one in acting.roles]
        )
        return next((grant for grant in needed if grant not in self.acts_as), None)

    def sees(self, namespace: str, collection: str) -> bool:
        """Whether a collection exists for it."""
        roles = self.custom.get(namespace, {}).values()
        return self.has("read_all", namespace) or any([collection in role.collections for role in roles])

    def restriction(self, namespace: str, collection: str, *, writes: bool) -> Restriction | None:
        """Return what narrows its reads of a collection, or with `writes` its reads and writes; None if nothing does.

        The restriction has no policies if it may not read, or with `writes` not write, at all.
        """
        key = namespace, collection, writes
        if key in self._restrictions:
            return self._restrictions[key]
        if self.has("write_all" if writes else "read_all", namespace):
            return None
        roles = self.custom.get(namespace, {}).values()
        policies = [role.collections[collection] for role in roles if collection in role.collections]
        if not policies:  # not cached: the caller chooses the name
            return Restriction(())
        if not writes:
            policies = [Policy(("read",), one.where, hide=one.hide) for one in policies if "read" in one.allow]
        elif all([one.allow == ("read",) for one in policies]):
            policies = []
        elif self.has("read_all", namespace):
            policies.append(_READ_ALL)
        free = {privilege for one in policies if not (one.where or one.check or one.hide) for privilege in one.allow}
        is_free = free == _PRIVILEGES if writes else bool(free)
        found = self._restrictions[key] = None if is_free else Restriction(tuple(policies), self.attributes)
        return found

    def operates(self, *, changes: bool) -> bool:
        """Whether it may look at the cluster as an operator, or with `changes` alter it."""
        return self.has("operator", ALL) and not (changes and self.scope.read_only)


NO_RIGHTS: Final = Rights((), expires_ms=-math.inf)
"""The rights of a principal whose credentials are not valid."""
