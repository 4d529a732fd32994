"""`LruCache` against a list of entries, least recently used first."""

from __future__ import annotations

import pytest
from hypothesis import given
from hypothesis import strategies as st

from themis_server.lru import LruCache

pytestmark = pytest.mark.medium

_operations = st.lists(st.tuples(st.sampled_from(["get", "peek", "put", "pop"]), st.integers(0, 5), st.integers(0, 6)))


@given(st.integers(0, 10), _operations)
def test_it_behaves_like_the_model(capacity: int, operations: list[tuple[str, int, int]]) -> None:
    evicted: list[tuple[int, int]] = []
    cache = LruCache[int, int](capacity, weigh=lambda value: value, on_evict=lambda *entry: evicted.append(entry))
    model: list[tuple[int, int]] = []
    expected_evictions: list[tuple[int, int]] = []
    for operation, key, value in operations:
        old, others = dict(model).get(key), [entry for entry in model if entry[0] != key]
        assert (key in cache) == (old is not None)
        if operation == "put":
            cache.put(key, value)
            model = [*others, (key, value)]
            while sum(dict(model).values()) > capacity:
                expected_evictions.append(model.pop(0))
        else:
            assert getattr(cache, operation)(key) == old
            if operation == "pop":
                model = others
            elif operation == "get" and old is not None:
                model = [*others, (key, old)]
        assert list(cache.items()) == list(zip(cache, cache.values(), strict=True)) == model
        assert (len(cache), cache.weight, evicted) == (len(model), sum(dict(model).values()), expected_evictions)


def test_by_default_the_capacity_counts_entries() -> None:
    cache = LruCache[str, None](2)
    for key in "abac":
        cache.put(key, None)
    assert list(cache) == ["a", "c"]
