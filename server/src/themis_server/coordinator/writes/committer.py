"""Commits the writes of one query through the gateway, as transactions or streamed, and holds its reservation."""

from __future__ import annotations

import asyncio
import secrets
from collections.abc import Callable, Container, Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from functools import partial
from itertools import groupby
from operator import attrgetter
from typing import Final

import msgspec

from themis_server._generated.urn import UrnPrefix
from themis_server.coordinator.writes.query_record import QueryRecord
from themis_server.coordinator.writes.unlocked_reads import UnlockedReadValidator
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.facade import Gateway
from themis_server.gateway.pacer import Pacer
from themis_server.gateway.quotas.growth import size_of_write
from themis_server.gateway.request.context import RequestContext
from themis_server.gateway.request.idempotency_keys import IdempotencyKey
from themis_server.gateway.request.provenance import Provenance
from themis_server.gateway.resolution.resolver import Action, CollectionHandle, QualifiedName
from themis_server.gateway.transactions.contender import Contender
from themis_server.gateway.transactions.items import Item, ItemFailure
from themis_server.gateway.transactions.large.transaction import LargeTransaction, RefusedItemsError
from themis_server.gateway.transactions.placeholders import Placeholders
from themis_server.gateway.transactions.read_set import ReadSet
from themis_server.gateway.transactions.report import Report
from themis_server.gateway.transactions.service import Options, is_conflict
from themis_server.gateway.transactions.transaction import WRITES_MAX
from themis_server.gateway.writes.path import Applied, WriteOptions
from themis_server.metadata.catalog import catalog
from themis_server.query.commit.message import Atomicity, Commit, LargeStep
from themis_server.query.commit.reads import StatementReads
from themis_server.query.commit.writing_store import Changes
from themis_server.query.errors import Number, Refusal, key_of_duplicate
from themis_server.query.indexing.constraint_values import constrained_values, constraint_fields
from themis_server.query.store import (
    Collection,
    CommitResult,
    CommitStatus,
    TransactionLimits,
    WriteOutcome,
    WriteStatus,
)
from themis_server.query.writes.journal import cascades_added, with_cascades
from themis_server.statemachine.commands.command import SUCCEEDED, Outcome, Status, Write, WriteOp
from themis_server.statemachine.commands.pools import KeyOrigin
from themis_server.storage.placement import placement_key
from themis_server.worker.protocol.write_messages import (
    ChangesRequest,
    DocumentLock,
    LastWriteRequest,
    NumbersRequest,
    ValidationRequest,
)

_STATUSES: Final[dict[int, WriteStatus]] = {
    Status.PRECONDITION_FAILED: WriteStatus.CONFLICT,
    Status.NOT_FOUND: WriteStatus.MISSING,
    Status.DOCUMENT_TOO_LARGE: WriteStatus.TOO_LARGE,
    Status.ABORTED: WriteStatus.UNDONE,
}
_VIOLATIONS: Final[dict[ErrorCode, dict[str, int]]] = {
    ErrorCode.UNIQUE_VIOLATION: {"error_num": int(Number.UNIQUE_CONSTRAINT_VIOLATED)},
    ErrorCode.FOREIGN_KEY_VIOLATION: {},
}
_TOO_LARGE: Final = (ErrorCode.TRANSACTION_TOO_LARGE, ErrorCode.QUERY_LIMIT)
"""The errors of a batch that is too large to be atomic, with and without constraints."""
_RETRIED: Final = {
    ErrorCode.LOCK_TIMEOUT: CommitStatus.CONFLICT,
    ErrorCode.TRANSACTION_CONFLICT: CommitStatus.CONFLICT,
    ErrorCode.SCHEMA_CHANGED: CommitStatus.SCHEMA_CHANGED,
    ErrorCode.TRANSACTION_TOO_LARGE: CommitStatus.TOO_LARGE,
}
"""Errors after which nothing is written, and the worker decides how to go on."""
_collection_of: Final = attrgetter("collection")
_document_of: Final = attrgetter("document")
_restriction_of: Final = attrgetter("restriction")
_STORED: Final = (Status.CREATED, Status.REPLACED)

DocumentCheck = Callable[[bytes], None]
"""Raises `ThemisServerError` for JSON that may not be stored."""


class Committer:
    """The node's side of a query that writes. Event loop only."""

    def __init__(
        self,
        gateway: Gateway,
        check_document: DocumentCheck,
        context: RequestContext,
        unlocked: UnlockedReadValidator | None = None,
        *,
        is_serializable: bool = True,
    ) -> None:
        """An inline query makes no `unlocked` reads."""
        self._is_serializable = is_serializable
        self._unlocked = unlocked
        self._gateway = gateway
        self._service = gateway.transaction_service
        self._check_document = check_document
        self._context = context
        self.record: QueryRecord | None = None
        """That of the query's idempotency key."""
        self.contender = Contender(gateway.reservations)
        self._schemas: dict[int, int] = {}
        """The revision of the schema whose defaults the query has seen, by collection id."""
        self._is_closed = False
        self.time_limit: asyncio.Timeout | None = None
        """The query's time limit. It is suspended during a commit, so that a query that times out wrote nothing."""
        self.is_in_doubt = False
        """Whether a commit is under way, or its outcome is unknown."""
        self.is_committed = False
        self.on_progress: Callable[[int], None] = lambda documents: None
        """Told of the progress of a large transaction, or of a large delete that the query waits for."""
        self._large: LargeTransaction | None = None
        """The latest attempt."""
        self.staged = 0
        """How many documents the query has asked that attempt to write."""
        self._dry_run_bytes = 0

    def limits(self, row_bytes_max: int) -> TransactionLimits:
        """Return what one transaction may hold."""
        limits = self._service.limits
        return TransactionLimits(WRITES_MAX, limits.atomic_bytes_max, limits.document_bytes_max, row_bytes_max)

    def close(self) -> None:
        """Release the reservation, and start no further commit."""
        self._is_closed = True
        self.contender.release()
        if self._large is not None:
            self._large.cancel()

    def _bounded_context(self) -> RequestContext:
        """Return the context with the query's deadline."""
        when = None if self.time_limit is None else self.time_limit.when()
        if when is None:
            return self._context
        deadline_s = self._gateway.deadline_in(when - asyncio.get_running_loop().time())
        return msgspec.structs.replace(self._context, deadline_s=deadline_s)

    async def apply_schema(self, request: ValidationRequest) -> list[bytes]:
        """Validate documents, and return each with its defaults; empty if it has none."""
        handle = await self.resolve(request.collection)
        self._schemas.setdefault(handle.collection.id, _enforced_revision(handle.collection))
        await self._check_documents(request.puts)
        documents = await self._gateway.constraint_inspector.with_defaults(handle, request.puts, request.updates)
        return [b"" if one == put.document else one for put, one in zip(request.puts, documents, strict=True)]

    async def take_numbers(self, request: NumbersRequest) -> int:
        """Take numbers of a sequence for the rows of a collection, and return the first."""
        namespace = (await self.resolve(request.collection)).collection.namespace
        return await self._gateway.writes.commands.take_numbers(namespace, request.sequence, request.count)

    def with_defaults(self, collection: catalog.Collection, put: Write, updates: Container[bytes]) -> bytes:
        """Like `apply_schema` for one document of an inline query; also raises `schema_calls.InlineCostError`."""
        self._schemas.setdefault(collection.id, _enforced_revision(collection))
        self._check_document(put.document)
        completed = self._gateway.writes.with_defaults_inline(collection, put, is_update=put.uuid in updates)
        return b"" if completed == put.document else completed

    async def lock(self, request: DocumentLock) -> None:
        """Replace the reservation of a worker's query."""
        await self.reserve(request.keys, request.reads, request.conflicts, request.evaluation_s)

    async def reserve(
        self, entity_keys: Sequence[bytes], reads: StatementReads | None, conflicts: int, evaluation_s: float
    ) -> None:
        """Replace the reservation by one of some documents and reads, if there are any. The next commit releases it."""
        self.contender.release()
        if entity_keys or reads:
            read_set = await self._read_set(reads) if reads else ReadSet(self._gateway.resolver, self._context)
            await self.contender.reserve(self._bounded_context(), read_set, entity_keys, conflicts, evaluation_s)
        if self._is_closed:
            self.contender.release()

    async def last_write(self, request: LastWriteRequest) -> int:
        """Return the digest of a collection's last writes."""
        handle = await self.resolve(request.collection, Action.READ)
        return await self._gateway.scanner.last_write(handle.collection.id)

    async def changes(self, request: ChangesRequest) -> Changes:
        """Return the writes to a collection after a position."""
        handle = await self.resolve(request.collection, Action.READ)
        return await self._gateway.feeds.tail(handle, request.position)

    async def _read_set(self, reads: StatementReads) -> ReadSet:
        read_set = ReadSet(self._gateway.resolver, self._context)
        await read_set.add([reads])
        if not self._is_serializable:  # its only index ranges are the searches of UPSERTs
            read_set.forgo_locks()
        if reads.listings or reads.points:
            assert self._unlocked is not None
            read_set.repeat_unlocked = partial(self._unlocked.changed, reads)
        return read_set

    async def commit(self, request: Commit, provenance: Provenance) -> CommitResult:
        """Commit a transaction, and release the reservation.

        Raises:
            ThemisServerError: nothing was written, unless it is outcome_unknown.
        """
        try:
            await self._check_documents(request.writes)
            if request.step is not LargeStep.NONE:
                return await self._large_step(request, provenance)
            used = set(map(_collection_of, request.writes))
            creates = any([not self._exists(request.collections[number]) for number in used if number <= 0])
            if creates or request.is_dry_run:  # a commit that fails must leave no new collection behind
                result = await self._dry_run(request, provenance)
                if request.is_dry_run or result.status is not CommitStatus.COMMITTED:
                    return result
            return await self._commit(request, provenance)
        except ThemisServerError as error:
            is_final = request.step is not LargeStep.NONE and error.code == ErrorCode.TRANSACTION_TOO_LARGE
            if is_final or error.code not in _RETRIED:
                raise
            return CommitResult(_RETRIED[error.code])
        finally:
            self.contender.release()

    async def _commit(self, request: Commit, provenance: Provenance) -> CommitResult:
        items = await self._items(request)
        if request.is_observed and self._misses_defaults(items):
            return CommitResult(CommitStatus.SCHEMA_CHANGED)
        report = await self._run(request, items, provenance)
        if report.replayed or report.is_success:
            status = CommitStatus.REPLAYED if report.replayed else CommitStatus.COMMITTED
            return CommitResult(status, _versions(report.outcomes), cascaded=report.cascaded)
        return msgspec.structs.replace(_result(report.results), cascaded=report.cascaded)

    async def _large_step(self, request: Commit, provenance: Provenance) -> CommitResult:
        if request.step is LargeStep.OPEN:
            return await self._open_large(request)
        if request.is_dry_run and request.step is LargeStep.PIECE:
            await self._admit_new_collections(request)
            request = request.subset([at for at, write in enumerate(request.writes) if write.collection > 0])
            if not request.writes:
                return CommitResult(CommitStatus.COMMITTED)
        assert self._large is not None
        is_over = True
        try:
            if request.step is LargeStep.COMMIT:
                return await self._commit_large(self._large, request, provenance)
            if request.step is LargeStep.ABORT:
                return CommitResult(CommitStatus.COMMITTED)
            items = await self._items(request)
            if request.is_observed and self._misses_defaults(items):
                return CommitResult(CommitStatus.SCHEMA_CHANGED)
            updates = frozenset([items[at].entity_key for at in request.updates])
            outcomes = await self._large.add(items, updates, has_deletes=request.has_deletes)
            self.staged, is_over = self.staged + sum([write.op != WriteOp.CHECK for write in request.writes]), False
            return CommitResult(CommitStatus.COMMITTED, _versions(outcomes))
        except RefusedItemsError as refused:
            return _failure(refused.failures)
        finally:
            if is_over:
                self._large.cancel()

    async def _open_large(self, request: Commit) -> CommitResult:
        # Existing collections first, so that none is created if one of them is gone.
        numbers = sorted(request.collections, reverse=True)
        written = [(await self.resolve(request.collections[number])).collection.id for number in numbers]
        anchor = placement_key(written[0], bytes(16))
        if self.record is not None and request.receipt is not None:
            self.record.require_current(writes=True)
            anchor = self.record.identity(request.receipt.fingerprint).anchor
        self._require_running()
        priority = b"" if self._large is None else self._large.priority
        self._large, self.staged = LargeTransaction(self._gateway.large, self._context, anchor, priority), 0
        self._large.on_progress, self._dry_run_bytes = self.on_progress, 0
        await self._large.open(written, request.locked)
        return CommitResult(CommitStatus.COMMITTED)

    async def _commit_large(self, large: LargeTransaction, request: Commit, provenance: Provenance) -> CommitResult:
        if request.reads:
            _refuse_written_series(large.written, request.reads)
        await large.finish()
        if request.is_dry_run:
            return CommitResult(CommitStatus.COMMITTED)
        options = self._with_receipt(
            Options(reads=await self._read_set(request.reads) if request.reads else None), request
        )
        self._require_running()
        if self.record is not None:
            self.record.require_current(writes=True)
        with self._committing():
            self.is_committed = await large.commit(options, provenance)
        status = CommitStatus.COMMITTED if self.is_committed else CommitStatus.REPLAYED
        return CommitResult(status, cascaded=large.cascaded)

    def _require_running(self) -> None:
        if self._is_closed or (self.time_limit is not None and self.time_limit.expired()):
            raise ThemisServerError(ErrorCode.QUERY_STOPPED, "the query ended before its commit")

    def _with_receipt(self, options: Options, request: Commit) -> Options:
        if (receipt := request.receipt) is None:
            return options
        assert self.record is not None
        identity, value = self.record.identity(receipt.fingerprint), self.record.stamped(receipt.value, request)
        return options._replace(identity=identity, value=value, pool=self.record.pool, with_cascades=with_cascades)

    @contextmanager
    def _committing(self) -> Iterator[None]:
        """Suspend the time limit, for good if the block sets `is_committed`."""
        when = None if self.time_limit is None else self.time_limit.when()
        self._set_time_limit(None)
        self.is_in_doubt = True
        try:
            yield
        except (ThemisServerError, RefusedItemsError) as error:
            self.is_in_doubt = isinstance(error, ThemisServerError) and error.code == ErrorCode.OUTCOME_UNKNOWN
            raise
        else:
            self.is_in_doubt = False
        finally:
            if not self.is_committed:
                self._set_time_limit(when)

    def _keeps_waiting(self, documents: int) -> bool:
        if not self._is_closed:
            self.on_progress(documents)
        return not self._is_closed

    async def _dry_run(self, request: Commit, provenance: Provenance) -> CommitResult:
        """Return how a commit would end. A collection that does not exist yet has no documents and no constraints."""
        await self._admit_new_collections(request)
        positions = [at for at, write in enumerate(request.writes) if write.collection > 0]
        if not positions and not request.reads:
            return CommitResult(CommitStatus.COMMITTED)
        dry_run = msgspec.structs.replace(request.subset(positions), receipt=None, is_dry_run=True)
        result = await self._commit(dry_run, provenance)
        refusals = {positions[at]: refusal for at, refusal in result.refusals.items()}
        return CommitResult(result.status, changed=[positions[at] for at in result.changed], refusals=refusals)

    async def _admit_new_collections(self, request: Commit) -> None:
        """Raise quota_exceeded unless the writes of a dry run so far fit."""
        size = _size_of(request.writes)
        if request.step is LargeStep.PIECE:
            size = self._dry_run_bytes = self._dry_run_bytes + size
        for namespace in {one.namespace for one in request.collections.values() if one.id <= 0}:
            await self._gateway.storage_quotas.require_room(namespace, size)

    async def _check_documents(self, writes: Sequence[Write]) -> None:
        pacer = Pacer()
        for document in filter(None, map(_document_of, writes)):
            if pacer.is_due(document):
                await asyncio.sleep(0)
            self._check_document(document)

    async def _items(self, request: Commit) -> list[Item]:
        written = {write.collection for write in request.writes if write.op != WriteOp.CHECK}
        handles: dict[int, CollectionHandle] = {}
        # Existing collections first, so that none is created if one of them is gone.
        for number in sorted(set(map(_collection_of, request.writes)), reverse=True):
            action = Action.WRITE if number in written else Action.READ
            handles[number] = await self.resolve(request.collections[number], action)
        items = [
            item
            for number, writes in groupby(request.writes, _collection_of)
            for item in Item.all_bound(handles[number], writes)
        ]
        return list(map(_with_true_version, items)) if any(map(_restriction_of, handles.values())) else items

    def _misses_defaults(self, items: Sequence[Item]) -> bool:
        """Whether the query has seen its documents without the defaults of their current schema."""
        written = {item.write.collection: item.handle.collection for item in items if item.write.document}
        if all([_enforced_revision(one) in (0, self._schemas.get(one.id)) for one in written.values()]):
            return False
        self._schemas.clear()
        return True

    async def _run(self, request: Commit, items: Sequence[Item], provenance: Provenance) -> Report:
        if request.reads and request.reads.points:
            _refuse_written_series(
                {one.write.collection for one in items if one.write.op != WriteOp.CHECK}, request.reads
            )
        reads = await self._read_set(request.reads) if request.reads else None
        self._require_running()
        options = Options(
            keeps_schemas=request.is_observed,
            updates=frozenset([items[at].entity_key for at in request.updates]),
            placeholders=_placeholders(items, request.placeholders) if request.placeholders else None,
            is_dry_run=request.is_dry_run,
            reads=reads,
            reservation=self.contender.reservation,
        )
        if self.record is not None:
            self.record.require_current(writes=bool(items) and not request.is_dry_run)
        options, context = self._with_receipt(options, request), self._bounded_context()
        if request.is_dry_run or not (items or request.receipt):
            return await self._service.run(context, items, options, provenance)
        if request.is_part:
            options = options._replace(idempotency_key=self._part_key())
            report = await self._service.run(context, items, options, provenance)
            return msgspec.structs.replace(report, replayed=False)  # only this very part can have used the key
        with self._committing():
            report = await self._service.run(context, items, options, provenance)
            if report.replayed and items and (cascaded := cascades_added(options.value, report.value)) is not None:
                # It was its own attempt, whose answer was lost.
                report = msgspec.structs.replace(report, replayed=False, items=items, cascaded=cascaded)
            self.is_committed = not report.replayed and (report.is_success or all(map(_has_succeeded, report.results)))
        return report

    async def stream(self, request: Commit, provenance: Provenance, on_written: Callable[[int], None]) -> CommitResult:
        """Commit a part whose writes may fail separately. `on_written` gets their number, also before an error."""
        bytes_max = self._service.limits.document_bytes_max
        positions = [at for at, write in enumerate(request.writes) if len(write.document) <= bytes_max]
        results = await self._write_part(request.subset(positions), provenance) if positions else []
        outcomes, written, failure = [WriteOutcome(WriteStatus.TOO_LARGE, 0)] * len(request.writes), 0, None
        for at, result in zip(positions, results, strict=True):
            if isinstance(result, Applied):
                outcome, stored = result.outcome, result.write.document
                status = _STATUSES.get(outcome.status, WriteStatus.WRITTEN)
                completed = b"" if stored == request.writes[at].document else stored
                outcomes[at] = WriteOutcome(status, outcome.version, completed)
                written += outcome.status <= Status.DELETED
            elif (refusal := _refusal_of(result)) is not None:
                outcomes[at] = WriteOutcome(WriteStatus.REFUSED, 0, refusal=refusal)
            elif failure is None or result.code == ErrorCode.OUTCOME_UNKNOWN:
                failure = result
        on_written(written)
        if failure is None:
            return CommitResult(CommitStatus.COMMITTED, outcomes=outcomes)
        raise failure

    async def _write_part(self, request: Commit, provenance: Provenance) -> list[Applied | ThemisServerError]:
        (collection,), writes = request.collections.values(), request.writes
        await self._check_documents(writes)
        if collection.id <= 0:
            await self._gateway.storage_quotas.require_room(collection.namespace, _size_of(writes))
        handle = await self.resolve(collection)
        if self.record is not None:
            self.record.require_current(writes=True)
        if request.reads is not None:
            return await self._write_validated(Item.all_bound(handle, writes), request, provenance)
        self.contender.release()
        updates = frozenset([handle.collection.id.to_bytes(4) + writes[at].uuid for at in request.updates])
        separately = WriteOptions(updates=updates, keeps_waiting=self._keeps_waiting)
        options = separately._replace(idempotency_key=self._part_key(), atomic=request.atomicity is Atomicity.SHARD)
        results = await self._gateway.writes.write(handle, writes, options, provenance)
        if options.atomic and _has_error(results, _TOO_LARGE):
            options = separately._replace(idempotency_key=self._part_key())
            results = await self._gateway.writes.write(handle, writes, options, provenance)
        return results

    async def _write_validated(
        self, items: Sequence[Item], request: Commit, provenance: Provenance
    ) -> list[Applied | ThemisServerError]:
        """Commit a streamed batch with its reads. If they are stale or it is too large, its writes are all aborted."""
        retried = {ErrorCode.TRANSACTION_CONFLICT, ErrorCode.LOCK_TIMEOUT}
        if len(items) > 1 or not request.reads:  # the query then sends fewer, or without a transaction
            retried.add(ErrorCode.TRANSACTION_TOO_LARGE)
        try:
            results = (await self._run(request, items, provenance)).results
        except ThemisServerError as error:
            results = [error] * len(items)
        finally:
            self.contender.release()
        if _has_error(results, retried):
            return [Applied(Outcome(Status.ABORTED, 0), item.write, item.handle.collection, False) for item in items]
        return results

    def _part_key(self) -> str | None:
        """Return a new idempotency key, with which a part is retried after a failover. A single node needs none."""
        if len(self._gateway.routing.topology.current.nodes) <= 1:
            return None
        return IdempotencyKey(f"part\n{secrets.token_hex(16)}", KeyOrigin.GENERATED)

    async def resolve(self, collection: Collection, action: Action = Action.WRITE) -> CollectionHandle:
        """Resolve a query's collection; one that did not exist is created."""
        resolver = self._gateway.resolver
        if collection.id > 0:
            name = QualifiedName(collection.namespace, collection.name)
            if action is Action.READ:
                return await resolver.resolve_read(self._context, name)
            return await resolver.resolve(self._context, name, action, enforces=True)
        prefix = UrnPrefix(collection.model, collection.namespace, collection.name).text
        return await resolver.resolve(self._context, prefix, Action.CREATE_OR_WRITE, enforces=True)

    def _exists(self, collection: Collection) -> bool:
        name = QualifiedName(collection.namespace, collection.name)
        return self._gateway.resolver.resolve_cached(self._context, name, Action.DESCRIBE, enforces=True) is not None

    def extend_time_limit(self, more_s: float) -> None:
        """Give the query more time, unless it has run out."""
        limit = self.time_limit
        if limit is not None and not limit.expired() and (when := limit.when()) is not None:
            limit.reschedule(when + more_s)

    def _set_time_limit(self, when: float | None) -> None:
        if self.time_limit is not None:
            self.time_limit.reschedule(when)


def _refuse_written_series(written: Container[int], reads: StatementReads) -> None:
    """Reading their points again would wait for the commit's own intents."""
    for read in reads.points:
        if read.id in written:
            detail = (
                f"an atomic query cannot validate POINTS() of {read.name}, which it also writes; "
                "read the points in a query of their own, or add OPTIONS {allowPhantoms: true}"
            )
            raise ThemisServerError(ErrorCode.QUERY_UNSUPPORTED, detail)


def _with_true_version(item: Item) -> Item:
    """A query checks the version that it has read, also of a document that it has then found to be hidden."""
    is_own_check = item.write.op == WriteOp.CHECK and item.write.expect != (0,)
    return msgspec.structs.replace(item, is_own_check=True) if is_own_check else item


def _refusal_of(error: ThemisServerError) -> Refusal | None:
    """Return the violation of a constraint that an error reports; None for any other error."""
    if error.code == ErrorCode.PRECONDITION_FAILED:  # a hidden document has the key
        detail, number = error.detail.removesuffix("."), int(Number.UNIQUE_CONSTRAINT_VIOLATED)
        return Refusal(ErrorCode.QUERY_CONFLICT, detail, {"error_num": number, "key": key_of_duplicate(detail)})
    extra = _VIOLATIONS.get(error.code)
    return None if extra is None else Refusal(error.code, error.detail, error.fields | extra)


def _has_error(results: Iterable[Applied | ThemisServerError], codes: Container[ErrorCode]) -> bool:
    return any([isinstance(one, ThemisServerError) and one.code in codes for one in results])


def _placeholders(items: Sequence[Item], positions: Mapping[int, int]) -> Placeholders:
    """Map the revision placeholders of a commit to the entities whose new versions replace them.

    Raises:
        ThemisServerError: schema_changed, if a unique index created since the evaluation would store a placeholder.
    """
    placeholders = Placeholders({b"%d" % number: items[at].entity_key for number, at in positions.items()})
    for item in items:
        handle, write = item.handle, item.write
        unique = list(map(constraint_fields, handle.collection.constraining_indexes))
        if placeholders.entities_in(write.document) and placeholders.entities_in(
            constrained_values(write.document, unique)
        ):
            raise ThemisServerError(ErrorCode.SCHEMA_CHANGED, f"{handle.collection.name} has a new unique index")
    return placeholders


def _enforced_revision(collection: catalog.Collection) -> int:
    """Return the revision of a collection's schema; 0 if none is enforced."""
    return collection.schema.revision if collection.schema is not None and collection.schema.is_enforced else 0


def _has_succeeded(result: Applied | ThemisServerError) -> bool:
    if isinstance(result, ThemisServerError):
        return False
    is_cascaded_insert = result.outcome.status == Status.NOT_FOUND and result.write.expect == (0,)
    return result.outcome.status in SUCCEEDED or is_cascaded_insert


def _versions(outcomes: Iterable[Outcome]) -> list[int]:
    return [version if status in _STORED else 0 for status, version in outcomes]


def _result(results: Sequence[Applied | ThemisServerError]) -> CommitResult:
    failures = {
        at: one.outcome if isinstance(one, Applied) else one
        for at, one in enumerate(results)
        if not _has_succeeded(one)
    }
    if failures:
        return _failure(failures)
    return CommitResult(CommitStatus.COMMITTED, _versions([one.outcome for one in results if isinstance(one, Applied)]))


def _failure(failures: Mapping[int, ItemFailure]) -> CommitResult:
    """Translate failures. A conflict comes first, since any other may be due to the outdated read."""
    if changed := [at for at, one in failures.items() if isinstance(one, Outcome) and is_conflict(one)]:
        return CommitResult(CommitStatus.CONFLICT, changed=changed)
    refusals = {}
    for at, failure in sorted(failures.items()):
        if isinstance(failure, ThemisServerError):
            if (refusal := _refusal_of(failure)) is None:
                raise failure
            refusals[at] = refusal
    if not refusals:  # only a cascade can fail otherwise
        raise ThemisServerError(ErrorCode.DOCUMENT_TOO_LARGE, "a foreign key would make a document too large")
    return CommitResult(CommitStatus.REFUSED, refusals=refusals)


def _size_of(writes: Sequence[Write]) -> int:
    return sum([size_of_write(write.op, write.document, write.name) for write in writes])
