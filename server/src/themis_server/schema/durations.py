"""Reads the ISO 8601 durations that older clients stored. `connect` stores and binds a number of seconds."""

from __future__ import annotations

import re
from typing import Final

_DAY_S: Final = 86_400
_DATE_UNITS_S: Final = {"Y": 365 * _DAY_S, "M": 30 * _DAY_S, "W": 7 * _DAY_S, "D": _DAY_S}
"""Years and months are as long as in pydantic, which writes years."""
_TIME_UNITS_S: Final = {"H": 3600, "M": 60, "S": 1}
_UNITS_S: Final = (*_DATE_UNITS_S.values(), *_TIME_UNITS_S.values())
_DATE, _TIME = [
    "".join([rf"(?:(-?[0-9]{{1,20}}(?:\.[0-9]{{1,20}})?){unit})?" for unit in units])
    for units in (_DATE_UNITS_S, _TIME_UNITS_S)
]
_DURATION: Final = re.compile(rf"-?P(?=.){_DATE}(?:T(?=.){_TIME})?")
"""Java gives each part of a negative duration its own sign."""


def duration_seconds(text: str) -> float | None:
    """Return the length of a duration; None for any other text."""
    if (found := _DURATION.fullmatch(text)) is None:
        return None
    seconds = sum([float(count) * unit_s for count, unit_s in zip(found.groups("0"), _UNITS_S, strict=True)])
    return round(-seconds if text[0] == "-" else seconds, 9)
