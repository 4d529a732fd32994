"""The parts of lines of InfluxDB's line protocol: what they are cut into, and their values in columns."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, Final

import orjson

from themis_server.timeseries.arrived import Arrived
from themis_server.timeseries.columns import KINDS_BY_TYPE, Kind
from themis_server.timeseries.rows import Given
from themis_server.timeseries.tags import RESERVED, TAGS_MAX, InvalidTags, named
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
_LINES_AT_ONCE: Final = 1000
"""Their values fit into the processor's caches."""
_SHORT: Final = 1000
"""Characters of a series that are few enough for its tags."""
FIELDS_MAX: Final = 1000
FIELD_CHARACTERS_MAX: Final = 256
_SPARSE: Final = 32
"""Lines that have on average less than one in so many of their series' fields are sparse."""
SPARSE_CELLS_MAX: Final = 2_000_000
_KINDS: Final = {bool: "a boolean", int: "a number", float: "a number", str: "a text"}
_ALL_BUT_SEPARATORS: Final = bytes(byte for byte in range(256) if byte not in b"=,")


class BadLine(ValueError):
    """A line that is wrong; the text says why."""


@dataclass(slots=True)
class Lines:
    """Lines of one series, each as its number and the parts after the tags."""

    numbers: list[int] = field(default_factory=list)
    fields: list[str] = field(default_factory=list)
    times: list[str] = field(default_factory=list)

    def add(self, others: Lines) -> None:
        """Take the lines of the same series in, in the order in which they came."""
        mine = zip(self.numbers, self.fields, self.times, strict=True)
        rows = sorted([*mine, *zip(others.numbers, others.fields, others.times, strict=True)])
        self.numbers = [number for number, _, _ in rows]
        self.fields = [fields for _, fields, _ in rows]
        self.times = [time for _, _, time in rows]


class CellBudget:
    """Limits the memory of one request: a series takes a cell for each line and field, with a value or without."""

    def __init__(self) -> None:
        self._sparse_cells = 0

    def take(self, lines: int, fields: int, values: int) -> None:
        """Account for a series; raises `BadLine` if it is sparse and does not fit."""
        cells = lines * fields
        if cells <= _SPARSE * values:
            return
        if self._sparse_cells + cells > SPARSE_CELLS_MAX:
            raise BadLine(
                f"its series has {fields:,} different fields in {lines:,} lines, and such sparse series may have "
                f"{SPARSE_CELLS_MAX:,} lines times fields in a request: use a tag for what differs, or send fewer lines"
            )
        self._sparse_cells += cells


def split_line(line: str) -> tuple[str, str, str] | None:
    """Return series, fields and time ("" if there is none) of a line; None if it says nothing.

    Raises:
        BadLine: it has not these parts.
    """
    line = line.strip(" \t\r")
    if not line or line[0] == "#":
        return None
    key = _KEY.match(line)
    assert key is not None
    fields = _FIELDS.match(line, _after_spaces(line, key.end()))
    if fields is None:
        raise BadLine("missing fields")
    return key[0], fields[0], line[fields.end() :].strip(" ")


def split_series(key: str) -> tuple[str, dict[str, str]]:
    """Return measurement and tags.

    Raises:
        BadLine: there is no measurement, or a tag is not `name=value`, or there twice.
    """
    name = _NAME.match(key)
    if name is None:
        raise BadLine("missing measurement")
    measurement, place = name[0], name.end()
    escapes = "\\" in key
    tags: dict[str, str] = {}
    while place < len(key):
        tag = _TAG.match(key, place)
        if tag is None:
            raise BadLine("a tag is not name=value")
        label, value = tag.groups()
        if escapes:
            label, value = _ESCAPED.sub(r"\1", label), _ESCAPED.sub(r"\1", value)
        if label in tags:
            raise BadLine("duplicate tags")
        tags[label] = value
        place = tag.end()
    if len(key) > _SHORT or len(tags) > TAGS_MAX or any([tag in tags for tag in RESERVED]):
        try:
            named(tags)
        except InvalidTags as error:
            raise BadLine(str(error)) from None
    return _ESCAPED_NAME.sub(r"\1", measurement) if escapes else measurement, tags


def to_series(
    series: Sequence[tuple[Mapping[str, str], Lines]], now: int, scale: int, budget: CellBudget
) -> Iterator[tuple[Arrived, Lines, list[tuple[int, str]]]]:
    """Yield the points of each series of a measurement, its lines, and which of them (by index) are wrong, and why."""
    start = lines_in = 0
    for end, (_, lines) in enumerate(series, 1):
        lines_in += len(lines.numbers)
        if lines_in >= _LINES_AT_ONCE or end == len(series):
            yield from _some_series(series[start:end], now, scale, budget)
            start, lines_in = end, 0


def _some_series(
    series: Sequence[tuple[Mapping[str, str], Lines]], now: int, scale: int, budget: CellBudget
) -> Iterator[tuple[Arrived, Lines, list[tuple[int, str]]]]:
    whole = _at_once(
        [time for _, lines in series for time in lines.times],
        [fields for _, lines in series for fields in lines.fields],
        now,
        scale,
    )
    if whole is None and len(series) > 1:
        for one in series:
            yield from _some_series([one], now, scale, budget)
        return
    end = 0
    for tags, lines in series:
        if whole is None:
            points, wrong = _one_by_one(lines, now, scale, budget)
            yield Arrived(tags, points), lines, wrong
            continue
        start, end = end, end + len(lines.times)
        values = [column[start:end] for column in whole.values]
        yield Arrived(tags, Given(whole.times[start:end], whole.fields, values)), lines, []


def _at_once(times: Sequence[str], rows: Sequence[str], now: int, scale: int) -> Given | None:
    """Return the points of many lines; None if not all have the same fields, or a value is unusual."""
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
    if "" in names or len({*names}) < count or not _fit(names):
        return None
    fields: list[tuple[str, int]] = []
    values: list[list[Any]] = []
    try:
        when = [int(text) * scale if text else now for text in times]
        if min(when) < TIME_MIN or max(when) >= TIME_MAX:
            return None
        for place, name in enumerate(names):
            column = _numbers(parts[2 * place + 1 :: 2 * count])
            if column is None:
                return None
            fields.append((name, column[0]))
            values.append(column[1])
    except ValueError:
        return None
    return Given(when, tuple(fields), values)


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
        values = list(
            map(float, orjson.loads(f"[{','.join(texts)}]"))
        )  # a fifth of the time that float takes for a text
    except orjson.JSONDecodeError:  # numbers as JSON does not have them: .5
        values = list(map(float, texts))
    return (Kind.FLOAT, values) if min(values) > -_INFINITY and max(values) < _INFINITY else None


def _one_by_one(lines: Lines, now: int, scale: int, budget: CellBudget) -> tuple[Given, list[tuple[int, str]]]:
    times: list[int] = []
    wrong: list[tuple[int, str]] = []
    columns: dict[str, dict[int, Any]] = {}
    kinds: dict[str, str] = {}
    for index, (fields, time) in enumerate(zip(lines.fields, lines.times, strict=True)):
        try:
            when, values = _time(time, now, scale), _values(fields)
            for name, value in values.items():
                kind = _KINDS[type(value)]
                if kinds.setdefault(name, kind) != kind:
                    raise BadLine(f"field {name[:64]} is {kind}, and {kinds[name]} in a line before")
        except BadLine as error:
            wrong.append((index, str(error)))
            continue
        for name, value in values.items():
            columns.setdefault(name, {})[len(times)] = value
        times.append(when)
    try:
        budget.take(len(times), len(columns), sum(map(len, columns.values())))
    except BadLine as error:
        reason = str(error)
        return _given([], {}), [(index, reason) for index in range(len(lines.times))]
    return _given(times, columns), wrong


def _given(times: Sequence[int], columns: Mapping[str, Mapping[int, Any]]) -> Given:
    """Return points of which the values of each field are known by their place."""
    fields: list[tuple[str, int]] = []
    everywhere: list[list[Any]] = []
    present: dict[int, list[bool]] = {}
    for name, column in columns.items():
        values = list(column.values())
        types = set(map(type, values))
        if types == {int, float}:
            values, types = list(map(float, values)), {float}
        if len(values) < len(times):
            present[len(fields)] = [place in column for place in range(len(times))]
            known, values = values, [type(values[0])()] * len(times)  # gaps are stored, so they are blank
            for place, value in zip(column, known, strict=True):
                values[place] = value
        fields.append((name, KINDS_BY_TYPE[types.pop()]))
        everywhere.append(values)
    return Given(times, tuple(fields), everywhere, present)


def _time(text: str, now: int, scale: int) -> int:
    if not text:
        return now
    if not _INTEGER.fullmatch(text):
        raise BadLine("bad timestamp")
    time = int(text) * scale
    if not TIME_MIN <= time < TIME_MAX:
        raise BadLine("time outside range of 1677 to 2262")
    return time


def _values(fields: str) -> dict[str, Any]:
    values: dict[str, Any] = {}
    place = 0
    while place < len(fields):
        match = _FIELD.match(fields, place)
        if match is None:
            raise BadLine("invalid field format: a field is name=value")
        name, text, other = match.groups()
        if "\\" in name:
            name = _ESCAPED.sub(r"\1", name)
        values[name] = _value(other) if text is None else _ESCAPED_TEXT.sub(r"\1", text)
        place = match.end()
    if not _fit(values):
        raise BadLine(f"there are at most {FIELDS_MAX} fields, with names of at most {FIELD_CHARACTERS_MAX} characters")
    return values


def _fit(names: Collection[str]) -> bool:
    return len(names) <= FIELDS_MAX and max(map(len, names)) <= FIELD_CHARACTERS_MAX


def _value(text: str) -> Any:
    if text in _BOOLEANS:
        return _BOOLEANS[text]
    if text[-1] in "iu" and _INTEGER.fullmatch(text, 0, len(text) - 1):
        number = int(text[:-1])
        if not -_INT_MAX - 1 <= number <= _INT_MAX or (text[-1] == "u" and number < 0):
            raise BadLine(f"integer {text[:32]} is out of range")
        return number
    if _FLOAT.fullmatch(text) and abs(decimal := float(text)) != float("inf"):
        return decimal
    raise BadLine("a text does not end" if text[0] == '"' else f"invalid value {text[:32]!r}")


def _after_spaces(line: str, place: int) -> int:
    while place < len(line) and line[place] == " ":
        place += 1
    return place
