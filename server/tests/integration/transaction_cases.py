"""The rows of the table in cases.py for transactions."""

from __future__ import annotations

import json
from typing import Any

from server.tests.integration.cases import IN_CLOSED, MIB, OTHER_MODEL, Call, Case, Stage, call, reused, urn


def commit(*operations: dict[str, Any], headers: dict[str, str] | None = None) -> Call:
    return call({"operations": list(operations)}, headers=headers)


def put(document: object, at: str | None = None, **more: object) -> dict[str, Any]:
    return {"op": "put", "urn": at or urn(), "doc": document, **more}


def _with_a_used_key(stage: Stage) -> Call:
    it = urn()
    return commit(put({"a": 2}, it), headers=reused(stage, "commitTransaction", commit(put({"a": 1}, it))))


def _against_a_schema(stage: Stage) -> Call:
    collection = stage.new_collection()
    schema = {"schema": {"required": ["a"]}}
    stage.client.call("setSchema", schema, namespace="spec", collection=collection, expect=200)
    return commit(put({}), put({}, urn(collection)))


_ROWS: list[tuple[int | str, Any]] = [
    (200, lambda _: commit()),
    (200, lambda stage: commit(put({}), {"op": "delete", "urn": stage.new_entity()}, {"op": "delete", "urn": urn()})),
    (200, lambda _: commit({"op": "check", "urn": urn(namespace="nowhere"), "if_match": 0})),
    ("transaction_conflict", lambda stage: commit(put({}), put({}, stage.entity, if_match=0))),
    ("entity_not_found", lambda _: commit(put({}), {"op": "patch", "urn": urn(), "doc": {}})),
    ("transaction_too_large", lambda _: commit(*[put({}) for _ in range(10_001)])),
    ("idempotency_key_reused", _with_a_used_key),
    ("schema_violation", _against_a_schema),
    ("invalid_urn", lambda _: commit(put({}, "x"))),
    ("invalid_name", lambda _: commit(put({}, name="another"))),
    ("collection_not_found", lambda _: commit(put({}, IN_CLOSED))),
    ("namespace_not_found", lambda _: commit({"op": "patch", "urn": urn(namespace="nowhere"), "doc": {}})),
    ("collection_model_mismatch", lambda _: commit(put({}, OTHER_MODEL))),
    ("document_not_object", lambda _: commit(put([]))),
    ("reserved_attribute", lambda _: commit(put({"_key": "a"}))),
    ("integer_out_of_range", lambda _: commit(put({"a": 1 << 64}))),
    ("document_too_large", lambda _: commit(put({"a": "x" * MIB}))),
    ("json_too_deep", lambda _: commit(put({"a": json.loads("[" * 65 + "]" * 65)}))),
]

TRANSACTION_CASES = [Case("commitTransaction", expect, make) for expect, make in _ROWS]
