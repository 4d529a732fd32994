"""Queries over all documents of a large collection, under the default memory limit, beside PostgreSQL.

A round runs a query at a tenth of the size, at full size and at a tenth again, so that a machine whose speed drifts
slows both sizes alike. All rows are fetched and compared. Reads get a longer time limit, so that a busy machine does
not end them; the update runs with the default.
"""

from __future__ import annotations

import contextlib
import http.client
import math
import shutil
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass
from functools import partial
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

SIZE: Final = "size of the collection"
COST: Final = "{query}, relative to PostgreSQL"
TARGET: Final = Threshold(3, at_least=False)
_SMALLER: Final = 10
_UNIT: Final = "× CPU time"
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
        options = {"cache": False} | (
            {"in_batches": True} if query is large.UPDATE else {"max_runtime_ms": _WAIT_S * 1000}
        )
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
        raise servers.ServerError(f"a query returned {response.status}: {answer[:500]!r}")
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
    clock = process.CpuClock([pid])
    found = digest(rows(query), is_ordered=query.is_ordered)
    process.wait_until_quiet(pid, timeout_s=_QUIET_S)
    return Answer(clock.elapsed_s(), found)


@dataclass(frozen=True, slots=True)
class Round:
    """The answers of one database to one query: at the smaller size, at the full one, and at the smaller again."""

    before: Answer
    full: Answer
    after: Answer

    @property
    def small_s(self) -> float:
        """The mean CPU time at the smaller size."""
        return (self.before.cpu_s + self.after.cpu_s) / 2

    @property
    def growth(self) -> float:
        """The CPU time at the full size relative to the smaller."""
        return self.full.cpu_s / self.small_s

    @property
    def digests(self) -> list[tuple[int, int]]:
        """The digest of each answer."""
        return [answer.digest for answer in (self.before, self.full, self.after)]


Contender = Callable[[LargeQuery], Answer]


def compare(query: LargeQuery, ours: Sequence[Contender], theirs: Sequence[Contender]) -> tuple[Round, Round]:
    """Run a round on two databases, each given as (smaller, full); raises `ServerError` if their rows differ."""
    mine, other = [Round(small(query), full(query), small(query)) for small, full in (ours, theirs)]
    for found, expected in zip(mine.digests, other.digests, strict=True):
        if found != expected or (query is not large.UPDATE and not found[0]):
            raise servers.ServerError(f"{query.name}: {found[0]} rows differ from {expected[0]}")
    return mine, other


def run(bench: Bench) -> list[Figure]:
    """Compare the two databases at two sizes."""
    size, smaller = bench.documents, bench.documents // _SMALLER
    growth_max = Threshold(_SMALLER * math.log(size) / math.log(smaller), at_least=False)
    figures, rows = [], []
    with contextlib.ExitStack() as stack:
        try:
            nodes, theirs = zip(*[stack.enter_context(_databases(bench, one)) for one in (smaller, size)], strict=True)
        except PeerMissingError as error:
            return [Figure("large queries, relative to PostgreSQL", None, _UNIT, TARGET, note=str(error))]
        ours = [partial(measure, node.pid, node.rows) for node in nodes]
        compare(large.REVISIONS, ours, theirs)  # a warm-up, which starts the workers
        for query in (*large.READS, large.UPDATE):
            mine, other = compare(query, ours, theirs)
            ratio = mine.full.cpu_s / other.full.cpu_s
            bench.say(f"{query.name}: {ratio:.2f} times PostgreSQL's CPU time, growth {mine.growth:.1f}")
            figures.append(Figure(COST.format(query=query.name), ratio, _UNIT, TARGET))
            figures.append(Figure(f"{query.name}, relative to a tenth of the size", mine.growth, _UNIT, growth_max))
            costs = [value for one in (mine, other) for value in (one.small_s, one.full.cpu_s, one.growth)]
            stats = nodes[-1].stats[query.name]
            sizes = (stats["memory_bytes_max"] / _MIB, stats.get("spilled_bytes", 0) / _MIB)
            rows.append((query.name, *map(number, (*costs, *sizes))))
        compare(large.REVISIONS, ours, theirs)
    columns = (f"{smaller:,}", f"{size:,}", "growth")
    head = ("CPU-s", *columns, *[f"PostgreSQL, {column}" for column in columns], "MiB", "MiB spilled")
    return [Figure(SIZE, size, "documents", grid=Grid(head, tuple(rows))), *figures]


@contextlib.contextmanager
def _databases(bench: Bench, size: int) -> Iterator[tuple[Node, Contender]]:
    """Run a node and PostgreSQL, each with this many orders."""
    folder = bench.scratch / str(size)
    folder.mkdir()
    bench.scratch.chmod(0o711)  # PostgreSQL may run as another user
    bench.say(f"storing {size:,} orders in PostgreSQL and ThemisDB")
    tables = large.write(folder, size)
    with (
        postgres(PeerContext(bench.programs, folder, size), tables, [large.SQL_INDEX]) as theirs,
        _loaded(bench, folder, size, lambda port: fill(port, tables)) as ours,
    ):
        yield ours, partial(measure, theirs.pid, lambda query: theirs.rows(query.sql))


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
