"""Rows as frames of Arrow, pandas and Polars, and frames as documents: nothing is lost, and nothing fails obscurely."""

from __future__ import annotations

import json
import subprocess
import sys
from datetime import UTC, datetime
from decimal import Decimal
from typing import Any

import numpy as np
import pandas as pd
import polars as pl
import pyarrow as pa
import pytest

from clients.python.tests.conftest import Connect
from clients.python.tests.scripted_queries import STATS
from themis import EncodingError, QueryWarning
from themis._codec.exact_float import parse_float
from themis._codec.frame_documents import documents
from themis._codec.json_codec import encode_document
from themis.frames import FrameBuilder, to_arrow, to_pandas, to_polars
from themis.testing import FakeTransport, Request, Response, json_response

BIG = 2**53 + 1
ROWS: list[dict[str, Any]] = [
    {"name": "Ann", "visits": BIG, "active": True, "at": {"city": "Bonn"}, "tags": ["a", "b"], "mixed": 1},
    {"name": None, "height": 1.75, "at": {"zip": "01067"}, "tags": [], "mixed": "1"},
    {"name": "سلام", "visits": -1, "height": 2, "active": None, "mixed": {"n": [BIG, None]}},
]


def test_attributes_are_columns_of_arrow() -> None:
    table = to_arrow(ROWS)
    assert table.column_names == ["name", "visits", "active", "at", "tags", "mixed", "height"]
    assert table["name"].to_pylist() == ["Ann", None, "سلام"]
    assert (table["visits"].type, table["visits"].to_pylist()) == (pa.int64(), [BIG, None, -1])
    assert (table["height"].type, table["height"].to_pylist()) == (pa.float64(), [None, 1.75, 2.0])
    assert table["at"].to_pylist() == [{"city": "Bonn", "zip": None}, {"city": None, "zip": "01067"}, None]


def test_a_column_of_several_types_holds_the_json_of_its_values() -> None:
    column = to_arrow(ROWS)["mixed"]
    assert column.type == pa.string()
    assert [json.loads(str(text)) for text in column.to_pylist()] == [1, "1", {"n": [BIG, None]}]


@pytest.mark.parametrize("values", [[1, "a"], [True, 1], [1.5, BIG], [{"a": 1}, [1]], [{"a": 1}, {"a": "x"}], [2**64]])
def test_no_value_becomes_another_one(values: list[Any]) -> None:
    (column,) = to_arrow({"v": value} for value in values).columns
    assert [json.loads(str(text)) for text in column.to_pylist()] == values
    back = to_pandas({"v": value} for value in values)["v"].tolist()
    assert back == values
    assert [type(value) for value in back] == [type(value) for value in values]


def test_pandas_has_the_values_that_python_has() -> None:
    frame = to_pandas(ROWS)
    assert frame["visits"].tolist() == [BIG, pd.NA, -1]
    assert str(frame["visits"].dtype) == "Int64"
    assert str(frame["active"].dtype) == "boolean"
    assert frame["height"].dtype == np.float64
    assert frame["mixed"].tolist() == [1, "1", {"n": [BIG, None]}]
    assert frame["tags"].tolist() == [["a", "b"], [], None]


def test_a_frame_of_pandas_can_be_changed() -> None:
    frame = to_pandas([{"n": 1, "x": 1.5, "name": "Ann", "active": True}] * 2)
    changes: dict[str, Any] = {"n": 2, "x": 2.5, "name": "Bob", "active": False}
    for name, value in changes.items():
        frame.loc[0, name] = value
    assert frame.to_dict("list") == {"n": [2, 1], "x": [2.5, 1.5], "name": ["Bob", "Ann"], "active": [False, True]}


def test_polars_has_the_columns_of_arrow() -> None:
    frame = to_polars(ROWS)
    assert frame.schema["visits"] == pl.Int64
    assert frame["visits"].to_list() == [BIG, None, -1]
    assert frame["tags"].to_list() == [["a", "b"], [], None]
    assert frame["mixed"].to_list()[:2] == ["1", '"1"']


def test_rows_that_are_no_objects_are_one_column() -> None:
    assert to_arrow([3, None, 4]).to_pydict() == {"value": [3, None, 4]}
    assert to_arrow([None, {"a": 1}, {}]).to_pydict() == {"a": [None, 1, None]}
    assert to_arrow([]).shape == (0, 0)
    assert to_pandas([]).empty
    assert to_polars([]).is_empty()
    with pytest.raises(EncodingError, match="some rows are objects and some are not"):
        to_arrow([{"a": 1}, 2])


def test_what_a_column_is_may_show_later_than_its_first_rows() -> None:
    columns = FrameBuilder(for_pandas=True)
    for n in (1, None, 2.5):
        columns.add([{"n": n, "late": n}, {"n": n}])
    assert columns.table().to_pydict() == {"n": [1, 1, None, None, 2.5, 2.5], "late": [1, None, None, None, 2.5, None]}
    columns.add([{"n": "x", "new": [1]}])
    columns.add([{"n": True, "new": ["a"]}])
    assert columns.to_pandas()["n"].tolist() == [1, 1, None, None, 2.5, 2.5, "x", True]
    assert columns.to_pandas()["new"].tolist() == [*[None] * 6, [1], ["a"]]


def answering(*answers: list[Any], warning: str = "") -> FakeTransport:
    """A server whose query has some answers."""
    left = list(answers)

    def answer(request: Request) -> Response:
        rows = left.pop(0)
        warnings = [{"code": 1562, "message": warning}] if warning else []
        extra = {"warnings": warnings, "stats": {"writes_executed": 0, "writes_ignored": 0, **STATS}}
        more = {"cursor": "c"} if left else {}
        return json_response(200, {"query_id": "q", "results": rows, "extra": extra, **more})

    return FakeTransport(answer)


def test_queries_return_frames(connect: Connect) -> None:
    def ask(method: str) -> Any:
        client = connect(["http://fake"], transport=answering([{"n": 1}], [{"n": 2}]))
        return getattr(client, method)("FOR u IN users FILTER u.age > @age RETURN u", age=25)

    assert ask("query_arrow").equals(pa.table({"n": [1, 2]}))
    assert ask("query_pandas")["n"].tolist() == [1, 2]
    assert ask("query_polars")["n"].to_list() == [1, 2]


def test_warnings_of_the_query_are_those_of_python(connect: Connect) -> None:
    client = connect(["http://fake"], transport=answering([{"n": None}], warning="division by zero"))
    with pytest.warns(QueryWarning, match="division by zero"):
        client.query_arrow("RETURN {n: 1 / 0}")


@pytest.mark.medium
def test_a_missing_library_is_reported_before_the_query_runs() -> None:
    program = """
import sys
sys.modules["pandas"] = None
from themis import ThemisClient
from themis.testing import FakeTransport
try:
    ThemisClient("http://fake", transport=FakeTransport(None)).query_pandas("INSERT {} INTO users")
except ImportError as error:
    print(error)
print({"pyarrow", "polars", "numpy"} & sys.modules.keys())
"""
    done = subprocess.run([sys.executable, "-c", program], capture_output=True, text=True, check=True)
    assert done.stdout.splitlines() == ["this needs pandas: pip install 'themis-python[pandas]'", "set()"]


# The way back


def test_rows_of_any_frame_are_documents() -> None:
    columns: dict[str, list[Any]] = {
        "_key": ["a", "b"],
        "n": [BIG, None],
        "at": [datetime(2026, 2, 28, 12, tzinfo=UTC), None],
    }
    wanted = [{"_key": "a", "n": BIG, "at": columns["at"][0]}, {"_key": "b"}]
    assert list(documents(pa.table(columns))) == wanted
    assert list(documents(pl.DataFrame(columns))) == wanted
    frame = pd.DataFrame(columns | {"n": pd.array([BIG, None], "Int64")})
    assert list(documents(frame)) == wanted
    assert list(documents(frame.set_index("_key"))) == wanted


def test_frames_of_queries_can_be_written_again() -> None:
    kept = [{name: value for name, value in row.items() if value is not None} for row in ROWS]
    assert list(documents(to_pandas(ROWS))) == kept
    assert [row["mixed"] for row in documents(to_arrow(ROWS))] == [1, "1", {"n": [BIG, None]}]


def test_values_of_pandas_become_those_of_python() -> None:
    frame = pd.DataFrame({
        "time": [pd.Timestamp("2026-02-28T12:00"), pd.NaT],
        "vector": [np.array([1.0, 0.5]), np.array([np.nan])],
        "small": np.array([1, 2], np.int8),
        "price": [Decimal("19.90"), Decimal("20")],
        "kind": pd.Categorical(["x", None]),
    })  # fmt: skip
    assert list(documents(frame[frame["small"] > 0])) == [
        {"time": datetime(2026, 2, 28, 12), "vector": [1.0, 0.5], "small": 1, "price": Decimal("19.90"), "kind": "x"},
        {"vector": [None], "small": 2, "price": 20},
    ]


def test_booleans_among_fractions_stay_booleans() -> None:
    table = to_arrow([{"a": 1.5, "b": [{"c": 1.5}]}, {"a": True, "b": [{"c": False}]}])
    assert table.to_pydict() == {"a": ["1.5", "true"], "b": ['[{"c":1.5}]', '[{"c":false}]']}


def test_pairs_in_a_frame_stay_pairs() -> None:
    frame = pd.DataFrame({"n": [1], "way": [[(1, 2), (1, 3)]]})
    assert list(documents(frame)) == [{"n": 1, "way": [(1, 2), (1, 3)]}]


def test_a_column_has_decimals_where_doubles_would_make_its_numbers_equal() -> None:
    times, builder = ["1767225600000", "1767225600000.000001", "1767225600000.1"], FrameBuilder()
    for at, time in enumerate(times):
        builder.add([{"time": parse_float(time) if at else int(time), "far": parse_float(f"{at}.{'3' * 20}")}, {}])
    assert builder.table()["time"].drop_null().to_pylist() == list(map(Decimal, times))
    assert builder.table()["far"].type == pa.float64()
    assert builder.to_pandas()["time"].nunique() == builder.to_polars()["time"].drop_nulls().n_unique() == 3


def test_a_decimal_keeps_its_digits() -> None:
    price = Decimal("0.12345678901234567890")
    assert list(documents(pa.table({"price": [price]}))) == [{"price": price}]


@pytest.mark.parametrize(
    ("texts", "type_"),
    [
        (["2024-02-29", None, "0001-01-01"], pa.date32()),
        ([None, "2024-02-29T10:00:00.000", "9999-12-31T23:59:59.999"], pa.timestamp("us")),
        (["2024-02-29T10:00:00.500Z", None], pa.timestamp("us", "UTC")),
        (["2024-02-29T10:00:00.123456789Z", "1969-12-31T23:59:59.000Z"], pa.timestamp("ns", "UTC")),
    ],
)
def test_dates_arrive_as_dates_and_are_written_back_unchanged(texts: list[str | None], type_: pa.DataType) -> None:
    rows = [{} if text is None else {"at": text} for text in texts]
    assert to_arrow(rows)["at"].type == type_
    assert to_pandas(rows)["at"].dt.year.dropna().tolist() == [int(text[:4]) for text in texts if text]
    for frame in (to_arrow(rows), to_pandas(rows), to_polars(rows)):
        assert [json.loads(encode_document(row)) for row in documents(frame)] == rows


def test_times_with_offsets_are_instants() -> None:
    column = to_arrow(["2024-01-01T01:00+01:00", "2024-01-01T00:00:00Z"])["value"]
    assert column.to_pylist() == [datetime(2024, 1, 1, tzinfo=UTC)] * 2


@pytest.mark.parametrize(
    "texts",
    [
        ["2024-02-29", "soon"],
        ["2024-02-29", "2024-02-30"],
        ["2024-02-29", "2024-02-29\n"],
        ["0000-01-01"],
        ["20240229"],
        ["2024-02-29", "2024-02-29T10:00:00Z"],
        ["2024-02-29T10:00:00", "2024-02-29T10:00:00Z"],
        ["2024-02-29T10:00:00.123456789Z", "9999-01-01T00:00:00Z"],
    ],
)
def test_other_text_stays_text(texts: list[str]) -> None:
    assert to_arrow(texts)["value"].to_pylist() == texts


def test_a_key_is_no_date() -> None:
    assert to_arrow([{"_key": "2024-02-29"}])["_key"].to_pylist() == ["2024-02-29"]
