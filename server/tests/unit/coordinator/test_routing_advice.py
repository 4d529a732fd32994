"""The advice against fan-out on five nodes: following it must leave fewer shards, and the same rows."""

from itertools import count

import pytest
import pytest_asyncio

from server.tests.unit.coordinator.query_cluster import five_nodes, routing_of
from server.tests.unit.gateway.transactions.test_global_indexes import build, declare
from server.tests.unit.inprocess import SHARDS, prefix
from themis_server.shard.consistency.read_guard import Consistency, Level

pytestmark = [pytest.mark.medium, pytest.mark.asyncio(loop_scope="module")]

COLOCATION = {"global_indexes": [], "colocation": True}
_numbers = count()


class Shop:
    def __init__(self, cluster, nodes):
        self.cluster, self.node = cluster, nodes[0]

    async def fill(self, *indexed, model="document"):
        """Create a collection with local indexes, and return its name."""
        name = f"c{next(_numbers)}"
        await self.node.node.catalog.ensure(prefix(name, model=model), 0)
        await self.node.run(
            f"""FOR n IN 0..119 INSERT {{_key: CONCAT('k', n), n, owner: n % 40, open: n % 2 == 0, tags: [n],
                _from: CONCAT('{name}/k', n % 40), _to: CONCAT('{name}/k', n)}} INTO {name}"""
        )
        for field in indexed:
            await declare(self.node.node, field, collection=name, name=f"i{next(_numbers)}", is_global=False)
        await self.build()
        return name

    async def build(self):
        """Build all indexes, and wait for the followers too, since estimates come from a node's own replicas."""
        await build(*self.cluster.nodes.values())
        own = [group for group in self.node.node.replicas.by_group if group]
        ends = {group: self.cluster.leader(group).driver.views[group].applied for group in own}
        await self.cluster.until(lambda: all(self.node.node.driver.views[one].applied >= ends[one] for one in own))

    async def plan(self, text, **options):
        return await self.node.run(text, explain=True, **options)


@pytest_asyncio.fixture(scope="module", loop_scope="module")
async def shop(tmp_path_factory):
    async with five_nodes(tmp_path_factory.mktemp("advice")) as (cluster, nodes):
        yield Shop(cluster, nodes)


@pytest.mark.parametrize(
    ("indexed", "text", "fields"),
    [
        ((), "FOR d IN C FILTER d.owner == 7 SORT d.n RETURN d.n", ["owner"]),
        (("owner",), "FOR d IN C FILTER d.owner == 7 COLLECT WITH COUNT INTO n RETURN n", ["owner"]),
        (
            ("owner",),
            "FOR d IN C FILTER d.open == true && d.owner == 8 SORT d.n DESC LIMIT 2 RETURN d",
            ["owner", "open", "n"],
        ),
        (("_from",), "FOR v, e IN OUTBOUND 'C/k7' C SORT e.n RETURN e._to", ["_from"]),
        ((), "FOR v, e IN INBOUND 'C/k7' C SORT e.n DESC LIMIT 3 RETURN e.n", ["_to", "n"]),
    ],
)
async def test_a_suggested_global_index_routes_the_query_to_one_shard(shop, indexed, text, fields):
    name = await shop.fill(*indexed, model="graph" if "BOUND" in text else "document")
    text = text.replace(" C ", f" {name} ").replace("'C/", f"'{name}/")
    plan, before = await shop.plan(text), await shop.node.run(text)
    assert plan["suggested_routing"] == {
        "global_indexes": [{"collection": name, "fields": fields}],
        "colocation": False,
    }
    assert f"\nSuggested global index: {name} ({', '.join(fields)})\n" in plan["text"]

    await declare(shop.node.node, *fields, collection=name)
    await shop.build()

    after = await shop.node.run(text)
    assert after["results"] == before["results"] != []
    assert (routing_of(before)[1], routing_of(after)[1]) == (SHARDS, 1)
    assert "suggested_routing" not in await shop.plan(text)


async def test_a_weak_read_gets_no_global_index_since_it_would_not_use_it(shop):
    text = f"FOR d IN {await shop.fill('owner')} FILTER d.owner == 7 RETURN d"

    assert (await shop.plan(text, consistency=Consistency(Level.EVENTUAL)))["suggested_routing"] == COLOCATION


async def test_colocation_is_suggested_for_short_queries_that_no_index_routes(shop):
    name = await shop.fill("n", "open", "owner", "tags[*]", "_from", model="graph")
    for text, expected in [
        ("FOR d IN C FILTER d.n > 100 SORT d.n LIMIT 3 RETURN d", COLOCATION),
        ("FOR d IN C FILTER d.open == true LIMIT 3 RETURN d", COLOCATION),  # one shard would get half of the copies
        ("FOR d IN C FILTER d.owner == null RETURN d", COLOCATION),  # null has no copies
        ("FOR d IN C FILTER 7 IN d.tags RETURN d", COLOCATION),
        ("FOR v IN 1..2 OUTBOUND 'C/k7' C RETURN v.n", COLOCATION),
        ("FOR d IN C COLLECT o = d.tags WITH COUNT INTO n RETURN n", None),
        ("FOR v IN 1..9 OUTBOUND 'C/k7' C RETURN v.n", None),
        ("FOR d IN C FILTER d._key IN ['k1', 'k2', 'k3', 'k4'] RETURN d", None),
        ("FOR n IN 1..9 INSERT {n} INTO C RETURN 1", None),
        ("RETURN DOCUMENT('C/k1')", None),
    ]:
        plan = await shop.plan(text.replace(" C ", f" {name} ").replace("'C/", f"'{name}/"))
        assert plan.get("suggested_routing") == expected, text
        assert ("\nSuggested placement: colocated\n" in plan["text"]) == bool(expected)
