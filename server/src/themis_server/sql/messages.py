"""The messages between the node and a SQL process.

    node -> process    Configure   Execute       Tables   Fetch
    process -> node    Ready       NeedTables*   Batch    Batch      or Failure, in place of the last three

A frame is a length and a message. The node's are pickled; those of the process are not trusted, and are MessagePack.
A frame of length zero carries descriptors, for the `Tables` that follows.
"""

from __future__ import annotations

import struct
from typing import Annotated, Final, Literal, TypeAlias

import msgspec

LENGTH: Final = struct.Struct(">I")
FRAME_BYTES_MAX: Final = 64 << 20
"""Of a message from a process, and so of a row."""
DESCRIPTORS_MAX: Final = 250
"""In one frame; Linux takes 253."""
TABLE_REQUESTS_MAX: Final = 3
"""Of a statement: for the columns of time series, for their points, and for both if the columns have changed."""
RANGES_MAX, FILTERS_MAX, TEXTS_MAX = 8, 16, 1000
"""Of a `PointSelection`."""
READ_ONLY: Final = "SQL is read-only and runs only SELECT; write with AQL: INSERT, UPDATE, REPLACE, UPSERT or REMOVE"
"""The error of both dialects for any other statement."""
STALE_PLAN: Final = "cached plan must not change result type"
"""By this text, PostgreSQL's drivers know to prepare a statement again."""

_Oid: TypeAlias = Annotated[int, msgspec.Meta(ge=0, lt=1 << 32)]
Format: TypeAlias = Literal["json", "arrow", "postgres"]
"""json: each row as an object, joined by commas. arrow: the next part of an IPC stream. postgres: DataRows."""
Cause: TypeAlias = Literal["syntax", "invalid", "writes", "unsupported", "failed", "memory", "limit", "internal"]


class Configure(msgspec.Struct, frozen=True):
    """The limits and the caller of a process, for its whole life."""

    memory_bytes_max: int
    spill_directory: str = ""
    """An empty directory of its own. Without one, a statement that exceeds the memory fails."""
    spill_bytes_max: int = 0
    batch_bytes_max: int = 4 << 20
    """A batch ends early with the rows that reach it."""
    user: str = ""
    """The name of its caller, if that has one."""


class JsonParameters(msgspec.Struct, frozen=True):
    """Parameters that the process decodes, under its limits."""

    json: bytes
    """The `params` of a `SqlRequest`."""
    types: bytes = b""
    """Its `param_types`."""


class PostgresParameter(msgspec.Struct, frozen=True):
    """A parameter as a client of the PostgreSQL protocol has sent it."""

    oid: int
    """0 if it has no type."""
    value: bytes | None = None
    is_binary: bool = False
    is_inferred: bool = False
    """Whether the client has its `oid` from a description of the statement."""


class PostgresOptions(msgspec.Struct, frozen=True):
    """What a statement has in the format postgres."""

    parameters: tuple[PostgresParameter, ...] = ()
    are_binary: tuple[bool, ...] = ()
    """For each column, or one for all."""
    only_describes: bool = False
    settings: tuple[tuple[str, str], ...] = ()
    """Those of the session, with `database` and `backend_pid`."""
    cursors: tuple[str, ...] = ()
    """The names of those that the session has open."""
    transaction_us: int = 0
    """The Unix time at which the transaction began."""


class Execute(msgspec.Struct, frozen=True):
    """Starts a statement, and ends the one before."""

    text: str
    parameters: tuple[object, ...] | dict[str, object] | JsonParameters = ()
    format: Format = "json"
    rows_max: int = 1000
    """Of the first batch."""
    time_zone: str = "UTC"
    postgres: PostgresOptions | None = None


class ColumnDescription(msgspec.Struct, frozen=True):
    """A column of a table, with its type in DuckDB's spelling."""

    name: str
    type: str
    is_nullable: bool = True
    float_type: str = ""
    """Its type with DOUBLE for the decimals that no schema declares, if it has any."""


class IndexDescription(msgspec.Struct, frozen=True):
    """A secondary index on whole columns. SQL does not read it."""

    name: str
    columns: tuple[str, ...]
    is_unique: bool


class ForeignKeyDescription(msgspec.Struct, frozen=True):
    """A foreign key to the `referenced` columns of a table."""

    name: str
    columns: tuple[str, ...]
    table: str
    referenced: tuple[str, ...]
    on_delete: str = "restrict"


class TableDescription(msgspec.Struct, frozen=True):
    """What a caller may know of a table."""

    name: str
    model: str
    columns: tuple[ColumnDescription, ...]
    primary_key: tuple[str, ...] = ()
    indexes: tuple[IndexDescription, ...] = ()
    foreign_keys: tuple[ForeignKeyDescription, ...] = ()
    has_rows: bool = True
    """Without any, it is unknown which other columns it will have."""


class Table(msgspec.Struct, frozen=True):
    """A collection as a view."""

    name: str
    query: str
    """It reads files by `schema.sql_names.FILE_PREFIX` and their names."""
    description: TableDescription | None = None
    """Its foreign keys are only those to the statement's other tables."""
    lacks_points: bool = False
    """Whether it has only the columns of a time series, because the statement `defers_points`."""


class Tables(msgspec.Struct, frozen=True):
    """All that a statement may read. The files of earlier statements end."""

    tables: tuple[Table, ...]
    files: tuple[str, ...]
    """A name for each descriptor. A process caches by name, so other contents need another name."""


class Fetch(msgspec.Struct, frozen=True):
    """Asks for the next batch."""

    rows_max: int


class Ready(msgspec.Struct, frozen=True, tag=True):
    """The process has confined itself. It has run nothing yet, so this message is trusted."""

    unconfined: str
    """Why the kernel does not confine it; empty if it does."""


_Texts: TypeAlias = Annotated[tuple[str, ...], msgspec.Meta(min_length=1, max_length=TEXTS_MAX)]


class PointSelection(msgspec.Struct, frozen=True):
    """The points of a table that a statement can read."""

    table: str
    ranges: Annotated[tuple[tuple[int, int], ...], msgspec.Meta(max_length=RANGES_MAX)]
    """In nanoseconds, each without its end."""
    texts: Annotated[tuple[tuple[str, _Texts], ...], msgspec.Meta(max_length=FILTERS_MAX)] = ()
    """Some columns, each with the values that it can have."""


class NeedTables(msgspec.Struct, frozen=True, tag=True):
    """The names that a statement reads from, as spelled. Some may be its own, from a WITH."""

    names: tuple[str, ...]
    reads_catalog: bool
    """Whether it also asks which tables and columns exist."""
    defers_points: bool = False
    """Whether it asks again, with `selections`, if it is given only the columns of a time series."""
    selections: tuple[PointSelection, ...] = ()
    """A time series without one gets all its points."""


class Column(msgspec.Struct, frozen=True):
    """A column of a result, with its type in DuckDB's spelling, and in the format postgres also as PostgreSQL's."""

    name: str
    type: str
    oid: _Oid = 25
    modifier: Annotated[int, msgspec.Meta(ge=-1, lt=1 << 31)] = -1


class Batch(msgspec.Struct, frozen=True, tag=True):
    """Some rows of a result."""

    columns: tuple[Column, ...]
    data: bytes
    rows: int
    is_last: bool
    parameter_types: tuple[_Oid, ...] = ()
    """The oids, if it `only_describes`."""


class Failure(msgspec.Struct, frozen=True, tag=True):
    """Ends a statement."""

    cause: Cause
    message: str
    position: int | None = None
    """In bytes of the statement as UTF-8, from zero; in the format postgres, in characters."""
    sqlstate: Annotated[str, msgspec.Meta(pattern=r"\A([0-9A-Z]{5})?\Z")] = ""
    """In the format postgres, if it is more exact than the cause."""


ToProcess: TypeAlias = Configure | Execute | Tables | Fetch
FromProcess: TypeAlias = Ready | NeedTables | Batch | Failure


class SqlError(Exception):
    """A statement has failed."""

    def __init__(self, cause: Cause, message: str, position: int | None = None, sqlstate: str = "") -> None:
        super().__init__(message)
        self.failure = Failure(cause, message, position, sqlstate)
