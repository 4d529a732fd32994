from __future__ import annotations

from pathlib import Path

from themis_server.clock import ManualClock
from themis_server.storage.space import DiskSpace


def test_a_disk_is_short_when_less_than_the_reserve_is_free(tmp_path: Path) -> None:
    clock = ManualClock()

    assert not DiskSpace(tmp_path, 1, clock.monotonic_s).is_low()
    assert DiskSpace(tmp_path, 1 << 62, clock.monotonic_s).is_low()


def test_free_space_is_cached_between_checks(tmp_path: Path) -> None:
    clock = ManualClock()
    space = DiskSpace(tmp_path, 1, clock.monotonic_s)
    assert not space.is_low()

    space.free_bytes = 0  # as a measurement of a full disk would leave it
    assert space.is_low()

    clock.advance(0.3)
    assert not space.is_low()
