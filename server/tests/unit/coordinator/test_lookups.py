"""Look-ups by key or by an index in AQL come out as the plan would: the same question is asked both ways."""

from __future__ import annotations

from collections.abc import AsyncIterator
from typing import Any, cast

import msgspec
import pytest

from server.tests.unit.inprocess import InProcess, prefix, uuid
from themis_server._generated.names import uuid_of_name
from themis_server.cache.entities import EntityCache
from themis_server.coordinator.inline import InlineExecutor
from themis_server.coordinator.inline_vectors import InlineVectorSearch
from themis_server.coordinator.lookups import Lookups
from themis_server.coordinator.request import QueryRequest
from themis_server.gateway import session
from themis_server.gateway.context import BACKGROUND
from themis_server.metadata import indexes
from themis_server.metadata.catalog import NO_EXTRAS, IndexRecord
from themis_server.shard.indexing import Indexing
from themis_server.shard.read_guard import Consistency, Level
from themis_server.shard.step_sizes import StepSizes
from themis_server.statemachine.command import WriteOp
from themis_server.storage import keys, values
from themis_server.storage.engine import Overlay
from themis_server.worker.messages import Rows

WHOLE = "FOR u IN users FILTER u._key == @key RETURN u"
NAMED = ["alice", 'Al "the" Ö\\', "large"]


class _Asker:
    """Asks as `Queries` does, of texts that a worker has found to be brief."""

    def __init__(self, node: InProcess) -> None:
        self.node = node
        self.lookups = Lookups(node.gateway, EntityCache(node.state, 0), node.clock)
        self.brief = InlineExecutor(node.clock, self.lookups, cast(InlineVectorSearch, None))

    async def put(self, key: str, document: bytes, collection: str = "users", namespace: str = "app") -> None:
        is_name = len(key) != 36
        to = prefix(collection, namespace).text, uuid_of_name(key) if is_name else key
        await self.node.entities.write(BACKGROUND, WriteOp.PUT, *to, document, None, None, key if is_name else "")

    def shortly(self, text: str, params: dict[str, Any], **more: Any) -> Any:
        """Return the answer of the short way; None if it does not know one."""
        found = self.lookups.answer_now(_asked(text, {}, **more), dict(params))
        return None if found is None else (*_told(found[0]), found[1])

    def at_length(self, text: str, params: dict[str, Any], **more: Any) -> Any:
        """Return the answer that running the plan gives; None if a worker has to be asked."""
        asked = _asked(text, params, **more)
        self.brief.keep(asked, Rows(b"", 0, False, b"", can_run_inline=True))
        reads = self.node.gateway.read_session(asked.consistency)
        rows = self.brief.answer_now(asked, reads)
        return None if rows is None else (*_told(rows), session.render(reads.sources.session))


def _asked(text: str, params: dict[str, Any], **more: Any) -> QueryRequest:
    given: dict[str, Any] = {"namespace": "app", "rows_max": 1000, **more}
    return QueryRequest(
        text=text, params=msgspec.json.encode(params), runtime_s=1, memory_bytes_max=1, idle_ttl_s=1, **given
    )


def _told(rows: Rows) -> tuple[bytes, int, bool | None, int | None, Any]:
    return rows.json, rows.rows, rows.more, rows.count, msgspec.json.decode(rows.extra)


@pytest.fixture
async def asker() -> AsyncIterator[_Asker]:
    async with InProcess(document_bytes_max=100_000) as node:
        asker = _Asker(node)
        for key in (uuid(1), uuid(2), *NAMED[:2]):
            await asker.put(key, b'{"name": "%b", "age": 1.50, "no": null, "a b": [{}]}' % key[:2].encode())
        await asker.put("large", b'{"text": "%b"}' % (b"x" * 40_000))
        await asker.put(uuid(3), b" { } ")
        yield asker


@pytest.mark.parametrize(
    "text",
    [
        WHOLE,
        "FOR u IN users FILTER @key == u._key RETURN u",
        "FOR u IN users FILTER u._key == @key LIMIT 1 RETURN u",
        "FOR u IN users FILTER u._key == @key RETURN u.name",
        "FOR u IN users FILTER u._key == @key RETURN {age: u.age, 'x y': u.`a b`, no: u.no, zip: u.zip}",
        "FOR u IN users FILTER u._key == @key RETURN {a: u.name, a: u.age}",
        "FOR u IN users FILTER u._key == @key RETURN {}",
        "FOR u IN users FILTER u._key == @key RETURN {a: u.name, b: u.name}",
        "FOR u IN users FILTER u._key == @key RETURN u._rev",
        "FOR u IN users FILTER u._key == @key RETURN {id: u._id}",
    ],
)
async def test_a_look_up_is_answered_as_its_plan_would(asker: _Asker, text: str) -> None:
    assert asker.shortly(text, {"key": uuid(1)}) is None
    for key in (uuid(1), uuid(2), uuid(3), *NAMED[:2]):
        expected = asker.at_length(text, {"key": key})
        assert expected[1] == 1
        assert asker.shortly(text, {"key": key}) == expected


@pytest.mark.parametrize(
    "text",
    [
        "FOR u IN users FILTER u._key == @key RETURN {a: u.no.thing}",
        "FOR u IN users FILTER u._key == @key RETURN {[@key]: u.name}",
        "FOR u IN users FILTER u._key == @key RETURN {...u}",
        "FOR u IN users FILTER u._key == @key RETURN @key",
        "FOR u IN users FILTER u._key == @key && u.age > 1 RETURN u",
        "FOR u IN users FILTER u._key IN [@key] RETURN u",
        "FOR u IN users FILTER u._key == @key FOR v IN users FILTER v._key == @key RETURN v",
        "RETURN DOCUMENT('users', @key)",
    ],
)
async def test_every_other_plan_is_run(asker: _Asker, text: str) -> None:
    assert asker.at_length(text, {"key": "alice"})[1] == 1
    assert asker.shortly(text, {"key": "alice"}) is None


@pytest.mark.parametrize(
    "params",
    [
        {"key": "nobody"},
        {"key": "large"},
        {"key": ""},
        {"key": "a/b"},
        {"key": uuid_of_name("alice")},
        {"key": "0000000A-0000-4000-8000-000000000000"},
        {"key": "alice", "more": "x"},
        {"other": "alice"},
        {},
    ],
)
async def test_what_is_not_plainly_there_is_looked_at_more_closely(asker: _Asker, params: dict[str, Any]) -> None:
    await asker.put(uuid(10), b"{}")
    assert asker.at_length(WHOLE, {"key": "alice"}) is not None
    assert asker.shortly(WHOLE, params) is None


@pytest.mark.parametrize(
    "more",
    [
        {"full_count": True},
        {"rules": ("-all",)},
        {"profile": True},
        {"explain": True},
        {"fragment_shards": (1,)},
        {"consistency": Consistency(Level.EVENTUAL)},
        {"namespace": "other"},
    ],
)
async def test_what_another_plan_may_answer_is_looked_at_more_closely(asker: _Asker, more: dict[str, Any]) -> None:
    params = {"key": "alice"}
    assert asker.at_length(WHOLE, params) is not None
    assert asker.shortly(WHOLE, params, **more) is None
    assert asker.shortly(WHOLE, params, count=True, fail_on_warning=True, rows_max=1, materialize=True) is not None


@pytest.mark.parametrize("limit", ["0", "1, 1", "@n"])
async def test_a_limit_may_leave_the_document_out(asker: _Asker, limit: str) -> None:
    text = f"FOR u IN users FILTER u._key == @key LIMIT {limit} RETURN u"
    params = {"key": "alice", **({"n": 0} if limit == "@n" else {})}
    assert asker.at_length(text, params)[1] == 0
    assert asker.shortly(text, params) is None


async def test_the_name_of_a_collection_is_a_part_of_the_plan(asker: _Asker) -> None:
    await asker.put("alice", b'{"from": "guests"}', "guests")
    text = "FOR u IN @@of FILTER u._key == @key RETURN u"
    for collection in ("users", "guests", "users"):
        params = {"@of": collection, "key": "alice"}
        assert asker.shortly(text, params) is None
        assert asker.at_length(text, params) == asker.shortly(text, params)
        assert f'"{collection}/alice"'.encode() in asker.shortly(text, params)[0]


async def test_each_namespace_has_its_own_documents(asker: _Asker) -> None:
    await asker.put("alice", b'{"from": "elsewhere"}', namespace="other")
    params = {"key": "alice"}
    here, there = asker.at_length(WHOLE, params), asker.at_length(WHOLE, params, namespace="other")
    assert here != there
    assert (asker.shortly(WHOLE, params), asker.shortly(WHOLE, params, namespace="other")) == (here, there)


async def test_what_is_written_or_dropped_is_seen_at_once(asker: _Asker) -> None:
    params = {"key": "alice"}
    first = asker.at_length(WHOLE, params)
    await asker.put("alice", b'{"age": 2}')
    second = asker.shortly(WHOLE, params)
    assert second != first
    assert second == asker.at_length(WHOLE, params)


async def test_another_collection_of_the_same_name_is_looked_into(asker: _Asker) -> None:
    other = "FOR u IN users FILTER u._key == @key RETURN u._id"
    alice, bob = {"key": "alice"}, {"key": "bob"}
    assert asker.at_length(WHOLE, alice) == asker.shortly(WHOLE, alice)
    assert asker.at_length(other, alice)[1] == 1
    await asker.node.catalog.begin_drop_collection("app", "users")  # its data is still there
    assert asker.shortly(WHOLE, alice) is None
    await asker.put("bob", b"{}")
    for text in (WHOLE, other):
        assert asker.shortly(text, alice) is asker.at_length(text, alice) is None
        assert asker.at_length(text, bob)[1] == 1
    assert asker.at_length(WHOLE, bob) == asker.shortly(WHOLE, bob)


async def test_more_rows_than_an_answer_takes_are_left_to_a_worker(asker: _Asker) -> None:
    text, params = "FOR u IN users FILTER u._key IN @keys RETURN u._key", {"keys": NAMED[:2]}
    assert [asker.at_length(text, params, rows_max=most) is None for most in (1, 2, 3)] == [True, False, False]


# By an index

BY_TEAM = "FOR p IN players FILTER p.team == @team RETURN p"
LONG = "x" * 1100
TEAMS: list[Any] = [7, 7, 7.0, 7, "7", "7", 1, True, f"{LONG}a", f"{LONG}b", None, *[8] * 33]


@pytest.fixture
async def indexed(asker: _Asker) -> _Asker:
    for number, team in enumerate(TEAMS):
        key = f"p{number}" if number % 2 else uuid(number + 1)
        await asker.put(key, msgspec.json.encode({"team": team, "number": number}), "players")
    catalog = asker.node.catalog
    wanted = IndexRecord(number=0, name="team", type="persistent", fields=("team",), sparse=False, created_ms=0)
    await indexes.create(catalog, catalog.collection("app", "players"), wanted, lambda _: NO_EXTRAS)
    indexing = Indexing(asker.node.replicas, catalog, StepSizes())
    while [steps async for steps in indexing.steps()]:
        pass
    return asker


@pytest.mark.parametrize("returned", ["p", "p.number", "{n: p.number, id: p._id, no: p.no}"])
@pytest.mark.parametrize(("team", "count"), [(7, 4), ("7", 2), (9, 0)])
async def test_a_look_up_by_an_index_is_answered_as_its_plan_would(
    indexed: _Asker, returned: str, team: str | int, count: int
) -> None:
    text = BY_TEAM.removesuffix("p") + returned
    expected = indexed.at_length(text, {"team": team})
    assert expected[1] == count
    assert indexed.shortly(text, {"team": team}) == expected


@pytest.mark.parametrize("team", [f"{LONG}a", 8, 2**53], ids=["same entry", "many", "no exact double"])
async def test_where_entries_do_not_say_all_the_plan_is_run(indexed: _Asker, team: str | int) -> None:
    assert indexed.at_length(BY_TEAM, {"team": 7}) is not None
    assert indexed.shortly(BY_TEAM, {"team": team}) is None


@pytest.mark.parametrize("now", [b'{"team": 2}', b'{"team": true}', None])
async def test_a_document_that_changes_after_its_entry_was_read_is_not_answered(
    indexed: _Asker, monkeypatch: pytest.MonkeyPatch, now: bytes | None
) -> None:
    assert indexed.at_length(BY_TEAM, {"team": 1})[1] == 1
    read = indexed.node.state.multi_get

    def changed(wanted: list[bytes]) -> list[bytes | None]:
        return [now and values.pack(9, now)] if wanted[0].startswith(b"E") else read(wanted)

    monkeypatch.setattr(indexed.node.state, "multi_get", changed)
    assert indexed.shortly(BY_TEAM, {"team": 1}) is None


async def test_an_index_that_is_dropped_while_it_is_read_does_not_say_that_there_is_nothing(
    indexed: _Asker, monkeypatch: pytest.MonkeyPatch
) -> None:
    assert indexed.at_length(BY_TEAM, {"team": 7}) is not None
    state, collection = indexed.node.state, indexed.node.catalog.collection("app", "players").id

    def dropped(*_: object) -> list[bytes]:
        overlay = Overlay(state)
        overlay.delete(keys.indexes(1, collection))
        state.write(overlay)
        return []

    monkeypatch.setattr(state, "keys_within", dropped)
    assert indexed.shortly(BY_TEAM, {"team": 7}) is None
