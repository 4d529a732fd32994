"""The client port of a node that waits for its cluster.

Such a node has no catalog, users or topology, so `Edge` cannot run yet. It answers the liveness probe and
`themis-admin init`, and everything else with not_ready. Each connection carries one request.
"""

from __future__ import annotations

import asyncio
import re
import socket
import ssl
from collections.abc import Awaitable, Callable
from contextlib import suppress
from typing import Final

import msgspec

from themis_server.api.calls.problems import problem
from themis_server.api.messages.response import Response
from themis_server.errors import ThemisServerError, not_ready
from themis_server.ids import RequestIds

_CONNECTIONS_MAX: Final = 256
_EXCHANGE_S: Final = 15.0
_READ_BYTES: Final = 64 << 10
_TARGET: Final = re.compile(r"([A-Z]+) (/[!->@-~]{0,1023})")
_BEARER: Final = re.compile(r"\r\nAuthorization: *Bearer +(\S+)", re.IGNORECASE)


class WaitingPort:
    """Serves a bound socket until `Edge` takes it over.

    Args:
        reason: Returns what the node waits for.
        init: Takes the cluster secret, and returns the outcome of `themis-admin init`.
    """

    def __init__(self, reason: Callable[[], str], init: Callable[[str], Awaitable[str]]) -> None:
        self._reason = reason
        self._init = init
        self._ids = RequestIds()
        self._connections = 0
        self._server: asyncio.Server | None = None

    async def open(self, listener: socket.socket, tls: ssl.SSLContext | None) -> None:
        """Start accepting connections; raises `OSError`."""
        self._server = await asyncio.start_server(
            self._serve, sock=listener.dup(), ssl=tls, ssl_handshake_timeout=_EXCHANGE_S if tls else None
        )

    def close(self) -> None:
        """Stop accepting. The socket keeps listening, so no connection is refused during the handover."""
        if self._server is not None:
            self._server.close()
            self._server = None

    async def _serve(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        self._connections += 1
        try:
            # A client that is gone, too slow or not speaking HTTP gets no response.
            with suppress(OSError, EOFError, asyncio.LimitOverrunError):
                if self._connections <= _CONNECTIONS_MAX:
                    await asyncio.wait_for(self._exchange(reader, writer), _EXCHANGE_S)
        finally:
            self._connections -= 1
            writer.close()

    async def _exchange(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        head = (await reader.readuntil(b"\r\n\r\n")).decode("latin-1")
        if (target := _TARGET.match(head)) is None:
            return
        method, path = target.groups()
        try:
            response = await self._respond(method, path, head)
        except ThemisServerError as error:
            response = problem(error, instance=path, request_id=self._ids.next())
        if not writer.is_closing():
            writer.write(response.encode_standalone().removesuffix(response.body if method == "HEAD" else b""))
        while await reader.read(_READ_BYTES):
            pass  # closing with an unread body would reset the connection, and lose the response

    async def _respond(self, method: str, path: str, head: str) -> Response:
        if path == "/health/live" and method in ("GET", "HEAD"):
            return Response(200, b'{"status":"ok"}')
        if (method, path) == ("POST", "/init"):
            bearer = _BEARER.search(head)
            return Response(200, msgspec.json.encode({"outcome": await self._init(bearer[1] if bearer else "")}))
        raise not_ready(self._reason())
