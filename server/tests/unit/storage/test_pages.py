"""Pages have everything, in order, and are bounded in items and in bytes."""

from __future__ import annotations

from itertools import chain

import pytest

from themis_server.storage.pages import STEP, entities_at, page_capacity, paged, paged_values, values_within

_MIB = 1 << 20


class _Store:
    """Has a value of 1,000 bytes at each key that ends with an even byte, and counts the keys that it is asked for."""

    def __init__(self) -> None:
        self.asked = 0

    def multi_get(self, keys: list[bytes]) -> list[bytes | None]:
        self.asked += len(keys)
        return [None if key[-1] % 2 else key.ljust(1000) for key in keys]


_KEYS = [b"E" + number.to_bytes(16) for number in range(1000)]


@pytest.mark.parametrize(
    ("sizes", "lengths"),
    [
        ([], []),
        ([10] * 1001, [500, 500, 1]),
        ([_MIB] * 60, [25, 25, 10]),
        ([10] * 100 + [_MIB] * 30 + [10] * 100, [125, 25, 80]),
    ],
)
def test_a_page_ends_by_its_items_or_by_their_bytes(sizes: list[int], lengths: list[int]) -> None:
    made = {size: bytes(size) for size in set(sizes)}
    values = [made[size] for size in sizes]
    pairs = list(zip(map(b"%d".__mod__, range(len(values))), values, strict=True))

    assert list(map(len, paged_values(values))) == list(map(len, paged(pairs))) == lengths
    assert list(chain.from_iterable(paged(pairs))) == pairs


def test_entities_are_read_as_they_are_taken() -> None:
    store = _Store()
    found = entities_at(store, _KEYS)

    assert (next(found), store.asked) == ((bytes(16), _KEYS[0].ljust(1000)), STEP)
    assert [uuid for uuid, _ in found] == [key[1:] for key in _KEYS[2::2]]


@pytest.mark.parametrize(
    ("room", "count", "left"), [(0, 0, 0), (1, 25, -12_999), (25_000, 50, 0), (_MIB, 1000, _MIB - 500_000)]
)
def test_reading_ends_with_the_step_that_uses_up_the_room(room: int, count: int, left: int) -> None:
    store = _Store()

    assert values_within(store, _KEYS, room) == (_Store().multi_get(_KEYS[:count]), left)
    assert store.asked == count


def test_one_entity_fits_however_large_it_is() -> None:
    assert [page_capacity(2, 2 * size) for size in (100 * _MIB, _MIB, 1024)] == [1, 5, 4097]
