from __future__ import annotations

import math
from fractions import Fraction

import pytest
from hypothesis import example, given
from hypothesis import strategies as st

from server.tests.unit.query.functions.helpers import new_run
from server.tests.unit.query.values.strategies import NUMBERS
from themis_server.query.errors import Number
from themis_server.query.values.numbers import Sum, exact_sum, finite
from themis_server.storage import exact_json


@pytest.mark.parametrize(
    ("calculated", "shown"), [(2**64 - 1, 2**64 - 1), (2**64, 2.0**64), (-(2**64), -(2.0**64)), (0.5, 0.5)]
)
def test_integers_beyond_64_bits_are_floats(calculated: float, shown: float) -> None:
    found = finite(new_run(), calculated, "f")

    assert (found, type(found)) == (shown, type(shown))


@pytest.mark.parametrize("calculated", [math.inf, -math.inf, math.nan, 10**400])
def test_what_no_float_holds_never_comes_out(calculated: float) -> None:
    run = new_run()

    assert finite(run, calculated, "POW") is None
    assert run.warnings == [(Number.NUMBER_OUT_OF_RANGE, "POW: the result is not a finite number")]


@pytest.mark.medium
@given(st.lists(st.lists(NUMBERS, max_size=40), max_size=4))
@example([[7.491136123879724e298, 1.7976931341132022e308, -1.0]])
def test_a_sum_is_exact_however_it_was_put_together(parts: list[list[float]]) -> None:
    exact = sum((Fraction(exact_json.decimal_of(number)) for part in parts for number in part), Fraction())
    whole = Sum()
    for part in parts:
        one = Sum()
        one.add(part)
        whole.add_parts(exact_json.decode(exact_json.encode(one.parts())))

    try:
        rounded = float(exact)
    except OverflowError:
        rounded = math.inf
    for total in (whole.total(), exact_sum([number for part in parts for number in part])):
        assert abs(float(total)) == abs(rounded)
        if all(1e-280 < abs(number) < 1e280 for part in parts for number in part if number):
            assert exact_json.decimal_of(total) == exact
