"""Queries over all documents of a large collection, under the default memory limit, beside PostgreSQL.

Each query runs once at a tenth of the size and once at full size, and all its rows are fetched and compared. Reads get
a longer time limit, so that a busy machine does not end them; the update runs with the default.
"""

from __future__ import annotations

import contextlib
import http.client
import math
import shutil
import time
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Final

import msgspec

from benchmarks import process, servers
from benchmarks.bench import Bench
from benchmarks.figures import Figure, Grid, Threshold, number
from benchmarks.load import large
from benchmarks.load.large import LargeQuery
from benchmarks.load.orders import NAMESPACE, Index
from benchmarks.load.rows import fill
from benchmarks.peers.peer import PeerContext, PeerMissingError
from benchmarks.peers.postgres import postgres
from tools import node_keys

BAR: Final = Threshold(3, at_least=False)
_SMALLER: Final = 10
_BATCH_ROWS: Final = 10_000
_WAIT_S: Final = 3600
_QUIET_S: Final = 300
_MIB: Final = 1 << 20
_SYSTEM_ATTRIBUTES: Final = ("_key", "_id", "_rev")
_canonical: Final = msgspec.json.Encoder(order="sorted").encode


@dataclass(frozen=True, slots=True)
class Answer:
    """What a query cost, and a digest of its rows."""

    cpu_s: float
    digest: tuple[int, int]


class Node:
    """Runs queries on a node, through their cursors."""

    def __init__(self, pid: int, port: int) -> None:
        self.pid = pid
        self._port = port
        self.stats: dict[str, dict[str, Any]] = {}
        """The statistics of each query, by name."""

    def rows(self, query: LargeQuery) -> Iterator[Any]:
        """Yield all rows; raises `ServerError`."""
        options = {"cache": False} | ({} if query is large.UPDATE else {"max_runtime_ms": _WAIT_S * 1000})
        body = {"namespace": NAMESPACE, "query": query.aql, "batch_size": _BATCH_ROWS, "options": options}
        with contextlib.closing(http.client.HTTPConnection(servers.HOST, self._port, timeout=_WAIT_S)) as connection:
            answer = _post(connection, "/query/aql", body)
            yield from answer["results"]
            while "cursor" in answer:
                answer = _post(connection, f"/query/cursor/{answer['cursor']}", {})
                yield from answer["results"]
        self.stats[query.name] = answer["extra"]["stats"]


def _post(connection: http.client.HTTPConnection, path: str, body: object) -> Any:
    connection.request("POST", path, msgspec.json.encode(body), {"Content-Type": "application/json"})
    response = connection.getresponse()
    answer = response.read()
    if response.status != http.client.OK:
        raise servers.ServerError(f"a query was answered {response.status}: {answer[:500]!r}")
    return msgspec.json.decode(answer)


def digest(rows: Iterable[Any], *, is_ordered: bool) -> tuple[int, int]:
    """Return the number of rows and a hash of them, without system attributes. It is valid in this process only."""
    count = total = 0
    for count, row in enumerate(rows, 1):
        for name in _SYSTEM_ATTRIBUTES if isinstance(row, dict) else ():
            row.pop(name, None)
        total += hash(b"%d %b" % (count if is_ordered else 0, _canonical(row)))
    return count, total


def measure(pid: int, rows: Callable[[LargeQuery], Iterable[Any]], query: LargeQuery) -> Answer:
    """Run a query, and count the CPU time of a server's processes until they are quiet again."""
    process.wait_until_quiet(pid, timeout_s=_QUIET_S)
    before_s = process.cpu_s(pid)
    found = digest(rows(query), is_ordered=query.is_ordered)
    process.wait_until_quiet(pid, timeout_s=_QUIET_S)
    return Answer(process.cpu_s(pid) - before_s, found)


@dataclass(frozen=True, slots=True)
class _Result:
    ours_s: float
    theirs_s: float
    stats: dict[str, Any]


def run(bench: Bench) -> list[Figure]:
    """Compare the two databases at two sizes."""
    size, smaller = bench.documents, bench.documents // _SMALLER
    try:
        small, full = _compare(bench, smaller), _compare(bench, size)
    except PeerMissingError as error:
        return [Figure("large queries, of PostgreSQL", None, "ratio of CPU time", BAR, note=str(error))]
    growth = Threshold(_SMALLER * math.log(size) / math.log(smaller), at_least=False)
    head = ("CPU-s", f"{smaller:,}", "PostgreSQL", f"{size:,}", "PostgreSQL", "executed, s", "MiB", "MiB spilled")
    grid: Grid | None = Grid(head, tuple([_row(name, small[name], full[name]) for name in full]))
    figures = []
    for name, result in full.items():
        ratio, grown = _ratio(result.ours_s, result.theirs_s), _ratio(result.ours_s, small[name].ours_s)
        figures.append(Figure(f"{name}, of PostgreSQL", ratio, "ratio of CPU time", BAR, grid=grid))
        figures.append(Figure(f"{name}, of a tenth of the size", grown, "ratio of CPU time", growth))
        grid = None
    return figures


def _ratio(one_s: float, other_s: float) -> float | None:
    return one_s / other_s if other_s else None


def _row(name: str, small: _Result, full: _Result) -> tuple[str, ...]:
    stats = full.stats
    seconds = (small.ours_s, small.theirs_s, full.ours_s, full.theirs_s, stats["execution_time_s"])
    return name, *map(number, (*seconds, stats["memory_bytes_max"] / _MIB, stats.get("spilled_bytes", 0) / _MIB))


def _compare(bench: Bench, size: int) -> dict[str, _Result]:
    folder = bench.scratch / str(size)
    folder.mkdir()
    bench.scratch.chmod(0o711)  # PostgreSQL may run as another user
    tables, results = large.write(folder, size), {}
    bench.say(f"storing {size:,} orders in PostgreSQL and ThemisDB")
    with (
        postgres(PeerContext(bench.programs, folder, size), tables, [large.SQL_INDEX]) as (theirs, _),
        _loaded(bench, folder, size, lambda port: fill(port, tables)) as ours,
    ):
        for query in (*large.READS, large.UPDATE, large.REVISIONS):
            began_s = time.monotonic()
            mine = measure(ours.pid, ours.rows, query)
            other = measure(theirs.pid, lambda one: theirs.rows(one.sql), query)
            if mine.digest != other.digest or (query is not large.UPDATE and not mine.digest[0]):
                raise servers.ServerError(f"{query.name}: {mine.digest[0]} rows differ from {other.digest[0]}")
            took = f"{mine.cpu_s:.1f} and {other.cpu_s:.1f} CPU-s, in {time.monotonic() - began_s:.0f} s"
            bench.say(f"{query.name}: {took}")
            if query is not large.REVISIONS:
                results[query.name] = _Result(mine.cpu_s, other.cpu_s, ours.stats[query.name])
    return results


@contextlib.contextmanager
def _loaded(bench: Bench, folder: Path, size: int, load: Callable[[int], None]) -> Iterator[Node]:
    """Run a node on a copy of the kept data, which is loaded first if there is none."""
    kept = (bench.kept or folder) / f"large-{size}{'-encrypted' if node_keys.is_default() else ''}"
    if not kept.exists():
        kept.parent.mkdir(parents=True, exist_ok=True)
        with servers.themis(folder / "loading") as node:
            load(node.port)
            Index(node.port, "orders", large.INDEXED).build()
            process.wait_until_quiet(node.pid, timeout_s=_QUIET_S)
        shutil.move(folder / "loading", kept)
    with servers.themis(shutil.copytree(kept, folder / "node")) as node:
        yield Node(node.pid, node.port)
