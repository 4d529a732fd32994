"""Limits, options and window bounds may be computed from literals and bind parameters."""

from __future__ import annotations

import pytest

from server.tests.unit.query.helpers import rows
from themis_server.query.errors import Number, QueryError


@pytest.mark.parametrize(
    "text",
    [
        "FOR n IN 0..99 LIMIT @page.number * @page.size, @page.size RETURN n",
        "LET size = @page.size LET skip = size * @page.number FOR n IN 0..99 LIMIT skip, size RETURN n",
        "FOR n IN 0..99 LIMIT PRODUCT(VALUES(@page)), @page.size > 50 ? 50 : @page.size RETURN n",
    ],
)
def test_each_execution_computes_its_own_limit(text):
    for number, size in [(0, 3), (4, 3), (4, 5)]:
        assert rows(text, page={"number": number, "size": size}) == list(range(100))[number * size :][:size]


def test_options_and_window_bounds_are_computed():
    assert rows("FOR n IN 1..3 WINDOW {preceding: @n - 1} AGGREGATE s = SUM(n) RETURN s", n=2) == [1, 3, 5]
    assert rows("REMOVE 'nobody' IN people OPTIONS {ignoreErrors: !@strict}", strict=False) == []


@pytest.mark.parametrize(
    ("limit", "number"),
    [
        *[(one, Number.COMPILE_TIME_OPTIONS) for one in ("n", "m", "RAND()", "DATE_NOW()", "LENGTH(people)")],
        ("1 / 0", Number.DIVISION_BY_ZERO),
        ("1 - 2", Number.NUMBER_OUT_OF_RANGE),
        ("CONCAT(1)", Number.NUMBER_OUT_OF_RANGE),
    ],
)
def test_a_limit_that_is_no_constant_number_is_refused(limit, number):
    with pytest.raises(QueryError) as raised:
        rows(f"FOR n IN 1..3 LET m = n + 1 LIMIT {limit} RETURN n")

    assert raised.value.number == number
