"""Compares the claims of a unique index with the documents, in one snapshot of all shards."""

from __future__ import annotations

from typing import Final, NamedTuple

from themis_server.gateway.snapshots.snapshot import Snapshot
from themis_server.gateway.transactions.unique.claims import IndexClaims, parse
from themis_server.indexes.secondary.routes import CURSOR_UUID, holder_of
from themis_server.storage import values

_UUIDS_MAX: Final = 10


class ClaimReport(NamedTuple):
    """The values of all documents, those whose claim is missing or another document's, and claims without a value."""

    values: int
    lacking: int
    surplus: int
    uuids: list[bytes]
    """Some documents that lack a claim."""


async def verify_claims(snapshot: Snapshot, claims: IndexClaims) -> ClaimReport:
    """Verify an index whose build had finished when the snapshot was taken."""
    total, matched, uuids = 0, 0, dict[bytes, None]()
    for shard_id in snapshot.shard_map.shards_of([claims.collection.id]):
        async for page in snapshot.entities(claims.collection.id, shard_id):
            wanted = [
                (uuid, key[4:])
                for uuid, stored in page
                for key in claims.values_of(parse(values.document_of(stored))) or ()
            ]
            found = await snapshot.get(claims.index.claims, [claim for _, claim in wanted])
            total += len(wanted)
            for (uuid, _), holder in zip(wanted, map(holder_of, found), strict=True):
                if holder is not None and holder.uuid == uuid:
                    matched += 1
                elif len(uuids) < _UUIDS_MAX:
                    uuids[uuid] = None
    (cursor,) = await snapshot.get(claims.index.claims, [CURSOR_UUID])
    stored_claims = await snapshot.count(claims.index.claims) - (cursor is not None)
    return ClaimReport(total, total - matched, stored_claims - matched, list(uuids))
