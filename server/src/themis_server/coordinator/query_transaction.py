"""Commits the buffered writes of one query through the gateway's transactions, and holds its document locks."""

from __future__ import annotations

import asyncio
from collections.abc import Callable, Container, Sequence
from functools import partial
from typing import Final

import msgspec

from themis_server.coordinator.query_record import QueryRecord
from themis_server.coordinator.query_writer import QueryWriter, refusal_of
from themis_server.coordinator.unlocked_reads import UnlockedReadValidator
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.context import RequestContext
from themis_server.gateway.facade import Gateway
from themis_server.gateway.features import Feature
from themis_server.gateway.pacer import Pacer
from themis_server.gateway.provenance import Provenance
from themis_server.gateway.records import identity_of
from themis_server.gateway.resolve import Action, CollectionHandle
from themis_server.gateway.transactions.attempts import LEASE_MAX_MS, LEASE_MS
from themis_server.gateway.transactions.placeholders import Placeholders
from themis_server.gateway.transactions.read_set import ReadSet
from themis_server.gateway.transactions.reservations import LeaseTerms
from themis_server.gateway.transactions.service import Options, Report, is_conflict
from themis_server.gateway.transactions.tokens import ReservationToken
from themis_server.gateway.transactions.transaction import WRITES_MAX, Item, Transaction
from themis_server.gateway.write import Applied, EntityWrite
from themis_server.metadata.catalog import Collection
from themis_server.query.constraint_values import constrained_values, constraint_fields
from themis_server.query.store import CommitResult, CommitStatus, Mutation, Operation, TransactionLimits
from themis_server.query.transactions.reads import StatementReads
from themis_server.statemachine.command import SUCCEEDED, Outcome, Status, Write, WriteOp
from themis_server.storage.placement import entity_placement
from themis_server.worker.write_messages import Commit, DocumentLock, LastWriteRequest, ValidationRequest

_OPS: Final = {"put": WriteOp.PUT, "delete": WriteOp.DELETE, "check": WriteOp.CHECK}
_RETRIED: Final = {
    ErrorCode.LOCK_TIMEOUT: CommitStatus.CONFLICT,
    ErrorCode.TRANSACTION_CONFLICT: CommitStatus.CONFLICT,
    ErrorCode.SCHEMA_CHANGED: CommitStatus.SCHEMA_CHANGED,
    ErrorCode.TRANSACTION_TOO_LARGE: CommitStatus.TOO_LARGE,
}
"""Errors after which nothing is written, and the worker decides how to go on."""
_LEASE_MS_PER_S: Final = 4000
"""Locks last four times as long as the previous evaluation took."""


class QueryTransaction:
    """The node's side of `query.atomic_executor`. Event loop only."""

    def __init__(
        self,
        gateway: Gateway,
        writer: QueryWriter,
        context: RequestContext,
        unlocked: UnlockedReadValidator | None = None,
    ) -> None:
        """An inline query makes no `unlocked` reads."""
        self._unlocked = unlocked
        self._gateway = gateway
        self._service = gateway.transaction_service
        self._writer = writer
        self._context = context
        self.record: QueryRecord | None = None
        """That of the query's idempotency key, which is read before anything is locked or committed."""
        self._locked: Transaction | None = None
        self._reservation: ReservationToken | None = None
        self._schemas: dict[int, int] = {}
        """The revision of the schema whose defaults the query has seen, by collection id."""
        self._is_closed = False
        self.time_limit: asyncio.Timeout | None = None
        """The query's time limit. It is suspended during a commit, so that a query that times out wrote nothing."""
        self.is_in_doubt = False
        """Whether a commit is under way, or its outcome is unknown."""
        self.is_committed = False
        self.on_cascade: Callable[[int], None] = lambda documents: None
        """Told of the progress of a large delete that the query waits for."""

    def limits(self, row_bytes_max: int) -> TransactionLimits | None:
        """Return what one transaction may hold; None if some node's release has no transactions."""
        if not self._gateway.router.has(Feature.TRANSACTIONS):
            return None
        limits = self._service.limits
        return TransactionLimits(WRITES_MAX, limits.atomic_bytes_max, limits.document_bytes_max, row_bytes_max)

    def close(self) -> None:
        """Release the locks, and start no further commit."""
        self._is_closed = True
        self._unlock()

    def _unlock(self) -> None:
        locked, self._locked = self._locked, None
        if locked is not None:
            self._service.driver.start_release(locked.coordinator)
        reservation, self._reservation = self._reservation, None
        if reservation is not None:
            self._gateway.reservations.release(reservation)

    def _bounded_context(self) -> RequestContext:
        """Return the context with the query's deadline."""
        when = None if self.time_limit is None else self.time_limit.when()
        if when is None:
            return self._context
        deadline_s = self._gateway.deadline_in(when - asyncio.get_running_loop().time())
        return msgspec.structs.replace(self._context, deadline_s=deadline_s)

    async def apply_schema(self, request: ValidationRequest) -> list[bytes]:
        """Validate documents, and return each with its defaults; empty if it has none."""
        collection = (await self._writer.resolve(self._context, request.collection)).collection
        documents, pacer = [], Pacer()
        for put in request.changes:
            if pacer.is_due(put.document):
                await asyncio.sleep(0)
            write = self._to_validate(collection, put)
            completed = await self._gateway.writes.with_defaults(collection, write, is_update=put.is_update)
            documents.append(b"" if completed == put.document else completed)
        return documents

    def with_defaults(self, collection: Collection, put: Mutation) -> bytes:
        """Like `apply_schema` for one document of an inline query; also raises `schema_calls.InlineCostError`."""
        write = self._to_validate(collection, put)
        completed = self._gateway.writes.with_defaults_inline(collection, write, is_update=put.is_update)
        return b"" if completed == put.document else completed

    def _to_validate(self, collection: Collection, put: Mutation) -> Write:
        assert put.document is not None
        self._schemas.setdefault(collection.id, _enforced_revision(collection))
        self._writer.validate(put.document)
        return Write(WriteOp.PUT, collection.id, put.uuid, put.document)

    async def lock(self, request: DocumentLock) -> None:
        """Replace the locks. They only avoid conflicts, so the query goes on without them if they cannot be had."""
        self._unlock()
        prefixes = [max(collection.id, 0).to_bytes(4) for collection in request.collections]
        keys = [prefixes[number] + uuid for number, uuid in request.keys if request.collections[number].id > 0]
        context, lease_ms = self._bounded_context(), LEASE_MS + int(request.evaluation_s * _LEASE_MS_PER_S)
        if request.reads is not None:
            reads = await self._read_set(request.reads)
            self._reservation = await self._gateway.reservations.reserve(
                context, reads, keys, request.conflicts, LeaseTerms(min(lease_ms, LEASE_MAX_MS))
            )
        elif keys:
            record = self.record
            anchor = min(map(entity_placement, keys)) if record is None else identity_of(record.name, b"").anchor
            self._locked = await self._service.begin_locked(context, anchor, keys, lease_ms)
        if self._is_closed:
            self._unlock()

    async def last_write(self, request: LastWriteRequest) -> int:
        """Return the digest of a collection's last writes."""
        handle = await self._writer.resolve(self._context, request.collection, Action.READ)
        return await self._gateway.scanner.last_write(handle.collection.id)

    async def _read_set(self, reads: StatementReads) -> ReadSet:
        read_set = ReadSet(self._gateway.resolver, self._context)
        await read_set.add([reads])
        if reads.listings or reads.points:
            assert self._unlocked is not None
            read_set.repeat_unlocked = partial(self._unlocked.changed, reads)
        return read_set

    async def commit(self, request: Commit, provenance: Provenance) -> CommitResult:
        """Commit operations, and release the locks.

        Raises:
            ThemisServerError: nothing was written, unless it is outcome_unknown.
        """
        try:
            await self._validate(request)
            used = [request.collections[number] for number in {one.collection for one in request.operations}]
            creates = any([not self._writer.exists(self._context, collection) for collection in used])
            if creates or request.is_dry_run:  # a commit that fails must leave no new collection behind
                result = await self._dry_run(request, provenance)
                if request.is_dry_run or result.status is not CommitStatus.COMMITTED:
                    return result
            return await self._commit(request, provenance)
        except ThemisServerError as error:
            if error.code not in _RETRIED:
                raise
            return CommitResult(_RETRIED[error.code])
        finally:
            self._unlock()

    async def _commit(self, request: Commit, provenance: Provenance) -> CommitResult:
        items = await self._items(request)
        if request.is_observed and self._misses_defaults(items):
            return CommitResult(CommitStatus.SCHEMA_CHANGED)
        report = await self._run(request, items, provenance)
        match report.results:
            case [ThemisServerError() as error] if request.is_part and not (request.is_dry_run or self._is_closed):
                result = await self._gateway.cascades.delete(items[0], error, provenance, self._keeps_waiting)
                if result is None:
                    return CommitResult(CommitStatus.CONFLICT)
                report = report._replace(results=[result])
        return _result(report)

    def _keeps_waiting(self, documents: int) -> bool:
        if not self._is_closed:
            self.on_cascade(documents)
        return not self._is_closed

    async def _dry_run(self, request: Commit, provenance: Provenance) -> CommitResult:
        """Return how a commit would end. A collection that does not exist yet has no documents and no constraints."""
        collections, operations = request.collections, request.operations
        for namespace in {collection.namespace for collection in collections if collection.id <= 0}:
            await self._writer.require_room(namespace, list(map(_entity_write, operations)))
        positions = [at for at, one in enumerate(operations) if collections[one.collection].id > 0]
        if not positions and not request.reads:
            return CommitResult(CommitStatus.COMMITTED)
        existing = tuple([operations[at] for at in positions])
        dry_run = msgspec.structs.replace(request, operations=existing, receipt=None, is_dry_run=True)
        result = await self._commit(dry_run, provenance)
        refusals = {positions[at]: refusal for at, refusal in result.refusals.items()}
        return CommitResult(result.status, changed=[positions[at] for at in result.changed], refusals=refusals)

    async def _validate(self, request: Commit) -> None:
        pacer = Pacer()
        for operation in request.operations:
            if pacer.is_due(operation.document):
                await asyncio.sleep(0)
            if operation.kind == "put":
                self._writer.validate(operation.document)

    async def _items(self, request: Commit) -> list[Item]:
        written = {operation.collection for operation in request.operations if operation.kind != "check"}
        handles: dict[int, CollectionHandle] = {}
        # Existing collections first, so that none is created if one of them is gone.
        for number in sorted(
            {one.collection for one in request.operations}, key=lambda at: -request.collections[at].id
        ):
            action = Action.WRITE if number in written else Action.READ
            handles[number] = await self._writer.resolve(self._context, request.collections[number], action)
        return [Item(handles[one.collection], _entity_write(one)) for one in request.operations]

    def _misses_defaults(self, items: Sequence[Item]) -> bool:
        """Whether the query has seen its documents without the defaults of their current schema."""
        written = {handle.collection.id: handle.collection for handle, write in items if write.op == WriteOp.PUT}
        if all([_enforced_revision(one) in (0, self._schemas.get(one.id)) for one in written.values()]):
            return False
        self._schemas.clear()
        return True

    async def _run(self, request: Commit, items: Sequence[Item], provenance: Provenance) -> Report:
        if request.reads and (series := {one.id for one in request.reads.points}):
            _refuse_written_series(items, series)
        reads = await self._read_set(request.reads) if request.reads else None
        time_limit, receipt = self.time_limit, request.receipt
        if self._is_closed or (time_limit is not None and time_limit.expired()):
            raise ThemisServerError(ErrorCode.QUERY_STOPPED, "the query ended before its commit")
        updates = [item.entity_key for item, one in zip(items, request.operations, strict=True) if one.is_update]
        options = Options(
            keeps_schemas=request.is_observed,
            updates=frozenset(updates),
            placeholders=_placeholders(items, request.operations),
            is_dry_run=request.is_dry_run,
            cascades_max=request.cascades_max,
            reads=reads,
            reservation=b"" if self._reservation is None else self._reservation.id,
        )
        if receipt is not None:
            assert self.record is not None
            identity = identity_of(self.record.name, receipt.fingerprint)
            options = options._replace(
                identity=identity, value=self.record.stamped(receipt.value), pool=self.record.pool
            )
        context, when = self._bounded_context(), None if time_limit is None else time_limit.when()
        locked, self._locked = self._locked, None
        if request.is_dry_run or not (items or receipt):
            return await self._service.run(context, items, options, provenance, locked)
        if request.is_part:
            options = options._replace(idempotency_key=self._writer.part_key())
            report = await self._service.run(context, items, options, provenance, locked)
            return report._replace(replayed=False)  # only an attempt of this very call can have used the key
        self._set_time_limit(None)
        self.is_in_doubt = True
        try:
            report = await self._service.run(context, items, options, provenance, locked)
        except ThemisServerError as error:
            self.is_in_doubt = error.code == ErrorCode.OUTCOME_UNKNOWN
            raise
        else:
            self.is_in_doubt = False
            self.is_committed = not report.replayed and all(map(_has_succeeded, report.results))
            return report
        finally:
            if not self.is_committed:
                self._set_time_limit(when)

    def extend_time_limit(self, more_s: float) -> None:
        """Give the query more time, unless it has run out."""
        limit = self.time_limit
        if limit is not None and not limit.expired() and (when := limit.when()) is not None:
            limit.reschedule(when + more_s)

    def _set_time_limit(self, when: float | None) -> None:
        if self.time_limit is not None:
            self.time_limit.reschedule(when)


def _refuse_written_series(items: Sequence[Item], series: Container[int]) -> None:
    """Reading their points again would wait for the commit's own intents."""
    for handle, write in items:
        if write.op != WriteOp.CHECK and handle.collection.id in series:
            detail = (
                f"an atomic query cannot validate POINTS() of {handle.collection.name}, which it also writes; "
                "read the points in a query of their own, or add OPTIONS {allowPhantoms: true}"
            )
            raise ThemisServerError(ErrorCode.QUERY_UNSUPPORTED, detail)


def _entity_write(operation: Operation) -> EntityWrite:
    return EntityWrite(_OPS[operation.kind], operation.uuid, operation.document, (operation.version,), operation.name)


def _placeholders(items: Sequence[Item], operations: Sequence[Operation]) -> Placeholders | None:
    """Return those that the documents may hold; raises schema_changed if a new unique index would claim one."""
    entities = {
        b"%d" % one: item.entity_key
        for item, operation in zip(items, operations, strict=True)
        for one in operation.placeholders
    }
    if not entities:
        return None
    placeholders = Placeholders(entities)
    for handle, write in items:
        unique = list(map(constraint_fields, handle.collection.constraining_indexes))
        if placeholders.entities_in(write.document) and placeholders.entities_in(
            constrained_values(write.document, unique)
        ):
            raise ThemisServerError(ErrorCode.SCHEMA_CHANGED, f"{handle.collection.name} has a new unique index")
    return placeholders


def _enforced_revision(collection: Collection) -> int:
    """Return the revision of a collection's schema; 0 if none is enforced."""
    return collection.schema.revision if collection.schema is not None and collection.schema.is_enforced else 0


def _has_succeeded(result: Applied | ThemisServerError) -> bool:
    if isinstance(result, ThemisServerError):
        return False
    is_cascaded_insert = result.outcome.status == Status.NOT_FOUND and result.write.expect == (0,)
    return result.outcome.status in SUCCEEDED or is_cascaded_insert


def _version(outcome: Outcome) -> int:
    return outcome.version if outcome.status in (Status.CREATED, Status.REPLACED) else 0


def _result(report: Report) -> CommitResult:
    """Translate a report. A conflict comes first, since any other failure may be due to the outdated read."""
    if report.replayed:
        return CommitResult(CommitStatus.REPLAYED, [_version(outcome) for outcome in report.recorded])
    outcomes = {at: result.outcome for at, result in enumerate(report.results) if isinstance(result, Applied)}
    if changed := [at for at, outcome in outcomes.items() if is_conflict(outcome)]:
        return CommitResult(CommitStatus.CONFLICT, changed=changed)
    refusals = {}
    for at, result in enumerate(report.results):
        if isinstance(result, ThemisServerError):
            if (refusal := refusal_of(result)) is None:
                raise result
            refusals[at] = refusal
    if refusals:
        return CommitResult(CommitStatus.REFUSED, refusals=refusals)
    if not all(map(_has_succeeded, report.results)):  # only a cascade can fail otherwise
        raise ThemisServerError(ErrorCode.DOCUMENT_TOO_LARGE, "a foreign key would make a document too large")
    return CommitResult(CommitStatus.COMMITTED, [_version(outcome) for outcome in outcomes.values()])
