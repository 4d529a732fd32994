"""Classifies a single cell as a number, date, boolean, null marker, JSON or plain text."""

from __future__ import annotations

import re
from typing import Final, Literal, NamedTuple, TypeAlias

import msgspec

from themis_cli.files import dates, numbers

__all__ = [
    "DECLARED_BOOLEANS",
    "EMPTY_STRING",
    "NULL_MARKERS",
    "PLAIN_CELLS",
    "PLAIN_TEXT",
    "CellClass",
    "CellKind",
    "boolean_mapping",
    "classify_cell",
]

CellKind: TypeAlias = Literal["empty", "text", "code", "number", "boolean", "date", "json", "nothing", "error"]


EMPTY_STRING: Final = "\ufdd0"
"""Marks a cell that holds the empty string rather than null. It is a Unicode noncharacter."""


class CellClass(NamedTuple):
    """The classification of a cell.

    Attributes:
        kind: `code` is digits that are not a number (007), `nothing` is a null marker, and `error` is a failed
            spreadsheet formula.
        form: The decimal mark of a number, the possible field orders of a date, or the word itself.
        unit: The unit of a number, or "time" for a date with a time.
    """

    kind: CellKind
    form: str = ""
    unit: str = ""


_EMPTY: Final = CellClass("empty")
_TEXT: Final = CellClass("text")
_CODE: Final = CellClass("code")
_JSON: Final = CellClass("json")
_ERROR: Final = CellClass("error")
_INTEGER: Final = CellClass("number")
_DECIMAL_POINT: Final = CellClass("number", ".")

_TYPED_CHARS_MAX: Final = 60
"""Longer cells are never numbers, dates or keywords."""
_DIGIT: Final = re.compile(r"\d")
_DIGITS: Final = re.compile(r"[+-]?[0-9]+")
_SHORT_INTEGER: Final = re.compile(r"-?(?:0|[1-9][0-9]{0,17})")
_SPREADSHEET_ERROR: Final = re.compile(
    r"#(?:DIV/0!|REF!|VALUE!|NAME\?|NUM!|NULL!|SPILL!|CALC!|WERT!|BEZUG!|ZAHL!|ÜBERLAUF!|VALEUR!|NOM\?|NOMBRE!"
    r"|¡(?:DIV/0|REF|VALOR|NUM|NULO)!|¿NOMBRE\?)|Err:[0-9]{3}"
)

NULL_MARKERS: Final = frozenset(
    ("NA", "N/A", "n/a", "n.a.", "k.A.", "#N/A", "#NV", "NaN", "nan", "NULL", "null", "None", "<NA>", "NaT", "\\N")
)
"""Common markers for a missing value. They can also be real text: NA is Namibia."""

# True/false pairs used by localized spreadsheets and by PostgreSQL.
_PAIRS: Final = (
    ("true", "false"),
    ("wahr", "falsch"),
    ("vrai", "faux"),
    ("verdadero", "falso"),
    ("verdadeiro", "falso"),
    ("vero", "falso"),
    ("waar", "onwaar"),
    ("sant", "falskt"),
    ("prawda", "fałsz"),
    ("t", "f"),
)
DECLARED_BOOLEANS: Final = {
    word: word == pair[0] for pair in (*_PAIRS, ("1", "0"), ("yes", "no"), ("y", "n"), ("ja", "nein")) for word in pair
}
"""The words of a column that is known to be boolean."""
_BOOLEANS: Final = frozenset(word for pair in _PAIRS for word in pair)
_AMBIGUOUS_ALONE: Final = frozenset(("t", "f", "vero", "sant"))
"""Booleans only if their counterpart occurs too; alone they may be a letter, a name or a verb."""

PLAIN_TEXT: Final = re.compile(
    r"(?:[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}"  # a UUID
    r"|(?=[^\W\d_])"  # a letter, which begins neither a keyword, an error, an amount nor a date
    rf"(?:(?=.{{11}})|(?!(?i:{'|'.join(map(re.escape, sorted(NULL_MARKERS | _BOOLEANS)))})\Z))"
    rf"(?!Err:|(?:{numbers.CURRENCIES})[\W\d]|[^0-9]{{1,30}}+(?<= )[0-9][0-9]?[^0-9]++[0-9][0-9])"
    r"[^\u00a0]*+(?<![\s\0]))"
)
PLAIN_CELLS: Final = {
    _TEXT: PLAIN_TEXT,
    _INTEGER: _SHORT_INTEGER,
    _DECIMAL_POINT: re.compile(r"-?(?:0|[1-9][0-9]{0,17})\.(?:[0-9]{1,2}|[0-9]{4,30})"),
    CellClass("number", ","): re.compile(r"-?(?:0|[1-9][0-9]{0,17}),(?:[0-9]{1,2}|[0-9]{4,30})"),
    CellClass("number", ".?"): re.compile(r"-?[1-9][0-9]{0,2}\.[0-9]{3}"),
    CellClass("date", "ymd"): dates.PLAIN_DAY.pattern,
    CellClass("date", "ymd", "time"): dates.PLAIN_TIME.pattern,
}
"""For the common classes, a pattern whose matches certainly have that class, and no no-break space."""


def classify_cell(text: str) -> CellClass:
    """Classify a cell that has been stripped of whitespace."""
    if not text or text == EMPTY_STRING:
        return _EMPTY
    if _SHORT_INTEGER.fullmatch(text):
        return _INTEGER
    if text[0] in "[{":
        return _JSON if _is_json(text) else _TEXT
    if len(text) > _TYPED_CHARS_MAX:
        return _TEXT
    if text in NULL_MARKERS:
        return CellClass("nothing", text)
    if text[0] in "#E" and _SPREADSHEET_ERROR.fullmatch(text):
        return _ERROR
    if not _DIGIT.search(text):
        word = text.lower()
        return CellClass("boolean", word) if word in _BOOLEANS else _TEXT
    number_format = numbers.detect_format(text)
    if number_format is not None:
        return _DECIMAL_POINT if number_format == (".", "") else CellClass("number", *number_format)
    if _DIGITS.fullmatch(text):
        return _CODE
    orders = dates.possible_orders(text)
    return CellClass("date", " ".join(orders), "time" if ":" in text else "") if orders else _TEXT


def boolean_mapping(words: frozenset[str]) -> dict[str, bool] | None:
    """Map a column's words to booleans if they all belong to one true/false pair."""
    for yes, no in _PAIRS:
        if words <= {yes, no} and (len(words) == 2 or words.isdisjoint(_AMBIGUOUS_ALONE)):
            return {yes: True, no: False}
    return None


def _is_json(text: str) -> bool:
    try:
        msgspec.json.decode(text)
    except (msgspec.DecodeError, UnicodeEncodeError, RecursionError):
        return False
    return True
