"""Infers the fields of a collection from a sample of its documents."""

from __future__ import annotations

import asyncio
from collections import Counter
from collections.abc import Iterable, Iterator
from typing import Any, Final, NamedTuple

import msgspec

from themis_server.gateway.reads.scan import Scanner
from themis_server.gateway.resolution.resolver import CollectionHandle
from themis_server.shard.consistency.read_guard import Consistency, Level
from themis_server.storage import values
from themis_server.storage.keys import UUID_BYTES
from themis_server.storage.time_keys import is_time

FIELDS_MAX: Final = 500
_RANGES: Final = 4
"""Time-ordered uuids put the oldest documents first, so the sample is drawn from several key ranges."""
_DEPTH_MAX: Final = 4
_MEMBERS_MAX: Final = 20
"""Array elements examined."""
ANY_REPLICA: Final = Consistency(Level.EVENTUAL)
_KINDS: Final = {
    type(None): "null", bool: "boolean", int: "number", float: "number", str: "string", list: "array", dict: "object",
}  # fmt: skip
_TIME: Final = "time"
"""Counted besides "string"."""
_document: Final = msgspec.json.Decoder(dict[str, Any]).decode
_Path = tuple[str | None, ...]
"""A path of attribute names; None stands for the elements of an array."""


class Field(NamedTuple):
    """A field, how many documents have it, and how many with each type."""

    path: str
    documents: int
    types: dict[str, int]
    names: list[str] | None
    """The attribute names of its path; None if it is inside an array."""
    times: int = 0
    """How many documents have it as an ISO 8601 date or time."""


async def sample_fields_of(scanner: Scanner, handle: CollectionHandle, count: int) -> tuple[int, list[Field]]:
    """Return the sample size and the fields found, the most frequent first."""
    return await scanner.follow_drop(handle, lambda current: _sample(scanner, current, count), lambda r: not r[0])


async def _sample(scanner: Scanner, handle: CollectionHandle, count: int) -> tuple[int, list[Field]]:
    found: dict[bytes, bytes] = {}
    for place in range(_RANGES):
        after = bytes([256 * place // _RANGES]).ljust(UUID_BYTES, b"\0") if place else None
        wanted = (count - len(found)) // (_RANGES - place)
        if wanted:
            found |= (await scanner.page(handle, after, wanted)).entities
    return len(found), await asyncio.to_thread(fields_of, map(_document, map(values.document_of, found.values())))


def fields_of(documents: Iterable[dict[str, Any]]) -> list[Field]:
    """Return the fields of documents, the most frequent first; ties keep their order of appearance."""
    types: dict[_Path, Counter[str]] = {}
    having: Counter[_Path] = Counter()
    for document in documents:
        kinds = dict.fromkeys(_walk_object(document, (), _DEPTH_MAX))
        for path, kind in kinds:
            types.setdefault(path, Counter())[kind] += 1
        having.update({path for path, _ in kinds})
    order = {path: at for at, path in enumerate(types)}
    first = sorted(types, key=lambda path: (-having[path], order[path]))[:FIELDS_MAX]
    return [_field(path, having[path], types[path]) for path in first]


def _field(path: _Path, documents: int, types: Counter[str]) -> Field:
    text = "".join(["[*]" if name is None else f".{name}" for name in path]).removeprefix(".")
    names = [name for name in path if name is not None]
    times = types.pop(_TIME, 0)
    return Field(text, documents, dict(types.most_common()), None if None in path else names, times)


def _walk_object(members: dict[str, Any], before: _Path, depth: int) -> Iterator[tuple[_Path, str]]:
    for name, value in members.items():
        yield from _walk_value(value, (*before, name), depth - 1)


def _walk_value(value: Any, path: _Path, depth: int) -> Iterator[tuple[_Path, str]]:
    yield path, _KINDS[type(value)]
    if is_time(value):
        yield path, _TIME
    if not depth:
        return
    if isinstance(value, dict):
        yield from _walk_object(value, path, depth)
    elif isinstance(value, list):
        for member in value[:_MEMBERS_MAX]:
            yield from _walk_value(member, (*path, None), depth - 1)
