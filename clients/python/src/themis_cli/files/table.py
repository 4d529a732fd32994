"""Converts rows of cells to documents in two passes: one to infer the layout and types, one to load."""

from __future__ import annotations

import math
from collections import Counter
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import replace
from itertools import islice, pairwise, zip_longest
from typing import Any, Final, Protocol, TypeVar
from unicodedata import normalize

from themis_cli.files.cells import CellClass
from themis_cli.files.columns import Column, ColumnHint, ColumnProfile, InvalidCell, detect_conventions, infer_column
from themis_cli.files.errors import (
    Ambiguity,
    AmbiguityResolver,
    AmbiguousInputError,
    Choice,
    MalformedRowsError,
    NoRowsError,
)
from themis_cli.files.import_options import ImportOptions, find_column
from themis_cli.files.layout import Layout, detect_last_row, detect_layout, is_total
from themis_cli.files.reader import ColumnPreview, RejectedRow, RowChunk, batched, documents_of

__all__ = ["Sheet", "TableReader"]

_SAMPLE_ROWS: Final = 200
_TAIL_ROWS: Final = 20
_MAJORITY_SHARE: Final = 0.5
_SUM_TOLERANCE: Final = 1e-3

_T = TypeVar("_T")


class Sheet(Protocol):
    """A source of rows of string cells. Each call of `rows` starts from the beginning.

    Attributes:
        description: The format, in a few words.
        is_grid: Whether cells have fixed coordinates, so that a line break cannot split a row.
    """

    description: str
    is_grid: bool

    def rows(self) -> Iterator[list[str]]:
        """All rows, empty ones included."""
        ...

    def hint(self, index: int, first_row: int) -> ColumnHint:
        """What is known about the cells of a 0-based column from a 1-based row on."""
        ...


class TableReader:
    """A `RowReader` for an untyped table. Raises AmbiguousInputError and FileError.

    Args:
        sheet: The rows of cells.
        name: The file name, for messages.
        options: The user's parsing options.
        resolve: Called to resolve each ambiguity.
    """

    def __init__(self, sheet: Sheet, name: str, options: ImportOptions, resolve: AmbiguityResolver) -> None:
        self._sheet, self._name, self._options, self._resolve = sheet, name, options, resolve
        self.description = sheet.description
        sample = list(islice(sheet.rows(), _SAMPLE_ROWS))
        self._layout: Layout = self._resolve_ambiguities(lambda options: detect_layout(sample, name, options))
        names = [cell.strip() for cell in self._layout.names]
        self._header = names
        while names and not names[-1]:
            names.pop()
        self._width = len(names)
        self.notes = list(self._layout.notes)
        self.count: int | None = 0
        self._end = 0
        self._long_rows: list[int] = []
        self._split_rows: list[int] = []
        profiles = self._profile_columns()
        for profile in profiles:
            profile.hint = sheet.hint(profile.index, self._layout.first)
        self._inferred = self._resolve_ambiguities(lambda options: _infer_columns(profiles, options))
        if tail := self._total:
            self._skip_totals_row(tail)
        self.columns = [_preview_column(column) for column in self._inferred]
        self._profiles = {profile.name: profile for profile in profiles}
        for profile in profiles:  # a command analyzes all its files before it loads one
            profile.seen.clear()

    def cell_classes(self, name: str) -> list[CellClass]:
        """Return the classes of the cells in a column."""
        return list(self._profiles[name].classes)

    def is_declared(self, name: str) -> bool:
        """Whether an option or the schema gives the type of a column."""
        given = {find_column(one, list(self._profiles)) for one in self._options.types}
        return name in given or name in self._options.schema_types()

    def schema_type(self, name: str) -> str | None:
        """Return the type that the collection's schema gives a column."""
        return self._options.schema_types().get(name)

    def infer_as(self, name: str, type_: str) -> Column | Ambiguity:
        """Return a column as it would be read with a type."""
        conventions = detect_conventions(self._profiles.values(), self._options)
        return infer_column(self._profiles[name], conventions, replace(self._options, types={name: type_}))

    def retype(self, name: str, type_: str, notes: tuple[str, ...]) -> None:
        """Give a column another type than the inferred one."""

        def infer(_: ImportOptions) -> Column:
            found = self.infer_as(name, type_)
            if isinstance(found, Ambiguity):
                raise AmbiguousInputError(found)
            return found

        at, column = list(self._profiles).index(name), self._resolve_ambiguities(infer)
        self._inferred[at] = replace(column, type=type_, notes=(*column.notes, *notes))
        self.columns[at] = _preview_column(self._inferred[at])

    def chunks(self, substitutes: Mapping[str, Column] | None = None) -> Iterator[RowChunk]:
        """See `RowReader`. The `substitutes` are read instead of the inferred columns of their names."""
        columns = [(substitutes or {}).get(column.name, column) for column in self._inferred]
        names = [column.name for column in columns]
        has_invalid = any(column.has_invalid for column in columns) or bool(self._long_rows or self._split_rows)
        for first, rows in self._numbered_chunks():
            rejects: list[RejectedRow] = []
            cells = list(zip_longest(*rows, fillvalue=""))
            blank = ("",) * len(rows)
            values = [
                column.read_all(cells[column.index] if column.index < len(cells) else blank) for column in columns
            ]
            documents = documents_of(names, values)
            numbers = list(range(first, first + len(rows)))
            if has_invalid:
                rejects = self._rejects(first, rows, documents)
                rejected_rows = {reject.row for reject in rejects}
                documents = [
                    {} if number in rejected_rows else document
                    for number, document in zip(numbers, documents, strict=True)
                ]
            if not all(documents):
                non_empty = [
                    (number, document) for number, document in zip(numbers, documents, strict=True) if document
                ]
                numbers, documents = [number for number, _ in non_empty], [document for _, document in non_empty]
            yield RowChunk(numbers, documents, rejects)

    def _resolve_ambiguities(self, decide: Callable[[ImportOptions], _T]) -> _T:
        """Call `decide` until it succeeds, resolving each ambiguity that it raises."""
        while True:
            try:
                return decide(self._options)
            except AmbiguousInputError as error:
                self._options = self._options.with_choice(self._resolve(error))

    def _numbered_chunks(self) -> Iterator[tuple[int, list[list[str]]]]:
        """Yield the data rows in chunks, each with the number of its first row."""
        at = 1
        for chunk in batched(self._sheet.rows()):
            first, at = at, at + len(chunk)
            rows = chunk
            if first < self._layout.first:
                rows = rows[self._layout.first - first :]
                first = self._layout.first
            if self._end and at > self._end:
                rows = rows[: max(self._end - first + 1, 0)]
            if self._layout.names in rows:  # concatenated files repeat the header
                rows = [[] if row == self._layout.names else row for row in rows]
            if rows:
                yield first, rows

    def _profile_columns(self) -> list[ColumnProfile]:
        """Profile every cell except those below the table."""
        profiles = [ColumnProfile(name, index) for index, name in enumerate(self._header)]
        extra: Counter[int] = Counter()
        tail: list[list[str]] = []
        first_of_tail = self._layout.first
        for _, rows in self._numbered_chunks():
            tail += rows
            if len(tail) > _TAIL_ROWS:
                done, tail = tail[:-_TAIL_ROWS], tail[-_TAIL_ROWS:]
                self._profile_rows(profiles, done, first_of_tail, extra)
                first_of_tail += len(done)
        numbered = list(enumerate(tail, start=first_of_tail))
        declared = self._options.last_row
        if declared is None:
            end, notes = self._resolve_ambiguities(lambda options: _end(numbered, self._width, options))
            self.notes += notes
        else:
            end = declared
        self._end = end
        rows = [row for number, row in numbered if number <= end]
        self._total: tuple[int, list[str]] | None = None
        if rows and self._options.last_row is None and is_total(rows[-1]):
            self._total = (end, rows.pop())
        self._profile_rows(profiles, rows, first_of_tail, extra)
        self._check_extra_columns(profiles, extra)
        self._check_split_rows()
        self._check_header(profiles)
        if not self.count:
            raise NoRowsError(f"{self._name} has a header ({', '.join(filter(None, self._header))}) but no rows")
        return _deduplicate_names([profile for profile in profiles if not profile.is_empty or profile.name], self.notes)

    def _profile_rows(
        self, profiles: list[ColumnProfile], rows: list[list[str]], first: int, extra: Counter[int]
    ) -> None:
        self.count = (self.count or 0) + sum(map(any, rows))
        for index, cells in enumerate(zip_longest(*rows, fillvalue="")):
            if index >= len(profiles):
                profiles.append(ColumnProfile("", index))
            profiles[index].add(cells, first)
            if index >= self._width:
                extra[index] += sum(bool(cell.strip()) for cell in cells)
        widths = list(map(len, rows))
        may_be_split = not self._sheet.is_grid and min(widths, default=0) < self._width
        for number, (width, below) in enumerate(pairwise(widths) if may_be_split else (), start=first):
            if 1 < width < self._width and width + below == self._width + 1 and below:
                self._split_rows += [number, number + 1]
        if max(widths, default=0) > self._width:
            self._long_rows += [
                number for number, row in enumerate(rows, start=first) if any(map(str.strip, row[self._width :]))
            ][: _TAIL_ROWS - len(self._long_rows)]

    def _check_extra_columns(self, profiles: list[ColumnProfile], extra: Counter[int]) -> None:
        """Keep unnamed extra columns if most rows have them; otherwise the rows that have them are malformed."""
        if not self._long_rows:
            return
        if max(extra.values()) > _MAJORITY_SHARE * (self.count or 0):
            self._width = len(profiles)
            self._long_rows = []
            return
        del profiles[self._width :]
        if not self._options.rejecting:
            raise MalformedRowsError(
                f"{self._name}, row {self._long_rows[0]} has more cells than there are columns ({self._width}): quote "
                "any cell that contains the separator.",
                "--rejects FILE skips such rows and writes them to FILE.",
            )

    def _check_split_rows(self) -> None:
        """Fail on a row that an unquoted line break has split in two."""
        if self._split_rows and not self._options.rejecting:
            first, second = self._split_rows[:2]
            raise MalformedRowsError(
                f"{self._name}: rows {first} and {second} seem to be one row split by a line break in a cell. Quote "
                "that cell, or give both rows all their separators.",
                "--rejects FILE skips such rows and writes them to FILE.",
            )

    def _check_header(self, profiles: list[ColumnProfile]) -> None:
        """In an all-text table, question the detected header if a column's name also occurs among its values."""
        header = self._layout.header
        if header is None or any(profile.kinds.keys() - {"text", "empty"} for profile in profiles):
            return
        known = next((profile.name for profile in profiles if profile.name and profile.name in profile.seen), None)
        if known is not None:
            ambiguity = Ambiguity(
                f"Is row {header} the header? {known} also occurs as a value.",
                [
                    Choice("it is the header", "header", str(header)),
                    Choice("there is no header; name the columns column_1, column_2, ...", "header", "0"),
                ],
            )
            if self._resolve(AmbiguousInputError(ambiguity)).value == "0":
                self._layout = Layout(header, [f"column_{index + 1}" for index in range(self._width)])
                for profile in profiles:
                    profile.add([profile.name], header)
                    profile.name = f"column_{profile.index + 1}"

    def _skip_totals_row(self, total: tuple[int, list[str]]) -> None:
        """Skip a final totals row if it matches the column sums; otherwise treat it as an ambiguity."""
        number, row = total
        self._end = number - 1
        sums = [0.0] * len(self._inferred)
        for _, rows in self._numbered_chunks():
            cells = list(zip_longest(*rows, fillvalue=""))
            for at, column in enumerate(self._inferred):
                if column.type == "number" and column.index < len(cells):
                    sums[at] += math.fsum(value for value in map(column.read, cells[column.index]) if _is_number(value))
        label = next(index for index, cell in enumerate(row) if cell.strip())
        totals = [
            (column.read(row[column.index]), total)
            for column, total in zip(self._inferred, sums, strict=True)
            if column.type == "number" and label < column.index < len(row) and row[column.index].strip()
        ]
        if totals and all(
            _is_number(value) and math.isclose(value, total, rel_tol=_SUM_TOLERANCE, abs_tol=_SUM_TOLERANCE)
            for value, total in totals
        ):
            self.notes.append(f"row {number}, the sum of the others")
            return
        text = ", ".join(cell for cell in row if cell.strip())
        ambiguity = Ambiguity(
            f"Row {number}, the last, is {text}.",
            [
                Choice("it is a totals row; skip it", "last-row", str(number - 1)),
                Choice("it is a data row", "last-row", str(number)),
            ],
        )
        self._end = int(self._resolve(AmbiguousInputError(ambiguity)).value)
        self.count = (self.count or 0) + (self._end == number)

    def _rejects(self, first: int, rows: list[list[str]], documents: list[dict[str, Any]]) -> list[RejectedRow]:
        found: list[RejectedRow] = []
        types = {column.name: column.type for column in self._inferred}
        for number, (row, document) in enumerate(zip(rows, documents, strict=True), start=first):
            reason = ""
            if any(map(str.strip, row[self._width :])):
                reason = f"the row has more cells than there are columns ({self._width})"
            elif number in self._split_rows:
                reason = "the row seems to be part of a row that was split by a line break in an unquoted cell"
            else:
                wrong = next(((name, cell) for name, cell in document.items() if isinstance(cell, InvalidCell)), None)
                if wrong:
                    reason = f"{wrong[0]}: {str(wrong[1])!r} is not a valid {types[wrong[0]]}"
            if reason:
                names = [*self._header, *(f"column_{index + 1}" for index in range(len(self._header), len(row)))]
                found.append(RejectedRow(number, reason, dict(zip(names, row, strict=False))))
        return found


def _end(tail: Sequence[tuple[int, list[str]]], width: int, options: ImportOptions) -> tuple[int, tuple[str, ...]]:
    return detect_last_row(tail, width) if options.last_row is None else (options.last_row, ())


def _deduplicate_names(profiles: list[ColumnProfile], notes: list[str]) -> list[ColumnProfile]:
    """Give every column a unique name."""
    taken = {normalize("NFC", profile.name) for profile in profiles if profile.name}
    seen: set[str] = set()
    for profile in profiles:
        name = " ".join(normalize("NFC", profile.name).split()) or f"column_{profile.index + 1}"
        if name in seen or (not profile.name and name in taken):
            number = 2
            while f"{name}_{number}" in taken | seen:
                number += 1
            notes.append(f"column {profile.index + 1} is renamed to {name}_{number} because {name} is a duplicate")
            name = f"{name}_{number}"
        seen.add(name)
        profile.name = name
    return profiles


def _infer_columns(profiles: list[ColumnProfile], options: ImportOptions) -> list[Column]:
    """Infer all columns. Raises AmbiguousInputError with every ambiguity found."""
    names = [profile.name for profile in profiles]
    options = replace(options, types={find_column(name, names): type_ for name, type_ in options.types.items()})
    conventions = detect_conventions(profiles, options)
    columns = [infer_column(profile, conventions, options) for profile in profiles]
    ambiguities = [column for column in columns if isinstance(column, Ambiguity)]
    if ambiguities:
        raise AmbiguousInputError(*ambiguities)
    return [column for column in columns if isinstance(column, Column)]


def _preview_column(column: Column) -> ColumnPreview:
    return ColumnPreview(
        column.name, column.type, [(text, column.read(text)) for text in column.examples], column.notes
    )


def _is_number(value: object) -> bool:
    return isinstance(value, int | float) and not isinstance(value, bool)
