"""Writes rows by commands, exactly as they were stored, without validating them or maintaining constraints.

It is for what `run_loader` cannot ingest: deletes, points, entities that may exist, and small amounts.
"""

from __future__ import annotations

import asyncio
from collections.abc import Iterator, Sequence
from hashlib import blake2b
from itertools import zip_longest
from typing import Final

import msgspec
from msgspec.structs import replace

from themis_server.errors import ErrorCode, ThemisServerError, is_oversized
from themis_server.gateway.documents.commands import outcome_error
from themis_server.gateway.documents.validation import revision_of
from themis_server.gateway.facade import Gateway
from themis_server.gateway.loading.entity_runs import check_entity
from themis_server.gateway.request.idempotency_keys import SERVER_POOL
from themis_server.gateway.resolution.resolver import CollectionHandle
from themis_server.gateway.series.writer import raw_points
from themis_server.statemachine.commands.command import SUCCEEDED, BatchPart, Mutate, PointRow, Status, Write, WriteOp
from themis_server.storage.placement import placement_key
from themis_server.timeseries import rows
from themis_server.timeseries.blocks import decode_block
from themis_server.timeseries.merging import take_points
from themis_server.timeseries.points import Points
from themis_server.timeseries.rows import SERIES_MODEL
from themis_server.timeseries.times import TIME_MAX, TIME_MIN

_WRITE_BYTES: Final = 64
_NUMBER_BYTES: Final = 9
_DIGEST_BYTES: Final = 16
_YIELD_EVERY: Final = 500
_PEER_MARGIN_BYTES: Final = (1 << 20) - 512
"""A peer takes commands of 1 MiB more than a batch; the rest is for the fields of the command."""
_APPLIED: Final = SUCCEEDED | {Status.NOT_FOUND, Status.APPENDED, Status.PRECONDITION_FAILED}


class _Part:
    """The contents of one command."""

    def __init__(self) -> None:
        self.writes: list[Write] = []
        self.blocks = rows.RowBuilder()
        self.rows: list[tuple[int, bytes]] = []
        """They follow the blocks."""
        self.size_bytes = 0


class _Partition:
    """The commands for each shard, in order."""

    def __init__(self, gateway: Gateway, collection: int) -> None:
        self.shard_map = gateway.routing.topology.shard_map
        self._collection = collection
        limits = gateway.writes.commands.limits
        self._has_peers = len(gateway.routing.topology.current.nodes) > 1
        self._row_bytes_max = limits.atomic_bytes_max + _PEER_MARGIN_BYTES
        self.bytes_max = min(limits.command_bytes_max, self._row_bytes_max // 2)
        self.parts: dict[str, list[_Part]] = {}

    def owner(self, uuid: bytes) -> str:
        return self.shard_map.owner(placement_key(self._collection, uuid))

    def room(self, shard_id: str, size_bytes: int, *, for_block: bool = False) -> _Part:
        if size_bytes > self._row_bytes_max and self._has_peers:
            raise ThemisServerError(
                ErrorCode.BODY_TOO_LARGE,
                f"a row of the backup has {size_bytes} bytes (limit {self._row_bytes_max}); raise "
                "limits.batch_bytes_max to that on every node, and run the restore again",
                limit=self._row_bytes_max,
            )
        parts = self.parts.setdefault(shard_id, [])
        if not parts or parts[-1].size_bytes + size_bytes > self.bytes_max or (for_block and parts[-1].rows):
            parts.append(_Part())
        parts[-1].size_bytes += size_bytes
        return parts[-1]


class BulkLoader:
    """Loads the chunks of a backup. Event loop only."""

    def __init__(self, gateway: Gateway, *, keeps_existing: bool = False) -> None:
        """With `keeps_existing` it only adds entities, to a collection that is in use: so they get change events."""
        self._gateway = gateway
        self._expect = (0,) if keeps_existing else None

    async def load(
        self,
        handle: CollectionHandle,
        key: str,
        deleted: Sequence[bytes],
        entities: Sequence[tuple[bytes, str, bytes]],
        points: Sequence[tuple[int, bytes, bytes]],
    ) -> None:
        """Delete entities, put entities (uuid, name, document), and append points (bucket, series, row or block).

        A command is applied once per `key`, so a delayed duplicate cannot undo what a later call has written.

        Raises:
            ValueError: the rows are invalid; the message says why.
            ThemisServerError: some rows may be missing; repeat the call.
        """

        async def attempt(_table_epoch: int) -> None:
            partition = _Partition(self._gateway, handle.collection.id)
            await self._fill(partition, handle, deleted, entities, points)
            await self._send(partition, handle, key)

        await self._gateway.writes.retrier.follow_moves(attempt)

    async def _fill(
        self,
        partition: _Partition,
        handle: CollectionHandle,
        deleted: Sequence[bytes],
        entities: Sequence[tuple[bytes, str, bytes]],
        points: Sequence[tuple[int, bytes, bytes]],
    ) -> None:
        collection = handle.collection.id
        has_events = self._expect is not None and handle.collection.record.options.change_feed
        for uuid in deleted:
            write = Write(WriteOp.DELETE, collection, uuid, b"", None, False)
            partition.room(partition.owner(uuid), _WRITE_BYTES).writes.append(write)
        for count, (uuid, name, document) in enumerate(entities, 1):
            if count % _YIELD_EVERY == 0:
                await asyncio.sleep(0)
            check_entity(uuid, name, document)
            write = Write(WriteOp.PUT, collection, uuid, document, self._expect, has_events, name)
            partition.room(partition.owner(uuid), len(document) + len(name) + _WRITE_BYTES).writes.append(write)
        if points:
            if handle.collection.record.model != SERIES_MODEL:
                raise ValueError("only a time series collection can have points")
            await asyncio.to_thread(_add_points, partition, points)

    async def _send(self, partition: _Partition, handle: CollectionHandle, key: str) -> None:
        shard_map = partition.shard_map
        # After a move a shard must apply all its commands again: a repeated delete would undo a put that is skipped.
        keys = {name: f"{key} {name} {shard_map.ranges_since[shard_map.groups[name]]}" for name in partition.parts}
        for wave, parts in enumerate(zip_longest(*partition.parts.values())):
            commands = [
                (shard_id, self._command(handle, f"{keys[shard_id]} {wave}", part, shard_map.epoch))
                for shard_id, part in zip(partition.parts, parts, strict=True)
                if part is not None
            ]
            await self._propose(handle, commands)

    def _command(self, handle: CollectionHandle, key: str, part: _Part, table_epoch: int) -> Mutate:
        builder, collection = self._gateway.writes.commands, handle.collection.id
        points = tuple([PointRow(collection, bucket, row) for bucket, row in (*part.blocks.rows(), *part.rows)])
        # The contents are part of the digest, because a node with other limits would split the same chunk differently.
        digest = blake2b(msgspec.msgpack.encode((key, part.writes, points)), digest_size=_DIGEST_BYTES).digest()
        return Mutate(
            tuple(part.writes),
            builder.limits.document_bytes_max,
            digest,
            digest,
            builder.now_ms() + builder.limits.idempotency_retention_ms,
            builder.limits.idempotency_records_max,
            table_epoch=table_epoch,
            points=points,
            part=None if points else BatchPart(digest, digest, tuple(range(len(part.writes)))),
            pool=builder.limits.pool(SERVER_POOL),
            retention_ms=builder.limits.idempotency_retention_ms,
            schema=revision_of(handle.collection),
            catalog_revision=handle.catalog_revision,
        )

    async def _propose(self, handle: CollectionHandle, commands: Sequence[tuple[str, Mutate]]) -> None:
        writes = self._gateway.writes
        for command, proposed in zip(commands, await writes.propose_without_quota(commands), strict=True):
            if (
                isinstance(proposed, ThemisServerError)
                and proposed.code == ErrorCode.TOO_MANY_REQUESTS
                and len(commands) > 1
            ):
                await self._propose(handle, [command])  # a small queue of proposals never takes all of them at once
                continue
            if is_oversized(proposed):  # it deletes or replaces large documents
                for half in _halves(command[1]):
                    await self._propose(handle, [(command[0], half)])
                continue
            if isinstance(proposed, ThemisServerError):
                raise proposed
            for outcome in proposed[0].outcomes:
                if outcome.status == Status.SERIES_MISSING:
                    raise ValueError("it has points of a series that does not exist")
                if outcome.status not in _APPLIED and (
                    error := outcome_error(outcome, handle.collection, "", writes.commands.limits)
                ):
                    raise error


def check_rows(entities: Sequence[tuple[bytes, str, bytes]], points: Sequence[tuple[int, bytes, bytes]]) -> None:
    """Raise the `ValueError` that loading would for rows that cannot be decoded."""
    for entity in entities:
        check_entity(*entity)
    for row in points:
        _decode_points(*row)


def _decode_points(bucket: int, series: bytes, stored: bytes) -> Points | None:
    """Return the points of a block; a row of several series is only checked. Raises `ValueError`."""
    if not rows.bucket_of(TIME_MIN) <= bucket <= rows.bucket_of(TIME_MAX):
        raise ValueError(f"points cannot be in bucket {bucket}")
    try:
        if series == rows.MULTI_SERIES:
            rows.check(stored)
            return None
        block = decode_block(stored)
    except (rows.CorruptPoints, msgspec.MsgspecError, IndexError) as error:
        raise ValueError(str(error)) from None
    if any([len(column.values) != len(block.times) for column in block.fields.values()]):
        raise ValueError("a column's length differs from the number of timestamps")
    return block


def _halves(command: Mutate) -> Iterator[Mutate]:
    """Split a command. The shard records its writes by position, so each is applied once however it is split."""
    assert command.part is not None, "no other command of the loader is divisible"
    middle = len(command.writes) // 2
    for half in (slice(middle), slice(middle, None)):
        part = replace(command.part, positions=command.part.positions[half])
        yield replace(command, writes=command.writes[half], part=part)


def _add_points(partition: _Partition, points: Sequence[tuple[int, bytes, bytes]]) -> None:
    for bucket, series, stored in points:
        if (block := _decode_points(bucket, series, stored)) is None:
            _add_row(partition, bucket, stored)
            continue
        for piece, size_bytes in _pieces(block, partition.bytes_max):
            partition.room(partition.owner(series), size_bytes, for_block=True).blocks.add(series, raw_points(piece))


def _add_row(partition: _Partition, bucket: int, row: bytes) -> None:
    owned: dict[str, set[bytes]] = {}
    for series in rows.series_of(row):
        owned.setdefault(partition.owner(series), set()).add(series)
    for shard_id, wanted in owned.items():
        share = rows.filter_row(row, frozenset(wanted))
        partition.room(shard_id, len(share)).rows.append((bucket, share))


def _pieces(points: Points, bytes_max: int) -> Iterator[tuple[Points, int]]:
    """Yield points in pieces that fit into a command, each with its approximate size."""
    count = len(points.times)
    texts = [column.values for column in points.fields.values() if column.values.dtype.kind == "O"]
    size_bytes = _WRITE_BYTES + _NUMBER_BYTES * count * (1 + len(points.fields) + 3 * len(texts))
    size_bytes += sum([len(text.encode()) for column in texts for text in column.tolist() if isinstance(text, str)])
    if size_bytes <= bytes_max or count <= 1:
        yield points, size_bytes
        return
    yield from _pieces(take_points(points, slice(count // 2)), bytes_max)
    yield from _pieces(take_points(points, slice(count // 2, count)), bytes_max)
