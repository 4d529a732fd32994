"""Builds a new database beside a damaged one that stays in use.

RocksDB can neither delete a damaged SST file nor compact it away, so the readable ranges are copied out. Writes to the
original are journaled once they are visible, and replayed in order. A replay may overwrite a newer value that was just
copied, but the journal then also has the write of that value.
"""

from __future__ import annotations

from collections import deque
from collections.abc import Iterable
from contextlib import suppress

from themis_server.storage import file_swap
from themis_server.storage.engine import Overlay
from themis_server.storage.errors import EngineError
from themis_server.storage.rocks import Journal, RocksEngine


class Replacement:
    """The successor of a database. One thread at a time; methods raise `EngineError` or `OSError`."""

    def __init__(self, original: RocksEngine) -> None:
        """Create an empty database, and start journaling."""
        file_swap.delete_leftovers(original.path)
        self.original = original
        self.engine = original.create_similar(file_swap.building_path(original.path))
        self._journal = original.journal = Journal(deque(), deque())

    def copy_slice(self, start: bytes, end: bytes) -> list[tuple[bytes, bytes]]:
        """Copy and return the first pairs of a range; none at its end."""
        self.catch_up()
        pairs = self.original.read_slice(start, end)
        self.put(pairs)
        return pairs

    def put(self, pairs: Iterable[tuple[bytes, bytes | None]]) -> None:
        """Write pairs to the replacement only."""
        write = Overlay(self.engine)
        write.pending.update(pairs)
        self.engine.write(write)

    def catch_up(self) -> None:
        """Replay the writes that the original has had so far."""
        writes = self._journal.writes
        for _ in range(len(writes)):
            self.engine.write(writes.popleft())

    @property
    def stale_ranges(self) -> deque[tuple[bytes, bytes]]:
        """The ranges that bulk loads have replaced in the original. The caller removes each, and copies it again."""
        return self._journal.ingested

    def swap(self, changed: Overlay) -> bool:
        """Put the replacement in the original's place; False if that must be tried again later.

        `changed` has the ranges in which the two differ.
        After an error the original may be closed. The next start then finds one of the two databases, whole.
        """

        def complete() -> None:
            self.catch_up()
            self.engine.sync()
            self.engine.close()

        return not self.stale_ranges and self.original.swap_files(complete, changed)

    def close(self) -> None:
        """Stop journaling, and delete the files of whichever database is not in use."""
        self.original.journal = None
        with suppress(EngineError):  # it need not be flushed
            self.engine.close()
        file_swap.delete_leftovers(self.original.path)
