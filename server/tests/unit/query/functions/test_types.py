from __future__ import annotations

from typing import Any

import pytest

from server.tests.unit.query.functions.helpers import call

ONE_OF_EACH: dict[str, Any] = {"null": None, "bool": False, "number": 1.5, "string": "", "array": [], "object": {}}
CHECKS = {
    "IS_NULL": "null",
    "IS_BOOL": "bool",
    "IS_NUMBER": "number",
    "IS_STRING": "string",
    "IS_ARRAY": "array",
    "IS_LIST": "array",
    "IS_OBJECT": "object",
    "IS_DOCUMENT": "object",
}


@pytest.mark.parametrize("kind", ONE_OF_EACH)
def test_a_value_passes_the_checks_of_its_type_alone(kind: str) -> None:
    value = ONE_OF_EACH[kind]

    assert call("TYPENAME", value) == kind
    assert {check for check in CHECKS if call(check, value)} == {check for check in CHECKS if CHECKS[check] == kind}


@pytest.mark.parametrize(
    ("value", "number"),
    [
        (" \t12.5\n", 12.5),
        ("-7", -7),
        ("1e3", 1000),
        ("0x10", 0),
        ("12 km", 0),
        ("", 0),
        ("1e999", 0),
        (None, 0),
        (True, 1),
        ([["3"]], 3),
        ([1, 2], 0),
        ({"a": 1}, 0),
    ],
)
def test_what_is_no_number_casts_to_0(value: Any, number: float) -> None:
    assert call("TO_NUMBER", value) == number


@pytest.mark.parametrize(
    ("value", "text"),
    [(None, ""), (True, "true"), (1.0, "1"), (2e-7, "2e-7"), (-0.5, "-0.5"), ([1.0, None, "ü"], '[1,null,"ü"]')],
)
def test_numbers_are_written_as_short_as_they_can_be_and_arrays_as_json(value: Any, text: str) -> None:
    assert call("TO_STRING", value) == text


def test_an_array_stays_as_it_is_and_an_object_loses_its_names() -> None:
    assert call("TO_ARRAY", [None]) == [None]
    assert call("TO_LIST", {"b": [1], "a": None}) == [[1], None]
    assert call("TO_ARRAY", None) == []
