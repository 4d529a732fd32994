"""What agents of other time series databases send and ask: InfluxDB's lines, Prometheus' remote write and read."""

from __future__ import annotations

import asyncio
from collections.abc import Callable, Mapping, Sequence
from email.message import Message
from typing import Final, cast

from themis_server._generated.urn import InvalidUrn, parse_prefix
from themis_server.api.answer import Answer
from themis_server.api.call import Call
from themis_server.api.consistency import AnsweredError
from themis_server.api.encodings import gunzipped
from themis_server.api.routes import Handler
from themis_server.clock import Clock
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.facade import Gateway
from themis_server.gateway.series.reader import PointReader
from themis_server.gateway.series.writer import MODEL, BeyondRetention, PointWriter, SeriesInput
from themis_server.observability.metrics import Counter, Family
from themis_server.timeseries import line_protocol, prometheus
from themis_server.timeseries.incoming import IncomingSeries
from themis_server.timeseries.line_protocol import Precision
from themis_server.timeseries.matching import InvalidMatcher, compile_matchers
from themis_server.timeseries.points import Series
from themis_server.timeseries.prometheus import ReadQuery, RemoteWrite
from themis_server.timeseries.protobuf import InvalidMessage

_NS_PER_MS: Final = 1_000_000
_AT_ONCE_BYTES: Final = 64 << 10
"""What is larger is read in a thread, so that others get their turn."""
_COLLECTIONS_AT_ONCE: Final = 16
_ERRORS_TOLD: Final = 5
_NAME_RULE: Final = "which has 1 to 63 letters, digits, _ . and -, and begins with neither . nor -"
_WRITE_REQUESTS: Final = {
    prometheus.VERSION_1: prometheus.decode_write,
    prometheus.VERSION_2: prometheus.decode_write_v2,
}
_INFLUXDB_VERSION: Final = "1.8.10"
"""The release whose write API is served: it has both /write and /api/v2/write."""
_PRECISIONS: Final = {"": "ns", "n": "ns", "u": "us"}
_OF_A_COLLECTION: Final = {
    ErrorCode.COLLECTION_MODEL_MISMATCH,
    ErrorCode.COLLECTION_NOT_FOUND,
    ErrorCode.INVALID_BODY,
}
"""Why a collection takes no points; those of the others in a request are written all the same."""


class AgentHandlers:
    """Serves agents."""

    def __init__(
        self, gateway: Gateway, appending: PointWriter, reading: PointReader, clock: Clock, dropped: Family[Counter]
    ) -> None:
        self._histograms = dropped.labels("histogram")
        self._exemplars = dropped.labels("exemplar")
        self._context = gateway.context
        self._appending = appending
        self._reading = reading
        self._clock = clock
        self._last_ns = 0

    def handlers(self) -> Mapping[str, Handler]:
        """Return operationId -> handler."""
        return {
            "writeLines": self.write_lines,
            "writeLinesV1": self.write_lines_v1,
            "pingInfluxdb": self.ping,
            "getInfluxdbHealth": self.health,
            "prometheusWrite": self.prometheus_write,
            "prometheusRead": self.prometheus_read,
        }

    async def ping(self, call: Call) -> Answer:
        """Tell a client of InfluxDB that the node is there."""
        head = f"X-Influxdb-Build: ThemisDB\r\nX-Influxdb-Version: {_INFLUXDB_VERSION}\r\n"
        if call.query()["verbose"]:
            return Answer(200, b'{"version":"%b"}' % _INFLUXDB_VERSION.encode(), head)
        return Answer(204, head=head)

    async def health(self, call: Call) -> Answer:
        """Tell a client of InfluxDB 2 the same."""
        call.query()
        return Answer(200, b'{"name":"influxdb","status":"pass","version":"%b"}' % _INFLUXDB_VERSION.encode())

    async def write_lines(self, call: Call) -> Answer:
        """Append the points of lines, as version 2 of InfluxDB takes them."""
        query = call.query()
        database = str(query["bucket"]).partition("/")[0]  # InfluxDB 1.8 has buckets as database/retention-policy
        check_database(database, "bucket")
        return await self._write_lines(call, database, str(query["precision"]))

    async def write_lines_v1(self, call: Call) -> Answer:
        """Append the points of lines, as version 1 takes them."""
        query = call.query()
        return await self._write_lines(call, str(query["db"]), str(query["precision"]))

    async def _write_lines(self, call: Call, namespace: str, precision: str) -> Answer:
        body = await call.body(encodings=("gzip", "identity"))
        if call.headers.get("Content-Encoding", "").lower() == "gzip":
            body = await asyncio.to_thread(gunzipped, body, call.body_limit())
        unit = cast(Precision, _PRECISIONS.get(precision, precision))
        if len(body) > _AT_ONCE_BYTES:
            parsed = await asyncio.to_thread(line_protocol.parse, body, self._now_ns(), unit)
        else:
            parsed = line_protocol.parse(body, self._now_ns(), unit)
        try:
            lacking = await self._append_all(namespace, parsed.series)
        except ThemisServerError as error:
            raise for_influxdb(error) from None
        dropped = parsed.rejected + sum([count for _, count in lacking])
        if not dropped:
            return Answer(204)
        reasons = [reason for reason, _ in lacking]
        told = "; ".join([*reasons, *map(str, parsed.errors)][:_ERRORS_TOLD])
        raise for_influxdb(_unreadable(f"partial write: {told} dropped={dropped}"))

    async def _append_all(
        self, namespace: str, measurements: Mapping[str, Sequence[IncomingSeries]]
    ) -> list[tuple[str, int]]:
        """Append the points of each measurement to its collection; return why some were not written, and how many."""
        lacking: list[tuple[str, int]] = []
        room = asyncio.Semaphore(_COLLECTIONS_AT_ONCE)

        async def append(measurement: str, series: Sequence[IncomingSeries]) -> None:
            try:
                parse_prefix(f"urn:themis:{MODEL}:{namespace}:{measurement}:")
                async with room:
                    await self._append(namespace, measurement, series)
            except InvalidUrn:
                reason = f"{measurement[:80]}: a measurement is the name of a collection, {_NAME_RULE}"
                lacking.append((reason, _points(series)))
            except BeyondRetention as error:
                lacking.append((error.detail, error.dropped))
            except ThemisServerError as error:
                if error.code not in _OF_A_COLLECTION:
                    raise
                lacking.append((f"{measurement}: {error.detail}", _points(series)))

        ended = await asyncio.gather(*[append(*one) for one in measurements.items()], return_exceptions=True)
        for error in ended:
            if error is not None:
                raise error
        return lacking

    async def _append(self, namespace: str, collection: str, series: Sequence[IncomingSeries]) -> None:
        await self._appending.append_input(
            self._context(), namespace, collection, [SeriesInput(*one) for one in series]
        )

    async def prometheus_write(self, call: Call) -> Answer:
        """Append samples. Whatever of them is not stored makes the answer an error, which is not sent again."""
        query = call.query()
        body = await call.body(encodings=("snappy",))
        read = _write_request(call.headers["Content-Type"])
        try:
            message = prometheus.decompress(body, call.body_limit())
            sent = await asyncio.to_thread(read, message) if len(message) > _AT_ONCE_BYTES else read(message)
        except InvalidMessage as error:
            raise AnsweredError(_unreadable(f"the body is no WriteRequest: {error}"), _written_head(0)) from None
        written, reasons = _points(sent.series), []
        try:
            if sent.series:
                await self._append(str(query["namespace"]), str(query["collection"]), sent.series)
        except BeyondRetention as error:
            written = error.written
            reasons.append(error.detail)
        self._histograms.inc(sent.histograms)
        self._exemplars.inc(sent.exemplars)
        if sent.histograms:
            reasons.append(f"{sent.histograms} native histograms were dropped: only classic ones are stored")
        if sent.rejected:
            told = "; ".join(sent.rejected[:_ERRORS_TOLD])
            reasons.append(f"{len(sent.rejected)} series were not written, the others were: {told}")
        if reasons:
            detail = f"partial write, {written} of {sent.samples} samples were written: {'; '.join(reasons)}"
            raise AnsweredError(_unreadable(detail), _written_head(written))
        return Answer(204, head=_written_head(written))

    async def prometheus_read(self, call: Call) -> Answer:
        """Answer samples."""
        query = call.query()
        body = await call.body(encodings=("snappy",))
        try:
            questions = prometheus.decode_read(prometheus.decompress(body, call.body_limit()))
        except InvalidMessage as error:
            raise _unreadable(f"the body is no ReadRequest: {error}") from None
        results = []
        for question in questions:
            found = self._find(str(query["namespace"]), str(query["collection"]), question)
            results.append(await call.while_wanted(found))
        answer = await asyncio.to_thread(prometheus.encode_read_response, results)
        return Answer(200, answer, "Content-Encoding: snappy\r\n", "application/x-protobuf")

    async def _find(self, namespace: str, collection: str, question: ReadQuery) -> list[Series]:
        # A matcher for the empty text is one for series without the tag.
        tags = {one.tag: one.value for one in question.matchers if one.operator == "=" and one.value}
        try:
            fits = compile_matchers(question.matchers)
            found, _ = await self._reading.read(
                self._context(), namespace, collection, tags, question.start, question.end + 1
            )
            return await asyncio.to_thread(_fitting, found, fits)
        except InvalidMatcher as error:
            raise _unreadable(str(error)) from None

    def _now_ns(self) -> int:
        """Return the time, each a little later than the one before: points without a time must not replace others."""
        self._last_ns = max(self._clock.unix_ms() * _NS_PER_MS, self._last_ns + 1)
        return self._last_ns


def _write_request(content_type: str) -> Callable[[bytes], RemoteWrite]:
    """Return what reads the version of remote write that a Content-Type names; without `proto` it is 1.0."""
    header = Message()
    header["Content-Type"] = content_type
    proto = str(header.get_param("proto", prometheus.VERSION_1))
    if proto not in _WRITE_REQUESTS:
        raise ThemisServerError(
            ErrorCode.UNSUPPORTED_MEDIA_TYPE,
            f"the message is said to be {proto[:64]!r}; remote write takes {' or '.join(_WRITE_REQUESTS)}",
            allowed=[f"application/x-protobuf;proto={name}" for name in _WRITE_REQUESTS],
        )
    return _WRITE_REQUESTS[proto]


def _written_head(samples: int) -> str:
    counts = {"Samples": samples, "Histograms": 0, "Exemplars": 0}
    return "".join([f"X-Prometheus-Remote-Write-{what}-Written: {count}\r\n" for what, count in counts.items()])


def _fitting(found: Sequence[Series], fits: Callable[[Mapping[str, str]], bool]) -> list[Series]:
    """Return the series whose labels fit. The document of a series may have any values; its labels are its texts."""
    documents: list[tuple[Mapping[str, object], Series]] = [(series.tags, series) for series in found]
    labelled = [
        Series({name: value for name, value in document.items() if isinstance(value, str)}, series.points)
        for document, series in documents
    ]
    return [series for series in labelled if fits(series.tags)]


def _points(series: Sequence[IncomingSeries]) -> int:
    return sum([len(one.points.times) for one in series])


def _unreadable(detail: str) -> ThemisServerError:
    return ThemisServerError(ErrorCode.UNREADABLE_POINTS, detail)


def check_database(name: str, parameter: str) -> None:
    """Raise invalid_parameter if a database or bucket cannot be a namespace."""
    try:
        parse_prefix(f"urn:themis:{MODEL}:{name}:any:")
    except InvalidUrn:
        detail = f"{parameter} names {name[:64]!r}; it must be the name of a namespace, {_NAME_RULE}"
        raise for_influxdb(ThemisServerError(ErrorCode.INVALID_PARAMETER, detail, parameter=parameter)) from None


def for_influxdb(error: ThemisServerError) -> ThemisServerError:
    """Return an error with the members in which clients of InfluxDB 1 and 2 look for what happened."""
    error.fields |= {"error": error.detail, "message": error.detail}
    return error
