"""Upper and lower case as in Unicode 14, whichever version Python has. Indexes store the results on every replica.

`letter_case.json` has ranges of code points: those that each function changes, and those with the properties Cased and
Case_Ignorable. Later versions add to them, and keep the existing mappings.
"""

from __future__ import annotations

import re
from functools import cache
from importlib.resources import files
from typing import Final
from unicodedata import unidata_version

import msgspec

UNICODE_VERSION: Final = "14.0.0"
_IS_NATIVE: Final = unidata_version == UNICODE_VERSION
_SIGMA: Final = "\N{GREEK CAPITAL LETTER SIGMA}"


def lower_case(text: str) -> str:
    """Return a string in lower case."""
    if _IS_NATIVE or text.isascii():
        return text.lower()
    if _SIGMA in text:
        text = _final_sigma().sub("\\1\N{GREEK SMALL LETTER FINAL SIGMA}", text)
    return text.translate(_table("lower"))


def upper_case(text: str) -> str:
    """Return a string in upper case."""
    return text.upper() if _IS_NATIVE or text.isascii() else text.translate(_table("upper"))


def _characters(name: str) -> str:
    ranges = msgspec.json.decode(files(__package__).joinpath("letter_case.json").read_bytes())[name]
    return "".join([chr(point) for bounds in ranges for point in range(*bounds)])


@cache
def _table(function: str) -> dict[int, str]:
    return {ord(character): getattr(character, function)() for character in _characters(function)}


@cache
def _final_sigma() -> re.Pattern[str]:
    """Return the pattern of a sigma at the end of a word: the only mapping that depends on its context."""
    cased, ignorable = [f"[{re.escape(_characters(name))}]" for name in ("cased", "ignorable")]
    return re.compile(f"(?<={cased})({ignorable}*+){_SIGMA}(?!{ignorable}*+{cased})")
