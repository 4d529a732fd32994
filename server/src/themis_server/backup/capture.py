"""Reads a backup from one snapshot of all shards, holding only a few chunks in memory.

An incremental backup has the entities that change events name, and the rows of points with newer versions. If events
are missing, it is a full backup instead. `outline` decides what it has of the catalog.
"""

from __future__ import annotations

import asyncio
import secrets
from collections import deque
from collections.abc import AsyncGenerator, AsyncIterator, Iterator, Mapping
from contextlib import asynccontextmanager
from typing import Final

from themis_server import __version__
from themis_server.backup import drops, increments
from themis_server.backup.chunks import Chunk, encode_chunk, encode_json
from themis_server.backup.definitions import Drop
from themis_server.backup.description import Description, description_of
from themis_server.backup.errors import BackupError
from themis_server.backup.lineage_store import load_lineage, record_backup
from themis_server.backup.manifest import SPARSE_RELEASE, BackupId, Basis, File, Manifest
from themis_server.backup.outline import Outline
from themis_server.backup.stream import Begin, Content, End, Frame, Heartbeat
from themis_server.clock import Clock
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.facade import Gateway
from themis_server.gateway.snapshots.snapshot import Snapshot
from themis_server.metadata.stores.protocol import MetadataStore
from themis_server.metadata.topology import releases
from themis_server.statemachine.commands.command import WriteOp
from themis_server.statemachine.contents.events import ChangeEvent
from themis_server.storage import values
from themis_server.timeseries.blocks import decode_block, encode_block, point_count
from themis_server.timeseries.merging import take_points
from themis_server.timeseries.rows import MULTI_SERIES, SERIES_MODEL, filter_row, series_of

CHUNK_BYTES: Final = 2 << 20
"""Of uncompressed content; a single larger document gets a chunk of its own."""
_ENTITY_BYTES: Final = 64
_POINT_BYTES: Final = 16
"""What a compressed point counts for, so that a chunk takes a bounded time to restore."""
_ENCODING_MAX: Final = 2
"""Chunks that are compressed in threads while the next is read."""
_GET_KEYS: Final = 64
_SEEN_MAX: Final = 50_000
_ATTEMPTS: Final = 20


class _Packer:
    """Collects rows into one chunk per collection; all of them are closed when they reach a size together."""

    def __init__(self, bytes_max: int) -> None:
        self.bytes_max = bytes_max
        self.closed: list[tuple[int, Chunk]] = []
        self._open: dict[int, Chunk] = {}
        self._size_bytes = 0

    def room(self, collection: int, size_bytes: int) -> Chunk:
        """Return the chunk to add so many bytes to."""
        if self._size_bytes + size_bytes > self.bytes_max:
            self.close()
        self._size_bytes += size_bytes
        chunk = self._open.get(collection)
        if chunk is None:
            chunk = self._open[collection] = Chunk()
        return chunk

    def add_entities(self, collection: int, pairs: list[tuple[bytes, bytes]]) -> None:
        """Add (uuid, stored form) pairs, in as few steps as the size of a chunk allows."""
        size_bytes = sum([len(stored) for _, stored in pairs]) + len(pairs) * _ENTITY_BYTES
        if size_bytes > self.bytes_max // 2 and len(pairs) > 1:
            self.add_entities(collection, pairs[: len(pairs) // 2])
            self.add_entities(collection, pairs[len(pairs) // 2 :])
        elif pairs:
            self.room(collection, size_bytes).entities += values.unpack_all(pairs)

    def close(self) -> None:
        self.closed += self._open.items()
        self._open, self._size_bytes = {}, 0


async def capture(
    gateway: Gateway,
    store: MetadataStore,
    clock: Clock,
    basis: Basis | None,
    chunk_bytes: int = CHUNK_BYTES,
    *,
    anchor: Basis | None = None,
) -> AsyncGenerator[Frame]:
    """Yield a backup: the changes since `basis` if that is possible, else everything. The caller must close it.

    If it can, it builds on the `anchor` instead, which is an earlier backup of the same chain.

    Raises:
        ThemisServerError: no snapshot can be taken, or it was lost.
        BackupError: the basis is invalid.
    """
    last = await load_lineage(store)  # before the snapshot, so that its positions cannot be the newer ones
    async with _open(gateway, store, clock) as (snapshot, live, retained):
        now_ms = clock.unix_ms()
        loss = await increments.lost_writes(snapshot, last.shards)
        why_full = "" if basis is None else loss or await increments.obstacle(snapshot, basis, last.lineage, now_ms)
        if why_full:
            basis = None
        elif basis is not None and anchor is not None and increments.may_skip(anchor, basis, now_ms):
            basis = basis if await increments.obstacle(snapshot, anchor, last.lineage, now_ms) else anchor
        may_be_sparse = releases.at_least(snapshot.topology.release, SPARSE_RELEASE)
        outline = Outline(live, retained, basis, may_be_sparse=may_be_sparse)
        if basis is not None and not outline.continued:
            basis, why_full = None, "no collection of the last backup is left as it was defined"
        manifest, counts = await _begin_manifest(snapshot, basis, now_ms), await snapshot.counts(outline.whole)
        abandoned = last.lineage.id if loss else ""
        manifest.lineage = await record_backup(store, manifest.backup_id, manifest.shards, abandoned=abandoned)
        yield Begin(manifest.id, sum(counts.values()), why_full)
        data = encode_json(outline.definitions())
        manifest.definitions = File.of(0, data)
        yield Content(manifest.definitions, data)
        chunks: dict[int, list[File]] = {}
        packer, number, loop = _Packer(chunk_bytes), 0, asyncio.get_running_loop()
        encoding: deque[tuple[int, asyncio.Future[Content]]] = deque()

        async def oldest() -> Content:
            collection, future = encoding.popleft()
            content = await future
            chunks.setdefault(collection, []).append(content.file)
            return content

        pacer = gateway.routing.pacer("backup")
        try:
            async for _ in _read(snapshot, outline, counts, basis, packer):
                await pacer.pause()
                if not packer.closed:
                    yield Heartbeat()
                while packer.closed:
                    (collection, chunk), number = packer.closed.pop(0), number + 1
                    encoding.append((collection, loop.run_in_executor(None, _encode, number, chunk)))
                    if len(encoding) > _ENCODING_MAX:
                        yield await oldest()
                pacer.resume()
            while encoding:
                yield await oldest()
        finally:
            for _, future in encoding:
                future.cancel()
        listed = outline.listed(chunks)
        counts |= await snapshot.counts([one.record.id for one in listed if one.record.id not in counts])
        outline.fill(manifest, listed, chunks, counts)
        yield End(manifest)


def _encode(number: int, chunk: Chunk) -> Content:
    data = encode_chunk(chunk)
    return Content(File.of(number, data), data, len(chunk.entities))


@asynccontextmanager
async def _open(
    gateway: Gateway, store: MetadataStore, clock: Clock
) -> AsyncIterator[tuple[Snapshot, Description, list[Drop]]]:
    """Open a snapshot, with the catalog and the retained drops of its moment."""
    catalog_sync = gateway.catalog_sync
    fenced: set[int] = set()
    for _ in range(_ATTEMPTS):
        retained = await drops.retained(store)
        await drops.fence(gateway, [one for one in retained if one.revision not in fenced])
        fenced |= {one.revision for one in retained}
        await catalog_sync.confirm_all()
        revision = catalog_sync.catalog.revision
        async with gateway.snapshots.open() as snapshot:
            # Read again: a drop released meanwhile may have lost its data. A new one waits for the next backup.
            whole = [one.drop for one in await drops.retained(store) if one.revision in fenced]
            await catalog_sync.confirm_all()
            if catalog_sync.catalog.revision == revision:
                live = description_of(catalog_sync.catalog, clock.unix_ms())
                yield snapshot, live, drops.still_dropped(whole, live.identities)
                return
    detail = f"the catalog changed during each of {_ATTEMPTS} attempts to take a snapshot; retry when it is calmer"
    raise ThemisServerError(ErrorCode.METADATA_CONFLICT, detail, retry_after_s=1)


async def _begin_manifest(snapshot: Snapshot, basis: Basis | None, now_ms: int) -> Manifest:
    """Return the manifest without its files and collections."""
    backup_id, parent = BackupId(now_ms, secrets.token_hex(4)), None
    if basis is not None:
        previous = increments.parent_id(basis)
        backup_id, parent = BackupId(max(now_ms, previous.created_ms + 1), previous.chain), basis.id
    # Until all nodes are upgraded, the cluster has only what the earlier release knows, and must be able to restore it.
    common = snapshot.topology.release
    return Manifest(
        id=str(backup_id),
        parent=parent,
        release=__version__ if releases.at_least(common, __version__) else f"{common}.0",
        cluster=snapshot.topology.cluster,
        shards=await increments.positions(snapshot),
        deleted_shards=snapshot.topology.deleted_shards,
        removed_nodes=len(snapshot.topology.removed),
        definitions=File(0, 0, ""),
        collections=[],
    )


async def _read(
    snapshot: Snapshot, outline: Outline, counts: Mapping[int, int], basis: Basis | None, packer: _Packer
) -> AsyncIterator[None]:
    """Fill the packer, yielding after every page. A collection's entities come before its points."""
    if basis is not None:
        for shard_id in snapshot.versions:
            since = increments.events_after(basis, shard_id)
            async for _ in _read_changes(snapshot, shard_id, since, outline.continued, packer):
                yield
    for definition in outline.collections:
        collection = definition.record.id
        if is_whole := collection not in outline.continued:
            async for _ in _read_entities(snapshot, collection, definition.label, counts[collection], packer):
                yield
        if definition.record.model == SERIES_MODEL:
            for shard_id in snapshot.shard_map.shards_of([collection]):
                version = 0
                if basis is not None and not is_whole:
                    version = increments.points_after(snapshot, basis, shard_id)
                if version < snapshot.versions[shard_id]:
                    async for _ in _read_points(snapshot, shard_id, version, collection, packer):
                        yield
    packer.close()
    yield


async def _read_entities(
    snapshot: Snapshot, collection: int, label: str, expected: int, packer: _Packer
) -> AsyncIterator[None]:
    count = 0
    for shard_id in snapshot.shard_map.shards_of([collection]):
        async for page in snapshot.entities(collection, shard_id):
            count += len(page)
            packer.add_entities(collection, page)
            yield
    if count != expected:
        raise BackupError(f"{label} counts {expected} entities, but {count} were read")


async def _read_changes(
    snapshot: Snapshot, shard_id: str, since: int, collections: set[int], packer: _Packer
) -> AsyncIterator[None]:
    copied: set[tuple[int, bytes]] = set()
    async for page in snapshot.events(shard_id, since):
        if len(copied) > _SEEN_MAX:
            copied.clear()
        wanted: dict[int, dict[bytes, None]] = {}
        for _, event in page:
            if not isinstance(event, ChangeEvent) or event.collection not in collections:
                continue
            # A delete counts even if the entity exists again: it has lost its name and its points.
            if event.op == WriteOp.DELETE:
                packer.room(event.collection, _ENTITY_BYTES).deleted.append(event.uuid)
            elif (event.collection, event.uuid) in copied:
                continue
            copied.add((event.collection, event.uuid))
            wanted.setdefault(event.collection, {})[event.uuid] = None
        for collection, unique in wanted.items():
            uuids = list(unique)
            for start in range(0, len(uuids), _GET_KEYS):
                batch = uuids[start : start + _GET_KEYS]
                found = zip(batch, await snapshot.get(collection, batch), strict=True)
                packer.add_entities(collection, [(uuid, stored) for uuid, stored in found if stored is not None])
                yield
        yield


async def point_chunks(snapshot: Snapshot, collection: int) -> AsyncIterator[Chunk]:
    """Yield all points of a collection, in chunks that must be loaded in order."""
    packer = _Packer(CHUNK_BYTES)
    for shard_id in snapshot.shard_map.shards_of([collection]):
        async for _ in _read_points(snapshot, shard_id, 0, collection, packer):
            packer.close()
            while packer.closed:
                yield packer.closed.pop(0)[1]


async def _read_points(
    snapshot: Snapshot, shard_id: str, since: int, collection: int, packer: _Packer
) -> AsyncIterator[None]:
    # Uncompressed rows override blocks but sort before them, hence two passes.
    for wants_blocks in (True, False):
        async for page in snapshot.points(collection, shard_id):
            deleted = dict(page.deleted)
            for key, row in page.rows:
                bucket, series, version = int.from_bytes(key[:4]), key[4:-8], int.from_bytes(key[-8:])
                if version <= since or wants_blocks == (series == MULTI_SERIES):
                    continue
                if not wants_blocks:
                    alive = frozenset([uuid for uuid in series_of(row) if deleted.get(uuid, 0) < version])
                    if kept := filter_row(row, alive):
                        packer.room(collection, len(kept)).points.append((bucket, series, kept))
                elif deleted.get(series, 0) < version:
                    for block, weight in _split(row, packer.bytes_max):
                        packer.room(collection, weight).points.append((bucket, series, block))
            yield


def _split(block: bytes, bytes_max: int) -> Iterator[tuple[bytes, int]]:
    """Yield a block in pieces that fit into a chunk, each with the size that it counts for."""
    count = point_count(block)
    weight = max(len(block), count * _POINT_BYTES)
    if weight <= bytes_max or count == 1:
        yield block, weight
        return
    points, step = decode_block(block), max(count * bytes_max // weight // 2, 1)
    for start in range(0, count, step):
        yield from _split(encode_block(take_points(points, slice(start, start + step))), bytes_max)
