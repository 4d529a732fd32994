"""Reads beside or across more deleted keys than a short read may skip."""

from contextlib import closing
from random import Random

import pytest

from themis_server.maintenance.moves.range_scan import RangeScan
from themis_server.shard.reads.long_scans import ViewReader
from themis_server.statemachine.moves import move_rows
from themis_server.storage import cursor, keys, rocks_scans, rocks_view, tombstones
from themis_server.storage.engine import Overlay
from themis_server.storage.errors import TooManyTombstones
from themis_server.storage.garbage import GarbageLedger
from themis_server.storage.hash_ranges import HashRanges
from themis_server.storage.rocks import RocksEngine
from themis_server.storage.tuning import Role


def test_a_lookup_finds_all_keys_around_a_run_of_tombstones(binding, tmp_path):
    with closing(RocksEngine(tmp_path / "data", Role.STATE, binding=binding)) as engine:
        overlay = Overlay(engine)
        overlay.pending = {b"b%05d" % n: None for n in range(11_000)} | dict.fromkeys([b"a", b"c", b"d"], b"")
        engine.write(overlay)

        assert engine.keys_within([(b"d", b"e"), (b"a", b"b"), (b"b", b"b00001")], 9) == [b"d", b"a"]
        assert engine.keys_within([(b"a", b"e")], 9) == [b"a", b"c", b"d"]
        assert engine.keys_within([(b"a", b"e")], 2) == [b"a", b"c"]


ROWS = 8000
SKIPPED_MAX = 3000
BEFORE, EMPTIED, AFTER = [keys.entity_range(1, collection) for collection in (1, 2, 3)]


def _write(engine, rows):
    overlay = Overlay(engine)
    overlay.pending = dict(rows)
    engine.write(overlay)


@pytest.fixture
def state(binding, tmp_path, monkeypatch):
    """An engine in which any step that skips more than `SKIPPED_MAX` keys fails."""

    def limited(create):
        def options(*arguments, **named):
            created = create(*arguments, **named)
            if create is cursor.bounded_options or named:
                created.set_max_skippable_internal_keys(SKIPPED_MAX)
            return created

        return options

    monkeypatch.setattr(tombstones, "SAMPLE_EVERY", 128)
    monkeypatch.setattr(rocks_view, "cursor_options", limited(cursor.cursor_options))
    for module in (rocks_view, rocks_scans):
        monkeypatch.setattr(module, "bounded_options", limited(cursor.bounded_options))
    with closing(RocksEngine(tmp_path / "data", Role.STATE, binding=binding)) as engine:
        engine.garbage = GarbageLedger(engine)
        yield engine


def _delete_most(state, is_ordered=True):
    """Return the deleted keys, and the rows that are left in and around their collection."""
    random = Random(1)
    deleted = [EMPTIED[0] + random.randbytes(16) for _ in range(ROWS)]
    _write(state, dict.fromkeys(deleted, b"old" * 20))
    state.flush()
    _write(state, dict.fromkeys(sorted(deleted) if is_ordered else deleted))
    kept = [BEFORE[0] + b"a" * 16, deleted[0], state.tombstones.within(*EMPTIED)[9], AFTER[0] + b"z" * 16]
    _write(state, rows := {key: key[-2:] for key in sorted(kept)})
    return deleted, rows


@pytest.mark.medium
@pytest.mark.parametrize("is_ordered", [True, False])
def test_no_step_of_a_read_crosses_a_whole_run(state, is_ordered):
    (deleted, rows), random = _delete_most(state, is_ordered), Random(2)
    marks = [*BEFORE, *AFTER, *rows, *deleted[:6], *state.tombstones.within(*EMPTIED)[::12]]
    reads = [(*random.sample(marks, 2), random.choice([1, 2, 9])) for _ in range(40)] + [(*BEFORE, 9), (*AFTER, 9)]
    expected = [[(key, rows[key]) for key in rows if start <= key < end] for start, end, _ in reads]
    for read, pairs in zip(reads, expected, strict=True):
        assert list(state.scan(*read)) == pairs[: read[2]]

    views = state.snapshot(), state.snapshot([BEFORE, EMPTIED, AFTER])
    _write(state, dict.fromkeys(marks, b"later") | dict.fromkeys(rows))
    for _ in range(40):
        _write(state, dict.fromkeys(rows, b"later"))
    for view in views:
        for read, pairs in zip(reads, expected, strict=True):
            assert list(view.scan(*read)) == pairs[: read[2]]
            assert view.last_keys(*read) == [key for key, _ in pairs[::-1]][: read[2]]
        assert list(map(view.get, marks + deleted[:200])) == list(map(rows.get, marks + deleted[:200]))


def test_a_run_is_refused_to_the_event_loop_until_it_is_compacted(state):
    _, rows = _delete_most(state)
    view = state.snapshot()
    for reader in (state, ViewReader(view, view)):
        assert [reader.has_tombstone_run(*span) for span in (BEFORE, EMPTIED, AFTER)] == [False, True, False]
    assert state.keys_within([BEFORE, AFTER], 9) == [min(rows), max(rows)]
    with pytest.raises(TooManyTombstones):
        state.keys_within([EMPTIED], 9)

    state.compact(*EMPTIED)
    assert not state.has_tombstone_run(*EMPTIED)
    assert state.keys_within([EMPTIED], 9) == list(rows)[1:-1]


def test_a_move_crosses_a_run_in_many_steps(state):
    _, rows = _delete_most(state)
    scan, view, position, steps = RangeScan(1, ~HashRanges()), state.snapshot(), b"", []
    while position is not None:
        found, position, _ = scan.read(view, move_rows.DATA, position, 100, 1 << 20)
        steps.append(found)
    assert [row for step in steps for row in step] == keys.rows_without_shard(rows.items())
    assert len(steps) > 30


def test_scattered_deletes_are_no_run(state):
    _write(state, {EMPTIED[0] + n.to_bytes(16): b"" if n % 2 else None for n in range(ROWS)})
    assert state.tombstones.within(*EMPTIED)
    assert state.snapshot().short_scan_end(*EMPTIED) == EMPTIED[1]


def test_a_run_is_known_after_a_restart(state, binding):
    _, rows = _delete_most(state)
    state.close()
    with closing(RocksEngine(state.path, Role.STATE, binding=binding)) as reopened:
        GarbageLedger(reopened)
        assert dict(reopened.snapshot().scan(BEFORE[0], AFTER[1])) == rows
