"""Records whose values have types already, so that nothing is inferred: JSON, and tables written by `themis export`."""

from __future__ import annotations

import json
from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator
from typing import Any, Final

from themis.files.piece import Member, Piece, Reject, chunks

__all__ = ["TypedTable", "members_of"]

_EXAMPLES: Final = 3
_TYPES: Final[dict[type, str]] = {int: "number", float: "number", bool: "boolean", dict: "object", list: "list"}


class TypedTable:
    """A table whose cells state their types: see `Rows`.

    Args:
        about: What it is, in a few words.
        records: Reads it from the beginning: each row's number with its document, or why it has none.
    """

    def __init__(self, about: str, records: Callable[[], Iterator[tuple[int, dict[str, Any]] | Reject]]) -> None:
        self._records = records
        self.about = f"{about}, as written by themis export"
        self.notes: list[str] = []
        self.count: int | None = 0
        self.members = members_of(self._counted())

    def pieces(self) -> Iterator[Piece]:
        """See `Rows`."""
        for chunk in chunks(self._records()):
            sound = [record for record in chunk if not isinstance(record, Reject)]
            rejects = [record for record in chunk if isinstance(record, Reject)]
            yield Piece([row for row, _ in sound], [document for _, document in sound], rejects)

    def _counted(self) -> Iterator[dict[str, Any]]:
        for count, record in enumerate(self._records(), start=1):
            self.count = count
            if not isinstance(record, Reject):
                yield record[1]


def members_of(records: Iterable[dict[str, Any]]) -> list[Member]:
    """The members of records, each with its types and its first values."""
    types: defaultdict[str, set[str]] = defaultdict(set)
    examples: defaultdict[str, list[tuple[str, Any]]] = defaultdict(list)
    for record in records:
        for name, value in record.items():
            if value is not None:
                types[name].add(_type(value))
            if len(examples[name]) < _EXAMPLES:
                examples[name].append((json.dumps(value, ensure_ascii=False), value))
    return [Member(name, " or ".join(sorted(types[name])) or "null", some) for name, some in examples.items()]


def _type(value: object) -> str:
    return _TYPES.get(type(value), "text")
