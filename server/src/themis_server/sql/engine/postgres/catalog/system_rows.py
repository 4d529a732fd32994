"""The rows of pg_catalog. A table that has no function here, and no built-in rows, is empty."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from typing import Final

from themis_server.sql.engine.postgres.catalog.builtin import (
    OWNER,
    PUBLIC,
    ROWS,
    SCHEMAS,
    TYPES,
    Relation,
    Row,
    class_of,
    element_of,
)
from themis_server.sql.engine.postgres.catalog.objects import Objects, Session, index_definition, qualified_name

UTF8: Final = 6
_HEAP, _BTREE, _TABLESPACE, _ANY_ARRAY = 2, 403, 1663, 2277
_OPERATOR_CLASSES: Final = {row["opcintype"]: row["oid"] for row in ROWS["pg_opclass"]}
_ACTION_CODES: Final = {"NO ACTION": "a", "CASCADE": "c", "SET NULL": "n"}
_HIDDEN_SETTINGS: Final = ("database", "backend_pid")
_COUNTED: Final = """
    seq_scan seq_tup_read idx_scan idx_tup_fetch n_tup_ins n_tup_upd n_tup_del n_tup_hot_upd n_live_tup n_dead_tup
    n_mod_since_analyze n_ins_since_vacuum vacuum_count autovacuum_count analyze_count autoanalyze_count
"""
_TABLE_COUNTERS: Final = dict.fromkeys(_COUNTED.split(), 0)
"""As in a PostgreSQL that keeps no statistics."""


def _namespaces(session: Session) -> Iterator[Row]:
    for row in ROWS["pg_namespace"]:
        yield {**row, "nspacl": session.granted("n")}


def _databases(session: Session) -> Iterator[Row]:
    yield (
        {"oid": session.database_oid, "datname": session.database, "datdba": OWNER, "datacl": session.granted("d")}
        | {"encoding": UTF8, "datlocprovider": "c", "datcollate": "C", "datctype": "C"}
        | {"datallowconn": True, "datconnlimit": -1, "dattablespace": _TABLESPACE}
    )


def _roles(session: Session) -> Iterator[Row]:
    denied = dict.fromkeys(["rolsuper", "rolcreaterole", "rolcreatedb", "rolreplication", "rolbypassrls"], False)
    login = {"rolinherit": True, "rolcanlogin": True, "rolconnlimit": -1, "rolpassword": "********"}
    yield {"oid": OWNER, "rolname": session.user, **denied, **login}


def _users(session: Session) -> Iterator[Row]:
    denied = dict.fromkeys(["usecreatedb", "usesuper", "userepl", "usebypassrls"], False)
    yield {"usename": session.user, "usesysid": OWNER, "passwd": "********", **denied}


def _settings(session: Session) -> Iterator[Row]:
    for name, value in session.settings.items():
        if name not in _HIDDEN_SETTINGS:
            kind = "bool" if value in ("on", "off") else "integer" if value.isdecimal() else "string"
            yield {"name": name, "setting": value, "reset_val": value, "vartype": kind, "pending_restart": False}


def _cursors(session: Session) -> Iterator[Row]:
    for name in session.cursors:
        yield {"name": name, "is_scrollable": False}


def _activity(session: Session) -> Iterator[Row]:
    """A session sees only itself."""
    yield (
        {"datid": session.database_oid, "datname": session.database, "usesysid": OWNER, "usename": session.user}
        | {"pid": int(session.settings["backend_pid"]), "application_name": session.settings["application_name"]}
        | {"state": "active", "backend_type": "client backend"}
    )


def _database_statistics(session: Session) -> Iterator[Row]:
    yield {"datid": session.database_oid, "datname": session.database}


def _classes(objects: Objects, session: Session) -> Iterator[Row]:
    readable = session.granted("r")
    # psql looks for foreign keys only where there are triggers.
    keyed = {table.oid for key in objects.constraints.values() if key.parent for table in (key.table, key.parent)}
    for one in objects.relations.values():
        yield (
            {"oid": one.oid, "relname": one.name, "relnamespace": SCHEMAS[one.schema], "relkind": one.kind}
            | {"relam": {"r": _HEAP, "i": _BTREE}.get(one.kind, 0), "relnatts": len(one.attributes), "reltuples": -1}
            | {"relhasindex": bool(objects.indexes_of.get(one.oid)), "relhastriggers": one.oid in keyed}
            | {"relisshared": one.is_shared, "relpersistence": "p", "relispopulated": True}
            | {"relreplident": "d" if one.oid in objects.indexes_of else "n"}
            | {"relacl": None if one.kind == "i" else readable}
        )


def _attributes(objects: Objects, _: Session) -> Iterator[Row]:
    for relation in objects.relations.values():
        for number, one in enumerate(relation.attributes, 1):
            kind = TYPES[one.type]
            yield (
                {"attrelid": relation.oid, "attname": one.name, "attnum": number, "attnotnull": one.is_required}
                | {"atttypid": one.type, "atttypmod": one.modifier, "attndims": int(bool(element_of(one.type)))}
                | {"attlen": kind["typlen"], "attbyval": kind["typbyval"], "attalign": kind["typalign"]}
                | {"attstorage": kind["typstorage"], "attcollation": kind["typcollation"]}
                | {"attislocal": True, "attstattarget": -1, "attcacheoff": -1}
            )


def _indexes(objects: Objects, _: Session) -> Iterator[Row]:
    for oid, one in objects.indexes.items():
        types, count = [attribute.type for attribute in one.relation.attributes], len(one.numbers)
        yield (
            {"indexrelid": oid, "indrelid": one.table.oid, "indisunique": one.is_unique, "indisprimary": one.is_primary}
            | {"indkey": one.numbers, "indnatts": count, "indnkeyatts": count, "indoption": [0] * count}
            | {"indcollation": [TYPES[kind]["typcollation"] for kind in types]}
            | {"indclass": [_OPERATOR_CLASSES.get(_ANY_ARRAY if element_of(kind) else kind, 0) for kind in types]}
            | dict.fromkeys(["indimmediate", "indisvalid", "indisready", "indislive"], True)
        )


def _constraints(objects: Objects, _: Session) -> Iterator[Row]:
    for one in objects.constraints.values():
        row = (
            {"oid": one.oid, "conname": one.name, "connamespace": SCHEMAS[PUBLIC], "conrelid": one.table.oid}
            | {"conkey": one.numbers, "conindid": one.unique.relation.oid if one.unique else 0}
            | dict.fromkeys(["convalidated", "conislocal", "connoinherit"], True)
        )
        if one.parent is None:
            yield row | {"contype": "p", "confupdtype": " ", "confdeltype": " ", "confmatchtype": " "}
        else:
            actions = {"confupdtype": "a", "confdeltype": _ACTION_CODES[one.on_delete], "confmatchtype": "s"}
            yield row | {"contype": "f", "confrelid": one.parent.oid, "confkey": one.referenced, **actions}


def _dependencies(objects: Objects, _: Session) -> Iterator[Row]:
    def row(kind: str, table: str, oid: int, other_table: str, other: int, number: int = 0) -> Row:
        referenced = {"refclassid": class_of(other_table), "refobjid": other, "refobjsubid": number}
        return {"deptype": kind, "classid": class_of(table), "objid": oid, **referenced}

    for table in objects.tables:
        yield row("n", "pg_class", table.oid, "pg_namespace", SCHEMAS[PUBLIC])
    for oid, index in objects.indexes.items():
        if not index.is_primary:
            yield from [row("a", "pg_class", oid, "pg_class", index.table.oid, number) for number in index.numbers]
    for oid, key in objects.constraints.items():
        yield from [row("a", "pg_constraint", oid, "pg_class", key.table.oid, number) for number in key.numbers]
        if key.parent:
            yield from [row("n", "pg_constraint", oid, "pg_class", key.parent.oid, number) for number in key.referenced]
        if key.unique and key.parent:
            yield row("n", "pg_constraint", oid, "pg_class", key.unique.relation.oid)
        elif key.unique:
            yield row("i", "pg_class", key.unique.relation.oid, "pg_constraint", oid)


def _listed_tables(objects: Objects, session: Session) -> Iterator[Row]:
    for row in _classes(objects, session):
        if row["relkind"] == "r":
            yield (
                {"schemaname": objects.relations[row["oid"]].schema, "tablename": row["relname"]}
                | {"tableowner": session.user, "hasindexes": row["relhasindex"], "hastriggers": row["relhastriggers"]}
                | {"hasrules": False, "rowsecurity": False}
            )


def _listed_views(objects: Objects, session: Session) -> Iterator[Row]:
    for one in objects.relations.values():
        if one.kind == "v":
            yield {"schemaname": one.schema, "viewname": one.name, "viewowner": session.user}


def _listed_indexes(objects: Objects, _: Session) -> Iterator[Row]:
    for one in objects.indexes.values():
        definition = index_definition(one, qualified_name(one.table))
        yield {
            "schemaname": PUBLIC,
            "tablename": one.table.name,
            "indexname": one.relation.name,
            "indexdef": definition,
        }


def _counted(table: Relation) -> Row:
    return {"relid": table.oid, "schemaname": table.schema, "relname": table.name}


def _table_statistics(objects: Objects, _: Session) -> Iterator[Row]:
    for table in objects.tables:
        yield {**_counted(table), **_TABLE_COUNTERS}


def _index_statistics(objects: Objects, _: Session) -> Iterator[Row]:
    for oid, one in objects.indexes.items():
        counters = dict.fromkeys(["idx_scan", "idx_tup_read", "idx_tup_fetch"], 0)
        yield {**_counted(one.table), "indexrelid": oid, "indexrelname": one.relation.name, **counters}


OF_SESSION: Final[Mapping[str, Callable[[Session], Iterator[Row]]]] = {
    "pg_authid": _roles,
    "pg_cursors": _cursors,
    "pg_database": _databases,
    "pg_namespace": _namespaces,
    "pg_roles": _roles,
    "pg_settings": _settings,
    "pg_shadow": _users,
    "pg_stat_activity": _activity,
    "pg_stat_database": _database_statistics,
    "pg_user": _users,
}
OF_OBJECTS: Final[Mapping[str, Callable[[Objects, Session], Iterator[Row]]]] = {
    "pg_attribute": _attributes,
    "pg_class": _classes,
    "pg_constraint": _constraints,
    "pg_depend": _dependencies,
    "pg_index": _indexes,
    "pg_indexes": _listed_indexes,
    "pg_tables": _listed_tables,
    "pg_views": _listed_views,
    **{f"pg_{view}_{which}_tables": _table_statistics for view in ("stat", "statio") for which in ("all", "user")},
    **{f"pg_{view}_{which}_indexes": _index_statistics for view in ("stat", "statio") for which in ("all", "user")},
}
