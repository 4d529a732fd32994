"""Comparisons, arithmetic and mathematical functions."""

from __future__ import annotations

import decimal
import math
from decimal import Decimal

from themis_server.sql.engine import decimals
from themis_server.sql.engine.decimals import WIDE, WIDTH_MAX, Exact
from themis_server.sql.engine.postgres.values.casts import comparable
from themis_server.sql.engine.postgres.values.errors import Refused, require
from themis_server.sql.engine.postgres.values.runtime import add_macros, helper
from themis_server.sql.engine.postgres.values.signatures import Call, add_signatures, form, function
from themis_server.sql.engine.postgres.values.types import Expr, constant, numeric, typed

add_macros("""
-- The result `r` of two floats, which DuckDB lets overflow and underflow.
pg_finite(r, a, b) = CASE WHEN isinf(r) AND isfinite(a) AND isfinite(b)
    THEN error('[22003] value out of range: overflow') ELSE r END
pg_nonzero(r, a, b) = CASE WHEN r = 0 AND a <> 0 AND b <> 0 AND isfinite(a) AND isfinite(b)
    THEN error('[22003] value out of range: underflow') ELSE pg_finite(r, a, b) END
-- A double as a numeric, where 18 decimals keep its digits.
pg_approximate(d) = invoke(lambda r: CASE WHEN r <> 0 AND abs(r) NOT BETWEEN 1e-6 AND 1e15
    THEN error('[0A000] a numeric result of ' || r || ' is not supported: cast the argument to double precision')
    ELSE printf('%.15g', r) END, d)
""")

add_signatures("""
+ - *(I, I) I = {0} {f} {1}
/(I, I) I = {0} // {1}
% mod(I, I) I = {0} % CASE {1} WHEN -1 THEN 1 ELSE {1} END
& |(I, I) I = {0} {f} {1}
#(I, I) I = xor({0}, {1})
~(I) I = ~ {0}
>>(int4, int4) int4 = {0} >> ({1} & 31)
>>(int8, int4) int8 = {0} >> ({1} & 63)
>>(int2, int4) int2 = {0}::INTEGER >> ({1} & 31)
gcd lcm(int4, int4) int4 = abs({f}({0}::HUGEINT, {1}::HUGEINT))
gcd lcm(int8, int8) int8 = abs({f}({0}::HUGEINT, {1}::HUGEINT))
gcd lcm(numeric, numeric) numeric = refuse
+(N) N = {0}
-(N) N = - {0}
+ -(numeric) same = {f} {0}
abs @(N) N = abs({0})
abs @(numeric) same = abs({0})

+ -(F, F) F = pg_finite({0} {f} {1}, {0}, {1})
*(F, F) F = pg_nonzero({0} * {1}, {0}, {1})
/(F, F) F = CASE WHEN isnan({0}) AND {1} = 0 THEN {0} ELSE pg_nonzero({0} / {1}, {0}, {1}) END
ceil ceiling floor trunc(float8) float8 = {f}({0})
round(float8) float8 = CASE WHEN abs({0} - trunc({0})) = 0.5 THEN 2 * round({0} / 2) ELSE round({0}) END
sign(float8) float8 = sign({0})
ceil ceiling floor trunc sign round(numeric) whole = {f}({0})

sqrt cbrt ln log10 sin cos tan asin acos atan sinh cosh tanh asinh(float8) float8 = {f}({0})
|/(float8) float8 = sqrt({0})
||/(float8) float8 = cbrt({0})
log(float8) float8 = log10({0})
acosh(float8) float8 = CASE WHEN {0} < 1 THEN error('[22003] input is out of range') ELSE acosh({0}) END
atanh(float8) float8 = CASE WHEN isnan({0}) THEN {0} ELSE atanh({0}) END
cot(float8) float8 = CASE WHEN {0} <> 0 THEN 1 / tan({0}) WHEN signbit({0}) THEN '-inf' WHEN {0} = 0 THEN 'inf' END
atan2(float8, float8) float8 = atan2({0}, {1})
degrees(float8) float8 = pg_finite({0} / (pi() / 180), {0}, 1)
radians(float8) float8 = pg_nonzero({0} * (pi() / 180), {0}, 1)
exp(float8) float8 = pg_nonzero(exp({0}), {0}, 1)
^ power pow(float8, float8) float8 = CASE
    WHEN {0} = 0 AND {1} < 0 THEN error('[2201F] zero raised to a negative power is undefined')
    WHEN {0} < 0 AND {1} <> floor({1}) THEN error('[2201F] a negative number raised to a fraction is not real')
    ELSE pg_nonzero(pow({0}, {1}), {0}, {1}) END
pi() float8 = pi()
random() float8 = random()
sqrt ln log10(numeric) numeric = pg_approximate({f}({0}))
exp(numeric) numeric = pg_approximate(greatest(exp({0}), 1e-300 + 0 * {0}))
log(numeric) numeric = pg_approximate(log10({0}))
log(numeric, numeric) numeric = CASE WHEN {0} IS NOT NULL AND {1} IS NOT NULL THEN pg_approximate(ln({1}) / ln({0})) END
width_bucket(float8, float8, float8, int4) int4 = CASE WHEN {0} + {1} + {2} + {3} IS NULL THEN NULL
    WHEN {3} <= 0 OR {1} = {2} OR isnan({0}) OR NOT isfinite({1}) OR NOT isfinite({2})
    THEN error('[2201G] width_bucket needs a number, two finite bounds that differ, and a count above zero')
    WHEN {1} < {2} AND {0} < {1} OR {1} > {2} AND {0} > {1} THEN 0
    WHEN {1} < {2} AND {0} >= {2} OR {1} > {2} AND {0} <= {2} THEN {3} + 1
    ELSE trunc({3} * ({0} - {1}) / ({2} - {1}) + 1) END
""")


@form("= <> < <= > >=(T, T) bool")
def _compare(how: Call, left: Expr, right: Expr) -> str:
    return f"{comparable(left)} {how.name} {right.sql}"


@form("num_nulls num_nonnulls(any...) int4")
def _count_nulls(how: Call, *args: Expr) -> str:
    test = "IS NULL" if how.name == "num_nulls" else "IS NOT NULL"
    require(all(one.type.name != "record" for one in args), f"{how.name} of a row")
    return " + ".join([f"({one.sql} {test})::INTEGER" for one in args])


def exact(expr: Expr) -> Exact:
    """Return a numeric as an operand of `decimals`."""
    return Exact(expr.sql, expr.type.digits, expr.type.scale, expr.value if isinstance(expr.value, str) else None)


def from_exact(result: Exact) -> Expr:
    """Return a result of `decimals` as a numeric."""
    return Expr(result.sql, numeric(result.digits, result.scale))


@form("+ - * / % mod(numeric, numeric) numeric")
def _arithmetic(how: Call, left: Expr, right: Expr) -> Expr:
    return from_exact(decimals.arithmetic(how.name.replace("mod", "%"), exact(left), exact(right)))


@form("round trunc(numeric, int4) numeric")
def _to_places(how: Call, number: Expr, places: Expr) -> Expr:
    digits, scale = number.type.digits + 1, number.type.scale
    if not isinstance(places.value, str) and not callable(places.value):
        rounded = f"pg_quantize({number.sql}::VARCHAR, {places.sql}, {how.name == 'round'})"
        return typed(rounded, numeric(digits, scale))
    count = max(int(constant(places)), -WIDTH_MAX)
    if count >= scale:
        return typed(number.sql, numeric(digits, max(scale, min(count, decimals.QUOTIENT_SCALE))))
    wide = typed(number.sql, numeric(digits, scale)).sql
    return typed(f"{how.name}({wide}, {count})", numeric(digits, max(count, 0)))


@form("trim_scale(numeric) numeric")
def _trim_scale(_: Call, number: Expr) -> Expr:
    return typed(number.sql, numeric(scale=max(number.type.scale, decimals.QUOTIENT_SCALE)))  # shown without zeros


@function("min_scale(numeric) int4")
def _min_scale(number: Decimal) -> int:
    return len(f"{number:f}".partition(".")[2].rstrip("0"))


@helper("VARCHAR", "INTEGER", "BOOLEAN", "VARCHAR")
def _quantize(number: str, places: int, is_rounded: bool) -> str:
    unit = Decimal(1).scaleb(-max(min(places, WIDTH_MAX), -WIDTH_MAX - 1))
    return f"{Decimal(number).quantize(unit, decimal.ROUND_HALF_UP if is_rounded else decimal.ROUND_DOWN, WIDE):f}"


@function("^ power pow(numeric, numeric) numeric")
def _power(base: Decimal, exponent: Decimal) -> Decimal:
    if (not base and exponent < 0) or (base < 0 and exponent != exponent.to_integral_value()):
        raise Refused(f"{base} raised to {exponent} is undefined", "2201F")
    if not base or not exponent:
        return Decimal(not exponent)
    size = math.log10(base.copy_abs()) * float(exponent)
    require(-6 <= size < 20, f"a numeric result near 1e{size:.0f}", "cast the argument to double precision")
    return decimal.Context(prec=45).power(base, exponent)


@function("div(numeric, numeric) whole")
def _whole_quotient(dividend: Decimal, divisor: Decimal) -> Decimal:
    if not divisor:
        raise Refused("division by zero", "22012")
    return WIDE.divide_int(dividend, divisor)


@function("width_bucket(numeric, numeric, numeric, int4) int4")
def _bucket(number: Decimal, low: Decimal, high: Decimal, count: int) -> int:
    if count <= 0 or low == high:
        raise Refused("width_bucket needs two bounds that differ, and a count above zero", "2201G")
    with decimal.localcontext(WIDE):
        share = (number - low) * count / (high - low)
    return 0 if share < 0 else min(int(share), count) + 1


@function("factorial(int8) whole")
def _factorial(number: int) -> str:
    if number < 0:
        raise Refused("the factorial of a negative number is undefined", "22003")
    require(number <= 33, f"a numeric with over {WIDTH_MAX} digits", "use logarithms")
    return str(math.factorial(number))


@function("<<(int4, int4) int4")
def _shifted_int4(number: int, count: int) -> int:
    return ((number << (count & 31)) + 2**31) % 2**32 - 2**31


@function("<<(int8, int4) int8")
def _shifted_int8(number: int, count: int) -> int:
    return ((number << (count & 63)) + 2**63) % 2**64 - 2**63


@function("<<(int2, int4) int2")
def _shifted_int2(number: int, count: int) -> int:
    return ((number << (count & 31)) + 2**15) % 2**16 - 2**15
