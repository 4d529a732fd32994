"""Checks the catalog changes that add foreign keys, or that would take away what one depends on.

Each function returns what the change must add to its catalog transaction. Adding a foreign key rewrites the record of
its namespace, and every change checked here compares that record, so none can commit on an outdated check.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from itertools import count
from typing import Final

import msgspec
from msgspec.structs import replace

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.metadata.catalog.catalog import Catalog, Collection, TransactionExtras
from themis_server.metadata.catalog.foreign_keys import ForeignKey
from themis_server.metadata.catalog.graphs import GraphRecord
from themis_server.metadata.catalog.keys import collection_key, indexes_key, namespace_key, schema_key
from themis_server.metadata.catalog.records import PERSISTENT, IndexesRecord, IndexRecord
from themis_server.metadata.catalog.schemas import ForeignKeyRecord, SchemaRecord
from themis_server.metadata.ddl import indexes, key_index
from themis_server.metadata.stores.protocol import Put
from themis_server.storage.references import EDGE_ENDPOINTS

_NAME_STEM_MAX: Final = 59
"""Leaves room for a number within the 63 characters of a name."""
_LISTED_MAX: Final = 10


class _Change:
    """The comparisons and puts of a change that adds foreign keys or changes a primary key."""

    def __init__(self, catalog: Catalog, namespace: str, now_ms: int) -> None:
        self._catalog = catalog
        self._namespace = catalog.namespace(namespace)
        self._now_ms = now_ms
        self._compares = {namespace_key(namespace): self._namespace.revision}
        self._indexes: dict[str, IndexesRecord] = {}
        self._adds_keys = False

    def collection(self, name: str) -> Collection:
        """Return a collection, which must stay as it is until the change commits."""
        collection = self._catalog.collection(self._namespace.name, name)
        require_referable(name, collection.record.model)
        self._compares[collection_key(collection)] = collection.revision
        self._compares[schema_key(collection)] = 0 if collection.schema is None else collection.schema.revision
        return collection

    def index(self, collection: Collection, fields: tuple[str, ...], name: str) -> int:
        """Return the number of an ordinary index on these fields; add one if there is none."""
        key, record = indexes_key(collection), self._indexes_of(collection)
        self._adds_keys = True
        if (index := supporting_index(record.indexes, fields)) is None:
            index = new_supporting_index(record, fields, name, self._now_ms)
            self._indexes[key] = replace(record, next_number=index.number + 1, indexes=(*record.indexes, index))
        return index.number

    def serve_key(self, collection: Collection, fields: tuple[str, ...]) -> None:
        """Set `IndexesRecord.key_fields`, once the foreign keys have their indexes."""
        if fields != indexes.record_of(self._catalog, collection.id).key_fields:
            record = replace(self._indexes_of(collection), key_fields=fields)
            self._indexes[indexes_key(collection)] = key_index.completed(record, self._now_ms)

    def _indexes_of(self, collection: Collection) -> IndexesRecord:
        key, cached = indexes_key(collection), self._catalog.indexes.get(collection.id)
        self._compares[key] = 0 if cached is None else cached.revision
        return self._indexes.get(key) or (IndexesRecord() if cached is None else cached.record)

    def extras(self) -> TransactionExtras:
        """Return the additions to the catalog transaction."""
        puts = [Put(key, msgspec.json.encode(record)) for key, record in self._indexes.items()]
        if self._adds_keys:
            puts.append(Put(namespace_key(self._namespace.name), msgspec.json.encode(self._namespace.record)))
        return TransactionExtras(self._compares, tuple(puts))


def require_referable(name: str, model: str) -> None:
    """Raise collection_model_mismatch for a collection that cannot be part of a foreign key."""
    if model == "timeseries":
        raise ThemisServerError(
            ErrorCode.COLLECTION_MODEL_MISMATCH,
            f"the time series collection {name!r} cannot be referred to: it generates its own documents",
        )


def supporting_index(candidates: Iterable[IndexRecord], fields: tuple[str, ...]) -> IndexRecord | None:
    """Return the first index by which a foreign key on some fields can find its children."""
    for index in candidates:
        # A unique index loses its entries if its build fails.
        is_plain = index.type == PERSISTENT and index.uniqueness is None and not index.where
        if index.fields == fields and is_plain and not index.is_implicit:
            return index
    return None


def new_supporting_index(record: IndexesRecord, fields: tuple[str, ...], name: str, now_ms: int) -> IndexRecord:
    """Return the next index of a collection, for a foreign key and named after it; raises index_limit."""
    indexes.require_room(record.indexes)
    taken = {index.name for index in record.indexes}
    candidates = (f"{name[:_NAME_STEM_MAX]}_{number}" if number > 1 else name for number in count(1))
    name = next(candidate for candidate in candidates if candidate not in taken)
    return IndexRecord(record.next_number, name, PERSISTENT, fields, False, now_ms, is_legacy=False)


def plan_schema(
    catalog: Catalog, collection: Collection, record: SchemaRecord
) -> tuple[SchemaRecord, TransactionExtras]:
    """Complete a collection's next schema with the referenced fields and the indexes of its keys.

    Raises:
        ThemisServerError: invalid_body, collection_not_found, collection_model_mismatch, index_limit;
            required_by_constraint if it changes a primary key that another collection refers to.
    """
    dependents = [key for key in _referrers(catalog, collection) if key.primary_key not in ((), record.primary_key)]
    refuse_if_needed(f"the primary key of {collection.name!r} cannot be changed", dependents)
    had_keys = collection.schema is not None and collection.schema.record.is_fenced
    record = replace(record, is_fenced=had_keys or bool(record.foreign_keys))
    change, keys = _Change(catalog, collection.namespace, record.created_ms), []
    for position, key in enumerate(record.foreign_keys):
        parent = change.collection(key.references)
        stored = () if parent.schema is None else parent.schema.primary_key
        key = referring_to(key, record.primary_key if parent.id == collection.id else stored, position)
        keys.append(replace(key, index=change.index(collection, key.fields, key.name)))
    change.serve_key(collection, key_index.fields_for(record))
    return replace(record, foreign_keys=tuple(keys)), change.extras()


def referring_to(key: ForeignKeyRecord, primary_key: tuple[str, ...], position: int) -> ForeignKeyRecord:
    """Return the foreign key at a position of a schema, given the primary key of its parent; raises invalid_body."""
    target = f"its primary key ({', '.join(primary_key)})" if primary_key else "its key, as it has no primary key"
    if key.referenced_fields and sorted(key.referenced_fields) != sorted(primary_key):
        raise ThemisServerError(
            ErrorCode.INVALID_BODY,
            f"a foreign key cannot refer to {', '.join(key.referenced_fields)} of {key.references!r}, only to "
            f"{target}; leave out referenced_fields",
            pointer=f"/foreign_keys/{position}/referenced_fields",
        )
    if len(key.fields) != (needed := len(primary_key) or 1):
        raise ThemisServerError(
            ErrorCode.INVALID_BODY,
            f"a foreign key to {key.references!r} refers to {target}, so the number of its fields must be "
            f"{needed}, not {len(key.fields)}",
            pointer=f"/foreign_keys/{position}/fields",
        )
    # In the order of the primary key, which is that of the values in the parent's key.
    fields = tuple([key.fields[key.referenced_fields.index(one)] for one in primary_key if key.referenced_fields])
    return replace(key, fields=fields or key.fields, referenced_fields=primary_key)


def plan_graph(catalog: Catalog, namespace: str, record: GraphRecord) -> tuple[GraphRecord, TransactionExtras]:
    """Complete a graph with integrity, whose collections exist, with the indexes on the ends of its edges.

    Raises:
        ThemisServerError: collection_not_found, collection_model_mismatch, index_limit.
    """
    change, edges = _Change(catalog, namespace, record.created_ms), []
    for definition in record.edges:
        for name in (*definition.begins, *definition.ends):
            change.collection(name)
        collection = change.collection(definition.collection)
        numbers = [change.index(collection, (end,), end.lstrip("_")) for end in EDGE_ENDPOINTS]
        edges.append(replace(definition, indexes=tuple(numbers)))
    return replace(record, edges=tuple(edges)), change.extras()


def check_collection_drop(catalog: Catalog, collection: Collection) -> TransactionExtras:
    """Raise required_by_constraint if another collection refers to a collection, or a graph's integrity needs it."""
    graphs = [key for key in catalog.foreign_keys.by_child.get(collection.id, ()) if key.graph]
    refuse_if_needed(
        f"the collection {collection.name!r} cannot be dropped", [*_referrers(catalog, collection), *graphs]
    )
    return _unchanged(catalog, collection)


def check_truncate(catalog: Catalog, collection: Collection) -> TransactionExtras:
    """Raise required_by_constraint if another collection refers to a collection."""
    refuse_if_needed(f"the collection {collection.name!r} cannot be truncated", _referrers(catalog, collection))
    return _unchanged(catalog, collection)


def check_rename(catalog: Catalog, collection: Collection) -> TransactionExtras:
    """Raise required_by_constraint for the vertices of a graph with integrity, whose edges contain their name."""
    graphs = [key for key in _referrers(catalog, collection) if key.graph]
    refuse_if_needed(f"the collection {collection.name!r} cannot be renamed", graphs)
    return _unchanged(catalog, collection)


def check_index_drop(catalog: Catalog, collection: Collection, index: IndexRecord) -> TransactionExtras:
    """Raise required_by_constraint if an index is implicit, or a foreign key finds its children by it."""
    if index.is_implicit:
        raise ThemisServerError(
            ErrorCode.REQUIRED_BY_CONSTRAINT,
            f"the index {index.name!r} cannot be dropped: it serves the primary key of {collection.name!r}; set the "
            f"schema with {'another primary key' if index.uniqueness else 'primary_key_index false'} instead",
        )
    keys = [key for key in catalog.foreign_keys.by_child.get(collection.id, ()) if key.index == index.number]
    refuse_if_needed(f"the index {index.name!r} cannot be dropped", keys)
    return _unchanged(catalog, collection)


def _referrers(catalog: Catalog, collection: Collection) -> Sequence[ForeignKey]:
    """Return the foreign keys to a collection, except those of its own schema."""
    keys = catalog.foreign_keys.by_parent.get(collection.id, ())
    return [key for key in keys if key.graph or key.child != collection.id]


def _unchanged(catalog: Catalog, collection: Collection) -> TransactionExtras:
    return TransactionExtras({namespace_key(collection.namespace): catalog.namespace(collection.namespace).revision})


def refuse_if_needed(what: str, dependents: Iterable[ForeignKey]) -> None:
    """Raise required_by_constraint if there are dependents. `what` says what cannot be done."""
    if names := sorted(set(map(str, dependents))):
        more = f" and {len(names) - _LISTED_MAX} more" if len(names) > _LISTED_MAX else ""
        raise ThemisServerError(
            ErrorCode.REQUIRED_BY_CONSTRAINT,
            f"{what}: it is needed by {', '.join(names[:_LISTED_MAX])}{more}; remove the foreign key or graph first",
        )
