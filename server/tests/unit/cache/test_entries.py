"""Cached index entries equal storage, whatever a shard applies."""

from __future__ import annotations

from random import Random

import pytest

from server.tests.memory_engine import MemoryEngine
from server.tests.unit.statemachine.harness import SHARD, MachineHarness, delete, patch, put
from themis_server.cache.entities import CoherentEngine, EntityCache
from themis_server.indexes.secondary.entries import Index, Span
from themis_server.indexes.secondary.key_encoding import encode_sortable
from themis_server.indexes.secondary.lookup import lookup_keys
from themis_server.statemachine.commands.command import BackfillIndex, DropCollection, SetIndexes
from themis_server.storage import keys
from themis_server.storage.engine import Overlay

_MANY = 6


class _Shard:
    """A machine that writes through the cache."""

    def __init__(self, bytes_max: int = 1 << 20) -> None:
        self.engine = MemoryEngine()
        self.cache = EntityCache(self.engine, bytes_max)
        self.fed = MachineHarness(CoherentEngine(self.engine, self.cache))

    def having(self, value: object, index: int = 1, shards: tuple[int, ...] = (SHARD,)) -> list[int] | None:
        found = self.cache.lookup_entry(shards, 1, index, encode_sortable(value), _MANY)
        assert found == lookup_keys(
            self.engine,
            shards,
            1,
            index,
            [Span(encode_sortable(value), keys.after_prefix(encode_sortable(value)))],
            _MANY,
        )
        return None if found is None else [key[-1] for key in found]


@pytest.fixture
def shard() -> _Shard:
    shard = _Shard()
    shard.fed.entry(SetIndexes(1, 1, "app", (Index(1, ("a",)),)))
    shard.fed.mutate(put(1, b'{"a":1}'), put(2, b'{"a":1}'), put(3, b'{"a":2}'))
    return shard


def test_a_write_leaves_the_entries_of_other_values_in_memory(shard: _Shard, monkeypatch: pytest.MonkeyPatch) -> None:
    assert (shard.having(1), shard.having(9)) == ([1, 2], [])
    shard.fed.mutate(put(4, b'{"a":2}'), put(1, b'{"a":1,"b":1}'))
    monkeypatch.delattr(MemoryEngine, "keys_within")

    kept = [
        shard.cache.lookup_entry((SHARD,), 1, 1, encode_sortable(value), most)
        for value, most in ((1, 2), (9, 2), (1, 1))
    ]

    assert [found and len(found) for found in kept] == [2, [], None]


def test_other_shards_have_other_entities(shard: _Shard) -> None:
    assert shard.having(1) == [1, 2]
    assert shard.having(1, shards=(SHARD, SHARD + 1)) is None


def test_what_is_written_while_entries_are_read_is_not_missed_later(
    shard: _Shard, monkeypatch: pytest.MonkeyPatch
) -> None:
    read = shard.engine.keys_within

    def read_and_write(ranges: list[tuple[bytes, bytes]], limit: int) -> list[bytes]:
        monkeypatch.undo()
        found = read(ranges, limit)
        shard.fed.mutate(put(4, b'{"a":1}'))
        return found

    monkeypatch.setattr(shard.engine, "keys_within", read_and_write)
    shard.cache.lookup_entry((SHARD,), 1, 1, encode_sortable(1), _MANY)

    assert shard.having(1) == [1, 2, 4]


def test_a_write_past_the_cache_would_be_noticed(shard: _Shard) -> None:
    shard.having(1)
    overlay = Overlay(shard.engine)
    shard.fed.apply_into(overlay, DropCollection(1))
    shard.engine.write(overlay)

    with pytest.raises(AssertionError):
        shard.having(1)


@pytest.mark.parametrize("seed", range(20))
def test_it_is_what_storage_says_after_every_step(seed: int) -> None:
    random, number = Random(seed), 1
    shard = _Shard(random.choice((1 << 20, 1000)))
    shard.fed.entry(SetIndexes(1, number, "app", (Index(number, ("a",)),)))
    texts, values = (b"1", b"1.0", b"2", b'"1"', b'"1\\u0000"', b"null"), (1, 2, "1", "1\0", None)
    for _ in range(100):
        what, uuid, document = random.random(), random.randrange(1, 20), b'{"a":%b}' % random.choice(texts)
        if what < 0.05:
            number += 1
            shard.fed.entry(SetIndexes(1, number, "app", (Index(number, ("a",)),)))
        elif what < 0.3:
            shard.fed.entry(BackfillIndex(1, number, 8))
        else:
            shard.fed.mutate(random.choice((put(uuid, document), patch(uuid, document), delete(uuid))))
        for value in values:
            shard.having(value, number)
            shard.having(value, number - 1)
    shard.fed.entry(DropCollection(1))
    assert [shard.having(value, number) for value in values] == [None] * len(values)


def test_a_collection_in_other_shards_evicts_nothing(shard: _Shard, monkeypatch: pytest.MonkeyPatch) -> None:
    found = shard.cache.lookup_entry((SHARD,), 1, 1, encode_sortable(1), _MANY)
    shard.cache.lookup_entry((SHARD + 1,), 2, 1, encode_sortable(1), _MANY)
    monkeypatch.delattr(MemoryEngine, "keys_within")

    assert shard.cache.lookup_entry((SHARD,), 1, 1, encode_sortable(1), _MANY) == found


def test_whether_an_index_has_strings_follows_every_write(shard: _Shard) -> None:
    random, stored = Random(1), dict[int, bytes]()
    for _ in range(200):
        number, value = random.randrange(3), random.choice([b"1", b"1", b"null", b'["a"]', b'"5"', b'""', b""])
        shard.fed.mutate(put(number, b'{"a":%b,"b":"x"}' % value) if value else delete(number))
        stored[number] = value
        assert shard.cache.lacks_strings((SHARD,), 1, 1) == all(one[:1] != b'"' for one in stored.values())
    assert not shard.cache.lacks_strings((SHARD,), 1, 2), "that index does not exist"


def test_a_string_that_is_written_during_the_search_for_one_is_not_missed_later(
    shard: _Shard, monkeypatch: pytest.MonkeyPatch
) -> None:
    def miss_and_write(*_: object) -> list[bytes]:
        monkeypatch.undo()
        shard.fed.mutate(put(4, b'{"a":"5"}'))
        return []

    monkeypatch.setattr(MemoryEngine, "keys_within", miss_and_write)
    assert [shard.cache.lacks_strings((SHARD,), 1, 1) for _ in range(2)] == [True, False]
