"""The `transaction` op: runs a list of steps in a transaction, with either client."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

import documents
from arguments import Unsupported

from themis import ApiError, AsyncDatabaseTransaction, AsyncThemisClient, DatabaseTransaction, ThemisClient

JSON = dict[str, Any]
_CALLS = {
    "get": ("get", "uuid"),
    "exists": ("get", "uuid"),
    "batch_get": ("get_many", "uuids"),
    "put": ("put", "uuid", "data"),
    "insert": ("insert", "data"),
    "patch": ("patch", "uuid", "changes"),
    "delete": ("delete", "uuid"),
}
"""The method of each step by key, and its positional arguments."""


class _Raised(Exception):
    """Raised by the `raise` step."""


@contextmanager
def _catching(step: JSON, results: list[Any]) -> Iterator[None]:
    try:
        yield
    except ApiError:
        if not step.get("catch"):
            raise
        results.append("caught")


class Script:
    """Runs the steps of one `transaction` call and counts its attempts."""

    def __init__(self, args: JSON) -> None:
        if unexpected := set(args) - {"steps", "once", "max_attempts", "read_only", "cascades"}:
            raise Unsupported(f"unknown arguments for transaction: {sorted(unexpected)}")
        self._args = args
        self._attempts = 0
        self._mode = {name: args[name] for name in ("read_only", "cascades") if args.get(name)}

    def run(self, client: ThemisClient) -> JSON:
        """Run the steps with the blocking client."""

        def function(tx: DatabaseTransaction) -> list[Any]:
            self._attempts += 1
            results: list[Any] = []
            for step in self._args["steps"]:
                with _catching(step, results):
                    results.append(self._report(step, self._step(client, tx, step, results)))
            return results

        try:
            if self._args.get("once"):
                with client.transaction(**self._mode) as tx:
                    results = function(tx)
            else:
                results = client.run_transaction(function, max_attempts=self._args.get("max_attempts"), **self._mode)
        except _Raised:
            return {"raised": True, "attempts": self._attempts}
        return {"results": results, "attempts": self._attempts}

    async def run_async(self, client: AsyncThemisClient) -> JSON:
        """Run the steps with the async client."""

        async def function(tx: AsyncDatabaseTransaction) -> list[Any]:
            self._attempts += 1
            results: list[Any] = []
            for step in self._args["steps"]:
                pending = self._step(client, tx, step, results)
                with _catching(step, results):
                    results.append(self._report(step, pending and await pending))
            return results

        try:
            if self._args.get("once"):
                async with client.transaction(**self._mode) as tx:
                    results = await function(tx)
            else:
                results = await client.run_transaction(
                    function, max_attempts=self._args.get("max_attempts"), **self._mode
                )
        except _Raised:
            return {"raised": True, "attempts": self._attempts}
        return {"results": results, "attempts": self._attempts}

    def _step(self, client: Any, tx: Any, step: JSON, results: list[Any]) -> Any:
        op = step["op"]
        if self._skips(step):
            return None
        if op == "raise":
            raise _Raised
        if op == "query_outside":
            return client.query(step["query"])
        if op == "query":
            return tx.query(step["query"], step.get("params"))
        if op in documents.OPS:
            return documents.call(tx, op, step)
        if op not in _CALLS:
            raise Unsupported(f"unknown transaction step: {op}")
        given = {**step, "data": results[step["data_of"]]} if "data_of" in step else step
        conditions = {"if_match": step["if_match"]} if "if_match" in step else {}
        method, *names = _CALLS[op]
        return getattr(tx.collection(step["collection"]), method)(*[given[name] for name in names], **conditions)

    def _skips(self, step: JSON) -> bool:
        return bool(self._attempts > step.get("until_attempt", self._attempts))

    def _report(self, step: JSON, result: Any) -> Any:
        """Convert the result of a step to its form in the protocol."""
        match None if self._skips(step) else step["op"]:
            case None | "put" | "patch" | "delete":
                return None
            case "get":
                return _stored(result)
            case "batch_get":
                return list(map(_stored, result))
            case "exists":
                return result is not None
            case "insert":
                return result.key
            case _:
                return documents.shape(result)


def _stored(document: JSON | None) -> JSON | None:
    return document and {name: value for name, value in document.items() if name not in ("_key", "_rev")}
