"""Queries, each way they can end: part of the table of `cases`."""

from __future__ import annotations

from server.tests.integration.cases import Call, Case, Stage, call, name
from tools.waiting import wait_for


def ask(query: str, **request: object) -> Call:
    """Return the request of a query."""
    return call({"namespace": "spec", "query": query, **request})


def _cursor(stage: Stage) -> str:
    """Return a cursor that leads to rows."""
    body = {"query": "FOR i IN 1..3 RETURN i", "batch_size": 1}
    return str(stage.client.call("queryAql", body, expect=200).json()["cursor"])


def _failing(stage: Stage, query: str) -> str:
    """Return the cursor of a query that fails after its first row."""
    body = {"query": f"FOR i IN 1..2 RETURN i == 1 ? 1 : {query}", "batch_size": 1, "options": {"max_runtime_ms": 2000}}
    return str(stage.client.call("queryAql", body, expect=200).json()["cursor"])


def _new(stage: Stage) -> str:
    """Return a collection of its own with a document "there"."""
    collection = stage.new_collection()
    stage.client.call("putByKey", {}, namespace="spec", collection=collection, key="there", expect=201)
    return collection


def _detached(stage: Stage, query: str = "RETURN 1") -> Call:
    """Return a request about a detached query that has ended."""
    query_id = stage.client.call("startQuery", {"query": query}, expect=202).json()["query_id"]
    wait_for(
        lambda: stage.client.call("getDetachedQuery", query_id=query_id).json()["state"] in ("succeeded", "failed"),
        "the end of the query",
    )
    return call(query_id=query_id)


def _settle(query, **members):
    return call({"query": query, **members}, headers={"Idempotency-Key": name()})


ENDLESS = "LENGTH(FOR j IN 1..1000000000 FILTER j < 0 RETURN j)"

_ASKED = [
    case
    for operation in ("queryAql", "runScript")
    for case in (
        Case(operation, 200, lambda _: ask("FOR d IN docs LIMIT 1 RETURN d")),
        Case(operation, 200, lambda stage: ask("INSERT {a: 1} INTO @@c RETURN NEW", params={"@c": _new(stage)})),
        Case(operation, "query_conflict", lambda stage: ask(f"INSERT {{_key: 'there'}} INTO {_new(stage)}")),
        Case(operation, "entity_not_found", lambda stage: ask(f"REMOVE 'missing' IN {_new(stage)}")),
        Case(operation, "document_not_object", lambda stage: ask(f"INSERT 5 INTO {_new(stage)}")),
        Case(
            operation, "document_too_large", lambda stage: ask(f"INSERT {{a: REPEAT('x', 1100000)}} INTO {_new(stage)}")
        ),
        Case(operation, "integer_out_of_range", lambda _: ask("RETURN @n", params={"n": 1 << 70})),
    )
]

_BOTH = [
    case
    for operation in ("queryAql", "runScript", "queryExplain")
    for case in (
        Case(operation, "query_syntax", lambda _: ask("RETURN")),
        Case(operation, "query_invalid", lambda _: ask("RETURN x")),
        Case(operation, "query_unsupported", lambda _: ask('FOR d IN docs SEARCH NGRAM_MATCH(d.a, "b", 1) RETURN d')),
        Case(operation, "query_failed", lambda _: ask("RETURN FAIL('x')", options={"profile": True})),
        Case(operation, "query_limit", lambda _: ask(f"RETURN {'1' * 65_536}")),
    )
]

_FOLLOWED = [
    Case("queryExplain", 200, lambda _: ask("RETURN 1")),
    Case("queryNext", 200, lambda stage: call({}, cursor=_cursor(stage))),
    Case("queryNext", "cursor_not_found", lambda _: call({}, cursor="node-1-nothing-2")),
    Case("queryNext", "query_failed", lambda stage: call({}, cursor=_failing(stage, "FAIL('x')"))),
    Case("queryNext", "query_limit", lambda stage: call({}, cursor=_failing(stage, ENDLESS))),
    Case("queryClose", 200, lambda stage: call(cursor=_cursor(stage))),
    Case("queryRunning", 200, lambda _: call()),
    Case("queryStop", 200, lambda _: call(query_id=name())),
    Case("querySlow", 200, lambda _: call()),
    Case("startQuery", 202, lambda _: ask("RETURN 1")),
    Case("startQuery", "query_limit", lambda _: ask(f"RETURN {'1' * 65_536}")),
    Case("startQuery", "integer_out_of_range", lambda _: ask("RETURN @n", params={"n": 1 << 70})),
    Case("listDetachedQueries", 200, lambda _: call()),
    Case("getDetachedQuery", 200, _detached),
    Case("getDetachedQuery", "query_not_found", lambda _: call(query_id=name())),
    Case("listDetachedQueryRows", 200, _detached),
    Case("listDetachedQueryRows", "query_not_found", lambda _: call(query_id=name())),
    Case("listDetachedQueryRows", "query_rows_unavailable", lambda stage: _detached(stage, "RETURN")),
    Case("listDetachedQueryRows", "invalid_cursor", lambda _: call(query="cursor=abcd", query_id=name())),
    Case("exportDetachedQuery", 201, lambda stage: call({}, **_detached(stage).parameters)),
    Case("exportDetachedQuery", "query_not_found", lambda _: call({}, query_id=name())),
    Case(
        "exportDetachedQuery", "query_rows_unavailable", lambda stage: call({}, **_detached(stage, "RETURN").parameters)
    ),
    Case("settleQuery", 200, lambda _: _settle("RETURN 1")),
    Case("settleQuery", "query_limit", lambda _: _settle(f"RETURN {'1' * 65_536}")),
    Case("settleQuery", "integer_out_of_range", lambda _: _settle("RETURN @n", params={"n": 1 << 70})),
    Case("queryLanguage", 200, lambda _: call()),
]

_SQL = [
    Case("querySql", 200, lambda _: ask("SELECT count(*) FROM docs")),
    Case("querySql", "query_syntax", lambda _: ask("SELECT FROM FROM")),
    Case("querySql", "query_invalid", lambda _: ask("SELECT x")),
    Case("querySql", "query_unsupported", lambda _: ask("DELETE FROM docs")),
    Case("querySql", "query_failed", lambda _: ask("SELECT error('x')")),
    Case("querySql", "query_limit", lambda _: ask(f"SELECT {'1' * 65_536}")),
]

QUERY_CASES = [*_ASKED, *_BOTH, *_SQL, *_FOLLOWED]
