"""Executes a write query as one transaction: evaluate it against a write buffer, then commit the buffer.

A conflict repeats the evaluation, with the same time and random numbers. If conflicts recur, the documents are locked
first. A constraint is checked only by the commit, so `ignoreErrors` and UPSERT also take another evaluation, which
knows the violating writes.

With a `Run.recorder` the commit validates all reads, and not only those by key (see `query.transactions`).
"""

from __future__ import annotations

import time
from collections.abc import Callable
from typing import Any, Final, NamedTuple

import msgspec

from themis_server.query.errors import Number, QueryError, RefusedWriteError, UnsupportedError
from themis_server.query.execution.journal import Journal, Result, SupersededError, compress_rows
from themis_server.query.execution.tracking_store import ContentionError, TrackingStore
from themis_server.query.execution.write_buffer import (
    PREFIXES,
    DocumentId,
    Findings,
    NotAtomic,
    WriteBuffer,
    WriteId,
    needs_revisions,
    too_large,
    with_revisions,
)
from themis_server.query.execution.write_log import BATCH_MAX, WriteLog
from themis_server.query.execution.writer import Conflict
from themis_server.query.planner.write_analysis import WriteSummary
from themis_server.query.run import Run
from themis_server.query.store import (
    Collection,
    CommitResult,
    CommitStatus,
    Operation,
    Receipt,
    Refusal,
    TransactionLimits,
    WritingStore,
)
from themis_server.query.transactions.reads import StatementReads
from themis_server.storage import exact_json

_LOCK_WRITES_AFTER: Final = 2
"""Conflicts, after which the written and the contended documents are locked. A large query locks after the first."""
_LOCK_READS_AFTER: Final = 3
_VIOLATIONS: Final = ("unique_violation", "foreign_key_violation")
encode_rows: Final = exact_json.encode
decode_rows: Final = msgspec.json.Decoder(list[msgspec.Raw]).decode


def row_too_large(size: int, limit: int) -> QueryError:
    """Return the error for a result row that cannot be sent."""
    detail = f"a result row is too large: {size} bytes (limit {limit}, limits.batch_response_bytes_max)"
    return QueryError(Number.RESOURCE_LIMIT, detail)


class StagedCommit(NamedTuple):
    """The arguments of `WritingStore.commit`, and the prefix of the placeholders for its versions in the rows."""

    collections: list[Collection]
    operations: list[Operation]
    is_observed: bool
    prefix: bytes
    rows: bytes
    """As a JSON array."""
    reads: StatementReads | None


class AtomicExecutor:
    """Evaluates a query until one evaluation commits."""

    def __init__(
        self,
        run: Run,
        store: WritingStore,
        writes: WriteSummary,
        limits: TransactionLimits,
        journal: Journal | None,
        findings: Findings,
        prefix: int = 0,
    ) -> None:
        self._run = run
        self._store = store
        self._writes = writes
        self._limits = limits
        self._journal = journal
        self._prefix = prefix or run.key_random.choice(PREFIXES)
        self._findings = findings
        self._suspected: dict[WriteId, Refusal] = {}
        self._conflicts = 0
        self._has_stale_skips = False
        self._holds_locks = False

    def execute(self, evaluate: Callable[[], list[Any]], find_offenders: Callable[[], bool]) -> list[msgspec.Raw]:
        """Commit the query and return its rows. `evaluate` runs it from the start, on `run.store`.

        `find_offenders` adds the rows that `ignoreErrors` must skip to the findings, and returns whether any are new.

        Raises:
            QueryError: nothing was written.
            NotAtomic: nothing was written, and the query can only write in parts.
            SupersededError: another request with the same idempotency key came first.
        """
        if self._writes.computes_with_revisions:
            raise needs_revisions()
        try:
            while True:
                began_s, buffer = time.monotonic(), self._begin()
                try:
                    if self._has_stale_skips:  # not by a refused commit, which would end the reservation
                        self._has_stale_skips = False
                        while self._find_skips(find_offenders):
                            pass
                        buffer = self._begin()
                    rows = self._attempt(evaluate, buffer, find_offenders)
                    if rows is not None:
                        return rows
                except Conflict:
                    self._conflicts += 1
                    self._findings.has_conflicted = True
                    self._forget_skips()
                self._prepare_retry(buffer, time.monotonic() - began_s)
        finally:
            self._forget_skips()
            self._unlock()

    def _find_skips(self, find_offenders: Callable[[], bool]) -> bool:
        if self._run.recorder is not None:
            self._run.recorder.keeps_reads = True
        return find_offenders()

    def _forget_skips(self) -> None:
        """Validated skips hold only as long as the reads that led to them."""
        if (recorder := self._run.recorder) is not None and recorder.keeps_reads:
            recorder.keeps_reads, self._has_stale_skips = False, True
            self._findings.forget_violations()

    def _begin(self) -> WriteBuffer:
        run, store, writes = self._run, self._store, self._writes
        run.begin_evaluation()
        buffer = WriteBuffer(store, self._limits, self._prefix, self._findings, is_observed=writes.is_observed)
        log = WriteLog(store, None, retains=False, independent=None)
        run.store = TrackingStore(
            store,
            writes.collections,
            log,
            None,
            buffer,
            violations=self._findings.violations,
            key_seed=self._findings.key_seed,
            spill=run.spill,
        )
        run.on_key_reads = buffer.record_reads
        buffer.checks_reads = run.recorder is None
        return buffer

    def stage(self, evaluate: Callable[[], list[Any]]) -> StagedCommit:
        """Evaluate the query once, and return the commit for the caller to make.

        Raises:
            QueryError, NotAtomic, Conflict: `execute` would know how to go on.
        """
        if self._writes.computes_with_revisions:
            raise needs_revisions()
        buffer = self._begin()
        buffer.may_store_revisions = False  # that takes a request to the store
        json = self._evaluate(evaluate, buffer)
        if not buffer.validates_reads:
            raise too_large("reads too many documents by key")
        operations = buffer.operations([*written, *buffer.checked]) if (written := buffer.written) else []
        return StagedCommit(buffer.collections(), operations, buffer.is_observed, buffer.prefix, json, self._reads())

    def _evaluate(self, evaluate: Callable[[], list[Any]], buffer: WriteBuffer) -> bytes:
        try:
            json = encode_rows(evaluate())
        except QueryError:
            if buffer.stale:  # the error may be an effect of the outdated reads
                raise Conflict from None
            raise
        if buffer.stale:
            raise Conflict
        self._check_row_sizes(json)
        return json

    def _attempt(
        self, evaluate: Callable[[], list[Any]], buffer: WriteBuffer, find_offenders: Callable[[], bool]
    ) -> list[msgspec.Raw] | None:
        """Evaluate and commit once; None if that has to be repeated, but not because of a conflict."""
        try:
            json = self._evaluate(evaluate, buffer)
        except QueryError:
            if self._reads() and self._send(buffer, [], None).status is CommitStatus.CONFLICT:
                raise Conflict from None  # the error may be an effect of inconsistent reads
            raise
        written = buffer.written
        if self._run.recorder is not None and any(one.code in _VIOLATIONS for one in self._findings.refusals.values()):
            raise UnsupportedError(
                "an atomic query cannot validate why ignoreErrors skips some of these rows; "
                "filter them instead, or add OPTIONS {allowPhantoms: true}"
            )
        if not written and self._journal is None and not self._reads():
            return decode_rows(json)
        if written and not buffer.validates_reads:
            self._run.notify(
                Number.RESOURCE_LIMIT,
                f"the query read more than {self._limits.writes_max:,} other documents by key, so the commit did not "
                "check that they are unchanged",
            )
        versions = self._commit(buffer, [*written, *buffer.checked] if written else [], json, find_offenders)
        return None if versions is None else decode_rows(with_revisions(json, buffer.prefix, versions))

    def _check_row_sizes(self, json: bytes) -> None:
        """Fail before the commit if a row cannot be sent."""
        limit = self._limits.row_bytes_max
        if len(json) > limit and (size := max(map(len, decode_rows(json)))) > limit:
            raise row_too_large(size, limit)

    def _commit(
        self, buffer: WriteBuffer, documents: list[DocumentId], json: bytes, find_offenders: Callable[[], bool]
    ) -> list[int] | None:
        run, journal, receipt = self._run, self._journal, None
        if journal is not None:
            warnings = [(int(number), detail) for number, detail in run.warnings]
            prefix = buffer.prefix if buffer.prefix in json else b""
            receipt = journal.receipt(Result(run.stats, warnings, compress_rows([json]), placeholder_prefix=prefix))
        result = self._send(buffer, documents, receipt)
        match result.status:
            case CommitStatus.COMMITTED:
                return result.versions
            case CommitStatus.REPLAYED:
                assert journal is not None
                journal.reload()
                raise SupersededError
            case CommitStatus.CONFLICT:
                buffer.stale.update([documents[position] for position in result.changed])
                raise Conflict
            case CommitStatus.TOO_LARGE:
                reason = "exceeds the limits of a transaction with its defaults, cascades and unique values"
                raise NotAtomic(
                    Number.RESOURCE_LIMIT, reason, "write fewer documents at a time, or drop the option atomic"
                )
            case CommitStatus.SCHEMA_CHANGED:
                self._findings.has_new_schema, self._findings.completed = True, {}
            case CommitStatus.REFUSED:
                if not (self._writes.ignores_errors and self._find_skips(find_offenders)):
                    self._record_refusals(
                        buffer, {buffer.last_write(documents[at]): one for at, one in result.refusals.items()}
                    )
                self._findings.completed = buffer.completed
        return None

    def _reads(self) -> StatementReads | None:
        return None if self._run.recorder is None else self._run.recorder.reads()

    def _send(self, buffer: WriteBuffer, documents: list[DocumentId], receipt: Receipt | None) -> CommitResult:
        self._holds_locks = False
        commit = buffer.collections(), buffer.operations(documents), receipt
        if (recorder := self._run.recorder) is None:
            return self._store.commit(*commit, is_observed=buffer.is_observed)
        return recorder.validator.commit(*commit, is_observed=buffer.is_observed, reads=recorder.reads())

    def _record_refusals(self, buffer: WriteBuffer, refusals: dict[WriteId, Refusal]) -> None:
        """Record the violations that `find_offenders` does not explain.

        They count only if they recur on newer data when an UPSERT may have missed a concurrent insert, or when skips
        are validated and the cause may have gone.
        """
        if self._writes.has_upsert or (self._writes.ignores_errors and self._run.recorder is not None):
            suspected, self._suspected = self._suspected, refusals
            refusals = {write: refusal for write, refusal in refusals.items() if suspected.get(write) == refusal}
        if refusals and not self._writes.ignores_errors:
            raise RefusedWriteError(next(iter(refusals.values())))
        for write, refusal in refusals.items():
            self._findings.refuse(
                write, buffer.operations([write[0]])[0].document, refusal, buffer.collection_of(write[0])
            )

    def _prepare_retry(self, buffer: WriteBuffer, took_s: float) -> None:
        self._unlock()
        if not self._store.back_off():
            raise ContentionError
        written = buffer.written
        if self._conflicts >= (1 if len(written) > BATCH_MAX else _LOCK_WRITES_AFTER):
            checked = buffer.checked if self._conflicts >= _LOCK_READS_AFTER else []
            operations = buffer.operations(dict.fromkeys([*written, *buffer.stale, *checked]))
            keys = [(operation.collection, operation.uuid) for operation in operations]
            self._holds_locks = True
            if (recorder := self._run.recorder) is None:
                self._store.lock_documents(buffer.collections(), keys, took_s)
            else:
                recorder.validator.lock_documents(buffer.collections(), keys, took_s, recorder.reads(), self._conflicts)

    def _unlock(self) -> None:
        if self._holds_locks:
            self._holds_locks = False
            self._store.lock_documents((), (), 0)
