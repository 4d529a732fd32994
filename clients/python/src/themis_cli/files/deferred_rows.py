"""Rows that an import stores last, because they refer to rows further down in the file.

An export lists a tree in no particular order. The rows that a foreign key rejects wait in a temporary file, and are
then written parents first, with each cycle in one transaction. Only their keys and references are kept in memory.
"""

from __future__ import annotations

import os
from collections.abc import Callable, Iterable, Iterator, Sequence
from typing import BinaryIO, Final, NamedTuple

from themis_cli import exact_json
from themis_cli.components import strong_components
from themis_cli.files.batch_writer import BatchOutcome, BatchWriter, Item
from themis_cli.files.constraints import Constraints, uuid_of
from themis_cli.files.reader import CHUNK_ROWS, batched

__all__ = ["DeferredRows"]

_TRANSACTION_ROWS: Final = 10_000
_TRANSACTION_BYTES: Final = 4 << 20
"""Half of a node's default limit, which also covers the URNs."""

Report = Callable[[Sequence[int], Sequence[Item], BatchOutcome], None]
"""Takes row numbers, their items, and the outcome of writing them."""


class _Row(NamedTuple):
    number: int
    uuid: str
    parents: list[str]
    offset: int
    size: int


class DeferredRows:
    """The deferred rows of one import, at most one for each key. `file` is empty, and is only appended to."""

    def __init__(self, constraints: Constraints, file: BinaryIO) -> None:
        self._constraints = constraints
        self._file = file
        self._rows: dict[str, _Row] = {}

    def numbers(self) -> list[int]:
        """Return the numbers of the rows that are still to be written."""
        return [row.number for row in self._rows.values()]

    def add(self, number: int, item: Item) -> None:
        """Defer a row."""
        uuid, offset = uuid_of(item[0]), self._file.seek(0, os.SEEK_END)
        size = self._file.write(exact_json.encode(item))
        self._rows[uuid] = _Row(number, uuid, self._constraints.parents(item[1]), offset, size)

    def pop(self, key: str) -> tuple[int, Item] | None:
        """Remove the row with a key, and return its number and item."""
        row = self._rows.pop(uuid_of(key), None) if self._rows else None
        return None if row is None else (row.number, self._read(row))

    def write(self, writer: BatchWriter, report: Report) -> None:
        """Write all rows."""
        rows = list(self._rows.values())
        index = {row.uuid: at for at, row in enumerate(rows)}
        components = strong_components([[index[uuid] for uuid in row.parents if uuid in index] for row in rows])
        for pack in _packs([rows[at] for at in component] for component in components):
            members = [row for component in pack for row in component]
            if len(members) == len(pack):
                self._settle(members, writer.put(list(map(self._read, members))), report)
            elif len(members) <= _TRANSACTION_ROWS and sum(row.size for row in members) <= _TRANSACTION_BYTES:
                self._settle(members, writer.put_cycles([list(map(self._read, one)) for one in pack]), report)
            else:
                self._write_in_two_passes(members, writer, report)

    def _write_in_two_passes(self, cycle: list[_Row], writer: BatchWriter, report: Report) -> None:
        """Store a cycle that no transaction can hold: first without the references that close it, then whole."""
        missing = {row.uuid for row in cycle}
        for rows in batched(cycle):
            drafts: list[Item] = []
            for row in rows:
                missing.remove(row.uuid)
                key, document = self._read(row)
                drafts.append((key, self._constraints.detach(key, document, missing.__contains__)))
            writer.put_drafts(drafts)
        # The rows stay deferred to the end, so that a resumed import finds the same cycle.
        outcomes = [writer.complete_drafts(list(map(self._read, rows))) for rows in batched(cycle)]
        for rows, outcome in zip(batched(cycle), outcomes, strict=True):
            self._settle(rows, outcome, report)

    def _settle(self, rows: list[_Row], outcome: BatchOutcome, report: Report) -> None:
        for row in rows:
            del self._rows[row.uuid]
        report([row.number for row in rows], list(map(self._read, rows)), outcome)

    def _read(self, row: _Row) -> Item:
        self._file.seek(row.offset)
        key, document = exact_json.decode(self._file.read(row.size))
        return key, document


def _packs(components: Iterable[list[_Row]]) -> Iterator[list[list[_Row]]]:
    """Group components into batches. A larger one is alone."""
    pack: list[list[_Row]] = []
    count = size = 0
    for component in components:
        own_size = sum(row.size for row in component)
        if pack and (count + len(component) > CHUNK_ROWS or size + own_size > _TRANSACTION_BYTES):
            yield pack
            pack, count, size = [], 0, 0
        pack.append(component)
        count, size = count + len(component), size + own_size
    if pack:
        yield pack
