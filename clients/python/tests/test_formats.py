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
    EncodingError,
    ThemisClient,
    TimeoutError,
    read_as,
)
from themis._codec.frame_documents import documents
from themis._codec.json_codec import encode_document
from themis.testing import FakeTransport, json_response

NOON = datetime(2026, 3, 1, 12, tzinfo=UTC)
TOKYO = timezone(timedelta(hours=9))


def written(value: Any) -> Any:
    return json.loads(encode_document({"v": value}))["v"]


def test_sortable_strings_are_in_the_order_of_time_and_read_back() -> None:
    pick = random.Random(1)
    moments = sorted(
        (NOON + timedelta(microseconds=pick.randrange(-30, 30) * 10 ** pick.randrange(16))).astimezone(
            timezone(timedelta(minutes=pick.randrange(-720, 840, 15)))
        )
        for _ in range(500)
    )
    texts = written(moments)
    milliseconds = [text[: len("2026-03-01T12:00:00.000")] for text in texts]  # see Order in spec/values
    assert milliseconds == sorted(milliseconds)
    assert read_as(texts, list[datetime]) == moments


@pytest.mark.parametrize(
    ("value", "expected"),
    [
        (NOON.astimezone(TOKYO), "2026-03-01T12:00:00.000Z"),
        (NOON.replace(tzinfo=None), "2026-03-01T12:00:00.000"),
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
    with ThemisClient("http://fake", transport=transport) as db:
        db.collection("orders").insert(Order("a", Decimal("0.12345678901234567890")))
    assert transport.requests[-1].body == b'{"total":0.12345678901234567890}'


def test_the_timestamps_of_a_frame_are_written_like_datetimes() -> None:
    moment = NOON.astimezone(TOKYO)
    columns: dict[str, Any] = {"at": [moment], "all": [[moment]]}
    frames: list[Any] = [pd.DataFrame(columns), pa.table(columns)]
    for frame in frames:
        rows, text = list(documents(frame)), written(NOON)
        assert written(rows) == [{"at": text, "all": [text]}]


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
        (NOON.astimezone(TOKYO).replace(microsecond=999_999), "2026-03-01T12:00:00.999999000Z"),
        (NOON.replace(tzinfo=None), "2026-03-01T12:00:00.000"),
        (pd.Timestamp("2026-03-01T21:00:00.001000007+09:00"), "2026-03-01T12:00:00.001000007Z"),
        (np.datetime64("2026-03-01T12:00:00.001000007"), "2026-03-01T12:00:00.001000007"),
        (MappingProxyType({"a": ChainMap({"b": UserDict(c=NOON)})}), {"a": {"b": {"c": "2026-03-01T12:00:00.000Z"}}}),
        ([deque([1]), UserList([2]), range(1), {3: 4}.keys(), {3: 4}.values()], [[1], [2], [0], [3], [4]]),
        ({subclass(str)("a"): [subclass(str)("b"), subclass(bytes)(b"c"), None]}, {"a": ["b", "Yw==", None]}),
        ([subclass(int)(1), subclass(float)(0.5), subclass(Decimal)("2.5")], [1, 0.5, 2.5]),
        ([subclass(date)(2026, 3, 1), pd.Timedelta(days=1)], ["2026-03-01", 86400]),
        ([PurePosixPath("a/b"), ip_address("192.0.2.1")], ["a/b", "192.0.2.1"]),
    ],
)
def test_subclasses_and_containers_are_written_like_their_bases(value: Any, expected: Any) -> None:
    assert written(value) == expected


@dataclass
class Visit:
    at: datetime
    day: date


@pytest.mark.medium
def test_frozen_time_is_written_and_read() -> None:
    with freeze_time("2025-06-01", ignore=["pandas", "numpy", "pyarrow", "themis_server"]):
        visit = Visit(datetime.now(UTC), date.today())
        stored = written(visit)
        assert read_as(stored, Visit) == visit
    assert stored == {"at": "2025-06-01T00:00:00.000Z", "day": "2025-06-01"}


def test_a_whole_decimal_beyond_64_bits_gets_an_exponent() -> None:
    encoded = encode_document({"v": [Decimal(2**64 - 1), Decimal(2**64)]})
    assert encoded == b'{"v":[18446744073709551615,18446744073709551616e0]}'


def test_an_untyped_number_keeps_its_digits() -> None:
    body = b'{"long":7.000000000000000321,"short":0.30000000000000004}'
    transport = FakeTransport(lambda _: json_response(200, msgspec.Raw(body)))
    with ThemisClient("http://fake", transport=transport) as db:
        document = pickle.loads(pickle.dumps(db.get("document", "wallets", "w")))
    assert type(document["short"]) is float
    assert float(document["long"]) == 7.0 < document["long"] == Decimal("7.000000000000000321")
    assert len({document["long"], 7, Decimal("7.000000000000000321")}) == 2
    assert read_as(document["long"], Decimal) == Decimal("7.000000000000000321")
    assert encode_document({**document, "at": NOON}).startswith(body[:-1])


@pytest.mark.parametrize("name", ["1.50", "-7", "1E+3", "NaN", "-Infinity"])
def test_a_decimal_that_names_a_member_is_quoted(name: str) -> None:
    @dataclass
    class Rates:
        rates: list[dict[Decimal, int]]

    rates = [{Decimal(name): 1}]
    assert written(Rates(rates)) == written({"rates": rates}) == {"rates": [{name: 1}]}
