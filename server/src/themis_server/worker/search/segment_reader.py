"""Keeps one process's view of a search index current: the segment files, and small segments in memory for the rest.

The node logs the keys that were written since the last segment file. A reader remembers how far it has followed that
log, so it reads each changed document once.
"""

from __future__ import annotations

from collections.abc import Collection, Hashable, Iterator, Sequence
from functools import cached_property
from pathlib import Path
from typing import Final, Generic, TypeVar

import numpy as np
from cachetools import LRUCache

from themis_server.indexes import segments
from themis_server.indexes.derived_files import DerivedFiles
from themis_server.indexes.segments import NO_KEYS, MemoryWriter, Part, RowMask, Segment, SegmentFormat
from themis_server.storage import keys as layout
from themis_server.storage.pages import KeyReader, Pair, paged, values_at
from themis_server.worker.protocol.messages import IndexState, LogCursor

T = TypeVar("T")
_BATCH_KEYS: Final = 256
"""This many written entities are in memory at a time."""
_MASK_BYTES_MAX: Final = 32 << 20
_MASK_ENTRY_BYTES: Final = 1024


def mask_cache() -> LRUCache[Hashable, RowMask]:
    """Return an empty cache of bounded size."""
    return LRUCache(_MASK_BYTES_MAX, lambda mask: len(mask) + _MASK_ENTRY_BYTES)


class CurrentParts(list[Part[T]]):
    """An index in one state of its collection. Any write, also of an attribute that is not indexed, makes a new one."""

    @cached_property
    def masks(self) -> LRUCache[Hashable, RowMask]:
        """Those of `visible_rows`."""
        return mask_cache()


class SegmentReader(Generic[T]):
    """Reads some shards of one index."""

    def __init__(self, form: SegmentFormat[T], collection: int, shards: Collection[int], files: DerivedFiles) -> None:
        self._derived_files = files
        self._form = form
        self._collection = collection
        self._shards = shards
        self._prefixes = tuple([layout.entity_prefix(shard, collection) for shard in shards])
        self._files: dict[str, Part[T]] = {}
        """The files by path, without the rows of other shards and those that later files delete."""
        self._parts = CurrentParts[T]()
        """The same without the rows written since, followed by the segments in memory."""
        self.cursor: LogCursor | None = None
        files.register(self)

    def unmap(self, paths: Collection[str]) -> None:
        """Close some files. If it had any of them, the next update starts from the files."""
        if not self._files.keys().isdisjoint(paths):
            self._files = {path: part for path, part in self._files.items() if path not in paths}
            self._parts, self.cursor = CurrentParts(), None

    def update(self, state: IndexState, view: KeyReader) -> CurrentParts[T]:
        """Return the index as of `view`, which must not be older than the last one. Raises `OSError`."""
        files, parts = self._files, self._parts
        if not state.continues:
            files = self._open(state.paths)
            parts = CurrentParts(files.values())
        changed = sorted({key for key in state.keys if key.startswith(self._prefixes)})
        for start in range(0, len(changed), _BATCH_KEYS):
            parts = self._follow(parts, len(files), changed[start : start + _BATCH_KEYS], view)
        self._files, self._parts, self.cursor = files, parts, state.cursor
        return parts

    def with_changes(self, changed: list[bytes], view: KeyReader) -> CurrentParts[T]:
        """Return the index with some entities as they are in `view`, without remembering them."""
        return self._follow(self._parts, len(self._parts), changed, view) if changed else self._parts

    def _open(self, paths: Sequence[str]) -> dict[str, Part[T]]:
        """Open the new files. A deleted row stays deleted, so only pairs with a new file need to be compared."""
        files: dict[str, Part[T]] = {}
        for path in paths:
            known = self._files.get(path)
            part = known or self._own_shards(segments.open_file(self._form, self._derived_files, Path(path)))
            for older, older_part in files.items():
                if known is None or older not in self._files:
                    files[older] = older_part.without(older_part.segment.rows_of(part.segment.deleted))
            files[path] = part
        return files

    def _own_shards(self, segment: Segment[T]) -> Part[T]:
        owned = [segment.rows[segment.span_of(shard, self._collection)] for shard in self._shards]
        if sum(map(len, owned)) == len(segment):
            return Part(segment)
        live = np.zeros(len(segment), np.bool_)
        for rows in owned:
            live[rows] = True
        return Part(segment, live)

    def _follow(self, parts: list[Part[T]], files: int, written: list[bytes], view: KeyReader) -> CurrentParts[T]:
        """Replace the rows of the written entities, unless their indexed attributes are the same."""
        pages = list(pages_at(view, written))
        outdated = segments.outdated(self._form, parts, segments.key_array(b"".join(written)), pages)
        parts, wanted = segments.delete(parts, outdated), set(segments.key_list(outdated))
        pairs = [pair for page in pages for pair in page if pair[0] in wanted]
        return CurrentParts(parts[:files] + self._absorb(parts[files:], pairs) if pairs else parts)

    def _absorb(self, recent: list[Part[T]], pairs: list[Pair]) -> list[Part[T]]:
        out = MemoryWriter()
        segments.build(self._form, [pairs], NO_KEYS, out)
        recent = [*recent, Part(Segment(self._form, out.sections))]
        start = segments.merge_start([(len(part.segment), 0) for part in recent])
        if start is None:
            return recent
        out = MemoryWriter()
        segments.merge(self._form, recent[start:], NO_KEYS, out)
        return [*recent[:start], Part(Segment(self._form, out.sections))]


def pages_at(view: KeyReader, keys: list[bytes]) -> Iterator[list[Pair]]:
    """Yield pages of (storage key, stored entity) for those keys that exist."""
    return paged((key, stored) for key, stored in zip(keys, values_at(view, keys), strict=True) if stored is not None)
