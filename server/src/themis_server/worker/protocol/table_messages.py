"""A worker's requests about the tables of SQL. Each docstring ends with the type of the reply."""

from __future__ import annotations

from typing import Final

import msgspec

from themis_server.query.store import Collection
from themis_server.timeseries.field_types import PointTypes
from themis_server.timeseries.ranges import Ranges

TAG: Final = "t"
FIELD: Final = "f"
"""Before the name of a point's attribute, since a tag and a field may have the same."""


class TableColumn(msgspec.Struct, array_like=True, frozen=True):
    """A column with its SQL type. One that the server adds has no `attribute`."""

    name: str
    type: str
    attribute: str | None = None
    is_nullable: bool = True


class WantedPoints(msgspec.Struct, array_like=True, frozen=True):
    """The points for a table whose `columns` are known."""

    columns: tuple[TableColumn, ...]
    ranges: Ranges
    tags: tuple[tuple[str, tuple[str, ...]], ...] = ()
    """Only the series that have one of the values for each."""


class WantedTable(msgspec.Struct, array_like=True, frozen=True):
    """A collection to make a table of."""

    collection: str
    declared: tuple[tuple[str, str], ...] = ()
    """The attributes of its schema, each with the SQL type that it asks for (`schema.table_types`)."""
    point_types: PointTypes = PointTypes()
    points: WantedPoints | None = None
    """Without them, a table of points has only its columns."""
    is_listed: bool = False
    """Whether a time series is only listed, and so may have documents beside its points."""


class PreparedTable(msgspec.Struct, array_like=True, frozen=True):
    """The query that reads a collection from the files at some paths."""

    columns: tuple[TableColumn, ...]
    query: str
    paths: tuple[str, ...]
    lacks_points: bool = False
    """Whether it has only the columns of a time series that has points."""
    has_rows: bool = True


class CreateTableFile(msgspec.Struct, array_like=True, frozen=True, tag=170):
    """Name a file that serves only the present state of a collection: `NewTableFile`."""

    number: int
    collection: int


class NewTableFile(msgspec.Struct, array_like=True, frozen=True):
    """Where to write a file, and how much of the disk must stay free."""

    path: str
    free_bytes_min: int


class OpenTableFile(msgspec.Struct, array_like=True, frozen=True, tag=171):
    """Have the node open a file for the statement, which then outlasts its deletion: `bool`, False if it is gone."""

    number: int
    path: str


class ReadPointArrays(msgspec.Struct, array_like=True, frozen=True, tag=173):
    """Read a page of points: `list[SeriesArrays]`, which is empty after the last. One read is open at a time."""

    number: int
    collection: Collection
    ranges: Ranges
    tags: dict[str, tuple[str, ...]]
    is_first: bool


TableRequest = CreateTableFile | OpenTableFile | ReadPointArrays
