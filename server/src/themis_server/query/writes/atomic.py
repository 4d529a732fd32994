"""The commit policy of a small transaction: evaluate the query, then commit its write set and validate its read set.

A conflict repeats the evaluation, with the same time and random numbers. If conflicts recur, the documents are locked
first. A constraint is checked only by the commit, so `ignoreErrors` and UPSERT also take another evaluation, which
knows the violating writes.

With a `Run.recorder` the commit validates all reads, and not only those by key (see `query.commit.read_set`).
"""

from __future__ import annotations

import time
from collections.abc import Callable, Iterable
from functools import partial
from typing import Any, Final, NamedTuple

import msgspec
from msgspec.structs import replace

from themis_server.query.commit.message import Commit
from themis_server.query.commit.read_set import ReadSet
from themis_server.query.commit.reads import StatementReads
from themis_server.query.commit.retries import (
    Conflict,
    RestartError,
    needs_revisions,
    too_large,
    with_retries,
)
from themis_server.query.errors import Number, QueryError, Refusal, RefusedWriteError, UnsupportedError
from themis_server.query.store import CommitResult, CommitStatus
from themis_server.query.writes.atomic_writes import AtomicWrites
from themis_server.query.writes.context import WriteContext, WriteId
from themis_server.query.writes.journal import Journal, SupersededError, committed_result
from themis_server.query.writes.placeholders import random_prefix, with_revisions
from themis_server.query.writes.tracking_store import begin_evaluation
from themis_server.query.writes.write_log import BATCH_MAX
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


def encode_row(row: Any, limit: int) -> bytes:
    """Return the JSON of a result row; raises `row_too_large`."""
    if len(json := encode_rows(row)) > limit:
        raise row_too_large(len(json), limit)
    return json


class PendingCommit(NamedTuple):
    """An evaluation that has yet to commit."""

    commit: Commit
    prefix: bytes
    """Of the placeholders for its versions in the rows."""
    rows: bytes
    """As a JSON array."""


class AtomicPolicy:
    """Commits one query."""

    _writes: AtomicWrites
    """Those of the last evaluation."""
    _conflicts = 0
    _has_stale_skips = False
    _holds_locks = False

    def __init__(
        self, context: WriteContext, program: Callable[[], Iterable[Any]], keys_max: int | None = None
    ) -> None:
        """`program` runs the query from the start, on `run.store`. Raises `NotAtomic`."""
        if context.summary.computes_with_revisions:
            raise needs_revisions()
        self._context = context
        self._program = program
        keys_max = max(keys_max or 0, 2 * context.limits.writes_max)
        self._reads = reads = context.run.recorder or ReadSet(context.store, keys_max=keys_max)
        self._prefix = random_prefix(context.run.key_random) if reads.transaction is None else reads.transaction.prefix
        self._suspected: dict[WriteId, Refusal] = {}
        self._took_s = 0.0

    def stage(self) -> PendingCommit:
        """Evaluate the query once, and return the commit for the caller to make.

        Raises:
            QueryError, NotAtomic, Conflict, RestartError: `execute` would know how to go on.
        """
        context = self._context
        self._writes = writes = AtomicWrites(context, self._prefix, self._reads)
        begin_evaluation(context.run, context.store, self._reads, writes)
        return self.resume()

    def resume(self) -> PendingCommit:
        """Like `stage`, for a program that continues where it was suspended."""
        writes = self._writes
        try:
            json = encode_rows(self._program())
        except QueryError:
            writes.other_reads()  # the error may be an effect of outdated reads
            raise
        commit, limit = writes.commit(), writes.limits.row_bytes_max
        if len(json) > limit and (size := max(map(len, decode_rows(json)))) > limit:
            raise row_too_large(size, limit)
        return PendingCommit(commit, writes.prefix, json)

    def execute(self, journal: Journal | None, find_offenders: Callable[[], bool]) -> Iterable[msgspec.Raw]:
        """Commit the query and return its rows.

        `find_offenders` adds the rows that `ignoreErrors` must skip to the findings, and returns whether any are new.

        Raises:
            QueryError: nothing was written.
            NotAtomic: nothing was written, and the query needs another policy.
            SupersededError: another request with the same idempotency key came first.
        """
        try:
            return with_retries(self._context.store, partial(self._attempt, journal, find_offenders))
        finally:
            self._forget_skips()

    def _attempt(self, journal: Journal | None, find_offenders: Callable[[], bool]) -> Iterable[msgspec.Raw] | None:
        if self._conflicts:
            self._lock(journal)
        began_s = time.monotonic()
        try:
            if self._has_stale_skips:  # not by a refused commit, which would end the reservation
                self._has_stale_skips = False
                self._reads.begin_evaluation()
                while self._find_skips(find_offenders):
                    pass
            staged = self._evaluate()
            return None if staged is None else self._commit(staged, journal, find_offenders)
        except Conflict:
            self._conflicts += 1
            self._context.findings.has_conflicted = True
            self._forget_skips()
            raise
        finally:
            self._took_s = time.monotonic() - began_s
            self._unlock()

    def _unlock(self) -> None:
        if self._holds_locks:
            self._holds_locks = False
            self._context.store.commits.lock_documents((), 0)

    def _lock(self, journal: Journal | None) -> None:
        writes, reads = self._writes, self._reads
        if self._conflicts >= (1 if len(writes.writes) > BATCH_MAX else _LOCK_WRITES_AFTER):
            keys = writes.contended(with_reads=self._conflicts >= _LOCK_READS_AFTER and not reads.is_serializable)
            reserved = reads.reads() if reads.is_serializable or reads.has_ranges else None
            self._holds_locks = True
            writes.store.commits.lock_documents(keys, self._took_s, reserved, self._conflicts)

    def _find_skips(self, find_offenders: Callable[[], bool]) -> bool:
        self._reads.keeps_reads = self._reads.is_serializable
        return find_offenders()

    def _forget_skips(self) -> None:
        """Validated skips hold only as long as the reads that led to them."""
        if self._reads.keeps_reads:
            self._reads.keeps_reads, self._has_stale_skips = False, True
            self._context.findings.forget_violations()

    def _evaluate(self) -> PendingCommit | None:
        """Like `stage`; None if the same plan must be evaluated again."""
        is_serializable = self._reads.is_serializable
        try:
            staged = self.stage()
        except RestartError:
            if is_serializable:
                raise
            return None
        except QueryError:
            if is_serializable and self._writes.may_hide_taken_key:  # that would be the first error
                self._context.findings.has_conflicted = True
                return None
            if is_serializable:
                self._require_current(self._reads.reads())
            raise
        if is_serializable and any(one.code in _VIOLATIONS for one in self._context.findings.refusals.values()):
            raise UnsupportedError(
                "an atomic query cannot validate why ignoreErrors skips some of these rows; "
                "filter them instead, or add OPTIONS {allowPhantoms: true}"
            )
        return staged

    def _require_current(self, reads: StatementReads) -> None:
        """Raise `Conflict` if an error may be an effect of inconsistent reads."""
        if reads and self._send(Commit({}, (), reads=reads)).status is CommitStatus.CONFLICT:
            raise Conflict from None

    def _commit(
        self, staged: PendingCommit, journal: Journal | None, find_offenders: Callable[[], bool]
    ) -> Iterable[msgspec.Raw] | None:
        run, (commit, prefix, json) = self._context.run, staged
        if journal is not None:
            commit = replace(commit, receipt=journal.receipt(committed_result(run, json, prefix)))
        elif not (commit.writes or commit.reads):
            return decode_rows(json)
        result = self._send(commit)
        if result.status is CommitStatus.COMMITTED:
            run.stats.writes_cascaded += result.cascaded
            return decode_rows(with_revisions(json, prefix, result.versions))
        self._writes.changed = [commit.writes[position] for position in result.changed]
        self._recover(result, journal, find_offenders)
        return None

    def _recover(self, result: CommitResult, journal: Journal | None, find_offenders: Callable[[], bool]) -> None:
        """Prepare the next evaluation after a commit that wrote nothing, or raise why there is none."""
        findings = self._context.findings
        match result.status:
            case CommitStatus.REPLAYED:
                assert journal is not None
                journal.reload()
                raise SupersededError
            case CommitStatus.CONFLICT:
                raise Conflict
            case CommitStatus.TOO_LARGE:
                raise too_large("exceeds the limits of a transaction with its defaults, cascades and unique values")
            case CommitStatus.SCHEMA_CHANGED:
                findings.has_new_schema, findings.completed = True, {}
            case CommitStatus.REFUSED:
                if not (self._context.summary.ignores_errors and self._find_skips(find_offenders)):
                    self._record_refusals(result.refusals)
                findings.completed = self._writes.completed

    def _send(self, commit: Commit) -> CommitResult:
        self._holds_locks = False
        return self._context.store.commits.commit(commit)

    def _record_refusals(self, refusals: dict[int, Refusal]) -> None:
        """Record the violations that `find_offenders` does not explain.

        They count only if they recur on newer data when an UPSERT may have missed a concurrent insert, or when skips
        are validated and the cause may have gone.
        """
        summary, write_id = self._context.summary, self._writes.write_id
        if summary.has_upsert or (summary.ignores_errors and self._reads.is_serializable):
            suspected, self._suspected = self._suspected, {write_id(at): one for at, one in refusals.items()}
            refusals = {at: refusal for at, refusal in refusals.items() if suspected.get(write_id(at)) == refusal}
        if refusals and not summary.ignores_errors:
            raise RefusedWriteError(next(iter(refusals.values())))
        for at, refusal in refusals.items():
            record, collections = self._writes.writes[at], self._writes.by_number()
            self._context.findings.refuse(write_id(at), record.document, refusal, collections[record.collection])
