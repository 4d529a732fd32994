"""The main loop of a worker process: runs one command after another until the node is gone."""

from __future__ import annotations

import gc
import secrets
import socket
import time
import traceback
from contextlib import closing
from pathlib import Path
from random import Random
from typing import Final, NoReturn, Protocol

import msgspec

from themis_server.errors import ErrorCode, data_damaged
from themis_server.indexes.derived_files import PLAINTEXT_FILES, DerivedFiles, EncryptedFiles
from themis_server.query.engine import Explanation, QueryExecution, Statement
from themis_server.query.errors import (
    Number,
    QueryError,
    RefusedWriteError,
    ReplayedError,
    UnsupportedError,
    text_position,
)
from themis_server.query.executors.open_transaction import FailedStatementError
from themis_server.query.spill.space import SpillSpace
from themis_server.query.store import Store
from themis_server.query.values.randomness import SECRET_BITS, SecretRandom
from themis_server.security.data_keys import DataKeys
from themis_server.storage import exact_json
from themis_server.storage.errors import CorruptionError
from themis_server.worker.api_models import query_extra, query_plan
from themis_server.worker.batches import Batcher
from themis_server.worker.language import describe_language
from themis_server.worker.processes import memory
from themis_server.worker.protocol.channel import Channel, RequestError
from themis_server.worker.protocol.memory_messages import UnmapFiles
from themis_server.worker.protocol.messages import (
    DescribeLanguage,
    FromWorker,
    InternalFailure,
    LanguageDescription,
    LaterReads,
    Lookahead,
    NextBatch,
    OutOfMemory,
    QueryFailure,
    RequestFailure,
    ReserveSpill,
    Rows,
    RunQuery,
    UseDataKeys,
    VerifyIndex,
    WriteSegment,
)
from themis_server.worker.reads.columns import ColumnProvider
from themis_server.worker.reads.index_verification import verify_index
from themis_server.worker.reads.open_files import OpenColumnFiles
from themis_server.worker.reads.shared_memory import NodeMemory
from themis_server.worker.reads.snapshot import SnapshotSource
from themis_server.worker.search.indexes import OpenIndexes, SearchIndexProvider
from themis_server.worker.search.segment_writer import write_segment
from themis_server.worker.store import NodeStore
from themis_server.worker.tables.arrow_import import import_arrow

_NS_PER_MS: Final = 1_000_000
_UNLIMITED_BYTES: Final = 1 << 50
_READ_AHEAD_BYTES: Final = 8 << 20
"""A larger result that no view can serve takes a snapshot."""

_encode = exact_json.encode


class Engine(Protocol):
    """The query engine (`query.engine`); tests substitute their own."""

    def execute_query(
        self, statement: Statement, store: Store, *, now_ms: int, random: Random, spill: SpillSpace
    ) -> QueryExecution:
        """Plan and start a query; raises `QueryError`."""
        ...

    def explain(
        self, statement: Statement, store: Store, *, now_ms: int, random: Random, spill: SpillSpace
    ) -> Explanation:
        """Plan a query and describe the plan; raises `QueryError`."""
        ...


class _LocalFiles:
    """How a worker writes and maps files, and those that it keeps mapped."""

    def __init__(self, derived: DerivedFiles, *, is_encrypted: bool) -> None:
        self.derived = derived
        self.is_encrypted = is_encrypted
        self.columns = OpenColumnFiles(derived)
        self.indexes = OpenIndexes(derived)


def run_worker(sock: socket.socket, engine: Engine, data: Path) -> NoReturn:
    """Run the node's commands; exits the process when the node closes the socket.

    Args:
        sock: the connection to the node.
        engine: executes queries.
        data: the data directory of the node.
    """
    channel, snapshots = Channel(sock), SnapshotSource(data)
    local = _LocalFiles(PLAINTEXT_FILES, is_encrypted=False)
    process_memory = memory.ProcessMemory()
    while True:
        command = channel.next_command()
        if isinstance(command, RunQuery):
            _Execution(channel, snapshots, local, command, process_memory).run(engine, data)
        elif isinstance(command, UseDataKeys):
            keys = DataKeys(command.keys)
            snapshots.use_keys(keys)
            local = _LocalFiles(EncryptedFiles(keys, NodeMemory(channel)), is_encrypted=True)
        elif isinstance(command, UnmapFiles):
            local.derived.unmap(command.paths)
            gc.collect()  # a finished query may have left a cycle that refers to them
        elif isinstance(command, DescribeLanguage):
            channel.send(LanguageDescription(describe_language()))
        elif isinstance(command, VerifyIndex):
            channel.send(_verify(command, channel, snapshots, process_memory))
        elif isinstance(command, WriteSegment):
            channel.send(_write_segment(command, local.derived, channel, snapshots, process_memory))


def _write_segment(
    command: WriteSegment,
    files: DerivedFiles,
    channel: Channel,
    snapshots: SnapshotSource,
    process_memory: memory.ProcessMemory,
) -> FromWorker:
    """Write a segment of a search index; return its size or the failure."""
    try:
        with memory.MemoryLimit(process_memory, _UNLIMITED_BYTES) as limit:
            written = write_segment(command, files, channel, lambda: snapshots.snapshot(channel, limit))
    except OSError as error:
        return RequestFailure(ErrorCode.INTERNAL, f"its file cannot be written: {error.strerror}")
    except Exception as error:
        return _failure_of(error)
    if written is None:
        return RequestFailure(ErrorCode.NOT_READY, "a shard cannot be read at the moment")
    return msgspec.structs.replace(written, private_bytes=process_memory.private_bytes())


def _verify(
    command: VerifyIndex, channel: Channel, snapshots: SnapshotSource, process_memory: memory.ProcessMemory
) -> FromWorker:
    """Verify an index; return the report or the failure."""
    try:
        with memory.MemoryLimit(process_memory, command.memory_bytes_max) as limit:
            snapshot = snapshots.snapshot(channel, limit)
            if snapshot is None:
                return RequestFailure(
                    ErrorCode.NOT_READY, "no shard of this node can be read from its files at the moment; retry later"
                )
            return verify_index(snapshot, command.collection, command.index)
    except Exception as error:
        return _failure_of(error)


def _failure_of(error: Exception) -> FromWorker:
    """Return the outcome for an exception that is not an AQL error."""
    if isinstance(error, MemoryError):
        return OutOfMemory()
    if isinstance(error, CorruptionError):
        damage = data_damaged()
        return RequestFailure(damage.code, damage.detail, damage.fields, damage=str(error))
    if isinstance(error, RequestError):
        return RequestFailure(error.code, error.detail, error.fields)
    # The message is omitted: it may contain bind parameters or document values.
    return InternalFailure("".join([*traceback.format_tb(error.__traceback__), type(error).__name__]))


class _Execution:
    """One query, from its command to its last batch or until it is closed."""

    def __init__(
        self,
        channel: Channel,
        snapshots: SnapshotSource,
        local: _LocalFiles,
        command: RunQuery,
        process_memory: memory.ProcessMemory,
    ) -> None:
        self._channel = channel
        self._snapshots = snapshots
        self._local = local
        self._command = command
        self._memory = process_memory
        self._executed_s = 0.0
        """The execution time up to `_since_s`, without the pauses between batches."""
        self._since_s = time.perf_counter()
        self._is_planned = False
        self._spill: SpillSpace | None = None
        """Errors after planning are runtime errors."""

    def run(self, engine: Engine, data: Path) -> None:
        """Send batches on demand, or the failure. `data` is the data directory of the node."""
        bytes_max, is_encrypted = self._command.memory_bytes_max, self._local.is_encrypted
        try:
            with (
                memory.MemoryLimit(self._memory, bytes_max) as limit,
                closing(
                    SpillSpace(data, bytes_max, limit.used_bytes, self._reserve_disk, is_encrypted=is_encrypted)
                ) as spill,
            ):
                self._execute(engine, limit, spill)
        except Exception as error:
            self._channel.send(self._outcome_of(error))

    def _reserve_disk(self, held_bytes: int, written_bytes: int) -> None:
        channel = self._channel
        only_removes = self._spill is not None and self._spill.only_removes
        channel.wait_reply(
            channel.request(ReserveSpill(channel.next_number(), held_bytes, written_bytes, only_removes))
        )

    def _execute(self, engine: Engine, limit: memory.MemoryLimit, spill: SpillSpace) -> None:
        request, channel = self._command, self._channel
        self._spill = spill
        self._memory.reset_peak()
        # A script uses no caches, but the row masks of its searches need column files.
        has_columns = request.use_cache or request.is_script
        store = NodeStore(
            channel,
            request.namespace,
            request.shards,
            # The files show the present, and all derived files are read through them.
            lambda: None if request.is_snapshot else self._snapshots.snapshot(channel, limit),
            ColumnProvider(self._local.columns, channel, limit) if has_columns else None,
            SearchIndexProvider(self._local.indexes, channel, limit),
            scans_columns=request.use_cache,
            slot=request.slot,
            reads_one_state=request.reads_one_state,
            reads_whole=request.reads_whole,
            is_fragment=request.is_fragment,
            fragment_count=request.fragment_count,
            has_all_data=request.has_all_shards,
            runtime_s=request.runtime_s,
            runtime_per_write_s=request.runtime_per_write_s,
            transaction_limits=request.transaction_limits,
        )
        if request.tables:
            self._prepare_tables(store, limit)
            return
        statement, now_ms = _statement(request), request.now_ms or time.time_ns() // _NS_PER_MS
        store.now_ms, random = now_ms, SecretRandom(secrets.randbits(SECRET_BITS))
        if request.explain:
            plan = query_plan(engine.explain(statement, store, now_ms=now_ms, random=random, spill=spill))
            channel.send(Rows(_encode(plan), 1, False, b"{}", private_bytes=self._memory.private_bytes()))
            return
        execution = engine.execute_query(statement, store, now_ms=now_ms, random=random, spill=spill)
        self._is_planned = True
        store.view.reads_several = execution.reads_several
        if execution.changes_data and request.transaction is None:
            store.prepare_to_write(request.memory_bytes_max)
        batches = Batcher(execution.rows, request.bytes_max)
        count = batches.materialize(execution.run) if request.materialize else None
        rows_max, later_reads = request.rows_max, None
        while True:
            batch = batches.next(rows_max)
            if later_reads is None and batch.more is not False:
                later_reads = self._settle_reads(execution, store, batches)
            extra = self._encode_extra(execution)
            private_bytes = self._memory.private_bytes()
            channel.send(
                Rows(
                    batch.json,
                    batch.rows,
                    batch.more,
                    extra,
                    count,
                    private_bytes,
                    execution.reads,
                    execution.can_inline,
                    execution.run.is_replay,
                    execution.pattern,
                    documents_read=execution.stats.documents_read,
                    effects=execution.run.effects,
                    later_reads=later_reads or LaterReads.NONE,
                    began_ms=execution.run.now_ms,
                )
            )
            execution.run.effects = b""
            if batch.more is False:
                return
            if batch.more is None:
                more = batches.has_more()
                channel.send(
                    Lookahead(more, b"" if more else self._encode_extra(execution), execution.stats.documents_read)
                )
            self._executed_s += time.perf_counter() - self._since_s
            next_command = channel.next_command()
            self._since_s = time.perf_counter()
            if not isinstance(next_command, NextBatch):
                return
            rows_max = next_command.rows_max

    def _prepare_tables(self, store: NodeStore, limit: memory.MemoryLimit) -> None:
        with limit.lifted():  # Arrow is optional, and costs more to import than all else
            import_arrow()
            from themis_server.worker.tables.builder import prepare_tables
        self._is_planned = True
        tables, read = prepare_tables(self._command, store, self._local.derived, self._channel)
        rows, private_bytes = b",".join(map(_encode, tables)), self._memory.private_bytes()
        self._channel.send(Rows(rows, len(tables), False, b"{}", private_bytes=private_bytes, documents_read=read))

    def _settle_reads(self, execution: QueryExecution, store: NodeStore, batches: Batcher) -> LaterReads:
        """Precede a cursor. Once a client has rows the query cannot start again, so its reads should all be known."""
        request = self._command
        if request.materialize or execution.changes_data:
            return LaterReads.NONE
        later = store.later_reads(execution.pattern, may_find_collections=execution.reads is None)
        if later is LaterReads.ANY and not request.is_fragment:
            return (
                LaterReads.NONE if batches.read_ahead(min(_READ_AHEAD_BYTES, request.memory_bytes_max // 8)) else later
            )
        return later

    def _encode_extra(self, execution: QueryExecution) -> bytes:
        """Return the JSON of the `QueryExtra` so far."""
        execution_s = self._executed_s + time.perf_counter() - self._since_s
        return _encode(query_extra(execution, execution_s, self._memory.peak_bytes()))

    def _outcome_of(self, error: Exception) -> FromWorker:
        if isinstance(error, FailedStatementError):
            outcome = self._outcome_of(error.error)
            if isinstance(outcome, RequestFailure):
                return msgspec.structs.replace(outcome, fields=outcome.fields | {"reads": error.reads})
            return msgspec.structs.replace(outcome, reads=error.reads) if isinstance(outcome, QueryFailure) else outcome
        if isinstance(error, QueryError):
            position = (0, 0) if error.at is None else text_position(self._command.text, error.at)
            written = error.written if isinstance(error, ReplayedError) else 0
            if isinstance(error, RefusedWriteError | ReplayedError) and (refusal := error.refusal) is not None:
                fields = refusal.fields | ({"writes_executed": written} if written else {})
                return RequestFailure(refusal.code, refusal.detail, fields)
            at_runtime = self._is_planned or isinstance(error, ReplayedError)
            return QueryFailure(
                int(error.number), error.detail, *position, at_runtime, isinstance(error, UnsupportedError), written
            )
        if isinstance(error, RecursionError):
            return QueryFailure(int(Number.TOO_MUCH_NESTING), "the query nests too deeply", at_runtime=self._is_planned)
        return _failure_of(error)


def _statement(command: RunQuery) -> Statement:
    return Statement(
        command.text,
        exact_json.decode_object(command.params),
        full_count=command.full_count,
        profile=command.profile,
        fail_on_warning=command.fail_on_warning,
        max_warning_count=command.max_warning_count,
        rules=command.rules,
        is_snapshot=command.is_snapshot,
        is_fragment=command.is_fragment,
        warm_up=command.is_index_build,
        idempotency_key=command.idempotency_key,
        request_id=command.request_id,
        in_batches=command.in_batches,
        validates_reads=command.validates_reads,
        transaction=command.transaction,
        scatters=command.scatters,
        is_script=command.is_script,
        restrictions=command.restrictions,
        only_advises=command.only_advises,
        parameterizes=not (command.profile or command.is_fragment or command.is_script),
    )
