"""Passes the parts of a query that is not atomic to the gateway's write path, and translates the outcomes."""

from __future__ import annotations

import asyncio
import secrets
from collections.abc import Callable, Sequence
from typing import Final, NamedTuple

from themis_server._generated.urn import UrnPrefix
from themis_server.errors import ErrorCode, ThemisServerError, outcome_unknown
from themis_server.gateway.context import RequestContext
from themis_server.gateway.facade import Gateway
from themis_server.gateway.idempotency_keys import IdempotencyKey
from themis_server.gateway.pacer import Pacer
from themis_server.gateway.provenance import Provenance
from themis_server.gateway.quotas.growth import size_of_write
from themis_server.gateway.resolve import Action, CollectionHandle, QualifiedName
from themis_server.gateway.write import Applied, EntityWrite, WriteOptions
from themis_server.query.errors import Number
from themis_server.query.store import Collection, Mutation, Refusal, WriteOutcome, WriteStatus
from themis_server.statemachine.command import Status, WriteOp
from themis_server.statemachine.record_pools import KeyOrigin

_STATUSES: Final = {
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


def refusal_of(error: ThemisServerError) -> Refusal | None:
    """Return the violation of a constraint that an error reports; None for any other error."""
    extra = _VIOLATIONS.get(error.code)
    return None if extra is None else Refusal(error.code, error.detail, error.fields | extra)


def _is_too_large(result: Applied | ThemisServerError) -> bool:
    return isinstance(result, ThemisServerError) and result.code in _TOO_LARGE


class WriteSummary(NamedTuple):
    """The outcome of each change, how many documents were written, and the error if outcomes are missing."""

    outcomes: list[WriteOutcome]
    written: int
    error: ThemisServerError | None = None


class QueryWriter:
    """Writes documents for queries. `validate` raises `ThemisServerError` for JSON that may not be stored."""

    def __init__(self, gateway: Gateway, validate: Callable[[bytes], None]) -> None:
        self._resolver = gateway.resolver
        self._writes = gateway.writes
        self._quotas = gateway.storage_quotas
        self._topology = gateway.routing.topology
        self.validate = validate

    def part_key(self) -> str | None:
        """Return a new idempotency key, with which a part is retried after a failover. A single node needs none."""
        if len(self._topology.current.nodes) <= 1:
            return None
        return IdempotencyKey(f"part\n{secrets.token_hex(16)}", KeyOrigin.GENERATED)

    async def apply(
        self,
        context: RequestContext,
        collection: Collection,
        changes: Sequence[Mutation],
        provenance: Provenance,
        *,
        atomic: bool,
        key: str | None = None,
    ) -> WriteSummary:
        """Apply changes, those of one document in order, and at most once under an idempotency `key`.

        A collection with the id 0 does not exist yet, and is created if the namespace allows it.
        """
        mutations: dict[int, EntityWrite] = {}
        pacer = Pacer()
        for position, change in enumerate(changes):
            if pacer.is_due(change.document):
                await asyncio.sleep(0)
            if change.document is None:
                mutations[position] = EntityWrite(WriteOp.DELETE, change.uuid, b"", change.versions, change.name)
            elif len(change.document) <= self._writes.commands.limits.document_bytes_max:
                self.validate(change.document)
                mutations[position] = EntityWrite(
                    WriteOp.PUT, change.uuid, change.document, change.versions, change.name
                )
        outcomes, written, failure = [WriteOutcome(WriteStatus.TOO_LARGE, 0)] * len(changes), 0, None
        if not mutations:
            return WriteSummary(outcomes, 0)
        writes = list(mutations.values())
        if collection.id <= 0:
            await self.require_room(collection.namespace, writes)
        handle = await self.resolve(context, collection)
        if key is not None and 0 < collection.id != handle.collection.id:  # a part in the journal of an earlier request
            raise outcome_unknown(f"{collection.name} was replaced since an earlier request with this idempotency key")
        updates = frozenset([handle.collection.id.to_bytes(4) + one.uuid for one in changes if one.is_update])
        options = WriteOptions(key or self.part_key(), atomic=atomic, updates=updates)
        results = await self._writes.write(handle, writes, options, provenance)
        if atomic and any(map(_is_too_large, results)):
            options = WriteOptions(key or self.part_key(), updates=updates)
            results = await self._writes.write(handle, writes, options, provenance)
        for (position, mutation), result in zip(mutations.items(), results, strict=True):
            if isinstance(result, Applied):
                outcome, stored = result.outcome, result.write.document
                status = _STATUSES.get(Status(outcome.status), WriteStatus.WRITTEN)
                outcomes[position] = WriteOutcome(
                    status, outcome.version, b"" if stored == mutation.document else stored
                )
                written += outcome.status <= Status.DELETED
            elif (refusal := refusal_of(result)) is not None:
                outcomes[position] = WriteOutcome(WriteStatus.REFUSED, 0, refusal=refusal)
            elif failure is None or result.code == ErrorCode.OUTCOME_UNKNOWN:
                failure = result
        if failure is not None and failure.code == ErrorCode.IDEMPOTENCY_KEY_REUSED:
            failure = outcome_unknown("an earlier request with this idempotency key split its writes differently")
        return WriteSummary(outcomes if failure is None else [], written, failure)

    def exists(self, context: RequestContext, collection: Collection) -> bool:
        """Whether a query's collection is known to exist by now."""
        name = QualifiedName(collection.namespace, collection.name)
        return collection.id > 0 or self._resolver.resolve_cached(context, name, Action.DESCRIBE) is not None

    async def require_room(self, namespace: str, writes: Sequence[EntityWrite]) -> None:
        """Raise quota_exceeded if writes do not fit, before a collection is created for them."""
        await self._quotas.require_room(
            namespace, sum([size_of_write(one.op, one.document, one.name) for one in writes])
        )

    async def resolve(
        self, context: RequestContext, collection: Collection, action: Action = Action.WRITE
    ) -> CollectionHandle:
        """Resolve a query's collection; one that did not exist is created."""
        if collection.id > 0:
            name = QualifiedName(collection.namespace, collection.name)
            return await self._resolver.resolve(context, name, action)
        prefix = UrnPrefix(collection.model, collection.namespace, collection.name).text
        return await self._resolver.resolve(context, prefix, Action.CREATE_OR_WRITE)
