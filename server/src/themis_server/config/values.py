"""Converts and validates one setting value from text or TOML.

Unambiguous variants are accepted (`INFO`, quotes left by an env file, trailing whitespace); anything else is rejected.
"""

from __future__ import annotations

import math
import os
import re
import string
import unicodedata
from collections.abc import Iterable
from decimal import Decimal
from typing import Final

from themis_server.config.numbers import parse_number, unit_hint
from themis_server.config.settings import Setting, Value
from themis_server.quotes import QUOTES, strip_quotes

__all__ = ["InvalidValueError", "from_text", "validate"]

_TRUE: Final = frozenset({"true", "yes", "on", "1"})
_FALSE: Final = frozenset({"false", "no", "off", "0"})
_SYNONYMS: Final = {"warn": "warning"}
_SEPARATORS: Final = re.compile(r"[,\s]+")
_SHOWN_MAX: Final = 80
_AROUND_ITEMS: Final = "".join(QUOTES) + string.whitespace


class InvalidValueError(ValueError):
    """An invalid setting value; the message gives the value and what is allowed."""


def from_text(setting: Setting, text: str) -> Value:
    """Parse `text` (a flag, an environment variable or a TOML string) as the setting's type and validate it.

    List items are separated by commas or whitespace. Raises InvalidValueError.
    """
    plain = strip_quotes(text)
    if setting.choices or setting.kind != "string":
        plain = unicodedata.normalize("NFKC", plain)  # full-width letters and digits, as East Asian keyboards have them
    raw: object = plain
    if setting.kind == "boolean":
        lowered = plain.lower()
        raw = True if lowered in _TRUE else False if lowered in _FALSE else text
    elif setting.kind in ("integer", "number"):
        number = parse_number(plain, setting.unit)
        raw = text if number is None else float(number) if setting.kind == "number" else _int_if_integral(number)
    elif setting.kind == "list of strings":
        listed = plain[1:-1] if plain.startswith("[") and plain.endswith("]") else plain
        raw = _items(_SEPARATORS.split(listed))
    elif setting.choices:
        choice = plain.lower().replace("-", "_")
        raw = _SYNONYMS.get(choice, choice)
    elif setting.verbatim:
        raw = text
    elif setting.path:
        # An earlier release treated quotes as part of the path; keep finding what it created.
        raw = text if os.path.lexists(text) else _expand_home(plain)
    if raw == plain and {plain[:1], plain[-1:]} & QUOTES.keys():
        raise InvalidValueError(f"{_show(setting, text)} is not allowed: it has a quote at one end only")
    return _check_value(setting, raw, text)


def validate(setting: Setting, raw: object) -> Value:
    """Validate a TOML value against the setting's type and bounds and return it in the section's type.

    Raises InvalidValueError.
    """
    if isinstance(raw, str):
        return from_text(setting, raw)
    value = raw
    if setting.kind == "boolean" and raw in (0, 1):
        value = raw == 1
    elif setting.kind == "integer" and isinstance(raw, float):
        value = _int_if_integral(raw)  # programs that fill in templates write 268435456 as 2.68435456e+08
    elif isinstance(raw, list):
        value = _items(raw)
    return _check_value(setting, value, raw)


def _items(listed: Iterable[object]) -> list[object]:
    items = [item.strip(_AROUND_ITEMS) if isinstance(item, str) else item for item in listed]
    return [item for item in items if item != ""]


def _expand_home(path: str) -> str:
    """Expand a leading `~`, as a shell would."""
    return os.path.expanduser(path) if path == "~" or path.startswith("~/") else path


def _int_if_integral(number: float | Decimal) -> object:
    """Return a number as an integer if it is one."""
    return int(number) if math.isfinite(number) and number == int(number) else number


def _check_value(setting: Setting, value: object, raw: object) -> Value:
    """Return `value` if it is valid for the setting; `raw` is the original input, for the message."""
    match setting.kind:
        case "boolean" if isinstance(value, bool):
            return value
        # bool is an int to Python; to an operator `port = true` is a mistake.
        case "integer" if isinstance(value, int) and not isinstance(value, bool) and _within(setting, value):
            return value
        case "number" if isinstance(value, int | float) and not isinstance(value, bool) and _within(setting, value):
            return float(value)
        case "string" if isinstance(value, str) and _accepts_string(setting, value):
            return value
        case "list of strings" if isinstance(value, list) and all(
            isinstance(item, str) and _accepts_string(setting, item) for item in value
        ):
            return tuple(value)
        case _:
            hint = ""
            if isinstance(raw, str) and not setting.secret:
                hint = unit_hint(strip_quotes(raw), setting.unit)
            elif setting.kind == "string" and isinstance(raw, int | float):
                hint = ", in quotes"  # 1_000 and 007 are not what they look like
            raise InvalidValueError(f"{_show(setting, raw)} is not allowed; expected {setting.allowed}{hint}")


def _within(setting: Setting, number: float) -> bool:
    return setting.minimum <= number <= setting.maximum  # never true for NaN


def _accepts_string(setting: Setting, text: str) -> bool:
    if len(text) < setting.length_min or any(unicodedata.category(char) in ("Cc", "Cs") for char in text):
        return False
    if setting.choices and text not in setting.choices:
        return False
    return setting.pattern is None or re.fullmatch(setting.pattern, text) is not None


def _show(setting: Setting, raw: object) -> str:
    if setting.secret:
        return "the given value (hidden)"
    text = repr(raw) if not isinstance(raw, bool) else str(raw).lower()
    return text if len(text) <= _SHOWN_MAX else text[:_SHOWN_MAX] + "..."
