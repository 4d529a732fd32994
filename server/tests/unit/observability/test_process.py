from __future__ import annotations

import gc
import os
import sys
import time

import pytest

from themis_server.observability.metrics import Registry
from themis_server.observability.process import GcMonitor, collect_process, read_process

linux_only = pytest.mark.skipif(not sys.platform.startswith("linux"), reason="needs /proc")


@linux_only
def test_the_statistics_are_those_of_this_process() -> None:
    figures = read_process()

    assert figures.cpu_s > 0
    assert figures.rss_bytes is not None
    assert figures.virtual_bytes is not None
    assert 1 << 20 < figures.rss_bytes < figures.virtual_bytes


@linux_only
def test_an_opened_file_counts() -> None:
    before = read_process().open_fds
    read_end, write_end = os.pipe()

    during = read_process().open_fds

    os.close(read_end)
    os.close(write_end)
    assert before is not None
    assert during == before + 2


@linux_only
def test_they_are_read_at_every_scrape() -> None:
    figures = {sample.name: sample.value for metric in collect_process() for sample in metric.samples}

    assert figures["process_resident_memory_bytes"] > 1 << 20
    assert figures["process_open_fds"] > 0
    assert time.time() - 3600 * 24 < figures["process_start_time_seconds"] <= time.time()


@pytest.mark.medium
def test_runs_of_the_garbage_collector_are_counted_while_watched() -> None:
    registry = Registry(lambda name, failed: pytest.fail(name))
    monitor = GcMonitor(registry)

    def scraped(name: str, **labels: str) -> float:
        (value,) = [one.value for metric in registry.collect() for one in metric.samples if one[:2] == (name, labels)]
        return value

    monitor.start()
    gc.collect()
    monitor.stop()
    seen = scraped("python_gc_collections_total", generation="2")
    gc.collect()
    monitor.stop()

    assert seen >= 1
    assert scraped("python_gc_collections_total", generation="2") == seen
    assert scraped("python_gc_pause_seconds_count") >= 1
