"""Properties of every function for arbitrary arguments."""

from __future__ import annotations

from copy import deepcopy
from typing import Any, Final

import msgspec
import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from server.tests.unit.query.functions.helpers import FAMILIES, functions_of, new_run
from themis_server.query.errors import Number, QueryError
from themis_server.query.values.casts import INTEGER_MAX, INTEGER_MIN

pytestmark = pytest.mark.medium

SCALARS = (
    st.none()
    | st.booleans()
    | st.integers(INTEGER_MIN, INTEGER_MAX)
    | st.integers(-3, 12)
    | st.floats(allow_nan=False, allow_infinity=False)
    | st.text(max_size=20)
    | st.sampled_from(
        ["2024-02-29T12:30:00.000Z", "2024", "Europe/Berlin", "days", "P1M", "a.*(b)", "%a_", "users/jane"]
    )
)
VALUES = st.recursive(
    SCALARS, lambda inner: st.lists(inner, max_size=4) | st.dictionaries(st.text(max_size=4), inner, max_size=4)
)
ENDING: Final = frozenset({"FAIL", "ASSERT", "APPLY", "CALL", "SLEEP"})
"""They end a query on purpose, call what does, or take their time."""
CALLABLE = {one.name: one for one in functions_of(FAMILIES) if one.name not in ENDING}


@settings(max_examples=200)
@given(name=st.sampled_from(sorted(CALLABLE)), data=st.data())
def test_a_function_gives_a_value_whatever_it_is_given_and_leaves_that_as_it_was(
    name: str, data: st.DataObject
) -> None:
    function = CALLABLE[name]
    count_max = function.arguments_min + 3 if function.arguments_max is None else function.arguments_max
    count = data.draw(st.integers(function.arguments_min, count_max))
    arguments = data.draw(st.lists(VALUES, min_size=count, max_size=count))
    before = deepcopy(arguments)

    value: Any = None
    refusal = None
    try:
        value = function.call(new_run(), *arguments)
    except QueryError as refused:
        refusal = refused.number

    assert refusal in (None, Number.RESOURCE_LIMIT, Number.BAD_PARAMETER)
    assert arguments == before
    assert msgspec.json.decode(msgspec.json.encode(value)) == value
    for number in [value] if type(value) is int else []:
        assert INTEGER_MIN <= number <= INTEGER_MAX
