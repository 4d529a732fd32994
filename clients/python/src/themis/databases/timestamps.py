"""The format of a copy's timestamps: that of `connect`, unless `--datetimes` asks for one of `ThemisClient`."""

from __future__ import annotations

from collections.abc import Sequence

from themis.databases.source import SourceDatabase
from themis.formats import LOSSLESS, DatetimeFormat, ValueFormats

__all__ = ["choose_formats", "fraction_text", "note_format"]


def choose_formats(wanted: DatetimeFormat | None) -> ValueFormats:
    """Return the formats for the option `--datetimes`."""
    return LOSSLESS if wanted is None else ValueFormats(wanted)


def fraction_text(digits: str, formats: ValueFormats) -> str:
    """Return the fraction of a second with its point, given the digits that the source has."""
    width = 9 if formats.lossless and digits[3:].strip("0") else formats.fraction_digits or len(digits)
    return f".{digits.ljust(width, '0')[:width]}" if width else ""


def note_format(database: SourceDatabase, formats: ValueFormats, precise: Sequence[str]) -> None:
    """Say what a chosen format means, given the tables with timestamps that are finer than milliseconds."""
    if formats.lossless:
        return
    if formats.datetimes == "original":
        database.notes.append("Timestamps keep their own precision, so they may not sort by time")
        return
    database.notes.append(f'Timestamps compare with those of clients that set datetimes="{formats.datetimes}"')
    if precise and formats.datetimes == "milliseconds":
        database.omissions.append(f"digits beyond milliseconds in the timestamps of {', '.join(precise)}")
