"""Which keys were written since a moment: for whoever keeps something that was made of many values."""

from __future__ import annotations

import threading
from collections.abc import Collection
from typing import Final

from themis_server.storage.engine import Overlay

KEYS_MAX: Final = 100_000
"""Who lacks more keys had better begin anew."""


class Watch:
    """The keys below some prefixes, all of one length, that an engine was given to write, in order.

    A key is here before its write can be seen. A mark is a place behind which every write is that could not yet be seen
    when the mark was taken; there may be others, too.
    """

    def __init__(self, prefixes: Collection[bytes], keys_max: int = KEYS_MAX) -> None:
        self.prefixes = frozenset(prefixes)
        self._size = len(next(iter(self.prefixes)))
        self._keys_max = keys_max
        self._lock = threading.Lock()
        self._keys: list[bytes] = []
        self._before = 0
        """How many keys were forgotten."""
        self._writing = 0
        self._mark: int | None = None
        self.is_lost = False
        """Whether more has changed than is known here."""

    # The engine tells

    def join(self, writing: int) -> None:
        """Begin while some writes are being made: they are not known here, but their ends will be told."""
        self._writing = writing
        self._mark = None if writing else 0

    def begin(self, overlay: Overlay) -> None:
        """Take note of a write that is about to be made."""
        size, prefixes = self._size, self.prefixes
        found = [key for key in overlay.pending if key[:size] in prefixes]
        with self._lock:
            self._writing += 1
            self._keys += found
            if len(self._keys) > self._keys_max or any(self._touches(*cut) for cut in overlay.ranges):
                self._lose()

    def end(self) -> None:
        """Take note that a write was made, or was not."""
        with self._lock:
            self._writing -= 1
            if not self._writing:
                self._mark = self._before + len(self._keys)

    def lose(self) -> None:
        """Take note that anything may have changed."""
        with self._lock:
            self._lose()

    def _lose(self) -> None:
        self.is_lost = True
        self._keys.clear()

    def _touches(self, start: bytes, end: bytes) -> bool:
        return any(start < prefix + b"\xff" * 17 and prefix < end for prefix in self.prefixes)

    # Others ask

    def mark(self) -> int | None:
        """Return the place of this moment; None while a write is being made that is not known here."""
        return self._mark

    def since(self, mark: int) -> set[bytes]:
        """Return the keys that were written since a mark."""
        with self._lock:
            return set(self._keys[mark - self._before :])

    def forget(self, mark: int) -> None:
        """Forget what is before a mark: nobody will ask for it."""
        with self._lock:
            del self._keys[: mark - self._before]
            self._before = mark
