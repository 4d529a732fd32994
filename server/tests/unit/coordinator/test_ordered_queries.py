"""On five nodes, queries that need only their first rows read few documents, take few rounds and run inline."""

from __future__ import annotations

import pytest
import pytest_asyncio

from server.tests.unit.coordinator.database import Database
from server.tests.unit.coordinator.query_cluster import five_nodes, routing_of
from server.tests.unit.coordinator.test_scatter import on_one_node
from server.tests.unit.gateway.transactions.test_global_indexes import build, declare
from server.tests.unit.inprocess import colocate
from server.tests.unit.query.optimizer import everyday_pages as pages
from themis_server.gateway.shards import scatter

pytestmark = [pytest.mark.asyncio(loop_scope="module"), pytest.mark.slow]

_GLOBAL = {"orders status at", "orders user at"}


@pytest_asyncio.fixture(scope="module", loop_scope="module", params=["hashed", "global", "colocated"])
async def shop(request, tmp_path_factory):
    async with five_nodes(tmp_path_factory.mktemp("pages")) as (cluster, nodes):
        node = nodes[0].node
        if request.param == "colocated":
            await colocate(node, 1)
        documents = {f"{name}/{key}": one for name, some in pages.documents().items() for key, one in some.items()}
        assert not await Database(node, *cluster.nodes.values()).batch(documents)
        for at, index in enumerate(pages.INDEXES):
            name, *fields = index.split()
            is_global = request.param == "global" and index in _GLOBAL
            await declare(
                node, *fields, collection=name, name=f"i{at}", sparse=index in pages.SPARSE, is_global=is_global
            )
        await build(*cluster.nodes.values())
        with pytest.MonkeyPatch.context() as patch:  # a slow machine must not add rounds
            patch.setattr(scatter, "_TIMEOUT_S", 30)
            patch.setattr(scatter, "_REPLICA_TIMEOUT_S", 30)
            patch.setattr("themis_server.shard.reads.scatter.BARRIER_WAIT_S", 30)
            yield request.param, cluster, nodes


async def test_everyday_queries_read_few_documents_in_a_worker_and_then_inline(shop):
    placement, cluster, nodes = shop
    costly = []
    for text, read_max, rounds_max in [*pages.QUERIES, *[(text, 20, 2) for text in pages.FULL_COUNTS]]:
        counts = text in pages.FULL_COUNTS
        expected = await on_one_node(cluster, text, full_count=counts, rules=pages.JOINS_ONLY)
        inline = sum(node.count("brief") for node in nodes)
        for is_inline in (False, True):
            result = await nodes[4].run(text, full_count=counts)

            stats = result["extra"]["stats"]
            assert (result["results"], stats.get("full_count")) == (expected.rows, expected.execution.stats.full_count)
            read = stats["documents_scanned"] + stats["documents_looked_up"]
            # These workers have no files, which those of a colocated namespace would read.
            if read > read_max * (3 if placement == "global" else 1) and (is_inline or placement != "colocated"):
                costly.append(f"{read} documents: {text}")
        if placement == "hashed" and routing_of(result)[3] > rounds_max:
            costly.append(f"{routing_of(result)[3]} rounds: {text}")
        if sum(node.count("brief") for node in nodes) == inline:
            costly.append(f"not inline: {text}")
    assert not costly, "\n".join(costly)
