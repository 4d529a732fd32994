"""What custom roles allow in one collection, as plain values that are sent to workers and other nodes."""

from __future__ import annotations

from typing import Literal, TypeAlias

import msgspec

Privilege: TypeAlias = Literal["read", "insert", "update", "delete"]


class Policy(msgspec.Struct, frozen=True, omit_defaults=True, gc=False):
    """One role's rule for one collection."""

    allow: tuple[Privilege, ...]
    where: str = ""
    """A condition on `doc` and `@auth`, for reads and both sides of a write. Empty: every row."""
    check: str = ""
    """A further condition for writes, on `OLD`, `NEW` and `@auth`."""
    hide: tuple[str, ...] = ()
    """Top-level attributes."""


class Restriction(msgspec.Struct, frozen=True, cache_hash=True, gc=False):
    """A caller's policies for one collection. They add up per row."""

    policies: tuple[Policy, ...]
    attributes: bytes = b"{}"
    """The value of `@auth`, as JSON with sorted keys."""


class CollectionPolicies(msgspec.Struct, frozen=True, cache_hash=True, array_like=True, gc=False):
    """A caller's policies for the collection of some name."""

    namespace: str
    collection: str
    policies: tuple[Policy, ...]


class Restrictions(msgspec.Struct, frozen=True, cache_hash=True, array_like=True, gc=False):
    """All restrictions of a caller at one time. A query keeps those that it began with."""

    collections: tuple[CollectionPolicies, ...]
    attributes: bytes = b"{}"

    def of(self, namespace: str, collection: str) -> Restriction | None:
        """Return that of one collection."""
        for one in self.collections:
            if one.collection == collection and one.namespace == namespace:
                return Restriction(one.policies, self.attributes)
        return None
