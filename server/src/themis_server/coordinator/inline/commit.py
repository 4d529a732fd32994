"""Commits the writes of an inline query. If the commit is refused, a worker runs the query again and reports the error.

Under an idempotency key the query runs as if the key were new, and its commit creates the record. If the record exists,
the commit has no effect, and a worker returns the recorded result. A failure is left to a worker too, because an
earlier request with the same key may have caused it.
"""

from __future__ import annotations

import secrets
from collections.abc import Sequence
from enum import Enum, auto
from functools import cached_property
from typing import Final

import msgspec

from themis_server.coordinator.request import QueryRequest
from themis_server.coordinator.writes.committer import Committer, DocumentCheck
from themis_server.coordinator.writes.query_record import QueryRecord
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.entities.single import NotWritten, Written
from themis_server.gateway.facade import Gateway
from themis_server.gateway.reads.read_session import ReadSession
from themis_server.gateway.resolution.resolver import Action, CollectionHandle, QualifiedName
from themis_server.gateway.writes.retry import is_rejection
from themis_server.query.commit.message import Commit
from themis_server.query.execution.direct_write import DirectWrite
from themis_server.query.execution.size_checks import NeedsWorker
from themis_server.query.inline_engine import Evaluation
from themis_server.query.planner.steps import Modify
from themis_server.query.planning import Plan
from themis_server.query.run import Run
from themis_server.query.store import Collection, CommitResult, CommitStatus, Receipt
from themis_server.query.writes.atomic import PendingCommit
from themis_server.query.writes.journal import (
    SEED_BITS,
    committed_result,
    describe_request,
    fingerprint_of,
    finished_record,
)
from themis_server.query.writes.placeholders import with_revisions
from themis_server.statemachine.commands.pools import KeyOrigin
from themis_server.storage import exact_json
from themis_server.storage.writes import Write, WriteOp

_RESERVE_AFTER: Final = 2
_CONFLICTS_MAX: Final = 8
"""After this many a worker takes over. No sooner, because newer queries would win while it waits for one."""


class Uncommitted(Enum):
    """How a query goes on whose commit has written nothing."""

    EVALUATE_AGAIN = auto()
    CONFLICTED = auto()
    """Evaluate again, and in the end close the `transaction`, which may hold a reservation."""
    NEEDS_WORKER = auto()


class InlineCommitter:
    """The commits of one execution of a query. Event loop only."""

    allows_direct = True
    """Cleared once the query has to read what it writes (see `query.execution.direct_write`)."""
    has_met_taken_key = False
    """Whether an insert has failed on its key. It would do so again, unless the next evaluation reads that."""
    _conflicts = 0
    _receipt: Receipt | None = None
    _handle: CollectionHandle
    """The collection of a plain write, as the last evaluation saw it."""

    def __init__(
        self, gateway: Gateway, check_document: DocumentCheck, request: QueryRequest, reads: ReadSession
    ) -> None:
        self._gateway = gateway
        self._check_document = check_document
        self._request = request
        self._reads = reads

    @cached_property
    def transaction(self) -> Committer:
        """What commits transactions; raises `NeedsWorker` if the caller may not write."""
        gateway, request = self._gateway, self._request
        if not self._may_write():
            raise NeedsWorker
        context = msgspec.structs.replace(self._reads.context, deadline_s=gateway.deadline_in(request.runtime_s))
        return Committer(gateway, self._check_document, context, is_serializable=request.validates_reads)

    def _may_write(self) -> bool:
        return self._gateway.access.allows(self._request.principal, "write_some", self._request.namespace)

    def admits(self, step: Modify) -> bool:
        """Whether the caller may make a direct write, and nothing needs the stored document."""
        return self.allows_direct and self._resolve(step.collection)

    async def commit(self, evaluation: Evaluation, plan: Plan, run: Run) -> bytes | Uncommitted:
        """Commit an evaluation, and return its rows with the new revisions.

        Raises:
            ThemisServerError: a shard is unavailable, or the outcome is unknown.
        """
        staged = evaluation.commit
        prefix = b"" if staged is None else staged.prefix
        if (key := self._request.idempotency_key) is not None:
            if not plan.writes.collections:
                await self._refuse_reuse(key)
                return evaluation.json
            recorded = committed_result(run, b"[%b]" % evaluation.json, prefix)
            value = finished_record(secrets.randbits(SEED_BITS), run.now_ms, recorded)
            self._receipt = Receipt(key, self._fingerprint, value)
        if isinstance(staged, DirectWrite):
            result = await self._write_directly(staged.collection, staged.write)
            if result is None or result.status not in (CommitStatus.COMMITTED, CommitStatus.REPLAYED):
                self.allows_direct = False
                return Uncommitted.EVALUATE_AGAIN
        elif staged is None:
            result = await self._commit(Commit({}, ()))
        else:
            result = await self._commit(staged.commit)
            for at in result.changed:
                self.has_met_taken_key |= staged.commit.writes[at].expect == (0,)
        if result.status is CommitStatus.COMMITTED:
            run.stats.writes_cascaded += result.cascaded
            return with_revisions(evaluation.json, prefix, result.versions) if prefix else evaluation.json
        self._conflicts += 1
        may_repeat = result.status is CommitStatus.CONFLICT and self._conflicts < _CONFLICTS_MAX
        if may_repeat and self._conflicts >= _RESERVE_AFTER and isinstance(staged, PendingCommit):
            await self._reserve(staged.commit, result.changed)
        self._reads.refresh()
        return Uncommitted.CONFLICTED if may_repeat else Uncommitted.NEEDS_WORKER

    async def _reserve(self, commit: Commit, changed: Sequence[int]) -> None:
        """Reserve what a commit replaced or found changed, and after further conflicts all its reads.

        Its other inserts may get new keys each time, which would look as if it had moved on to other documents.
        """
        with_reads = self._conflicts > _RESERVE_AFTER
        keys = [
            write.entity_key
            for at, write in enumerate(commit.writes)
            if write.collection > 0
            if at in changed or (with_reads if write.op == WriteOp.CHECK else write.expect != (0,))
        ]
        await self.transaction.reserve(keys, commit.reads, self._conflicts, 0)
        self.allows_direct = False

    async def _write_directly(self, collection: Collection, write: Write) -> CommitResult | None:
        if len(write.document) > self._gateway.writes.commands.limits.document_bytes_max:
            return None
        if self._receipt is None:
            return await self._write_plainly(write)
        return await self._commit_once(Commit({collection.id: collection}, [write]), self._receipt)

    async def _commit(self, commit: Commit) -> CommitResult:
        if self._receipt is not None:
            return await self._commit_once(commit, self._receipt)
        result = await self._write_plainly(commit.writes[0]) if self._is_plain(commit) else None
        return result or await self.transaction.commit(commit, self._reads.provenance)

    async def _commit_once(self, commit: Commit, receipt: Receipt) -> CommitResult:
        # A retry must not create a collection that was dropped since.
        if min(commit.collections, default=1) <= 0 or not self._may_write():
            return CommitResult(CommitStatus.REFUSED)
        record = self.transaction.record = QueryRecord(self._gateway, self._request, receipt.key, self._reads.bindings)
        if record.may_be_elsewhere and await record.read(receipt.fingerprint):
            return CommitResult(CommitStatus.REPLAYED)
        try:
            return await self.transaction.commit(
                msgspec.structs.replace(commit, receipt=receipt), self._reads.provenance
            )
        except ThemisServerError as error:
            if error.code in (ErrorCode.OUTCOME_UNKNOWN, ErrorCode.NO_LEADER):
                raise
            return CommitResult(CommitStatus.REFUSED)

    async def _refuse_reuse(self, key: str) -> None:
        """Raise idempotency_key_reused if a query that only reads has the key of one that wrote."""
        request = self._request
        if self._may_write() and request.key_origin is not KeyOrigin.GENERATED:
            await QueryRecord(self._gateway, request, key, self._reads.bindings).read(self._fingerprint)

    @property
    def _fingerprint(self) -> bytes:
        request = self._request
        return fingerprint_of(
            describe_request(request.namespace, request.text, exact_json.decode_object(request.params))
        )

    def _is_plain(self, commit: Commit) -> bool:
        """Whether a commit is no more than one conditional write."""
        if self._conflicts >= _RESERVE_AFTER:
            return False  # it would wait for its own reservation
        if len(commit.writes) != 1 or commit.reads or (only := commit.writes[0]).op == WriteOp.CHECK:
            return False
        return self._resolve(commit.collections[only.collection]) and self._handle.collection.schema is None

    def _resolve(self, collection: Collection) -> bool:
        """Resolve a collection; return whether it takes writes without a transaction, which no restricted one does."""
        gateway, name = self._gateway, QualifiedName(collection.namespace, collection.name)
        handle = gateway.resolver.resolve_cached(self._reads.context, name, Action.WRITE)
        if handle is None or handle.collection.id != collection.id:
            return False
        self._handle = handle
        return not gateway.writes.constrained.covers(handle.collection)

    async def _write_plainly(self, write: Write) -> CommitResult | None:
        """Return None if the write is refused: in a transaction another error may take precedence."""
        try:
            if write.document:
                self._check_document(write.document)
            result = await self._gateway.entities.write_once(self._handle, write)
        except ThemisServerError:
            return None
        if isinstance(result, Written):
            self._reads.provenance.add_write(result.served.node_id, result.served.shard_id, result.served.version)
            return CommitResult(CommitStatus.COMMITTED, [result.version if write.document else 0])
        if not (isinstance(result, NotWritten) or is_rejection(result) or result.code == ErrorCode.QUOTA_EXCEEDED):
            raise result
        is_conflict = result.code is ErrorCode.PRECONDITION_FAILED
        return CommitResult(CommitStatus.CONFLICT, changed=[0]) if is_conflict else None
