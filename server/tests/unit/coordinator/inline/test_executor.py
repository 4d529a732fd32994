"""Inline execution: its reads and writes, and when it hands a query to a worker."""

from __future__ import annotations

import asyncio
import signal
from collections.abc import AsyncIterator
from dataclasses import replace
from typing import Any, cast

import msgspec
import pytest

from server.tests.unit.inprocess import InProcess, prefix, refused, uuid
from themis_server._generated.names import uuid_of_name
from themis_server.cache.entities import CoherentEngine, EntityCache
from themis_server.coordinator.inline.executor import InlineExecutor
from themis_server.coordinator.inline.statements import PROBE_EVERY, StatementCache
from themis_server.coordinator.inline.store import InlineSources, InlineStore
from themis_server.coordinator.inline.time_slice import TimeSlice
from themis_server.coordinator.request import QueryLimits, QueryRequest
from themis_server.errors import ErrorCode, outcome_unknown
from themis_server.gateway.reads.read_session import ReadSession
from themis_server.gateway.request import session
from themis_server.gateway.request.context import BACKGROUND
from themis_server.gateway.series.executor import SeriesExecutor
from themis_server.gateway.series.reader import PointReader
from themis_server.gateway.shards.local_state import LocalState
from themis_server.metadata.catalog.catalog import NO_EXTRAS
from themis_server.metadata.catalog.records import IndexRecord
from themis_server.metadata.ddl import indexes
from themis_server.query.functions.registry import FUNCTIONS
from themis_server.query.planner.inline_checks import QUADRATIC, UNBOUNDED
from themis_server.shard.background.index_build import IndexBuilder
from themis_server.shard.background.step_sizes import StepSizes
from themis_server.shard.consistency.read_guard import Consistency, Level
from themis_server.statemachine.commands.command import WriteOp
from themis_server.storage import values
from themis_server.storage.engine import Overlay
from themis_server.worker.protocol.messages import Rows

BY_KEY = "FOR u IN users FILTER u._key == @key RETURN u"
KEYS = [uuid(1), uuid(2), "alice", 'Al "the" Ö\\']
_LIMITS = QueryLimits(
    running_max=1,
    waiting_max=0,
    cursors_max=1,
    wait_s=1,
    batch_bytes_max=1 << 20,
    row_bytes_max=1 << 20,
    memory_total_bytes_max=0,
    result_cache_bytes_max=0,
    slow_s=1,
    inline_s=0,
)


class _Node:
    """Runs queries inline, as if a worker had reported each text as small."""

    def __init__(self, server: InProcess, inline_s: float = 60) -> None:
        self.server = server
        # Without capacity: the driver's writes do not invalidate it.
        self.cache = EntityCache(server.state, 0)
        limits = replace(_LIMITS, inline_s=inline_s)
        unused, series = cast(Any, None), SeriesExecutor(PointReader(server.gateway, server.shards))
        sources = InlineSources(server.gateway, lambda _: None, self.cache, unused, unused, series, limits)
        self.executor = InlineExecutor(StatementCache(), sources, self._barrier, TimeSlice(inline_s), server.clock)
        self.session = ""
        self.shards: set[str] = set()
        self.extra: Any = None

    async def _barrier(self, reads: ReadSession, _: QueryRequest) -> bool:
        groups = [place.group for place in reads.placements()]
        return await reads.await_local_barriers(LocalState("node-1", self.server.state), groups, 5) == len(groups)

    async def put(self, key: str, document: bytes, collection: str = "users", namespace: str = "app") -> None:
        is_name = len(key) != 36
        to = prefix(collection, namespace).text, uuid_of_name(key) if is_name else key
        await self.server.entities.write(BACKGROUND, WriteOp.PUT, *to, document, None, None, key if is_name else "")

    async def run(self, text: str, params: dict[str, Any], **options: Any) -> Any:
        """Return the rows; None if the query needs a worker."""
        request = _request(text, params, **options)
        self.executor.register(request, Rows(b"", 0, False, b"", can_run_inline=True))
        reads, history = self.server.gateway.read_session(request.consistency), self.executor.history(request)
        rows = None if history is None else await self.executor.execute(request, reads, history)
        assert not self.server.state.views_held
        if rows is None:
            return None
        self.session, self.extra = session.render(reads.provenance.session), msgspec.json.decode(rows.extra)
        self.shards = reads.provenance.shards
        decoded = msgspec.json.decode(b"[%b]" % rows.json)
        assert (rows.rows, rows.count, rows.more) == (len(decoded), len(decoded), False)
        return decoded

    async def exceeds_budget(self, text: str, params: dict[str, Any]) -> bool:
        """Whether attempts fail in a way that pauses further ones, as errors do not."""
        results = [await self.run(text, params) for _ in range(2)]
        history = self.executor.history(_request(text, params))
        return results == [None, None] and history is not None and history.skip()


def _request(text: str, params: dict[str, Any], **options: Any) -> QueryRequest:
    options = {"namespace": "app", "rows_max": 1000, **options}
    return QueryRequest(
        text=text, params=msgspec.json.encode(params), runtime_s=60, memory_bytes_max=1 << 26, idle_ttl_s=1, **options
    )


@pytest.fixture
async def node() -> AsyncIterator[_Node]:
    handler = signal.getsignal(signal.SIGALRM)
    async with InProcess(document_bytes_max=100_000) as server:
        await server.go_by_newest_rules()
        node = _Node(server)
        for key in KEYS:
            await node.put(key, b'{"name": "%b", "age": 1.50, "no": null, "a b": [{}]}' % key[:2].encode())
        await node.put("large", b'{"text": "%b"}' % (b"x" * 70_000))
        await node.put(uuid(3), b" { } ")
        yield node
    signal.signal(signal.SIGALRM, handler)


@pytest.mark.parametrize("key", KEYS)
async def test_a_key_lookup_returns_the_document_its_session_and_statistics(node: _Node, key: str) -> None:
    (document,) = await node.run(BY_KEY, {"key": key})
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
    assert await node.run(f"FOR u IN users FILTER u._key == @key {rest}", {"key": "alice"}) == expected


async def test_an_empty_document_has_only_system_attributes(node: _Node) -> None:
    assert [list(row) for row in await node.run(BY_KEY, {"key": uuid(3)})] == [["_key", "_id", "_rev"]]


@pytest.mark.parametrize(
    ("key", "found"),
    [("", []), ("a/b", []), (uuid_of_name("alice"), ["alice"]), (uuid(10).upper(), [uuid(10)]), (1, [])],
)
async def test_another_spelling_of_a_key_matches_its_document(node: _Node, key: Any, found: list[str]) -> None:
    await node.put(uuid(10), b"{}")
    assert [row["_key"] for row in await node.run(BY_KEY, {"key": key})] == found


@pytest.mark.parametrize("params", [{"key": "large"}, {"key": "alice", "more": "x"}, {}])
async def test_large_documents_and_errors_need_a_worker(node: _Node, params: dict[str, Any]) -> None:
    assert await node.run(BY_KEY, {"key": "alice"})
    assert await node.run(BY_KEY, params) is None


async def test_a_text_that_keeps_exceeding_its_budget_is_rarely_attempted(node: _Node) -> None:
    text = f"LET unused = @n {BY_KEY}"
    for n in range(2):
        assert await node.run(text, {"key": "large", "n": n}) is None
    skipped = [await node.run(text, {"key": "alice", "n": 0}) is None for _ in range(PROBE_EVERY + 1)]
    assert skipped == [True] * (PROBE_EVERY - 1) + [False, False]
    assert await node.run(text, {"key": "large", "n": 2}) is None
    assert await node.run(text, {"key": "alice", "n": 0}) is None
    assert await node.run(text, {"key": "alice", "n": 0}, prefer_inline=True)


async def test_a_few_costly_executions_send_no_others_to_a_worker(node: _Node) -> None:
    text = f"LET unused = @n {BY_KEY}"
    for n, key in enumerate((["alice"] * 12 + ["large"] * 5) * 2 + ["alice"]):
        assert (await node.run(text, {"key": key, "n": n}) is None) == (key == "large")


async def test_cheap_and_costly_literals_have_separate_histories(node: _Node) -> None:
    cheap, costly = BY_KEY.replace("@key", "'alice'"), BY_KEY.replace("@key", "'large'")
    for _ in range(8):
        assert await node.run(costly, {}) is None
    assert await node.run(cheap, {})
    assert await node.exceeds_budget(costly, {})


@pytest.mark.parametrize(("documents", "is_paused"), [(10, False), (4000, True)])
def test_a_cheap_execution_on_a_worker_ends_the_pause(documents: int, is_paused: bool) -> None:
    statements = StatementCache()
    *costly, other = [_request(f"RETURN {n}", {}) for n in range(9)]
    statements.allow_inline(costly[0])
    history = statements.history(other)
    assert history is not None
    for request in costly:
        statements.record_failure(request, history)
        statements.record_worker(request, 5000)
    statements.record_worker(other, documents)
    assert history.skip() == is_paused


@pytest.mark.parametrize(
    "options",
    [{"profile": True}, {"explain": True}, {"namespace": "other"}, {"rules": ("-all",)}],
)
async def test_some_options_need_a_worker(node: _Node, options: dict[str, Any]) -> None:
    assert await node.run(BY_KEY, {"key": "alice"}, count=True, fail_on_warning=True, rows_max=1, materialize=True)
    assert await node.run(BY_KEY, {"key": "alice"}, idempotency_key="k")
    assert await node.run(BY_KEY, {"key": "alice"}, consistency=Consistency(Level.EVENTUAL))
    assert await node.run(BY_KEY, {"key": "alice"}, **options) is None


async def test_a_collection_parameter_is_part_of_the_plan(node: _Node) -> None:
    await node.put("alice", b"{}", "guests")
    text = "FOR u IN @@of FILTER u._key == @key RETURN u._id"
    for collection in ("users", "guests", "users"):
        assert await node.run(text, {"@of": collection, "key": "alice"}) == [f"{collection}/alice"]


async def test_each_namespace_has_its_own_documents(node: _Node) -> None:
    await node.put("alice", b'{"name": "elsewhere"}', namespace="other")
    for namespace, name in [("app", "al"), ("other", "elsewhere"), ("app", "al")]:
        assert await node.run(f"{BY_KEY}.name", {"key": "alice"}, namespace=namespace) == [name]


async def test_a_write_is_visible_at_once(node: _Node) -> None:
    assert await node.run(f"{BY_KEY}.age", {"key": "alice"}) == [1.5]
    await node.put("alice", b'{"age": 2}')
    (document,) = await node.run(BY_KEY, {"key": "alice"})
    assert list(session.parse(node.session).values()) == [int(document["_rev"])]
    assert await node.run(f"{BY_KEY}.age", {"key": "alice"}) == [2]


async def test_a_cached_plan_does_not_read_a_dropped_collection(node: _Node) -> None:
    other = f"{BY_KEY}._id"
    assert await node.run(BY_KEY, {"key": "alice"})
    assert await node.run(other, {"key": "alice"})
    await node.server.catalog.begin_drop_collection("app", "users")  # its data still exists
    assert await node.run(BY_KEY, {"key": "alice"}) is None
    await node.put("bob", b"{}")
    assert await node.run(other, {"key": "alice"}) == []
    assert await node.run(other, {"key": "bob"}) == ["users/bob"]


async def test_more_rows_than_one_batch_need_a_worker(node: _Node) -> None:
    text, params = "FOR u IN users FILTER u._key IN @keys RETURN u._key", {"keys": KEYS[:2]}
    assert [await node.run(text, params, rows_max=rows_max) is None for rows_max in (1, 2, 3)] == [True, False, False]


# Index lookups

BY_TEAM = "FOR p IN players FILTER p.team == @team RETURN p"
LONG = "x" * 1100
TEAMS: list[Any] = [7, 7, 7.0, 7, "7", "7", 1, True, f"{LONG}a", f"{LONG}b", None, *[8] * 70]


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
    assert sorted(await indexed.run(f"{BY_TEAM}.number", {"team": team})) == numbers
    assert sorted([row["number"] for row in await indexed.run(BY_TEAM, {"team": team})]) == numbers


async def test_the_fragments_of_a_query_divide_its_rows(indexed: _Node) -> None:
    text = f"{BY_TEAM}.number"
    parts = [await indexed.run(text, {"team": 8}, fragment_shards=shards) for shards in ((1, 2), (3, 4))]
    assert all(parts)
    assert [number for part in parts for (number,) in part] == await indexed.run(text, {"team": 8})


@pytest.mark.medium
@pytest.mark.parametrize("now", [b'{"team": 2, "number": -1}', None])
@pytest.mark.parametrize(
    "source", ["FILTER p.team == 7", "FILTER p.team < 8 SORT p.team LIMIT 9", "FILTER p.number < 9"]
)
async def test_a_query_does_not_see_what_is_written_while_it_runs(
    indexed: _Node, monkeypatch: pytest.MonkeyPatch, source: str, now: bytes | None
) -> None:
    text, state = (
        f"LET before = LENGTH(players) FOR p IN players {source} RETURN [before, p.number]",
        indexed.server.state,
    )
    expected, count = await indexed.run(text, {}), InlineStore.count

    def count_then_write(store: InlineStore, collection: Any) -> int:
        counted, overlay = count(store, collection), Overlay(state)
        overlay.pending = {key: now and values.pack(9, now) for key, _ in state.scan(b"E", b"F")}
        overlay.delete_range(b"A", b"B")
        CoherentEngine(state, indexed.cache).write(overlay)
        return counted

    monkeypatch.setattr(InlineStore, "count", count_then_write)
    assert await indexed.run(text, {}) == expected != []
    assert await indexed.run(text, {}) != expected


# The budget

_DOUBLED = " ".join([f"LET a{n + 1} = [a{n}, a{n}]" for n in range(40)])
_REPEATED = " ".join([f"LET a{n + 1} = (FOR i{n} IN 1..100 RETURN a{n})" for n in range(6)])
_EXPANDED = " ".join([f"LET a{n + 1} = @numbers[* RETURN a{n}]" for n in range(6)])
_GROUPED = " ".join([f"FOR i{n} IN 1..100 COLLECT g{n} = 1 INTO a{n + 1} = a{n}" for n in range(6)])
_GATHERED = " ".join([f"FOR i{n} IN 1..100 COLLECT AGGREGATE a{n + 1} = PUSH(a{n})" for n in range(6)])


@pytest.mark.parametrize(
    "text",
    [
        f"{_DOUBLED} RETURN a40",
        f"{_REPEATED} RETURN a6",
        f"{_EXPANDED} RETURN a6",
        f"{_GROUPED} RETURN a6",
        f"{_GATHERED} RETURN a6",
        f"{_REPEATED} INSERT {{a6}} INTO users",
        f"RETURN LENGTH(CONCAT({', '.join(['a0'] * 300)}))",
        "RETURN LENGTH(CONCAT_SEPARATOR(a0, @numbers))",
        "FOR i IN 1..3 SORT a0 RETURN i",
        "RETURN LENGTH(1..100000)",
        "RETURN 'a' =~ '(a+)+b'",
        "RETURN ['a'] ANY == CALL('SLEEP', 1000)",
    ],
)
async def test_what_could_not_be_interrupted_needs_a_worker(node: _Node, text: str) -> None:
    params = {"text": "x" * 5000, "numbers": list(range(100))}
    assert await node.exceeds_budget(f"LET a0 = @text LET unused = @numbers {text}", params)


@pytest.mark.parametrize(
    "text",
    [
        "FOR i IN 1..1000000000000 FILTER i < 0 && @text RETURN i",
        "FOR i IN 1..1000000000000 FILTER LEVENSHTEIN_DISTANCE(LEFT(@text, 999), i) < 0 RETURN i",
        "FOR i IN 1..1000000000000 FILTER LENGTH(TOKENS(CONCAT(@text, i), 'text_en')) < 0 RETURN i",
        "FOR i IN 1..1000000000000 FILTER @text LIKE CONCAT('%', @text, '_', i, '%') RETURN i",
        "INSERT {_key: 'early'} INTO users FOR i IN 1..1000000000000 FILTER i < 0 && @text RETURN i",
    ],
)
async def test_an_endless_query_is_interrupted_and_has_no_effect(node: _Node, text: str) -> None:
    assert await _Node(node.server, inline_s=0.005).exceeds_budget(text, {"text": "ab c" * 10_000})
    assert await _Node(node.server).run(BY_KEY, {"key": "early"}) == []


def test_the_functions_that_need_checks_exist() -> None:
    assert (UNBOUNDED | QUADRATIC) - {function.name for function in FUNCTIONS.values()} == {"=~", "!~"}


# Writes

BIRTHDAY = "FOR u IN users FILTER u._key IN @keys UPDATE u WITH {age: u.age + 1} IN users RETURN [NEW.age, NEW._rev]"


async def _ages(node: _Node) -> Any:
    return await node.run("FOR u IN DOCUMENT(users, @keys) RETURN u.age", {"keys": KEYS})


async def test_a_write_returns_its_committed_revisions_and_session(node: _Node) -> None:
    rows = await node.run(BIRTHDAY, {"keys": KEYS})
    assert node.extra["stats"]["writes_executed"] == len(KEYS)
    assert max(session.parse(node.session).values()) >= max([int(revision) for _, revision in rows])
    assert rows == await node.run("FOR u IN DOCUMENT(users, @keys) RETURN [u.age, u._rev]", {"keys": KEYS})
    assert await _ages(node) == [2.5] * 4


async def test_a_write_with_too_many_rows_is_left_to_a_worker_unwritten(node: _Node) -> None:
    assert await node.run(BIRTHDAY, {"keys": KEYS}, rows_max=3) is None
    assert await _ages(node) == [1.5] * 4


async def test_conflicting_writes_take_effect_exactly_if_they_return_rows(node: _Node) -> None:
    results = await asyncio.gather(*[node.run(BIRTHDAY, {"keys": KEYS[2:3]}) for _ in range(4)])
    assert [rows and rows[0][0] for rows in results] == [2.5, 3.5, 4.5, 5.5]
    assert await _ages(node) == [1.5, 1.5, 5.5, 1.5]


async def test_a_commit_with_an_unknown_outcome_is_not_repeated(node: _Node, monkeypatch: pytest.MonkeyPatch) -> None:
    service = node.server.gateway.transaction_service
    run = service.run

    async def lose_reply(*arguments: Any) -> None:
        await run(*arguments)
        raise outcome_unknown("the reply was lost")

    monkeypatch.setattr(service, "run", lose_reply)
    await refused(node.run(BIRTHDAY, {"keys": KEYS}), ErrorCode.OUTCOME_UNKNOWN)
    assert await _ages(node) == [2.5] * 4


async def test_a_read_waits_for_the_intents_of_an_acknowledged_write(
    node: _Node, monkeypatch: pytest.MonkeyPatch
) -> None:
    driver, unresolved = node.server.gateway.transaction_service.driver, []
    release = driver.start_release
    monkeypatch.setattr(driver, "start_release", unresolved.append)
    assert await node.run(BIRTHDAY, {"keys": KEYS})
    reading = asyncio.create_task(_ages(node))
    await asyncio.sleep(0)
    assert not reading.done()
    release(unresolved[0])
    assert await reading == [2.5] * 4
