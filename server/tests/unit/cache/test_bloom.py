"""Bloom filters of indexes: they answer absent values without storage, and never hide an entry."""

from __future__ import annotations

from random import Random

import pytest

from server.tests.memory_engine import MemoryEngine
from server.tests.unit.statemachine.harness import SHARD, MachineHarness, delete, put
from themis_server.cache.bloom import BloomFilter, IndexFilters
from themis_server.cache.entities import CoherentEngine, EntityCache
from themis_server.indexes.secondary.entries import Index
from themis_server.indexes.secondary.key_encoding import encode_sortable
from themis_server.statemachine.commands.command import SetIndexes
from themis_server.storage import keys
from themis_server.storage.engine import Overlay


class Shard:
    """600 documents with the values 0 to 599. Nothing is cached, so only the filter answers."""

    def __init__(self, filter_bytes=1 << 20):
        self.engine = MemoryEngine()
        self.cache = EntityCache(self.engine, 0, filter_bytes)
        self.writer = CoherentEngine(self.engine, self.cache)
        self.machine = MachineHarness(self.writer)
        self.machine.entry(SetIndexes(1, 1, "app", (Index(1, ("a",)),)))
        self.machine.mutate(*[put(number + 1, b'{"a":%d}' % number) for number in range(600)])

    def count(self, value):
        found = self.cache.lookup_entry((SHARD,), 1, 1, encode_sortable(value), 100)
        return None if found is None else len(found)

    def ask_for_absent(self, times):
        assert {self.count(-1 - number) for number in range(times)} == {0}


@pytest.mark.medium
def test_a_full_filter_has_no_false_negatives_and_few_false_positives():
    entries = BloomFilter(20_000)
    for number in range(20_000):
        entries.add(b"in %d" % number)

    assert all(b"in %d" % number in entries for number in range(20_000))
    assert sum(b"out %d" % number in entries for number in range(20_000)) < 250


def test_absent_values_are_answered_by_the_filter():
    shard = Shard()

    shard.ask_for_absent(1000)

    assert shard.cache.filters.negatives > 900
    assert {shard.count(value) for value in range(600)} == {1}


def test_no_filter_is_built_beyond_the_memory_limit():
    shard = Shard(filter_bytes=2000)

    shard.ask_for_absent(200)

    assert (shard.cache.filters.negatives, shard.cache.filters.size_bytes) == (0, 0)


def churn(seed):
    shard, random = Shard(), Random(seed)
    model = {number + 1: number for number in range(600)}
    for step in range(2500):
        number = random.randrange(1, 700)
        if random.random() < 0.1:
            shard.machine.mutate(delete(number))
            model.pop(number, None)
        else:
            model[number] = 1000 + step
            shard.machine.mutate(put(number, b'{"a":%d}' % model[number]))
        for value in (1000 + step, random.randrange(4000), -step - 1):
            assert shard.count(value) == list(model.values()).count(value)
    return shard


@pytest.mark.medium
@pytest.mark.parametrize("seed", range(2))
def test_writes_during_and_after_builds_are_found(seed):
    assert churn(seed).cache.filters.negatives > 1000


def test_a_filter_that_misses_writes_would_be_noticed(monkeypatch):
    monkeypatch.setattr(IndexFilters, "add", lambda *_: None)

    with pytest.raises(AssertionError):
        churn(0)


def test_no_filter_is_started_during_a_write(monkeypatch):
    shard = Shard()
    write = shard.engine.write

    def slow_write(overlay):
        shard.ask_for_absent(200)
        write(overlay)

    monkeypatch.setattr(shard.engine, "write", slow_write)
    shard.machine.mutate(put(1, b'{"a":"new"}'))

    assert shard.count("new") == 1


def test_entries_of_an_installed_snapshot_are_found():
    shard = Shard()
    shard.ask_for_absent(200)
    ranges = keys.group_ranges(SHARD)
    pairs = [pair for start, end in ranges for pair in shard.engine.scan(start, end)]
    load = shard.writer.bulk_load("load")
    load.add(sorted([*pairs, (keys.index_prefix(SHARD, 1, 1) + encode_sortable("new") + bytes(16), b"")]))
    load.finish()

    list(shard.writer.replace(ranges, "load"))

    assert shard.count("new") == 1


def test_an_index_that_is_no_longer_complete_is_not_answered():
    shard = Shard()
    shard.ask_for_absent(200)
    overlay = Overlay(shard.writer)
    overlay.delete(keys.indexes(SHARD, 1))

    shard.writer.write(overlay)

    assert shard.count(-1) is None


@pytest.mark.medium
def test_a_filter_grows_when_documents_have_many_entries():
    shard = Shard()
    overlay = Overlay(shard.writer)
    for value in range(1000, 9000):
        overlay.put(keys.index_prefix(SHARD, 1, 1) + encode_sortable(value) + bytes(16), b"")
    shard.writer.write(overlay)

    shard.ask_for_absent(1000)

    assert shard.cache.filters.negatives > 600
    assert {shard.count(value) for value in range(1000, 9000, 7)} == {1}
