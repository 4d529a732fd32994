"""Tracks which keys have been written since a point in time, to keep derived indexes up to date."""

from __future__ import annotations

import threading
from collections.abc import Collection
from typing import Final

from themis_server.storage.engine import Overlay
from themis_server.storage.rewinding import ChangeLog

KEYS_MAX: Final = 100_000
"""Beyond this many changed keys, rebuilding is cheaper than catching up."""


class WriteWatch:
    """An ordered log of the keys written under a set of equal-length prefixes.

    A key is logged before its write becomes visible. A mark is a log position: every write that was not yet visible
    when the mark was taken comes after it, and some visible ones may too.
    """

    def __init__(self, prefixes: Collection[bytes], keys_max: int = KEYS_MAX) -> None:
        self.prefixes = frozenset(prefixes)
        self._size = len(next(iter(self.prefixes)))
        self._keys_max = keys_max
        self._lock = threading.Lock()
        self._keys: list[bytes] = []
        self._before = 0
        """The number of keys trimmed from the front of the log."""
        self._writing = 0
        self._mark: int | None = None
        self.is_lost = False
        """Whether the log is incomplete."""

    # Called by the engine

    def join(self, writing: int) -> None:
        """Start while `writing` writes are in flight; their keys are unknown, but `end` will be called for each."""
        self._writing = writing
        self._mark = None if writing else 0

    def begin(self, overlay: Overlay) -> None:
        """Log a write that is about to be applied."""
        size, prefixes = self._size, self.prefixes
        found = [key for key in overlay.pending if key[:size] in prefixes]
        with self._lock:
            self._writing += 1
            self._keys += found
            if len(self._keys) > self._keys_max or any(self._touches(*cut) for cut in overlay.ranges):
                self._invalidate()

    def end(self) -> None:
        """Record that a write has finished or failed."""
        with self._lock:
            self._writing -= 1
            if not self._writing:
                self._mark = self._before + len(self._keys)

    def invalidate(self) -> None:
        """Mark the log as incomplete: anything may have changed."""
        with self._lock:
            self._invalidate()

    def _invalidate(self) -> None:
        self.is_lost = True
        self._keys.clear()

    def _touches(self, start: bytes, end: bytes) -> bool:
        return any(start < prefix + b"\xff" * 17 and prefix < end for prefix in self.prefixes)

    # Called by consumers

    def mark(self) -> int | None:
        """Return the current position; None while an unlogged write is in flight."""
        return self._mark

    def since(self, mark: int) -> set[bytes]:
        """Return the keys that were written since a mark."""
        with self._lock:
            return set(self._keys[mark - self._before :])

    def between(self, start: int, end: int | None) -> list[bytes] | None:
        """Return a part of the log, with repetitions; None if it was trimmed or is incomplete."""
        with self._lock:
            if self.is_lost or start < self._before:
                return None
            return self._keys[start - self._before : None if end is None else end - self._before]

    def prepend(self, keys: Collection[bytes]) -> int:
        """Add keys that were written before the log began; return their position."""
        with self._lock:
            self._keys[:0] = keys
            self._before -= len(keys)
            return self._before

    def trim(self, mark: int) -> None:
        """Trim the log before a mark that no consumer needs any more."""
        with self._lock:
            if mark > self._before:
                del self._keys[: mark - self._before]
                self._before = mark


class WriteWatches:
    """The watches of an engine. A write costs only those whose keys it has, because each tenant may have some."""

    def __init__(self) -> None:
        self._lock = threading.Lock()
        self._all: set[WriteWatch] = set()
        self._by_prefix: dict[int, dict[bytes, set[WriteWatch]]] = {}
        """By the length of the prefix."""
        self._writes: dict[Overlay, set[WriteWatch]] = {}
        """The watches that await the end of each write in flight."""
        self._logs: set[ChangeLog] = set()

    def add_log(self, log: ChangeLog) -> None:
        """Report the writes in flight and all subsequent ones to a log."""
        with self._lock:
            self._logs.add(log)
            for overlay in self._writes:
                log.record(overlay)

    def remove_log(self, log: ChangeLog) -> None:
        """Stop reporting to a log."""
        with self._lock:
            self._logs.discard(log)

    def add(self, watch: WriteWatch) -> None:
        """Report all subsequent writes to a watch."""
        with self._lock:
            watch.join(len(self._writes))
            for watches in (self._all, *self._writes.values()):
                watches.add(watch)
            for prefix in watch.prefixes:
                self._by_prefix.setdefault(len(prefix), {}).setdefault(prefix, set()).add(watch)

    def remove(self, watch: WriteWatch) -> None:
        """Stop reporting to a watch."""
        with self._lock:
            for prefix in watch.prefixes if watch in self._all else ():
                by_prefix = self._by_prefix[len(prefix)]
                by_prefix[prefix].remove(watch)
                if not by_prefix[prefix]:
                    del by_prefix[prefix]
            self._all.discard(watch)

    def begin(self, overlay: Overlay, *, is_foreign: bool = False) -> None:
        """Report a write that is about to be applied. Ranges in which only foreign rows change end no watch."""
        with self._lock:
            affected = self._writes[overlay] = set(self._all if overlay.ranges and not is_foreign else ())
            for size, by_prefix in self._by_prefix.items() if self._all else ():
                for prefix in {key[:size] for key in overlay.pending}:
                    affected.update(by_prefix.get(prefix, ()))
            for watch in affected:
                watch.begin(overlay)
            for log in self._logs:
                log.record(overlay)

    def end(self, overlay: Overlay) -> None:
        """Report that a write has finished or failed."""
        with self._lock:
            for watch in self._writes.pop(overlay):
                watch.end()

    def invalidate(self) -> None:
        """Report that anything may have changed."""
        with self._lock:
            for watch in self._all:
                watch.invalidate()
