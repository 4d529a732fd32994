"""Runaway queries: how soon after its limit one is stopped, and the impact on other requests."""

from __future__ import annotations

import contextlib
import http.client
import threading
import time
from collections.abc import Callable, Iterator
from typing import Any, Final

import msgspec

from benchmarks import process, servers
from benchmarks.bench import Bench
from benchmarks.figures import Figure, Series, Threshold
from benchmarks.load import flights, mixed, requests
from benchmarks.load.paced import LoadReport, Plan, Stream, WeightedTarget
from benchmarks.load.rows import fill
from benchmarks.peers.themisdb import ThemisDb
from benchmarks.scenarios.cluster_mixed import checked
from tools.demo.entities import PLANES

GONE_BAR = Threshold(1, at_least=False)
_MEMORY_BYTES: Final = 128 << 20
_FULL: Final = 0.9
"""A query counts as at its limit of memory when it has this share of it."""
_RUNTIME_S: Final = 1.0
_RATE_PER_S: Final = 200.0
_LOOK_S: Final = 0.005
_BUSY_S: Final = 0.1
"""A process that has used so much CPU works on the query, and was not just started."""
_TIMEOUT_S: Final = 30.0

_HUNGRY: Final = "LET much = (FOR i IN 1..1000000000 RETURN [i]) RETURN LENGTH(much)"
_STUCK: Final = 'RETURN REGEX_TEST(CONCAT(REPEAT("a", 60), "!"), "^(a|aa)+$")'
_ENDLESS: Final = "FOR i IN 1..1000000000000 FILTER i < 0 RETURN i"


class _BackgroundQuery:
    """A query that was sent in a thread of its own."""

    def __init__(self, node: servers.RunningServer, text: str, **more: Any) -> None:
        self.answer: tuple[int, dict[str, Any]] | None = None
        self.answered_s = 0.0
        self._body = msgspec.json.encode({"query": text, **more})
        self._node = node
        self._thread = threading.Thread(target=self._ask)
        self._thread.start()

    def _ask(self) -> None:
        status, answer = servers.ask(self._node.port, "POST", "/query/aql", self._body)
        self.answered_s = time.monotonic()
        self.answer = status, msgspec.json.decode(answer)

    @property
    def is_over(self) -> bool:
        """Whether it was answered."""
        return self.answer is not None

    def failed_with(self, code: str) -> float:
        """Wait for the answer, which has to be this error; return when it came."""
        self._thread.join(_TIMEOUT_S)
        if self.answer is None or self.answer[1].get("code") != code:
            raise servers.ServerError(f"a query should have ended in {code}, and was answered {self.answer}")
        return self.answered_s


def run(bench: Bench) -> list[Figure]:
    """Ask for too much in several ways, while others read documents all the time."""
    (planes, _) = flights.write(bench.scratch, 0)
    reads = (requests.get(f"/entity/{flights.urn(PLANES, uuid)}") for uuid, _ in planes)
    file = requests.write_file(bench.scratch / "get.requests", reads)
    with servers.themis(bench.scratch / "node") as node:
        fill(node.port, [planes])
        ThemisDb(node.pid, node.port).query("RETURN 1")  # what workers are forked from has started when it is answered
        stream = Stream("read", 1, [WeightedTarget(servers.HOST, node.port, str(file))])
        figures = []
        for name, overrun in (
            ("a query that eats memory: gone after its limit", _hungry),
            ("a regular expression that never ends: gone after its limit", _stuck),
            ("a query that is stopped: gone", _stopped),
            ("a query whose caller hangs up: gone", _left),
        ):
            bench.say(name)
            with _reading(stream) as accounts:
                took = [overrun(node) for _ in range(bench.effort.rounds)]
            p99_ms = max(checked(account).latency_ms(0.99) for account in accounts)
            gets = sum(account.requests for account in accounts)
            series = Series(name, "s", tuple(took))
            note = f"the slowest counts; {gets:,} GETs meanwhile, none failed, p99 {p99_ms:.1f} ms"
            figures.append(Figure(name, max(took), "s", GONE_BAR, (series,), note))
    return figures


@contextlib.contextmanager
def _reading(stream: Stream) -> Iterator[list[LoadReport]]:
    """Read documents all the time; what became of the requests is in the list afterwards."""
    over, accounts = threading.Event(), list[LoadReport]()

    def read() -> None:
        while not over.is_set():
            accounts.append(mixed.run(Plan(_RATE_PER_S, 2.0, len(accounts), [stream])))

    thread = threading.Thread(target=read)
    thread.start()
    try:
        yield accounts
    finally:
        over.set()
        thread.join()


# Each returns how many seconds after its limit a query was gone: answered, and its process ended.


def _hungry(node: servers.RunningServer) -> float:
    before = process.pss_bytes(node.pid)
    asked = _BackgroundQuery(node, _HUNGRY, options={"memory_limit": _MEMORY_BYTES})
    workers = _working(node)
    _wait("it takes memory", lambda: process.pss_bytes(node.pid) - before > _FULL * _MEMORY_BYTES or asked.is_over)
    limit_s = time.monotonic()
    return max(asked.failed_with("query_limit"), _gone(node, workers)) - limit_s


def _stuck(node: servers.RunningServer) -> float:
    begun_s = time.monotonic()
    asked = _BackgroundQuery(node, _STUCK, options={"max_runtime_ms": int(_RUNTIME_S * 1000)})
    workers = _working(node)
    return max(asked.failed_with("query_limit"), _gone(node, workers)) - begun_s - _RUNTIME_S


def _stopped(node: servers.RunningServer) -> float:
    asked = _BackgroundQuery(node, _ENDLESS, query_id="runaway")
    workers = _working(node)
    begun_s = time.monotonic()
    servers.ask(node.port, "DELETE", "/query/running/runaway")
    return max(asked.failed_with("query_stopped"), _gone(node, workers)) - begun_s


def _left(node: servers.RunningServer) -> float:
    connection = http.client.HTTPConnection(servers.HOST, node.port)
    json = {"Content-Type": "application/json"}
    connection.request("POST", "/query/aql", msgspec.json.encode({"query": _ENDLESS}), json)
    workers = _working(node)
    begun_s = time.monotonic()
    connection.close()
    return _gone(node, workers) - begun_s


def _working(node: servers.RunningServer) -> set[int]:
    """Wait until processes of queries work; return their ids."""
    before = process.descendants_s(node.pid)
    found: set[int] = set()

    def works() -> bool:
        nonlocal found
        now = process.descendants_s(node.pid)
        found = {pid for pid, used_s in now.items() if used_s > before.get(pid, 0.0) + _BUSY_S}
        return bool(found)

    _wait("a query works", works)
    return found


def _gone(node: servers.RunningServer, workers: set[int]) -> float:
    """Wait until processes have ended; return when."""
    _wait("a query is gone", lambda: workers.isdisjoint(process.descendants_s(node.pid)))
    return time.monotonic()


def _wait(what: str, until: Callable[[], bool]) -> None:
    deadline_s = time.monotonic() + _TIMEOUT_S
    while not until():
        if time.monotonic() > deadline_s:
            raise servers.ServerError(f"waited {_TIMEOUT_S:.0f} s in vain until {what}")
        time.sleep(_LOOK_S)
