from __future__ import annotations

import re
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from server.tests.unit.query.functions.helpers import call, new_run, warned
from themis_server.query.errors import Number, QueryError
from themis_server.query.functions.registry import FUNCTIONS

TEXTS = st.text(alphabet="ab🥑é-", max_size=12)


@pytest.mark.medium
@given(TEXTS, st.integers(0, 15))
def test_a_string_is_its_left_part_and_the_rest(text: str, length: int) -> None:
    assert call("LEFT", text, length) + call("SUBSTRING", text, length) == text
    assert call("SUBSTRING", text, 0, len(text) - length) + call("RIGHT", text, min(length, len(text))) == text


@pytest.mark.parametrize(
    ("arguments", "part"),
    [
        (("🥑é🥑", 1, 1), "é"),
        (("abc", -2), "bc"),
        (("abc", -9, 2), "ab"),
        (("abc", 9), ""),
        (("abc", 1, -1), ""),
        (("abc", 1.9, "1"), "b"),
        ((None, 0), ""),
        ((12345, 1, 2), "23"),
    ],
)
def test_a_part_is_counted_in_characters_and_stays_within_the_string(arguments: tuple[Any, ...], part: str) -> None:
    assert call("SUBSTRING", *arguments) == part


@pytest.mark.parametrize("length", [0, -1, None, "x"])
def test_no_length_gives_no_string(length: Any) -> None:
    assert call("LEFT", "abc", length) == ""
    assert call("RIGHT", "abc", length) == ""


def test_bytes_are_those_of_utf8_and_never_half_a_character() -> None:
    text = "10 € für 1"

    assert call("SUBSTRING_BYTES", text, 3, 3) == "€"
    assert call("SUBSTRING_BYTES", text, 3, 3, 2) == "0 € f"
    assert call("SUBSTRING_BYTES", text, 3, 3, 99, 0) == "10 €"
    assert call("SUBSTRING_BYTES", text, -1) == "1"
    assert warned("SUBSTRING_BYTES", text, 4) == Number.FUNCTION_ARGUMENT_TYPE_MISMATCH
    assert warned("SUBSTRING_BYTES", text, 0, 4) == Number.FUNCTION_ARGUMENT_TYPE_MISMATCH


def test_joining_leaves_out_nulls_and_opens_only_a_single_array() -> None:
    assert call("CONCAT", [None, "a", [None, 1]]) == "a[null,1]"
    assert call("CONCAT", ["a"], "b") == '["a"]b'
    assert call("CONCAT_SEPARATOR", "-", ["a", None, ""]) == "a-"
    assert call("CONCAT_SEPARATOR", None, 1, 2) == "12"


def test_blanks_are_those_of_ascii() -> None:
    assert call("TRIM", "\r\n\t a b\u00a0 ") == "a b\u00a0"
    assert call("TRIM", "xaxbx", "x") == "axb"
    assert call("TRIM", " a ", 2.0) == " a"
    assert call("LTRIM", " a ") + call("RTRIM", " a ") == "a  a"
    assert call("TRIM", " a ", "") == " a "


@pytest.mark.medium
@given(TEXTS, st.sampled_from(["a", "-", "ab", "🥑"]))
def test_parts_joined_again_are_the_string(text: str, separator: str) -> None:
    assert separator.join(call("SPLIT", text, separator)) == text
    assert "".join(call("PARTITION", text, separator)) == text
    assert "".join(call("PARTITION", text, separator, -1)) == text


def test_a_string_is_split_at_any_of_several_separators_and_cut_off_at_the_limit() -> None:
    assert call("SPLIT", "a, b;c", [", ", ";"]) == ["a", "b", "c"]
    assert call("SPLIT", "a, b;c", [", ", ";"], 2) == ["a", "b"]
    assert call("SPLIT", "aé🥑", "", 2) == ["a", "é"]
    assert call("SPLIT", "abc", []) == ["abc"]
    assert call("SPLIT", "abc", "b", 0) == []
    assert call("SPLIT", None, ",") == [""]
    assert warned("SPLIT", "abc", "b", -1) == Number.FUNCTION_ARGUMENT_TYPE_MISMATCH


def test_an_occurrence_is_counted_from_either_end() -> None:
    assert call("PARTITION", "a:b:c", ":", 2) == ["a:b", ":", "c"]
    assert call("PARTITION", "a:b:c", ":", -2) == ["a", ":", "b:c"]
    assert call("PARTITION", "a:b:c", ":", 3) == ["a:b:c", "", ""]
    assert call("PARTITION", "a:b:c", ":", -3) == ["", "", "a:b:c"]
    for wrong in (("a", ""), ("a", None), (1, ":"), ("a", ":", 0), ("a", ":", 1.5)):
        assert warned("PARTITION", *wrong) == Number.FUNCTION_ARGUMENT_TYPE_MISMATCH


def test_strings_are_replaced_in_one_pass() -> None:
    assert call("SUBSTITUTE", "a b", ["a", "b"], ["b", "a"]) == "b a"
    assert call("SUBSTITUTE", "a b c", ["a", "b", "c"], ["x"]) == "x  "
    assert call("SUBSTITUTE", "a b a", ["a", "b"], "x", 2) == "x x a"
    assert call("SUBSTITUTE", "a b", {"a": None, "b": 1}) == " 1"
    assert call("SUBSTITUTE", "aba", {"a": "x"}, 1) == "xba"
    assert call("SUBSTITUTE", "a.c abc", "a.c", "x") == "x abc"
    assert call("SUBSTITUTE", "abc", "") == "abc"
    assert call("SUBSTITUTE", "ab", ["a", "a"], ["x", "y"]) == "xb"
    assert warned("SUBSTITUTE", "abc", "a", ["x"]) == Number.FUNCTION_ARGUMENT_TYPE_MISMATCH
    assert warned("SUBSTITUTE", "abc", "a", "x", -1) == Number.FUNCTION_ARGUMENT_TYPE_MISMATCH


@pytest.mark.parametrize("code", [-1, 0xD800, 0x110000, "65", None])
def test_what_is_no_code_point_is_no_character(code: Any) -> None:
    assert warned("TO_CHAR", code) == Number.FUNCTION_ARGUMENT_TYPE_MISMATCH


def test_only_strings_and_arrays_have_a_reverse() -> None:
    assert call("REVERSE", "aé🥑") == "🥑éa"
    assert warned("REVERSE", 12) == Number.ARRAY_EXPECTED


@pytest.mark.parametrize(
    ("name", "arguments"),
    [
        ("REPEAT", ("x", 1 << 40)),
        ("REPEAT", ("", 1 << 40, "-")),
        ("CONCAT", (["x" * (1 << 20)] * 17,)),
        ("CONCAT_SEPARATOR", ("x" * (1 << 20), [""] * 18)),
        ("SUBSTITUTE", ("x" * 5000, "x", "y" * 5000)),
        ("SUBSTITUTE", ("xz" * 2500, ["x", "z"], "y" * 5000)),
        ("REGEX_REPLACE", ("x" * 5000, "x", "y" * 5000)),
        ("REGEX_REPLACE", ("x" * 6000, "(?=(.*))", "$1")),
    ],
)
def test_a_call_that_would_fill_the_memory_is_rejected(name: str, arguments: tuple[Any, ...]) -> None:
    with pytest.raises(QueryError, match=name) as refused:
        call(name, *arguments)

    assert refused.value.number == Number.RESOURCE_LIMIT


def test_the_limit_counts_what_is_replaced_not_what_could_be() -> None:
    assert call("SUBSTITUTE", "a" + "x" * 9999, "a", "y" * 9999) == "y" * 9999 + "x" * 9999
    assert call("SUBSTITUTE", "ab" + "x" * 9999, ["a", "b"], "y" * 9999) == "y" * 19998 + "x" * 9999
    assert call("REPEAT", "", 1 << 40) == ""


def test_words_are_folded_and_keep_the_shape_of_arrays() -> None:
    assert call("TOKENS", ["Über's Maß: 3.5 l", [""]], "text_de") == [["uber", "mass", "3.5", "l"], [[]]]
    assert warned("TOKENS", 5) == Number.FUNCTION_ARGUMENT_TYPE_MISMATCH
    with pytest.raises(QueryError, match="unknown analyzer text_zh; available: identity"):
        call("TOKENS", "名称", "text_zh")


def test_random_strings_come_from_the_source_of_the_query() -> None:
    tokens = [FUNCTIONS["RANDOM_TOKEN"].call(new_run(), 20) for _ in range(2)]
    uuids = [FUNCTIONS["UUID"].call(new_run()) for _ in range(2)]

    assert tokens[0] == tokens[1]
    assert re.fullmatch(r"[A-Za-z0-9]{20}", tokens[0])
    assert uuids[0] == uuids[1]
    assert re.fullmatch(r"[0-9a-f]{8}-[0-9a-f]{4}-4[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}", uuids[0])
    assert call("RANDOM_TOKEN", 0) == ""
    assert warned("RANDOM_TOKEN", 65_537) == Number.FUNCTION_ARGUMENT_TYPE_MISMATCH
