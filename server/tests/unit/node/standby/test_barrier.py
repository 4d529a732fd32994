"""Which standby nodes a barrier waits for, and when a node has passed one."""

import asyncio
from types import SimpleNamespace
from unittest.mock import Mock

import pytest
from msgspec.structs import replace

from server.tests.unit.inprocess import ME, InProcess, refused
from themis_server.errors import ErrorCode, not_ready
from themis_server.gateway.shards import standby
from themis_server.gateway.shards.standby import StandbySites
from themis_server.metadata.topology import sites
from themis_server.node.standby.barrier import BarrierFollower
from themis_server.node.storage.local_values import DiskMetadataCache
from themis_server.shard.proposals.disk_reserve import may_use_reserve


def west(*names):
    return [replace(ME, node_id=name, datacenter="west", kind="read_replica", is_standby=True) for name in names]


@pytest.mark.parametrize(
    ("names", "current", "passes"),
    [
        ("", "", True),
        ("a", "", False),
        ("a", "a", True),
        ("a b", "b", True),
        ("a b c", "a", False),
        ("a b c", "a c", True),
        ("a a.process-2 a.process-3 b b.process-2 b.process-3", "a", True),
        ("a b b.process-2 b.process-3", "a", False),
    ],
)
async def test_a_barrier_waits_for_so_many_nodes_that_every_promotion_has_one(monkeypatch, names, current, passes):
    async def confirm(node):
        if node.node_id not in current.split():
            raise not_ready("it lags")

    monkeypatch.setattr(standby, "_RETRY_S", 0)
    async with InProcess() as node:
        view = SimpleNamespace(current=replace(node.topology.current, nodes=(ME, *west(*names.split()))))
        barrier = StandbySites(view, node.store, confirm).barrier()

        await (barrier if passes else refused(barrier, ErrorCode.NOT_READY))


async def test_a_full_disk_accepts_a_barrier_since_a_drop_waits_for_it(monkeypatch):
    async with InProcess() as node:
        view = SimpleNamespace(current=replace(node.topology.current, nodes=(ME, *west("a"))))
        monkeypatch.setattr(node, "propose", propose := Mock(wraps=node.propose))
        await StandbySites(view, node.store, lambda _: asyncio.sleep(0)).barrier()

    assert may_use_reserve(propose.call_args.args[1], is_exhausted=True)


def test_a_further_process_counts_for_a_promotion_only_beside_the_first_of_its_machine():
    assert sites.taking_part(west("a", "a.process-2", "b", "b.process-2"), {"a", "a.process-2", "b.process-2"}) == {
        "a",
        "a.process-2",
    }


async def test_a_node_passes_a_barrier_only_with_every_shard_and_remembers_it():
    async with InProcess() as node:
        arrived, replicas = asyncio.Event(), dict(node.replicas.by_group)

        def follower():
            return BarrierFollower(
                ME.node_id, node.topology, node.store, lambda: replicas, DiskMetadataCache(node.state)
            )

        number, first = await node.store.put(standby.KEY, b"{}"), follower()
        del replicas[3]
        await refused(first.handle(None, b""), ErrorCode.NOT_READY)
        replicas[3] = SimpleNamespace(read_barrier=arrived.wait)
        passing = asyncio.create_task(first.handle(None, b""))
        await node.store.put("/other", b"")
        assert (passing.done(), first.passed) == (False, 0)

        arrived.set()
        await passing
        assert first.passed == follower().passed == number
