from __future__ import annotations

from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from server.tests.unit.query.functions.helpers import call, new_run, warned
from themis_server.query.errors import Number
from themis_server.query.functions.registry import FUNCTIONS

TEXTS = st.text(alphabet="ab", max_size=8)


@pytest.mark.medium
@given(TEXTS, TEXTS)
def test_a_string_is_found_where_it_begins(text: str, search: str) -> None:
    first, last = call("FIND_FIRST", text, search), call("FIND_LAST", text, search)

    assert call("CONTAINS", text, search, True) == first
    assert call("CONTAINS", text, search) == (first >= 0) == (last >= 0)
    if first >= 0:
        assert call("SUBSTRING", text, first, len(search)) == call("SUBSTRING", text, last, len(search)) == search
        assert first <= last


@pytest.mark.parametrize(
    ("arguments", "first", "last"),
    [
        (("é🥑é", "é"), 0, 2),
        (("foobarbaz", "ba", 4), 6, 6),
        (("foobarbaz", "ba", 0, 3), -1, -1),
        (("foobarbaz", "ba", 0, 4), 3, 3),
        (("foobar", "", 2, 4), 2, 5),
        (("foobar", "", 7), -1, -1),
        (("foobar", "o", -1), -1, -1),
        (("foobar", "o", 3, 1), -1, -1),
        (("foobar", "o", 0, -1), -1, -1),
        (("foobar", "O"), -1, -1),
        (("a", "b", 1 << 62), -1, -1),
    ],
)
def test_start_and_end_are_inclusive(arguments: tuple[Any, ...], first: int, last: int) -> None:
    assert (call("FIND_FIRST", *arguments), call("FIND_LAST", *arguments)) == (first, last)


def test_a_beginning_is_compared_with_strings_only() -> None:
    assert call("STARTS_WITH", "foobar", [], 0) is True
    assert call("STARTS_WITH", "foobar", []) is False
    for wrong in ((None, "a"), ("a", 1), ("a", ["a", None])):
        assert warned("STARTS_WITH", *wrong) == Number.FUNCTION_ARGUMENT_TYPE_MISMATCH


@pytest.mark.parametrize("expression", ["(", "[a", "*", r"\y", "a{2"])
def test_what_is_no_regular_expression_matches_nothing_and_warns(expression: str) -> None:
    run = new_run()

    assert FUNCTIONS["REGEX_TEST"].call(run, "a", expression) is False
    assert [number for number, _ in run.warnings] == [Number.INVALID_REGEX]
    assert warned("REGEX_MATCHES", "a", expression) == Number.INVALID_REGEX
    assert warned("REGEX_SPLIT", "a", expression) == Number.INVALID_REGEX
    assert warned("REGEX_REPLACE", "a", expression, "b") == Number.INVALID_REGEX


def test_a_group_that_took_no_part_in_a_match_is_empty() -> None:
    assert call("REGEX_MATCHES", "b", "(a)?(b)") == ["b", "", "b"]
    assert call("REGEX_SPLIT", "a-b", "(x)?-") == ["a", "", "b"]
    assert call("REGEX_REPLACE", "b", "(a)?b", "<$1>") == "<>"


@pytest.mark.parametrize(
    ("replacement", "text"),
    [
        ("$0$0", "1212 €"),
        ("$1", "1 €"),
        ("$21", "21 €"),
        ("${tens}", "1 €"),
        ("$5", "$5 €"),
        ("${other}", "${other} €"),
        (r"\$1", "$1 €"),
        (r"\\", "\\ €"),
        ("$", "$ €"),
        ("\\", "\\ €"),
    ],
)
def test_a_dollar_sign_stands_for_a_group_if_there_is_one(replacement: str, text: str) -> None:
    assert call("REGEX_REPLACE", "12 €", r"(?<tens>\d)(\d)", replacement) == text


def test_parts_after_the_limit_are_left_out() -> None:
    assert call("REGEX_SPLIT", "a1b2c", r"\d", False, 2) == ["a", "b"]
    assert call("REGEX_SPLIT", "", "x") == [""]
    assert warned("REGEX_SPLIT", "a1b", r"\d", False, -1) == Number.FUNCTION_ARGUMENT_TYPE_MISMATCH
