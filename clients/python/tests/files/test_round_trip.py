"""Each export format imports back unchanged, or its writer reports what is lost."""

from __future__ import annotations

import csv
import io
import json
from decimal import Decimal
from importlib import import_module
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

import pytest
from hypothesis import example, given, settings
from hypothesis import strategies as st

from clients.python.tests.files.test_resaved import read
from themis._codec.exact_float import ExactFloat
from themis_cli.files.import_options import ImportOptions
from themis_cli.files.writers import WRITERS, WriteOptions
from tools.matrices import is_sampled

openpyxl, parquet = map(import_module, ("openpyxl", "pyarrow.parquet"))

LOOKALIKES = [
    *(
        "",
        " ",
        " a ",
        "007",
        "12",
        "1.10",
        "2025,10",
        "1e5",
        "1e+5",
        "-0",
        "true",
        "null",
        "NA",
        "\\N",
        "#DIV/0!",
        "5%",
    ),
    *("01/02/2024", "2024-01-31", "[1]", "'[1]", "{}", "=1+1", "'=1", "'", '"', '""', '\\"', "Total", "# a", "sep=;"),
    *("a\r\nb", "\r", "\n", "a\tb;c|d,e", "\0", "_x000A_", "_x005F_x0041_", "x005F_", "_x0041\x01", "e\u0301"),
    *("\ufa19", "\ufdd0", "\ufeff", "\uffff", "\u2028", "\x85", "😀"),
]
TEXTS = st.sampled_from(LOOKALIKES) | st.text(st.characters(codec="utf-8"), max_size=8)
INTEGERS = st.sampled_from([0, 2**53 + 1, 2**63, 2**64 - 1, -(2**63)]) | st.integers(-(2**63), 2**64 - 1)
FLOATS = st.sampled_from([1.234, 0.1 + 0.2, 1e22, 5e-324]) | st.floats(allow_nan=False, allow_infinity=False)
NAMES = (st.sampled_from(["a", "b", "$date", "$ref", "$id", "_time"]) | TEXTS).filter(
    lambda name: name not in ("_key", "_id", "_rev")
)
VALUES = st.recursive(
    st.none() | st.booleans() | INTEGERS | FLOATS | TEXTS,
    lambda inner: st.lists(inner, max_size=3) | st.dictionaries(NAMES, inner, max_size=3),
    max_leaves=6,
)
ROWS = st.lists(st.tuples(TEXTS.filter(bool), st.dictionaries(NAMES, VALUES, max_size=4)), min_size=1, max_size=5).map(
    lambda items: [{"_key": key, **document} for key, document in items]
)
MANNERS = [(form, WriteOptions()) for form in WRITERS] + [("csv", WriteOptions(";", ",", "utf-8-sig"))]


def comparable(value: Any) -> Any:
    """A value in which true differs from 1, as in JSON; 1 equals 1.0 in both."""
    if isinstance(value, dict):
        return {name: comparable(member) for name, member in value.items()}
    if isinstance(value, list):
        return [comparable(item) for item in value]
    return (value,) if isinstance(value, bool) else value


def written(rows: list[Any], form: str, manner: WriteOptions | None = None) -> tuple[bytes, list[str]]:
    out = io.BytesIO()
    losses = WRITERS[form](rows, out, manner or WriteOptions())
    return out.getvalue(), losses


def read_back(content: bytes, form: str, wishes: ImportOptions | None = None) -> list[dict[str, Any]]:
    with TemporaryDirectory() as folder:
        path = Path(folder) / f"rows.{form}"
        path.write_bytes(content)
        return read(path, wishes=wishes)


@pytest.mark.slow
@pytest.mark.parametrize(("form", "manner"), MANNERS)
@settings(max_examples=25 if is_sampled() else 300)
@given(rows=ROWS)
@example(rows=[{"_key": text or "k", "text": text, text: [text]} for text in LOOKALIKES])
@example(rows=[{"_key": "k", "items": [{"a": 1}, {"b": {"$date": 5}}], "none": None, "empty": {}}])
@example(
    rows=[{"_key": "k", "a": 2**53 + 1, "b": [True], "c": {"x": None}}, {"_key": "l", "a": 0.5, "b": [1.5], "c": {}}]
)
def test_documents_come_back_as_they_were(form: str, manner: WriteOptions, rows: list[dict[str, Any]]) -> None:
    content, losses = written(rows, form, manner)
    back = read_back(content, form)
    if losses:
        assert not form.startswith("json")
        assert ["null is written like a missing attribute" in loss for loss in losses] == [True]
        assert back != rows
        rows, back = ([{k: v for k, v in row.items() if v is not None} for row in some] for some in (rows, back))
    assert comparable(back) == comparable(rows)


PLAIN = [
    {"_key": "2025,10", "zip": "10115", "n": 0.1 + 0.2, "text": "a\nb", "at": {"x": 1}},
    {"_key": "7", "zip": "01067", "n": 2, "text": "true", "at": {"y": "z"}},
]


@pytest.mark.medium
def test_other_readers_see_ordinary_tables() -> None:
    cells: list[list[Any]] = [
        list(PLAIN[0]),
        ["2025,10", "10115", 0.1 + 0.2, "a\nb", '{"x":1}'],
        ["7", "01067", 2, "true", '{"y":"z"}'],
    ]
    text = written(PLAIN, "csv")[0].decode()
    assert list(csv.reader(io.StringIO(text, newline=""))) == [list(map(str, row)) for row in cells]
    sheet = openpyxl.load_workbook(io.BytesIO(written(PLAIN, "xlsx")[0])).active
    assert list(map(list, sheet.values)) == cells
    table = parquet.read_table(io.BytesIO(written(PLAIN, "parquet")[0]))
    assert list(map(str, table.schema.types)) == ["string", "string", "double", "string", "struct<x: int64, y: string>"]


@pytest.mark.medium
@pytest.mark.parametrize("form", WRITERS)
def test_decimals_keep_all_their_digits(form: str) -> None:
    long, longer = ExactFloat("12345678901234567.89"), ExactFloat("0." + "123456789" * 5)
    rows = [
        {"_key": "a", "amount": 1.25, "lines": [{"price": long}, {"price": None}], "fine": longer},
        {"_key": "b", "amount": long, "lines": [{"price": 2**62 + 1}], "fine": 0.5},
    ]
    content, losses = written(rows, form)
    assert (read_back(content, form), losses) == (rows, [])
    if form == "parquet":
        assert parquet.read_table(io.BytesIO(content))["amount"].to_pylist() == [Decimal("1.25"), Decimal(str(long))]


@pytest.mark.medium
@pytest.mark.parametrize("form", ["csv", "xlsx"])
def test_text_keeps_its_characters_and_decomposed_accents_hide_no_type(form: str) -> None:
    names = ["\ufa19\u7530", "Zoe\u0308", "\u212b", "\u0958"]
    rows = [{"Gro\u0308ße": name, "day": "3. Ma\u0308rz 2024", "price": "5 Kc\u030c"} for name in names]
    expected = [{"Größe": name, "day": "2024-03-03", "price": 5} for name in names]
    assert read_back(written(rows, form)[0], form, ImportOptions(types={"day": "date"})) == expected


def test_an_export_that_a_spreadsheet_has_saved_again_is_inferred_and_keeps_its_keys() -> None:
    saved = "_key;born;price\r\n2025,10;31.12.1990;1.234,50\r\n2025,1;01.02.1991;7\r\nNA;02.02.1991;8\r\n"
    assert read_back(saved.encode(), "csv") == [
        {"_key": "2025,10", "born": "1990-12-31", "price": 1234.5},
        {"_key": "2025,1", "born": "1991-02-01", "price": 7},
        {"_key": "NA", "born": "1991-02-02", "price": 8},
    ]
    assert read_back(b'"_key","n"\r\n"1.10","5"\r\n', "csv") == [{"_key": "1.10", "n": 5}]


@pytest.mark.parametrize("form", ["csv", "xlsx"])
def test_a_type_that_is_specified_wins_over_that_in_an_export(form: str) -> None:
    content, _ = written([{"_key": "a", "n": "12"}], form)
    assert read_back(content, form, ImportOptions(types={"n": "number"})) == [{"_key": "a", "n": 12}]


def test_rows_without_keys_report_what_an_import_would_change() -> None:
    rows = [{"name": "Ann", "zip": "10115", "day": "2024-01-31", "mixed": 1}, {"name": "Bob", "mixed": "a"}]
    (loss,) = written(rows, "csv")[1]
    assert loss.startswith("zip, mixed: values may be imported with another type")
    (loss,) = written([{"at": {"$date": 5}, "n": 1}], "jsonl")[1]
    assert loss.startswith("at: ")
    single = [{"tags": "a;b"}, {"tags": "c;d"}]
    assert read_back(written(single, "csv")[0], "csv") == single
    assert json.loads(written([], "json")[0]) == []
