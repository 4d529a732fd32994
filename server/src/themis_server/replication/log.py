"""The durable Raft logs of a node: all groups share one database and one sync.

Corruption is distinguished from a crash. RocksDB truncates an incomplete record at the tail of its write-ahead log,
which was never acknowledged, and fails to open if an earlier record is damaged. In addition each entry has its own
checksum, entries must be contiguous, and the log must reach the saved commit index.
"""

from __future__ import annotations

import zlib
from dataclasses import dataclass

import msgspec

import themis_native
from themis_server.storage import keys
from themis_server.storage.engine import Engine, Overlay
from themis_server.storage.errors import CorruptionError

_CHECKSUM_BYTES = 4


class HardState(msgspec.Struct, array_like=True, frozen=True):
    """The persistent state of a Raft replica: its term, its vote in that term, and its commit index."""

    term: int = 0
    vote: int = 0
    commit: int = 0


class LogStart(msgspec.Struct, array_like=True, frozen=True):
    """Where a group's log begins: everything up to `index` is in the state.

    `membership` is the one that this replica started with; the state records later changes.
    """

    index: int
    term: int
    membership: bytes


@dataclass(frozen=True)
class RecoveredLog:
    """A group's log as read at startup."""

    start: LogStart
    hard_state: HardState
    entries: list[bytes]
    """Encoded, from start.index + 1 on, without a gap."""


_encoder = msgspec.msgpack.Encoder()
_hard_state_decoder = msgspec.msgpack.Decoder(HardState)
_start_decoder = msgspec.msgpack.Decoder(LogStart)


class Log:
    """The logs of all groups of a node, in one database."""

    def __init__(self, engine: Engine) -> None:
        self._engine = engine

    def new_write(self) -> Overlay:
        """Return an empty batch, to be filled by the methods below and written by `commit`."""
        return Overlay(self._engine)

    def recover(self, group: int) -> RecoveredLog | None:
        """Read a group's log; None if the group is new. Raises `CorruptionError`."""
        start = self.start(group)
        if start is None:
            return None
        hard_state = self.hard_state(group)
        entries = []
        expected = start.index + 1
        lower, upper = keys.log_range(group, expected, (1 << 64) - 2)
        for key, stored in self._engine.scan(lower, upper):
            index = int.from_bytes(key[-8:])
            if index != expected:
                raise CorruptionError(f"the log of group {group} has no entry {expected}, but has entry {index}")
            entries.append(_checked(stored, group, index))
            expected += 1
        if expected - 1 < hard_state.commit:
            raise CorruptionError(
                f"the log of group {group} ends at entry {expected - 1}, but entry {hard_state.commit} was committed: "
                "acknowledged writes are missing"
            )
        return RecoveredLog(start, hard_state, entries)

    def start(self, group: int) -> LogStart | None:
        """Return where a group's log begins; None if it has none."""
        raw = self._engine.get(keys.log_start(group))
        return None if raw is None else _start_decoder.decode(raw)

    def hard_state(self, group: int) -> HardState:
        """Return a group's stored term, vote and commit index."""
        raw = self._engine.get(keys.hard_state(group))
        return HardState() if raw is None else _hard_state_decoder.decode(raw)

    def term_at(self, group: int, index: int) -> int | None:
        """Return the term of an entry, or of the log's start; None if the log has neither at `index`."""
        start = self.start(group)
        if start is not None and start.index == index:
            return start.term
        stored = self._engine.get(keys.log_entry(group, index))
        return None if stored is None else themis_native.entry_index_term(_checked(stored, group, index))[1]

    def read(self, group: int, first: int, last: int, bytes_max: int) -> list[bytes]:
        """Return encoded entries from `first` on, up to `last`, a gap, or the one that reaches `bytes_max`."""
        entries: list[bytes] = []
        for index, (key, stored) in enumerate(self._engine.scan(*keys.log_range(group, first, last)), first):
            if bytes_max <= 0 or key != keys.log_entry(group, index):
                break
            entries.append(_checked(stored, group, index))
            bytes_max -= len(stored)
        return entries

    def groups(self) -> list[int]:
        """Return the groups that have a log here, in order."""
        start, end = keys.log_start(0), keys.after_prefix(keys.log_start(0)[:1])
        return [int.from_bytes(key[1:]) for key, _ in self._engine.scan(start, end)]

    def live_ranges(self) -> list[tuple[bytes, bytes]]:
        """Return key ranges that cover everything but the discarded entries."""
        kind = keys.log_entry(0, 0)[:1]
        starts = {group: start.index for group in self.groups() if (start := self.start(group)) is not None}
        entries = [keys.log_range(group, index + 1, (1 << 64) - 2) for group, index in starts.items()]
        return [(b"\0", kind), *entries, (keys.after_prefix(kind), b"\xff")]

    def installing(self) -> list[int]:
        """Return the groups that have begun to install a snapshot, and not finished."""
        return [int.from_bytes(key[1:]) for key, _ in self._engine.scan(*keys.pending_installs())]

    def tombstone(self, group: int) -> HardState | None:
        """Return the term and vote of a destroyed replica of the group; None if there never was one."""
        raw = self._engine.get(keys.hard_state(group))
        if raw is None or self._engine.get(keys.log_start(group)) is not None:
            return None
        promised = _hard_state_decoder.decode(raw)
        return HardState(promised.term, promised.vote)

    @staticmethod
    def append(write: Overlay, group: int, entries: list[tuple[int, bytes]]) -> int:
        """Add encoded entries to `write`; return how many bytes that is. An index that exists is replaced."""
        size = 0
        for index, encoded in entries:
            write.put(keys.log_entry(group, index), zlib.crc32(encoded).to_bytes(_CHECKSUM_BYTES) + encoded)
            size += len(encoded)
        return size

    @staticmethod
    def truncate_from(write: Overlay, group: int, first: int) -> None:
        """Remove entry `first` and all after it: a new leader has other entries there. Call it before `append`."""
        write.delete_range(*keys.log_range(group, first, (1 << 64) - 2))

    @staticmethod
    def save_hard_state(write: Overlay, group: int, hard_state: HardState) -> None:
        """Put a group's hard state into `write`."""
        write.put(keys.hard_state(group), _encoder.encode(hard_state))

    @staticmethod
    def save_start(write: Overlay, group: int, start: LogStart, kept_after: int | None = None) -> None:
        """Put where a group's log begins into `write`, and remove the entries before that, but for a `backlog`."""
        write.delete_range(*keys.log_range(group, 0, start.index if kept_after is None else kept_after))
        write.put(keys.log_start(group), _encoder.encode(start))

    def commit(self, write: Overlay, *, sync: bool) -> None:
        """Make `write` visible and, with `sync`, durable. An error of the sync itself must stop the node."""
        self._engine.write(write)
        if sync:
            self._engine.sync()

    def reopen(self) -> None:
        """Reopen the database after a disk-full error."""
        self._engine.reopen()

    def sync(self) -> None:
        """Make everything written so far durable."""
        self._engine.sync()


def check_applied(group: int, applied: int, start: LogStart, last: int, *, lost: bool) -> None:
    """Raise `CorruptionError` unless the applied index of a group's state lies within its log."""
    if lost and applied > start.index:
        raise CorruptionError(f"group {group} has applied entry {applied}, but its log is missing")
    if applied < start.index:
        raise CorruptionError(
            f"group {group} has applied up to entry {applied}, but its log begins after {start.index}: "
            "the entries in between are in neither the state nor the log"
        )
    if applied > last:
        raise CorruptionError(f"group {group} has applied up to entry {applied}, but its log ends at entry {last}")


def _checked(stored: bytes, group: int, index: int) -> bytes:
    checksum, encoded = stored[:_CHECKSUM_BYTES], stored[_CHECKSUM_BYTES:]
    if zlib.crc32(encoded).to_bytes(_CHECKSUM_BYTES) != checksum:
        raise CorruptionError(f"entry {index} of the log of group {group} fails its checksum")
    return encoded
