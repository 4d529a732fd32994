"""A worker: one question after the other, until the node is gone."""

from __future__ import annotations

import socket
import time
import traceback
from pathlib import Path
from random import Random
from typing import Any, Final, NoReturn, Protocol

import msgspec

from themis_server.errors import ErrorCode
from themis_server.indexes.columnar.column_file import ColumnFile
from themis_server.indexes.fulltext.inverted_index import Segment, open_segment
from themis_server.indexes.vector.vector_file import VectorFile
from themis_server.query.engine import Explanation, QueryExecution, Statement
from themis_server.query.errors import Number, QueryError, ReplayedError, UnsupportedError, text_position
from themis_server.query.store import Store
from themis_server.worker import memory
from themis_server.worker.api_models import query_extra, query_plan
from themis_server.worker.batches import Batcher
from themis_server.worker.channel import Channel, RequestError
from themis_server.worker.columns import ColumnProvider
from themis_server.worker.fulltext import FullTextProvider
from themis_server.worker.index_verification import verify_index
from themis_server.worker.language import describe_language
from themis_server.worker.messages import (
    DescribeLanguage,
    FromWorker,
    InternalFailure,
    LanguageDescription,
    Lookahead,
    NextBatch,
    OutOfMemory,
    QueryFailure,
    RequestFailure,
    Rows,
    RunQuery,
    VerifyIndex,
)
from themis_server.worker.open_files import OpenFiles
from themis_server.worker.snapshot import SnapshotSource
from themis_server.worker.store import NodeStore
from themis_server.worker.vectors import VectorProvider

_NS_PER_MS: Final = 1_000_000

_params = msgspec.json.Decoder(dict[str, Any])
_encode = msgspec.json.Encoder().encode


class Engine(Protocol):
    """What knows the language (see `query.engine`)."""

    def answer(self, question: Statement, store: Store, *, now_ms: int, random: Random) -> QueryExecution:
        """Plan a query and begin it; raises `QueryError`."""
        ...

    def explain(self, question: Statement, store: Store, *, now_ms: int, random: Random) -> Explanation:
        """Plan a query, and say how it is carried out; raises `QueryError`."""
        ...


def run_worker(sock: socket.socket, engine: Engine, data: Path) -> NoReturn:
    """Answer the questions that come through a socket; the process ends when the node closes it.

    Args:
        sock: leads to the node.
        engine: carries out questions.
        data: the data directory of the node.
    """
    channel, files = Channel(sock), SnapshotSource(data)
    columns, vectors, words = OpenFiles(ColumnFile), OpenFiles(VectorFile), OpenFiles(open_segment)
    own = memory.ProcessMemory()
    while True:
        order = channel.next_command()
        if isinstance(order, RunQuery):
            _Execution(channel, files, columns, vectors, words, order, own).run(engine)
        elif isinstance(order, DescribeLanguage):
            channel.send(LanguageDescription(describe_language()))
        elif isinstance(order, VerifyIndex):
            channel.send(_verify(order, channel, files, own))


def _verify(order: VerifyIndex, channel: Channel, files: SnapshotSource, own: memory.ProcessMemory) -> FromWorker:
    """Compare an index with the documents; return what came of it."""
    try:
        with memory.MemoryLimit(own, order.memory_bytes_max) as limit:
            view = files.snapshot(channel, limit)
            if view is None:
                return RequestFailure(
                    ErrorCode.NOT_READY, "no shard of this node can be read from its files now; ask again"
                )
            return verify_index(view, order.collection, order.index)
    except Exception as error:
        return _failure_of(error)


def _failure_of(error: Exception) -> FromWorker:
    """Return what is said of an error that is none of the language."""
    if isinstance(error, MemoryError):
        return OutOfMemory()
    if isinstance(error, RequestError):
        return RequestFailure(error.code, error.detail, error.fields)
    # Without its message, which may hold values of parameters or documents.
    return InternalFailure("".join([*traceback.format_tb(error.__traceback__), type(error).__name__]))


class _Execution:
    """One query, from its question to its last rows or until nobody wants more."""

    def __init__(
        self,
        channel: Channel,
        files: SnapshotSource,
        columns: OpenFiles[ColumnFile],
        vectors: OpenFiles[VectorFile],
        words: OpenFiles[Segment],
        begin: RunQuery,
        own: memory.ProcessMemory,
    ) -> None:
        self._channel = channel
        self._files = files
        self._columns = columns
        self._vectors = vectors
        self._words = words
        self._command = begin
        self._memory = own
        self._executed_s = 0.0
        """Until the pause that ended at `_since_s`."""
        self._since_s = time.perf_counter()
        self._is_planned = False
        """Whether it was planned: what is wrong from now on shows only while it is carried out."""

    def run(self, engine: Engine) -> None:
        """Answer rows as they are wanted, and at the end why there are no more."""
        try:
            with memory.MemoryLimit(self._memory, self._command.memory_bytes_max) as limit:
                self._execute(engine, limit)
        except Exception as error:
            self._channel.send(self._outcome_of(error))

    def _execute(self, engine: Engine, limit: memory.MemoryLimit) -> None:
        begin, channel = self._command, self._channel
        self._memory.reset_peak()
        store = NodeStore(
            channel,
            begin.namespace,
            begin.shards,
            lambda: self._files.snapshot(channel, limit),
            ColumnProvider(self._columns, channel, limit) if begin.use_cache else None,
            VectorProvider(self._vectors, channel, limit),
            FullTextProvider(self._words, channel, limit),
            places=begin.fragment_count,
            has_all=begin.has_all_shards,
            runtime_s=begin.runtime_s,
        )
        question, now_ms = _question(begin), time.time_ns() // _NS_PER_MS
        if begin.explain:
            explanation = _encode(query_plan(engine.explain(question, store, now_ms=now_ms, random=Random())))
            channel.send(Rows(explanation, 1, False, b"{}", private_bytes=self._memory.private_bytes()))
            return
        answer = engine.answer(question, store, now_ms=now_ms, random=Random())
        self._is_planned = True
        batches = Batcher(answer.rows, begin.bytes_max)
        count = batches.materialize() if begin.materialize else None
        rows_max = begin.rows_max
        while True:
            batch = batches.next(rows_max)
            said = self._encode_extra(answer)
            private_bytes = self._memory.private_bytes()
            channel.send(
                Rows(
                    batch.json,
                    batch.rows,
                    batch.more,
                    said,
                    count,
                    private_bytes,
                    answer.reads,
                    answer.can_inline,
                    answer.run.is_replay,
                )
            )
            if batch.more is False:
                return
            if batch.more is None:
                more = batches.has_more()
                channel.send(Lookahead(more, b"" if more else self._encode_extra(answer)))
            self._executed_s += time.perf_counter() - self._since_s
            order = channel.next_command()
            self._since_s = time.perf_counter()
            if not isinstance(order, NextBatch):
                return
            rows_max = order.rows_max

    def _encode_extra(self, answer: QueryExecution) -> bytes:
        """Return what is to be said of the query so far."""
        worked_s = self._executed_s + time.perf_counter() - self._since_s
        return _encode(query_extra(answer, worked_s, self._memory.peak_bytes()))

    def _outcome_of(self, error: Exception) -> FromWorker:
        if isinstance(error, QueryError):
            place = (0, 0) if error.at is None else text_position(self._command.text, error.at)
            written = error.written if isinstance(error, ReplayedError) else 0
            began = self._is_planned or isinstance(error, ReplayedError)
            return QueryFailure(
                int(error.number), error.detail, *place, began, isinstance(error, UnsupportedError), written
            )
        if isinstance(error, RecursionError):
            return QueryFailure(int(Number.TOO_MUCH_NESTING), "the query nests too deeply", at_runtime=self._is_planned)
        return _failure_of(error)


def _question(begin: RunQuery) -> Statement:
    return Statement(
        begin.text,
        _params.decode(begin.params),
        full_count=begin.full_count,
        profile=begin.profile,
        fail_on_warning=begin.fail_on_warning,
        max_warning_count=begin.max_warning_count,
        rules=begin.rules,
        is_fragment=begin.is_fragment,
        warm_up=begin.is_index_build,
        idempotency_key=begin.idempotency_key,
    )
