"""From rows of cells to documents: a sheet is read once to understand it, and again to load it."""

from __future__ import annotations

import math
from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from itertools import islice, pairwise, zip_longest
from typing import Any, Final, Protocol, TypeVar

from themis.files.columns import Column, Misfit, Tally, decide, evidence_of
from themis.files.layout import Layout, is_total, last_row, layout_of
from themis.files.piece import Member, Piece, Reject, chunks
from themis.files.trouble import Ask, Choice, FaultyRows, Question, Unclear, Unreadable
from themis.files.wishes import Wishes, column_called

__all__ = ["Sheet", "Table"]

_SAMPLE_ROWS: Final = 200
_TAIL_ROWS: Final = 20
_MOST: Final = 0.5
_SUM_TOLERANCE: Final = 1e-3

_T = TypeVar("_T")


class Sheet(Protocol):
    """Rows of cells, as text. Each call of `rows` begins with the first.

    Attributes:
        about: What it is, in a few words.
        is_grid: Whether cells have places of their own, so that no line break can have torn a row.
    """

    about: str
    is_grid: bool

    def rows(self) -> Iterator[list[str]]:
        """All rows, empty ones included."""
        ...


class Table:
    """A table in a sheet, understood: see `Rows`. Raises Unclear and Unreadable.

    Args:
        sheet: Where it is.
        name: What its file is called.
        wishes: What is known of it.
        ask: Who is asked where it can be read in several ways.
    """

    def __init__(self, sheet: Sheet, name: str, wishes: Wishes, ask: Ask) -> None:
        self._sheet, self._name, self._wishes, self._ask = sheet, name, wishes, ask
        self.about = sheet.about
        sample = list(islice(sheet.rows(), _SAMPLE_ROWS))
        self._layout: Layout = self._settled(lambda wishes: layout_of(sample, name, wishes))
        names = [cell.strip() for cell in self._layout.names]
        self._header = names
        while names and not names[-1]:
            names.pop()
        self._width = len(names)
        self.notes = list(self._layout.notes)
        self.count: int | None = 0
        self._end = 0
        self._long_rows: list[int] = []
        self._torn: list[int] = []
        tallies = self._survey()
        self._columns = self._settled(lambda wishes: _decided(tallies, wishes))
        if tail := self._total:
            self._leave_out_total(tail)
        self.members = [_member(column) for column in self._columns]

    def pieces(self) -> Iterator[Piece]:
        """See `Rows`."""
        names = [column.name for column in self._columns]
        misfits = any(column.misfits for column in self._columns) or bool(self._long_rows or self._torn)
        for first, rows in self._numbered():
            rejects: list[Reject] = []
            cells = list(zip_longest(*rows, fillvalue=""))
            blank = ("",) * len(rows)
            values = [
                map(column.read, cells[column.place] if column.place < len(cells) else blank)
                for column in self._columns
            ]
            documents: list[dict[str, Any]] = [
                dict(zip(names, row, strict=True))
                if None not in row
                else {name: value for name, value in zip(names, row, strict=True) if value is not None}
                for row in zip(*values, strict=True)
            ]
            numbers = list(range(first, first + len(rows)))
            if misfits:
                rejects = self._rejects(first, rows, documents)
                left_out = {reject.row for reject in rejects}
                documents = [{} if number in left_out else one for number, one in zip(numbers, documents, strict=True)]
            if not all(documents):
                kept = [(number, one) for number, one in zip(numbers, documents, strict=True) if one]
                numbers, documents = [number for number, _ in kept], [one for _, one in kept]
            yield Piece(numbers, documents, rejects)

    def _settled(self, decide: Callable[[Wishes], _T]) -> _T:
        """What comes of a decision, once all that it needs to know is said."""
        while True:
            try:
                return decide(self._wishes)
            except Unclear as unclear:
                self._wishes = self._wishes.having(self._ask(unclear))

    def _numbered(self) -> Iterator[tuple[int, list[list[str]]]]:
        """The rows of the table in chunks, each with the number of its first."""
        at = 1
        for chunk in chunks(self._sheet.rows()):
            first, at = at, at + len(chunk)
            rows = chunk
            if first < self._layout.first:
                rows = rows[self._layout.first - first :]
                first = self._layout.first
            if self._end and at > self._end:
                rows = rows[: max(self._end - first + 1, 0)]
            if self._layout.names in rows:  # files that were joined have their names again
                rows = [[] if row == self._layout.names else row for row in rows]
            if rows:
                yield first, rows

    def _survey(self) -> list[Tally]:
        """Look at all cells, but for those that stand below the table."""
        tallies = [Tally(name, place) for place, name in enumerate(self._header)]
        extra: Counter[int] = Counter()
        tail: list[list[str]] = []
        first_of_tail = self._layout.first
        for _, rows in self._numbered():
            tail += rows
            if len(tail) > _TAIL_ROWS:
                done, tail = tail[:-_TAIL_ROWS], tail[-_TAIL_ROWS:]
                self._tally(tallies, done, first_of_tail, extra)
                first_of_tail += len(done)
        numbered = list(enumerate(tail, start=first_of_tail))
        wished = self._wishes.last_row
        if wished is None:
            end, notes = self._settled(lambda wishes: _end(numbered, self._width, wishes))
            self.notes += notes
        else:
            end = wished
        self._end = end
        rows = [row for number, row in numbered if number <= end]
        self._total: tuple[int, list[str]] | None = None
        if rows and self._wishes.last_row is None and is_total(rows[-1]):
            self._total = (end, rows.pop())
        self._tally(tallies, rows, first_of_tail, extra)
        self._name_others(tallies, extra)
        self._check_torn()
        self._check_names(tallies)
        if not self.count:
            raise Unreadable(
                f"{self._name} has names for columns ({', '.join(filter(None, self._header))}), but no rows"
            )
        return _named([tally for tally in tallies if not tally.is_empty or tally.name], self.notes)

    def _tally(self, tallies: list[Tally], rows: list[list[str]], first: int, extra: Counter[int]) -> None:
        self.count = (self.count or 0) + sum(map(any, rows))
        for place, cells in enumerate(zip_longest(*rows, fillvalue="")):
            if place >= len(tallies):
                tallies.append(Tally("", place))
            tallies[place].add(cells, first)
            if place >= self._width:
                extra[place] += sum(bool(cell.strip()) for cell in cells)
        widths = list(map(len, rows))
        for number, (width, below) in enumerate(() if self._sheet.is_grid else pairwise(widths), start=first):
            if 1 < width < self._width and width + below == self._width + 1 and below:
                self._torn += [number, number + 1]
        if max(widths, default=0) > self._width:
            self._long_rows += [
                number for number, row in enumerate(rows, start=first) if any(map(str.strip, row[self._width :]))
            ][: _TAIL_ROWS - len(self._long_rows)]

    def _name_others(self, tallies: list[Tally], extra: Counter[int]) -> None:
        """Columns without a name that most rows have are columns; where few have them, those rows are at fault."""
        if not self._long_rows:
            return
        if max(extra.values()) > _MOST * (self.count or 0):
            self._width = len(tallies)
            self._long_rows = []
            return
        del tallies[self._width :]
        if not self._wishes.rejecting:
            raise FaultyRows(
                f"{self._name}, row {self._long_rows[0]} has more cells than there are columns ({self._width}): a text "
                "with a separator in it needs quotes.",
                "--rejects FILE leaves such rows out, and writes them there.",
            )

    def _check_torn(self) -> None:
        """Two rows that have the cells of one: a line break in a text without quotes has parted them."""
        if self._torn and not self._wishes.rejecting:
            first, second = self._torn[:2]
            raise FaultyRows(
                f"{self._name}: rows {first} and {second} seem to be one, with a line break in a text. Put that text "
                "into quotes, or write all separators of both rows.",
                "--rejects FILE takes such rows.",
            )

    def _check_names(self, tallies: list[Tally]) -> None:
        """Where all cells are texts, the first row may be one like the others: a name that is also a value says so."""
        header = self._layout.header
        if header is None or any(tally.kinds.keys() - {"text", "empty"} for tally in tallies):
            return
        known = next((tally.name for tally in tallies if tally.name and tally.name in tally.seen), None)
        if known is not None:
            question = Question(
                f"Are the names of the columns in row {header}? {known} is also a value.",
                [
                    Choice("they are", "header", str(header)),
                    Choice("there are none: the columns become column_1, column_2, ...", "header", "0"),
                ],
            )
            if self._ask(Unclear(question)).value == "0":
                self._layout = Layout(header, [f"column_{place + 1}" for place in range(self._width)])
                for tally in tallies:
                    tally.add([tally.name], header)
                    tally.name = f"column_{tally.place + 1}"

    def _leave_out_total(self, total: tuple[int, list[str]]) -> None:
        """A last row that begins with a word for sums is left out if it has the sums, and asked about if not."""
        number, row = total
        self._end = number - 1
        sums = [0.0] * len(self._columns)
        for _, rows in self._numbered():
            cells = list(zip_longest(*rows, fillvalue=""))
            for at, column in enumerate(self._columns):
                if column.type == "number" and column.place < len(cells):
                    sums[at] += math.fsum(value for value in map(column.read, cells[column.place]) if _is_number(value))
        label = next(place for place, cell in enumerate(row) if cell.strip())
        told = [
            (column.read(row[column.place]), total)
            for column, total in zip(self._columns, sums, strict=True)
            if column.type == "number" and label < column.place < len(row) and row[column.place].strip()
        ]
        if told and all(
            _is_number(value) and math.isclose(value, total, rel_tol=_SUM_TOLERANCE, abs_tol=_SUM_TOLERANCE)
            for value, total in told
        ):
            self.notes.append(f"row {number}, the sum of the others")
            return
        text = ", ".join(cell for cell in row if cell.strip())
        question = Question(
            f"Row {number}, the last, is {text}.",
            [
                Choice("it sums up the others, and is left out", "last-row", str(number - 1)),
                Choice("it is a row like the others", "last-row", str(number)),
            ],
        )
        self._end = int(self._ask(Unclear(question)).value)
        self.count = (self.count or 0) + (self._end == number)

    def _rejects(self, first: int, rows: list[list[str]], documents: list[dict[str, Any]]) -> list[Reject]:
        found: list[Reject] = []
        types = {column.name: column.type for column in self._columns}
        for number, (row, document) in enumerate(zip(rows, documents, strict=True), start=first):
            reason = ""
            if any(map(str.strip, row[self._width :])):
                reason = f"it has more cells than there are columns ({self._width})"
            elif number in self._torn:
                reason = "it seems to be a part of a row, which a line break in a text without quotes has parted"
            else:
                wrong = next(((name, cell) for name, cell in document.items() if isinstance(cell, Misfit)), None)
                if wrong:
                    reason = f"{wrong[0]}: {str(wrong[1])!r} is no {types[wrong[0]]}"
            if reason:
                names = [*self._header, *(f"column_{place + 1}" for place in range(len(self._header), len(row)))]
                found.append(Reject(number, reason, dict(zip(names, row, strict=False))))
        return found


def _end(tail: Sequence[tuple[int, list[str]]], width: int, wishes: Wishes) -> tuple[int, tuple[str, ...]]:
    return last_row(tail, width) if wishes.last_row is None else (wishes.last_row, ())


def _named(tallies: list[Tally], notes: list[str]) -> list[Tally]:
    """Give each column a name of its own, and leave out those that have neither name nor values."""
    taken = {tally.name for tally in tallies if tally.name}
    seen: set[str] = set()
    for tally in tallies:
        name = " ".join(tally.name.split()) or f"column_{tally.place + 1}"
        if name in seen or (not tally.name and name in taken):
            number = 2
            while f"{name}_{number}" in taken | seen:
                number += 1
            notes.append(f"column {tally.place + 1} is called {name}_{number}, for there is another {name}")
            name = f"{name}_{number}"
        seen.add(name)
        tally.name = name
    return tallies


def _decided(tallies: list[Tally], wishes: Wishes) -> list[Column]:
    """What all columns are; raises Unclear with all that has to be said."""
    names = [tally.name for tally in tallies]
    wishes = replace(wishes, types={column_called(name, names): type_ for name, type_ in wishes.types.items()})
    evidence = evidence_of(tallies, wishes)
    columns = [decide(tally, evidence, wishes) for tally in tallies]
    questions = [column for column in columns if isinstance(column, Question)]
    if questions:
        raise Unclear(*questions)
    return [column for column in columns if isinstance(column, Column)]


def _member(column: Column) -> Member:
    return Member(column.name, column.type, [(text, column.read(text)) for text in column.examples], column.notes)


def _is_number(value: object) -> bool:
    return isinstance(value, int | float) and not isinstance(value, bool)
