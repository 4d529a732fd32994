"""Adds, reconfigures and removes this node's Raft replicas to match the topology.

    topology, reports --> assignments (pure) --> driver: add groups, set their members, remove groups

Runs on the event loop and submits its changes to the driver's thread.
"""

from __future__ import annotations

import asyncio
from collections.abc import Callable, Iterable, Mapping

from themis_server.config import Raft
from themis_server.metadata.topology import assignments
from themis_server.metadata.topology.model import NodeReport, Topology
from themis_server.observability.log import get_logger
from themis_server.replication.driver import Driver
from themis_server.replication.group import Group, RaftTiming
from themis_server.replication.log import Log
from themis_server.replication.membership import Members
from themis_server.replication.outcome import Busy
from themis_server.replication.thread import DriverThread
from themis_server.shard.background.step_sizes import StepSizes
from themis_server.statemachine import meta
from themis_server.statemachine.data import DataMachine
from themis_server.statemachine.state.machine import Machine
from themis_server.storage.engine import Reader
from themis_server.storage.errors import CorruptionError

_log = get_logger(__name__)


class GroupFactory:
    """Creates this node's Raft groups: recovered from the log, bootstrapped, or empty and awaiting a snapshot.

    Args:
        log: The log database.
        state: The state database, read by the state machines.
        me: This node's raft id.
        raft: The Raft settings.
    """

    def __init__(self, log: Log, state: Reader, me: int, raft: Raft) -> None:
        self._log = log
        self._state = state
        self._me = me
        self.timing = RaftTiming(raft.election_ticks, raft.heartbeat_ticks, raft.tick_ms / 1000)
        self.step_sizes = StepSizes()
        """Adapts to the measured durations of the state machines' steps."""
        self.writes = 0
        """How many writes of clients the state machines have applied, as leaders or followers."""
        self._metadata: meta.MetadataMachine | None = None
        self._replaced = False
        self.damaged: set[int] = set()
        """The groups that `recover_all` could not load."""

    def machine(self, group: int) -> Machine:
        """Create the state machine of a group from the current state."""
        if group == meta.GROUP:
            self._replaced = self._metadata is not None
            self._metadata = meta.MetadataMachine(self._state)
            return self._metadata
        return DataMachine(group, self._state, self.step_sizes.timed, self._count_write)

    def _count_write(self) -> None:
        self.writes += 1

    def collect_changes(self) -> tuple[list[meta.MetadataChange], bool]:
        """Return the metadata changes applied since the last call, and whether a snapshot was installed before them.

        Call on the driver's thread.
        """
        if self._metadata is None:
            return [], False
        replaced, self._replaced = self._replaced, False
        return self._metadata.collect_changes(), replaced

    def recover_all(self, *, can_repair: bool = False, is_state_lost: bool = False) -> list[Group]:
        """Return the groups that this node has a log of; raises `CorruptionError`.

        With `can_repair`, those whose state is unreadable or partly installed go to `damaged` instead.
        """
        self.damaged = {*self._log.installing(), *(self._log.groups() if is_state_lost else ())}
        groups = []
        for number in sorted(set(self._log.groups()) - self.damaged):
            recovered = self._log.recover(number)
            try:
                machine = self.machine(number)
            except CorruptionError:
                if not can_repair:
                    raise
                self.damaged.add(number)
            else:
                groups.append(Group(number, self._me, (), machine, recovered, self.timing))
        return groups

    def reload(self, number: int) -> Group:
        """Return a replica that was quarantined; raises `CorruptionError`."""
        group = Group(number, self._me, (), self.machine(number), self._log.recover(number), self.timing)
        self._replaced |= number == meta.GROUP
        return group

    def bootstrap(self, numbers: Iterable[int]) -> list[Group]:
        """Return new groups, of which this node is the only voter."""
        return [Group(number, self._me, (self._me,), self.machine(number), None, self.timing) for number in numbers]

    def found(self, numbers: Iterable[int]) -> list[Group]:
        """Like `bootstrap`, on the thread of a running driver. A crash leaves all of the groups or none."""
        groups, write = self.bootstrap(numbers), self._log.new_write()
        for group in groups:
            group.log_genesis(write)
        self._log.commit(write, sync=True)
        return [self.reload(group.id) for group in groups]

    def create_empty(self, number: int) -> Group:
        """Return an empty replica that waits for a snapshot from its leader."""
        recovered = self._log.recover(number)
        return Group(
            number,
            self._me,
            (),
            self.machine(number),
            recovered,
            self.timing,
            hard_state=None if recovered else self._log.tombstone(number),
        )


class ReplicaManager:
    """Reconciles the driver's groups with the topology."""

    def __init__(self, thread: DriverThread, groups: GroupFactory, node_id: str, changed: Callable[[], None]) -> None:
        """Initialize the manager.

        Args:
            thread: The driver's thread.
            groups: Creates new replicas.
            node_id: This node.
            changed: Called on the event loop after groups were added or removed.
        """
        self._thread = thread
        self._groups = groups
        self._node_id = node_id
        self._changed = changed
        self._lock = asyncio.Lock()
        self._topology: Topology | None = None

    async def found(self, numbers: Iterable[int]) -> None:
        """Create the groups of a new cluster."""

        def apply(driver: Driver) -> None:
            for group in self._groups.found(numbers):
                driver.add_group(group)

        await asyncio.wrap_future(self._thread.call(apply))
        _log.info("cluster.founded")
        self._changed()

    async def reconcile(self, topology: Topology, reports: Mapping[str, NodeReport]) -> None:
        """Reconcile the driver with a topology, and wait until that is done."""
        async with self._lock:
            members = assignments.memberships(topology)
            assigned = frozenset(assignments.memberships_of(topology, self._node_id))
            founded = assignments.founded_by(topology, self._node_id)
            hosted = frozenset(self._thread.views)
            removable = assignments.removable_groups(topology, reports, self._node_id, hosted)
            others = frozenset(node.raft_id for node in topology.nodes if node.node_id != self._node_id)

            def apply(driver: Driver) -> tuple[list[int], list[int]]:
                driver.set_peers(others)
                # A released replica never rejoins its group; if it is assigned again, it is recreated.
                released = {group for group, view in driver.views.items() if view.released}
                removed = [group for group in sorted(removable | released) if _try_remove(driver, group, topology)]
                added = []
                for group in sorted(assigned.difference(driver.views, driver.quarantined)):
                    if not driver.is_removing(group):  # its data is still being deleted; retry in the next round
                        is_new = group in founded
                        driver.add_group(
                            self._groups.bootstrap([group])[0] if is_new else self._groups.create_empty(group)
                        )
                        added.append(group)
                for group, desired in members.items():
                    driver.set_members(group, Members(desired.voters, desired.learners), desired.epoch)
                return added, removed

            added, removed = await asyncio.wrap_future(self._thread.call(apply))
            self._topology = topology
            if added or removed:
                _log.info("replicas.changed", added=added, removed=removed, epoch=topology.epoch)
                self._changed()

    def report_epoch(self, led: Iterable[int]) -> int:
        """Return the latest epoch whose membership changes this node has applied to the groups in `led`."""
        return 0 if self._topology is None else assignments.report_epoch(self._topology, led)


def _try_remove(driver: Driver, group: int, topology: Topology) -> bool:
    try:
        driver.remove_group(group, is_deleted=group in topology.deleted_shards)
    except Busy:  # the group still treats it as a member; retry later
        return False
    return True
