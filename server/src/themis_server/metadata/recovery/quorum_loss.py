"""Plans offline recovery after a Raft group has permanently lost its quorum. Pure.

    survivors, all stopped --> one Survey each --+
    names of the lost nodes ---------------------+--> make_plan --> Plan --> applied on each survivor before restart

A group with a quorum among the survivors is left unchanged. Otherwise the most advanced surviving log becomes the only
one, in full; it lacks an acknowledged write only if that replica was not among those that acknowledged it. The other
copies are discarded and rebuilt from it. The metadata group is treated the same way. If it is lost, the plan itself
removes the lost nodes from the topology, as `transitions.remove` would; if it has a quorum (or is in etcd), they must
be removed beforehand in the normal way.
"""

from __future__ import annotations

import hashlib
from collections import Counter
from collections.abc import Collection, Iterable, Sequence
from typing import Final, Literal, TypeAlias, TypeVar

import msgspec
from msgspec.structs import replace

from themis_server.metadata.recovery import interrupted_moves
from themis_server.metadata.topology import sites
from themis_server.metadata.topology.model import ReplicaPlacement, Shard, Topology
from themis_server.statemachine.meta import GROUP

FORMAT: Final = 1
EPOCHS_SKIPPED: Final = 1000
"""The lost majority may have made topology changes that no survivor has seen."""
TERMS_SKIPPED: Final = 1000
"""Likewise for elections: messages from any earlier term are rejected."""
METADATA: Final = "metadata"

Action: TypeAlias = Literal["kept", "rebuilt", "empty"]


class RecoveryRefused(Exception):
    """Recovery is unsafe or impossible, and nothing was changed. The message gives the reason and the remedy."""


class Configuration(msgspec.Struct, frozen=True):
    """An active or pending Raft configuration, by raft id; joint while `outgoing` is not empty."""

    voters: tuple[int, ...]
    outgoing: tuple[int, ...] = ()
    learners: tuple[int, ...] = ()

    @property
    def members(self) -> frozenset[int]:
        """All voters and learners."""
        return frozenset((*self.voters, *self.outgoing, *self.learners))

    def has_majority(self, among: Collection[int]) -> bool:
        """Return whether these nodes form a quorum."""
        halves = [half for half in (self.voters, self.outgoing) if half]
        return all(2 * sum(voter in among for voter in half) > len(half) for half in halves)


class ReplicaState(msgspec.Struct, frozen=True, omit_defaults=True):
    """The state of one replica on a surviving node.

    Args:
        group: The group number.
        term: The term of its hard state.
        commit: Its commit index.
        applied: Its applied index.
        last_index: The index of its last log entry.
        last_term: The term of that entry.
        last_version: The greatest version at the end of its log.
        configurations: The membership as of `applied`, and after each later membership change in the log.
        unusable: How many entries follow `last_index`, but do not count because the first lacks its sorted run.
        ranges_epoch: Of a shard: the epoch at which its hash ranges last changed; 0 in a survey of release 0.7.
        revision: Of the metadata: its revision at the end of its log.
    """

    group: int
    term: int
    commit: int
    applied: int
    last_index: int
    last_term: int
    last_version: int
    configurations: tuple[Configuration, ...]
    unusable: int = 0
    ranges_epoch: int = 0
    revision: int = 0


class Survey(msgspec.Struct, frozen=True, kw_only=True):
    """The contents of a stopped node's data directory. `topology` is its newest, including unapplied log entries."""

    format: int = FORMAT
    cluster: str
    node_id: str
    raft_id: int
    instance: str
    topology: Topology
    groups: tuple[ReplicaState, ...]

    @property
    def fingerprint(self) -> str:
        """A digest of the survey, as 32 hex digits."""
        return _digest(self)


class GroupPlan(msgspec.Struct, frozen=True, kw_only=True):
    """The recovery plan for one group.

    Args:
        group: The group number.
        name: The shard id, or `metadata`.
        action: kept (unchanged), rebuilt (from one copy) or empty (restarted without data).
        node: The node whose copy is used; empty if the group is kept.
        voters: The previous voters.
        gone: The previous voters whose nodes or replicas are lost.
        discarded: Survivors whose copies are removed and replicated again.
        term: The term in which the group resumes.
        last_index: The last index of the log that is used.
        last_term: The term of that entry.
        last_version: The greatest version at that entry.
        undecided: How many trailing log entries are not known to be committed. They are kept.
        missing: A description of what may be lost, for the operator.
    """

    group: int
    name: str
    action: Action
    node: str = ""
    voters: tuple[str, ...] = ()
    gone: tuple[str, ...] = ()
    discarded: tuple[str, ...] = ()
    term: int = 0
    last_index: int = 0
    last_term: int = 0
    last_version: int = 0
    undecided: int = 0
    missing: str = ""


class Survivor(msgspec.Struct, frozen=True):
    """A surviving node, with the fingerprint of its survey."""

    node_id: str
    instance: str
    surveyed: str


class Plan(msgspec.Struct, frozen=True, kw_only=True):
    """The recovery plan; it must be applied on all survivors, and only in the state in which they were surveyed.

    `topology` is the one to resume with, or None if the metadata is not lost. `plan_id` is a digest of the rest.
    """

    format: int = FORMAT
    plan_id: str = ""
    cluster: str
    lost: tuple[str, ...]
    survivors: tuple[Survivor, ...]
    groups: tuple[GroupPlan, ...]
    topology: Topology | None
    promoted_revision: int = 0
    """If a standby site takes over: the last revision of the metadata that it has."""

    def check(self) -> None:
        """Raise `RecoveryRefused` if the plan does not match its digest."""
        if self != sealed(self):
            raise RecoveryRefused("the plan is damaged or was edited; create it again")

    def survivor(self, node_id: str) -> Survivor | None:
        """Return a survivor by its name."""
        return next((survivor for survivor in self.survivors if survivor.node_id == node_id), None)


_Document = TypeVar("_Document", Survey, Plan)


def encode(document: Survey | Plan) -> bytes:
    """Encode a survey or a plan as JSON, for a file."""
    return msgspec.json.format(msgspec.json.encode(document), indent=1) + b"\n"


def decode(data: bytes, kind: type[_Document], source: str) -> _Document:
    """Decode a survey or a plan; raises `RecoveryRefused`, naming the file as `source`, if it is invalid."""
    name = kind.__name__.lower()
    try:
        document = msgspec.json.decode(data, type=kind)
    except msgspec.MsgspecError as error:
        raise RecoveryRefused(f"{source} is not a valid {name}: {error}") from error
    if document.format != FORMAT:
        raise RecoveryRefused(
            f"{source} is a {name} of format {document.format}; this release supports format {FORMAT}"
        )
    return document


def make_plan(
    surveys: Sequence[Survey], lost: Collection[str], accept_empty: Collection[str] = (), *, primary: str = ""
) -> Plan:
    """Plan the recovery of every group.

    Args:
        surveys: One for each survivor.
        lost: The nodes whose data directories are permanently lost.
        accept_empty: The shards that may restart without data because no survivor has a copy.
        primary: The standby site that takes over if the primary is lost; by default, that with the most survivors.

    Raises:
        RecoveryRefused: the surveys contradict each other or `lost`, a group has no copy, or no recovery is needed.
    """
    _check_surveys(surveys)
    embedded = any(survey.topology.metadata for survey in surveys)
    metadata = _SurvivingReplicas(GROUP, surveys) if embedded else None
    if metadata is not None and metadata.best is None:
        raise RecoveryRefused(
            "none of the survivors has a copy of the metadata (topology and catalog); nothing can be recovered"
        )
    metadata_lost = metadata is not None and not metadata.has_majority
    if metadata is not None and metadata.best is not None:
        base = metadata.best[0].topology
    else:
        base = max((survey.topology for survey in surveys), key=lambda topology: topology.epoch)
    lost = _without_successors(base, surveys, lost, metadata_lost=metadata_lost)
    _check_members(base, surveys, lost, metadata_lost=metadata_lost)
    if is_promotion := metadata_lost and sites.is_primary_lost(base, lost):
        base = sites.with_primary(base, primary or _largest_standby_site(base, lost))

    planner = _Planner(base, surveys)
    if metadata is not None:
        planner.plan_group(METADATA, metadata, accept_empty=False)
    for shard in base.shards:
        planner.plan_group(
            shard.shard_id, _SurvivingReplicas(shard.group, surveys), accept_empty=shard.shard_id in accept_empty
        )
    planner.check(accept_empty)
    topology = _recovered_topology(base, surveys, lost, planner.groups) if metadata_lost else None
    if topology is not None and is_promotion:
        epochs = {group: copy.ranges_epoch for group, copy in planner.used.items() if copy.ranges_epoch}
        topology = interrupted_moves.decide(topology, epochs)
    plan = Plan(
        cluster=base.cluster,
        lost=tuple(sorted(lost)),
        survivors=tuple(
            Survivor(survey.node_id, survey.instance, survey.fingerprint)
            for survey in sorted(surveys, key=lambda survey: survey.node_id)
        ),
        groups=tuple(planner.groups),
        topology=topology,
        promoted_revision=planner.used[GROUP].revision if is_promotion else 0,
    )
    return sealed(plan)


def sealed(plan: Plan) -> Plan:
    """Return the plan with `plan_id` set to the digest of its contents."""
    return replace(plan, plan_id=_digest(replace(plan, plan_id="")))


class _SurvivingReplicas:
    """The surviving replicas of one group."""

    def __init__(self, group: int, surveys: Sequence[Survey]) -> None:
        self.group = group
        self.copies = [(survey, copy) for survey in surveys for copy in survey.groups if copy.group == group]
        # A replica that was removed from its group but not yet destroyed lacks the later entries.
        eligible = [(survey, copy) for survey, copy in self.copies if survey.raft_id in copy.configurations[-1].members]
        self.furthest = max(((copy.last_term, copy.last_index) for _, copy in eligible), default=(0, 0))
        self.most_advanced = [(s, copy) for s, copy in eligible if (copy.last_term, copy.last_index) == self.furthest]
        self._eligible = {survey.raft_id for survey, _ in eligible}

    @property
    def best(self) -> tuple[Survey, ReplicaState] | None:
        """One of the most advanced copies."""
        return self.most_advanced[0] if self.most_advanced else None

    @property
    def has_majority(self) -> bool:
        """Whether the survivors form a quorum in every active or pending configuration."""
        return self.best is not None and all(
            known.has_majority(self._eligible) for known in self.best[1].configurations
        )

    @property
    def committed(self) -> int:
        """The highest commit index of any survivor."""
        return max((copy.commit for _, copy in self.copies), default=0)

    def has_copy(self, raft_id: int) -> bool:
        """Return whether a node has a usable copy."""
        return raft_id in self._eligible


class _Planner:
    """Builds the plans of the groups."""

    def __init__(self, base: Topology, surveys: Sequence[Survey]) -> None:
        self.groups: list[GroupPlan] = []
        self.used: dict[int, ReplicaState] = {}
        """The copy that each rebuilt group continues from."""
        self._base = base
        self._surveys = surveys
        self._names = {node.raft_id: node.node_id for survey in surveys for node in survey.topology.nodes}
        self._chosen: Counter[str] = Counter()
        self._unrecoverable: list[str] = []

    def plan_group(self, name: str, replicas: _SurvivingReplicas, *, accept_empty: bool) -> None:
        """Plan one group."""
        shard = self._base.shard(name)
        desired = self._base.metadata if shard is None else shard.replicas
        desired_voters = frozenset(replica.node_id for replica in desired if replica.role == "voter")
        if replicas.best is None:
            if not accept_empty:
                self._unrecoverable.append(name)
                return
            self._begin_empty(name, replicas, desired_voters)
            return
        last = replicas.best[1].configurations[-1]
        voters = sorted({*last.voters, *last.outgoing})
        gone = [self._name(voter) for voter in voters if not replicas.has_copy(voter)]
        known = GroupPlan(
            group=replicas.group,
            name=name,
            action="kept",
            voters=tuple(self._name(voter) for voter in voters),
            gone=tuple(gone),
        )
        if replicas.has_majority:
            self.groups.append(known)
            return
        survey, copy = min(
            replicas.most_advanced,
            key=lambda eligible: (
                eligible[0].node_id not in desired_voters,
                self._chosen[eligible[0].node_id],
                eligible[0].node_id,
            ),
        )
        self._chosen[survey.node_id] += 1
        self.used[replicas.group] = copy
        missing = f"writes that {' and '.join(gone)} acknowledged without {survey.node_id}"
        if survey.node_id not in {replica.node_id for replica in desired}:
            missing += ", whose copy may be stale because it was being removed"
        if copy.unusable:
            missing += f", and the last {copy.unusable:,} log entries of {survey.node_id}"
            missing += ", which lacks the file of a bulk load"
        self.groups.append(
            replace(
                known,
                action="rebuilt",
                node=survey.node_id,
                discarded=tuple(sorted(other.node_id for other, _ in replicas.copies if other is not survey)),
                term=max(other.term for _, other in replicas.copies) + TERMS_SKIPPED,
                last_index=copy.last_index,
                last_term=copy.last_term,
                last_version=copy.last_version,
                undecided=max(0, copy.last_index - replicas.committed),
                missing=missing,
            )
        )

    def _begin_empty(self, name: str, replicas: _SurvivingReplicas, desired_voters: frozenset[str]) -> None:
        eligible = [
            node.node_id
            for node in self._base.nodes
            if node.kind == "data" and any(survey.node_id == node.node_id for survey in self._surveys)
        ]
        if not eligible:
            raise RecoveryRefused(f"{name} cannot restart empty: no survivor may hold voters")
        node_id = min(eligible, key=lambda eligible: (eligible not in desired_voters, self._chosen[eligible], eligible))
        self._chosen[node_id] += 1
        self.groups.append(
            GroupPlan(
                group=replicas.group,
                name=name,
                action="empty",
                node=node_id,
                voters=tuple(sorted(desired_voters)),
                gone=tuple(sorted(desired_voters)),
                discarded=tuple(sorted(survey.node_id for survey, _ in replicas.copies)),
                term=max((copy.term for _, copy in replicas.copies), default=1) + TERMS_SKIPPED,
                missing="everything",
            )
        )

    def check(self, accept_empty: Collection[str]) -> None:
        """Raise `RecoveryRefused` if the group plans do not form a valid plan."""
        if self._unrecoverable:
            names = ",".join(self._unrecoverable)
            raise RecoveryRefused(
                f"no survivor has a copy of {', '.join(self._unrecoverable)}: look for another disk, or, to continue "
                f"without that data, pass --accept-empty-shards {names}"
            )
        unneeded = set(accept_empty) - {plan.name for plan in self.groups if plan.action == "empty"}
        if unneeded:
            raise RecoveryRefused(
                f"cannot restart {', '.join(sorted(unneeded))} empty: a copy survives, or there is no such shard"
            )
        if all(plan.action == "kept" for plan in self.groups):
            raise RecoveryRefused(
                "every group has a majority among the survivors: there is nothing to recover. Start them, and remove "
                "each lost node with `themis-admin remove-node --force`"
            )

    def _name(self, raft_id: int) -> str:
        return self._names.get(raft_id, f"a removed node ({raft_id:016x})")


def _check_surveys(surveys: Sequence[Survey]) -> None:
    if not surveys:
        raise RecoveryRefused("a plan needs a survey of each survivor")
    clusters = sorted({survey.cluster for survey in surveys} | {survey.topology.cluster for survey in surveys})
    if len({(survey.cluster, survey.topology.cluster) for survey in surveys}) > 1:
        raise RecoveryRefused(f"the surveys are of different clusters: {', '.join(clusters)}")
    for node_id, times in Counter(survey.node_id for survey in surveys).items():
        if times > 1:
            raise RecoveryRefused(f"there are {times} surveys of {node_id}")


def _without_successors(
    base: Topology, surveys: Sequence[Survey], lost: Collection[str], *, metadata_lost: bool
) -> set[str]:
    """Return `lost` without the nodes that were removed, and have rejoined under their names on empty directories."""
    surveyed = sorted(survey.node_id for survey in surveys if survey.node_id in lost)
    if surveyed and (metadata_lost or len(surveyed) > len(base.removed)):
        raise RecoveryRefused(f"{surveyed[0]} is listed as lost, but there is a survey of it")
    return set(lost) - set(surveyed)


def _check_members(base: Topology, surveys: Sequence[Survey], lost: Collection[str], *, metadata_lost: bool) -> None:
    surveyed = {survey.node_id for survey in surveys}
    for survey in surveys:
        known = base.node(survey.node_id)
        if known is None or known.instance not in ("", survey.instance) or survey.instance in base.removed:
            raise RecoveryRefused(
                f"{survey.node_id}, with this data directory, is not a member of the cluster as of epoch {base.epoch}: "
                "omit its survey, and let it rejoin with an empty directory afterwards"
            )
    unknown = sorted(set(lost) - {node.node_id for node in base.nodes})
    if metadata_lost:
        if unknown:
            raise RecoveryRefused(f"the cluster has no node {', '.join(unknown)}")
    else:
        still = sorted(set(lost) - set(unknown))
        if still:
            raise RecoveryRefused(
                f"the metadata is not lost, and still lists {', '.join(still)}: start the survivors, remove the lost "
                "nodes with `themis-admin remove-node --force`, stop the survivors, and survey them again. If they "
                "were removed, and have rejoined on empty directories, stop and survey them too"
            )
        behind = sorted(
            survey.node_id
            for survey in surveys
            if any(node.instance in base.removed or base.node(node.node_id) is None for node in survey.topology.nodes)
        )
        if behind:
            raise RecoveryRefused(
                f"{', '.join(behind)} has not seen yet that the lost nodes were removed: start it until it has epoch "
                f"{base.epoch}, stop it, and survey it again"
            )
    forgotten = sorted(node.node_id for node in base.nodes if node.node_id not in surveyed and node.node_id not in lost)
    if forgotten:
        raise RecoveryRefused(
            f"{', '.join(forgotten)} is neither surveyed nor listed as lost: an omitted node would keep running "
            "with data that the plan discards"
        )


def _largest_standby_site(base: Topology, lost: Collection[str]) -> str:
    survivors = Counter(node.datacenter for node in base.nodes if node.is_standby and node.node_id not in lost)
    return max(sorted(survivors), key=survivors.__getitem__, default=base.primary)


def _recovered_topology(
    base: Topology, surveys: Sequence[Survey], lost: Collection[str], groups: Iterable[GroupPlan]
) -> Topology:
    """Return the topology to resume with: without the lost nodes, each recovered group on its source node."""
    epoch = max(survey.topology.epoch for survey in surveys) + EPOCHS_SKIPPED
    by_number = {plan.group: plan for plan in groups}
    survivors = [node for node in base.nodes if node.node_id not in lost]

    data_nodes = {node.node_id for node in survivors if node.kind == "data"}

    def shard(known: Shard) -> Shard:
        # A promoted standby node can become a voter only of a shard that it has no learner of.
        replicas = [
            replica for replica in known.replicas if replica.role == "voter" or replica.node_id not in data_nodes
        ]
        placements = _recovered_replicas(replicas, lost, by_number[known.group])
        return (
            known
            if placements == known.replicas
            else replace(known, replicas=placements, since=epoch, before=(), replacing="", founder="")
        )

    metadata = by_number[GROUP].node
    return replace(
        base,
        epoch=epoch,
        nodes=tuple(survivors),
        shards=tuple(shard(known) for known in base.shards),
        removed=(*base.removed, *(node.instance for node in base.nodes if node.node_id in lost and node.instance)),
        metadata=tuple(
            ReplicaPlacement(node.node_id, "voter" if node.node_id == metadata else "learner") for node in survivors
        ),
        metadata_since=epoch,
    )


def _recovered_replicas(
    replicas: Iterable[ReplicaPlacement], lost: Collection[str], plan: GroupPlan
) -> tuple[ReplicaPlacement, ...]:
    left = [replica for replica in replicas if replica.node_id not in lost]
    if plan.action != "kept":
        left = [ReplicaPlacement(plan.node, "voter"), *(replica for replica in left if replica.node_id != plan.node)]
    elif not any(replica.role == "voter" for replica in left):
        staying = [name for name in plan.voters if name not in plan.gone]
        left = [ReplicaPlacement(name, "voter") for name in staying]
    return tuple(left)


def _digest(document: Survey | Plan) -> str:
    return hashlib.blake2b(msgspec.json.encode(document), digest_size=16).hexdigest()
