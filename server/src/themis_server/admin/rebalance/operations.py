"""The operators' requests: add, pin, split, merge and remove shards; start and steer a rebalance."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from functools import partial
from typing import NamedTuple

from msgspec.structs import replace

from themis_server.admin.rebalance.records import RebalanceRecords
from themis_server.clock import Clock
from themis_server.gateway.routing.cluster_health import ClusterHealth
from themis_server.maintenance.shard_usage import UsageMeter
from themis_server.metadata.rebalance import dedication, policy, scheduler
from themis_server.metadata.rebalance import job as jobs
from themis_server.metadata.rebalance.dedication import require_shared
from themis_server.metadata.rebalance.job import Job, Kind, Measure
from themis_server.metadata.rebalance.planner import Transfer
from themis_server.metadata.rebalance.tenants import (
    Layout,
    Measurement,
    owned_ranges,
    plan_job,
    shared_ranges,
    with_nearby_targets,
)
from themis_server.metadata.topology import shard_changes, transitions
from themis_server.metadata.topology.model import Shard, Topology, shard_id
from themis_server.metadata.topology.shard_changes import refused, require_shard


class Options(NamedTuple):
    """The pace of a new rebalance; with `dry_run` it is planned, but not stored."""

    gradual: bool = True
    bytes_per_s: int = 0
    dry_run: bool = False


class Placed(NamedTuple):
    """Shards that were added or pinned, as of an epoch."""

    epoch: int
    shards: Sequence[Shard]
    created: bool


class RebalanceOperations:
    """Serves the requests on any node. All raise the errors of a topology change, and not_ready during an upgrade."""

    def __init__(self, records: RebalanceRecords, usage: UsageMeter, health: ClusterHealth, clock: Clock) -> None:
        self._records = records
        self._usage = usage
        self._health = health
        self._clock = clock

    # Shards

    async def add_shards(self, count: int, node_id: str | None, datacenter: str | None) -> Placed:
        """Add shards without keys; raises node_not_found, placement_refused."""
        topology = await self._change_topology(
            lambda known: shard_changes.add_many(known, count, self._running(known), node_id, datacenter)
        )
        return Placed(topology.epoch, topology.shards[-count:], created=True)

    async def place_shard(self, name: str, node_id: str | None, datacenter: str | None, *, adopt: bool) -> Placed:
        """Add a shard unless it exists, and pin or unpin it. With `adopt` the node must already hold it.

        Raises:
            ThemisServerError: shard_not_found, node_not_found, placement_refused.
        """
        created, pinned = False, bool(node_id or datacenter)

        def placed(topology: Topology) -> Topology:
            nonlocal created
            shard = require_shard(topology, name) if adopt else topology.shard(name)
            running = self._running(topology)
            if shard is None or shard.retired:
                created = True
                node = shard_changes.choose_node(topology, running, node_id, datacenter)
                return shard_changes.add(topology, shard_changes.group_of(name), node, pinned=pinned)
            created = False
            if not pinned:
                return topology if adopt else shard_changes.pin(topology, shard.group, "")
            within = {node.node_id for node in topology.nodes if node.datacenter == datacenter} & running
            # Within a datacenter, prefer the node that needs no change, then one that needs no copy.
            preferred = None if node_id else within & {shard.pinned} or within & shard.voters
            node = shard_changes.choose_node(topology, preferred or running, node_id, datacenter)
            if adopt and node not in shard.voters:
                holders = ", ".join(sorted(shard.voters))
                raise refused(f"{node} does not hold {name}, which is on {holders}; add-shard places it there")
            return shard_changes.pin(topology, shard.group, node)

        topology = await self._change_topology(placed)
        return Placed(topology.epoch, [require_shard(topology, name)], created)

    # Starting a rebalance. These raise rebalance_conflict while another is active, and placement_refused.

    async def rebalance(self, by: Measure, options: Options) -> Job:
        """Even out the shards."""
        measured = await self._measurable()
        sizes = await self._usage.sizes()
        usage = sizes if by == "size" else await self._usage.loads(measured)
        return await self._start(lambda topology, _: (topology, _balancing(topology, by, usage, sizes)), options)

    async def start_decided(self, decide: Callable[[Topology, Job | None], policy.Decision | None]) -> Job:
        """Start what the policy decides, given the latest topology and the last rebalance."""

        def plan(topology: Topology, last: Job | None) -> tuple[Topology, Job]:
            if (decision := decide(topology, last)) is None:
                raise jobs.conflict("the cluster has changed since the automatic rebalance was planned")
            return decision.topology, decision.job

        return await self._start(plan, Options())

    async def split(self, name: str, options: Options) -> Job:
        """Move half of a shard to a new one; raises shard_not_found."""
        await self._measurable(name)
        sizes = await self._usage.sizes()

        def plan(topology: Topology, _: Job | None) -> tuple[Topology, Job]:
            owned, source = shared_ranges(topology), require_shared(topology, name)
            transfers = Layout(owned, sizes).split(source, shard_changes.next_group(topology))
            if not transfers:
                raise refused(f"{name} has no hash ranges to split; a rebalance gives it some")
            return shard_changes.add_many(topology, 1, self._running(topology)), plan_job(
                "split", transfers, owned, sizes
            )

        return await self._start(plan, options)

    async def remove(self, name: str, into: str | None, options: Options) -> Job:
        """Give the ranges of a shard to the shard `into`, or to the lightest ones, and retire it.

        Raises:
            ThemisServerError: shard_not_found.
        """
        if name == into:
            raise refused(f"{name} cannot be merged into itself; name another target")
        kind: Kind = "remove" if into is None else "merge"
        known = await self._records.topology()
        for each in (name, into or name):
            require_shard(known, each)
        if name not in known.owners:
            return await self._remove_empty(name, kind, options)
        await self._measurable()
        sizes = await self._usage.sizes()

        def plan(topology: Topology, _: Job | None) -> tuple[Topology, Job]:
            owned, source = shared_ranges(topology), require_shared(topology, name)
            if not owned[source]:
                raise jobs.conflict(f"a rebalance has just emptied {name}; try again")
            if len(owned) == 1:
                but = " that is not dedicated" if len(topology.shards_in_service) > 1 else ""
                raise refused(f"{name} is the only shard{but}; add another first")
            if into is None:
                transfers = Layout(owned, sizes).evacuate(source)
            else:
                transfers = [Transfer(source, require_shared(topology, into), owned[source])]
            return topology, replace(plan_job(kind, transfers, owned, sizes), removes=source)

        return await self._start(plan, options)

    async def _remove_empty(self, name: str, kind: Kind, options: Options) -> Job:
        """Remove a shard without keys. That needs no move, so it may happen beside a rebalance of other shards."""

        def retired(topology: Topology, job: Job | None) -> tuple[Topology, Job | None]:
            group = require_shard(topology, name).group
            if job is not None and any(group in (step.source, step.target) for step in job.steps):
                jobs.require_ended(job)
            without = shard_changes.retire(topology, group)
            return topology if options.dry_run else without, job

        await self._records.change(retired)
        return Job(kind, (), state="done")

    async def move_tenant(self, slot: int, shard: str | None, options: Options, *, dedicated: bool) -> Job:
        """Move a slot as `dedication.move_tenant` plans it."""
        await self._measurable()
        sizes = await self._usage.sizes(slot)

        def plan(topology: Topology, _: Job | None) -> tuple[Topology, Job]:
            owned, running = owned_ranges(topology), self._running(topology)
            topology, transfers = dedication.move_tenant(topology, owned, slot, shard, running, dedicated=dedicated)
            return topology, plan_job("move", transfers, owned, sizes)

        return await self._start(plan, options)

    async def roll_back(self, options: Options) -> Job:
        """Reverse the finished moves of the last rebalance."""

        def plan(topology: Topology, last: Job | None) -> tuple[Topology, Job]:
            steps = jobs.inverse(last)
            returning = [partial(shard_changes.reinstate, group=step.target) for step in steps]
            topology = transitions.together(topology, returning)
            for step in steps:
                require_shared(topology, shard_id(step.target))
            return topology, Job("rollback", steps)

        return await self._start(plan, options)

    # Steering

    async def steer(self, change: Callable[[Job | None], Job]) -> Job:
        """Apply a change of `metadata.rebalance.job` to the rebalance, and to its moves in the same transaction."""
        _, job = await self._records.change(lambda topology, job: self.advance(topology, change(job)))
        assert job is not None
        return job

    def advance(self, topology: Topology, job: Job) -> tuple[Topology, Job]:
        """Return the next step of a rebalance, given what this node knows of the shards' health."""
        return scheduler.advance(topology, job, self._health.is_ready, self._clock.unix_ms())

    # Helpers

    async def _measurable(self, *names: str) -> Topology:
        """Return the latest topology; raises what would refuse the request anyway, before any shard is asked."""
        topology = await self._records.topology()
        for name in names:
            require_shard(topology, name)
        jobs.require_ended(await self._records.read())
        return topology

    async def _start(self, plan: Callable[[Topology, Job | None], tuple[Topology, Job]], options: Options) -> Job:
        planned: list[Job] = []
        slots = await self._usage.slots()

        def started(topology: Topology, last: Job | None) -> tuple[Topology, Job | None]:
            released = dedication.release_vacant(topology, owned_ranges(topology), slots)
            changed, job = plan(replace(released, epoch=topology.epoch), last)  # both changes share one epoch
            changed = replace(changed, epoch=max(changed.epoch, released.epoch))
            job = replace(job, gradual=options.gradual, bytes_per_s=options.bytes_per_s)
            stored = jobs.start(last, job, self._clock.unix_ms(), policy.data_nodes(topology))
            planned.append(job if options.dry_run else stored)
            return (topology, last) if options.dry_run else (changed, stored)

        await self._records.change(started)
        return planned[-1]

    async def _change_topology(self, transition: Callable[[Topology], Topology]) -> Topology:
        return (await self._records.change(lambda topology, job: (transition(topology), job)))[0]

    def _running(self, topology: Topology) -> set[str]:
        return {node.node_id for node in topology.nodes if self._health.health(node.node_id).health != "down"}


def _balancing(topology: Topology, by: Measure, usage: Measurement, sizes: Measurement) -> Job:
    owned = shared_ranges(topology)
    transfers = with_nearby_targets(Layout(owned, usage).balance(), topology)
    return replace(plan_job("rebalance", transfers, owned, sizes), by=by)
