"""Compares the copies of a global index with the documents, in one snapshot of all shards."""

from __future__ import annotations

from typing import Final, NamedTuple

from themis_server.gateway.snapshots.snapshot import Snapshot
from themis_server.indexes.secondary.routes import CURSOR_UUID
from themis_server.metadata.catalog.catalog import Collection
from themis_server.metadata.catalog.records import IndexRecord
from themis_server.query.indexing.copies import Copy, CopyExtractor
from themis_server.storage import values

_UUIDS_MAX: Final = 10


class CopyReport(NamedTuple):
    """The documents that need a copy, those whose copy is missing or outdated, and copies that match no document."""

    documents: int
    lacking: int
    surplus: int
    uuids: list[bytes]
    """Some documents that lack their copy."""


async def verify_copies(snapshot: Snapshot, collection: Collection, index: IndexRecord) -> CopyReport:
    """Verify an index whose build had finished when the snapshot was taken."""
    copy_of = CopyExtractor(index.index, collection.namespace).copy_of
    total, matched, uuids = 0, 0, list[bytes]()
    for shard_id in snapshot.shard_map.groups:
        async for page in snapshot.entities(collection.id, shard_id):
            wanted = [(copy, stored) for uuid, stored in page if (copy := copy_of(uuid, values.document_of(stored)))]
            found = await snapshot.get(index.copies, [copy.uuid for copy, _ in wanted])
            total += len(wanted)
            for (copy, stored), actual in zip(wanted, found, strict=True):
                if actual is not None and _agrees(copy, stored, actual):
                    matched += 1
                elif len(uuids) < _UUIDS_MAX:
                    uuids.append(copy.source)
    (cursor,) = await snapshot.get(index.copies, [CURSOR_UUID])
    copies = await snapshot.count(index.copies) - (cursor is not None)
    return CopyReport(total, total - matched, copies - matched, uuids)


def _agrees(copy: Copy, stored: bytes, actual: bytes) -> bool:
    version, name, _ = values.parse_header(stored)
    return values.document_of(actual) == copy.encode(version) and values.name_of(actual) == name
