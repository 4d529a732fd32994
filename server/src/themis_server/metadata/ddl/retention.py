"""What the catalog transaction of a drop adds in order to retain its collections, and the purge that ends that."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from typing import NamedTuple

from msgspec.structs import replace

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.metadata.catalog import access
from themis_server.metadata.catalog.catalog import NO_EXTRAS, Catalog, Collection, TransactionExtras, begin_removal
from themis_server.metadata.catalog.drops import Definition, Drop, DropRecord, Member, NamespaceDefinition
from themis_server.metadata.catalog.keys import schema_key
from themis_server.metadata.stores.protocol import FREES_SPACE, Delete, Put


class Retention(NamedTuple):
    """What is decided about a drop before its transaction. The default removes the data, and records nothing."""

    draft: DropRecord | None = None
    """Its record, without collections."""
    documents: Mapping[int, int] = {}
    """By collection id."""
    refusal: str = ""
    """Why it cannot be undone, if so."""

    @property
    def retains(self) -> bool:
        """Whether the data stays."""
        return self.draft is not None and not self.refusal

    def record(
        self, catalog: Catalog, dropped: Sequence[Collection], attached: Sequence[Collection], graphs: Iterable[str]
    ) -> DropRecord | None:
        """Describe the drop for the catalog as it is now. `graphs` are those that it drops or changes."""
        dropped = [one for one in dropped if not one.record.staged_for]
        if self.draft is None or not (dropped or attached or self.draft.kind == "drop_namespace"):
            return None
        name, ids = self.draft.namespace, {one.id for one in dropped}
        live, defined = catalog.collections.get(name, {}), catalog.graphs.in_namespace(name)
        children = {key.child for one in ids for key in catalog.foreign_keys.by_parent.get(one, ())}
        referrers = [
            (child, key)
            for child in sorted((children - ids) & catalog.schemas.keys())
            for key in catalog.schemas[child].record.foreign_keys
            if key.references in live and live[key.references].id in ids
        ]
        parents = [key.references for one in dropped if one.schema for key in one.schema.record.foreign_keys]
        record = replace(
            self.draft,
            dropped=tuple([self._member(one, definition_of(catalog, one)) for one in dropped]),
            attached=tuple([self._member(one, None) for one in attached]),
            parents={one: live[one].id for one in parents if one in live},
            referrers=tuple(referrers),
            graphs={one: defined[one].record for one in graphs if one in defined},
            namespace_definition=_namespace_definition(catalog, name) if self.draft.kind == "drop_namespace" else None,
        )
        return record.purged(self.refusal) if self.refusal else record

    def extras(
        self,
        catalog: Catalog,
        dropped: Sequence[Collection],
        attached: Sequence[Collection] = (),
        graphs: Iterable[str] = (),
    ) -> TransactionExtras:
        """Return the additions to a transaction that has the `drop_operations` of the catalog as it is now."""
        if self.draft is not None and self.draft.tenant.created_ms != _created_ms(catalog, self.draft):
            raise ThemisServerError(ErrorCode.METADATA_CONFLICT, "the namespace was replaced; retry", retry_after_s=0)
        if (record := self.record(catalog, dropped, attached, graphs)) is None:
            return NO_EXTRAS
        compares = {schema_key(one): one.schema.revision for one in dropped if one.schema is not None}
        if record.namespace_definition is not None:
            compares[access.MODE] = catalog.access.revision
        return TransactionExtras(compares | {record.key: 0}, (record.put(),), frozenset(record.stored_ids()))

    def _member(self, collection: Collection, definition: Definition | None) -> Member:
        return Member(collection.name, collection.id, self.documents.get(collection.id, 0), definition)


NOT_RETAINED = Retention()


def definition_of(catalog: Catalog, collection: Collection) -> Definition:
    """Return the definition of a collection, without the work on it that ends with a drop."""
    cascades = tuple([one.for_backup() for one in collection.record.cascades if one.is_decided])
    indexes, schema = catalog.indexes.get(collection.id), collection.schema
    return Definition(
        replace(collection.record, pending_fence=None, cascades=cascades),
        None if indexes is None else indexes.record.published(),
        # The shards have the revision of a dropped schema too, and refuse writes without one.
        None if schema is None else catalog.schema_changes.announced(collection) or schema.record,
    )


def _created_ms(catalog: Catalog, draft: DropRecord) -> int:
    """An undo may be about to create its namespace."""
    found = catalog.namespaces.get(draft.namespace)
    return draft.namespace_created_ms if found is None else found.record.created_ms


def _namespace_definition(catalog: Catalog, name: str) -> NamespaceDefinition:
    users = {
        user: access.UserRecord(one.id, one.created_ms, grants=grants, revoked=one.revoked)
        for user, one in catalog.access.users.items()
        if (grants := tuple([grant for grant in one.grants if grant.namespace == name]))
    }
    queries = {one.name: one.record for one in catalog.queries.in_namespace(name).values()}
    return NamespaceDefinition(catalog.namespace(name).record, queries, dict(catalog.access.roles.get(name, {})), users)


async def purge(catalog: Catalog, drop: Drop, loss: str | None) -> None:
    """Begin the removal of what a drop retains. Without a reason for the `loss`, delete its record too.

    Raises:
        ThemisServerError: metadata_conflict, if an undo or another purge was first.
    """
    record = drop.record
    ended: Put | Delete = Delete(record.key) if loss is None else record.purged(loss).put()
    operations = [ended, *map(begin_removal, record.stored_ids()), FREES_SPACE]
    await catalog.commit({record.key: drop.revision}, operations, NO_EXTRAS)
