"""What a move has bulk workers do: export entities as a run, tally their copy, and write their tombstones.

A worker's view may be seconds old, so each task reads the move's record, manifest and indexes from that same view.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from itertools import chain, compress, islice
from typing import Final, NamedTuple, TypeVar

from themis_server.statemachine import move_manifest, move_rows
from themis_server.statemachine.indexes import IndexMaintainer
from themis_server.statemachine.move_commands import ExtendManifest, MoveRecord, Phase, Tally
from themis_server.storage import keys
from themis_server.storage.engine import ViewLost
from themis_server.storage.hash_ranges import HashRanges, Ranges
from themis_server.storage.pages import STEP, PagedReader, Pair, bytes_of
from themis_server.storage.placement import row_hashes
from themis_server.storage.runs.pages import RunInfo
from themis_server.storage.runs.sorting import ExternalSort
from themis_server.storage.runs.store import RunStore
from themis_server.storage.runs.workspace import Workspace

T = TypeVar("T")

SCANNED_PER_EXPORTED: Final = 10
"""Scanning this many rows counts like exporting one."""
_MANIFESTS_PER_RUN: Final = 8
"""Keeps each command to a few milliseconds of the node."""
_PAGE_KEYS: Final = 2000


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


class Tombstones(NamedTuple):
    """A run that deletes the moved entities up to `cursor`, and their entries in the indexes of a stored `layout`."""

    run: RunInfo
    cursor: bytes
    layout: bytes | None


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


def export(ranges: Ranges, segment: Segment, name: str, state: PagedReader, runs: RunStore) -> Export:
    """Write the run of a segment's entities in some ranges."""
    _require(state, segment.shard, segment.move, Phase.EXPORTING)
    manifest, total = list[ExtendManifest](), dict[int, Tally]()
    start, found, tallies = segment.start, list[bytes](), dict[int, Tally]()
    with runs.create(name) as writer:
        for rows, cursor, is_last in _moving_rows(state, HashRanges(ranges), segment):
            writer.add(rows)
            move_rows.count(tallies, rows)
            found += [key for key, _ in rows]
            if is_last or len(found) * _MANIFESTS_PER_RUN >= segment.rows_max:
                initial = move_rows.combined(tallies, _changes(state, segment.shard, start, cursor), -1)
                manifest.append(ExtendManifest(segment.move, start, cursor, tuple(found), initial))
                total = move_rows.combined(total, tallies)
                start, found, tallies = cursor, [], {}
        return Export(writer.seal(), start, total.get(segment.collection, Tally()), manifest)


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


def tally_copy(
    shard: int, record: MoveRecord, listed: Sequence[bytes], bytes_max: int, state: PagedReader, _runs: RunStore
) -> tuple[dict[int, Tally], bytes]:
    """Return the tallies of what a target has stored under some keys, and the cursor after those that it has read."""
    if _require(state, shard, record.id, Phase.IMPORTING) != record:
        raise ViewLost(f"the target of move {record.id} has gone on meanwhile")
    reader, tallies = _RowReader(state), dict[int, Tally]()
    ranges = move_rows.load_ranges(reader, shard)
    for rows, cursor in _stored_rows(state, shard, listed):
        is_whole = cursor.startswith(move_rows.ENTITY)  # points sort after entities
        move_rows.count(tallies, rows if is_whole else move_rows.select(ranges, rows))
        if (bytes_max := bytes_max - bytes_of(rows)) <= 0:
            break
    return tallies, cursor


def tombstones(segment: Segment, name: str, state: PagedReader, runs: RunStore) -> Tombstones:
    """Write the run that deletes what the manifest lists of a segment. It reads entities only for their indexes."""
    _require(state, segment.shard, segment.move, Phase.PURGING)
    reader, shard, collection = _RowReader(state), segment.shard, segment.collection
    layout = reader.get(keys.indexes(shard, collection))
    indexes = IndexMaintainer.of_layout(shard, collection, layout)
    listed = move_manifest.next_keys(reader, shard, segment.start, segment.rows_max)
    listed = [key for key in listed if key < segment.end]
    cursor, room = listed[-1] + b"\0" if listed else segment.end, segment.bytes_max
    with ExternalSort(runs) as deleted:
        if indexes.has_indexes(collection):
            for rows, cursor in _stored_rows(state, shard, listed):  # noqa: B007 - the last one counts
                deleted.add([(keys.without_shard(key), None) for key, _ in indexes.entries_of(collection, rows)])
                if (room := room - bytes_of(rows)) <= 0:
                    break
        deleted.add([(key, None) for key in listed if key < cursor])
        return Tombstones(runs.write(name, deleted.sorted()), cursor, layout)


def _stored_rows(state: PagedReader, shard: int, listed: Sequence[bytes]) -> Iterator[tuple[list[Pair], bytes]]:
    """Yield those of some rows that exist, a few at a time because they may be large, and the cursor after them."""
    for at in range(0, len(listed), STEP):
        some = listed[at : at + STEP]
        stored = state.multi_get([keys.with_shard(key, shard) for key in some])
        yield [(key, value) for key, value in zip(some, stored, strict=True) if value is not None], some[-1] + b"\0"


def _require(state: PagedReader, shard: int, move: int, phase: Phase) -> MoveRecord:
    record = move_rows.load_record(_RowReader(state), shard)
    if (record.id, record.phase) != (move, phase):
        raise ViewLost(f"a worker's view is not of the phase {phase.name} of move {move}")
    return record
