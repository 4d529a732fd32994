"""Points on their way to their shards: one command for each, however many series they are of."""

from __future__ import annotations

import asyncio
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from functools import partial
from typing import Any, Final, NamedTuple

import msgspec
import numpy as np
from numpy.typing import NDArray

from themis_server._generated.urn import UrnPrefix, uuid_to_bytes
from themis_server.clock import Clock
from themis_server.errors import ErrorCode, ThemisServerError, collection_not_found, outcome_unknown
from themis_server.gateway.commands import ABSENT, rules_lacking
from themis_server.gateway.context import RequestContext
from themis_server.gateway.facade import Gateway
from themis_server.gateway.features import Feature
from themis_server.gateway.provenance import Provenance
from themis_server.gateway.resolve import Action, CollectionHandle
from themis_server.metadata.catalog import Collection
from themis_server.observability.metrics import Counter
from themis_server.statemachine.command import Mutate, PointRow, Status, Write, WriteOp
from themis_server.timeseries.columns import by_kind, kind_of
from themis_server.timeseries.points import Series
from themis_server.timeseries.retention import drop_expired, retained_from
from themis_server.timeseries.rows import RawPoints, RowBuilder, Samples
from themis_server.timeseries.tags import InvalidTags, identify_series
from themis_server.timeseries.times import TIME_MAX, iso_text

MODEL: Final = "timeseries"
_KNOWN_MAX: Final = 100_000
_SHARES_BYTES_MAX: Final = 16 << 20
_SHARE_BYTES: Final = 200
"""About what it takes to remember where a sample goes, beside its tags."""
_SLICE: Final = 500
"""After so many series others get their turn."""
_NUMBER_BYTES: Final = 8
_tags: Final = msgspec.json.Decoder(dict[str, str]).decode


class GivenSeries(NamedTuple):
    """Points of a series as they came."""

    tags: Mapping[str, Any]
    points: RawPoints


class GivenSamples(NamedTuple):
    """Points of series that have one each, and the same fields; the tags of each are JSON, as they came."""

    tags: Sequence[bytes]
    samples: Samples


class BeyondRetention(ThemisServerError):
    """Some points were not written, as the retention of their collection would remove them at once; the others were."""

    __slots__ = ("dropped", "written")

    def __init__(self, detail: str, *, dropped: int, written: int) -> None:
        super().__init__(ErrorCode.UNREADABLE_POINTS, detail)
        self.dropped = dropped
        self.written = written


class _Known:
    """A series that this node has written to: where it is, and whether its entity is there."""

    __slots__ = ("document", "epoch", "is_there", "name", "shard_id", "uuid", "uuid_text")

    def __init__(self, tags: Mapping[str, Any]) -> None:
        self.uuid_text, self.name, self.document = identify_series(tags)
        self.uuid = uuid_to_bytes(self.uuid_text)
        self.epoch = -1
        self.shard_id = ""
        self.is_there = False


class _Going(NamedTuple):
    """What goes to a shard in one command."""

    series: Mapping[bytes, _Known]
    rows: Callable[[], list[tuple[int, bytes]]]


class _Part:
    """The same while it is gathered."""

    __slots__ = ("gathered", "series", "size_bytes", "wave")

    def __init__(self, wave: int) -> None:
        self.wave = wave
        self.gathered = RowBuilder()
        self.series: dict[bytes, _Known] = {}
        self.size_bytes = 0


class _Share(NamedTuple):
    """The samples of a request that go to one shard."""

    series: dict[bytes, _Known]
    owners: NDArray[np.uint32]
    """Which of these series each is of."""
    places: NDArray[np.intp]
    """Where in the request each is."""


class Appending:
    """Appends points. Belongs to the event loop."""

    def __init__(self, gateway: Gateway, clock: Clock, expired: Counter) -> None:
        self._clock = clock
        self._expired = expired
        self._me = gateway.routing.me
        self._resolver = gateway.resolver
        self._router = gateway.router
        self._writes = gateway.writes
        self._part_bytes_max = gateway.writes.commands.limits.command_bytes_max
        self._known: dict[tuple[int, tuple[tuple[str, Any], ...]], _Known] = {}
        self._known_texts: dict[tuple[int, bytes], _Known] = {}
        """The same series by the texts of their tags: agents send the same ones again and again."""
        self._shares: dict[tuple[int, int, bytes], dict[str, _Share]] = {}
        """And in the same order: how whole requests are shared out, by collection, epoch and all their tags."""
        self._shares_bytes = 0

    async def append(self, context: RequestContext, namespace: str, collection: str, series: Iterable[Series]) -> int:
        """Append points that were parsed; return how many they were, and raise as `append_given`."""
        return (await self.append_given(context, namespace, collection, [_given(one) for one in series]))[0]

    async def append_given(
        self, context: RequestContext, namespace: str, collection: str, series: Sequence[GivenSeries] | GivenSamples
    ) -> tuple[int, Provenance]:
        """Append points to a collection of model timeseries, which is made if it may be; return how many they were.

        Repeating it changes nothing. Of the same series and time the last value of each field counts.

        Raises:
            BeyondRetention: all were written but those that are too old.
            ThemisServerError: nothing, or not all of it, was written.
            msgspec.DecodeError: these are no tags, and nothing was written.
        """
        self._router.require(Feature.POINTS)
        prefix = UrnPrefix(MODEL, namespace, collection).text
        handle = await self._resolver.resolve(context, prefix, Action.CREATE_OR_WRITE)
        days = handle.collection.record.options.points_retention_days
        earliest = retained_from(days, self._clock.unix_ms())
        oldest = _oldest(series) if days else earliest
        if oldest >= earliest:
            return _count(series), await self._append(handle, series)
        kept = [GivenSeries(tags, drop_expired(points, earliest)) for tags, points in _one_by_one(series)]
        await self._append(handle, kept)
        written, dropped = _count(kept), _count(series) - _count(kept)
        self._expired.inc(dropped)
        # Telegraf recognises the first words, and does not send such points again.
        raise BeyondRetention(
            f"points beyond retention policy were not written, the others were: {collection!r} keeps {days} days, from "
            f"{iso_text(earliest)} on, and the oldest point is of {iso_text(oldest)}; check the unit of the times, "
            "or raise points_retention_days",
            dropped=dropped,
            written=written,
        )

    async def _append(self, handle: CollectionHandle, series: Sequence[GivenSeries] | GivenSamples) -> Provenance:
        sources = Provenance(self._me)

        async def attempt(handle: CollectionHandle, table_epoch: int) -> tuple[None, ThemisServerError | None]:
            collection = handle.collection
            if isinstance(series, GivenSamples):
                waves = [self._placed_samples(collection, series)]
            else:
                waves = await self._placed(collection, series)
            rejections = [await self._write(collection, wave, table_epoch, sources) for wave in waves]
            return None, next(filter(None, rejections), None)

        _, rejection = await self._writes.retry(handle, attempt)
        if rejection is None:
            return sources
        raise _incomplete() if rejection.code == ErrorCode.STALE_EPOCH else rejection

    async def _placed(self, collection: Collection, series: Sequence[GivenSeries]) -> list[dict[str, _Going]]:
        """Return what goes to each shard, in waves: what is too much for one command goes in several, in order."""
        waves: list[dict[str, _Part]] = [{}]
        last: dict[str, _Part] = {}
        known_series, number_of, epoch = self._known, collection.id, self._router.table_epoch
        for number, (tags, points) in enumerate(series):
            if number % _SLICE == _SLICE - 1:
                await asyncio.sleep(0)
            if not points.times:
                continue
            known = known_series.get((number_of, tuple(tags.items())))
            if known is None or known.epoch != epoch:
                known = self._find(collection, tags, number, epoch)
            size = _NUMBER_BYTES * len(points.times) * (len(points.fields) + 1)
            for some in (points,) if size < self._part_bytes_max else _cut(points, self._part_bytes_max):
                part = last.get(known.shard_id)
                if part is None or part.size_bytes + size > self._part_bytes_max:
                    wave = 0 if part is None else part.wave + 1
                    if wave == len(waves):
                        waves.append({})
                    part = last[known.shard_id] = waves[wave][known.shard_id] = _Part(wave)
                part.size_bytes += size
                part.series[known.uuid] = known
                part.gathered.add(known.uuid, some)
        return [{shard: _Going(part.series, part.gathered.rows) for shard, part in wave.items()} for wave in waves]

    def _placed_samples(self, collection: Collection, series: GivenSamples) -> dict[str, _Going]:
        """Return what goes to each shard: they are too few for several commands."""
        key = collection.id, self._router.table_epoch, b"".join(series.tags)
        shares = self._shares.get(key)
        if shares is None:
            if self._shares_bytes >= _SHARES_BYTES_MAX:
                self._shares, self._shares_bytes = {}, 0
            shares = self._shares[key] = self._shared(collection, series.tags)
            self._shares_bytes += len(key[2]) + _SHARE_BYTES * len(series.tags)
        return {
            shard_id: _Going(known, partial(series.samples.rows, known, owners, places))
            for shard_id, (known, owners, places) in shares.items()
        }

    def _shared(self, collection: Collection, tags: Sequence[bytes]) -> dict[str, _Share]:
        known_texts, number_of, epoch = self._known_texts, collection.id, self._router.table_epoch
        placed: dict[str, tuple[list[_Known], list[int]]] = {}
        for number, text in enumerate(tags):
            known = known_texts.get((number_of, text))
            if known is None or known.epoch != epoch:
                if len(known_texts) >= _KNOWN_MAX:
                    known_texts.clear()
                known = known_texts[number_of, text] = self._find(collection, _tags(text), number, epoch)
            here = placed.get(known.shard_id)
            if here is None:
                here = placed[known.shard_id] = ([], [])
            here[0].append(known)
            here[1].append(number)
        shares = {}
        for shard_id, (found, places) in placed.items():
            series = {known.uuid: known for known in found}
            numbers = {uuid: number for number, uuid in enumerate(series)}
            shares[shard_id] = _Share(
                series, np.array([numbers[known.uuid] for known in found], np.uint32), np.array(places)
            )
        return shares

    def _find(self, collection: Collection, tags: Mapping[str, Any], number: int, epoch: int) -> _Known:
        key = collection.id, tuple(tags.items())
        try:
            known = self._known.get(key)
            if known is None:
                if len(self._known) >= _KNOWN_MAX:
                    self._known.clear()
                known = self._known[key] = _Known(tags)
        except (InvalidTags, TypeError) as error:
            detail = str(error) if isinstance(error, InvalidTags) else "a tag is no text"
            raise ThemisServerError(ErrorCode.INVALID_BODY, detail, pointer=f"/series/{number}/tags") from None
        known.shard_id, known.epoch = self._router.shard_of(known.uuid_text), epoch
        return known

    async def _write(
        self, collection: Collection, wave: Mapping[str, _Going], table_epoch: int, sources: Provenance
    ) -> ThemisServerError | None:
        """Write to shards concurrently; return why to retry, if at all. Appending is idempotent."""
        commands = [(shard_id, _command(collection, part, table_epoch)) for shard_id, part in wave.items()]
        rejection: ThemisServerError | None = None
        failure: ThemisServerError | None = None
        for shard_id, result in zip(wave, await self._writes.propose(commands), strict=True):
            if isinstance(result, ThemisServerError):
                if result.code == ErrorCode.STALE_EPOCH:
                    rejection = rejection or result
                else:
                    failure = failure or result
                continue
            mutated, node_id = result
            status, version = mutated.outcomes[-1]
            for known in wave[shard_id].series.values():
                known.is_there = status == Status.APPENDED
            sources.add_write(node_id, shard_id, version or mutated.version)
            if status == Status.RULES_TOO_OLD:
                failure = failure or rules_lacking()
            elif status == Status.COLLECTION_DROPPED:
                rejection = collection_not_found(collection.namespace, collection.name)
            elif status != Status.APPENDED:  # the series was deleted; the next attempt creates it again
                rejection = rejection or _incomplete()
        if failure is not None:
            raise failure
        return rejection


def _incomplete() -> ThemisServerError:
    return outcome_unknown("some points were not written because their series were deleted or moved; send them again")


def _count(series: Sequence[GivenSeries] | GivenSamples) -> int:
    if isinstance(series, GivenSamples):
        return len(series.tags)
    return sum([len(one.points.times) for one in series])


def _oldest(series: Sequence[GivenSeries] | GivenSamples) -> int:
    if isinstance(series, GivenSamples):
        return int(series.samples.times.min())
    return min([min(one.points.times, default=TIME_MAX) for one in series], default=TIME_MAX)


def _one_by_one(series: Sequence[GivenSeries] | GivenSamples) -> Sequence[GivenSeries]:
    if not isinstance(series, GivenSamples):
        return series
    times, fields, values = series.samples
    rows = zip(series.tags, times.tolist(), *[column.tolist() for column in values], strict=True)
    return [
        GivenSeries(_tags(tags), RawPoints([time], fields, [[value] for value in row])) for tags, time, *row in rows
    ]


def _command(collection: Collection, part: _Going, table_epoch: int) -> Mutate:
    shown = collection.record.options.change_feed
    made = [
        Write(WriteOp.PUT, collection.id, known.uuid, known.document, ABSENT, shown, known.name)
        for known in part.series.values()
        if not known.is_there
    ]
    try:
        rows = tuple([PointRow(collection.id, bucket, row) for bucket, row in part.rows()])
    except OverflowError:
        raise ThemisServerError(
            ErrorCode.INTEGER_OUT_OF_RANGE, "a value is an integer that does not fit 64 bits with a sign"
        ) from None
    return Mutate(tuple(made), 0, table_epoch=table_epoch, points=rows)


def _cut(points: RawPoints, bytes_max: int) -> Iterator[RawPoints]:
    """Yield points in pieces that fit into a command."""
    step = max(bytes_max // (2 * _NUMBER_BYTES * (len(points.fields) + 1)), 1)
    for start in range(0, len(points.times), step):
        end = start + step
        values = [column[start:end] for column in points.values]
        present = {at: has[start:end] for at, has in points.present.items()}
        yield RawPoints(points.times[start:end], points.fields, values, present)


def _given(series: Series) -> GivenSeries:
    points = series.points
    columns = [(name, part) for name, column in points.fields.items() for part in by_kind(column)]
    fields = tuple([(name, kind_of(column.values)) for name, column in columns])
    values = [column.values.tolist() for _, column in columns]
    present = {at: column.present.tolist() for at, (_, column) in enumerate(columns) if column.present is not None}
    return GivenSeries(series.tags, RawPoints(points.times.tolist(), fields, values, present))
