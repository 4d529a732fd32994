"""The worker task that turns entities into one sorted run for each shard."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from functools import partial
from itertools import islice
from typing import Final, NamedTuple, TypeAlias, TypeVar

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
_BATCH_ROWS: Final = 2000
"""Few enough to stay in the processor's cache."""

T = TypeVar("T")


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
    stored = {uuid: values.pack(0, document, name) for batch in source() for uuid, name, document in batch}
    return write_stored(stored, collection, table, prefix, workspace)


def write_stored(
    stored: Mapping[bytes, bytes], collection: int, table: TokenTable, prefix: str, workspace: Workspace
) -> list[ShardRun]:
    """Like `write_runs`, given stored forms by uuid."""
    stored_prefix, runs = keys.entity_prefix(0, collection), []
    for shard_id, uuids in sorted(_by_owner(sorted(stored), stored_prefix, table).items()):
        forms = list(map(stored.__getitem__, uuids))
        rows = zip(map(keys.without_shard(stored_prefix).__add__, uuids), forms, strict=True)
        info = workspace.runs.write(prefix + shard_id, iter(partial(_take, rows), []))
        runs.append(ShardRun(shard_id, info, sum(map(len, forms)), max(map(len, forms))))
    return runs


def _by_owner(uuids: list[bytes], stored_prefix: bytes, table: TokenTable) -> Mapping[str, list[bytes]]:
    if len(shard_ids := table.shard_ids()) == 1:
        return {shard_ids[0]: uuids} if uuids else {}
    owned = defaultdict[str, list[bytes]](list)
    for batch in iter(partial(_take, iter(uuids)), []):
        owners = table.shards_for_hashes(row_hashes([stored_prefix + uuid for uuid in batch]))
        for owner, uuid in zip(owners, batch, strict=True):
            owned[owner].append(uuid)
    return owned


def _take(items: Iterator[T]) -> list[T]:
    return list(islice(items, _BATCH_ROWS))
