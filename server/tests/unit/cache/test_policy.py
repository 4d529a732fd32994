"""What the entity cache keeps: the hot set through a scan and a restart, pinned collections, and absent keys."""

from __future__ import annotations

import sys
from random import Random

import pytest

from server.tests.unit.cache.test_entities import Fixture, key
from themis_server.cache import hot_set
from themis_server.cache.entities import EntityCache
from themis_server.cache.segments import Segments
from themis_server.storage.engine import Overlay

_ENTRY_BYTES = 300
_ROOM = 100


@pytest.fixture
def at():
    at = Fixture(_ROOM * _ENTRY_BYTES)
    overlay = Overlay(at.writer)
    for collection in (1, 2):
        for number in range(1000):
            overlay.put(key(number, collection), b"x" * 100)
    at.writer.write(overlay)
    return at


def misses(at, numbers, collection=1, *, batched=False):
    before, wanted = at.engine.reads, [key(number, collection) for number in numbers]
    if batched:
        at.cache.multi_get(wanted)
    else:
        for each in wanted:
            at.cache.get(each)
    return at.engine.reads - before


@pytest.mark.parametrize("batched", [False, True])
@pytest.mark.parametrize("scanned", [range(100, 1000), [*range(2000, 3000)] * 2], ids=["present", "absent"])
def test_a_scan_leaves_the_hot_set(at, scanned, batched):
    misses(at, range(70), batched=batched)
    misses(at, range(70), batched=batched)

    misses(at, sorted(scanned), batched=batched)

    assert at.cache.segments.evictions > 800
    assert misses(at, range(70)) == 0


def test_a_new_hot_set_replaces_the_old(at):
    for hot in (range(75), range(500, 575)):
        random = Random(0)
        misses(at, [random.choice(hot) for _ in range(2000)])
        assert misses(at, hot) == 0


@pytest.mark.parametrize(("pinned", "missed"), [({2}, 0), (set(), 40)])
def test_a_pinned_collection_outlasts_hotter_entries(at, pinned, missed):
    at.cache.pin(frozenset(pinned))
    misses(at, range(40), 2)

    misses(at, sorted([*range(1000)] * 3))

    assert misses(at, range(40), 2) == missed


def test_a_large_pinned_collection_takes_only_half(at):
    at.cache.pin(frozenset({2}))

    misses(at, range(1000), 2)

    assert at.cache.segments.pinned_bytes == _ROOM // 2 * _ENTRY_BYTES
    assert [misses(at, range(25)) for _ in range(3)] == [25, 0, 0]


def test_an_absent_key_is_read_once_until_it_is_written(at):
    assert [misses(at, [5000]), misses(at, [5000]), misses(at, [5000], batched=True)] == [1, 0, 0]
    assert (at.cache.get(key(5000)), at.cache.multi_get([key(5000)]), at.cache.negative_hits) == (None, [None], 4)

    at.put(k5000=b"now")

    assert at.cache.get(key(5000)) == b"now"


def test_a_key_created_during_its_read_is_not_cached_as_absent(at):
    at.engine.interrupt = lambda: at.put(k5000=b"now")

    assert [at.cache.get(key(5000)), at.cache.get(key(5000))] == [None, b"now"]


@pytest.mark.medium
@pytest.mark.parametrize("seed", range(5))
def test_sizes_are_accounted_for_and_bounded(at, seed):
    random, segments = Random(seed), at.cache.segments
    pinned = frozenset()
    for _ in range(3000):
        what, number = random.random(), random.randrange(950, 1020) % random.choice((1020, 150))
        if what < 0.01:
            at.cache.pin(pinned := frozenset(random.sample([1, 2], random.randrange(3))))
        elif what < 0.1:
            at.put(**{f"k{number}": b"y" * random.randrange(1, 2000)})
        else:
            wanted = key(number, random.choice((1, 2)))
            assert at.cache.get(wanted) == at.engine.get(wanted)
        sizes = {each: 200 + len(value) for each, value in (segments.protected | segments.probation).items()}
        assert segments.size_bytes == sum(sizes.values()) <= _ROOM * _ENTRY_BYTES
        assert segments.protected_bytes == sum(sizes[each] for each in segments.protected)
        assert segments.pinned_bytes == sum(sizes[each] for each in segments.protected if each[6] in pinned)


def test_the_saved_hot_set_is_loaded_with_current_values(at):
    misses(at, [*range(50), *range(50), *range(100, 120)])
    list(hot_set.save(at.engine, at.cache.hot_keys()))
    at.put(k7=b"changed")
    at.cache = EntityCache(at.engine, _ROOM * _ENTRY_BYTES)

    assert all([at.cache.warm(batch) for batch in hot_set.load(at.engine, 16)])

    misses(at, range(100, 1000))
    assert (at.cache.warmed, misses(at, range(50)), at.cache.get(key(7))) == (50, 0, b"changed")


def test_a_smaller_hot_set_replaces_all_pages_of_a_larger(at):
    for count in (10_000, 4096, 3, 0):
        hot = [key(number) for number in range(count)]

        list(hot_set.save(at.engine, hot))

        assert [each for batch in hot_set.load(at.engine, 100) for each in batch] == hot


def test_cleared_entries_are_freed_only_as_new_ones_need_their_room():
    segments, value = Segments(_ROOM * _ENTRY_BYTES), bytes(bytearray(100))
    unused = sys.getrefcount(value)
    for number in range(_ROOM):
        segments.insert(key(number, 1), value)
        segments.promote(key(number // 2, 1))

    segments.clear()

    assert not segments.protected | segments.probation
    for number in range(_ROOM):
        assert sys.getrefcount(value) - unused == _ROOM - number
        segments.insert(key(number, 2), b"y" * 100)
        segments.trim()
    assert (sys.getrefcount(value), len(segments.probation)) == (unused, _ROOM)
