"""Applies the writes of a batch: at most once under its idempotency key, and in order where constraints need that.

Every item first goes to its shard, whose record of the batch decides once and for all how it runs: as a plain write, or
*deferred* to a transaction. So a repeated batch forms the same transactions, which are replayed, whichever constraints
the collections have by then. See "Batches" in docs/internals/transactions.md.
"""

from __future__ import annotations

import asyncio
from collections.abc import Sequence
from typing import Final, NamedTuple

import msgspec

from themis_server.errors import ErrorCode, ThemisServerError, key_reused
from themis_server.gateway.documents.commands import ABSENT
from themis_server.gateway.documents.typed_puts import typed
from themis_server.gateway.request.idempotency_keys import former_key, origin_of, write_pool_id
from themis_server.gateway.request.provenance import Provenance
from themis_server.gateway.resolution.resolver import CollectionHandle, Resolver
from themis_server.gateway.transactions.foreign_keys.write_order import Stages, in_stages
from themis_server.gateway.transactions.items import Item
from themis_server.gateway.transactions.records import Records
from themis_server.gateway.transactions.service import TransactionService, not_attempted
from themis_server.gateway.writes.path import Applied, WriteOptions, WritePath
from themis_server.schema.writer_schema import Shape
from themis_server.statemachine.commands.command import Outcome, Status, Write, WriteOp
from themis_server.storage.placement import slot_of

INVALID_DOCUMENT: Final = (ErrorCode.SCHEMA_VIOLATION, ErrorCode.DOCUMENT_TOO_LARGE)
"""The errors of documents that the gateway rejects."""
_PLAN: Final = b"stages of a batch"
_CHECKED, _PRECONDITION_FAILED = int(Status.CHECKED), int(Status.PRECONDITION_FAILED)

Results = dict[int, Applied | ThemisServerError]
"""By position in the batch."""


class WriteGroup(NamedTuple):
    """The writes of a batch to one collection."""

    handle: CollectionHandle
    positions: list[int]
    mutations: list[Write]


class _Batch(NamedTuple):
    groups: dict[int, WriteGroup]
    """By collection id."""
    key: str | None
    provenance: Provenance
    results: Results
    writer: Shape | None

    def deferred(self, component: Sequence[int]) -> list[int]:
        """Return the positions of some collections' items that wait for a transaction, in the order of the batch."""
        return sorted(
            [
                at
                for group in filter(None, map(self.groups.get, component))
                for at in group.positions
                if isinstance(result := self.results[at], Applied) and result.outcome.status == _CHECKED
            ]
        )

    def items(self, component: Sequence[int]) -> dict[int, Item]:
        """Return all items of some collections, by position."""
        items: dict[int, Item] = {}
        for handle, positions, mutations in filter(None, map(self.groups.get, component)):
            writes = mutations if self.writer is None else [typed(put, self.writer) for put in mutations]
            items.update(zip(positions, Item.all_bound(handle, writes), strict=True))
        return items

    def errors(self, component: Sequence[int]) -> list[ThemisServerError]:
        """Return the errors of some collections' items, except those of invalid documents."""
        results = [
            self.results[at] for group in filter(None, map(self.groups.get, component)) for at in group.positions
        ]
        return [one for one in results if isinstance(one, ThemisServerError) and one.code not in INVALID_DOCUMENT]


class BatchWriter:
    """Writes the items of batches. Event loop only."""

    def __init__(
        self, resolver: Resolver, writes: WritePath, transactions: TransactionService, records: Records
    ) -> None:
        self._resolver = resolver
        self._writes = writes
        self._transactions = transactions
        self._records = records
        self.limits = writes.commands.limits

    async def write(
        self,
        groups: Sequence[WriteGroup],
        prefixes: Sequence[str],
        key: str | None,
        provenance: Provenance,
        writer: Shape | None = None,
    ) -> Results:
        """Apply writes of one kind. `prefixes` are the collections that the request names, also missing ones."""
        if former := former_key(key):
            for handle, _, mutations in groups:
                entities = [(handle.collection, one.uuid) for one in mutations]
                if await self._writes.former_keys.is_recorded(former, entities):
                    key = former
        batch = _Batch({group.handle.collection.id: group for group in groups}, key, provenance, {}, writer)
        await asyncio.gather(*[self._write_or_defer(batch, group) for group in groups])
        if deferred := batch.deferred(list(batch.groups)):
            try:
                stages = await self._recorded_stages(batch, prefixes)
            except ThemisServerError as error:
                return batch.results | dict.fromkeys(deferred, error)
            await self._run_stages(batch, stages)
        return batch.results

    async def _write_or_defer(self, batch: _Batch, group: WriteGroup) -> None:
        handle, positions, mutations = group
        options = WriteOptions(batch.key, independent=True, defers=True, writer=batch.writer)
        written = await self._writes.write(handle, mutations, options, batch.provenance)
        codes = {result.code for result in written if isinstance(result, ThemisServerError)}
        if (
            codes == {ErrorCode.IDEMPOTENCY_KEY_REUSED}
            and batch.writer is None
            and self._transactions.covers(handle.collection)
        ):
            # Release 0.4 recorded its first transaction under the batch's own key. Any other record refuses this too.
            written = await self._transactions.write(handle, mutations, options, batch.provenance)
        batch.results.update(zip(positions, written, strict=True))
        for at, result, mutation in zip(positions, written, mutations, strict=True):
            if isinstance(result, Applied) and result.outcome.status == _PRECONDITION_FAILED:
                if batch.writer is not None and mutation.expect != ABSENT and mutation.accepts(result.outcome.version):
                    # Its document has changed since it was read.
                    batch.results[at] = msgspec.structs.replace(result, outcome=Outcome(_CHECKED, 0))
                else:
                    batch.results[at] = _explain_failure(result, mutation)

    def _stages(self, batch: _Batch) -> Stages:
        deletes = any([group.mutations[0].op == WriteOp.DELETE for group in batch.groups.values()])
        return in_stages(self._resolver.foreign_keys, list(batch.groups), deletes=deletes)

    async def _recorded_stages(self, batch: _Batch, prefixes: Sequence[str]) -> Stages:
        """Return the stages of the first request with this key: other foreign keys would give other transactions."""
        stages = self._stages(batch)
        if batch.key is None or len(prefixes) == 1:
            return stages
        name = "\n".join(["batch", batch.key, *prefixes])
        # By the request's names: which collections exist may differ when it is repeated.
        first = batch.groups[min(batch.groups)].handle.collection
        is_one_namespace = all([prefix.split(":")[3:4] == [first.namespace.lower()] for prefix in prefixes])
        slot = slot_of(first.id) if is_one_namespace else None
        pool = write_pool_id(origin_of(batch.key), first.namespace)
        stored = await self._records.swap(name, _PLAN, b"", msgspec.msgpack.encode(stages), slot, pool)
        recorded = msgspec.msgpack.decode(stored, type=Stages)
        known = {collection for stage in recorded for component in stage for collection in component}
        return recorded + [[[one]] for stage in stages for component in stage for one in component if one not in known]

    async def _run_stages(self, batch: _Batch, stages: Stages) -> None:
        is_interrupted = False
        for stage in stages:
            collections = [collection for component in stage for collection in component]
            if is_interrupted:  # a child must not fail for good because its parent has to be sent again
                batch.results.update(dict.fromkeys(batch.deferred(collections), not_attempted()))
                continue
            await asyncio.gather(*[self._run_component(batch, component) for component in stage])
            keys = self._resolver.foreign_keys
            linked = [one for one in collections if one in keys.by_parent or one in keys.by_child]
            is_interrupted = any([error.retryable(with_key=True) for error in batch.errors(linked)])

    async def _run_component(self, batch: _Batch, component: Sequence[int]) -> None:
        deferred = batch.deferred(component)
        # Unless all deferred items are known, they would form other transactions than in a repeated request.
        if batch.key is not None and (errors := batch.errors(component)):
            batch.results.update(dict.fromkeys(deferred, errors[0]))
        elif not batch.groups.keys() >= set(component):
            batch.results.update(dict.fromkeys(deferred, key_reused()))
        elif deferred:
            options = WriteOptions(None if batch.key is None else f"{batch.key}\ndeferred", independent=True)
            items = list(map(batch.items(component).__getitem__, deferred))
            written = await self._transactions.write_items(items, options, batch.provenance)
            batch.results.update(zip(deferred, written, strict=True))


def _explain_failure(result: Applied, mutation: Write) -> Applied | ThemisServerError:
    """Tell a failed precondition from the record of an invalid document, whose own precondition may have held."""
    write = msgspec.structs.replace(result.write, expect=mutation.expect, name=result.write.name or mutation.name)
    if not write.accepts(result.outcome.version):
        return msgspec.structs.replace(result, write=write)
    error = ThemisServerError(
        ErrorCode.SCHEMA_VIOLATION,
        f"the document did not conform to the schema or the vector index that {result.collection.name} had when this "
        "Idempotency-Key was first used; send it with a new key",
        violations=[],
    )
    error.replayed = True
    return error
