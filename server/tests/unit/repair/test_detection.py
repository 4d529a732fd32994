"""Whoever meets damage first sets off the alarm."""

from __future__ import annotations

import asyncio
from contextlib import suppress

import pytest

from server.tests.unit.repair.tables import EVERYTHING, ROWS, damage, key, largest_table, write
from themis_server.admission.controller import AdmissionController
from themis_server.clock import SystemClock
from themis_server.config import Storage
from themis_server.repair.scrub import Scrubber, state_ranges
from themis_server.storage.errors import CorruptionError
from themis_server.storage.read_only_instance import ReadOnlyInstance
from themis_server.storage.rocks_errors import translate_error

READS = {
    "get": lambda state: [state.get(one) for one in ROWS],
    "multi_get": lambda state: state.multi_get(list(ROWS)),
    "scan": lambda state: list(state.scan(*EVERYTHING)),
    "keys": lambda state: state.keys_within([EVERYTHING], len(ROWS)),
    "cursor": lambda state: list(state.cursor().scan(*EVERYTHING)),
    "view": lambda state: list(state.snapshot().scan(*EVERYTHING)),
}


def scrubber(state) -> Scrubber:
    return Scrubber(
        state,
        lambda: state_ranges([1, 2]),
        Storage(scrub_bytes_per_s=1 << 33),
        SystemClock(),
        AdmissionController(SystemClock()),
    )


@pytest.mark.parametrize("read", READS)
def test_a_read_of_a_damaged_block_sets_off_the_alarm(state, read):
    damage(state.path)

    with pytest.raises(CorruptionError):
        READS[read](state)

    assert largest_table(state.path).name in state.damage.cause


def test_a_worker_tells_damage_from_other_errors(state, tmp_path):
    damage(state.path)
    worker = ReadOnlyInstance(state.path, tmp_path / "logs", binding=state.binding)

    for scan in (worker.scan, worker.scan_values, worker.scan_keys, lambda *_: worker.multi_get(list(ROWS))):
        with pytest.raises(CorruptionError):
            list(scan(*EVERYTHING))


@pytest.mark.medium
def test_writes_go_on_after_a_compaction_has_met_damage(state):
    damage(state.path)
    write(state, {key(1, 0): b"before", key(2, 0): b"before"})
    with suppress(CorruptionError):  # rocksdict does not report it
        state.compact(*EVERYTHING)

    for number in range(1, 7):  # enough files to start another compaction
        write(state, {key(2, number): b"after"})
        state.sync()
        state.flush()

    assert "checksum" in state.damage.cause
    assert state.multi_get([key(2, number) for number in range(7)]) == [b"before"] + [b"after"] * 6


@pytest.mark.parametrize(
    ("message", "is_damage"),
    [
        ("IO error: While pread offset 8192 len 4096: /d/000009.sst: Input/output error", True),
        ("IO error: No such file or directory: While open a file for random read: /d/000009.sst", True),
        ("IO error: While open a file for random read: /d/000009.sst: Too many open files", False),
        ("IO error: While fdatasync: /d/000004.log: Input/output error", False),
    ],
)
def test_an_unreadable_table_counts_as_damage(message, is_damage):
    assert isinstance(translate_error(Exception(message), "failed"), CorruptionError) == is_damage


def test_the_scrub_finds_a_block_that_nobody_reads(state):
    damage(state.path)

    asyncio.run(scrubber(state).scrub())

    assert "checksum" in state.damage.cause


@pytest.mark.medium
def test_the_scrub_finds_damage_that_the_block_cache_hides(state):
    scrub = scrubber(state)
    assert dict(state.scan(*EVERYTHING)) == ROWS
    for _ in range(2):
        asyncio.run(scrub.scrub())
    assert state.damage.cause is None

    damage(state.path)
    asyncio.run(scrub.scrub())

    assert "has changed" in state.damage.cause


def test_the_scrub_finds_a_deleted_table_while_it_is_still_readable(state):
    scrubber(state).check_sizes()
    assert state.damage.cause is None

    largest_table(state.path).unlink()
    scrubber(state).check_sizes()

    assert "missing" in state.damage.cause
    assert dict(state.scan(*EVERYTHING)) == ROWS
