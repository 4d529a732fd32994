"""Fixed-rate load generator: `python -m benchmarks.load.paced`, with a `Plan` as JSON on standard input.

It is an open loop: request i is due at i / rate, is sent on the first free connection, and its latency counts from its
due time. A server that stalls for a second is charged for every request of that second, which a closed loop would not
have sent.

It runs in its own process so that nothing else delays requests, and prints a `LoadReport` as JSON.
"""

from __future__ import annotations

import asyncio
import random
import ssl
import sys
import time
from array import array
from collections import deque
from pathlib import Path
from typing import cast

import msgspec
import uvloop

from benchmarks.load.requests import completed

_DRAIN_S = 5.0
_CONNECT_TIMEOUT_S = 1.0
_HANDSHAKE_TIMEOUT_S = 10.0
_TLS_CONNECTIONS_MAX = 32
"""Requests queue during the first handshakes, and a further connection for each would prolong that."""
_NAP_S = 0.001
# Times are of time.monotonic(): that of uvloop stands still during a turn, and counts whole milliseconds.


class WeightedTarget(msgspec.Struct, frozen=True):
    """A server, its file of requests, and its weight among the targets of a stream."""

    host: str
    port: int
    requests: str
    weight: float = 1.0


class Stream(msgspec.Struct, frozen=True):
    """Requests of one kind, and their share of the rate."""

    name: str
    share: float
    targets: list[WeightedTarget]


class Plan(msgspec.Struct, frozen=True):
    """The rate, duration and requests of a load."""

    rate_per_s: float
    duration_s: float
    seed: int
    streams: list[Stream]
    warm_up_s: float = 0.0
    """Requests during the warm-up are not counted."""
    connections_max: int = 100
    """Per server; further requests are queued. An overloaded node may refuse more."""
    ca: str = ""
    """The file with the CA of the servers; empty for plain HTTP."""


class StreamStatistics(msgspec.Struct, frozen=True):
    """The results of one stream; latencies and lags are in milliseconds, ascending."""

    name: str
    failed: dict[str, int]
    latencies_ms: list[float]
    lags_ms: list[float]
    """The values of the `Themis-Lag-Ms` response header."""


class LoadReport(msgspec.Struct, frozen=True):
    """The results of all streams."""

    requests: int
    """How many were due."""
    generator_delay_ms: float
    """The p99 of the generator's own delay. More than a few milliseconds distorts the latencies."""
    streams: list[StreamStatistics]

    @property
    def failed(self) -> dict[str, int]:
        """The number of failed requests, by cause."""
        total: dict[str, int] = {}
        for stream in self.streams:
            for what, count in stream.failed.items():
                total[what] = total.get(what, 0) + count
        return total

    def latency_ms(self, share: float) -> float:
        """Return a latency quantile over all streams; infinite if no request succeeded."""
        return quantile(sorted(latency for stream in self.streams for latency in stream.latencies_ms), share)

    def stream(self, name: str) -> StreamStatistics:
        """Return the results of one stream."""
        return next(stream for stream in self.streams if stream.name == name)


def quantile(ascending: list[float], share: float) -> float:
    """Return the value that `share` of the values do not exceed; infinite if there are none."""
    return ascending[min(int(len(ascending) * share), len(ascending) - 1)] if ascending else float("inf")


class _StreamRecorder:
    """Collects the results of one stream."""

    def __init__(self, stream: Stream) -> None:
        self.name = stream.name
        self.failed: dict[str, int] = {}
        self.latencies_ms = array("d")
        self.lags_ms = array("d")

    def fail(self, what: str) -> None:
        self.failed[what] = self.failed.get(what, 0) + 1

    def closed(self) -> StreamStatistics:
        return StreamStatistics(self.name, self.failed, sorted(self.latencies_ms), sorted(self.lags_ms))


class _ScheduledRequest:
    """A request that is due."""

    __slots__ = ("counts", "due_s", "recorder", "request")

    def __init__(self, due_s: float, request: bytes, recorder: _StreamRecorder, counts: bool) -> None:
        self.due_s = due_s
        self.request = request
        self.recorder = recorder
        self.counts = counts


class _Server:
    """The connection pool and request queue of one server."""

    def __init__(self, host: str, port: int, loop: asyncio.AbstractEventLoop, plan: Plan) -> None:
        self._connections_max = min(plan.connections_max, _TLS_CONNECTIONS_MAX) if plan.ca else plan.connections_max
        self._tls = ssl.create_default_context(cafile=plan.ca) if plan.ca else None
        self._host, self._port, self._loop = host, port, loop
        self._count = 0
        self._open_ones: set[_Connection] = set()
        self.free: list[_Connection] = []
        self.waiting: deque[_ScheduledRequest] = deque()
        self._openings: set[asyncio.Task[None]] = set()

    @property
    def busy(self) -> bool:
        return bool(self.waiting or self._openings) or self._count > len(self.free)

    def send(self, sent: _ScheduledRequest) -> None:
        if self.free:
            self.free.pop().send(sent)
            return
        self.waiting.append(sent)
        if self._count < self._connections_max:
            self._count += 1
            task = self._loop.create_task(self._open())
            self._openings.add(task)
            task.add_done_callback(self._openings.discard)

    async def _open(self) -> None:
        try:
            async with asyncio.timeout(_HANDSHAKE_TIMEOUT_S if self._tls else _CONNECT_TIMEOUT_S):
                await self._loop.create_connection(lambda: _Connection(self), self._host, self._port, ssl=self._tls)
        except OSError:  # a time-out is one, too
            self._count -= 1
            if self.waiting and (sent := self.waiting.popleft()).counts:
                sent.recorder.fail("connect")

    def close(self) -> None:
        """Close all connections, and count pending requests as unanswered."""
        for sent in self.waiting:
            if sent.counts:
                sent.recorder.fail("unanswered")
        self.waiting.clear()
        for task in self._openings:
            task.cancel()
        for connection in list(self._open_ones):
            connection.close()

    def release(self, connection: _Connection) -> None:
        """Return an idle connection to the pool."""
        self._open_ones.add(connection)
        if self.waiting:
            connection.send(self.waiting.popleft())
        else:
            self.free.append(connection)

    def lose(self, connection: _Connection) -> None:
        """Forget a connection that is closed."""
        self._count -= 1
        self._open_ones.discard(connection)
        if connection in self.free:
            self.free.remove(connection)


class _Connection(asyncio.Protocol):
    """A connection with one request on it at a time."""

    def __init__(self, server: _Server) -> None:
        self._server = server
        self._transport: asyncio.Transport | None = None
        self._sent: _ScheduledRequest | None = None
        self._received = b""
        self._wanted = 0

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        self._transport = cast(asyncio.Transport, transport)  # uvloop's are not derived from it
        self._server.release(self)

    def close(self) -> None:
        if self._sent is not None and self._sent.counts:
            self._sent.recorder.fail("unanswered")
        self._sent = None
        if self._transport is not None:
            self._transport.abort()

    def send(self, sent: _ScheduledRequest) -> None:
        assert self._transport is not None
        self._sent, self._received, self._wanted = sent, b"", 0
        self._transport.write(completed(sent.request))

    def data_received(self, data: bytes) -> None:
        received = self._received = self._received + data if self._received else data
        if not self._wanted:
            end = received.find(b"\r\n\r\n")
            if end < 0:
                return
            self._wanted = end + 4 + int(_field(received, b"\r\nContent-Length: ", end) or 0)
        if len(received) >= self._wanted and self._sent is not None:
            sent, self._sent = self._sent, None
            self._settle(sent, received)
            self._server.release(self)

    def _settle(self, sent: _ScheduledRequest, answer: bytes) -> None:
        if not sent.counts:
            return
        if answer[9:10] != b"2":
            sent.recorder.fail(answer[9:12].decode())
            return
        sent.recorder.latencies_ms.append((time.monotonic() - sent.due_s) * 1000)
        lag = _field(answer, b"\r\nThemis-Lag-Ms: ", self._wanted)
        if lag:
            sent.recorder.lags_ms.append(float(lag))

    def connection_lost(self, _error: Exception | None) -> None:
        if self._sent is not None and self._sent.counts:
            self._sent.recorder.fail("lost")
        self._server.lose(self)


def _field(answer: bytes, name: bytes, end: int) -> bytes:
    at = answer.find(name, 0, end)
    return answer[at + len(name) : answer.index(b"\r\n", at + len(name))] if at >= 0 else b""


class _Choice:
    """The targets and requests from which a stream draws."""

    def __init__(self, stream: Stream, recorder: _StreamRecorder, server: dict[tuple[str, int], _Server]) -> None:
        self.recorder = recorder
        self.weights = [target.weight for target in stream.targets]
        self.targets = [
            (server[target.host, target.port], read_file(Path(target.requests))) for target in stream.targets
        ]


async def send(plan: Plan) -> LoadReport:
    """Run a plan, and wait briefly for the last responses."""
    loop = asyncio.get_running_loop()
    source = random.Random(plan.seed)
    addresses = {(target.host, target.port) for stream in plan.streams for target in stream.targets}
    servers = {address: _Server(*address, loop, plan) for address in addresses}
    choices = [_Choice(stream, _StreamRecorder(stream), servers) for stream in plan.streams]
    shares = [stream.share for stream in plan.streams]
    generator_delay_ms = array("d")
    begun_s = time.monotonic() + _NAP_S
    warm = int(plan.warm_up_s * plan.rate_per_s)
    total = warm + int(plan.duration_s * plan.rate_per_s)
    number = 0
    while number < total:
        now_s = time.monotonic()
        generator_delay_ms.append((now_s - begun_s - number / plan.rate_per_s) * 1000)
        while number < total and (due_s := begun_s + number / plan.rate_per_s) <= now_s:
            (choice,) = source.choices(choices, shares)
            ((server, requests),) = source.choices(choice.targets, choice.weights)
            server.send(_ScheduledRequest(due_s, source.choice(requests), choice.recorder, number >= warm))
            number += 1
        await asyncio.sleep(max(_NAP_S, begun_s + number / plan.rate_per_s - time.monotonic()))
    end_s = time.monotonic() + _DRAIN_S
    while any(server.busy for server in servers.values()) and time.monotonic() < end_s:
        await asyncio.sleep(_NAP_S)
    for server in servers.values():
        server.close()
    await asyncio.sleep(_NAP_S)
    tallies = [choice.recorder.closed() for choice in choices]
    return LoadReport(total - warm, quantile(sorted(generator_delay_ms), 0.99), tallies)


def read_file(path: Path) -> list[bytes]:
    """Read the requests that `requests.write_file` wrote."""
    found = []
    with path.open("rb") as file:
        while length := file.readline():
            found.append(file.read(int(length)))
    return found


def main() -> None:
    """Read the plan, run it, and print the report."""
    plan = msgspec.json.decode(sys.stdin.buffer.read(), type=Plan)
    with asyncio.Runner(loop_factory=uvloop.new_event_loop) as runner:
        report = runner.run(send(plan))
    sys.stdout.buffer.write(msgspec.json.encode(report))


if __name__ == "__main__":
    main()
