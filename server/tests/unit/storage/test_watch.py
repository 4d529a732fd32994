"""A `WriteWatch` reports the keys written since a mark."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import pytest

from themis_server.storage import keys
from themis_server.storage.engine import Overlay
from themis_server.storage.rocks import RocksEngine
from themis_server.storage.tuning import Role
from themis_server.storage.watch import WriteWatch, WriteWatches

pytestmark = pytest.mark.usefixtures("binding")

MINE, OTHER = keys.entity_prefix(1, 7), keys.entity_prefix(1, 8)


@pytest.fixture
def engine(tmp_path: Path) -> Iterator[RocksEngine]:
    opened = RocksEngine(tmp_path / "data", Role.STATE)
    yield opened
    opened.close()


def _put(engine: RocksEngine, *names: bytes) -> None:
    overlay = Overlay(engine)
    for name in names:
        overlay.put(name, b"x")
    engine.write(overlay)


def test_keys_written_since_a_mark_are_reported(engine: RocksEngine) -> None:
    watch = WriteWatch([MINE])
    engine.watch(watch)
    _put(engine, MINE + b"a", OTHER + b"a")
    mark = watch.mark()
    assert mark == 1
    _put(engine, MINE + b"b", b"short")
    assert watch.since(0) == {MINE + b"a", MINE + b"b"}
    assert watch.since(mark) == {MINE + b"b"}
    watch.trim(mark)
    assert watch.since(mark) == {MINE + b"b"}
    engine.unwatch(watch)
    _put(engine, MINE + b"c")
    assert watch.since(mark) == {MINE + b"b"}


def test_a_write_that_is_being_made_leaves_the_mark_before_it() -> None:
    watch, overlay = WriteWatch([MINE]), Overlay(Nothing())
    overlay.put(MINE + b"a", b"x")
    watch.join(0)
    watch.begin(overlay)
    assert (watch.mark(), watch.since(0)) == (0, {MINE + b"a"})
    watch.end()
    assert watch.mark() == 1


def test_a_watch_that_begins_amidst_a_write_has_no_mark_until_that_has_ended() -> None:
    watch = WriteWatch([MINE])
    watch.join(1)
    assert watch.mark() is None
    watch.end()
    assert watch.mark() == 0


def test_what_is_emptied_or_too_much_is_lost(engine: RocksEngine) -> None:
    small, emptied, others = WriteWatch([MINE], keys_max=2), WriteWatch([MINE]), WriteWatch([OTHER])
    for watch in (small, emptied, others):
        engine.watch(watch)
    _put(engine, *[MINE + b"%d" % number for number in range(3)])
    assert [watch.is_lost for watch in (small, emptied, others)] == [True, False, False]
    overlay = Overlay(engine)
    overlay.delete_range(*keys.entity_range(1, 7))
    engine.write(overlay)
    assert [watch.is_lost for watch in (small, emptied, others)] == [True, True, False]


class Nothing:
    """A store without anything."""

    def get(self, key: bytes) -> bytes | None:
        return None

    def scan(self, start: bytes, end: bytes, limit: int | None = None) -> Iterator[tuple[bytes, bytes]]:
        return iter(())


def test_a_write_concerns_only_its_own_watches_and_those_that_join_meanwhile(engine: RocksEngine) -> None:
    watches, mine, other, late = WriteWatches(), WriteWatch([MINE]), WriteWatch([OTHER]), WriteWatch([MINE])
    other.begin = other.end = lambda *_: pytest.fail("the write has none of its keys")
    watches.add(mine)
    watches.add(other)
    overlay = Overlay(engine)
    overlay.put(MINE + b"a", b"x")

    watches.begin(overlay)
    watches.add(late)
    assert (mine.mark(), late.mark()) == (0, None)
    watches.end(overlay)
    assert (mine.mark(), late.mark()) == (1, 0)
