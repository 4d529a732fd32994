"""The log commands of a range move, and their result. They are formats, like those of `command`.

Each names its move, and takes effect only in the phase that it is meant for. Any of them may thus be repeated, or
arrive late. The whole protocol: docs/internals/moves.md.
"""

from __future__ import annotations

from enum import IntEnum
from typing import NamedTuple

import msgspec

from themis_server.storage.hash_ranges import Ranges

Row = tuple[bytes, bytes | None]
"""A storage key without its shard number, and its value; None if there is no such row."""


class Phase(IntEnum):
    """What a shard does for its latest move. Stored: never renumber.

    source   IDLE -> EXPORTING <-> DRAINING -> FROZEN -> PURGING -> IDLE
    target   IDLE -> IMPORTING -> IDLE, or after an abort -> PURGING -> IDLE
    """

    IDLE = 0
    EXPORTING = 1
    """It logs the keys that change in the range."""
    DRAINING = 2
    """It grants no new locks in the range, and waits for the existing ones."""
    FROZEN = 3
    """It accepts no write in the range, but still serves reads."""
    IMPORTING = 4
    PURGING = 5


class Tally(NamedTuple):
    """The rows of a collection in a range: the entities, their size, and a sum of hashes that includes points."""

    entities: int = 0
    size_bytes: int = 0
    checksum: int = 0


class MoveRecord(msgspec.Struct, array_like=True, frozen=True):
    """The progress of a shard's latest move."""

    id: int = 0
    phase: Phase = Phase.IDLE
    logged: int = 0
    """The source: how many keys its move log has. The target: how many of them it has caught up with."""
    cursor: bytes | None = b""
    """Where the copy or the purge continues (see `move_rows.scan`); None after the end."""
    step: int = 0
    """The target: how many imports it has applied."""
    read_at: int = 0
    """The target: the source's `logged` when its newest rows were read."""
    rows: int = 0
    size_bytes: int = 0
    """The target: how much it has received."""
    is_verified: bool = False
    """The source: whether the copy is complete, and so are its tallies."""
    attempt: int = 0
    """The source: the latest attempt at the cutover."""
    released_version: int = 0
    """The source: the version at which it gave up the range."""


class BeginMove(msgspec.Struct, array_like=True, frozen=True, tag="B"):
    """Begin to export or to import ranges."""

    move: int
    ranges: Ranges
    is_source: bool


class ImportRows(msgspec.Struct, array_like=True, frozen=True, tag="I"):
    """Store rows of the source in the target and advance its `MoveRecord`, provided that it is still at `step`."""

    move: int
    step: int
    rows: tuple[Row, ...]
    cursor: bytes | None
    logged: int
    read_at: int
    source_version: int
    reports_tallies: bool = False
    source_clock_ms: int = 0
    """By which the idempotency records among the rows expire; 0 if that is Unix time."""


class ChecksumRows(msgspec.Struct, array_like=True, frozen=True, tag="K"):
    """Changes nothing, and no mover sends it any more. It may still be in a log."""

    move: int
    cursor: bytes
    limit: int


class ChecksumKeys(msgspec.Struct, array_like=True, frozen=True, tag="mk"):
    """Read stored rows of the target, and report their tallies. Changes nothing."""

    move: int
    keys: tuple[bytes, ...]


class ExtendManifest(msgspec.Struct, array_like=True, frozen=True, tag="mm"):
    """Record in the source that the target has the rows from `start` to `cursor`, if it is still at `start`."""

    move: int
    start: bytes
    cursor: bytes | None
    keys: tuple[bytes, ...]
    initial: dict[int, Tally]
    """The tallies that this part of the range had when the move began."""


class ConfirmCopy(msgspec.Struct, array_like=True, frozen=True, tag="V"):
    """Record in the source that the copy is complete, so that the range may be frozen."""

    move: int
    initial: dict[int, Tally]
    """Empty, except in the logs of moves without a manifest: the tallies that the range had at their beginning."""


class Freeze(msgspec.Struct, array_like=True, frozen=True, tag="S"):
    """Stop the writes to the range in the source, once no transaction has a lock there."""

    move: int
    attempt: int


class Unfreeze(msgspec.Struct, array_like=True, frozen=True, tag="O"):
    """Accept writes again. The attempt must have been abandoned in the topology first."""

    move: int
    attempt: int


class ReleaseRanges(msgspec.Struct, array_like=True, frozen=True, tag="L"):
    """The move was committed in `epoch`: the source gives up the range."""

    move: int
    epoch: int
    target: int


class AdoptRanges(msgspec.Struct, array_like=True, frozen=True, tag="A"):
    """The source has released the range at `source_version`: the target owns it from now on."""

    move: int
    epoch: int
    source: int
    source_version: int


class AbortMove(msgspec.Struct, array_like=True, frozen=True, tag="Z"):
    """The move was canceled in the topology."""

    move: int


class PurgeRows(msgspec.Struct, array_like=True, frozen=True, tag="G"):
    """Examine the next `limit` rows, of the manifest if there is one, and delete the foreign ones."""

    move: int
    limit: int


class ReportMove(msgspec.Struct, array_like=True, frozen=True, tag="N"):
    """Only report the shard's `MoveRecord`."""

    move: int


MoveCommand = (
    BeginMove
    | ImportRows
    | ChecksumRows
    | ChecksumKeys
    | ExtendManifest
    | ConfirmCopy
    | Freeze
    | Unfreeze
    | ReleaseRanges
    | AdoptRanges
    | AbortMove
    | PurgeRows
    | ReportMove
)


class ImportRun(msgspec.Struct, array_like=True, frozen=True, tag="mi"):
    """The purpose of a sorted run that replaces an `ImportRows`: it has the entities from `start` up to `cursor`."""

    move: int
    step: int
    start: bytes
    cursor: bytes
    read_at: int
    source_version: int
    tally: Tally


class PurgeRun(msgspec.Struct, array_like=True, frozen=True, tag="mp"):
    """The purpose of a run of tombstones that takes the purge of a source from `start` to `cursor`.

    The two are equal if it deletes only index entries.
    """

    move: int
    start: bytes
    cursor: bytes
    layout: bytes | None
    """The stored layout of the indexes whose entries it deletes."""


MoveRun = ImportRun | PurgeRun


class MoveResult(msgspec.Struct, array_like=True, frozen=True, tag="v"):
    """The result of a move command. Sent to other nodes: fields are only ever appended."""

    record: MoveRecord
    """After the command."""
    is_applied: bool = False
    is_indexing: bool = False
    """Whether the shard is building an index."""
    tallies: dict[int, Tally] = {}
    dropped: tuple[int, ...] = ()
    """With the last tallies: the collections that the shard has dropped."""
    cursor: bytes | None = None
    """Where `ChecksumKeys` continues; None after the end."""
    is_busy: bool = False
    """Unused; it keeps the position of the next field."""
    high_water: bytes | None = None
    """The target takes runs from this key on; None if its move began before rules version 5."""


class Fenced(NamedTuple):
    """The result of a command that must wait for the cutover of a move; nothing was written or recorded."""

    phase: Phase
