"""Reads a table that was imported before with the types that it had then.

Other files of that command may have changed a column's type, and with it the keys that are derived from the rows. So
some rows are looked up under the keys of each possible reading. A table whose rows are not found keeps its own types.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterator, Mapping, Sequence
from itertools import combinations, islice
from typing import Any, Final, TypeAlias, cast

from themis import InvalidUrn, NotFound, ThemisClient
from themis._generated.models import Model
from themis.files.columns import NULL_KINDS, Column
from themis.files.common_types import TYPE_NAMES
from themis.files.table import TableReader

__all__ = ["StoredTypes"]

_Row: TypeAlias = dict[str, Any]

_SAMPLE: Final = """FOR d IN @@collection LIMIT 10000
    FOR name IN @columns FILTER d[name] != null RETURN DISTINCT [name, TYPENAME(d[name])]"""
_PROBED_ROWS: Final = 20
_READINGS_MAX: Final = 256


class StoredTypes:
    """The types that a sample of a collection has in the columns of some tables."""

    def __init__(self, client: ThemisClient, collection: str, tables: Sequence[TableReader]) -> None:
        self._client, self._collection = client, collection
        self._types: dict[str, set[str]] = {}
        try:
            self._model: Model = cast(Model, client.get_collection(collection).model)
        except NotFound:
            return
        if columns := sorted({name for table in tables for name in _other_types(table)}):
            for name, type_ in client.query(_SAMPLE, {"@collection": collection, "columns": columns}):
                self._types.setdefault(name, set()).add(type_)

    def restore(self, table: TableReader, keys_of: Callable[[list[_Row]], list[str]], *, overwrites: bool) -> None:
        """Retype a column if more rows are stored with the other type. `keys_of` returns the distinct keys of rows."""
        others = {
            name: column
            for name, type_ in _other_types(table).items()
            if TYPE_NAMES[type_] in self._types.get(name, ())
            and isinstance(column := table.infer_as(name, type_), Column)
        }
        votes = Counter[str]()
        for row, changes in _probes(table, others) if others else ():
            keys = keys_of(list(islice(_readings(row, changes), _READINGS_MAX)))
            # Overwriting a row under its only key duplicates nothing, and is how a user corrects a type.
            if not keys or (overwrites and len(keys) == 1):
                continue
            documents = self._fetch(keys)
            for name, changed in changes.items():
                values = [document.get(name) for document in documents]
                votes[name] += (changed in values) - (row.get(name) in values)
        for name in +votes:
            type_ = others[name].type
            table.retype(name, type_, (f"it is read as {type_}, because rows of this file are stored that way",))

    def _fetch(self, keys: list[str]) -> list[_Row]:
        found = self._client.batch_get(self._model, self._collection, keys)
        invalid = {one.index for one in found.failed if isinstance(one.error, InvalidUrn)}  # the load rejects them
        return [document for at in range(len(keys)) if at not in invalid and (document := found[at]) is not None]


def _other_types(table: TableReader) -> dict[str, str]:
    """Return the columns that `unify_types` can change, with the type that it would give them."""
    others: dict[str, str] = {}
    for column in table.columns:
        kinds = {one.kind for one in table.cell_classes(column.name)} - NULL_KINDS
        is_fixed = column.type == "date" or (column.type == "text" and kinds != {"boolean"})
        if not is_fixed and not table.is_declared(column.name):
            others[column.name] = "boolean" if column.type == "text" else "text"
    return others


def _probes(table: TableReader, others: Mapping[str, Column]) -> Iterator[tuple[_Row, _Row]]:
    """Yield evenly spaced rows and the first with a value in each column, with their values in the other types."""
    step, due, unseen = (table.count or 0) // _PROBED_ROWS, 0, set(others)
    for chunk, retyped in zip(table.chunks(), table.chunks(others), strict=True):
        by_number = dict(zip(retyped.rows, retyped.documents, strict=True))
        for number, row in zip(chunk.rows, chunk.documents, strict=True):
            if number < due and unseen.isdisjoint(row):
                continue
            other = by_number.get(number, {})
            if changes := {name: other[name] for name in others if name in other}:
                due = number + step
                unseen -= row.keys()
                yield row, changes


def _readings(row: _Row, changes: _Row) -> Iterator[_Row]:
    """Yield a row with each subset of the changes, beginning with the likeliest: none, all, one, all but one."""
    for size in sorted(range(len(changes) + 1), key=lambda size: min(size, len(changes) - size)):
        for subset in combinations(changes.items(), size):
            yield row | dict(subset)
