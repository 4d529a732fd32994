"""A growing cluster, simulated by the minute with the real policy, scheduler and placer.

python -m server.tests.unit.metadata.growth     prints shards over time
"""

from __future__ import annotations

import random
from collections import Counter
from collections.abc import Iterable

from msgspec.structs import replace

from server.tests.unit.metadata.world import World, node
from themis_server.config import Cluster
from themis_server.metadata.rebalance import job as jobs
from themis_server.metadata.rebalance import policy, scheduler
from themis_server.metadata.rebalance.planner import Usage
from themis_server.metadata.rebalance.policy import NodeState, Observation, Settings, Timers
from themis_server.metadata.rebalance.tenants import Measurement, owned_ranges
from themis_server.metadata.topology import moves, shard_changes
from themis_server.metadata.topology.model import Node, Shard
from themis_server.storage.placement import PlacementKey, slot_key

GIB = 1 << 30
SETTINGS = Settings(True, Cluster().split_bytes, Cluster().split_cpu, Cluster().split_after_s)
KEYS_PER_CORE = 5000
MOVED_PER_MINUTE = 8_000_000 * 60
_NOISE = 0.03
_IDLE_CPU = 0.02
_APPLY_COST = 0.3
"""What a write costs another replica, relative to its leader."""


def zipf(keys: int, exponent: float, hot: int = 30) -> list[float]:
    """Return the shares of the most popular keys; the others count as evenly spread."""
    total = sum([rank**-exponent for rank in range(1, 1001)]) + (keys ** (1 - exponent) - 1000 ** (1 - exponent)) / (
        1 - exponent
    )
    return [rank**-exponent / total for rank in range(1, hot + 1)]


class Growth(World):
    """Tests set the data and the load, and let minutes pass."""

    def __init__(self, nodes: int | Iterable[Node], shards: int = 1, seed: int = 0) -> None:
        super().__init__(map(node, range(1, nodes + 1)) if isinstance(nodes, int) else nodes, shards)
        self.size_bytes = self.keys_per_s = 0.0
        """Of hashed data."""
        self.write_share = 1.0
        self.layouts = [False]
        """The successive values of `Topology.fully_replicated`."""
        self.hot_shares: list[float] = []
        self.large_key_bytes = 0
        self.tenants: dict[int, tuple[float, float]] = {}
        """Bytes and keys per second, by slot."""
        self.free_bytes = 1000 * GIB
        self.job: jobs.Job | None = None
        self.started: list[jobs.Job] = []
        self.obstacle = ""
        self._chance = random.Random(seed)
        self._keys = [PlacementKey(self._chance.randbytes(16)) for _ in range(100)]
        self._timers = Timers()
        self._copied = Counter[int]()
        self._busy_minutes = 0
        self._owned = self.topology.tokens, owned_ranges(self.topology)
        self.settle()

    @property
    def shards(self) -> int:
        return len(self.topology.shards_in_service)

    def minutes(self, count: int) -> None:
        for _ in range(count):
            for shard in self.topology.shards:
                self.real.setdefault(shard.group, shard.replicas)
                self.leaders.setdefault(shard.group, shard.replicas[0].node_id)
            self.second()
            self.now_s += 59
            self._move()
            self.consider()
            if self.topology.fully_replicated != self.layouts[-1]:
                self.layouts.append(self.topology.fully_replicated)

    def rest(self, minutes_max: int = 1000) -> None:
        """Let time pass until nothing has moved for ten minutes."""
        for _ in range(minutes_max // 10):
            before = self.topology.epoch, self.transferred
            self.minutes(10)
            if before == (self.topology.epoch, self.transferred) and not (self.job and self.job.is_active):
                return
        raise AssertionError(f"it does not come to rest: {[job.reason for job in self.started]}")

    def begin(self, job: jobs.Job) -> None:
        self.job = jobs.start(self.job, job, self.now_s * 1000, policy.data_nodes(self.topology))

    def add_shards(self, count: int) -> None:
        self.topology = shard_changes.add_many(self.topology, count, self.alive)

    def consider(self, incoming_bytes: int = 0) -> None:
        """Do what `AutomaticRebalancer` does."""
        self._timers.ages(self.topology, self.job, self.now_s, self.now_s * 1000)
        if (self.job and self.job.is_active) or not all(map(self._is_ready, self.topology.shards)):
            self._busy_minutes = 0
            self._timers.note_overload(None, self.now_s)
            return
        seen = self._observe()
        if (changed := policy.choose_layout(SETTINGS, self.topology, self.job, seen)) is not self.topology:
            self.topology = changed
            self._timers.note_overload(None, self.now_s)
            return
        overload = policy.find_overload(SETTINGS, self.topology, seen)
        self._timers.note_overload(overload, self.now_s)
        ages = self._timers.ages(self.topology, self.job, self.now_s, self.now_s * 1000)
        decision = policy.decide(SETTINGS, self.topology, self.job, seen, ages, incoming_bytes)
        self.obstacle = "" if decision is None else decision.obstacle
        if decision is not None and not decision.obstacle:
            self.topology = decision.topology
            self.begin(decision.job)
            self.started.append(decision.job)
        elif overload is not None:
            self.topology = policy.weigh_shards(self.topology, seen, overload)

    def _is_ready(self, shard: Shard) -> bool:
        return set(self.real.get(shard.group, ())) == set(shard.replicas)

    def _move(self) -> None:
        if self.job is None:
            return
        for step in self.job.steps:
            if step.state == "running":
                self._copied[step.move] += MOVED_PER_MINUTE
                if self._copied[step.move] >= step.size_bytes:
                    self.topology = moves.commit(self.topology, step.move, 1)
                self.topology = moves.end(self.topology, step.move)
        while True:
            before = self.topology, self.job
            self.topology, self.job = scheduler.advance(*before, self._is_ready, self.now_s * 1000)
            if before == (self.topology, self.job):
                return

    def _measure(self) -> tuple[Measurement, Measurement]:
        if self._owned[0] is not self.topology.tokens or len(self._owned[1]) != self.shards:
            self._owned = self.topology.tokens, owned_ranges(self.topology)
        sizes, loads = {}, {}
        for group, ranges in self._owned[1].items():
            hot = sum([share for key, share in zip(self._keys, self.hot_shares, strict=False) if key in ranges])
            sizes[group] = self.size_bytes * ranges.share + self.large_key_bytes * (self._keys[-1] in ranges)
            loads[group] = self.keys_per_s * (hot + (1 - sum(self.hot_shares)) * ranges.share)

        def noisy(load: float) -> Usage:
            return Usage(rate := round(load * self._chance.uniform(1 - _NOISE, 1 + _NOISE)), rate)

        def stored(size: float) -> Usage:
            return Usage(round(size), round(size / 500))

        return (
            Measurement(
                {group: stored(size) for group, size in sizes.items()},
                {slot: stored(size) for slot, (size, _) in self.tenants.items()},
            ),
            Measurement(
                {group: noisy(load) for group, load in loads.items()},
                {slot: noisy(load) for slot, (_, load) in self.tenants.items()},
            ),
        )

    def _by_shard(self, measured: Measurement) -> dict[int, int]:
        return {
            group: measured.hashed[group].amount
            + sum([usage.amount for slot, usage in measured.slots.items() if slot_key(slot) in ranges])
            for group, ranges in self._owned[1].items()
        }

    def _led(self, loads: Measurement) -> Counter[str]:
        led = Counter(dict.fromkeys(self.alive, 0))
        for group, load in self._by_shard(loads).items():
            led[self.leaders.get(group, min(self.alive))] += load
        return led

    def _work(self, loads: Measurement) -> dict[str, float]:
        """Under full replication all nodes share the reads, and all apply the writes."""
        led = self._led(loads)
        if not self.topology.fully_replicated:
            return dict(led)
        reads = (1 - self.write_share) * led.total() / len(led)
        return {name: reads + self.write_share * (own + _APPLY_COST * (led.total() - own)) for name, own in led.items()}

    def _observe(self) -> Observation:
        sizes, loads = self._measure()
        led = self._work(loads)
        self._busy_minutes = (self._busy_minutes + 1) * (max(led.values()) >= SETTINGS.split_cpu * KEYS_PER_CORE)
        served = KEYS_PER_CORE / max(KEYS_PER_CORE, *led.values()) if self.topology.fully_replicated else 1.0
        is_sustained = self._busy_minutes * 60 >= SETTINGS.split_after_s
        nodes = {
            name: NodeState(
                [group for group, leader in self.leaders.items() if group and leader == name],
                min(_IDLE_CPU + served * led[name] / KEYS_PER_CORE, 1.0) * is_sustained,
                self.free_bytes,
            )
            for name in sorted(self.alive)
        }
        return Observation(sizes, loads, self.keys_per_s * max(self.hot_shares, default=0), nodes)

    def load_by_node(self) -> list[float]:
        """Return what each node leads, relative to the mean, in ascending order."""
        return _relative(self._led(self._measure()[1]).values())

    def bytes_by_node(self) -> list[float]:
        """Likewise for what each node stores."""
        sizes = self._by_shard(self._measure()[0])
        shards = self.topology.shards_in_service
        return _relative([sum([sizes[one.group] for one in shards if name in one.voters]) for name in self.alive])

    def holders(self) -> set[str]:
        """Return the nodes that have every shard."""
        return set.intersection(*[{one.node_id for one in self.real[shard.group]} for shard in self.topology.shards])

    def bytes_by_shard(self) -> list[float]:
        return _relative(self._by_shard(self._measure()[0]).values())

    def cancel(self) -> None:
        self.job = jobs.cancel(self.job)
        for move in self.topology.moves:
            self.topology = moves.end(moves.cancel(self.topology, move.id), move.id)
        self._move()

    def end_as(self, kind: jobs.Kind) -> None:
        """Let an operator's rebalance end now."""
        self.begin(jobs.Job(kind, ()))
        self.job = replace(self.job, ended_ms=self.now_s * 1000)


def _relative(values: Iterable[float]) -> list[float]:
    ascending = sorted(values)
    return [value * len(ascending) / (sum(ascending) or 1) for value in ascending]


def main() -> None:
    """Data and Zipfian load double every two hours, while the cluster grows from three nodes to twelve."""
    cluster = Growth(3)
    cluster.hot_shares, cluster.write_share = zipf(1_000_000, 0.9), 0.1
    print("| hour | nodes | GiB | keys/s | shards | full copies | load by node | bytes by node | started, because |")
    print("|---|---|---|---|---|---|---|---|---|")
    for hour in range(25):
        for number in range(len(cluster.alive) + 1, {4: 6, 10: 12}.get(hour, 0) + 1):
            cluster.join(node(number))
        cluster.size_bytes, cluster.keys_per_s = GIB / 32 * 2 ** (min(hour, 22) / 2), 400 * 2 ** min(hour / 2, 7)
        known = len(cluster.started)
        cluster.minutes(60)
        load, stored = cluster.load_by_node(), cluster.bytes_by_node()
        print(
            f"| {hour} | {len(cluster.alive)} | {cluster.size_bytes / GIB:.2f} | {cluster.keys_per_s:,.0f} | "
            f"{cluster.shards} | {len(cluster.holders())} | {load[0]:.2f} to {load[-1]:.2f} | "
            f"{stored[0]:.2f} to {stored[-1]:.2f} | "
            f"{'; '.join([job.reason for job in cluster.started[known:]])} |"
        )


if __name__ == "__main__":
    main()
