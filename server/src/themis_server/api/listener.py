"""The port of clients: takes as many connections as there are descriptors for.

    accept -> room? else those go that were idle longest -> TLS, if there is any -> Connection

A server of the event loop would go on accepting until the node cannot open its own files. It would also stay with the
certificate that it began with.
"""

from __future__ import annotations

import asyncio
import socket
import ssl
from collections.abc import Callable
from contextlib import suppress
from typing import Final

from themis_server.api.connection import Server
from themis_server.observability.log import get_logger

_BACKLOG: Final = 1024
_ACCEPTS_A_TURN: Final = 32
_PAUSE_S: Final = 0.1
_log = get_logger(__name__).limited()


class Listener:
    """Accepts connections from `start` on. Belongs to the event loop."""

    def __init__(
        self,
        sock: socket.socket,
        server: Server,
        tls: ssl.SSLContext | None,
        *,
        connections_max: int,
        handshake_timeout_s: float,
        refuse: Callable[[socket.socket], None],
    ) -> None:
        """Prepare.

        Args:
            sock: bound, and not blocking.
            server: makes the connections, and knows which are idle.
            tls: for the connections to come; may be replaced at any time.
            connections_max: how many connections there may be at once.
            handshake_timeout_s: how long a client may take for TLS.
            refuse: tells a client that there are too many.
        """
        self.tls = tls
        self._sock = sock
        self._server = server
        self._connections_max = connections_max
        self._handshake_timeout_s = None if tls is None else handshake_timeout_s
        self._refuse = refuse
        self._loop = asyncio.get_running_loop()
        self._arriving: set[asyncio.Task[None]] = set()
        self._paused: asyncio.TimerHandle | None = None
        self._leaving = 0
        """Of the connections that are being closed, so many have no newcomer in their place yet."""

    def start(self) -> None:
        """Listen; raises `OSError`."""
        self._sock.listen(_BACKLOG)
        self._loop.add_reader(self._sock, self._accept)

    def close(self) -> None:
        """Accept no more."""
        if self._paused is not None:
            self._paused.cancel()
        self._loop.remove_reader(self._sock)
        self._sock.close()

    def abandon(self) -> None:
        """Give up on those who are still about TLS; the others have their connections, or get them at once."""
        if self.tls is not None:
            for arriving in self._arriving:
                arriving.cancel()

    def _accept(self) -> None:
        for _ in range(_ACCEPTS_A_TURN):
            try:
                sock, _address = self._sock.accept()
            except (BlockingIOError, InterruptedError, ConnectionAbortedError):
                return
            except OSError as error:  # no descriptor or no memory: whoever waits there is taken a moment later
                _log.error("http.accept.failed", why=str(error))
                self._server.close_idle()
                self._loop.remove_reader(self._sock)
                self._paused = self._loop.call_later(_PAUSE_S, self._resume)
                return
            sock.setblocking(False)
            if self._has_room():
                self.serve(sock, self.tls)
            else:
                with suppress(OSError):
                    self._refuse(sock)
                sock.close()

    def serve(self, sock: socket.socket, tls: ssl.SSLContext | None) -> None:
        """Make a connection of a socket that does not block."""
        task = self._loop.create_task(self._take(sock, tls))
        self._arriving.add(task)
        task.add_done_callback(self._arriving.discard)

    def _resume(self) -> None:
        self._paused = None
        self._loop.add_reader(self._sock, self._accept)

    def _has_room(self) -> bool:
        if self._server.size + len(self._arriving) < self._connections_max:
            self._leaving = 0
            return True
        if not self._leaving:
            self._leaving = self._server.close_idle()
            if not self._leaving:
                return False
            _log.warning("http.connections.closed", idle=self._leaving, limit=self._connections_max)
        self._leaving -= 1
        return True

    async def _take(self, sock: socket.socket, tls: ssl.SSLContext | None) -> None:
        try:
            await self._loop.connect_accepted_socket(
                self._server, sock, ssl=tls, ssl_handshake_timeout=self._handshake_timeout_s if tls else None
            )
        except OSError:  # it is gone already, or the handshake failed
            sock.close()
