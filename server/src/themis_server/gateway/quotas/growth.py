"""How many bytes writes add: gross, which needs no read, and net of what they replace and delete."""

from __future__ import annotations

import asyncio
from collections.abc import AsyncIterator, Sequence
from functools import lru_cache, partial
from typing import Final, TypeAlias

from themis_server.errors import ErrorCode
from themis_server.gateway.documents.validation import document_after
from themis_server.gateway.pacer import Pacer
from themis_server.gateway.routing.router import Router
from themis_server.gateway.shards.operations import Shards
from themis_server.indexes.secondary.entries import ENTRIES_MAX, Index, parse_field
from themis_server.indexes.secondary.key_encoding import BYTES_MAX
from themis_server.metadata.catalog.catalog import Collection
from themis_server.query.indexing.extractor import EntryExtractor
from themis_server.shard.consistency.read_guard import STRONG
from themis_server.shard.reads.index_sizes import (
    ENTRY_OVERHEAD_BYTES,
    size_in_segments,
    size_of_entries,
    size_of_segment_row,
)
from themis_server.statemachine.commands.command import APPEND, Write, WriteOp
from themis_server.storage import values
from themis_server.storage.placement import entity_placement

OwnedWrite: TypeAlias = tuple[Collection, Write]
"""A write to a collection, or to its claims, copies or change images."""

_READ_BYTES_MAX: Final = 256 << 20
_READ_ENTITIES_MAX: Final = 1000
_NUMBER_BYTES: Final = 9
"""In an index entry, however short its JSON is."""

_extractor: Final = lru_cache(1024)(EntryExtractor)


def size_of_write(op: int, document: bytes, name: str) -> int:
    """Return how many bytes a write adds at most; nothing for a delete or a check."""
    return 0 if op in (WriteOp.DELETE, WriteOp.CHECK) else len(values.pack(0, b"", name)) + len(document)


def gross_growth(writes: Sequence[OwnedWrite]) -> int:
    """Return the bytes of writes, with a generous allowance for their index entries. It parses no document."""
    size = 0
    for owner, write in writes:
        size += size_of_write(write.op, write.document, write.name)
        if write.document and owner.indexes:
            size += sum([_entry_allowance(index, write.document) for index in _indexes_of(owner, write)])
        if write.document and owner.search_indexes:
            size += sum([size_of_segment_row(index.dimensions, len(write.document)) for index in owner.search_indexes])
    return size


def _entry_allowance(index: Index, document: bytes) -> int:
    fixed_bytes, value_count, array_count = _entry_shape(index)
    if not array_count:
        return fixed_bytes + min(len(document), BYTES_MAX * value_count)
    entries: int = min((document.count(b",") + 1) ** array_count, ENTRIES_MAX)
    return len(document) + entries * (fixed_bytes + min(len(document), BYTES_MAX * (value_count - 1)))


@lru_cache(1024)
def _entry_shape(index: Index) -> tuple[int, int, int]:
    """Return the fixed bytes of an entry, the number of its values, and how many of those come from arrays."""
    count = len(index.fields)
    arrays = sum([parse_field(field).each for field in index.fields])
    return ENTRY_OVERHEAD_BYTES + _NUMBER_BYTES * count, count + bool(index.stored), arrays


def _indexes_of(owner: Collection, write: Write) -> Sequence[Index]:
    if write.collection == owner.id:
        return owner.indexes
    return next((owner.copies_of(one).indexes for one in owner.global_indexes if one.copies == write.collection), ())


class GrowthEstimator:
    """Compares writes with what is stored. It takes no locks, so a concurrent write can outdate the result."""

    def __init__(self, router: Router, shards: Shards) -> None:
        self._router = router
        self._shards = shards

    async def net_growth(self, writes: Sequence[OwnedWrite]) -> int:
        """Return how many bytes writes add; raises `ThemisServerError`.

        Writes that shrink their documents add nothing, whatever their indexes and change images need.
        """
        by_entity: dict[bytes, list[OwnedWrite]] = {}
        for owner, write in writes:
            if write.op != APPEND:
                by_entity.setdefault(write.entity_key, []).append((owner, write))
        changes, document_growth, may_fail, pacer = [], 0, False, Pacer()
        async for key, before in self._read(list(by_entity), _READ_ENTITIES_MAX):
            stored = before
            for owner, write in by_entity[key]:
                if pacer.is_due(stored or write.document):
                    await asyncio.sleep(0)
                may_fail |= not write.accepts(0 if stored is None else values.version_of(stored))
                after = _stored_after(stored, write)
                growth = len(after or b"") - len(stored or b"")
                if write.collection == owner.id:
                    document_growth += growth
                changes.append(growth + await _entry_growth(owner, write, stored, after, pacer))
                stored = after
        if may_fail:  # what is not applied makes no room for the rest
            return sum([change for change in changes if change > 0])
        images = sum([size_of_write(one.op, one.document, one.name) for _, one in writes if one.op == APPEND])
        return 0 if min(document_growth, sum(changes)) < 0 else sum(changes) + images

    async def _read(self, entity_keys: Sequence[bytes], step: int) -> AsyncIterator[tuple[bytes, bytes | None]]:
        """Yield entities with their stored forms. Those of dropped collections are left out: no write reaches them."""
        for start in range(0, len(entity_keys), step):
            by_shard: dict[str, list[bytes]] = {}
            for key in entity_keys[start : start + step]:
                by_shard.setdefault(self._router.owner(entity_placement(key)), []).append(key)
            wanted = {shard_id: b"".join(keys) for shard_id, keys in by_shard.items()}
            for shard_id, found in (await self._shards.read_many(wanted, STRONG, _READ_BYTES_MAX)).items():
                if found.error is None:
                    for key, stored in zip(by_shard[shard_id], found.values, strict=True):
                        if int.from_bytes(key[:4]) not in found.dropped:
                            yield key, stored
                elif found.error.code == ErrorCode.BATCH_RESPONSE_LIMIT and step > 1:
                    async for entity in self._read(by_shard[shard_id], max(step // 10, 1)):
                        yield entity
                else:
                    raise found.error


async def _entry_growth(owner: Collection, write: Write, old: bytes | None, new: bytes | None, pacer: Pacer) -> int:
    growth = 0
    for index in _indexes_of(owner, write):
        if pacer.is_due(max(old or b"", new or b"", key=len)):
            await asyncio.sleep(0)
        extractor = _extractor(index, owner.namespace)
        growth += size_of_entries(extractor, write.uuid, new) - size_of_entries(extractor, write.uuid, old)
    for search in owner.search_indexes if write.collection == owner.id else ():
        size = partial(size_in_segments, search.fields, search.dimensions)
        growth += size(new) - size(old)
    return growth


def _stored_after(stored: bytes | None, write: Write) -> bytes | None:
    if write.op == WriteOp.CHECK:
        return stored
    if write.op == WriteOp.DELETE or (stored is None and write.op == WriteOp.PATCH):
        return None
    document, name = (b"", "") if stored is None else (values.document_of(stored), values.name_of(stored))
    return values.pack(1, document_after(document, write), write.name or name)
