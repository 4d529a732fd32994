"""The space of deleted rows comes back, at a bounded cost, with both bindings."""

import asyncio
import os
import re
import shutil
from contextlib import closing, suppress
from unittest.mock import Mock

import pytest

from themis_server.admission.controller import AdmissionController
from themis_server.clock import ManualClock
from themis_server.node.background.space_reclaimer import SpaceReclaimer
from themis_server.replication.log import HardState
from themis_server.replication.snapshot.destroy import destroy
from themis_server.storage import keys, reclamation
from themis_server.storage.databases import open_databases
from themis_server.storage.engine import Overlay
from themis_server.storage.errors import DiskFull, EngineError
from themis_server.storage.garbage import GarbageLedger, GarbageRange
from themis_server.storage.rocks_errors import compaction_error
from themis_server.storage.runs.workspace import LocalWorkspace
from themis_server.storage.space import DiskSpace
from themis_server.storage.table_files import TableFile, TableFiles
from tools.waiting import wait_for

pytestmark = pytest.mark.medium

MIB = 1 << 20


class Store:
    def __init__(self, path, binding):
        self.path, self.binding, self.clock = path, binding, ManualClock()
        self.release = Mock()
        self.has_moves = False
        self.open()

    def open(self):
        self.log, self.state = self.databases = open_databases(self.path, self.binding)
        self.state.garbage = ledger = GarbageLedger(self.state)
        space = DiskSpace(self.path, 0, self.clock.monotonic_s)
        self.reclaimer = SpaceReclaimer(
            self.databases,
            ledger,
            space,
            self.clock,
            AdmissionController(self.clock),
            lambda: None,
            self.release,
            lambda: self.has_moves,
        )

    def close(self):
        self.databases.close()

    async def reclaim(self):
        for _ in range(3):
            await self.reclaimer.run_once()
            self.clock.advance(10)

    def size(self):
        total = 0
        for file in self.path.rglob("*"):
            with suppress(FileNotFoundError):  # RocksDB deletes files in the background
                total += file.stat().st_size if file.suffix in (".sst", ".log") else 0
        return total


@pytest.fixture
def store(tmp_path, binding):
    with closing(Store(tmp_path, binding)) as opened:
        yield opened


def write(engine, pairs=(), ranges=()):
    overlay = Overlay(engine)
    overlay.pending.update(pairs)
    overlay.ranges += ranges
    engine.write(overlay)


def rows(collection, count, size):
    return {keys.entity_prefix(1, collection) + number.to_bytes(16): os.urandom(size) for number in range(count)}


@pytest.mark.parametrize("restarts", [False, True])
@pytest.mark.parametrize("is_drop", [False, True])
async def test_the_files_shrink_to_the_rows_that_remain(store, is_drop, restarts):
    kept, deleted = rows(1, 10, 10_000), rows(2, 30, 100_000)
    for engine in store.databases:
        write(engine, kept | deleted)
        engine.flush()
        write(engine, *([(), [keys.entity_range(1, 2)]] if is_drop else [dict.fromkeys(deleted)]))
    if restarts:
        store.close()
        store.open()
    assert store.size() > 6_000_000

    await store.reclaim()

    assert store.size() < 250_000
    assert [dict(engine.scan(b"", b"\xff")) for engine in store.databases] == [kept, kept]


def replica(shard):
    """Return rows of five kinds, which a load has as five files."""
    kinds = [start for start, _ in keys.group_ranges(shard)][:5]
    return {kind + number.to_bytes(20): os.urandom(10_000) for kind in kinds for number in range(40)}


@pytest.mark.parametrize("restarts", [False, True])
async def test_removed_replicas_are_compacted_together_even_after_a_restart(store, restarts, monkeypatch):
    write(store.state, (kept := rows(1, 10, 1000)) | replica(2) | replica(3))
    store.state.flush()
    for shard in (2, 3):
        list(destroy(store.log, store.state, shard, HardState()))
    if restarts:
        store.close()
        store.open()
    monkeypatch.setattr(store.state, "compact", compact := Mock(wraps=store.state.compact))

    await store.reclaim()

    assert (compact.call_count, store.size() < 100_000) == (1, True)
    assert dict(store.state.scan(b"A", b"T")) == kept


@pytest.mark.parametrize("was_removed", [False, True])
async def test_an_installation_frees_the_old_replica_and_is_not_taken_for_garbage(store, was_removed, monkeypatch):
    write(store.state, replica(2))
    store.state.flush()
    if was_removed:
        list(destroy(store.log, store.state, 2, HardState()))
    LocalWorkspace(store.state).build_load("new", [sorted((new := replica(2)).items())])

    list(store.state.replace(keys.group_ranges(2), "new"))
    monkeypatch.setattr(store.state, "compact", compact := Mock())
    await store.reclaim()

    assert (compact.call_count, store.state.table_bytes() < 2_200_000) == (0, True)
    assert dict(store.state.scan(b"A", b"T")) == new


def ingest(engine, pairs):
    LocalWorkspace(engine).build_load("load", [sorted(pairs.items())])
    list(engine.ingest("load"))
    engine.discard_load("load")


def piece(shard, count, size):
    return {keys.entity_prefix(shard, 1) + os.urandom(16): os.urandom(size) for _ in range(count)}


def levels(engine):
    return [file.level for file in engine.table_files().overlapping(b"A", b"T")]


def compacted_bytes(store):
    """Return what compactions have written, according to RocksDB's log."""
    store.close()  # it flushes the log
    log = store.binding.read(store.state.path / "LOG")
    return sum(map(int, re.findall(rb'"compaction_finished".*?"total_output_size": (\d+)', log)))


@pytest.mark.parametrize("is_removal", [False, True])
async def test_garbage_in_the_upper_levels_takes_no_rows_down_to_the_ingested_files(store, is_removal):
    kept, deleted = piece(0, 200, 10_000) | piece(4, 200, 10_000), piece(3, 200, 10_000)
    for _ in range(4):
        ingest(store.state, rows(1, 20, 100))
    write(store.state, kept | deleted)
    store.state.flush()
    write(store.state, *([(), [keys.entity_range(3, 1)]] if is_removal else [dict.fromkeys(deleted)]))

    await store.reclaim()

    assert sorted(levels(store.state)) == [1, 3, 4, 5, 6]
    assert store.state.table_bytes() < 4_200_000
    assert store.state.multi_get([*kept, *deleted]) == [*kept.values(), *[None] * len(deleted)]
    ingest(store.state, piece(3, 20, 100))
    assert levels(store.state).count(6) == 2, "no tombstone is left in its way"
    assert 4_000_000 < compacted_bytes(store) < 4_200_000


def test_only_the_first_piece_of_an_import_takes_a_deep_level(store):
    pieces = [piece(1, 100, 100) for _ in range(5)]
    for one in pieces:
        ingest(store.state, one)
    assert [level for level in levels(store.state) if level > 1] == [6]
    assert dict(store.state.scan(b"A", b"T")) == {key: value for one in pieces for key, value in one.items()}


async def test_the_small_files_of_an_import_under_ascending_keys_are_merged(store, monkeypatch):
    monkeypatch.setattr(reclamation, "SMALL_FILES_MAX", 6)
    stored = rows(1, 60, 10_000)
    for number in range(6):
        await store.reclaim()
        assert levels(store.state).count(6) == number
        ingest(store.state, dict(list(stored.items())[10 * number :][:10]))

    await store.reclaim()

    assert (levels(store.state).count(6), store.release.call_count) == (1, 1)
    assert dict(store.state.scan(b"A", b"T")) == stored
    assert 600_000 < compacted_bytes(store) < 650_000


async def test_the_rows_of_a_dropped_collection_leave_the_memtable_at_once(store):
    write(store.state, rows(2, 3000, 100))
    write(store.state, ranges=[keys.entity_range(1, 2)])
    await store.reclaimer.run_once()
    write(store.state, rows(1, 5, 100))
    await store.reclaimer.run_once()
    assert store.state.property("rocksdb.num-entries-active-mem-table") == 5


async def test_concurrent_point_reads_keep_no_compacted_file(store):
    write(store.state, kept := rows(1, 500, 10))
    for collection in range(2, 8):
        write(store.state, rows(collection, 20, 100_000))
        store.state.flush()
        write(store.state, ranges=[keys.entity_range(1, collection)])

        reclaiming = asyncio.create_task(store.reclaim())
        while not reclaiming.done():
            assert all(map(store.state.get, kept))
            await asyncio.sleep(0.002)  # without a real pause, other threads may never get the GIL
        await reclaiming

        wait_for(lambda: store.size() < MIB, "the deletion of the files")


async def test_workers_release_their_files_during_a_long_compaction(store, monkeypatch):
    write(store.state, rows(1, 20, 100_000))
    write(store.state, ranges=[keys.entity_range(1, 1)])
    monkeypatch.setattr(TableFiles, "steps", lambda *_: [keys.entity_range(1, 1)] * 30)
    await store.reclaim()
    assert store.release.call_count == 3


@pytest.mark.parametrize("moves_end", [False, True])
async def test_deleted_rows_wait_a_while_for_moves_to_end_but_a_drop_does_not(store, moves_end):
    store.has_moves = True
    write(store.state, (deleted := rows(1, 20, 100_000)) | rows(2, 20, 100_000))
    write(store.state, dict.fromkeys(deleted), [keys.entity_range(1, 2)])
    await store.reclaim()
    assert [one.tombstones for one in store.state.garbage.records().values()] == [20]

    store.has_moves = not moves_end
    store.clock.advance(0 if moves_end else 600)
    await store.reclaim()
    assert not store.state.garbage.records()


async def test_a_delete_that_goes_from_range_to_range_is_compacted_once_despite_a_later_trickle(store):
    write(store.state, trickle := rows(9, 6, 100))
    for collection in range(1, 5):
        write(store.state, stored := rows(collection, 20, 100_000))
        write(store.state, dict.fromkeys(stored))
        await store.reclaimer.run_once()
        store.clock.advance(4)
    assert store.release.call_count == 0

    for key in trickle:
        write(store.state, {key: None})
        await store.reclaimer.run_once()
        store.clock.advance(1)
    assert store.release.call_count == 1
    assert store.size() < MIB


async def test_the_head_of_a_queue_is_found_without_skipping_its_history(store):
    def head():
        cursor = store.state.cursor(skipped_max=10)
        try:
            return next(cursor.scan_keys(*keys.entity_range(1, 1), first=1))
        finally:
            cursor.release()

    *done, waiting = queue = rows(1, 3 * reclamation.TOMBSTONE_RUN, 10)
    write(store.state, queue)
    write(store.state, dict.fromkeys(done))
    with pytest.raises(EngineError, match="skipped"):
        head()
    await store.reclaimer.run_once()
    assert head() == [waiting]


async def test_a_few_scattered_deletes_cause_no_compaction(store):
    write(store.state, stored := rows(1, 6 * reclamation.TOMBSTONE_RUN, 10))
    write(store.state, dict.fromkeys(list(stored)[::2]))
    await store.reclaim()
    assert not list(store.path.rglob("*.sst"))


def test_deletes_during_a_compaction_stay_recorded(store):
    ledger, (first, second) = store.state.garbage, (stored := rows(1, 2, 1000))
    write(store.state, stored)
    write(store.state, {first: None})
    compacted = ledger.records()
    write(store.state, {second: None})
    ledger.forget(compacted)
    assert [one.size_bytes for one in GarbageLedger(store.state).records().values()] == [1000 + len(second)]


FILES = TableFiles([TableFile(3, bytes([number]), bytes([number, 9]), 64 * MIB) for number in range(100)])


@pytest.mark.parametrize(
    ("record", "is_worth"),
    [
        (GarbageRange(b"\0", b"\xff", 639 * MIB, 1), False),
        (GarbageRange(b"\0", b"\xff", 640 * MIB, 1), True),
        (GarbageRange(b"\0", b"\xff", MIB), True),
        (GarbageRange(b"\5\1", b"\5\2", MIB), False),
        (GarbageRange(b"\5\1", b"\5\2", 2 * MIB), True),
    ],
)
def test_a_compaction_rewrites_a_bounded_multiple_of_what_it_frees(record, is_worth):
    assert bool(reclamation.worth_compacting({b"": record}, FILES, reclamation.AFTER_DELETING)) == is_worth
    assert reclamation.worth_compacting({b"": record}, FILES, reclamation.ON_FULL_DISK)


def test_a_small_record_does_not_ride_on_a_large_one_unless_they_share_their_files():
    large, near = GarbageRange(b"\1\1", b"\1\2", 30 * MIB), GarbageRange(b"\1\3", b"\1\4", MIB)
    records = {b"large": large, b"near": near, b"far": GarbageRange(b"\7\1", b"\7\2", MIB // 2)}
    assert list(reclamation.worth_compacting(records, FILES, reclamation.AFTER_DELETING)) == [b"large", b"near"]


def test_small_files_are_not_merged_if_far_more_would_be_rewritten():
    small = [TableFile(6, bytes([number]), bytes([number, 9]), 1000) for number in range(200)]
    assert reclamation.fragmented(TableFiles(small), 2000) == [(b"\0", b"\xc7\t\0")]
    assert not reclamation.fragmented(TableFiles([*small, TableFile(2, b"\5", b"\6", MIB)]), 2000)


def test_ranges_in_the_same_files_are_joined_and_long_ones_are_split():
    steps = FILES.steps([(b"\1\1", b"\1\2"), (b"\1\5", b"\1\6"), (b"\3", b"\6")], 128 * MIB)
    assert steps == [(b"\1\1", b"\1\6"), (b"\3", b"\4\t"), (b"\4\t", b"\6")]


@pytest.mark.parametrize(("between_mib", "count"), [(2, 1), (30, 2)])
def test_ranges_that_share_a_file_are_joined_across_a_much_smaller_one(between_mib, count):
    files = TableFiles([TableFile(1, b"A1", b"E1z", 64 * MIB), TableFile(6, b"A2", b"A2z", between_mib * MIB)])
    assert len(files.steps([(b"A1", b"A1z"), (b"E1", b"E1z")], 256 * MIB)) == count


async def test_a_compaction_without_room_fails_and_succeeds_later(small_disk, binding):
    with closing(Store(small_disk, binding)) as store:
        written, filler = rows(1, 200, 100_000), small_disk / "filler"
        write(store.state, written)
        store.state.compact(*keys.entity_range(1, 1))
        write(store.state, dict.fromkeys(list(written)[::2]))
        filler.write_bytes(bytes(shutil.disk_usage(small_disk).free - 4 * MIB))

        with pytest.raises(DiskFull):
            await store.reclaim()
        filler.unlink()
        store.close()
        store.open()
        await store.reclaim()

        assert store.size() < 11_000_000
        assert store.state.multi_get(list(written)[1::2]) == list(written.values())[1::2]


def test_a_failed_compaction_is_blamed_on_a_disk_with_room_for_its_range_alone(small_disk):
    assert not isinstance(compaction_error(small_disk, 4 * MIB), DiskFull)

    (small_disk / "filler").write_bytes(bytes(shutil.disk_usage(small_disk).free - 5 * MIB))

    assert isinstance(compaction_error(small_disk, 4 * MIB), DiskFull)
