"""The HTTP transport layer: one request and response at a time, bounded by a timeout.

A transport sends a `Request` to an endpoint and returns the `Response`, or raises a `TransportFailure` that says
whether the request may have reached the server. Retries, routing and encoding live above it, shared by the sync and
async clients.

The default transports (`SocketTransport`, `StreamTransport`) speak HTTP/1.1 over pooled connections, and the
clients extend them by `coalescing`, so that concurrent calls share requests. Any object that
implements `Transport` or `AsyncTransport` can replace them, as can an httpx transport (`HttpxTransport`).
"""

from themis.transport.message import (
    AsyncTransport,
    Endpoint,
    FailureKind,
    Request,
    Response,
    Transport,
    TransportFailure,
)
from themis.transport.tls import TlsOptions

__all__ = [
    "AsyncTransport",
    "Endpoint",
    "FailureKind",
    "Request",
    "Response",
    "TlsOptions",
    "Transport",
    "TransportFailure",
]
