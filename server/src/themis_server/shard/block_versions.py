"""Remembers which days a leader has compacted, so that a search for new points need not scan the blocks of the rest."""

from __future__ import annotations


class BlockVersions:
    """Upper bounds of the versions of a replica's blocks of points. It is a cache, and empty after a restart.

    Only the leader compacts, and only a move brings blocks in. So within one term and one ownership epoch, each block
    is either noted here or no newer than the shard was when they were first seen.
    """

    def __init__(self) -> None:
        self._noted: dict[tuple[int, int], int] = {}
        self._period: tuple[int, int] | None = None
        self._unnoted_max = 0

    def note(self, collection: int, bucket: int, version: int) -> None:
        """Note a block before it is proposed."""
        self._noted[collection, bucket] = max(version, self._noted.get((collection, bucket), 0))

    def observe(self, term: int, epoch: int, version: int) -> None:
        """Note the state of the leader at a strong read."""
        if self._period != (term, epoch):
            self._unnoted_max, self._period = version, (term, epoch)

    def newest(self, collection: int, bucket: int) -> int:
        """Return a version that no block of a day exceeds, after `observe`."""
        return max(self._unnoted_max, self._noted.get((collection, bucket), 0))
