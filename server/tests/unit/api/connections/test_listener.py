"""The port of clients, on a real socket."""

from __future__ import annotations

import asyncio
import socket
from typing import cast

import uvloop

from themis_server.api.connections.connection import Server
from themis_server.api.connections.listener import Listener


class _Server:
    """Makes connections that echo after a moment, and closes the port when the first one is there."""

    size = 0

    def __init__(self) -> None:
        self.listener: Listener | None = None

    def close_idle(self) -> int:
        return 0

    def __call__(self) -> asyncio.Protocol:
        made = self

        class Echo(asyncio.Protocol):
            def connection_made(self, transport: asyncio.BaseTransport) -> None:
                self.transport = cast(asyncio.Transport, transport)
                assert made.listener is not None
                asyncio.get_running_loop().call_soon(made.listener.close)

            def data_received(self, data: bytes) -> None:
                asyncio.get_running_loop().call_later(0.05, self.transport.write, data)

        return Echo()


def test_an_accepted_connection_is_served_although_the_port_closes() -> None:
    async def run() -> bytes:
        sock = socket.create_server(("127.0.0.1", 0))
        sock.setblocking(False)
        server = _Server()
        listener = server.listener = Listener(
            sock, cast(Server, server), None, connections_max=10, handshake_timeout_s=1.0, reject=lambda _: None
        )
        listener.start()
        reader, writer = await asyncio.open_connection(*sock.getsockname())
        writer.write(b"there?")
        answer = await asyncio.wait_for(reader.read(100), 5.0)
        listener.abandon()
        writer.close()
        return answer

    assert uvloop.run(run()) == b"there?"
