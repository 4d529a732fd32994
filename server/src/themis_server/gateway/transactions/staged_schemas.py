"""Holds writers to the schema that a schema change is about to publish, in addition to the live one."""

from __future__ import annotations

from themis_server._generated.urn import uuid_from_bytes
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.catalog_sync import CatalogSync
from themis_server.gateway.transactions.transaction import Retry, RowChange, Transaction
from themis_server.metadata.catalog import Collection
from themis_server.metadata.schemas import PRIMARY_KEY
from themis_server.metadata.staged_schemas import Finding, judge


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
        bytes_max, has_rejected = transaction.commands.limits.document_bytes_max, False
        for change in list(transaction.changes.values()):
            if change.after is not None and (staged := schemas.get(change.collection.id)) is not None:
                uuid = uuid_from_bytes(change.uuid)
                verdict = await judge(change.collection.namespace, staged, change.after, uuid, bytes_max)
                if verdict.findings:
                    transaction.reject(change.origin, _violation(change, verdict.findings))
                    transaction.reject_dependents(change.origin)
                    has_rejected = True
        if has_rejected:  # no shard sees a refused write, so none can tell this node that the change was canceled
            await self._catalog_sync.confirm_if_available()
            if self._catalog.schema_changes.schemas is not schemas:
                raise Retry


def _violation(change: RowChange, findings: list[Finding]) -> ThemisServerError:
    name = change.collection.name
    subject = f"{name}/{change.name}" if change.name else f"a document of {name}"
    return ThemisServerError(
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
    )
