"""What the number format of a workbook's cell (ECMA-376, 18.8.31) says about the meaning of its number."""

from __future__ import annotations

import operator
import re
from functools import lru_cache
from typing import Final, NamedTuple

from themis_cli.files.numbers import UNITS

__all__ = ["as_code", "is_duration", "is_time_of_day", "shows_time"]

_TOKEN: Final = re.compile(
    r'"(?P<quoted>[^"]*)"?|\\(?P<escaped>.)|[_*].|(?P<bracket>\[[^\]]*\])|(?P<word>general|am/pm|a/p)|(?P<plain>.)',
    re.IGNORECASE | re.DOTALL,
)
_ELAPSED: Final = re.compile(r"\[(?:h+|m+|s+)\]")
_CONDITION: Final = re.compile(r"\[(<=|>=|<>|<|>|=)(-?[0-9]+(?:\.[0-9]+)?)\]")
_COMPARISONS: Final = {
    "<=": operator.le,
    ">=": operator.ge,
    "<>": operator.ne,
    "<": operator.lt,
    ">": operator.gt,
    "=": operator.eq,
}
_DIGITS: Final = frozenset(("0", "#", "general"))
_OF_QUANTITIES: Final = frozenset((".", ",", "%", "e", "/", "?", "@"))
_THOUSANDS: Final = re.compile(r"#[#0]{0,2}(?:[\s'’.,][#0]{3})+")
"""Groups of digits that some programs spell with literal separators."""


class _Token(NamedTuple):
    text: str
    is_literal: bool


@lru_cache(maxsize=1024)
def _sections(form: str) -> list[list[_Token]]:
    """Split a format at its semicolons. Symbols are in lower case; padding, colors and locales are left out."""
    sections: list[list[_Token]] = [[]]
    for found in _TOKEN.finditer(form):
        text = found[found.lastgroup] if found.lastgroup else ""
        if found.lastgroup in ("quoted", "escaped") or found["plain"] in (*"-+() :$'", "\u00a0"):
            sections[-1].append(_Token(text, True))
        elif text == ";":
            sections.append([])
        elif text and (not found["bracket"] or _ELAPSED.match(text.lower()) or _CONDITION.match(text)):
            is_symbol = not found["plain"] or text.lower() in (*_DIGITS, *_OF_QUANTITIES, *"dmyhs")
            sections[-1].append(_Token(text.lower() if is_symbol else text, not is_symbol))
    return sections


@lru_cache(maxsize=1024)
def _symbols(form: str) -> frozenset[str]:
    return frozenset(token.text for token in _sections(form)[0] if not token.is_literal)


def is_duration(form: str) -> bool:
    """Whether a format shows elapsed time, as `[h]:mm` does."""
    return any(map(_ELAPSED.fullmatch, _symbols(form)))


def shows_time(form: str) -> bool:
    """Whether a format shows hours or seconds."""
    return not _symbols(form).isdisjoint("hs")


def is_time_of_day(form: str) -> bool:
    """Whether a format shows a time without a day."""
    return shows_time(form) and _symbols(form).isdisjoint("dy")


def as_code(number: int, form: str) -> str | None:
    """Return an integer as it is shown, if its format makes an identifier of it: 01067, K-00007, (555) 010-0199."""
    tokens = _code_tokens(form, _section_of(number, form)) if number >= 0 else None
    if tokens is None:
        return None
    digits, shown = str(number) if number else "", list[str]()
    first = next(at for at, token in enumerate(tokens) if not token.is_literal)
    for at, token in reversed(list(enumerate(tokens))):
        if token.is_literal:
            shown.append(token.text)
        else:
            taken, digits = (digits, "") if at == first else (digits[-1:], digits[:-1])
            shown.append(taken or ("" if token.text == "#" else "0"))
    return "".join(reversed(shown)).strip()


def _section_of(number: int, form: str) -> int:
    """Return the first section without a condition that the number fails."""
    for at, tokens in enumerate(_sections(form)):
        conditions = [found for token in tokens if not token.is_literal and (found := _CONDITION.match(token.text))]
        if all(_COMPARISONS[found[1]](number, float(found[2])) for found in conditions):
            return at
    return 0


@lru_cache(maxsize=1024)
def _code_tokens(form: str, section: int) -> list[_Token] | None:
    """Return the literals and the digits of a section; None if it shows a quantity, with or without a unit."""
    tokens = [token for token in _sections(form)[section] if token.is_literal or not _CONDITION.match(token.text)]
    places = [at for at, token in enumerate(tokens) if not token.is_literal]
    if not places or any(tokens[at].text not in _DIGITS for at in places) or re.search(r"\[\$[^-\]]", form):
        return None
    before, body, after = (
        "".join(token.text for token in part).strip()
        for part in (tokens[: places[0]], tokens[places[0] : places[-1] + 1], tokens[places[-1] + 1 :])
    )
    if UNITS.fullmatch(after) or (UNITS.fullmatch(before) and not (len(before) == 1 and before.isalpha())):
        return None
    is_padded = sum(tokens[at].text == "0" for at in places) > 1
    is_divided = places[-1] - places[0] >= len(places) and not _THOUSANDS.fullmatch(body)
    return tokens if is_padded or is_divided or any(map(str.isalpha, before)) else None
