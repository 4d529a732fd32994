"""A query whose worker cannot open the node's files sees one state, or says that it may not."""

import json
import signal
from types import SimpleNamespace
from unittest.mock import AsyncMock, Mock

import pytest
import pytest_asyncio

from server.tests.unit.coordinator.query_cluster import QueryNode
from server.tests.unit.inprocess import InProcess
from themis_server.errors import data_damaged, lock_timeout
from themis_server.gateway.shards.local_state import LocalState
from themis_server.gateway.snapshots.manager import Snapshots
from themis_server.security.rights import NOBODY
from themis_server.shard.consistency.read_guard import Consistency, Level
from themis_server.shard.snapshots.views import SnapshotViews
from themis_server.worker.pool import WorkerPool

pytestmark = [pytest.mark.medium, pytest.mark.asyncio(loop_scope="module")]

ROUNDS = "FOR n IN 1..9 RETURN n < 5 ? DOCUMENT('users/u1').round : DOCUMENT(CONCAT('users/u', n)).round"


@pytest_asyncio.fixture(scope="module", loop_scope="module")
async def server(tmp_path_factory):
    """Its state refuses a sequence number, as one on a full disk does."""
    handler = signal.getsignal(signal.SIGALRM)
    async with InProcess() as node:
        await node.go_by_newest_rules()
        workers = WorkerPool(tmp_path_factory.mktemp("faults"), idle_max=8, keep_bytes_max=1 << 30)
        made = QueryNode(SimpleNamespace(wires={node.me.node_id: None}, topology=node.topology), node, workers)
        await made.run("FOR n IN 1..9 INSERT {_key: CONCAT('u', n), round: 0} INTO users")
        yield made
        await made.manager.close(0)
    signal.signal(signal.SIGALRM, handler)


async def states_and_warnings(server, **options):
    """Change all users in one transaction between the batches of a query."""
    first = await server.run(ROUNDS, rows_max=2, **options)
    await server.run("FOR u IN users UPDATE u WITH {round: u.round + 1} IN users", atomic=True)
    rest = json.loads(await server.queries.next(first["cursor"], None, 100, NOBODY))
    return len({*first["results"], *rest["results"]}), [one["message"] for one in rest["extra"]["warnings"]]


@pytest.mark.parametrize("is_damaged", [False, True])
async def test_the_node_serves_one_state(server, monkeypatch, is_damaged):
    monkeypatch.setattr(LocalState, "is_damaged", is_damaged)

    assert await states_and_warnings(server) == (1, [])


@pytest.mark.parametrize("step", ["open", "read"])
async def test_without_a_snapshot_the_reads_are_validated(server, monkeypatch, step):
    if step == "open":
        monkeypatch.setattr(Snapshots, "acquire", AsyncMock(side_effect=lock_timeout("shard_001")))
    else:
        monkeypatch.setattr(SnapshotViews, "read", Mock(side_effect=data_damaged()))

    assert await states_and_warnings(server) == (1, [])


async def test_a_weak_read_has_no_guarantee_to_lose(server):
    assert await states_and_warnings(server, consistency=Consistency(Level.EVENTUAL)) == (2, [])
