"""The operations behind the admin API: cluster status, draining and removing nodes, moving replicas and leaders.

Status requests go to all nodes concurrently and the responses are merged; nodes that do not respond are listed as
unreachable. Topology changes go through the metadata (`transitions`) and take effect asynchronously. A leadership
transfer is carried out by the shard's current leader.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from typing import Final, NamedTuple, Protocol

import msgspec

from themis_server._generated.placement import shard_name
from themis_server.admin import upgrade
from themis_server.admin.health.finding import Finding, format_groups
from themis_server.admin.health.replicas import (
    Quorums,
    node_findings,
    placement_findings,
    quorum_findings,
    spread_findings,
)
from themis_server.admin.health.report import HealthReport, health_report, notes
from themis_server.admin.node_status import (
    STATUS,
    TRANSFER,
    TRANSFER_WAIT_S,
    NodeStatus,
    StatusService,
    TransferReply,
    TransferRequest,
    decode_status,
    decode_transfer_reply,
    encode_status_request,
    encode_transfer_request,
)
from themis_server.admin.shard_state import ShardState, assemble
from themis_server.admin.standby import (
    StandbySite,
    is_primary_silent,
    primary_findings,
    standby_findings,
    standby_sites,
)
from themis_server.clock import Clock
from themis_server.errors import ErrorCode, ThemisServerError, no_leader
from themis_server.gateway.routing.cluster_health import ClusterHealth, Health, Leader, NodeHealth
from themis_server.gateway.routing.node_calls import STATUS_TIMEOUT_S, NodeCalls, Unreachable
from themis_server.gateway.routing.replica_selection import METADATA
from themis_server.ids import machine_of
from themis_server.jobs.record import Job
from themis_server.metadata.topology import sites, transitions
from themis_server.metadata.topology.failure_domains import Domain, FailureDomains, voters_by_group
from themis_server.metadata.topology.model import Node, NodeReport, ReplicaPlacement, Shard, Topology
from themis_server.polling import poll, stop_after
from themis_server.replication.views import GroupStatus
from themis_server.statemachine.meta import GROUP

_HOPS_MAX: Final = 3
_CALL_GRACE_S: Final = 1.0
_LEADER_WAIT_S: Final = 3.0
_POLL_S: Final = 0.25
_RETRY_TIMEOUT_S: Final = 0.5
"""The timeout of the retry for an unresponsive node; short, since status matters most while a node is stuck."""


class TopologyChanges(Protocol):
    """Changes the topology in the metadata (see `metadata.topology.manager`)."""

    async def change(self, transition: Callable[[Topology], Topology]) -> Topology:
        """Apply a transition to the latest topology and return the result."""
        ...


class MetadataState(NamedTuple):
    """The kind of metadata store, and whether it is writable."""

    store: str
    unwritable_reason: str | None = None
    """Why the store is not writable; None if it is."""


class NodeState(NamedTuple):
    """The state of a node, from the topology, its leased report and its live status."""

    node: Node
    health: NodeHealth
    report: NodeReport | None
    status: NodeStatus | None
    """Its response to the status request; None if it did not respond."""
    unreachable: Unreachable | None
    voters: int
    learners: int
    leaders: int
    lagging: int


class ClusterState(NamedTuple):
    """A summary of the whole cluster."""

    topology: Topology
    controller: str | None
    metadata: MetadataState
    metadata_leader: Leader | None
    nodes: dict[str, NodeHealth]
    shards: dict[str, Health]
    unsettled: tuple[str, ...]
    health: HealthReport
    notes: tuple[str, ...]
    unreachable: tuple[Unreachable, ...]
    losses: dict[Domain, list[str]]
    """For each rack and datacenter, the groups that would have no majority without it."""
    is_checking_constraints: bool = False
    recommendations: tuple[str, ...] = ()
    standby: tuple[StandbySite, ...] = ()

    @property
    def findings(self) -> tuple[str, ...]:
        """The findings that are more than notices, as sentences."""
        return tuple([str(finding) for finding in self.health.findings if finding.severity != "notice"])


class ClusterOperations:
    """Serves operators' status requests and commands. Main loop only."""

    def __init__(
        self,
        me: str,
        cluster_health: ClusterHealth,
        status: StatusService,
        calls: NodeCalls,
        changes: TopologyChanges,
        clock: Clock,
        *,
        controller: Callable[[], str | None],
        metadata: Callable[[], MetadataState],
        paused_blockers: Callable[[], Sequence[Job]],
    ) -> None:
        """Initialize the service.

        Args:
            me: The id of this node.
            cluster_health: Leaders and node health.
            status: Reports this node's status.
            calls: Calls other nodes.
            changes: Changes the topology.
            clock: Dates the health report.
            controller: Returns the node that runs the placement controller, or None.
            metadata: Returns the state of the metadata store.
            paused_blockers: Returns the paused jobs that block writes.
        """
        self._me = me
        self._cluster_health = cluster_health
        self._status = status
        self._calls = calls
        self._changes = changes
        self._clock = clock
        self._controller = controller
        self._metadata = metadata
        self._paused_blockers = paused_blockers

    @property
    def epoch(self) -> int:
        """The epoch of the topology as this node knows it."""
        return self._cluster_health.topology.epoch

    # Status

    async def state(self) -> ClusterState:
        """Return a summary of the whole cluster. It needs no quorum."""
        topology, cluster_health = self._cluster_health.topology, self._cluster_health
        statuses = await self._survey(topology)
        answers = [status for status in statuses.values() if status is not None]
        unreachable = self._unreachable(statuses)
        silent_ms = {node.node_id: node.since_ms for node in unreachable}
        domains, voters = FailureDomains.of(topology), self._active_voters(topology)
        quorums = Quorums.of(voters, statuses.keys() - silent_ms.keys())
        metadata, metadata_leader = self._metadata(), cluster_health.leader(GROUP) if topology.metadata else None
        # Learners never campaign, so a standby node remembers its leaders and their leases forever.
        is_site_down = is_primary_silent(topology, statuses)
        if is_site_down or METADATA in quorums.lost:
            metadata, metadata_leader = metadata._replace(unwritable_reason="too few of its voters answer"), None
        is_frozen = metadata.unwritable_reason is not None
        nodes = {node_id: self._health(node_id, is_frozen=is_frozen and node_id in silent_ms) for node_id in statuses}
        shards = {one.shard_id: self._shard_health(one, quorums, silent_ms) for one in topology.shards_in_service}
        leaderless = [shard_id for shard_id, health in shards.items() if health == "down"]
        unsettled = self._unsettled(topology)
        # Only a leader's fresh report tells whether its replicas move or lag.
        moving = [] if is_frozen else [name for name in unsettled if name not in leaderless]
        reports = list(filter(None, map(cluster_health.report, nodes)))
        noted = list(notes(topology, {report.node_id: report.repaired_ms for report in reports if report.repaired_ms}))
        recommendations = tuple(upgrade.recommendations(topology, reports))
        standby = tuple(standby_sites(topology, statuses))
        findings = [
            *primary_findings(topology, statuses),
            *([] if is_site_down else quorum_findings(quorums, leaderless, metadata.unwritable_reason)),
            *node_findings(nodes, silent_ms, can_replace=not (is_frozen or quorums.lost)),
            *placement_findings(topology, moving, [] if is_frozen else self._lagging(topology)),
            *spread_findings(domains, voters),
            *standby_findings(topology, standby),
            *self._reported_findings(answers),
            *upgrade.release_findings(topology),
            *[Finding("notice", advice) for advice in recommendations],
            *noted,
        ]
        down = {node_id for node_id, state in nodes.items() if state.health == "down"}.union(silent_ms)
        losses = {} if is_site_down else domains.losses(voters, down)
        return ClusterState(
            topology=topology,
            controller=self._controller(),
            metadata=metadata,
            metadata_leader=metadata_leader,
            nodes=nodes,
            shards=shards,
            unsettled=tuple(unsettled),
            health=health_report(self._me, topology, list(silent_ms), quorums, findings, losses, self._clock.unix_ms()),
            notes=tuple(map(str, noted)),
            unreachable=unreachable,
            losses=losses,
            is_checking_constraints=any(status.constraints.is_checking for status in answers),
            standby=standby,
            recommendations=recommendations,
        )

    async def _survey(self, topology: Topology) -> dict[str, NodeStatus | None]:
        """Fetch the status of all nodes, in their order. One with a lease is asked twice, since a call may get lost."""
        statuses = await self._fetch_status(topology.nodes, ())
        suspects = [
            node
            for node in topology.nodes
            if statuses[node.node_id] is None and self._cluster_health.health(node.node_id).health != "down"
        ]
        statuses |= await self._fetch_status(suspects, (), _RETRY_TIMEOUT_S)
        return {node.node_id: statuses[node.node_id] for node in topology.nodes}

    def _shard_health(self, shard: Shard, quorums: Quorums, silent: Iterable[str]) -> Health:
        if shard.shard_id in quorums.lost:
            return "down"
        known = self._cluster_health.shard_health(shard)
        return "degraded" if known == "healthy" and not shard.node_ids.isdisjoint(silent) else known

    def _unsettled(self, topology: Topology) -> list[str]:
        if topology.is_standalone:  # no replica can move, even if the first report is not in yet
            return []
        shards = [shard.shard_id for shard in topology.shards if not self._cluster_health.settled(shard)]
        return shards if self._cluster_health.metadata_settled else [*shards, METADATA]

    def _lagging(self, topology: Topology) -> list[str]:
        shards = [shard.shard_id for shard in topology.shards if self._cluster_health.lags(shard.group)]
        return [*shards, METADATA] if self._cluster_health.lags(GROUP) else shards

    def _reported_findings(self, answers: Sequence[NodeStatus]) -> Iterator[Finding]:
        """Yield what the nodes and the registry of jobs know."""
        if any(status.constraints.is_checking for status in answers):
            yield Finding(
                "failing", "constraints are being rebuilt after a recovery: writes of new unique values may fail"
            )
        for job in self._paused_blockers():
            problem = f"a paused job blocks writes in the namespace {job.namespace}"
            yield Finding("failing", problem, f"run `themis-admin jobs resume {job.id}`")
        # All nodes follow one schedule.
        yield from [status.backup_failure for status in answers if status.backup_failure][:1]
        for status in answers:
            yield from [Finding("at_risk", violation) for violation in status.constraints.violations]
            yield from status.findings

    async def nodes(self) -> list[NodeState]:
        """Return every node, in the order of their ids."""
        topology = self._cluster_health.topology
        statuses = await self._fetch_status(topology.nodes, None)
        return [self._node_state(topology, node, statuses[node.node_id]) for node in _sorted(topology.nodes)]

    async def node(self, node_id: str) -> NodeState:
        """Return a node; raises node_not_found."""
        topology = self._cluster_health.topology
        node = self.require_node(node_id)
        statuses = await self._fetch_status([node], None)
        return self._node_state(topology, node, statuses[node_id])

    async def shards(self) -> tuple[list[ShardState], tuple[Unreachable, ...]]:
        """Return every shard, in the order of their ids, and the unreachable nodes."""
        topology = self._cluster_health.topology
        statuses = await self._fetch_status(topology.nodes, None)
        shards = sorted(topology.shards_in_service, key=lambda shard: shard.shard_id)
        states = [
            self._shard_state(topology, shard.shard_id, shard.group, shard.replicas, statuses) for shard in shards
        ]
        return states, self._unreachable(statuses)

    async def shard(self, shard_id: str) -> ShardState:
        """Return a shard (`metadata`: the group of the metadata); raises shard_not_found."""
        topology = self._cluster_health.topology
        group, placements = _group(topology, shard_id)
        leader = self._cluster_health.leader(group)
        holders = {placement.node_id for placement in placements} | ({leader.node_id} if leader else set())
        if shard := topology.shard(shard_id):
            holders |= {placement.node_id for placement in shard.before}
        targets = [node for node in topology.nodes if node.node_id in holders]
        return self._shard_state(topology, shard_id, group, placements, await self._fetch_status(targets, (group,)))

    def require_node(self, node_id: str) -> Node:
        """Return a node of the topology; raises node_not_found."""
        node = self._cluster_health.topology.node(node_id)
        if node is None:
            raise transitions.node_not_found(node_id)
        return node

    # Changes

    async def drain(self, node_id: str) -> Topology:
        """Start moving all replicas off a node; the moves continue in the background."""
        return await self._changes.change(lambda topology: transitions.drain(topology, node_id))

    async def undrain(self, node_id: str) -> Topology:
        """Stop draining a node."""
        return await self._changes.change(lambda topology: transitions.undrain(topology, node_id))

    async def remove(self, node_id: str, *, force: bool) -> Topology:
        """Remove a node permanently; with `force`, even while it holds replicas.

        The topology holds only the desired placement. Until other nodes have taken over, this node may still hold a
        replica, possibly the only one, so the leaders are checked as well.
        """

        def removed(topology: Topology) -> Topology:
            return transitions.remove(topology, node_id, force=force)

        def unchanged(topology: Topology) -> Topology:
            removed(topology)
            return topology

        await self._changes.change(unchanged)  # dry run: reject an invalid removal before calling any node
        # A shard is leaderless only briefly during a transfer.
        needed, unresponsive = await poll(
            lambda: self._voting_groups(node_id, force=force),
            _POLL_S,
            stop_after(_LEADER_WAIT_S),
            until=lambda groups: bool(groups[0]) or not groups[1],
        )
        needed += unresponsive
        if needed:
            reason = (
                "is the only voter until another node has taken over; removing it would lose data"
                if force
                else "still votes there, or no leader responded; wait, or use force=true (--force) if it is lost"
            )
            raise ThemisServerError(ErrorCode.NODE_IN_USE, f"{format_groups(needed, 'group')}: {node_id} {reason}")
        topology = await self._changes.change(removed)
        self._calls.forget(node.node_id for node in topology.nodes)
        return topology

    async def set_replicas(self, replicas: int) -> Topology:
        """Set the replication factor: the number of voters per shard."""
        return await self._changes.change(lambda topology: transitions.set_replicas(topology, replicas))

    async def set_primary(self, datacenter: str) -> Topology:
        """Make a datacenter the primary, and the others standby sites; the voters move in the background."""
        cluster_health = self._cluster_health
        down = {
            node.node_id
            for node in cluster_health.topology.nodes
            if cluster_health.health(node.node_id).health == "down"
        }
        return await self._changes.change(lambda topology: sites.set_primary(topology, datacenter, down))

    async def finalize_upgrade(self) -> Topology:
        """Enable the features of the release that all nodes run, which rules out a rollback."""
        return await self._changes.change(upgrade.finalize)

    async def replace_replica(self, shard_id: str, source: str, target: str | None, *, force: bool = False) -> Shard:
        """Move a replica to `target`, or to the best node if it is None; return the updated shard.

        Repeating a completed move has no effect. A leaderless shard requires `force`: nothing can be copied, so the
        topology would merely lose track of the data. Under full replication no other node lacks a learner, so
        without a `target` one is copied anew in its place.
        """

        def replaced(topology: Topology) -> Topology:
            shard = topology.shard(shard_id)
            if shard is not None and topology.fully_replicated and source in shard.node_ids - shard.voters:
                if target is None and self._cluster_health.has_leader(shard.group):
                    return transitions.drop_replica(topology, shard, source)
                if target in shard.voters:
                    return topology
            if shard is not None and target in shard.node_ids and source not in shard.node_ids:
                return topology
            to = self._best_target(topology, shard_id, source) if target is None else target
            moved = transitions.replace_replica(topology, shard_id, source, to)
            if self._cluster_health.health(to).health == "down":
                raise ThemisServerError(
                    ErrorCode.PLACEMENT_REFUSED, f"{to} is down: the change would wait until it is back"
                )
            if shard is not None and not force and not self._cluster_health.has_leader(shard.group):
                raise ThemisServerError(
                    ErrorCode.PLACEMENT_REFUSED,
                    f"{shard_id} has no leader to copy it to {to}: restart its nodes, or, if they are "
                    "destroyed, use force=true (--force) to give up the data that only they hold",
                )
            return moved

        shard = (await self._changes.change(replaced)).shard(shard_id)
        if shard is None:
            raise _shard_not_found(shard_id)
        return shard

    async def transfer_leader(self, shard_id: str, target: str | None) -> Leader:
        """Transfer a shard's leadership to `target`, or to the most up-to-date voter; return the new leader.

        Raises:
            ThemisServerError: shard_not_found, node_not_found, transfer_refused, no_leader, node_unreachable,
                outcome_unknown.
        """
        topology = self._cluster_health.topology
        group, placements = _group(topology, shard_id)
        leader = self._cluster_health.leader(group)
        candidates = self._candidates(topology, shard_id, placements, leader, target)
        for _ in range(_HOPS_MAX):
            if leader is None:
                break
            if leader.node_id == target:
                return leader
            reply = await self._transfer(topology, leader.node_id, TransferRequest(group, candidates))
            new_leader = topology.by_raft_id(reply.leader)
            if reply.outcome == "refused":
                raise ThemisServerError(
                    ErrorCode.TRANSFER_REFUSED, f"the leader of {shard_id} was not moved: {reply.detail}"
                )
            leader = None if new_leader is None else Leader(new_leader.node_id, reply.term)
            if reply.outcome == "moved" and leader is not None:
                return leader
        raise no_leader(shard_id)

    # Helpers

    def _health(self, node_id: str, *, is_frozen: bool) -> NodeHealth:
        """Return the health of a node; `is_frozen` if it is silent while no lease can expire."""
        known = self._cluster_health.health(node_id)
        return NodeHealth("down", ("it does not answer",)) if is_frozen and known.health != "down" else known

    def _active_voters(self, topology: Topology) -> dict[str, frozenset[str]]:
        """Return the voters of the groups that requests need; a replica that is still being copied does not vote."""
        return {
            METADATA if group == GROUP else shard_name(group): self._cluster_health.interim_voters(group) or desired
            for group, desired in voters_by_group(topology).items()
        }

    async def _voting_groups(self, node_id: str, *, force: bool) -> tuple[list[str], list[str]]:
        """Return the groups in which a node votes, and those for which no leader responded.

        With `force`, only groups in which it is the sole voter, according to the leader or else the other replicas.
        """
        topology = self._cluster_health.topology
        statuses = await self._fetch_status(topology.nodes, None)
        groups = [(shard.shard_id, shard.group, shard.replicas) for shard in topology.shards]
        if topology.metadata:
            groups.append((METADATA, GROUP, topology.metadata))
        voting_in, unresponsive = [], []
        for shard_id, group, placements in groups:
            state = self._shard_state(topology, shard_id, group, placements, statuses)
            voters = {replica.node_id for replica in state.replicas if replica.role == "voter"}
            if state.settled is None:  # no leader responded
                if not force or _is_sole_voter(self.require_node(node_id), group, statuses.values()):
                    unresponsive.append(shard_id)
            elif voters == {node_id} if force else node_id in voters:
                voting_in.append(shard_id)
        return voting_in, unresponsive

    def _candidates(
        self,
        topology: Topology,
        shard_id: str,
        placements: Iterable[ReplicaPlacement],
        leader: Leader | None,
        target: str | None,
    ) -> tuple[int, ...]:
        """Return the Raft ids of the eligible new leaders of a group."""
        voters = {placement.node_id for placement in placements if placement.role == "voter"}
        if target is not None:
            node = self.require_node(target)
            if target not in voters:
                raise ThemisServerError(
                    ErrorCode.TRANSFER_REFUSED, f"{target} has no voting replica of {shard_id}, so it cannot lead it"
                )
            return (node.raft_id,)
        others = voters - ({leader.node_id} if leader else set())
        eligible = [
            node.raft_id
            for node in topology.nodes
            if node.node_id in others
            and node.state == "up"
            and self._cluster_health.health(node.node_id).health != "down"
        ]
        if not eligible:
            raise ThemisServerError(ErrorCode.TRANSFER_REFUSED, f"no other voter of {shard_id} is up")
        return tuple(eligible)

    async def _transfer(self, topology: Topology, leader: str, request: TransferRequest) -> TransferReply:
        if leader == self._me:
            return await self._status.transfer(request)
        node = topology.node(leader)
        assert node is not None, "leaders are named by the topology"
        timeout_s = TRANSFER_WAIT_S + _CALL_GRACE_S
        response = await self._calls.call(node, TRANSFER, encode_transfer_request(request), timeout_s=timeout_s)
        try:
            return decode_transfer_reply(response)
        except msgspec.MsgspecError as error:
            raise ThemisServerError(
                ErrorCode.OUTCOME_UNKNOWN, f"cannot decode the response of {leader}: {error}"
            ) from None

    async def _fetch_status(
        self, nodes: Iterable[Node], groups: tuple[int, ...] | None, timeout_s: float = STATUS_TIMEOUT_S
    ) -> dict[str, NodeStatus | None]:
        """Fetch the status of nodes and of `groups` (None for all); this node's is read locally."""
        targets = list(nodes)
        others = [node for node in targets if node.node_id != self._me]
        responses = await self._calls.read_each(
            others, STATUS, encode_status_request(groups), decode_status, timeout_s=timeout_s
        )
        if len(others) < len(targets):
            responses[self._me] = await self._status.status(groups)
        return responses

    def _unreachable(self, statuses: Mapping[str, NodeStatus | None]) -> tuple[Unreachable, ...]:
        return tuple(self._calls.unreachable(node_id) for node_id in sorted(statuses) if statuses[node_id] is None)

    def _node_state(self, topology: Topology, node: Node, status: NodeStatus | None) -> NodeState:
        roles = [
            placement.role
            for shard in topology.shards
            for placement in shard.replicas
            if placement.node_id == node.node_id
        ]
        voters, learners = roles.count("voter"), roles.count("learner")
        report = self._cluster_health.report(node.node_id)
        groups = [shard.group for shard in topology.shards]
        if status is not None:  # count data shards only: every node has a metadata replica
            voters, learners = _count_roles(
                node.raft_id, (group_status for group_status in status.groups if group_status.group != GROUP)
            )
        leaders = [self._cluster_health.leader(group) for group in groups]
        return NodeState(
            node=node,
            health=self._health(node.node_id, is_frozen=status is None and bool(self._metadata().unwritable_reason)),
            report=report,
            status=status,
            unreachable=None if status is not None else self._calls.unreachable(node.node_id),
            voters=voters,
            learners=learners,
            leaders=sum(leader is not None and leader.node_id == node.node_id for leader in leaders),
            lagging=0 if report is None else len(report.lagging),
        )

    def _shard_state(
        self,
        topology: Topology,
        shard_id: str,
        group: int,
        placements: tuple[ReplicaPlacement, ...],
        statuses: Mapping[str, NodeStatus | None],
    ) -> ShardState:
        reported = {node_id: None if status is None else status.by_group() for node_id, status in statuses.items()}
        state = assemble(topology, shard_id, group, placements, self._cluster_health.leader(group), reported)
        is_unused = state.health == "down" and group != GROUP and shard_id not in topology.owners
        return state._replace(health="degraded") if is_unused else state

    def _best_target(self, topology: Topology, shard_id: str, source: str) -> str:
        """Return the best node for a replica, preferring healthy nodes, then failure domains, then few replicas."""
        shard = topology.shard(shard_id)
        if shard is None:
            raise _shard_not_found(shard_id)
        voting = source in shard.voters
        occupied = shard.voters if voting else shard.node_ids
        domains = FailureDomains.of(topology)
        ranks = domains.ranks(occupied - {source})
        machines = set(map(machine_of, occupied - {source}))
        held = {
            node.node_id: sum(node.node_id in other.node_ids for other in topology.shards) for node in topology.nodes
        }
        ranked = sorted(
            (self._cluster_health.health(node.node_id).health != "healthy", ranks[domains.racks[node.node_id]],
             held[node.node_id], node.node_id)
            for node in topology.nodes
            if node.state == "up"
            and node.node_id not in occupied
            and machine_of(node.node_id) not in machines
            and node.kind == ("data" if voting else "read_replica")
            and self._cluster_health.health(node.node_id).health != "down"
        )  # fmt: skip
        if not ranked:
            raise ThemisServerError(
                ErrorCode.PLACEMENT_REFUSED, f"there is no other node that is up and could take a replica of {shard_id}"
            )
        return ranked[0][-1]


def _count_roles(raft_id: int, groups: Iterable[GroupStatus]) -> tuple[int, int]:
    """Return how many of a node's replicas are voters, and how many are learners."""
    held = list(groups)
    return sum(raft_id in group_status.voters for group_status in held), sum(
        raft_id in group_status.learners for group_status in held
    )


def _sorted(nodes: Iterable[Node]) -> list[Node]:
    return sorted(nodes, key=lambda node: node.node_id)


def _group(topology: Topology, shard_id: str) -> tuple[int, tuple[ReplicaPlacement, ...]]:
    if shard_id == METADATA and topology.metadata:
        return GROUP, topology.metadata
    shard = topology.shard(shard_id)
    if shard is None:
        raise _shard_not_found(shard_id)
    return shard.group, shard.replicas


def _shard_not_found(shard_id: str) -> ThemisServerError:
    return ThemisServerError(ErrorCode.SHARD_NOT_FOUND, f"there is no shard {shard_id!r}")


def _is_sole_voter(node: Node, group: int, statuses: Iterable[NodeStatus | None]) -> bool:
    """Return whether all replicas that know of any voter report this node as the group's only one."""
    reported = [status.by_group().get(group) for status in statuses if status is not None]
    voters = [set(replica.voters) for replica in reported if replica is not None and replica.voters]
    return bool(voters) and all(known == {node.raft_id} for known in voters)
