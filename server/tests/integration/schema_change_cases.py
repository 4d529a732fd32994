"""Schema changes, each way their operations can end: part of the table of `cases`."""

from __future__ import annotations

from dataclasses import replace
from functools import partial
from typing import Any

from server.tests.integration.cases import Call, Case, Stage, call, reused

_LOADED = {"name": "loaded", "model": "document", "load": True}
LOAD = {"collections": [_LOADED]}
_ITEMS = {"items": [{"key": "a", "doc": {}}]}
_START, _COMMIT = "startSchemaChange", "commitSchemaChange"
_REFUSED: list[tuple[str, dict[str, Any]]] = [
    ("invalid_body", {"name": "no name"}),
    ("invalid_body", {"name": "docs", "drop": True, "indexes": []}),
    ("invalid_body", {"name": "docs", "replace": True}),
    ("invalid_body", {"name": "docs", "schema": {"schema": {"type": "nonsense"}}}),
    ("invalid_body", {"name": "docs", "indexes": [{"name": "a", "fields": ["a"]}, {"name": "a", "fields": ["b"]}]}),
    ("invalid_body", {"name": "cpu", "model": "timeseries", "indexes": [{"fields": ["a"], "unique": True}]}),
    ("collection_not_found", {"name": "nothing"}),
    ("collection_model_mismatch", {"name": "docs", "model": "graph"}),
    ("index_limit", {"name": "docs", "indexes": [{"fields": [f"f{number}"]} for number in range(65)]}),
    ("integer_out_of_range", {"name": "docs", "schema": {"schema": {"maximum": 2**70}}}),
]


def _with_docs(stage: Stage) -> str:
    namespace = stage.new_namespace()
    stage.client.call("createCollection", {"name": "docs", "model": "document"}, namespace=namespace, expect=201)
    return namespace


def loading(stage: Stage) -> dict[str, str]:
    """Return the place of a change that waits for its documents, in a namespace of its own."""
    begun = stage.client.call(_START, LOAD, namespace=(namespace := _with_docs(stage)), expect=202).json()
    return {"namespace": namespace, "change_id": begun["change_id"]}


def load_entities(stage: Stage) -> Call:
    """Return a valid load into a staging collection."""
    at = loading(stage)
    (staging,) = stage.client.call("getSchemaChange", at=at).json()["staging"]
    return call(_ITEMS, namespace=at["namespace"], collection=staging["name"])


def _start(collection: dict[str, Any], stage: Stage) -> Call:
    return call({"collections": [collection]}, namespace=_with_docs(stage))


def _commit(collection: dict[str, Any], stage: Stage) -> Call:
    return Call({"collections": [_LOADED, collection]}, parameters=loading(stage))


def _name_taken(stage: Stage) -> Call:
    at = loading(stage)
    stage.client.call("createCollection", {"name": "loaded", "model": "graph"}, namespace=at["namespace"], expect=201)
    return Call(LOAD, parameters=at)


def _reusing(operation: str, make: Any, stage: Stage) -> Call:
    return replace(make({"name": "docs"}, stage), headers=reused(stage, operation, make({"name": "docs"}, stage)))


SCHEMA_CHANGE_CASES = [
    *[
        case
        for operation, make in ((_START, _start), (_COMMIT, _commit))
        for case in (
            Case(operation, 202, partial(make, {"name": "docs", "indexes": [{"fields": ["a"]}]})),
            Case(operation, "idempotency_key_reused", partial(_reusing, operation, make)),
            *[Case(operation, code, partial(make, wrong)) for code, wrong in _REFUSED],
        )
    ],
    Case(_START, "collection_exists", partial(_start, _LOADED | {"name": "docs"})),
    Case(_COMMIT, "collection_exists", _name_taken),
    Case(_COMMIT, "invalid_body", lambda stage: Call({}, parameters=loading(stage))),
    Case(_COMMIT, "job_not_found", lambda _: call({}, namespace="spec", change_id="nothing")),
    Case(_COMMIT, "namespace_not_found", lambda _: call({}, namespace="nowhere", change_id="nothing")),
    Case("loadEntities", 200, load_entities),
    Case("loadEntities", "schema_change_conflict", lambda _: call(_ITEMS, namespace="spec", collection="docs")),
    Case("getSchemaChange", 200, lambda stage: Call(query="max_wait_ms=1", parameters=loading(stage))),
    Case("getSchemaChange", "job_not_found", lambda _: call(namespace="spec", change_id="nothing")),
    Case("getSchemaChange", "namespace_not_found", lambda _: call(namespace="nowhere", change_id="nothing")),
    Case("listSchemaChanges", 200, lambda stage: call(namespace=loading(stage)["namespace"], query="limit=1")),
    Case("listSchemaChanges", "namespace_not_found", lambda _: call(namespace="nowhere")),
    Case("listSchemaChanges", "invalid_cursor", lambda _: call(namespace="spec", query="cursor=abcd")),
]
