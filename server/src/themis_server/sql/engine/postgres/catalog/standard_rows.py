"""The rows of information_schema. A view that has no function here is empty."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from typing import Any, Final

from themis_server.sql.engine.postgres.catalog.builtin import (
    CATALOG,
    PUBLIC,
    ROWS,
    SCHEMA_NAMES,
    SCHEMAS,
    TYPES,
    Attribute,
    Relation,
    Row,
    element_of,
)
from themis_server.sql.engine.postgres.catalog.objects import Constraint, Objects, Session, attributes_at
from themis_server.sql.engine.postgres.catalog.type_names import format_type, numeric_digits

_BITS: Final = {"int2": 16, "int4": 32, "int8": 64, "float4": 24, "float8": 53}
_SIZES: Final[Mapping[str, Row]] = {
    **{
        name: {"numeric_precision": bits, "numeric_precision_radix": 2, "numeric_scale": 0 if "int" in name else None}
        for name, bits in _BITS.items()
    },
    **{name: {"datetime_precision": 6} for name in ("time", "timestamp", "timestamptz", "interval")},
    **{name: {"character_octet_length": 1 << 30} for name in ("text", "varchar")},
    "date": {"datetime_precision": 0},
}


def _named(session: Session, kind: str, name: str, schema: str = PUBLIC) -> dict[str, Any]:
    return {f"{kind}_catalog": session.database, f"{kind}_schema": schema, f"{kind}_name": name}


def _table(session: Session, table: Relation) -> dict[str, Any]:
    return _named(session, "table", table.name, table.schema)


def _tables_and_views(objects: Objects) -> list[Relation]:
    return [one for one in objects.relations.values() if one.kind != "i"]


def _schemata(session: Session) -> Iterator[Row]:
    for name in SCHEMAS:
        yield {"catalog_name": session.database, "schema_name": name, "schema_owner": session.user}


def _character_sets(session: Session) -> Iterator[Row]:
    collation = _named(session, "default_collate", "ucs_basic", CATALOG)
    yield {"character_set_name": "UTF8", "character_repertoire": "UCS", "form_of_use": "UTF8", **collation}


def _collations(session: Session) -> Iterator[Row]:
    for row in ROWS["pg_collation"]:
        yield _named(session, "collation", row["collname"], CATALOG) | {"pad_attribute": "NO PAD"}


def _tables(objects: Objects, session: Session) -> Iterator[Row]:
    for one in _tables_and_views(objects):
        kind = "VIEW" if one.kind == "v" else "BASE TABLE"
        yield _table(session, one) | {"table_type": kind, "is_insertable_into": "NO", "is_typed": "NO"}


def _views(objects: Objects, session: Session) -> Iterator[Row]:
    writes = ["updatable", "insertable_into", "trigger_updatable", "trigger_deletable", "trigger_insertable_into"]
    for one in objects.relations.values():
        if one.kind == "v":
            yield _table(session, one) | {"check_option": "NONE"} | {f"is_{what}": "NO" for what in writes}


def _data_type(session: Session, oid: int) -> dict[str, Any]:
    kind = TYPES[TYPES[oid]["typbasetype"] or oid]
    shown = "ARRAY" if kind["typcategory"] == "A" else format_type(kind["oid"], None)
    return {"data_type": shown} | _named(session, "udt", kind["typname"], SCHEMA_NAMES[kind["typnamespace"]])


def _sizes(column: Attribute) -> Row:
    if (name := TYPES[column.type]["typname"]) != "numeric":
        return _SIZES.get(name, {})
    precision, scale = numeric_digits(column.modifier) if column.modifier >= 0 else (None, None)
    return {"numeric_precision": precision, "numeric_precision_radix": 10, "numeric_scale": scale}


def _columns(objects: Objects, session: Session) -> Iterator[Row]:
    plain = dict.fromkeys(["is_self_referencing", "is_identity", "identity_cycle", "is_updatable"], "NO")
    for table in _tables_and_views(objects):
        for number, one in enumerate(table.attributes, 1):
            yield (
                _table(session, table)
                | {"column_name": one.name, "ordinal_position": number, "dtd_identifier": str(number)}
                | {"is_nullable": "NO" if one.is_required else "YES", "is_generated": "NEVER"}
                | {**_data_type(session, one.type), **_sizes(one), **plain}
            )


def _element_types(objects: Objects, session: Session) -> Iterator[Row]:
    for table in objects.tables:
        for number, one in enumerate(table.attributes, 1):
            if element := element_of(one.type):
                identifiers = {"collection_type_identifier": str(number), "dtd_identifier": f"a{number}"}
                owner = _named(session, "object", table.name) | {"object_type": "TABLE"}
                yield owner | identifiers | _data_type(session, element)


def _grant(session: Session, table: Relation) -> dict[str, Any]:
    right = {"privilege_type": "SELECT", "is_grantable": "NO", "with_hierarchy": "YES"}
    return _table(session, table) | {"grantor": session.user, "grantee": session.user} | right


def _table_privileges(objects: Objects, session: Session) -> Iterator[Row]:
    for table in objects.tables:
        yield _grant(session, table)


def _column_privileges(objects: Objects, session: Session) -> Iterator[Row]:
    for table in objects.tables:
        yield from [_grant(session, table) | {"column_name": one.name} for one in table.attributes]


def _checks(objects: Objects, session: Session) -> Iterator[Row]:
    """The standard counts NOT NULL among the checks."""
    for table in objects.tables:
        for number, one in enumerate(table.attributes, 1):
            if one.is_required:
                name = _named(session, "constraint", f"{SCHEMAS[PUBLIC]}_{table.oid}_{number}_not_null")
                yield name | _table(session, table) | {"check_clause": f"{one.name} IS NOT NULL"}


def _key(session: Session, key: Constraint, table: Relation) -> dict[str, Any]:
    return _named(session, "constraint", key.name) | _table(session, table)


def _table_constraints(objects: Objects, session: Session) -> Iterator[Row]:
    immediate = {"is_deferrable": "NO", "initially_deferred": "NO", "enforced": "YES"}
    for key in objects.constraints.values():
        kind = "FOREIGN KEY" if key.parent else "PRIMARY KEY"
        yield _key(session, key, key.table) | {"constraint_type": kind} | immediate
    for check in _checks(objects, session):
        yield {**check, "constraint_type": "CHECK", **immediate}


def _key_columns(objects: Objects, session: Session) -> Iterator[Row]:
    for key in objects.constraints.values():
        unique = key.unique.numbers if key.unique else key.referenced
        for at, one in enumerate(attributes_at(key.table, key.numbers)):
            in_unique = unique.index(key.referenced[at]) + 1 if key.parent else None
            place = {"ordinal_position": at + 1, "position_in_unique_constraint": in_unique}
            yield _key(session, key, key.table) | {"column_name": one.name} | place


def _used_tables(objects: Objects, session: Session) -> Iterator[Row]:
    for key in objects.constraints.values():
        yield _key(session, key, key.parent or key.table)


def _used_columns(objects: Objects, session: Session) -> Iterator[Row]:
    for key in objects.constraints.values():
        table = key.parent or key.table
        for one in attributes_at(table, key.referenced or key.numbers):
            yield _key(session, key, table) | {"column_name": one.name}


def _references(objects: Objects, session: Session) -> Iterator[Row]:
    for key in objects.constraints.values():
        if key.parent:
            rules = {"match_option": "NONE", "update_rule": "NO ACTION", "delete_rule": key.on_delete}
            is_to_key = key.unique is not None and key.unique.is_primary
            unique = _named(session, "unique_constraint", f"{key.parent.name}_pkey") if is_to_key else {}
            yield _named(session, "constraint", key.name) | unique | rules


OF_SESSION: Final[Mapping[str, Callable[[Session], Iterator[Row]]]] = {
    "character_sets": _character_sets,
    "collations": _collations,
    "enabled_roles": lambda session: iter([{"role_name": session.user}]),
    "information_schema_catalog_name": lambda session: iter([{"catalog_name": session.database}]),
    "schemata": _schemata,
}
OF_OBJECTS: Final[Mapping[str, Callable[[Objects, Session], Iterator[Row]]]] = {
    "check_constraints": _checks,
    "column_privileges": _column_privileges,
    "column_udt_usage": _columns,
    "columns": _columns,
    "constraint_column_usage": _used_columns,
    "constraint_table_usage": _used_tables,
    "element_types": _element_types,
    "key_column_usage": _key_columns,
    "referential_constraints": _references,
    "role_column_grants": _column_privileges,
    "role_table_grants": _table_privileges,
    "table_constraints": _table_constraints,
    "table_privileges": _table_privileges,
    "tables": _tables,
    "views": _views,
}
