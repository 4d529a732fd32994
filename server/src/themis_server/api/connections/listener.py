"""Accepts connections on the client port, up to the number of available file descriptors.

    accept -> at the limit? evict the longest idle -> TLS handshake, if enabled -> Connection

An asyncio server would keep accepting until the node could not open its own files, and could not switch to a renewed
certificate.
"""

from __future__ import annotations

import asyncio
import socket
import ssl
from collections.abc import Callable
from contextlib import suppress
from typing import Final

from themis_server.api.connections.connection import Server
from themis_server.gateway.request.write_tag import WriteTag
from themis_server.observability.log import get_logger
from themis_server.security.rights import Principal

_BACKLOG: Final = 1024
_ACCEPTS_PER_ITERATION: Final = 32
_PAUSE_S: Final = 0.1
_log = get_logger(__name__).limited()


class Listener:
    """Accepts connections once started. Event loop only."""

    def __init__(
        self,
        sock: socket.socket,
        server: Server,
        tls: ssl.SSLContext | None,
        *,
        connections_max: int,
        handshake_timeout_s: float,
        reject: Callable[[socket.socket], None],
    ) -> None:
        """Prepare to listen.

        Args:
            sock: bound and non-blocking.
            server: creates the connections and knows which are idle.
            tls: for future connections; may be replaced at any time.
            connections_max: the maximum number of open connections.
            handshake_timeout_s: the timeout of the TLS handshake.
            reject: notifies a client that the limit is reached.
        """
        self.tls = tls
        self._sock = sock
        self._server = server
        self._connections_max = connections_max
        self._handshake_timeout_s = None if tls is None else handshake_timeout_s
        self._reject = reject
        self._loop = asyncio.get_running_loop()
        self._connecting: set[asyncio.Task[None]] = set()
        self._paused: asyncio.TimerHandle | None = None
        self._evicted = 0
        """The number of evicted connections whose slots have not been reused yet."""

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
        """Cancel pending TLS handshakes; plain connections are established immediately anyway."""
        if self.tls is not None:
            for task in self._connecting:
                task.cancel()

    def _accept(self) -> None:
        for _ in range(_ACCEPTS_PER_ITERATION):
            try:
                sock, _address = self._sock.accept()
            except (BlockingIOError, InterruptedError, ConnectionAbortedError):
                return
            except OSError as error:  # out of descriptors or memory: retry shortly
                _log.error("http.accept.failed", why=str(error))
                self._server.close_idle()
                self._loop.remove_reader(self._sock)
                self._paused = self._loop.call_later(_PAUSE_S, self._resume)
                return
            sock.setblocking(False)
            if self._has_room():
                self.serve(sock, self.tls, None)
            else:
                with suppress(OSError):
                    self._reject(sock)
                sock.close()

    def serve(
        self, sock: socket.socket, tls: ssl.SSLContext | None, delegate: Principal | None, write: WriteTag | None = None
    ) -> None:
        """Serve a non-blocking socket as a connection; see `Origin.delegate`."""
        task = self._loop.create_task(self._connect(sock, tls, delegate, write))
        self._connecting.add(task)
        task.add_done_callback(self._connecting.discard)

    def _resume(self) -> None:
        self._paused = None
        self._loop.add_reader(self._sock, self._accept)

    def _has_room(self) -> bool:
        if self._server.size + len(self._connecting) < self._connections_max:
            self._evicted = 0
            return True
        if not self._evicted:
            self._evicted = self._server.close_idle()
            if not self._evicted:
                return False
            _log.warning("http.connections.closed", idle=self._evicted, limit=self._connections_max)
        self._evicted -= 1
        return True

    async def _connect(
        self, sock: socket.socket, tls: ssl.SSLContext | None, delegate: Principal | None, write: WriteTag | None
    ) -> None:
        protocol = self._server if delegate is None else lambda: self._server(delegate, write)
        try:
            await self._loop.connect_accepted_socket(
                protocol,
                sock,
                ssl=tls,
                ssl_handshake_timeout=self._handshake_timeout_s if tls else None,
            )
        except OSError:  # it is gone already, or the handshake failed
            sock.close()
