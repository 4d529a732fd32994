"""Parses InfluxDB line protocol: `cpu,host=a,core=0 usage=0.64,busy=3i,state="up" 1700000000000000000`.

Lines are grouped by measurement and series, and a measurement's columns are converted in bulk. Unusual input (strings,
escapes, varying fields, errors) falls back to conversion per series, then per line (`line_values.py`).
"""

from __future__ import annotations

import re
from codecs import BOM_UTF8
from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import Final, Literal

from themis_server.timeseries.incoming import IncomingSeries
from themis_server.timeseries.line_values import CellBudget, InvalidLine, Lines, split_line, split_series, to_series

Precision = Literal["ns", "us", "ms", "s", "m", "h"]

SCALES: Final[dict[Precision, int]] = {
    "ns": 1,
    "us": 1_000,
    "ms": 1_000_000,
    "s": 1_000_000_000,
    "m": 60 * 1_000_000_000,
    "h": 3600 * 1_000_000_000,
}

_ERRORS_MAX: Final = 20
_UNUSUAL: Final = re.compile(r'[\\"\r\t]')
# Matches up to a newline outside a string field; a string starts after the first space, following a =.
_LOGICAL: Final = re.compile(
    r'(?:[^\\ \n]++|\\[^\n]|\\)*+(?:[^\\=\n]++|="(?:[^"\\]++|\\.)*+"|=|\\[^\n]|\\)*+', re.DOTALL
)


@dataclass(frozen=True, slots=True)
class LineError:
    """A rejected line and the reason."""

    line: int
    """Counted from 1."""
    text: str
    """The start of the line."""
    reason: str

    def __str__(self) -> str:
        """Format the error as InfluxDB does, since some agents match on it, and add the line number."""
        return f"unable to parse '{self.text}': {self.reason} (line {self.line})"


@dataclass(slots=True)
class ParseResult:
    """The result of parsing a request body."""

    series: dict[str, list[IncomingSeries]] = field(default_factory=dict)
    """By measurement; no two of one measurement have the same tags."""
    accepted: int = 0
    """The number of valid lines."""
    rejected: int = 0
    """The number of invalid lines."""
    errors: list[LineError] = field(default_factory=list)
    """The first few errors."""

    def reject(self, line: int, text: str, reason: str) -> None:
        """Record an invalid line."""
        self.rejected += 1
        if len(self.errors) < _ERRORS_MAX:
            self.errors.append(LineError(line, text if len(text) <= 80 else text[:77] + "...", reason))


def parse(body: bytes, now: int, precision: Precision = "ns") -> ParseResult:
    """Return the points of the valid lines and the errors of the others.

    Args:
        body: the lines.
        now: the time for lines without a timestamp, in nanoseconds since 1970.
        precision: the unit of the timestamps in the lines.
    """
    parsed = ParseResult()
    found: dict[str, Lines] = {}
    text = _decode_utf8(body.removeprefix(BOM_UTF8), parsed)
    usual = _UNUSUAL.search(text) is None
    for number, line in _lines(text):
        parts = line.split(" ")
        if len(parts) == 3 and parts[0] and parts[1] and line[0] != "#" and (usual or not _UNUSUAL.search(line)):
            key, fields, time = parts
        else:
            try:
                split = split_line(line)
            except InvalidLine as bad:
                parsed.reject(number, line, str(bad))
                continue
            if split is None:
                continue
            key, fields, time = split
        lines = found.get(key)
        if lines is None:
            lines = found[key] = Lines()
        lines.numbers.append(number)
        lines.fields.append(fields)
        lines.times.append(time)
    scale, budget = SCALES[precision], CellBudget()
    for measurement, series in _by_measurement(found, parsed).items():
        parsed.series[measurement] = incoming = []
        for item, lines, errors in to_series(series, now - now % scale, scale, budget):
            for index, reason in errors:
                line = f"{measurement} {lines.fields[index]} {lines.times[index]}".rstrip()
                parsed.reject(lines.numbers[index], line, reason)
            parsed.accepted += len(item.points.times)
            if item.points.times:
                incoming.append(item)
        if not incoming:
            del parsed.series[measurement]
    parsed.errors.sort(key=lambda error: error.line)
    return parsed


def _by_measurement(found: dict[str, Lines], parsed: ParseResult) -> dict[str, list[tuple[dict[str, str], Lines]]]:
    """Group lines by measurement and series; the same tags may appear in different orders."""
    series: dict[tuple[str, frozenset[tuple[str, str]]], Lines] = {}
    measurements: dict[str, list[tuple[dict[str, str], Lines]]] = {}
    for key, lines in found.items():
        try:
            measurement, tags = split_series(key)
        except InvalidLine as error:
            for number, fields in zip(lines.numbers, lines.fields, strict=True):
                parsed.reject(number, f"{key} {fields}", str(error))
            continue
        known = series.setdefault((measurement, frozenset(tags.items())), lines)
        if known is lines:
            measurements.setdefault(measurement, []).append((tags, lines))
        else:
            known.add(lines)
    return measurements


def _decode_utf8(body: bytes, parsed: ParseResult) -> str:
    try:
        return body.decode()
    except UnicodeDecodeError:
        lines = body.split(b"\n")
    good = []
    for number, line in enumerate(lines, 1):
        try:
            good.append(line.decode())
        except UnicodeDecodeError:
            parsed.reject(number, line.decode(errors="replace"), "it is not UTF-8")
            good.append("")
    return "\n".join(good)


def _lines(text: str) -> Iterator[tuple[int, str]]:
    """Yield lines with their numbers; a string field may contain line breaks."""
    if '"' not in text:
        yield from enumerate(text.split("\n"), 1)
        return
    number, start = 1, 0
    while start < len(text):
        end = text.find("\n", start)
        end = len(text) if end < 0 else end
        line = text[start:end]
        if '"' in line and line[0] != "#":
            match = _LOGICAL.match(text, start)
            assert match is not None
            line, end = match[0], match.end()
        yield number, line
        number += 1 + line.count("\n")
        start = end + 1
