"""Holds writers to the schema that a schema change is about to publish, in addition to the live one."""

from __future__ import annotations

from collections.abc import Iterable

from themis_server._generated.urn import uuid_from_bytes
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.catalog_sync import CatalogSync
from themis_server.gateway.documents.commands import PRESENT
from themis_server.gateway.documents.validation import CollectionError
from themis_server.gateway.transactions.backfill_rules import AttributeBackfillRules, key_needing, next_numbers
from themis_server.gateway.transactions.foreign_keys import violations
from themis_server.gateway.transactions.items import RowChange
from themis_server.gateway.transactions.transaction import Transaction
from themis_server.gateway.transactions.write_buffer import Retry
from themis_server.metadata.catalog.catalog import Collection
from themis_server.metadata.catalog.foreign_keys import ForeignKey, InvalidReference
from themis_server.metadata.catalog.schema_changes import StagedSchema
from themis_server.metadata.catalog.schemas import PRIMARY_KEY
from themis_server.metadata.catalog.staged_schemas import Finding, Row, judge
from themis_server.statemachine.commands.command import Write, WriteOp
from themis_server.storage import exact_json, values


class StagedSchemaConstraint:
    """The `Constraint` of all staged schemas. It must follow those that add changes.

    It outlasts the publication, because a request may have resolved its collection before that.
    """

    def __init__(self, catalog_sync: CatalogSync) -> None:
        self._catalog_sync = catalog_sync
        self._catalog = catalog_sync.catalog

    def covers(self, collection: Collection) -> bool:
        """Whether a collection has a staged schema."""
        return collection.id in self._catalog.schema_changes.schemas

    async def enforce(self, transaction: Transaction) -> None:
        """Reject the changes whose results violate it."""
        if not (schemas := self._catalog.schema_changes.schemas):
            return
        has_rejected = False
        for entity_key, change in list(transaction.changes.items()):
            if change.after is None:
                error = None if change.before is None else _needed_parent(schemas.values(), entity_key, change)
            else:
                staged = schemas.get(change.collection.id)
                error = None if staged is None else await self._check(transaction, staged, change, change.after)
            if error is not None:
                transaction.reject(change.origin, error)
                transaction.reject_dependents(change.origin)
                has_rejected = True
        if has_rejected:  # no shard sees a refused write, so none can tell this node that the change was canceled
            await self._catalog_sync.confirm_if_available()
            if self._catalog.schema_changes.schemas is not schemas:
                raise Retry

    async def _check(
        self, transaction: Transaction, staged: StagedSchema, change: RowChange, document: bytes
    ) -> ThemisServerError | None:
        namespace, row = change.collection.namespace, Row(document, uuid_from_bytes(change.uuid), change.name)
        numbers = (
            {} if staged.backfill is None else await next_numbers(self._catalog, namespace, staged, transaction.read)
        )
        findings, filled = await judge(namespace, staged, row, numbers, transaction.commands.limits.document_bytes_max)
        if findings or filled is None:
            return _violation(change, findings) if findings else None
        if findings := AttributeBackfillRules(change.collection, staged).findings(document, filled):
            return _violation(change, findings)
        for key in staged.keys:
            if error := await _check_default_parent(transaction, key, change, document, filled):
                return error
        return None


async def _check_default_parent(
    transaction: Transaction, key: ForeignKey, change: RowChange, document: bytes, filled: bytes
) -> ThemisServerError | None:
    """Check the reference that a document will get by its backfill, and lock that parent."""
    child, parsed = violations.id_of(key.child_name, change.name, change.uuid), exact_json.decode_value(filled)
    if key.values(parsed) == key.values(exact_json.decode_value(document)):
        return None
    try:
        reference = key.reference(parsed)
    except InvalidReference as error:
        return violations.violation(key, f"{child} cannot get its defaults: {error}", child)
    if reference is None:
        return None
    (stored,) = await transaction.read([parent := reference.parent])
    if stored is None or not key.matches(reference, values.name_of(stored), values.document_of(stored)):
        return violations.orphan(key, child, reference.id, "is its default, and does not exist")
    transaction.buffer(Write(WriteOp.CHECK, int.from_bytes(parent[:4]), parent[4:], b"", PRESENT))
    return None


def _needed_parent(schemas: Iterable[StagedSchema], entity_key: bytes, change: RowChange) -> ThemisServerError | None:
    for staged in schemas:
        if (key := key_needing(staged, entity_key)) is not None:
            parent = violations.id_of(change.collection.name, change.name, change.uuid)
            detail = (
                f"{parent} cannot be deleted while a schema change gives the documents of {key.child_name} defaults "
                "that may refer to it; wait for that job"
            )
            return ThemisServerError(ErrorCode.FOREIGN_KEY_VIOLATION, detail, constraint=key.name, parent=parent)
    return None


def _violation(change: RowChange, findings: list[Finding]) -> ThemisServerError:
    name = change.collection.name
    subject = f"{name}/{change.name}" if change.name else f"a document of {name}"
    return CollectionError(
        ErrorCode.SCHEMA_VIOLATION,
        f"{subject} does not conform to the schema that a schema change is giving its collection: "
        f"{findings[0].pointer or 'the document'}: {findings[0].message}",
        violations=[
            {
                "column": one.pointer[1:].partition("/")[0],
                "pointer": one.pointer,
                "rule": PRIMARY_KEY if one.kind == "primary_key" else one.name or one.kind,
                "message": one.message,
            }
            for one in findings
        ],
    ).of(change.collection, change.name or uuid_from_bytes(change.uuid))
