"""The HTTP server: dispatches requests to handlers and adds common headers, metrics and logging."""

from __future__ import annotations

import asyncio
import math
import re
import socket
import ssl
from collections.abc import Mapping
from functools import partial
from time import perf_counter
from typing import Final

from themis_server._generated.errors import ErrorCode
from themis_server.api.access.auditor import Auditor
from themis_server.api.access.cors import Cors
from themis_server.api.access.gate import ADMINISTRATION, Gate
from themis_server.api.access.hosts import LocalHosts
from themis_server.api.access.overload import OverloadGuard
from themis_server.api.calls import acting_header
from themis_server.api.calls.call import ANY_MEDIA_TYPE, BodyBudget, Call
from themis_server.api.calls.consistency import with_table_epoch
from themis_server.api.calls.metering import Meter
from themis_server.api.calls.placement import PlacementHints
from themis_server.api.calls.problems import problem
from themis_server.api.calls.routes import Handler, Routes
from themis_server.api.connections.connection import ConnectionCounter, Server, TooManyHeaders
from themis_server.api.connections.listener import Listener
from themis_server.api.connections.multiplexer import Multiplexer
from themis_server.api.console import SECURITY_HEADERS, Console, is_for_console
from themis_server.api.messages.proxies import TrustedProxies
from themis_server.api.messages.request import Request
from themis_server.api.messages.response import Response
from themis_server.api.parsers import writer_schemas
from themis_server.config import Config
from themis_server.errors import ThemisServerError, data_damaged
from themis_server.gateway.feed.position import CHARACTERS_PER_SHARD_MAX, SHORT_SHARDS_MAX
from themis_server.gateway.request.access import RequestOrigin, current_request
from themis_server.gateway.request.write_tag import WriteTag
from themis_server.ids import RequestIds
from themis_server.metadata.topology.model import CurrentTopology
from themis_server.observability.instruments import Instruments
from themis_server.observability.log import get_logger
from themis_server.observability.redaction import redact_text
from themis_server.security.default_tls import AUTHORITY_PATH, authority_file, read_authority
from themis_server.security.rights import Principal
from themis_server.storage.errors import CorruptionError
from themis_server.storage.ownership import FIRST_EPOCH

_REQUEST_ID: Final = re.compile(r"[A-Za-z0-9._-]{1,128}")
_log = get_logger(__name__)
_UNMATCHED: Final = "unmatched"
_SAFE_METHODS: Final = frozenset(("GET", "HEAD", "OPTIONS"))
PROBES: Final = frozenset(("getLive", "getMetrics"))
_CONSOLE_PREFIXES: Final = frozenset(("/", "/console"))
"""The first eight characters of paths that may be the console's; a cheap pre-check."""
_OIDC_HEADER_BYTES: Final = 32 << 10
"""Room for a token with many groups: the 200 that Entra ID may list take 11 KiB."""
_LARGE_RESPONSE_BYTES: Final = 1 << 20
_RESPONSE_BUDGET_RATIO: Final = 4
"""The response budget as a multiple of the request body budget: responses are larger, but usually shorter-lived."""


def _without_acting_prefix(path: str) -> str:
    prefix = acting_header.PATH_PREFIX
    return path.removeprefix(prefix) if path.startswith(prefix + "/") else path


class Edge:
    """Serves the operations of the spec over HTTP/1.1."""

    def __init__(
        self,
        config: Config,
        handlers: Mapping[str, Handler],
        instruments: Instruments,
        topology: CurrentTopology,
        gate: Gate,
        meter: Meter,
        auditor: Auditor,
        hints: PlacementHints,
    ) -> None:
        self._hints = hints
        self._meter = meter
        self._auditor = auditor
        self._gate = gate
        self._overload = OverloadGuard(config.limits.waiting_requests_max, instruments, gate.tenant_of)
        self._limits = config.limits
        self._slow_s = config.log.slow_request_ms / 1000 or math.inf
        multiplexer = Multiplexer(self, self._overload, strict=config.limits.strict_json)
        self._routes = Routes({**handlers, "multiplex": multiplexer.serve}, instruments)
        self._unmatched = instruments.operation(_UNMATCHED)
        self._console = Console(config.http.console_dir)
        self._console_metrics = instruments.operation("console")
        self._instruments = instruments
        self._topology = topology
        self._ids = RequestIds()
        self._cors = Cors(config.http.cors_origins)
        self._connections = ConnectionCounter(config.limits.connections_per_address_max)
        self._listener: Listener | None = None
        self._server: Server | None = None
        self.refusal: str | None = None
        """While set, why this node answers nothing but the `exempt` operations."""
        self.refusal_code = ErrorCode.NOT_READY
        self.exempt = PROBES
        self.in_flight = 0
        self.job_requests = 0
        """How many requests of the child processes of jobs it has served."""
        self._closing = False
        self._budget = BodyBudget(config.limits.bodies_bytes_max)
        self._response_budget = BodyBudget(_RESPONSE_BUDGET_RATIO * config.limits.bodies_bytes_max, "responses")
        self._hosts = None if config.http.tls else LocalHosts(config.http)
        self._authority = authority_file(config)
        proxies = config.http.trusted_proxies
        self._proxies = TrustedProxies(proxies, config.http.trusted_proxy_header) if proxies else None
        self._header_bytes_max = max(config.limits.header_bytes_max, _OIDC_HEADER_BYTES if config.oidc.issuer else 0)
        self._drained = asyncio.Event()

    # Lifecycle

    def listen(self, listener: socket.socket, tls: ssl.SSLContext | None, *, connections_max: int) -> None:
        """Start accepting up to `connections_max` connections on a bound socket; raises `OSError`."""
        limits = self._limits
        self._server = Server(
            self,
            access_log=None,
            keepalive_timeout=limits.idle_timeout_s,
            max_headers=limits.headers_max,
            auto_decompress=False,
        )
        self._listener = Listener(
            listener,
            self._server,
            tls,
            connections_max=connections_max,
            handshake_timeout_s=limits.header_timeout_s,
            reject=lambda sock: self._reject_connection(sock, connections_max),
        )
        self._listener.start()
        self._server.start_sweeping(limits.header_timeout_s)

    def line_limits(self) -> tuple[int, int]:
        """Return the longest request target and header, in bytes. Either must have room for a feed position."""
        shards = len(self._topology.current.shards)
        extra = shards * CHARACTERS_PER_SHARD_MAX if shards > SHORT_SHARDS_MAX else 0
        return self._limits.uri_bytes_max + extra, self._header_bytes_max + extra

    def head_bytes_max(self) -> int:
        """Return the size of the longest request head."""
        target, header = self.line_limits()
        return target + self._limits.headers_max * header + writer_schemas.BYTES_MAX

    def admit(self, sock: socket.socket, principal: Principal, write: WriteTag | None = None) -> None:
        """Serve a socket passed in by a child process of the node: without TLS, and on behalf of a principal."""
        assert self._listener is not None
        sock.setblocking(False)
        self._listener.serve(sock, None, principal, write)

    @property
    def tls(self) -> ssl.SSLContext | None:
        """The current certificates, once it listens with TLS."""
        return None if self._listener is None else self._listener.tls

    def renew_tls(self, tls: ssl.SSLContext) -> bool:
        """Use new certificates for future connections; return False if the port was opened without TLS."""
        if self._listener is None or self._listener.tls is None:
            return False
        self._listener.tls = tls
        return True

    async def close(self) -> None:
        """Stop accepting, finish in-flight requests within limits.drain_timeout_s, and close every connection."""
        if self._listener is None or self._server is None:
            return
        self._listener.close()
        self._server.pre_shutdown()
        self._closing = True
        if self.in_flight:
            try:
                await asyncio.wait_for(self._drained.wait(), self._limits.drain_timeout_s)
            except TimeoutError:
                _log.warning("http.drain.timeout", in_flight=self.in_flight)
        self._overload.close()
        self._listener.abandon()
        self._server.stop_sweeping()
        await self._server.shutdown(1.0)

    # Requests

    async def handle(self, request: Request, large_bytes: int = _LARGE_RESPONSE_BYTES) -> Response:
        """Return the response to any request; the caller must call `finish` once it has been sent."""
        self.in_flight += 1
        started_s = perf_counter()
        headers = request.headers
        given_id = headers.get("X-Request-Id")
        request_id = self._ids.next() if given_id is None or not _REQUEST_ID.fullmatch(given_id) else given_id
        path, _, query = request.target.partition("?")
        metrics = admitted = failure = None
        try:
            if path[:1] != "/":
                path = self._absolute_form(request)
            if is_acting := acting_header.HEADER in headers:
                path = _without_acting_prefix(path)
            if self._proxies is not None:
                request.origin.address = self._proxies.client_address(request.origin.peer, headers)
            if self._hosts is not None:
                self._hosts.check(headers)
            if request.method not in _SAFE_METHODS:
                self._cors.check_write(request)
            if self._cors.enabled and self._cors.is_preflight(request):
                response = self._cors.preflight(request, self._routes.methods(_without_acting_prefix(path)))
            elif path[:8] in _CONSOLE_PREFIXES and is_for_console(request, path):
                metrics = self._console_metrics
                metrics.begin()
                response = await self._serve_console(request, path, request_id)
            elif path == AUTHORITY_PATH and self._authority is not None and request.method in ("GET", "HEAD"):
                pem = await asyncio.to_thread(read_authority, self._authority)
                response = Response(200, pem, media_type="application/x-pem-file")
            else:
                route, parameters = self._routes.find(request.method, path)
                operation, handler, metrics, defaults = route
                metrics.begin()
                if self.refusal is not None and operation.operation_id not in self.exempt:
                    raise ThemisServerError(self.refusal_code, self.refusal, retry_after_s=1)
                if ANY_MEDIA_TYPE in operation.request_media_types:
                    self._cors.check_write(request, takes_any_type=True)
                call = Call(
                    request,
                    headers,
                    operation,
                    defaults,
                    parameters,
                    path,
                    query,
                    self._limits,
                    self._budget,
                    request_id,
                    self._gate,
                    self._meter,
                    is_acting,
                )
                if not self._gate.passes(call):
                    await self._gate.admit(call)
                admitted = call
                if call.principal.user_id:
                    address = request.origin.address
                    current_request.set(
                        RequestOrigin(call.principal, operation.operation_id, path, address, request_id)
                    )
                if self._meter.limits:
                    self._meter.charge_path(call)
                if self._overload.is_active:
                    handler = partial(self._overload.run, handler)
                is_audited = operation.operation_id in self._auditor.data_operations
                response = await (self._auditor.track(call, handler) if is_audited else handler(call))
                size = len(response.body)
                if size >= large_bytes and operation.idempotent:  # a write's result is never dropped
                    self._response_budget.reserve(size)
                    response.reserved_bytes = size
        except ThemisServerError as error:
            failure, response = error.code, self._problem(error, request, path, request_id)
            self._meter.count_refusal(error)
        except CorruptionError:
            failure, response = ErrorCode.DATA_DAMAGED, self._problem(data_damaged(), request, path, request_id)
        except Exception as error:
            response = self._internal(error, request, path, request_id)
        if self._topology.table_epoch > FIRST_EPOCH:
            response.head = with_table_epoch(response.head, self._topology.table_epoch)
        if admitted is not None:
            self._hints.add(admitted, response)
            if failure is not None or admitted.operation.operation_id in self._auditor.operations:
                self._auditor.conclude(admitted, response, failure)
                if admitted.operation.operation_id in ADMINISTRATION:
                    self._gate.conclude(admitted, response.status)
        response.head += f"X-Request-Id: {request_id}\r\nThemis-Topology-Epoch: {self._topology.epoch}\r\n"
        if self._cors.enabled:
            response.head += self._cors.head(request)
        duration_s = perf_counter() - started_s - response.waited_s
        if metrics is None:
            metrics = self._unmatched
            metrics.begin()
        metrics.end(response.status, duration_s)
        if duration_s >= self._slow_s:
            _log.warning(
                "request.slow",
                operation=metrics.operation,
                request_id=request_id,
                status=response.status,
                duration_ms=round(duration_s * 1000, 1),
            )
        if self._closing:
            response.closes = True
        return response

    def finish(self, response: Response | None) -> None:
        """Record that a response was sent or abandoned (None: none was produced)."""
        self.in_flight -= 1
        if response is not None and response.reserved_bytes:
            self._response_budget.release(response.reserved_bytes)
        if self._closing and not self.in_flight:
            self._drained.set()

    async def _serve_console(self, request: Request, path: str, request_id: str) -> Response:
        try:
            response = await self._console.serve(request, path)
            self._response_budget.reserve(len(response.body))
            response.reserved_bytes = len(response.body)
        except ThemisServerError as error:
            response = self._problem(error, request, path, request_id)
        response.head += SECURITY_HEADERS
        return response

    @staticmethod
    def _absolute_form(request: Request) -> str:
        """Return the path of a request target like http://host/path (RFC 9112, section 3.2.2)."""
        target = request.target.partition("?")[0]
        scheme, separator, rest = target.partition("://")
        if not separator or scheme.lower() not in ("http", "https"):
            raise ThemisServerError(ErrorCode.ROUTE_NOT_FOUND, "no operation has this path")
        return "/" + rest.partition("/")[2]

    def _problem(self, error: ThemisServerError, request: Request, path: str, request_id: str) -> Response:
        with_key = "Idempotency-Key" in request.headers
        instance = path[:1024].encode("ascii", "replace").decode()
        if instance.startswith("/access/"):  # a token may have been given in place of its id
            instance = redact_text(instance)
        return problem(error, instance=instance, request_id=request_id, with_key=with_key)

    def _internal(self, error: Exception, request: Request, path: str, request_id: str) -> Response:
        _log.error("request.failed", exc=error, request_id=request_id, method=request.method)
        hidden = ThemisServerError(
            ErrorCode.INTERNAL, "internal server error; search the node's log for the request id"
        )
        return self._problem(hidden, request, path, request_id)

    # Callbacks for connections

    def connection_opened(self, address: str) -> bool:
        """Count a connection; False if its address has too many. A trusted proxy stands for many addresses."""
        accepted = self._connections.opened(address) or address in (self._proxies or ())
        self._instruments.http_connections = self._connections.total
        self._overload.watch()
        if not accepted:
            self._instruments.http_connections_refused.inc()
        return accepted

    def connection_closed(self, address: str) -> None:
        """Uncount a connection."""
        self._connections.closed(address)
        self._instruments.http_connections = self._connections.total

    def connection_limit_response(self) -> bytes:
        """Return the response for a connection over the per-address limit."""
        limit = self._connections.per_address_max
        return self._encode_problem(
            ThemisServerError(
                ErrorCode.TOO_MANY_CONNECTIONS,
                f"too many connections from this address (limit {limit}, limits.connections_per_address_max)",
                limit=limit,
                retry_after_s=1,
            )
        )

    def _reject_connection(self, sock: socket.socket, limit: int) -> None:
        """Send too_many_connections to a client over the node's limit; not possible with TLS."""
        self._instruments.http_connections_refused.inc()
        if self._listener is not None and self._listener.tls is None:
            detail = f"too many connections to this node (limit {limit}), and none is idle"
            sock.send(
                self._encode_problem(
                    ThemisServerError(ErrorCode.TOO_MANY_CONNECTIONS, detail, limit=limit, retry_after_s=1)
                )
            )

    def head_timeout_response(self) -> bytes:
        """Return the response for a connection whose request head timed out."""
        seconds = self._limits.header_timeout_s
        return self._encode_problem(
            ThemisServerError(
                ErrorCode.REQUEST_TIMEOUT, f"the request's head did not arrive within {seconds:g} s", limit=int(seconds)
            )
        )

    def _encode_problem(self, error: ThemisServerError) -> bytes:
        request_id = self._ids.next()
        response = problem(error, instance="", request_id=request_id)
        response.head += f"X-Request-Id: {request_id}\r\nThemis-Topology-Epoch: {self._topology.epoch}\r\n"
        return response.encode_standalone()

    def reject_malformed(self, error: ThemisServerError) -> Response:
        """Return the response for a request with a malformed head."""
        if isinstance(error, TooManyHeaders):
            error.fields["limit"] = self._limits.headers_max
        elif error.code == ErrorCode.HEADERS_TOO_LARGE:
            error.fields["limit"] = self.line_limits()[1]
        elif error.code == ErrorCode.URI_TOO_LONG:
            error.fields["limit"] = self.line_limits()[0]
        self._unmatched.begin()
        request_id = self._ids.next()
        response = problem(error, instance="", request_id=request_id)
        response.head += f"X-Request-Id: {request_id}\r\nThemis-Topology-Epoch: {self._topology.epoch}\r\n"
        self._unmatched.end(response.status, 0.0)
        return response
