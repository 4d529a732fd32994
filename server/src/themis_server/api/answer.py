"""An answer: status, headers, body, written to the socket at once.

aiohttp's own Response spends more time on a header dictionary than a read of an entity takes in all. Ours keeps the
head as text that is put together once.
"""

from __future__ import annotations

from collections.abc import Awaitable, Callable
from http import HTTPStatus
from typing import Final, TypeAlias

from aiohttp.helpers import rfc822_formatted_time
from aiohttp.http import HttpVersion11

from themis_server.api.request import Request

JSON: Final = "application/json"
PROBLEM_JSON: Final = "application/problem+json"

Stream: TypeAlias = Callable[[Callable[[bytes], Awaitable[None]]], Awaitable[bool]]
"""Sends a body piece by piece through what it is given, and returns whether that was all of it."""

_LARGE_BYTES: Final = 256 << 10
_STATUS_LINES: Final = {status.value: f"HTTP/1.1 {status.value} {status.phrase}\r\n" for status in HTTPStatus}


class Answer:
    """What a handler returns.

    `head` holds further header lines, each ending in CRLF. Their values must be free of control characters: whoever
    adds one either made it or has checked it.
    """

    __slots__ = ("body", "closes", "head", "media_type", "reserved_bytes", "status", "stream", "waited_s")

    def __init__(self, status: int, body: bytes = b"", head: str = "", media_type: str = JSON) -> None:
        self.status = status
        self.body = body
        self.head = head
        self.media_type = media_type
        self.closes = False
        """Whether the connection is closed after this answer, whatever the client would like."""
        self.reserved_bytes = 0
        """What it takes of the room for answers until the client has it."""
        self.stream: Stream | None = None
        """In the place of a body whose length is not known. It is called once, unless the request is a HEAD."""
        self.waited_s = 0.0
        """How long the answer was held back because the client asked for that: no part of its latency."""

    def to(self, request: Request) -> bytes:
        """Return the bytes that answer a request."""
        head = self._head_to(request)
        return head if request.method == "HEAD" or self.status in (304, 204) else head + self.body

    def pieces_to(self, request: Request) -> tuple[bytes, ...]:
        """Return the same without copying a large body."""
        if len(self.body) < _LARGE_BYTES or request.method == "HEAD":
            return (self.to(request),)
        return self._head_to(request), self.body

    def _head_to(self, request: Request) -> bytes:
        connection = ""
        if self.closes or not request.keep_alive:
            connection = "Connection: close\r\n"
        elif request.version < HttpVersion11:
            connection = "Connection: keep-alive\r\n"
        return self._head(connection)

    def alone(self) -> bytes:
        """Return the whole answer, for a connection that is closed after it and has no request to answer."""
        return self._head("Connection: close\r\n") + self.body

    def _head(self, connection: str) -> bytes:
        entity = ""
        if self.stream is not None:
            entity = f"Content-Type: {self.media_type}\r\nTransfer-Encoding: chunked\r\n"
        elif self.status not in (304, 204):
            entity = f"Content-Type: {self.media_type}\r\nContent-Length: {len(self.body)}\r\n"
        # A cache may make up how long it keeps a 404 that does not say so (RFC 9111, section 4.2.2).
        cache = "" if "Cache-Control: " in self.head else "Cache-Control: no-store\r\n"
        line, date = _STATUS_LINES[self.status], rfc822_formatted_time()
        return f"{line}{self.head}{cache}{entity}{connection}Date: {date}\r\nServer: themis\r\n\r\n".encode("latin-1")
