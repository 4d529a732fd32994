"""Chooses one format for all timestamps of a copy, so that they compare with each other and with those of the SDKs."""

from __future__ import annotations

from collections.abc import Sequence

from themis.databases.source import SourceDatabase
from themis.formats import DatetimeFormat, ValueFormats

__all__ = ["choose_digits"]


def choose_digits(database: SourceDatabase, wanted: DatetimeFormat | None, precise: Sequence[str]) -> int | None:
    """Return the number of fractional digits, given the tables with timestamps that are finer than milliseconds."""
    chosen: DatetimeFormat = wanted or ("sortable" if precise else "milliseconds")
    note = f'Timestamps compare with those of clients that set datetimes="{chosen}"'
    if chosen == "original":
        note = "Timestamps keep their own precision, so they may not sort by time"
    elif precise and wanted is None:
        note += f", because {precise[0]} has finer ones than milliseconds; --datetimes milliseconds truncates them"
    elif precise and chosen == "milliseconds":
        database.omissions.append(f"digits beyond milliseconds in the timestamps of {', '.join(precise)}")
    database.notes.append(note)
    return ValueFormats(chosen).fraction_digits
