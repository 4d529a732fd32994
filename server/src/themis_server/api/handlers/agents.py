"""Endpoints for monitoring agents: InfluxDB line protocol, and Prometheus remote write and read."""

from __future__ import annotations

import asyncio
from collections.abc import Callable, Mapping, Sequence
from email.message import Message
from functools import partial
from itertools import compress
from typing import Final, cast

from prometheus_client import Counter

from themis_server._generated.urn import InvalidUrn, parse_prefix
from themis_server.api.calls.call import Call
from themis_server.api.calls.consistency import ErrorWithHeaders
from themis_server.api.calls.routes import Handler
from themis_server.api.messages.encodings import gunzip
from themis_server.api.messages.response import Response
from themis_server.clock import Clock
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.facade import Gateway
from themis_server.gateway.series.reader import PointReader, memory_errors
from themis_server.gateway.series.writer import BeyondRetention, PointWriter, SeriesInput
from themis_server.security.rights import Principal
from themis_server.timeseries import line_protocol, prometheus
from themis_server.timeseries.incoming import IncomingSeries
from themis_server.timeseries.line_protocol import Precision
from themis_server.timeseries.matching import InvalidMatcher, compile_matchers, is_cheap, match_all
from themis_server.timeseries.memory import MemoryExceeded, points_bytes
from themis_server.timeseries.points import Series
from themis_server.timeseries.prometheus import ReadQuery, RemoteWrite
from themis_server.timeseries.protobuf import InvalidMessage
from themis_server.timeseries.rows import SERIES_MODEL
from themis_server.worker.processes.offload import OffloadLimitError, offload

_NS_PER_MS: Final = 1_000_000
_INLINE_BYTES_MAX: Final = 64 << 10
"""Larger bodies are parsed in a thread, to keep the event loop responsive."""
_CONCURRENT_COLLECTIONS: Final = 16
_ERRORS_REPORTED_MAX: Final = 5
READ_QUERIES_MAX: Final = 100
"""In one remote read. Prometheus sends one."""
_NAME_RULE: Final = "which has 1 to 63 letters, digits, _ . and -, and begins with neither . nor -"
_WRITE_REQUESTS: Final = {
    prometheus.VERSION_1: prometheus.decode_write,
    prometheus.VERSION_2: prometheus.decode_write_v2,
}
_INFLUXDB_VERSION: Final = "1.8.10"
"""The release whose write API is served: it has both /write and /api/v2/write."""
_PRECISIONS: Final = {"": "ns", "n": "ns", "u": "us"}
_PER_COLLECTION_ERRORS: Final = {
    ErrorCode.COLLECTION_MODEL_MISMATCH,
    ErrorCode.COLLECTION_NOT_FOUND,
    ErrorCode.UNKNOWN_COLLECTION,
    ErrorCode.INVALID_BODY,
}
"""Errors that affect one collection only; the other measurements of the request are still written."""


class AgentHandlers:
    """Handlers for the InfluxDB and Prometheus protocols."""

    def __init__(
        self, gateway: Gateway, appending: PointWriter, reading: PointReader, clock: Clock, dropped: Counter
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

    async def ping(self, call: Call) -> Response:
        """Respond to InfluxDB's ping."""
        head = f"X-Influxdb-Build: ThemisDB\r\nX-Influxdb-Version: {_INFLUXDB_VERSION}\r\n"
        if call.query()["verbose"]:
            return Response(200, b'{"version":"%b"}' % _INFLUXDB_VERSION.encode(), head)
        return Response(204, head=head)

    async def health(self, call: Call) -> Response:
        """Respond to InfluxDB 2's health check."""
        call.query()
        return Response(200, b'{"name":"influxdb","status":"pass","version":"%b"}' % _INFLUXDB_VERSION.encode())

    async def write_lines(self, call: Call) -> Response:
        """Write line protocol through the InfluxDB 2 API."""
        query = call.query()
        database = str(query["bucket"]).partition("/")[0]  # InfluxDB 1.8 has buckets as database/retention-policy
        check_database(database, "bucket")
        return await self._write_lines(call, database, str(query["precision"]))

    async def write_lines_v1(self, call: Call) -> Response:
        """Write line protocol through the InfluxDB 1 API."""
        query = call.query()
        return await self._write_lines(call, str(query["db"]), str(query["precision"]))

    async def _write_lines(self, call: Call, namespace: str, precision: str) -> Response:
        try:
            call.use(namespace)
        except ThemisServerError as error:
            raise for_influxdb(error) from None
        body = await call.body(encodings=("gzip", "identity"))
        if call.headers.get("Content-Encoding", "").lower() == "gzip":
            body = await asyncio.to_thread(gunzip, body, call.body_limit())
        unit = cast(Precision, _PRECISIONS.get(precision, precision))
        if len(body) > _INLINE_BYTES_MAX:
            parsed = await asyncio.to_thread(line_protocol.parse, body, self._now_ns(), unit)
        else:
            parsed = line_protocol.parse(body, self._now_ns(), unit)
        try:
            failures = await self._append_all(call.principal, namespace, parsed.series)
        except ThemisServerError as error:
            raise for_influxdb(error) from None
        dropped = parsed.rejected + sum([count for _, count in failures])
        if not dropped:
            return Response(204)
        reasons = [reason for reason, _ in failures]
        summary = "; ".join([*reasons, *map(str, parsed.errors)][:_ERRORS_REPORTED_MAX])
        raise for_influxdb(_unreadable(f"partial write: {summary} dropped={dropped}"))

    async def _append_all(
        self, principal: Principal, namespace: str, measurements: Mapping[str, Sequence[IncomingSeries]]
    ) -> list[tuple[str, int]]:
        """Append each measurement to its collection; return (reason, count) for the points that were dropped."""
        failures: list[tuple[str, int]] = []
        errors: list[ThemisServerError] = []
        pending = iter(measurements.items())

        async def append(measurement: str, series: Sequence[IncomingSeries]) -> None:
            try:
                parse_prefix(f"urn:themis:{SERIES_MODEL}:{namespace}:{measurement}:")
                await self._append(principal, namespace, measurement, series)
            except InvalidUrn:
                reason = f"{measurement[:80]}: a measurement is the name of a collection, {_NAME_RULE}"
                failures.append((reason, _count_points(series)))
            except BeyondRetention as error:
                failures.append((error.detail, error.dropped))
            except ThemisServerError as error:
                if error.code in _PER_COLLECTION_ERRORS:
                    failures.append((f"{measurement}: {error.detail}", _count_points(series)))
                elif not errors:
                    errors.append(error)

        async def append_pending() -> None:
            for item in pending:
                await append(*item)
                await asyncio.sleep(0)  # a refused measurement has not waited

        appends = [append_pending() for _ in range(min(len(measurements), _CONCURRENT_COLLECTIONS))]
        outcomes = await asyncio.gather(*appends, return_exceptions=True)
        for error in [*outcomes, *errors]:
            if error is not None:
                raise error
        return failures

    async def _append(
        self, principal: Principal, namespace: str, collection: str, series: Sequence[IncomingSeries]
    ) -> None:
        await self._appending.append_input(
            self._context(principal=principal), namespace, collection, [SeriesInput(*item) for item in series]
        )

    async def prometheus_write(self, call: Call) -> Response:
        """Handle remote write. A partial write returns an error that the sender does not retry."""
        query = call.query()
        call.use(str(query["namespace"]))
        body = await call.body(encodings=("snappy",))
        read = _write_request(call.headers["Content-Type"])
        try:
            message = prometheus.decompress(body, call.body_limit())
            sent = await asyncio.to_thread(read, message) if len(message) > _INLINE_BYTES_MAX else read(message)
        except InvalidMessage as error:
            raise ErrorWithHeaders(
                _unreadable(f"the body is not a valid WriteRequest: {error}"), _written_headers(0)
            ) from None
        written, reasons = _count_points(sent.series), []
        try:
            if sent.series:
                await self._append(call.principal, str(query["namespace"]), str(query["collection"]), sent.series)
        except BeyondRetention as error:
            written = error.written
            reasons.append(error.detail)
        self._histograms.inc(sent.histograms)
        self._exemplars.inc(sent.exemplars)
        if sent.histograms:
            reasons.append(f"{sent.histograms} native histograms were dropped: only classic ones are stored")
        if sent.rejected:
            summary = "; ".join(sent.rejected[:_ERRORS_REPORTED_MAX])
            reasons.append(f"{len(sent.rejected)} series were not written, the others were: {summary}")
        if reasons:
            detail = f"partial write, {written} of {sent.samples} samples were written: {'; '.join(reasons)}"
            raise ErrorWithHeaders(_unreadable(detail), _written_headers(written))
        return Response(204, head=_written_headers(written))

    async def prometheus_read(self, call: Call) -> Response:
        """Handle remote read."""
        query = call.query()
        body = await call.body(encodings=("snappy",))
        try:
            read_queries = await asyncio.to_thread(
                prometheus.decode_read, prometheus.decompress(body, call.body_limit())
            )
        except InvalidMessage as error:
            raise _unreadable(f"the body is not a valid ReadRequest: {error}") from None
        if len(read_queries) > READ_QUERIES_MAX:
            raise _unreadable(f"the request has {len(read_queries):,} queries; send at most {READ_QUERIES_MAX}")
        results, size = [], 0
        with call.as_query(str(query["namespace"])):
            for read_query in read_queries:
                with memory_errors(self._reading.memory_bytes_max):
                    if size > self._reading.memory_bytes_max:
                        raise MemoryExceeded("the results of the request's earlier queries")
                found = self._find(call.principal, str(query["namespace"]), str(query["collection"]), read_query)
                results.append(await call.cancel_on_disconnect(found))
                size += sum([points_bytes(one.points) for one in results[-1]])
        encoded = await asyncio.to_thread(prometheus.encode_read_response, results)
        return Response(200, encoded, "Content-Encoding: snappy\r\n", "application/x-protobuf")

    async def _find(self, principal: Principal, namespace: str, collection: str, read_query: ReadQuery) -> list[Series]:
        # A matcher for the empty string selects series without the tag.
        tags = {item.tag: item.value for item in read_query.matchers if item.operator == "=" and item.value}

        async def select(series: Sequence[Series]) -> list[Series]:
            work = partial(match_all, read_query.matchers, [one.tags for one in series])
            matched = await (asyncio.to_thread(work) if is_cheap(read_query.matchers) else offload(namespace, work))
            return list(compress(series, matched))

        try:
            if is_cheap(read_query.matchers):
                compile_matchers(read_query.matchers)  # fails before anything is read
            found, _ = await self._reading.read(
                self._context(principal=principal), namespace, collection, tags, read_query.start, read_query.end + 1
            )
            return await select(await asyncio.to_thread(_with_labels, found))
        except OffloadLimitError as error:
            raise _unreadable(f"the matchers take more than {error}; simplify their regular expressions") from None
        except InvalidMatcher as error:
            raise _unreadable(str(error)) from None

    def _now_ns(self) -> int:
        """Return a strictly increasing time, so that points without a timestamp do not overwrite each other."""
        self._last_ns = max(self._clock.unix_ms() * _NS_PER_MS, self._last_ns + 1)
        return self._last_ns


def _write_request(content_type: str) -> Callable[[bytes], RemoteWrite]:
    """Return the decoder for the remote write version in a Content-Type; without `proto` it is 1.0."""
    header = Message()
    header["Content-Type"] = content_type
    proto = str(header.get_param("proto", prometheus.VERSION_1))
    if proto not in _WRITE_REQUESTS:
        raise ThemisServerError(
            ErrorCode.UNSUPPORTED_MEDIA_TYPE,
            f"unsupported proto {proto[:64]!r}; remote write takes {' or '.join(_WRITE_REQUESTS)}",
            allowed=[f"application/x-protobuf;proto={name}" for name in _WRITE_REQUESTS],
        )
    return _WRITE_REQUESTS[proto]


def _written_headers(samples: int) -> str:
    counts = {"Samples": samples, "Histograms": 0, "Exemplars": 0}
    return "".join([f"X-Prometheus-Remote-Write-{what}-Written: {count}\r\n" for what, count in counts.items()])


def _with_labels(found: Sequence[Series]) -> list[Series]:
    """Return the series with their labels. A series' document may hold any values; only its strings are labels."""
    documents: list[tuple[Mapping[str, object], Series]] = [(series.tags, series) for series in found]
    return [
        Series({name: value for name, value in document.items() if isinstance(value, str)}, series.points)
        for document, series in documents
    ]


def _count_points(series: Sequence[IncomingSeries]) -> int:
    return sum([len(item.points.times) for item in series])


def _unreadable(detail: str) -> ThemisServerError:
    return ThemisServerError(ErrorCode.UNREADABLE_POINTS, detail)


def check_database(name: str, parameter: str) -> None:
    """Raise invalid_parameter if a database or bucket cannot be a namespace."""
    try:
        parse_prefix(f"urn:themis:{SERIES_MODEL}:{name}:any:")
    except InvalidUrn:
        detail = f"{parameter} names {name[:64]!r}; it must be the name of a namespace, {_NAME_RULE}"
        raise for_influxdb(ThemisServerError(ErrorCode.INVALID_PARAMETER, detail, parameter=parameter)) from None


def for_influxdb(error: ThemisServerError) -> ThemisServerError:
    """Add the members in which InfluxDB 1 and 2 clients look for the error message."""
    error.fields |= {"error": error.detail, "message": error.detail}
    return error
