"""Queries: what is sent, what comes back, and what is never sent twice."""

from __future__ import annotations

import gc
import time
import warnings
from collections.abc import Callable
from typing import Any
from uuid import UUID

import pytest

import themis
from clients.python.tests.conftest import Connect
from clients.python.tests.scripted_queries import STATS, ScriptedQueries, wrong_query
from clients.python.tests.scripted_server import Fault, ScriptedServer, problem
from themis import (
    AsyncThemisClient,
    ConfigurationError,
    Conflict,
    EncodingError,
    QueryConflict,
    QueryError,
    QueryWarning,
    ThemisClient,
    TransportError,
    Unavailable,
    Urn,
)
from themis._flows.queries import may_write
from themis._generated.models import QueryOptions, QueryRequest
from themis.testing import FailureKind, FakeTransport, Request, Response, TransportFailure, json_response

NUMBERS = "FOR i IN 1..{} RETURN i"
INSERT = "FOR i IN 1..3 INSERT {n: i} INTO numbers"
RESULT = {
    "query_id": "q",
    "results": [1],
    "extra": {"warnings": [], "stats": {"writes_executed": 1, "writes_ignored": 0, **STATS}},
}


@pytest.fixture
def queries(server: ScriptedServer) -> ScriptedQueries:
    return ScriptedQueries(server)


def test_a_query_returns_all_rows_as_a_list(connect: Connect, server: ScriptedServer, queries: ScriptedQueries) -> None:
    rows = connect([server.url()]).with_options(batch_size=1000).query(NUMBERS.format(2500))
    assert rows == list(range(1, 2501))
    assert queries.after == [1000, 2000]
    assert rows.warnings == []
    assert rows.stats.documents_scanned == 0


def test_parameters_are_keywords_or_a_mapping(
    connect: Connect, server: ScriptedServer, queries: ScriptedQueries
) -> None:
    client = connect([server.url()], namespace="app")
    uuid = UUID("550e8400-e29b-41d4-a716-446655440000")
    client.query("RETURN @x", x=1, text="a")
    client.query("FOR d IN @@coll RETURN @id", {"@coll": "users"}, id=uuid)
    client.query("RETURN 1", mapping={"mapping": Urn("document", "app", "users", str(uuid))})
    assert [asked["params"] for asked in queries.bodies] == [
        {"x": 1, "text": "a"},
        {"@coll": "users", "id": str(uuid)},
        {"mapping": f"urn:themis:document:app:users:{uuid}"},
    ]
    assert {asked["namespace"] for asked in queries.bodies} == {"app"}


def test_aql_is_the_query_unless_one_is_given_by_position(
    connect: Connect, server: ScriptedServer, queries: ScriptedQueries
) -> None:
    client = connect([server.url()])
    client.query(aql="RETURN @x", x=1)
    client.query("RETURN @aql", aql="a")
    sent = [(asked["query"], asked["params"]) for asked in queries.bodies]
    assert sent == [("RETURN @x", {"x": 1}), ("RETURN @aql", {"aql": "a"})]
    with pytest.raises(TypeError, match="needs the query"):
        client.query(x=1)


def test_parameters_that_cannot_be_are_rejected_unsent(connect: Connect, server: ScriptedServer) -> None:
    client = connect([server.url()])
    with pytest.raises(ConfigurationError, match="the parameter x is given twice"):
        client.query("RETURN @x", {"x": 1}, x=2)
    with pytest.raises(EncodingError, match="a parameter cannot be encoded"):
        client.query("RETURN @x", x=float("nan"))
    assert not any(seen.method == "POST" for seen in server.log)


def test_a_query_asks_for_as_many_rows_at_once_as_there_may_be(
    connect: Connect, server: ScriptedServer, queries: ScriptedQueries
) -> None:
    assert len(connect([server.url()]).query(NUMBERS.format(2500))) == 2500
    assert queries.bodies[0]["batch_size"] == 100_000
    assert queries.after == []


# Errors


def test_an_error_shows_the_line_with_a_caret_under_the_position(
    connect: Connect, server: ScriptedServer, queries: ScriptedQueries
) -> None:
    queries.rejection = wrong_query(2, 7)
    with pytest.raises(QueryError) as caught:
        connect([server.url()]).query("// flights\nFOR f flights\nRETURN f")
    error = caught.value
    assert (error.code, error.error_num, error.line, error.column) == ("query_syntax", 1501, 2, 7)
    assert str(error).split("\n")[1:] == ["  FOR f flights", "        ^ line 2, column 7"]


@pytest.mark.parametrize(
    ("text", "column", "shown"),
    [
        ("\tRETURN x", 9, ["  \tRETURN x", "  \t       ^ line 1, column 9"]),
        ('RETURN "北京" + x', 15, ['  RETURN "北京" + x', "          \u3000\u3000    ^ line 1, column 15"]),
        ("RETURN", 7, ["  RETURN", "        ^ line 1, column 7"]),
        ("RETURN " + "1 + " * 100 + "x", 408, ["  " + "+ 1 " * 12 + "+ x", "  " + " " * 50 + "^ line 1, column 408"]),
        ("RETURN", 900, []),
    ],
)
def test_the_mark_stands_under_its_character(
    server: ScriptedServer, queries: ScriptedQueries, text: str, column: int, shown: list[str]
) -> None:
    queries.rejection = wrong_query(1, column)
    with ThemisClient([server.url()]) as client, pytest.raises(QueryError) as caught:
        client.query(text)
    assert str(caught.value).split("\n")[1:] == shown


def test_a_conflict_of_a_query_is_a_conflict_and_reports_what_was_written(
    connect: Connect, server: ScriptedServer, queries: ScriptedQueries
) -> None:
    queries.rejection = problem(409, "query_conflict", error_num=1210, writes_executed=2)
    with pytest.raises(QueryConflict) as caught:
        connect([server.url()]).query(INSERT)
    assert isinstance(caught.value, Conflict)
    assert caught.value.writes_executed == 2


# What is asked again, and what is not


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("FOR u IN users RETURN u", False),
        (
            "FOR u IN users RETURN {updated: u.updated_at, r: REMOVE_VALUE(u.a, 1), x: REGEX_REPLACE(u.b, 'a', 'b')}",
            False,
        ),
        ("insert {} into users", True),
        ("FOR i IN 1..3INSERT {} INTO users", True),
        ("FOR u IN users\nUpDaTe u WITH {} IN users", True),
        ("REMOVE{_key: 'a'}IN users", True),
        ("RETURN 1 // replace", True),
        ("UPSERT {} INSERT {} UPDATE {} IN users", True),
    ],
)
def test_a_query_with_a_write_keyword_may_write(text: str, expected: bool) -> None:
    assert may_write(text) is expected


@pytest.mark.parametrize("action", ["close_before", "close_after_commit", "truncate"])
def test_a_query_that_reads_is_retried_when_its_response_is_lost(
    connect: Connect, server: ScriptedServer, queries: ScriptedQueries, action: Any
) -> None:
    server.faults.append(Fault(action, "POST", "/query/aql"))
    assert connect([server.url()]).query(NUMBERS.format(3)) == [1, 2, 3]


@pytest.mark.parametrize("action", ["close_before", "close_after_commit", "truncate"])
def test_a_query_that_may_write_is_never_sent_twice_without_a_key(
    connect: Connect, server: ScriptedServer, queries: ScriptedQueries, action: Any
) -> None:
    server.faults.append(Fault(action, "POST", "/query/aql"))
    with pytest.raises(TransportError) as caught:
        connect([server.url()], idempotency_keys=False).query(INSERT)
    assert caught.value.outcome_unknown
    assert [seen.target for seen in server.entity_requests()] == ["/query/aql"]


def test_only_a_query_that_writes_carries_a_key() -> None:
    transport = FakeTransport(lambda _: json_response(200, RESULT))
    with ThemisClient(["http://a:8080"], transport=transport, discover=False) as client:
        client.with_options(query_idempotency_key="order-17").query(INSERT)
        client.query(INSERT)
        client.query("RETURN 1")
        with pytest.raises(ConfigurationError):
            client.with_options(query_idempotency_key="")
    given, generated, absent = [request.headers.get("Idempotency-Key") for request in transport.requests]
    assert (given, len(generated), absent) == ("order-17", 32, None)


def test_a_write_without_a_key_is_not_sent_again_although_a_response_allows_it(
    connect: Connect, server: ScriptedServer, queries: ScriptedQueries
) -> None:
    server.faults.append(Fault("status", "POST", "/query/aql", code="no_leader", retryable=True))
    with pytest.raises(Unavailable):
        connect([server.url()], idempotency_keys=False).query(INSERT)
    assert len(server.entity_requests()) == 1


def test_a_query_that_may_write_is_sent_again_when_it_reached_no_server() -> None:
    answers: list[Response | TransportFailure] = [
        TransportFailure(FailureKind.CONNECT, "refused", sent=False),
        json_response(200, RESULT),
    ]

    def answer(_: Request) -> Response:
        first = answers.pop(0)
        if isinstance(first, TransportFailure):
            raise first
        return first

    with ThemisClient(["http://fake"], transport=FakeTransport(answer)) as client:
        assert client.query(INSERT) == [1]


@pytest.mark.medium
def test_a_query_may_take_longer_than_an_attempt_and_its_node_is_not_taken_for_dead(server: ScriptedServer) -> None:
    ScriptedQueries(server)
    server.faults.append(Fault("delay", "POST", "/query/aql", delay_s=0.4))
    with ThemisClient([server.url()], retry=themis.RetryPolicy(attempt_timeout_s=0.1)) as client:
        assert client.query(NUMBERS.format(1)) == [1]
    assert len(server.entity_requests()) == 1


# Warnings


def test_warnings_are_python_warnings_at_the_calling_line(server: ScriptedServer, queries: ScriptedQueries) -> None:
    queries.warnings = 1
    with ThemisClient([server.url()]) as client, pytest.warns(QueryWarning, match="division by zero 0") as told:
        rows = client.query("RETURN 1 / 0")
    assert told[0].filename == __file__
    assert [(warning.code, warning.message) for warning in rows.warnings] == [(1562, "division by zero 0")]


async def test_warnings_reach_those_who_await(server: ScriptedServer, queries: ScriptedQueries) -> None:
    queries.warnings = 1
    async with AsyncThemisClient([server.url()]) as client:
        with pytest.warns(QueryWarning) as told:
            await client.query("RETURN 1 / 0")
    assert told[0].filename == __file__


# Plans


def test_a_plan_prints_as_its_text(connect: Connect, server: ScriptedServer, queries: ScriptedQueries) -> None:
    plan = connect([server.url()]).with_options(profile=True).explain(NUMBERS.format(3), x=1)
    assert str(plan) == repr(plan) == "FOR i\n  RETURN i"
    assert plan.steps == []
    assert queries.bodies[0]["options"] == {"profile": True}


# Streams


def stream_of(client: Any, *arguments: Any, **params: Any) -> Any:
    """The rows of either client's stream, as an ordinary iterator."""
    stream = getattr(client, "inner", client).stream(*arguments, **params)
    return stream if isinstance(client, ThemisClient) else client.each(stream)


def test_a_stream_fetches_rows_as_they_are_taken(
    connect: Connect, server: ScriptedServer, queries: ScriptedQueries
) -> None:
    client = connect([server.url()]).with_options(batch_size=10)
    rows = stream_of(client, NUMBERS.format(25), x=1)
    assert queries.bodies == []
    assert [next(rows) for _ in range(10)] == list(range(1, 11))
    assert queries.after == []
    assert list(rows) == list(range(11, 26))
    assert queries.after == [10, 20]
    assert queries.bodies[0]["params"] == {"x": 1}


def test_a_lost_response_loses_no_row(connect: Connect, server: ScriptedServer, queries: ScriptedQueries) -> None:
    client = connect([server.url()]).with_options(batch_size=10)
    server.faults.append(Fault("close_after_commit", "POST", "/query/cursor/"))
    assert list(stream_of(client, NUMBERS.format(25))) == list(range(1, 26))
    assert queries.after == [10, 10, 20]


@pytest.mark.medium
def test_a_stream_is_renewed_while_its_user_is_busy(
    connect: Connect, server: ScriptedServer, queries: ScriptedQueries
) -> None:
    client = connect([server.url()]).with_options(batch_size=10, idle_ttl_s=1)
    rows = stream_of(client, NUMBERS.format(25))
    assert next(rows) == 1
    wait_until(lambda: queries.after[:2] == [0, 0])
    assert list(rows) == list(range(2, 26))


def test_a_stream_that_is_closed_early_ends_its_query(server: ScriptedServer, queries: ScriptedQueries) -> None:
    with ThemisClient([server.url()]) as client:
        with client.with_options(batch_size=10).stream(NUMBERS.format(25)) as rows:
            assert next(rows) == 1
        assert queries.closed == 1
        assert list(rows) == []


async def test_an_async_stream_that_is_closed_early_ends_its_query(
    server: ScriptedServer, queries: ScriptedQueries
) -> None:
    async with AsyncThemisClient([server.url()]) as client:
        async with client.with_options(batch_size=10).stream(NUMBERS.format(25)) as rows:
            assert await anext(rows) == 1
        assert queries.closed == 1
        assert [row async for row in rows] == []


@pytest.mark.medium
def test_a_stream_that_is_abandoned_ends_its_query(
    connect: Connect, server: ScriptedServer, queries: ScriptedQueries
) -> None:
    client = connect([server.url()]).with_options(batch_size=10)
    for row in stream_of(client, NUMBERS.format(25)):
        if row == 3:
            break
    gc.collect()
    wait_until(lambda: queries.closed == 1)


def test_a_stream_that_was_never_begun_closes_without_a_request(
    server: ScriptedServer, queries: ScriptedQueries
) -> None:
    with ThemisClient([server.url()]) as client, client.stream(NUMBERS.format(25)):
        pass
    assert server.log == []


def test_a_stream_reports_each_warning_once(server: ScriptedServer, queries: ScriptedQueries) -> None:
    queries.warnings = 1
    with ThemisClient([server.url()]) as client, warnings.catch_warnings(record=True) as told:
        warnings.simplefilter("always")
        rows = client.with_options(batch_size=10).stream(NUMBERS.format(25))
        assert len(list(rows)) == 25
    assert [str(warning.message) for warning in told] == [f"division by zero {i} (AQL 1562)" for i in range(3)]
    assert len(rows.warnings) == 3
    assert rows.stats is not None


# Options


def test_options_of_queries_are_those_of_the_specification(
    connect: Connect, server: ScriptedServer, queries: ScriptedQueries
) -> None:
    options: dict[str, Any] = {
        "full_count": True, "count": True, "profile": True, "stream": False, "max_runtime_ms": 5000,
        "memory_limit": 1 << 24, "fail_on_warning": True, "max_warning_count": 5, "cache": False, "idle_ttl_s": 30,
        "consistency": "bounded", "max_lag_ms": 100, "atomic": True, "in_batches": False,
    }  # fmt: skip
    client = connect([server.url()]).with_options(**options, optimizer_rules=["-all"], batch_size=7, query_id="mine")
    client.query(NUMBERS.format(3))
    assert queries.bodies[0]["options"] == options | {"optimizer": {"rules": ["-all"]}}
    assert (queries.bodies[0]["batch_size"], queries.bodies[0]["query_id"]) == (7, "mine")
    assert set(QueryOptions.__struct_fields__) == options.keys() | {"optimizer"}
    assert set(QueryRequest.__struct_fields__) == set(queries.bodies[0])


def test_a_copy_with_options_shares_all_but_those(connect: Connect, server: ScriptedServer) -> None:
    client = connect([server.url()])
    other = client.with_options(namespace="app", timeout=5).with_options(max_lag_ms=5, consistency="bounded")
    other.put("document", "users", "alice", {})
    assert client.get("document", "users", "alice", namespace="app") == {}
    assert (client.namespace, other.namespace) == ("default", "app")
    assert server.connections == 1
    assert server.topology_fetches() == 1
    other.merge_session("shard_001:5")
    assert client.session_token == "shard_001:5"


@pytest.mark.parametrize(
    "options",
    [
        {"timeout": 0},
        {"namespace": "a b"},
        {"max_lag_ms": 5},
        {"consistency": "weak"},
        {"model": "tree"},
        {"optimizer_rules": "-all"},
    ],
)
def test_options_that_are_invalid_are_rejected(connect: Connect, server: ScriptedServer, options: Any) -> None:
    with pytest.raises(ConfigurationError):
        connect([server.url()]).with_options(**options)


def test_a_token_fetched_for_a_copy_is_there_for_all(server: ScriptedServer) -> None:
    tokens = iter(["one"])
    server.tokens_accepted = {"one"}
    with ThemisClient([server.url()], token=lambda: next(tokens)) as client:
        assert client.with_options(timeout=5).get("document", "users", "alice") is None
        assert client.get("document", "users", "alice") is None


def test_a_query_that_may_lag_reports_what_the_client_has_seen(
    connect: Connect, server: ScriptedServer, queries: ScriptedQueries
) -> None:
    client = connect([server.url()])
    client.query(NUMBERS.format(1))
    assert client.session_token == "shard_001:4096"
    client.with_options(consistency="eventual").query(NUMBERS.format(1))
    sent = [seen.headers.get("themis-session") for seen in server.log if seen.target == "/query/aql"]
    assert sent == [None, "shard_001:4096"]
    client.merge_session(",".join(f"shard_{number:04}:{1 << 52}" for number in range(400)))
    client.with_options(consistency="eventual").query(NUMBERS.format(1))
    assert queries.bodies[-1]["options"] == {"consistency": "strong"}


def wait_until(holds: Callable[[], bool]) -> None:
    deadline = time.monotonic() + 30
    while not holds():
        assert time.monotonic() < deadline
        time.sleep(0.01)
