"""Inline execution of lookups by key and by index, and when it hands a query to a worker."""

from __future__ import annotations

from collections.abc import AsyncIterator
from typing import Any, cast

import msgspec
import pytest

from server.tests.unit.inprocess import InProcess, prefix, uuid
from themis_server._generated.names import uuid_of_name
from themis_server.cache.entities import EntityCache
from themis_server.coordinator.inline import InlineExecutor
from themis_server.coordinator.inline_store import InlineSources
from themis_server.coordinator.inline_vectors import InlineVectorSearch
from themis_server.coordinator.request import QueryRequest
from themis_server.coordinator.statements import StatementCache
from themis_server.gateway import session
from themis_server.gateway.context import BACKGROUND
from themis_server.metadata import indexes
from themis_server.metadata.catalog import NO_EXTRAS
from themis_server.metadata.catalog_records import IndexRecord
from themis_server.shard.index_build import IndexBuilder
from themis_server.shard.read_guard import Consistency, Level
from themis_server.shard.step_sizes import StepSizes
from themis_server.statemachine.command import WriteOp
from themis_server.storage import keys, values
from themis_server.storage.engine import Overlay
from themis_server.worker.messages import Rows

BY_KEY = "FOR u IN users FILTER u._key == @key RETURN u"
KEYS = [uuid(1), uuid(2), "alice", 'Al "the" Ö\\']


class _Node:
    """Runs queries inline, as if a worker had reported each text as small."""

    def __init__(self, server: InProcess) -> None:
        self.server = server
        # Without capacity: the writes of these tests do not invalidate it.
        sources = InlineSources(EntityCache(server.state, 0), cast(InlineVectorSearch, None))
        self.executor = InlineExecutor(StatementCache(), sources, server.clock)
        self.session = ""
        self.extra: Any = None

    async def put(self, key: str, document: bytes, collection: str = "users", namespace: str = "app") -> None:
        is_name = len(key) != 36
        to = prefix(collection, namespace).text, uuid_of_name(key) if is_name else key
        await self.server.entities.write(BACKGROUND, WriteOp.PUT, *to, document, None, None, key if is_name else "")

    def run(self, text: str, params: dict[str, Any], **options: Any) -> Any:
        """Return the rows; None if the query has to wait or needs a worker."""
        self.executor.register(_request(text, params), Rows(b"", 0, False, b"", can_run_inline=True))
        request = _request(text, params, **options)
        reads = self.server.gateway.read_session(request.consistency)
        rows = self.executor.try_execute(request, reads)
        if rows is None:
            return None
        self.session, self.extra = session.render(reads.provenance.session), msgspec.json.decode(rows.extra)
        decoded = msgspec.json.decode(b"[%b]" % rows.json)
        assert (rows.rows, rows.count, rows.more) == (len(decoded), len(decoded), False)
        return decoded


def _request(text: str, params: dict[str, Any], **options: Any) -> QueryRequest:
    options = {"namespace": "app", "rows_max": 1000, **options}
    return QueryRequest(
        text=text, params=msgspec.json.encode(params), runtime_s=1, memory_bytes_max=1, idle_ttl_s=1, **options
    )


@pytest.fixture
async def node() -> AsyncIterator[_Node]:
    async with InProcess(document_bytes_max=100_000) as server:
        node = _Node(server)
        for key in KEYS:
            await node.put(key, b'{"name": "%b", "age": 1.50, "no": null, "a b": [{}]}' % key[:2].encode())
        await node.put("large", b'{"text": "%b"}' % (b"x" * 40_000))
        await node.put(uuid(3), b" { } ")
        yield node


@pytest.mark.parametrize("key", KEYS)
async def test_a_key_lookup_returns_the_document_its_session_and_statistics(node: _Node, key: str) -> None:
    (document,) = node.run(BY_KEY, {"key": key})
    (version,) = session.parse(node.session).values()
    assert version >= int(document.pop("_rev"))
    assert document == {"_key": key, "_id": f"users/{key}", "name": key[:2], "age": 1.5, "no": None, "a b": [{}]}
    assert (node.extra["stats"]["documents_looked_up"], node.extra["warnings"]) == (1, [])


@pytest.mark.parametrize(
    ("rest", "expected"),
    [
        ("LIMIT 1 RETURN u.name", ["al"]),
        ("RETURN {age: u.age, 'x y': u.`a b`, zip: u.zip}", [{"age": 1.5, "x y": [{}], "zip": None}]),
        ("RETURN {}", [{}]),
        ("RETURN {id: u._id, a: u.no.thing}", [{"id": "users/alice", "a": None}]),
        ("RETURN {[@key]: u.name}", [{"alice": "al"}]),
        ("&& u.age > 2 RETURN u", []),
        ("LIMIT 0 RETURN u", []),
        ("LIMIT 1, 1 RETURN u", []),
        ("FOR v IN users FILTER v._key == @key RETURN v.name", ["al"]),
    ],
)
async def test_the_whole_plan_runs(node: _Node, rest: str, expected: list[Any]) -> None:
    assert node.run(f"FOR u IN users FILTER u._key == @key {rest}", {"key": "alice"}) == expected


async def test_an_empty_document_has_only_system_attributes(node: _Node) -> None:
    assert [list(row) for row in node.run(BY_KEY, {"key": uuid(3)})] == [["_key", "_id", "_rev"]]


@pytest.mark.parametrize("key", ["", "a/b", uuid_of_name("alice"), "0000000A-0000-4000-8000-000000000000", 1])
async def test_another_spelling_of_a_key_matches_nothing(node: _Node, key: Any) -> None:
    await node.put(uuid(10), b"{}")
    assert not node.run(BY_KEY, {"key": key})


@pytest.mark.parametrize("params", [{"key": "nobody"}, {"key": "large"}, {"key": "alice", "more": "x"}, {}])
async def test_misses_large_documents_and_errors_are_not_answered_at_once(node: _Node, params: dict[str, Any]) -> None:
    assert node.run(BY_KEY, {"key": "alice"})
    assert node.run(BY_KEY, params) is None


async def test_prefer_inline_has_a_larger_budget_and_is_never_skipped(node: _Node) -> None:
    assert node.run(BY_KEY, {"key": "large"}) is None
    assert len(node.run(BY_KEY, {"key": "large"}, prefer_inline=True)) == 1


async def test_a_text_that_exceeded_its_budget_is_retried_later(node: _Node) -> None:
    assert node.run(BY_KEY, {"key": "large"}) is None
    assert [node.run(BY_KEY, {"key": "alice"}) is None for _ in range(17)] == [True] * 16 + [False]


@pytest.mark.parametrize(
    "options",
    [{"profile": True}, {"explain": True}, {"fragment_shards": (1,)}, {"namespace": "other"}, {"rules": ("-all",)}],
)
async def test_some_options_need_a_worker(node: _Node, options: dict[str, Any]) -> None:
    assert node.run(BY_KEY, {"key": "alice"}, count=True, fail_on_warning=True, rows_max=1, materialize=True)
    assert node.run(BY_KEY, {"key": "alice"}, consistency=Consistency(Level.EVENTUAL))
    assert node.run(BY_KEY, {"key": "alice"}, **options) is None


async def test_a_collection_parameter_is_part_of_the_plan(node: _Node) -> None:
    await node.put("alice", b"{}", "guests")
    text = "FOR u IN @@of FILTER u._key == @key RETURN u._id"
    for collection in ("users", "guests", "users"):
        assert node.run(text, {"@of": collection, "key": "alice"}) == [f"{collection}/alice"]


async def test_each_namespace_has_its_own_documents(node: _Node) -> None:
    await node.put("alice", b'{"name": "elsewhere"}', namespace="other")
    for namespace, name in [("app", "al"), ("other", "elsewhere"), ("app", "al")]:
        assert node.run(f"{BY_KEY}.name", {"key": "alice"}, namespace=namespace) == [name]


async def test_a_write_is_visible_at_once(node: _Node) -> None:
    assert node.run(f"{BY_KEY}.age", {"key": "alice"}) == [1.5]
    await node.put("alice", b'{"age": 2}')
    (document,) = node.run(BY_KEY, {"key": "alice"})
    assert list(session.parse(node.session).values()) == [int(document["_rev"])]
    assert node.run(f"{BY_KEY}.age", {"key": "alice"}) == [2]


async def test_a_cached_plan_does_not_read_a_dropped_collection(node: _Node) -> None:
    other = f"{BY_KEY}._id"
    assert node.run(BY_KEY, {"key": "alice"})
    assert node.run(other, {"key": "alice"})
    await node.server.catalog.begin_drop_collection("app", "users")  # its data still exists
    assert node.run(BY_KEY, {"key": "alice"}) is None
    await node.put("bob", b"{}")
    assert node.run(other, {"key": "alice"}) is None
    assert node.run(other, {"key": "bob"}) == ["users/bob"]


async def test_more_rows_than_one_batch_need_a_worker(node: _Node) -> None:
    text, params = "FOR u IN users FILTER u._key IN @keys RETURN u._key", {"keys": KEYS[:2]}
    assert [node.run(text, params, rows_max=rows_max) is None for rows_max in (1, 2, 3)] == [True, False, False]


# Index lookups

BY_TEAM = "FOR p IN players FILTER p.team == @team RETURN p"
LONG = "x" * 1100
TEAMS: list[Any] = [7, 7, 7.0, 7, "7", "7", 1, True, f"{LONG}a", f"{LONG}b", None, *[8] * 33]


@pytest.fixture
async def indexed(node: _Node) -> _Node:
    for number, team in enumerate(TEAMS):
        key = f"p{number}" if number % 2 else uuid(number + 1)
        await node.put(key, msgspec.json.encode({"team": team, "number": number}), "players")
    catalog = node.server.catalog
    wanted = IndexRecord(number=0, name="team", type="persistent", fields=("team",), sparse=False, created_ms=0)
    await indexes.create(catalog, catalog.collection("app", "players"), wanted, lambda _: NO_EXTRAS)
    indexing = IndexBuilder(node.server.replicas, catalog, StepSizes())
    while [steps async for steps in indexing.steps()]:
        pass
    return node


@pytest.mark.parametrize(
    ("team", "numbers"), [(7, [0, 1, 2, 3]), (7.0, [0, 1, 2, 3]), ("7", [4, 5]), (9, []), (1, [6]), (f"{LONG}a", [8])]
)
async def test_an_index_lookup_returns_exactly_the_matches(indexed: _Node, team: Any, numbers: list[int]) -> None:
    assert sorted(indexed.run(f"{BY_TEAM}.number", {"team": team})) == numbers
    assert sorted([row["number"] for row in indexed.run(BY_TEAM, {"team": team})]) == numbers


async def test_many_index_matches_need_a_worker(indexed: _Node) -> None:
    assert indexed.run(BY_TEAM, {"team": 7})
    assert indexed.run(BY_TEAM, {"team": 8}) is None


@pytest.mark.parametrize("now", [b'{"team": 2}', b'{"team": true}', None])
async def test_a_document_that_changes_after_its_entry_was_read_is_not_returned(
    indexed: _Node, monkeypatch: pytest.MonkeyPatch, now: bytes | None
) -> None:
    assert len(indexed.run(BY_TEAM, {"team": 1})) == 1
    read = indexed.server.state.multi_get

    def changed(wanted: list[bytes]) -> list[bytes | None]:
        return [now and values.pack(9, now)] if wanted[0].startswith(b"E") else read(wanted)

    monkeypatch.setattr(indexed.server.state, "multi_get", changed)
    assert indexed.run(BY_TEAM, {"team": 1}) == []


async def test_an_index_dropped_during_the_read_does_not_give_an_empty_result(
    indexed: _Node, monkeypatch: pytest.MonkeyPatch
) -> None:
    assert indexed.run(BY_TEAM, {"team": 7})
    state, collection = indexed.server.state, indexed.server.catalog.collection("app", "players").id

    def dropped(*_: object) -> list[bytes]:
        overlay = Overlay(state)
        overlay.delete(keys.indexes(1, collection))
        state.write(overlay)
        return []

    monkeypatch.setattr(state, "keys_within", dropped)
    assert indexed.run(BY_TEAM, {"team": 7}) is None
