"""Converts the columns of ISO 8601 strings, which is how dates and times are stored, to Arrow's types for them."""

from __future__ import annotations

import re
from importlib import import_module
from typing import Any, Final

__all__ = ["as_times"]

_DATE: Final = "[0-9]{4}-[0-9]{2}-[0-9]{2}"
_LOCAL: Final = _DATE + r"T[0-9]{2}:[0-9]{2}(:[0-9]{2}(\.[0-9]{1,9})?)?"
_INSTANT: Final = _LOCAL + "(Z|[+-][0-9]{2}:[0-9]{2})"


def as_times(pyarrow: Any, texts: Any) -> Any:
    """Return a column of strings as dates, local times or instants if all are of that kind, and otherwise as it is."""
    if texts.null_count == len(texts):
        return texts
    compute = import_module("pyarrow.compute")
    first = texts[compute.index(texts.is_valid(), True).as_py()].as_py()
    pattern = next((one for one in (_DATE, _LOCAL, _INSTANT) if re.fullmatch(one, first)), None)
    if pattern is None or not compute.all(compute.match_substring_regex(texts, f"^{pattern}$")).as_py():
        return texts
    if compute.any(compute.starts_with(texts, "0000")).as_py():  # Python has no such year
        return texts
    zone = "UTC" if pattern == _INSTANT else None
    for type_ in [pyarrow.date32()] if pattern == _DATE else [pyarrow.timestamp(unit, zone) for unit in ("us", "ns")]:
        try:
            return texts.cast(type_)
        except pyarrow.ArrowInvalid:  # finer than this unit, beyond its range, or a day such as February 30
            continue
    return texts
