"""Tokenizes InfluxDB line protocol and converts field values to columns."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, Final

import orjson

from themis_server.timeseries.columns import KINDS_BY_TYPE, Kind
from themis_server.timeseries.incoming import IncomingSeries
from themis_server.timeseries.rows import RawPoints
from themis_server.timeseries.tags import RESERVED, TAGS_MAX, InvalidTags, identify_series
from themis_server.timeseries.times import TIME_MAX, TIME_MIN

_KEY: Final = re.compile(r"(?:[^\\ ]++|\\.|\\)++", re.DOTALL)
_FIELDS: Final = re.compile(r'(?:[^\\ =]++|\\.|="(?:[^"\\]++|\\.)*+"|=|\\)++', re.DOTALL)
_FIELD: Final = re.compile(r'((?:[^\\=,]++|\\.|\\)++)=(?:"((?:[^"\\]++|\\.)*+)"|([^,=]++))(?:,(?!\Z)|\Z)', re.DOTALL)
_TAG: Final = re.compile(r",((?:[^\\=,]++|\\.|\\)++)=((?:[^\\=,]++|\\.|\\)++)", re.DOTALL)
_NAME: Final = re.compile(r"(?:[^\\,]++|\\.|\\)++", re.DOTALL)
_ESCAPED: Final = re.compile(r"\\([,= ])")
_ESCAPED_NAME: Final = re.compile(r"\\([, ])")
_ESCAPED_TEXT: Final = re.compile(r'\\(["\\])')
_INTEGER: Final = re.compile(r"[+-]?[0-9]{1,20}")
_FLOAT: Final = re.compile(r"[+-]?(?:[0-9]++(?:\.[0-9]*+)?|\.[0-9]++)(?:[eE][+-]?[0-9]++)?")
_BOOLEANS: Final = {
    **dict.fromkeys(("t", "T", "true", "True", "TRUE"), True),
    **dict.fromkeys(("f", "F", "false", "False", "FALSE"), False),
}
_INT_MAX: Final = (1 << 63) - 1
_INFINITY: Final = float("inf")
_BATCH_LINES: Final = 1000
"""A batch of this size fits in the CPU caches."""
_SHORT: Final = 1000
"""A series key up to this length cannot exceed the size limit for tags."""
FIELDS_MAX: Final = 1000
FIELD_CHARACTERS_MAX: Final = 256
_SPARSE: Final = 32
"""A series is sparse if its lines have, on average, fewer than one in this many of its fields."""
SPARSE_CELLS_MAX: Final = 2_000_000
_KINDS: Final = {bool: "a boolean", int: "a number", float: "a number", str: "a string"}
_ALL_BUT_SEPARATORS: Final = bytes(byte for byte in range(256) if byte not in b"=,")


class InvalidLine(ValueError):
    """A line is invalid."""


@dataclass(slots=True)
class Lines:
    """The lines of one series: their numbers, field sets and timestamps."""

    numbers: list[int] = field(default_factory=list)
    fields: list[str] = field(default_factory=list)
    times: list[str] = field(default_factory=list)

    def add(self, others: Lines) -> None:
        """Merge in more lines of the same series, keeping arrival order."""
        mine = zip(self.numbers, self.fields, self.times, strict=True)
        rows = sorted([*mine, *zip(others.numbers, others.fields, others.times, strict=True)])
        self.numbers = [number for number, _, _ in rows]
        self.fields = [fields for _, fields, _ in rows]
        self.times = [time for _, _, time in rows]


class CellBudget:
    """Limits the memory of one request: a series takes one cell per line and field, even if it is empty."""

    def __init__(self) -> None:
        self._sparse_cells = 0

    def take(self, lines: int, fields: int, values: int) -> None:
        """Account for a series; raises `InvalidLine` if it is sparse and exceeds the budget."""
        cells = lines * fields
        if cells <= _SPARSE * values:
            return
        if self._sparse_cells + cells > SPARSE_CELLS_MAX:
            raise InvalidLine(
                f"its series has {fields:,} different fields in {lines:,} lines; sparse series are limited to "
                f"{SPARSE_CELLS_MAX:,} lines times fields per request: use a tag for what differs, or send fewer lines"
            )
        self._sparse_cells += cells


def split_line(line: str) -> tuple[str, str, str] | None:
    """Split a line into series key, fields and timestamp ("" if absent); None for a blank line or comment.

    Raises:
        InvalidLine: the fields are missing.
    """
    line = line.strip(" \t\r")
    if not line or line[0] == "#":
        return None
    key = _KEY.match(line)
    assert key is not None
    fields = _FIELDS.match(line, _after_spaces(line, key.end()))
    if fields is None:
        raise InvalidLine("missing fields")
    return key[0], fields[0], line[fields.end() :].strip(" ")


def split_series(key: str) -> tuple[str, dict[str, str]]:
    """Split a series key into measurement and tags.

    Raises:
        InvalidLine: the measurement is missing, or a tag is malformed or duplicated.
    """
    name = _NAME.match(key)
    if name is None:
        raise InvalidLine("missing measurement")
    measurement, position = name[0], name.end()
    escapes = "\\" in key
    tags: dict[str, str] = {}
    while position < len(key):
        tag = _TAG.match(key, position)
        if tag is None:
            raise InvalidLine("a tag is not name=value")
        label, value = tag.groups()
        if escapes:
            label, value = _ESCAPED.sub(r"\1", label), _ESCAPED.sub(r"\1", value)
        if label in tags:
            raise InvalidLine("duplicate tags")
        tags[label] = value
        position = tag.end()
    if len(key) > _SHORT or len(tags) > TAGS_MAX or any([tag in tags for tag in RESERVED]):
        try:
            identify_series(tags)
        except InvalidTags as error:
            raise InvalidLine(str(error)) from None
    return _ESCAPED_NAME.sub(r"\1", measurement) if escapes else measurement, tags


def to_series(
    series: Sequence[tuple[Mapping[str, str], Lines]], now: int, scale: int, budget: CellBudget
) -> Iterator[tuple[IncomingSeries, Lines, list[tuple[int, str]]]]:
    """For each series of a measurement, yield its points, its lines, and (index, reason) of the invalid lines."""
    start = lines_in = 0
    for end, (_, lines) in enumerate(series, 1):
        lines_in += len(lines.numbers)
        if lines_in >= _BATCH_LINES or end == len(series):
            yield from _convert_batch(series[start:end], now, scale, budget)
            start, lines_in = end, 0


def _convert_batch(
    series: Sequence[tuple[Mapping[str, str], Lines]], now: int, scale: int, budget: CellBudget
) -> Iterator[tuple[IncomingSeries, Lines, list[tuple[int, str]]]]:
    batch = _convert_uniform(
        [time for _, lines in series for time in lines.times],
        [fields for _, lines in series for fields in lines.fields],
        now,
        scale,
    )
    if batch is None and len(series) > 1:
        for item in series:
            yield from _convert_batch([item], now, scale, budget)
        return
    end = 0
    for tags, lines in series:
        if batch is None:
            points, errors = _convert_each_line(lines, now, scale, budget)
            yield IncomingSeries(tags, points), lines, errors
            continue
        start, end = end, end + len(lines.times)
        values = [column[start:end] for column in batch.values]
        yield IncomingSeries(tags, RawPoints(batch.times[start:end], batch.fields, values)), lines, []


def _convert_uniform(times: Sequence[str], rows: Sequence[str], now: int, scale: int) -> RawPoints | None:
    """Fast path: convert many lines at once. Return None if their fields differ or a value is unusual."""
    if "".join(times).encode().translate(None, b"-0123456789"):
        return None
    joined = ",".join(rows)
    separators = joined.encode().translate(None, _ALL_BUT_SEPARATORS)
    if '"' in joined or "\\" in joined or separators != b"=," * (len(separators) // 2) + b"=":
        return None
    parts = joined.replace("=", ",").split(",")
    count = rows[0].count("=")
    names = parts[: 2 * count : 2]
    if len(parts) != 2 * count * len(rows) or (len(rows) > 1 and parts[::2] != names * len(rows)):
        return None
    if "" in names or len({*names}) < count or not _within_field_limits(names):
        return None
    fields: list[tuple[str, int]] = []
    values: list[list[Any]] = []
    try:
        when = [int(text) * scale if text else now for text in times]
        if min(when) < TIME_MIN or max(when) >= TIME_MAX:
            return None
        for position, name in enumerate(names):
            column = _numbers(parts[2 * position + 1 :: 2 * count])
            if column is None:
                return None
            fields.append((name, column[0]))
            values.append(column[1])
    except ValueError:
        return None
    return RawPoints(when, tuple(fields), values)


def _numbers(texts: Sequence[str]) -> tuple[int, list[Any]] | None:
    joined = "".join(texts)
    if texts[0][-1:] == "i":
        if joined.count("i") != len(texts) or joined.encode().translate(None, b"-0123456789i"):
            return None
        integers = [int(text[:-1]) for text in texts]
        fit = min(integers) >= -_INT_MAX - 1 and max(integers) <= _INT_MAX
        return (Kind.INTEGER, integers) if fit else None
    if joined.encode().translate(None, b"+-.0123456789eE"):
        return None
    try:
        values = list(map(float, orjson.loads(f"[{','.join(texts)}]")))  # five times as fast as float() on each string
    except orjson.JSONDecodeError:  # not valid as JSON, e.g. .5
        values = list(map(float, texts))
    return (Kind.FLOAT, values) if min(values) > -_INFINITY and max(values) < _INFINITY else None


def _convert_each_line(
    lines: Lines, now: int, scale: int, budget: CellBudget
) -> tuple[RawPoints, list[tuple[int, str]]]:
    times: list[int] = []
    errors: list[tuple[int, str]] = []
    columns: dict[str, dict[int, Any]] = {}
    kinds: dict[str, str] = {}
    for index, (fields, time) in enumerate(zip(lines.fields, lines.times, strict=True)):
        try:
            when, values = _time(time, now, scale), _values(fields)
            for name, value in values.items():
                kind = _KINDS[type(value)]
                if kinds.setdefault(name, kind) != kind:
                    raise InvalidLine(f"field {name[:64]} is {kind}, but was {kinds[name]} in an earlier line")
        except InvalidLine as error:
            errors.append((index, str(error)))
            continue
        for name, value in values.items():
            columns.setdefault(name, {})[len(times)] = value
        times.append(when)
    try:
        budget.take(len(times), len(columns), sum(map(len, columns.values())))
    except InvalidLine as error:
        reason = str(error)
        return _from_sparse_columns([], {}), [(index, reason) for index in range(len(lines.times))]
    return _from_sparse_columns(times, columns), errors


def _from_sparse_columns(times: Sequence[int], columns: Mapping[str, Mapping[int, Any]]) -> RawPoints:
    """Build points from sparse columns that map point index to value."""
    fields: list[tuple[str, int]] = []
    dense: list[list[Any]] = []
    present: dict[int, list[bool]] = {}
    for name, column in columns.items():
        values = list(column.values())
        types = set(map(type, values))
        if types == {int, float}:
            values, types = list(map(float, values)), {float}
        if len(values) < len(times):
            present[len(fields)] = [position in column for position in range(len(times))]
            known, values = values, [type(values[0])()] * len(times)  # gaps are stored, so they are blank
            for position, value in zip(column, known, strict=True):
                values[position] = value
        fields.append((name, KINDS_BY_TYPE[types.pop()]))
        dense.append(values)
    return RawPoints(times, tuple(fields), dense, present)


def _time(text: str, now: int, scale: int) -> int:
    if not text:
        return now
    if not _INTEGER.fullmatch(text):
        raise InvalidLine("bad timestamp")
    time = int(text) * scale
    if not TIME_MIN <= time < TIME_MAX:
        raise InvalidLine("time outside range of 1677 to 2262")
    return time


def _values(fields: str) -> dict[str, Any]:
    values: dict[str, Any] = {}
    position = 0
    while position < len(fields):
        match = _FIELD.match(fields, position)
        if match is None:
            raise InvalidLine("invalid field format: a field is name=value")
        name, text, other = match.groups()
        if "\\" in name:
            name = _ESCAPED.sub(r"\1", name)
        values[name] = _value(other) if text is None else _ESCAPED_TEXT.sub(r"\1", text)
        position = match.end()
    if not _within_field_limits(values):
        raise InvalidLine(
            f"a line may have at most {FIELDS_MAX} fields, with names of at most {FIELD_CHARACTERS_MAX} characters"
        )
    return values


def _within_field_limits(names: Collection[str]) -> bool:
    return len(names) <= FIELDS_MAX and max(map(len, names)) <= FIELD_CHARACTERS_MAX


def _value(text: str) -> Any:
    if text in _BOOLEANS:
        return _BOOLEANS[text]
    if text[-1] in "iu" and _INTEGER.fullmatch(text, 0, len(text) - 1):
        number = int(text[:-1])
        if not -_INT_MAX - 1 <= number <= _INT_MAX or (text[-1] == "u" and number < 0):
            raise InvalidLine(f"integer {text[:32]} is out of range")
        return number
    if _FLOAT.fullmatch(text) and abs(decimal := float(text)) != float("inf"):
        return decimal
    raise InvalidLine("unterminated string" if text[0] == '"' else f"invalid value {text[:32]!r}")


def _after_spaces(line: str, position: int) -> int:
    while position < len(line) and line[position] == " ":
        position += 1
    return position
