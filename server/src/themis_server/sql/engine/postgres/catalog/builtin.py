"""What every PostgreSQL 15 has: the catalog's own tables, the types and the keywords.

`python -m tools.postgres_catalog` writes builtin.json from a real server.
"""

from __future__ import annotations

from collections.abc import Mapping
from importlib import resources
from typing import Any, Final, NamedTuple, TypeAlias

import msgspec

Row: TypeAlias = Mapping[str, Any]
"""A column that it lacks is NULL, or zero if it cannot be."""

CATALOG, STANDARD, PUBLIC = "pg_catalog", "information_schema", "public"
OWNER: Final = 10
"""The oid of the only role, which is the caller."""


class Attribute(NamedTuple):
    """A column, with the oid and the modifier of its type."""

    name: str
    type: int
    is_required: bool
    modifier: int = -1


class Relation(NamedTuple):
    """A table (r), a view (v) or an index (i)."""

    oid: int
    schema: str
    name: str
    kind: str
    attributes: tuple[Attribute, ...]
    is_shared: bool = False


_CATEGORIES: Final = {
    "U": "unreserved",
    "C": "unreserved (cannot be function or type name)",
    "T": "reserved (can be function or type name)",
    "R": "reserved",
}
_RECORDED: Final[dict[str, list[list[Any]]]] = msgspec.json.decode(
    resources.files(__package__).joinpath("builtin.json").read_bytes()
)

RELATIONS: Final = {
    (schema, name): Relation(oid, schema, name, kind, tuple([Attribute(*one) for one in attributes]), is_shared)
    for oid, schema, name, kind, is_shared, attributes in _RECORDED["relations"]
}
KEYWORDS: Final[list[Row]] = [
    {"word": word, "catcode": code, "barelabel": is_bare}
    | {"catdesc": _CATEGORIES[code], "baredesc": "can be bare label" if is_bare else "requires AS"}
    for word, code, is_bare in _RECORDED["keywords"]
]
ROWS: Final[Mapping[str, list[Row]]] = {
    table: [dict(zip(names, row, strict=True)) for row in rows]
    for table, (names, *rows) in _RECORDED.items()
    if table.startswith("pg_")
}
"""The built-in rows of some tables, without their owners."""

TYPES: Final[Mapping[int, Row]] = {row["oid"]: row for row in ROWS["pg_type"]}
SCHEMAS: Final[Mapping[str, int]] = {row["nspname"]: row["oid"] for row in ROWS["pg_namespace"]}
SCHEMA_NAMES: Final = {oid: name for name, oid in SCHEMAS.items()}


def class_of(table: str) -> int:
    """Return the oid of a table of pg_catalog."""
    return RELATIONS[CATALOG, table].oid


def element_of(oid: int) -> int:
    """Return the type of an array type's elements; 0 for another type."""
    element: int = TYPES[oid]["typelem"]
    return element if element and TYPES[element]["typarray"] == oid else 0
