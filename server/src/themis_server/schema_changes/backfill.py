"""Gives the documents that violate a published schema its defaults.

It runs after the publication, so a change that fails or is canceled has written nothing. The validation has shown that
it will succeed. Each write is conditional on the version that it read, and goes through all constraints and indexes.
It keeps no cursor: another node starts again, and writes only what is left.
"""

from __future__ import annotations

from collections.abc import Awaitable, Callable, Sequence
from functools import partial
from typing import Final

from msgspec.structs import replace

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.documents.backfilled import backfilled, nonconforming
from themis_server.gateway.facade import Gateway
from themis_server.gateway.request.context import BACKGROUND
from themis_server.gateway.request.write_tag import WriteTag
from themis_server.gateway.resolution.resolver import Action, CollectionHandle, QualifiedName
from themis_server.gateway.transactions.items import Item
from themis_server.gateway.transactions.transaction import Transaction
from themis_server.maintenance.routed_indexes.range_scan import RangeScan
from themis_server.metadata.catalog.schema_changes import ConstraintViolation, SchemaChange, StagedSchema
from themis_server.schema.backfill import AttributeBackfill
from themis_server.schema_changes.validation import Tally
from themis_server.statemachine.commands.command import WriteOp
from themis_server.storage.pages import Pair
from themis_server.storage.placement import placement_key

_STEP_DOCUMENTS: Final = 250
_TOO_LARGE: Final = ErrorCode.TRANSACTION_TOO_LARGE


class _RejectedError(Exception):
    """Constraints have rejected some writes of a transaction."""

    def __init__(self, reasons: dict[Pair, str]) -> None:
        super().__init__()
        self.reasons = reasons


class AttributeBackfiller:
    """One run, after the writers of the old schemas are fenced out. For `checkpoint` see `Validation`."""

    def __init__(
        self, gateway: Gateway, change: SchemaChange, checkpoint: Callable[[int, int], Awaitable[None]]
    ) -> None:
        self._gateway = gateway
        self._service = gateway.transaction_service
        self._change = change
        self._checkpoint = checkpoint
        self._writing = replace(BACKGROUND, write=WriteTag.new(change.record.user, "schema change"))

    async def run(self) -> list[ConstraintViolation]:
        """Return what was refused all the same, as by a sequence that was set back; raises `ThemisServerError`."""
        violations = []
        for one in self._change.record.collections:
            if (staged := StagedSchema.of(one)) is not None and staged.backfill is not None:
                violations += await self._fill_collection(one.name, staged.backfill)
        return violations

    async def _fill_collection(self, name: str, backfill: AttributeBackfill) -> list[ConstraintViolation]:
        qualified, tally = QualifiedName(self._change.namespace, name), Tally(name)
        resolve = partial(self._gateway.resolver.resolve, BACKGROUND, qualified, Action.WRITE)
        counts, _ = await self._gateway.scanner.count(handle := await resolve())
        done, total = 0, sum(counts.values())
        scan = RangeScan(self._service.shards, handle.collection.id, None, lambda: self._checkpoint(done, total))
        while not scan.is_finished:
            rows = sorted(await scan.read())
            lacking = await nonconforming(handle.collection, rows)
            for start in range(0, len(lacking), _STEP_DOCUMENTS):
                await self._fill(await resolve(), lacking[start : start + _STEP_DOCUMENTS], backfill, tally)
                await self._checkpoint(done, total)
            done += len(rows)
        return tally.violations()

    async def _fill(
        self, handle: CollectionHandle, rows: Sequence[Pair], backfill: AttributeBackfill, tally: Tally
    ) -> None:
        anchor = placement_key(handle.collection.id, rows[0][0])
        try:
            await self._service.run_background(anchor, partial(self._stage, handle, rows, backfill), self._writing)
            return
        except _RejectedError as error:
            reasons = error.reasons
        except ThemisServerError as error:
            if error.code != _TOO_LARGE:
                raise
            if half := len(rows) // 2:
                await self._fill(handle, rows[:half], backfill, tally)
                await self._fill(handle, rows[half:], backfill, tally)
                return
            reasons = {rows[0]: error.detail}
        for row, reason in reasons.items():
            tally.add("schema", "", row, f"its defaults were refused: {reason}")
        refused = {uuid for uuid, _ in reasons}
        if rest := [row for row in rows if row[0] not in refused]:
            await self._fill(handle, rest, backfill, tally)

    async def _stage(
        self, handle: CollectionHandle, scanned: Sequence[Pair], backfill: AttributeBackfill, transaction: Transaction
    ) -> None:
        collection = handle.collection
        found = await transaction.read([collection.id.to_bytes(4) + uuid for uuid, _ in scanned])
        present = [((uuid, now), now == then) for (uuid, then), now in zip(scanned, found, strict=True) if now]
        rows = [row for row, is_same in present if is_same]
        rows += await nonconforming(collection, [row for row, is_same in present if not is_same])
        filled = await backfilled(transaction.commands, collection, rows, backfill.now_ms)
        items = []
        for origin, ((uuid, _), result) in enumerate(zip(rows, filled, strict=True)):
            if isinstance(result, bytes):
                items.append(Item.of(handle, WriteOp.PUT, uuid, result))
            else:
                transaction.reject(origin, result)
        if not transaction.failures:
            transaction.is_backfill = True
            await transaction.write(items, range(len(items)), is_evaluated=True)
            await self._service.enforce(transaction)
        errors = {rows[origin]: one for origin, one in transaction.failures.items()}
        if large := [one for one in errors.values() if isinstance(one, ThemisServerError) and one.code == _TOO_LARGE]:
            raise large[0]
        if errors:
            raise _RejectedError(
                {row: one.detail if isinstance(one, ThemisServerError) else str(one) for row, one in errors.items()}
            )
