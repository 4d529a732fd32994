"""The rows of the table in cases.py for the operations on documents, and for sequences."""

from __future__ import annotations

from typing import Any

from server.tests.integration.cases import Call, Case, Stage, call, name

DOCS = {"namespace": "spec", "collection": "docs"}
BAD_CURSOR = {**DOCS, "op": "find", "after": "x"}


def upsert(**members: Any) -> dict[str, Any]:
    return {**DOCS, "op": "update", "key": name(), "changes": {"set": {"a": 1}}, "upsert": True, **members}


def _after(first: dict[str, Any], second: dict[str, Any], *, same_key: bool = False) -> Any:
    def make(stage: Stage) -> Call:
        key, headers = name(), {"Idempotency-Key": name()} if same_key else {}
        stage.client.call("writeDocuments", upsert(key=key, changes=first), headers=headers, expect=200)
        return call(upsert(key=key, changes=second), headers=headers)

    return make


def _against_a_schema(stage: Stage) -> Call:
    collection = stage.new_collection()
    stage.client.call("setSchema", {"schema": {"required": ["b"]}}, namespace="spec", collection=collection, expect=200)
    return call(upsert(collection=collection))


def _sequence_at(value: object, *, same_key: bool = False) -> Any:
    def make(stage: Stage) -> Call:
        key, headers = name(), {"Idempotency-Key": name()} if same_key else {}
        body = upsert(collection="_sequences", key=key, changes={"set": {"value": value}})
        stage.client.call("writeDocuments", body, headers=headers, expect=200)
        return call(namespace="spec", sequence=key, headers=headers)

    return make


def _without_such_vectors(stage: Stage) -> Call:
    stage.client.call("writeDocuments", upsert(), expect=200)
    return call({**DOCS, "query": "", "vector": [1], "vector_field": "nothing"})


_WRITES: list[tuple[int | str, Any]] = [
    (200, lambda _: call(upsert())),
    (200, lambda _: call({**DOCS, "op": "delete_where", "filter": {"a": "none"}})),
    ("invalid_body", lambda _: call(upsert(filter={"a": 1}))),
    ("invalid_name", lambda _: call(upsert(key="a/b"))),
    ("entity_not_found", lambda _: call(upsert(upsert=False))),
    ("precondition_failed", lambda _: call(upsert(if_match=1))),
    ("collection_not_found", lambda _: call(upsert(namespace="closed"))),
    ("schema_violation", _against_a_schema),
    ("query_failed", _after({"set": {"a": True}}, {"inc": {"a": 1}})),
    ("integer_out_of_range", lambda _: call(upsert(changes={"set": {"a": 1 << 64}}))),
    ("document_too_large", _after({"set": {"a": "x" * 600_000}}, {"set": {"b": "x" * 600_000}})),
    ("idempotency_key_reused", _after({"inc": {"a": 1}}, {"inc": {"a": 2}}, same_key=True)),
]

DOCUMENT_CASES = [
    *[Case("writeDocuments", expect, make) for expect, make in _WRITES],
    Case("readDocuments", 200, lambda _: call({**DOCS, "op": "find", "filter": {"a": 1}, "sort": ["a"], "limit": 1})),
    Case("readDocuments", "invalid_cursor", lambda _: call(BAD_CURSOR)),
    Case("readDocuments", "integer_out_of_range", lambda _: call({**DOCS, "op": "count", "filter": {"a": 1 << 64}})),
    Case("search", 200, lambda _: call({**DOCS, "query": "", "facets": ["a"], "limit": 1})),
    Case("search", "integer_out_of_range", lambda _: call({**DOCS, "query": "", "filter": {"a": 1 << 64}})),
    Case("search", "query_failed", _without_such_vectors),
    Case("search", "namespace_not_found", lambda _: call({**DOCS, "query": "", "namespace": "nowhere"})),
    Case("search", "collection_not_found", lambda _: call({**DOCS, "query": "", "collection": "nothing"})),
    Case("queryInTransaction", "invalid_cursor", lambda _: call({"read": BAD_CURSOR})),
    Case("queryInTransaction", "precondition_failed", lambda _: call({"write": upsert(if_match=1)})),
    Case("nextValue", 200, lambda _: call(namespace="closed", sequence="invoice")),
    Case(
        "nextValue", "invalid_name", lambda _: call(namespace="spec", sequence="00000000-0000-0000-0000-000000000000")
    ),
    Case("nextValue", "collection_not_found", lambda _: call(query="collection=no", namespace="spec", sequence="n")),
    Case("nextValue", "query_failed", _sequence_at(2**53 - 1)),
    Case("nextValue", "idempotency_key_reused", _sequence_at(1, same_key=True)),
]
