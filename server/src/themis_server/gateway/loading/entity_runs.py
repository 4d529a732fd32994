"""The worker task that turns entities into one sorted run for each shard."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Iterable, Sequence
from typing import NamedTuple, TypeAlias

import msgspec
import orjson

from themis_server._generated.placement import TokenTable
from themis_server._generated.urn import uuid_from_bytes
from themis_server.storage import keys, values
from themis_server.storage.placement import row_hashes
from themis_server.storage.runs.pages import RunInfo
from themis_server.storage.runs.workspace import Workspace

Entity: TypeAlias = tuple[bytes, str, bytes]
"""Its uuid, name and document."""
Source: TypeAlias = Callable[[], Iterable[Sequence[Entity]]]
"""Returns batches of entities, in a worker: so it and its exceptions must survive pickling."""


class ShardRun(NamedTuple):
    """The run of one shard. The sizes are those of stored forms."""

    shard_id: str
    info: RunInfo
    size_bytes: int
    largest_bytes: int


def check_entity(uuid: bytes, name: str, document: bytes) -> None:
    """Raise `ValueError` for an entity that cannot be stored."""
    if type(orjson.loads(document)) is not dict or len(name.encode()) > values.NAME_BYTES_MAX:
        raise ValueError(f"{uuid_from_bytes(uuid)} has no JSON object, or too long a name")


def from_pages(pages: Sequence[bytes]) -> Iterable[Sequence[Entity]]:
    """The `Source` of pages of uuids and stored forms, each in MessagePack."""
    return map(values.unpack_all, map(msgspec.msgpack.decode, pages))


def write_runs(source: Source, collection: int, table: TokenTable, prefix: str, workspace: Workspace) -> list[ShardRun]:
    """Sort entities in memory, and write runs named `prefix` and the shard's id. The last of equal uuids counts."""
    shards: defaultdict[str, dict[bytes, bytes]] = defaultdict(dict)
    stored_prefix = keys.entity_prefix(0, collection)
    key_prefix = keys.without_shard(stored_prefix)
    for batch in source():
        owners = map(table.shard_for_hash, row_hashes([stored_prefix + uuid for uuid, _, _ in batch]))
        for owner, (uuid, name, document) in zip(owners, batch, strict=True):
            shards[owner][key_prefix + uuid] = values.pack(0, document, name)
    runs = []
    for shard_id, rows in sorted(shards.items()):
        info, sizes = workspace.runs.write(prefix + shard_id, [sorted(rows.items())]), list(map(len, rows.values()))
        runs.append(ShardRun(shard_id, info, sum(sizes), max(sizes)))
    return runs
