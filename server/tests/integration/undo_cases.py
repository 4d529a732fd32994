"""Undos and reverts, each way their operations can end: part of the table of `cases`."""

from __future__ import annotations

from datetime import UTC, datetime
from functools import partial
from typing import Any

from server.tests.integration.cases import Call, Case, Stage, call, name
from tools.waiting import wait_for

_UNKNOWN = "0" * 16


def _written(stage: Stage, **members: Any) -> Call:
    """Return the undo of a write in a namespace of its own."""
    insert = {"namespace": (namespace := stage.new_namespace()), "query": "INSERT {} INTO docs"}
    stage.client.call("createCollection", {"name": "docs", "model": "document"}, namespace=namespace, expect=201)
    write_id = stage.client.call("queryAql", insert, expect=200).json()["extra"]["stats"]["write_id"]
    return call({"write_id": write_id, **members}, namespace=namespace)


def _reachable(stage: Stage, **members: Any) -> Call:
    """Return a revert to a time that has a restore point."""

    def reached() -> dict[str, str] | None:
        body = {"to": datetime.now(UTC).isoformat(), "collections": ["docs"]}
        return body if stage.client.call("revertWrites", body | {"dry_run": True}, at=at).status == 200 else None

    at = _written(stage).parameters
    return Call(wait_for(reached, "a restore point") | members, parameters=at)


def _started(stage: Stage) -> Call:
    undo = _written(stage)
    job_id = stage.client.call("undoWrite", undo.body, at=undo.parameters, expect=200).json()["job_id"]
    return call(query="max_wait_ms=1000", job_id=job_id, **undo.parameters)


def _reusing(stage: Stage, operation: str, first: Call) -> Call:
    headers = {"Idempotency-Key": name()}
    one, again = [stage.client.call(operation, first.body, headers=headers, at=first.parameters) for _ in range(2)]
    assert (again.json()["job_id"], again.header("idempotency-replayed")) == (one.json()["job_id"], "true")
    return Call(first.body | {"in_batches": True}, headers=headers, parameters=first.parameters)


def _copy(stage: Stage, **members: Any) -> Call:
    revert = _reachable(stage)
    body = {"to": revert.body["to"], "collection": "docs", "new_name": "copy"} | members
    return Call({key: value for key, value in body.items() if value is not None}, parameters=revert.parameters)


def _copy_again(stage: Stage) -> Call:
    copy, headers = _copy(stage), {"Idempotency-Key": name()}
    one, again = [
        stage.client.call("copyFromHistory", copy.body, headers=headers, at=copy.parameters) for _ in range(2)
    ]
    assert (again.json(), again.header("idempotency-replayed")) == (one.json(), "true")
    return Call(copy.body | {"new_name": "other"}, headers=headers, parameters=copy.parameters)


def _dropped(stage: Stage) -> Call:
    """Return the undo, or the purge, of a drop."""
    at = _written(stage).parameters
    dropped = stage.client.call("dropCollection", collection="docs", expect=200, **at)
    assert dropped.header("themis-write-id") == dropped.json()["write_id"]
    return Call({"write_id": dropped.json()["write_id"]}, parameters=at)


def _dropping(stage: Stage, operation: str, query: str = "") -> Call:
    at = _written(stage).parameters
    if operation == "dropNamespace":
        return Call(query="&".join(filter(None, ["force=true", query])), parameters=at)
    return Call(query=query, parameters=at | {"collection": "docs"})


def _not_undoable(stage: Stage, operation: str) -> Call:
    drop = _dropping(stage, operation, "undoable=true")
    at = drop.parameters | {"collection": "docs"}
    stage.client.call("alterCollection", {"options": {"history": False}}, at=at, expect=200)
    return drop


def _undone_drop(stage: Stage, operation: str) -> Call:
    drop, headers = _dropping(stage, operation), {"Idempotency-Key": name()}
    done = stage.client.call(operation, query=drop.query, headers=headers, at=drop.parameters, expect=200).json()
    at = {"namespace": drop.parameters["namespace"]}
    job_id = stage.client.call("undoWrite", {"write_id": done["write_id"]}, at=at, expect=200).json()["job_id"]
    assert stage.client.call("getUndo", query="max_wait_ms=20000", job_id=job_id, **at).json()["state"] == "done"
    return Call(query=drop.query, headers=headers, parameters=drop.parameters)


def _beyond_quota(stage: Stage, member: str, **quota: int) -> Call:
    at = _reachable(stage).parameters
    write_id = stage.client.call("dropCollection", collection="docs", expect=200, **at).json()["write_id"]
    stage.client.call("createCollection", {"name": "other", "model": "document"}, at=at, expect=201)
    stage.client.call("setQuota", quota, at=at, expect=200)
    return Call({member: write_id, "dry_run": True}, parameters=at)


_COPY = {"new_name": "copy", "before": _UNKNOWN}

UNDO_CASES = [
    Case("listWrites", 200, lambda stage: call(query="collection=docs&limit=1", **_written(stage).parameters)),
    Case("listWrites", "invalid_parameter", lambda _: call(query="since=2026-01-01T00:00:00", namespace="spec")),
    Case("listWrites", "invalid_cursor", lambda _: call(query="page=" + "f" * 18, namespace="spec")),
    Case("listWrites", "collection_not_found", lambda _: call(query="collection=nothing", namespace="spec")),
    Case("listWrites", "namespace_not_found", lambda _: call(namespace="nowhere")),
    *[
        Case(
            "eraseHistory",
            code,
            lambda _, body=body, at=at: call({"collection": "docs", "key": "a"} | body, namespace=at),
        )
        for code, body, at in (
            (200, {}, "spec"),
            ("invalid_body", {"key": ""}, "spec"),
            ("invalid_name", {"key": "x" * 300}, "spec"),
            ("collection_not_found", {"collection": "nothing"}, "spec"),
            ("namespace_not_found", {}, "nowhere"),
        )
    ],
    *[
        Case(operation, code, partial(make, operation=operation))
        for operation in ("dropNamespace", "dropCollection", "truncateCollection")
        for code, make in (("history_unavailable", _not_undoable), ("write_undone", _undone_drop))
    ],
    Case("purgeDrop", 200, _dropped),
    Case("purgeDrop", "invalid_body", lambda _: call({"write_id": "7f3a"}, namespace="spec")),
    Case("purgeDrop", "history_unavailable", lambda stage: call(_dropped(stage).body, namespace="spec")),
    Case("purgeDrop", "namespace_not_found", lambda _: call({"write_id": _UNKNOWN}, namespace="nowhere")),
    Case("undoWrite", 200, _dropped),
    Case("undoWrite", "quota_exceeded", partial(_beyond_quota, member="write_id", stored_bytes=1)),
    Case("revertWrites", "quota_exceeded", partial(_beyond_quota, member="before", collections=1)),
    Case("copyFromHistory", 200, _copy),
    Case("copyFromHistory", "idempotency_key_reused", _copy_again),
    Case("copyFromHistory", "collection_exists", lambda stage: _copy(stage, new_name="docs")),
    Case("copyFromHistory", "namespace_exists", lambda stage: _copy(stage, collection=None, new_name="spec")),
    Case("copyFromHistory", "collection_not_found", lambda stage: _copy(stage, collection="nothing")),
    Case("copyFromHistory", "invalid_body", lambda _: call({"new_name": "copy"}, namespace="spec")),
    Case("copyFromHistory", "history_unavailable", lambda _: call(_COPY, namespace="spec")),
    Case("copyFromHistory", "namespace_not_found", lambda _: call(_COPY, namespace="nowhere")),
    Case("undoWrite", 200, _written),
    Case("undoWrite", 200, lambda stage: _written(stage, dry_run=True)),
    Case("undoWrite", "idempotency_key_reused", lambda stage: _reusing(stage, "undoWrite", _written(stage))),
    Case("undoWrite", "invalid_body", lambda _: call({"write_id": "7f3a"}, namespace="spec")),
    Case("undoWrite", "history_unavailable", lambda _: call({"write_id": _UNKNOWN}, namespace="spec")),
    Case("undoWrite", "history_unavailable", lambda stage: call(_written(stage).body, namespace="spec")),
    Case("undoWrite", "namespace_not_found", lambda _: call({"write_id": _UNKNOWN}, namespace="nowhere")),
    Case("revertWrites", 200, _reachable),
    Case("revertWrites", "idempotency_key_reused", lambda stage: _reusing(stage, "revertWrites", _reachable(stage))),
    Case("revertWrites", "collection_not_found", lambda stage: _reachable(stage, collections=["nothing"])),
    *[
        Case("revertWrites", code, lambda _, body=body: call(body, namespace="spec"))
        for code, body in (
            ("invalid_body", {}),
            ("invalid_body", {"to": "2026-01-01T00:00:00Z", "before": _UNKNOWN}),
            ("invalid_body", {"to": "2026-01-01T00:00:00"}),
            ("invalid_body", {"before": _UNKNOWN, "where": "tenant == 1"}),
            ("invalid_body", {"before": _UNKNOWN, "where": ""}),
            ("invalid_body", {"before": _UNKNOWN, "collections": []}),
            ("history_unavailable", {"to": "2001-01-01T00:00:00Z"}),
        )
    ],
    Case("revertWrites", "namespace_not_found", lambda _: call({"before": _UNKNOWN}, namespace="nowhere")),
    Case("getUndo", 200, _started),
    Case("getUndo", "job_not_found", lambda _: call(namespace="spec", job_id="nothing")),
    Case("getUndo", "job_not_found", lambda stage: call(**_started(stage).parameters | {"namespace": "spec"})),
    Case("getUndo", "namespace_not_found", lambda _: call(namespace="nowhere", job_id="nothing")),
]
