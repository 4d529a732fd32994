"""Support for records that are already typed and need no inference: JSON, and tables written by `themis export`."""

from __future__ import annotations

import json
from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Sequence
from itertools import chain
from types import NoneType
from typing import Any, Final

from themis._codec.exact_float import ExactFloat
from themis_cli.files.reader import ColumnPreview, RejectedRow, RowChunk, batched

__all__ = ["TypedTableReader", "preview_columns"]

_EXAMPLES: Final = 3
_PREVIEWED_AT_ONCE: Final = 200
_TYPES: Final[dict[type, str]] = {
    int: "number",
    float: "number",
    ExactFloat: "number",
    bool: "boolean",
    dict: "object",
    list: "list",
}


class TypedTableReader:
    """A `RowReader` for a table whose cells carry their types.

    Args:
        description: The format, in a few words.
        records: Reads from the beginning, yielding (row number, document) or a rejected row.
        names: The header, which also has the columns without any value.
    """

    def __init__(
        self,
        description: str,
        records: Callable[[], Iterator[tuple[int, dict[str, Any]] | RejectedRow]],
        names: Sequence[str],
    ) -> None:
        self.names = names
        self._records = records
        self.description = f"{description}, as written by themis export"
        self.notes: list[str] = []
        self.count: int | None = 0
        self.columns = preview_columns(self._counted())

    def chunks(self) -> Iterator[RowChunk]:
        """See `RowReader`."""
        for chunk in batched(self._records()):
            valid = [record for record in chunk if not isinstance(record, RejectedRow)]
            rejects = [record for record in chunk if isinstance(record, RejectedRow)]
            yield RowChunk([row for row, _ in valid], [document for _, document in valid], rejects)

    def _counted(self) -> Iterator[dict[str, Any]]:
        for count, record in enumerate(self._records(), start=1):
            self.count = count
            if not isinstance(record, RejectedRow):
                yield record[1]


def preview_columns(records: Iterable[dict[str, Any]]) -> list[ColumnPreview]:
    """Summarize the attributes of records, each with its types and first values."""
    types: defaultdict[str, set[str]] = defaultdict(set)
    examples: defaultdict[str, list[tuple[str, Any]]] = defaultdict(list)
    for chunk in batched(records, _PREVIEWED_AT_ONCE):
        names = list(chain.from_iterable(chunk))
        values = list(chain.from_iterable([record.values() for record in chunk]))
        for name, type_ in set(zip(names, map(type, values), strict=True)):
            if type_ is not NoneType:
                types[name].add(_TYPES.get(type_, "text"))
        lacking = [name for name in dict.fromkeys(names) if len(examples[name]) < _EXAMPLES]
        for name, value in zip(names, values, strict=True) if lacking else ():
            if len(examples[name]) < _EXAMPLES:
                examples[name].append((json.dumps(value, ensure_ascii=False), value))
    return [
        ColumnPreview(name, " or ".join(sorted(types[name])) or "null", values) for name, values in examples.items()
    ]
