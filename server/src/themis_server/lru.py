"""A least-recently-used cache."""

from __future__ import annotations

from collections import OrderedDict
from collections.abc import Callable, ItemsView, Iterator, ValuesView
from typing import Generic, TypeVar

K = TypeVar("K")
V = TypeVar("V")


class LruCache(Generic[K, V]):
    """Holds entries up to a total weight and evicts the least recently used. Not thread-safe.

    Args:
        capacity: the largest total weight; the number of entries, unless `weigh` is given.
        weigh: returns the weight of a value, which must not change while it is cached.
        on_evict: called for each entry that is evicted to make room; not for `pop` or a replacement.
    """

    def __init__(
        self,
        capacity: int,
        *,
        weigh: Callable[[V], int] = lambda _: 1,
        on_evict: Callable[[K, V], None] = lambda _key, _value: None,
    ) -> None:
        self.capacity = capacity
        self.weight = 0
        self._weigh = weigh
        self._on_evict = on_evict
        self._entries: OrderedDict[K, V] = OrderedDict()

    def get(self, key: K) -> V | None:
        """Return a value and mark it as most recently used."""
        value = self._entries.get(key)
        if value is not None:
            self._entries.move_to_end(key)
        return value

    def peek(self, key: K) -> V | None:
        """Return a value without marking it as used."""
        return self._entries.get(key)

    def put(self, key: K, value: V) -> None:
        """Insert or replace an entry, then evict down to the capacity."""
        self.pop(key)
        self._entries[key] = value
        self.weight += self._weigh(value)
        while self.weight > self.capacity:
            old_key, old_value = self._entries.popitem(last=False)
            self.weight -= self._weigh(old_value)
            self._on_evict(old_key, old_value)

    def pop(self, key: K) -> V | None:
        """Remove an entry and return its value."""
        if key not in self._entries:
            return None
        value = self._entries.pop(key)
        self.weight -= self._weigh(value)
        return value

    def clear(self) -> None:
        """Remove all entries."""
        self._entries.clear()
        self.weight = 0

    def values(self) -> ValuesView[V]:
        """Return the values, least recently used first."""
        return self._entries.values()

    def items(self) -> ItemsView[K, V]:
        """Return the entries, least recently used first."""
        return self._entries.items()

    def __contains__(self, key: object) -> bool:
        return key in self._entries

    def __iter__(self) -> Iterator[K]:
        return iter(self._entries)

    def __len__(self) -> int:
        return len(self._entries)
