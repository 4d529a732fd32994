"""What encryption at rest costs: an encrypted node and a plaintext one get the same data and requests, in turn."""

from __future__ import annotations

import contextlib
import time
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import partial
from pathlib import Path
from typing import Any

from benchmarks import databases, process, rounds, servers
from benchmarks.bench import Bench
from benchmarks.figures import Figure, Series, Threshold
from benchmarks.load import documents, flights, mixed, preload, requests, rows
from benchmarks.load.queries import GROUP
from benchmarks.load.wrk import Load
from benchmarks.peers.themisdb import ThemisDb
from benchmarks.rounds import Effort
from benchmarks.servers import RunningServer, ServerError
from themis_server.security.keyring import KEYRING
from tools import node_keys

THROUGHPUT_TARGET = Threshold(0.95)
SCAN_TARGET = Threshold(1.15, at_least=False)
DISK_TARGET = Threshold(1.05, at_least=False)
_NAMES = ("encrypted", "plaintext")
_SHORT_ROUNDS = Effort(rounds=11, round_s=1, warm_up_s=2)
"""A difference of a few percent needs many pairs, each close in time."""
_READERS, _WRITERS = 16, 64
RATIO = "{workload}, encrypted, relative to plaintext"
READS = f"GET 200 B, {_READERS} connections"
WRITES = f"durable PUT 200 B, {_WRITERS} connections"
UNCACHED_READS = f"GET 200 B that misses the caches, {_READERS} connections"
_NO_CACHES = {"storage.entity_cache_bytes": "0", "storage.block_cache_bytes": str(1 << 20)}


@dataclass(frozen=True, slots=True)
class _Node:
    data: Path
    settings: Mapping[str, str]

    def running(self, **more: str) -> contextlib.AbstractContextManager[RunningServer]:
        return servers.themis(self.data, **self.settings, **more)

    def disk_mib(self) -> float:
        return sum(file.stat().st_blocks for file in self.data.rglob("*")) * 512 / 2**20


@dataclass(frozen=True, slots=True)
class _Scan:
    cpu_ms: float
    wall_ms: float
    rows: list[Any]


def run(bench: Bench) -> list[Figure]:
    """Fill both nodes, and compare them. The writes come last, because each node takes a different number of them."""
    nodes = (
        _Node(bench.scratch / "encrypted", node_keys.settings(bench.scratch, "master")),
        _Node(bench.scratch / "plaintext", {"encryption.key_file": ""}),
    )
    keys = documents.uuids(bench.stored)
    _fill(bench, nodes, keys)
    disk = [Series(name, "MiB", (node.disk_mib(),)) for name, node in zip(_NAMES, nodes, strict=True)]
    figures = [compare("disk use", disk, DISK_TARGET), _first_scans(bench, nodes)]
    reads = Load(_requests(bench, mixed.READ, keys), _READERS)
    with _running(nodes, _NO_CACHES) as running:
        figures.append(_throughput(bench, UNCACHED_READS, running, reads))
    with _running(nodes, {}) as running:
        figures.append(_throughput(bench, READS, running, reads))
        writes = Load(_requests(bench, mixed.WRITE, keys), _WRITERS)
        figures.append(_throughput(bench, WRITES, running, writes))
    return figures


def compare(what: str, series: Sequence[Series], target: Threshold) -> Figure:
    """Divide the first series by the second, round by round; the spread shown is that of these ratios."""
    encrypted, plaintext, *_ = series
    pairs = zip(encrypted.rounds, plaintext.rounds, strict=True)
    ratios = Series(what, "ratio", tuple(ours / theirs for ours, theirs in pairs))
    return Figure(RATIO.format(workload=what), ratios.median, f"× {encrypted.unit}", target, (ratios, *series))


def _fill(bench: Bench, nodes: Sequence[_Node], keys: Sequence[str]) -> None:
    bench.say(f"storing {len(keys):,} documents and {bench.flights:,} flights in each")
    tables = flights.write(bench.scratch, bench.flights)
    for node in nodes:
        with node.running() as server:
            preload.fill(server.port, keys)
            rows.fill(server.port, tables)
            process.wait_until_quiet(server.pid, timeout_s=60)
    if [(node.data / KEYRING).exists() for node in nodes] != [True, False]:
        raise ServerError("the first node must be encrypted, and the second must not")


@contextlib.contextmanager
def _running(nodes: Iterable[_Node], settings: Mapping[str, str]) -> Iterator[list[RunningServer]]:
    with contextlib.ExitStack() as stack:
        yield [stack.enter_context(node.running(**settings)) for node in nodes]


def _requests(bench: Bench, kind: str, keys: Sequence[str]) -> Path:
    asked = (mixed.request(kind, key, index) for index, key in enumerate(keys))
    return requests.write_file(bench.scratch / f"{kind}.requests", asked)


def _throughput(bench: Bench, what: str, running: Sequence[RunningServer], load: Load) -> Figure:
    bench.say(f"{what}, in turn")
    effort = bench.effort if bench.effort is rounds.QUICK else _SHORT_ROUNDS
    taken = rounds.alternate(effort, [rounds.contender(server, load) for server in running])
    series = [make(*each) for make in (rounds.per_cpu_s, rounds.per_s) for each in zip(_NAMES, taken, strict=True)]
    figure = compare(what, series, THROUGHPUT_TARGET)
    return replace(figure, note=f"{effort.rounds} rounds of {effort.round_s:.0f} s")


def _first_scans(bench: Bench, nodes: Sequence[_Node]) -> Figure:
    bench.say("the first scan after a restart, in turn")
    taken = rounds.alternate(bench.effort, [partial(_first_scan, node) for node in nodes])
    if not all(scan.rows and databases.same(scan.rows, taken[0][0].rows) for scans in taken for scan in scans):
        raise ServerError("the scans returned different rows, or none")
    named = list(zip(_NAMES, taken, strict=True))
    series = [Series(name, "CPU-ms", tuple(scan.cpu_ms for scan in scans)) for name, scans in named]
    series += [Series(name, "ms", tuple(scan.wall_ms for scan in scans)) for name, scans in named]
    return compare("first scan after a restart", series, SCAN_TARGET)


def _first_scan(node: _Node, _duration_s: float, _number: int) -> _Scan:
    with node.running() as server:
        process.wait_until_quiet(server.pid)
        clock, begun_s = process.CpuClock([server.pid]), time.monotonic()
        found = ThemisDb(server.pid, server.port).ask(GROUP)
        wall_s = time.monotonic() - begun_s
        return _Scan(clock.elapsed_s() * 1000, wall_s * 1000, found)
