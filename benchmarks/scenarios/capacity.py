"""Operating a large collection, from its load to the replacement of a node, beside a steady client."""

from __future__ import annotations

import shutil
from collections.abc import Callable, Iterator, Mapping, Sequence
from functools import partial
from typing import Final

from benchmarks import clusters, process
from benchmarks.bench import Bench, IncompleteRunError
from benchmarks.capacity import baseline, mails, steady_client, steps
from benchmarks.capacity.operations import CapacityOperations
from benchmarks.capacity.steps import StepMeter, StepResult
from benchmarks.figures import Figure, Grid, Threshold, number
from benchmarks.peers.peer import PeerMissingError
from benchmarks.servers import ServerError
from themis_server.portability import machine_memory_bytes

LOAD, RESTORE, REPLACE = "load", "restore", "replace a node"
_GROUP, _GROUP_AGAIN, _GROUP_LATER = "group, first", "group, again", "group, after a pause"
_FAST, _GRADUAL = "rebalance, fast", "rebalance, gradual"
_RESTART, _BACKUP, _REMOVE, _DROP = "restart after kill -9", "backup", "remove a tenth", "drop"
_NEEDS: Final[Mapping[str, Sequence[str]]] = {
    **dict.fromkeys((LOAD, _GROUP, _RESTART, _FAST, _GRADUAL, _BACKUP, _REMOVE, REPLACE), ()),
    **dict.fromkeys((_GROUP_AGAIN, _GROUP_LATER), (_GROUP,)),
    _DROP: (_BACKUP, RESTORE),
    RESTORE: (_BACKUP, _DROP),
}
"""Each step, and those that must run with it. All need the load."""
_SHARDS: Final = 8
"""The rebalances fill a ninth and a tenth."""
_QUIET_TIMEOUT_S: Final = 180.0
_NODE_DISK_BYTES: Final = 1 << 30
_GOALS: Final = {
    LOAD: Threshold(22),
    _GROUP_AGAIN: Threshold(2, at_least=False),
    _FAST: Threshold(30),
    _GRADUAL: Threshold(15),
    _DROP: Threshold(60, at_least=False),
    REPLACE: Threshold(100),
}
"""In MB/s for the steps that process bytes, otherwise in seconds."""
_GOALS_WITH_REPLICAS: Final = {name: _GOALS[name] for name in (_GROUP_AGAIN, _DROP)} | {_FAST: Threshold(15)}
"""All replicas share the cores of one machine."""


def run(bench: Bench) -> list[Figure]:
    """Run the selected steps once, and then PostgreSQL's; raises `IncompleteRunError` if one fails."""
    copies = (3 if bench.nodes >= 3 else 1) * 1.5 + 1  # the replicas, room to compact them, and a backup
    steps.require_disk(bench, bench.megabytes * 1e6 * copies + bench.nodes * _NODE_DISK_BYTES)
    if not any(map(bench.selects, _NEEDS)):
        raise ServerError(f"--only matches no step; they are {'; '.join(_NEEDS)}")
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
    except (*steps.ERRORS, KeyboardInterrupt) as error:
        steps.keep_logs(bench, folder, "capacity")
        reason = f"after {len(results)} steps: {type(error).__name__}: {error}"
        raise IncompleteRunError(reason, _figures(bench, results, postgres_s)) from error
    return _figures(bench, results, postgres_s)


def _steps(bench: Bench, cluster: clusters.Cluster, count: int) -> Iterator[StepResult]:
    backups, meter = bench.scratch / "backups", StepMeter(bench, cluster)
    operations = CapacityOperations(cluster.state, count, backups, meter.kill)
    selected = {LOAD}.union(*[(name, *needed) for name, needed in _NEEDS.items() if bench.selects(name)])
    failures: list[str] = []

    def step(name: str, work: Callable[[], int], settle: Callable[[], None] = lambda: None) -> Iterator[StepResult]:
        if name not in selected:
            return
        mix = steady_client.Counters(0 if name in (LOAD, _DROP, RESTORE) else count)
        with steady_client.running(operations.endpoints, mix) as client:
            result = meter.measure(name, work, client, settle)
        if result.client.wrong_reads:
            raise ServerError(f"the client read wrong values: {', '.join(result.client.wrong_reads[:5])}")
        operations.verify()
        yield result

    def independent(results: Iterator[StepResult], name: str) -> Iterator[StepResult]:
        """No later step needs it, so its failure is raised after the last one."""
        try:
            yield from results
        except steps.ERRORS as error:
            failures.append(f"{name}: {error}")
            bench.say(f"  failed: {error}")

    def until_idle() -> None:
        process.wait_until_quiet(*cluster.pids, timeout_s=_QUIET_TIMEOUT_S)

    def until_compacted() -> None:
        clusters.wait_for_compactions(cluster.state)

    yield from step(LOAD, operations.load, until_idle)
    yield from independent(step(_GROUP, operations.group), _GROUP)
    yield from independent(step(_GROUP_AGAIN, operations.group, until_idle), _GROUP_AGAIN)
    yield from independent(step(_GROUP_LATER, operations.group), _GROUP_LATER)
    yield from step(_RESTART, operations.restart)
    for name, flags in ((_FAST, ["--mode=fast"]), (_GRADUAL, ["--mode=gradual", "--max-transfer-rate=100MB/s"])):
        if name in selected:
            operations.add_shard()
            clusters.wait_balanced(cluster)  # or the step would count the transfers as its elections
            yield from independent(step(name, partial(operations.rebalance, *flags), until_compacted), name)
    yield from step(_BACKUP, operations.back_up)
    yield from independent(step(_REMOVE, operations.remove), _REMOVE)
    yield from step(_DROP, operations.drop)
    yield from step(RESTORE, operations.restore, until_idle)
    if _BACKUP in selected:
        shutil.rmtree(backups)
    yield from step(REPLACE, operations.replace_node, until_idle)
    operations.group()  # unlike the samples, it reads every document
    if failures:
        raise ServerError("; ".join(failures))


def _figures(bench: Bench, results: Sequence[StepResult], postgres_s: Mapping[str, float]) -> list[Figure]:
    if not results:
        return []
    size = f"{bench.megabytes:,} MB on {bench.nodes} node{'s' if bench.nodes > 1 else ''}"
    baselines = {name: f"PostgreSQL: {number(took_s)} s" for name, took_s in postgres_s.items()}
    figures, goals = [], _GOALS_WITH_REPLICAS if bench.nodes >= 3 else _GOALS
    short = Threshold(250, at_least=False)
    for one in results:
        value, unit = (one.megabytes_per_s, "MB/s") if one.processed_bytes else (one.took_s, "s")
        figures.append(Figure(f"{size}: {one.name}", value, unit, goals.get(one.name)))
        if one.processed_bytes:
            figures.append(Figure(f"{size}: {one.name}, CPU", one.used.cpu_s * 1e9 / one.processed_bytes, "CPU-s/GB"))
        if one.name == LOAD:
            figures.append(Figure(f"{size}: {one.name}, longest wait", one.client.longest_ms, "ms", short))
        elif one.name == _FAST:
            figures.append(Figure(f"{size}: {one.name}, longest write", max(one.client.writes_ms), "ms", short))
        elif one.name == REPLACE:
            baselines |= dict.fromkeys((_FAST, _GRADUAL), f"replica transfer: {number(value)} MB/s")
    # Without replicas, a node that is down cannot be hidden from clients.
    failures = [text for one in results if bench.nodes >= 3 or one.name != _RESTART for text in one.client.failures]
    grid = Grid((*steps.HEAD, "baseline"), tuple((*one.row, baselines.get(one.name, "")) for one in results))
    planned = [one for one in results if one.name not in (_RESTART, REPLACE)]
    wait_ms, slowest = max((one.client.longest_ms, one.name) for one in planned)
    peak_bytes = max(one.peak_memory_bytes for one in results)
    return [
        *figures,
        Figure(f"{size}: elections", sum(one.elections for one in planned), "terms", Threshold(1, at_least=False)),
        Figure(f"{size}: longest wait", wait_ms, "ms", short, note=slowest),
        Figure(f"{size}: failed", len(failures), "requests", Threshold(1, at_least=False), note="".join(failures[:1])),
        Figure(f"{size}: peak memory of a node", peak_bytes / 2**20, "MiB", grid=grid),
    ]
