"""The columns of tables as PostgreSQL's types. A list of scalars is an array, and other nested values are jsonb."""

from __future__ import annotations

import re
from collections.abc import Iterator
from functools import lru_cache
from typing import Final, NamedTuple

import msgspec

from themis_server.sql.engine.postgres.compiler.operands import null_column
from themis_server.sql.engine.postgres.compiler.scopes import Column
from themis_server.sql.engine.postgres.compiler.syntax import Declared
from themis_server.sql.engine.postgres.values import (
    JSONB,
    TEXT,
    Expr,
    Type,
    coerce,
    numeric,
    operator,
    quote,
    stored_jsonb,
)
from themis_server.sql.postgres.types import ENGINE_TYPES, NULL_TYPE, numeric_modifier

_JSON: Final = "JSON"
_PART: Final = re.compile(r'"(?:[^"]|"")*"|STRUCT\(|DECIMAL\(\d+, ?\d+\)|\[\]|[,)]|\w[\w ]*')
_DECIMAL: Final = re.compile(r"DECIMAL\((\d+), ?(\d+)\)")
_AS_WRITTEN: Final = ("BOOLEAN", "SMALLINT", "INTEGER", "BIGINT", "HUGEINT")


class Shape(NamedTuple):
    """A type of DuckDB: a list of an `item`, a struct of `members`, or else one with a `name`."""

    name: str = ""
    item: Shape | None = None
    members: tuple[tuple[str, Shape], ...] = ()


class Nested(NamedTuple):
    """The value of a jsonb expression that is stored in another form, whose parts are cheap to take."""

    sql: str
    shape: Shape
    is_whole: bool = True
    """Whether it is a column. In a part of one, NULL may stand for JSON's null."""


class Member(NamedTuple):
    """The value of a text expression that shows a stored number, which a cast can take as it is."""

    number: Expr


def stored_column(name: str, sql: str, engine_type: str) -> Column:
    """Return a column of a table, given its type in DuckDB's spelling."""
    shape = _shape_of(engine_type)
    if (scalar := shape.item or shape).name in ("", _JSON) or (shape.item and scalar.name == NULL_TYPE):
        return Column(name, nested(Nested(sql, shape)))
    digits = _DECIMAL.fullmatch(scalar.name)
    declared = Declared("numeric", numeric_modifier(int(digits[1]), int(digits[2]))) if digits else None
    if shape.item is None:
        return Column(name, _scalar(sql, shape.name), declared)
    item = _scalar("item", scalar.name)
    items = sql if item.sql == "item" else f"list_transform({sql}, lambda item: {item.sql})"
    return Column(name, Expr(items, item.type.array), declared)


def nested(value: Nested) -> Expr:
    """Return the expression of a stored value as jsonb."""
    return Expr(_jsonb(value.sql, value.shape, 0), JSONB, value)


def part_of(value: Nested, key: Expr, *, as_text: bool) -> Expr | None:
    """Return the result of -> or ->> with a constant, if there is a faster way to it than through jsonb."""
    if value.shape.name == _JSON and isinstance(key.value, str) and key.type.name != "int4":
        return operator("->>" if as_text else "->", stored_jsonb(value.sql), key)
    if not isinstance(name := key.value, str) or key.type.name not in ("unknown", "text", "int4"):
        return None
    shape = value.shape
    if key.type.name == "int4":
        if shape.item is None:
            return None
        at = int(name)
        sql, shape = f"{value.sql}[{at if at < 0 else at + 1}]", shape.item
        is_present = f"len({value.sql}) > {-at - 1 if at < 0 else at}"
    elif name in (members := dict(shape.members)):
        sql, shape = f"struct_extract_at({value.sql}, {[*members].index(name) + 1})", members[name]
        is_present = f"{value.sql} IS NOT NULL"
    else:
        return None
    if as_text:
        return _text(sql, shape)
    return _part(sql, shape, is_present)


def _part(sql: str, shape: Shape, is_present: str) -> Expr:
    part = nested(Nested(sql, shape, is_whole=False))
    return part._replace(sql=f"(CASE WHEN {is_present} THEN coalesce({part.sql}, 'null') END)")


def item_of(sql: str, shape: Shape) -> Expr:
    """Return an item of a stored list as jsonb."""
    return _part(sql, shape, "true")


def _text(sql: str, shape: Shape) -> Expr:
    """Return a stored value as ->> shows it."""
    if shape.name == "VARCHAR":
        return Expr(sql, TEXT)
    if shape.name == NULL_TYPE:
        return null_column(sql)
    text = _jsonb(sql, shape, 0)
    if shape.name == _JSON:
        return operator("#>>", Expr(text, JSONB), Expr("[]::VARCHAR[]", TEXT.array))
    is_exact = shape.name in _AS_WRITTEN[1:] or _DECIMAL.fullmatch(shape.name)
    return Expr(f"""trim({text}, '"')""", TEXT, Member(_scalar(sql, shape.name)) if is_exact else None)


def _scalar(sql: str, name: str) -> Expr:
    if name == NULL_TYPE:
        return null_column(sql)
    if digits := _DECIMAL.fullmatch(name):
        return Expr(sql, numeric(int(digits[1]) - int(digits[2]), int(digits[2])))
    if name == "HUGEINT":
        return Expr(f"{sql}::DECIMAL(38,0)", numeric(38, 0))
    if name.endswith("_NS"):  # DuckDB's cast rounds to the nearest, perhaps into the next day
        kind = name.removesuffix("_NS").lower()
        return Expr(f"make_{kind}({_floored_us(sql)})", Type(kind))
    return Expr(sql, Type(ENGINE_TYPES[name].name))


def _floored_us(sql: str) -> str:
    return f"(epoch_ns({sql}) // 1000 - (epoch_ns({sql}) % 1000 < 0)::BIGINT)"


def _jsonb(sql: str, shape: Shape, depth: int) -> str:
    """Return the text that jsonb has for a stored value, or NULL for NULL."""
    if shape.name:
        return _scalar_jsonb(sql, shape.name)
    if shape.item is not None:
        item = f"coalesce({_jsonb(f'item{depth}', shape.item, depth + 1)}, 'null')"
        text = f"'[', list_aggr(list_transform({sql}, lambda item{depth}: {item}), 'string_agg', ', '), ']'"
    else:
        members = [
            (len(name.encode()), name, _jsonb(f"struct_extract_at({sql}, {at})", one, depth))
            for at, (name, one) in enumerate(shape.members, 1)
        ]
        pairs = [
            f"{quote(msgspec.json.encode(name).decode() + ': ')}, coalesce({value}, 'null')"
            for _, name, value in sorted(members)
        ]
        text = "'{', " + ", ', ', ".join(pairs) + ", '}'"
    return f"(CASE WHEN {sql} IS NOT NULL THEN concat({text}) END)"


def _scalar_jsonb(sql: str, name: str) -> str:
    """Write a value as a document has it."""
    text = f"{sql}::VARCHAR"
    if name in (*_AS_WRITTEN, NULL_TYPE):
        return text
    if name in (_JSON, "DOUBLE", "FLOAT"):
        return coerce(Expr(text, TEXT), JSONB, explicit=True).sql
    if _DECIMAL.fullmatch(name):  # its scale is that of the longest fraction in the column
        return rf"regexp_replace({text}, '(\.\d*[1-9])0+$|\.0+$', '\1')"
    if name == "TIMESTAMP WITH TIME ZONE":
        text = f"replace(make_timestamp(epoch_us({sql}))::VARCHAR, ' ', 'T') || 'Z'"
    elif name == "TIMESTAMPTZ_NS":
        text = f"replace(make_timestamp_ns(epoch_ns({sql}))::VARCHAR, ' ', 'T') || 'Z'"
    elif name.startswith("TIMESTAMP"):
        text = f"replace({text}, ' ', 'T')"
    elif name == "BLOB":
        text = f"to_base64({sql})"
    return f"to_json({text})::VARCHAR"


@lru_cache(maxsize=1024)
def _shape_of(engine_type: str) -> Shape:
    return _read_shape(iter([*_PART.findall(engine_type), ")"]))[0]


def _read_shape(parts: Iterator[str]) -> tuple[Shape, str]:
    """Return a shape, and the comma or the parenthesis after it. The names of members are always quoted."""
    shape = Shape(next(parts))
    if shape.name == "STRUCT(":
        members, after = [], ","
        while after == ",":
            name = next(parts)[1:-1].replace('""', '"')
            member, after = _read_shape(parts)
            members.append((name, member))
        shape = Shape(members=tuple(members))
    while (after := next(parts)) == "[]":
        shape = Shape(item=shape)
    return shape, after
