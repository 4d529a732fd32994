"""Gives a column one type in all the tables of a command. Each file keeps its own spelling of numbers and dates."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Iterable
from typing import Final

from themis import NotFound, ThemisClient
from themis_cli.files.cells import boolean_mapping
from themis_cli.files.columns import NULL_KINDS
from themis_cli.files.reader import RowReader
from themis_cli.files.table import TableReader

__all__ = ["holds_other_type", "unify_types"]

_OTHER_TYPE: Final = 'FOR d IN @@collection FILTER TYPENAME(d[@column]) NOT IN ["null", @type] LIMIT 1 RETURN 1'
_TYPE_NAMES: Final = {"text": "string", "boolean": "bool"}


def holds_other_type(client: ThemisClient, collection: str, column: str, type_: str) -> bool:
    """Whether a stored value of a column is not of a type, which is `text` or `boolean`."""
    try:
        client.get_collection(collection)
    except NotFound:
        return False
    return bool(client.query(_OTHER_TYPE, {"@collection": collection, "column": column, "type": _TYPE_NAMES[type_]}))


def unify_types(
    readers: Iterable[RowReader], is_stored_otherwise: Callable[[str, str], bool], *, for_table: bool
) -> None:
    """Make a column boolean if the files together show that, and text if they disagree.

    A column that `is_stored_otherwise` keeps each file's type. The file may have been imported before, and its changed
    rows would be rejected or stored twice.
    """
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
        if any(table.schema_type(name) not in (None, common) for table in by_table):
            continue
        # Dates are strings too, and the type of an empty column matters only to the schema of a table.
        differing = [table for table, type_ in by_table.items() if type_ not in (common, "date")]
        changed = [table for table in differing if values[table]]
        if any(table.is_declared(name) for table in changed):  # by the answer to a prompt
            continue
        if changed and is_stored_otherwise(name, common):
            changed[0].notes.append(
                f"{name}: it is read as {by_table[changed[0]]}, because the collection has values that are not "
                f"{common}; --type {name}={common} gives all files the same type"
            )
            continue
        note = f"it is read as {common}, as the other files require; pass --type {name}={common} to later imports"
        for table in differing if for_table else changed:
            table.retype(name, common, (note,) if values[table] else ())
