"""The columns of a table, and the query that reads them from its files."""

from __future__ import annotations

from collections.abc import Container, Sequence
from pathlib import Path
from typing import Final, NamedTuple

from themis_server.indexes.segments import KEY_BYTES
from themis_server.schema.sql_names import FILE_PREFIX, distinct_names, identifier, literal
from themis_server.schema.table_types import JSON, TIMESTAMPTZ, TIMESTAMPTZ_NS, VARCHAR
from themis_server.storage.keys import UUID_BYTES
from themis_server.storage.references import EDGE_ENDPOINTS
from themis_server.worker.protocol.table_messages import FIELD, TAG, PreparedTable, TableColumn
from themis_server.worker.tables.chunks import KEY, NAME, REST, TIME
from themis_server.worker.tables.table_file import ROW, Summary, column_name

_UUID: Final = f"CAST(CAST(t.{KEY}[{KEY_BYTES - UUID_BYTES + 1}:] AS UUID) AS VARCHAR)"
_KEY: Final = f"CASE WHEN t.{NAME} = '' THEN {_UUID} ELSE t.{NAME} END"
"""DuckDB moves a filter into the scan only if it reads one column, so `_select` simplifies this where it can."""


class Part(NamedTuple):
    """A file, and the file that lists the rows to leave out."""

    path: Path
    summary: Summary
    removed: Path | None = None
    removed_rows: int = 0


class _Added(NamedTuple):
    """A column that is no attribute."""

    column: TableColumn
    expression: str


def document_table(
    collection: str, parts: Sequence[Part], declared: Container[str], *, has_edges: bool
) -> PreparedTable:
    """Return the table of some files. The last has the types of all."""
    prefix, summary = literal(f"{collection}/"), parts[-1].summary
    added = [
        _Added(TableColumn("_key", VARCHAR, is_nullable=False), _KEY),
        _Added(TableColumn("_id", VARCHAR, is_nullable=False), f"{prefix} || {_KEY}"),
        _Added(TableColumn("_ref", VARCHAR, is_nullable=False), f"{prefix} || {_UUID}"),
        *[_Added(TableColumn(f"{end}_ref", VARCHAR), f"t.{end}") for end in EDGE_ENDPOINTS if has_edges],
    ]
    first = [name for name in summary.layout if name in declared]
    return _table(parts, added, [first, [name for name in summary.layout if name not in declared]], 0)


def point_table(part: Part, *, has_nanoseconds: bool) -> PreparedTable:
    """Return the table of a file of points."""
    if has_nanoseconds:
        in_utc = f"timezone('UTC', make_timestamp_ns(t.{TIME}))"
        time = _Added(TableColumn("time", TIMESTAMPTZ_NS, is_nullable=False), in_utc)
    else:
        time = _Added(TableColumn("time", TIMESTAMPTZ, is_nullable=False), f"make_timestamptz(t.{TIME} // 1000)")
    ranks = [[name for name in part.summary.layout if name.startswith(kind)] for kind in (FIELD, TAG)]
    return _table([part], [time], ranks, len(FIELD))


def _table(parts: Sequence[Part], added: list[_Added], ranks: list[list[str]], prefix_length: int) -> PreparedTable:
    """The attributes come after the first added column. `ranks` has them by their claim to a name."""
    summary = parts[-1].summary
    if summary.chosen is not None:
        added = [*added, _Added(TableColumn("_rest", JSON), f"CAST(t.{REST} AS JSON)")]
    wanted = [[name[prefix_length:] for name in rank] for rank in ranks]
    names = distinct_names([one.column.name for one in added], *wanted)[len(added) :]
    attributes = [name for rank in ranks for name in rank]
    own = [TableColumn(name, summary.layout[one], one) for name, one in zip(names, attributes, strict=True)]
    columns = (added[0].column, *own, *[one.column for one in added[1:]])
    expressions = {one.column.name: one.expression for one in added}
    query = " UNION ALL ".join([_select(part, columns, expressions) for part in parts if part.summary.rows])
    paths = [str(path) for part in parts for path in (part.path, part.removed) if path is not None]
    rows = sum([part.summary.rows - part.removed_rows for part in parts])
    return PreparedTable(columns, query or _select(parts[-1], columns, expressions), tuple(paths), has_rows=rows > 0)


def _select(part: Part, columns: Sequence[TableColumn], expressions: dict[str, str]) -> str:
    stored = {(name, one): f"t.{column_name(at)}" for at, (name, one) in enumerate(part.summary.layout.items())}
    key = {0: _UUID, part.summary.rows: f"t.{NAME}"}.get(part.summary.named_rows, _KEY)
    selected = []
    for one in columns:
        if one.attribute is None:
            value = expressions[one.name]
            value = value.removesuffix(_KEY) + key if value.endswith(_KEY) else value
        else:
            value = f"CAST({stored.get((one.attribute, one.type), 'NULL')} AS {one.type})"
        selected.append(f"{value} AS {identifier(one.name)}")
    source = f"{_read(part.path)} t"
    if part.removed is not None:
        source += f" ANTI JOIN {_read(part.removed)} r ON t.file_row_number = r.{identifier(ROW)}"
    return f"SELECT {', '.join(selected)} FROM {source}"


def _read(path: Path) -> str:
    return f"read_parquet({literal(FILE_PREFIX + path.name)})"
