"""Transactions as clients send them: operations on URNs, with one result for all of them."""

from __future__ import annotations

import asyncio
from collections.abc import Sequence
from typing import NamedTuple

from themis_server._generated.urn import InvalidUrn, split_urn, uuid_from_bytes, uuid_to_bytes
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.batch import SLICE, ItemResult, invalid_urn
from themis_server.gateway.commands import WriteLimits, outcome_error
from themis_server.gateway.context import RequestContext
from themis_server.gateway.provenance import Provenance
from themis_server.gateway.resolve import Action, CollectionHandle, Resolver
from themis_server.gateway.transactions.service import Options, TransactionService, is_conflict
from themis_server.gateway.transactions.transaction import WRITES_MAX, Item, too_large
from themis_server.gateway.write import Applied, EntityWrite
from themis_server.statemachine.command import Status, WriteOp


class TransactionItem(NamedTuple):
    """One operation of a transaction; the fields are those of `statemachine.command.Write`."""

    op: WriteOp
    urn: str
    document: bytes = b""
    expect: tuple[int, ...] | None = None
    name: str = ""


class Transactions:
    """Executes the transactions of clients."""

    def __init__(self, resolver: Resolver, service: TransactionService, me: str) -> None:
        self._resolver = resolver
        self._service = service
        self._me = me

    async def execute(
        self, context: RequestContext, operations: Sequence[TransactionItem], key: str | None
    ) -> tuple[list[ItemResult], bool, Provenance]:
        """Apply all operations or none; return their versions, whether they were replayed, and the shards' versions.

        Raises:
            ThemisServerError: transaction_conflict, transaction_too_large, or the error of the operation that failed,
                with its `urn`. Nothing was written, unless it is outcome_unknown.
        """
        _check_limits(operations, self._service.limits)
        items, provenance = await self._items(context, operations), Provenance(self._me)
        if not items:
            return [], False, provenance
        report = await self._service.run(context, items, Options(key), provenance)
        urns = [handle.collection.prefix.text + uuid_from_bytes(write.uuid) for handle, write in items]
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
        versions = [result.outcome.version for result in report.results if isinstance(result, Applied)]
        results = [ItemResult(urn, version, None) for urn, version in zip(urns, versions, strict=True)]
        return results, report.replayed, provenance

    async def _items(self, context: RequestContext, operations: Sequence[TransactionItem]) -> list[Item]:
        parsed: dict[tuple[str, str], TransactionItem] = {}
        for position, operation in enumerate(operations):
            if position % SLICE == SLICE - 1:
                await asyncio.sleep(0)
            try:
                entity = split_urn(operation.urn)
            except InvalidUrn as invalid:
                error = invalid_urn(invalid)
                error.fields["pointer"] = f"/operations/{position}/urn"
                raise error from None
            if entity in parsed:
                raise ThemisServerError(
                    ErrorCode.INVALID_BODY,
                    f"{''.join(entity)} occurs twice in the transaction; combine its operations into one",
                    pointer=f"/operations/{position}/urn",
                )
            parsed[entity] = operation
        created = {prefix for (prefix, _), operation in parsed.items() if operation.op == WriteOp.PUT}
        handles: dict[str, CollectionHandle] = {}
        # Existing collections first, so that a transaction which names a missing one creates none.
        for prefix in sorted({prefix for prefix, _ in parsed}, key=lambda prefix: (prefix in created, prefix)):
            action = Action.CREATE_OR_WRITE if prefix in created else Action.WRITE
            handles[prefix] = await self._resolver.resolve(context, prefix, action)
        return [
            Item(handles[prefix], EntityWrite(op, uuid_to_bytes(uuid), document, expect, name))
            for (prefix, uuid), (op, _, document, expect, name) in parsed.items()
        ]


def _check_limits(operations: Sequence[TransactionItem], limits: WriteLimits) -> None:
    checks = sum([operation.op == WriteOp.CHECK for operation in operations])
    if checks > WRITES_MAX:
        raise too_large(f"has {checks} checks", WRITES_MAX)
    if len(operations) - checks > WRITES_MAX:
        raise too_large(f"has {len(operations) - checks} writes", WRITES_MAX)
    if (size := sum([len(operation.document) for operation in operations])) > limits.atomic_bytes_max:
        raise too_large(f"writes {size} bytes", limits.atomic_bytes_max)


def _error(urn: str, result: Applied | ThemisServerError, limits: WriteLimits) -> ThemisServerError | None:
    """Return why an operation failed; None if it succeeded, or was only aborted with the others."""
    if isinstance(result, ThemisServerError):
        result.fields["urn"] = urn
        return result
    outcome, write, collection, _ = result
    if outcome.status == Status.ABORTED or (write.op, outcome.status) == (WriteOp.DELETE, Status.NOT_FOUND):
        return None
    if is_conflict(outcome):
        change = "was created" if write.expect == (0,) else "was changed" if outcome.version else "was deleted"
        return ThemisServerError(
            ErrorCode.TRANSACTION_CONFLICT,
            f"{collection.name}/{write.name or uuid_from_bytes(write.uuid)} {change} after the transaction read it; "
            "nothing was written, so run the transaction again",
            urn=urn,
            version=outcome.version or None,
        )
    error = outcome_error(outcome, collection, urn, limits, write)
    if error is not None:
        error.fields["urn"] = urn
    return error
