"""Converts numpy-like arrays and scalars to built-in Python values, without importing numpy."""

from __future__ import annotations

from typing import Any, Final, Protocol

from themis._codec.float32 import shorten_all

__all__ = ["Array", "as_builtin", "is_float32"]

_BUILTINS: Final[frozenset[type]] = frozenset({str, int, float, bool, list, dict, type(None)})
_FLOAT32: Final = frozenset({"float32", "torch.float32", "float[pyarrow]", "float", "f"})
_DATE_TYPES: Final = frozenset({"datetime64[Y]", "datetime64[M]", "datetime64[W]", "datetime64[D]"})


class Array(Protocol):
    """Accepted wherever a list is: a numpy array, a pandas series, a tensor, an `array.array`."""

    def tolist(self) -> Any:
        """Return the members."""
        ...


def as_builtin(value: Any) -> Any:
    """Convert an array to a list and a numpy scalar to a Python one; return anything else unchanged."""
    if value.__class__ in _BUILTINS:
        return value
    if value.__class__.__module__.startswith("numpy") and value.dtype.kind in "mM":
        return _times(value)
    convert = getattr(value, "tolist", None) or getattr(value, "to_list", None)
    if convert is None:
        return value
    return shorten_all(convert()) if is_float32(value) else convert()


def is_float32(value: Any) -> bool:
    """Whether an array or a scalar has single precision. Every library names that type in its own way."""
    names = getattr(value, "dtype", None), getattr(value, "type", None), getattr(value, "typecode", None)
    return str(next((name for name in names if name is not None), "")).lower() in _FLOAT32


def _times(value: Any) -> Any:
    """Convert datetimes and durations. `tolist` turns nanosecond values into integers, misread as milliseconds."""
    if value.dtype.name in _DATE_TYPES:
        return value.tolist()
    coarse = value.astype(f"{value.dtype.kind}8[us]")
    # NaT differs from itself, and becomes None.
    if ((coarse == value) | (value != value)).all():
        return coarse.tolist()
    if value.ndim:
        return [_times(member) for member in value]
    if value.dtype.kind == "m":
        raise ValueError(f"a duration must be a whole number of microseconds, not {value}")
    return str(value.astype("M8[ns]"))
