"""The catalog transaction that publishes a schema change. No I/O."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final

import msgspec
from msgspec.structs import replace

from themis_server.backup import drops
from themis_server.backup.definitions import describe_drop
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.metadata.catalog.catalog import Catalog, Collection, begin_removal, stored_ids
from themis_server.metadata.catalog.keys import COLLECTIONS, collection_key, indexes_key, namespace_key, schema_key
from themis_server.metadata.catalog.records import PendingFence
from themis_server.metadata.catalog.schema_changes import (
    ConstraintViolation,
    SchemaChangeRecord,
    StagedCollection,
    StagedSchema,
)
from themis_server.metadata.ddl import indexes, key_index
from themis_server.metadata.ddl.retention import Retention
from themis_server.metadata.stores.limits import INLINE_BYTES_MAX, fits_etcd
from themis_server.metadata.stores.protocol import Delete, Put
from themis_server.schema_changes.planner import Plan

_LARGE: Final = bytes(INLINE_BYTES_MAX)
_ID_KEY: Final = f"/catalog/dropping/{2**32}"
"""No key that ends in a collection id is longer."""
_OTHER_OPERATIONS: Final = 64


def require_publishable(catalog: Catalog, namespace: str, plan: Plan, bytes_max: int) -> None:
    """Raise transaction_too_large unless an upper bound of a change's transactions fits etcd, and `bytes_max`."""
    record, live = plan.record, catalog.collections.get(namespace, {})
    # The publication has each schema under its own key, and in the record of the change.
    if (size := 2 * len(msgspec.json.encode(record)) + len(msgspec.json.encode(plan.indexes))) > bytes_max:
        raise ThemisServerError(
            ErrorCode.TRANSACTION_TOO_LARGE,
            f"the definitions of this change take {size:,} bytes of one metadata transaction, and the limit is "
            f"{bytes_max:,} (limits.batch_bytes_max); split it",
        )
    names = [*record.held, *[one.name for one in record.collections if one.name not in live]]
    graphs = [*record.dropped_graphs, *[one.name for one in record.graphs]]
    staging = {one.staging_name for one in record.collections}
    keys = [f"{COLLECTIONS}{namespace}/{name}" for name in (*names, *graphs)]
    operations: list[Put | Delete] = [Put(key, b"" if key.rpartition("/")[2] in staging else _LARGE) for key in keys]
    gone = [live[name] for name in (*record.dropped, *[one.name for one in record.collections if one.replaced])]
    routed = [index for stored in plan.indexes.values() for index in stored.indexes]
    removals = len(stored_ids(gone)) + sum([bool(index.uniqueness) + index.is_global for index in routed])
    operations += [Put(_ID_KEY, b'{"index_of":%d}' % 2**32)] * (removals + 2 * len(gone))
    operations += [Put(_ID_KEY, _LARGE)] * (2 * len(record.collections) + len(gone) + _OTHER_OPERATIONS)
    if not fits_etcd([*keys, *[_ID_KEY] * 2 * len(record.held)], operations):
        raise ThemisServerError(
            ErrorCode.TRANSACTION_TOO_LARGE,
            f"a change of {len(record.collections) + len(record.dropped):,} collections and {len(graphs):,} graphs "
            "does not fit into one metadata transaction, which has room for about 500 collections; split it",
        )


def without(record: SchemaChangeRecord, violations: Sequence[ConstraintViolation]) -> SchemaChangeRecord:
    """Return a lenient change without its violated constraints. A graph loses only its integrity."""
    violated = {(one.collection, one.kind, one.name) for one in violations}
    collections = []
    for one in record.collections:
        if (schema := one.schema) is not None:
            checks = {name: aql for name, aql in schema.checks.items() if (one.name, "check", name) not in violated}
            keys = [key for key in schema.foreign_keys if (one.name, "foreign_key", key.name) not in violated]
            schema = replace(schema, checks=checks, foreign_keys=tuple(keys))
            if (one.name, "schema", "") in violated:
                # The other constraints may have held only with its defaults, so the shards validate them again.
                schema = replace(schema, schema={}, exact_schema="", nested_types=())
                one = replace(one, is_validated=bool(one.staging_name))
            one = replace(one, schema=schema)
        collections.append(one)
    broken = {name for _, kind, name in violated if kind == "graph"}
    graphs = [
        replace(one, record=replace(one.record, integrity=False), is_validated=False) if one.name in broken else one
        for one in record.graphs
    ]
    return replace(
        record, collections=tuple(collections), graphs=tuple(graphs), violations=(*record.violations, *violations)
    )


def proven(record: SchemaChangeRecord) -> tuple[tuple[int, str], ...]:
    """Return `SchemaChangeRecord.proven`."""
    schemas = [(one.id, staged) for one in record.collections if (staged := StagedSchema.of(one)) is not None]
    graphs = [(name, one.name) for one in record.graphs if one.is_validated for name in one.record.edge_collections]
    return (
        *[(number, "") for number, staged in schemas if staged.backfill is None],
        *[(record.ids[name], graph) for name, graph in graphs],
    )


def exchanged(
    catalog: Catalog, namespace: str, record: SchemaChangeRecord
) -> tuple[list[Collection], list[Collection]]:
    """Return the collections that a change drops or replaces, and their replacements under their final names."""
    live, replacing = catalog.collections.get(namespace, {}), [one for one in record.collections if one.replaced]
    dropped = [live[name] for name in (*record.dropped, *[one.name for one in replacing]) if name in live]
    return dropped, [catalog.by_id[one.id]._replace(name=one.name) for one in replacing]


class Publication:
    """The transaction for the catalog as it is now. With `is_retained`, dropped data waits for a backup.

    Raises:
        ThemisServerError: collection_exists, if the name of a new collection has been taken meanwhile.
    """

    def __init__(
        self,
        catalog: Catalog,
        namespace: str,
        record: SchemaChangeRecord,
        now_ms: int,
        retention: Retention,
        *,
        is_retained: bool,
    ) -> None:
        self._catalog = catalog
        self._live = catalog.collections.get(namespace, {})
        self._now_ms = now_ms
        self._is_retained = is_retained
        self._replaces = any([one.replaced for one in record.collections])
        self._obsolete: list[int] = []
        graphs = [*record.dropped_graphs, *[one.name for one in record.graphs]]
        self.extras = retention.extras(catalog, *exchanged(catalog, namespace, record), graphs)
        # Changes of foreign keys compare the namespace, so none can commit on a check that this one outdates.
        found = catalog.namespace(namespace)
        self.compares = {namespace_key(namespace): found.revision}
        self.operations: list[Put | Delete] = [_put(namespace_key(namespace), found.record)]
        for one in record.collections:
            self._define(one, catalog.by_id[one.id])
        for one in record.collections:
            self._name(one, catalog.by_id[one.id])
        for graph in record.graphs:
            self.operations.append(_put(catalog.graphs.key(namespace, graph.name), graph.record))
        self.operations += [Delete(catalog.graphs.key(namespace, name)) for name in record.dropped_graphs]
        for name in record.dropped:
            self._drop(self._live[name])
            self.operations.append(Delete(collection_key(self._live[name])))
        # A stale node would go on to cascade from the parents of the foreign keys that this removes.
        keys, held = catalog.foreign_keys, [self._live[name].id for name in record.held]
        fenced = {*[number for number in held if not catalog.by_id[number].record.staged_for]}
        fenced |= {parent for number in fenced for parent in keys.parents_of(number)}
        for name in (*record.dropped_graphs, *[one.name for one in record.graphs]):
            linked = [key for key in keys.by_namespace.get(namespace, ()) if key.graph == name and not key.is_staged]
            fenced |= {number for key in linked for number in (key.child, *key.parents.values())}
        self.record = replace(
            record,
            state="finishing",
            held=tuple(record.ids),
            fenced=tuple(sorted(fenced)),
            obsolete=tuple(self._obsolete),
            proven=proven(record),
        )

    def _define(self, staged: StagedCollection, collection: Collection) -> None:
        """Add the indexes and the schema, which a node must see before the name."""
        cached, stored = self._catalog.indexes.get(staged.id), indexes.record_of(self._catalog, staged.id)
        failed = {index.name for index in stored.indexes if index.is_staged and index.failure is not None}
        kept = []
        for index in (*stored.indexes, *staged.search_indexes):
            has_successor = index.is_staged or index.name not in failed
            if index.number in staged.dropped_indexes and has_successor:
                self.operations += [begin_removal(one, staged.id if index.routes else 0) for one in index.hidden_ids]
                self._obsolete += index.hidden_ids
            elif not index.is_staged or index.failure is None:
                kept.append(replace(index, is_staged=False))
        # The index that was to serve the primary key may have failed, in a lenient change.
        published = replace(stored, indexes=tuple(kept), key_fields=staged.key_fields)
        published = key_index.completed(published, self._now_ms)
        if (successor := published.successor) is not None and successor not in published.maintained:
            published = replace(published, successor=None)
            self.operations += map(begin_removal, successor.hidden_ids)
            self._obsolete += successor.hidden_ids
        if published != stored:
            self.compares[indexes_key(collection)] = 0 if cached is None else cached.revision
            self.operations.append(_put(indexes_key(collection), published))
        if staged.schema is not None:
            put = _put(schema_key(collection), staged.schema)
            # The revision tells the shards of a new parent too.
            if collection.schema is None or put.data != collection.schema.encoded or self._replaces:
                self.operations.append(put)

    def _name(self, staged: StagedCollection, collection: Collection) -> None:
        if staged.options is None:
            return
        key, record = collection_key(collection), collection.record.with_options(staged.options, self._now_ms)
        self.compares[key] = collection.revision
        if not staged.options.change_images:
            self.operations += map(begin_removal, collection.log_ids)
            self._obsolete += collection.log_ids
        if staged.staging_name:
            self.operations.append(Delete(key))  # first, because it also removes the id from the cached catalog
            key, old = collection_key(collection._replace(name=staged.name)), self._live.get(staged.name)
            if (0 if old is None else old.id) != staged.replaced:
                raise ThemisServerError(
                    ErrorCode.COLLECTION_EXISTS, f"the collection {staged.name!r} has been created meanwhile"
                )
            self.compares[key] = 0
            fence = PendingFence() if self._replaces else None
            if old is not None:
                fence = PendingFence(tuple(stored_ids([old])), self._is_retained or old.id in self.extras.retained)
                self._drop(old)
            record = replace(record, staged_for="", pending_fence=fence)
        self.operations.append(_put(key, record))

    def _drop(self, collection: Collection) -> None:
        """Drop all of a collection but its name."""
        compares, operations = self._catalog.drop_operations([collection])
        self.compares |= compares
        self.operations += [operation for operation in operations if operation.key != collection_key(collection)]
        drop = self._is_retained and describe_drop(self._catalog, collection.namespace, collection.name, self._now_ms)
        if drop:
            self.operations.append(drops.record_of(drop))
        else:
            self._obsolete += [one for one in stored_ids([collection]) if one not in self.extras.retained]


def _put(key: str, record: msgspec.Struct) -> Put:
    return Put(key, msgspec.json.encode(record))
