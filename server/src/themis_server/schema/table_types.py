"""The types of the columns of SQL's tables, in DuckDB's spelling, and those that a JSON Schema asks for.

What a schema asks for may leave a part to the values: `ANY`, `NUMBER`, and the scale of a bare `DECIMAL`.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from functools import lru_cache
from typing import Any, Final

from themis_server.schema.precision import NUMERIC, parse_declaration
from themis_server.schema.sql_names import folded, identifier
from themis_server.schema.sql_types import KEYWORD

ANY: Final = "ANY"
NUMBER: Final = "NUMBER"
JSON: Final = "JSON"
VARCHAR: Final = "VARCHAR"
NULLS: Final = '"NULL"'
TIMESTAMPTZ: Final = "TIMESTAMP WITH TIME ZONE"
TIMESTAMPTZ_NS: Final = "TIMESTAMPTZ_NS"
IN_NANOSECONDS: Final = {TIMESTAMPTZ: TIMESTAMPTZ_NS, "TIMESTAMP": "TIMESTAMP_NS"}
IN_MICROSECONDS: Final = {fine: coarse for coarse, fine in IN_NANOSECONDS.items()}
DECIMAL_DIGITS: Final = 38
SHORT_DECIMAL_DIGITS: Final = 18
"""Of the decimal type that short fractions get. DuckDB computes it in 64 bits."""

NESTING_MAX: Final = 8
"""Of lists and structs. What lies deeper is JSON."""
SUBSCHEMAS_MAX: Final = 1000
"""That are read for one column. With more, it is JSON."""

_BY_KEYWORD: Final = {
    "date": "DATE",
    "timestamp": "TIMESTAMP",
    "datetime": "TIMESTAMP",
    "timestamptz": TIMESTAMPTZ,
    "time": "TIME",
    "interval": "DOUBLE",
    "uuid": VARCHAR,
    "char": VARCHAR,
}
_BY_FORMAT: Final = {"date": "DATE", "date-time": TIMESTAMPTZ, "time": "TIME"}
_BY_NUMBER_FORMAT: Final = {"decimal": "DECIMAL", "duration": "DOUBLE"}
_BY_JSON_TYPE: Final = {"boolean": "BOOLEAN", "integer": "BIGINT", "number": NUMBER}
_INDIRECTIONS_MAX: Final = 8
_TOKEN: Final = re.compile(r'"(?:[^"]|"")*"|[(),]')


def list_of(item: str) -> str:
    """Return the type of a list."""
    return f"{item}[]"


def struct_of(members: Iterable[tuple[str, str]]) -> str:
    """Return the type of a struct."""
    return f"STRUCT({', '.join([f'{identifier(name)} {kind}' for name, kind in members])})"


@lru_cache(4096)
def parts_of(sql_type: str) -> tuple[tuple[str, str], ...]:
    """Return the name and type of each member of a struct, or the type of a list's items with an empty name."""
    if sql_type.endswith("[]"):
        return (("", sql_type.removesuffix("[]")),)
    members, depth, name = [], 0, None
    for token in _TOKEN.finditer(sql_type) if sql_type.startswith("STRUCT(") else ():
        if name is None and token[0].startswith('"'):
            name = token
        elif name is not None and depth == 1 and token[0] in ",)":
            members.append((name[0][1:-1].replace('""', '"'), sql_type[name.end() + 1 : token.start()]))
            name = None
        depth += (token[0] == "(") - (token[0] == ")")
    return tuple(members)


def with_parts(sql_type: str, types: Iterable[str]) -> str:
    """Return a list or struct with other types for its `parts_of`."""
    members = list(zip([name for name, _ in parts_of(sql_type)], types, strict=True))
    return list_of(members[0][1]) if sql_type.endswith("[]") else struct_of(members)


def with_floats(sql_type: str, declared: str) -> str:
    """Return a type with DOUBLE for each short decimal that only the values have asked for."""
    if parts := parts_of(sql_type):
        pairs = zip(parts, parts_of(declared), strict=True)
        return with_parts(sql_type, [with_floats(kind, asked) for (_, kind), (_, asked) in pairs])
    is_inferred = not declared.startswith("DECIMAL") and sql_type.startswith(f"DECIMAL({SHORT_DECIMAL_DIGITS},")
    return "DOUBLE" if is_inferred else sql_type


def declared_types(schema: Mapping[str, Any]) -> dict[str, str]:
    """Return the type that a JSON Schema asks for each of its properties."""
    described = members.items() if isinstance(members := schema.get("properties"), dict) else ()
    return {name: _Reader(schema).column(one) for name, one in described}


class _Reader:
    """Reads the type of one column. References can make that far larger than the schema, so it counts its steps."""

    def __init__(self, root: Mapping[str, Any]) -> None:
        self._root = root
        self._steps_left = SUBSCHEMAS_MAX
        self._open: list[int] = []
        """The arrays and objects around the present place."""

    def column(self, described: Any) -> str:
        found = self._type(described)
        return found if self._steps_left >= 0 else JSON

    def _type(self, described: Any, indirections: int = 0) -> str:
        self._steps_left -= 1
        if not isinstance(described, dict) or indirections > _INDIRECTIONS_MAX or self._steps_left < 0:
            return ANY
        if isinstance(keyword := described.get(KEYWORD), str):
            return _by_keyword(keyword)
        if (kind := described.get("type")) is None and (others := self._alternatives(described)):
            types = {self._type(one, indirections + 1) for one in others}
            return types.pop() if len(types) == 1 else NUMBER if types == {NUMBER, "BIGINT"} else ANY
        kinds = [one for one in (kind if isinstance(kind, list) else [kind]) if one != "null"]
        if kinds == ["string"]:
            return _BY_FORMAT.get(str(described.get("format")), VARCHAR)
        if "number" in kinds and (by_format := _BY_NUMBER_FORMAT.get(str(described.get("format")))):
            return by_format
        if kinds in (["object"], ["array"]) or (kind is None and described.keys() & {"properties", "items"}):
            return self._nested(described)
        return _BY_JSON_TYPE.get(str(kinds[0]), ANY) if len(kinds) == 1 else ANY

    def _nested(self, described: Mapping[str, Any]) -> str:
        if len(self._open) == NESTING_MAX or id(described) in self._open:
            return JSON
        self._open.append(id(described))
        found = JSON
        if isinstance(members := described.get("properties"), dict) and _can_name_members(members):
            found = struct_of([(name, self._type(one)) for name, one in members.items()])
        elif described.get("items") and not described.get("prefixItems"):
            found = list_of(self._type(described["items"]))
        self._open.pop()
        return found

    def _alternatives(self, described: Mapping[str, Any]) -> list[Any]:
        """Return the target of a reference, or the branches of a union other than null, as models describe fields."""
        if isinstance(reference := described.get("$ref"), str):
            section, _, name = reference.removeprefix("#/").partition("/")
            definitions = self._root.get(section)
            return [definitions.get(name)] if isinstance(definitions, dict) else []
        branches = described.get("anyOf") or described.get("oneOf") or described.get("allOf") or ()
        return [one for one in branches if not isinstance(one, dict) or one.get("type") != "null"]


def _by_keyword(keyword: str) -> str:
    name, scale, digits = parse_declaration(keyword)
    if name != NUMERIC or scale is None:
        return _BY_KEYWORD.get(name, ANY)
    precision = max(digits - scale, 0) + max(scale, 0)
    return f"DECIMAL({precision},{max(scale, 0)})" if precision <= DECIMAL_DIGITS else "DECIMAL"


def _can_name_members(names: Mapping[str, Any]) -> bool:
    """Whether SQL can spell some names, and tell them apart."""
    return 0 < len(names) == len({folded(name) for name in names if name and "\0" not in name})
