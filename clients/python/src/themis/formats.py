"""The configurable JSON encodings of datetimes and decimals."""

from __future__ import annotations

import inspect
import warnings
from datetime import UTC, datetime
from typing import Final, Literal, TypeAlias, cast

import msgspec

from themis.errors import ConfigurationError

__all__ = ["DatetimeFormat", "DatetimeOrderWarning", "DecimalFormat", "ValueFormats"]

DatetimeFormat: TypeAlias = Literal["milliseconds", "sortable", "original"]
"""`milliseconds`: UTC with three fractional digits, as in AQL. `sortable`: with nine. `original`: its own offset."""

DecimalFormat: TypeAlias = Literal["text", "number", "exact"]
"""`text`: a string, which queries compare as text. `number`: a JSON number, which they compare as a double.

`exact`: as `number`, and in untyped results a number that a double would round is a float subclass with all its digits.
"""

_ADVICE: Final = (
    "a datetime is written with its own offset and precision, so queries will not order it by time. "
    "Pass datetimes='milliseconds' to the client, or datetimes='original' to keep matching values stored this way"
)
_FRACTION_DIGITS: Final[dict[str | None, int]] = {"milliseconds": 3, "sortable": 9}
_FRACTION_START: Final = len("2000-01-01T00:00:00.")
_MICROSECOND_DIGITS: Final = 6
_INTERNAL: Final = ("themis", "asyncio", "concurrent")


class _DefaultFormat(str):
    """A format that the caller did not choose. It equals the plain string, but is another object."""

    __slots__ = ()


DECIMALS_DEFAULT: Final = cast("DecimalFormat", _DefaultFormat("text"))


class DatetimeOrderWarning(UserWarning):
    """A datetime was written in a form that does not sort by time. Set the client's `datetimes` to silence it."""


class ValueFormats(msgspec.Struct, frozen=True):
    """A client's formats for datetimes and decimals. Raises ConfigurationError.

    Attributes:
        datetimes: None behaves like `original`, with a warning.
        decimals: How a `Decimal` is written.
        lossless: Whether this is the encoding of `connect`: datetimes get nine digits if three would lose some, and
            durations are numbers of seconds.
    """

    datetimes: DatetimeFormat | None = None
    decimals: DecimalFormat = "text"
    lossless: bool = False

    def __post_init__(self) -> None:
        if self.lossless and (self.datetimes, self.decimals) != ("milliseconds", "exact"):
            raise ConfigurationError("the encoding of connect is fixed: for another, create a ThemisClient")
        if self.datetimes not in (None, "milliseconds", "sortable", "original"):
            raise ConfigurationError(
                f"datetimes must be 'milliseconds', 'sortable' or 'original', not {self.datetimes!r}"
            )
        if self.decimals not in ("text", "number", "exact"):
            raise ConfigurationError(f"decimals must be 'text', 'number' or 'exact', not {self.decimals!r}")

    @property
    def fraction_digits(self) -> int | None:
        """The fixed number of fractional digits of a datetime; None if it keeps its own."""
        return _FRACTION_DIGITS.get(self.datetimes)


LOSSLESS: Final = ValueFormats("milliseconds", "exact", lossless=True)


def sortable_text(moment: datetime, digits: int, nanosecond: int = 0) -> str:
    """Format a datetime with `digits` fractional digits, identically in every SDK. A naive datetime stays naive."""
    zone = ""
    if moment.tzinfo is UTC or moment.utcoffset() is not None:
        moment, zone = moment.astimezone(UTC), "Z"
    text = moment.isoformat("T", "microseconds")
    if digits > _MICROSECOND_DIGITS:
        text = f"{text[: _FRACTION_START + _MICROSECOND_DIGITS]}{nanosecond:03}"
    return text[: _FRACTION_START + digits] + zone


def sorts_wrongly(moment: datetime) -> bool:
    """Whether the original form may sort out of order: it has an offset, or no fraction (`:59Z` > `:59.5Z`)."""
    offset = moment.utcoffset()
    return offset is not None and (bool(offset) or not moment.microsecond)


def warn_of_order() -> None:
    """Warn that a datetime will not sort by time."""
    warn_caller(DatetimeOrderWarning(_ADVICE))


def warn_caller(warning: Warning) -> None:
    """Warn at the line of the program that called the SDK."""
    frame, level = inspect.currentframe(), 1
    while frame is not None and frame.f_globals.get("__name__", "").partition(".")[0] in _INTERNAL:
        frame, level = frame.f_back, level + 1
    warnings.warn(warning, stacklevel=level)
