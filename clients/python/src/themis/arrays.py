"""Arrays and scalars of numpy, and what behaves like them, as Python's own values. Nothing of numpy is imported."""

from __future__ import annotations

from typing import Any, Final, Protocol

__all__ = ["Array", "as_builtin"]

_BUILTINS: Final[frozenset[type]] = frozenset({str, int, float, bool, list, dict, type(None)})
_DATE_TYPES: Final = frozenset({"datetime64[Y]", "datetime64[M]", "datetime64[W]", "datetime64[D]"})


class Array(Protocol):
    """What is accepted wherever a list is: an array of numpy, a series of pandas, a tensor, an `array.array`."""

    def tolist(self) -> Any:
        """Return the members."""
        ...


def as_builtin(value: Any) -> Any:
    """An array as a list, a scalar of numpy as Python's; anything else as it is."""
    if value.__class__ in _BUILTINS:
        return value
    if value.__class__.__module__.startswith("numpy") and value.dtype.kind in "mM":
        return _times(value)
    convert = getattr(value, "tolist", None) or getattr(value, "to_list", None)
    return value if convert is None else convert()


def _times(value: Any) -> Any:
    """`tolist` alone would make integers of what has nanoseconds, and they would be taken for milliseconds."""
    if value.dtype.name in _DATE_TYPES:
        return value.tolist()
    coarse = value.astype(f"{value.dtype.kind}8[us]")
    # NaT differs from itself, and becomes None.
    if ((coarse == value) | (value != value)).all():
        return coarse.tolist()
    if value.ndim:
        return [_times(member) for member in value]
    if value.dtype.kind == "m":
        raise ValueError(f"a duration has whole microseconds, and {value} has not")
    return str(value.astype("M8[ns]"))
