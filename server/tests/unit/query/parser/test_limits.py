from __future__ import annotations

import pytest
from hypothesis import given
from hypothesis import strategies as st

from server.tests.unit.query.parser.helpers import parse_error, try_parse, without_offsets
from themis_server.query.errors import Number
from themis_server.query.parser import parse
from themis_server.query.parser.depth import DEPTH_MAX
from themis_server.query.parser.token_stream import NESTING_MAX
from themis_server.query.printer import to_aql

pytestmark = pytest.mark.medium

SIZE = 65_000
"""A little less than the longest text that a server takes."""

BRACKETS = {
    "arrays": ("[", "1", "]"),
    "parentheses": ("(", "1", ")"),
    "objects": ("{a: ", "1", "}"),
    "indexes": ("a[", "1", "]"),
    "calls": ("1 + F(", "1", ")"),
    "filters": ("a[* FILTER ", "1", "]"),
    "quantifiers": ("1 + a[? AT LEAST (", "1", ")]"),
    "choices": ("a ? ", "1", " : 2"),
}

PIECES = [
    *"[]({})-!+*/%.,:?@_$0'\"`´\\=<>&|;# \n\té\x00🥑",
    *("a.", "a[0]", "a[*]", "a[**]", "a[?", "a?", "a?:", "a ? b : ", "[*]", "a,", "a+", "a||", "a=", "a::", "a ", "$a"),
    *("/*", "/**", "/* */", "//", "//\n", '"\\', '\\"', "\\u", '"\\u0041', '"" ', "``", "``.", "@@", "@a "),
    *("0.", "1.", "1..", "..", "...", "1e", "9", "9.9", "0x", "0xF", "0b1", "F(", "{a:", "[...", "{...", "[a,"),
    *(
        "NOT ",
        "x IN ",
        "x IN (",
        "ANY ",
        "a ANY == ",
        "AT LEAST (",
        "a AT LEAST (1) == ",
        "WITH a,",
        "RETURN ",
        "RETURN (",
    ),
    *("FOR ", "FOR a IN ", "FOR a IN a ", "(FOR a IN ", "LET ", "LET a=1 ", "LET [", "LET {a:", "FILTER ", "SORT a "),
    *("COLLECT ", "UPSERT ", "INSERT "),
]


@pytest.mark.parametrize("kind", BRACKETS)
def test_brackets_nest_as_deep_as_the_limit_says(kind: str) -> None:
    opening, inner, closing = BRACKETS[kind]
    text = "RETURN " + opening * (NESTING_MAX - 1) + inner + closing * (NESTING_MAX - 1)

    assert try_parse(text) is not None
    assert parse_error("RETURN " + opening * NESTING_MAX + inner).number == Number.TOO_MUCH_NESTING


def test_subqueries_nest_half_as_deep() -> None:
    deep = NESTING_MAX // 2 - 1

    assert try_parse("RETURN " + "1 + (COLLECT AGGREGATE a = " * deep + "1" + " RETURN a)" * deep) is not None
    assert parse_error("RETURN " + "(FOR a IN " * NESTING_MAX).number == Number.TOO_MUCH_NESTING


@pytest.mark.parametrize("link", [" + a", " || a", ".a", "[0]", "[*]", "[**]", " ? a : a", " ?: a", " ANY == a"])
def test_a_chain_is_read_up_to_the_depth_that_later_stages_bear(link: str) -> None:
    assert try_parse("RETURN a" + link * (DEPTH_MAX - 10)) is not None
    assert parse_error("RETURN a" + link * 5_000).number == Number.TOO_MUCH_NESTING


def test_long_lists_are_no_depth() -> None:
    assert try_parse(f"RETURN [{'1, ' * 10_000}]") is not None
    assert try_parse("LET a = 1 " * 6_000 + "RETURN 1") is not None


@pytest.mark.parametrize("piece", PIECES)
def test_the_longest_and_strangest_texts_are_read_or_rejected(piece: str) -> None:
    # A time that grows with the square of the length would go beyond the time that a test has.
    many = piece * (SIZE // len(piece))
    try_parse(many)
    try_parse(f"RETURN {many}")


@pytest.mark.parametrize("piece", ["/*", "/**", "'\\", '"a\\"', "_", "$", "9", "0x", ".", "`a\\`", "//", " ", "//\n "])
def test_no_token_takes_time_beyond_its_length(piece: str) -> None:
    assert parse_error(piece * 1_000_000).at is not None


@given(st.text())
def test_any_text_is_parsed_or_rejected_with_an_offset(text: str) -> None:
    try_parse(text)
    try_parse(f"RETURN {text}")
    try_parse(f'RETURN "{text}"')


@given(st.lists(st.sampled_from([*PIECES, "1", "a", "b", "RETURN 1", "IN", "INTO users", "RETURN a"]), max_size=12))
def test_any_mixture_of_tokens_is_rejected_or_printed_as_what_it_is(pieces: list[str]) -> None:
    tree = try_parse(" ".join(pieces))

    assert tree is None or without_offsets(parse(to_aql(tree))) == without_offsets(tree)
