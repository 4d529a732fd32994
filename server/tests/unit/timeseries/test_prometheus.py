"""Messages are written and read here by Google's own library, from what Prometheus publishes as their form."""

from __future__ import annotations

import struct
from contextlib import suppress
from typing import Any

import cramjam
import numpy as np
import pytest
from google.protobuf import descriptor_pb2, descriptor_pool, message_factory  # type: ignore[import-untyped]
from hypothesis import given
from hypothesis import strategies as st

from themis_server.timeseries.matching import InvalidMatcher, Matcher, compile_matchers
from themis_server.timeseries.points import Column, Points, Series
from themis_server.timeseries.prometheus import (
    decode_read,
    decode_write,
    decode_write_v2,
    decompress,
    encode_read_response,
)
from themis_server.timeseries.protobuf import InvalidMessage

STALE = 0x7FF0000000000002

_FORMS: dict[str, list[tuple[str, int, str]]] = {
    "Label": [("name", 1, "string"), ("value", 2, "string")],
    "Sample": [("value", 1, "double"), ("timestamp", 2, "int64")],
    "TimeSeries": [("labels", 1, "*Label"), ("samples", 2, "*Sample"), ("histograms", 4, "*Sample")],
    "Metadata": [("type", 1, "int64"), ("metric_family_name", 2, "string")],
    "WriteRequest": [("timeseries", 1, "*TimeSeries"), ("metadata", 3, "*Metadata")],
    "Request": [("symbols", 4, "*string"), ("timeseries", 5, "*TimeSeriesV2")],
    "TimeSeriesV2": [
        ("labels_refs", 1, "*uint32"),
        ("samples", 2, "*Sample"),
        ("histograms", 3, "*Sample"),
        ("exemplars", 4, "*Sample"),
    ],
    "LabelMatcher": [("type", 1, "int64"), ("name", 2, "string"), ("value", 3, "string")],
    "Query": [("start_timestamp_ms", 1, "int64"), ("end_timestamp_ms", 2, "int64"), ("matchers", 3, "*LabelMatcher")],
    "ReadRequest": [("queries", 1, "*Query")],
    "QueryResult": [("timeseries", 1, "*TimeSeries")],
    "ReadResponse": [("results", 1, "*QueryResult")],
}


def _messages() -> dict[str, Any]:
    kinds = {"string": 9, "double": 1, "int64": 3, "uint32": 13}
    file = descriptor_pb2.FileDescriptorProto(name="remote.proto", package="prometheus", syntax="proto3")
    for name, parts in _FORMS.items():
        form = file.message_type.add(name=name)
        for field, number, kind in parts:
            if kind[1:] in kinds:
                form.field.add(name=field, number=number, label=3, type=kinds[kind[1:]])
            elif kind[0] == "*":
                form.field.add(name=field, number=number, label=3, type=11, type_name=f".prometheus.{kind[1:]}")
            else:
                form.field.add(name=field, number=number, label=1, type=kinds[kind])
    pool = descriptor_pool.DescriptorPool()
    pool.Add(file)
    return {name: message_factory.GetMessageClass(pool.FindMessageTypeByName(f"prometheus.{name}")) for name in _FORMS}


MESSAGES = _messages()


def one(labels: dict[str, str], samples: list[tuple[int, float]]) -> dict[str, Any]:
    return {
        "labels": [{"name": name, "value": value} for name, value in labels.items()],
        "samples": [{"timestamp": time, "value": value} for time, value in samples],
    }


def sent(*series: dict[str, Any]) -> bytes:
    return bytes(MESSAGES["WriteRequest"](timeseries=series).SerializeToString())


numbers = st.floats(width=64)
times = st.integers(-(2**40), 2**40)


@pytest.mark.slow
@given(
    st.dictionaries(
        st.frozensets(
            st.tuples(st.text("abü=", min_size=1, max_size=5), st.text(min_size=1, max_size=5)), min_size=1
        ).filter(lambda labels: len(dict(labels)) == len(labels)),
        st.dictionaries(times, numbers, min_size=1),
    )
)
def test_samples_are_read_as_they_were_written(series: dict[frozenset[tuple[str, str]], dict[int, float]]) -> None:
    found = decode_write(sent(*(one(dict(labels), list(samples.items())) for labels, samples in series.items())))
    assert found.samples == sum(map(len, series.values()))
    read = {frozenset(some.tags.items()): some for some in found.series}
    assert read.keys() == series.keys()
    for labels, some in read.items():
        assert some.points.times == [time * 10**6 for time in series[labels]]
        np.testing.assert_array_equal(some.points.values[0], list(series[labels].values()))


def test_a_stale_marker_comes_back_with_its_bits() -> None:
    stale = struct.unpack("<d", struct.pack("<Q", STALE))[0]
    found = decode_write(sent(one({"__name__": "up"}, [(1, 1.0), (2, stale)])))
    values = np.array(found.series[0].points.values[0])
    assert values.view(np.uint64)[1] == STALE
    series = Series({}, Points(np.array([1, 2]), {"value": Column(values)}))
    # Not read as a message: protobuf in pure Python, which the etcd extra asks for, knows one NaN only.
    assert struct.pack("<Q", STALE) in bytes(cramjam.snappy.decompress_raw(encode_read_response([[series]])))


def test_metadata_and_histograms_are_skipped_and_an_empty_label_is_none() -> None:
    request = MESSAGES["WriteRequest"](
        timeseries=[
            one({"__name__": "up", "gone": ""}, [(1, 1.0)]),
            {"histograms": [{}], **one({"__name__": "h"}, [])},
        ],
        metadata=[{"type": 1, "metric_family_name": "up"}],
    )
    found = decode_write(request.SerializeToString())
    assert [some.tags for some in found.series] == [{"__name__": "up"}]
    assert (found.samples, found.histograms) == (1, 1)


def test_a_series_that_comes_twice_is_one() -> None:
    found = decode_write(sent(one({"a": "b"}, [(2, 2.0), (1, 1.0)]), one({"a": "b"}, [(3, 3.0), (2, 4.0)])))
    assert len(found.series) == 1
    assert found.series[0].points.times == [2 * 10**6, 10**6, 3 * 10**6, 2 * 10**6]
    assert found.series[0].points.values[0] == [2.0, 1.0, 3.0, 4.0]


def test_series_whose_labels_cannot_be_tags_are_rejected_alone() -> None:
    found = decode_write(sent(one({"a": "b"}, [(1, 1.0)]), one({"a": "x" * 5000}, [(1, 1.0)]), one({}, [(1, 1.0)])))
    assert [some.tags for some in found.series] == [{"a": "b"}]
    assert len(found.rejected) == 2


def test_responses_are_what_prometheus_reads() -> None:
    points = Points(
        np.array([-5 * 10**6, 7 * 10**6, 9 * 10**6]),
        {"value": Column(np.array([1, 2, 3]), np.array([True, True, False]))},
    )
    text = Points(np.array([1]), {"value": Column(np.array(["x"], object))})
    body = encode_read_response([[Series({"job": "b", "__name__": "a"}, points)], [], [Series({"t": "x"}, text)]])
    response = MESSAGES["ReadResponse"].FromString(bytes(cramjam.snappy.decompress_raw(body)))
    assert [len(result.timeseries) for result in response.results] == [1, 0, 1]
    first = response.results[0].timeseries[0]
    assert [(label.name, label.value) for label in first.labels] == [("__name__", "a"), ("job", "b")]
    assert [(sample.timestamp, sample.value) for sample in first.samples] == [(-5, 1.0), (7, 2.0)]


def test_read_queries_are_decoded() -> None:
    matchers = [{"type": kind, "name": f"n{kind}", "value": "v"} for kind in range(4)]
    request = MESSAGES["ReadRequest"](
        queries=[{"start_timestamp_ms": -1, "end_timestamp_ms": 2, "matchers": matchers}, {"end_timestamp_ms": 2**62}]
    )
    first, second = decode_read(request.SerializeToString())
    assert (first.start, first.end) == (-(10**6), 2 * 10**6)
    assert first.matchers == (
        Matcher("n0", "=", "v"),
        Matcher("n1", "!=", "v"),
        Matcher("n2", "=~", "v"),
        Matcher("n3", "!~", "v"),
    )
    assert 2**62 < second.end < 2**63
    with pytest.raises(InvalidMessage, match="unknown matcher type 4"):
        decode_read(MESSAGES["ReadRequest"](queries=[{"matchers": [{"type": 4}]}]).SerializeToString())


@pytest.mark.parametrize(
    ("matcher", "fitting"),
    [
        (Matcher("job", "=", "node"), [{"job": "node"}]),
        (Matcher("job", "!=", "node"), [{"job": "nodes"}, {}]),
        (Matcher("job", "=~", "node|x"), [{"job": "node"}]),
        (Matcher("job", "=~", "node.*"), [{"job": "node"}, {"job": "nodes"}]),
        (Matcher("job", "!~", "node"), [{"job": "nodes"}, {}]),
        (Matcher("job", "=", ""), [{}]),
        (Matcher("job", "=~", ".+"), [{"job": "node"}, {"job": "nodes"}]),
    ],
)
def test_matchers_mean_whole_labels_and_a_missing_one_is_empty(matcher: Matcher, fitting: list[dict[str, str]]) -> None:
    fits = compile_matchers([matcher])
    assert [tags for tags in ({"job": "node"}, {"job": "nodes"}, {}) if fits(tags)] == fitting


def test_invalid_regular_expressions_are_rejected_and_matching_terminates() -> None:
    with pytest.raises(InvalidMatcher, match="not a valid RE2 regular expression"):
        compile_matchers([Matcher("a", "=~", "(")])
    with pytest.raises(InvalidMatcher, match="not a valid RE2 regular expression"):
        compile_matchers([Matcher("a", "=~", "(?=a)a")])
    assert not compile_matchers([Matcher("a", "=~", "(a|aa)+")])({"a": "a" * 4000 + "!"})


@pytest.mark.parametrize(
    ("pattern", "fitting", "other"),
    [
        (r"\Qa+b\E", "a+b", "aab"),
        (r"\x{e9}\pL", "éß", "é1"),
        ("a.b", "a\nb", "ab"),
        (r"\w+\d", "ab1", "é\u0661"),
        ("a$\n?", "a", "a\n"),
        ("x{,2}", "x{,2}", "xx"),
    ],
)
def test_regular_expressions_are_those_of_prometheus(pattern: str, fitting: str, other: str) -> None:
    fits = compile_matchers([Matcher("a", "=~", pattern)])
    assert (fits({"a": fitting}), fits({"a": other})) == (True, False)


def sent_v2(symbols: list[str], *series: dict[str, Any]) -> bytes:
    return bytes(MESSAGES["Request"](symbols=symbols, timeseries=series).SerializeToString())


def test_version_2_has_its_labels_in_a_table() -> None:
    symbols = ["", *[f"unused{number}" for number in range(200)], "job", "nöde", "zone"]
    samples = [{"timestamp": -5, "value": 1.5}, {"timestamp": 7}]
    data = sent_v2(
        symbols,
        {"labels_refs": [201, 202, 203, 0], "samples": samples, "exemplars": [{}]},
        {"labels_refs": [201, 203], "histograms": [{}, {}]},
        {"samples": samples},
    )

    found = decode_write_v2(data)

    ((tags, points),) = found.series
    assert (tags, points.times, points.values) == ({"job": "nöde"}, [-5_000_000, 7_000_000], [[1.5, 0.0]])
    assert (found.samples, found.histograms, found.exemplars, found.rejected) == (4, 2, 1, ["a series has no labels"])


@pytest.mark.parametrize(
    ("references", "complaint"), [([1], "without a value"), ([1, 3], "symbol 3"), ([1, 2] * 2, "twice")]
)
def test_references_of_version_2_are_checked(references: list[int], complaint: str) -> None:
    with pytest.raises(InvalidMessage, match=complaint):
        decode_write_v2(sent_v2(["", "a", "b"], {"labels_refs": references, "samples": [{}]}))


def test_a_short_request_cannot_stand_for_huge_labels() -> None:
    with pytest.raises(InvalidMessage, match="characters of labels"):
        decode_write_v2(sent_v2(["", "x" * 10**6], {"labels_refs": [1] * 100, "samples": [{}]}))


def test_one_version_is_not_taken_for_an_empty_request_of_the_other() -> None:
    with pytest.raises(InvalidMessage, match="remote write 2"):
        decode_write(sent_v2(["", "a"], {"labels_refs": [1, 1], "samples": [{}]}))
    with pytest.raises(InvalidMessage, match="remote write 1"):
        decode_write_v2(sent(one({"a": "b"}, [(1, 1.0)])))


def test_bodies_are_checked_before_they_are_decompressed() -> None:
    body = bytes(cramjam.snappy.compress_raw(b"x" * 1000))
    assert decompress(body, 1000) == b"x" * 1000
    with pytest.raises(InvalidMessage, match="limit 999"):
        decompress(body, 999)
    for wrong in (b"", b"\xff" * 20, b"\x05abc", body[:-1]):
        with pytest.raises(InvalidMessage):
            decompress(wrong, 1000)


@pytest.mark.medium
@given(st.binary())
def test_other_bytes_are_rejected_or_say_little(data: bytes) -> None:
    for read in (decode_write, decode_read):
        with suppress(InvalidMessage):
            read(data)


def test_a_cut_off_message_is_rejected() -> None:
    data = sent(one({"__name__": "up"}, [(1, 1.0)]))
    for length in range(1, len(data)):
        with pytest.raises(InvalidMessage):
            decode_write(data[:length])
