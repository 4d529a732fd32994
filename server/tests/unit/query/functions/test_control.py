from __future__ import annotations

from typing import Any

import pytest

from server.tests.unit.query.functions.helpers import call, new_run, warned
from themis_server import __version__
from themis_server.query.errors import Number, QueryError
from themis_server.query.functions.registry import FUNCTIONS


def test_the_first_value_of_a_kind_is_chosen() -> None:
    values: tuple[Any, ...] = (None, False, [], {}, [1], {"a": 1})

    assert call("NOT_NULL", *values) is False
    assert call("FIRST_LIST", *values) == []
    assert call("FIRST_DOCUMENT", *values) == {}
    assert call("FIRST_LIST", None) is call("FIRST_DOCUMENT", []) is call("NOT_NULL", None) is None


@pytest.mark.parametrize(
    ("arguments", "is_within"),
    [
        ((3, 1, 5, False, False), True),
        ((5, 1, 5, True, False), False),
        ((5, 1, 5, False, True), True),
        ((1, 1, 1, True, True), True),
        ((1, 1, 1, True, False), False),
        ((3, 5, 1, True, True), False),
        (("b", 1, [], True, True), True),
        ((None, None, 0, True, True), True),
    ],
)
def test_a_range_has_two_ends_of_any_type(arguments: tuple[Any, ...], is_within: bool) -> None:
    assert call("IN_RANGE", *arguments) is is_within


def test_conditions_count_as_true_or_not() -> None:
    assert call("MIN_MATCH", "yes", None, [], 2) is True
    assert call("MIN_MATCH", "yes", None, 0, 2) is False
    assert warned("MIN_MATCH", True) == Number.FUNCTION_ARGUMENT_TYPE_MISMATCH


def test_a_query_fails_or_warns_with_its_own_message() -> None:
    assert call("ASSERT", 1, "no") is True
    for name, arguments, number in (
        ("ASSERT", (0, "too old"), Number.ASSERTION_FAILED),
        ("FAIL", ("too old",), Number.FAIL_CALLED),
        ("CALL", ("fail", "too old"), Number.FAIL_CALLED),
    ):
        with pytest.raises(QueryError, match="too old") as ended:
            call(name, *arguments)
        assert ended.value.number == number

    run = new_run()
    assert FUNCTIONS["WARN"].call(run, None, "too old") is False
    assert run.warnings == [(Number.WARNING_RAISED, "too old")]


def test_only_functions_of_aql_can_be_called_by_name_and_with_the_arguments_that_they_take() -> None:
    assert call("CALL", "concat", 1, 2) == call("APPLY", "CONCAT", [1, 2]) == "12"
    assert call("APPLY", "version") == call("VERSION") == __version__
    for unknown in ("print", "__import__", "os.system", ""):
        assert warned("CALL", unknown) == Number.FUNCTION_NAME_UNKNOWN
    assert warned("CALL", "LEFT", "a") == Number.FUNCTION_ARGUMENT_NUMBER_MISMATCH
    assert warned("CALL", "VERSION", 1) == Number.FUNCTION_ARGUMENT_NUMBER_MISMATCH
    assert warned("APPLY", "LEFT", "a") == Number.ARRAY_EXPECTED
    assert warned("CALL", None) == Number.FUNCTION_ARGUMENT_TYPE_MISMATCH


def test_sleep_is_limited() -> None:
    assert call("SLEEP", 0) is None
    assert warned("SLEEP", -1) == Number.FUNCTION_ARGUMENT_TYPE_MISMATCH
    with pytest.raises(QueryError, match="limit of 60 s"):
        call("SLEEP", 61)


def test_the_optimiser_may_not_work_out_what_has_an_effect() -> None:
    names = ("FAIL", "ASSERT", "WARN", "SLEEP", "CALL", "APPLY", "NOOPT", "UUID", "RANDOM_TOKEN", "DATE_NOW")
    assert not [name for name in names if FUNCTIONS[name].is_pure]
