"""Saved queries, each way their operations can end: part of the table of `cases`."""

from __future__ import annotations

from server.tests.integration.cases import Case, Stage, call, name, reused

_QUERY = {"query": "FOR d IN docs RETURN d", "title": "All", "params": {"n": 1}, "view": "json"}


def _new(stage: Stage) -> str:
    """Return the name of a query of its own in the namespace spec."""
    made = name()
    stage.client.call("saveQuery", _QUERY, at={"namespace": "spec", "name": made}, expect=200)
    return made


def _saved(stage: Stage, text: str) -> str:
    made = name()
    stage.client.call("saveQuery", {"query": text}, at={"namespace": "spec", "name": made}, expect=200)
    return made


def _row_cases(operation: str) -> list[Case]:
    def case(expect: int | str, text: str) -> Case:
        return Case(operation, expect, lambda stage: call(namespace="spec", name=_saved(stage, text)))

    return [
        case(200, "RETURN {a: 1 / 0}"),
        case("query_failed", "RETURN FAIL('no')"),
        case("query_limit", "FOR i IN 0..100000 RETURN i"),
        Case(operation, "saved_query_not_found", lambda _: call(namespace="spec", name="nothing")),
    ]


def _full(stage: Stage) -> str:
    """Return a namespace that has as many queries as it may."""
    made = name()
    stage.client.call("createNamespace", {"name": made}, expect=201)
    for number in range(1000):
        stage.client.call("saveQuery", {"query": "RETURN 1"}, at={"namespace": made, "name": f"q{number}"}, expect=200)
    return made


SAVED_CASES = [
    *_row_cases("getSavedQueryJson"),
    *_row_cases("getSavedQueryCsv"),
    Case("saveQuery", 200, lambda _: call(_QUERY, namespace="spec", name=name())),
    Case("saveQuery", 200, lambda stage: call({"query": "RETURN 1"}, namespace="spec", name=_new(stage))),
    Case("saveQuery", "saved_query_limit", lambda stage: call(_QUERY, namespace=_full(stage), name="more")),
    Case("saveQuery", "precondition_failed", lambda _: call(_QUERY | {"if_version": 1}, namespace="spec", name=name())),
    Case("saveQuery", "namespace_not_found", lambda _: call(_QUERY, namespace="nowhere", name="a")),
    Case(
        "saveQuery",
        "idempotency_key_reused",
        lambda stage: call(
            _QUERY,
            namespace="spec",
            name=name(),
            headers=reused(stage, "saveQuery", call(_QUERY, namespace="spec", name=name())),
        ),
    ),
    Case("listSavedQueries", 200, lambda stage: call(namespace="spec", query=f"limit=1&{_new(stage)[:0]}")),
    Case("listSavedQueries", "namespace_not_found", lambda _: call(namespace="nowhere")),
    Case("listSavedQueries", "invalid_cursor", lambda _: call(namespace="spec", query="cursor=abcd")),
    Case("dropSavedQuery", 200, lambda stage: call(namespace="spec", name=_new(stage))),
    Case("dropSavedQuery", "saved_query_not_found", lambda _: call(namespace="spec", name="nothing")),
    Case("dropSavedQuery", "namespace_not_found", lambda _: call(namespace="nowhere", name="nothing")),
    Case(
        "dropSavedQuery",
        "idempotency_key_reused",
        lambda stage: call(
            namespace="spec",
            name=name(),
            headers=reused(stage, "dropSavedQuery", call(namespace="spec", name=_new(stage))),
        ),
    ),
]
