"""What the catalog says of a table: the types that its schema asks for, its keys and its indexes."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any, Final

from themis_server.gateway.resolution.resolver import CollectionHandle
from themis_server.query.policies.compiled import read_filter
from themis_server.schema.precision import NUMERIC, parse_declaration
from themis_server.schema.sql_types import KEYWORD
from themis_server.sql.messages import ColumnDescription, ForeignKeyDescription, IndexDescription, TableDescription
from themis_server.worker.protocol.table_messages import PreparedTable, WantedTable

_KEY: Final = "_key"
_DECIMAL_DIGITS: Final = 38
_TIMESTAMPTZ: Final = "TIMESTAMP WITH TIME ZONE"
_BY_KEYWORD: Final = {
    "date": "DATE",
    "timestamp": "TIMESTAMP",
    "datetime": "TIMESTAMP",
    "timestamptz": _TIMESTAMPTZ,
    "time": "TIME",
    "interval": "DOUBLE",
    "uuid": "VARCHAR",
    "char": "VARCHAR",
}
_BY_FORMAT: Final = {"date": "DATE", "date-time": _TIMESTAMPTZ, "time": "TIME"}
_BY_NUMBER_FORMAT: Final = {"decimal": "DECIMAL", "duration": "DOUBLE"}
_DEPTH_MAX: Final = 8
_BY_JSON_TYPE: Final = {
    "boolean": "BOOLEAN",
    "integer": "BIGINT",
    "number": "DOUBLE",
    "object": "JSON",
    "array": "JSON",
}


def wanted_table(handle: CollectionHandle, *, is_read: bool) -> WantedTable:
    """Return a collection with the attributes of its schema, except those that may be hidden from the caller."""
    collection, hidden = handle.collection, _hidden(handle)
    if collection.record.model == "timeseries":
        return WantedTable(collection.name, is_listed=not is_read)
    schema = None if collection.schema is None else collection.schema.record
    root: Mapping[str, Any] = {} if schema is None or schema.schema is None else schema.schema
    described = members.items() if isinstance(members := root.get("properties"), dict) else ()
    declared = [(name, _type(one, root)) for name, one in described if name not in hidden]
    return WantedTable(collection.name, tuple(declared))


def _hidden(handle: CollectionHandle) -> frozenset[str]:
    rows = read_filter(handle.restriction)
    return frozenset() if rows is None else rows.policies.hidden_fields


def _type(described: Any, root: Mapping[str, Any], depth: int = 0) -> str:
    """Return the SQL type for a property of a JSON Schema; empty if only its values can tell."""
    if not isinstance(described, dict) or depth > _DEPTH_MAX:
        return ""
    if isinstance(keyword := described.get(KEYWORD), str):
        name, scale, digits = parse_declaration(keyword)
        if name != NUMERIC or scale is None:
            return _BY_KEYWORD.get(name, "")
        precision = max(digits - scale, 0) + max(scale, 0)
        return f"DECIMAL({precision},{max(scale, 0)})" if precision <= _DECIMAL_DIGITS else ""
    if (kind := described.get("type")) is None:
        types = {_type(one, root, depth + 1) for one in _alternatives(described, root)}
        return types.pop() if len(types) == 1 else ""
    kinds = [one for one in (kind if isinstance(kind, list) else [kind]) if one != "null"]
    if kinds == ["string"]:
        return _BY_FORMAT.get(str(described.get("format")), "VARCHAR")
    if "number" in kinds and (by_format := _BY_NUMBER_FORMAT.get(str(described.get("format")))):
        return by_format
    return _BY_JSON_TYPE.get(str(kinds[0]), "") if len(kinds) == 1 else ""


def _alternatives(described: Mapping[str, Any], root: Mapping[str, Any]) -> list[Any]:
    """Return the target of a reference, or the branches of a union other than null, as models describe their fields."""
    if isinstance(reference := described.get("$ref"), str):
        definitions = root.get("$defs")
        return [definitions.get(reference.removeprefix("#/$defs/"))] if isinstance(definitions, dict) else []
    branches = described.get("anyOf") or described.get("oneOf") or ()
    return [one for one in branches if not isinstance(one, dict) or one.get("type") != "null"]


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
        described = [
            ColumnDescription(one.name, one.type, one.is_nullable and one.name not in key) for one in table.columns
        ]
        found.append(
            TableDescription(name, collection.record.model, tuple(described), key, tuple(indexes), tuple(foreign_keys))
        )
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
