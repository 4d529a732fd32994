"""Read-ahead returns what single lookups return, within its memory."""

from __future__ import annotations

from itertools import islice, pairwise
from random import Random

import pytest

from themis_server.storage.pages import STEP
from themis_server.storage.read_ahead import read_ahead

KEYS = [number.to_bytes(16) for number in Random(0).sample(range(4000), 4000)]
BATCHES = [sorted(KEYS[at : at + 10]) for at in range(0, len(KEYS), 10)]


class RecordingKeyReader:
    def __init__(self, values):
        self.values = values
        self.read = []

    def multi_get(self, keys):
        self.read += keys
        return [self.values.get(key) for key in keys]


@pytest.mark.parametrize("bytes_max", [1, 50_000, 1 << 30])
def test_batches_are_those_of_single_lookups(bytes_max):
    values = {key: key * (at % 50) for at, key in enumerate(KEYS) if at % 77}
    batches = [*BATCHES, [], BATCHES[-1]]

    *found, end = read_ahead(RecordingKeyReader(values), iter([*batches, None]), bytes_max)

    assert list(map(list, found)) == [[(key, values[key]) for key in batch if key in values] for batch in batches]
    assert end is None


def test_each_key_is_read_once_in_few_ascending_passes():
    reader = RecordingKeyReader(dict.fromkeys(KEYS, bytes(100)))

    assert sum(len(list(batch)) for batch in read_ahead(reader, iter(BATCHES), 300_000)) == len(KEYS)

    assert sorted(reader.read) == sorted(KEYS)
    assert sum(later < earlier for earlier, later in pairwise(reader.read)) <= 10


@pytest.mark.parametrize("taken", [1, 2, 8, 100])
def test_stopping_early_wastes_less_than_was_used(taken):
    reader = RecordingKeyReader(dict.fromkeys(KEYS, b"a"))

    used = sum(len(list(batch)) for batch in islice(read_ahead(reader, iter(BATCHES), 1 << 30), taken))

    assert used <= len(reader.read) < 2 * used


@pytest.mark.medium
def test_memory_is_bounded_when_entities_suddenly_grow():
    values = {key: bytes(1 if at < 2000 else 10_000) for at, key in enumerate(KEYS)}
    reader, returned = RecordingKeyReader(values), set()

    for batch in read_ahead(reader, iter(BATCHES), 500_000):
        returned.update(key for key, _ in batch)
        assert sum(len(values[key]) for key in set(reader.read) - returned) <= 500_000 + STEP * 10_000

    assert returned == set(KEYS)
