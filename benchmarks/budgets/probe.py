"""`themis-server` under a trace function that counts the work of requests.

This file is run as a program, also by the interpreter of an earlier release, so it imports nothing from `benchmarks`.
Each line on its Unix socket is a command, `start`, `settle` or `stop`, and is answered by a line of JSON.
"""

from __future__ import annotations

import asyncio
import json
import math
import os
import socket
import sys
import threading
import time
from collections import Counter
from collections.abc import Callable
from concurrent.futures import Future
from contextvars import ContextVar
from pathlib import Path
from types import CodeType, FrameType
from typing import Any, Final

import uvloop

_APPLY: Final = "DataMachine.apply"
_ROOTS: Final = {
    "Connection.start": "instructions",
    "Connection.data_received": "instructions",
    "InlineScheduler._run_batch": "instructions",
    _APPLY: "instructions",
    "WorkerConnection.data_received": "spawned",
    "_Connection._serve": "spawned",
}
"""Where a node begins to work for a client, a log entry, a worker or a peer, and the column for that work."""
_EVENTS: Final = {"WorkerConnection.run_query": {"dispatches": 1}, "PeerCalls.call": {"frames": 2}}
_SEEKS: Final = frozenset({"RdictIter.seek", "RdictIter.seek_for_prev"})
_POLL_S: Final = 0.001

_sample: Final = ContextVar[object]("sample", default=None)
"""Set by a request, so that its tasks and callbacks inherit it."""


class FunctionCounter:
    """The instructions of one function in one column."""

    __slots__ = ("code", "column", "instructions")

    def __init__(self, column: str, code: CodeType) -> None:
        self.column = column
        self.code = code
        self.instructions = 0

    def trace(self, _frame: FrameType, event: str, _argument: object) -> Any:
        """Serve as the trace function of a frame."""
        if event == "opcode":
            self.instructions += 1


class ThreadSample:
    """What one thread does for requests between `start` and `stop`."""

    def __init__(self, *, is_main: bool) -> None:
        self._is_main = is_main
        self.functions: dict[tuple[str, int], FunctionCounter] = {}
        self.events = Counter[str]()
        self.machines: set[Any] = set()
        self._seen: set[FrameType] = set()

    def start(self) -> None:
        """Trace the current thread."""
        sys.settrace(self._on_call)
        sys.setprofile(self._on_native_call)

    def stop(self) -> None:
        """Stop tracing the current thread."""
        sys.settrace(None)
        sys.setprofile(None)

    def _on_call(self, frame: FrameType, _event: str, _argument: object) -> Any:
        code = frame.f_code
        if (column := self._column(frame)) is None:
            frame.f_trace = None  # a resumed coroutine still has that of an earlier sample
            return None
        if code.co_qualname in _EVENTS and frame not in self._seen:
            self._seen.add(frame)  # a coroutine is called again whenever it resumes
            self.events.update(_EVENTS[code.co_qualname])
        elif code.co_qualname == _APPLY:
            self.events["entries"] += 1
            self.machines.add(frame.f_locals["self"])
        if (counter := self.functions.get((column, id(code)))) is None:
            counter = self.functions[column, id(code)] = FunctionCounter(column, code)
        frame.f_trace_lines, frame.f_trace_opcodes = False, True
        return counter.trace

    def _column(self, frame: FrameType) -> str | None:
        caller: Any = frame.f_back and frame.f_back.f_trace
        if caller is not None:
            return str(caller.__self__.column)
        column = _ROOTS.get(frame.f_code.co_qualname)
        if not self._is_main:
            _sample.set(None)  # whether a request or a timer wakes the Raft thread is a matter of timing
        elif column is not None:
            _sample.set(self)
        elif _sample.get() is self:
            return "spawned"
        return column

    def _on_native_call(self, frame: FrameType, event: str, function: Any) -> None:
        if event == "c_call" and frame.f_trace is not None and function.__qualname__ in _SEEKS:
            self.events["seeks"] += 1


class Probe:
    """Takes samples of the node's event loops: the main one, and that of the Raft thread."""

    def __init__(self) -> None:
        self._loops: list[asyncio.AbstractEventLoop] = []
        self._samples: list[ThreadSample] = []

    def new_event_loop(self) -> uvloop.Loop:
        """Make an event loop, and remember it."""
        self._loops.append(loop := uvloop.Loop())
        return loop

    def serve(self, listener: socket.socket) -> None:
        """Answer the commands of one client."""
        commands: dict[str, Callable[[], object]] = {"start": self._start, "settle": self._settle, "stop": self._stop}
        with listener, listener.accept()[0] as connection, connection.makefile() as lines:
            for line in lines:
                connection.sendall(json.dumps(commands[line.strip()]()).encode() + b"\n")

    def _start(self) -> None:
        self._samples = [ThreadSample(is_main=loop is self._loops[0]) for loop in self._loops]
        for loop, sample in zip(self._loops, self._samples, strict=True):
            _run_on(loop, sample.start)

    def _settle(self) -> None:
        """Wait until transactions have resolved their intents, which they do after the response."""
        while any(machine.intents for sample in self._samples for machine in list(sample.machines)):
            time.sleep(_POLL_S)

    def _stop(self) -> dict[str, object]:
        for loop, sample in reversed(list(zip(self._loops, self._samples, strict=True))):
            _run_on(loop, sample.stop)
        counters = [counter for sample in self._samples for counter in sample.functions.values()]
        return {
            "events": sum((sample.events for sample in self._samples), Counter[str]()),
            "functions": [
                (one.column, one.code.co_filename, one.code.co_qualname, one.instructions) for one in counters
            ],
        }


def _run_on(loop: asyncio.AbstractEventLoop, function: Callable[[], object]) -> None:
    done = Future[object]()
    loop.call_soon_threadsafe(lambda: done.set_result(function()))
    done.result()


def main(sockets: Path, arguments: list[str]) -> int:
    """Run `themis-server`, with a socket in the directory `sockets` that is named after the process id."""
    from themis_server import cli
    from themis_server.coordinator import result_cache

    # Tracing slows a query down, which must not make its result worth caching.
    assert result_cache.RUNTIME_MIN_S > 0
    vars(result_cache)["RUNTIME_MIN_S"] = math.inf
    probe, listener = Probe(), socket.socket(socket.AF_UNIX)
    uvloop.new_event_loop = probe.new_event_loop
    listener.bind(str(sockets / str(os.getpid())))
    listener.listen()
    threading.Thread(target=probe.serve, args=[listener], daemon=True).start()
    return cli.main(arguments)


if __name__ == "__main__":
    sys.exit(main(Path(sys.argv[1]), sys.argv[2:]))
