"""What SQL statements add to the p99 of short requests on the same node."""

from __future__ import annotations

import contextlib
import itertools
import threading
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from typing import Final

from benchmarks import process, rounds, servers
from benchmarks.bench import Bench
from benchmarks.figures import Figure, Series, Threshold, paired_ratio
from benchmarks.load import documents, mixed, preload, requests, rows
from benchmarks.load.paced import Plan, Stream, WeightedTarget
from benchmarks.peers.themisdb import ThemisDb
from benchmarks.scenarios.sql import SCALE, SETTLE_S
from benchmarks.tpch import data
from benchmarks.tpch.loader import queries

_TARGET: Final = Threshold(1.5, at_least=False)
_RATE_PER_S: Final = 1000.0
_SHARES: Final = {mixed.READ: 0.9, mixed.WRITE: 0.1}
_KEYS: Final = 2000
_WARM_UP_S: Final = 0.5


def run(bench: Bench) -> list[Figure]:
    """Measure the requests alone, beside the queries of TPC-H, and beside the writing of a table, in turn."""
    data.generate(bench.scratch, data.SCALE if bench.effort == rounds.QUICK else SCALE)
    keys, texts = documents.uuids(_KEYS), itertools.cycle([query.sql for query in queries()])
    bench.say("storing the data of TPC-H")
    with servers.themis(bench.scratch / "node") as node:
        rows.fill(node.port, data.write(bench.scratch))
        preload.fill(node.port, keys)
        ours = ThemisDb(node.pid, node.port, data.NAMESPACE)
        for query in queries():
            ours.sql(query.sql)
        process.wait_until_quiet(node.pid, timeout_s=SETTLE_S)
        statements: dict[str, Callable[[], object]] = {
            "beside the 22 queries": lambda: ours.sql(next(texts)),
            "beside the build of a table": partial(_rebuild, ours, itertools.cycle([b"1", b'"1"'])),
        }
        what = f"90/10 at {_RATE_PER_S:.0f}/s"
        bench.say(f"{what}, alone and beside statements in turn")
        measure = partial(_p99_ms, _streams(bench, node.port, keys))
        alone, *beside = rounds.alternate(bench.effort, [partial(measure, one) for one in (None, *statements.values())])
    return [
        Figure(
            f"{what} {name}, relative to alone",
            paired_ratio(taken, alone),
            "× p99",
            _TARGET,
            (Series(name, "ms", tuple(taken)), Series("alone", "ms", tuple(alone))),
        )
        for name, taken in zip(statements, beside, strict=True)
    ]


def _rebuild(ours: ThemisDb, values: Iterator[bytes]) -> None:
    """Change the type of a column that no query reads, so that the table file is built again."""
    order = documents.uuids(1)[0], b'{"o_clerk":%b}' % next(values)
    rows.store(ours.port, f"urn:themis:document:{data.NAMESPACE}:orders:", [order])
    ours.sql("SELECT count(*) FROM orders")


def _streams(bench: Bench, port: int, keys: list[str]) -> list[Stream]:
    streams = []
    for kind, share in _SHARES.items():
        encoded = (mixed.request(kind, key, at) for at, key in enumerate(keys))
        file = requests.write_file(bench.scratch / f"{kind}.requests", encoded)
        streams.append(Stream(kind, share, [WeightedTarget(servers.HOST, port, str(file))]))
    return streams


def _p99_ms(streams: list[Stream], statement: Callable[[], object] | None, duration_s: float, seed: int) -> float:
    with contextlib.nullcontext() if statement is None else _repeating(statement):
        return mixed.checked(mixed.run(Plan(_RATE_PER_S, duration_s, seed, streams, _WARM_UP_S))).latency_ms(0.99)


@contextlib.contextmanager
def _repeating(statement: Callable[[], object]) -> Iterator[None]:
    has_ended = threading.Event()

    def repeat() -> None:
        while not has_ended.is_set():
            statement()

    with ThreadPoolExecutor() as threads:
        repeating = threads.submit(repeat)
        try:
            yield
        finally:
            has_ended.set()
        repeating.result()
