"""Operating a large collection, from its load to the replacement of a node, beside a steady client."""

from __future__ import annotations

import shutil
import subprocess
import threading
import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path
from typing import Final, NamedTuple

from benchmarks import clusters, process
from benchmarks.bench import Bench, IncompleteRunError
from benchmarks.capacity import baseline, mails, steady_client
from benchmarks.capacity.operations import CapacityOperations
from benchmarks.figures import Figure, Grid, Threshold, number
from benchmarks.load.paced import quantile
from benchmarks.peers.peer import PeerMissingError
from benchmarks.servers import ServerError
from themis import ThemisError
from themis_server.portability import machine_memory_bytes
from tools.cluster import usage
from tools.cluster.state import ClusterError

_SHARDS: Final = 8
"""The rebalances fill a ninth and a tenth."""
_SAMPLE_S: Final = 0.5
_PROGRESS_S: Final = 30.0
_QUIET_TIMEOUT_S: Final = 180.0
_NODE_DISK_BYTES: Final = 1 << 30
_FAST, _GRADUAL = "rebalance, fast", "rebalance, gradual"
_RESTART, _REPLACE = "restart after kill -9", "replace a node"
_STEP_ERRORS: Final = (ServerError, ClusterError, ThemisError, OSError, EOFError, subprocess.TimeoutExpired)
_GOALS: Final = {
    "load": Threshold(40),
    "group, again": Threshold(2, at_least=False),
    _FAST: Threshold(30),
    _GRADUAL: Threshold(15),
    "drop": Threshold(60, at_least=False),
}
"""In MB/s for the steps that process bytes, otherwise in seconds."""
_HEAD: Final = (
    "step",
    "s",
    "MB/s",
    "baseline",
    "peak MiB of a node",
    "MB on disk",
    "requests",
    "failed",
    "p99 ms",
    "longest write ms",
    "longest read ms",
    "elections",
)


class StepResult(NamedTuple):
    """The measurements of one step."""

    name: str
    took_s: float
    processed_bytes: int
    peak_bytes: int
    disk_bytes: int
    client: steady_client.ClientReport
    elections: int = 0
    """Including transfers of leadership."""

    @property
    def megabytes_per_s(self) -> float:
        """Its throughput."""
        return self.processed_bytes / 1e6 / self.took_s


def run(bench: Bench) -> list[Figure]:
    """Run every step once, and then PostgreSQL's; raises `IncompleteRunError` if one fails."""
    _require_disk(bench)
    count, folder = bench.megabytes * 1_000_000 // mails.DOCUMENT_BYTES, bench.scratch / "cluster"
    results: list[StepResult] = []
    postgres_s: dict[str, float] = {}
    try:
        budget_bytes = machine_memory_bytes() // 2 // bench.nodes
        program = str(bench.server or "")
        with clusters.running(
            folder, bench.nodes, shards=_SHARDS, program=program, memory__budget_bytes=str(budget_bytes)
        ) as cluster:
            results.extend(_steps(bench, cluster, count))
        shutil.rmtree(folder)
        if bench.has_baseline:
            postgres_s.update(baseline.measure(bench, count))
    except PeerMissingError as error:
        return [*_figures(bench, results, postgres_s), Figure("PostgreSQL", None, "s", note=str(error))]
    except (*_STEP_ERRORS, KeyboardInterrupt) as error:
        _keep_logs(bench, folder)
        reason = f"after {len(results)} steps: {type(error).__name__}: {error}"
        raise IncompleteRunError(reason, _figures(bench, results, postgres_s)) from error
    return _figures(bench, results, postgres_s)


def _require_disk(bench: Bench) -> None:
    copies = (3 if bench.nodes >= 3 else 1) * 1.5 + 1  # the replicas, room to compact them, and a backup
    needed = bench.megabytes * 1e6 * copies + bench.nodes * _NODE_DISK_BYTES
    if (free := shutil.disk_usage(bench.scratch).free) < needed:
        raise ServerError(f"it needs {needed / 1e9:,.1f} GB of disk, but {free / 1e9:,.1f} are free; lower --megabytes")


def _keep_logs(bench: Bench, folder: Path) -> None:
    for log in folder.glob("*.log"):
        bench.say(f"kept {log.replace(bench.scratch.parent / f'capacity-{log.name}')}")


def _steps(bench: Bench, cluster: clusters.Cluster, count: int) -> Iterator[StepResult]:
    backups = bench.scratch / "backups"
    operations = CapacityOperations(cluster.state, count, backups)
    failures: list[str] = []

    def watch(stop: threading.Event) -> int:
        peak_bytes, began_s, reports = 0, time.monotonic(), 1
        while True:
            peak_bytes = max([peak_bytes, *map(usage.memory_bytes, cluster.pids)])
            if (elapsed_s := time.monotonic() - began_s) >= reports * _PROGRESS_S:
                reports += 1
                bench.say(
                    f"  {elapsed_s:.0f} s: {peak_bytes >> 20} MiB, {operations.disk_bytes() / 1e6:,.0f} MB on disk"
                )
            if stop.wait(_SAMPLE_S):
                return peak_bytes

    def step(name: str, work: Callable[[], int], *, has_mails: bool = True) -> StepResult:
        bench.say(name)
        stop, terms = threading.Event(), operations.terms()
        with (
            steady_client.running(operations.endpoints, count if has_mails else 0) as client,
            ThreadPoolExecutor(1) as thread,
        ):
            peak, began_s = thread.submit(watch, stop), time.monotonic()
            try:
                processed_bytes, took_s = work(), time.monotonic() - began_s
            finally:
                stop.set()
        elections = operations.terms() - terms
        result = StepResult(name, took_s, processed_bytes, peak.result(), operations.disk_bytes(), client, elections)
        cells = zip(_HEAD[1:], _row(result, "")[1:], strict=True)
        bench.say("  " + "; ".join([f"{title}: {cell}" for title, cell in cells if cell] + client.failures[:1]))
        if client.wrong_reads:
            raise ServerError(f"the client read wrong values of {', '.join(client.wrong_reads[:5])}")
        operations.verify()
        return result

    def independent_step(name: str, work: Callable[[], int]) -> Iterator[StepResult]:
        """No later step needs it, so its failure is raised after the last one."""
        try:
            yield step(name, work)
        except _STEP_ERRORS as error:
            failures.append(f"{name}: {error}")
            bench.say(f"  failed: {error}")

    def settle() -> None:
        bench.say("waiting for background work")
        process.wait_until_quiet(*cluster.pids, timeout_s=_QUIET_TIMEOUT_S)

    def add_shard() -> None:
        operations.add_shard()
        cluster.wait_balanced()  # or the next step would count the transfers as its elections

    def wait_for_compactions() -> None:
        bench.say("waiting for compactions")
        clusters.wait_for_compactions(cluster.state)

    yield step("load", operations.load, has_mails=False)
    settle()
    yield from independent_step("group, first", operations.group)
    yield from independent_step("group, again", operations.group)
    settle()
    yield from independent_step("group, after a pause", operations.group)
    yield step(_RESTART, operations.restart)
    add_shard()
    yield from independent_step(_FAST, partial(operations.rebalance, "--mode=fast"))
    wait_for_compactions()
    add_shard()
    yield from independent_step(
        _GRADUAL, partial(operations.rebalance, "--mode=gradual", "--max-transfer-rate=100MB/s")
    )
    wait_for_compactions()
    yield step("backup", operations.back_up)
    yield from independent_step("remove a tenth", operations.remove)
    yield step("drop", operations.drop, has_mails=False)
    yield step("restore", operations.restore, has_mails=False)
    shutil.rmtree(backups)
    yield step(_REPLACE, operations.replace_node)
    operations.group()  # unlike the samples, it reads every document
    if failures:
        raise ServerError("; ".join(failures))


def _figures(bench: Bench, results: Sequence[StepResult], postgres_s: Mapping[str, float]) -> list[Figure]:
    if not results:
        return []
    size = f"{bench.megabytes:,} MB on {bench.nodes} node{'s' if bench.nodes > 1 else ''}"
    baselines = {name: f"PostgreSQL: {number(took_s)} s" for name, took_s in postgres_s.items()}
    figures = []
    for one in results:
        value, unit = (one.megabytes_per_s, "MB/s") if one.processed_bytes else (one.took_s, "s")
        figures.append(Figure(f"{size}: {one.name}", value, unit, _GOALS.get(one.name)))
        if one.name == _FAST:
            goal = Threshold(250, at_least=False)
            figures.append(Figure(f"{size}: {one.name}, longest write", max(one.client.writes_ms), "ms", goal))
        elif one.name == _REPLACE:
            baselines |= dict.fromkeys((_FAST, _GRADUAL), f"replica transfer: {number(value)} MB/s")
    # Without replicas, a node that is down cannot be hidden from clients.
    failures = [text for one in results if bench.nodes >= 3 or one.name != _RESTART for text in one.client.failures]
    grid = Grid(_HEAD, tuple(_row(one, baselines.get(one.name, "")) for one in results))
    planned = [one for one in results if one.name not in (_RESTART, _REPLACE)]
    wait_ms, slowest = max((max(one.client.reads_ms + one.client.writes_ms), one.name) for one in planned)
    return [
        *figures,
        Figure(f"{size}: elections", sum(one.elections for one in planned), "terms", Threshold(1, at_least=False)),
        Figure(f"{size}: longest wait", wait_ms, "ms", Threshold(250, at_least=False), note=slowest),
        Figure(f"{size}: failed", len(failures), "requests", Threshold(1, at_least=False), note="".join(failures[:1])),
        Figure(f"{size}: peak memory of a node", max(one.peak_bytes for one in results) / 2**20, "MiB", grid=grid),
    ]


def _row(one: StepResult, baseline_text: str) -> tuple[str, ...]:
    client, latencies_ms = one.client, sorted(one.client.reads_ms + one.client.writes_ms)
    rate = number(one.megabytes_per_s) if one.processed_bytes else ""
    resources = (one.peak_bytes / 2**20, one.disk_bytes / 1e6)
    requests = (len(latencies_ms), len(client.failures), quantile(latencies_ms, 0.99))
    stalls = (max(client.writes_ms), max(client.reads_ms, default=0), one.elections)
    return (one.name, number(one.took_s), rate, baseline_text, *map(number, resources + requests + stalls))
