"""Enforces the checks that compare a document with the one that it replaces (see `query.check_constraints`).

As a `Constraint` it makes each write to their collection conditional on the version that was compared.
"""

from __future__ import annotations

from functools import partial

from themis_server._generated.urn import uuid_from_bytes
from themis_server.gateway.documents.commands import CommandBuilder
from themis_server.gateway.documents.validation import CollectionError, schema_error
from themis_server.gateway.transactions.items import RowChange
from themis_server.gateway.transactions.transaction import Transaction
from themis_server.metadata.catalog import schema_calls
from themis_server.metadata.catalog.catalog import Collection
from themis_server.metadata.catalog.schemas import Schema
from themis_server.worker.processes.offload import OffloadLimitError


class TransitionConstraint:
    """The `Constraint` of all checks with OLD. It must follow those that add changes."""

    def covers(self, collection: Collection) -> bool:
        """Whether a collection has such a check."""
        return collection.schema is not None and collection.schema.has_transitions

    async def enforce(self, transaction: Transaction) -> None:
        """Reject the changes that fail one. An undo and a backfill are exempt."""
        if transaction.is_verbatim or transaction.is_backfill:
            return
        for change in transaction.changes.values():
            if self.covers(change.collection) and (error := await transition_error(transaction.commands, change)):
                transaction.reject(change.origin, error)
                transaction.reject_dependents(change.origin)


async def transition_error(commands: CommandBuilder, change: RowChange) -> CollectionError | None:
    """Return the schema_violation of a change, if it has one; raises not_ready."""
    collection, before, after = change.collection, change.before, change.after
    if after is None or (schema := collection.schema) is None or not schema.has_transitions:
        return None
    backfill = commands.pending_backfill(collection)
    work = partial(Schema.transition_violations, before=before, after=after, backfill=backfill)
    try:
        violations = await schema_calls.call(collection.namespace, schema, (before or b"") + after, work)
    except OffloadLimitError as error:
        violations = [schema_calls.over_limit(error)]
    if not violations:
        return None
    return schema_error(collection, change.name, violations).of(collection, change.name or uuid_from_bytes(change.uuid))
