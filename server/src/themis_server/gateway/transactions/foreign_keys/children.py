"""Finds the children of parents through the index of a foreign key, in all shards and in bounded steps."""

from __future__ import annotations

from collections import deque
from collections.abc import AsyncIterator, Awaitable, Callable, Container, Mapping, Sequence
from itertools import compress, product
from typing import Any, Final, NamedTuple

from themis_server.errors import ThemisServerError, not_ready
from themis_server.gateway.request.viewer import CallerRights
from themis_server.gateway.routing.replica_selection import Placement
from themis_server.gateway.shards.operations import Shards
from themis_server.gateway.transactions.foreign_keys import violations
from themis_server.indexes.secondary.entries import Span
from themis_server.metadata.catalog.foreign_keys import ForeignKey, ForeignKeys, Reference
from themis_server.schema.cascades import OnDelete
from themis_server.shard.consistency.read_guard import STRONG
from themis_server.shard.protocol.wire import LookupPart
from themis_server.storage import values
from themis_server.storage.keys import UUID_BYTES, after_prefix

_SPANS_MAX: Final = 512
"""In one request to a shard."""
_ENTRIES_MAX: Final = 2048
"""In one response of a shard."""
_FIRST_COUNT: Final = 4
"""Steps begin small and double, because one child is enough to restrict a delete."""
_CANDIDATES_MAX: Final = 512

Reader = Callable[[Sequence[bytes]], Awaitable[list[bytes | None]]]


class IndexNotReady(Exception):
    """Some shard has not finished building the index of a foreign key, or has dropped it."""

    def __init__(self, key: ForeignKey) -> None:
        super().__init__()
        self.key = key

    def reported(self, viewer: CallerRights | None) -> ThemisServerError:
        """Return the error for the caller of a delete."""
        key = self.key if viewer is None or viewer.knows(self.key.namespace, self.key.child_name) else "a foreign key"
        return not_ready(f"the index for {key} is still being built; nothing was deleted, so retry")


class ChildLink(NamedTuple):
    """A child, given by its entity key, with its reference under one foreign key."""

    key: bytes
    foreign_key: ForeignKey
    reference: Reference
    stored: bytes = b""
    """Empty unless it was found among the committed documents."""

    @property
    def parent(self) -> bytes:
        """The entity key of its parent."""
        return self.reference.parent

    @property
    def on_delete(self) -> OnDelete:
        """What the delete of its parent does."""
        return self.foreign_key.on_delete

    @property
    def id(self) -> str:
        """The `_id` of a committed child."""
        return violations.id_of(self.foreign_key.child_name, values.name_of(self.stored), self.key[4:])


def link_of(key: ForeignKey, entity_key: bytes, stored: bytes | None) -> ChildLink | None:
    """Return a committed document as a child; None if it has no reference."""
    if stored is None or (reference := key.valid_reference(values.document_of(stored))) is None:
        return None
    return ChildLink(entity_key, key, reference, stored)


async def links_among(key: ForeignKey, entity_keys: Sequence[bytes], read: Reader) -> list[ChildLink]:
    """Read documents, and return those that have a reference."""
    return [link for one in zip(entity_keys, await read(entity_keys), strict=True) if (link := link_of(key, *one))]


def by_foreign_key(
    keys: ForeignKeys, parents: Mapping[bytes, bytes], actions: Container[OnDelete]
) -> dict[ForeignKey, dict[bytes, bytes]]:
    """Group stored parents by the foreign keys with some actions that refer to them."""
    grouped: dict[ForeignKey, dict[bytes, bytes]] = {}
    for parent, stored in parents.items():
        for key in keys.referring_to(parent):
            if key.on_delete in actions:
                grouped.setdefault(key, {})[parent] = stored
    return grouped


class _Cursor(NamedTuple):
    """The index entries of one spelling of a parent, from a uuid on."""

    parent: bytes
    entry: bytes
    span: Span


def _cursor(key: ForeignKey, parent: bytes, spelling: Sequence[Any]) -> _Cursor:
    entry = b"".join(map(key.encode, spelling))
    return _Cursor(parent, entry, Span(entry, after_prefix(entry)))


def _cursors(key: ForeignKey, parents: Mapping[bytes, bytes]) -> list[_Cursor]:
    return [
        _cursor(key, parent, spelling)
        for parent, stored in parents.items()
        for spelling in product(*key.spellings(parent, values.name_of(stored), values.document_of(stored)))
    ]


def candidate_spans(key: ForeignKey, parents: Mapping[bytes, bytes]) -> list[Span]:
    """Return the spans of the foreign key's index that `candidates` reads."""
    return [cursor.span for cursor in _cursors(key, parents)]


async def candidates(
    shards: Shards, key: ForeignKey, parents: Mapping[bytes, bytes], skipped: Container[bytes]
) -> AsyncIterator[list[bytes]]:
    """Yield entity keys among which are all committed children of some stored parents, which must be locked.

    Index entries are lossy, so the caller must check each document. It may add parents to `skipped` meanwhile.

    Raises:
        IndexNotReady, ThemisServerError: some shards cannot tell.
    """
    cursors = _cursors(key, parents)
    pending = [(place, deque(cursors)) for place in shards.routing.placements(collections=[key.child])]
    prefix, count, size = key.child.to_bytes(4), _FIRST_COUNT, _FIRST_COUNT
    while requests := [(place, queue, taken) for place, queue in pending if (taken := _take(queue, skipped))]:
        count = min(count, _ENTRIES_MAX // max([len(taken) for *_, taken in requests]))
        parts = [(place, _part(place, key, taken, count)) for place, _, taken in requests]
        found: deque[tuple[bytes, bytes]] = deque()
        for (_, queue, taken), (result, _) in zip(requests, await shards.index_lookup(parts, STRONG), strict=True):
            if result.by_span is None:
                raise IndexNotReady(key)
            for cursor, uuids in compress(zip(taken, result.by_span, strict=True), result.by_span):
                starts = range(0, len(uuids), UUID_BYTES)
                found += [(cursor.parent, prefix + uuids[at : at + UUID_BYTES]) for at in starts]
                if len(starts) == count:
                    rest = Span(cursor.entry + uuids[-UUID_BYTES:] + b"\0", cursor.span.end)
                    queue.append(cursor._replace(span=rest))
        count *= 2
        while found:
            step = [found.popleft() for _ in range(min(size, len(found)))]
            if children := [child for parent, child in step if parent not in skipped]:
                yield children
                size = min(2 * size, _CANDIDATES_MAX)


async def spellings_in_use(
    shards: Shards, key: ForeignKey, spellings: Sequence[tuple[Any, ...]]
) -> set[tuple[Any, ...]]:
    """Return those values of the referring fields that a committed child may have: all, until the index is built."""
    used = set[tuple[Any, ...]]()
    for start in range(0, len(spellings), _SPANS_MAX):
        wanted = spellings[start : start + _SPANS_MAX]
        cursors = [_cursor(key, b"", spelling) for spelling in wanted]
        parts = [(place, _part(place, key, cursors, 1)) for place in shards.routing.placements(collections=[key.child])]
        for result, _ in await shards.index_lookup(parts, STRONG):
            used.update(wanted if result.by_span is None else compress(wanted, result.by_span))
    return used


def _take(queue: deque[_Cursor], skipped: Container[bytes]) -> list[_Cursor]:
    taken: list[_Cursor] = []
    while queue and len(taken) < _SPANS_MAX:
        if (cursor := queue.popleft()).parent not in skipped:
            taken.append(cursor)
    return taken


def _part(place: Placement, key: ForeignKey, cursors: list[_Cursor], count: int) -> LookupPart:
    spans = tuple([cursor.span for cursor in cursors])
    return LookupPart(place.group, 0, key.child, key.index, spans, count, by_span=True)
