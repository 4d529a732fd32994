"""The versions that a query has seen in a collection that it writes, so that it loses no update."""

from __future__ import annotations

import mmap
from collections.abc import Collection, Mapping, Sequence
from typing import Final, NamedTuple

import numpy as np
import numpy.typing as npt

from themis_server.query.buffers.compact import ABSENT, UuidMap
from themis_server.query.spill.file import map_memory
from themis_server.query.spill.space import SpillSpace

_RECENT_MAX: Final = 1 << 16
_AMBIGUOUS: Final = -1
"""In place of a version: several different ones were read."""
_ENTRY_BYTES: Final = 16
_MEMORY_SHARE: Final = 16
"""Runs stay in memory up to one part in so many of the query's limit."""
_GROWTH_SHARE: Final = 4
"""Each file adds one part in so many, since a file for every run would take too many descriptors."""


class _SortedRun(NamedTuple):
    hashes: npt.NDArray[np.int64]
    versions: npt.NDArray[np.int64]
    buffer: object

    def page_out(self) -> None:
        """Leave a spilled run to the page cache, so that the process does not grow."""
        if isinstance(self.buffer, mmap.mmap):
            self.buffer.madvise(mmap.MADV_DONTNEED)


class _VersionRuns:
    """Versions by the hash of a uuid, as sorted runs of 16 bytes per document. All but the first few are on disk."""

    def __init__(self, spill: SpillSpace | None) -> None:
        self._spill = spill
        self._runs: list[_SortedRun] = []
        self._size = 0
        self._free = memoryview(b"")
        self._last_hit = 0

    def add(self, versions: Mapping[bytes, int]) -> None:
        """Add a run."""
        memory, hashes = self._allocate(len(versions) * _ENTRY_BYTES), _hashes(versions)
        columns, order = np.frombuffer(memory, np.int64).reshape(2, -1), hashes.argsort()
        columns[0], columns[1] = hashes[order], np.fromiter(versions.values(), np.int64, len(versions))[order]
        self._runs.append(_SortedRun(columns[0], columns[1], memory.obj))
        self._runs[-1].page_out()

    def _allocate(self, size: int) -> memoryview:
        self._size += size
        if self._spill is None or self._size * _MEMORY_SHARE <= self._spill.memory_bytes_max:
            return memoryview(bytearray(size))
        if len(self._free) < size:
            self._free = map_memory(self._spill, max(size, self._size // _GROWTH_SHARE))
        memory, self._free = self._free[:size], self._free[size:]
        return memory

    def look_up(self, uuids: Sequence[bytes], seen: list[int | None], *, are_unique: bool) -> None:
        """Merge the version of each uuid into those `seen` elsewhere.

        If no document was read twice (`are_unique`), the search ends when all are found. Writes usually follow the
        order of the scan, so it begins where the last one ended.
        """
        if not self._runs or not uuids:
            return
        probes, start = _hashes(uuids), self._last_hit
        for step in range(len(self._runs)):
            if are_unique and None not in seen:
                return
            run = self._runs[number := (start + step) % len(self._runs)]
            positions = np.minimum(run.hashes.searchsorted(probes), len(run.hashes) - 1)
            for at in np.flatnonzero(run.hashes[positions] == probes).tolist():
                version = int(run.versions[positions[at]])
                seen[at] = version if seen[at] in (None, version) else _AMBIGUOUS
                self._last_hit = number
            run.page_out()


def _hashes(uuids: Collection[bytes]) -> npt.NDArray[np.int64]:
    return np.fromiter(map(hash, uuids), np.int64, len(uuids))


class SeenVersions:
    """Versions by uuid; 0 says that there was no such document.

    A scan reads far more documents than a query writes, so older entries are packed into sorted runs, which spill.
    """

    def __init__(self, spill: SpillSpace | None = None) -> None:
        self.created = UuidMap(spill)
        """The documents that the query has created, numbered in order."""
        self._is_used = False
        self._is_complete = False
        self._recent: dict[bytes, int] = {}
        self._packed = _VersionRuns(spill)
        self._scans = 0
        self._has_key_reads = False
        self._written = UuidMap(spill)
        """For each document that the query has written, the version on which its next write is based."""
        self._reread: set[bytes] = set()

    def begin_scan(self) -> None:
        """Record that reads of distinct documents follow."""
        self._scans += 1

    def mark_complete(self) -> None:
        """Record a complete scan: any document not in the set did not exist."""
        self._is_used = self._is_complete = True

    def record_reads(self, uuids: Sequence[bytes], versions: Sequence[int], *, by_key: bool = False) -> None:
        """Record reads. Scans after a complete one see nothing older, so they are not stored."""
        self._is_used = True
        should_record = by_key or not self._is_complete
        self._has_key_reads |= by_key
        recent, written = self._recent, self._written or None
        for uuid, version in zip(uuids, versions, strict=True):
            if written is not None and written.get(uuid) != ABSENT:
                self._read_again(uuid, version)
            elif should_record and recent.setdefault(uuid, version) != version:
                recent[uuid] = _AMBIGUOUS
        if len(recent) >= _RECENT_MAX:
            self._packed.add(recent)
            recent.clear()

    def _read_again(self, uuid: bytes, version: int) -> None:
        """The first read after a write counts, unless it comes from a scan that began before the write."""
        if uuid not in self._reread and (not version or version >= self._written.get(uuid)):
            self._reread.add(uuid)
            self._written.put(uuid, version)

    def record_write(self, uuid: bytes, version: int, *, is_new: bool) -> None:
        """Record the query's own committed write, which is not a conflict."""
        if self._is_used:
            self._written.put(uuid, version)
            self._reread.discard(uuid)
            if is_new and self.created.get(uuid) == ABSENT:
                self.created.put(uuid, len(self.created))

    def versions_of(self, uuids: Sequence[bytes]) -> list[int | None]:
        """Return the version in which each document was read: None if it was not, `_AMBIGUOUS` if in several."""
        seen = list(map(self._recent.get, uuids))
        self._packed.look_up(uuids, seen, are_unique=self._scans == 1 and not self._has_key_reads)
        for at, uuid in enumerate(uuids):
            if (written := self._written.get(uuid)) != ABSENT:
                seen[at] = written
            elif self._is_complete and seen[at] is None:
                seen[at] = 0
        return seen

    def outdated(self, uuids: Sequence[bytes], versions: Sequence[int]) -> set[bytes]:
        """Given current versions, return the documents that were read at a different version."""
        if not (uuids and self._is_used):
            return set()
        compared = zip(uuids, versions, self.versions_of(uuids), strict=True)
        return {uuid for uuid, current, seen in compared if seen not in (None, current)}
