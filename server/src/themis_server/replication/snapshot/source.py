"""A pinned view of a group's state, as numbered chunks with checksums. Each has one undecoded page of a sorted run."""

from __future__ import annotations

import zlib
from functools import partial
from typing import Final

from themis_server.replication.snapshot.manifest import Chunk, Manifest, Totals
from themis_server.storage import keys
from themis_server.storage.runs.export import Ranges, export_page
from themis_server.worker.bulk.pinned_view import PinnedView

WINDOW_MAX: Final = 4
"""The most chunks in flight. To get an earlier one again, the view must be read from its start."""


class Source:
    """Reads a view sequentially, and goes back if the receiver has lost chunks.

    Supports one consumer at a time. The caller that pinned the view releases it.
    """

    def __init__(self, view: PinnedView, manifest: Manifest, chunk_bytes: int) -> None:
        """Prepare to read.

        Args:
            view: the state of the group as of the manifest's entry.
            manifest: identifies the snapshot.
            chunk_bytes: a chunk ends with the pair that brings its keys and values to this size.
        """
        self.manifest = manifest
        self._view = view
        self._chunk_bytes = chunk_bytes
        self._unread: Ranges = keys.group_ranges(manifest.group)
        self.totals = Totals()
        """The totals read so far; final once `chunk` has returned None."""
        self._first = self._unread, self.totals
        self._recent: dict[int, tuple[Ranges, Totals]] = {}
        """Where the latest chunks begin."""

    def chunk(self, number: int) -> Chunk | None:
        """Return chunk `number`, or None past the end. The same number always gives the same chunk.

        The next chunk and the latest ones are read directly; any other requires reading up to it. Raises `ViewLost`.
        """
        if number < self.totals.chunks:
            self._unread, self.totals = self._recent.get(number, self._first)
        while (chunk := self._next()) is not None and chunk.number < number:
            pass
        return chunk

    def _next(self) -> Chunk | None:
        unread, before = self._unread, self.totals
        encoded, pairs, self._unread = self._view.read(partial(export_page, unread, self._chunk_bytes))
        if not pairs:
            return None
        self._recent[before.chunks] = unread, before
        self._recent.pop(before.chunks - WINDOW_MAX, None)
        self.totals = Totals(
            chunks=before.chunks + 1,
            pairs=before.pairs + pairs,
            size_bytes=before.size_bytes + len(encoded),
            checksum=zlib.crc32(encoded, before.checksum),
        )
        return Chunk(self.manifest.name, before.chunks, zlib.crc32(encoded), encoded)
