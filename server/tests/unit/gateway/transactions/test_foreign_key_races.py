"""Foreign keys on three nodes: concurrent writers, gateways with an old catalog, and failover."""

import asyncio
import random
from collections import Counter

import pytest

from server.tests.unit.gateway.references import CASCADE, RESTRICT, SET_NULL, Shop, foreign_key, violation
from server.tests.unit.inprocess_cluster import InProcessCluster, leads_all
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.transactions.transaction import Transaction
from themis_server.metadata.catalog.catalog import NO_EXTRAS

pytestmark = pytest.mark.medium

CHILDREN = {"kept": RESTRICT, "owned": CASCADE, "loose": SET_NULL}


def shops_of(cluster):
    return [Shop(node, *cluster.nodes.values()) for node in cluster.nodes.values()]


async def succeeds(call):
    try:
        await call
    except ThemisServerError as error:
        if error.code != ErrorCode.FOREIGN_KEY_VIOLATION:
            raise
        return False
    return True


async def race(rounds):
    """Delete a parent while each kind of child, and a grandchild, is given to it. Compare with a serial model."""
    outcomes, chance = Counter(), random.Random(7)
    async with InProcessCluster() as cluster:
        shops = shops_of(cluster)
        for name, on_delete in CHILDREN.items():
            await shops[0].define(name, foreign_key("parent", "parents", on_delete))
        await shops[0].define("parts", foreign_key("owner", "owned", CASCADE))
        await shops[0].batch({f"parents/{n}": {} for n in range(rounds)})
        await shops[0].batch({f"owned/first{n}": {"parent": n} for n in range(rounds)})
        await shops[0].batch({f"loose/{n}": {"moved": True} for n in range(rounds)})

        async def attempt(write, *arguments, **document):
            for _ in range(chance.randrange(60)):
                await asyncio.sleep(0)
            return await succeeds(write(chance.choice(shops), *arguments, **document))

        model = {name: {} for name in ("parents", "parts", *CHILDREN)}
        for n in range(rounds):
            deleted, kept, owned, loose, part = await asyncio.gather(
                attempt(Shop.delete, f"parents/{n}"),
                attempt(Shop.put, f"kept/{n}", parent=n if n % 2 else None),
                attempt(Shop.transact, {f"owned/{n}": {"parent": n}}),
                attempt(Shop.patch, f"loose/{n}", parent=n),
                attempt(Shop.put, f"parts/{n}", owner=f"first{n}"),
            )
            assert deleted != (kept and n % 2 == 1), "the delete and the restricting child exclude each other"
            assert deleted or (owned and loose and part), "a parent that stays refuses no child"
            outcomes.update([("deleted", deleted), ("overtaken", deleted and owned), ("late", not owned)])
            model["loose"][str(n)] = {"moved": True} if deleted else {"moved": True, "parent": n}
            if kept:
                model["kept"][str(n)] = {"parent": n if n % 2 else None}
            if not deleted:
                model["parents"][str(n)], model["parts"][str(n)] = {}, {"owner": f"first{n}"}
                model["owned"] |= {str(n): {"parent": n}, f"first{n}": {"parent": n}}
        assert {name: await shops[1].rows(name) for name in model} == model, "an orphan, or a lost child"
    return outcomes


async def test_racing_children_and_deletes_end_as_some_serial_order_would():
    outcomes = await race(40)
    assert {("deleted", False), ("overtaken", True), ("late", True)} <= outcomes.keys(), "the writes did not race"


async def no_lock(self, entity_keys):
    """A delete that looks for children without locking their parent."""


def no_check(self, write):
    """A child that reads its parent without locking it."""


@pytest.mark.parametrize(("method", "fault"), [("lock", no_lock), ("buffer", no_check)])
async def test_the_race_finds_a_planted_fault(monkeypatch, method, fault):
    monkeypatch.setattr(Transaction, method, fault)
    with pytest.raises(AssertionError, match=r"exclude each other|an orphan"):
        await race(40)


def freeze_catalog(node):
    """Let a node hear of no change of the catalog until a shard or a confirmation makes it wait for one."""
    catalog, wait = node.catalog, node.catalog.barrier._wait_for_keys

    def thaw():
        if node._watch.done():
            node._watch = asyncio.create_task(catalog.follow())

    async def wait_for_revision(revision, timeout_s=5.0):
        thaw()
        await type(catalog).wait_for_revision(catalog, revision, timeout_s)

    async def wait_for_keys(values):
        thaw()
        await wait(values)

    node._watch.cancel()
    catalog.wait_for_revision, catalog.barrier._wait_for_keys = wait_for_revision, wait_for_keys


async def with_stale_gateway(cluster, *keys):
    """Return a shop on the node that leads all shards, and one on a node whose catalog stands still from now on."""
    current = Shop(await leads_all(cluster))
    stale = Shop(cluster.others(current.node)[0])
    await current.batch({"customers/ann": {}, "orders/o1": {"customer": "ann"}})
    await current.define("orders", *keys)
    await stale.node.catalog.confirm_all()
    freeze_catalog(stale.node)
    return current, stale


@pytest.mark.parametrize("write", ["child", "parent", "batch", "transaction"])
async def test_a_gateway_that_has_not_heard_of_a_foreign_key_obeys_it(write):
    async with InProcessCluster() as cluster:
        current, stale = await with_stale_gateway(cluster)
        await current.define("orders", foreign_key("customer", "customers"))
        assert not stale.node.catalog.foreign_keys.by_child
        if write == "batch":
            assert await stale.batch({"customers/ann": None}) == {"customers/ann": ErrorCode.FOREIGN_KEY_VIOLATION}
        elif write == "transaction":
            await violation(stale.transact({"customers/ann": None}))
        else:
            await violation(
                stale.put("orders/o2", customer="eve") if write == "child" else stale.delete("customers/ann")
            )


@pytest.mark.parametrize("on_delete", [RESTRICT, CASCADE, SET_NULL])
async def test_a_gateway_that_has_not_heard_of_the_end_of_a_foreign_key_does_not_apply_it(on_delete):
    async with InProcessCluster() as cluster:
        current, stale = await with_stale_gateway(cluster, foreign_key("customer", "customers", on_delete))
        await current.define("orders", schema=None)
        assert stale.node.catalog.foreign_keys.by_child
        await stale.delete("customers/ann")
        assert await current.rows("orders") == {"o1": {"customer": "ann"}}


async def test_a_gateway_that_has_not_heard_of_the_drop_of_a_graph_deletes_no_edges():
    async with InProcessCluster() as cluster:
        current = Shop(await leads_all(cluster))
        stale = Shop(cluster.others(current.node)[0])
        await current.graph(("people",), ("people",))
        await current.transact({"people/ann": {}, "knows/e": {"_from": "people/ann", "_to": "people/ann"}})
        await stale.node.catalog.confirm_all()
        freeze_catalog(stale.node)
        await current.graphs.drop("app", "social", NO_EXTRAS)
        await stale.delete("people/ann")
        assert await current.rows("knows")


async def test_a_new_leader_validates_its_shard_again():
    async with InProcessCluster() as cluster:
        shop = Shop(await leads_all(cluster), *cluster.nodes.values())
        await shop.batch({f"orders/{n}": {"customer": "eve"} for n in range(20)})
        await shop.define("orders", foreign_key("customer", "customers"))
        await shop.validate()
        await cluster.move(2, cluster.others(shop.node)[0])
        assert not (await shop.status("orders")).is_checked
        await shop.validate()
        assert (await shop.status("orders"))[:2] == (True, 20)
