"""The input of one driver iteration, and the driver's limits."""

from __future__ import annotations

from dataclasses import dataclass
from typing import NamedTuple

import msgspec

from themis_server.replication.envelope import Envelope, decode
from themis_server.replication.group import Proposal
from themis_server.replication.ports import ReceivedContent


class ReceivedSnapshot(NamedTuple):
    """A snapshot whose content has arrived, with the Raft message that is now to be stepped."""

    group: int
    sender: int
    message: bytes
    staged: ReceivedContent


class Work(msgspec.Struct):
    """Everything that arrived since the last iteration."""

    proposals: dict[int, list[Proposal]] = {}
    barriers: list[tuple[int, object]] = []
    refresh: bool = False
    """Whether to run a read barrier on every group, for upcoming reads."""
    envelopes: list[tuple[int, Envelope]] = []
    """(sender, envelope), in order of arrival; filled by `add_envelope`."""
    connected: list[tuple[int, int]] = []
    """(peer, negotiated protocol version) of each newly established stream."""
    disconnected: list[int] = []
    """Peers whose stream broke; the most recent messages may be lost."""
    snapshots: list[ReceivedSnapshot] = []
    ticks: int = 0
    notify_commits: bool = False
    """Whether delayed commit notifications are due (see `commits`)."""

    def add_envelope(self, sender: int, payload: bytes) -> None:
        """Decode and add an envelope. Raises `MalformedEnvelope`, in which case nothing is added."""
        self.envelopes.append((sender, decode(payload)))


@dataclass(frozen=True)
class DriverLimits:
    """The driver's entry size limit, compaction thresholds, and durability."""

    entry_bytes_max: int = 1 << 20
    compact_entries: int = 20_000
    compact_bytes: int = 16 << 20
    retain_bytes: int = 64 << 20
    """How much of a group's log is retained for lagging replicas; beyond it they are sent a snapshot."""
    retain_shards: int = 1
    """Fewer shards divide the retention of so many among them."""
    sync: bool = True
