"""A built-in adapter that translates adapter commands into plain HTTP requests.

It lets the SDK cases test a server too. It has no retries, routing or sessions, which the server cases do not need.
"""

from __future__ import annotations

import asyncio
from collections import deque
from collections.abc import Awaitable, Callable
from typing import Any, Final
from urllib.parse import quote

from themis_conformance.live.http import NoResponse, Response
from themis_conformance.live.problems import error_of
from themis_conformance.live.state import LiveServer

__all__ = ["PLAIN_FEATURES", "PlainHttp"]

PLAIN_FEATURES: Final = frozenset({"entities", "names", "queries", "scripts", "sql", "cancel"})

_TOP_LEVEL_OPTIONS: Final = ("batch_size", "query_id")
"""Query options in the SDKs that are top-level members of the HTTP request."""


class _ProblemError(Exception):
    """The server responded with an error."""

    def __init__(self, answer: Response) -> None:
        super().__init__(answer.status)
        self.answer = answer


class _Unsupported(Exception):
    """The command is not supported over plain HTTP."""


class _Rows:
    """Fetches the rows of a query batch by batch."""

    def __init__(
        self, ask: Callable[[str, str, Any], Awaitable[Any]], request: dict[str, Any], path: str = "/query/aql"
    ) -> None:
        self._ask = ask
        self._path = path
        self._request = request
        self._answer: dict[str, Any] | None = None
        self._left: deque[Any] = deque()
        self._fetched = 0

    async def next(self) -> dict[str, Any]:
        """Return the next row, or the end marker."""
        while not self._left:
            if self._answer is not None and "cursor" not in self._answer:
                return {"end": True}
            await self._fetch()
        return {"row": self._left.popleft()}

    async def _fetch(self) -> None:
        if self._answer is None:
            self._answer = await self._ask("POST", self._path, self._request)
        else:
            self._answer = await self._ask("POST", f"/query/cursor/{self._answer['cursor']}", {"after": self._fetched})
        self._left.extend(self._answer["results"])
        self._fetched += len(self._left)

    async def all(self) -> dict[str, Any]:
        """Return all rows, with warnings and statistics."""
        rows: list[Any] = []
        while "row" in (step := await self.next()):
            rows.append(step["row"])
        assert self._answer is not None
        return {"rows": rows, **self._answer["extra"]}

    async def close(self) -> dict[str, Any]:
        """Close the cursor if it is still open."""
        if self._answer is not None and "cursor" in self._answer:
            await self._ask("DELETE", f"/query/cursor/{self._answer['cursor']}", None)
        return {}


class PlainHttp:
    """Implements the adapter commands with HTTP requests."""

    def __init__(self, server: LiveServer) -> None:
        self._server = server
        self._namespace = ""
        self._streams: dict[str, _Rows] = {}
        self._running: dict[int, asyncio.Task[Any]] = {}
        self._next_id = 1
        self._ops: dict[str, Callable[[dict[str, Any]], Awaitable[Any]]] = {
            "get": self._get,
            "exists": self._exists,
            "put": self._put,
            "patch": self._patch,
            "delete": self._delete,
            "insert": self._insert,
            "query": lambda args: _Rows(self._ask, self._query(args)).all(),
            "run_script": lambda args: _Rows(self._ask, self._query(args), "/transactions/script").all(),
            "sql": lambda args: _Rows(self._ask, self._query(args), "/query/sql").all(),
            "explain": lambda args: self._ask("POST", "/query/explain", self._query(args)),
            "running_queries": lambda _: self._ask("GET", "/query/running"),
            "slow_queries": lambda _: self._ask("GET", "/query/slow"),
            "query_language": lambda _: self._ask("GET", "/query/language"),
            "stop_query": lambda args: self._ask("DELETE", f"/query/running/{quote(args['query_id'], safe='')}"),
        }

    # Adapter interface

    def send(self, do: str, **members: Any) -> tuple[int, asyncio.Future[dict[str, Any]]]:
        """Start a command and return its id and the future of its reply."""
        command_id, self._next_id = self._next_id, self._next_id + 1
        task = self._running[command_id] = asyncio.ensure_future(self._dispatch(do, members))
        reply: asyncio.Future[dict[str, Any]] = asyncio.ensure_future(_replied(task))
        reply.add_done_callback(lambda _: self._running.pop(command_id))
        return command_id, reply

    async def ask(self, do: str, **members: Any) -> dict[str, Any]:
        """Execute a command and return its reply."""
        _, reply = self.send(do, **members)
        return await reply

    @property
    def stderr_position(self) -> int:
        """Always 0, because there is no subprocess."""
        return 0

    def stderr_since(self, position: int) -> list[str]:
        """Return no lines, because there is no subprocess."""
        return []

    async def _dispatch(self, do: str, members: dict[str, Any]) -> Any:
        if do == "createClient":
            self._namespace = members["options"]["namespace"]
            return {}
        if do == "closeClient":
            return {}
        if do == "cancel":
            self._running[members["call"]].cancel()
            return {}
        if do == "stream":
            self._streams[members["iterator"]] = _Rows(self._ask, self._query(members["args"]))
            return {}
        if do == "next":
            return await self._streams[members["iterator"]].next()
        if do == "closeIterator":
            return await self._streams.pop(members["iterator"]).close()
        if do == "call" and members["op"] in self._ops:
            return await self._ops[members["op"]](members["args"])
        raise _Unsupported(f"{do} {members.get('op', '')}")

    # Requests

    async def _ask(self, method: str, target: str, value: Any = None) -> Any:
        return (await self._answer(method, target, value)).content()

    async def _answer(self, method: str, target: str, value: Any = None, conditions: Any = None) -> Response:
        answer = await self._server.call(method, target, value, conditions)
        if answer.status >= 400:
            raise _ProblemError(answer)
        return answer

    def _query(self, args: dict[str, Any]) -> dict[str, Any]:
        options = dict(args.get("options", {}))
        beside = {name: options.pop(name) for name in _TOP_LEVEL_OPTIONS if name in options}
        return {
            "query": args["query"],
            "params": args.get("params", {}),
            "namespace": self._namespace,
            "options": options,
            **beside,
        }

    def _place(self, args: dict[str, Any]) -> str:
        """Return an entity's request path, from its URN or its collection and key."""
        if "urn" in args:
            return f"/entity/{quote(args['urn'], safe='')}"
        key = quote(args["uuid"], safe="")
        return f"{self._collection(args)}/{key}"

    def _collection(self, args: dict[str, Any]) -> str:
        return f"/namespaces/{args.get('namespace', self._namespace)}/collections/{args['collection']}/entities"

    async def _get(self, args: dict[str, Any]) -> Any:
        return await _or_none(self._ask("GET", self._place(args)))

    async def _exists(self, args: dict[str, Any]) -> bool:
        return await _or_none(self._ask("GET", self._place(args))) is not None

    async def _put(self, args: dict[str, Any]) -> dict[str, Any]:
        target = f"{self._place(args)}{_model(args)}"
        return _written(await self._answer("PUT", target, args["data"], _conditions(args)))

    async def _insert(self, args: dict[str, Any]) -> str:
        written = _written(await self._answer("POST", f"{self._collection(args)}{_model(args)}", args["data"]))
        return str(written["urn"]).rpartition(":")[2]

    async def _patch(self, args: dict[str, Any]) -> dict[str, Any]:
        return _written(await self._answer("PATCH", self._place(args), args["changes"], _conditions(args)))

    async def _delete(self, args: dict[str, Any]) -> Any:
        answer = await _or_none(self._answer("DELETE", self._place(args), None, _conditions(args)))
        return None if answer is None else _written(answer)


async def _replied(task: asyncio.Task[Any]) -> dict[str, Any]:
    try:
        return {"value": await task}
    except _ProblemError as failed:
        return {"error": error_of(failed.answer)}
    except _Unsupported as unsupported:
        return {"unsupported": str(unsupported)}
    except NoResponse as error:
        return {"error": {"kind": "transport", "type": "Transport", "message": str(error)}}
    except asyncio.CancelledError:
        asking = asyncio.current_task()
        if asking is not None and asking.cancelling():
            raise  # the whole case was cancelled, not just this command
        return {"error": {"kind": "cancelled", "message": "cancelled"}}
    except (LookupError, TypeError, AttributeError) as error:
        return {"error": {"kind": "crash", "message": f"malformed response: {error!r}"}}


async def _or_none(answering: Awaitable[Any]) -> Any:
    try:
        return await answering
    except _ProblemError as failed:
        if error_of(failed.answer)["code"] == "entity_not_found":
            return None
        raise


def _model(args: dict[str, Any]) -> str:
    return f"?model={args['model']}" if "model" in args else ""


def _conditions(args: dict[str, Any]) -> dict[str, str]:
    """Build the conditional headers. Versions are quoted; `*` is not."""
    names = {"if_match": "If-Match", "if_none_match": "If-None-Match"}
    return {header: "*" if args[name] == "*" else f'"{args[name]}"' for name, header in names.items() if name in args}


def _written(answer: Response) -> dict[str, Any]:
    content: dict[str, Any] = answer.content()
    replayed = "idempotency-replayed" in answer.headers
    return {"urn": content["urn"], "version": content["version"], "created": answer.status == 201, "replayed": replayed}
