"""Arithmetic.

Arguments are cast to numbers: null and false are 0, true is 1, and a string is its numeric value or 0.
"""

from __future__ import annotations

import math
from decimal import ROUND_FLOOR, Decimal
from typing import Any, Final

from themis_server.query.errors import Number
from themis_server.query.functions.arguments import to_integer, warn_invalid
from themis_server.query.functions.registry import function
from themis_server.query.run import Run
from themis_server.query.values.arrays import check_size, span, span_size
from themis_server.query.values.casts import to_number
from themis_server.query.values.decimals import PLACES_MAX, whole_number
from themis_server.query.values.numbers import ARITHMETIC, calculate, finite, number_of
from themis_server.storage.exact_json import decimal_of

_NO_FRACTION_FROM: Final = 2.0**53
"""From here on floats have no fraction."""


@function("ABS", examples={"ABS(-5)": "5"})
def abs_(run: Run, value: Any) -> Any:
    """Return the absolute value of a number."""
    return finite(run, abs(to_number(value)), "ABS")


@function("CEIL", examples={"CEIL(2.1)": "3", "CEIL(-2.9)": "-2"})
def ceil(_run: Run, value: Any) -> Any:
    """Round a number up to an integer."""
    number = to_number(value)
    return number if _is_large_integer(number) else whole_number(math.ceil(number))


@function("FLOOR", examples={"FLOOR(2.9)": "2", "FLOOR(-2.1)": "-3"})
def floor(_run: Run, value: Any) -> Any:
    """Round a number down to an integer."""
    number = to_number(value)
    return number if _is_large_integer(number) else whole_number(math.floor(number))


@function(
    "ROUND", examples={"ROUND(2.5)": "3", "ROUND(-2.5)": "-2", "ROUND(1.005, 2)": "1.01", "ROUND(1250, -2)": "1300"}
)
def round_(run: Run, value: Any, digits: Any = 0) -> Any:
    """Round a number to an integer, or to some digits after the point; negative digits count before it.

    Halves round up, also those of negative numbers; DECIMAL_ROUND rounds them away from zero.
    """
    number = to_number(value)
    if digits and (places := max(min(to_integer(digits), PLACES_MAX), -PLACES_MAX)):
        if int((exact := decimal_of(number)).as_tuple().exponent) >= -places:
            return number
        whole = ARITHMETIC.add(ARITHMETIC.scaleb(exact, places), Decimal("0.5")).to_integral_value(ROUND_FLOOR)
        return finite(run, number_of(ARITHMETIC.scaleb(whole, -places)), "ROUND")
    if not -_NO_FRACTION_FROM < number < _NO_FRACTION_FROM:
        return number
    below = math.floor(number)
    return below + 1 if number - below >= 0.5 else below


@function("SQRT", examples={"SQRT(9)": "3"})
def sqrt(run: Run, value: Any) -> Any:
    """Return the square root of a number; null for a negative one."""
    number = to_number(value)
    return math.sqrt(number) if number >= 0 else _undefined(run, "SQRT", number)


@function("POW", examples={"POW(2, 4)": "16", "POW(5, -1)": "0.2"})
def pow_(run: Run, base: Any, exponent: Any) -> Any:
    """Return a number to the power of another."""
    base, exponent = to_number(base), to_number(exponent)
    try:
        power = math.pow(base, exponent)
    except OverflowError:
        power = math.inf
    except ValueError:
        return _undefined(run, "POW", base)
    if base.__class__ is exponent.__class__ is int and exponent >= 0 and abs(power) < 2.0**64:
        power = base**exponent  # exact within 64 bits
    return finite(run, power, "POW")


@function("EXP", examples={"EXP(0)": "1", "ROUND(EXP(1) * 1000)": "2718"})
def exp(run: Run, value: Any) -> Any:
    """Return e to the power of a number."""
    try:
        return math.exp(to_number(value))
    except OverflowError:
        return finite(run, math.inf, "EXP")


@function("EXP2", examples={"EXP2(16)": "65536"})
def exp2(run: Run, value: Any) -> Any:
    """Return 2 to the power of a number."""
    try:
        return math.exp2(to_number(value))
    except OverflowError:
        return finite(run, math.inf, "EXP2")


@function("LOG", examples={"LOG(1)": "0", "ROUND(LOG(10) * 1000)": "2303"})
def log(run: Run, value: Any) -> Any:
    """Return the natural logarithm of a number; null unless it is above 0."""
    number = to_number(value)
    return math.log(number) if number > 0 else _undefined(run, "LOG", number)


@function("LOG2", examples={"LOG2(1024)": "10"})
def log2(run: Run, value: Any) -> Any:
    """Return the logarithm of a number to the base 2; null unless it is above 0."""
    number = to_number(value)
    return math.log2(number) if number > 0 else _undefined(run, "LOG2", number)


@function("LOG10", examples={"LOG10(1000)": "3"})
def log10(run: Run, value: Any) -> Any:
    """Return the logarithm of a number to the base 10; null unless it is above 0."""
    number = to_number(value)
    return math.log10(number) if number > 0 else _undefined(run, "LOG10", number)


@function("SIN", examples={"SIN(0)": "0", "SIN(RADIANS(90))": "1"})
def sin(_run: Run, angle: Any) -> Any:
    """Return the sine of an angle in radians."""
    return math.sin(to_number(angle))


@function("COS", examples={"COS(0)": "1"})
def cos(_run: Run, angle: Any) -> Any:
    """Return the cosine of an angle in radians."""
    return math.cos(to_number(angle))


@function("TAN", examples={"TAN(0)": "0"})
def tan(_run: Run, angle: Any) -> Any:
    """Return the tangent of an angle in radians."""
    return math.tan(to_number(angle))


@function("ASIN", examples={"ASIN(1)": "PI() / 2", "ASIN(2)": "null"})
def asin(run: Run, value: Any) -> Any:
    """Return the angle in radians whose sine is a number; null unless it is from -1 to 1."""
    number = to_number(value)
    return math.asin(number) if -1 <= number <= 1 else _undefined(run, "ASIN", number)


@function("ACOS", examples={"ACOS(-1)": "PI()", "ACOS(2)": "null"})
def acos(run: Run, value: Any) -> Any:
    """Return the angle in radians whose cosine is a number; null unless it is from -1 to 1."""
    number = to_number(value)
    return math.acos(number) if -1 <= number <= 1 else _undefined(run, "ACOS", number)


@function("ATAN", examples={"ATAN(0)": "0"})
def atan(_run: Run, value: Any) -> Any:
    """Return the angle in radians whose tangent is a number."""
    return math.atan(to_number(value))


@function("ATAN2", examples={"ATAN2(1, 0)": "PI() / 2"})
def atan2(_run: Run, y: Any, x: Any) -> Any:
    """Return the angle in radians between the x axis and the line to the point (x, y)."""
    return math.atan2(to_number(y), to_number(x))


@function("DEGREES", examples={"DEGREES(PI())": "180"})
def degrees(run: Run, angle: Any) -> Any:
    """Convert radians to degrees."""
    return finite(run, math.degrees(to_number(angle)), "DEGREES")


@function("RADIANS", examples={"RADIANS(180)": "PI()"})
def radians(_run: Run, angle: Any) -> Any:
    """Convert degrees to radians."""
    return math.radians(to_number(angle))


@function("PI", examples={"ROUND(PI() * 100)": "314"})
def pi(_run: Run) -> Any:
    """Return pi."""
    return math.pi


@function("RAND", "RANDOM", pure=False, examples={"RAND() < 1": "true"})
def rand(run: Run) -> Any:
    """Return a random number from 0 up to, but not including, 1."""
    return run.random.random()


@function(
    "RANGE",
    examples={"RANGE(1, 4)": "[1, 2, 3, 4]", "RANGE(10, 1, -4)": "[10, 6, 2]", "RANGE(1, 2, 0.5)": "[1, 1.5, 2]"},
)
def range_(run: Run, start: Any, stop: Any, step: Any = None) -> Any:
    """Return the numbers from `start` to `stop` inclusive; without `step`, ascending or descending integers."""
    if step is None:
        check_size("RANGE", span_size(start, stop))
        return list(span(start, stop))
    first: Any = to_number(start)
    last, by = to_number(stop), to_number(step)
    if not by or (last != first and (last > first) is not (by > 0)):
        return warn_invalid(run, "RANGE", f"a step of {by} does not lead from {first} to {last}")
    steps = (last - first) / by
    check_size("RANGE", int(min(steps, _NO_FRACTION_FROM)) + 1)
    if first.__class__ is last.__class__ is by.__class__ is int:
        return list(range(first, last + (1 if by > 0 else -1), by))
    # Allow for a rounded step: RANGE(0, 2, 2 / 3) has four elements.
    numbers = [
        calculate(ARITHMETIC.add, first, calculate(ARITHMETIC.multiply, by, at)) for at in range(int(steps + 1e-9) + 1)
    ]
    if numbers[-1] > last if by > 0 else numbers[-1] < last:
        numbers[-1] = last
    return numbers


def _is_large_integer(number: float) -> bool:
    return abs(number) >= _NO_FRACTION_FROM and (isinstance(number, int) or number.is_integer())


def _undefined(run: Run, name: str, number: float) -> Any:
    return run.warn(Number.INVALID_ARITHMETIC_VALUE, f"{name} is not defined for {number}")
