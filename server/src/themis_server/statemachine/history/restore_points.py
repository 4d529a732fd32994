"""Restore points: consistent cuts of all shards, to which the history can take collections back.

A point is stored in any one shard, by a command that takes no version, so storing it is no reason for another. It
refers to the catalog names, which are stored only when they have changed. Both are keyed by `label_key`.
"""

from __future__ import annotations

from typing import Final, NamedTuple, Protocol

import msgspec

from themis_server.statemachine.commands.command import StorePoint, TrimPoints
from themis_server.statemachine.version import VERSION_MAX
from themis_server.storage import keys
from themis_server.storage.engine import Overlay, Reader

CLOCK_STEP_MS: Final = 2000
"""Times that differ by no more than this agree."""
_LABEL_MAX: Final = (1 << 63) - 1


class Change(Protocol):
    """Where a change was applied."""

    @property
    def shard(self) -> int:
        """The group."""

    @property
    def version(self) -> int:
        """The version of its event."""

    @property
    def intent(self) -> int:
        """The version of the intent that it resolved, or 0."""


class Era(NamedTuple):
    """A period in which no clock was set. Stored."""

    run: int = 0
    """The same for all eras between which some node has measured the elapsed time. 0 in points of release 0.8."""
    began_ms: int = 0
    skew_ms: int = 0
    """How far the clock has been set ahead since the run began."""


class RestorePoint(msgspec.Struct, array_like=True, frozen=True):
    """One state of all shards. Stored: fields are only ever appended."""

    time_ms: int
    """About when its last write was made. It is only a label."""
    versions: tuple[tuple[int, int], ...]
    """Each group with its last version; `VERSION_MAX` if it takes no more writes. Others had none."""
    intents: tuple[tuple[int, int], ...] = ()
    """The intents that were committed but not resolved, as (group, version)."""
    listing: str = ""
    """The key of its catalog names, in hex."""
    epoch: int = 0
    """Of its token table."""
    undecided: tuple[tuple[int, int], ...] = ()
    """The groups with other intents, each with the version of the oldest."""
    era: Era = Era()

    @property
    def rank(self) -> int:
        """A number that is greater in every point with more changes."""
        return sum([version for _, version in self.versions])

    @property
    def since(self) -> dict[int, int]:
        """By group, the version up to which it has all changes."""
        return dict(self.versions)

    @property
    def retired(self) -> list[int]:
        """The groups that took no more writes."""
        return [group for group, version in self.versions if version == VERSION_MAX]

    def contains(self, change: Change) -> bool:
        """Whether the state has a change."""
        shard = change.shard
        for group, version in self.versions:
            if group == shard and change.version <= version:
                return True
        return (shard, change.intent) in self.intents


encode_point: Final = msgspec.msgpack.Encoder().encode
decode_point: Final = msgspec.msgpack.Decoder(RestorePoint).decode


def label_key(time_ms: int, serial: int = _LABEL_MAX) -> bytes:
    """Return a key that sorts the newest point first; without a `serial`, the one before all points of that time."""
    return (_LABEL_MAX - min(max(time_ms, 0), _LABEL_MAX)).to_bytes(8) + (_LABEL_MAX - serial).to_bytes(8)


def scan_points(reader: Reader, shard: int, start: bytes, limit: int) -> list[tuple[bytes, bytes]]:
    """Return the stored points of a shard from a `label_key` on, each with its own."""
    prefix, end = keys.restore_points_range(shard)
    return [(key[len(prefix) :], point) for key, point in reader.scan(prefix + start, end, limit)]


def load_catalog_names(reader: Reader, shard: int, key: bytes) -> bytes | None:
    """Return stored catalog names."""
    return reader.get(keys.catalog_names_range(shard)[0] + key)


def store(shard: int, command: StorePoint, overlay: Overlay) -> None:
    """Store a point, and its catalog names if they are new."""
    overlay.put(keys.restore_points_range(shard)[0] + command.key, command.point)
    if command.listing:
        overlay.put(keys.catalog_names_range(shard)[0] + command.key, command.listing)


def trim(shard: int, command: TrimPoints, overlay: Overlay) -> None:
    """Delete old points and catalog names."""
    for (prefix, end), start in (
        (keys.restore_points_range(shard), command.points_from),
        (keys.catalog_names_range(shard), command.listings_from),
    ):
        overlay.delete_range(prefix + start, end)
