"""Measures one step of an operator: its time, what the nodes use for it, and what the steady client notices."""

from __future__ import annotations

import math
import subprocess
import threading
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import Any, Final, NamedTuple

import psutil

from benchmarks import clusters, process
from benchmarks.bench import Bench
from benchmarks.capacity.steady_client import ClientReport, SteadyClient, WrongReadError
from benchmarks.figures import number
from benchmarks.load.paced import quantile
from benchmarks.servers import ServerError
from themis import ThemisError
from tools.cluster import usage
from tools.cluster.process import kill
from tools.cluster.state import ClusterError, NodeState

ERRORS: Final = (ServerError, ClusterError, ThemisError, WrongReadError, OSError, EOFError, subprocess.TimeoutExpired)
"""What a step raises when it fails."""
HEAD: Final = (
    "step",
    "s",
    "MB",
    "MB/s",
    "CPU-s",
    "CPU-s of compactions",
    "MB written",
    "peak MiB of a node",
    "MB on disk",
    "peak MB on disk",
    "requests",
    "failed",
    "p99 ms",
    "longest write ms",
    "longest read ms",
    "elections",
)
_SAMPLE_S: Final = 0.5
_SAMPLING_SHARE_MAX: Final = 0.02
"""Of a core. Samples of large nodes are costly, and so are taken less often."""
_PROGRESS_S: Final = 20.0


class NodeUsage(NamedTuple):
    """What nodes have used, with their workers."""

    cpu_s: float = 0.0
    compaction_cpu_s: float = 0.0
    written_bytes: float = 0.0


class StepResult(NamedTuple):
    """The measurements of one step."""

    name: str
    took_s: float
    processed_bytes: int
    client: ClientReport
    used: NodeUsage = NodeUsage()
    peak_memory_bytes: int = 0
    """Of the largest node."""
    disk_bytes: int = 0
    peak_disk_bytes: int = 0
    elections: int = 0
    """Including transfers of leadership."""

    @property
    def megabytes_per_s(self) -> float:
        """Its throughput."""
        return self.processed_bytes / 1e6 / self.took_s

    @property
    def row(self) -> tuple[str, ...]:
        """Its cells under `HEAD`."""
        client, used = self.client, self.used
        latencies_ms = sorted(client.reads_ms + client.writes_ms)
        moved = map(number, (self.processed_bytes / 1e6, self.megabytes_per_s)) if self.processed_bytes else ("", "")
        work = (used.cpu_s, used.compaction_cpu_s, used.written_bytes / 1e6)
        sizes = (self.peak_memory_bytes / 2**20, self.disk_bytes / 1e6, self.peak_disk_bytes / 1e6)
        requests = (len(latencies_ms), len(client.failures), quantile(latencies_ms, 0.99))
        stalls = (max(client.writes_ms, default=0), max(client.reads_ms, default=0), self.elections)
        return (self.name, number(self.took_s), *moved, *map(number, work + sizes + requests + stalls))


class StepMeter:
    """Measures the steps on one cluster, whose nodes may come and go. `on_progress` is called from a thread."""

    def __init__(self, bench: Bench, cluster: clusters.Cluster, on_progress: Callable[[], None] = lambda: None) -> None:
        self._bench = bench
        self._cluster = cluster
        self._on_progress = on_progress
        self._used: dict[int, NodeUsage] = {}
        """The last reading of each process, also of those that have ended."""
        self._peak_memory_bytes = self._peak_disk_bytes = 0

    def kill(self, node: NodeState) -> None:
        """Kill a node, whose usage cannot be read afterwards."""
        self._read_usage()
        kill(node)

    def measure(
        self, name: str, work: Callable[[], int], client: SteadyClient[Any], settle: Callable[[], None] = lambda: None
    ) -> StepResult:
        """Time `work`, which returns its bytes. What the nodes use until `settle` returns counts as well."""
        self._bench.say(f"{time.strftime('%X')} {name}")
        terms, before = clusters.terms(self._cluster.state), self._read_usage()
        with self._sampling():
            client.start()
            began_s = time.monotonic()
            try:
                processed_bytes, took_s = work(), time.monotonic() - began_s
            finally:
                report = client.stop()
            elections = clusters.terms(self._cluster.state) - terms
            settle()
        used = NodeUsage(*[now - earlier for now, earlier in zip(self._read_usage(), before, strict=True)])
        sizes = (self._peak_memory_bytes, sum(self._sample()), self._peak_disk_bytes)
        result = StepResult(name, took_s, processed_bytes, report, used, *sizes, elections)
        cells = zip(HEAD[1:], result.row[1:], strict=True)
        self._bench.say("  " + "; ".join([f"{title}: {cell}" for title, cell in cells if cell]))
        return result

    @contextmanager
    def _sampling(self) -> Iterator[None]:
        self._peak_memory_bytes = self._peak_disk_bytes = 0
        stop = threading.Event()
        with ThreadPoolExecutor(1) as thread:
            watching = thread.submit(self._watch, stop)
            try:
                yield
            finally:
                stop.set()
        watching.result()

    def _watch(self, stop: threading.Event) -> None:
        began_s = reported_s = time.monotonic()
        reported_cpu_s, pause_s = self._read_usage().cpu_s, 0.0
        while not stop.wait(pause_s):
            spent_s = time.thread_time()
            disks, cpu_s, now_s = self._sample(), self._read_usage().cpu_s, time.monotonic()
            pause_s = max(_SAMPLE_S, (time.thread_time() - spent_s) / _SAMPLING_SHARE_MAX)
            if now_s - reported_s >= _PROGRESS_S:
                self._bench.say(
                    f"  {now_s - began_s:.0f} s: {(cpu_s - reported_cpu_s) / (now_s - reported_s):.1f} cores, "
                    f"{self._peak_memory_bytes >> 20} MiB, {' + '.join([f'{one / 1e6:,.0f}' for one in disks])} MB"
                )
                reported_s, reported_cpu_s = now_s, cpu_s
                self._on_progress()

    def _sample(self) -> list[int]:
        """Update the peaks, and return the bytes on the disk of each node."""
        disks = [usage.disk_bytes(Path(node.data)) for node in self._cluster.nodes]
        self._peak_disk_bytes = max(self._peak_disk_bytes, sum(disks))
        self._peak_memory_bytes = max([self._peak_memory_bytes, *map(usage.memory_bytes, self._cluster.pids)])
        return disks

    def _read_usage(self) -> NodeUsage:
        for pid in self._cluster.pids:
            with suppress(psutil.Error, ProcessLookupError):  # it has ended meanwhile
                self._used[pid] = NodeUsage(process.cpu_s(pid), _compaction_cpu_s(pid), process.written_bytes(pid))
        return NodeUsage(*map(math.fsum, zip(*self._used.values(), strict=True)))


def require_disk(bench: Bench, needed_bytes: float) -> None:
    """Raise `ServerError` unless so much is free."""
    if (free := psutil.disk_usage(str(bench.scratch)).free) < needed_bytes:
        raise ServerError(
            f"it needs {needed_bytes / 1e9:,.1f} GB of disk, but {free / 1e9:,.1f} are free; lower --megabytes"
        )


def keep_logs(bench: Bench, folder: Path, scenario: str) -> None:
    """Move the logs of a cluster out of the scratch directory, in place of those of an earlier run."""
    for earlier in bench.scratch.parent.glob(f"{scenario}-*.log"):
        earlier.unlink()
    for log in sorted(folder.glob("*.log")):
        bench.say(f"kept {log.replace(bench.scratch.parent / f'{scenario}-{log.name}')}")


def _compaction_cpu_s(node: int) -> float:
    compacting = {thread for _, thread, name in process.threads(node) if name.startswith("rocksdb:low")}
    return sum([one.user_time + one.system_time for one in psutil.Process(node).threads() if one.id in compacting])
