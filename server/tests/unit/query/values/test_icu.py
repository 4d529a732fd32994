from __future__ import annotations

import re

import pytest

from themis_server.query.values.patterns import InvalidPattern, compile_regex


def matches(expression: str, text: str) -> bool:
    found = compile_regex(expression)
    assert not isinstance(found, InvalidPattern), found
    return found.fullmatch(text) is not None


@pytest.mark.parametrize(
    ("expression", "text"),
    [
        (r"\p{Lu}\p{Greek}", "Aα"),
        (r"\x{1F951}\u00e9\x41", "🥑éA"),
        (r"\Qa.b*\E+", "a.b**"),
        (r"\Qa.b", "a.b"),
        (r"(?<word>\w+) \k<word>", "die die"),
        (r"[[a-z]&&[^aeiou]]+", "xyz"),
        (r"[\p{L}--[a-z]]", "Z"),
        (r"[[:alpha:]|~]+", "a|~"),
        (r"[]a]+[^]a]", "]ab"),
        (r"\N{AVOCADO}", "🥑"),
        (r"\cA\e\0101", "\x01\x1bA"),
        (r"a\v\R\h", "a\x0b\r\n\t"),
        (r"[\v]\V", "\u2028a"),
        (r"a++b(?>c)", "aabc"),
        (r"a(?i)b(?-i)c", "aBc"),
        (r"(?x) a b # not (this", "ab"),
        (r"a(?#not this)b", "ab"),
        (r"(?s)a.b", "a\rb"),
        (r"}]", "}]"),
    ],
)
def test_icus_syntax_means_what_icu_says(expression: str, text: str) -> None:
    assert matches(expression, text)


@pytest.mark.parametrize("end", ["\n", "\r", "\r\n", "\u0085", "\u2028"])
def test_lines_end_as_they_do_on_any_system(end: str) -> None:
    found = compile_regex("^b.$")
    several = compile_regex("(?m)^b$")
    assert not isinstance(found, InvalidPattern)
    assert not isinstance(several, InvalidPattern)

    assert found.search(f"bc{end}")
    assert found.search(f"b{end}") is None
    assert several.search(f"a{end}b{end}c")
    assert matches(r"a\Z(?s).*", f"a{end}")
    assert not matches(r"a\z(?s).*", f"a{end}")


@pytest.mark.parametrize(
    ("expression", "why"),
    [
        ("a{e<=1}", "the brace at position 1 must be escaped"),
        ("a{,3}", "the brace at position 1"),
        ("(?R)", r"unknown group type \(\?R at position 0"),
        ("(*FAIL)", "nothing to repeat"),
        (r"\Lx", "unknown escape"),
        (r"\x{110000}", "invalid code point 110000"),
        ("a(b", "a parenthesis is not closed"),
        ("a)b", "unmatched closing parenthesis at position 1"),
        ("a[b", "the bracket at position 1 is not closed"),
        ("(?#a", "a comment is not closed"),
        ("a\\", "ends with a backslash"),
        ("a{1000000000}", "expands to more than 50,000 characters"),
        ("((a{100}){100}){100}", "expands to more than 50,000 characters"),
        ("x" * 50_001, "is longer than 50,000 characters"),
        ("(?:" * 10_000 + ")" * 10_000, "nested too deeply"),
        ("[a" * 10_000 + "]" * 10_000, "nested too deeply"),
    ],
)
def test_what_icu_would_reject_or_no_memory_would_hold_is_rejected(expression: str, why: str) -> None:
    found = compile_regex(expression)

    assert isinstance(found, InvalidPattern)
    assert re.search(why, found.reason)
