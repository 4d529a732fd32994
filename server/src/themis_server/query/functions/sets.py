"""Sets.

These treat arrays as sets: equal elements count once. Results are in order of first appearance.
"""

from __future__ import annotations

from collections import Counter
from itertools import chain
from typing import Any

from themis_server.query.errors import Number
from themis_server.query.functions.arguments import warn_invalid, warn_not_array
from themis_server.query.functions.registry import function
from themis_server.query.run import Run
from themis_server.query.values.arrays import distinct, key_of, keys_of, ordered


@function("UNIQUE", examples={"UNIQUE([1, 2, 1, 3])": "[1, 2, 3]"})
def unique(run: Run, array: Any) -> Any:
    """Return an array without its duplicates."""
    return distinct(array) if array.__class__ is list else warn_not_array(run, "UNIQUE", array)


@function(
    "UNIQUE_BY",
    examples={
        'UNIQUE_BY([{a: 1, b: 1}, {a: 1, b: 2}, {b: 3}, {b: 4}], "a")[*].b': "[1, 3, 4]",
        'UNIQUE_BY([{a: 1}, {a: 1}, {a: 2}, {a: 3}], "a", 2)[*].a': "[1, 2]",
    },
)
def unique_by(run: Run, array: Any, attribute: Any, limit: Any = None) -> Any:
    """Return the first element for each value of an attribute, and all where it is null; at most `limit` in all."""
    if array.__class__ is not list:
        return warn_not_array(run, "UNIQUE_BY", array)
    if attribute.__class__ is not str or not (limit is None or (limit.__class__ is int and limit >= 0)):
        return warn_invalid(run, "UNIQUE_BY", "expected the name of an attribute, and a whole number from 0")
    firsts: dict[Any, Any] = {}
    for element in array:
        value = element.get(attribute) if isinstance(element, dict) else None
        firsts.setdefault(object() if value is None else key_of(value), element)
    return list(firsts.values())[:limit]


@function("COUNT_DISTINCT", "COUNT_UNIQUE", examples={"COUNT_DISTINCT([1, 2, 1])": "2"})
def count_distinct(run: Run, array: Any) -> Any:
    """Count the distinct elements of an array; null is one."""
    return len(set(keys_of(array))) if array.__class__ is list else warn_not_array(run, "COUNT_DISTINCT", array)


@function("SORTED", examples={'SORTED([8, "a", null, 2])': '[null, 2, 8, "a"]'})
def sorted_(run: Run, array: Any) -> Any:
    """Return the elements of an array in order: null, false, true, numbers, strings, arrays, objects."""
    return ordered(array) if array.__class__ is list else warn_not_array(run, "SORTED", array)


@function("SORTED_UNIQUE", examples={"SORTED_UNIQUE([8, 4, 2, 8, 4])": "[2, 4, 8]"})
def sorted_unique(run: Run, array: Any) -> Any:
    """Return the distinct elements of an array, sorted."""
    return ordered(distinct(array)) if array.__class__ is list else warn_not_array(run, "SORTED_UNIQUE", array)


@function("UNION", examples={"UNION([1, 2], [2, 3])": "[1, 2, 2, 3]"})
def union(run: Run, first: Any, second: Any, *more: Any) -> Any:
    """Return the elements of all arrays, duplicates included."""
    arrays = (first, second, *more)
    return list(chain(*arrays)) if _are_arrays(run, "UNION", arrays) else None


@function(
    "UNION_DISTINCT",
    "UNION_DISTINCT_STABLE",
    examples={"UNION_DISTINCT([1, 2], [2, 3])": "[1, 2, 3]"},
)
def union_distinct(run: Run, first: Any, second: Any, *more: Any) -> Any:
    """Return the distinct elements of all arrays."""
    arrays = (first, second, *more)
    return distinct(chain(*arrays)) if _are_arrays(run, "UNION_DISTINCT", arrays) else None


@function("INTERSECTION", examples={"INTERSECTION([1, 2, 3], [2, 3, 4], [3, 4])": "[3]"})
def intersection(run: Run, first: Any, second: Any, *more: Any) -> Any:
    """Return the elements that are in all of the arrays."""
    if not _are_arrays(run, "INTERSECTION", (first, second, *more)):
        return None
    keys = keys_of(first)
    common = set(keys).intersection(keys_of(second), *map(keys_of, more))
    return list({key: element for key, element in zip(keys, first, strict=True) if key in common}.values())


@function("MINUS", examples={"MINUS([1, 2, 3, 4], [3], [4, 5])": "[1, 2]"})
def minus(run: Run, first: Any, second: Any, *more: Any) -> Any:
    """Return the elements of the first array that are in none of the others."""
    if not _are_arrays(run, "MINUS", (first, second, *more)):
        return None
    excluded = set(keys_of(second)).union(*map(keys_of, more))
    return list(
        {key: element for key, element in zip(keys_of(first), first, strict=True) if key not in excluded}.values()
    )


@function("OUTERSECTION", examples={"OUTERSECTION([1, 2, 3], [2, 3, 4], [3, 4, 5])": "[1, 5]"})
def outersection(run: Run, first: Any, second: Any, *more: Any) -> Any:
    """Return the elements that occur exactly once across all arrays."""
    arrays = (first, second, *more)
    if not _are_arrays(run, "OUTERSECTION", arrays):
        return None
    elements = list(chain(*arrays))
    keys = keys_of(elements)
    times = Counter(keys)
    return [element for key, element in zip(keys, elements, strict=True) if times[key] == 1]


@function("JACCARD", examples={"JACCARD([1, 2, 3, 4], [3, 4, 5, 6])": "2 / 6", "JACCARD([], [])": "1"})
def jaccard(run: Run, first: Any, second: Any) -> Any:
    """Return the Jaccard similarity of two sets: the size of their intersection divided by that of their union."""
    if not _are_arrays(run, "JACCARD", (first, second)):
        return None
    one, two = set(keys_of(first)), set(keys_of(second))
    return len(one & two) / len(one | two) if one or two else 1


def _are_arrays(run: Run, name: str, arrays: tuple[Any, ...]) -> bool:
    for array in arrays:
        if array.__class__ is not list:
            warn_not_array(run, name, array, Number.FUNCTION_ARGUMENT_TYPE_MISMATCH)
            return False
    return True
