"""A worker process with a scripted query engine."""

from __future__ import annotations

import os
import signal
import socket
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from random import Random
from typing import Any

import msgspec
import pytest

from themis_server.query.engine import Explanation, QueryExecution, Statement
from themis_server.query.errors import Number, QueryError
from themis_server.query.run import Run
from themis_server.query.store import Collection, Store, TransactionLimits, VectorQuery
from themis_server.storage import keys
from themis_server.storage.engine import Overlay
from themis_server.storage.rocks import RocksEngine
from themis_server.storage.tuning import Role
from themis_server.worker.process import run_worker
from themis_server.worker.protocol.messages import (
    LENGTH_BYTES,
    CloseQuery,
    EndScan,
    ErrorReply,
    Fetch,
    FindCollection,
    FindRing,
    FromWorker,
    InternalFailure,
    LogWarning,
    Lookahead,
    NextBatch,
    OpenSnapshot,
    OutOfMemory,
    Page,
    QueryFailure,
    ReadPage,
    RequestFailure,
    Ring,
    Rows,
    RunQuery,
    SnapshotInfo,
    ToWorker,
    ValidateSnapshot,
    decode_from_worker,
    encode_frame,
    make_reply,
)

# Python warns of a fork while there are threads, which tests before these may have left.
pytestmark = [
    pytest.mark.medium,
    pytest.mark.filterwarnings("ignore:This process .* is multi-threaded:DeprecationWarning"),
]

Make = Callable[[Statement, Store], Iterator[Any]]
ITEMS = Collection(7, "items", "default", "document")


class _Engine:
    def __init__(self, make: Make) -> None:
        self._make = make

    def execute_query(
        self, question: Statement, store: Store, *, now_ms: int, random: Random, spill: Any
    ) -> QueryExecution:
        run = Run(store, now_ms=now_ms, random=random, spill=spill)
        return QueryExecution(self._make(question, store), run, run.stats, changes_data=False)

    def explain(self, question: Statement, store: Store, *, now_ms: int, random: Random, spill: Any) -> Explanation:
        return Explanation("a plan", [], [], [], [], [])


class _Node:
    """The node's end of the socket."""

    def __init__(self, sock: socket.socket) -> None:
        self._socket = sock

    def send(self, message: ToWorker) -> None:
        self._socket.sendall(encode_frame(message))

    def receive(self) -> FromWorker:
        size = int.from_bytes(self._exactly(LENGTH_BYTES))
        message: FromWorker = decode_from_worker(self._exactly(size))
        return message

    def _exactly(self, size: int) -> bytes:
        data = self._socket.recv(size, socket.MSG_WAITALL)
        assert len(data) == size, "the worker has ended"
        return data

    def ask(self, text: str = "", **options: Any) -> FromWorker:
        """Begin a query, and return what comes first."""
        limits = {"rows_max": 10, "bytes_max": 1 << 20, "memory_bytes_max": 64 << 20, **options}
        self.send(RunQuery(text, b"{}", "default", (1, 2), transaction_limits=TransactionLimits(0, 0, 0, 0), **limits))
        return self.receive()


@contextmanager
def worker(make: Make, data: Path = Path("/nowhere")) -> Iterator[_Node]:
    """Start a worker whose queries give what `make` gives."""
    ours, theirs = socket.socketpair()
    pid = os.fork()
    if pid == 0:
        ours.close()
        try:
            run_worker(theirs, _Engine(make), data)
        finally:
            os._exit(1)
    theirs.close()
    ours.settimeout(30)
    try:
        yield _Node(ours)
    finally:
        ours.close()
        os.kill(pid, signal.SIGKILL)
        os.waitpid(pid, 0)


def _json(rows: FromWorker) -> Any:
    assert isinstance(rows, Rows), rows
    return msgspec.json.decode(b"[" + rows.json + b"]")


def test_rows_come_in_batches_of_bounded_size() -> None:
    with worker(lambda *_: iter(range(5))) as node:
        first = node.ask(rows_max=2)
        assert isinstance(first, Rows)
        assert (_json(first), first.more) == ([0, 1], None)
        assert isinstance(following := node.receive(), Lookahead)
        assert following.more
        node.send(NextBatch(10))
        last = node.receive()
        assert isinstance(last, Rows)
        assert (_json(last), last.more) == ([2, 3, 4], False)
        large = node.ask(bytes_max=1)
        assert _json(large) == [0]


def test_a_closed_query_frees_the_worker() -> None:
    with worker(lambda *_: iter(range(5))) as node:
        for _ in range(3):
            assert _json(node.ask(rows_max=1)) == [0]
            node.receive()
            node.send(CloseQuery())


def test_materialize_computes_all_rows_first() -> None:
    with worker(lambda *_: iter(range(5))) as node:
        rows = node.ask(rows_max=2, materialize=True)
        assert isinstance(rows, Rows)
        assert (_json(rows), rows.count, rows.more) == ([0, 1], 5, True)


def test_aql_errors_have_a_position() -> None:
    def make(*_: Any) -> Iterator[Any]:
        raise QueryError(Number.PARSE, "there", at=5)

    with worker(make) as node:
        assert node.ask("one\ntwo") == QueryFailure(1501, "there", 2, 2)


def test_an_internal_failure_contains_no_values() -> None:
    def make(*_: Any) -> Iterator[Any]:
        raise ValueError("secret")

    with worker(make) as node:
        failed = node.ask()
        assert isinstance(failed, InternalFailure)
        assert failed.trace.endswith("ValueError")
        assert "secret" not in failed.trace.replace('raise ValueError("secret")', "")


def test_a_worker_goes_on_after_a_query_that_took_all_its_memory() -> None:
    def make(question: Statement, _: Store) -> Iterator[Any]:
        return iter([len(bytearray(int(question.text)))])

    with worker(make) as node:
        # So much that no free memory of this process, of which the worker is a fork, can be used again for it.
        assert node.ask(str(1 << 30)) == OutOfMemory()
        assert _json(node.ask(str(1 << 20))) == [1 << 20]


def test_deep_recursion_is_an_error_of_the_query() -> None:
    def deeper(depth: int) -> int:
        return deeper(depth + 1) + 1

    with worker(lambda *_: iter([deeper(0)])) as node:
        broken = node.ask()
        assert isinstance(broken, QueryFailure)
        assert broken.number == Number.TOO_MUCH_NESTING


def test_pages_are_prefetched_from_two_shards_at_a_time_and_come_in_shard_order() -> None:
    def make(_: Statement, store: Store) -> Iterator[Any]:
        return (stored.decode() for page in store.scan(ITEMS) for _, stored in page)

    with worker(make) as node:
        look = node.ask()
        assert isinstance(look, OpenSnapshot)
        node.send(make_reply(look.number, SnapshotInfo(1, {})))  # nothing can be read from files
        first, second = node.receive(), node.receive()
        assert isinstance(first, ReadPage)
        assert isinstance(second, ReadPage)
        assert (first.shard, second.shard) == (1, 2)
        node.send(make_reply(first.number, Page([(b"k" * 16, b"a")], True)))
        third = node.receive()
        assert isinstance(third, ReadPage)
        assert (third.shard, third.after) == (1, b"k" * 16)
        node.send(make_reply(third.number, Page([(b"l" * 16, b"c")], False)))
        node.send(make_reply(second.number, Page([(b"m" * 16, b"b")], False)))
        end = node.receive()
        assert isinstance(end, EndScan)
        assert end.collection == ITEMS
        node.send(make_reply(end.number, None))
        assert _json(node.receive()) == ["a", "c", "b"]


def _stored(engine: RocksEngine, shard: int, *names: bytes) -> None:
    overlay = Overlay(engine)
    for name in names:
        overlay.put(keys.entity_prefix(shard, ITEMS.id) + name * 16, name)
    engine.write(overlay)


def test_a_shard_whose_state_was_replaced_meanwhile_is_read_from_the_node(tmp_path: Path) -> None:
    def make(_: Statement, store: Store) -> Iterator[Any]:
        return (stored.decode() for page in store.scan(ITEMS) for _, stored in page)

    with worker(make, tmp_path) as node:
        engine = RocksEngine(tmp_path / "data", Role.STATE)
        _stored(engine, 1, b"a", b"b")
        _stored(engine, 2, b"c", b"d")
        look = node.ask()
        assert isinstance(look, OpenSnapshot)
        landmark = engine.sequence_number()
        _stored(engine, 3, b"e")  # more than the node has spoken of
        node.send(make_reply(look.number, SnapshotInfo(landmark, {1: 2, 2: 4})))
        again = node.receive()
        assert isinstance(again, ValidateSnapshot)
        node.send(make_reply(again.number, SnapshotInfo(landmark, {1: 2, 2: 6})))
        read = node.receive()
        assert isinstance(read, ReadPage)
        assert read.shard == 2
        node.send(make_reply(read.number, Page([(b"x" * 16, b"from the node")], False)))
        end = node.receive()
        assert isinstance(end, EndScan)
        node.send(make_reply(end.number, None))
        assert _json(node.receive()) == ["a", "b", "from the node"]
        engine.close()


@pytest.mark.parametrize(
    ("ring", "is_dropped", "expected"),
    [
        (Ring(3, [(0, "two")], {"two": 2}), False, ["c", None]),
        (Ring(4, [(0, "two")], {"two": 2}), False, ["from the node"] * 2),
        (Ring(3, [(0, "far")], {"far": 3}), False, ["from the node"] * 2),
        (Ring(3, [(0, "two")], {"two": 2}), True, ["from the node"] * 2),
    ],
    ids=["here", "moved since", "elsewhere", "dropped"],
)
def test_what_a_search_shows_is_read_from_the_files_that_have_it(
    tmp_path: Path, ring: Ring, is_dropped: bool, expected: list[str | None]
) -> None:
    def make(_: Statement, store: Store) -> Iterator[Any]:
        store.columns(ITEMS, ["_from"])
        return (stored and stored.decode() for stored in store.fetch_as_scanned(ITEMS, [b"c" * 16, b"a" * 16]))

    with worker(make, tmp_path) as node:
        engine = RocksEngine(tmp_path / "data", Role.STATE)
        _stored(engine, 1, b"a")
        _stored(engine, 2, b"c")
        if is_dropped:
            overlay = Overlay(engine)
            overlay.put(keys.dropped(1, ITEMS.id), b"")
            engine.write(overlay)
        look = node.ask()
        assert isinstance(look, OpenSnapshot)
        node.send(make_reply(look.number, SnapshotInfo(engine.sequence_number(), {1: 0, 2: 0}, ring_epoch=3)))
        asked = node.receive()
        assert isinstance(asked, FindRing)
        node.send(make_reply(asked.number, ring))
        said = node.receive()
        if isinstance(said, Fetch):
            node.send(make_reply(said.number, [b"from the node"] * 2))
            said = node.receive()
        assert _json(said) == expected
        engine.close()


@pytest.mark.parametrize("marked", [1, 2])
def test_no_fast_path_reads_a_collection_that_any_shard_has_dropped(tmp_path: Path, marked: int) -> None:
    def make(_: Statement, store: Store) -> Iterator[Any]:
        yield store.columns(ITEMS, ["a"])
        yield store.term_statistics(ITEMS, "text", "text_en")
        yield store.vector_search(ITEMS, VectorQuery("vector", [1.0], "cosine", 1, 1.0))

    with worker(make, tmp_path) as node:
        engine = RocksEngine(tmp_path / "data", Role.STATE)
        overlay = Overlay(engine)
        overlay.put(keys.dropped(marked, ITEMS.id), b"")
        engine.write(overlay)
        look = node.ask(use_cache=True)
        assert isinstance(look, OpenSnapshot)
        node.send(make_reply(look.number, SnapshotInfo(engine.sequence_number(), {1: 0, 2: 0}, (ITEMS.id,))))
        assert _json(node.receive()) == [None] * 3
        engine.close()


def test_unreadable_files_are_logged_and_bypassed(tmp_path: Path) -> None:
    def make(_: Statement, store: Store) -> Iterator[Any]:
        return (stored.decode() for page in store.scan(ITEMS) for _, stored in page)

    with worker(make, tmp_path) as node:
        look = node.ask()
        assert isinstance(look, OpenSnapshot)
        node.send(make_reply(look.number, SnapshotInfo(1, {1: 0, 2: 0})))
        complaint = node.receive()
        assert isinstance(complaint, LogWarning)
        assert "cannot open" in complaint.detail
        assert isinstance(node.receive(), ReadPage)


def test_a_rejected_request_ends_the_query() -> None:
    with worker(lambda _, store: iter([store.collection("items")])) as node:
        asked = node.ask()
        assert isinstance(asked, FindCollection)
        node.send(ErrorReply(asked.number, "no_leader", "nobody leads", {"retry_after_s": 1}))
        assert node.receive() == RequestFailure("no_leader", "nobody leads", {"retry_after_s": 1})


def test_a_worker_ends_when_its_node_is_gone() -> None:
    ours, theirs = socket.socketpair()
    pid = os.fork()
    if pid == 0:
        ours.close()
        run_worker(theirs, _Engine(lambda *_: iter(())), Path("/nowhere"))
    theirs.close()
    ours.close()
    assert os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1]) == 0


@pytest.mark.parametrize("explain", [True, False])
def test_a_plan_is_one_row(explain: bool) -> None:
    with worker(lambda *_: iter([1])) as node:
        (row,) = _json(node.ask(explain=explain))
        assert (row["text"] if explain else row) == ("a plan" if explain else 1)
