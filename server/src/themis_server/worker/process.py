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
from themis_server.query.answer import Answer, Explanation, Question
from themis_server.query.errors import Number, QueryError, Repeated, Unsupported, place_of
from themis_server.query.store import Store
from themis_server.worker import memory
from themis_server.worker.batches import Batches
from themis_server.worker.channel import Channel, Denial
from themis_server.worker.columns import ColumnFiles, ColumnsOf
from themis_server.worker.files import Files
from themis_server.worker.language import language
from themis_server.worker.messages import (
    Begin,
    Broken,
    Denied,
    Describe,
    Described,
    Failed,
    Following,
    FromWorker,
    More,
    OutOfMemory,
    Rows,
    Verify,
)
from themis_server.worker.nearest import Nearest, VectorFiles
from themis_server.worker.saying import extra, plan
from themis_server.worker.store import NodeStore
from themis_server.worker.verifying import verified
from themis_server.worker.words import WordFiles, WordsOf

_NS_PER_MS: Final = 1_000_000

_params = msgspec.json.Decoder(dict[str, Any])
_encode = msgspec.json.Encoder().encode


class Engine(Protocol):
    """What knows the language (see `query.answer`)."""

    def answer(self, question: Question, store: Store, *, now_ms: int, random: Random) -> Answer:
        """Plan a query and begin it; raises `QueryError`."""
        ...

    def explain(self, question: Question, store: Store, *, now_ms: int, random: Random) -> Explanation:
        """Plan a query, and say how it is carried out; raises `QueryError`."""
        ...


def work(sock: socket.socket, engine: Engine, data: Path) -> NoReturn:
    """Answer the questions that come through a socket; the process ends when the node closes it.

    Args:
        sock: leads to the node.
        engine: carries out questions.
        data: the data directory of the node.
    """
    channel, files = Channel(sock), Files(data)
    columns, vectors, words = ColumnFiles(), VectorFiles(), WordFiles()
    own = memory.Own()
    while True:
        order = channel.order()
        if isinstance(order, Begin):
            _Query(channel, files, columns, vectors, words, order, own).run(engine)
        elif isinstance(order, Describe):
            channel.send(Described(language()))
        elif isinstance(order, Verify):
            channel.send(_compared(order, channel, files, own))


def _compared(order: Verify, channel: Channel, files: Files, own: memory.Own) -> FromWorker:
    """Compare an index with the documents; return what came of it."""
    try:
        with memory.Limit(own, order.memory_bytes_max) as limit:
            view = files.view(channel, limit)
            if view is None:
                return Denied(ErrorCode.NOT_READY, "no shard of this node can be read from its files now; ask again")
            return verified(view, order.collection, order.index)
    except Exception as error:
        return _failure_of(error)


def _failure_of(error: Exception) -> FromWorker:
    """Return what is said of an error that is none of the language."""
    if isinstance(error, MemoryError):
        return OutOfMemory()
    if isinstance(error, Denial):
        return Denied(error.code, error.detail, error.fields)
    # Without its message, which may hold values of parameters or documents.
    return Failed("".join([*traceback.format_tb(error.__traceback__), type(error).__name__]))


class _Query:
    """One query, from its question to its last rows or until nobody wants more."""

    def __init__(
        self,
        channel: Channel,
        files: Files,
        columns: ColumnFiles,
        vectors: VectorFiles,
        words: WordFiles,
        begin: Begin,
        own: memory.Own,
    ) -> None:
        self._channel = channel
        self._files = files
        self._columns = columns
        self._vectors = vectors
        self._words = words
        self._begin = begin
        self._own = own
        self._worked_s = 0.0
        """Until the pause that ended at `_since_s`."""
        self._since_s = time.perf_counter()
        self._began = False
        """Whether it was planned: what is wrong from now on shows only while it is carried out."""

    def run(self, engine: Engine) -> None:
        """Answer rows as they are wanted, and at the end why there are no more."""
        try:
            with memory.Limit(self._own, self._begin.memory_bytes_max) as limit:
                self._answer(engine, limit)
        except Exception as error:
            self._channel.send(self._end_of(error))

    def _answer(self, engine: Engine, limit: memory.Limit) -> None:
        begin, channel = self._begin, self._channel
        self._own.begin_peak()
        store = NodeStore(
            channel,
            begin.namespace,
            begin.shards,
            lambda: self._files.view(channel, limit),
            ColumnsOf(self._columns, channel, limit) if begin.remembers else None,
            Nearest(self._vectors, channel, limit),
            WordsOf(self._words, channel, limit),
            places=begin.places,
            has_all=begin.has_all,
            runtime_s=begin.runtime_s,
        )
        question, now_ms = _question(begin), time.time_ns() // _NS_PER_MS
        if begin.explains:
            explanation = _encode(plan(engine.explain(question, store, now_ms=now_ms, random=Random())))
            channel.send(Rows(explanation, 1, False, b"{}", private_bytes=self._own.private_bytes()))
            return
        answer = engine.answer(question, store, now_ms=now_ms, random=Random())
        self._began = True
        batches = Batches(answer.rows, begin.bytes_max)
        count = batches.compute_all() if begin.whole else None
        rows_max = begin.rows_max
        while True:
            batch = batches.next(rows_max)
            said = self._said(answer)
            private_bytes = self._own.private_bytes()
            channel.send(
                Rows(
                    batch.json,
                    batch.rows,
                    batch.more,
                    said,
                    count,
                    private_bytes,
                    answer.reads,
                    answer.is_brief,
                    answer.run.is_replay,
                )
            )
            if batch.more is False:
                return
            if batch.more is None:
                more = batches.has_more()
                channel.send(Following(more, b"" if more else self._said(answer)))
            self._worked_s += time.perf_counter() - self._since_s
            order = channel.order()
            self._since_s = time.perf_counter()
            if not isinstance(order, More):
                return
            rows_max = order.rows_max

    def _said(self, answer: Answer) -> bytes:
        """Return what is to be said of the query so far."""
        worked_s = self._worked_s + time.perf_counter() - self._since_s
        return _encode(extra(answer, worked_s, self._own.peak_bytes()))

    def _end_of(self, error: Exception) -> FromWorker:
        if isinstance(error, QueryError):
            place = (0, 0) if error.at is None else place_of(self._begin.text, error.at)
            written = error.written if isinstance(error, Repeated) else 0
            began = self._began or isinstance(error, Repeated)
            return Broken(int(error.number), error.detail, *place, began, isinstance(error, Unsupported), written)
        if isinstance(error, RecursionError):
            return Broken(int(Number.TOO_MUCH_NESTING), "the query nests too deeply", began=self._began)
        return _failure_of(error)


def _question(begin: Begin) -> Question:
    return Question(
        begin.text,
        _params.decode(begin.params),
        full_count=begin.full_count,
        profile=begin.profile,
        fail_on_warning=begin.fail_on_warning,
        max_warning_count=begin.max_warning_count,
        rules=begin.rules,
        is_part=begin.is_part,
        prepares=begin.prepares,
        idempotency_key=begin.idempotency_key,
    )
