"""Time series endpoints: append, query and downsample points."""

from __future__ import annotations

import asyncio
from collections.abc import Mapping, Sequence
from functools import partial
from typing import Any, Final

import msgspec

from themis_server.api.calls.call import Call
from themis_server.api.calls.consistency import multi_shard_headers
from themis_server.api.calls.routes import Handler
from themis_server.api.messages.codec import check_count, decode_body
from themis_server.api.messages.response import Response
from themis_server.api.parsers.points import AppendBody, DownsampleBody, QueryBody, SeriesBody
from themis_server.clock import Clock
from themis_server.errors import ErrorCode, ThemisServerError, too_many_items
from themis_server.gateway.facade import Gateway
from themis_server.gateway.series.downsampling import Downsampler
from themis_server.gateway.series.executor import AGGREGATES_MAX, FIELDS_MAX, SeriesExecutor, SeriesRequest
from themis_server.gateway.series.workload import Workload
from themis_server.gateway.series.writer import PointWriter, SamplesInput, SeriesInput
from themis_server.storage.exact_json import parse_float
from themis_server.timeseries.json_input import InvalidValues, parse_points, parse_samples, with_infinities
from themis_server.timeseries.json_output import as_json
from themis_server.timeseries.tags import TAGS_MAX
from themis_server.timeseries.times import TIME_MAX, TIME_MIN, InvalidTime, Unit, parse_query_time, with_fractions
from themis_server.worker.processes.offload import OffloadLimitError, offload

_POINTS_MAX: Final = 100_000
_INLINE_POINTS_MAX: Final = 20_000
_INLINE_BYTES_MAX: Final = 1 << 20
_INLINE_MEMBERS_MAX: Final = 300_000
"""A body with more arrays, objects and members is checked in a helper process before the event loop decodes it."""
_INLINE_FIELDS_MAX: Final = 1000
_SLICE: Final = 500
"""Yield to the event loop after this many series."""
_SLICE_OF_SAMPLES: Final = 2000
"""The equivalent for series with one point each."""

_append: Final = msgspec.json.Decoder(AppendBody[msgspec.Raw])
_append_series: Final = msgspec.json.Decoder(AppendBody[list[SeriesBody[msgspec.Raw]]], float_hook=parse_float)
_append_typed: Final = msgspec.json.Decoder(AppendBody[list[SeriesBody[dict[str, str]]]])
_tags: Final = msgspec.json.Decoder(dict[str, str] | None).decode
_NO_TAGS: Final = msgspec.Raw(b"{}")
_query: Final = msgspec.json.Decoder(QueryBody, float_hook=parse_float)
_downsample: Final = msgspec.json.Decoder(DownsampleBody, float_hook=parse_float)


class TimeSeriesHandlers:
    """Serves points."""

    def __init__(
        self,
        gateway: Gateway,
        appending: PointWriter,
        asking: SeriesExecutor,
        downsampling: Downsampler,
        clock: Clock,
        *,
        strict_json: bool,
    ) -> None:
        self._context = gateway.context
        self._appending = appending
        self._asking = asking
        self._downsampling = downsampling
        self._clock = clock
        self._strict_json = strict_json

    def handlers(self) -> Mapping[str, Handler]:
        """Return operationId -> handler."""
        return {"appendPoints": self.append, "queryPoints": self.query, "downsamplePoints": self.downsample}

    async def append(self, call: Call) -> Response:
        """Append points."""
        call.query()
        raw = await call.body()
        body = decode_body(_append, raw, strict=self._strict_json)
        call.use(body.namespace)
        samples = parse_samples(bytes(body.series), body.unit, _SLICE_OF_SAMPLES)
        try:
            found = await self._read_all(call, raw) if samples is None else SamplesInput(*samples)
            appended, sources = await self._appending.append_input(
                self._context(principal=call.principal), body.namespace, body.collection, found
            )
        except msgspec.DecodeError:
            decode_body(_append_typed, raw, strict=False)  # raises with the location of the invalid tags
            raise
        return Response(200, b'{"points":%d}' % appended, multi_shard_headers(sources, read=False))

    @staticmethod
    async def _read_all(call: Call, raw: bytes) -> Sequence[SeriesInput]:
        if len(raw) > _INLINE_BYTES_MAX and sum(map(raw.count, b"[{:")) > _INLINE_MEMBERS_MAX:
            try:
                with call.reserve_body(raw):
                    await offload(f"user {call.principal.user}", partial(_check_limits, raw))
            except OffloadLimitError as error:
                raise _invalid_body(f"parsing the body takes more than {error}; send fewer series", "/series") from None
        body = _decode_series(raw)
        found: list[SeriesInput] = []
        for number, item in enumerate(body.series):
            if number % _SLICE == _SLICE - 1:
                await asyncio.sleep(0)
            if len(item.values) > _INLINE_FIELDS_MAX or len(item.time) > _INLINE_POINTS_MAX:
                found.append(await asyncio.to_thread(_parse_series, item, number, body.unit))
            else:
                found.append(_parse_series(item, number, body.unit))
        return found

    async def query(self, call: Call) -> Response:
        """Return points, or aggregates of them."""
        call.query()
        body = decode_body(_query, await call.body(), strict=self._strict_json)
        query = SeriesRequest(
            namespace=body.namespace,
            collection=body.collection,
            tags={name: (wanted,) if isinstance(wanted, str) else wanted for name, wanted in body.tags.items()},
            start=self._time(body.start, "from", body.unit, TIME_MIN),
            end=self._time(body.end, "to", body.unit, TIME_MAX),
            fields=_optional_list(body.fields, "/fields", FIELDS_MAX),
            every=None if body.every is msgspec.UNSET else body.every,
            aggregates=_optional_list(body.aggregates, "/aggregates", AGGREGATES_MAX),
            fill=body.fill,
            by=None if body.by is msgspec.UNSET else tuple(body.by),
            zone=body.zone,
        )
        with call.as_query(body.namespace):
            found, sources = await call.cancel_on_disconnect(
                self._asking.run(self._context(principal=call.principal), query)
            )
        workload = Workload()
        workload.add_result(found)
        return Response(200, await workload.run(as_json, found, body.unit), multi_shard_headers(sources))

    async def downsample(self, call: Call) -> Response:
        """Store aggregates of points in another collection."""
        call.query()
        body = decode_body(_downsample, await call.body(), strict=self._strict_json)
        query = SeriesRequest(
            namespace=body.namespace,
            collection=body.collection,
            tags={},
            start=self._time(body.start, "from", "ms", TIME_MIN),
            end=self._time(body.end, "to", "ms", TIME_MAX),
            every=body.every,
            aggregates=body.aggregates,
            by=None if body.by is msgspec.UNSET else body.by,
            zone=body.zone,
        )
        with call.as_query(body.namespace):
            written = await self._downsampling.run(self._context(principal=call.principal), query, body.into)
        return Response(200, b'{"points":%d}' % written)

    def _time(self, value: Any, name: str, unit: Unit, default: int) -> int:
        if value is msgspec.UNSET:
            return default
        try:
            return parse_query_time(value, unit, self._clock.unix_ms())
        except InvalidTime as error:
            raise _invalid_body(str(error), f"/{name}") from None


def _decode_series(raw: bytes) -> AppendBody[list[SeriesBody[msgspec.Raw]]]:
    body = decode_body(_append_series, raw, strict=False)
    check_count(body.series, "/series", _POINTS_MAX)
    if (points := sum([len(item.time) for item in body.series])) > _POINTS_MAX:
        raise too_many_items(points, _POINTS_MAX)
    return body


def _check_limits(raw: bytes) -> None:
    """Raise the error of a body that has too many series, points, values or tags."""
    body = _decode_series(raw)
    for number, item in enumerate(body.series):
        if len(tags := _parse_series(item, number, body.unit).tags) > TAGS_MAX:
            raise _invalid_body(f"a series has at most {TAGS_MAX} tags, not {len(tags)}", f"/series/{number}/tags")


def _parse_series(item: SeriesBody[msgspec.Raw], number: int, unit: Unit) -> SeriesInput:
    """Convert one series of a request for the gateway; raises invalid_body with the location."""
    try:
        columns = with_infinities(item.values, item.infinite_fields) if item.infinite_fields else item.values
        times = item.time
        if item.time_fraction is not None:
            times, unit = with_fractions(times, item.time_fraction, unit), "ns"
        return SeriesInput(_tags(_or(item.tags, _NO_TAGS)) or {}, parse_points(times, unit, columns))
    except InvalidTime as error:
        raise _invalid_body(str(error), f"/series/{number}/time/{error.index}") from None
    except InvalidValues as error:
        raise _invalid_body(str(error), f"/series/{number}/values/{_escape_pointer(error.field)}") from None


def _or(tags: msgspec.Raw | msgspec.UnsetType, default: msgspec.Raw) -> msgspec.Raw:
    return default if isinstance(tags, msgspec.UnsetType) else tags


def _optional_list(texts: Sequence[str] | msgspec.UnsetType, pointer: str, most: int) -> tuple[str, ...]:
    if isinstance(texts, msgspec.UnsetType):
        return ()
    check_count(texts, pointer, most)
    return tuple(texts)


def _escape_pointer(name: str) -> str:
    return name.replace("~", "~0").replace("/", "~1")


def _invalid_body(detail: str, pointer: str) -> ThemisServerError:
    return ThemisServerError(ErrorCode.INVALID_BODY, detail, pointer=pointer)
