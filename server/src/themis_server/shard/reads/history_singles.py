"""Finds the single writes in a shard's history, by id or by time (see `statemachine.history.history_format.Single`)."""

from __future__ import annotations

from collections.abc import Container, Iterator, Sequence

from themis_server.statemachine.history import history_format as stored
from themis_server.statemachine.history.history_format import Segment, Single, TimeIndexEntry
from themis_server.storage import keys
from themis_server.storage.engine import Reader


class Singles:
    """Reads from a view."""

    def __init__(self, view: Reader, shard: int, segments: Sequence[Segment]) -> None:
        self._view = view
        self._shard = shard
        self._segments = segments

    def find(self, write_ids: Sequence[bytes]) -> Iterator[tuple[Segment, int, Single]]:
        """Yield those of some writes that are single, each with its segment and its collection."""
        for segment in self._segments:
            wanted = {one for write_id in write_ids for one in stored.single_versions(self._shard, segment, write_id)}
            # An id does not tell its collection.
            for extent in stored.load_extents(self._view, self._shard, segment.number) if wanted else ():
                left = sorted([version for version in wanted if extent.first <= version <= extent.last])
                while left and (row := next(self._rows(segment, extent.collection, left[-1], 1), None)):
                    yield from [(segment, extent.collection, single) for single in row if single.version in left]
                    left = [version for version in left if version < row[0].version]

    def time_entries(
        self, segment: Segment, collections: Container[int], until: int
    ) -> list[Iterator[tuple[int, TimeIndexEntry]]]:
        """Return the versions and their entries up to a version, newest first, for each collection in a segment."""
        present = {extent.collection for extent in stored.load_extents(self._view, self._shard, segment.number)}
        return [self._time_entries(segment, collection, until) for collection in present if collection in collections]

    def _time_entries(self, segment: Segment, collection: int, until: int) -> Iterator[tuple[int, TimeIndexEntry]]:
        for row in self._rows(segment, collection, until):
            for single in reversed(row):
                if single.version <= until:
                    yield (
                        single.version,
                        TimeIndexEntry(stored.single_id(self._shard, single.version), 1, (collection,)),
                    )

    def _rows(self, segment: Segment, collection: int, until: int, limit: int | None = None) -> Iterator[list[Single]]:
        """Yield the rows that begin no later than a version, newest first."""
        prefix = keys.history(self._shard, segment.number) + stored.SINGLES + collection.to_bytes(4)
        for _, row in self._view.scan(prefix + (stored.INVERTED - until).to_bytes(8), keys.after_prefix(prefix), limit):
            yield stored.decode_singles(row)
