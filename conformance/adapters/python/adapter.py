"""Conformance adapter for themis-python: implements conformance/PROTOCOL.md over stdin and stdout.

Each sync call runs in its own thread; async calls are tasks on a background event loop. The main thread only reads
commands, so it can receive a `cancel` while a call is running.
"""

from __future__ import annotations

import argparse
import asyncio
import json
import os
import platform
import sys
import threading
import traceback
from collections.abc import Callable
from typing import Any

import documents
import models
import typed
import vectors
import wire
from arguments import Unsupported, bind, bind_iterate, bind_query, client_options
from recorder import FailingHooks, Recorder
from transactions import Script

import themis
from themis import AsyncRowStream, AsyncThemisClient, Hooks, RowStream, ThemisClient

JSON = dict[str, Any]
_Shape = Callable[[Any], Any]
_FEATURES = (
    *("vectors", "entities", "batches", "iterate", "catalogue", "cluster", "cancel", "hooks", "tokens", "tls"),
    *("packing", "logins", "acting"),
    *("administration", "replicas", "sessions", "names", "queries", "indexes", "schemas", "points", "console"),
    "graphs",
    "search",
    "text_search",
    "files",
    "transactions",
    "changes",
    "placement",
    "detached_queries",
    "jobs",
    "schema_changes",
    "undo",
    "scripts",
    "sql",
    "many_shards",
    "concurrency",
    "version_check",
    "change_images",
    "documents",
    "typed",
)
_EXECUTOR_THREADS_MAX = 32


class Adapter:
    """Executes commands and tracks their clients, iterators and running calls."""

    def __init__(self, kinds: dict[str, type[Any]]) -> None:
        self._kinds = kinds
        self._databases: dict[str, Any] = {}
        self._handle_feeds: set[str] = set()
        self._writes: dict[int, list[JSON]] = {}
        self._clients: dict[str, tuple[str, Any, Recorder | None]] = {}
        self._iterators: dict[str, tuple[str, Any]] = {}
        self._running: dict[int, asyncio.Task[Any]] = {}
        self._pool_releases: dict[str, threading.Event] = {}
        self._write_lock = threading.Lock()
        self._loop = asyncio.new_event_loop()
        threading.Thread(target=self._loop.run_forever, daemon=True).start()

    def serve(self) -> None:
        """Execute commands from stdin until end of file."""
        for line in sys.stdin.buffer:
            command = json.loads(line)
            try:
                self._dispatch(command["id"], wire.decode(command))
            except Unsupported as error:
                self._reply(command["id"], {"unsupported": str(error)})
            except Exception as error:
                self._fail(command["id"], error)
        for mode, client, _ in self._clients.values():
            if mode == "sync":
                client.close()
            else:
                asyncio.run_coroutine_threadsafe(client.aclose(), self._loop).result(3)

    def _dispatch(self, ident: int, command: JSON) -> None:
        match command["do"]:
            case "hello":
                self._succeed(ident, {"protocol": 1, "sdk": "themis-python", "version": themis.__version__,
                                     "language": f"Python {platform.python_version()}", "modes": ["sync", "async"],
                                     "features": list(_FEATURES)})  # fmt: skip
            case "vector":
                self._succeed(ident, vectors.apply(command["rule"], command["op"], command["input"]))
            case "createClient":
                self._create_client(ident, command)
            case "call":
                self._call(ident, command)
            case "iterate":
                mode, client, _ = self._clients[command["client"]]
                self._iterate(ident, mode, client, command)
            case "changes":
                mode, client, _ = self._clients[command["client"]]
                self._open_feed(ident, mode, client, command)
            case "stream":
                mode, client, _ = self._clients[command["client"]]
                options, text, params = bind_query(command["args"])
                self._iterators[command["iterator"]] = (mode, client.with_options(**options).stream(text, params))
                self._succeed(ident, {})
            case "next":
                mode, iterator = self._iterators[command["iterator"]]
                step = iterator.__next__ if mode == "sync" else iterator.__anext__
                is_row = isinstance(iterator, RowStream | AsyncRowStream)
                shape = typed.change if command["iterator"] in self._handle_feeds else wire.item
                self._start(ident, mode, step, [], {}, wire.row if is_row else shape)
            case "closeIterator":
                mode, iterator = self._iterators.pop(command["iterator"])
                close = iterator.close if mode == "sync" else iterator.aclose
                place = "position" if command["iterator"] in self._handle_feeds else "cursor"
                self._start(ident, mode, close, [], {}, lambda _: {"cursor": getattr(iterator, place, None)})
            case "cancel":
                self._loop.call_soon_threadsafe(self._cancel, command["call"])
                self._succeed(ident, {})
            case "events":
                recorder = self._clients[command["client"]][2]
                self._succeed(ident, {"events": recorder.take() if recorder is not None else []})
            case "closeClient":
                if release := self._pool_releases.pop(command["client"], None):
                    release.set()
                # Keep the entry: some cases call a closed client.
                mode, client, _ = self._clients[command["client"]]
                owner = self._databases.get(command["client"], client)
                close = owner.aclose if isinstance(owner, AsyncThemisClient) else owner.close
                self._start(ident, mode, close, [], {}, lambda _: {})
            case other:
                raise Unsupported(f"unknown command: {other}")

    def _create_client(self, ident: int, command: JSON) -> None:
        options, mode = command["options"], command.get("mode", "sync")
        if (acting := options.get("acting_as")) is not None:
            _, original, shared = self._clients[acting["client"]]
            original = self._databases.get(acting["client"], original)
            view = original.acting_as(acting["roles"], acting.get("attributes"), user=acting["user"])
            if acting["client"] in self._databases:
                self._databases[command["client"]], view = view, view.client
            self._clients[command["client"]] = (mode, view, shared)
            self._succeed(ident, {})
            return
        recorder = Recorder() if options.get("record_hooks") else None
        hooks: list[Hooks] = [recorder] if recorder is not None else []
        if options.get("failing_hooks"):
            hooks.append(FailingHooks())
        if options.pop("busy_thread_pool", False):
            release = self._pool_releases[command["client"]] = threading.Event()
            for _ in range(_EXECUTOR_THREADS_MAX):
                self._loop.call_soon_threadsafe(lambda: self._loop.run_in_executor(None, release.wait))
        is_database = options.pop("database", False)
        named = client_options(options, mode, hooks)
        if is_database:
            connect = themis.connect if mode == "sync" else themis.connect_async
            database = self._databases[command["client"]] = connect(named.pop("endpoints"), **named)
            client = database.client
        else:
            client = (ThemisClient if mode == "sync" else AsyncThemisClient)(**named)
        self._clients[command["client"]] = (mode, client, recorder)
        self._succeed(ident, {})

    def _call(self, ident: int, command: JSON) -> None:
        mode, client, _ = self._clients[command["client"]]
        op = command["op"]
        if op == "session_token":
            self._succeed(ident, {"token": client.session_token})
            return
        if op == "db":
            call = typed.Call(mode, self._kinds, self._databases)
            self._writes[ident] = call.writes
            flow = call.of(self._databases[command["client"]], command["args"])
            self._start(ident, mode, call.run, [flow], {}, lambda v: v)
            return
        if op == "transaction":
            script = Script(command["args"])
            self._start(ident, mode, script.run if mode == "sync" else script.run_async, [client], {}, lambda v: v)
            return
        if op in documents.OPS:
            self._start(ident, mode, documents.call, [client, op, command["args"]], {}, documents.shape)
            return
        if op in ("query", "run_script", "sql", "explain"):
            options, text, params = bind_query(command["args"])
            ask = getattr(client.with_options(**options), op)
            self._start(ident, mode, ask, [text, params], {}, lambda v: wire.shape(op, v))
            return
        method, positional, named = bind(op, command.get("args", {}))
        if op in ("merge_session", "forget_session"):
            self._succeed(ident, getattr(client, method)(*positional))
            return
        self._start(ident, mode, getattr(client, method), positional, named, lambda v: wire.shape(op, v))

    def _iterate(self, ident: int, mode: str, client: Any, command: JSON) -> None:
        collection, named = bind_iterate(command["args"])
        iterator = client.iterate(collection, **named)
        self._iterators[command["iterator"]] = (mode, iterator)
        self._succeed(ident, {"cursor": iterator.cursor})

    def _open_feed(self, ident: int, mode: str, client: Any, command: JSON) -> None:
        def keep(feed: Any) -> JSON:
            self._iterators[command["iterator"]] = (mode, feed)
            return {}

        args = command["args"]
        if "model" in args:
            self._handle_feeds.add(command["iterator"])
            database = self._databases[command["client"]]
            client = database.collection(args.pop("collection"), self._kinds[args.pop("model")])
        if mode == "sync":
            self._start(ident, mode, client.changes, [], args, keep)
        else:
            self._start(ident, mode, client.changes(**args).open, [], {}, keep)

    def _start(
        self, ident: int, mode: str, function: Callable[..., Any], args: list[Any], named: JSON, shape: _Shape
    ) -> None:
        """Run an SDK function in the background and reply with its result."""
        if mode == "sync":

            def work() -> None:
                try:
                    value = shape(function(*args, **named))
                except Exception as error:
                    self._fail(ident, error)
                else:
                    self._succeed(ident, value)

            threading.Thread(target=work, daemon=True).start()
            return

        def begin() -> None:
            task = self._running[ident] = self._loop.create_task(function(*args, **named))
            task.add_done_callback(lambda done: self._finish(ident, done, shape))

        self._loop.call_soon_threadsafe(begin)

    def _finish(self, ident: int, done: asyncio.Task[Any], shape: _Shape) -> None:
        del self._running[ident]
        try:
            value = shape(done.result())
        except (Exception, asyncio.CancelledError) as error:
            self._fail(ident, error)
        else:
            self._succeed(ident, value)

    def _cancel(self, ident: int) -> None:
        task = self._running.get(ident)
        if task is not None:
            task.cancel()

    def _succeed(self, ident: int, value: Any) -> None:
        self._reply(ident, {"value": value})

    def _fail(self, ident: int, error: BaseException) -> None:
        if isinstance(error, StopIteration | StopAsyncIteration):
            self._succeed(ident, {"end": True})
            return
        described = wire.describe(error)
        if described["kind"] == "crash":
            traceback.print_exception(error)
        self._reply(ident, {"error": described})

    def _reply(self, ident: int, reply: JSON) -> None:
        if (writes := self._writes.pop(ident, None)) is not None and "error" in reply:
            reply["error"]["writes"] = writes
        line = json.dumps({"id": ident, **wire.encode(reply)}, separators=(",", ":")).encode() + b"\n"
        with self._write_lock:
            sys.stdout.buffer.write(line)
            sys.stdout.buffer.flush()


def main() -> None:
    """Serve until the runner closes stdin, then exit without waiting for running calls."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--models", choices=models.LIBRARIES, default="pydantic", help="the library of the models")
    kinds = models.LIBRARIES[parser.parse_args().models]
    status = 0
    try:
        Adapter(kinds).serve()
    except Exception:
        traceback.print_exc()
        status = 1
    sys.stderr.flush()
    os._exit(status)


if __name__ == "__main__":
    main()
