"""A loaded cluster grows from three nodes to five, loses one, and shrinks again, beside a client that checks it."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Sequence
from contextlib import AbstractContextManager
from functools import partial
from pathlib import Path
from typing import Any, Final

from benchmarks import clusters
from benchmarks.bench import Bench, IncompleteRunError
from benchmarks.capacity import kept_cluster, ledger, mails, steady_client, steps
from benchmarks.capacity.ledger import Ledger
from benchmarks.capacity.operations import CapacityOperations
from benchmarks.capacity.steady_client import Counters, SteadyClient
from benchmarks.capacity.steps import StepMeter, StepResult
from benchmarks.figures import Figure, Grid, Threshold
from themis_server.config import Cluster
from themis_server.portability import machine_memory_bytes
from tools.cluster import log

MEGABYTES: Final = 10_000
"""A smaller run scales `cluster.split_bytes` down, and so has the same shards."""
SIZE, SENT, FAILED = "documents", "sent", "failed"
LOAD: Final = "load with two indexes"
ADD, SPLIT, REPLACE, SHRINK = "add two nodes", "double the shards", "replace a node", "remove two nodes"
NODES, _ADDED = 3, 2
_DISK_COPIES: Final = 4
"""The replicas, and what moves hold twice."""
_EXPECTED_ERROR: Final = "node.dismissed"
"""A removed node logs it."""
_NONE: Final = Threshold(1, at_least=False)


def run(bench: Bench) -> list[Figure]:
    """Run the trial; raises `IncompleteRunError` after a failed step or request, a wrong answer or a logged error."""
    kept = bench.kept and bench.kept / f"growth-{bench.megabytes}mb"
    copies = _DISK_COPIES + (NODES if kept and not kept.exists() else 0)
    steps.require_disk(bench, bench.megabytes * 1e6 * copies)
    trial = _Trial(bench, kept)
    try:
        trial.run()
    except (*steps.ERRORS, KeyboardInterrupt) as error:
        trial.fail(f"after {len(trial.results)} steps: {type(error).__name__}: {error}")
    trial.read_logs()
    bench.say(f"warnings: {dict(trial.warnings.most_common())}")
    steps.keep_logs(bench, trial.folder, "growth")
    if trial.failures:
        raise IncompleteRunError("\n".join(trial.failures), trial.figures())
    return trial.figures()


class _Trial:
    """One run. It goes on after a failure for as long as the cluster does."""

    def __init__(self, bench: Bench, kept: Path | None) -> None:
        self._bench = bench
        self._kept = kept
        self._is_loaded = kept is not None and kept.exists()
        self._count = bench.megabytes * 1_000_000 // mails.DOCUMENT_BYTES
        self._checked_writes = 0
        self._logged_errors: set[tuple[str, str]] = set()
        self.folder = bench.scratch / "cluster"
        self.results: list[StepResult] = []
        self.failures: list[str] = []
        self.warnings = Counter[str]()

    def run(self) -> None:
        with self._cluster() as cluster:
            meter = StepMeter(self._bench, cluster, self.read_logs)
            operations = CapacityOperations(cluster.state, self._count, self._bench.scratch, meter.kill)
            if not self._is_loaded:
                with steady_client.running(cluster.endpoints, Counters()) as beside, operations.client() as db:
                    load = partial(ledger.load, db, self._count, lambda: clusters.leaders(cluster).table)
                    self._note(meter.measure(LOAD, load, beside))
                if self._kept:
                    kept_cluster.save(cluster, self._kept)
            with steady_client.running(cluster.endpoints, Ledger(self._count)) as client:
                self._operate(operations, meter, client)

    def _cluster(self) -> AbstractContextManager[clusters.Cluster]:
        if self._kept and self._is_loaded:
            return kept_cluster.running(self._kept, self.folder)
        settings: dict[str, Any] = {"memory__budget_bytes": str(machine_memory_bytes() // 2 // (NODES + _ADDED))}
        if self._bench.megabytes < MEGABYTES:
            settings["cluster__split_bytes"] = str(Cluster().split_bytes * self._bench.megabytes // MEGABYTES)
        return clusters.running(self.folder, NODES, program=str(self._bench.server or ""), **settings)

    def _operate(self, operations: CapacityOperations, meter: StepMeter, client: SteadyClient[Ledger]) -> None:
        def split() -> int:
            copied_bytes = operations.rebalance("--mode=gradual", "--max-transfer-rate=100MB/s")
            operations.wait_placed(0)
            return copied_bytes

        def count_indexes() -> None:
            with operations.client() as db:
                client.mix.verify_indexes(db)

        def verify() -> None:
            with operations.client() as db:
                client.mix.verify(db)
            self._checked_writes = client.mix.writes

        def step(name: str, work: Callable[[], int]) -> None:
            self._attempt(name, lambda: self._note(meter.measure(name, work, client)))
            operations.wait_placed(0)  # raises if the cluster cannot go on
            self._attempt(f"the data after {name}", verify)

        step(ADD, partial(operations.add_nodes, _ADDED))
        step(SPLIT, split)
        step(REPLACE, partial(operations.replace_node, 1))
        step(SHRINK, partial(operations.remove_nodes, _ADDED))
        step("verify the checksums", operations.verify_shards)
        self._bench.say("counting the entries of both indexes")
        self._attempt("the indexes", count_indexes)

    def _attempt(self, name: str, work: Callable[[], None]) -> None:
        try:
            work()
        except steps.ERRORS as error:
            self.fail(f"{name}: {type(error).__name__}: {error}")

    def _note(self, result: StepResult) -> None:
        self.results.append(result)
        if faults := result.client.wrong_reads + result.client.failures:
            self.fail(f"{result.name}: {len(faults):,} requests failed or were answered wrongly, first {faults[0]}")
        self.read_logs()

    def fail(self, reason: str) -> None:
        self.failures.append(reason)
        self._bench.say(f"FAILED: {reason}")

    def read_logs(self) -> None:
        """Count the warnings, and fail for the first error of each kind on each node."""
        events = [(file.stem, event) for file in self.folder.glob("*.log") for event in log.events(file)]
        self.warnings = Counter(event["event"] for _, event in events if event["level"] == "warning")
        for node, event in events:
            is_error = event["level"] in ("error", "critical") and event["event"] != _EXPECTED_ERROR
            if is_error and (node, event["event"]) not in self._logged_errors:
                self._logged_errors.add((node, event["event"]))
                self.fail(f"{node} logged {str(event)[:1000]}")

    def figures(self) -> list[Figure]:
        if not self.results:
            return []
        origin = "an earlier run had loaded and kept the cluster" if self._is_loaded else ""
        grid = Grid(steps.HEAD, tuple(one.row for one in self.results))
        return [
            Figure(SIZE, self._bench.megabytes, "MB", note=origin, grid=grid),
            *(Figure(one.name, one.megabytes_per_s, "MB/s") for one in self.results),
            *_client_figures(self.results),
            Figure("written documents that were read back", self._checked_writes, "documents", Threshold(1)),
            Figure("peak memory of a node", max(one.peak_memory_bytes for one in self.results) / 2**20, "MiB"),
        ]


def _client_figures(results: Sequence[StepResult]) -> list[Figure]:
    reports = [one.client for one in results]
    wait_ms, slowest = max((one.client.longest_ms, one.name) for one in results)
    return [
        Figure(SENT, sum(len(one.reads_ms) + len(one.writes_ms) for one in reports), "requests"),
        Figure(FAILED, sum(len(one.failures) + len(one.wrong_reads) for one in reports), "requests", _NONE),
        Figure("longest wait", wait_ms, "ms", note=slowest),
    ]
