"""How large the topology becomes, and what it costs to read; `pytest -s` prints the figures."""

from __future__ import annotations

import random
import time
from bisect import bisect_left
from collections.abc import Callable

import msgspec
import pytest
from msgspec.structs import replace

from server.tests.unit.metadata.world import node
from themis_server._generated.placement import TokenTable
from themis_server.metadata.topology import model as topologies
from themis_server.metadata.topology import packed_tokens
from themis_server.metadata.topology.model import CurrentTopology, ReplicaPlacement, Topology
from themis_server.storage.hash_ranges import HashRanges

pytestmark = pytest.mark.medium

ETCD_REQUEST_BYTES = 3 << 19
"""What etcd takes by default (`--max-request-bytes`)."""


def made(nodes: int, shards: int, virtual_nodes: int) -> Topology:
    """Return a topology in which every shard is just being changed, which is when its entry is longest."""
    names = [f"node-{number:03}" for number in range(1, nodes + 1)]
    base = node(1, rack="rack-01", datacenter="dc1")
    entries = tuple(
        replace(
            base,
            node_id=name,
            endpoint=f"https://{name}.example.org:8080",
            peer=f"{name}.example.org:9080",
            instance="0" * 32,
        )
        for name in names
    )
    topology = topologies.initial(base, shards, virtual_nodes, replicas=3)
    placed = []
    for shard in topology.shards:
        places = tuple(ReplicaPlacement(names[(shard.group + n) % nodes], "voter") for n in range(3))
        placed.append(replace(shard, replicas=places, before=places, since=10**6, replacing=names[0]))
    return replace(topology, nodes=entries, shards=tuple(placed), metadata=placed[0].replicas, release="0.4")


def cpu_ms(action: Callable[[], object]) -> float:
    before_s = time.process_time()
    action()
    return (time.process_time() - before_s) * 1000


def pairs_bytes(tokens: packed_tokens.Tokens) -> int:
    return len(msgspec.json.encode(tokens))


@pytest.mark.slow
@pytest.mark.parametrize(
    ("nodes", "shards", "virtual_nodes"),
    [(3, 8, 150), (9, 100, 150), (100, 1000, 32), (100, 1000, 150), (100, 2048, 32)],
)
def test_a_topology_stays_within_what_stores_take(nodes: int, shards: int, virtual_nodes: int) -> None:
    topology = made(nodes, shards, virtual_nodes)
    encoded, view = topologies.encode(topology), CurrentTopology(topology)
    half = HashRanges(view.table.ranges("shard_001")[::2])

    def change() -> None:
        view.update(topologies.decode(topologies.encode(replace(view.current, epoch=2))))

    def cut_over() -> None:
        tokens = packed_tokens.reassigned(view.current.tokens, half, "shard_002")
        view.update(topologies.decode(topologies.encode(replace(view.current, epoch=3, tokens=tokens, tokens_since=3))))

    print(
        f"\n{nodes} nodes, {shards} shards x {virtual_nodes}: {len(encoded) / 1000:,.0f} kB "
        f"({len(msgspec.json.encode(topology)) / 1000:,.0f} kB with pairs); "
        f"a change takes {cpu_ms(change):.1f} ms, one that moves ranges {cpu_ms(cut_over):.1f} ms"
    )
    assert len(packed_tokens.pack(topology.tokens)) <= 12
    assert len(encoded) < min(512 * shards + 512 * nodes, ETCD_REQUEST_BYTES)


def grown(first: int, last: int, *, scattered: bool) -> packed_tokens.Tokens:
    """Return the table after each new shard has taken an equal share: whole ranges, and a part of one at each move."""
    rng, share = random.Random(1), (1 << 64) // last
    tokens = topologies.initial(node(1), first, 150).tokens
    table, target, lacking = TokenTable.from_wire(tokens), first + 1, share
    ring, ends = [token for token, _ in table.items()], {}
    for source in table.shard_ids():
        ranges = table.ranges(source)
        if scattered:
            rng.shuffle(ranges)
        surplus = sum(end - start + 1 for start, end in ranges) - share
        while surplus > 0 and target <= last:
            start, end = ranges.pop()
            taken = min(end - start + 1, surplus, lacking)
            if taken <= end - start:
                ranges.append((start, end - taken))
                ends[end - taken] = source
            inside = ring[bisect_left(ring, end - taken + 1) : bisect_left(ring, end)]
            ends |= dict.fromkeys([*inside, end], topologies.shard_id(target))
            surplus, lacking = surplus - taken, lacking - taken
            if not lacking:
                target, lacking = target + 1, share
    return tuple(sorted({**dict(tokens), **{f"{end:016x}": owner for end, owner in ends.items()}}.items()))


@pytest.mark.parametrize(("first", "last"), [(8, 48), (100, 1000)])
@pytest.mark.parametrize("scattered", [False, True])
def test_a_table_stays_small_when_a_cluster_grows(first: int, last: int, scattered: bool) -> None:
    tokens = grown(first, last, scattered=scattered)
    packed = packed_tokens.pack(tokens)
    print(f"\n{first} to {last} shards, {scattered=}: {len(packed):,} bytes, {pairs_bytes(tokens):,} as pairs")
    table = TokenTable.from_packed(packed)
    assert [HashRanges(table.ranges(shard)).share for shard in table.shard_ids()] == pytest.approx([1 / last] * last)
    assert len(packed) * 10 <= pairs_bytes(tokens)
