"""The Python functions that look up names, definitions, rights and settings while a statement runs."""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from typing import Any, Final, TypeVar

from themis_server.sql.engine.postgres.catalog.builtin import (
    CATALOG,
    KEYWORDS,
    OWNER,
    ROWS,
    SCHEMA_NAMES,
    SCHEMAS,
    TYPES,
    Relation,
)
from themis_server.sql.engine.postgres.catalog.objects import (
    NO_ACTION,
    Objects,
    Session,
    index_definition,
    qualified_name,
    quoted_columns,
)
from themis_server.sql.engine.postgres.catalog.type_names import format_type, type_named
from themis_server.sql.engine.postgres.values import Refused, helper
from themis_server.sql.engine.postgres.values.table.strings import parse_ident, quote_ident

_Function = TypeVar("_Function", bound=Callable[..., Any])

_OID, _TEXT = "UINTEGER", "VARCHAR"
_FUNCTIONS: Final = {row["oid"]: row for row in ROWS["pg_proc"]}
_BUILT_IN: Final[Mapping[str, Mapping[int, str]]] = {
    kind: {row["oid"]: row[column] for row in ROWS[table]}
    for kind, table, column in (
        ("regcollation", "pg_collation", "collname"),
        ("regnamespace", "pg_namespace", "nspname"),
        ("regproc", "pg_proc", "proname"),
        ("regprocedure", "pg_proc", "proname"),
        ("language", "pg_language", "lanname"),
        ("tablespace", "pg_tablespace", "spcname"),
    )
}
_MISSING: Final = {
    "regclass": ("relation", "42P01"),
    "regcollation": ("collation", "42704"),
    "regnamespace": ("schema", "3F000"),
    "regoper": ("operator", "42883"),
    "regoperator": ("operator", "42883"),
    "regproc": ("function", "42883"),
    "regprocedure": ("function", "42883"),
    "regrole": ("role", "42704"),
    "regtype": ("type", "42704"),
    "database": ("database", "3D000"),
    "language": ("language", "42704"),
    "tablespace": ("tablespace", "42704"),
}
"""What each kind of oid denotes, and the SQLSTATE for a name that denotes nothing."""
_RIGHTS: Final = {
    "regclass": ("SELECT", "INSERT", "UPDATE", "DELETE", "TRUNCATE", "REFERENCES", "TRIGGER"),
    "regnamespace": ("USAGE", "CREATE"),
    "regprocedure": ("EXECUTE",),
    "regrole": ("USAGE", "MEMBER"),
    "regtype": ("USAGE",),
    "database": ("CONNECT", "CREATE", "TEMP", "TEMPORARY"),
    "language": ("USAGE",),
    "tablespace": ("CREATE",),
}
_HELD: Final = {"SELECT", "USAGE", "EXECUTE", "MEMBER", "CONNECT"}


@dataclass(slots=True)
class _Current:
    """What the statement sees that this process is running."""

    session: Session = field(default_factory=lambda: Session({}))
    objects: Objects = field(default_factory=lambda: Objects(()))


CURRENT: Final = _Current()
NAMES: Final[list[str]] = []
"""Of these functions in DuckDB."""


def _lookup(*types: str) -> Callable[[_Function], _Function]:
    def register(function: _Function) -> _Function:
        NAMES.append(f"pg{function.__name__}")
        return helper(*types)(function)

    return register


def _shown(relation: Relation) -> str:
    """Return a name that denotes a relation under the search path."""
    return quote_ident(relation.name) if _is_on_path(relation) else qualified_name(relation)


def _is_on_path(relation: Relation) -> bool:
    first = CURRENT.objects.find(relation.name, CURRENT.session.schemas())
    return first is not None and first.schema == relation.schema


def _argument_types(oid: int, separator: str) -> str:
    return separator.join([format_type(one, None) for one in _FUNCTIONS[oid]["proargtypes"]])


def _names(kind: str) -> Mapping[int, str]:
    """Return the names of the objects of a kind, other than relations and types."""
    session = CURRENT.session
    own = {"regrole": {OWNER: session.user}, "database": {session.database_oid: session.database}}
    return own.get(kind) or _BUILT_IN.get(kind, {})


def _name_or_none(kind: str, oid: int) -> str | None:
    if kind == "regclass":
        return _shown(CURRENT.objects.relations[oid]) if oid in CURRENT.objects.relations else None
    if kind == "regtype":
        return format_type(oid, None) if oid in TYPES else None
    if (name := _names(kind).get(oid)) is None:
        return None
    return f"{name}({_argument_types(oid, ',')})" if kind == "regprocedure" else quote_ident(name)


@_lookup(_TEXT, _OID, _TEXT)
def _name_of(kind: str, oid: int) -> str:
    return _name_or_none(kind, oid) or (str(oid) if oid or "oper" in kind else "-")


@_lookup(_TEXT, _TEXT, _OID)
def _find_name(kind: str, name: str) -> int | None:
    """Return the oid of a name that is spelled exactly."""
    return next((oid for oid, one in _names(kind).items() if one == name), None)


@_lookup(_TEXT, _TEXT, _OID)
def _find(kind: str, text: str) -> int | None:
    """Return the oid of a name that is written as in a statement."""
    if kind == "regtype":
        return type_named(text)
    if "oper" in kind:
        return None
    text, _, arguments = text.partition("(") if kind == "regprocedure" else (text, "", "")
    *qualifiers, name = parse_ident(text)
    if qualifiers[:-1] not in ([], [CURRENT.session.database]):
        raise Refused(f"cross-database references are not implemented: {text[:256]}")
    if kind == "regclass":
        relation = CURRENT.objects.find(name, qualifiers[-1:] or CURRENT.session.schemas())
        return None if relation is None else relation.oid
    oid = _find_name(kind, name) if qualifiers[-1:] in ([], [CATALOG]) else None
    if oid is not None and kind == "regprocedure":
        given = [type_named(one) for one in arguments.rstrip(" )").split(",") if one]
        return oid if given == _FUNCTIONS[oid]["proargtypes"] else None
    return oid


def _found(kind: str, name: str, oid: int | None) -> int:
    if oid is None:
        what, sqlstate = _MISSING[kind]
        raise Refused(f'{what} "{name[:256]}" does not exist', sqlstate)
    return oid


@_lookup(_TEXT, _TEXT, _OID)
def _oid_of_name(kind: str, name: str) -> int:
    return 0 if (kind, name) == ("regrole", "public") else _found(kind, name, _find_name(kind, name))


@_lookup(_TEXT, _TEXT, _OID)
def _oid_of(kind: str, text: str) -> int:
    if text == "-":
        return 0
    return _oid_in(text) if re.fullmatch("[0-9]+", text) else _found(kind, text, _find(kind, text))


@_lookup(_TEXT, _OID)
def _oid_in(text: str) -> int:
    if not re.fullmatch(r"\s*[+-]?[0-9]{1,100}\s*", text):
        raise Refused(f'invalid input syntax for type oid: "{text[:60]}"', "22P02")
    if not -(1 << 31) <= int(text) < 1 << 32:
        raise Refused(f'value "{text}" is out of range for type oid', "22003")
    return int(text) % (1 << 32)


@_lookup(_OID, _TEXT, _OID, _TEXT, "BOOLEAN")
def _has_right(role: int, kind: str, oid: int, rights: str) -> bool | None:
    """Only what the caller may read is listed, and nothing can be written."""
    wanted = [one.strip().upper() for one in rights.split(",")]
    for one in wanted:
        if re.sub(" WITH (GRANT|ADMIN) OPTION$", "", one) not in _RIGHTS[kind]:
            raise Refused(f'unrecognized privilege type: "{one[:60]}"', "22023")
    return None if _name_or_none(kind, oid) is None else role == OWNER and not _HELD.isdisjoint(wanted)


@_lookup(_TEXT, "VARCHAR[]")
def _default_rights(kind: str) -> list[str]:
    return CURRENT.session.granted(kind)


@_lookup(_OID, _TEXT, "SMALLINT")
def _column_number(oid: int, name: str) -> int | None:
    if (relation := CURRENT.objects.relations.get(oid)) is None:
        return None
    if name not in (names := [one.name for one in relation.attributes]):
        raise Refused(f'column "{name[:256]}" of relation "{relation.name}" does not exist', "42703")
    return names.index(name) + 1


@_lookup(_OID, "INTEGER")
def _column_count(oid: int) -> int | None:
    relation = CURRENT.objects.relations.get(oid)
    return None if relation is None else len(relation.attributes)


@_lookup(_TEXT, _OID, "BOOLEAN")
def _is_visible(kind: str, oid: int) -> bool | None:
    if _name_or_none(kind, oid) is None:
        return None
    if kind == "regclass":
        return _is_on_path(CURRENT.objects.relations[oid])
    schema = TYPES[oid]["typnamespace"] if kind == "regtype" else SCHEMAS[CATALOG]
    return SCHEMA_NAMES[schema] in CURRENT.session.schemas()


@_lookup(_OID, "INTEGER[]", _TEXT)
def _format_type(oid: int, modifier: list[int | None]) -> str:
    """The modifier is in a list, as a null has a meaning."""
    return format_type(oid, modifier[0])


@_lookup(_OID, "INTEGER", "BOOLEAN", _TEXT)
def _index_definition(oid: int, number: int, is_pretty: bool) -> str | None:
    if (index := CURRENT.objects.indexes.get(oid)) is None:
        return None
    if number:
        return quoted_columns(index.table, index.numbers[number - 1 : number] if number > 0 else ())
    return index_definition(index, _shown(index.table) if is_pretty else qualified_name(index.table))


@_lookup(_OID, _TEXT)
def _constraint_definition(oid: int) -> str | None:
    if (key := CURRENT.objects.constraints.get(oid)) is None:
        return None
    columns = quoted_columns(key.table, key.numbers)
    if key.parent is None:
        return f"PRIMARY KEY ({columns})"
    action = "" if key.on_delete == NO_ACTION else f" ON DELETE {key.on_delete}"
    referenced = quoted_columns(key.parent, key.referenced)
    return f"FOREIGN KEY ({columns}) REFERENCES {_shown(key.parent)}({referenced}){action}"


@_lookup(_OID, _TEXT)
def _function_arguments(oid: int) -> str | None:
    return _argument_types(oid, ", ") if oid in _FUNCTIONS else None


@_lookup(_OID, _TEXT)
def _function_result(oid: int) -> str | None:
    return format_type(_FUNCTIONS[oid]["prorettype"], None) if oid in _FUNCTIONS else None


@_lookup(_TEXT, "BOOLEAN", _TEXT)
def _setting(name: str, may_be_missing: bool) -> str | None:
    found = (value for one, value in CURRENT.session.settings.items() if one.lower() == name.lower())
    if (value := next(found, None)) is None and not may_be_missing:
        raise Refused(f'unrecognized configuration parameter "{name[:64]}"; SHOW ALL lists them', "42704")
    return value


@_lookup("BOOLEAN", "VARCHAR[]")
def _schemas(with_implicit: bool) -> list[str]:
    return CURRENT.session.schemas(with_implicit=with_implicit)


@_lookup(_TEXT, "VARCHAR[]")
def _keywords(column: str) -> list[str]:
    return [str(row[column]) for row in KEYWORDS]
