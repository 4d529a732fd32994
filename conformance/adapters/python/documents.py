"""The ops of the feature `documents`, which are methods of a collection handle."""

from __future__ import annotations

from typing import Any

from themis import Page

OPS = frozenset({"find", "find_one", "count", "update", "update_many", "update_where", "delete_where"})
_NOT_ARGUMENTS = {"op", "catch", "until_attempt", "collection", "namespace", "changes"}


def call(owner: Any, op: str, args: dict[str, Any]) -> Any:
    """Run an op on a client or a transaction. The result is awaitable if that is async."""
    handle = owner.collection(args["collection"], **{name: args[name] for name in args.keys() & {"namespace"}})
    named = {"key" if name == "uuid" else name: value for name, value in args.items() if name not in _NOT_ARGUMENTS}
    if "timeout_ms" in named:
        named["timeout"] = named.pop("timeout_ms") / 1000
    return getattr(handle, op)(**named, **args.get("changes", {}))


def shape(value: Any) -> Any:
    """Convert a result to its form in the protocol."""
    return {"items": list(value), "next": value.next_cursor} if isinstance(value, Page) else value
