"""The main loop of a bulk worker.

    node                                     worker
    `Setup` ------------------------------->
    a function of the `WorkerWorkspace` ---> calls it
                                        <--- a `Question`, while it opens a view
    the `Outcome` of the answer ----------->
                                        <--- the `Outcome` of the function

Each message is pickled, and follows its length.
"""

from __future__ import annotations

import gc
import pickle
import socket
import struct
import threading
import time
import traceback
from collections.abc import Callable, Mapping
from contextlib import suppress
from pathlib import Path
from typing import Any, Final, Literal, NamedTuple, TypeAlias

from themis_server.security.data_keys import DataKeys
from themis_server.storage.binding import Binding
from themis_server.storage.bulk_loads import LoadDirectory
from themis_server.storage.engine import BulkLoad, RangeReader
from themis_server.storage.errors import EngineError, ViewLost
from themis_server.storage.read_only_instance import ReadOnlyInstance
from themis_server.storage.rocks_load import RocksLoad
from themis_server.storage.runs.files import RunDirectory
from themis_server.storage.runs.store import RunStore
from themis_server.storage.runs.workspace import Workspace
from themis_server.worker.processes.child_setup import attach

Question: TypeAlias = Literal["sequence_number", "table_bytes"]
Outcome: TypeAlias = tuple[Any, Exception | None]
"""A result, or an exception."""

_LENGTH: Final = struct.Struct(">Q")
_VIEW_ATTEMPTS: Final = 10
_VIEW_BACKOFF_S: Final = 0.02
_VIEW_KEPT_S: Final = 10.0
"""A view keeps deleted files open."""
_ALLOCATIONS_PER_COLLECTION: Final = 100_000
"""Rows are tuples, which would start the garbage collector for every page."""


class Setup(NamedTuple):
    """The node's directories, and its data keys if it is encrypted."""

    state: Path
    loads: Path
    runs: Path
    keys: Mapping[int, bytes] | None


def send(connection: socket.socket, message: bytes) -> None:
    """Send a pickled message; raises `OSError`."""
    connection.sendall(_LENGTH.pack(len(message)) + message)


def receive(connection: socket.socket) -> bytes:
    """Return the next pickled message; raises `OSError`."""
    return _receive_exactly(connection, *_LENGTH.unpack(_receive_exactly(connection, _LENGTH.size)))


def _receive_exactly(connection: socket.socket, size: int) -> bytes:
    received = b""
    while len(received) < size:
        if not (piece := connection.recv(size - len(received), socket.MSG_WAITALL)):
            raise ConnectionResetError("the other process has ended")
        received += piece
    return received


def outcome_of(call: Callable[[], object]) -> bytes:
    """Return the pickled `Outcome` of a call."""
    try:
        return pickle.dumps((call(), None))
    except Exception as error:
        frames = traceback.walk_tb(error.__traceback__)
        error.add_note("raised at " + ", ".join([f"{frame.f_code.co_qualname}:{line}" for frame, line in frames]))
        try:
            pickle.loads(outcome := pickle.dumps((None, error)))
        except Exception:  # its constructor has other arguments than `args`
            return pickle.dumps((None, RuntimeError(f"{type(error).__name__}: {error}")))
        return outcome


def result_of(outcome: Outcome) -> Any:
    """Return the result, or raise the exception."""
    result, error = outcome
    if error is not None:
        raise error
    return result


class WorkerWorkspace(Workspace):
    """The node's files, as another process uses them."""

    def __init__(self, setup: Setup, node: socket.socket) -> None:
        self._setup = setup
        self._node = node
        self._binding = Binding(None if setup.keys is None else DataKeys(setup.keys))
        self.runs = RunStore(RunDirectory(setup.runs, self._binding.keys))
        self.sessions: dict[int, Any] = {}
        """The objects that stay here between calls."""
        self._recent: dict[float, ReadOnlyInstance] = {}
        """At most one view, by the time at which it was opened."""

    def state(self) -> ReadOnlyInstance:
        """Open a read-only instance, which never catches up again."""
        path, instance, why = self._setup.state, None, ""
        for attempt in range(_VIEW_ATTEMPTS):
            time.sleep(attempt * _VIEW_BACKOFF_S)
            sequence_number = self._ask("sequence_number")
            try:
                instance = instance or ReadOnlyInstance(path, path.with_name("queries"), binding=self._binding)
                has_caught_up = instance.catch_up(sequence_number, self._ask("table_bytes"))
                if has_caught_up and instance.table_bytes == self._ask("table_bytes"):
                    return instance
                why = "its files change too fast, or one is missing or truncated"
            except EngineError as error:  # also if a compaction has just deleted a file
                instance, why = None, str(error)
        raise ViewLost(f"a bulk worker cannot open a view of {path}: {why}")

    def view(self) -> RangeReader:
        """Return the view of a new read-only instance."""
        return self.state().view()

    def recent_state(self, since_s: float) -> ReadOnlyInstance:
        """Reuse the last such view if possible: opening one replays the write-ahead log and opens every SST file."""
        if usable := [view for opened_s, view in self._recent.copy().items() if opened_s > since_s]:
            return usable[0]
        self._recent.clear()
        opened_s = time.monotonic()
        view = self._recent[opened_s] = self.state()
        expiry = threading.Timer(_VIEW_KEPT_S, self._forget, [opened_s])
        expiry.daemon = True
        expiry.start()
        return view

    def _forget(self, opened_s: float) -> None:
        self._recent.pop(opened_s, None)
        gc.collect()  # a reference cycle would keep its files open

    def _ask(self, question: Question) -> int:
        send(self._node, pickle.dumps(question))
        return int(result_of(pickle.loads(receive(self._node))))

    def bulk_load(self, name: str) -> BulkLoad:
        """Start a bulk load."""
        return RocksLoad(LoadDirectory(self._setup.loads / name, self._binding))


def open_session(number: int, create: Callable[[Workspace], object], workspace: WorkerWorkspace) -> None:
    """Create the object of a session."""
    workspace.sessions[number] = create(workspace)


def call_session(number: int, method: Callable[[Any], object], workspace: WorkerWorkspace) -> Any:
    """Call a function of a session's object."""
    return method(workspace.sessions[number])


def close_session(number: int, workspace: WorkerWorkspace) -> None:
    """Drop the object of a session."""
    del workspace.sessions[number]
    gc.collect()  # a reference cycle would keep its files open


def main() -> None:
    """Serve calls until the node is gone."""
    node, _ = attach()
    gc.freeze()
    gc.set_threshold(_ALLOCATIONS_PER_COLLECTION)
    with node, suppress(ConnectionError):
        workspace = WorkerWorkspace(pickle.loads(receive(node)), node)
        while True:
            send(node, outcome_of(lambda: pickle.loads(receive(node))(workspace)))


if __name__ == "__main__":
    main()
