"""A column that is handled at once comes out as its cells do one by one."""

from __future__ import annotations

import io
import math
from datetime import UTC, datetime
from decimal import Decimal
from random import Random

import pytest

from themis import EncodingError
from themis._codec.exact_float import ExactFloat
from themis._codec.json_codec import encode_document, encode_documents
from themis_cli.files import columns, typed_csv
from themis_cli.files.cells import PLAIN_CELLS, classify_cell
from themis_cli.files.columns import ColumnProfile, FileConventions, infer_column
from themis_cli.files.formats import open_reader
from themis_cli.files.import_options import ImportOptions
from themis_cli.files.shortcuts import parse_column
from themis_cli.files.source import InputFile
from themis_cli.files.writers import WRITERS, WriteOptions

SEEDS = (
    *("0", "-12", "123456789012345678", "12.5", "-0.0001", "1,25", "123.456", "1.0", "1234567.12345678", "1e+5"),
    *("2024-01-31", "2023-02-28", "2024-12-30T23:59:59Z", "2024-04-30 10:00:00.25"),
    *("Ann", "true", "FALSKT", "None", "n/a", "Err:502", "#REF!", "USD 12", "kr.5", "R$5", "'=1", "[1]", "\ufdd0"),
    *("May 5, 2024", "Mon, 5 Feb 24", "Donnerstag., septiembre. 5, 2024", "12345678-1234-1234-1234-12345678901e"),
)
LETTERS = "0123459.,-+eE:TZ '#a\u00a0\u2003\0\n\ufdd0１"


@pytest.fixture(scope="module")
def cells() -> list[str]:
    """Typical cells, and those that a few edits make of them."""
    random, found = Random(1), list(SEEDS)
    for text in SEEDS * 150:
        for _ in range(random.randint(1, 2)):
            at = random.randint(0, len(text))
            text = text[:at] + random.choice(["", *LETTERS]) + text[at + random.randint(0, 1) :]
        found.append(text)
    return found


@pytest.mark.parametrize("cell_class", PLAIN_CELLS)
def test_a_plain_cell_has_the_class_of_its_pattern(cells, cell_class):
    plain = list(filter(PLAIN_CELLS[cell_class].fullmatch, cells))

    assert len(plain) > 10
    assert [cell for cell in plain if classify_cell(cell) != cell_class or cell != cell.strip()] == []


@pytest.mark.medium
@pytest.mark.parametrize(
    ("name", "example"),
    [*(("a", example) for example in ("Ann", "1", "1.5", "1,5", "2024-01-01", "2024-01-01 10:00:00")), ("_key", "k")],
)
def test_a_column_is_read_like_its_cells(cells, name, example):
    profile = ColumnProfile(name, 0)
    profile.add([example], 2)
    conventions = FileConventions(frozenset(), frozenset(), frozenset(("0", "Ann", "2024-01-31")))
    column = infer_column(profile, conventions, ImportOptions())

    assert column.shortcuts
    assert [(type(value), repr(value)) for value in column.read_all(cells)] == [
        (type(value), repr(value)) for value in map(column.read, cells)
    ]


@pytest.mark.medium
def test_a_typed_column_is_read_and_written_like_its_cells(cells):
    dialect = typed_csv.Dialect(";")
    values = parse_column(cells, typed_csv._value, typed_csv._SHORTCUTS)

    assert [(type(one), repr(one)) for one in values] == [
        (type(one), repr(one)) for one in map(typed_csv._value, cells)
    ]
    assert dialect.lines([cells], typed=True) == "".join(f"{dialect._format_string(cell, True)}\r\n" for cell in cells)


@pytest.mark.medium
def test_plain_cells_are_not_parsed_one_by_one(tmp_path, monkeypatch):
    rows = [
        {"n": n, "price": n + 0.25, "name": f"user {n}", "at": f"2024-01-01T00:{n // 60:02}:{n % 60:02}Z"}
        for n in range(3000)
    ]
    WRITERS["csv"](rows, out := io.BytesIO(), WriteOptions())
    (tmp_path / "t.csv").write_bytes(out.getvalue())
    classified, parsed, parse = [], [], columns.CachedParser.__missing__
    monkeypatch.setattr(columns, "classify_cell", lambda cell: classified.append(cell) or classify_cell(cell))
    monkeypatch.setattr(
        columns.CachedParser, "__missing__", lambda self, cell: parsed.append(cell) or parse(self, cell)
    )

    table = open_reader(InputFile(tmp_path / "t.csv"), ImportOptions(), pytest.fail)

    assert [row for chunk in table.chunks() for row in chunk.documents] == rows
    assert len(classified) <= 4 * 1000  # the first chunk
    assert len(parsed) == 4 * 3  # the examples


@pytest.mark.parametrize(
    "value", ["10:00", None, ExactFloat("1.50"), 2**64 - 1, Decimal("1.0"), [datetime(2024, 1, 1, tzinfo=UTC)]]
)
def test_documents_are_encoded_together_as_they_are_alone(value):
    documents = [{"a": 1.5}, {"a": value}]

    assert encode_documents(documents) == list(map(encode_document, documents))


@pytest.mark.parametrize("value", [math.nan, 2**64, "\ud800", [math.inf]])
def test_one_invalid_document_fails_them_all(value):
    with pytest.raises(EncodingError):
        encode_documents([{"a": 1}, {"a": value}])
