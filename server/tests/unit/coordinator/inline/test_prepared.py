"""Whatever changes, a prepared statement does what a node does that has never seen it.

Each planted fault disables one check of what was derived earlier. Some change must then show a difference.
"""

from __future__ import annotations

import signal
from collections.abc import AsyncIterator
from math import inf
from typing import Any
from unittest.mock import Mock

import msgspec
import pytest
from msgspec.structs import replace

from server.tests.unit.coordinator.database import data_services
from server.tests.unit.coordinator.inline.test_executor import _request
from server.tests.unit.coordinator.query_cluster import _LIMITS
from server.tests.unit.gateway.ddl.test_collection_changes import commit_truncate
from server.tests.unit.gateway.references import Shop
from server.tests.unit.inprocess import InProcess, colocate
from themis_server._generated.names import uuid_of_name
from themis_server.coordinator.inline import prepared
from themis_server.coordinator.inline.prepared import PreparedStatements
from themis_server.coordinator.query_manager import QueryManager
from themis_server.errors import ThemisServerError, not_ready
from themis_server.gateway.request.access import AccessEvent
from themis_server.gateway.request.collection_usage import CollectionUsage, tracking
from themis_server.gateway.resolution.catalog_lease import CatalogLease
from themis_server.gateway.resolution.resolver import Resolver
from themis_server.gateway.transactions.tokens import decode_reads
from themis_server.metadata.catalog import access
from themis_server.metadata.catalog.catalog import NO_EXTRAS, collection_key, namespace_key
from themis_server.metadata.catalog.graphs import EdgeDefinition, GraphRecord
from themis_server.metadata.catalog.records import FormerIds, IndexRecord, Quota
from themis_server.metadata.ddl import collection_changes, indexes
from themis_server.metadata.stores.protocol import Delete, Put
from themis_server.observability.instruments import Instruments
from themis_server.query.commit.pending import OpenTransaction
from themis_server.query.writes.placeholders import PREFIXES
from themis_server.security.rights import SYSTEM, Grant, Principal
from themis_server.shard.node_guard import NodeGuard
from themis_server.statemachine.commands.command import SetOwnership, encode_command
from themis_server.storage.ownership import Ownership

ANN = Principal("ann", "1")
STATEMENTS = [
    "FOR u IN users FILTER u._key == 'a' RETURN u.n",
    "FOR u IN users FILTER u.n > 0 SORT u.n LIMIT 2 RETURN u.id",
    "FOR u IN users FILTER u.id == 'b' RETURN u.n",
    "RETURN DOCUMENT(CONCAT('gue', 'sts/a')).n",
    "FOR v IN 1 OUTBOUND 'users/a' GRAPH 'social' RETURN v.n",
    "UPDATE 'c' WITH {seen: true} IN users RETURN NEW.n",
]


async def _no_worker(work: Any) -> Any:
    work.close()
    raise not_ready("it needs a worker")


class World(Shop):
    """A secured node, and the changes that can happen to it."""

    def __init__(self, node: InProcess) -> None:
        super().__init__(node)
        self.catalog, self.options, self.is_audited = node.catalog, {"principal": ANN}, False
        self.warm, self.cold = [
            QueryManager("node-1", Mock(), data_services(node, node.gateway), _LIMITS, node.clock, Instruments("0"))
            for _ in range(2)
        ]
        for manager in (self.warm, self.cold):
            manager._timer.cancel()
        self.events: list[AccessEvent] = []
        node.gateway.access.listeners.append(self.events.append)

    async def outcome(self, manager: QueryManager, text: str, **params: Any) -> Any:
        """Return the rows, the work done, and what was reported; or the error."""
        request = _request(text, params, prefer_inline=True, **self.options)
        usage = CollectionUsage(ANN, AccessEvent("data", "ann"), self.events.append)
        self.events.clear()
        try:
            with tracking(usage if self.is_audited else None):
                body = msgspec.json.decode((await manager.run(request, _no_worker)).body)
        except ThemisServerError as error:
            return error.code
        del body["extra"]["stats"]["execution_time_s"]
        body["extra"]["stats"].pop("write_id", None)
        return body["results"], body["extra"], set(usage.take()), set(self.events)

    async def outcomes(self, manager: QueryManager) -> list[Any]:
        if manager is self.cold:
            self.node.replicas._guards.clear()
        return [await self.outcome(manager, text) for text in STATEMENTS]

    async def store(self, key: str, record: Any) -> None:
        await self.catalog.commit({}, [Put(key, msgspec.json.encode(record))], NO_EXTRAS)

    async def grant(self, *grants: Grant) -> None:
        await self.store(access.USERS + "ann", access.UserRecord("1", 0, grants=grants))

    async def index(self, field: str) -> None:
        record = IndexRecord(0, field, "persistent", (field,), False, 0)
        await indexes.create(self.catalog, await self.collection("users"), record, lambda _: NO_EXTRAS)
        await self.build_indexes()

    def replica_of_no_key(self) -> Any:
        """Return one that only scans read. A read by key would wait for it."""
        replicas, owners = self.node.replicas.by_shard, {self.node.router.shard_of(uuid_of_name(key)) for key in "abc"}
        return replicas[min(replicas.keys() - owners)]

    async def fence(self) -> None:
        for collection in list(self.catalog.by_id.values()):
            await self.node.gateway.pending_fences.complete(collection)


CHANGES = []


def change(function):
    CHANGES.append(function)
    return function


@change
async def create_index(world):
    await world.index("id")


@change
async def drop_index(world):
    await indexes.drop(world.catalog, await world.collection("users"), "n", NO_EXTRAS)


@change
async def drop_graph(world):
    await world.graphs.drop("app", "social", NO_EXTRAS)


@change
async def drop_collection(world):
    await world.catalog.begin_drop_collection("app", "guests")


@change
async def begin_truncate(world):
    await commit_truncate(world.node, "users")


@change
async def truncate(world):
    await begin_truncate(world)
    await world.fence()


@change
async def swap_names(world):
    await drop_graph(world)
    for old, new in (("users", "previous"), ("guests", "users")):
        await collection_changes.rename(world.catalog, await world.collection(old), new, NO_EXTRAS)
    await world.fence()


@change
async def recreate_namespace_colocated(world):
    await world.catalog.begin_drop_namespace("app", force=True)
    await colocate(world.node, 2)
    await world.grant(Grant("app", "writer"))
    await world.put("users/a", n=7)


@change
async def convert_before_the_topology_arrives(world):
    users = await world.collection("users")
    await world.store(collection_key(users), replace(users.record, converted=FormerIds(users.id, 9, ())))


@change
async def set_schema(world):
    await world.define("users", schema={"properties": {"seen": {"const": False}}})


@change
async def find_that_rows_conform(world):
    await world.define("users", primary_key=("id",))
    schema = (await world.collection("users")).schema
    schema.conformance_checked_s = inf
    await world.outcomes(world.warm)
    schema.all_conform = True


@change
async def lose_the_catalog_lease(world):
    lease = world.node.gateway.resolver._lease
    lease._until_s, lease._catalog_sync = -inf, Mock(is_current=False)


@change
async def revoke(world):
    await world.grant(Grant("other", "writer"))


@change
async def demote(world):
    await world.grant(Grant("app", "reader"))


@change
async def remove_user(world):
    await world.catalog.commit({}, [Delete(access.USERS + "ann")], NO_EXTRAS)


@change
async def another_caller(world):
    world.options["principal"] = Principal("bob", "2")


@change
async def observe_another_caller(world):
    await world.store(access.MODE, "observe")
    await world.outcomes(world.warm)
    await another_caller(world)


@change
async def audit(world):
    world.is_audited = True


@change
async def bind_another_collection(world):
    world.options["bindings"] = ((("app", "users"), 999),)


@change
async def disable_rules(world):
    world.options["rules"] = ("-all",)


@change
async def use_up_a_new_quota(world):
    record = replace(world.catalog.namespace("app").record, quota=Quota(concurrent_queries=1))
    await world.store(namespace_key("app"), record)
    await world.outcomes(world.warm)
    world.node.gateway.request_quotas.begin_query("another", ANN, "app")


@change
async def install_snapshot(world):
    world.replica_of_no_key().view.installs += 1


@change
async def remove_replica(world):
    world.replica_of_no_key().view.removed = True


@change
async def move_ranges_unnoticed(world):
    replica = world.replica_of_no_key()
    await replica.propose(encode_command(SetOwnership(Ownership(replica.ownership.record.revision + 1, 9, (), True))))


@pytest.fixture
async def world() -> AsyncIterator[World]:
    handler = signal.getsignal(signal.SIGALRM)
    async with InProcess() as node:
        await node.go_by_newest_rules()
        world = World(node)
        for n, key in enumerate("abc", 1):
            await world.put(f"users/{key}", id=key, n=n)
        await world.put("guests/a", n=9)
        await world.put("knows/e", _from="users/a", _to="users/b")
        record = GraphRecord((EdgeDefinition("knows", ("users",), ("users",)),), (), 5)
        await world.graphs.create("app", "social", record, NO_EXTRAS)
        await world.index("n")
        await world.grant(Grant("app", "writer"))
        await world.store(access.MODE, "enforced")
        yield world
    signal.signal(signal.SIGALRM, handler)


async def _after(world: World, happen: Any) -> tuple[list[Any], list[Any]]:
    """Return the outcomes with prepared statements, and without."""
    before = await world.outcomes(world.warm)
    assert [one[0] for one in before] == [[1], ["a", "b"], [2], [9], [2], [3]]
    await happen(world)
    found, expected = await world.outcomes(world.warm), await world.outcomes(world.cold)
    assert expected != before, "the change must matter"
    return found, expected


@pytest.mark.parametrize("happen", CHANGES)
async def test_a_change_reaches_a_prepared_statement(world: World, happen: Any) -> None:
    found, expected = await _after(world, happen)
    assert found == expected


_repeat = Resolver.repeat


def _any_generation(resolver, context, earlier, **options):
    return _repeat(resolver, context, replace(earlier, generation=resolver._catalog.generation), **options)


def _with_context(**fields):
    return lambda resolver, context, *rest, **options: _repeat(resolver, replace(context, **fields), *rest, **options)


@pytest.mark.parametrize(
    ("happen", "owner", "name", "fault"),
    [
        (swap_names, Resolver, "repeat", _any_generation),
        (create_index, Resolver, "repeat", _any_generation),
        (another_caller, Resolver, "repeat", _with_context(principal=SYSTEM)),
        (audit, Resolver, "repeat", _with_context(usage=None)),
        (bind_another_collection, Resolver, "_resolves_each", lambda *_: True),
        (lose_the_catalog_lease, CatalogLease, "covers_all", lambda _: True),
        (find_that_rows_conform, PreparedStatements, "_has_settled", lambda *_: False),
        (disable_rules, prepared, "_options", lambda _: ()),
        (install_snapshot, NodeGuard, "is_intact", lambda _: True),
        (move_ranges_unnoticed, NodeGuard, "is_intact", lambda _: True),
    ],
)
async def test_a_planted_fault_is_noticed(world: World, monkeypatch, happen, owner, name, fault) -> None:
    monkeypatch.setattr(owner, name, fault)
    found, expected = await _after(world, happen)
    assert found != expected


async def test_each_variant_is_prepared_once(world: World, monkeypatch) -> None:
    monkeypatch.setattr(prepared, "default_plan", planner := Mock(wraps=prepared.default_plan))
    text = "FOR u IN @@of SORT u.n LIMIT @count RETURN u.n"
    for of, count, expected in [("users", 1, [1]), ("guests", 1, [9]), ("users", 2, [1, 2])] * 3:
        rows, *_ = await world.outcome(world.warm, text, count=count, **{"@of": of})
        assert rows == expected

    assert planner.call_count == 3


async def test_every_execution_in_a_transaction_reads_the_definition_of_its_graph(world: World) -> None:
    text, transaction = "FOR v IN 1 OUTBOUND 'users/a' GRAPH 'social' RETURN v.n", OpenTransaction(PREFIXES[0])
    request = _request(text, {}, prefer_inline=True, principal=ANN, validates_reads=True, transaction=transaction)
    for _ in range(2):
        body = msgspec.json.decode((await world.warm.run(request, _no_worker)).body)
        assert [name for _, name, *_ in decode_reads(body["transaction"]["reads"], "").graphs] == ["social"]
