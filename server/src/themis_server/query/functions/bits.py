"""Bits.

Operands are unsigned 32-bit integers, from 0 to 4294967295. Anything else gives null and a warning.
"""

from __future__ import annotations

from collections.abc import Callable
from functools import reduce
from operator import and_, or_, xor
from typing import Any, Final

from themis_server.query.functions.arguments import warn_invalid
from themis_server.query.functions.registry import function
from themis_server.query.run import Run
from themis_server.query.values.numbers import BITS_MAX, bits_of

_WIDTH: Final = BITS_MAX.bit_length()


@function("BIT_AND", examples={"BIT_AND([3, 7, 63])": "3", "BIT_AND(127, 255)": "127"})
def bit_and(run: Run, numbers: Any, other: Any = None) -> Any:
    """Return the bitwise AND of two numbers, or of the numbers in an array."""
    return _combined(run, "BIT_AND", and_, numbers, other)


@function("BIT_OR", examples={"BIT_OR([1, 4, 8, 16])": "29", "BIT_OR(1, 2)": "3"})
def bit_or(run: Run, numbers: Any, other: Any = None) -> Any:
    """Return the bitwise OR of two numbers, or of the numbers in an array."""
    return _combined(run, "BIT_OR", or_, numbers, other)


@function("BIT_XOR", examples={"BIT_XOR([3, 7, 63])": "59", "BIT_XOR(255, 257)": "510"})
def bit_xor(run: Run, numbers: Any, other: Any = None) -> Any:
    """Return the bitwise XOR of two numbers, or of the numbers in an array."""
    return _combined(run, "BIT_XOR", xor, numbers, other)


def _combined(run: Run, name: str, combine: Callable[[int, int], int], numbers: Any, other: Any) -> Any:
    if numbers.__class__ is list and other is None:
        bits = [bits_of(element) for element in numbers if element is not None]
    else:
        bits = [bits_of(numbers), bits_of(other)]
    if None in bits:
        return warn_invalid(run, name, f"expected two integers from 0 to {BITS_MAX}, or an array of them")
    return reduce(combine, bits) if bits else None  # type: ignore[arg-type]


@function("BIT_NEGATE", examples={"BIT_NEGATE(3, 4)": "12"})
def bit_negate(run: Run, number: Any, bits: Any) -> Any:
    """Invert a number and keep the lowest `bits` bits."""
    found, width = bits_of(number), bits_of(bits, _WIDTH)
    if found is None or width is None:
        return _warn_invalid_bits(run, "BIT_NEGATE")
    return ~found & ((1 << width) - 1)


@function("BIT_SHIFT_LEFT", examples={"BIT_SHIFT_LEFT(7, 1, 16)": "14"})
def bit_shift_left(run: Run, number: Any, shift: Any, bits: Any) -> Any:
    """Shift a number left and keep the lowest `bits` bits."""
    found, distance, width = bits_of(number), bits_of(shift, _WIDTH), bits_of(bits, _WIDTH)
    if found is None or distance is None or width is None:
        return _warn_invalid_bits(run, "BIT_SHIFT_LEFT")
    return found << distance & ((1 << width) - 1)


@function("BIT_SHIFT_RIGHT", examples={"BIT_SHIFT_RIGHT(33, 1, 16)": "16"})
def bit_shift_right(run: Run, number: Any, shift: Any, bits: Any) -> Any:
    """Shift a number right and keep the lowest `bits` bits."""
    found, distance, width = bits_of(number), bits_of(shift, _WIDTH), bits_of(bits, _WIDTH)
    if found is None or distance is None or width is None:
        return _warn_invalid_bits(run, "BIT_SHIFT_RIGHT")
    return found >> distance & ((1 << width) - 1)


@function("BIT_POPCOUNT", examples={"BIT_POPCOUNT(255)": "8"})
def bit_popcount(run: Run, number: Any) -> Any:
    """Count the bits that are set in a number."""
    found = bits_of(number)
    return _warn_invalid_bits(run, "BIT_POPCOUNT") if found is None else found.bit_count()


@function("BIT_TEST", examples={"BIT_TEST(5, 2)": "true", "BIT_TEST(5, 1)": "false"})
def bit_test(run: Run, number: Any, position: Any) -> Any:
    """Return whether a number's bit at a position is set; the lowest is at 0."""
    found, bit = bits_of(number), bits_of(position, _WIDTH - 1)
    return _warn_invalid_bits(run, "BIT_TEST") if found is None or bit is None else bool(found >> bit & 1)


@function("BIT_CONSTRUCT", examples={"BIT_CONSTRUCT([1, 2, 3])": "14"})
def bit_construct(run: Run, positions: Any) -> Any:
    """Make a number whose bits at the given positions are set."""
    bits = [bits_of(position, _WIDTH - 1) for position in positions] if positions.__class__ is list else [None]
    if None in bits:
        return warn_invalid(run, "BIT_CONSTRUCT", f"expected an array of positions from 0 to {_WIDTH - 1}")
    return reduce(or_, [1 << bit for bit in bits if bit is not None], 0)


@function("BIT_DECONSTRUCT", examples={"BIT_DECONSTRUCT(14)": "[1, 2, 3]"})
def bit_deconstruct(run: Run, number: Any) -> Any:
    """Return the positions of the bits that are set in a number."""
    found = bits_of(number)
    if found is None:
        return _warn_invalid_bits(run, "BIT_DECONSTRUCT")
    return [bit for bit in range(found.bit_length()) if found >> bit & 1]


@function("BIT_FROM_STRING", examples={'BIT_FROM_STRING("0111")': "7"})
def bit_from_string(run: Run, text: Any) -> Any:
    """Parse a string of up to 32 binary digits."""
    if text.__class__ is not str or len(text) > _WIDTH or text.strip("01"):
        return warn_invalid(run, "BIT_FROM_STRING", f"expected a string of up to {_WIDTH} binary digits")
    return int(text or "0", 2)


@function("BIT_TO_STRING", examples={"BIT_TO_STRING(60, 8)": '"00111100"'})
def bit_to_string(run: Run, number: Any, bits: Any) -> Any:
    """Return the lowest `bits` bits of a number as a string of binary digits."""
    found, width = bits_of(number), bits_of(bits, _WIDTH)
    if found is None or width is None:
        return _warn_invalid_bits(run, "BIT_TO_STRING")
    return format(found & ((1 << width) - 1), f"0{width}b") if width else ""


def _warn_invalid_bits(run: Run, name: str) -> Any:
    return warn_invalid(
        run, name, f"numbers must be integers from 0 to {BITS_MAX}, positions and bit counts at most {_WIDTH}"
    )
