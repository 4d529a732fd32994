"""A lightweight HTTP request object on top of aiohttp's parser."""

from __future__ import annotations

import asyncio
from collections.abc import Callable
from dataclasses import dataclass
from typing import TYPE_CHECKING, Final

from aiohttp.helpers import set_exception
from aiohttp.http import HttpVersion11
from aiohttp.streams import EMPTY_PAYLOAD

from themis_server.gateway.request.write_tag import WriteTag
from themis_server.security.rights import NOBODY, Principal

if TYPE_CHECKING:
    from aiohttp import StreamReader
    from aiohttp.http import HttpVersion, RawRequestMessage
    from multidict import CIMultiDictProxy

PARTS_MAX: Final = 64
"""The limit of a multiplexed request. Responses announce it, so that an SDK need not probe for the operation."""
LAST_HEADERS: Final = f"\r\nThemis-Multiplex: {PARTS_MAX}\r\nServer: themis\r\n\r\n"
LAST_HEADERS_FOR_PROXY: Final = "\r\nServer: themis\r\n\r\n"
"""Multiplexing would hide the methods and paths by which a proxy routes, authorizes and logs."""


@dataclass(slots=True)
class Origin:
    """What is known about the other end of a connection."""

    address: str = ""
    """The client of the current request: `peer`, unless that is a trusted proxy."""
    peer: str = ""
    delegate: Principal | None = None
    """For a child process of the node: on whose behalf it runs."""
    write: WriteTag | None = None
    """For such a process: all that it imports is one write."""
    certified: Principal = NOBODY
    """The user of its client certificate, once a request has looked that up."""
    is_owner: bool | None = None
    """Whether it is the node's user or root, once a request has looked that up."""
    last_headers: str = LAST_HEADERS
    """They end the head of each response to it."""


class Request:
    """One request on a connection. Its parts are those that aiohttp's parser made."""

    __slots__ = (
        "content",
        "headers",
        "keep_alive",
        "method",
        "on_disconnect",
        "origin",
        "target",
        "transport",
        "version",
    )

    def __init__(
        self,
        message: RawRequestMessage,
        content: StreamReader,
        transport: asyncio.Transport | None = None,
        origin: Origin | None = None,
    ) -> None:
        self.method: str = message.method
        self.target: str = message.path
        """The request target: path and query, undecoded."""
        self.version: HttpVersion = message.version
        self.headers: CIMultiDictProxy[str] = message.headers
        # HTTP/1.0 has no chunked encoding, so the framing of such a request is ambiguous (RFC 9112, section 6.1).
        self.keep_alive: bool = not (message.should_close or (message.chunked and message.version < HttpVersion11))
        """Whether the connection may stay open after this request."""
        self.content = content
        self.transport = transport
        self.origin = origin or Origin()
        self.on_disconnect: Callable[[], object] | None = None
        """Called if the connection is lost before the response is sent."""

    def buffered_body(self) -> bytes | None:
        """Return the body if it is fully buffered and unread; otherwise None, and it must be awaited from `content`.

        `StreamReader.read_nowait` would go through the parser again to see whether more is coming.
        """
        content = self.content
        if content is EMPTY_PAYLOAD:
            return b""
        if not content.is_eof():
            return None
        chunks = content._buffer
        return chunks[0] if len(chunks) == 1 else b"".join(chunks)

    def _cancel(self, error: BaseException) -> None:
        """Fail the body because the connection is lost. aiohttp calls this method by name."""
        set_exception(self.content, error)
        if self.on_disconnect is not None:
            self.on_disconnect()
