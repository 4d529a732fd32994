"""The versions that a query has seen in a collection that it writes, so that it loses no update."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final

from themis_server.query.buffers.compact import ABSENT, UuidMap
from themis_server.query.spill.space import SpillSpace
from themis_server.query.writes.version_runs import AMBIGUOUS, VersionRuns

_RECENT_MAX: Final = 1 << 16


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
        self._packed = VersionRuns(spill)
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
                recent[uuid] = AMBIGUOUS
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
        """Return the version in which each document was read: None if it was not, `AMBIGUOUS` if in several."""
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
