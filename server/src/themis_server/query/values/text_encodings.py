"""Fails a comparison that would misorder a decimal or a duration which is stored as text.

The SDKs store both as numbers. `"5.00"` and `"PT9S"` do not sort among those, and `themis convert` rewrites them. A
string of digits alone may as well be a key or a code, so `comparisons.numeric_strings` handles it.
"""

from __future__ import annotations

import re
from typing import Final

from themis_server.query.errors import MisorderedError, Number
from themis_server.schema.durations import duration_seconds

_CHARACTERS_SHOWN: Final = 40
_DECIMAL: Final = re.compile(r"-?\d+(\.\d+|(\.\d+)?E[+-]\d+)", re.ASCII)
_YEAR_LENGTH: Final = 4


def reject_text_number(text: str, number: object) -> None:
    """Raise `MisorderedError` if a string that is ordered against a number is a decimal or a duration."""
    if _DECIMAL.fullmatch(text):
        kind, alternative = "decimal", ", or compare its TO_NUMBER()"
    elif duration_seconds(text) is not None:
        kind, alternative = "duration", ""
    else:
        return
    raise MisorderedError(
        Number.INVALID_ARITHMETIC_VALUE,
        f'the {kind} "{text[:_CHARACTERS_SHOWN]}" is a string, so it cannot be ordered against the number {number}. '
        "If the query gives it, give a number instead. "
        f"If it is stored, store it as a number with `themis convert COLLECTION --{kind} ATTRIBUTE`{alternative}",
    )


def reject_text_timestamp(digits: str) -> None:
    """Raise `MisorderedError` if a string of digits that is compared with a time is more than a year."""
    if len(digits) > _YEAR_LENGTH:
        raise MisorderedError(
            Number.INVALID_DATE_VALUE,
            f'the string "{digits[:_CHARACTERS_SHOWN]}" is no ISO 8601 time, so it cannot be compared with one. If it '
            "has milliseconds since 1970, compare its TO_NUMBER(), or store it as a number with `themis convert "
            "COLLECTION --decimal ATTRIBUTE`",
        )
