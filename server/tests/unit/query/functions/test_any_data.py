"""Properties of every function for nearly valid input: extreme numbers, arrays of them, shapes."""

from __future__ import annotations

import math
from contextlib import suppress
from copy import deepcopy
from typing import Any

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from server.tests.unit.query.functions.helpers import functions_of, new_run
from themis_server.query.errors import QueryError
from themis_server.query.functions import arithmetic, arrays, bits, geo, objects, sets, statistics, vectors
from themis_server.query.functions.registry import Function
from themis_server.query.values.casts import INTEGER_MAX, INTEGER_MIN

pytestmark = pytest.mark.medium

NUMBERS = st.sampled_from([INTEGER_MIN, INTEGER_MAX, 1e308, -1e308, 5e-324, 1e17, 0.5]) | st.integers(-40, 40)
PLACES = st.tuples(st.integers(-180, 180), st.integers(-90, 90)).map(list)
RINGS = st.tuples(st.integers(-170, 160), st.integers(-80, 70), st.integers(1, 9)).map(
    lambda at: [[at[0], at[1]], [at[0] + at[2], at[1]], [at[0], at[1] + at[2]], [at[0], at[1]]]
)
SHAPES = (
    st.fixed_dictionaries({"type": st.just("MultiPoint"), "coordinates": st.lists(PLACES, max_size=3)})
    | st.fixed_dictionaries({"type": st.just("LineString"), "coordinates": st.lists(PLACES, max_size=3)})
    | st.fixed_dictionaries({"type": st.just("Polygon"), "coordinates": st.lists(RINGS, max_size=2)})
)
WORDS = st.sampled_from(["", "a", "1", "0101", "wgs84", "interpolation"])
SCALARS = NUMBERS | WORDS | st.none() | st.booleans()
ARGUMENTS = (
    SCALARS
    | st.lists(NUMBERS, max_size=5)
    | st.lists(st.lists(NUMBERS, min_size=2, max_size=2), max_size=3)
    | st.lists(SCALARS, max_size=5)
    | st.dictionaries(WORDS, SCALARS | st.dictionaries(WORDS, SCALARS), max_size=3)
    | PLACES
    | RINGS
    | SHAPES
)
FAMILIES = (arithmetic, arrays, bits, geo, objects, sets, statistics, vectors)


def is_valid_value(value: Any) -> bool:
    if isinstance(value, float):
        return math.isfinite(value)
    if isinstance(value, int):
        return INTEGER_MIN <= value <= INTEGER_MAX
    if isinstance(value, list):
        return all(map(is_valid_value, value))
    return (
        all(map(is_valid_value, value.values())) if isinstance(value, dict) else value is None or isinstance(value, str)
    )


@pytest.mark.parametrize("function", [pytest.param(one, id=one.name) for one in functions_of(FAMILIES)])
@settings(max_examples=40)
@given(data=st.data())
def test_a_function_returns_a_valid_value_and_does_not_mutate_its_arguments(
    function: Function, data: st.DataObject
) -> None:
    most = function.arguments_min + 2 if function.arguments_max is None else function.arguments_max
    arguments = data.draw(st.lists(ARGUMENTS, min_size=function.arguments_min, max_size=most))
    before = deepcopy(arguments)

    value = None
    with suppress(QueryError):
        value = function.call(new_run(), *arguments)

    assert is_valid_value(value)
    assert arguments == before
