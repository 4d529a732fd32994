"""Direct writes on five nodes: one request, and nothing that the general path would refuse."""

from __future__ import annotations

import asyncio

import pytest
import pytest_asyncio

from server.tests.unit.coordinator.database import Database
from server.tests.unit.coordinator.query_cluster import five_nodes, routing_of
from server.tests.unit.inprocess import refused
from themis_server.errors import ErrorCode, outcome_unknown
from themis_server.gateway.request import session
from themis_server.metadata.catalog.access import UserRecord
from themis_server.security.rights import Grant, Principal

pytestmark = [pytest.mark.medium, pytest.mark.asyncio(loop_scope="module")]


@pytest_asyncio.fixture(scope="module", loop_scope="module")
async def five(tmp_path_factory):
    async with five_nodes(tmp_path_factory.mktemp("direct")) as (cluster, nodes):
        database = Database(nodes[0].node, *cluster.nodes.values())
        await database.batch({f"{name}/k{n}": {"n": n} for n in range(4) for name in ("notes", "mails", "events")})
        yield cluster, nodes[4], database


@pytest.mark.parametrize(
    "text",
    [
        "INSERT {n: #} INTO notes RETURN NEW._key",
        "UPDATE 'k#' WITH {n: #, at: DATE_NOW()} IN notes",
        "REPLACE {_key: 'k#'} IN notes RETURN NEW",
        "REMOVE 'k#' IN events",
    ],
)
async def test_a_write_is_one_request_without_a_transaction(five, text):
    cluster, node, _ = five
    assert "write-directly" in (await node.run(text.replace("#", "0"), explain=True))["rules"]
    await node.run(text.replace("#", "0"))
    attempts, calls = node.node.gateway.transaction_service.attempts, cluster.wires[node.id].calls
    for number in "123":
        attempts.clear()
        calls.clear()
        result = await node.run(text.replace("#", number))
        assert (routing_of(result), len(calls), attempts.total()) == (("single_shard", 1, 1, 1), 1, 0)
        assert (result["extra"]["stats"]["writes_executed"], len(session.parse(node.session))) == (1, 1)


async def test_concurrent_updates_of_one_document_all_take_effect_inline(five):
    node, text = five[1], "UPDATE 'k0' WITH {seen: {[@name]: true}} IN notes"
    await node.run(text, {"name": "0"})
    before = node.count("brief")
    await asyncio.gather(*[node.run(text, {"name": str(n)}) for n in range(1, 17)])
    assert node.count("brief") == before + 16
    assert (await node.run("RETURN LENGTH(DOCUMENT(notes, 'k0').seen)"))["results"] == [17]


async def test_increments_of_one_document_need_no_transaction_and_lose_nothing(five):
    node, text = five[1], "LET d = DOCUMENT(notes, 'k1') UPDATE d WITH {hits: d.hits + 1} IN notes RETURN NEW.hits"
    attempts = node.node.gateway.transaction_service.attempts
    await node.run(text)
    attempts.clear()
    assert ((await node.run(text))["results"], attempts.total()) == ([2], 0)
    results = await asyncio.gather(*[node.run(text) for _ in range(4)])
    assert sorted([result["results"] for result in results]) == [[3], [4], [5], [6]]


async def test_a_new_unique_index_is_enforced(five):
    _, node, database = five
    for n in (10, 11):
        await node.run(f"INSERT {{n: {n}}} INTO mails")
    await database.unique("mails", "n")
    await refused(node.run("INSERT {n: 11} INTO mails"), ErrorCode.UNIQUE_VIOLATION)


async def test_a_write_with_an_unknown_outcome_is_not_repeated(five, monkeypatch):
    node, text = five[1], "INSERT {lost: true} INTO notes"
    await node.run(text)
    propose = node.node.gateway.writes.propose_one

    async def lose_reply(*arguments):
        await propose(*arguments)
        return outcome_unknown("the reply was lost")

    monkeypatch.setattr(node.node.gateway.writes, "propose_one", lose_reply)
    await refused(node.run(text), ErrorCode.OUTCOME_UNKNOWN)
    assert (await node.run("FOR n IN notes FILTER n.lost RETURN 1"))["results"] == [1, 1]


async def test_a_reader_cannot_write(five, monkeypatch):
    node, text = five[1], "INSERT {by: 'ann'} INTO notes"
    await node.run(text)
    records = node.node.gateway.access.records
    monkeypatch.setattr(records, "mode", "enforced")
    monkeypatch.setitem(records.users, "ann", UserRecord("1", 0, grants=(Grant("app", "reader"),)))
    await refused(node.run(text, principal=Principal("ann", "1")), ErrorCode.FORBIDDEN)
