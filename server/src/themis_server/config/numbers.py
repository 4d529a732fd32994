"""Parses numbers with optional units: `8080`, `2.5`, `64MiB`, `1h30m`."""

from __future__ import annotations

import re
from decimal import Decimal
from typing import Final

from themis_server.config.settings import Unit

__all__ = ["parse_number", "unit_hint"]

_PLAIN: Final = re.compile(r"[+-]?[0-9]{1,20}(_[0-9]{3})*(\.[0-9]{1,20})?(e[+-]?[0-9]{1,3})?", re.IGNORECASE | re.ASCII)
_PART: Final = re.compile(r"([0-9]{1,20}(?:\.[0-9]{1,20})?)\s*([a-z]+)\s*", re.IGNORECASE | re.ASCII)
_MONTHS_OR_MINUTES: Final = "M"

_SECONDS: Final = {
    "ms": Decimal("0.001"),
    **dict.fromkeys(("s", "sec", "second", "seconds"), Decimal(1)),
    **dict.fromkeys(("m", "min", "minute", "minutes"), Decimal(60)),
    **dict.fromkeys(("h", "hour", "hours"), Decimal(3600)),
    **dict.fromkeys(("d", "day", "days"), Decimal(86_400)),
}
_FACTORS: Final[dict[Unit, dict[str, Decimal]]] = {
    "": {},
    "bytes": {
        "b": Decimal(1),
        **{f"{prefix}i{end}": Decimal(1 << 10 * power) for power, prefix in enumerate("kmgt", 1) for end in ("", "b")},
    },
    "seconds": _SECONDS,
    "milliseconds": {unit: factor * 1000 for unit, factor in _SECONDS.items()},
}


def parse_number(text: str, unit: Unit) -> Decimal | None:
    """Parse `text` as a number in `unit`; return None if it is invalid or ambiguous."""
    if _PLAIN.fullmatch(text):
        return Decimal(text)
    total, end = Decimal(0), 0
    while end < len(text):
        part = _PART.match(text, end)
        factor = None if part is None or part[2] == _MONTHS_OR_MINUTES else _FACTORS[unit].get(part[2].lower())
        if part is None or factor is None:
            return None
        total += Decimal(part[1]) * factor
        end = part.end()
    return total if text else None


def unit_hint(text: str, unit: Unit) -> str:
    """Return a hint for the error message if `text` looks like a number with a unit."""
    part = _PART.fullmatch(text)
    if part is None or not unit:
        return ""
    if unit != "bytes":
        return ", or with a unit: 500ms, 30s, 5min, 2h"
    if re.fullmatch("[kmgt]b?", part[2], re.IGNORECASE):
        prefix = part[2][0].upper()
        return f", or with a unit: {part[1]}{prefix}iB ({part[2]} may be powers of 1000 or of 1024)"
    return ", or with a unit: 64KiB, 8MiB, 1GiB"
