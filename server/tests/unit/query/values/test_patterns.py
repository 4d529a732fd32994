from __future__ import annotations

import re
import time
from collections.abc import Iterator

import pytest
from hypothesis import given
from hypothesis import strategies as st

from themis_server.query.errors import Number, QueryError
from themis_server.query.values.patterns import (
    InvalidPattern,
    call_with_timeout,
    compile_regex,
    like,
    set_match_timeout,
)


@pytest.fixture
def _short_limit() -> Iterator[None]:
    set_match_timeout(0.05)
    yield
    set_match_timeout(1.0)


@pytest.mark.medium
@given(st.text(alphabet="ab\n", max_size=8), st.text(alphabet="ab%_", max_size=6), st.booleans())
def test_like_is_what_its_definition_says(text: str, pattern: str, ignores_case: bool) -> None:
    defined = "".join({"%": ".*", "_": "."}.get(character, character) for character in pattern)

    assert like(text, pattern, ignores_case) == bool(re.fullmatch(defined, text, re.DOTALL))


@pytest.mark.parametrize(
    ("text", "pattern", "matches"),
    [
        ("100%", r"100\%", True),
        ("1000", r"100\%", False),
        ("a_b", r"a\_b", True),
        ("axb", r"a\_b", False),
        ("a\\b", r"a\\b", True),
        (r"a\d", r"a\d", True),
        ("a\\", "a\\", True),
        ("a.c", "a.c", True),
        ("abc", "a.c", False),
        ("🥑", "_", True),
        ("foo bar", "foo", False),
        ("", "%", True),
        ("", "_", False),
    ],
)
def test_like_takes_nothing_but_its_two_signs_for_special(text: str, pattern: str, matches: bool) -> None:
    assert like(text, pattern) is matches
    assert like(text.upper(), pattern, True) is matches


@pytest.mark.medium
def test_like_takes_no_longer_where_many_parts_nearly_match() -> None:
    begun = time.process_time()

    assert not like("a" * 10_000, "%a" * 500 + "b%")
    assert not like("a" * 10_000, "%A" * 500 + "b%", True)

    assert time.process_time() - begun < 5


def test_patterns_that_are_too_long_to_keep_work_as_well() -> None:
    assert like("x" * 5000, "x" * 4999 + "_")
    assert not isinstance(compile_regex("x" * 5000), InvalidPattern)


@pytest.mark.usefixtures("_short_limit")
def test_a_regular_expression_that_would_never_end_is_stopped() -> None:
    endless = compile_regex("^(a|aa)+$")
    assert not isinstance(endless, InvalidPattern)

    with pytest.raises(QueryError, match=r"more than 0\.05 s") as stopped:
        call_with_timeout(endless.search, "a" * 200 + "b")

    assert stopped.value.number == Number.RESOURCE_LIMIT


def test_a_process_that_can_be_ended_needs_no_limit() -> None:
    set_match_timeout(None)
    try:
        found = compile_regex("B", ignores_case=True)
        assert not isinstance(found, InvalidPattern)
        assert call_with_timeout(found.search, "abc") is not None
    finally:
        set_match_timeout(1.0)
