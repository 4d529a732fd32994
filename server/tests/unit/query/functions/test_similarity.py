from __future__ import annotations

import pytest
from hypothesis import given
from hypothesis import strategies as st

from server.tests.unit.query.functions.helpers import call, warned
from themis_server.query.errors import Number, QueryError

WORDS = st.text(alphabet="abc", max_size=6)


@pytest.mark.medium
@given(WORDS, WORDS, WORDS)
def test_distances_are_those_of_a_metric(one: str, two: str, three: str) -> None:
    direct = call("LEVENSHTEIN_DISTANCE", one, three)

    assert (direct == 0) == (one == three)
    assert direct == call("LEVENSHTEIN_DISTANCE", three, one)
    assert direct <= call("LEVENSHTEIN_DISTANCE", one, two) + call("LEVENSHTEIN_DISTANCE", two, three)


@pytest.mark.parametrize(
    ("one", "two", "distance"),
    [("", "abc", 3), ("ab", "ba", 1), ("ca", "abc", 2), ("a cat", "an act", 2), ("ö", "o", 1), ("abcd", "badc", 2)],
)
def test_swapped_neighbours_are_one_change(one: str, two: str, distance: int) -> None:
    assert call("LEVENSHTEIN_DISTANCE", one, two) == distance


@pytest.mark.parametrize("name", ["LEVENSHTEIN_DISTANCE", "NGRAM_SIMILARITY", "NGRAM_POSITIONAL_SIMILARITY"])
def test_strings_that_take_too_long_to_compare_are_rejected(name: str) -> None:
    size = [] if name == "LEVENSHTEIN_DISTANCE" else [2]
    with pytest.raises(QueryError, match=f"{name}: strings of") as refused:
        call(name, "a" * 10_000, "b" * 10_000, *size)

    assert refused.value.number == Number.RESOURCE_LIMIT


@pytest.mark.parametrize(
    ("word", "sound"),
    [("Ashcraft", "A261"), ("Tymczak", "T522"), ("Pfister", "P236"), ("Lee", "L000"), ("o'Hara", "O600"), ("42", "")],
)
def test_soundex_follows_the_national_archives_rules(word: str, sound: str) -> None:
    assert call("SOUNDEX", word) == call("SOUNDEX", word.lower()) == sound


@pytest.mark.medium
@given(st.text(alphabet="ab", max_size=8), st.text(alphabet="ab", max_size=8), st.integers(1, 4))
def test_partial_agreement_is_never_worse_than_none(one: str, two: str, size: int) -> None:
    whole = call("NGRAM_SIMILARITY", one, two, size)
    in_part = call("NGRAM_POSITIONAL_SIMILARITY", one, two, size)

    assert 0 <= whole <= 1
    assert 0 <= in_part <= 1
    assert call("NGRAM_SIMILARITY", one, one, size) == call("NGRAM_POSITIONAL_SIMILARITY", one, one, size) == 1
    if len(one) <= len(two):
        assert in_part >= whole


def test_pieces_need_strings_and_a_length() -> None:
    for wrong in ((None, "a", 2), ("a", 1, 2), ("a", "a", 0)):
        assert warned("NGRAM_SIMILARITY", *wrong) == Number.FUNCTION_ARGUMENT_TYPE_MISMATCH
