"""Process metrics from the operating system and the interpreter: CPU, memory, descriptors, garbage collection."""

from __future__ import annotations

import gc
import resource
import time
from typing import Final

from msgspec import Struct

from themis_server.observability import definitions
from themis_server.observability.metrics import Counter, Family, Histogram, Registry
from themis_server.portability import memory_of, open_descriptors, start_time_s

__all__ = ["GcMonitor", "ProcessStats", "read_process", "watch_process"]

_UNLIMITED: Final = resource.RLIM_INFINITY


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


def watch_process(registry: Registry) -> None:
    """Export the process statistics at every scrape."""
    cpu = registry.counter(definitions.PROCESS_CPU).labels()
    gauges = {
        "rss_bytes": registry.gauge(definitions.PROCESS_RSS),
        "virtual_bytes": registry.gauge(definitions.PROCESS_VIRTUAL),
        "open_fds": registry.gauge(definitions.PROCESS_OPEN_FDS),
        "max_fds": registry.gauge(definitions.PROCESS_MAX_FDS),
    }
    registry.gauge(definitions.PROCESS_START_TIME).labels().set(start_time_s())

    def refresh() -> None:
        stats = read_process()
        cpu.value = stats.cpu_s
        for name, family in gauges.items():
            value: int | None = getattr(stats, name)
            if value is not None:
                family.labels().set(value)

    registry.before_scrape(refresh)


class GcMonitor:
    """Counts runs of the garbage collector and times them while it is started."""

    def __init__(self, collections: Family[Counter], pause_seconds: Histogram) -> None:
        self._counters = [collections.labels(str(generation)) for generation in range(3)]
        self._pause_seconds = pause_seconds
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
            self._counters[info["generation"]].value += 1
