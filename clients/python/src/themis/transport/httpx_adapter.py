"""Adapters for httpx transports: proxies, HTTP/2, recorders, or `httpx.MockTransport` in tests.

They use several times the CPU per request of the default transport, but accept anything written against httpx's
transport API.
"""

from __future__ import annotations

import httpx

from themis.transport.message import FailureKind, Request, Response, TransportFailure

__all__ = ["AsyncHttpxTransport", "HttpxTransport"]


class HttpxTransport:
    """A sync httpx transport as a `themis.transport.Transport`."""

    def __init__(self, inner: httpx.BaseTransport) -> None:
        self._inner = inner

    def send(self, request: Request, timeout: float) -> Response:
        """Send one request; `timeout` bounds each phase separately, as in httpx."""
        try:
            response = self._inner.handle_request(_build(request, timeout))
            try:
                body = response.read()
            finally:
                response.close()
        except httpx.RequestError as error:
            raise _translate(error) from error
        return _read(response, body)

    def close(self) -> None:
        """Close the inner transport."""
        self._inner.close()


class AsyncHttpxTransport:
    """An async httpx transport as a `themis.transport.AsyncTransport`."""

    def __init__(self, inner: httpx.AsyncBaseTransport) -> None:
        self._inner = inner

    async def asend(self, request: Request, timeout: float) -> Response:
        """Send one request; `timeout` bounds each phase separately, as in httpx."""
        try:
            response = await self._inner.handle_async_request(_build(request, timeout))
            try:
                body = await response.aread()
            finally:
                await response.aclose()
        except httpx.RequestError as error:
            raise _translate(error) from error
        return _read(response, body)

    async def aclose(self) -> None:
        """Close the inner transport."""
        await self._inner.aclose()


def _build(request: Request, timeout: float) -> httpx.Request:
    endpoint = request.endpoint
    # Built from parts: httpx would normalise percent-encoding in a URL it is given as text.
    url = httpx.URL(
        scheme=endpoint.scheme,
        host=endpoint.host,
        port=endpoint.port,
        raw_path=f"{endpoint.base_path}{request.target}".encode("ascii"),
    )
    return httpx.Request(
        request.method,
        url,
        headers=request.headers,
        content=request.body or None,
        extensions={"timeout": httpx.Timeout(timeout).as_dict()},
    )


def _read(response: httpx.Response, body: bytes) -> Response:
    # httpx has undone any content encoding; the headers that described it no longer apply.
    headers = {name.lower(): value for name, value in response.headers.items()}
    return Response(response.status_code, headers, body)


def _translate(error: httpx.RequestError) -> TransportFailure:
    text = str(error) or type(error).__name__
    if isinstance(error, httpx.ConnectTimeout | httpx.ConnectError | httpx.UnsupportedProtocol | httpx.ProxyError):
        return TransportFailure(FailureKind.CONNECT, text, sent=False)
    if isinstance(error, httpx.PoolTimeout):
        return TransportFailure(FailureKind.TIMEOUT, text, sent=False)
    if isinstance(error, httpx.TimeoutException):
        return TransportFailure(FailureKind.TIMEOUT, text, sent=True)
    if isinstance(error, httpx.ProtocolError) and not isinstance(error, httpx.RemoteProtocolError):
        return TransportFailure(FailureKind.PROTOCOL, text, sent=False)
    if isinstance(error, httpx.DecodingError | httpx.TooManyRedirects):
        return TransportFailure(FailureKind.PROTOCOL, text, sent=True)
    return TransportFailure(FailureKind.LOST, text, sent=True)
