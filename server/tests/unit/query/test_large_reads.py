"""What a write query keeps of its reads, and the time that they earn."""

from __future__ import annotations

import tracemalloc
from itertools import count
from pathlib import Path

import pytest

from server.tests.unit.query.helpers import ample_space, people, run_query
from themis_server.query.buffers import compact
from themis_server.query.executors import writes as write_executor
from themis_server.query.spill.space import SpillSpace
from themis_server.query.writes import seen_versions
from themis_server.worker.reads.read_progress import ReadProgress

pytestmark = pytest.mark.medium


def test_a_spilled_read_set_takes_little_memory_and_finds_conflicts(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(seen_versions, "_RECENT_MAX", 1000)
    monkeypatch.setattr(compact, "_DICTIONARY_MAX", 10)
    read = seen_versions.SeenVersions(SpillSpace(tmp_path, 1 << 18, lambda: 0, lambda *_: None))
    uuids, versions = [number.to_bytes(16) for number in range(40_000)], list(range(1 << 50, (1 << 50) + 40_000))
    read.begin_scan()
    tracemalloc.start()
    for at in range(0, len(uuids), 500):
        read.record_reads(uuids[at : at + 500], versions[at : at + 500])
    held, _ = tracemalloc.get_traced_memory()
    tracemalloc.stop()
    assert held < 8 * len(uuids)
    for at in range(100):
        versions[at] += 5
        read.record_write(uuids[at], versions[at], is_new=False)
    for changed in (39_999, 50, 17_000):
        near = slice(changed - 45, changed)
        assert read.outdated([*uuids[near], uuids[changed]], [*versions[near], 1]) == {uuids[changed]}
    read.begin_scan()
    read.record_reads([uuids[500]], [7])
    assert read.outdated([uuids[500]], [7]) == {uuids[500]}


@pytest.mark.parametrize(
    ("loops", "renewals"), [("FOR i IN 1..900", 0), ("FOR i IN 1..5000", 2), ("FOR i IN 1..60 FOR j IN 1..60", 0)]
)
def test_generated_input_earns_time_up_to_a_limit_unless_it_is_a_join(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, loops: str, renewals: int
) -> None:
    store, extensions = people(), list[int]()
    monkeypatch.setattr(write_executor, "_PROGRESS_ROWS_MAX", 2900)
    monkeypatch.setattr(store, "extend_time_limit", extensions.append)
    run_query(f"{loops} INSERT {{i}} INTO cities", store, spill=ample_space(tmp_path))
    assert len(extensions) == renewals


@pytest.mark.parametrize(("writes", "earned"), [(True, [80_000, 80_000, 40_000, 0]), (False, [0] * 4)])
def test_only_two_passes_of_a_write_earn_time(writes: bool, earned: list[int]) -> None:
    reports: dict[int, int] = {}
    progress = ReadProgress(30, lambda: 100_000, reports.__setitem__, count().__next__)
    progress.earns_time = writes
    list(progress.counted([range(80_000)] * 4))
    assert reports == dict(zip([80_000, 160_000, 240_000, 320_000], earned, strict=True))
