"""Aggregates and window functions."""

from __future__ import annotations

from themis_server.sql.engine import decimals
from themis_server.sql.engine.postgres.values.casts import comparable
from themis_server.sql.engine.postgres.values.errors import Refused, require
from themis_server.sql.engine.postgres.values.runtime import add_macros
from themis_server.sql.engine.postgres.values.signatures import Call, add_signatures, form, require_stable
from themis_server.sql.engine.postgres.values.table.numbers import from_exact
from themis_server.sql.engine.postgres.values.types import Expr, constant

add_macros("""
-- DuckDB's sum is infinite also where PostgreSQL's overflows.
pg_total(total) = CASE WHEN isinf(total) THEN error('[0A000] an infinite sum is not supported: filter its values')
    ELSE total END
pg_are_finite(covariance) = CASE WHEN NOT isfinite(covariance)
    THEN error('[0A000] a regression of NaN or of infinite values is not supported: filter them out') ELSE true END
pg_interval_sum(items) = CASE WHEN list_count(items) > 0 THEN [list_sum([pg_months(i) FOR i IN items]),
    list_sum([day(i) FOR i IN items]), list_sum([pg_clock(i) FOR i IN items])]::BIGINT[] END
pg_sorted(items) = list_sort(list_filter(items, lambda i: i IS NOT NULL))
pg_fraction(f) = CASE WHEN f NOT BETWEEN 0 AND 1 THEN error('[22003] percentile ' || f || ' is not between 0 and 1')
    ELSE f END
pg_discrete(items, f) = items[ceil(pg_fraction(f) * len(items))::BIGINT + (f = 0)::BIGINT]
pg_between(items, place) = CASE WHEN place = floor(place) THEN items[place::BIGINT + 1]
    ELSE items[floor(place)::BIGINT + 1]
    + (place - floor(place)) * (items[ceil(place)::BIGINT + 1] - items[floor(place)::BIGINT + 1]) END
pg_between_spans(items, place) = invoke(
    lambda low, high: low + pg_from_parts(pg_multiplied(pg_parts(high - low), place - floor(place))),
    items[floor(place)::BIGINT + 1], items[ceil(place)::BIGINT + 1])
pg_continuous(items, f) = invoke(lambda place: pg_between(items, place), pg_fraction(f) * (len(items) - 1))
""")

add_signatures("""
count() int8 = count[[*]]
count(any) int8 = count[[{0}]]
bool_and bool_or(bool) bool = {f}[[{0}]]
every(bool) bool = bool_and[[{0}]]
bit_and bit_or bit_xor(I) I = {f}[[{0}]]
array_agg(T) T[] = list[[{0}]]
sum(int2) int8 = sum[[{0}]]
sum(int4) int8 = sum[[{0}]]
sum(int8) whole = sum[[{0}]]
sum(numeric) wide = sum[[{0}]]
sum(F) F = pg_total(sum[[{0}]])
avg(F) float8 = pg_total(avg[[{0}]])
sum(interval) interval = pg_from_parts(pg_interval_sum(list[[{0}]]))
avg(interval) interval = invoke(lambda l: pg_from_parts(pg_divided(pg_interval_sum(l), list_count(l))), list[[{0}]])
stddev stddev_pop stddev_samp variance var_pop var_samp(F) float8 = {f}[[{0}]] + 0 * sum[[{0}]]
stddev stddev_pop stddev_samp variance var_pop var_samp(E) numeric = pg_approximate({f}[[{0}]])
covar_pop covar_samp regr_avgx regr_avgy(float8, float8) float8 = {f}[[{0}; {1}]]
regr_count(float8, float8) int8 = regr_count[[{0}; {1}]]
regr_sxx regr_syy regr_sxy(float8, float8) float8 = CASE WHEN pg_are_finite(covar_pop[[{0}; {1}]])
    THEN {f}[[{0}; {1}]] END
regr_slope regr_intercept regr_r2(float8, float8) float8 =
    CASE WHEN pg_are_finite(covar_pop[[{0}; {1}]]) AND regr_sxx[[{0}; {1}]] <> 0 THEN {f}[[{0}; {1}]] END
corr(float8, float8) float8 = CASE WHEN pg_are_finite(covar_pop[[{0}; {1}]])
    AND regr_sxx[[{0}; {1}]] <> 0 AND regr_syy[[{0}; {1}]] <> 0 THEN corr[[{0}; {1}]] END

percentile_cont(float8, float8) ordered float8 = invoke(lambda l: pg_continuous(l, {0}), pg_sorted(list[[{1}]]))
percentile_cont(float8[], float8) ordered float8[] = invoke(lambda l: CASE WHEN len(l) > 0
    THEN list_transform({0}, lambda f: pg_continuous(l, f)) END, pg_sorted(list[[{1}]]))
percentile_cont(float8, interval) ordered interval =
    invoke(lambda l: invoke(lambda place: pg_between_spans(l, place), pg_fraction({0}) * (len(l) - 1)),
    pg_sorted(list[[{1}]]))
percentile_disc(float8, T) ordered T = invoke(lambda l: pg_discrete(l, {0}), pg_sorted(list[[{1}]]))
percentile_disc(float8[], T) ordered T[] = invoke(lambda l: CASE WHEN len(l) > 0
    THEN list_transform({0}, lambda f: pg_discrete(l, f)) END, pg_sorted(list[[{1}]]))
mode(T) ordered T = list_mode(pg_sorted(list[[{0}]]))

row_number rank dense_rank() window int8 = {f}[[]]
percent_rank cume_dist() window float8 = {f}[[]]
first_value last_value lag lead(T) window T = {f}[[{0}]]
lag lead(T, int4) window T = {f}[[{0}; {1}]]
lag lead(T, int4, T) window T = {f}[[{0}; {1}; {2}]]
nth_value(T, int4) window T = nth_value[[{0};
    CASE WHEN {1} < 1 THEN error('[22016] argument of nth_value must be greater than zero') ELSE {1} END]]
""")


@form("ntile(int4) window int4")
def _ntile(how: Call, count: Expr) -> str:
    constant(count)  # PostgreSQL would take that of the first row
    return how.aggregate("ntile", count.sql)


@form("min max(T) aggregate T")
def _extreme(how: Call, value: Expr) -> str:
    if value.type.name in ("bool", "bytea", "uuid"):
        raise Refused(f"the function {how.name}({value.type.name}) does not exist: cast its argument", "42883")
    return how.aggregate(how.name, comparable(value))


@form("avg(E) aggregate numeric")
def _average(how: Call, value: Expr) -> Expr:
    require_stable(how, value)
    total, count = how.aggregate("sum", value.sql), how.aggregate("count", value.sql)
    return from_exact(decimals.average(total, count, value.type.scale))


@form("string_agg(text, text) aggregate text")
def _string_agg(how: Call, text: Expr, separator: Expr) -> str:
    if isinstance(separator.value, str):
        return how.aggregate("string_agg", text.sql, separator.sql)
    require(not how.distinct, "string_agg with DISTINCT and a separator that is no constant", "write it out")
    # DuckDB's separator is a constant, so each text gets its own before it.
    pairs = how.aggregate("list", f"[{text.sql}, coalesce({separator.sql}, '')]")
    joined = "substr(list_aggr(list_transform(l, lambda p: p[2] || p[1]), 'string_agg', ''), length(l[1][2]) + 1)"
    return f"invoke(lambda l: {joined}, list_filter({pairs}, lambda p: p[1] IS NOT NULL))"
