"""The op `db`: methods of a database, its transactions and their handles.

A call is a generator that yields what the SDK returns, and is sent the result. So one text serves both clients.
"""

from __future__ import annotations

import inspect
from collections.abc import AsyncIterator, Generator, Iterator
from typing import Any

import models
from arguments import Unsupported

JSON = dict[str, Any]
Flow = Generator[Any, Any, Any]
_POSITIONAL = {
    "get": ("key",),
    "count": ("filter",),
    "find": ("filter",),
    "iterate": ("filter",),
    "insert": ("data",),
    "put": ("key", "data"),
    "rewrite": ("key", "data"),
    "patch": ("key", "changes"),
    "put_many": ("items",),
    "update": ("key",),
    "update_many": ("updates",),
    "update_where": ("filter",),
    "delete": ("key",),
    "delete_many": ("keys",),
    "delete_where": ("filter",),
    "truncate": (),
    "rename": ("new_name",),
}
_NAMED = {"return_document", "upsert", "primary_key", "generated", "skip_conflicts"}


def run(flow: Flow) -> Any:
    """Run a call on a blocking database."""
    try:
        value = next(flow)
        while True:
            value = flow.send(list(value) if isinstance(value, Iterator) else value)
    except StopIteration as end:
        return end.value


async def run_async(flow: Flow) -> Any:
    """Run a call on an async database."""
    try:
        value = next(flow)
        while True:
            if isinstance(value, AsyncIterator):
                value = [element async for element in value]
            value = flow.send(await value if inspect.isawaitable(value) else value)
    except StopIteration as end:
        return end.value


class Call:
    """One `db` op.

    Attributes:
        writes: What `on_write` has received.
    """

    def __init__(self, mode: str, kinds: dict[str, type[Any]], databases: dict[str, Any]) -> None:
        self.run = run if mode == "sync" else run_async
        self.writes: list[JSON] = []
        self._kinds = kinds
        self._databases = databases

    def of(self, db: Any, args: JSON) -> Flow:
        """Call a method of a database or a transaction, or of its handle."""
        options = {name: args[name] for name in args.keys() & _NAMED}
        if "timeout_ms" in args:
            options["timeout"] = args["timeout_ms"] / 1000
        if args.get("on_write"):
            options["on_write"] = lambda write: self.writes.append(_members(write, "write_id", "undoable"))
        kind = self._kinds[args["model"]] if "model" in args else None
        call = self._of_handle if args["method"] in _POSITIONAL else self._of_database
        result = yield from call(db, kind, args, options)
        return {"result": result, "writes": self.writes} if args.get("on_write") else result

    def _of_database(self, db: Any, kind: type[Any] | None, args: JSON, options: JSON) -> Flow:
        match args["method"]:
            case "query" | "sql" as method:
                return models.report(list((yield getattr(db, method)(args["query"], type=kind, **options))))
            case "next_value":
                return (yield db.next_value(args["name"], **options))
            case "transaction":
                return (yield db.transaction(lambda tx: self.run(self._steps(tx, args["steps"])), **options))
            case "set_schema":
                yield db.admin.set_schema(args["collection"], kind, **options)
            case "drop_collection":
                yield db.admin.drop_collection(args["collection"], **options)
            case "iterate_writes":
                writes = yield db.admin.iterate_writes(collection=args["collection"], **options)
                return [write.write_id for write in writes]
            case "undo":
                return _members((yield db.undo(args["write_id"], **options)), "state", "write_id")
            case other:
                raise Unsupported(f"unknown method: {other}")
        return None

    def _steps(self, tx: Any, steps: list[JSON]) -> Flow:
        results = []
        for step in steps:
            result = yield from self.of(tx, step)
            results.append(result)
        return results

    def _of_handle(self, db: Any, kind: type[Any] | None, args: JSON, options: JSON) -> Flow:
        handle = self._databases.get(args.get("owner", ""), db).collection(args["collection"], kind)
        handle = db.collection(handle) if "owner" in args else handle
        method, given = args["method"], dict(args)
        if method == "rewrite":
            method, given["data"] = "put", models.report((yield handle.get(args["key"]))) | args["data"]
        if "data" in given:
            given["data"] = models.build(kind, given["data"])
        if "items" in given:
            given["items"] = {key: models.build(kind, data) for key, data in args["items"].items()}
        if method in ("update", "update_where"):
            options |= args["changes"]
        if method in ("find", "iterate"):
            options["sort"] = "_key"
        result = yield getattr(handle, method)(*[given.get(name) for name in _POSITIONAL[method]], **options)
        if method in ("insert", "put", "patch"):
            return _members(result, "key", "write_id", "undoable", "document")
        if method == "rename":
            return (yield result.count())
        return None if method == "truncate" else models.report(list(result) if method == "find" else result)


def change(found: Any) -> JSON:
    """Serialize an item of a handle's feed."""
    return {"item": _members(found, "type", "key", "document", "before", "position")}


def _members(result: Any, *names: str) -> JSON:
    return {name: models.report(getattr(result, name, None)) for name in names}
