"""Every cell of the manual's table of anomalies is what the scenarios observe.

Separate requests are the control: they show every anomaly, so a "no" in another column is not a blind scenario.
"""

from __future__ import annotations

import asyncio
import itertools
from functools import partial

import msgspec
import pytest
import pytest_asyncio
from msgspec.structs import replace

from robustness.checkers import locks
from robustness.probe import metric
from server.tests.integration.isolation import anomalies, scripts
from server.tests.integration.isolation.anomalies import AMONG_WRITERS, SCENARIOS
from server.tests.integration.isolation.schedule import Schedule
from server.tests.integration.isolation.scripts import GATES, LOG, ROWS, Put
from server.tests.unit.inprocess import uuid
from themis import AsyncThemisClient
from themis.placement import TokenTable
from themis_server.config import Config
from themis_server.gateway.reads.read_session import ReadSession
from themis_server.node.lifecycle import Node
from themis_server.statemachine.commands.command import Commit
from tools import tree

pytestmark = pytest.mark.asyncio(loop_scope="module")

WRITING = {
    "transaction": scripts.transaction,
    "`atomic` write": partial(scripts.statement, atomic=True),
    "AQL write": scripts.statement,
    "separate requests": scripts.separate_requests,
}
READING = {f"`{level}`": scripts.query(level) for level in ("snapshot", "strong", "bounded", "eventual")}
READING["read-only transaction"] = partial(scripts.transaction, read_only=True)
_namespaces = (f"scenario-{number}" for number in itertools.count())


def documented():
    """Return the cells of the table by anomaly and column."""
    lines = (tree.ROOT / "docs/concepts/isolation.md").read_text(encoding="utf-8").partition("\n## ")[0].splitlines()
    head, _, *rows = [[cell.strip() for cell in line.split("|")[1:-1]] for line in lines if line.startswith("|")]
    return {(row[0].split()[0], column): cell for row in rows for column, cell in zip(head[1:], row[1:], strict=True)}


@pytest_asyncio.fixture(scope="module", loop_scope="module")
async def endpoint(tmp_path_factory):
    defaults = Config()
    node = Node(
        replace(
            defaults,
            node=replace(defaults.node, data_dir=str(tmp_path_factory.mktemp("node"))),
            http=replace(defaults.http, port=0),
            shards=replace(defaults.shards, count=8),
            query=replace(defaults.query, inline_max_s=0),  # an inline query cannot be paused
        )
    )
    await node.start()
    yield node.endpoint
    await node.stop()


async def row_keys(db):
    """Return ascending keys in four shards."""
    table = TokenTable.from_wire(msgspec.to_builtins((await db.topology()).tokens))
    by_shard = {}
    for number in range(1, 200):
        by_shard.setdefault(table.shard_for_uuid(uuid(number)), uuid(number))
    return dict(zip((1, 2, 3, 4), list(by_shard.values())[:4], strict=True))


async def occurs(scenario, endpoint, writers, readers, *, as_in_a_cluster=True):
    # Without a session, an eventual read does not wait for what the other parties wrote through this client.
    async with AsyncThemisClient(endpoint, next(_namespaces), model="document", sessions=False) as db:
        keys = await row_keys(db)
        await db.collection(ROWS).put_many({keys[1]: {"value": 10}, keys[2]: {"value": 20}})
        for name in (GATES, LOG):
            await db.create_collection(name, "document")
        with pytest.MonkeyPatch.context() as monkeypatch:
            schedule = Schedule(db, keys, writers, readers, monkeypatch)
            if as_in_a_cluster:
                monkeypatch.setattr(ReadSession, "reads_one_state", False)
            async with asyncio.timeout(60):
                return await scenario(schedule)


async def test_the_table_has_every_anomaly_and_interface():
    assert set(documented()) == set(itertools.product(SCENARIOS, [*WRITING, *READING]))


@pytest.mark.parametrize("column", [*WRITING, *READING])
@pytest.mark.parametrize("anomaly", SCENARIOS)
async def test_an_anomaly_occurs_exactly_where_the_manual_says(anomaly, column, endpoint):
    cell = documented()[anomaly, column]
    if column in READING and anomaly in AMONG_WRITERS:
        assert cell == "n/a"
        return
    writers, readers = WRITING.get(column, scripts.transaction), {**WRITING, **READING}[column]
    provoked = [one.__name__ for one in SCENARIOS[anomaly] if await occurs(one, endpoint, writers, readers)]
    assert cell == ("**yes**" if provoked else "no"), provoked


@pytest.mark.parametrize("column", ["`strong`", "AQL write"])
@pytest.mark.parametrize("anomaly", ["OTV", "PMP", "G-single"])
async def test_a_statement_on_a_single_node_reads_one_state(anomaly, column, endpoint):
    writers, readers = WRITING.get(column, scripts.transaction), {**WRITING, **READING}[column]
    for scenario in SCENARIOS[anomaly]:
        assert not await occurs(scenario, endpoint, writers, readers, as_in_a_cluster=False), scenario.__name__


@pytest.mark.parametrize(
    "scenario", [anomalies.insert_between_two_selections, anomalies.each_inserts_what_the_other_selected]
)
async def test_a_query_on_the_client_in_the_function_of_a_transaction_is_not_isolated(scenario, endpoint):
    with_queries = partial(scripts.transaction, outside=True)
    assert await occurs(scenario, endpoint, with_queries, with_queries)


@pytest.mark.parametrize(
    "scenario",
    [
        anomalies.lookups_between_the_writes,
        anomalies.transfer_between_two_lookups,
        anomalies.each_writes_what_the_other_read,
        anomalies.each_inserts_what_the_other_found_absent,
    ],
)
async def test_an_aql_write_that_reads_only_by_key_has_no_anomaly(scenario, endpoint):
    assert await occurs(scenario, endpoint, scripts.separate_requests, scripts.separate_requests)
    assert not await occurs(scenario, endpoint, scripts.statement, scripts.statement)


@pytest.mark.parametrize("column", READING)
async def test_only_an_eventual_lookup_misses_a_committed_intent(column, endpoint):
    scenario = anomalies.lookups_before_an_intent_is_resolved
    assert await occurs(scenario, endpoint, scripts.transaction, READING[column]) == (column == "`eventual`")


async def test_the_lock_checker_of_chaos_runs_finds_an_intent_that_is_left_open(endpoint):
    async def intent_is_reported(schedule):
        writer = await schedule.held_before(Commit, Put(1, 11), Put(2, 21))
        intents = await asyncio.to_thread(metric, endpoint, locks.GAUGE, 30)
        await writer.finish()
        return locks.check({"node": intents}).problems == ("node keeps 1 write intents",)

    assert await occurs(intent_is_reported, endpoint, scripts.transaction, scripts.transaction)
