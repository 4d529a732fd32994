"""Indexes and what is found by vectors, each way their operations can end: part of the table of `cases`."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import replace

from server.tests.integration.cases import Call, Case, Stage, call, name, reused, urn
from themis_server.metadata.ddl.indexes import INDEXES_MAX
from tools.waiting import wait_for

_AT: Mapping[str, str] = {"namespace": "spec", "collection": "docs"}


def _of(body: object = None, **more: str) -> Call:
    """Return a call about the collection docs."""
    return Call(body, parameters={**_AT, **more})


def _index() -> dict[str, object]:
    return {"fields": [name()]}


def _new(stage: Stage) -> str:
    """Return the name of an index of its own."""
    made = name()
    stage.client.call("createIndex", {"fields": [made], "name": made}, at=_AT, expect=202)
    return made


def _full(stage: Stage) -> str:
    """Return the name of a collection that has as many indexes as it may."""
    made = stage.new_collection()
    for _ in range(INDEXES_MAX):
        stage.client.call("createIndex", _index(), at={**_AT, "collection": made}, expect=202)
    return made


_NOT_THERE = {
    "namespace_not_found": {**_AT, "namespace": "nowhere"},
    "collection_not_found": {**_AT, "collection": "nothing"},
}

_INDEXES = [
    Case("createIndex", 202, lambda _: _of(_index())),
    Case("createIndex", "index_exists", lambda stage: _of({"fields": ["other"], "name": _new(stage)})),
    Case("createIndex", "index_limit", lambda stage: call(_index(), namespace="spec", collection=_full(stage))),
    Case(
        "createIndex",
        "idempotency_key_reused",
        lambda stage: replace(_of(_index()), headers=reused(stage, "createIndex", _of(_index()))),
    ),
    Case("listIndexes", 200, lambda _: _of()),
    Case("getIndex", 200, lambda stage: _of(index=_new(stage))),
    Case("dropIndex", 200, lambda stage: _of(index=_new(stage))),
    Case("verifyIndex", 200, lambda stage: _of(index=_new(stage))),
    Case(
        "dropIndex",
        "idempotency_key_reused",
        lambda stage: replace(_of(index=name()), headers=reused(stage, "dropIndex", _of(index=_new(stage)))),
    ),
    *[
        Case(operation, expect, lambda _, body=body, at=at: Call(body, parameters=at))  # type: ignore[misc]
        for expect, there in _NOT_THERE.items()
        for operation, body, at in (
            ("createIndex", {"fields": ["a"]}, there),
            ("listIndexes", None, there),
            ("getIndex", None, {**there, "index": "nothing"}),
            ("dropIndex", None, {**there, "index": "nothing"}),
            ("verifyIndex", None, {**there, "index": "nothing"}),
        )
    ],
    *[
        Case(operation, "index_not_found", lambda _: _of(index="nothing"))
        for operation in ("getIndex", "dropIndex", "verifyIndex")
    ],
]

_TAKEN = {"a": 1}
_FREE = "00000000-0000-4000-8000-000000000001"


def _unique(stage: Stage) -> dict[str, str]:
    """Return the place of the document `_FREE`, beside one that holds `_TAKEN` in a unique index."""
    at = {**_AT, "collection": stage.new_collection()}
    stage.client.call("createIndex", {"fields": ["a"], "unique": True}, at=at, expect=202)
    wait_for(lambda: stage.client.call("getIndex", at={**at, "index": "a"}).json()["state"] == "ready", "the index")
    stage.client.call("putByKey", _TAKEN, at={**at, "key": "holder"}, expect=201)
    stage.client.call("putByKey", {}, at={**at, "key": _FREE}, expect=201)
    return at


def _free_urn(stage: Stage) -> str:
    return f"urn:themis:document:spec:{_unique(stage)['collection']}:{_FREE}"


_VIOLATIONS: Mapping[str, Callable[[Stage], Call]] = {
    "putEntity": lambda stage: call(_TAKEN, urn=_free_urn(stage)),
    "patchEntity": lambda stage: call(_TAKEN, urn=_free_urn(stage)),
    "putByKey": lambda stage: Call(_TAKEN, parameters={**_unique(stage), "key": _FREE}),
    "patchByKey": lambda stage: Call(_TAKEN, parameters={**_unique(stage), "key": _FREE}),
    "insertEntity": lambda stage: Call(_TAKEN, parameters=_unique(stage)),
    "commitTransaction": lambda stage: call({"operations": [{"op": "put", "urn": _free_urn(stage), "doc": _TAKEN}]}),
    "runScript": lambda stage: call(
        {"namespace": "spec", "query": f"LET a = 1; INSERT {{a}} IN {_unique(stage)['collection']}"}
    ),
    "queryAql": lambda stage: call(
        {"namespace": "spec", "query": f"INSERT {{a: 1}} IN {_unique(stage)['collection']}"}
    ),
}
_INDEXES += [Case(operation, "unique_violation", make) for operation, make in _VIOLATIONS.items()]

_NEAR = {"embedding": [1.0, 0.5], "namespace": "spec", "collection": "docs"}


def _near_something(stage: Stage) -> Call:
    stage.client.call("putEntity", {"embedding": [1, 1]}, urn=urn(), expect=201)
    return call(_NEAR)


_VECTORS = [
    Case("vectorSearch", 200, _near_something),
    Case("vectorSearch", "invalid_body", lambda _: call(_NEAR | {"attribute": "nothing"})),
    *[
        Case("vectorSearch", "invalid_body", lambda _, wrong=wrong: call(_NEAR | {"filter": wrong}))  # type: ignore[misc]
        for wrong in ([None, None], False, "a", {"": 1}, {"a": {"$near": 1}})
    ],
    Case("vectorSearch", "integer_out_of_range", lambda _: call(_NEAR | {"filter": {"a": 1 << 64}})),
    Case("vectorSearch", "namespace_not_found", lambda _: call(_NEAR | {"namespace": "nowhere"})),
    Case("vectorSearch", "collection_not_found", lambda _: call(_NEAR | {"collection": "nothing"})),
]

INDEX_CASES = [*_INDEXES, *_VECTORS]
