"""Keys and references."""

from __future__ import annotations

from collections import defaultdict, deque
from functools import lru_cache, partial
from typing import Any, Final

import msgspec
from cachetools import LRUCache

from themis_server.query.functions.arguments import warn_invalid
from themis_server.query.functions.registry import FUNCTIONS, function
from themis_server.query.run import Run
from themis_server.query.values.arrays import key_of
from themis_server.query.values.canonical import Converter, canonical_id, converter, parse_form
from themis_server.schema.keys import key_spellings, spelled_key

_CACHED_LENGTH_MIN: Final = 16
_CACHED_ARRAYS: Final = 8
_KINDS: Final = 'the kind must be "key", "part" or "id"'
SET_FUNCTIONS: Final = frozenset(
    {"UNIQUE", "COUNT_DISTINCT", "UNION_DISTINCT", "INTERSECTION", "MINUS", "OUTERSECTION", "JACCARD", "REMOVE_VALUES"}
)
"""They compare the elements of all their arguments."""
VALUE_FUNCTIONS: Final = frozenset({"REMOVE_VALUE", "PUSH", "UNSHIFT", "APPEND"})
"""They take an array, a value and an option."""


@function("TO_KEY", examples={"TO_KEY(41)": '"41"'})
def to_key(run: Run, value: Any) -> Any:
    """Return the `_key` that an integer, an upper-case UUID or a decomposed name stands for; other values unchanged."""
    return spelled_key(value)


@function("KEY_SPELLINGS", examples={'KEY_SPELLINGS("41")': '["41", 41]'})
def spellings(run: Run, key: Any) -> list[Any]:
    """Return all values whose `TO_KEY` is this key."""
    return [one for one in (key_spellings(key) if key.__class__ is str else [key]) if spelled_key(one) == key]


@function("REFERENCE", examples={'REFERENCE("airports/JFK")': '"airports/5198d141-e581-5341-b238-60bd1b009fb1"'})
def reference(run: Run, id: Any) -> Any:
    """Return the canonical form of an `_id` or URN, which is the same for all references to one document."""
    return _convert_array(run, id, canonical_id) if id.__class__ is list else canonical_id(id, run.store.namespace)


@function("CANONICAL", examples={'CANONICAL(41, "key") == CANONICAL("41", "key")': "true"})
def canonical(run: Run, value: Any, kind: Any) -> Any:
    """Return the form in which a `"key"`, a `"part"` of a composite key or an `"id"` is compared.

    The planner passes the text of a whole `Form` as the kind.
    """
    if kind.__class__ is not str or (convert := _converter(kind)) is None:
        return warn_invalid(run, "CANONICAL", _KINDS)
    return _convert_array(run, value, convert) if value.__class__ is list else convert(value, run.store.namespace)


@function("CALL_CANONICAL", examples={'CALL_CANONICAL("MINUS", "key", [1, 2], ["1"])': "[2]"})
def call_canonical(run: Run, name: Any, kind: Any, *arguments: Any) -> Any:
    """Call a set function so that it compares elements by their `CANONICAL` form, and returns them unchanged."""
    if kind.__class__ is not str or (convert := _converter(kind)) is None:
        return warn_invalid(run, "CALL_CANONICAL", _KINDS)
    called = FUNCTIONS[name] if name.__class__ is str and (name in SET_FUNCTIONS or name in VALUE_FUNCTIONS) else None
    if called is None or not called.arguments_min <= len(arguments) <= (called.arguments_max or len(arguments)):
        return warn_invalid(
            run, "CALL_CANONICAL", "expected the name of a set function, such as MINUS, and its arguments"
        )
    originals: dict[Any, deque[Any]] = defaultdict(deque)

    def remember(element: Any) -> Any:
        found = convert(element, run.store.namespace)
        originals[key_of(found)].append(element)
        return found

    given = list(arguments)
    for at, value in enumerate(arguments if name in SET_FUNCTIONS else arguments[:2]):
        if at and name in VALUE_FUNCTIONS and not (name == "APPEND" and value.__class__ is list):
            given[at] = remember(value)
        elif value.__class__ is list:
            given[at] = list(map(remember, value))
    result = called.call(run, *given)
    return [originals[key_of(one)].popleft() for one in result] if result.__class__ is list else result


@lru_cache(256)
def _converter(kind: str) -> Converter | None:
    try:
        return converter(parse_form(kind))
    except (msgspec.DecodeError, RecursionError):
        return None


def _convert_array(run: Run, array: list[Any], convert: Converter) -> Any:
    """Convert a long array only once, since IN is usually given the same one for all rows."""
    if len(array) < _CACHED_LENGTH_MIN:
        return convert(array, run.store.namespace)
    cache = run.shared(convert, partial(LRUCache[int, tuple[Any, Any]], _CACHED_ARRAYS))
    if (entry := cache.get(id(array))) is None:
        # The entry keeps the array alive, so that no other gets its id.
        cache[id(array)] = entry = (array, convert(array, run.store.namespace))
    return entry[1]
