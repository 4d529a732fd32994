"""The older entries of `SeenVersions`, as sorted runs of 16 bytes per document. All but the first few are on disk."""

from __future__ import annotations

import mmap
from collections.abc import Collection, Mapping, Sequence
from typing import Final, NamedTuple

import numpy as np
import numpy.typing as npt

from themis_server.query.spill.file import map_memory
from themis_server.query.spill.space import SpillSpace

AMBIGUOUS: Final = -1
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


class VersionRuns:
    """Versions by the hash of a uuid."""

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
                seen[at] = version if seen[at] in (None, version) else AMBIGUOUS
                self._last_hit = number
            run.page_out()


def _hashes(uuids: Collection[bytes]) -> npt.NDArray[np.int64]:
    return np.fromiter(map(hash, uuids), np.int64, len(uuids))
