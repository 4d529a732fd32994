"""What the history costs: a node with it, compared with one that has `history.retention_s = 0`."""

from __future__ import annotations

import json
import re
import time
from collections.abc import Callable, Sequence
from functools import partial
from typing import Any

from benchmarks import process, rounds, servers
from benchmarks.bench import Bench
from benchmarks.figures import Figure, Series, Threshold, paired_ratio
from benchmarks.load import documents, requests
from benchmarks.load.preload import fill
from benchmarks.load.wrk import Load
from benchmarks.scenarios import history_latency
from benchmarks.servers import RunningServer, ServerError, ask

SMALL_TARGET = Threshold(1.05, at_least=False)
BULK_TARGET = Threshold(1.3, at_least=False)
UNDO_TARGET = Threshold(2, at_least=False)
_CONNECTIONS = 16
_KEYS = 20_000
_MEASURED_S = 1.5
"""A node measures its history every second."""
_MICROSECONDS = 1e6
_BULK_UPDATE = "FOR d IN people UPDATE d WITH {round: @round} IN people"
_UNDONE = {
    "UPDATE of all": "FOR d IN people UPDATE d WITH {wrong: true} IN people",
    "UPDATE of 1,000": "FOR d IN people LIMIT 1000 UPDATE d WITH {wrong: true} IN people",
    "REMOVE of all": "FOR d IN people REMOVE d IN people",
}
_HISTORY = "/namespaces/bench/history"


def run(bench: Bench) -> list[Figure]:
    """Measure both nodes in turn."""
    keys = documents.uuids(min(bench.stored, _KEYS))
    with (
        servers.themis(bench.scratch / "kept") as kept,
        servers.themis(bench.scratch / "off", history__retention_s="0") as off,
    ):
        for node in (kept, off):
            fill(node.port, keys)
        writes = [*_small_writes(bench, kept, off, keys), *_bulk_updates(bench, kept, off, len(keys))]
        undos = [_undo(bench, kept, what, text) for what, text in _UNDONE.items()]
    return writes + undos + history_latency.run(bench)


def _small_writes(bench: Bench, kept: RunningServer, off: RunningServer, keys: Sequence[str]) -> list[Figure]:
    puts = [requests.send("PUT", requests.entity_path(key), documents.document(at)) for at, key in enumerate(keys)]
    load = Load(requests.write_file(bench.scratch / "history.requests", map(requests.with_key, puts)), _CONNECTIONS)
    bench.say("PUT, with and without history in turn")
    samples = rounds.alternate(bench.effort, [rounds.contender(node, load) for node in (kept, off)])
    ours, theirs = [[_MICROSECONDS / one.requests_per_cpu_s for one in some] for some in samples]
    size = _bytes_per_write(kept, lambda: rounds.sample(kept, load, bench.effort.round_s, 0).report.requests)
    return _figures("PUT over 200 B, 16 connections", ours, theirs, SMALL_TARGET, size)


def _bulk_updates(bench: Bench, kept: RunningServer, off: RunningServer, count: int) -> list[Figure]:
    def update(node: RunningServer, _duration_s: float, number: int) -> float:
        clock = process.CpuClock([node.pid])
        written = query(node, _BULK_UPDATE, round=number)["writes_executed"]
        process.wait_until_quiet(node.pid)
        return _MICROSECONDS * clock.elapsed_s() / int(written)

    bench.say("UPDATE of all documents, with and without history in turn")
    ours, theirs = rounds.alternate(bench.effort, [partial(update, node) for node in (kept, off)])
    size = _bytes_per_write(kept, lambda: query(kept, _BULK_UPDATE, round=0)["writes_executed"])
    return _figures(f"UPDATE of {count:,} documents of 200 B", ours, theirs, BULK_TARGET, size)


def _undo(bench: Bench, node: RunningServer, what: str, text: str) -> Figure:
    def measure(_duration_s: float, _number: int) -> tuple[float, float]:
        clock = process.CpuClock([node.pid])
        statistics = query(node, text)
        process.wait_until_quiet(node.pid)
        statement_s, body = clock.elapsed_s(), json.dumps({"write_id": statistics["write_id"]}).encode()
        undo = json.loads(ask(node.port, "POST", f"{_HISTORY}/undo", body)[1])
        while undo.get("state") == "running":
            path = f"{_HISTORY}/undos/{undo['job_id']}?max_wait_ms=20000"
            undo = json.loads(ask(node.port, "GET", path, b"")[1])  # only a request with a body may take long
        if undo.get("state") != "done" or not undo["collections"]:
            raise ServerError(f"the undo of {text} ended as {undo}")
        process.wait_until_quiet(node.pid)
        scale = _MICROSECONDS / statistics["writes_executed"]
        return scale * (clock.elapsed_s() - statement_s), scale * statement_s

    bench.say(f"{what}, and its undo")
    ours, theirs = zip(*rounds.alternate(bench.effort, [measure])[0], strict=True)
    series = Series("undo", "CPU-µs/document", ours), Series("statement", "CPU-µs/document", theirs)
    return Figure(f"undo, relative to its {what}", paired_ratio(ours, theirs), "× CPU time", UNDO_TARGET, series)


def _figures(what: str, ours: Sequence[float], theirs: Sequence[float], target: Threshold, size: float) -> list[Figure]:
    series = [Series(name, "CPU-µs/document", tuple(some)) for name, some in (("history", ours), ("none", theirs))]
    return [
        Figure(f"{what}, relative to no history", paired_ratio(ours, theirs), "× CPU time", target, tuple(series)),
        Figure(f"{what}, history before compression", size, "bytes/document"),
    ]


def query(node: RunningServer, text: str, **params: object) -> dict[str, Any]:
    """Run a statement in the benchmarks' namespace, and return its statistics."""
    body = json.dumps({"query": text, "params": params, "namespace": "bench"}).encode()
    status, response = ask(node.port, "POST", "/query/aql", body)
    if status != 200:
        raise ServerError(f"{text} returned {status}: {response[:300]!r}")
    statistics: dict[str, Any] = json.loads(response)["extra"]["stats"]
    return statistics


def _bytes_per_write(node: RunningServer, write: Callable[[], int]) -> float:
    before = _history_bytes(node)
    count = write()
    return (_history_bytes(node) - before) / count


def _history_bytes(node: RunningServer) -> float:
    time.sleep(_MEASURED_S)
    found = re.search(rb"^themis_history_bytes (\S+)$", ask(node.port, "GET", "/metrics")[1], re.MULTILINE)
    if found is None:
        raise ServerError("the node does not report the size of its history")
    return float(found[1])
