"""SQL statements, as flows. They only read, so they are retried like any read."""

from __future__ import annotations

import base64
from collections.abc import Iterable, Mapping, Sequence
from contextlib import suppress
from datetime import date, datetime, time, timedelta
from decimal import Decimal
from typing import Any, Final, TypeAlias, cast
from uuid import UUID

import msgspec

from themis._codec.frame_builder import Library, load
from themis._codec.json_codec import encode_document
from themis._core.core import OPERATION, Call, Core
from themis._core.flow import Flow
from themis._flows.calls import read_level, timeout_of
from themis._flows.queries import CursorReader, with_large_batches
from themis._flows.query_result import Rows
from themis._generated.models import QueryOptions, QueryResult, SqlColumn, SqlOptions
from themis.errors import ConfigurationError

__all__ = ["ArrowReader", "SqlParams", "SqlReader", "sql", "sql_frame"]

SqlParams: TypeAlias = Sequence[Any] | Mapping[str, Any] | None
"""The parameters of a SQL statement: a sequence for `$1` or `?`, or a mapping for `$name`."""

_RUN: Final = OPERATION["querySql"]
_LIBRARIES: Final[dict[str, Library]] = {"arrow": "pyarrow", "pandas": "pandas", "polars": "polars"}
_MICROSECONDS_PER_DAY: Final = 86_400_000_000
_TYPES: Final = (
    (Decimal, "decimal"),
    (datetime, "timestamp"),
    (date, "date"),
    (time, "time"),
    (timedelta, "interval"),
    (UUID, "uuid"),
    ((bytes, bytearray, memoryview), "blob"),
)


class SqlReader(CursorReader):
    """Reads the rows of a statement."""

    _format = "json"

    def __init__(self, core: Core, text: str, params: SqlParams) -> None:
        super().__init__(core, text, _by_name(params))

    def _may_write(self) -> bool:
        return False

    def _first(self, began: float | None) -> Flow[QueryResult]:
        core, headers = self._core, {"Content-Type": "application/json"}
        read, template = core.options.read, core.options.query
        consistency, max_lag_ms = read_level(core, read, headers)
        options = msgspec.structs.replace(
            template.options or QueryOptions(), consistency=consistency, max_lag_ms=max_lag_ms
        )
        request = {
            "query": self._text,
            "params": msgspec.Raw(encode_document(self._params, "a parameter")),
            "param_types": {name: kind for name, value in self._params.items() if (kind := _type_of(value))},
            "namespace": core.options.namespace,
            "batch_size": template.batch_size,
            "query_id": template.query_id,
            "format": self._format,
            "options": _sql_options(options),
        }
        call = Call(
            _RUN,
            _RUN.path,
            timeout_of(core, None),
            headers,
            msgspec.json.encode({name: value for name, value in request.items() if value is not None}),
            repeatable=True,
            began=began,
            is_long_running=True,
            namespace=core.options.namespace,
            any_replica=read.any_replica and consistency != "strong",
        )
        return self._fetch(call)


class ArrowReader(SqlReader):
    """Its rows are the parts of an IPC stream."""

    _format = "arrow"

    def _rows_of(self, reply: QueryResult) -> tuple[Sequence[Any], int]:
        return ([], 0) if reply.arrow is None else ([base64.b64decode(reply.arrow.data)], reply.arrow.rows)


def sql(core: Core, text: str, params: SqlParams) -> Flow[Rows]:
    """Fetch all rows of a statement within one client timeout."""
    return SqlReader(with_large_batches(core), text, params).fetch_all()


def sql_frame(core: Core, text: str, params: SqlParams, kind: str) -> Flow[Any]:
    """Fetch all rows of a statement as a data frame."""
    if (library := _LIBRARIES.get(kind)) is None:
        raise ConfigurationError(f"frame must be one of {', '.join(_LIBRARIES)}, not {kind!r}")
    module, pyarrow = load(library), load("pyarrow")
    parts = yield from ArrowReader(with_large_batches(core), text, params).fetch_all()
    table = pyarrow.ipc.open_stream(b"".join(parts)).read_all()
    if library == "pyarrow":
        return table
    table = _with_frame_types(pyarrow, table, parts.columns)
    if library == "polars":
        return module.from_arrow(table)
    frame = table.to_pandas(date_as_object=False)
    for at, column in enumerate(table.columns):
        if column.null_count and pyarrow.types.is_integer(column.type):  # pandas has rounded them to floats
            nullable = module.api.types.pandas_dtype(str(column.type).title().replace("Ui", "UI"))
            frame.isetitem(at, column.to_pandas(types_mapper={column.type: nullable}.get))
    return frame


def _with_frame_types(pyarrow: Any, table: Any, columns: Sequence[SqlColumn]) -> Any:
    """Make an int64 of a sum of integers, which comes as a decimal, and a duration of an interval, where they fit.

    The server marks the decimals that no schema or cast has declared. They become floats.
    """
    for at, column in enumerate(columns):
        metadata: dict[bytes, bytes] = table.field(at).metadata or {}
        if metadata.get(b"themis.frame_type") == b"float64":
            digits = table.column(at).cast(pyarrow.string())  # a direct cast can miss the nearest float
            table = table.set_column(at, column.name, digits.cast(pyarrow.float64()))
        elif column.type == "HUGEINT":
            with suppress(pyarrow.ArrowInvalid):
                table = table.set_column(at, column.name, table.column(at).cast(pyarrow.int64()))
        elif column.type == "INTERVAL":
            spans = table.column(at).to_pylist()
            if not any(one and one.months for one in spans):
                micros = [one and one.days * _MICROSECONDS_PER_DAY + one.nanoseconds // 1000 for one in spans]
                table = table.set_column(at, column.name, pyarrow.array(micros, pyarrow.duration("us")))
    return table


def _by_name(params: object) -> Mapping[str, Any]:
    if isinstance(params, Mapping):
        return dict(cast("Mapping[str, Any]", params))
    if isinstance(params, str | bytes) or not isinstance(params, Sequence | None):
        raise TypeError(f"the parameters must be a list or a mapping, not a {type(params).__name__}")
    return {str(position): value for position, value in enumerate(cast("Iterable[Any]", params or ()), 1)}


def _type_of(value: Any) -> str | None:
    """Return the type of a parameter, if JSON does not show it. That of a list is the type of its items."""
    if isinstance(value, list | tuple | set | frozenset):
        return next(filter(None, map(_type_of, cast("Iterable[Any]", value))), None)
    return next((name for kind, name in _TYPES if isinstance(value, kind)), None)


def _sql_options(options: QueryOptions) -> dict[str, Any]:
    given = {name: value for name, value in msgspec.structs.asdict(options).items() if value is not None}
    if other := sorted(given.keys() - SqlOptions.__struct_fields__):
        raise ConfigurationError(f"the option {other[0]} is only for AQL; run SQL without it")
    return given
