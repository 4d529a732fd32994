"""Points of time series: append them, ask for them."""

from __future__ import annotations

import asyncio
from collections.abc import Mapping, Sequence
from typing import Any, Final

import msgspec

from themis_server.api.answer import Answer
from themis_server.api.call import Call
from themis_server.api.codec import check_count, decode_body
from themis_server.api.consistency import head_of_many
from themis_server.api.points import GivenPoints, ToAppend, ToDownsample, ToFind
from themis_server.api.routes import Handler
from themis_server.clock import Clock
from themis_server.errors import ErrorCode, ThemisServerError, too_many_items
from themis_server.gateway.facade import Gateway
from themis_server.gateway.series.downsampling import Downsampler
from themis_server.gateway.series.executor import SeriesExecutor, SeriesRequest
from themis_server.gateway.series.writer import PointWriter, SamplesInput, SeriesInput
from themis_server.timeseries.json_input import InvalidValues, parse_points, parse_samples, with_infinities
from themis_server.timeseries.json_output import as_json
from themis_server.timeseries.times import TIME_MAX, TIME_MIN, InvalidTime, Unit, parse_query_time

_POINTS_MAX: Final = 100_000
_FIELDS_MAX: Final = 1000
_SLICE: Final = 500
"""After so many series others get their turn."""
_SLICE_OF_SAMPLES: Final = 2000
"""So many take no longer if they have a point each."""

_append: Final = msgspec.json.Decoder(ToAppend[msgspec.Raw])
_append_series: Final = msgspec.json.Decoder(ToAppend[list[GivenPoints[msgspec.Raw]]])
_append_typed: Final = msgspec.json.Decoder(ToAppend[list[GivenPoints[dict[str, str]]]])
_tags: Final = msgspec.json.Decoder(dict[str, str]).decode
_NO_TAGS: Final = msgspec.Raw(b"{}")
_query: Final = msgspec.json.Decoder(ToFind)
_downsample: Final = msgspec.json.Decoder(ToDownsample)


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

    async def append(self, call: Call) -> Answer:
        """Append points."""
        call.query()
        raw = await call.body()
        body = decode_body(_append, raw, strict=self._strict_json)
        alike = parse_samples(bytes(body.series), body.unit, _SLICE_OF_SAMPLES)
        try:
            found = await self._read_all(raw) if alike is None else SamplesInput(*alike)
            appended, sources = await self._appending.append_input(
                self._context(), body.namespace, body.collection, found
            )
        except msgspec.DecodeError:
            decode_body(_append_typed, raw, strict=False)  # it says where the tags are that are none
            raise
        return Answer(200, b'{"points":%d}' % appended, head_of_many(sources, read=False))

    @staticmethod
    async def _read_all(raw: bytes) -> Sequence[SeriesInput]:
        body = decode_body(_append_series, raw, strict=False)
        series = body.series
        check_count(series, "/series", _POINTS_MAX)
        points = sum([len(one.time) for one in series])
        if points > _POINTS_MAX:
            raise too_many_items(points, _POINTS_MAX)
        found: list[SeriesInput] = []
        for number, one in enumerate(series):
            if number % _SLICE == _SLICE - 1:
                await asyncio.sleep(0)
            found.append(_read(one, number, body.unit))
        return found

    async def query(self, call: Call) -> Answer:
        """Answer points, or aggregates of them."""
        call.query()
        body = decode_body(_query, await call.body(), strict=self._strict_json)
        asked = SeriesRequest(
            namespace=body.namespace,
            collection=body.collection,
            tags={name: (wanted,) if isinstance(wanted, str) else wanted for name, wanted in body.tags.items()},
            start=self._time(body.start, "from", body.unit, TIME_MIN),
            end=self._time(body.end, "to", body.unit, TIME_MAX),
            fields=_given(body.fields, "/fields", _FIELDS_MAX),
            every=None if body.every is msgspec.UNSET else body.every,
            aggregates=_given(body.aggregates, "/aggregates", 20),
            fill=body.fill,
            by=None if body.by is msgspec.UNSET else tuple(body.by),
            zone=body.zone,
        )
        found, sources = await call.while_wanted(self._asking.run(self._context(), asked))
        return Answer(200, await asyncio.to_thread(as_json, found, body.unit), head_of_many(sources))

    async def downsample(self, call: Call) -> Answer:
        """Keep aggregates of points in another collection."""
        call.query()
        body = decode_body(_downsample, await call.body(), strict=self._strict_json)
        asked = SeriesRequest(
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
        return Answer(200, b'{"points":%d}' % await self._downsampling.run(self._context(), asked, body.into))

    def _time(self, value: Any, name: str, unit: Unit, otherwise: int) -> int:
        if value is msgspec.UNSET:
            return otherwise
        try:
            return parse_query_time(value, unit, self._clock.unix_ms())
        except InvalidTime as error:
            raise _unfit(str(error), f"/{name}") from None


def _read(one: GivenPoints[msgspec.Raw], number: int, unit: Unit) -> SeriesInput:
    """Return points of a series as the gateway takes them; raises invalid_body, which says where it is wrong."""
    try:
        columns = with_infinities(one.values, one.infinite_fields) if one.infinite_fields else one.values
        return SeriesInput(_tags(_or(one.tags, _NO_TAGS)), parse_points(one.time, unit, columns))
    except InvalidTime as error:
        raise _unfit(str(error), f"/series/{number}/time/{error.index}") from None
    except InvalidValues as error:
        raise _unfit(str(error), f"/series/{number}/values/{_escaped(error.field)}") from None


def _or(tags: msgspec.Raw | msgspec.UnsetType, otherwise: msgspec.Raw) -> msgspec.Raw:
    return otherwise if isinstance(tags, msgspec.UnsetType) else tags


def _given(texts: Sequence[str] | msgspec.UnsetType, pointer: str, most: int) -> tuple[str, ...]:
    if isinstance(texts, msgspec.UnsetType):
        return ()
    check_count(texts, pointer, most)
    return tuple(texts)


def _escaped(name: str) -> str:
    return name.replace("~", "~0").replace("/", "~1")


def _unfit(detail: str, pointer: str) -> ThemisServerError:
    return ThemisServerError(ErrorCode.INVALID_BODY, detail, pointer=pointer)
