"""Schema changes through the Python SDK, with their definitions as plain values."""

from __future__ import annotations

from collections.abc import Mapping
from contextlib import suppress
from typing import Any

import msgspec

from themis import NotFound, ThemisClient
from themis._generated.models import SchemaChange, SchemaChangeRequest
from tools.waiting import wait_for

ENDS = ("done", "failed", "canceled")
Rows = Mapping[str, Mapping[str, Any]]
"""Documents by key."""


def _arguments(collections: tuple[Any, ...], more: Mapping[str, Any]) -> dict[str, Any]:
    body = msgspec.json.encode({"collections": collections, **more})
    return msgspec.structs.asdict(msgspec.json.decode(body, type=SchemaChangeRequest))


def start(db: ThemisClient, *collections: Any, **more: Any) -> SchemaChange:
    return db.start_schema_change(**_arguments(collections, more))


def commit(db: ThemisClient, begun: SchemaChange, *collections: Any, **more: Any) -> SchemaChange:
    return db.commit_schema_change(begun.change_id, **_arguments(collections, more))


def ended(db: ThemisClient, begun: SchemaChange) -> SchemaChange:
    def outcome() -> SchemaChange | None:
        found = db.get_schema_change(begun.change_id, max_wait_ms=5000)
        return found if found.state in ENDS else None

    return wait_for(outcome, "the end of the change", timeout_s=240)


def checked_state(db: ThemisClient, name: str) -> str:
    """Return the state of a schema once it is known. A shard's new leader validates its documents again."""

    def state() -> str | None:
        found = db.get_schema(name).state
        return None if found == "checking" else found

    return wait_for(state, f"the validation of {name}", timeout_s=120)


def change(db: ThemisClient, *collections: Any, **more: Any) -> SchemaChange:
    """Return the outcome of a change that loads nothing."""
    return ended(db, start(db, *collections, **more))


def fill(db: ThemisClient, begun: SchemaChange, rows: Mapping[str, Rows]) -> None:
    for one in begun.staging:
        if documents := rows.get(one.collection):
            db.collection(one.name).put_many(documents)


def load(db: ThemisClient, rows: Mapping[str, Rows], *collections: Any, **more: Any) -> SchemaChange:
    """Return the outcome of a change that loads documents, by collection."""
    fill(db, begun := start(db, *collections, **more), rows)
    return ended(db, commit(db, begun, *collections, **more))


def table(name: str, parent: str = "", **more: Any) -> dict[str, Any]:
    """Return a table to load, with a primary key, a check, a unique and a plain index, and maybe a foreign key."""
    schema = {
        "schema": {"required": ["id", "code"], "properties": {"id": {"type": "integer"}}},
        "primary_key": ["id"],
        "checks": {"positive": "NEW.amount > 0"},
        "foreign_keys": [{"name": "parent", "fields": ["parent"], "references": parent}] if parent else [],
    }
    indexes = [{"name": "code", "fields": ["code"], "unique": True}, {"name": "amount", "fields": ["amount"]}]
    return {"name": name, "model": "relational", "schema": schema, "indexes": indexes, "load": True, **more}


def rows_of(count: int, **more: Any) -> dict[str, dict[str, Any]]:
    """Return valid documents for a `table`."""
    return {str(n): {"id": n, "code": f"c{n}", "amount": n + 1, "parent": n, **more} for n in range(count)}


def contents(db: ThemisClient) -> dict[str, Any]:
    """Return all that a namespace shows: options, schemas, indexes, documents and graphs."""
    found: dict[str, Any] = {"graphs": db.list_graphs()}
    for one in db.list_collections():
        documents = list(db.query("FOR d IN @@c SORT d._key RETURN d", {"@c": one.name}))
        indexes = [(index.name, index.fields, index.unique, index.state) for index in db.list_indexes(one.name)]
        schema = None
        with suppress(NotFound):
            schema = db.get_schema(one.name)
        definition = schema and (schema.schema, schema.primary_key, schema.checks, schema.foreign_keys)
        found[one.name] = one, indexes, definition, documents
    return found
