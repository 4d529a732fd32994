"""Parses a column of cells at once, which saves a call in Python for each plainly written cell."""

from __future__ import annotations

import re
from collections.abc import Callable, Sequence, Set
from itertools import filterfalse
from typing import Any, NamedTuple

import msgspec

__all__ = ["Shortcut", "decode_numbers", "parse_column"]


class Shortcut(NamedTuple):
    """A pattern, and a function that gives cells that match it the values that their parser would give them."""

    pattern: re.Pattern[str]
    convert: Callable[[list[str]], list[Any]] = list


def parse_column(
    cells: Sequence[str], parse: Callable[[str], Any], shortcuts: Sequence[Shortcut], exceptions: Set[str] = frozenset()
) -> list[Any]:
    """Return `parse` of each cell. Equal cells share their value, and the `exceptions` take no shortcut."""
    distinct = dict.fromkeys(cells)
    values, rest = {cell: parse(cell) for cell in exceptions if cell in distinct}, list(distinct)
    for pattern, convert in shortcuts:
        rest = list(filterfalse(values.__contains__, rest)) if values else rest
        plain = list(filter(pattern.fullmatch, rest))
        if len(plain) == len(cells):
            return convert(plain)
        values.update(zip(plain, convert(plain), strict=True))
    values.update({cell: parse(cell) for cell in filterfalse(values.__contains__, rest)})
    return list(map(values.__getitem__, cells))


def decode_numbers(cells: list[str], decode: Callable[[str], Any] = msgspec.json.decode) -> list[Any]:
    """Decode numbers that are written as in JSON, but may have a decimal comma."""
    numbers: list[Any] = decode(f"[{' '.join(cells).replace(',', '.').replace(' ', ',')}]")
    return numbers
