"""What a move has bulk workers do: export entities as a run, and write the tombstones that purge them.

Neither parses a document: entity keys and index entries end with the uuid, whose hash tells whether they move.
A worker's view may be seconds old, so each task reads the move's record, manifest and indexes from that same view.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from itertools import chain, compress, islice
from typing import Final, NamedTuple, TypeVar

from themis_server.statemachine.commands.moves import ExtendManifest, Phase, Tally
from themis_server.statemachine.moves import move_manifest, move_rows
from themis_server.storage import keys
from themis_server.storage.errors import ViewLost
from themis_server.storage.hash_ranges import HashRanges
from themis_server.storage.pages import PagedReader, Pair, bytes_of
from themis_server.storage.placement import row_hashes
from themis_server.storage.runs.pages import RunInfo
from themis_server.storage.runs.store import RunStore, RunWriter
from themis_server.storage.runs.workspace import Workspace

T = TypeVar("T")

SCANNED_PER_EXPORTED: Final = 10
"""Scanning this many rows counts like exporting one."""
_MANIFESTS_PER_RUN: Final = 16
"""Keeps each command to about a millisecond of the node."""
_SAMPLE_EVERY: Final = 1024
"""The target reads the sample of a run on its Raft thread, in about two milliseconds."""
_PAGE_KEYS: Final = 4096


class Sweep(NamedTuple):
    """The purge has deleted the moved entries of the indexes in a stored `layout` up to `cursor`."""

    layout: bytes | None = None
    cursor: bytes = b""


class Segment(NamedTuple):
    """The keys of a move's source from a cursor to the end of a collection, and how much one run may cover.

    The cursor may precede the collection, if the mover has found no row in between.
    """

    move: int
    shard: int
    start: bytes
    end: bytes
    rows_max: int
    bytes_max: int
    sweep: Sweep = Sweep()

    @property
    def collection(self) -> int:
        """The id of that collection."""
        return move_rows.collection_of(self.end)


class Export(NamedTuple):
    """A run of all moving entities from the start of a segment up to `cursor`."""

    run: RunInfo
    cursor: bytes
    tally: Tally
    manifest: list[ExtendManifest]
    """The commands that list them in the source."""
    sample: list[bytes]
    sample_tallies: dict[int, Tally]
    """A few of their keys and the tallies of those, which prove that the target has ingested the run."""


class Tombstones(NamedTuple):
    """A run that takes a sweep of index entries further, and after its end deletes the entities up to `cursor`."""

    run: RunInfo
    cursor: bytes
    sweep: Sweep


class _RowReader:
    """A `Reader` over pages."""

    def __init__(self, pages: PagedReader) -> None:
        self._pages = pages

    def get(self, key: bytes) -> bytes | None:
        return self._pages.multi_get([key])[0]

    def scan(self, start: bytes, end: bytes, limit: int | None = None) -> Iterator[Pair]:
        return islice(chain.from_iterable(self._pages.scan(start, end)), limit)


def on_state(task: Callable[[PagedReader, RunStore], T], since_s: float, workspace: Workspace) -> T:
    """Run a task on a view from after `since_s`."""
    return task(workspace.recent_state(since_s), workspace.runs)


def remove_run(name: str, workspace: Workspace) -> None:
    """Remove a run."""
    workspace.runs.remove(name)


def export(segment: Segment, name: str, state: PagedReader, runs: RunStore) -> Export:
    """Write the run of the moving entities of a segment."""
    ranges = _ranges(state, segment, Phase.EXPORTING)
    manifest, total = list[ExtendManifest](), dict[int, Tally]()
    start, found, tallies = segment.start, list[bytes](), dict[int, Tally]()
    sample, sample_tallies = list[bytes](), dict[int, Tally]()
    with runs.create(name) as writer:
        for rows, cursor, is_last in _moving_rows(state, ranges, segment):
            writer.add(rows)
            move_rows.count(tallies, rows)
            sampled = rows[-len(found) % _SAMPLE_EVERY :: _SAMPLE_EVERY]
            move_rows.count(sample_tallies, sampled)
            sample += [key for key, _ in sampled]
            found += [key for key, _ in rows]
            if is_last or len(found) * _MANIFESTS_PER_RUN >= segment.rows_max:
                initial = move_rows.combined(tallies, _changes(state, segment.shard, start, cursor), -1)
                manifest.append(ExtendManifest(segment.move, start, cursor, tuple(found), initial))
                total = move_rows.combined(total, tallies)
                start, found, tallies = cursor, [], {}
        run = writer.finish()
    # The target is credited with the rows that the run has, and the source with those that were read.
    tally = total.get(segment.collection, Tally())._replace(entities=run.rows)
    return Export(run, start, tally, manifest, sample, sample_tallies)


def _changes(state: PagedReader, shard: int, start: bytes, end: bytes) -> dict[int, Tally]:
    """Return by how much the tallies of some keys have changed since the move began."""
    changes: dict[int, Tally] = {}
    while deltas := move_manifest.deltas(_RowReader(state), shard, start, end, _PAGE_KEYS):
        for key, delta in deltas:
            move_rows.add(changes, key, delta)
        start = deltas[-1][0] + b"\0"
    return changes


def _moving_rows(state: PagedReader, ranges: HashRanges, segment: Segment) -> Iterator[tuple[list[Pair], bytes, bool]]:
    """Yield pages of rows, each with the cursor after it, and whether the segment or one of its limits ends there."""
    count = size = scanned = scanned_bytes = 0
    for page in state.scan(keys.with_shard(segment.start, segment.shard), keys.with_shard(segment.end, segment.shard)):
        if page[0][0] < keys.entity_prefix(segment.shard, segment.collection):
            raise ViewLost("a worker's view has rows before a segment that the mover's has not")
        rows = list[Pair]()
        for key, value in compress(page, ranges.contains_each(row_hashes([key for key, _ in page]))):
            rows.append((keys.without_shard(key), value))
            count, size = count + 1, size + len(value)
            if count >= segment.rows_max or size >= segment.bytes_max:
                yield rows, rows[-1][0] + b"\0", True
                return
        scanned, scanned_bytes = scanned + len(page), scanned_bytes + bytes_of(page)
        is_last = max(scanned / segment.rows_max, scanned_bytes / segment.bytes_max) >= SCANNED_PER_EXPORTED
        yield rows, keys.without_shard(page[-1][0]) + b"\0", is_last
        if is_last:
            return
    yield [], segment.end, True


def tombstones(segment: Segment, name: str, state: PagedReader, runs: RunStore) -> Tombstones:
    """Write the run that deletes the next moved rows of a collection: all index entries first, and then entities.

    The entities go last because a command, which may take over at any time, finds an entry only by its document.
    """
    ranges, reader, shard = _ranges(state, segment, Phase.PURGING), _RowReader(state), segment.shard
    layout, cursor = reader.get(keys.indexes(shard, segment.collection)), segment.start
    first, end = map(keys.without_shard, keys.entries_range(shard, segment.collection))
    swept = max(first, segment.sweep.cursor) if layout == segment.sweep.layout else first
    with runs.create(name) as writer:
        swept, room = _delete_entries(state, ranges, segment, swept, end, writer)
        while swept == end and room > 0 and cursor < segment.end:
            listed = move_manifest.next_keys(reader, shard, cursor, min(room, _PAGE_KEYS))
            listed = [key for key in listed if key < segment.end]
            writer.add([(key, None) for key in listed])
            cursor, room = listed[-1] + b"\0" if listed else segment.end, room - len(listed)
        return Tombstones(writer.finish(), cursor, Sweep(layout, swept))


def _delete_entries(
    state: PagedReader, ranges: HashRanges, segment: Segment, start: bytes, end: bytes, writer: RunWriter
) -> tuple[bytes, int]:
    """Write tombstones for the moved index entries from `start` on; return where it stopped, and the rows left."""
    shard, room, scanned = segment.shard, segment.rows_max, 0
    entity_prefix = keys.entity_prefix(shard, segment.collection)
    for page in state.scan_keys(keys.with_shard(start, shard), keys.with_shard(end, shard)):
        hashes = row_hashes([entity_prefix + key[move_rows.UUID] for key in page])
        moved = [(keys.without_shard(key), None) for key in compress(page, ranges.contains_each(hashes))][:room]
        writer.add(moved)
        room, scanned = room - len(moved), scanned + len(page)
        if not room:
            return moved[-1][0] + b"\0", room
        if scanned >= segment.rows_max * SCANNED_PER_EXPORTED:
            return keys.without_shard(page[-1]) + b"\0", room
    return end, room


def _ranges(state: PagedReader, segment: Segment, phase: Phase) -> HashRanges:
    """Return the ranges of a segment's move; raises `ViewLost` unless the view is of that phase."""
    reader = _RowReader(state)
    record = move_rows.load_record(reader, segment.shard)
    if (record.id, record.phase) != (segment.move, phase):
        raise ViewLost(f"a worker's view is not of the phase {phase.name} of move {segment.move}")
    return move_rows.load_ranges(reader, segment.shard)
