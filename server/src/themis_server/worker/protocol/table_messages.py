"""A worker's requests about the tables of SQL. Each docstring ends with the type of the reply."""

from __future__ import annotations

import msgspec


class WantedTable(msgspec.Struct, array_like=True, frozen=True):
    """A collection to make a table of."""

    collection: str
    declared: tuple[tuple[str, str], ...] = ()
    """The attributes of its schema, each with the SQL type that it asks for, or none."""
    has_last_points: bool = False
    """Whether a table of points has only the last value of each field, which is enough to list its columns."""


class TableColumn(msgspec.Struct, array_like=True, frozen=True):
    """A column with its SQL type. One that the server adds has no `attribute`."""

    name: str
    type: str
    attribute: str | None = None
    is_nullable: bool = True


class PreparedTable(msgspec.Struct, array_like=True, frozen=True):
    """The query that reads a collection from the files at some paths."""

    columns: tuple[TableColumn, ...]
    query: str
    paths: tuple[str, ...]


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


TableRequest = CreateTableFile | OpenTableFile
