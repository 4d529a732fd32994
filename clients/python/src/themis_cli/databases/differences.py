"""The ways in which copied values compare differently than in their source, and the notes that name the columns."""

from __future__ import annotations

from collections.abc import Iterable
from enum import StrEnum

__all__ = ["Difference", "UniqueDifference", "difference_notes", "unique_note"]


class Difference(StrEnum):
    """Why a query may get another answer from a column, and the remedy."""

    FAR_YEARS = "years before 1 or after 9999 do not sort by time"
    KEY_AS_STORED = "the values of a key are not converted, so they do not equal datetimes or booleans"
    DURATION_TEXT = "intervals stay ISO 8601 text, which does not sort by length"
    MONTHS = "a month becomes 30 days, as PostgreSQL compares it; _source_COLUMN has the text of such an interval"
    PADDING = "text is stored without its padding, so compare it with values that have no trailing spaces"
    COLLATION = "text sorts by code point, not by its collation; sort by COLLATION_KEY(text, locale)"
    ENUM = "labels sort as text, not in the order of their enum; sort by POSITION(labels, value, true)"
    DECIMALS_AND_DOUBLES = "a double equals the decimal that it is printed as"
    NOT_FINITE = "NaN, infinities and numbers beyond the range of a double become strings"
    BYTES = "binary data becomes base64, which does not sort by its bytes"
    NESTED = (
        "arrays and objects compare as in AQL, which has its own order, and ignores null attributes and trailing nulls"
    )
    AS_TEXT = "values compare as text, not as their type does"
    MIXED_TYPES = "values have several types, which AQL orders differently, and all of which a range may include"


class UniqueDifference(StrEnum):
    """Why a unique index may accept or refuse other values than the source's."""

    CASE = "it folds the case of all Unicode letters and nothing else, which the source may do differently"
    PADDING = "trailing spaces of new values count"
    DECIMALS_AND_DOUBLES = "a double equals the decimal that it is printed as"
    PRECISION = "new values are not rounded to their type"
    SPELLING = "two spellings of one value are distinct"
    NESTED = "null attributes, the order of attributes and trailing nulls of arrays do not count"
    MIXED_TYPES = "values of different types are equal if their JSON is"
    NULLS = "null counts as missing, so any number of documents may have it"
    NEW_ARRAYS = "a new array counts as one value, not by its elements"
    ONLY_ARRAYS = "only the elements of arrays count, not an empty array, a missing field or a single value"
    FILTERED_ARRAYS = "its filter does not look into arrays"


def difference_notes(found: Iterable[tuple[str, Difference]]) -> list[str]:
    """Return one note for each kind of difference, given pairs of a column and its difference."""
    columns: dict[Difference, dict[str, None]] = {}
    for column, difference in found:
        columns.setdefault(difference, {})[column] = None
    return [f"{', '.join(columns[difference])}: {difference}" for difference in Difference if difference in columns]


def unique_note(what: str, found: Iterable[UniqueDifference | None]) -> list[str]:
    """Return the note for a unique index or a primary key, if it needs one."""
    reasons = "; ".join(dict.fromkeys(filter(None, found)))
    return [f"{what} differs from the source's: {reasons}"] if reasons else []
