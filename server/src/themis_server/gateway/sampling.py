"""Which fields the documents of a collection have, as far as some of them tell."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator
from typing import Any, Final, NamedTuple

import msgspec

from themis_server.gateway.listing import Listing
from themis_server.gateway.resolve import CollectionHandle
from themis_server.shard.read_guard import Consistency, Level
from themis_server.storage import values

FIELDS_MAX: Final = 500
_PLACES: Final = 4
"""Uuids that begin with a time have the oldest documents first, so some are taken from several places."""
_DEPTH_MAX: Final = 4
_MEMBERS_MAX: Final = 20
"""So many members of an array are looked at."""
ANY_REPLICA: Final = Consistency(Level.EVENTUAL)
_UUID_BYTES: Final = 16
_KINDS: Final = {
    type(None): "null", bool: "boolean", int: "number", float: "number", str: "string", list: "array", dict: "object",
}  # fmt: skip
_document: Final = msgspec.json.Decoder(dict[str, Any]).decode
_Way = tuple[str | None, ...]
"""The names that lead to a value; None stands for the members of an array."""


class Field(NamedTuple):
    """A field, how many documents have it, and how many with each type."""

    path: str
    documents: int
    types: dict[str, int]
    names: list[str] | None
    """The members that lead to it; None if it is inside an array."""


async def sampled(listing: Listing, handle: CollectionHandle, count: int) -> tuple[int, list[Field]]:
    """Return how many documents were looked into, and their fields, the most frequent first."""
    return await listing.follow_drop(handle, lambda current: _sample(listing, current, count), lambda r: not r[0])


async def _sample(listing: Listing, handle: CollectionHandle, count: int) -> tuple[int, list[Field]]:
    found: dict[bytes, bytes] = {}
    for place in range(_PLACES):
        after = bytes([256 * place // _PLACES]).ljust(_UUID_BYTES, b"\0") if place else None
        wanted = (count - len(found)) // (_PLACES - place)
        if wanted:
            found |= (await listing.page(handle, after, wanted)).entities
    return len(found), fields_of([_document(values.document_of(stored)) for stored in found.values()])


def fields_of(documents: Iterable[dict[str, Any]]) -> list[Field]:
    """Return the fields of documents, the most frequent first, and of equally many those that came first."""
    types: dict[_Way, Counter[str]] = {}
    having: Counter[_Way] = Counter()
    for document in documents:
        kinds = dict.fromkeys(_within(document, (), _DEPTH_MAX))
        for path, kind in kinds:
            types.setdefault(path, Counter())[kind] += 1
        having.update({path for path, _ in kinds})
    order = {path: at for at, path in enumerate(types)}
    first = sorted(types, key=lambda path: (-having[path], order[path]))[:FIELDS_MAX]
    return [_field(path, having[path], types[path]) for path in first]


def _field(path: _Way, documents: int, types: Counter[str]) -> Field:
    text = "".join(["[*]" if name is None else f".{name}" for name in path]).removeprefix(".")
    names = [name for name in path if name is not None]
    return Field(text, documents, dict(types.most_common()), None if None in path else names)


def _within(members: dict[str, Any], before: _Way, depth: int) -> Iterator[tuple[_Way, str]]:
    for name, value in members.items():
        yield from _at(value, (*before, name), depth - 1)


def _at(value: Any, path: _Way, depth: int) -> Iterator[tuple[_Way, str]]:
    yield path, _KINDS[type(value)]
    if not depth:
        return
    if isinstance(value, dict):
        yield from _within(value, path, depth)
    elif isinstance(value, list):
        for member in value[:_MEMBERS_MAX]:
            yield from _at(member, (*path, None), depth - 1)
