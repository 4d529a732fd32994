"""Reads CSV and other delimited text into rows of cells, detecting the separator and the escape style."""

from __future__ import annotations

import csv
import re
from collections import Counter
from collections.abc import Iterable, Iterator
from itertools import chain, islice
from typing import TYPE_CHECKING, Final, NamedTuple

from themis_cli.files.cells import EMPTY_STRING
from themis_cli.files.columns import ColumnHint
from themis_cli.files.encoding import Encoding, read_lines
from themis_cli.files.errors import Ambiguity, AmbiguityResolver, AmbiguousInputError, Choice, FileError, NoRowsError
from themis_cli.files.import_options import ImportOptions
from themis_cli.files.source import InputFile

if TYPE_CHECKING:
    from _csv import Reader

__all__ = ["DelimitedSheet", "parse_separator"]

_SAMPLE_LINES: Final = 200
_CELL_CHARS_MAX: Final = 2 << 20
"""Larger than any document, so a longer cell means a missing closing quote."""
_SEPARATORS: Final = {"\t": "tabs", ";": "semicolons", "|": "bars", ",": "commas"}
"""In order of preference when several fit. The comma is last because it also occurs in numbers and text."""
_NONE: Final = "\ufdd1"
"""The separator of single-column files: a Unicode noncharacter, which does not occur in text."""
_NAMES: Final = {"tab": "\t", "\\t": "\t", "none": _NONE}
_TITLES_MAX: Final = 5
_DECIMAL_COMMA: Final = re.compile(r"-?[0-9.]+(?:,[0-9]+)?")
_HINT: Final = re.compile(r'"?sep=(.)"?\s*')
_EMPTY_CELLS: Final = re.compile(r'(?:[\s,;|]|"")*+')
_SHARE_MARGIN: Final = 0.05


class _Dialect(NamedTuple):
    separator: str
    escape: str | None = None


class DelimitedSheet:
    """A `Sheet` backed by a delimited text file. Each call of `rows` rereads the file."""

    is_grid = False

    def __init__(
        self, source: InputFile, encoding: Encoding, options: ImportOptions, resolve: AmbiguityResolver
    ) -> None:
        self._source, self._encoding = source, encoding
        csv.field_size_limit(_CELL_CHARS_MAX)
        sample = list(islice(read_lines(source, encoding), _SAMPLE_LINES))
        self._has_hint = bool(sample) and _HINT.fullmatch(sample[0]) is not None
        if all(map(_EMPTY_CELLS.fullmatch, sample)):
            raise NoRowsError(f"{source.name} is empty")
        self._dialect = _detect_dialect(sample, options, resolve)
        self._distinguishes_empty_strings = self._dialect.escape is None and _has_unquoted_header(
            sample, self._dialect.separator
        )
        separator_name = _SEPARATORS.get(self._dialect.separator, repr(self._dialect.separator))
        is_single = self._dialect.separator == _NONE
        self.description = f"{encoding.name}, {'one column' if is_single else f'separated by {separator_name}'}"

    def hint(self, index: int, first_row: int) -> ColumnHint:
        """See `Sheet`: a text file has no types."""
        return ColumnHint()

    def rows(self) -> Iterator[list[str]]:
        """Yield the rows, numbered as a spreadsheet would number them. Raises FileError."""
        text = read_lines(self._source, self._encoding)
        if self._distinguishes_empty_strings:
            text = _mark_empty_strings(text, self._dialect.separator)
        if self._has_hint:
            next(text)
            yield []
        reader = _reader(text, self._dialect)
        try:
            yield from reader
        except csv.Error as error:
            raise FileError(_format_csv_error(self._source.name, reader.line_num, str(error))) from None


def _has_unquoted_header(sample: list[str], separator: str) -> bool:
    """Whether the file quotes only when needed. If so, "" is an empty string and an empty cell is null."""
    names = next(line for line in sample if line.strip() and not _HINT.fullmatch(line))
    return any(name.strip()[:1].isalpha() for name in names.split(separator))


def _mark_empty_strings(text: Iterable[str], separator: str) -> Iterator[str]:
    """Mark cells written as "", which is how PostgreSQL writes the empty string."""
    mark = re.escape(separator)
    quotes = re.compile(f'(?:^|(?<={mark}))""(?=[{mark}\r\n]|$)')
    is_inside = False  # inside a quoted cell that began on an earlier line
    for line in text:
        if '"' in line:
            marked = line
            for found in reversed(list(quotes.finditer(line))) if '""' in line else ():
                if (line.count('"', 0, found.start()) + is_inside) % 2 == 0:
                    marked = marked[: found.start()] + EMPTY_STRING + marked[found.end() :]
            is_inside ^= line.count('"') % 2 == 1
            yield marked
        else:
            yield line


def _format_csv_error(name: str, line: int, error: str) -> str:
    if "field limit" in error or "unexpected end" in error:
        return f"{name}: unterminated quoted cell in or before line {line}"
    return f'{name}, line {line}: expected a separator after the closing quote; write a quote in a cell as ""'


def _reader(text: Iterable[str], dialect: _Dialect) -> Reader:
    return csv.reader(
        text,
        delimiter=dialect.separator,
        escapechar=dialect.escape,
        doublequote=True,
        skipinitialspace=True,
        strict=True,
    )


def parse_separator(name: str) -> str:
    """Parse the value of `--separator`. Raises FileError."""
    separator = _NAMES.get(name, name)
    if len(separator) != 1 or separator in '"\r\n':
        raise FileError(f"invalid separator {name!r}: expected one character, such as ; or tab")
    return separator


def _detect_dialect(sample: list[str], options: ImportOptions, resolve: AmbiguityResolver) -> _Dialect:
    if options.separator is not None:
        separator = parse_separator(options.separator)
    elif hint := _HINT.fullmatch(sample[0]):
        separator = hint[1]
    else:
        separator = _detect_separator(sample[options.header - 1 :] or sample if options.header else sample, resolve)
    return _Dialect(separator, _detect_escape(sample, separator))


def _detect_separator(sample: list[str], resolve: AmbiguityResolver) -> str:
    """The separator that gives most rows the same number of cells."""
    shares: dict[str, float] = {}
    for separator in _SEPARATORS:
        if (share := _regular_row_share(sample, separator)) > 0:
            shares[separator] = share
    if not shares:
        return _NONE
    best = max(shares.values())
    separator = next(separator for separator, share in shares.items() if share >= best - _SHARE_MARGIN)
    return _confirm_separator(sample, separator, resolve)


def _confirm_separator(sample: list[str], separator: str, resolve: AmbiguityResolver) -> str:
    """The separator, unless the file is a single column with that character in some of its values."""
    rows = list(csv.reader(sample, delimiter=separator, skipinitialspace=True))
    # One letter per row: s for a single cell, m for several, a space for none (below titles, above footnotes).
    shape = "".join(" " if not any(row) else "s" if len(row) == 1 else "m" for row in rows).strip()
    above, _, below = shape.partition("m")
    if not above or " " in above or sample[0].startswith(("#", "//", "`")):
        return separator
    block = f"m{below}".partition(" ")[0]
    values = [separator.join(row) for row in rows if any(row)][1:]
    if separator == "," and all(map(_DECIMAL_COMMA.fullmatch, values)):
        return _NONE
    may_be_table = len(above) <= _TITLES_MAX and block.startswith("mm")
    is_regular = may_be_table and "sm" not in block and block.count("m") >= block.count("s")
    if is_regular and len({len(row) for row in rows if len(row) > 1}) == 1:
        return separator
    if shape.count("m") <= shape.count("s") and not may_be_table:
        return _NONE
    if is_regular or block.count("m") > _TITLES_MAX * block.count("s"):
        return separator
    ambiguity = Ambiguity(
        f"The first row has a single cell, and only some of the others have {_SEPARATORS[separator]}.",
        [
            Choice("the file has one column", "separator", "none"),
            Choice("they separate the cells of a table that follows a title", "separator", separator),
        ],
    )
    return parse_separator(resolve(AmbiguousInputError(ambiguity)).value)


def _regular_row_share(sample: list[str], separator: str) -> float:
    """Return the share of rows that have the most common width, or 0 if that width is one cell."""
    rows = csv.reader(sample, delimiter=separator, skipinitialspace=True)
    widths = Counter(len(row) for row in rows if any(row))
    # Ignore the few rows of another width: titles, and rows truncated by the end of the sample.
    width, count = max(widths.items(), key=lambda item: item[1], default=(0, 0))
    if width == 1 and len(widths) > 1:
        width, count = max(widths.items(), key=lambda item: (item[0] > 1, item[1]))
    return count / widths.total() if width > 1 else 0.0


def _detect_escape(sample: list[str], separator: str) -> str | None:
    """Return a backslash if the file escapes quotes with it, as MySQL does, instead of doubling them."""
    if not any('\\"' in line for line in sample):
        return None
    for escape in (None, "\\"):
        try:
            # The sample may end inside a quoted cell.
            complete = chain(sample, ['"\n'] if "".join(sample).count('"') % 2 else [])
            for _ in _reader(complete, _Dialect(separator, escape)):
                pass
        except csv.Error:
            continue
        return escape
    return None
