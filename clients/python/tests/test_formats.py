"""Datetimes, decimals and arrays on their way into JSON; waiting for an index."""

from __future__ import annotations

import array
import json
import pickle
import random
from collections import ChainMap, UserDict, UserList, deque
from dataclasses import dataclass
from datetime import UTC, date, datetime, timedelta, timezone
from decimal import Decimal
from ipaddress import ip_address
from pathlib import PurePosixPath
from types import MappingProxyType
from typing import Any

import msgspec
import numpy as np
import pandas as pd
import pyarrow as pa
import pytest
from freezegun import freeze_time

from themis import (
    ConfigurationError,
    DatetimeOrderWarning,
    EncodingError,
    ThemisClient,
    TimeoutError,
    ValueFormats,
    read_as,
)
from themis.frame_documents import documents
from themis.json_codec import encode_document
from themis.testing import FakeTransport, json_response

NOON = datetime(2026, 3, 1, 12, tzinfo=UTC)
TOKYO = timezone(timedelta(hours=9))
SORTABLE = ValueFormats("sortable", "number")
MILLISECONDS = ValueFormats("milliseconds", "number")


def written(value: Any, formats: ValueFormats = SORTABLE) -> Any:
    return json.loads(encode_document({"v": value}, formats=formats))["v"]


def test_sortable_strings_are_in_the_order_of_time_and_read_back() -> None:
    pick = random.Random(1)
    moments = sorted(
        (NOON + timedelta(microseconds=pick.randrange(-30, 30) * 10 ** pick.randrange(16))).astimezone(
            timezone(timedelta(minutes=pick.randrange(-720, 840, 15)))
        )
        for _ in range(500)
    )
    texts = written(moments)
    assert texts == sorted(texts)
    assert read_as(texts, list[datetime]) == moments


@pytest.mark.parametrize(
    ("value", "expected"),
    [
        (NOON.astimezone(TOKYO), "2026-03-01T12:00:00.000000000Z"),
        (NOON.replace(tzinfo=None), "2026-03-01T12:00:00.000000000"),
        (pd.Timestamp("2026-03-01T21:00:00.000000007+09:00"), "2026-03-01T12:00:00.000000007Z"),
        ("2026-03-01T21:00:00+09:00", "2026-03-01T21:00:00+09:00"),
        (np.array(["2026-03-01T12:00:00.000000007", "NaT"], "M8[ns]"), ["2026-03-01T12:00:00.000000007", None]),
        (np.datetime64("2026-03-01"), "2026-03-01"),
        (np.arange(4).reshape(2, 2), [[0, 1], [2, 3]]),
        ([np.uint64(2**64 - 1), np.bool_(True), np.str_("a"), np.float16(0.5)], [2**64 - 1, True, "a", 0.5]),
        (array.array("d", [0.5]), [0.5]),
        (pd.Series([1, 2]), [1, 2]),
        pytest.param([msgspec.Raw(b"[1]"), None], [[1], None], id="raw"),  # its repr has an address
    ],
    ids=repr,
)
def test_what_is_written(value: Any, expected: Any) -> None:
    assert written(value) == expected


@pytest.mark.parametrize(
    "value",
    [np.array([1, np.nan]), np.float32("inf"), (float("nan"),), Decimal("NaN"), Decimal("-Infinity"), np.array([1j])],
    ids=repr,
)
def test_what_json_cannot_express_is_rejected(value: Any) -> None:
    with pytest.raises(EncodingError):
        written(value)


def test_a_typed_document_keeps_the_digits_of_a_decimal_that_is_a_number() -> None:
    @dataclass
    class Order:
        _key: str
        total: Decimal

    transport = FakeTransport(lambda _: json_response(201, {"version": 1}))
    with ThemisClient("http://fake", transport=transport, decimals="number") as db:
        db.collection("orders").insert(Order("a", Decimal("0.12345678901234567890")))
    assert transport.requests[-1].body == b'{"total":0.12345678901234567890}'


@pytest.mark.parametrize(
    ("moment", "text"),
    [(NOON, "2026-03-01T12:00:00Z"), (NOON.replace(microsecond=5, tzinfo=TOKYO), "2026-03-01T12:00:00.000005+09:00")],
)
def test_by_default_a_datetime_keeps_its_text_and_the_caller_is_warned(moment: datetime, text: str) -> None:
    transport = FakeTransport(lambda _: json_response(201, {"version": 1}))
    with ThemisClient("http://fake", transport=transport) as db:
        with pytest.warns(DatetimeOrderWarning, match="datetimes='milliseconds'") as warned:
            db.collection("events").put("a", {"at": [moment]})
        assert [warning.filename for warning in warned] == [__file__]
        # Neither a choice nor a text warns: warnings are errors here.
        db.with_options(datetimes="original").put("document", "events", "a", {"at": [moment]})
        db.put("document", "events", "a", {"at": [text]})
    assert [json.loads(request.body) for request in transport.requests if request.body] == [{"at": [text]}] * 3


@pytest.mark.parametrize("formats", [SORTABLE, MILLISECONDS])
def test_the_timestamps_of_a_frame_are_written_like_datetimes(formats: ValueFormats) -> None:
    moment = NOON.astimezone(TOKYO)
    columns: dict[str, Any] = {"at": [moment], "all": [[moment]]}
    frames: list[Any] = [pd.DataFrame(columns), pa.table(columns)]
    for frame in frames:
        rows, text = list(documents(frame, digits=formats.fraction_digits)), written(NOON, formats)
        assert written(rows, formats) == [{"at": text, "all": [text]}]


def test_an_unknown_format_is_rejected() -> None:
    unknown: Any = "utc"
    with pytest.raises(ConfigurationError, match="datetimes must be 'milliseconds', 'sortable' or 'original'"):
        ThemisClient("http://fake", datetimes=unknown)


def test_waiting_for_an_index_ends_with_the_timeout() -> None:
    index = {"name": "n", "type": "persistent", "fields": ["n"], "sparse": False, "state": "building", "progress": 0.25}
    transport = FakeTransport(lambda _: json_response(200, {**index, "created_at": "2026-03-01T12:00:00Z"}))
    with ThemisClient("http://fake", transport=transport) as db:
        assert db.create_index("rows", ["n"]).state == "building"
        with pytest.raises(TimeoutError):
            db.create_index("rows", ["n"], wait=True, timeout=0.2)


def subclass(base: type) -> Any:
    return type("Subclass", (base,), {"__str__": lambda _: "wrong"})


@pytest.mark.parametrize(
    ("value", "expected"),
    [
        (NOON.astimezone(TOKYO).replace(microsecond=999_999), "2026-03-01T12:00:00.999Z"),
        (NOON.replace(tzinfo=None), "2026-03-01T12:00:00.000"),
        (pd.Timestamp("2026-03-01T21:00:00.001000007+09:00"), "2026-03-01T12:00:00.001Z"),
        (np.datetime64("2026-03-01T12:00:00.001000007"), "2026-03-01T12:00:00.001"),
        (MappingProxyType({"a": ChainMap({"b": UserDict(c=NOON)})}), {"a": {"b": {"c": "2026-03-01T12:00:00.000Z"}}}),
        ([deque([1]), UserList([2]), range(1), {3: 4}.keys(), {3: 4}.values()], [[1], [2], [0], [3], [4]]),
        ({subclass(str)("a"): [subclass(str)("b"), subclass(bytes)(b"c"), None]}, {"a": ["b", "Yw==", None]}),
        ([subclass(int)(1), subclass(float)(0.5), subclass(Decimal)("2.5")], [1, 0.5, 2.5]),
        ([subclass(date)(2026, 3, 1), pd.Timedelta(days=1)], ["2026-03-01", "P1D"]),
        ([PurePosixPath("a/b"), ip_address("192.0.2.1")], ["a/b", "192.0.2.1"]),
    ],
)
def test_what_is_written_with_milliseconds(value: Any, expected: Any) -> None:
    assert written(value, MILLISECONDS) == expected


@dataclass
class Visit:
    at: datetime
    day: date


@pytest.mark.medium
def test_frozen_time_is_written_and_read() -> None:
    with freeze_time("2025-06-01", ignore=["pandas", "numpy", "pyarrow", "themis_server"]):
        visit = Visit(datetime.now(UTC), date.today())
        stored = written(visit, MILLISECONDS)
        assert read_as(stored, Visit) == visit
    assert stored == {"at": "2025-06-01T00:00:00.000Z", "day": "2025-06-01"}


def test_a_whole_decimal_beyond_64_bits_gets_an_exponent() -> None:
    encoded = encode_document({"v": [Decimal(2**64 - 1), Decimal(2**64)]}, formats=SORTABLE)
    assert encoded == b'{"v":[18446744073709551615,18446744073709551616e0]}'


def test_an_untyped_number_is_a_plain_float_unless_decimals_are_exact() -> None:
    body = b'{"long":7.000000000000000321,"short":0.30000000000000004}'
    transport = FakeTransport(lambda _: json_response(200, msgspec.Raw(body)))
    with ThemisClient("http://fake", transport=transport, decimals="number") as db:
        assert msgspec.json.encode(db.collection("wallets").get("w")) == b'{"long":7.0,"short":0.30000000000000004}'
    with ThemisClient("http://fake", transport=transport, decimals="exact") as db:
        document = pickle.loads(pickle.dumps(db.collection("wallets").get("w")))
    assert type(document["short"]) is float
    assert document["long"] == 7.0
    assert read_as(document["long"], Decimal) == Decimal("7.000000000000000321")
    assert encode_document({**document, "at": NOON}, formats=SORTABLE).startswith(body[:-1])
