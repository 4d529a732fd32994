"""The read set of a write query: the version of each document it has read, for conflict detection."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final

import numpy as np
import numpy.typing as npt

_AMBIGUOUS: Final = -1
"""In place of a version: several different ones were read."""
_RECENT_MAX: Final = 1 << 16


class ReadSet:
    """Versions by uuid; 0 says that there was no such document.

    A scan reads far more documents than a query writes, so older entries are packed into sorted arrays: 16 bytes each.
    """

    def __init__(self) -> None:
        self.created: dict[bytes, int] = {}
        """The documents that the query has created, numbered in order."""
        self._is_used = False
        self._is_complete = False
        self._recent: dict[bytes, int] = {}
        self._packed: list[tuple[npt.NDArray[np.int64], npt.NDArray[np.int64]]] = []
        self._written: dict[bytes, int] = {}
        """For each document that the query has written, the version on which its next write is based."""
        self._reread: set[bytes] = set()

    def mark_complete(self) -> None:
        """Record a complete scan: any document not in the set did not exist."""
        self._is_used = self._is_complete = True

    def record_reads(self, uuids: Sequence[bytes], versions: Sequence[int], *, by_key: bool = False) -> None:
        """Record reads. Scans after a complete one see nothing older, so they are not stored."""
        self._is_used = True
        should_record = by_key or not self._is_complete
        recent, written = self._recent, self._written
        for uuid, version in zip(uuids, versions, strict=True):
            if uuid in written:
                self._read_again(uuid, version)
            elif should_record and recent.setdefault(uuid, version) != version:
                recent[uuid] = _AMBIGUOUS
        if len(recent) >= _RECENT_MAX:
            hashes = _hashes(list(recent))
            order = hashes.argsort()
            self._packed.append((hashes[order], np.fromiter(recent.values(), np.int64, len(recent))[order]))
            recent.clear()

    def _read_again(self, uuid: bytes, version: int) -> None:
        """The first read after a write counts, unless it comes from a scan that began before the write."""
        if uuid not in self._reread and (not version or version >= self._written[uuid]):
            self._reread.add(uuid)
            self._written[uuid] = version

    def record_write(self, uuid: bytes, version: int, *, is_new: bool) -> None:
        """Record the query's own write, which is not a conflict."""
        if self._is_used:
            self._written[uuid] = version
            self._reread.discard(uuid)
            if is_new:
                self.created.setdefault(uuid, len(self.created))

    def outdated(self, uuids: Sequence[bytes], versions: Sequence[int]) -> set[bytes]:
        """Given current versions, return the documents that were read at a different version."""
        seen = [{self._recent[uuid]} if uuid in self._recent else set() for uuid in uuids]
        probes = _hashes(uuids if self._packed else ())
        for hashes, packed in self._packed:
            positions = np.minimum(hashes.searchsorted(probes), len(hashes) - 1)
            for at in np.flatnonzero(hashes[positions] == probes).tolist():
                seen[at].add(int(packed[positions[at]]))
        found = set()
        for uuid, version, read in zip(uuids, versions, seen, strict=True):
            if uuid in self._written:
                read = {self._written[uuid]}
            elif self._is_complete and not read:
                read = {0}
            if read - {version}:
                found.add(uuid)
        return found


def _hashes(uuids: Sequence[bytes]) -> npt.NDArray[np.int64]:
    return np.fromiter(map(hash, uuids), np.int64, len(uuids))
