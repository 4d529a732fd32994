"""Codecs for Prometheus remote write 1.0 and 2.0 and remote read (snappy-compressed protobuf).

A Prometheus series maps to a series with its labels as tags (including the metric name, `__name__`) and the field
`value`. Stale markers are stored as their NaN; aggregates skip them.
"""

from __future__ import annotations

import struct
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import Final

import cramjam

from themis_server.timeseries.columns import Kind, numeric
from themis_server.timeseries.incoming import IncomingSeries
from themis_server.timeseries.matching import Matcher, Operator
from themis_server.timeseries.points import Points, Series
from themis_server.timeseries.protobuf import (
    BYTES,
    FIXED64,
    VARINT,
    InvalidMessage,
    encode_varint,
    fields,
    message,
    signed,
    varint,
)
from themis_server.timeseries.rows import RawPoints
from themis_server.timeseries.tags import InvalidTags, identify_series

VERSION_1: Final = "prometheus.WriteRequest"
VERSION_2: Final = "io.prometheus.write.v2.Request"
"""The messages of remote write, as the parameter `proto` of the Content-Type names them."""
FIELD: Final = "value"
"""The field that samples are in."""
_FIELDS: Final = ((FIELD, Kind.FLOAT),)

_SHORT: Final = 1000
"""Label sets up to this many bytes are cached."""
_MS: Final = 1_000_000
_MS_MAX: Final = ((1 << 63) - 1) // _MS
_OPERATORS: Final[Sequence[Operator]] = ("=", "!=", "=~", "!~")
_double: Final = struct.Struct("<d")

_SINGLE_SAMPLE: Final = b"\x12\x10\x09"
_SINGLE_SAMPLE_BYTES: Final = 18
"""The tail of the common TimeSeries: one sample, with a time between 1971 and 2109."""
_LABEL_CHARACTERS_MAX: Final = 64 << 20
"""Per 2.0 request, in which a few bytes can reference long symbols repeatedly."""
_TAGS_CACHE_MAX: Final = 32_768
_tags_cache: Final[dict[bytes, Mapping[str, str]]] = {}
"""Cache of tags by their encoded labels: the same series arrive every few seconds."""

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
class ReadQuery:
    """A remote read query: the series that satisfy all matchers, between two times, both inclusive."""

    start: int
    """Nanoseconds since 1970."""
    end: int
    matchers: tuple[Matcher, ...]


@dataclass(frozen=True, slots=True)
class RemoteWrite:
    """A decoded remote write request."""

    series: list[IncomingSeries]
    rejected: list[str]
    """The reasons why series were rejected."""
    samples: int
    histograms: int
    """The number of native histograms sent; they are not stored."""
    exemplars: int
    """The number of exemplars sent; they are not stored."""


def decompress(body: bytes, bytes_max: int) -> bytes:
    """Decompress a body in snappy's block format.

    Raises:
        InvalidMessage: it is invalid, or expands to more than `bytes_max`.
    """
    length, _ = varint(body, 0)
    if length > bytes_max:
        raise InvalidMessage(f"it decompresses to {length} bytes (limit {bytes_max})")
    try:
        return bytes(cramjam.snappy.decompress_raw(body))
    except cramjam.DecompressionError as error:
        raise InvalidMessage(f"it is not compressed with snappy: {error}") from None


def decode_write(data: bytes) -> RemoteWrite:
    """Decode a remote write 1.0 WriteRequest; raises `InvalidMessage`."""
    found: dict[bytes, tuple[list[int], list[float]]] = {}
    histograms = exemplars = 0
    for tag, start, end, _ in fields(data):
        if tag == _FIFTH:
            raise InvalidMessage(f"it is a remote write 2.0 message, whose Content-Type needs proto={VERSION_2}")
        if tag != _FIRST:
            continue
        labels = data[start : end - _SINGLE_SAMPLE_BYTES]
        if (
            labels in _tags_cache
            and data.startswith(_SINGLE_SAMPLE, end - _SINGLE_SAMPLE_BYTES)
            and data[end - 7] == _SECOND_NUMBER
            and (time := varint(data, end - 6))[1] == end
        ):
            times, values = [_nanoseconds(time[0])], [_double.unpack_from(data, end - 15)[0]]
        else:
            labels, times, values, others = _split_time_series(data, start, end)
            histograms += others.count(_FOURTH)
            exemplars += others.count(_THIRD)
            if not times:
                continue
        if labels in found:
            found[labels][0].extend(times)
            found[labels][1].extend(values)
        else:
            found[labels] = times, values
    series: list[IncomingSeries] = []
    rejected: list[str] = []
    for labels, (times, values) in found.items():
        try:
            tags = _tags_cache.get(labels) or _tags(labels)
        except InvalidTags as error:
            rejected.append(str(error))
            continue
        series.append(IncomingSeries(tags, RawPoints(times, _FIELDS, [values])))
    return RemoteWrite(series, rejected, sum([len(times) for times, _ in found.values()]), histograms, exemplars)


def decode_write_v2(data: bytes) -> RemoteWrite:
    """Decode a remote write 2.0 Request, whose labels reference a symbol table; raises `InvalidMessage`."""
    symbols, spans = [], []
    for tag, start, end, _ in fields(data):
        if tag == _FIRST:
            raise InvalidMessage(f"it is a remote write 1.0 message, whose Content-Type needs proto={VERSION_1}")
        if tag == _FOURTH:
            symbols.append(_text(data[start:end]))
        elif tag == _FIFTH:
            spans.append((start, end))
    series: list[IncomingSeries] = []
    rejected: list[str] = []
    samples = histograms = exemplars = characters = 0
    for start, end in spans:
        references, times, values, others = _split_time_series(data, start, end)
        histograms += others.count(_THIRD)
        exemplars += others.count(_FOURTH)
        samples += len(times)
        if not times:
            continue
        texts = _resolve_symbols(references, symbols)
        characters += sum(map(len, texts))
        if characters > _LABEL_CHARACTERS_MAX:
            raise InvalidMessage(
                f"its series have more than {_LABEL_CHARACTERS_MAX:,} characters of labels; send fewer"
            )
        try:
            series.append(
                IncomingSeries(
                    _labels_to_tags(zip(texts[::2], texts[1::2], strict=True)), RawPoints(times, _FIELDS, [values])
                )
            )
        except InvalidTags as error:
            rejected.append(str(error))
    return RemoteWrite(series, rejected, samples, histograms, exemplars)


def _resolve_symbols(references: bytes, symbols: Sequence[str]) -> list[str]:
    """Return the names and values that the fields `labels_refs` refer to, which may be packed or not."""
    numbers = []
    for tag, offset, end, _ in fields(references):
        if tag == _FIRST_NUMBER:
            numbers.append(offset)
            continue
        position = offset
        while position < end:
            number, position = varint(references, position)
            numbers.append(number)
    if len(numbers) % 2:
        raise InvalidMessage("a series has a label without a value")
    if max(numbers, default=-1) >= len(symbols):
        raise InvalidMessage(f"a series refers to symbol {max(numbers)}, but the table has {len(symbols)}")
    return [symbols[number] for number in numbers]


def _split_time_series(data: bytes, start: int, end: int) -> tuple[bytes, list[int], list[float], list[int]]:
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
        raise InvalidMessage(f"a sample's time, {time} ms, is outside of 1677 to 2262")
    return time * _MS


def _tags(labels: bytes) -> Mapping[str, str]:
    tags = _labels_to_tags(
        [_pair(labels, low, high, _FIRST, _SECOND) for tag, low, high, _ in fields(labels) if tag == _FIRST]
    )
    if len(labels) <= _SHORT:
        if len(_tags_cache) >= _TAGS_CACHE_MAX:
            _tags_cache.clear()
        _tags_cache[labels] = tags
    return tags


def _labels_to_tags(labels: Iterable[tuple[str, str]]) -> Mapping[str, str]:
    tags = {}
    for name, value in labels:
        if name in tags:
            raise InvalidMessage(f"a series has the label {name[:64]!r} twice")
        if value:  # an empty label is the same as a missing one
            tags[name] = value
    if not tags:
        raise InvalidTags("a series has no labels")
    identify_series(tags)
    return tags


def _pair(data: bytes, start: int, end: int, first: int, second: int) -> tuple[str, str]:
    texts = {tag: _text(data[low:high]) for tag, low, high, _ in fields(data, start, end) if tag in (first, second)}
    return texts.get(first, ""), texts.get(second, "")


def _text(raw: bytes) -> str:
    try:
        return raw.decode()
    except UnicodeDecodeError:
        raise InvalidMessage("a label is not UTF-8") from None


def decode_read(data: bytes) -> list[ReadQuery]:
    """Decode the queries of a ReadRequest; raises `InvalidMessage`."""
    queries = []
    for tag, start, end, _ in fields(data):
        if tag != _FIRST:
            continue
        times, matchers = [0, 0], []
        for part, low, high, _ in fields(data, start, end):
            if part in (_FIRST_NUMBER, _SECOND_NUMBER):
                times[part == _SECOND_NUMBER] = max(-_MS_MAX, min(signed(low), _MS_MAX)) * _MS
            elif part == _THIRD:
                matchers.append(_matcher(data, low, high))
        queries.append(ReadQuery(times[0], times[1], tuple(matchers)))
    return queries


def _matcher(data: bytes, start: int, end: int) -> Matcher:
    operator = 0
    for tag, value, _, _ in fields(data, start, end):
        if tag == _FIRST_NUMBER:
            operator = value
    if operator >= len(_OPERATORS):
        raise InvalidMessage(f"unknown matcher type {operator}")
    name, value_text = _pair(data, start, end, _SECOND, _THIRD)
    return Matcher(name, _OPERATORS[operator], value_text)


def encode_read_response(results: Iterable[Iterable[Series]]) -> bytes:
    """Encode and compress a ReadResponse; samples are the numbers of the field `value`."""
    parts = [message(1, b"".join([message(1, _series(item)) for item in series])) for series in results]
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
    doubles = values.astype("<f8").tobytes()  # not via Python floats: a stale marker is identified by its bits
    parts = []
    for number, time in enumerate((times // _MS).tolist()):
        sample = b"\x09" + doubles[8 * number : 8 * number + 8] + b"\x10" + encode_varint(time)
        parts.append(b"\x12" + encode_varint(len(sample)) + sample)
    return b"".join(parts)
