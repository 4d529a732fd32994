"""Transactions as clients send them: operations on URNs, with one result for all of them."""

from __future__ import annotations

import asyncio
from collections import Counter
from collections.abc import Sequence
from itertools import repeat

from msgspec import Struct
from msgspec.structs import replace

from themis_server._generated.models import TransactionMode
from themis_server._generated.urn import InvalidUrn, parse_prefix, split_urn, uuid_from_bytes, uuid_to_bytes
from themis_server.errors import ErrorCode, ThemisServerError, entity_not_found, invalid_urn
from themis_server.gateway.documents.commands import WriteLimits, outcome_error
from themis_server.gateway.documents.typed_puts import typed
from themis_server.gateway.pacer import SLICE
from themis_server.gateway.quotas.growth import size_of_write
from themis_server.gateway.request.context import RequestContext
from themis_server.gateway.request.provenance import Provenance
from themis_server.gateway.resolution.resolver import Action, CollectionHandle, Resolver
from themis_server.gateway.shards.schemas import SchemaMonitor
from themis_server.gateway.transactions.foreign_keys.constraint import ForeignKeyConstraint
from themis_server.gateway.transactions.items import Item
from themis_server.gateway.transactions.read_set import MISSING, ReadSet
from themis_server.gateway.transactions.report import Report
from themis_server.gateway.transactions.service import Options, TransactionService, is_conflict
from themis_server.gateway.transactions.transaction import WRITES_MAX, Transaction
from themis_server.gateway.transactions.write_buffer import too_large
from themis_server.gateway.writes.path import Applied, ItemResult
from themis_server.query.commit.reads import StatementReads
from themis_server.schema.writer_schema import Shape
from themis_server.statemachine.commands.command import Status, WriteOp


class TransactionItem(Struct, frozen=True, gc=False):
    """One operation of a transaction; the fields are those of `statemachine.commands.command.Write`."""

    op: WriteOp
    urn: str
    document: bytes = b""
    expect: tuple[int, ...] | None = None
    name: str = ""
    is_update: bool = False
    """See `Options.updates`."""
    writer: Shape | None = None
    """The writer schema of a put."""


_Handles = dict[str, CollectionHandle]
"""By URN prefix."""
_Parsed = list[tuple[tuple[str, str], TransactionItem]]
"""Operations with the prefix and the uuid of their URNs."""


class Transactions:
    """Executes the transactions of clients."""

    def __init__(
        self,
        resolver: Resolver,
        service: TransactionService,
        foreign_keys: ForeignKeyConstraint,
        schemas: SchemaMonitor,
        me: str,
    ) -> None:
        self._resolver = resolver
        self._service = service
        self._foreign_keys = foreign_keys
        self._schemas = schemas
        self._me = me

    async def execute(
        self,
        context: RequestContext,
        operations: Sequence[TransactionItem],
        key: str | None,
        mode: TransactionMode = "simultaneous",
        reads: Sequence[StatementReads] = (),
        reservation: bytes = b"",
    ) -> tuple[list[ItemResult], bool, Provenance]:
        """Apply all operations or none; return their versions, whether they were replayed, and the shards' versions.

        Raises:
            ThemisServerError: transaction_conflict, transaction_too_large, or the error of the operation that failed,
                with its `urn`. Nothing was written, unless it is outcome_unknown.
        """
        check_limits(operations, self._service.limits)
        parsed = await parse_urns(operations, may_repeat=mode in ("sequential", "auto", "preview"))
        provenance = Provenance(self._me)
        handles, missing = await self._resolve(context, parsed)
        if any([handle.collection.schema and handle.collection.schema.outline for handle in handles.values()]):
            await self._check_removals(parsed, handles)
        if mode == "preview":
            return await self._preview(context, _items(parsed, handles), provenance), False, provenance
        write_steps = {
            "sequential": self._foreign_keys.write_in_order,
            "auto": self._write_auto,
            "collapsed": self._write_collapsed,
        }.get(mode)
        read_set = await self._read_set(context, reads)
        options = Options(
            updates=_updates(parsed, handles), write_steps=write_steps, reads=read_set, reservation=reservation
        )
        if missing:
            await self._check_before_creating(context, parsed, handles, missing, options)
        for prefix in missing:
            handles[prefix] = await self._resolver.resolve(context, prefix, Action.CREATE_OR_WRITE, enforces=True)
        if missing:
            options = options._replace(reads=await self._read_set(context, reads))
        items, urns = _items(parsed, handles), [prefix + uuid for (prefix, uuid), _ in parsed]
        if not items and not reads:
            return [ItemResult(urn, 0, None) for urn in urns], False, provenance
        # If items were left out, nothing is written, and a retry may have other items: it needs no record.
        options = options._replace(idempotency_key=key if items and len(items) == len(parsed) else None)
        report = await self._service.run(context, items, options, provenance)
        self._raise_failure(report)
        versions = [outcome.version for outcome in report.outcomes]
        if len(items) < len(parsed):
            found = iter(versions)
            versions = [next(found) if prefix in handles else 0 for (prefix, _), _ in parsed]
        return list(map(ItemResult, urns, versions, repeat(None))), report.replayed, provenance

    async def _check_removals(self, parsed: _Parsed, handles: _Handles) -> None:
        for (prefix, uuid), one in parsed:
            if one.op is WriteOp.PATCH and b"null" in one.document and (handle := handles.get(prefix)):
                try:
                    await self._schemas.require_removable(handle.collection, handle.restriction, one.document)
                except ThemisServerError as error:
                    error.fields["urn"] = prefix + uuid
                    raise

    async def _read_set(self, context: RequestContext, reads: Sequence[StatementReads]) -> ReadSet | None:
        if not reads:
            return None
        read_set = ReadSet(self._resolver, context)
        await read_set.add(reads)
        return read_set

    def _raise_failure(self, report: Report) -> None:
        """Raise the error of a transaction that failed."""
        if report.is_success:
            return
        urns = [item.handle.collection.prefix.text + uuid_from_bytes(item.write.uuid) for item in report.items]
        failures = [
            error
            for urn, result in zip(urns, report.results, strict=True)
            if (error := _error(urn, result, self._service.limits)) is not None
        ]
        if failures:
            # A conflict comes first: any other failure may be due to the stale read, and vanish in the next run.
            error = min(failures, key=lambda error: error.code != ErrorCode.TRANSACTION_CONFLICT)
            error.replayed = report.replayed
            raise error

    async def _dry_run(
        self, context: RequestContext, items: Sequence[Item], options: Options, provenance: Provenance
    ) -> None:
        report = await self._service.run(context, items, options._replace(is_dry_run=True), provenance)
        self._raise_failure(report)

    async def _check_before_creating(
        self, context: RequestContext, parsed: _Parsed, handles: _Handles, missing: Sequence[str], options: Options
    ) -> None:
        """Raise the error that the commit would end with, so that it leaves no empty collection behind."""
        for prefix in missing:
            await self._resolver.require_creatable(context, prefix)
        new = [(entity, one) for entity, one in parsed if entity[0] not in handles]
        namespaces, sizes = {prefix: parse_prefix(prefix).namespace for prefix in missing}, Counter[str]()
        for (prefix, _), one in new:
            sizes[namespaces[prefix]] += size_of_write(one.op, one.document, one.name)
        try:
            _check_absent(new)
            for namespace, size in (+sizes).items():
                await self._service.quotas.require_room(namespace, size)
            if (items := _items(parsed, handles)) or options.reads is not None:
                await self._dry_run(context, items, options, Provenance(self._me))
        except ThemisServerError:
            # The failure may be the effect of an earlier request with the same key. That one has created them all.
            await self._resolver.await_current()
            if not all([self._resolver.resolve_cached(context, prefix, Action.WRITE) for prefix in missing]):
                raise

    async def _preview(
        self, context: RequestContext, items: Sequence[Item], provenance: Provenance
    ) -> list[ItemResult]:
        """Return the entities that the cascades of steps would remove, with their committed versions."""
        removed: list[ItemResult] = []

        async def replay(transaction: Transaction, steps: Sequence[Item]) -> None:
            versions = await self._foreign_keys.preview(transaction, steps)
            removed[:] = [ItemResult(urn, version, None) for urn, version in versions.items()]

        if any([self._foreign_keys.has_children(item.handle.collection) for item in items]):
            await self._dry_run(context, items, Options(write_steps=replay), provenance)
        return removed

    async def _write_auto(self, transaction: Transaction, items: Sequence[Item]) -> None:
        await self._foreign_keys.write_in_order(transaction, items, may_defer=True)

    async def _write_collapsed(self, transaction: Transaction, items: Sequence[Item]) -> None:
        """Buffer the net writes of steps that were too many to send, unless the steps may have had another effect."""
        for position, item in enumerate(items):
            write, collection, schema = item.write, item.handle.collection, item.handle.collection.schema
            may_cascade = write.op in (WriteOp.PUT, WriteOp.DELETE) and self._foreign_keys.has_children(collection)
            if may_cascade or (write.op in (WriteOp.PUT, WriteOp.PATCH) and schema is not None and schema.has_defaults):
                what = (
                    f"writes to {collection.name}, where foreign keys or defaults make the order matter, and its "
                    f"steps exceed {self._service.limits.atomic_bytes_max} bytes or are too many"
                )
                transaction.reject(position, too_large(what, 2 * WRITES_MAX))
                return
        await transaction.write(items, range(len(items)))

    async def _resolve(self, context: RequestContext, parsed: _Parsed) -> tuple[_Handles, list[str]]:
        """Return the collections that exist, and the URN prefixes of those to create.

        If the transaction changes anything, one is created even for a check: only a lock keeps an entity absent.
        """
        uses = {(prefix, one.op, one.expect in (None, (0,))) for (prefix, _), one in parsed}
        created = {prefix for prefix, op, _ in uses if op == WriteOp.PUT}
        required = {prefix for prefix, op, may_be_absent in uses if op == WriteOp.PATCH or not may_be_absent}
        written = {prefix for prefix, op, _ in uses if op != WriteOp.CHECK}
        prefixes = {prefix for prefix, _, _ in uses}
        handles: _Handles = {}
        for prefix in sorted(prefixes):
            try:
                action = Action.WRITE if prefix in written else Action.READ
                handle = await self._resolver.resolve(context, prefix, action, enforces=True)
                handles[prefix] = replace(handle, action=Action.CREATE_OR_WRITE) if prefix in created else handle
            except ThemisServerError as error:
                if error.code not in MISSING or prefix in required - created:
                    raise
        return handles, sorted(prefixes - handles.keys()) if created or written & handles.keys() else []


def _items(parsed: _Parsed, handles: _Handles) -> list[Item]:
    return [
        Item.of(handles[prefix], one.op, uuid_to_bytes(uuid), one.document, one.expect, one.name)
        if one.writer is None
        else _typed_item(handles[prefix], uuid_to_bytes(uuid), one)
        for (prefix, uuid), one in parsed
        if prefix in handles
    ]


def _typed_item(handle: CollectionHandle, uuid: bytes, put: TransactionItem) -> Item:
    item = Item.of(handle, put.op, uuid, put.document, put.expect, put.name)
    return replace(item, write=typed(item.write, put.writer))


def _updates(parsed: _Parsed, handles: _Handles) -> frozenset[bytes]:
    """Return the entities whose last put is an update."""
    last = {entity: one.is_update for entity, one in parsed if one.op == WriteOp.PUT and entity[0] in handles}
    return frozenset(
        [handles[prefix].collection.id.to_bytes(4) + uuid_to_bytes(uuid) for (prefix, uuid), one in last.items() if one]
    )


def _check_absent(parsed: _Parsed) -> None:
    """Raise the error of the first operation that cannot succeed in an empty collection."""
    present = set[str]()
    for (prefix, uuid), operation in parsed:
        urn = prefix + uuid
        if operation.expect not in (None, (0,)):
            raise _conflict(f"{parse_prefix(prefix).collection}/{operation.name or uuid} was deleted", urn, 0)
        if operation.op == WriteOp.PUT:
            present.add(urn)
        elif operation.op == WriteOp.DELETE:
            present.discard(urn)
        elif operation.op == WriteOp.PATCH and urn not in present:
            error = entity_not_found(urn)
            error.fields["urn"] = urn
            raise error


def _conflict(what: str, urn: str, version: int) -> ThemisServerError:
    detail = f"{what} after the transaction read it; nothing was written, so run the transaction again"
    return ThemisServerError(ErrorCode.TRANSACTION_CONFLICT, detail, urn=urn, version=version or None)


async def parse_urns(operations: Sequence[TransactionItem], *, may_repeat: bool) -> _Parsed:
    """Return operations with the prefix and the uuid of their URNs; raises invalid_urn and invalid_body."""
    parsed: _Parsed = []
    entities = set[tuple[str, str]]()
    for position, operation in enumerate(operations):
        if position % SLICE == SLICE - 1:
            await asyncio.sleep(0)
        try:
            entity = split_urn(operation.urn)
        except InvalidUrn as invalid:
            error = invalid_urn(invalid)
            error.fields["pointer"] = f"/operations/{position}/urn"
            raise error from None
        if entity in entities and not may_repeat:
            raise ThemisServerError(
                ErrorCode.INVALID_BODY,
                f"{''.join(entity)} occurs twice; combine its operations, or set mode to sequential",
                pointer=f"/operations/{position}/urn",
            )
        entities.add(entity)
        parsed.append((entity, operation))
    return parsed


def check_limits(operations: Sequence[TransactionItem], limits: WriteLimits) -> None:
    """Raise transaction_too_large if no commit could take some operations."""
    if len(operations) > WRITES_MAX:
        if (checks := sum([operation.op == WriteOp.CHECK for operation in operations])) > WRITES_MAX:
            raise too_large(f"has {checks} checks", WRITES_MAX)
        if (writes := len({operation.urn for operation in operations if operation.op != WriteOp.CHECK})) > WRITES_MAX:
            raise too_large(f"has {writes} writes", WRITES_MAX)
    if (size := sum([len(operation.document) for operation in operations])) > limits.atomic_bytes_max:
        raise too_large(f"writes {size} bytes", limits.atomic_bytes_max)


def _error(urn: str, result: Applied | ThemisServerError, limits: WriteLimits) -> ThemisServerError | None:
    """Return why an operation failed; None if it succeeded, or was only aborted with the others."""
    if isinstance(result, ThemisServerError):
        if not is_conflict(result):  # a stale read is not that of this operation
            result.fields["urn"] = urn
        return result
    outcome, write, collection = result.outcome, result.write, result.collection
    if outcome.status == Status.ABORTED or (write.op, outcome.status) == (WriteOp.DELETE, Status.NOT_FOUND):
        return None
    if is_conflict(outcome):
        change = "was created" if write.expect == (0,) else "was changed" if outcome.version else "was deleted"
        return _conflict(
            f"{collection.name}/{write.name or uuid_from_bytes(write.uuid)} {change}", urn, outcome.version
        )
    error = outcome_error(outcome, collection, urn, limits, write)
    if error is not None:
        error.fields["urn"] = urn
    return error
