"""What Prometheus sends and asks: remote write 1.0 and 2.0, and remote read, snappy-compressed messages.

A series of Prometheus is one with its labels as tags (the metric's name too, as `__name__`) and the field `value`.
Stale markers are the NaN that they are; windows pass over them.
"""

from __future__ import annotations

import struct
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import Final

import cramjam

from themis_server.timeseries.arrived import Arrived
from themis_server.timeseries.columns import Kind, numeric
from themis_server.timeseries.matching import Matcher, Operator
from themis_server.timeseries.points import Points, Series
from themis_server.timeseries.protobuf import (
    BYTES,
    FIXED64,
    VARINT,
    BadMessage,
    encoded,
    fields,
    message,
    signed,
    varint,
)
from themis_server.timeseries.rows import Given
from themis_server.timeseries.tags import InvalidTags, named

VERSION_1: Final = "prometheus.WriteRequest"
VERSION_2: Final = "io.prometheus.write.v2.Request"
"""The messages of remote write, as the parameter `proto` of the Content-Type names them."""
FIELD: Final = "value"
"""The field that samples are in."""
_FIELDS: Final = ((FIELD, Kind.FLOAT),)

_SHORT: Final = 1000
"""Bytes of labels that are worth being remembered."""
_MS: Final = 1_000_000
_MS_MAX: Final = ((1 << 63) - 1) // _MS
_OPERATORS: Final[Sequence[Operator]] = ("=", "!=", "=~", "!~")
_double: Final = struct.Struct("<d")

_USUAL: Final = b"\x12\x10\x09"
_USUAL_BYTES: Final = 18
"""How a TimeSeries ends that has one sample, of a time between 1971 and 2109; most are such."""
_LABEL_CHARACTERS_MAX: Final = 64 << 20
"""Of all series of a request in version 2.0, where a few bytes can refer to long symbols again and again."""
_KNOWN_MAX: Final = 32_768
_known: Final[dict[bytes, Mapping[str, str]]] = {}
"""Tags by the labels that they were read from: the same series come every few seconds."""

# Tags: field number << 3 | kind. WriteRequest.timeseries, ReadRequest.queries and TimeSeries.labels are all the first.
_FIRST: Final = 1 << 3 | BYTES
_SECOND: Final = 2 << 3 | BYTES
_THIRD: Final = 3 << 3 | BYTES
_FOURTH: Final = 4 << 3 | BYTES
_FIFTH: Final = 5 << 3 | BYTES
_SAMPLE_VALUE: Final = 1 << 3 | FIXED64
_FIRST_NUMBER: Final = 1 << 3 | VARINT
_SECOND_NUMBER: Final = 2 << 3 | VARINT


@dataclass(frozen=True, slots=True)
class Question:
    """What remote read asks for: the series that all matchers fit, between two times, both included."""

    start: int
    """Nanoseconds since 1970."""
    end: int
    matchers: tuple[Matcher, ...]


@dataclass(frozen=True, slots=True)
class Written:
    """What remote write brings."""

    series: list[Arrived]
    refused: list[str]
    """Why some series are not among them."""
    samples: int
    histograms: int
    """Native histograms are not kept; so many were sent."""
    exemplars: int
    """Nor are exemplars."""


def decompressed(body: bytes, bytes_max: int) -> bytes:
    """Return what a body in snappy's block format holds.

    Raises:
        BadMessage: it is none, or holds more than `bytes_max`.
    """
    length, _ = varint(body, 0)
    if length > bytes_max:
        raise BadMessage(f"it would have {length} bytes decompressed; at most {bytes_max} are taken")
    try:
        return bytes(cramjam.snappy.decompress_raw(body))
    except cramjam.DecompressionError as error:
        raise BadMessage(f"it is not compressed with snappy: {error}") from None


def written(data: bytes) -> Written:
    """Return what a WriteRequest brings.

    Raises:
        BadMessage: it is none.
    """
    found: dict[bytes, tuple[list[int], list[float]]] = {}
    histograms = exemplars = 0
    for tag, start, end, _ in fields(data):
        if tag == _FIFTH:
            raise BadMessage(f"it is of remote write 2.0, whose Content-Type has proto={VERSION_2}")
        if tag != _FIRST:
            continue
        labels = data[start : end - _USUAL_BYTES]
        if (
            labels in _known
            and data.startswith(_USUAL, end - _USUAL_BYTES)
            and data[end - 7] == _SECOND_NUMBER
            and (time := varint(data, end - 6))[1] == end
        ):
            times, values = [_nanoseconds(time[0])], [_double.unpack_from(data, end - 15)[0]]
        else:
            labels, times, values, others = _apart(data, start, end)
            histograms += others.count(_FOURTH)
            exemplars += others.count(_THIRD)
            if not times:
                continue
        if labels in found:
            found[labels][0].extend(times)
            found[labels][1].extend(values)
        else:
            found[labels] = times, values
    series: list[Arrived] = []
    refused: list[str] = []
    for labels, (times, values) in found.items():
        try:
            tags = _known.get(labels) or _tags(labels)
        except InvalidTags as error:
            refused.append(str(error))
            continue
        series.append(Arrived(tags, Given(times, _FIELDS, [values])))
    return Written(series, refused, sum([len(times) for times, _ in found.values()]), histograms, exemplars)


def written_v2(data: bytes) -> Written:
    """Return what a Request of remote write 2.0 brings: its labels are references into a table of symbols.

    Raises:
        BadMessage: it is none.
    """
    symbols, places = [], []
    for tag, start, end, _ in fields(data):
        if tag == _FIRST:
            raise BadMessage(f"it is of remote write 1.0, whose Content-Type has proto={VERSION_1}")
        if tag == _FOURTH:
            symbols.append(_text(data[start:end]))
        elif tag == _FIFTH:
            places.append((start, end))
    series: list[Arrived] = []
    refused: list[str] = []
    samples = histograms = exemplars = characters = 0
    for start, end in places:
        references, times, values, others = _apart(data, start, end)
        histograms += others.count(_THIRD)
        exemplars += others.count(_FOURTH)
        samples += len(times)
        if not times:
            continue
        texts = _referred(references, symbols)
        characters += sum(map(len, texts))
        if characters > _LABEL_CHARACTERS_MAX:
            raise BadMessage(f"its series have more than {_LABEL_CHARACTERS_MAX:,} characters of labels; send fewer")
        try:
            series.append(Arrived(_checked(zip(texts[::2], texts[1::2], strict=True)), Given(times, _FIELDS, [values])))
        except InvalidTags as error:
            refused.append(str(error))
    return Written(series, refused, samples, histograms, exemplars)


def _referred(references: bytes, symbols: Sequence[str]) -> list[str]:
    """Return the names and values that the fields `labels_refs` refer to, which may be packed or not."""
    numbers = []
    for tag, place, end, _ in fields(references):
        if tag == _FIRST_NUMBER:
            numbers.append(place)
            continue
        position = place
        while position < end:
            number, position = varint(references, position)
            numbers.append(number)
    if len(numbers) % 2:
        raise BadMessage("a series has a label without a value")
    if max(numbers, default=-1) >= len(symbols):
        raise BadMessage(f"a series refers to symbol {max(numbers)}, and there are {len(symbols)}")
    return [symbols[number] for number in numbers]


def _apart(data: bytes, start: int, end: int) -> tuple[bytes, list[int], list[float], list[int]]:
    """Return the labels of a TimeSeries, the times and values of its samples, and the tags of its other fields."""
    labels: list[bytes] = []
    times: list[int] = []
    values: list[float] = []
    others: list[int] = []
    for tag, low, high, begin in fields(data, start, end):
        if tag in (_FIRST, _FIRST_NUMBER):
            labels.append(data[begin:high])
        elif tag == _SECOND:
            time, value = _sample(data, low, high)
            times.append(time)
            values.append(value)
        else:
            others.append(tag)
    return b"".join(labels), times, values, others


def _sample(data: bytes, start: int, end: int) -> tuple[int, float]:
    time, value = 0, 0.0
    for tag, given, _, _ in fields(data, start, end):
        if tag == _SAMPLE_VALUE:
            value = _double.unpack_from(data, given)[0]
        elif tag == _SECOND_NUMBER:
            time = signed(given)
    return _nanoseconds(time), value


def _nanoseconds(time: int) -> int:
    if not -_MS_MAX <= time <= _MS_MAX:
        raise BadMessage(f"a sample's time, {time} ms, is outside of 1677 to 2262")
    return time * _MS


def _tags(labels: bytes) -> Mapping[str, str]:
    tags = _checked(
        [_pair(labels, low, high, _FIRST, _SECOND) for tag, low, high, _ in fields(labels) if tag == _FIRST]
    )
    if len(labels) <= _SHORT:
        if len(_known) >= _KNOWN_MAX:
            _known.clear()
        _known[labels] = tags
    return tags


def _checked(labels: Iterable[tuple[str, str]]) -> Mapping[str, str]:
    tags = {}
    for name, value in labels:
        if name in tags:
            raise BadMessage(f"a series has the label {name[:64]!r} twice")
        if value:  # an empty label is one that is not there
            tags[name] = value
    if not tags:
        raise InvalidTags("a series has no labels")
    named(tags)
    return tags


def _pair(data: bytes, start: int, end: int, first: int, second: int) -> tuple[str, str]:
    texts = {tag: _text(data[low:high]) for tag, low, high, _ in fields(data, start, end) if tag in (first, second)}
    return texts.get(first, ""), texts.get(second, "")


def _text(raw: bytes) -> str:
    try:
        return raw.decode()
    except UnicodeDecodeError:
        raise BadMessage("a label is not UTF-8") from None


def asked(data: bytes) -> list[Question]:
    """Return the questions of a ReadRequest.

    Raises:
        BadMessage: it is none.
    """
    questions = []
    for tag, start, end, _ in fields(data):
        if tag != _FIRST:
            continue
        times, matchers = [0, 0], []
        for part, low, high, _ in fields(data, start, end):
            if part in (_FIRST_NUMBER, _SECOND_NUMBER):
                times[part == _SECOND_NUMBER] = max(-_MS_MAX, min(signed(low), _MS_MAX)) * _MS
            elif part == _THIRD:
                matchers.append(_matcher(data, low, high))
        questions.append(Question(times[0], times[1], tuple(matchers)))
    return questions


def _matcher(data: bytes, start: int, end: int) -> Matcher:
    operator = 0
    for tag, value, _, _ in fields(data, start, end):
        if tag == _FIRST_NUMBER:
            operator = value
    if operator >= len(_OPERATORS):
        raise BadMessage(f"there is no matcher of type {operator}")
    name, value_text = _pair(data, start, end, _SECOND, _THIRD)
    return Matcher(name, _OPERATORS[operator], value_text)


def answer(results: Iterable[Iterable[Series]]) -> bytes:
    """Return the ReadResponse to some questions, compressed; samples are the numbers of the field `value`."""
    parts = [message(1, b"".join([message(1, _series(one)) for one in series])) for series in results]
    return bytes(cramjam.snappy.compress_raw(b"".join(parts)))


def _series(series: Series) -> bytes:
    labels = [
        message(1, message(1, name.encode()) + message(2, value.encode()))
        for name, value in sorted(series.tags.items())
    ]
    return b"".join(labels) + _samples(series.points)


def _samples(points: Points) -> bytes:
    column = numeric(points.fields[FIELD]) if FIELD in points.fields else None
    if column is None:
        return b""
    times, values = points.times, column.values
    if column.present is not None:
        times, values = times[column.present], values[column.present]
    doubles = values.astype("<f8").tobytes()  # not as Python's floats: a stale marker is told by its bits
    parts = []
    for number, time in enumerate((times // _MS).tolist()):
        sample = b"\x09" + doubles[8 * number : 8 * number + 8] + b"\x10" + encoded(time)
        parts.append(b"\x12" + encoded(len(sample)) + sample)
    return b"".join(parts)
