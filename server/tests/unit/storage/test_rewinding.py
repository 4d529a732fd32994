"""A later view with an undo shows exactly the pinned state, also in a worker beside writes and ingestions."""

from __future__ import annotations

from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from functools import partial
from random import Random

import pytest

from server.tests.memory_engine import MemoryEngine
from themis_server.storage import rewinding
from themis_server.storage.engine import Overlay
from themis_server.storage.rewinding import ChangeLog, RewoundView, TooManyChanges
from themis_server.storage.rocks import RocksEngine
from themis_server.storage.runs.export import export_page
from themis_server.storage.runs.pages import decode_page
from themis_server.storage.runs.workspace import LocalWorkspace
from themis_server.storage.tuning import Role
from themis_server.storage.watch import WriteWatches
from themis_server.worker.bulk import pinned_view
from themis_server.worker.bulk.pool import BulkPool
from themis_server.worker.bulk.tasks import LocalSession

pytestmark = pytest.mark.medium

RANGES = [(b"B", b"C"), (b"C", b"D"), (b"E", b"F")]
KEYS = [bytes([kind]) + tail for kind in b"ABCDEF" for tail in (b"", b"\0", *[b"%d" % n for n in range(20)])]


def random_write(random, engine, rows=10):
    write = Overlay(engine)
    if random.random() < 0.3:
        write.delete_range(*sorted(random.sample(KEYS, 2)))
    write.pending |= {key: random.choice([None, b"", random.randbytes(9)]) for key in random.sample(KEYS, rows)}
    return write


def pages(read, page_bytes):
    found, left = [], RANGES
    while left:
        page, _, left = read(partial(export_page, left, page_bytes))
        found.append(decode_page(page))
    return found


def rows_of(view):
    return [pair for bounds in RANGES for pair in view.scan(*bounds)]


def test_a_rewound_view_gives_the_rows_and_pages_of_the_pinned_one():
    for seed in range(200):
        random, engine, log = Random(seed), MemoryEngine(), ChangeLog(RANGES)
        engine.write(random_write(random, engine, 100))
        pinned = engine.snapshot()
        for _ in range(seed % 7):
            log.record(write := random_write(random, engine))
            engine.write(write)
        rewound = RewoundView(engine.snapshot(), log.undo(pinned))

        assert rows_of(rewound) == rows_of(pinned), seed
        assert pages(LocalSession(rewound).call, 1 + seed) == pages(LocalSession(pinned).call, 1 + seed), seed
        for key in KEYS[22:66]:
            assert rewound.get(key) == pinned.get(key), seed
            page, whole = rewound.page(key, b"D", 3, 10), pinned.page(key, b"D", 3, 10)
            assert page == whole[: len(page) or 1], seed


def test_a_write_in_flight_at_the_pin_is_undone():
    engine, watches, log = MemoryEngine(), WriteWatches(), ChangeLog(RANGES)
    write = Overlay(engine)
    write.pending |= {b"A": b"elsewhere", b"B": b"new"}
    watches.begin(write)
    watches.add_log(log)
    assert log.undo(engine.snapshot()).rows == {b"B": None}


@pytest.mark.parametrize("limit", ["CHANGES_MAX", "UNDO_BYTES_MAX"])
@pytest.mark.parametrize("is_range", [False, True])
def test_an_undo_is_bounded(limit, is_range, monkeypatch):
    engine, log = MemoryEngine(), ChangeLog(RANGES)
    write = Overlay(engine)
    write.pending |= {b"B": b"", b"C": b""}
    engine.write(write)
    if is_range:
        write.delete_range(b"A", b"Z")
    monkeypatch.setattr(rewinding, limit, 1)
    log.record(write)
    with pytest.raises(TooManyChanges):
        log.undo(engine.snapshot())


def test_a_worker_reads_the_pinned_state_whatever_happens_to_the_database(binding, tmp_path, monkeypatch):
    monkeypatch.setattr(pinned_view, "SMALL_BYTES", 0)
    random = Random(1)

    def change():
        write, draw = random_write(random, state, 30), random.random()
        if draw < 0.7:
            state.write(write)
            return
        LocalWorkspace(state).build_load("load", [sorted(write.pending.items())[:8]])
        list(state.ingest("load") if draw < 0.9 else state.replace([(b"A", b"G")], "load"))

    with (
        closing(RocksEngine(tmp_path / "data", Role.STATE)) as state,
        closing(BulkPool(state)) as pool,
        ThreadPoolExecutor(1) as writer,
    ):
        handed_over = 0
        for _ in range(15):
            changes = [writer.submit(change) for _ in range(6)]
            changes[1].result()
            view = pool.pin("test", RANGES)
            changes[3].result()
            assert [row for page in pages(view.read, 50) for row in page] == rows_of(view)
            assert [one.exception() for one in changes] == [None] * 6
            handed_over += not isinstance(view._host, LocalSession)
            view.release()
        assert handed_over
        assert not state.watches._logs
