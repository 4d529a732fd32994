"""CSV and its relatives: from text to rows of cells, whatever separates them."""

from __future__ import annotations

import csv
import re
from collections import Counter
from collections.abc import Iterable, Iterator
from itertools import chain, islice
from typing import TYPE_CHECKING, Final, NamedTuple

from themis.files.encoding import Encoding, lines
from themis.files.looks import EMPTY_TEXT
from themis.files.opening import Input
from themis.files.trouble import Ask, Choice, Question, Unclear, Unreadable
from themis.files.wishes import Wishes

if TYPE_CHECKING:
    from _csv import Reader

__all__ = ["Delimited", "separator_of"]

_SAMPLE_LINES: Final = 200
_CELL_CHARS_MAX: Final = 2 << 20
"""A document is smaller than that; a text that is longer lacks the quote at its end."""
_SEPARATORS: Final = {"\t": "tabs", ";": "semicolons", "|": "bars", ",": "commas"}
"""In this order where a file could be parted by several: a comma may be in numbers and in texts."""
_NONE: Final = "\ufdd1"
"""Separates nothing: Unicode keeps this code for such use."""
_NAMES: Final = {"tab": "\t", "\\t": "\t", "none": _NONE}
_TITLES_MAX: Final = 5
_DECIMAL_COMMA: Final = re.compile(r"-?[0-9.]+(?:,[0-9]+)?")
_HINT: Final = re.compile(r'"?sep=(.)"?\s*')
_CLEARLY_BETTER: Final = 0.05


class _Dialect(NamedTuple):
    separator: str
    escape: str | None = None


class Delimited:
    """A file of cells with separators between them. It is read anew by each call of `rows`."""

    is_grid = False

    def __init__(self, source: Input, encoding: Encoding, wishes: Wishes, ask: Ask) -> None:
        self._source, self._encoding = source, encoding
        csv.field_size_limit(_CELL_CHARS_MAX)
        sample = list(islice(lines(source, encoding), _SAMPLE_LINES))
        self._has_hint = bool(sample) and _HINT.fullmatch(sample[0]) is not None
        if not any(line.strip() for line in sample):
            raise Unreadable(f"{source.name} is empty")
        self._dialect = _dialect(sample, wishes, ask)
        self._tells_empty_texts = self._dialect.escape is None and _has_bare_name(sample, self._dialect.separator)
        parted = _SEPARATORS.get(self._dialect.separator, repr(self._dialect.separator))
        is_single = self._dialect.separator == _NONE
        self.about = f"{encoding.name}, {'one column' if is_single else f'parted by {parted}'}"

    def rows(self) -> Iterator[list[str]]:
        """The rows, in the order and with the numbers that a spreadsheet gives them; raises Unreadable."""
        text = lines(self._source, self._encoding)
        if self._tells_empty_texts:
            text = _with_empty_texts(text, self._dialect.separator)
        if self._has_hint:
            next(text)
            yield []
        reader = _reader(text, self._dialect)
        try:
            yield from reader
        except csv.Error as error:
            raise Unreadable(_complaint(self._source.name, reader.line_num, str(error))) from None


def _has_bare_name(sample: list[str], separator: str) -> bool:
    """Whether texts have quotes only if they need them: then "" is a text, and nothing between separators is none."""
    names = next(line for line in sample if line.strip() and not _HINT.fullmatch(line))
    return any(name.strip()[:1].isalpha() for name in names.split(separator))


def _with_empty_texts(text: Iterable[str], separator: str) -> Iterator[str]:
    """Mark the cells that are written as two quotes, as PostgreSQL does."""
    mark = re.escape(separator)
    quotes = re.compile(f'(?:^|(?<={mark}))""(?=[{mark}\r\n]|$)')
    is_inside = False  # a text that began in a line above
    for line in text:
        if '"' in line:
            marked = line
            for found in reversed(list(quotes.finditer(line))) if '""' in line else ():
                if (line.count('"', 0, found.start()) + is_inside) % 2 == 0:
                    marked = marked[: found.start()] + EMPTY_TEXT + marked[found.end() :]
            is_inside ^= line.count('"') % 2 == 1
            yield marked
        else:
            yield line


def _complaint(name: str, line: int, error: str) -> str:
    if "field limit" in error or "unexpected end" in error:
        return f"{name}: a quote opens a text that does not end, in or before line {line}"
    return f'{name}, line {line}: behind a quote there must be a separator; quotes inside a text are doubled ("")'


def _reader(text: Iterable[str], dialect: _Dialect) -> Reader:
    return csv.reader(
        text,
        delimiter=dialect.separator,
        escapechar=dialect.escape,
        doublequote=True,
        skipinitialspace=True,
        strict=True,
    )


def separator_of(wished: str) -> str:
    """The character that `--separator` names; raises Unreadable."""
    separator = _NAMES.get(wished, wished)
    if len(separator) != 1 or separator in '"\r\n':
        raise Unreadable(f"{wished!r} is no separator: it is one character, such as ; or tab")
    return separator


def _dialect(sample: list[str], wishes: Wishes, ask: Ask) -> _Dialect:
    if wishes.separator is not None:
        separator = separator_of(wishes.separator)
    elif hint := _HINT.fullmatch(sample[0]):
        separator = hint[1]
    else:
        separator = _separator(sample[wishes.header - 1 :] or sample if wishes.header else sample, ask)
    return _Dialect(separator, _escape(sample, separator))


def _separator(sample: list[str], ask: Ask) -> str:
    """The separator that gives most rows the same number of cells."""
    shares: dict[str, float] = {}
    for separator in _SEPARATORS:
        if (share := _share(sample, separator)) > 0:
            shares[separator] = share
    if not shares:
        return _NONE
    best = max(shares.values())
    separator = next(separator for separator, share in shares.items() if share >= best - _CLEARLY_BETTER)
    return _or_none(sample, separator, ask)


def _or_none(sample: list[str], separator: str, ask: Ask) -> str:
    """The separator, unless the file is a single column with that character in some of its values."""
    rows = list(csv.reader(sample, delimiter=separator, skipinitialspace=True))
    # A letter for each row: s for a single cell, m for more; a blank for none, as below titles and above remarks.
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
    question = Question(
        f"The first row has a single cell, and only some of the others have {_SEPARATORS[separator]}.",
        [
            Choice("the file has one column", "separator", "none"),
            Choice("they separate the cells of a table below a title", "separator", separator),
        ],
    )
    return separator_of(ask(Unclear(question)).value)


def _share(sample: list[str], separator: str) -> float:
    """How many rows have the usual number of cells, if that is more than one."""
    rows = csv.reader(sample, delimiter=separator, skipinitialspace=True)
    widths = Counter(len(row) for row in rows if any(row))
    # The rows at the end of a sample may be cut off, titles have one cell, and both are few.
    width, count = widths.most_common(1)[0]
    if width == 1 and len(widths) > 1:
        width, count = max(widths.items(), key=lambda item: (item[0] > 1, item[1]))
    return count / widths.total() if width > 1 else 0.0


def _escape(sample: list[str], separator: str) -> str | None:
    r"""A backslash, if that and not a second quote stands before quotes inside texts, as MySQL writes them."""
    if not any('\\"' in line for line in sample):
        return None
    for escape in (None, "\\"):
        try:
            # The end of the sample may be inside a text.
            complete = chain(sample, ['"\n'] if "".join(sample).count('"') % 2 else [])
            for _ in _reader(complete, _Dialect(separator, escape)):
                pass
        except csv.Error:
            continue
        return escape
    return None
