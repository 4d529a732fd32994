"""Appends points: one command per shard, however many series a request has."""

from __future__ import annotations

import asyncio
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from functools import partial
from typing import Any, Final, NamedTuple

import msgspec
import numpy as np
from numpy.typing import NDArray
from prometheus_client import Counter

from themis_server._generated.urn import UrnPrefix, uuid_to_bytes
from themis_server.clock import Clock
from themis_server.errors import ErrorCode, ThemisServerError, collection_not_found, forbidden, outcome_unknown
from themis_server.gateway.documents.commands import ABSENT, rules_too_old
from themis_server.gateway.documents.write_guard import guard_of
from themis_server.gateway.facade import Gateway
from themis_server.gateway.request.bindings import batch_bindings
from themis_server.gateway.request.context import RequestContext
from themis_server.gateway.request.provenance import Provenance
from themis_server.gateway.resolution.resolver import Action, CollectionHandle
from themis_server.gateway.series.overwrites import require_new
from themis_server.gateway.series.reader import PointReader
from themis_server.metadata.catalog.catalog import Collection
from themis_server.statemachine.commands.command import Mutate, PointRow, Status, Write, WriteOp
from themis_server.storage.placement import placement_text
from themis_server.timeseries.columns import by_kind, kind_of
from themis_server.timeseries.points import Points, Series
from themis_server.timeseries.retention import drop_expired, retained_from
from themis_server.timeseries.rows import SERIES_MODEL, RawPoints, RowBuilder, Samples
from themis_server.timeseries.tags import InvalidTags, identify_series
from themis_server.timeseries.times import TIME_MAX, iso_text

_CACHED_MAX: Final = 100_000
_SHARES_BYTES_MAX: Final = 16 << 20
_SHARE_BYTES: Final = 200
"""The approximate size of a cached sample route, without its tags."""
_SLICE: Final = 500
"""Series between yields to the event loop."""
_INLINE_COLUMNS_MAX: Final = 2000
_NUMBER_BYTES: Final = 8
_tags: Final = msgspec.json.Decoder(dict[str, str]).decode


class SeriesInput(NamedTuple):
    """The points of one series, as received."""

    tags: Mapping[str, Any]
    points: RawPoints


class SamplesInput(NamedTuple):
    """One point for each of many series with the same fields; the tags are raw JSON."""

    tags: Sequence[bytes]
    samples: Samples


class BeyondRetention(ThemisServerError):
    """Points older than the retention period were not written; the others were."""

    __slots__ = ("dropped", "written")

    def __init__(self, detail: str, *, dropped: int, written: int) -> None:
        super().__init__(ErrorCode.UNREADABLE_POINTS, detail)
        self.dropped = dropped
        self.written = written


class _CachedSeries:
    """A cached series: its shard, and whether its entity is known to exist."""

    __slots__ = ("document", "epoch", "exists", "name", "shard_id", "uuid", "uuid_text")

    def __init__(self, tags: Mapping[str, Any]) -> None:
        self.uuid_text, self.name, self.document = identify_series(tags)
        self.uuid = uuid_to_bytes(self.uuid_text)
        self.epoch = -1
        self.shard_id = ""
        self.exists = False


class _Payload(NamedTuple):
    """The contents of one command."""

    series: Mapping[bytes, _CachedSeries]
    rows: Callable[[], list[tuple[int, bytes]]]
    column_count: int


class _PayloadBuilder:
    """A command's contents while they are collected."""

    __slots__ = ("gathered", "series", "size_bytes", "wave")

    def __init__(self, wave: int) -> None:
        self.wave = wave
        self.gathered = RowBuilder()
        self.series: dict[bytes, _CachedSeries] = {}
        self.size_bytes = 0


class _ShardSamples(NamedTuple):
    """The samples of a request that go to one shard."""

    series: dict[bytes, _CachedSeries]
    owners: NDArray[np.uint32]
    """The index into `series` of each sample."""
    places: NDArray[np.intp]
    """The position of each sample in the request."""


class PointWriter:
    """Appends points. Runs on the event loop."""

    def __init__(self, gateway: Gateway, clock: Clock, expired: Counter) -> None:
        self._clock = clock
        self._expired = expired
        self._me = gateway.routing.me
        self._resolver = gateway.resolver
        self._reader = PointReader(gateway, gateway.transaction_service.shards)
        self._router = gateway.router
        self._writes = gateway.writes
        self._part_bytes_max = gateway.writes.commands.limits.command_bytes_max
        self._known: dict[tuple[int, tuple[tuple[str, Any], ...]], _CachedSeries] = {}
        self._known_texts: dict[tuple[int, bytes], _CachedSeries] = {}
        """The same series by their raw tags, which agents repeat in every request."""
        self._shares: dict[tuple[int, int, bytes], dict[str, _ShardSamples]] = {}
        """The partitioning of whole requests, by collection, epoch and all their tags: agents also repeat the order."""
        self._shares_bytes = 0

    def retained_from(self, collection: Collection) -> int:
        """Return the earliest time of a point that a collection still takes, in nanoseconds."""
        return retained_from(collection.record.options.points_retention_days, self._clock.unix_ms())

    async def append(self, context: RequestContext, namespace: str, collection: str, series: Iterable[Series]) -> int:
        """Append parsed points and return their number; raises as `append_input`."""
        inputs = [SeriesInput(item.tags, raw_points(item.points)) for item in series]
        return (await self.append_input(context, namespace, collection, inputs))[0]

    async def append_input(
        self, context: RequestContext, namespace: str, collection: str, series: Sequence[SeriesInput] | SamplesInput
    ) -> tuple[int, Provenance]:
        """Append points to a time series collection, creating it if allowed; return their number.

        It is idempotent: for the same series and time, the last value of each field wins, if the caller may update.

        Raises:
            BeyondRetention: all points were written except those that are too old.
            ThemisServerError: none or only some were written.
            msgspec.DecodeError: the tags are invalid, and nothing was written.
        """
        prefix = UrnPrefix(SERIES_MODEL, namespace, collection).text
        context = msgspec.structs.replace(context, bindings=context.bindings or batch_bindings())
        handle = await self._resolver.resolve(context, prefix, Action.CREATE_OR_WRITE, enforces=True)
        # The resolver has refused any policy with more than privileges.
        if handle.restriction is not None:
            if "insert" not in (held := guard_of(handle.restriction).privileges):
                raise forbidden(f"no role of the caller may insert into {collection!r}; ask an admin for a grant")
            if "update" not in held:
                await self._require_new(handle, _one_by_one(series))
        days = handle.collection.record.options.points_retention_days
        earliest = self.retained_from(handle.collection)
        oldest = _oldest(series) if days else earliest
        if oldest >= earliest:
            return _count(series), await self._append(handle, series)
        retained_series = [SeriesInput(tags, drop_expired(points, earliest)) for tags, points in _one_by_one(series)]
        await self._append(handle, retained_series)
        written, dropped = _count(retained_series), _count(series) - _count(retained_series)
        self._expired.inc(dropped)
        # Telegraf recognises the first words, and does not send such points again.
        raise BeyondRetention(
            f"points beyond retention policy were not written, the others were: {collection!r} keeps {days} days, from "
            f"{iso_text(earliest)} on, and the oldest point is of {iso_text(oldest)}; check the unit of the times, "
            "or raise points_retention_days",
            dropped=dropped,
            written=written,
        )

    async def _require_new(self, handle: CollectionHandle, series: Sequence[SeriesInput]) -> None:
        sent = []
        for number, (tags, points) in enumerate(series):
            if number % _SLICE == _SLICE - 1:
                await asyncio.sleep(0)
            if points.times:
                sent.append((self._find(handle.collection, tags, number, self._router.table_epoch).uuid, tags, points))
        await require_new(self._reader, handle, sent)

    async def _append(self, handle: CollectionHandle, series: Sequence[SeriesInput] | SamplesInput) -> Provenance:
        provenance = Provenance(self._me)

        async def attempt(handle: CollectionHandle, table_epoch: int) -> tuple[None, ThemisServerError | None]:
            collection = handle.collection
            if isinstance(series, SamplesInput):
                waves = [self._partition_samples(collection, series)]
            else:
                waves = await self._partition(collection, series)
            rejections = [await self._write(handle, wave, table_epoch, provenance) for wave in waves]
            return None, next(filter(None, rejections), None)

        _, rejection = await self._writes.retrier.run(handle, attempt)
        if rejection is None:
            return provenance
        raise _incomplete() if rejection.code == ErrorCode.STALE_EPOCH else rejection

    async def _partition(self, collection: Collection, series: Sequence[SeriesInput]) -> list[dict[str, _Payload]]:
        """Partition points by shard, in waves: what is too large for one command goes in several, in order."""
        waves: list[dict[str, _PayloadBuilder]] = [{}]
        last: dict[str, _PayloadBuilder] = {}
        known_series, number_of, epoch = self._known, collection.id, self._router.table_epoch
        for number, (tags, points) in enumerate(series):
            if number % _SLICE == _SLICE - 1:
                await asyncio.sleep(0)
            if not points.times:
                continue
            cached = known_series.get((number_of, tuple(tags.items())))
            if cached is None or cached.epoch != epoch:
                cached = self._find(collection, tags, number, epoch)
            size = _NUMBER_BYTES * len(points.times) * (len(points.fields) + 1)
            for piece in (points,) if size < self._part_bytes_max else _split(points, self._part_bytes_max):
                part = last.get(cached.shard_id)
                if part is None or part.size_bytes + size > self._part_bytes_max:
                    wave = 0 if part is None else part.wave + 1
                    if wave == len(waves):
                        waves.append({})
                    part = last[cached.shard_id] = waves[wave][cached.shard_id] = _PayloadBuilder(wave)
                part.size_bytes += size
                part.series[cached.uuid] = cached
                part.gathered.add(cached.uuid, piece)
        return [
            {
                shard: _Payload(part.series, part.gathered.rows, part.gathered.column_count())
                for shard, part in wave.items()
            }
            for wave in waves
        ]

    def _partition_samples(self, collection: Collection, series: SamplesInput) -> dict[str, _Payload]:
        """Partition samples by shard; they always fit into one command each."""
        key = collection.id, self._router.table_epoch, b"".join(series.tags)
        shares = self._shares.get(key)
        if shares is None:
            if self._shares_bytes >= _SHARES_BYTES_MAX:
                self._shares, self._shares_bytes = {}, 0
            shares = self._shares[key] = self._route_samples(collection, series.tags)
            self._shares_bytes += len(key[2]) + _SHARE_BYTES * len(series.tags)
        column_count = series.samples.column_count()
        return {
            shard_id: _Payload(cached, partial(series.samples.rows, cached, owners, places), column_count)
            for shard_id, (cached, owners, places) in shares.items()
        }

    def _route_samples(self, collection: Collection, tags: Sequence[bytes]) -> dict[str, _ShardSamples]:
        known_texts, number_of, epoch = self._known_texts, collection.id, self._router.table_epoch
        placed: dict[str, tuple[list[_CachedSeries], list[int]]] = {}
        for number, text in enumerate(tags):
            cached = known_texts.get((number_of, text))
            if cached is None or cached.epoch != epoch:
                if len(known_texts) >= _CACHED_MAX:
                    known_texts.clear()
                cached = known_texts[number_of, text] = self._find(collection, _tags(text), number, epoch)
            here = placed.get(cached.shard_id)
            if here is None:
                here = placed[cached.shard_id] = ([], [])
            here[0].append(cached)
            here[1].append(number)
        shares = {}
        for shard_id, (found, places) in placed.items():
            series = {cached.uuid: cached for cached in found}
            numbers = {uuid: number for number, uuid in enumerate(series)}
            shares[shard_id] = _ShardSamples(
                series, np.array([numbers[cached.uuid] for cached in found], np.uint32), np.array(places)
            )
        return shares

    def _find(self, collection: Collection, tags: Mapping[str, Any], number: int, epoch: int) -> _CachedSeries:
        key = collection.id, tuple(tags.items())
        try:
            cached = self._known.get(key)
            if cached is None:
                if len(self._known) >= _CACHED_MAX:
                    self._known.clear()
                cached = self._known[key] = _CachedSeries(tags)
        except (InvalidTags, TypeError) as error:
            detail = str(error) if isinstance(error, InvalidTags) else "a tag value is not a string"
            raise ThemisServerError(ErrorCode.INVALID_BODY, detail, pointer=f"/series/{number}/tags") from None
        cached.shard_id, cached.epoch = self._router.shard_of(placement_text(collection.id, cached.uuid_text)), epoch
        return cached

    async def _write(
        self, handle: CollectionHandle, wave: Mapping[str, _Payload], table_epoch: int, provenance: Provenance
    ) -> ThemisServerError | None:
        """Write to shards concurrently; return why to retry, if at all. Appending is idempotent."""

        collection = handle.collection

        def encode() -> list[tuple[str, Mutate]]:
            return [(shard_id, _command(handle, part, table_epoch)) for shard_id, part in wave.items()]

        is_large = sum([part.column_count for part in wave.values()]) > _INLINE_COLUMNS_MAX
        commands = await asyncio.to_thread(encode) if is_large else encode()
        rejection: ThemisServerError | None = None
        failure: ThemisServerError | None = None
        for shard_id, result in zip(wave, await self._writes.propose(commands), strict=True):
            if isinstance(result, ThemisServerError):
                if result.code in (ErrorCode.STALE_EPOCH, ErrorCode.SCHEMA_CHANGED):  # a move, or a write fence
                    rejection = rejection or result
                else:
                    failure = failure or result
                continue
            mutated, node_id = result
            status, version = mutated.outcomes[-1]
            for cached in wave[shard_id].series.values():
                cached.exists = status == Status.APPENDED
            provenance.add_write(node_id, shard_id, version or mutated.version)
            if status == Status.APPENDED:
                handle.bind()
            elif status == Status.RULES_TOO_OLD:
                failure = failure or rules_too_old()
            elif status == Status.COLLECTION_DROPPED:
                rejection = collection_not_found(collection.namespace, collection.name)
            else:  # the series was deleted; the next attempt creates it again
                rejection = rejection or _incomplete()
        if failure is not None:
            raise failure
        return rejection


def _incomplete() -> ThemisServerError:
    return outcome_unknown("some points were not written because their series were deleted or moved; send them again")


def _count(series: Sequence[SeriesInput] | SamplesInput) -> int:
    if isinstance(series, SamplesInput):
        return len(series.tags)
    return sum([len(item.points.times) for item in series])


def _oldest(series: Sequence[SeriesInput] | SamplesInput) -> int:
    if isinstance(series, SamplesInput):
        return int(series.samples.times.min())
    return min([min(item.points.times, default=TIME_MAX) for item in series], default=TIME_MAX)


def _one_by_one(series: Sequence[SeriesInput] | SamplesInput) -> Sequence[SeriesInput]:
    if not isinstance(series, SamplesInput):
        return series
    times, fields, values = series.samples
    rows = zip(series.tags, times.tolist(), *[column.tolist() for column in values], strict=True)
    return [
        SeriesInput(_tags(tags), RawPoints([time], fields, [[value] for value in row])) for tags, time, *row in rows
    ]


def _command(handle: CollectionHandle, part: _Payload, table_epoch: int) -> Mutate:
    collection = handle.collection
    change_feed = collection.record.options.change_feed
    creations = [
        Write(WriteOp.PUT, collection.id, cached.uuid, cached.document, ABSENT, change_feed, cached.name)
        for cached in part.series.values()
        if not cached.exists
    ]
    try:
        rows = tuple([PointRow(collection.id, bucket, row) for bucket, row in part.rows()])
    except OverflowError:
        raise ThemisServerError(
            ErrorCode.INTEGER_OUT_OF_RANGE, "an integer value is outside the signed 64-bit range"
        ) from None
    return Mutate(tuple(creations), 0, table_epoch=table_epoch, points=rows, catalog_revision=handle.catalog_revision)


def _split(points: RawPoints, bytes_max: int) -> Iterator[RawPoints]:
    """Yield points in pieces that fit into a command."""
    step = max(bytes_max // (2 * _NUMBER_BYTES * (len(points.fields) + 1)), 1)
    for start in range(0, len(points.times), step):
        end = start + step
        values = [column[start:end] for column in points.values]
        present = {at: has[start:end] for at, has in points.present.items()}
        yield RawPoints(points.times[start:end], points.fields, values, present)


def raw_points(points: Points) -> RawPoints:
    """Return points as lists, in which they are written."""
    columns = [(name, part) for name, column in points.fields.items() for part in by_kind(column)]
    fields = tuple([(name, kind_of(column.values)) for name, column in columns])
    values = [column.values.tolist() for _, column in columns]
    present = {at: column.present.tolist() for at, (_, column) in enumerate(columns) if column.present is not None}
    return RawPoints(points.times.tolist(), fields, values, present)
