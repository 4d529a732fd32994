"""The columns of tables as PostgreSQL's types. A list of scalars is an array, and other nested values are jsonb."""

from __future__ import annotations

import re
from dataclasses import dataclass
from functools import lru_cache
from typing import Final

import msgspec

from themis_server.schema.table_types import JSON, NULLS, TIMESTAMPTZ, TIMESTAMPTZ_NS, VARCHAR, parts_of
from themis_server.sql.engine.postgres.compiler.operands import null_column
from themis_server.sql.engine.postgres.compiler.scopes import Column
from themis_server.sql.engine.postgres.compiler.syntax import Declared
from themis_server.sql.engine.postgres.values import (
    DIGITS,
    JSONB,
    TEXT,
    Expr,
    Type,
    as_text,
    coerce,
    numeric,
    operator,
    quote,
    stored_jsonb,
    typed,
)
from themis_server.sql.postgres.types import ENGINE_TYPES, numeric_modifier

_DECIMAL: Final = re.compile(r"DECIMAL\((\d+), ?(\d+)\)")
_NO_STEPS: Final = Expr("CAST([] AS VARCHAR[])", TEXT.array)


@dataclass(frozen=True, slots=True)
class Nested:
    """The value of a jsonb expression that is stored in another form, whose parts are cheap to take."""

    sql: str
    stored_type: str
    is_whole: bool = True
    """Whether it is a column. In a part of one, NULL may stand for JSON's null."""

    @property
    def item_type(self) -> str | None:
        """The type of its items, if it is a list."""
        return self.stored_type.removesuffix("[]") if self.stored_type.endswith("[]") else None


@dataclass(frozen=True, slots=True)
class Member:
    """The value of a text expression that shows a stored number, which a cast can take as it is."""

    number: Expr


@lru_cache(maxsize=4096)
def stored_column(name: str, sql: str, stored_type: str) -> Column:
    """Return a column of a table, given its type in DuckDB's spelling."""
    scalar = stored_type.removesuffix("[]")
    if scalar == JSON or parts_of(scalar):
        return Column(name, nested(Nested(sql, stored_type)))
    digits = _DECIMAL.fullmatch(scalar)
    declared = Declared("numeric", numeric_modifier(int(digits[1]), int(digits[2]))) if digits else None
    if scalar == stored_type:
        return Column(name, _scalar(sql, scalar), declared)
    if scalar == NULLS:
        return Column(name, typed(sql, TEXT.array))
    item = _scalar("item", scalar)
    items = sql if item.sql == "item" else f"list_transform({sql}, lambda item: {item.sql})"
    return Column(name, Expr(items, item.type.array), declared)


def nested(value: Nested) -> Expr:
    """Return the expression of a stored value as jsonb."""
    return Expr(_jsonb(value.sql, value.stored_type, 0), JSONB, value)


def item_of(sql: str, stored_type: str, is_present: str) -> Expr:
    """Return an item of a stored list, or a member of a struct, as jsonb."""
    part = nested(Nested(sql, stored_type, is_whole=False))
    return part._replace(sql=f"(CASE WHEN {is_present} THEN coalesce({part.sql}, 'null') END)")


def part_of(value: Nested, key: Expr, *, is_text: bool) -> Expr | None:
    """Return the result of -> or ->> with a constant, if there is a faster way to it than through jsonb."""
    if not isinstance(name := key.value, str) or key.type.name not in ("unknown", "text", "int4"):
        return None
    members = {} if value.item_type else dict(parts_of(value.stored_type))
    if key.type.name == "int4":
        if (kind := value.item_type) is None:
            return None
        at = int(name)
        sql, is_present = f"{value.sql}[{at if at < 0 else at + 1}]", f"len({value.sql}) > {~at if at < 0 else at}"
    elif value.stored_type == JSON:
        return operator("->>" if is_text else "->", stored_jsonb(value.sql), key)
    elif name in members:
        kind, is_present = members[name], f"{value.sql} IS NOT NULL"
        sql = f"struct_extract_at({value.sql}, {[*members].index(name) + 1})"
    else:
        return None
    return _text(sql, kind) if is_text else item_of(sql, kind, is_present)


def _text(sql: str, stored_type: str) -> Expr:
    """Return a stored value as ->> shows it."""
    if stored_type in (VARCHAR, NULLS):
        return Expr(sql, TEXT) if stored_type == VARCHAR else null_column(sql)
    text = _jsonb(sql, stored_type, 0)
    if parts_of(stored_type):
        return Expr(text, TEXT)
    if stored_type == JSON:
        return operator("#>>", Expr(text, JSONB), _NO_STEPS)
    value = _scalar(sql, stored_type)
    is_exact = value.type.name in (*DIGITS, "numeric")
    return Expr(text, TEXT, Member(value)) if is_exact else Expr(f"""trim({text}, '"')""", TEXT)


def _scalar(sql: str, stored_type: str) -> Expr:
    if stored_type == NULLS:
        return null_column(sql)
    if digits := _DECIMAL.fullmatch(stored_type):
        return Expr(sql, numeric(int(digits[1]) - int(digits[2]), int(digits[2])))
    if stored_type == "HUGEINT":
        return typed(sql, numeric(scale=0))
    if stored_type.endswith("_NS"):  # DuckDB's cast rounds to the nearest, perhaps into the next day
        name = stored_type.removesuffix("_NS").lower()
        return Expr(f"make_{name}((epoch_ns({sql}) // 1000 - (epoch_ns({sql}) % 1000 < 0)::BIGINT))", Type(name))
    return Expr(sql, Type(ENGINE_TYPES[stored_type].name))


def _jsonb(sql: str, stored_type: str, depth: int) -> str:
    """Return the text that jsonb has for a stored value, or NULL for NULL."""
    if not (parts := parts_of(stored_type)):
        return _scalar_jsonb(sql, stored_type)
    if stored_type.endswith("[]"):
        item = f"coalesce({_jsonb(f'item{depth}', parts[0][1], depth + 1)}, 'null')"
        text = f"'[', list_aggr(list_transform({sql}, lambda item{depth}: {item}), 'string_agg', ', '), ']'"
    else:
        values = {
            name: _jsonb(f"struct_extract_at({sql}, {at})", kind, depth) for at, (name, kind) in enumerate(parts, 1)
        }
        names = sorted(values, key=lambda name: (len(name.encode()), name))  # the order of jsonb
        pairs = [
            f"{quote(msgspec.json.encode(name).decode() + ': ')}, coalesce({values[name]}, 'null')" for name in names
        ]
        text = "'{', " + ", ', ', ".join(pairs) + ", '}'"
    return f"(CASE WHEN {sql} IS NOT NULL THEN concat({text}) END)"


def _scalar_jsonb(sql: str, stored_type: str) -> str:
    """Write a value as a document has it."""
    text = f"CAST({sql} AS VARCHAR)"
    if stored_type in (JSON, "DOUBLE", "FLOAT"):
        return coerce(Expr(text, TEXT), JSONB, explicit=True).sql
    value = _scalar(sql, stored_type)
    if value.type.name == "numeric":  # its scale is that of the longest fraction in the column
        return rf"regexp_replace({as_text(value)}, '(\.\d*[1-9])0+$|\.0+$', '\1')"
    if value.type.name in (*DIGITS, "bool", "unknown"):
        return text
    if stored_type in (TIMESTAMPTZ, TIMESTAMPTZ_NS):
        in_utc = (
            f"make_timestamp(epoch_us({sql}))" if stored_type == TIMESTAMPTZ else f"make_timestamp_ns(epoch_ns({sql}))"
        )
        text = f"CAST({in_utc} AS VARCHAR) || 'Z'"
    if value.type.name.startswith("timestamp"):
        text = f"replace({text}, ' ', 'T')"
    quoted = f"CAST(to_json({text}) AS VARCHAR)"
    if stored_type != VARCHAR:
        return quoted
    # DuckDB writes the escapes of control characters in upper case.
    return rf"(CASE WHEN regexp_matches({sql}, '[\x00-\x1f]') THEN {_scalar_jsonb(quoted, JSON)} ELSE {quoted} END)"
