"""The HTTP response type and its serialization.

aiohttp's own Response spends more time on its header dictionary than an entire entity read takes. This one keeps the
headers as preformatted text.
"""

from __future__ import annotations

from collections.abc import Awaitable, Callable
from http import HTTPStatus
from typing import Final, TypeAlias

import msgspec
from aiohttp.helpers import rfc822_formatted_time
from aiohttp.http import HttpVersion11

from themis_server.api.messages.request import LAST_HEADERS, Request

JSON: Final = "application/json"
PROBLEM_JSON: Final = "application/problem+json"

Stream: TypeAlias = Callable[[Callable[[bytes], Awaitable[None]]], Awaitable[bool]]
"""Sends a body in pieces through the given callback, and returns whether the body was complete."""

_LARGE_BYTES: Final = 256 << 10
_STATUS_LINES: Final = {status.value: f"HTTP/1.1 {status.value} {status.phrase}\r\n" for status in HTTPStatus}


class Response(msgspec.Struct, eq=False):
    """The response that a handler returns.

    `head` holds extra header lines, each ending in CRLF. The caller must ensure that their values contain no control
    characters.
    """

    status: int
    body: bytes = b""
    head: str = ""
    media_type: str = JSON
    closes: bool = False
    """Whether to close the connection after this response, regardless of keep-alive."""
    reserved_bytes: int = 0
    """Bytes charged to the response budget until the client has received it."""
    stream: Stream | None = None
    """Replaces `body` when the length is unknown. Called once, unless the request is a HEAD."""
    waited_s: float = 0.0
    """Time spent long-polling at the client's request; excluded from the latency metric."""

    def encode_pieces(self, request: Request) -> tuple[bytes, ...]:
        """Serialize the response to a request. A large body is a piece of its own, so that it is not copied."""
        if self.closes or not request.keep_alive:
            head = self._head("Connection: close\r\n", request.origin.last_headers)
        else:
            head = self._head(
                "Connection: keep-alive\r\n" if request.version < HttpVersion11 else "", request.origin.last_headers
            )
        if request.method == "HEAD" or self.status in (304, 204):
            return (head,)
        return (head + self.body,) if len(self.body) < _LARGE_BYTES else (head, self.body)

    def encode_standalone(self) -> bytes:
        """Serialize the response for a connection that has no valid request and is about to be closed."""
        return self._head("Connection: close\r\n") + self.body

    def _head(self, connection: str, last: str = LAST_HEADERS) -> bytes:
        entity = ""
        if self.stream is not None:
            entity = f"Content-Type: {self.media_type}\r\nTransfer-Encoding: chunked\r\n"
        elif self.status not in (304, 204):
            entity = f"Content-Type: {self.media_type}\r\nContent-Length: {len(self.body)}\r\n"
        # Without this, a cache may store a 404 heuristically (RFC 9111, section 4.2.2).
        cache = "" if "Cache-Control: " in self.head else "Cache-Control: no-store\r\n"
        return (
            f"{_STATUS_LINES[self.status]}{self.head}{cache}{entity}{connection}Date: {rfc822_formatted_time()}{last}"
        ).encode("latin-1")
