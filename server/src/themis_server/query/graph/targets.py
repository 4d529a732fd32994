"""Turns the `_id`s or `_key`s that a filter allows for a vertex into index lookups of the edges that lead to it.

Neither tells an endpoint completely: an `_id` has no namespace, and a `_key` no collection. So besides the exact
endpoints, the lookups have ranges for all other namespaces or collections, which are usually empty.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from typing import Any, Final, NamedTuple

from themis_server.query.comparisons.intervals import Bound, Lookup
from themis_server.query.values.canonical import canonical_id, canonical_key
from themis_server.storage.references import UUID_CHARACTERS

AFTER_STRINGS: Final = Bound([], is_open=True)
_URN: Final = "urn:"


def after_prefix(prefix: str) -> str:
    """Return the least string beyond those that begin with a prefix, which ends with a separator."""
    return prefix[:-1] + chr(ord(prefix[-1]) + 1)


def position_in(lookup: Lookup, endpoint: str) -> int | None:
    """Return the position of an endpoint among the fields that a lookup fixes."""
    fields = lookup[0].fields[: len(lookup[1])]
    return fields.index(endpoint) if endpoint in fields and all(lookup[1]) else None


class Targets(NamedTuple):
    """A superset of the vertices to which a hop may lead."""

    uuids: frozenset[str]
    ids: Sequence[str] | None
    """In canonical form; None if some are known only by their key."""

    @classmethod
    def of(cls, ids: Sequence[Any], keys: Sequence[Any], namespace: str) -> Targets | None:
        """Return None if the values include null, which every missing vertex has."""
        if None in ids or None in keys:
            return None
        named = sorted({canonical_id(one, namespace) for one in ids if one.__class__ is str})
        uuids = [one[-UUID_CHARACTERS:] for one in (*named, *map(canonical_key, keys)) if one.__class__ is str]
        return cls(frozenset(uuids), None if keys else named)

    def admits(self, vertex: str) -> bool:
        """Whether a vertex may be one of them."""
        return vertex[-UUID_CHARACTERS:] in self.uuids

    def lookups(self, lookup: Lookup, endpoint: str, prefixes: Collection[str]) -> Iterator[Lookup]:
        """Put them in the place of an endpoint. `prefixes`, such as `users/`, are the likely collections of keys."""
        if (at := position_in(lookup, endpoint)) is None:
            yield lookup
            return
        (index, equal, low, high), ordered = lookup, sorted(prefixes)
        exact = sorted([one + uuid for one in ordered for uuid in self.uuids]) if self.ids is None else self.ids
        yield index, [*equal[:at], exact, *equal[at + 1 :]], low, high
        if self.ids is not None:
            yield index, equal[:at], Bound(_URN), Bound(after_prefix(_URN), is_open=True)
            return
        ends = [*[Bound(one, is_open=True) for one in ordered], AFTER_STRINGS]
        for start, end in zip(["", *map(after_prefix, ordered)], ends, strict=True):
            yield index, equal[:at], Bound(start), end
