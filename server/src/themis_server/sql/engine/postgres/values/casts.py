"""Converts between types, and finds the type that several expressions share."""

from __future__ import annotations

import array
import itertools
import math
import re
from collections.abc import Sequence
from decimal import Decimal
from typing import Final

from themis_server.sql.engine.decimals import QUOTIENT_SCALE, WIDE
from themis_server.sql.engine.postgres.values.errors import Refused, require
from themis_server.sql.engine.postgres.values.literals import CASTS, literal
from themis_server.sql.engine.postgres.values.runtime import add_macros, fill, helper, rows_of
from themis_server.sql.engine.postgres.values.types import (
    BOOL,
    DIGITS,
    ENGINE,
    INT4,
    INTERVAL,
    MOMENTS,
    NUMBERS,
    TEXT,
    UNKNOWN,
    Expr,
    Type,
    joined,
    named,
    numeric,
    typed,
)

IMPLICIT: Final = {*itertools.combinations(NUMBERS, 2), *itertools.combinations(MOMENTS, 2)}
PREFERRED: Final = ("text", "float8", "timestamptz", "interval", "bool", "oid")
"""PostgreSQL's favorite in each category of types."""

_DOUBLE_DIGITS: Final = 15
_INTERVAL_FIELDS: Final = {4: "year", 2: "month", 8: "day", 1024: "hour", 2048: "minute", 4096: "second"}
"""The modifiers of `INTERVAL '1' DAY` and the like."""

add_macros(r"""
-- DuckDB reads the usual spellings of a type, and Python all others.
pg_spelled(t, usual, name) = CASE WHEN regexp_full_match(t, usual) THEN t ELSE pg_read(t, name) END
-- PostgreSQL rounds away from the year 2000.
pg_rounded_time(t, unit) = CASE WHEN isfinite(t) THEN t + to_microseconds(invoke(
    lambda us: sign(us) * ((abs(us) + unit // 2) // unit * unit) - us, epoch_us(t) - 946684800000000)) ELSE t END
-- DuckDB writes 1.0. Cutting that off would cost as much as the cast.
pg_plain_float(f) = CASE WHEN f <> trunc(f) THEN f::VARCHAR WHEN f <> 0 THEN f::BIGINT::VARCHAR
    WHEN signbit(f) THEN '-0' ELSE '0' END
pg_era(t) = CASE WHEN contains(t, ' (BC)') THEN replace(t, ' (BC)', '') || ' BC' ELSE t END
pg_json_scalar(j, pattern, name) = CASE WHEN NOT regexp_matches(j, pattern)
    THEN error('[22023] cannot cast the jsonb value ' || left(j, 60) || ' to type ' || name) ELSE j END
pg_array_element(t) = CASE WHEN t IS NULL THEN 'NULL' WHEN regexp_matches(t, '(?i)^(null)?$|[{},"\\[:space:]]')
    THEN '"' || regexp_replace(t, '["\\]', '\\\0', 'g') || '"' ELSE t END
pg_enclosed(opening, texts, separator, closing) = invoke(lambda l: CASE WHEN l IS NOT NULL
    THEN opening || coalesce(list_aggr(l, 'string_agg', separator), '') || closing END, texts)
""")

# A row is `SOURCES -> TARGETS = template`. DuckDB's own cast to the target follows each template.
_TABLE: Final = r"""
int2 int4 int8 -> int2 int4 int8 numeric float4 float8 text = {0}
numeric float4 float8 -> int2 int4 int8 = {0}
numeric -> float4 = {0}::VARCHAR
float4 -> float8 = {0}
float8 -> float4 = CASE WHEN {0} <> 0 AND {0}::FLOAT = 0 THEN error('[22003] value out of range: underflow')
    ELSE {0} END
float4 -> numeric = CASE WHEN NOT isfinite({0}) THEN pg_read({0}::VARCHAR, 'numeric') ELSE printf('%.6g', {0}) END
float8 -> numeric = CASE WHEN NOT isfinite({0}) THEN pg_read({0}::VARCHAR, 'numeric') ELSE printf('%.15g', {0}) END
bool -> int4 text = {0}
int4 -> bool = {0}
date timestamp -> date timestamp timestamptz = {0}
timestamptz -> date timestamp = {0}::TIMESTAMP
timestamp timestamptz -> time = CASE WHEN isfinite({0}) THEN {0}::TIMESTAMP END
time -> interval = to_microseconds(epoch_us({0}))
interval -> time = TIME '00:00' + to_microseconds(pg_clock({0}))
jsonb -> json = {0}
json text -> jsonb = pg_jsonb_in({0})
jsonb -> bool = pg_json_scalar({0}, '^[tf]', 'boolean')
jsonb -> numeric float4 float8 = pg_json_scalar({0}, '^[-0-9]', 'numeric')
jsonb -> int2 int4 int8 = pg_json_scalar({0}, '^[-0-9]', 'integer')::DECIMAL(38,18)

text -> int2 = pg_spelled({0}, '-?\d{1,4}', 'int2')
text -> int4 = pg_spelled({0}, '-?\d{1,9}', 'int4')
text -> int8 = pg_spelled({0}, '-?\d{1,18}', 'int8')
text -> numeric = pg_spelled({0}, '-?\d{1,20}(\.\d{1,18})?', 'numeric')
text -> float4 = pg_spelled({0}, '-?\d{1,20}(\.\d{1,20})?', 'float4')
text -> float8 = pg_spelled({0}, '-?\d{1,20}(\.\d{1,20})?', 'float8')
text -> bool = pg_spelled({0}, 'true|false', 'bool')
text -> uuid = pg_spelled({0}, '[0-9a-f]{8,8}(-[0-9a-f]{4,4}){4,4}[0-9a-f]{8,8}', 'uuid')
text -> date = pg_spelled({0}, '[12]\d\d\d-\d\d-\d\d', 'date')
text -> time = pg_spelled({0}, '[01]\d:[0-5]\d:[0-5]\d', 'time')
text -> timestamp = pg_spelled({0}, '[12]\d\d\d-\d\d-\d\d[T ]([01]\d|2[0-3]):[0-5]\d:[0-5]\d(\.\d{1,6})?Z?',
    'timestamp')
text -> timestamptz = CASE
    WHEN regexp_full_match({0}, '[12]\d\d\d-\d\d-\d\dT([01]\d|2[0-3]):[0-5]\d:[0-5]\d(\.\d{1,6})?Z')
    THEN {0}::TIMESTAMPTZ ELSE invoke(lambda t: pg_instant(t), pg_read({0}, 'timestamptz')) END
text -> interval = pg_from_parts(pg_interval_in({0}))
text -> bytea = pg_bytea_in({0})
text -> json = pg_json_in({0})

json jsonb time uuid -> text = {0}
float4 -> text = CASE WHEN abs({0}) BETWEEN 1e-3 AND 999999 OR {0} = 0 THEN pg_plain_float({0})
    ELSE pg_float_text({0}, 6) END
float8 -> text = CASE WHEN abs({0}) BETWEEN 1e-4 AND 1e14 OR {0} = 0 THEN pg_plain_float({0})
    ELSE pg_float_text({0}, 15) END
date timestamp -> text = pg_era({0}::VARCHAR)
timestamptz -> text = CASE WHEN epoch_us({0}) BETWEEN 1e14 AND 1e17 OR NOT isfinite({0}) THEN {0}::VARCHAR
    ELSE pg_era({0}::TIMESTAMP::VARCHAR || pg_offset_text(pg_offset({0}))) END
interval -> text = CASE WHEN contains({0}::VARCHAR, '-') THEN pg_interval_text(pg_parts({0}))
    ELSE replace({0}::VARCHAR, 'month', 'mon') END
bytea -> text = '\x' || lower(hex({0}))
"""


def add_cast(source: str, target: str, template: str = "{0}", *, is_implicit: bool = False) -> None:
    """Admit a cast, by the names of both types."""
    CASTS[source, target] = template
    if is_implicit:
        IMPLICIT.add((source, target))


for _head, _template in rows_of(_TABLE):
    for _source, _target in itertools.product(*[side.split() for side in _head.split(" -> ")]):
        add_cast(_source, _target, _template)


def is_implicit(source: str, target: str) -> bool:
    """Tell whether a value of one type can stand for another without a cast."""
    if source.endswith("[]") and target.endswith("[]"):
        source, target = source[:-2], target[:-2]
    return source in (target, "unknown") or (source, target) in IMPLICIT


def coerce(expr: Expr, target: Type, *, explicit: bool = False) -> Expr:
    """Return an expression as another type. Only an explicit cast rounds a numeric."""
    source = expr.type
    if source == target:
        return expr
    if source == UNKNOWN:
        if isinstance(expr.value, str):
            return coerce(literal(expr.value, target), target, explicit=explicit)
        if callable(expr.value):
            expr.value(target)
        return typed(expr.sql, target)
    if not explicit and not is_implicit(source.name, target.name):
        raise Refused(f"the expression is of type {source.name}, not {target.name}: cast it", "42804")
    if target.element and (source.element or source == TEXT):
        items = expr.sql if source.element else f"pg_array_in({expr.sql})"
        item = coerce(Expr("item", source.element or TEXT), target.element, explicit=explicit)
        return Expr(f"list_transform({items}, lambda item: {item.sql})", target)
    if target == TEXT and (source.element or source.name == "numeric"):
        return Expr(_array_text(expr, source.element) if source.element else _numeric_text(expr), TEXT)
    if source.name == "numeric" and target.name in ("numeric", "float8"):
        return _from_numeric(expr, target, explicit=explicit)
    require(source.name != "record", "a row as a value", "select its fields, or use to_json")
    if (template := CASTS.get((source.name, target.name))) is None:
        raise Refused(f"cannot cast type {source.name} to {target.name}", "42846")
    is_same_number = source.name in DIGITS and target.name in DIGITS and not explicit
    return typed(fill(template, expr.sql), target)._replace(value=expr.value if is_same_number else None)


def cast(expr: Expr, name: str, modifiers: Sequence[int] = (), is_array: bool = False) -> Expr:
    """Return the result of `CAST(expr AS name(modifiers))`, or of a cast to an array of that type."""
    kind = named("text" if name == "varchar" else name)
    require(kind.name == "numeric" or kind.name in ENGINE, f"the type {name}", "use text, numeric, jsonb or the like")
    if is_array:
        if expr.type == UNKNOWN and isinstance(expr.value, str):
            expr = literal(expr.value, kind.array)
        if not expr.type.element:
            expr = coerce(expr, kind.array, explicit=True)
        item = cast(Expr("item", expr.type.element or kind), name, modifiers)
        return (
            expr
            if item.sql == "item"
            else Expr(f"list_transform({expr.sql}, lambda item: {item.sql})", item.type.array)
        )
    if modifiers:
        return _with_modifiers(expr, name, modifiers)
    if expr.type == UNKNOWN and isinstance(expr.value, str):
        return literal(expr.value, kind)
    return as_numeric(expr) if name == "numeric" else coerce(expr, kind, explicit=True)


def _with_modifiers(expr: Expr, name: str, modifiers: Sequence[int]) -> Expr:
    size, scale = (*modifiers, 0)[:2]
    if name == "numeric" and len(modifiers) <= 2 and 0 <= scale <= size > 0:
        return coerce(expr, numeric(size - scale, scale), explicit=True)
    if name == "varchar" and len(modifiers) == 1 and size > 0:
        return Expr(f"left({as_text(expr)}, {size})", TEXT)
    if name in ("timestamp", "timestamptz") and len(modifiers) == 1 and size >= 0:
        moment, unit = cast(expr, name), 10 ** max(6 - size, 0)
        return Expr(fill(f"pg_rounded_time({{0}}, {unit})", moment.sql), moment.type)
    is_count = isinstance(expr.value, str) and expr.type == UNKNOWN and re.fullmatch(r"[+-]?[0-9]+", expr.value)
    unit_name = name == "interval" and len(modifiers) == 1 and is_count and _INTERVAL_FIELDS.get(size)
    return literal(f"{expr.value} {require(unit_name, f'{name} with this precision', 'leave it out')}", INTERVAL)


def _from_numeric(expr: Expr, target: Type, *, explicit: bool) -> Expr:
    digits, scale = expr.type.digits, expr.type.scale
    if target.name == "numeric":
        require(explicit or target.scale >= scale, f"a numeric with over {target.scale} decimals here", "round it")
    elif isinstance(expr.value, str):
        return literal(expr.value, target)
    elif digits + scale > _DOUBLE_DIGITS:  # DuckDB would round twice
        exact = f"abs({{0}}) < 1e{_DOUBLE_DIGITS - scale}"
        return Expr(fill(f"(CASE WHEN {exact} THEN {{0}}::DOUBLE ELSE {{0}}::VARCHAR::DOUBLE END)", expr.sql), target)
    return typed(expr.sql, target)


def _numeric_text(expr: Expr) -> str:
    text = f"CAST({expr.sql} AS VARCHAR)"
    if not expr.type.digits:  # DuckDB writes .5
        text = f"replace({text}, '.', '0.')"
    is_padded = expr.type.scale >= QUOTIENT_SCALE and not isinstance(expr.value, str)
    return rf"regexp_replace({text}, '\.?0+$', '')" if is_padded else text


def _array_text(expr: Expr, element: Type) -> str:
    texts = f"list_transform({expr.sql}, lambda item: {printed(Expr('item', element))})"
    return f"pg_enclosed('{{', list_transform({texts}, lambda item: pg_array_element(item)), ',', '}}')"


@helper("DOUBLE", "INTEGER", "VARCHAR")
def _float_text(number: float, plain_digits: int) -> str:
    """Return the shortest text that reads back as a float, with an exponent if it has over `plain_digits` digits."""
    if not math.isfinite(number):
        return "NaN" if math.isnan(number) else "Infinity" if number > 0 else "-Infinity"
    candidates = (Decimal(f"{number:.{decimals}e}") for decimals in range(17))
    is_single = plain_digits < _DOUBLE_DIGITS
    shortest = next(one for one in candidates if _reads_as(one, number, is_single=is_single)).normalize()
    if -4 <= shortest.adjusted() < plain_digits:
        return f"{shortest:f}"
    return f"{shortest.scaleb(-shortest.adjusted()):f}e{shortest.adjusted():+03}"


def _reads_as(text: Decimal, number: float, *, is_single: bool) -> bool:
    """Tell whether a decimal is nearer to a float than to its neighbors. To PostgreSQL, a tie is not enough."""
    if not is_single:
        return not text or float(WIDE.next_minus(text)) == number == float(WIDE.next_plus(text))
    sides = [math.nextafter(float(text), side) for side in (-math.inf, math.inf)]
    return list(array.array("f", sides)) == [number, number]


def as_text(expr: Expr) -> str:
    """Return the SQL of an expression's cast to text."""
    return coerce(expr, TEXT, explicit=True).sql


def printed(expr: Expr) -> str:
    """Return the SQL of the text that a client would get for an expression."""
    return f"left({as_text(expr)}, 1)" if expr.type == BOOL else as_text(expr)


def as_numeric(expr: Expr) -> Expr:
    """Return an expression as the narrowest numeric that holds it."""
    name = expr.type.name
    if name == "numeric":
        return expr
    if isinstance(expr.value, str) and name in (*DIGITS, "unknown", "text"):
        return literal(expr.value, numeric())
    return coerce(expr, numeric(DIGITS[name], 0) if name in DIGITS else numeric(), explicit=True)


def common(exprs: Sequence[Expr]) -> Type:
    """Return the type of a CASE, a UNION or the like. DuckDB's own choice drops decimals beside 38 digits."""
    names = dict.fromkeys([one.type.name for one in exprs if one.type != UNKNOWN]) or {"text": None}
    fitting = [name for name in names if all(is_implicit(other, name) for other in names)]
    if not fitting:
        raise Refused(f"types {' and '.join(names)} cannot be matched: cast one of them", "42804")
    kind = Type(next((name for name in fitting if name in PREFERRED), fitting[0]))
    if kind.name not in ("numeric", "numeric[]"):
        return kind
    sizes = [
        _size(one, kind) for one in exprs if one.type != UNKNOWN or isinstance(one.value, str) or callable(one.value)
    ]
    return numeric(max([one.digits for one in sizes]), max([one.scale for one in sizes]))._replace(name=kind.name)


def _size(expr: Expr, kind: Type) -> Type:
    """Return the numeric that holds an expression, or its elements."""
    if expr.type == UNKNOWN:
        return literal(expr.value, kind).type if isinstance(expr.value, str) else numeric()
    return as_numeric(Expr("", expr.type.element) if expr.type.element else expr).type


def unify(exprs: Sequence[Expr]) -> list[Expr]:
    """Return expressions as their common type."""
    kind = common(exprs)
    return [coerce(one, kind) for one in exprs]


def array_of(items: Sequence[Expr]) -> Expr:
    """Return an array of at least one item."""
    kind = common(items)
    require(kind.name != "record", "an array of rows", "use jsonb")
    return Expr(f"[{joined([coerce(one, kind) for one in items])}]", kind.array)


def comparable(expr: Expr) -> str:
    """Return the SQL of an expression that is sorted, grouped or compared."""
    name = expr.type.name.removesuffix("[]")
    if name == "json":
        raise Refused("could not identify an equality operator for type json: use ->> or jsonb", "42883")
    require(name not in ("jsonb", "record"), f"sorting or grouping by {name}", "use its fields, or cast it to text")
    return typed(expr.sql, INT4).sql if expr.sql.isdigit() else expr.sql  # a bare number would be a position
