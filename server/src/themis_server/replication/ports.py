"""The interfaces that the driver depends on: transport, snapshots and metrics.

All methods are called on the driver's thread and must not block.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass
from typing import Final, Protocol

import themis_native
from themis_server.replication.log import HardState

DONATED: Final = b"donated"
"""Stands for the Raft message of a snapshot that a replica has asked for in place of a sorted run."""


class Transport(Protocol):
    """Carries envelopes to other nodes, in order or not at all."""

    def send(self, to: int, envelope: bytes) -> None:
        """Send an envelope to the node with that Raft id. Never blocks; losing it is allowed."""
        ...


class Observer(Protocol):
    """Receives the driver's events, for metrics."""

    def logged(self, entries: int, size_bytes: int, sync_s: float) -> None:
        """A log write of `entries` was made durable in `sync_s` seconds (0 where it was not synced)."""
        ...

    def applied(self, entries: int, duration_s: float) -> None:
        """Committed `entries` were applied in `duration_s` seconds."""
        ...

    def stalled(self, full: bool) -> None:
        """The disk became full, or has space again."""
        ...


@dataclass(frozen=True, slots=True)
class SnapshotOffer:
    """A snapshot that is ready to be sent: its log position, membership and manifest."""

    index: int
    term: int
    conf_state: bytes
    manifest: bytes
    """Sent in the Raft message; identifies the content, which is sent separately."""


class ReceivedContent(Protocol):
    """A snapshot's content: received, verified and on disk, but not installed yet."""


class SnapshotManager(Protocol):
    """Creates, sends and installs snapshots."""

    def request(self, group: int, to: int, lowest_index: int, membership: bytes) -> SnapshotOffer | None:
        """Take a snapshot at `lowest_index` or later for replica `to`.

        Returns None if that is not possible now; Raft retries on that replica's next heartbeat response. `membership`
        is the one at the start of the group's log, used if the state machine records none.
        """
        ...

    def outgoing(self, group: int, to: int, message: bytes, manifest: bytes) -> None:
        """Send the content for `manifest`, then the Raft message. The outcome goes to `Driver.snapshot_sent`."""
        ...

    def install(
        self, group: int, staged: ReceivedContent, snapshot: themis_native.Snapshot, hard_state: HardState
    ) -> Iterator[None]:
        """Replace the group's state, in steps of a few milliseconds. It is durable when the iterator is exhausted.

        The group's log is then empty and starts after the snapshot. An installation interrupted by a crash is completed
        at the next start. Raises `SnapshotMismatch`, before changing anything, if the message describes other content.
        """
        ...

    def destroy(self, group: int, hard_state: HardState) -> Iterator[None]:
        """Delete a group's state and log, in steps. Its hard state is retained, as the node may rejoin the group."""
        ...

    def discard(self, staged: ReceivedContent) -> None:
        """Delete staged content that Raft did not use."""
        ...
