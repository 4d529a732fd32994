"""Decides when the cluster splits and evens out its shards by itself. Pure; ADRs 0065 and 0076 have the reasons.

Small data is fully replicated, until its size or its writes need more shards. Those rule out a return.

It grows to multiples of the number of shards, so that rows move only to new shards, and in large parts. It comes to
rest, because it never merges, exceeds about four shards per node only for their mean size, and keeps hashed data in
equal shares of the hash space: no plan follows a hot or large key. Uneven load is left to the placer, which moves
leaders.
"""

from __future__ import annotations

import math
from collections import Counter
from collections.abc import Mapping, Sequence
from statistics import median
from typing import Final, NamedTuple

from msgspec.structs import replace

from themis_server.ids import machine_of
from themis_server.metadata.rebalance.job import Job, Measure
from themis_server.metadata.rebalance.planner import Transfer, Usage
from themis_server.metadata.rebalance.tenants import (
    Layout,
    Measurement,
    owned_ranges,
    plan_job,
    shared_ranges,
    with_nearby_targets,
)
from themis_server.metadata.topology import shard_changes, transitions
from themis_server.metadata.topology.model import Topology, shard_id

QUIET_S: Final = 10.0
"""How long to wait for more nodes to join."""
SHARDS_PER_NODE: Final = 4
LARGE: Final = 8
"""At this multiple of `Settings.split_bytes` full replication ends, and a shard is split beyond one per node."""
HUGE: Final = 64
"""At this multiple shards are split beyond `SHARDS_PER_NODE`, so that one replica's copy does not take too long."""
PAUSE: Final = 30
"""In multiples of `Settings.split_after_s`: how long an operator's change is left alone."""
LONG_PAUSE: Final = 720
"""The same after a rebalance that failed, was canceled, or undid what the policy may do again."""
_GROWTH_MIN: Final = 1.5
"""Shards within this factor of their intended number are enough, since more would at least double them."""
_SIZE_TOLERANCE: Final = 0.2
_LOAD_TOLERANCE: Final = 0.15
_GAIN_MIN: Final = 0.1
"""By how much of the mean a plan must change an uneven shard."""
_PRIOR_KEYS_PER_S: Final = 10
"""Stands for the work that is not counted by key, such as scans and points."""
_NODE_WEIGHT: Final = 100
"""What the shards of a node with the mean load weigh."""
_WEIGHT_TOLERANCE: Final = 0.08
_LEADER_BOUND: Final = 2
"""A leader of fully replicated data with this multiple of the other nodes' CPU is busy with writes, not with reads."""


class Settings(NamedTuple):
    """The settings of these names in `[cluster]`."""

    auto_split: bool
    split_bytes: int
    split_cpu: float
    split_after_s: float


class NodeState(NamedTuple):
    """A running data node: the shards that it leads, its sustained share of a core (0: unknown), and its free space."""

    led: Sequence[int]
    cpu: float
    free_bytes: int


class Observation(NamedTuple):
    """The shards' bytes, their keys per second, those of the hottest hashed key, and the nodes."""

    sizes: Measurement
    loads: Measurement
    hottest_key: float
    nodes: Mapping[str, NodeState]


class Ages(NamedTuple):
    """The seconds since the number of nodes changed, the set of shards did, an `Overload` began, and a job ended."""

    nodes: float
    shards: float
    overload: float
    last_job: float


class Overload(NamedTuple):
    """A busy cluster whose load could be spread better: the node with the most, and the load of every shard."""

    node_id: str
    share: float
    cpu: float
    loads: Mapping[int, float]


class Decision(NamedTuple):
    """A rebalance, and the topology with the shards that it fills. It must not start while it has an `obstacle`."""

    topology: Topology
    job: Job
    obstacle: str = ""


def data_nodes(topology: Topology) -> int:
    """Return how many nodes can hold voters."""
    return sum(map(transitions.may_hold_voters, topology.nodes))


def choose_layout(settings: Settings, topology: Topology, last: Job | None, seen: Observation) -> Topology:
    """Begin or end full replication, if that is due."""
    wanted = _suits_full_replication(settings, topology, last, seen)
    if wanted == topology.fully_replicated:
        return topology
    return replace(topology, epoch=topology.epoch + 1, fully_replicated=wanted)


def _suits_full_replication(
    settings: Settings, topology: Topology, last: Job | None, seen: Observation, incoming_bytes: int = 0
) -> bool:
    """Whether there are spare nodes, nobody has spread the data on purpose, and it is small."""
    shards = len(topology.shards_in_service)
    was_split_unspread = last is not None and last.kind == "automatic" and last.nodes <= topology.replicas
    if not (
        _machines(topology) == data_nodes(topology) > topology.replicas
        and (shards == 1 or (was_split_unspread and shards == len(topology.owners) <= topology.replicas))
    ):
        return False
    size = sum([usage.amount for usage in (*seen.sizes.hashed.values(), *seen.sizes.slots.values())])
    limit = LARGE * settings.split_bytes
    if size + incoming_bytes > limit:
        return False
    has_room = all(node.free_bytes > 2 * size for node in seen.nodes.values())
    return topology.fully_replicated or (has_room and size <= limit / 2)  # so that it does not come and go


def _machines(topology: Topology) -> int:
    return len({machine_of(node.node_id) for node in topology.nodes if transitions.may_hold_voters(node)})


def find_overload(settings: Settings, topology: Topology, seen: Observation) -> Overload | None:
    """Return the overload, unless no leader is busy, or one key or tenant causes most of what the busiest has."""
    cpu = max([node.cpu for node in seen.nodes.values() if node.led], default=0.0)
    if cpu < settings.split_cpu:
        return None
    if topology.fully_replicated:
        others = [node.cpu for node in seen.nodes.values() if node.cpu and not node.led]
        if not others or cpu < _LEADER_BOUND * median(others):
            return None
    owned = owned_ranges(topology)
    layout = Layout(owned, seen.loads)
    loads = {group: layout.amount_in(group) + _PRIOR_KEYS_PER_S * ranges.share for group, ranges in owned.items()}
    by_node = {node_id: sum([loads.get(group, 0) for group in node.led]) for node_id, node in seen.nodes.items()}
    total, busiest = sum(loads.values()), max(by_node, key=by_node.__getitem__)
    attainable = max(total / len(by_node), seen.hottest_key, *[usage.amount for usage in seen.loads.slots.values()])
    if by_node[busiest] <= attainable * (1 + _LOAD_TOLERANCE):
        return None
    return Overload(busiest, by_node[busiest] / total, cpu, loads)


def weigh_shards(topology: Topology, seen: Observation, overload: Overload) -> Topology:
    """Store the loads by which the placer spreads leaders, unless the stored ones describe every node well enough."""

    def by_node(weights: Mapping[int, float]) -> list[float]:
        mean = sum(weights.values()) / len(seen.nodes)
        return [sum([weights.get(group, 0) for group in node.led]) / mean for node in seen.nodes.values()]

    stored = dict.fromkeys(overload.loads, 1) | dict(topology.shard_weights)
    pairs = zip(by_node(stored), by_node(overload.loads), strict=True)
    if all(abs(assumed - real) <= _WEIGHT_TOLERANCE * max(real, 1) for assumed, real in pairs):
        return topology
    unit = sum(overload.loads.values()) / len(seen.nodes) / _NODE_WEIGHT
    weights = tuple([(group, max(round(load / unit), 1)) for group, load in overload.loads.items()])
    return replace(topology, epoch=topology.epoch + 1, shard_weights=weights)


def decide(
    settings: Settings, topology: Topology, last: Job | None, seen: Observation, ages: Ages, incoming_bytes: int = 0
) -> Decision | None:
    """Return the rebalance that `auto_split` calls for, if any. `incoming_bytes` are about to be loaded."""
    if not seen.nodes or _is_paused(settings, topology, last, ages) or (ages.nodes < QUIET_S and not incoming_bytes):
        return None
    plans, free_bytes = _Plans(settings, topology, seen), sum([node.free_bytes for node in seen.nodes.values()])
    if _suits_full_replication(settings, topology, last, seen, incoming_bytes):
        # New learners need time to take their share of the reads.
        is_lasting = topology.fully_replicated and min(ages.overload, ages.nodes) >= settings.split_after_s
        decision = plans.for_load(last, ages) if is_lasting and not incoming_bytes else None
    elif (decision := plans.for_size(min(incoming_bytes, free_bytes))) is None and not incoming_bytes:
        decision = (
            (plans.for_processes() if _have_nodes_joined(topology, last, ages) else None)
            or plans.for_load(last, ages)
            or (plans.for_uneven_sizes() if last is None or last.by == "size" else None)  # or the two would alternate
        )
    return decision and decision._replace(obstacle=_lack_of_space(topology, decision.job, seen))


def _have_nodes_joined(topology: Topology, last: Job | None, ages: Ages) -> bool:
    """Only new nodes count: what an operator has canceled or removed since they joined stays so."""
    return ages.nodes >= QUIET_S and data_nodes(topology) > (0 if last is None else last.nodes)


def _is_paused(settings: Settings, topology: Topology, last: Job | None, ages: Ages) -> bool:
    pause_s, owners = PAUSE * settings.split_after_s, topology.owners
    if ages.shards < pause_s and any(shard.shard_id not in owners for shard in topology.shards_in_service):
        return True  # whoever added it has a use for it
    if last is None or last.is_active:
        return last is not None
    if last.state != "done" or last.kind in ("rollback", "merge", "remove"):
        return ages.last_job < LONG_PAUSE * settings.split_after_s
    return last.kind != "automatic" and ages.last_job < pause_s


class _Plans:
    """The rebalance for each cause, or None if the cause is absent."""

    def __init__(self, settings: Settings, topology: Topology, seen: Observation) -> None:
        self._settings = settings
        self._topology = topology
        self._seen = seen
        self._nodes = data_nodes(topology)
        self._owned = shared_ranges(topology)
        self._count_max = shard_changes.SHARDS_MAX - len(topology.shards) + len(self._owned)
        hashed = [seen.sizes.hashed.get(group, Usage()) for group in self._owned]
        size, items = sum([one.amount for one in hashed]), sum([one.items for one in hashed])
        spread = {group: Usage(round(size * one.share), round(items * one.share)) for group, one in self._owned.items()}
        self._by: Mapping[Measure, Measurement] = {
            "size": Measurement(spread, seen.sizes.slots),
            "load": Measurement({}, seen.loads.slots),
        }

    def for_size(self, incoming_bytes: int) -> Decision | None:
        layout, count = Layout(self._owned, self._by["size"]), len(self._owned)
        sizes = {group: layout.divisible_in(group) + incoming_bytes * one.share for group, one in self._owned.items()}
        largest = max(sizes, key=sizes.__getitem__)
        size, wanted, limit = sizes[largest], count, 0
        while (more := self._next_count(wanted)) <= self._count_max:
            if self._are_few(wanted, SHARDS_PER_NODE):
                judged, applying = size, self._settings.split_bytes * (1 if self._are_few(wanted, 1) else LARGE)
            else:
                judged, applying = sum(sizes.values()) / count, self._settings.split_bytes * HUGE
            if judged * count / wanted <= applying:
                break
            wanted, limit = more, limit or applying
        if wanted == count:
            return None
        grown = f"a bulk load would bring {shard_id(largest)} to" if incoming_bytes else f"{shard_id(largest)} has"
        return self._even_out(wanted, "size", f"{grown} {_size(size)}, above the limit of {_size(limit)}")

    def for_processes(self) -> Decision | None:
        """A machine keeps one replica of a shard, so its further processes have nothing to do without more shards."""
        machines = _machines(self._topology)
        wanted = round(self._nodes / min(self._topology.replicas, machines))
        if machines == self._nodes or wanted <= len(self._topology.shards_in_service):
            return None
        return self._even_out(wanted, "size", f"{self._nodes} processes need more shards to share the data")

    def for_load(self, last: Job | None, ages: Ages) -> Decision | None:
        overload = find_overload(self._settings, self._topology, self._seen)
        lacks_leaders = len(self._owned) < self._nodes
        if overload is None or not (lacks_leaders or ages.overload >= self._settings.split_after_s):
            return None  # moving leaders may suffice
        reason = (
            f"{overload.node_id} leads {overload.share:.0%} of the load, and a leader has used "
            f"{overload.cpu:.0%} of a core for {self._settings.split_after_s:g} s"
        )
        is_too_soon = last is not None and last.by == "load" and ages.last_job < PAUSE * self._settings.split_after_s
        if not (lacks_leaders or is_too_soon) and self._seen.loads.slots:
            layout = Layout(self._owned, self._by["load"])
            mean = sum(overload.loads.values()) / len(overload.loads)
            if _relieves(layout, self._seen.nodes[overload.node_id].led, mean):
                return self._even_out(len(self._owned), "load", reason)
        more = self._next_count(len(self._owned))
        may_grow = self._are_few(len(self._owned), SHARDS_PER_NODE) and more <= self._count_max
        return self._even_out(more, "load", reason) if may_grow else None

    def for_uneven_sizes(self) -> Decision | None:
        """Both the real sizes and the hash shares must be uneven: an operator's rebalance evens out only the former."""
        real, spread = Layout(self._owned, self._seen.sizes), Layout(self._owned, self._by["size"])
        sizes = {group: real.amount_in(group) for group in self._owned}
        mean = sum(sizes.values()) / len(sizes)
        uneven = [
            group
            for group, size in sizes.items()
            if min(abs(size - mean), abs(spread.amount_in(group) - mean)) > _SIZE_TOLERANCE * mean
        ]
        if not uneven or max(sizes.values()) <= self._settings.split_bytes:
            return None
        changes = _changes(spread, spread.balance())
        worst = max(uneven, key=lambda group: abs(changes[group]))
        if abs(changes[worst]) < _GAIN_MIN * mean:
            return None
        reason = f"{shard_id(worst)} has {_size(sizes[worst])}, and the mean is {_size(mean)}"
        return self._even_out(len(sizes), "size", reason)

    def _are_few(self, count: int, per_node: int) -> bool:
        return _GROWTH_MIN * count <= per_node * self._nodes

    def _next_count(self, count: int) -> int:
        """Return twice the shards, or the further multiple that gives each node one."""
        return count * max(2, math.ceil(self._nodes / count))

    def _even_out(self, count: int, by: Measure, reason: str) -> Decision:
        topology = shard_changes.add_many(self._topology, count - len(self._owned), self._seen.nodes)
        owned = shared_ranges(topology)
        transfers = with_nearby_targets(Layout(owned, self._by[by]).balance(_SIZE_TOLERANCE), topology)
        job = plan_job("automatic", transfers, owned, self._seen.sizes)
        return Decision(topology, replace(job, by=by, reason=reason))


def _relieves(layout: Layout, groups: Sequence[int], mean: float) -> bool:
    """Whether evening out takes enough from one of some shards."""
    changes = _changes(layout, layout.balance())
    return any(-changes[group] >= _GAIN_MIN * max(mean, layout.amount_in(group)) for group in changes.keys() & groups)


def _changes(layout: Layout, transfers: Sequence[Transfer]) -> Counter[int]:
    changes = Counter[int]()
    for transfer in transfers:
        amount = layout.amount_of(transfer)
        changes[transfer.source] -= amount
        changes[transfer.target] += amount
    return changes


def _lack_of_space(topology: Topology, job: Job, seen: Observation) -> str:
    """Moved rows exist twice until their source is compacted, which needs as much again."""
    sizes, nodes = [step.size_bytes for step in job.steps], len(seen.nodes)
    needed = 2 * max(*sizes, sum(sizes) * min(topology.replicas, nodes) // nodes, 0)
    for node_id, node in sorted(seen.nodes.items()):
        if node.free_bytes <= needed:
            return f"{node_id} has {_size(node.free_bytes)} free, and the moves need {_size(needed)}"
    return ""


def _size(size_bytes: float) -> str:
    for unit, shift in (("GiB", 30), ("MiB", 20)):
        if size_bytes >= 1 << shift:
            return f"{size_bytes / (1 << shift):,.1f} {unit}"
    return f"{size_bytes / 1024:,.0f} KiB"


class Timers:
    """Derives the `Ages` from successive states."""

    def __init__(self) -> None:
        self._since: dict[str, tuple[object, float]] = {}

    def ages(self, topology: Topology, last: Job | None, now_s: float, now_ms: int) -> Ages:
        """Return the ages at a monotonic and a Unix time."""
        shards = [shard.group for shard in topology.shards_in_service]
        is_overloaded, since_s = self._since.get("overload", (False, now_s))
        return Ages(
            self._age("nodes", data_nodes(topology), now_s),
            self._age("shards", shards, now_s),
            now_s - since_s if is_overloaded else 0.0,
            0.0 if last is None else (now_ms - last.ended_ms) / 1000,
        )

    def note_overload(self, overload: Overload | None, now_s: float) -> None:
        """Note whether there is one."""
        self._age("overload", overload is not None, now_s)

    def _age(self, name: str, value: object, now_s: float) -> float:
        if name not in self._since or self._since[name][0] != value:
            self._since[name] = value, now_s
        return now_s - self._since[name][1]
