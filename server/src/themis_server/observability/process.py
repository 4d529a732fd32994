"""Process metrics from the operating system and the interpreter: CPU, memory, descriptors, garbage collection."""

from __future__ import annotations

import gc
import resource
import time
from collections.abc import Iterator
from typing import Final

from msgspec import Struct
from prometheus_client import Metric

from themis_server.observability import definitions
from themis_server.observability.metrics import Registry, family
from themis_server.portability import memory_of, open_descriptors, start_time_s

__all__ = ["GcMonitor", "ProcessStats", "collect_process", "read_process"]

_UNLIMITED: Final = resource.RLIM_INFINITY
_STARTED_S: Final = start_time_s()


class ProcessStats(Struct, frozen=True):
    """One reading; values that the platform does not provide are None."""

    cpu_s: float
    rss_bytes: int | None
    virtual_bytes: int | None
    open_fds: int | None
    max_fds: int | None


def read_process() -> ProcessStats:
    """Read the statistics; takes tens of microseconds, more with thousands of open files."""
    usage = resource.getrusage(resource.RUSAGE_SELF)
    limit, _ = resource.getrlimit(resource.RLIMIT_NOFILE)
    memory = memory_of("self")
    return ProcessStats(
        cpu_s=usage.ru_utime + usage.ru_stime,
        rss_bytes=memory.resident or None,
        virtual_bytes=memory.virtual or None,
        open_fds=open_descriptors(),
        max_fds=None if limit == _UNLIMITED else limit,
    )


def collect_process() -> Iterator[Metric]:
    """Yield the process metrics. prometheus_client's `ProcessCollector` has none where /proc is missing."""
    stats = read_process()
    for spec, value in (
        (definitions.PROCESS_CPU, stats.cpu_s),
        (definitions.PROCESS_RSS, stats.rss_bytes),
        (definitions.PROCESS_VIRTUAL, stats.virtual_bytes),
        (definitions.PROCESS_OPEN_FDS, stats.open_fds),
        (definitions.PROCESS_MAX_FDS, stats.max_fds),
        (definitions.PROCESS_START_TIME, _STARTED_S),
    ):
        yield family(spec, {(): value})


class GcMonitor:
    """Counts runs of the garbage collector and times them while it is started.

    It takes no lock, and so uses no `Counter`: a collection may interrupt the scrape that holds that lock.
    """

    def __init__(self, registry: Registry) -> None:
        self._runs: dict[tuple[str, ...], float] = {(str(generation),): 0 for generation in range(3)}
        registry.register(definitions.GC_COLLECTIONS.name, lambda: [family(definitions.GC_COLLECTIONS, self._runs)])
        self._pause_seconds = registry.histogram(definitions.GC_PAUSE)
        self._began_s = 0.0

    def start(self) -> None:
        """Start observing the garbage collector."""
        gc.callbacks.append(self._observe)

    def stop(self) -> None:
        """Stop; does nothing if not started."""
        if self._observe in gc.callbacks:
            gc.callbacks.remove(self._observe)

    def _observe(self, phase: str, info: dict[str, int]) -> None:
        if phase == "start":
            self._began_s = time.perf_counter()
        else:
            self._pause_seconds.observe(time.perf_counter() - self._began_s)
            self._runs[(str(info["generation"]),)] += 1
