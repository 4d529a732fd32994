"""Formats that need optional libraries (workbooks, Parquet, zstd), and dumps of other databases."""

from __future__ import annotations

import gzip
import hashlib
import io
import json
import re
import subprocess
import sys
import zipfile
from datetime import UTC, date, datetime
from decimal import Decimal
from importlib import import_module
from pathlib import Path
from typing import Any

import pytest

from clients.python.tests.files.tables import CHANGES, COLUMNS, PEOPLE, CsvStyle, Rows, cells, documents
from clients.python.tests.files.test_resaved import read, refuse
from themis_cli.files.arangodump import DumpReader, read_dump_collections
from themis_cli.files.errors import AmbiguousInputError, FileError
from themis_cli.files.formats import open_reader
from themis_cli.files.import_options import ImportOptions
from themis_cli.files.source import InputFile

# Not all of them have types.
openpyxl, pyarrow, parquet, zstandard = map(import_module, ("openpyxl", "pyarrow", "pyarrow.parquet", "zstandard"))


def book(sheets: dict[str, list[list[Any]]], path: Path) -> Path:
    made = openpyxl.Workbook()
    made.remove(made.active)
    for title, rows in sheets.items():
        sheet = made.create_sheet(title)
        for row in rows:
            sheet.append(row)
    made.save(path)
    return path


TYPED: Rows = [list(COLUMNS), *([row.get(name) for name in COLUMNS] for row in PEOPLE)]


@pytest.mark.parametrize("change", [name for name in CHANGES if name not in ("units in cells", "currencies in cells")])
def test_a_workbook_is_read_whatever_stands_around_its_table(change: str, tmp_path: Path) -> None:
    rows = CHANGES[change](TYPED, CsvStyle())
    if change == "blanks around cells":
        rows = [[f" {cell} " if isinstance(cell, str) else cell for cell in row] for row in TYPED]
    rows = [[None if cell == "" else cell for cell in row] for row in rows]
    if change == "a sum below":
        rows[-1][4:6] = map(float, rows[-1][4:6])
    expected = documents()[:: -1 if change == "rows in another order" else 1]
    notes = [["Exported from the town hall"], ["by Ann"]]
    assert read(book({"Read me": notes, "People": rows}, tmp_path / "people.xlsx")) == expected


def test_a_workbook_of_text_is_read_as_csv_is(tmp_path: Path) -> None:
    rows = [list(COLUMNS), *(cells(row, CsvStyle(decimal=",", date="{d.day}.{d.month}.{d.year}")) for row in PEOPLE)]
    assert read(book({"People": rows}, tmp_path / "people.xlsx")) == documents()


def test_a_cell_is_what_it_shows(tmp_path: Path) -> None:
    made = openpyxl.Workbook()
    sheet = made.active
    sheet.append(["zip", "at", "n", "group"])
    sheet.append([1067, datetime(2024, 1, 31), 1.234, "a"])
    sheet.append([53111, datetime(2024, 1, 31, 14, 30), 5.678, None])
    for row in (2, 3):
        sheet.cell(row, 1).number_format = "00000"
        sheet.cell(row, 2).number_format = "yyyy-mm-dd hh:mm"
    sheet.merge_cells("D2:D3")
    made.save(tmp_path / "t.xlsx")
    assert read(tmp_path / "t.xlsx") == [
        {"zip": "01067", "at": "2024-01-31T00:00:00", "n": 1.234, "group": "a"},
        {"zip": "53111", "at": "2024-01-31T14:30:00", "n": 5.678, "group": "a"},
    ]


def test_a_workbook_that_is_ambiguous_is_rejected(tmp_path: Path) -> None:
    two = book({"2023": TYPED, "2024": TYPED}, tmp_path / "two.xlsx")
    with pytest.raises(AmbiguousInputError, match="--sheet 2024"):
        read(two)
    assert read(two, wishes=ImportOptions(sheet="2024")) == documents()
    with pytest.raises(FileError, match="B2 has a formula without a result"):
        read(book({"t": [["a", "b"], [1, "=A2+1"]]}, tmp_path / "formula.xlsx"))


_MAIN = "http://schemas.openxmlformats.org/spreadsheetml/2006/main"
_RELATIONSHIPS = "http://schemas.openxmlformats.org/officeDocument/2006/relationships"
_PARTS = {
    "xl/workbook.xml": f'<workbook xmlns="{_MAIN}" xmlns:r="{_RELATIONSHIPS}"><workbookPr/>'
    '<sheets><sheet name="T" r:id="s"/></sheets></workbook>',
    "xl/_rels/workbook.xml.rels": "<Relationships>"
    + "".join(
        f'<Relationship Id="{id_}" Type="{_RELATIONSHIPS}/{part}" Target="{part}.xml"/>'
        for id_, part in (("s", "worksheet"), ("t", "sharedStrings"), ("u", "styles"))
    )
    + "</Relationships>",
    "xl/styles.xml": '<styleSheet><fills/><cellXfs><xf/><xf numFmtId="14"/></cellXfs></styleSheet>',
    "xl/sharedStrings.xml": f'<sst xmlns="{_MAIN}"><si><t>text</t></si><si><t>day</t></si><si><t>rest</t></si>'
    "<si><r><t>a_x000D_b </t></r><r><t>_x005F_x0041_</t></r><rPh><t>ruby</t></rPh></si></sst>",
    "xl/worksheet.xml": f'<worksheet xmlns="{_MAIN}"><sheetData><row r="1"><c r="A1" t="s"><v>0</v></c>'
    '<c r="B1" t="s"><v>1</v></c><c r="C1" t="s"><v>2</v></c></row><row r="2"><c r="A2" t="s"><v>3</v></c>'
    '<c r="B2" s="1"><v>45322</v></c></row><row r="3"><c r="A3" t="str"><f>A2</f><v>c</v></c>'
    '<c r="B3" s="1"><v>45322</v></c></row></sheetData></worksheet>',
}
WRITTEN_OTHERWISE = {
    "as usual": {},
    "strict": {
        _MAIN: "http://purl.oclc.org/ooxml/spreadsheetml/main",
        _RELATIONSHIPS: "http://purl.oclc.org/ooxml/officeDocument/relationships",
        "><v>45322": ' t="d"><v>2024-01-31T00:00:00',
    },
    "days since 1904": {"<workbookPr/>": '<workbookPr date1904="true"/>', "45322": "43860"},
    "without references": {' r="[A-C]?[0-9]"': ""},
    "with a prefix": {"<worksheet ": '<worksheet xmlns:x="x" ', "<(/?)(row|c|v)([ >])": r"<\1x:\2\3"},
    "with styles that are not valid": {
        "<fills/>": '<fills><fill/></fills><fonts><font><color rgb="red"/></font></fonts>'
    },
    "with absolute targets in another case": {'Target="s': 'Target="/XL/S'},
    "with a formula that gives an empty text": {"</row></sheetData>": '<c t="str"><f>""</f><v/></c></row></sheetData>'},
}


def package(changes: dict[str, str], path: Path) -> Path:
    with zipfile.ZipFile(path, "w") as archive:
        for name, xml in _PARTS.items():
            changed = xml
            for pattern, replacement in changes.items():
                changed = re.sub(pattern, replacement, changed)
            archive.writestr(name, changed)
    return path


@pytest.mark.parametrize("way", WRITTEN_OTHERWISE)
def test_a_workbook_is_read_whichever_program_wrote_it(way: str, tmp_path: Path) -> None:
    assert read(package(WRITTEN_OTHERWISE[way], tmp_path / "t.xlsx")) == [
        {"text": "a\rb _x0041_", "day": "2024-01-31"},
        {"text": "c", "day": "2024-01-31"},
    ]


@pytest.mark.parametrize("damage", [{"</sheetData>": ""}, {"<v>3</v>": "<v>9</v>"}, {'r="3"': 'r="9999999999"'}])
def test_a_corrupt_workbook_is_called_so(damage: dict[str, str], tmp_path: Path) -> None:
    with pytest.raises(FileError, match="is a corrupt workbook"):
        read(package(damage, tmp_path / "t.xlsx"))


def test_parquet_may_nest_any_type(tmp_path: Path) -> None:
    moment = pyarrow.timestamp("ns", "Europe/Berlin")
    columns = {
        "struct": ({"at": [1, None]}, pyarrow.struct([("at", pyarrow.list_(moment))])),
        "map": ([(1, [])], pyarrow.map_(pyarrow.int8(), pyarrow.map_(pyarrow.string(), pyarrow.bool_()))),
        "time": (1, pyarrow.time64("ns")),
        "span": (1, pyarrow.duration("ns")),
        "far": (2**31 - 1, pyarrow.date32()),
        "pair": ([1.5, 2], pyarrow.list_(pyarrow.float32(), 2)),
        "id": (bytes(range(16)), pyarrow.uuid()),
        "json": ('{"a": 1}', pyarrow.json_()),
    }
    table = pyarrow.table({name: pyarrow.array([None, value], type_) for name, (value, type_) in columns.items()})
    packed = io.BytesIO()
    parquet.write_table(table, packed)
    (tmp_path / "t.parquet.gz").write_bytes(gzip.compress(packed.getvalue()))
    assert read(tmp_path / "t.parquet.gz") == [
        {},
        {"struct": {"at": ["1970-01-01T00:00:00.000000001Z", None]}, "map": {"1": {}}, "time": "00:00:00.000000001"}
        | {"span": 1e-9, "far": "+5881580-07-11", "pair": [1.5, 2], "id": "00010203-0405-0607-0809-0a0b0c0d0e0f"}
        | {"json": {"a": 1}},
    ]


@pytest.mark.medium
def test_parquet_of_duckdb(tmp_path: Path) -> None:
    row = "select interval '1 month 3 days 5 seconds' span, time '24:00:00' as until, map{'a': {'b': [1]}} nested"
    import_module("duckdb").sql(row).write_parquet(str(tmp_path / "t.parquet"))
    assert read(tmp_path / "t.parquet") == [{"span": "P1M3DT5.000S", "until": "24:00:00", "nested": {"a": {"b": [1]}}}]


def test_int96_keeps_its_nanoseconds_and_its_distant_years(tmp_path: Path) -> None:
    near = pyarrow.array([1_000_000_001, -1], pyarrow.timestamp("ns"))
    table = pyarrow.table({"near": near, "far": [[datetime(9999, 12, 31)], [datetime(1, 1, 1)]]})
    parquet.write_table(table, tmp_path / "t.parquet", use_deprecated_int96_timestamps=True, store_schema=False)
    assert read(tmp_path / "t.parquet") == [
        {"near": "1970-01-01T00:00:01.000000001", "far": ["9999-12-31T00:00:00"]},
        {"near": "1969-12-31T23:59:59.999999999", "far": ["0001-01-01T00:00:00"]},
    ]


def test_parquet_decimals_keep_their_digits(tmp_path: Path) -> None:
    long, path = "12345678901234567890.12", tmp_path / "t.parquet"
    parquet.write_table(pyarrow.table({"exact": [Decimal("0.10")], "long": [Decimal(long)]}), path)
    assert [repr(value) for value in read(path)[0].values()] == ["0.10", long]
    assert read(path, wishes=ImportOptions(types={"long": "text"})) == [{"exact": 0.1, "long": long}]


def test_parquet_has_types(tmp_path: Path) -> None:
    rows = [
        {"n": 1, "at": datetime(2024, 1, 31, 10, tzinfo=UTC), "day": date(2024, 1, 31), "price": Decimal("12.50")}
        | {"data": b"abc", "list": [1.5, None], "inner": {"at": datetime(2024, 1, 31)}},
        {"n": None, "at": None, "day": None, "price": Decimal("3.00"), "data": b"\xff", "list": [], "inner": None},
    ]
    table = pyarrow.Table.from_pylist(rows)
    nanoseconds = pyarrow.array([1706695200123456789, None], pyarrow.timestamp("ns", "UTC"))
    parquet.write_table(table.append_column("ns", nanoseconds), tmp_path / "t.parquet")
    assert read(tmp_path / "t.parquet") == [
        {"n": 1, "at": "2024-01-31T10:00:00Z", "day": "2024-01-31", "price": 12.5, "data": "abc", "list": [1.5, None]}
        | {"inner": {"at": "2024-01-31T00:00:00"}, "ns": "2024-01-31T10:00:00.123456789Z"},
        {"price": 3, "data": "/w==", "list": []},
    ]


def test_zstd_is_decompressed(tmp_path: Path) -> None:
    (tmp_path / "t.csv.zst").write_bytes(zstandard.compress(b"a\n1\n") + zstandard.compress(b"2\n"))
    assert read(tmp_path / "t.csv.zst") == [{"a": 1}, {"a": 2}]


@pytest.mark.parametrize("wrapped", [False, True])
def test_the_collections_of_arangodump(wrapped: bool, tmp_path: Path) -> None:
    users = [{"_key": "ann", "_id": "users/ann", "_rev": "_h1", "name": "Ann"}]
    knows = [{"_key": "1", "_id": "knows/1", "_rev": "_h2", "_from": "users/ann", "_to": "users/bob"}]
    for name, type_, rows in (("users", 2, users), ("knows", 3, knows), ("_jobs", 2, [])):
        begin = tmp_path / f"{name}_0123456789abcdef"
        structure = {"indexes": [], "parameters": {"name": name, "type": type_, "isSystem": name == "_jobs"}}
        begin.with_suffix(".structure.json").write_text(json.dumps(structure))
        lines = [json.dumps({"type": 2300, "data": row} if wrapped else row) for row in rows]
        begin.with_suffix(".data.json.gz").write_bytes(gzip.compress("\n".join(lines).encode()))
    (tmp_path / "ENCRYPTION").write_text("none")
    found = {one.name: one for one in read_dump_collections(tmp_path)}
    assert {name: one.model for name, one in found.items()} == {"users": "document", "knows": "graph"}
    for name, expected in (("users", users), ("knows", knows)):
        (path,) = found[name].files
        (piece,) = DumpReader(InputFile(path), refuse).chunks()
        assert piece.documents == expected
    (tmp_path / "ENCRYPTION").write_text("aes-256-ctr")
    with pytest.raises(FileError, match="encrypted"):
        list(read_dump_collections(tmp_path))


def test_every_data_file_of_a_dump_belongs_to_one_collection(tmp_path: Path) -> None:
    files = {
        name: [f"{name}_{hashlib.md5(name.encode()).hexdigest()}.{part}.data.json" for part in (0, 1)]
        for name in ("ships", "ships_old")
    }
    for name, parts in files.items():
        (tmp_path / f"{name}.structure.json").write_text(json.dumps({"parameters": {"name": name}}))
        for part in parts:
            (tmp_path / part).touch()
    assert {one.name: [path.name for path in one.files] for one in read_dump_collections(tmp_path)} == files
    (tmp_path / "ports.data.json").touch()
    with pytest.raises(FileError, match=r"ports\.data\.json has no matching"):
        list(read_dump_collections(tmp_path))


@pytest.mark.medium
@pytest.mark.parametrize(("content", "extra"), [(b"PK", "xlsx"), (b"PAR1", "parquet"), (b"\x28\xb5\x2f\xfd", "zstd")])
def test_a_missing_library_is_named_with_its_command(content: bytes, extra: str, tmp_path: Path) -> None:
    path = tmp_path / "file"
    path.write_bytes(content)
    if extra == "xlsx":
        book({"a": [["a"], [1]]}, tmp_path / "a.xlsx").rename(path)
    code = (
        "import sys; sys.modules.update(dict.fromkeys(['openpyxl', 'pyarrow', 'zstandard']))\n"
        "from themis_cli.main import main; sys.exit(main(['import', sys.argv[1], '-c', 'x']))"
    )
    done = subprocess.run([sys.executable, "-c", code, path], capture_output=True, text=True, check=False)
    assert done.returncode == 1
    assert re.search(rf"pip install 'themis-python\[{extra}\]'", done.stderr)


@pytest.mark.parametrize(
    ("name", "told"), [("mimetype", "LibreOffice or Numbers"), ("xl/workbook.bin", "binary workbook")]
)
def test_other_documents_are_named(name: str, told: str, tmp_path: Path) -> None:
    packed = io.BytesIO()
    with zipfile.ZipFile(packed, "w") as archive:
        archive.writestr(name, "x")
        archive.writestr("other", "x")
    (tmp_path / "file").write_bytes(packed.getvalue())
    with pytest.raises(FileError, match=told):
        read(tmp_path / "file")


def test_nan_is_noted_once_wherever_it_is(tmp_path: Path) -> None:
    numbers = [1.5] * 1500 + [float("nan")] * 2
    (tmp_path / "t.jsonl").write_text("".join(f"{json.dumps({'n': n, 'word': 'NaN'})}\n" for n in numbers))
    parquet.write_table(pyarrow.table({"n": numbers}), tmp_path / "t.parquet")
    for name in ("t.jsonl", "t.parquet"):
        rows = open_reader(InputFile(tmp_path / name), ImportOptions(), refuse)
        assert [row.get("n") for chunk in rows.chunks() for row in chunk.documents][-3:] == [1.5, None, None]
        assert ["NaN is" in note for note in rows.notes] == [True]
