"""The names of types, as SQL writes and reads them."""

from __future__ import annotations

import re
from typing import Final

from themis_server.sql.engine.postgres.catalog.builtin import CATALOG, SCHEMA_NAMES, TYPES, element_of
from themis_server.sql.engine.postgres.values.table.strings import quote_ident

_SQL_NAMES: Final = {
    "bit": "bit{}",
    "bool": "boolean",
    "bpchar": "character{}",
    "float4": "real",
    "float8": "double precision",
    "int2": "smallint",
    "int4": "integer",
    "int8": "bigint",
    "interval": "interval{}",
    "numeric": "numeric{}",
    "time": "time{} without time zone",
    "timestamp": "timestamp{} without time zone",
    "timestamptz": "timestamp{} with time zone",
    "timetz": "time{} with time zone",
    "varbit": "bit varying{}",
    "varchar": "character varying{}",
}
"""With the place of the modifier."""
_ALIASES: Final = {spelling.format(""): name for name, spelling in _SQL_NAMES.items()} | {
    "char": "bpchar",
    "char varying": "varchar",
    "dec": "numeric",
    "decimal": "numeric",
    "float": "float8",
    "int": "int4",
}
_BY_NAME: Final = {(SCHEMA_NAMES[row["typnamespace"]], row["typname"]): oid for oid, row in TYPES.items()}
_HEADER_BYTES: Final = 4
"""What the modifier of a type of variable length counts too."""
_NAME: Final = re.compile(
    r'(?:"?(?P<schema>\w+)"?\.)?(?:"(?P<quoted>[^"]+)"|'
    r"(?P<words>\w[\w ]*?)(?: ?\((?P<size>[\d, ]+)\)(?P<more>[\w ]*?))?)"
    r"(?P<array>(?: ?\[\d*\])*)"
)
_FLOAT4_BITS: Final = 24


def numeric_digits(modifier: int) -> tuple[int, int]:
    """Return the precision and the scale in the modifier of a numeric."""
    return divmod(modifier - _HEADER_BYTES, 1 << 16)


def _sizes(name: str, modifier: int) -> str:
    match name:
        case "numeric":
            return "({},{})".format(*numeric_digits(modifier)) if modifier >= _HEADER_BYTES else ""
        case "bpchar" | "varchar":
            return f"({modifier - _HEADER_BYTES})" if modifier > _HEADER_BYTES else ""
        case "interval":
            return "" if (precision := modifier & 0xFFFF) == 0xFFFF else f"({precision})"
    return f"({modifier})"


def format_type(oid: int, modifier: int | None) -> str:
    """Return the name of a type in SQL, as PostgreSQL's function does."""
    if oid not in TYPES:
        return "???" if oid else "-"
    if element := element_of(oid):
        return f"{format_type(element, modifier)}[]"
    name, schema = TYPES[oid]["typname"], SCHEMA_NAMES[TYPES[oid]["typnamespace"]]
    sizes = "" if modifier is None or modifier < 0 else _sizes(name, modifier)
    # Without a length, SQL's names of these two would mean a length of one.
    if name in _SQL_NAMES and not (name in ("bit", "bpchar") and modifier is not None and modifier < 0):
        return _SQL_NAMES[name].format(sizes)
    return ("" if schema == CATALOG else f"{schema}.") + quote_ident(name) + sizes


def type_named(text: str) -> int | None:
    """Return the oid of a type as a cast would name it."""
    if (match := _NAME.fullmatch(" ".join(text[:256].split()))) is None:
        return None
    name = match["quoted"] or (match["words"] + (match["more"] or "")).lower()
    if name == "float" and (match["size"] or "").isdecimal() and int(match["size"]) <= _FLOAT4_BITS:
        name = "float4"
    if not (match["quoted"] or match["schema"]):
        name = _ALIASES.get(name, name)
    oid = _BY_NAME.get(((match["schema"] or CATALOG).lower(), name))
    return TYPES[oid]["typarray"] or None if oid and match["array"] else oid
