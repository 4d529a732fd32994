"""Exact arithmetic on decimals, as DuckDB's SQL. Both dialects use it.

DuckDB's own `/` and `avg` give doubles, and its products of 18 digits overflow. Each function here evaluates its
operands once, and a result that does not fit its type is an error.
"""

from __future__ import annotations

import decimal
import re
from decimal import Decimal
from typing import Final, NamedTuple

import duckdb
from duckdb.sqltypes import VARCHAR

WIDTH_MAX: Final = 38
QUOTIENT_SCALE: Final = 18
"""The decimals of a quotient, and of a number whose scale is known only from its values."""
WIDE: Final = decimal.Context(prec=120, rounding=decimal.ROUND_HALF_UP)
"""Holds any product or quotient of two of DuckDB's decimals."""

_NARROW_WIDTH: Final = 18
"""Up to this width, DuckDB computes in 64 bits."""
_PRODUCT_SCALE_MAX: Final = QUOTIENT_SCALE + 4
"""A product with more decimals is rounded, to leave room before its point."""
_COUNT_DIGITS: Final = 19


class Exact(NamedTuple):
    """An expression whose type is an integer or a decimal."""

    sql: str
    digits: int
    """Before the point."""
    scale: int
    constant: str | None = None
    """Its text, if it is a literal."""


def decimal_type(digits: int, scale: int) -> str:
    """Return DuckDB's name of a type, with as many of the digits as fit beside the decimals."""
    return f"DECIMAL({max(min(digits + scale, WIDTH_MAX), 1)},{scale})"


def cast(sql: str, digits: int, scale: int) -> Exact:
    """Return an expression as a decimal, with as many of the digits as fit beside the decimals."""
    return Exact(f"CAST({sql} AS {decimal_type(digits, scale)})", min(digits, WIDTH_MAX - scale), scale)


def additive(operator: str, left: Exact, right: Exact) -> Exact:
    """Return the result of `+`, `-` or `%`. Beside a type of 38 digits, DuckDB's own would drop decimals."""
    digits, scale = max(left.digits, right.digits) + 1, max(left.scale, right.scale)
    return cast(f"{cast(left.sql, digits, scale).sql} {operator} {cast(right.sql, digits, scale).sql}", digits, scale)


def product(left: Exact, right: Exact) -> Exact:
    """Return a product."""
    digits, scale = left.digits + right.digits, left.scale + right.scale
    if scale > _PRODUCT_SCALE_MAX:
        return cast(_in_python("*", left.sql, right.sql), digits, max(QUOTIENT_SCALE, left.scale, right.scale))
    first = cast(left.sql, left.digits if digits + scale <= _NARROW_WIDTH else WIDTH_MAX, left.scale)
    return cast(f"{first.sql} * {cast(right.sql, right.digits, right.scale).sql}", digits, scale)


def power(base: Exact, exponent: int) -> Exact | None:
    """Return a power, unless it would be rounded, or is one of an integer that may overflow."""
    if base.scale * exponent > _PRODUCT_SCALE_MAX or (not base.scale and base.digits * exponent > WIDTH_MAX):
        return None
    result = cast("CASE WHEN base IS NOT NULL THEN 1 END", 1, 0) if exponent < 2 else base._replace(sql="base")
    for _ in range(exponent if exponent < 2 else exponent - 1):
        result = product(result, base._replace(sql="base"))
    return result._replace(sql=f"invoke(lambda base: {result.sql}, {base.sql})")


def floored(dividend: Exact, divisor: Exact, *, is_remainder: bool) -> Exact:
    """Return a quotient that is rounded down, or its remainder, which has the sign of the divisor."""
    left, right = dividend._replace(sql="dividend"), divisor._replace(sql="divisor")
    result = additive("%", additive("+", additive("%", left, right), right), right)
    if not is_remainder:
        whole = quotient(additive("-", left, result), right)
        result = cast(f"round({whole.sql})", whole.digits, 0)
    return result._replace(sql=f"invoke(lambda dividend, divisor: {result.sql}, {dividend.sql}, {divisor.sql})")


def quotient(dividend: Exact, divisor: Exact) -> Exact:
    """Return a quotient with 18 decimals, or with fewer if that is exact."""
    if re.fullmatch("10{1,6}", divisor.constant or "") and dividend.scale < 12:  # a product is far cheaper
        places = len(divisor.constant or "") - 1
        return product(dividend, Exact(f"'0.{'1':0>{places}}'", 0, places))
    digits, scale = dividend.digits + divisor.scale, max(QUOTIENT_SCALE, dividend.scale, divisor.scale)
    room = WIDTH_MAX - QUOTIENT_SCALE - divisor.scale  # the digits of the largest dividend that DuckDB divides

    def natively(left: str, right: str) -> str:
        left = cast(left, min(dividend.digits, room), dividend.scale).sql
        return f"decimal_division({left}, {cast(right, divisor.digits, divisor.scale).sql}, {QUOTIENT_SCALE})"

    if scale > QUOTIENT_SCALE:
        return cast(_in_python("/", dividend.sql, divisor.sql), digits, scale)
    if dividend.digits <= room:
        return cast(natively(dividend.sql, divisor.sql), digits, scale)
    small, large = (cast(way, digits, scale).sql for way in (natively("p", "q"), _in_python("/", "p", "q")))
    either = f"CASE WHEN p > -1{'0' * room} AND p < 1{'0' * room} THEN {small} ELSE {large} END"
    return cast(f"invoke(lambda p, q: {either}, {dividend.sql}, {divisor.sql})", digits, scale)


def average(total: str, count: str, scale: int) -> Exact:
    """Return an average, from the `sum` and the `count` of values with `scale` decimals."""
    return quotient(Exact(total, WIDTH_MAX - scale, scale), Exact(f"nullif({count}, 0)", _COUNT_DIGITS, 0))


def arithmetic(operator: str, left: Exact, right: Exact) -> Exact:
    """Return the result of `+`, `-`, `*`, `/` or `%`."""
    if operator == "*":
        return product(left, right)
    return quotient(left, right) if operator == "/" else additive(operator, left, right)


def install(connection: duckdb.DuckDBPyConnection) -> None:
    """Give a DuckDB the function that computes what exceeds its 38 digits on the way."""
    connection.create_function("wide_arithmetic", _wide_arithmetic, [VARCHAR] * 3, VARCHAR)


def _in_python(operator: str, left: str, right: str) -> str:
    return f"wide_arithmetic('{operator}', CAST({left} AS VARCHAR), CAST({right} AS VARCHAR))"


def _wide_arithmetic(operator: str, left: str, right: str) -> str:
    if operator == "/" and not Decimal(right):
        raise ZeroDivisionError("Division by zero")
    result = (WIDE.divide if operator == "/" else WIDE.multiply)(Decimal(left), Decimal(right))
    return f"{result:.{WIDTH_MAX + 1}f}"
