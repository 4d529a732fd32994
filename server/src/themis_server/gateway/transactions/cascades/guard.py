"""Rejects puts of the documents that a delete in batches will remove, and new references to them.

That set can then only shrink. So nothing can restrict the delete after its preflight, the delete ends however fast
clients write, and no document survives with only some of its children.
"""

from __future__ import annotations

from collections.abc import Mapping

from themis_server.errors import ErrorCode, ThemisServerError, not_ready
from themis_server.gateway.catalog_sync import CatalogSync
from themis_server.gateway.transactions.cascades.ancestry import Ancestry, collection_of
from themis_server.gateway.transactions.foreign_keys import violations
from themis_server.gateway.transactions.items import RowChange
from themis_server.gateway.transactions.transaction import WRITES_MAX, Transaction
from themis_server.gateway.transactions.write_buffer import Retry
from themis_server.metadata.catalog.catalog import Collection
from themis_server.metadata.catalog.foreign_keys import ForeignKey
from themis_server.metadata.catalog.records import CascadeRecord
from themis_server.metadata.ddl.cascades import CascadeRecords
from themis_server.schema.cascades import OnDelete

_Conflict = tuple[RowChange, bytes, ForeignKey | None]
"""A change, the root that it conflicts with, and the foreign key if that is due to a new reference."""


class CascadeGuard:
    """The first `Constraint`: it sees the requested changes without their cascades."""

    def __init__(self, catalog_sync: CatalogSync, records: CascadeRecords) -> None:
        self._catalog_sync = catalog_sync
        self._records = records

    def covers(self, collection: Collection) -> bool:
        """Whether a collection has a root. Those of the descendants have foreign keys."""
        return bool(collection.record.cascades)

    async def enforce(self, transaction: Transaction) -> None:
        """Reject the writes of roots, the puts of their descendants, and new references to either."""
        if not (records := self._records.by_root) or transaction.is_cascade_step:
            return
        if not (conflicts := await self._conflicts(transaction, records)):
            return
        await self._catalog_sync.confirm_all()  # no shard can tell this node that the delete has ended
        for change, root, key in conflicts:
            if (record := self._records.by_root.get(root)) is None:
                raise Retry
            if change.after is not None and not record.is_decided:
                what = record.id if transaction.viewer is None else "a parent"
                raise not_ready(f"the delete of {what} is being checked; nothing was written, so retry")
            transaction.reject(change.origin, _refusal(change, record, key))

    async def _conflicts(self, transaction: Transaction, roots: Mapping[bytes, CascadeRecord]) -> list[_Conflict]:
        ancestry = Ancestry(self._catalog_sync.catalog.foreign_keys, set(map(collection_of, roots)))
        conflicts: list[_Conflict] = []
        suspects: list[_Conflict] = []
        for entity_key, change in transaction.changes.items():
            if entity_key in roots:
                conflicts.append((change, entity_key, None))
            elif change.after is not None and change.collection.id in ancestry.affected:
                old, new = [ancestry.parents(entity_key, one, *OnDelete) for one in (change.before, change.after)]
                suspects += [(change, parent, key) for key, parent in new if (key, parent) not in old]
                suspects.append((change, entity_key, None))
        causes = await ancestry.causes([one for _, one, _ in suspects], transaction.read, lambda one, _: one in roots)
        if any([change.before is None and change.after is not None for change, *_ in conflicts]):
            raise Retry  # the root is gone, and its record is about to follow
        return conflicts + [(change, causes[one], key) for change, one, key in suspects if one in causes]


def _refusal(change: RowChange, record: CascadeRecord, key: ForeignKey | None) -> ThemisServerError:
    if change.after is None:
        detail = f"{record.id} is being deleted in batches; nothing was written, so {violations.DELETE_ALONE}"
        return ThemisServerError(ErrorCode.TRANSACTION_TOO_LARGE, detail, limit=WRITES_MAX, version=record.version)
    document = violations.id_of(change.collection.name, change.name, change.uuid)
    if key is not None and (reference := key.valid_reference(change.after)):
        return violations.orphan(key, document, reference.id, "is being deleted")
    detail = f"{document} cannot be written while {record.id} is being deleted with its children; wait until it is gone"
    return ThemisServerError(ErrorCode.FOREIGN_KEY_VIOLATION, detail, child=document, parent=record.id)
