"""Racks and datacenters as failure domains: which losses a Raft group survives, and how to rank its placements. Pure.

A group survives the loss of a domain if a majority of its voters is outside it. Machines, racks and datacenters nest,
and each term of `Crowding` is convex in the voters of a domain. A placement that no single move improves is therefore
the best one, and adding or removing one voter at a time by the same measure finds it.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Collection, Container, Iterable, Mapping
from typing import Final, NamedTuple, TypeVar

from themis_server.ids import machine_of
from themis_server.metadata.topology.model import Topology
from themis_server.metadata.topology.transitions import may_hold_voters
from themis_server.statemachine.meta import GROUP

K = TypeVar("K")

DOMAINS_MIN: Final = 3
"""Of fewer racks or datacenters, one always holds at least half of a group's voters."""


class Domain(NamedTuple):
    """A rack, or with an empty `rack` a whole datacenter. Racks of one name in two datacenters are two racks."""

    datacenter: str
    rack: str = ""


class Crowding(NamedTuple):
    """How badly a group's voters are spread; lower is better, and earlier fields matter more.

    The excess is the number of voters that must leave their domains for the group to survive the loss of any one. It is
    0 in a cluster with too few domains for that, where moving them would only unbalance the nodes.
    """

    rack_excess: int
    datacenter_excess: int
    sharing_racks: int
    sharing_datacenters: int

    @property
    def excess(self) -> tuple[int, int]:
        """The part that decides which losses the group survives."""
        return self.rack_excess, self.datacenter_excess

    @property
    def urgent(self) -> tuple[int, int, int]:
        """The part that justifies a move by itself: a second datacenter alone makes no further loss survivable."""
        return self.rack_excess, self.datacenter_excess, self.sharing_racks


class Survival(NamedTuple):
    """Whether a group survives the loss of any one rack, and of any one datacenter, which implies the former."""

    racks: bool
    datacenters: bool


class FailureDomains:
    """The racks and datacenters of a cluster's nodes.

    Args:
        racks: The rack of each node.
        eligible: The nodes that may hold voters, whether or not they are running now.
    """

    def __init__(self, racks: Mapping[str, Domain], eligible: Iterable[str]) -> None:
        self.racks = racks
        self._eligible = {machine_of(node_id): node_id for node_id in eligible}
        self._rack_machines = Counter(racks[node_id] for node_id in self._eligible.values())
        self._datacenter_machines = Counter(Domain(rack.datacenter) for rack in self._rack_machines.elements())
        self._crowding: dict[tuple[int, tuple[Domain, ...]], Crowding] = {}
        self._least_crowding: dict[int, Crowding] = {}

    @classmethod
    def of(cls, topology: Topology) -> FailureDomains:
        """Return the domains of a topology."""
        racks = {node.node_id: Domain(node.datacenter, node.rack) for node in topology.nodes}
        return cls(racks, (node.node_id for node in topology.nodes if may_hold_voters(node)))

    # Ranking placements

    def crowding(self, voters: Collection[str], size: int | None = None) -> Crowding:
        """Rank a placement of a group that has, or is on its way to, `size` voters."""
        racks = tuple(sorted([self.racks[node_id] for node_id in voters if node_id in self.racks]))
        key = (_tolerated(size or len(voters)), racks)
        if key not in self._crowding:
            self._crowding[key] = self._measure(*key)
        return self._crowding[key]

    def _measure(self, tolerated: int, racks: tuple[Domain, ...]) -> Crowding:
        def excess(voters: Iterable[int], domains: int) -> int:
            return sum(max(count - tolerated, 0) for count in voters) if domains >= DOMAINS_MIN else 0

        by_rack, by_datacenter = Counter(racks), Counter(rack.datacenter for rack in racks)
        return Crowding(
            excess(by_rack.values(), len(self._rack_machines)),
            excess(by_datacenter.values(), len(self._datacenter_machines)),
            len(racks) - len(by_rack),
            len(racks) - len(by_datacenter),
        )

    def ranks(self, voters: Collection[str], size: int | None = None) -> dict[Domain, tuple[int, ...]]:
        """Rank the racks as places for one more voter beside `voters`; lower is better.

        The order is that of `crowding`, and among equals the emptier rack and datacenter come first.
        """
        tolerated = _tolerated(size or len(voters) + 1)
        by_rack = Counter(self.racks[node_id] for node_id in voters if node_id in self.racks)
        by_datacenter = Counter(rack.datacenter for rack in by_rack.elements())
        has_datacenters = len(self._datacenter_machines) >= DOMAINS_MIN
        return {
            rack: (
                by_rack[rack] >= tolerated,
                has_datacenters and by_datacenter[rack.datacenter] >= tolerated,
                by_rack[rack],
                by_datacenter[rack.datacenter],
            )
            for rack in set(self.racks.values())
        }

    def added_crowding(self, voters: Collection[str]) -> Callable[[str], tuple[bool, ...]]:
        """Return a function that tells, for each field of `Crowding`, whether one more voter on a node raises it."""
        racks = [self.racks[node_id] for node_id in voters if node_id in self.racks]
        datacenters = [rack.datacenter for rack in racks]
        tolerated = _tolerated(len(voters) + 1)
        has_racks = len(self._rack_machines) >= DOMAINS_MIN
        has_datacenters = len(self._datacenter_machines) >= DOMAINS_MIN

        def added(node_id: str) -> tuple[bool, ...]:
            rack = self.racks[node_id]
            near, far = racks.count(rack), datacenters.count(rack.datacenter)
            return has_racks and near >= tolerated, has_datacenters and far >= tolerated, near > 0, far > 0

        return added

    def least_crowding(self, size: int) -> Crowding:
        """Return the crowding of the best placement of `size` voters on the eligible nodes."""
        if size not in self._least_crowding:
            chosen: list[str] = []
            spare = list(self._eligible.values())
            while spare and len(chosen) < size:
                chosen.append(min(spare, key=lambda node_id: self.crowding([*chosen, node_id], size)))
                spare.remove(chosen[-1])
            self._least_crowding[size] = self.crowding(chosen, size)
        return self._least_crowding[size]

    # Surviving losses

    def fatal(self, voters: Collection[str], down: Container[str] = ()) -> list[Domain]:
        """Return the domains whose loss leaves a group without a majority, given the nodes that are down already."""
        live = [self.racks[node_id] for node_id in voters if node_id in self.racks and node_id not in down]
        spare = len(live) - (len(voters) // 2 + 1)
        held = Counter([*live, *(Domain(rack.datacenter) for rack in live)])
        if spare < 0:
            return list({*held, *self._rack_machines, *self._datacenter_machines})
        return [domain for domain, count in held.items() if count > spare]

    def survival(self, voters: Collection[str], down: Container[str] = ()) -> Survival:
        """Return which kinds of loss a group survives."""
        fatal = self.fatal(voters, down)
        return Survival(not any(domain.rack for domain in fatal), not fatal)

    def best_survival(self, size: int) -> Survival:
        """Return which kinds of loss the best placement of `size` voters on the eligible nodes survives."""
        racks, datacenters = (
            sum(min(count, _tolerated(size)) for count in machines.values()) >= size
            for machines in (self._rack_machines, self._datacenter_machines)
        )
        return Survival(racks, datacenters)

    def losses(self, groups: Mapping[K, Collection[str]], down: Container[str] = ()) -> dict[Domain, list[K]]:
        """Return for each domain that has or may get voters the groups that its loss leaves without a majority.

        Args:
            groups: The voters of each group, by its name or number.
            down: The nodes that are down already.
        """
        voting = {node_id for voters in groups.values() for node_id in voters if node_id in self.racks}
        racks = {*self._rack_machines, *(self.racks[node_id] for node_id in voting)}
        domains = sorted(racks | {Domain(rack.datacenter) for rack in racks})
        lost: dict[Domain, list[K]] = {domain: [] for domain in domains}
        for name, voters in groups.items():
            has_majority = 2 * sum(node_id in voting and node_id not in down for node_id in voters) > len(voters)
            for domain in self.fatal(voters, down) if has_majority else domains:
                lost[domain].append(name)
        return lost


def voters_by_group(topology: Topology) -> dict[int, frozenset[str]]:
    """Return the desired voters of the groups that requests need: embedded metadata, and the shards that own keys."""
    metadata = frozenset(replica.node_id for replica in topology.metadata if replica.role == "voter")
    owners = topology.owners
    shards = {shard.group: shard.voters for shard in topology.shards if shard.shard_id in owners}
    return {GROUP: metadata, **shards} if metadata else shards


def _tolerated(size: int) -> int:
    """Return how many of its voters a group may lose."""
    return (size - 1) // 2
