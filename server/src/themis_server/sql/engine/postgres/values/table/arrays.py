"""Arrays, which have one dimension and start at 1, and series."""

from __future__ import annotations

from decimal import Decimal
from typing import Final

from themis_server.sql.engine.decimals import WIDE
from themis_server.sql.engine.postgres.values.casts import common, printed
from themis_server.sql.engine.postgres.values.errors import Refused, require
from themis_server.sql.engine.postgres.values.runtime import add_macros, fill, helper
from themis_server.sql.engine.postgres.values.signatures import Call, add_signatures, form
from themis_server.sql.engine.postgres.values.types import TEXT, Expr, numeric

_SERIES_MAX: Final = 1_000_000

add_macros("""
pg_has_all(a, b) = CASE WHEN a IS NOT NULL THEN list_has_all(a, b) AND list_count(b) = len(b) END
pg_step(step, zero) = CASE WHEN step = zero THEN error('[22023] step size cannot equal zero') ELSE step END
pg_positions(items, item) = list_filter(
    list_transform(items, lambda p, n: CASE WHEN p IS NOT DISTINCT FROM item THEN n END), lambda n: n IS NOT NULL)
""")

add_signatures("""
cardinality(T[]) int4 = len({0})
array_length array_upper(T[], int4) int4 = CASE {1} WHEN 1 THEN nullif(len({0}), 0) END
array_lower(T[], int4) int4 = CASE WHEN {1} = 1 AND len({0}) > 0 THEN 1 END
array_ndims(T[]) int4 = CASE WHEN len({0}) > 0 THEN 1 END
array_dims(T[]) text = '[1:' || nullif(len({0}), 0) || ']'
array_cat ||(T[], T[]) T[] = CASE WHEN {0} IS NOT NULL OR {1} IS NOT NULL THEN list_concat({0}, {1}) END
array_append ||(T[], T) T[] = list_concat({0}, [{1}])
array_prepend ||(T, T[]) T[] = list_concat([{0}], {1})
array_position(T[], T) int4 = list_position({0}, {1})
array_positions(T[], T) int4[] = pg_positions({0}, {1})
array_remove(T[], T) T[] = list_filter({0}, lambda r: r IS DISTINCT FROM {1})
array_replace(T[], T, T) T[] = list_transform({0}, lambda r: CASE WHEN r IS DISTINCT FROM {1} THEN r ELSE {2} END)
trim_array(T[], int4) T[] = CASE WHEN {0} IS NOT NULL AND {1} NOT BETWEEN 0 AND len({0})
    THEN error('[2202E] the number of elements to trim must be between 0 and ' || len({0}))
    ELSE list_slice({0}, 1, len({0}) - {1}) END
width_bucket(T, T[]) int4 = CASE WHEN {0} IS NULL THEN NULL
    WHEN list_count({1}) < len({1}) THEN error('[22004] thresholds array must not contain NULLs')
    WHEN {1} <> list_sort({1}) THEN error('[0A000] thresholds out of order are not supported: sort them')
    ELSE len(list_filter({1}, lambda t: t <= {0})) END
@>(T[], T[]) bool = pg_has_all({0}, {1})
<@(T[], T[]) bool = pg_has_all({1}, {0})
&&(T[], T[]) bool = list_has_any({0}, {1})
unnest(T[]) setof T = {0}
generate_subscripts(T[], int4) setof int4 = CASE {1} WHEN 1 THEN generate_series(1, len({0})) END
generate_series(int4, int4) setof int4 = generate_series({0}, {1})
generate_series(int8, int8) setof int8 = generate_series({0}, {1})
generate_series(int4, int4, int4) setof int4 = CASE WHEN {0} <= {1} IS NOT NULL
    THEN generate_series({0}, {1}, pg_step({2}, 0)) END
generate_series(int8, int8, int8) setof int8 = CASE WHEN {0} <= {1} IS NOT NULL
    THEN generate_series({0}, {1}, pg_step({2}, 0)) END

-- DuckDB's own, for vectors.
list_cosine_similarity list_distance list_inner_product(float8[], float8[]) float8 = {f}({0}, {1})
""")


@form("array_to_string(T[], text) text", "array_to_string(T[], text, text) text")
def _array_to_string(_: Call, array: Expr, separator: Expr, null: Expr | None = None) -> str:
    item = printed(Expr("item", array.type.element or TEXT))
    texts = f"list_transform({array.sql}, lambda item: {item})"
    # Each text gets the separator before it, since DuckDB joins only with a constant.
    joined = "list_aggr(list_transform({0}, lambda t: {1} || coalesce(t, {2})), 'string_agg', '')"
    template = f"CASE WHEN {{0}} IS NOT NULL THEN substr(coalesce({joined}, ''), length({{1}}) + 1) END"
    return fill(template, texts, separator.sql, null.sql if null else "NULL")


@form("generate_series(numeric, numeric) setof numeric", "generate_series(numeric, numeric, numeric) setof numeric")
def _numeric_series(_: Call, *args: Expr) -> Expr:
    kind = numeric(common(args).digits, max([one.type.scale for one in args[::2]]))
    texts = [*[f"{one.sql}::VARCHAR" for one in args], "'1'"][:3]
    return Expr(f"unnest(CAST(pg_decimal_series({', '.join(texts)}) AS {kind.array.engine}))", kind)


@helper("VARCHAR", "VARCHAR", "VARCHAR", "VARCHAR[]")
def _decimal_series(*texts: str) -> list[str]:
    start, stop, step = map(Decimal, texts)
    if not step:
        raise Refused("step size cannot equal zero", "22023")
    steps = WIDE.divide(WIDE.subtract(stop, start), step)
    require(steps < _SERIES_MAX, f"a series of over {_SERIES_MAX} numerics", "multiply a series of integers")
    return [f"{WIDE.fma(step, at, start):f}" for at in range(int(steps) + 1 if steps >= 0 else 0)]
