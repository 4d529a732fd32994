"""Turns the typed puts of a batch into plain puts, each conditional on the version that it was merged with.

An item that cannot be merged here is sent as a check instead. It is then deferred to a transaction, and so is an item
whose condition fails.
"""

from __future__ import annotations

import asyncio
from collections import defaultdict
from collections.abc import Sequence
from typing import Final

from themis_server.gateway.documents.commands import ABSENT
from themis_server.gateway.documents.typed_puts import INLINE_BYTES_MAX, takes_key_number, without_unset
from themis_server.gateway.pacer import SLICE
from themis_server.gateway.shards.operations import Shards
from themis_server.metadata.catalog.catalog import Collection
from themis_server.metadata.topology.model import shard_id as shard_name
from themis_server.schema.pairing import AmbiguousError
from themis_server.schema.typed_merge import merge
from themis_server.schema.writer_schema import Shape
from themis_server.shard.consistency.read_guard import STRONG
from themis_server.storage.values import parse_header
from themis_server.storage.writes import REPLACED_BYTES_MAX, Write, WriteOp

_CHECK: Final = int(WriteOp.CHECK)
_READ_BYTES_MAX: Final = 4 * REPLACED_BYTES_MAX
_SLICE_BYTES: Final = 64 << 10


def deferral(put: Write) -> Write:
    """Return the check that leaves a put to a transaction."""
    return Write(_CHECK, put.collection, put.uuid, b"")


async def complete_batch(
    shards: Shards,
    collection: Collection,
    writer: Shape,
    puts: Sequence[Write],
    seen: set[bytes],
    bytes_max: int,
) -> list[Write]:
    """Return what to validate and propose for each put. `seen` has the uuids of the batch's other items."""
    found = await _read(shards, collection, [put.uuid for put in puts if put.expect != ABSENT])
    generates = collection.schema is not None and bool(collection.schema.record.generated)
    writes, size = list[Write](), 0
    for put in puts:
        uuid, document, expect, version = put.uuid, put.document, put.expect, 0
        stored = None if expect == ABSENT else found.get(uuid, b"")
        # The later puts of a key must see the earlier ones, and must not overtake one that is deferred.
        if stored == b"" or uuid in seen or (generates and expect != ABSENT and takes_key_number(collection, put)):
            document = b""
        elif stored is not None:
            version, _, at = parse_header(stored)
            before = stored[at:]
            if generates:
                document = without_unset(collection, writer, document, before)
            size += (work := len(document) + len(before))
            try:
                if work > INLINE_BYTES_MAX:
                    document = await asyncio.to_thread(merge, writer, document, before)
                else:
                    document = merge(writer, document, before)
            except AmbiguousError:
                document = b""
        elif generates:
            document, size = without_unset(collection, writer, document), size + len(document)
        seen.add(uuid)
        if 0 < len(document) <= bytes_max and (expect is None or put.accepts(version)):
            writes.append(Write(put.op, put.collection, uuid, document, (version,), put.emit_event, put.name))
        else:
            writes.append(deferral(put))
        if size > _SLICE_BYTES:
            size = 0
            await asyncio.sleep(0)
    return writes


async def _read(shards: Shards, collection: Collection, wanted: Sequence[bytes]) -> dict[bytes, bytes | None]:
    """Return the stored forms by uuid, as far as they can be read within the limit. They may be stale."""
    found, remote, room = dict[bytes, bytes | None](), dict[str, list[bytes]](), _READ_BYTES_MAX
    by_group = defaultdict[int, list[bytes]](list)
    for group, uuid in zip(shards.routing.topology.shard_map.groups_of(collection.id, wanted), wanted, strict=True):
        by_group[group].append(uuid)
    for group, uuids in by_group.items():
        shard_id = shard_name(group)
        for start in range(0, len(uuids), SLICE):
            if len(wanted) > 2 * SLICE:
                await asyncio.sleep(0)
            if (local := shards.peek(shard_id, collection.id, uuids[start : start + SLICE], room)) is None:
                remote[shard_id] = uuids
                break
            found.update(zip(uuids[start : start + SLICE], local, strict=False))
            room -= sum(map(len, filter(None, local)))
    if remote and room > 0:
        prefix = collection.id.to_bytes(4)
        places = {shard_id: prefix + prefix.join(uuids) for shard_id, uuids in remote.items()}
        for shard_id, fetched in (await shards.read_many(places, STRONG, room)).items():
            found.update(zip(remote[shard_id], fetched.values, strict=False))
    return found
