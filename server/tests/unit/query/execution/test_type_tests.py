"""Generated code tests a value's type in place. That agrees with the functions and the general comparison."""

from __future__ import annotations

import pytest

from server.tests.unit.query.helpers import people, rows, run_by_type, run_for_comparison

VALUES = """[null, false, true, 0, -1.5, 19.90, 0.12345678901234567890123, 123456789012345678901234567890, "", "1",
             [], [null], [[]], [0], {}, {a: null}, {a: 1}]"""


@pytest.mark.parametrize("name", ["NUMBER", "STRING", "ARRAY", "OBJECT"])
def test_a_type_test_agrees_with_the_name_of_the_type(name):
    found = rows(f"FOR v IN {VALUES} RETURN [IS_{name}(v), IS_{name}(v) ? true : false, TYPENAME(v)]")

    assert found == [[kind == name.lower(), kind == name.lower(), kind] for _, _, kind in found]


@pytest.mark.parametrize("operator", ["<", ">="])
@pytest.mark.parametrize("least", ["false", "[]", "{}", "0", "true"])
def test_a_comparison_with_the_least_value_of_a_type_agrees_with_the_general_one(operator, least):
    general = run_by_type(f"FOR v IN {VALUES} RETURN v {operator} NOOPT({least})").rows

    assert run_for_comparison(f"FOR v IN {VALUES} RETURN v {operator} {least}", people()).rows == general
    assert set(general) == {False, True}
