"""Arrays.

Positions begin at 0; negative ones, where they are allowed, count from the end.
"""

from __future__ import annotations

from itertools import chain, zip_longest
from typing import Any, Final

from themis_server.query.errors import Number, QueryError
from themis_server.query.functions.arguments import to_integer, warn_not_array
from themis_server.query.functions.registry import function
from themis_server.query.run import Run
from themis_server.query.values.arrays import check_size, distinct, index_of, key_of, keys_of
from themis_server.query.values.casts import to_bool, to_string
from themis_server.query.values.order import equal

_ABSENT: Final = object()


@function("LENGTH", "COUNT", examples={"LENGTH([1, 2, 3])": "3", "LENGTH({a: 1, b: 2})": "2", 'LENGTH("🥑")': "1"})
def length(_run: Run, value: Any) -> Any:
    """Count the elements of an array, the attributes of an object, or the characters of any other value.

    Elements and attributes that are null count too. Null itself and false have the length 0, and true has 1.
    """
    kind = value.__class__
    if kind is list or kind is dict or kind is str:
        return len(value)
    return int(value) if kind is bool else len(to_string(value))


@function("FIRST", examples={"FIRST([1, 2, 3])": "1", "FIRST([])": "null"})
def first(run: Run, array: Any) -> Any:
    """Return the first element of an array; null if it is empty."""
    if array.__class__ is not list:
        return warn_not_array(run, "FIRST", array)
    return array[0] if array else None


@function("LAST", examples={"LAST([1, 2, 3])": "3", "LAST([])": "null"})
def last(run: Run, array: Any) -> Any:
    """Return the last element of an array; null if it is empty."""
    if array.__class__ is not list:
        return warn_not_array(run, "LAST", array)
    return array[-1] if array else None


@function("NTH", examples={'NTH(["a", "b", "c"], 2)': '"c"', 'NTH(["a", "b", "c"], -1)': "null"})
def nth(run: Run, array: Any, position: Any) -> Any:
    """Return the element at a position; null if the position is negative or out of range."""
    if array.__class__ is not list:
        return warn_not_array(run, "NTH", array)
    at = to_integer(position)
    return array[at] if 0 <= at < len(array) else None


@function(
    "POSITION",
    "CONTAINS_ARRAY",
    examples={"POSITION([2, 4, 6], 4)": "true", "POSITION([2, 4, 6], 4, true)": "1", "POSITION([2, 4], 5, true)": "-1"},
)
def position(run: Run, array: Any, search: Any, return_index: Any = False) -> Any:
    """Return whether an array contains a value or, with `return_index`, its first position (-1 if absent)."""
    if array.__class__ is not list:
        return warn_not_array(run, "POSITION", array)
    at = index_of(array, search)
    return at if to_bool(return_index) else at >= 0


@function(
    "APPEND",
    examples={"APPEND([1, 2], [2, 3])": "[1, 2, 2, 3]", "APPEND([1, 2], [2, 3], true)": "[1, 2, 3]"},
)
def append(run: Run, array: Any, values: Any, unique: Any = False) -> Any:
    """Append the elements of a second array; `unique` removes duplicates from the result."""
    added = values if values.__class__ is list else [] if values is None else [values]
    if array is None:
        return added
    if array.__class__ is not list:
        return warn_not_array(run, "APPEND", array)
    if not added:
        return array
    return distinct(chain(array, added)) if to_bool(unique) else array + added


@function("PUSH", examples={"PUSH([1, 2], 3)": "[1, 2, 3]", "PUSH([1, 2], 2, true)": "[1, 2]"})
def push(run: Run, array: Any, value: Any, unique: Any = False) -> Any:
    """Append a value to an array; with `unique`, only if it is not already present."""
    if array is None:
        return [value]
    if array.__class__ is not list:
        return warn_not_array(run, "PUSH", array)
    return array if to_bool(unique) and index_of(array, value) >= 0 else [*array, value]


@function("UNSHIFT", examples={"UNSHIFT([1, 2], 3)": "[3, 1, 2]", "UNSHIFT([1, 2], 2, true)": "[1, 2]"})
def unshift(run: Run, array: Any, value: Any, unique: Any = False) -> Any:
    """Prepend a value to an array; with `unique`, only if it is not already present."""
    if array is None:
        return [value]
    if array.__class__ is not list:
        return warn_not_array(run, "UNSHIFT", array)
    return array if to_bool(unique) and index_of(array, value) >= 0 else [value, *array]


@function("POP", examples={"POP([1, 2, 3])": "[1, 2]", "POP([])": "[]"})
def pop(run: Run, array: Any) -> Any:
    """Return an array without its last element."""
    if array.__class__ is list:
        return array[:-1]
    return None if array is None else warn_not_array(run, "POP", array)


@function("SHIFT", examples={"SHIFT([1, 2, 3])": "[2, 3]", "SHIFT([])": "[]"})
def shift(run: Run, array: Any) -> Any:
    """Return an array without its first element."""
    if array.__class__ is list:
        return array[1:]
    return None if array is None else warn_not_array(run, "SHIFT", array)


@function(
    "SLICE",
    examples={
        "SLICE([1, 2, 3, 4], 1)": "[2, 3, 4]",
        "SLICE([1, 2, 3, 4], -3, 2)": "[2, 3]",
        "SLICE([1, 2, 3, 4], 1, -1)": "[2, 3]",
    },
)
def slice_(run: Run, array: Any, start: Any, length: Any = None) -> Any:
    """Return up to `length` elements from `start`; a negative `length` stops that far from the end."""
    if array.__class__ is not list:
        return warn_not_array(run, "SLICE", array)
    begin = to_integer(start)
    if begin < 0:
        begin = max(begin + len(array), 0)
    if length is None:
        return array[begin:]
    count = to_integer(length)
    return array[begin : begin + count] if count >= 0 else array[begin:count]


@function(
    "REMOVE_VALUE",
    examples={'REMOVE_VALUE(["a", "b", "a"], "a")': '["b"]', 'REMOVE_VALUE(["a", "b", "a"], "a", 1)': '["b", "a"]'},
)
def remove_value(run: Run, array: Any, value: Any, limit: Any = None) -> Any:
    """Remove all occurrences of a value from an array, or the first `limit` of them."""
    if array.__class__ is not list:
        return [] if array is None else warn_not_array(run, "REMOVE_VALUE", array)
    left = len(array) if limit is None else to_integer(limit)
    result: list[Any] = []
    for at, element in enumerate(array):
        if left <= 0:
            return result + array[at:]
        if equal(element, value):
            left -= 1
        else:
            result.append(element)
    return result


@function("REMOVE_VALUES", examples={"REMOVE_VALUES([1, 1, 2, 3], [1, 3])": "[2]"})
def remove_values(run: Run, array: Any, values: Any) -> Any:
    """Return an array without any of several values."""
    if array.__class__ is not list:
        return [] if array is None else warn_not_array(run, "REMOVE_VALUES", array)
    if values.__class__ is not list:
        return array if values is None else warn_not_array(run, "REMOVE_VALUES", values)
    excluded = set(keys_of(values))
    return [element for element in array if key_of(element) not in excluded]


@function("REMOVE_NTH", examples={'REMOVE_NTH(["a", "b", "c"], 1)': '["a", "c"]', "REMOVE_NTH([1, 2], -1)": "[1]"})
def remove_nth(run: Run, array: Any, position: Any) -> Any:
    """Remove the element at a position; the array is unchanged if there is none."""
    if array.__class__ is not list:
        return [] if array is None else warn_not_array(run, "REMOVE_NTH", array)
    at = to_integer(position)
    if at < 0:
        at += len(array)
    return array[:at] + array[at + 1 :] if 0 <= at < len(array) else array


@function(
    "REPLACE_NTH",
    examples={
        'REPLACE_NTH(["a", "b", "c"], 1, "z")': '["a", "z", "c"]',
        'REPLACE_NTH(["a"], 3, "z", "-")': '["a", "-", "-", "z"]',
    },
)
def replace_nth(run: Run, array: Any, position: Any, value: Any, padding: Any = _ABSENT) -> Any:
    """Set the element at a position; beyond the end of the array, the gap is filled with `padding`."""
    if array.__class__ is not list:
        return warn_not_array(run, "REPLACE_NTH", array)
    at, size = to_integer(position), len(array)
    if at < 0:
        at = max(at + size, 0)
    if at <= size:
        return [*array[:at], value, *array[at + 1 :]]
    if padding is _ABSENT:
        raise QueryError(
            Number.FUNCTION_ARGUMENT_TYPE_MISMATCH,
            f"REPLACE_NTH: position {at} is beyond the end of the array; pass a padding value to fill the gap",
        )
    check_size("REPLACE_NTH", at + 1)
    return [*array, *[padding] * (at - size), value]


@function(
    "FLATTEN",
    examples={"FLATTEN([1, [2, [3]]])": "[1, 2, [3]]", "FLATTEN([1, [2, [3]]], 2)": "[1, 2, 3]"},
)
def flatten(run: Run, array: Any, depth: Any = 1) -> Any:
    """Flatten nested arrays, up to `depth` levels."""
    if array.__class__ is not list:
        return warn_not_array(run, "FLATTEN", array)
    flat = array
    for _ in range(max(to_integer(depth), 1)):
        if list not in set(map(type, flat)):
            break
        flat = list(chain.from_iterable([element if element.__class__ is list else (element,) for element in flat]))
    return flat


@function("INTERLEAVE", examples={"INTERLEAVE([1], [2, 2], [3, 3, 3])": "[1, 2, 3, 2, 3, 3]"})
def interleave(run: Run, first: Any, second: Any, *more: Any) -> Any:
    """Return the first elements of all arrays, then the second ones, and so on."""
    arrays = (first, second, *more)
    for array in arrays:
        if array.__class__ is not list:
            return warn_not_array(run, "INTERLEAVE", array, Number.FUNCTION_ARGUMENT_TYPE_MISMATCH)
    interleaved = chain.from_iterable(zip_longest(*arrays, fillvalue=_ABSENT))
    return [element for element in interleaved if element is not _ABSENT]
