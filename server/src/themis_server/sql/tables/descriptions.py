"""What the catalog says of a table: the types that its schema asks for, its keys and its indexes."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any, Final

from cachetools import LRUCache, cached

from themis_server.gateway.resolution.resolver import CollectionHandle
from themis_server.query.policies.compiled import read_filter
from themis_server.schema.table_types import ANY, declared_types, with_floats
from themis_server.sql.messages import ColumnDescription, ForeignKeyDescription, IndexDescription, TableDescription
from themis_server.worker.protocol.table_messages import PreparedTable, TableColumn, WantedTable

_KEY: Final = "_key"
_SCHEMAS_MAX: Final = 256


def wanted_table(handle: CollectionHandle, *, is_read: bool) -> WantedTable:
    """Return a collection with the attributes of its schema, except those that may be hidden from the caller."""
    collection, hidden = handle.collection, _hidden(handle)
    if collection.record.model == "timeseries":
        return WantedTable(collection.name, is_listed=not is_read)
    schema = None if collection.schema is None else collection.schema.record
    declared = {} if schema is None or schema.schema is None else _declared_types(schema.schema)[0]
    return WantedTable(collection.name, tuple([one for one in declared.items() if one[0] not in hidden]))


def _hidden(handle: CollectionHandle) -> frozenset[str]:
    rows = read_filter(handle.restriction)
    return frozenset() if rows is None else rows.policies.hidden_fields


@cached(LRUCache[int, Any](_SCHEMAS_MAX), key=id)
def _declared_types(schema: Mapping[str, Any]) -> tuple[dict[str, str], object]:
    """Each statement asks. The entry keeps the schema, so that its id stays its own."""
    return declared_types(schema), schema


def _column(column: TableColumn, declared: Mapping[str, str], *, is_key: bool) -> ColumnDescription:
    floats = with_floats(column.type, declared.get(column.attribute or "", ANY))
    is_nullable = column.is_nullable and not is_key
    return ColumnDescription(column.name, column.type, is_nullable, "" if floats == column.type else floats)


def describe(tables: Mapping[str, tuple[CollectionHandle, PreparedTable]]) -> list[TableDescription]:
    """Describe tables, given by their names in SQL. Keys and indexes on anything but their columns are left out."""
    names = {handle.collection.name: name for name, (handle, _) in tables.items()}
    columns = {name: _columns_by_attribute(*one) for name, one in tables.items()}
    found = []
    for name, (handle, table) in tables.items():
        collection, own = handle.collection, columns[name]
        schema = None if collection.schema is None else collection.schema.record
        key = _columns(own, () if schema is None else schema.primary_key) or _columns(own, [_KEY])
        unique = {one.number for one in collection.unique if one.is_built}
        indexes = [
            IndexDescription(one.name, fields, one.number in unique)
            for one in collection.declared_indexes
            if one.name and not one.where and (fields := _columns(own, one.fields))
        ]
        foreign_keys = [
            ForeignKeyDescription(one.name, fields, parent, referenced, one.on_delete.value)
            for one in (() if schema is None else schema.foreign_keys)
            if (parent := names.get(one.references))
            and (fields := _columns(own, one.fields))
            and (referenced := _columns(columns[parent], one.referenced_fields or [_KEY]))
        ]
        declared = dict(wanted_table(handle, is_read=True).declared)
        described = tuple([_column(one, declared, is_key=one.name in key) for one in table.columns])
        model = collection.record.model
        found.append(TableDescription(name, model, described, key, tuple(indexes), tuple(foreign_keys), table.has_rows))
    return found


def _columns_by_attribute(handle: CollectionHandle, table: PreparedTable) -> dict[str, str]:
    if handle.collection.record.model == "timeseries":
        return {}
    hidden = _hidden(handle)
    return {_KEY: _KEY} | {
        one.attribute: one.name for one in table.columns if one.attribute and one.attribute not in hidden
    }


def _columns(by_attribute: Mapping[str, str], paths: Sequence[str]) -> tuple[str, ...]:
    """Return the column of each path; none unless each has one."""
    has_all = all([path in by_attribute and "." not in path for path in paths])
    return tuple([by_attribute[path] for path in paths]) if has_all else ()
