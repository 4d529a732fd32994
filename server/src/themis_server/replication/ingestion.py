"""The driver's part in the ingestion of a sorted run. The whole protocol: docs/internals/ingestion.md.

At an entry that needs a run, a group holds its committed entries back. It goes on voting and replicating.

    1  raft/   save a commit index that covers the entry       synced: a restart stops at the same entry
    2  data/   ingest the bulk load                            in steps; durable at the end; may be repeated
    3  data/   apply the entry, and those after it             as usual

If no replica has the run any more, step 2 installs the snapshot of one that has applied the entry, and the log stays.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from dataclasses import dataclass
from functools import partial

from themis_server.replication.disk import Disk, Task
from themis_server.replication.group import Group
from themis_server.replication.ports import DONATED, ReceivedContent, SnapshotManager
from themis_server.replication.retention import HELD_RETENTION
from themis_server.replication.snapshot.install import install_state
from themis_server.replication.snapshot.staging import PendingSnapshot
from themis_server.replication.views import GroupView
from themis_server.statemachine.commands.ingestion import Ticket
from themis_server.statemachine.ingestion import RunNeeded
from themis_server.statemachine.state.machine import Machine
from themis_server.storage.engine import Engine, Overlay
from themis_server.storage.errors import CorruptionError


@dataclass
class _Hold:
    group: Group
    needed: RunNeeded
    task: Task | None = None
    snapshot: PendingSnapshot | None = None
    is_installing: bool = False


class Ingestions:
    """The groups that wait for a run. Driver's thread only."""

    def __init__(
        self,
        log: Engine,
        state: Engine,
        machine: Callable[[int], Machine],
        snapshots: SnapshotManager | None,
        on_hold: Callable[[GroupView, Ticket], None],
        retain_bytes: int,
    ) -> None:
        """`on_hold` must not block. It has the ticket's bulk load built, and then `begin` called."""
        self._log = log
        self._state = state
        self._machine = machine
        self._snapshots = snapshots
        self._on_hold = on_hold
        self._log_bytes_max = HELD_RETENTION * retain_bytes
        self.holds: dict[int, _Hold] = {}

    @property
    def has_tasks(self) -> bool:
        """Whether `step` has something to do."""
        return any([hold.task is not None for hold in self.holds.values()])

    def is_installing(self, group_id: int) -> bool:
        """Whether a snapshot is replacing the group's state."""
        return group_id in self.holds and self.holds[group_id].is_installing

    def is_backlogged(self, group: Group) -> bool:
        """Whether a waiting group must drop appends, because it cannot compact its log, which is in memory."""
        hold = self.holds.get(group.id)
        if hold is None or (hold.snapshot is not None and not hold.is_installing):  # the log has yet to reach it
            return False
        return group.size.bytes > self._log_bytes_max

    def hold(self, group: Group, needed: RunNeeded) -> None:
        """Attend to a group that has just held entries back. It has no snapshot from Raft to install."""
        if (hold := self.holds.get(group.id)) is None:
            hold = self.holds[group.id] = _Hold(group, needed)
            self._on_hold(group.view, needed.ticket)
        # A snapshot waits until the log has reached it.
        if hold.task is None and hold.snapshot is not None and hold.snapshot.manifest.index <= group.held[-1][0]:
            group.view.installs += 1
            hold.is_installing, hold.task = True, Task(partial(self._install, group, hold.snapshot))

    def begin(self, ticket: Ticket, *, verify: bool) -> None:
        """Start to ingest a finished load, if its group still waits for it."""
        hold = self.holds.get(ticket.shard)
        if hold is not None and hold.needed.ticket == ticket and hold.task is None:
            hold.task = Task(partial(self._ingest, hold, verify))

    def step(self, disk: Disk, on_damage: Callable[[Group], None]) -> list[Group]:
        """Advance every task by one step; return the groups that can apply entries again."""
        released = []
        for hold in list(self.holds.values()):
            if hold.task is None:
                continue
            try:
                disk.run_step(hold.task.step)
            except CorruptionError:
                on_damage(hold.group)
                continue
            if hold.task.ended:
                self.forget(hold.group.id)
                hold.group.retries_held = True
                released.append(hold.group)
        return released

    def forget(self, group_id: int) -> ReceivedContent | None:
        """Stop attending to a group; return the snapshot that it has begun to install, which a restart may need."""
        hold = self.holds.pop(group_id, None)
        if hold is None:
            return None
        if hold.task is not None:
            hold.task.close()
        if hold.is_installing:
            return hold.snapshot
        self._discard(hold.snapshot)
        return None

    def _ingest(self, hold: _Hold, verify: bool) -> Iterator[None]:
        name, is_foreign = hold.needed.ticket.file_name, not hold.needed.ticket.request.is_new
        try:
            slices = self._state.ingest(name, verify=verify, is_foreign=is_foreign)
        except CorruptionError:  # of the load; the group stops at the entry again, which has it rebuilt
            self._state.discard_load(name)
            return
        self._save_commit(hold.group)
        yield from slices
        hold.needed.confirm()

    def _save_commit(self, group: Group) -> None:
        write = Overlay(self._log)
        group.save_commit(write, group.held[-1][0])
        self._log.write(write)
        self._log.sync()

    # Snapshots in place of runs

    def donate(self, group: Group | None, to: int, index: int) -> bool:
        """Start sending a snapshot that includes an entry to another replica; False if there is none now."""
        if group is None or self._snapshots is None or group.view.installs & 1 or group.view.applied < index:
            return False
        offer = self._snapshots.request(group.id, to, index, group.start.membership)
        if offer is not None:
            self._snapshots.outgoing(group.id, to, DONATED, offer.manifest)
        return offer is not None

    def accept(self, group_id: int, staged: ReceivedContent) -> bool:
        """Take a donated snapshot; return whether its group has a use for it."""
        assert isinstance(staged, PendingSnapshot), "only a PendingSnapshot can be installed"
        hold = self.holds.get(group_id)
        if hold is None or hold.task or hold.snapshot or staged.manifest.index < hold.group.held[0][0]:
            self._discard(staged)
            return False
        hold.snapshot, hold.group.retries_held = staged, True
        return True

    def _install(self, group: Group, staged: PendingSnapshot) -> Iterator[None]:
        self._save_commit(group)
        yield from install_state(self._log, self._state, staged)
        group.machine = self._machine(group.id)
        group.refresh_view()
        group.view.installs += 1

    def _discard(self, staged: PendingSnapshot | None) -> None:
        if staged is not None and self._snapshots is not None:
            self._snapshots.discard(staged)
