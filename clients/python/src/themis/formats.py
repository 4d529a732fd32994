"""The configurable JSON encodings of datetimes and decimals."""

from __future__ import annotations

import inspect
import warnings
from datetime import UTC, datetime
from typing import Final, Literal, TypeAlias

import msgspec

from themis.errors import ConfigurationError

__all__ = ["DatetimeFormat", "DatetimeOrderWarning", "DecimalFormat", "ValueFormats"]

DatetimeFormat: TypeAlias = Literal["sortable", "original"]
"""`sortable`: in UTC, with nine digits of the second. `original`: with its own offset and precision."""

DecimalFormat: TypeAlias = Literal["text", "number"]
"""`text`: a string, which queries compare as text. `number`: a JSON number, which they compare as a double."""

_ADVICE: Final = (
    "a datetime is written with its own offset and precision, so queries will not order it by time. "
    "Pass datetimes='sortable' to the client, or datetimes='original' to keep matching values stored this way"
)
_INTERNAL: Final = ("themis", "asyncio", "concurrent")


class DatetimeOrderWarning(UserWarning):
    """A datetime was written in a form that does not sort by time. Set the client's `datetimes` to silence it."""


class ValueFormats(msgspec.Struct, frozen=True):
    """A client's formats for datetimes and decimals. Raises ConfigurationError.

    Attributes:
        datetimes: None behaves like `original`, with a warning.
        decimals: How a `Decimal` is written.
    """

    datetimes: DatetimeFormat | None = None
    decimals: DecimalFormat = "text"

    def __post_init__(self) -> None:
        if self.datetimes not in (None, "sortable", "original"):
            raise ConfigurationError(f"datetimes must be 'sortable' or 'original', not {self.datetimes!r}")
        if self.decimals not in ("text", "number"):
            raise ConfigurationError(f"decimals must be 'text' or 'number', not {self.decimals!r}")


def sortable_text(moment: datetime, nanosecond: int = 0) -> str:
    """Format a datetime at a fixed width, identically in every SDK. A naive datetime stays naive."""
    zone = ""
    if moment.utcoffset() is not None:
        moment, zone = moment.astimezone(UTC).replace(tzinfo=None), "Z"
    return f"{moment.isoformat(timespec='microseconds')}{nanosecond:03}{zone}"


def sorts_wrongly(moment: datetime) -> bool:
    """Whether the original form may sort out of order: it has an offset, or no fraction (`:59Z` > `:59.5Z`)."""
    offset = moment.utcoffset()
    return offset is not None and (bool(offset) or not moment.microsecond)


def warn_of_order() -> None:
    """Warn at the line of the program that called the SDK."""
    frame, level = inspect.currentframe(), 1
    while frame is not None and frame.f_globals.get("__name__", "").partition(".")[0] in _INTERNAL:
        frame, level = frame.f_back, level + 1
    warnings.warn(_ADVICE, DatetimeOrderWarning, stacklevel=level)
