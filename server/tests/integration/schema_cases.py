"""Schemas of collections, each way their operations can end: part of the table of `cases`."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace

from server.tests.integration.cases import Call, Case, Stage, call, name, reused

_AT: dict[str, str] = {"namespace": "spec", "collection": "docs"}
_SCHEMA: Mapping[str, object] = {"schema": {"type": "object", "properties": {"a": {"type": "integer"}}}}
_NOT_THERE = {
    "namespace_not_found": {**_AT, "namespace": "nowhere"},
    "collection_not_found": {**_AT, "collection": "nothing"},
}


def _strict(stage: Stage) -> dict[str, str]:
    """Return the place of a collection whose documents have an integer `a`, if any."""
    at = {**_AT, "collection": stage.new_collection()}
    stage.client.call("setSchema", _SCHEMA, at=at, expect=200)
    return at


def _urn(stage: Stage) -> str:
    return f"urn:themis:document:spec:{_strict(stage)['collection']}:00000000-0000-4000-8000-000000000001"


def _of_series(stage: Stage) -> dict[str, str]:
    made = name()
    stage.client.call("createCollection", {"name": made, "model": "timeseries"}, namespace="spec", expect=201)
    return {**_AT, "collection": made}


def _patched(stage: Stage) -> Call:
    at = {**_strict(stage), "key": "there"}
    stage.client.call("putByKey", {"a": 1}, at=at, expect=201)
    return Call({"a": "text"}, parameters=at)


def _patched_urn(stage: Stage) -> Call:
    urn = _urn(stage)
    stage.client.call("putEntity", {"a": 1}, urn=urn, expect=201)
    return call({"a": "text"}, urn=urn)


def _query(stage: Stage) -> Call:
    return call({"namespace": "spec", "query": f"INSERT {{a: 'text'}} INTO {_strict(stage)['collection']}"})


_WRONG: list[dict[str, object]] = [
    {"schema": {"type": "nonsense"}},
    {"schema": {"$ref": "other.json"}},
    {"schema": {"pattern": "("}},
    {"schema": {}, "unique": [["a"]]},
    {"schema": {}, "references": []},
    {"schema": {}, "primary_key": ["a", "a"]},
    {"schema": {}, "checks": {"a": "LENGTH(docs) > 1"}},
    {"schema": {}, "checks": {"a": "NEW."}},
    {"schema": {}, "generated": {"a": "tomorrow"}},
]

SCHEMA_CASES = [
    Case("getCollectionSize", 200, lambda _: call(namespace="spec", collection="docs")),
    Case("getCollectionSize", "collection_not_found", lambda _: call(namespace="spec", collection="nothing")),
    Case("getCollectionSize", "namespace_not_found", lambda _: call(namespace="nowhere", collection="docs")),
    Case("checkSchema", 200, lambda _: call({"schema": {}}, namespace="nowhere", collection="nothing")),
    Case("checkIndex", 200, lambda _: call({"fields": ["lower(a)"]}, namespace="nowhere", collection="nothing")),
    Case("setSchema", 200, lambda stage: Call(_SCHEMA, parameters=_strict(stage))),
    Case(
        "setSchema",
        "idempotency_key_reused",
        lambda stage: replace(
            Call({"schema": {}}, parameters=(at := _strict(stage))),
            headers=reused(stage, "setSchema", Call(_SCHEMA, parameters=at)),
        ),
    ),
    *[
        Case("setSchema", "invalid_body", lambda _, wrong=wrong: Call(wrong, parameters=_AT))  # type: ignore[misc]
        for wrong in _WRONG
    ],
    Case("setSchema", "collection_model_mismatch", lambda stage: Call(_SCHEMA, parameters=_of_series(stage))),
    Case("getSchema", 200, lambda stage: Call(parameters=_strict(stage))),
    Case("dropSchema", 200, lambda stage: Call(parameters=_strict(stage))),
    Case(
        "dropSchema",
        "idempotency_key_reused",
        lambda stage: Call(
            parameters=_strict(stage), headers=reused(stage, "dropSchema", Call(parameters=_strict(stage)))
        ),
    ),
    *[
        Case(operation, expect, lambda _, body=body, at=at: Call(body, parameters=at))  # type: ignore[misc]
        for expect, at in _NOT_THERE.items()
        for operation, body in (("setSchema", _SCHEMA), ("getSchema", None), ("dropSchema", None))
    ],
    *[
        Case(
            operation, "schema_not_found", lambda stage: Call(parameters={**_AT, "collection": stage.new_collection()})
        )
        for operation in ("getSchema", "dropSchema")
    ],
    Case("putEntity", "schema_violation", lambda stage: call({"a": "text"}, urn=_urn(stage))),
    Case("putByKey", "schema_violation", lambda stage: Call({"a": 1.5}, parameters={**_strict(stage), "key": name()})),
    Case("insertEntity", "schema_violation", lambda stage: Call({"a": [1]}, parameters=_strict(stage))),
    Case("patchEntity", "schema_violation", _patched_urn),
    Case("patchByKey", "schema_violation", _patched),
    Case("queryAql", "schema_violation", _query),
    Case("runScript", "schema_violation", _query),
]
