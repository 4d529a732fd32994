"""Makes the range comparisons of filters order instants by time.

An instant has three fractional digits, or nine if it needs them. As text, the instants of one millisecond are in the
order `.123000000Z`, `.123000001Z`, ..., `.123Z`, although the last one equals the first.
"""

from __future__ import annotations

from typing import Final

from themis_server.query.filters.conditions import RANGES, Comparison, Condition, Junction
from themis_server.query.values.timestamps import split_instant

_AFTER_DIGITS: Final = ":"
_AFTER_ZONE: Final = "["


def by_time(condition: Condition) -> Condition:
    """Return a comparison with an instant as ranges of text, which indexes serve. Other conditions stay."""
    if not isinstance(condition, Comparison) or condition.operator not in RANGES:
        return condition
    names, sign, bound = condition
    if (parts := split_instant(bound)) is None:
        return condition
    millisecond, finer = parts
    cuts_before = sign in (">=", "<")
    if cuts_before and not int(finer):
        return Comparison(names, sign, f"{millisecond}0")
    digits = finer.rstrip("0")  # so that the cut also precedes that time without its zone or its trailing zeros
    cut = millisecond + (f"{digits[:-1]}{int(digits[-1]) - 1}" if cuts_before else finer) + _AFTER_ZONE
    before_whole, after_whole = millisecond + _AFTER_DIGITS, millisecond + _AFTER_ZONE
    if sign in (">", ">="):
        outer, gap = Comparison(names, ">", cut), (before_whole, after_whole)
    else:
        outer, gap = Comparison(names, "<", after_whole), (cut, before_whole)
    return Junction("&&", [outer, Comparison(names, "$outside", gap)])
