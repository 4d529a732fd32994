"""The types shared by the client core and transports: requests, responses and failures."""

from __future__ import annotations

import functools
from enum import StrEnum
from typing import Final, Protocol
from urllib.parse import urlsplit

import msgspec

from themis._base.cancellation import CancellationToken

__all__ = [
    "ACTING_HEADER",
    "ACTING_PREFIX",
    "AsyncTransport",
    "Endpoint",
    "FailureKind",
    "Request",
    "Response",
    "Transport",
    "TransportFailure",
]

ACTING_HEADER: Final = "Themis-Act-As"
ACTING_PREFIX: Final = "/acting"
"""Begins the path of a request with that header. A node that would ignore the header has no such paths."""


class Endpoint(msgspec.Struct, frozen=True):
    """A node's parsed base URL. `base_path` is the path prefix of a gateway, usually empty."""

    url: str
    scheme: str
    host: str
    port: int
    base_path: str

    @classmethod
    def parse(cls, text: str) -> Endpoint:
        """Read `http[s]://host[:port][/path]`; raises ValueError for anything else."""
        return _parse_endpoint(text)

    @property
    def host_header(self) -> str:
        """The value of the Host header: IPv6 addresses in brackets, the scheme's own port left out."""
        host = f"[{self.host}]" if ":" in self.host else self.host
        return host if self.port == _default_port(self.scheme) else f"{host}:{self.port}"


@functools.lru_cache(maxsize=1024)
def _parse_endpoint(text: str) -> Endpoint:
    parts = urlsplit(text)
    # Do not echo a URL that contains credentials.
    if parts.username is not None or parts.password is not None:
        raise ValueError("an endpoint must not contain credentials; pass a token instead")
    if parts.scheme not in ("http", "https") or not parts.hostname:
        raise ValueError(f"invalid endpoint {text!r}: expected a URL such as http://host:8080")
    if parts.query or parts.fragment:
        raise ValueError(f"an endpoint must not have a query or fragment: {text!r}")
    if not text.isascii() or any(char <= " " for char in text):
        raise ValueError(f"an endpoint must be ASCII without spaces: {text!r}")
    port = parts.port if parts.port is not None else _default_port(parts.scheme)
    base_path = parts.path.rstrip("/")
    host = f"[{parts.hostname}]" if ":" in parts.hostname else parts.hostname
    return Endpoint(f"{parts.scheme}://{host}:{port}{base_path}", parts.scheme, parts.hostname, port, base_path)


def _default_port(scheme: str) -> int:
    return 443 if scheme == "https" else 80


class Request(msgspec.Struct, frozen=True):
    """An HTTP request, without the headers that the connection adds (Host, Content-Length).

    Attributes:
        method: GET, PUT, ...
        endpoint: The target node.
        target: Path and query, percent-encoded, without the endpoint's base path.
        headers: Must not contain CR or LF.
        body: The body; empty for none.
        long_poll: Set if the request waits for changes. It should not take a connection from other requests, and a
            blocking transport should let this token interrupt it.
        outlasts_timeout: A blocking transport may wait beyond the timeout, for as long as the node responds to probes.
        silence_s: A blocking transport may time out early, once the node has not responded to probes for this long.
    """

    method: str
    endpoint: Endpoint
    target: str
    headers: dict[str, str]
    body: bytes = b""
    long_poll: CancellationToken | None = None
    outlasts_timeout: bool = False
    silence_s: float | None = None

    @property
    def is_watched(self) -> bool:
        """Whether its node should be probed while the response is awaited."""
        return self.outlasts_timeout or self.silence_s is not None

    @property
    def url(self) -> str:
        """The whole URL, for logs and for transports that want one."""
        return f"{self.endpoint.url}{self.target}"

    def __repr__(self) -> str:
        # Omit the headers and body, which hold the token and user data.
        return f"<Request {self.method} {self.url}>"


class Response(msgspec.Struct, frozen=True):
    """One HTTP response, read to its end.

    Attributes:
        status: The status code.
        headers: Names in lower case; the values of repeated ones are joined by a comma.
        body: Its body.
    """

    status: int
    headers: dict[str, str] = {}
    body: bytes = b""

    def __repr__(self) -> str:
        return f"<Response {self.status}, {len(self.body)} bytes>"


class FailureKind(StrEnum):
    """The kind of a transport failure."""

    CONNECT = "connect"
    """No connection: refused, unreachable, unknown host, or TLS handshake failure."""
    LOST = "lost"
    """The connection closed before the response was complete."""
    PROTOCOL = "protocol"
    """The response is not valid HTTP, or exceeds a limit."""
    TIMEOUT = "timeout"
    """The timeout expired."""


class TransportFailure(Exception):
    """A request that produced no complete response.

    Transports raise it; the client core retries or converts it to an error from `themis.errors`.

    Args:
        kind: The kind of failure.
        message: A description without secrets.
        sent: Whether any part of the request may have reached the server. True when in doubt.
        reused: Whether the connection had been used before, so that the server may just have closed it.
    """

    def __init__(self, kind: FailureKind, message: str, *, sent: bool, reused: bool = False) -> None:
        super().__init__(message)
        self.kind = kind
        self.sent = sent
        self.reused = reused


class Transport(Protocol):
    """What `ThemisClient(transport=...)` takes. Called from several threads at once."""

    def send(self, request: Request, timeout: float) -> Response:
        """Send one request within `timeout` seconds. Raises TransportFailure."""
        ...

    def close(self) -> None:
        """Close all connections."""
        ...


class AsyncTransport(Protocol):
    """What `AsyncThemisClient(transport=...)` takes. Called from several tasks at once."""

    async def asend(self, request: Request, timeout: float) -> Response:
        """Send one request within `timeout` seconds. Raises TransportFailure."""
        ...

    async def aclose(self) -> None:
        """Close all connections."""
        ...
