"""Evaluates a statement of an open transaction. It commits nothing: the client gets its writes and reads."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import Any, Final, cast

import msgspec

from themis_server._generated.urn import UrnPrefix, uuid_from_bytes
from themis_server.query.commit.message import Commit
from themis_server.query.commit.pending import OpenTransaction, write_set_name
from themis_server.query.commit.read_set import ReadSet
from themis_server.query.commit.retries import NotAtomic
from themis_server.query.commit.writing_store import WritingStore
from themis_server.query.errors import Number, Refusal, RefusedWriteError, UnsupportedError
from themis_server.query.execution.scripts import refuse_ignored_constraints
from themis_server.query.planner.write_analysis import modifications
from themis_server.query.planning import Plan
from themis_server.query.run import Run
from themis_server.query.transactions.earlier_writes import EarlierWrites
from themis_server.query.writes.atomic import AtomicPolicy, PendingCommit, encode_rows
from themis_server.query.writes.context import WriteContext
from themis_server.query.writes.placeholders import placeholder_pattern, with_revisions
from themis_server.query.writes.tracking_store import TrackingStore, begin_evaluation
from themis_server.storage import values
from themis_server.storage.writes import WriteOp

_NO_REVISION: Final = 'a document has no _rev until its transaction commits; drop it with UNSET(document, "_rev")'
_encode: Final = msgspec.json.Encoder().encode


class FailedStatementError(Exception):
    """A statement has failed. Its transaction may go on, and has then learned something from these `reads`."""

    def __init__(self, error: Exception, reads: str) -> None:
        super().__init__()
        self.error = error
        self.reads = reads


def record_reads(run: Run, transaction: OpenTransaction | None) -> None:
    """Make a run record its reads, before it is planned. Without a transaction, it is an atomic statement."""
    store = cast("WritingStore", run.unrestricted)
    if run.scatter is not None:
        run.scatter.reads_versions = True
    run.recorder = ReadSet(store, transaction)
    if transaction is not None:
        run.uncommitted_revision = placeholder_pattern(transaction.prefix)
        run.placeholder_prefix = b"%d" % transaction.prefix
    begin_planning(run)


def begin_planning(run: Run) -> None:
    """Give a recording run the store in which its statement is planned."""
    assert run.recorder is not None
    run.read_from(TrackingStore(run.recorder.store, run.recorder, None))
    run.recorder.is_planning = True


@contextmanager
def reporting_reads(run: Run, transaction: OpenTransaction | None) -> Iterator[None]:
    """In an open transaction, turn errors into `FailedStatementError`."""
    try:
        yield
    except MemoryError:
        raise
    except Exception as error:
        if transaction is None or run.recorder is None or not (reads := run.recorder.reads()):
            raise
        raise FailedStatementError(error, reads.token().decode()) from error


def evaluate_statement(plan: Plan, run: Run, transaction: OpenTransaction, evaluate: Callable[[], list[Any]]) -> bytes:
    """Return the rows as a JSON array, and set `run.effects`.

    Raises:
        QueryError, RestartError, Conflict: the last if it has read one document in two versions.
    """
    recorder, writes = run.recorder, list[bytes]()
    assert recorder is not None
    if plan.writes.collections:
        staged = _stage(plan, run, evaluate)
        json, writes = staged.rows, _staged_writes(staged.commit)
    else:
        begin_evaluation(run, recorder.store, recorder, None)
        try:
            json = encode_rows(evaluate())
        except NotAtomic:
            raise UnsupportedError(_NO_REVISION) from None
    cached = b""
    if (earlier := cast("TrackingStore", run.unrestricted).earlier) is not None:
        writes = [*_defaulted_writes(earlier, transaction), *writes]
        if transaction.cache_key:
            cached = b'"write_set":%b,' % _encode(write_set_name(transaction.cache_key, earlier.has_reported_bases))
    reads = b'"reads":"%b",' % found.token() if (found := recorder.reads()) else b""
    run.effects = b'{%b%b"read_count":%d,"writes":[%b]}' % (reads, cached, recorder.read_count, b",".join(writes))
    return with_revisions(json, b"%d" % transaction.prefix, ())


def _stage(plan: Plan, run: Run, evaluate: Callable[[], list[Any]]) -> PendingCommit:
    for change in modifications(plan.block) if plan.writes.ignores_errors else ():
        if change.options.ignore_errors:
            refuse_ignored_constraints(run, change.collection, change.at)
    try:
        return AtomicPolicy(WriteContext(run, plan.writes), evaluate).stage()
    except NotAtomic as why:
        if why.number is Number.RESOURCE_LIMIT:
            detail = f"the statement {why.reason}, which a transaction cannot; {why.remedy}"
            raise RefusedWriteError(Refusal("transaction_too_large", detail, {})) from None
        raise UnsupportedError(_NO_REVISION) from None


def _defaulted_writes(earlier: EarlierWrites, transaction: OpenTransaction) -> Iterator[bytes]:
    for pending in transaction.collections:
        earlier.record_bases(pending, pending.defaulted)
        for uuid in sorted(pending.defaulted):
            if (stored := pending.images[uuid]) is not None:
                prefix = UrnPrefix(pending.model, pending.namespace, pending.name).text
                yield _write(prefix, uuid, values.document_of(stored), values.name_of(stored), is_update=True)


def _staged_writes(commit: Commit) -> list[bytes]:
    prefixes = {at: UrnPrefix(one.model, one.namespace, one.name).text for at, one in commit.collections.items()}
    updates = set(commit.updates)
    return [
        _write(prefixes[one.collection], one.uuid, one.document, one.name, is_update=at in updates)
        for at, one in enumerate(commit.writes)
        if one.op != WriteOp.CHECK
    ]


def _write(prefix: str, uuid: bytes, document: bytes, name: str, *, is_update: bool) -> bytes:
    """Return the JSON of a `TransactionWrite`; without a document, of a delete."""
    urn = (prefix + uuid_from_bytes(uuid)).encode()
    if not document:
        return b'{"op":"delete","urn":"%b"}' % urn
    members = (b',"name":%b' % _encode(name) if name else b"") + (b',"is_update":true' if is_update else b"")
    return b'{"op":"put","urn":"%b","doc":%b%b}' % (urn, document, members)
