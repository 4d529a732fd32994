"""Executes calls with the Python SDK. Its further operations prepare the tasks of all SDKs."""

from __future__ import annotations

import sys
from contextlib import suppress
from typing import Any

import msgspec

import themis
from benchmarks.features.clients.protocol import EncodedCall, serve


def _execute(db: Any, call: EncodedCall) -> Any:
    target = db if call["collection"] is None else db.collection(call["collection"])
    method, args, options = call["method"], call["args"], call["options"]
    match method:
        case "transaction":
            return db.transaction(lambda transaction: [_execute(transaction, step) for step in args])
        case "iterate" | "stream":
            return list(getattr(target, method)(*args, **options))
        case "changes":
            return [{"key": one.key, "document": one.document} for one in target.changes(*args, **options)]
        case "explain":
            return str(target.explain(*args))
        case "position":
            return target.changes().position
        case "create_collection":
            with suppress(themis.AlreadyExists):
                db.admin.create_namespace(db.namespace)
            db.admin.create_collection(args[0], args[1] if args[1:] else "document")
        case "drop_collection":
            with suppress(themis.CollectionNotFound, themis.NamespaceNotFound):
                db.admin.drop_collection(*args)
        case "alter_namespace":
            db.admin.alter_namespace(db.namespace, **options)
        case "add_foreign_key":
            key = themis.ForeignKeyDefinition(fields=[args[1]], references=args[2])
            db.admin.set_schema(args[0], {}, foreign_keys=[key])
        case _:
            return getattr(target, method)(*args, **options)
    return None


def _plain(value: Any) -> Any:
    if isinstance(value, list):
        return list(value)
    if hasattr(value, "to_pylist"):
        return value.to_pylist()
    return value.to_dicts() if hasattr(value, "to_dicts") else value.to_dict("records")


if __name__ == "__main__":
    with themis.connect(sys.argv[1], timeout=600) as connection:
        serve(
            lambda namespace: connection.with_options(namespace=namespace),
            _execute,
            lambda report: msgspec.json.encode(report, enc_hook=_plain).decode(),
        )
