"""Gives a column one type in all the tables of a command. Each file keeps its own spelling of numbers and dates."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable

from themis.files.cells import boolean_mapping
from themis.files.columns import NULL_KINDS
from themis.files.reader import RowReader
from themis.files.table import TableReader

__all__ = ["unify_types"]


def unify_types(readers: Iterable[RowReader]) -> None:
    """Make a column boolean if the files together show that, and text if they disagree."""
    types: defaultdict[str, dict[TableReader, str]] = defaultdict(dict)
    for reader in readers:
        if isinstance(reader, TableReader):
            for column in reader.columns:
                types[column.name][reader] = column.type
    for name, by_table in types.items():
        values = {table: [one for one in table.cell_classes(name) if one.kind not in NULL_KINDS] for table in by_table}
        inferred = {type_ for table, type_ in by_table.items() if values[table]}
        words = frozenset(one.form for classes in values.values() for one in classes)
        if not inferred:
            continue
        if boolean_mapping(words) and not any(table.is_declared(name) for table in by_table):
            common = "boolean"
        else:
            common = inferred.pop() if len(inferred) == 1 else "text"
        for table, type_ in by_table.items():
            if type_ != common:
                table.retype(
                    name, common, (f"it is read as {common}, as the other files require",) if values[table] else ()
                )
