"""When the HTTP timeouts end a connection, on real sockets and a clock that the test advances."""

import asyncio
import socket
from types import SimpleNamespace
from unittest.mock import MagicMock

import pytest

from themis_server._generated.operations import OPERATIONS
from themis_server.api.edge import Edge
from themis_server.api.messages.response import Response
from themis_server.config import Config
from themis_server.config.sections import Limits
from themis_server.observability.instruments import Instruments

_STEP_S = 0.125
_HEAD_S, _BODY_S, _IDLE_S = 3, 7, 20
_LINGER_S = 2
_GET = b"GET /version HTTP/1.1\r\nHost: localhost\r\n"
_PUT = b"PUT /entity/x HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\n"


class ManualClockLoop(asyncio.SelectorEventLoop):
    now_s = 1000.0

    def time(self):
        return self.now_s


async def _handle(call):
    if call.request.method == "PUT":
        await call.body()
    return Response(200, b"{}")


async def _events(sent, trickled):
    """Return the seconds until each status arrived, and until the connection was closed."""
    config = Config(limits=Limits(header_timeout_s=_HEAD_S, body_timeout_s=_BODY_S, idle_timeout_s=_IDLE_S))
    handlers = {operation.operation_id: _handle for operation in OPERATIONS}
    topology = SimpleNamespace(epoch=1, table_epoch=0, current=SimpleNamespace(shards=()))
    edge = Edge(config, handlers, Instruments("test"), topology, MagicMock(), MagicMock(), MagicMock(), MagicMock())
    edge.listen(socket.create_server(("127.0.0.1", 0)), None, connections_max=10)
    client, served = socket.socketpair()  # unlike TCP, it delivers at once
    edge.admit(served, MagicMock())
    events = {}
    with client:
        client.setblocking(False)
        client.send(sent)
        for step in range(int(3 * _IDLE_S / _STEP_S)):
            for _ in range(20):
                await asyncio.sleep(0)
            try:
                while data := client.recv(1 << 16):
                    events[int(data.split()[1])] = step * _STEP_S
            except BlockingIOError:
                client.send(trickled)
                asyncio.get_running_loop().now_s += _STEP_S
            else:
                events["closed"] = step * _STEP_S
                break
    await edge.close()
    return events


_BODY_TIMEOUT = {408: _BODY_S, "closed": _BODY_S + _LINGER_S}
_CASES = {
    "silence": (b"", b"", {408: _HEAD_S, "closed": _HEAD_S}),
    "trickling head": (_GET + b"X-Slow: ", b"1", {408: _HEAD_S, "closed": _HEAD_S}),
    "second head": (_GET + b"\r\nGET /ver", b"", {200: 0, 408: _HEAD_S, "closed": _HEAD_S}),
    "missing body": (_PUT + b"Content-Length: 100\r\n\r\n", b"", _BODY_TIMEOUT),
    "missing chunks": (_PUT + b"Transfer-Encoding: chunked\r\n\r\n", b"", _BODY_TIMEOUT),
    "trickling body": (_PUT + b"Content-Length: 1000\r\n\r\n", b" ", _BODY_TIMEOUT),
    "unwanted body": (_GET + b"Content-Length: 1000\r\n\r\n", b"", {200: 0, "closed": _LINGER_S}),
    "idle": (_GET + b"\r\n", b"", {200: 0, "closed": _IDLE_S}),
}


@pytest.mark.parametrize(("sent", "trickled", "expected"), _CASES.values(), ids=_CASES)
def test_a_timeout_strikes_within_half_a_second_of_its_limit(sent, trickled, expected):
    with asyncio.Runner(loop_factory=ManualClockLoop) as runner:
        events = runner.run(_events(sent, trickled))

    assert events == {event: pytest.approx(limit_s + 0.25, abs=0.25) for event, limit_s in expected.items()}
