"""Driver work that spans several iterations: installing a snapshot, ingesting a run, and removing a replica.

Each task advances by one short step per iteration, so it does not block the node's other groups. While a group installs
a snapshot, its Ready stays outstanding: the core keeps ticking and accepting messages, but produces no output.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import suppress
from dataclasses import dataclass

import themis_native
from themis_server.replication.disk import Disk, Task
from themis_server.replication.group import Completion, Group
from themis_server.replication.ingestion import Ingestions
from themis_server.replication.log import HardState, Log
from themis_server.replication.peers import Peers
from themis_server.replication.ports import ReceivedContent, SnapshotManager
from themis_server.replication.work import ReceivedSnapshot
from themis_server.statemachine.state.machine import Machine
from themis_server.storage.errors import CorruptionError

Destroy = Callable[[int, HardState], Iterator[None]]
"""Returns the steps that delete a group's replica (see `snapshot.destroy`)."""


class UnexpectedSnapshot(Exception):
    """The core produced a snapshot whose content was not staged. This is a bug."""


@dataclass
class _Installation:
    group: Group
    ready: themis_native.Ready
    snapshot: themis_native.Snapshot
    staged: ReceivedContent
    task: Task


class ReplicaTasks:
    """The driver's snapshot installations, snapshot offers and replica removals."""

    def __init__(
        self,
        log: Log,
        peers: Peers,
        snapshots: SnapshotManager | None,
        machine: Callable[[int], Machine] | None,
        destroy: Destroy | None,
        ingestions: Ingestions | None,
    ) -> None:
        self._log = log
        self._peers = peers
        self._ingestions = ingestions
        self._holds = {} if ingestions is None else ingestions.holds
        self._destroy = destroy if snapshots is None else snapshots.destroy
        self._snapshots = snapshots
        self._machine = machine
        self._staged: dict[int, ReceivedSnapshot] = {}
        self._installing: dict[int, _Installation] = {}
        self._removing: dict[int, Task] = {}
        self._provided: dict[int, bytes] = {}

    def __bool__(self) -> bool:
        return bool(self._installing or self._removing or (self._holds and self.ingestions.has_tasks))

    def is_installing(self, group_id: int) -> bool:
        """Whether a snapshot is replacing the group's state."""
        return group_id in self._installing or (group_id in self._holds and self.ingestions.is_installing(group_id))

    def is_removing(self, group_id: int) -> bool:
        """Whether an earlier replica of a group is being removed."""
        return group_id in self._removing

    # Sorted runs

    @property
    def ingestions(self) -> Ingestions:
        """The groups that wait for a run."""
        assert self._ingestions is not None, "this driver cannot ingest runs"
        return self._ingestions

    def step_ingestions(self, disk: Disk, on_damage: Callable[[Group], None]) -> dict[int, Group]:
        """Like `step`; return the groups that can apply entries again."""
        return {group.id: group for group in self.ingestions.step(disk, on_damage)} if self._holds else {}

    def drop_held(self, group: Group) -> ReceivedContent | None:
        """Forget the held entries of a group whose state is given up; see `Ingestions.forget`."""
        group.set_held([], None)
        group.view.awaited_ticket = 0
        return self.ingestions.forget(group.id) if group.id in self._holds else None

    # Incoming snapshots

    def stage(self, received: ReceivedSnapshot) -> None:
        """Hold a snapshot's content until Raft has processed its message; see `discard_unused`."""
        assert self._snapshots is not None
        earlier = self._staged.pop(received.group, None)
        if earlier is not None:
            self._snapshots.discard(earlier.staged)
        self._staged[received.group] = received

    def discard_unused(self) -> None:
        """Discard the snapshots that Raft ignored, because it is already up to date or has another leader."""
        if self._snapshots is not None:
            for received in self._staged.values():
                self._snapshots.discard(received.staged)
        self._staged.clear()

    def install(self, group: Group, ready: themis_native.Ready, snapshot: themis_native.Snapshot) -> None:
        """Start replacing a group's state with a snapshot. The state must not be read from now on."""
        received = self._staged.pop(group.id, None)
        if received is None or self._snapshots is None:
            raise UnexpectedSnapshot(f"group {group.id} must install a snapshot, but no content was staged")
        if ready.hard_state is not None:
            group.hard_state = HardState(*ready.hard_state)
        group.view.installs += 1
        self.drop_held(group)
        snapshots, staged, hard_state = self._snapshots, received.staged, group.hard_state

        def begin() -> Iterator[None]:
            return snapshots.install(group.id, staged, snapshot, hard_state)

        self._installing[group.id] = _Installation(group, ready, snapshot, staged, Task(begin))

    def step(
        self, disk: Disk, on_damage: Callable[[Group], None]
    ) -> list[tuple[Group, themis_native.Ready, list[Completion]]]:
        """Advance every task by one step; return the groups whose installation finished, with their completions.

        `on_damage` gets a group whose installation cannot finish, because the database is damaged.
        """
        for group_id, removal in list(self._removing.items()):
            disk.run_step(removal.step)
            if removal.ended:
                del self._removing[group_id]
        finished = []
        for group_id, installation in list(self._installing.items()):
            group, task = installation.group, installation.task
            if self._machine is None:
                raise UnexpectedSnapshot(f"group {group_id} has no state machine to resume with after its snapshot")
            try:
                disk.run_step(task.step)
                if not task.ended:
                    continue
                machine = self._machine(group_id)
            except CorruptionError:
                del self._installing[group_id]
                on_damage(group)
                continue
            del self._installing[group_id]
            ended = group.installed(installation.snapshot, machine)
            group.refresh_view()
            group.view.installs += 1
            finished.append((group, installation.ready, ended))
        return finished

    # Outgoing snapshots

    def serve(self, group: Group) -> None:
        """Provide a snapshot if any replica needs one; the core sends it to all of them."""
        assert self._snapshots is not None
        wanted = group.raft.snapshot_requests()
        if not wanted or self.is_installing(group.id):
            return
        if not (wanted := [(to, index) for to, index in wanted if not self._serve_backlog(group, to)]):
            return
        # A snapshot from before the last membership change may not list its receiver, which would then reject it.
        lowest = max(group.members_since, *(index for _, index in wanted))
        try:
            provided = self._snapshots.request(group.id, wanted[0][0], lowest, group.start.membership)
        except CorruptionError:
            return  # the engine's alarm starts a repair, and the replica asks again
        if provided is not None:
            self._provided[group.id] = provided.manifest
            with suppress(themis_native.StorageError):  # the log was compacted past it; the replica will retry
                group.raft.provide_snapshot(provided.index, provided.term, provided.conf_state, provided.manifest)

    def _serve_backlog(self, group: Group, to: int) -> bool:
        """Send a replica its next entries from the disk, if they are due; False if it needs a snapshot."""
        messages = group.backlog.messages_for(to, group.raft, self._log, self._peers.ticks, group.timing.election_ticks)
        for message in messages or ():
            self._peers.outgoing.to(to).add(group.id, message)
        return messages is not None

    def send(self, group: Group, to: int, message: bytes) -> None:
        """Send a snapshot out of band: its content does not fit into an envelope."""
        manifest = self._provided.get(group.id)
        if self._snapshots is not None and manifest is not None:
            if (snapshot := themis_native.message_snapshot(message)) is not None:
                group.backlog.snapshots[to] = snapshot.index
            self._snapshots.outgoing(group.id, to, message, manifest)
        else:
            group.raft.report_snapshot(to, False)

    def members_changed(self, group: Group) -> None:
        """Withdraw a snapshot that was taken under the previous membership."""
        if self._provided.pop(group.id, None) is not None:
            group.raft.discard_snapshot()

    def released(self, group: Group, manifest: bytes) -> None:
        """Withdraw a snapshot whose content has been released."""
        if self._provided.get(group.id) == manifest:
            del self._provided[group.id]
            group.raft.discard_snapshot()

    # Removal

    def remove(self, group_id: int, hard_state: HardState, staged: ReceivedContent | None = None) -> None:
        """Begin to destroy a replica, and after it the `staged` snapshot that it was installing."""
        if (destroy := self._destroy) is None:
            raise ValueError("cannot destroy a replica: the driver has neither a snapshot manager nor `destroy`")
        self._provided.pop(group_id, None)
        snapshots, installation = self._snapshots, self._installing.pop(group_id, None)
        unused = staged if installation is None else installation.staged

        def begin() -> Iterator[None]:
            yield from destroy(group_id, hard_state)
            if snapshots is not None and unused is not None:  # a full disk skips the installation's last steps
                snapshots.discard(unused)

        def after_installation(steps: Iterator[None]) -> Iterator[None]:
            with suppress(CorruptionError):  # what it could not write would be deleted anyway
                yield from steps  # finish it first, so that none of its writes follow the removal
            yield from begin()

        steps = begin() if installation is None else after_installation(installation.task.steps)
        self._removing[group_id] = Task(begin, steps)
