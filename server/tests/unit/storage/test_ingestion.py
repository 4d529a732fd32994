"""A load with rows and tombstones is ingested over live rows."""

from __future__ import annotations

import time
from contextlib import closing
from itertools import islice
from unittest.mock import Mock

import pytest

from server.tests.crash_images import crash_image
from server.tests.memory_engine import MemoryEngine
from themis_server.cache.entities import CoherentEngine, EntityCache
from themis_server.storage import keys
from themis_server.storage.engine import Overlay
from themis_server.storage.garbage import GarbageLedger
from themis_server.storage.read_only_instance import ReadOnlyInstance
from themis_server.storage.replacement import Replacement
from themis_server.storage.rocks import RocksEngine
from themis_server.storage.rocks_ingestion import CROWDED_FILES
from themis_server.storage.runs.workspace import LocalWorkspace
from themis_server.storage.tuning import Role
from themis_server.storage.watch import WriteWatch

ALL = (b"A", b"S")
DELETED, KEPT, REPLACED, ADDED = [keys.entity_prefix(1, 1) + bytes([n]) * 16 for n in range(4)]
OLD = {DELETED: bytes(1000), KEPT: b"old", REPLACED: b"old", b"M": b"earlier"}
NEW = {b"A1": b"", KEPT: b"old", REPLACED: b"new", ADDED: b"new", b"M": b"earlier"}


def put(engine, pairs):
    overlay = Overlay(engine)
    overlay.pending.update(pairs)
    engine.write(overlay)


def prepared(engine):
    put(engine, OLD)
    LocalWorkspace(engine).build_load("load", [[(DELETED, None), (REPLACED, b"new")], [(b"A1", b""), (ADDED, b"new")]])
    return engine


@pytest.fixture
def state(binding, tmp_path):
    with closing(RocksEngine(tmp_path / "node" / "data", Role.STATE, has_watermark=True)) as engine:
        yield prepared(engine)


@pytest.fixture
def attempts(state, monkeypatch):
    """For each attempt to ingest a file: whether RocksDB was allowed to flush, and whether it took the file."""
    seen, ingest_file = [], state.ingest_file

    def recorded(*arguments, may_flush):
        seen.append((may_flush, ingest_file(*arguments, may_flush=may_flush)))
        return seen[-1][1]

    monkeypatch.setattr(state, "ingest_file", recorded)
    return seen


def test_an_overlapping_memtable_is_flushed_in_the_background(state, attempts):
    list(state.ingest("load"))
    assert dict(state.scan(*ALL)) == NEW
    assert attempts == [(False, False), (False, True), (False, True), (False, True)]


def test_writes_between_its_keys_do_not_starve_it(state, attempts, monkeypatch):
    flush = state.flush
    monkeypatch.setattr(state, "flush", lambda: (flush(), put(state, {KEPT: b"old"})))
    list(state.ingest("load"))
    assert dict(state.scan(*ALL)) == NEW
    assert (True, True) in attempts


@pytest.mark.medium
def test_it_can_be_repeated_after_a_kill_at_each_file(state, attempts, tmp_path, monkeypatch):
    images, ingest_file = [], state.ingest_file

    def killed_after(*arguments, may_flush):
        is_ingested = ingest_file(*arguments, may_flush=may_flush)
        images.append(crash_image(tmp_path / "node", tmp_path / f"image{len(images)}"))
        return is_ingested

    monkeypatch.setattr(state, "ingest_file", killed_after)
    list(state.ingest("load"))
    assert len(images) == 4
    for image in images:
        with closing(RocksEngine(image / "data", Role.STATE, has_watermark=True)) as restarted:
            list(restarted.ingest("load", verify=True))
            assert dict(restarted.scan(*ALL)) == NEW


@pytest.mark.parametrize("slices", [1, 2, 3])
def test_the_memory_engine_keeps_earlier_writes_too(slices):
    engine = prepared(MemoryEngine())
    list(islice(engine.ingest("load"), slices))
    engine.crash()
    list(engine.ingest("load"))
    assert dict(engine.scan(*ALL)) == NEW


def test_caches_watches_and_query_workers_notice(state, tmp_path):
    cache, reader = EntityCache(state, 1 << 20, 1 << 20), ReadOnlyInstance(state.path, tmp_path / "logs")
    watches = [WriteWatch([keys.entity_prefix(1, collection)]) for collection in (1, 2)]
    for watch in watches:
        state.watch(watch)
    assert reader.catch_up(state.sequence_number())
    assert cache.get(REPLACED) == b"old"

    list(CoherentEngine(state, cache).ingest("load"))

    assert cache.get(REPLACED) == b"new"
    assert [watch.is_lost for watch in watches] == [True, False]
    assert reader.catch_up(state.sequence_number())
    assert reader.multi_get([DELETED, REPLACED]) == [None, b"new"]


def test_its_tombstones_are_recorded_as_garbage(state):
    state.garbage = GarbageLedger(state)
    list(state.ingest("load"))
    (record,) = GarbageLedger(state).records().values()
    assert (record.start, record.size_bytes, record.tombstones) == (DELETED, 1000 + len(DELETED), 1)


def test_a_repair_in_progress_does_not_bring_deleted_rows_back(state):
    with closing(Replacement(state)) as replacement:
        replacement.copy_slice(*ALL)
        list(state.ingest("load"))
        while replacement.stale_ranges:
            replacement.copy_slice(*replacement.stale_ranges.popleft())
        assert dict(replacement.engine.scan(*ALL)) == NEW


def test_a_crowded_level_0_does_not_hold_up_a_load_that_a_group_waits_for(state, monkeypatch):
    state._compacts = False
    state.reopen()
    for _ in range(40):
        put(state, OLD)
        state.flush()
    assert state.level_0_has(CROWDED_FILES)
    monkeypatch.setattr(time, "sleep", Mock(side_effect=AssertionError("it waits for room")))

    list(state.ingest("load"))

    assert dict(state.scan(*ALL)) == NEW


def test_the_files_that_a_worker_keeps_open_take_no_room_in_its_cache(state, tmp_path):
    list(state.ingest("load"))
    state.compact(*ALL)
    reader = ReadOnlyInstance(state.path, tmp_path / "logs")
    assert reader.multi_get([KEPT]) == [b"old"]
    assert reader._db.property_int_value("rocksdb.block-cache-pinned-usage") < 200
