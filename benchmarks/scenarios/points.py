"""Time series: ingesting points as agents send them and in blocks, then windowed queries over one day."""

from __future__ import annotations

import http.client
import time
from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from contextlib import ExitStack, closing
from pathlib import Path
from random import Random
from typing import Any, Final

import msgspec

from benchmarks import process, rounds, servers
from benchmarks.bench import Bench
from benchmarks.figures import Figure, Series, Threshold, paired_ratio
from benchmarks.load import requests
from benchmarks.load.wrk import Load
from benchmarks.peers.peer import Contender, PeerMissingError
from benchmarks.peers.victoria import Victoria, victoria
from themis_server.storage.rocks import RocksEngine
from themis_server.storage.tuning import Role
from themis_server.timeseries.blocks import point_count
from themis_server.timeseries.rows import MULTI_SERIES

WRITTEN: Final = Threshold(150_000)
ASKED: Final = Threshold(100, at_least=False)
PACKED: Final = Threshold(2.6, at_least=False)
_CONNECTIONS: Final = 4
_NAMESPACE: Final = "metrics"
_MINUTE_MS: Final = 60_000
_DAY: Final = 1440
_WINDOW: Final = 5
_BEGIN_MS: Final = 1_767_225_600_000
_REQUESTS: Final = 200
_BLOCK: Final = 1000
_MS: Final = 1000
_PACKED_AFTER_S: Final = 20
"""A node looks every 15 s for points that are to be packed."""


def run(bench: Bench) -> list[Figure]:
    """Measure one after the other, each in a collection of its own."""
    hosts = bench.stored // 100
    with servers.themis(bench.scratch / "node") as node:
        taken = []
        for what, bodies in (
            (f"a point of each of {hosts:,} series a request", _samples("samples", hosts, _REQUESTS)),
            (f"{_BLOCK:,} points of one series a request", _blocks(hosts)),
        ):
            bench.say(what)
            made = (requests.send("POST", "/timeseries/append", body) for body in bodies)
            load = Load(requests.write_file(bench.scratch / "points.requests", made), _CONNECTIONS)
            (samples,) = rounds.alternate(bench.effort, [rounds.contender(node, load)])
            points = hosts if "each" in what else _BLOCK
            taken.append(rounds.per_cpu_s(what, samples, times=points, unit="points/CPU-s"))
        figures = [
            Figure(f"points written, {series.name}", series.median, "points/CPU-s", WRITTEN, (series,))
            for series in taken
        ]
        bench.say(f"a day of {hosts:,} series")
        for body in _samples("day", hosts, _DAY):
            _ask(node.port, "/timeseries/append", body)
        time.sleep(_PACKED_AFTER_S)
        process.wait_until_quiet(node.pid, timeout_s=60)
        figures += _windows(bench, node, hosts)
    return [*figures, _size(bench.scratch / "node" / "data")]


def _size(data: Path) -> Figure:
    """Weigh the blocks of the collection that was made last, with their keys, before RocksDB compresses anything."""
    sizes, counts = Counter[bytes](), Counter[bytes]()
    with closing(RocksEngine(data, Role.STATE)) as state:
        for key, block in state.scan(b"W", b"X"):  # W shard collection:4 bucket:4 series:16 version:8
            collection, series = key[-32:-28], key[-24:-8]
            is_packed = series != MULTI_SERIES
            sizes[collection] += len(key) + len(block) if is_packed else 0
            counts[collection] += point_count(block) if is_packed else 0
    day = max(counts)
    if not counts[day]:
        raise servers.ServerError("no point of the day was packed")
    note = f"{counts[day]:,} random readings between 50 and 70, with one decimal"
    return Figure("a packed point", sizes[day] / counts[day], "bytes", PACKED, note=note)


def _series(hosts: Sequence[int], first: int, count: int, random: Random) -> list[dict[str, Any]]:
    times = [_BEGIN_MS + _MINUTE_MS * minute for minute in range(first, first + count)]
    return [
        {
            "tags": {"host": f"host-{host}", "dc": "fra" if host % 2 else "ber"},
            "time": times,
            "values": {"usage": [round(50 + 20 * random.random(), 1) for _ in times]},
        }
        for host in hosts
    ]


def _body(collection: str, series: list[dict[str, Any]]) -> bytes:
    return msgspec.json.encode({"namespace": _NAMESPACE, "collection": collection, "series": series})


def _samples(collection: str, hosts: int, minutes: int) -> Iterator[bytes]:
    """Yield what an agent sends, minute by minute."""
    random = Random(1)
    for minute in range(minutes):
        yield _body(collection, _series(range(hosts), minute, 1, random))


def _blocks(hosts: int) -> Iterator[bytes]:
    random = Random(2)
    for number in range(_REQUESTS):
        yield _body("blocks", _series([number % hosts], number * _BLOCK, _BLOCK, random))


def _ask(port: int, path: str, body: bytes) -> bytes:
    status, answer = servers.ask(port, "POST", path, body)
    if status != http.client.OK:
        raise servers.ServerError(f"{path} was answered {status}: {answer[:300]!r}")
    return answer


def _windows(bench: Bench, node: servers.RunningServer, hosts: int) -> list[Figure]:
    """Ask for averages of five minutes of all series, here and of a peer."""
    asked = {"namespace": _NAMESPACE, "collection": "day", "every": f"{_WINDOW}m", "aggregates": ["avg"]}

    def ours() -> bytes:
        return _ask(node.port, "/timeseries/query", msgspec.json.encode(asked))

    found = msgspec.json.decode(ours())["series"]
    if len(found) != hosts or len(found[0]["time"]) != _DAY // _WINDOW:
        raise servers.ServerError(f"a day was answered with {len(found)} series")
    contenders, note = {"ThemisDB": _timed(ours)}, ""
    with ExitStack() as stack:
        try:
            contenders[Victoria.name] = _timed(_of_peer(stack.enter_context(victoria(bench.scratch)), found))
        except PeerMissingError as error:
            note = str(error)
        taken = rounds.alternate(bench.effort, list(contenders.values()))
    own, *peer = [Series(name, "ms", tuple(some)) for name, some in zip(contenders, taken, strict=True)]
    ratio = paired_ratio(own.rounds, peer[0].rounds) if peer else None
    return [
        Figure(f"a day of {hosts:,} series in averages of 5 minutes", own.median, "ms", ASKED, (own,)),
        Figure(f"the same, of the time of {Victoria.name}", ratio, "ratio", None, (own, *peer), note),
    ]


def _of_peer(peer: Victoria, found: Sequence[dict[str, Any]]) -> Callable[[], bytes]:
    """Give a peer the day, and return how it is asked; it has to answer what ThemisDB has `found`."""
    series: dict[str, dict[str, Any]] = {}
    for body in _samples("day", len(found), _DAY):
        for one in msgspec.json.decode(body)["series"]:
            whole = series.setdefault(one["tags"]["host"], {"tags": one["tags"], "time": [], "values": {"usage": []}})
            whole["time"] += one["time"]
            whole["values"]["usage"] += one["values"]["usage"]
    peer.take(series.values(), "usage")

    def ask() -> bytes:  # its windows are named after their ends, which they include
        first_ms, last_ms = (_BEGIN_MS + _MINUTE_MS * (minutes - 1) for minutes in (_WINDOW, _DAY))
        return peer.averages("usage", first_ms, last_ms, _WINDOW * _MINUTE_MS)

    theirs = {one["metric"]["host"]: one["values"] for one in msgspec.json.decode(ask())["data"]["result"]}
    for one in found:
        averages = [round(float(value), 6) for _, value in theirs.get(one["tags"]["host"], ())]
        if averages != [round(value, 6) for value in one["values"]["usage_avg"]]:
            raise servers.ServerError(f"{peer.name} has other averages for {one['tags']}")
    return ask


def _timed(ask: Callable[[], bytes]) -> Contender:
    def measure(duration_s: float, _number: int) -> float:
        began_s, times = time.monotonic(), 0
        while time.monotonic() - began_s < duration_s:
            ask()
            times += 1
        return (time.monotonic() - began_s) / times * _MS

    return measure
