"""String similarity."""

from __future__ import annotations

from typing import Any, Final

from themis_server.query.errors import Number, QueryError
from themis_server.query.functions.arguments import to_integer, warn_invalid
from themis_server.query.functions.registry import function
from themis_server.query.run import Run
from themis_server.query.values.casts import to_string

_CELLS_MAX: Final = 1_000_000
"""The limit on the product of two lengths: two strings of 1,000 characters take half a second."""
_SOUNDS: Final = {
    letter: digit
    for letters, digit in (("BFPV", "1"), ("CGJKQSXZ", "2"), ("DT", "3"), ("L", "4"), ("MN", "5"), ("R", "6"))
    for letter in letters
}
_SOUNDEX_LENGTH: Final = 4


def _check_lengths(function: str, one: int, two: int) -> None:
    if one * two > _CELLS_MAX:
        raise QueryError(
            Number.RESOURCE_LIMIT,
            f"{function}: strings of {one:,} and {two:,} characters are too long to compare "
            f"(the product of the lengths is limited to {_CELLS_MAX:,})",
        )


@function(
    "LEVENSHTEIN_DISTANCE",
    examples={'LEVENSHTEIN_DISTANCE("foobar", "bar")': "3", 'LEVENSHTEIN_DISTANCE("trial", "trail")': "1"},
)
def levenshtein_distance(run: Run, text1: Any, text2: Any) -> Any:
    """Return the edit distance of two strings: insertions, deletions, substitutions and transpositions."""
    one, two = to_string(text1), to_string(text2)
    if one == two:
        return 0
    _check_lengths("LEVENSHTEIN_DISTANCE", len(one), len(two))
    return _distance(one, two)


@function(
    "LEVENSHTEIN_MATCH",
    examples={'LEVENSHTEIN_MATCH("trial", "trail", 1)': "true", 'LEVENSHTEIN_MATCH("foobar", "bar", 2)': "false"},
)
def levenshtein_match(run: Run, text: Any, target: Any, distance: Any) -> Any:
    """Return whether the edit distance of two strings is at most `distance`. In a SEARCH it applies to each term."""
    if not isinstance(distance, int | float) or isinstance(distance, bool):
        return warn_invalid(run, "LEVENSHTEIN_MATCH", "the distance must be a number")
    one, two = to_string(text), to_string(target)
    if abs(len(one) - len(two)) > distance or len(set(one).difference(two)) > distance:
        return False
    return levenshtein_distance(run, one, two) <= distance


def _distance(one: str, two: str) -> int:
    """Return the unrestricted Damerau-Levenshtein distance."""
    infinity = len(one) + len(two)
    # One row per prefix of the first string and one column per prefix of the second, plus a sentinel of each.
    last_row_of: dict[str, int] = {}
    rows: list[list[int]] = [[infinity] * (len(two) + 2), [infinity, *range(len(two) + 1)]]
    for row, character in enumerate(one, 1):
        above = rows[row]
        result = [infinity, row]
        last_column = 0
        for column, other in enumerate(two, 1):
            cost = above[column] if character == other else min(above[column], above[column + 1], result[column]) + 1
            swapped_row = last_row_of.get(other, 0)
            swapped = rows[swapped_row][last_column] + (row - swapped_row - 1) + 1 + (column - last_column - 1)
            result.append(min(cost, swapped))
            if character == other:
                last_column = column
        last_row_of[character] = row
        rows.append(result)
    return rows[-1][-1]


@function("SOUNDEX", examples={'SOUNDEX("Robert")': '"R163"', 'SOUNDEX("Rupert")': '"R163"'})
def soundex(run: Run, text: Any) -> Any:
    """Return the Soundex code of an English word: its first letter and three digits."""
    letters = [letter for letter in to_string(text).upper() if "A" <= letter <= "Z"]
    if not letters:
        return ""
    result, before = letters[0], _SOUNDS.get(letters[0])
    for letter in letters[1:]:
        digit = _SOUNDS.get(letter)
        if digit is not None and digit != before:
            result += digit
            if len(result) == _SOUNDEX_LENGTH:
                break
        # Vowels separate consonants with the same code; H and W do not.
        if letter not in "HW":
            before = digit
    return f"{result:0<{_SOUNDEX_LENGTH}}"


@function("NGRAM_SIMILARITY", examples={'NGRAM_SIMILARITY("quick fox", "quick foxx", 3)': "0.875"})
def ngram_similarity(run: Run, text: Any, target: Any, length: Any) -> Any:
    """Return the fraction of the target's n-grams that a string has in the same order, from 0 to 1."""
    return _similarity(run, "NGRAM_SIMILARITY", text, target, length, positional=False)


@function(
    "NGRAM_POSITIONAL_SIMILARITY", examples={'NGRAM_POSITIONAL_SIMILARITY("quick fox", "quick foxx", 3)': "0.875"}
)
def ngram_positional_similarity(run: Run, text1: Any, text2: Any, length: Any) -> Any:
    """Return the positional n-gram similarity of two strings, from 0 to 1.

    N-grams that match at only some positions count partially.
    """
    return _similarity(run, "NGRAM_POSITIONAL_SIMILARITY", text1, text2, length, positional=True)


def _similarity(run: Run, function: str, text: Any, target: Any, length: Any, *, positional: bool) -> Any:
    if text.__class__ is not str or target.__class__ is not str:
        return warn_invalid(run, function, "expected two strings")
    size = to_integer(length)
    if size < 1:
        return warn_invalid(run, function, "the n-gram length must be at least 1")
    # A string shorter than `size` is a single n-gram.
    one = [text[at : at + size] for at in range(max(len(text) - size + 1, 1))]
    two = [target[at : at + size] for at in range(max(len(target) - size + 1, 1))]
    _check_lengths(function, len(one) * (size if positional else 1), len(two))
    best = [0] * (len(two) + 1)
    for ngram in one:
        diagonal = 0
        for column, other in enumerate(two, 1):
            if ngram == other:
                here = diagonal + size
            elif positional:
                here = diagonal + sum([mine == its for mine, its in zip(ngram, other, strict=False)])
            else:
                here = 0
            diagonal = best[column]
            best[column] = max(here, diagonal, best[column - 1])
    return best[-1] / size / (max(len(one), len(two)) if positional else len(two))
