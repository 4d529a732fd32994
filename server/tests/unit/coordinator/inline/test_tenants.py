"""Tenants that send the same texts share plans, and nothing else."""

from __future__ import annotations

import pytest

from server.tests.unit.coordinator.inline.test_executor import _Node, node
from server.tests.unit.inprocess import prefix, uuid
from themis_server.gateway.request.context import BACKGROUND
from themis_server.metadata.catalog.catalog import NO_EXTRAS
from themis_server.metadata.catalog.records import IndexRecord
from themis_server.metadata.ddl import indexes
from themis_server.query import planning
from themis_server.query.cost.choices import PlanSpace
from themis_server.query.plan_templates import PlanTemplate
from themis_server.query.store import Collection
from themis_server.shard.background.index_build import IndexBuilder
from themis_server.shard.background.step_sizes import StepSizes
from themis_server.statemachine.commands.command import WriteOp

pytestmark = pytest.mark.medium

__all__ = ["node"]

TENANTS = ["t1", "t2", "t3"]
TEXTS = [
    "FOR p IN people FILTER p._key == 'ann' RETURN p.tenant",
    "FOR p IN people FILTER p.n IN [1, true, null] SORT p.n LIMIT 1 RETURN LOWER(p.tenant)",
    "FOR a IN people FOR b IN people FILTER a.n == b.n COLLECT t = b.tenant RETURN t",
    "FOR v, e IN 1..2 ANY 'people/ann' links FILTER v.tenant == e.tenant LIMIT 1 RETURN v.tenant",
    "RETURN LENGTH(people) ? DOCUMENT(people, 'ann').tenant : null",
    "UPSERT {n: 1} INSERT {} UPDATE {seen: true} IN people RETURN NEW.tenant",
]


async def add_index(node: _Node, tenant: str, field: str) -> None:
    server = node.server
    people = await server.collection(prefix("people", tenant).text)
    await indexes.create(
        server.catalog, people, IndexRecord(0, field, "persistent", (field,), False, 0), lambda _: NO_EXTRAS
    )
    builder = IndexBuilder(server.replicas, server.catalog, StepSizes(lambda: 0.0))
    while [step async for step in builder.steps()]:
        pass


@pytest.fixture
async def planned(node: _Node, monkeypatch) -> list[str]:
    """Creates the tenants, and collects the texts that are planned."""
    for tenant in TENANTS:
        name = tenant.encode()
        await node.put("ann", b'{"tenant": "%b", "n": 1}' % name, "people", tenant)
        edge = b'{"tenant": "%b", "_from": "people/ann", "_to": "people/ann"}' % name
        await node.server.entities.write(
            BACKGROUND, WriteOp.PUT, prefix("links", tenant, "graph").text, uuid(1), edge, None, None
        )
    texts, build = [], planning._build_plan
    monkeypatch.setattr(
        planning, "_build_plan", lambda statement, *rest: texts.append(statement.text) or build(statement, *rest)
    )
    return texts


async def test_a_text_is_planned_once_and_reads_the_data_of_each_tenant(node: _Node, planned) -> None:
    for tenant in TENANTS:
        await add_index(node, tenant, "n")
    for text in TEXTS:
        for tenant in TENANTS * 2:
            assert await node.run(text, {}, namespace=tenant) == [tenant], text

    assert planned == TEXTS


async def test_tenants_with_different_indexes_get_different_plans(node: _Node, planned) -> None:
    await add_index(node, "t1", "n")
    await add_index(node, "t2", "tenant")
    for tenant in TENANTS * 2:
        assert await node.run("FOR p IN people FILTER p.n == 1 RETURN p.tenant", {}, namespace=tenant) == [tenant]

    assert len(planned) == 3


async def test_a_tenant_that_exceeds_the_budget_sends_no_other_to_a_worker(node: _Node) -> None:
    await node.put("ann", b"{}", "users", "small")
    text = "FOR u IN users RETURN u._key"
    for _ in range(8):
        assert await node.run(text, {}) is None

    assert await node.run(text, {}, namespace="small") == ["ann"]


def test_a_plan_that_may_hide_a_collection_is_not_shared() -> None:
    old, new = Collection(1, "c", "t1", "document"), Collection(2, "c", "t2", "document")

    assert PlanTemplate(("scan", [old]), {"c": old}).instantiate(lambda _: new) == ("scan", [new])
    assert PlanTemplate(("scan", lambda: old), {"c": old}).instantiate(lambda _: new) is None


async def test_tenants_share_plans_but_each_chooses_by_its_own_data(node: _Node, planned) -> None:
    for tenant, common in zip(TENANTS, (b"a", b"b", b"a"), strict=True):
        for n in range(30):
            await node.put(f"p{n}", b'{"%b": 1}' % common, "people", tenant)
        await node.put("both", b'{"a": 1, "b": 1, "tenant": "%b"}' % tenant.encode(), "people", tenant)
        for field in "ab":
            await add_index(node, tenant, field)
    text = "FOR p IN people FILTER p.a == 1 && p.b == 1 RETURN p.tenant"
    for tenant in TENANTS * 2:
        assert await node.run(text, {}, namespace=tenant) == [tenant]
        assert node.extra["stats"]["documents_looked_up"] == 1

    assert len(planned) == 2


async def test_a_plan_is_repeated_without_estimates_until_it_reads_far_more(node: _Node, monkeypatch) -> None:
    for n in range(1, 81):
        await node.put(f"a{n}", b'{"a": 0, "b": %d}' % n, "people")
        await node.put(f"b{n}", b'{"a": %d, "b": 0}' % n, "people")
    for field in "ab":
        await add_index(node, "app", field)
    estimates, choose = [], PlanSpace.choose
    monkeypatch.setattr(
        PlanSpace, "choose", lambda *given, **more: estimates.append(given[3]) or choose(*given, **more)
    )
    for a, b in [(0, 1), (0, 2), (3, 0), (4, 0), (0, 5)]:
        text = "FOR p IN people FILTER p.a == @a && p.b == @b RETURN p.a + p.b"
        assert await node.run(text, {"a": a, "b": b}) == [a + b]
        assert node.extra["stats"]["documents_looked_up"] == 1

    assert [sum(params.values()) for params in estimates] == [1, 3, 5]
