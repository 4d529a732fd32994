r"""InfluxDB's line protocol, as agents send it: `cpu,host=a,core=0 usage=0.64,busy=3i,state="up" 1700000000000000000`.

Lines are grouped by measurement and series first, and the columns of a measurement are converted at once; only where
something is unusual (texts, escapes, lines with other fields than those before, mistakes) is it done for each series,
and then line by line (`line_values.py`).
"""

from __future__ import annotations

import re
from codecs import BOM_UTF8
from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import Final, Literal

from themis_server.timeseries.arrived import Arrived
from themis_server.timeseries.line_values import BadLine, CellBudget, Lines, split_line, split_series, to_series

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
# Up to the end of a line that is not within the text of a field; a text begins after the first space, after a =.
_LOGICAL: Final = re.compile(
    r'(?:[^\\ \n]++|\\[^\n]|\\)*+(?:[^\\=\n]++|="(?:[^"\\]++|\\.)*+"|=|\\[^\n]|\\)*+', re.DOTALL
)


@dataclass(frozen=True, slots=True)
class LineError:
    """Why a line is not among the points."""

    line: int
    """Counted from 1."""
    text: str
    """Its beginning."""
    reason: str

    def __str__(self) -> str:
        """Return it as InfluxDB says it, which some agents look at, with the line's number."""
        return f"unable to parse '{self.text}': {self.reason} (line {self.line})"


@dataclass(slots=True)
class Parsed:
    """What lines say."""

    series: dict[str, list[Arrived]] = field(default_factory=dict)
    """By measurement; no two of one measurement have the same tags."""
    accepted: int = 0
    """How many lines are in them."""
    refused: int = 0
    """How many are not, for a mistake."""
    errors: list[LineError] = field(default_factory=list)
    """The first of those."""

    def refuse(self, line: int, text: str, reason: str) -> None:
        """Note a mistake."""
        self.refused += 1
        if len(self.errors) < _ERRORS_MAX:
            self.errors.append(LineError(line, text if len(text) <= 80 else text[:77] + "...", reason))


def parse(body: bytes, now: int, precision: Precision = "ns") -> Parsed:
    """Return the points of all lines that are right, and what is wrong with the others.

    Args:
        body: the lines.
        now: nanoseconds since 1970: the time of lines that have none.
        precision: the unit of the times in the lines.
    """
    parsed = Parsed()
    found: dict[str, Lines] = {}
    text = _decoded(body.removeprefix(BOM_UTF8), parsed)
    usual = _UNUSUAL.search(text) is None
    for number, line in _lines(text):
        parts = line.split(" ")
        if len(parts) == 3 and parts[0] and parts[1] and line[0] != "#" and (usual or not _UNUSUAL.search(line)):
            key, fields, time = parts
        else:
            try:
                split = split_line(line)
            except BadLine as bad:
                parsed.refuse(number, line, str(bad))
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
        parsed.series[measurement] = arrived = []
        for one, lines, wrong in to_series(series, now - now % scale, scale, budget):
            for index, reason in wrong:
                line = f"{measurement} {lines.fields[index]} {lines.times[index]}".rstrip()
                parsed.refuse(lines.numbers[index], line, reason)
            parsed.accepted += len(one.points.times)
            if one.points.times:
                arrived.append(one)
        if not arrived:
            del parsed.series[measurement]
    parsed.errors.sort(key=lambda error: error.line)
    return parsed


def _by_measurement(found: dict[str, Lines], parsed: Parsed) -> dict[str, list[tuple[dict[str, str], Lines]]]:
    """Return the series of each measurement with their lines; the tags of one may be written in more than one order."""
    series: dict[tuple[str, frozenset[tuple[str, str]]], Lines] = {}
    measurements: dict[str, list[tuple[dict[str, str], Lines]]] = {}
    for key, lines in found.items():
        try:
            measurement, tags = split_series(key)
        except BadLine as bad:
            for number, fields in zip(lines.numbers, lines.fields, strict=True):
                parsed.refuse(number, f"{key} {fields}", str(bad))
            continue
        known = series.setdefault((measurement, frozenset(tags.items())), lines)
        if known is lines:
            measurements.setdefault(measurement, []).append((tags, lines))
        else:
            known.add(lines)
    return measurements


def _decoded(body: bytes, parsed: Parsed) -> str:
    try:
        return body.decode()
    except UnicodeDecodeError:
        lines = body.split(b"\n")
    good = []
    for number, line in enumerate(lines, 1):
        try:
            good.append(line.decode())
        except UnicodeDecodeError:
            parsed.refuse(number, line.decode(errors="replace"), "it is not UTF-8")
            good.append("")
    return "\n".join(good)


def _lines(text: str) -> Iterator[tuple[int, str]]:
    """Return lines with their numbers; the text of a field may have line breaks in it."""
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
