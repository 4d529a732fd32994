"""The range reads of a `RocksEngine`, whose iterators are bounded so that none crosses a long run of tombstones."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from itertools import chain, islice
from typing import Final

from themis_server.storage.binding import Binding, RdictIter, ReadOptions
from themis_server.storage.cursor import RocksCursor, bounded_options, cursor_options
from themis_server.storage.errors import TooManyTombstones
from themis_server.storage.pages import Pair
from themis_server.storage.tombstones import TombstoneSample

_READAHEAD_BYTES: Final = 256 << 10
_SLICE_PAIRS: Final = 1024
_SLICE_BYTES: Final = 256 << 10
_RUN_MIN: Final = 32
"""Skipped keys. A tombstone and the row that it hides count as two."""
_LOOKUP_SKIPPED_MAX: Final = 256
"""Beyond this, a bounded iterator for each range is cheaper than one for all."""
_LONG_RUN_SPLITS: Final = 5
"""About as many tombstones as a step of a `RocksCursor` may skip."""


class RocksScans:
    """Any thread.

    Args:
        binding: that of the database.
        open_iterators: returns an iterator for each of some options, all on the same state.
        check: raises `EngineError` if an iterator has failed.
    """

    def __init__(
        self,
        binding: Binding,
        open_iterators: Callable[[Sequence[ReadOptions]], list[RdictIter]],
        check: Callable[[RdictIter], None],
    ) -> None:
        self._binding = binding
        self._open = open_iterators
        self._check = check
        self._probe = [cursor_options(binding, _RUN_MIN)]
        self._lookup = [cursor_options(binding, _LOOKUP_SKIPPED_MAX)]
        self.tombstones = TombstoneSample(self._begins_run)

    def _begins_run(self, key: bytes) -> bool:
        (iterator,) = self._open(self._probe)
        iterator.seek(key)
        return not iterator.valid()  # also at damage, which only a read that needs the key must report

    def has_tombstone_run(self, start: bytes, end: bytes) -> bool:
        """Whether a scan of a range may cross too many tombstones for the event loop."""
        return len(self.tombstones.split_keys(start, end)) >= _LONG_RUN_SPLITS

    def scan(self, start: bytes, end: bytes, limit: int | None = None) -> Iterator[Pair]:
        """Yield pairs with start <= key < end in key order, at most `limit`; a consistent view as of the first pair."""
        if (left := -1 if limit is None else limit) == 0:
            return
        for low, iterator in self._split(start, end, limit):
            iterator.seek(low)
            current_key, current_value, advance = iterator.key, iterator.value, iterator.next
            while (key := current_key()) is not None:
                yield key, current_value()
                if not (left := left - 1):
                    return
                advance()
            self._check(iterator)

    def read_slice(self, start: bytes, end: bytes) -> list[Pair]:
        """Return the first pairs of a range, about a millisecond's worth, without filling the block cache."""
        pairs, room = list[Pair](), _SLICE_BYTES
        for low, iterator in self._split(start, end, _SLICE_PAIRS, fills_cache=False):
            iterator.seek(low)
            while (key := iterator.key()) is not None:  # `scan` would cost a call for each pair
                pairs.append((key, value := iterator.value()))
                if (room := room - len(value)) <= 0 or len(pairs) == _SLICE_PAIRS:
                    return pairs
                iterator.next()
            self._check(iterator)
        return pairs

    def _split(
        self, start: bytes, end: bytes, limit: int | None, fills_cache: bool = True
    ) -> Iterator[tuple[bytes, RdictIter]]:
        """Yield the start and the bounded iterator of each part of a range, all in one view."""
        splits, options = self.tombstones.split_keys(start, end), []
        for bound in (*splits, end):
            options.append(one := bounded_options(self._binding, bound))
            if not fills_cache:
                one.fill_cache(False)  # type: ignore[call-arg]
            elif not splits and (limit is None or limit > 1000):
                one.set_readahead_size(_READAHEAD_BYTES)
        yield from zip((start, *splits), self._open(options), strict=True)

    def keys_within(self, ranges: Sequence[tuple[bytes, bytes]], limit: int) -> list[bytes]:
        """Return the keys of some ranges, range after range, `limit` at most; raises `TooManyTombstones`."""
        (iterator,) = self._open(self._lookup)
        seek, current_key, advance = iterator.seek, iterator.key, iterator.next
        found: list[bytes] = []
        for start, end in ranges:
            seek(start)
            while (key := current_key()) is not None and key < end and len(found) < limit:
                found.append(key)
                advance()
            if len(found) == limit:
                break
            if key is None:  # the next seek would forget an error
                try:
                    self._check(iterator)
                except TooManyTombstones:  # they may be beyond the range
                    if any([self.has_tombstone_run(*span) for span in ranges]):
                        raise
                    return self._keys_within_bounds(ranges, limit)
        return found

    def _keys_within_bounds(self, ranges: Sequence[tuple[bytes, bytes]], limit: int) -> list[bytes]:
        options = [bounded_options(self._binding, end) for _, end in ranges]
        cursors = [RocksCursor(iterator, self._check) for iterator in self._open(options)]
        pages = chain.from_iterable([cursor.scan_keys(*span) for cursor, span in zip(cursors, ranges, strict=True)])
        return list(islice(chain.from_iterable(pages), limit))
