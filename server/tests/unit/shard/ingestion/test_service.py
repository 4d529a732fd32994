"""Three nodes ingest a run although one of them cannot stage it."""

import asyncio
import errno
from unittest.mock import Mock

import pytest

from server.tests.unit.inprocess import refused
from server.tests.unit.inprocess_cluster import InProcessCluster
from themis_server.errors import ErrorCode
from themis_server.shard.ingestion.context import IngestionLimits
from themis_server.statemachine.commands.ingestion import NewEntities, OpenIngest
from themis_server.storage import keys, values
from themis_server.storage.errors import DiskFull
from themis_server.storage.ownership import FIRST_EPOCH

GROUP, COLLECTION = 1, 9
KEY, VALUE = keys.entity_prefix(GROUP, COLLECTION) + bytes(16), values.pack(0, b"{}")


@pytest.fixture
async def cluster():
    async with InProcessCluster() as made:
        for node in made.nodes.values():
            node.ingestion.start()
        yield made


async def ingest(node):
    run = node.state.runs.write("tmp-a", [[(keys.without_shard(KEY), VALUE)]])
    try:
        return await node.ingestion.ingest(
            GROUP, "tmp-a", OpenIngest(COLLECTION, run, NewEntities(len(VALUE), FIRST_EPOCH))
        )
    finally:
        node.state.runs.remove("tmp-a")


def no_space():
    raise DiskFull("no space")


def has_files(cluster):
    return any([node.state.runs.names() or node.state.bulk_loads() for node in cluster.nodes.values()])


async def test_a_replica_without_the_run_says_so_does_not_lead_and_catches_up(cluster):
    submitter, full = cluster.others(leader := cluster.leader(GROUP))
    full.state.run_files.before_write = no_space

    assert await ingest(submitter)
    await cluster.until(full.ingestion.problem)
    term = leader.driver.views[GROUP].term
    leader.driver.transfer_leader(GROUP, full.me.raft_id)
    await cluster.until(lambda: leader.driver.views[GROUP].term >= term + 2)
    assert full.state.get(KEY) is None

    full.state.run_files.before_write = lambda: None
    await cluster.until(lambda: not has_files(cluster))
    assert full.state.get(KEY) == leader.state.get(KEY) is not None
    assert full.ingestion.problem() is None


async def test_without_space_on_a_majority_nothing_is_ingested_and_nothing_stays(cluster):
    for node in cluster.others(leader := cluster.leader(GROUP)):
        node.state.run_files.before_write = no_space

    await refused(ingest(leader), ErrorCode.DISK_FULL)

    await cluster.until(lambda: not has_files(cluster))
    assert leader.state.get(KEY) is None


@pytest.mark.parametrize("error", [OSError(errno.EMFILE, "Too many open files"), MemoryError()], ids=repr)
async def test_a_replica_catches_up_after_a_shortage_of_files_or_memory(cluster, monkeypatch, error):
    _, short = cluster.others(leader := cluster.leader(GROUP))
    failing = Mock(side_effect=error)
    with monkeypatch.context() as patched:
        patched.setattr(short.state, "bulk_loads", failing)
        assert await ingest(leader)
        await cluster.until(lambda: failing.call_count >= 2)  # for the leader, and then for the held entry

    await cluster.until(lambda: short.state.get(KEY) is not None)


async def test_a_run_is_stored_only_when_the_rate_limit_of_its_sender_allows(cluster, monkeypatch):
    submitter, _ = cluster.others(cluster.leader(GROUP))
    submitter.ingestion._context.throttle = throttle = Mock(**{"take.return_value": 0.0123})
    monkeypatch.setattr(asyncio, "sleep", sleep := Mock(wraps=asyncio.sleep))

    assert await ingest(submitter)

    assert throttle.take.call_args.args[0] > len(VALUE)
    sleep.assert_any_call(0.0123)


@pytest.mark.parametrize("is_leader_crowded", [False, True])
async def test_no_entry_is_held_while_the_leader_or_a_majority_waits_for_compactions(cluster, is_leader_crowded):
    leader, is_crowded = cluster.leader(GROUP), Mock(return_value=True)
    for node in [leader] if is_leader_crowded else cluster.others(leader):
        node.ingestion._context.is_crowded = is_crowded

    ingesting = asyncio.create_task(ingest(leader))
    await cluster.until(lambda: is_crowded.call_count >= 10)
    for node in cluster.nodes.values():
        assert (node.driver.groups[GROUP].held, node.state.get(KEY)) == ([], None)

    is_crowded.return_value = False
    assert await ingesting


async def test_a_crowded_follower_stops_waiting_once_its_group_holds_the_entry(cluster):
    _, crowded = cluster.others(leader := cluster.leader(GROUP))
    crowded.ingestion._context.is_crowded = lambda: True
    crowded.ingestion._context.limits = IngestionLimits(crowded_s=1e6)
    leader.ingestion._context.limits = IngestionLimits(straggler_s=0.05)

    assert await ingest(leader)

    await cluster.until(lambda: crowded.state.get(KEY) is not None)
