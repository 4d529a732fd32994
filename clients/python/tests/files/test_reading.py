"""Type inference and layout detection, and the ambiguities that they report."""

from __future__ import annotations

import gzip
import json
import zipfile
from decimal import Decimal
from pathlib import Path
from typing import Any

import pytest

from clients.python.tests.files.test_resaved import read, refuse
from themis_cli.files import dates, numbers
from themis_cli.files.errors import AmbiguousInputError, FileError
from themis_cli.files.formats import open_reader
from themis_cli.files.import_options import ImportOptions
from themis_cli.files.source import InputFile


@pytest.fixture
def csv(tmp_path: Path) -> Any:
    """csv(text) is a file."""

    def write(text: str | bytes, name: str = "t.csv") -> Path:
        path = tmp_path / name
        path.write_bytes(text if isinstance(text, bytes) else text.encode())
        return path

    return write


@pytest.mark.parametrize(
    ("text", "mark", "number"),
    [
        ("1.234,5", ",", 1234.5),
        ("1,234.5", ".", 1234.5),
        ("1,234,567", ".", 1234567),
        ("12,34,567.5", ".", 1234567.5),
        ("1'234.50", ".", 1234.5),
        ("1\u202f234,5", ",", 1234.5),
        ("(1,234.50)", ".", -1234.5),
        ("12-", "", -12),
        ("−5", "", -5),
        ("$ (12.50)", ".", -12.5),
        ("1.2E+05", ".", 120000),
        ("１２", "", 12),
        ("12.0", ".", 12),
        (".5", ".", 0.5),
        ("18446744073709551615", "", 18446744073709551615),
    ],
)
def test_a_number_is_what_people_mean(text: str, mark: str, number: float) -> None:
    written = numbers.detect_format(text)
    assert written is not None
    assert written.mark == mark
    assert numbers.parse(text, mark) == number


@pytest.mark.parametrize(
    "text",
    [
        "007",
        "+49170123456",
        "12a",
        "5m",
        "12E4",
        "192.168.100.200",
        "18446744073709551616",
        "1,2,3",
        "31.12.2024",
        "1.2.3",
    ],
)
def test_not_all_that_has_digits_is_a_number(text: str) -> None:
    assert numbers.detect_format(text) is None


@pytest.mark.parametrize(
    ("text", "found"),
    [
        ("31/12/2024", ["2024-12-31"]),
        ("12/31/2024 2:05 PM", ["2024-12-31T14:05:00"]),
        ("01/02/2024", ["2024-02-01", "2024-01-02"]),
        ("1.2.2024", ["2024-02-01"]),
        ("31.12.45", ["1945-12-31"]),
        ("24-01-31", ["1931-01-24", "2024-01-31"]),
        ("31. März 2024", ["2024-03-31"]),
        ("Dec 24, 2024", ["2024-12-24"]),
        ("1er août 2024", ["2024-08-01"]),
        ("2024-01-31T10:00:00+05:30", ["2024-01-31T04:30:00Z"]),
        ("2024-01-31 10:00:00.123+01", ["2024-01-31T09:00:00.123Z"]),
        ("2024-02-30", []),
        ("1.2.10", []),
        ("marketing 12 2024", []),
    ],
)
def test_a_date_is_read_in_each_order_that_it_can_have(text: str, found: list[str]) -> None:
    assert [dates.to_iso(text, order) for order in dates.possible_orders(text)] == found


@pytest.mark.parametrize(
    ("text", "option"),
    [
        ("born,n\n01/02/2024,1\n03/04/2024,2\n", "--dates"),
        ("a,b\nx,1.234\ny,5.678\n", "--decimal"),
        ('a,b\nx,"1,234"\n', "--decimal"),
        ("a,share\nx,5%\ny,7%\n", "--type share=fraction"),
        ("a,born\nx,33238\ny,31108\n", "--type born=date"),
        ("n,m\n1,a\n2,b\n3,c\nfour,d\n", "--type n=number"),
        ("1,2\n3,4\n", "--header 0"),
        ("country,n\nDE,1\nNA,2\n", "--null NA"),
        ("a,b,c\nx,y,1\nx,z,2\nTotal,,7\n", "--last-row 3"),
        ("a,b,c\nx,y,1\nx,z,2\nby hand,,\n", "--last-row 3"),
        ('a,b\nx,1.5\ny,"2,5"\n', "--type b=text"),
        ("name\nDvoøák\nÈerný\n".encode("cp1252"), "--encoding cp1250"),
    ],
)
def test_ambiguous_input_is_rejected_with_the_option(text: str | bytes, option: str, csv: Any) -> None:
    with pytest.raises(AmbiguousInputError) as refused:
        read(csv(text))
    assert option in str(refused.value)


def test_other_columns_and_the_decimal_comma_determine_the_order_of_dates(csv: Any) -> None:
    assert read(csv("a,b\n01/02/2024,31/12/2024\n"))[0]["a"] == "2024-02-01"
    assert read(csv("a,b\n01/02/2024,12/31/2024\n"))[0]["a"] == "2024-01-02"
    assert read(csv("a;b\n01/02/2024;1,5\n"))[0]["a"] == "2024-02-01"


@pytest.mark.medium
def test_one_cell_decides_for_its_column(csv: Any) -> None:
    rows = "".join(f"{number},{number}\n" for number in range(10, 5000))
    assert read(csv(f"zip,n\n{rows}007,7\n"))[0] == {"zip": "10", "n": 10}


def test_postgresql_distinguishes_an_empty_string_from_null(csv: Any) -> None:
    text = 'id,a,b\n1,,x\n2,"",\n3,"say "","",""","two\n"",""\nlines"\n4,"",""\n'
    assert read(csv(text)) == [
        {"id": 1, "b": "x"},
        {"id": 2, "a": ""},
        {"id": 3, "a": 'say ",","', "b": 'two\n","\nlines'},
        {"id": 4, "a": "", "b": ""},
    ]
    assert read(csv('"id","a"\n"1",""\n"2","x"\n')) == [{"id": 1}, {"id": 2, "a": "x"}]


def test_names_are_given_where_there_are_none_or_two(csv: Any) -> None:
    assert read(csv("a,,a,a_2\n1,2,3,4\n5,6,7,8\n")) == [
        {"a": 1, "column_2": 2, "a_3": 3, "a_2": 4},
        {"a": 5, "column_2": 6, "a_3": 7, "a_2": 8},
    ]
    assert read(csv("2023,,2024,\nsold,left,sold,left\n1,2,3,4\n")) == [
        {"2023 sold": 1, "2023 left": 2, "2024 sold": 3, "2024 left": 4}
    ]


@pytest.mark.parametrize(
    ("text", "told"),
    [
        ("", "is empty"),
        (',,\n"",\n', "is empty"),
        ("a,b\n", "no rows"),
        ('a,b\n1,"x\n2,y\n', "unterminated quoted cell"),
        ('a,b\n1,"x" y\n', "line 2: expected a separator after the closing quote"),
        ("a,b\n1,2\n3,4,5\n6,7\n", "row 3 has more cells"),
    ],
)
def test_a_file_that_cannot_be_read_reports_why(text: str, told: str, csv: Any) -> None:
    with pytest.raises(FileError, match=told):
        read(csv(text))


def test_a_version_among_dates_is_rejected(csv: Any) -> None:
    options = ImportOptions(types={"day": "date"})
    table = open_reader(InputFile(csv("day,n\n2024-01-31,1\n1.2.10,2\n")), options, refuse)
    assert [one.reason for piece in table.chunks() for one in piece.rejects] == ["day: '1.2.10' is not a valid date"]


def test_rows_that_do_not_fit_are_rejected_if_there_is_a_place_for_them(csv: Any) -> None:
    rows = "".join(f"{number},x\n" for number in range(20))
    table = open_reader(InputFile(csv(f"n,t\n{rows}many,x\n1,2,3\n")), ImportOptions(rejecting=True), refuse)
    rejects = [reject for piece in table.chunks() for reject in piece.rejects]
    assert [(reject.row, reject.reason) for reject in rejects] == [
        (22, "n: 'many' is not a valid number"),
        (23, "the row has more cells than there are columns (2)"),
    ]
    assert rejects[0].record == {"n": "many", "t": "x"}


PEOPLE = [{"name": "Jürgen", "tags": ["a", {"b": 1.5}]}, {"name": "Ann", "n": 12345678901234567}]


@pytest.mark.parametrize(
    "text",
    [
        json.dumps(PEOPLE),
        json.dumps(PEOPLE, indent=2, ensure_ascii=False),
        "\n".join(map(json.dumps, PEOPLE)),
        "\r\n\r\n".join(json.dumps(one, indent=2) for one in PEOPLE),
        "\x1e" + "\n\x1e".join(map(json.dumps, PEOPLE)),
        json.dumps(PEOPLE)[:-1] + ",\n]",
    ],
)
@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16"])
def test_json_values_may_follow_each_other_in_any_way(text: str, encoding: str, csv: Any) -> None:
    assert read(csv(text.encode(encoding), "people")) == PEOPLE


def test_records_are_found_in_a_wrapper_object(csv: Any) -> None:
    path = csv(json.dumps({"type": "x", "data": {"skip": [1, {"y": 2}], "items": PEOPLE}}), "a.json")
    assert read(path, wishes=ImportOptions(records="data.items")) == PEOPLE
    with pytest.raises(AmbiguousInputError, match="--records items"):
        read(csv(json.dumps({"n": 2, "items": PEOPLE}), "b.json"))


def test_a_broken_line_of_json_costs_no_other(csv: Any) -> None:
    rows = open_reader(InputFile(csv('{"a": 1}\n{"a": 2,}\n{"a": 3}\n[4]\n')), ImportOptions(), refuse)
    (piece,) = rows.chunks()
    assert piece.documents == [{"a": 1}, {"a": 3}]
    assert [reject.row for reject in piece.rejects] == [2, 4]
    assert "line 2" in piece.rejects[0].reason


@pytest.mark.medium
def test_records_longer_than_what_is_read_at_once(csv: Any) -> None:
    rows = [{"text": "é" * 700_000, "n": number} for number in range(5)]
    assert read(csv(json.dumps(rows, ensure_ascii=False), "long.json")) == rows


def test_json_numbers_keep_their_digits(csv: Any) -> None:
    numbers = ["0.10000000000000000000", "1e-300", "0.1234567890123456789", "12345678901234567890"]
    rows = open_reader(InputFile(csv("".join(f'{{"a": {one}}}\n' for one in numbers))), ImportOptions(), refuse)

    assert [repr(document["a"]) for piece in rows.chunks() for document in piece.documents] == numbers
    assert rows.notes == []


@pytest.mark.parametrize(("text", "value"), [("1e-9999999999999999999", 0.0), ("0e99999999999999999999", 0.0)])
def test_a_json_number_with_an_absurd_exponent_ends_no_import(csv: Any, text: str, value: float) -> None:
    assert read(csv(f'{{"a": {text}}}')) == [{"a": value}]


def test_extended_json_of_mongodb_becomes_plain(csv: Any) -> None:
    record = {
        "_id": {"$oid": "65b8f0c2a1b2c3d4e5f60718"},
        "at": {"$date": "2024-01-31T10:00:00Z"},
        "canonical": {"$date": {"$numberLong": "1706695200000"}},
        "n": {"$numberLong": "9007199254740993"},
        "price": {"$numberDecimal": "12.50"},
        "exact": {"$numberDecimal": "0.1234567890123456789"},
        "data": {"$binary": {"base64": "ASNFZ4mrze8BI0VniavN7w==", "subType": "04"}},
        "list": [{"$numberInt": "5"}, {"$numberDouble": "1.5"}],
        "$mine": {"$other": 1},
    }
    assert read(csv(json.dumps(record))) == [
        {
            "_id": "65b8f0c2a1b2c3d4e5f60718",
            "at": "2024-01-31T10:00:00Z",
            "canonical": "2024-01-31T10:00:00Z",
            "n": 9007199254740993,
            "price": 12.5,
            "exact": Decimal("0.1234567890123456789"),
            "data": "01234567-89ab-cdef-0123-456789abcdef",
            "list": [5, 1.5],
            "$mine": {"$other": 1},
        }
    ]


@pytest.mark.parametrize(
    "value",
    [
        {"$ref": "users", "$id": 7, "$db": "crm"},
        {"$ref": "#/$defs/a", "$id": "a"},
        {"$regex": "^a", "$ne": "ab"},
        {"$code": "f()", "$scope": {"x": 1}},
        {"$oid": {"a": 1}},
        {"$numberInt": 1.5},
        {"$date": "2024-01-31T10:00:00Z", "zone": "CET"},
    ],
)
def test_an_object_that_reports_more_than_a_type_of_mongodb_stays_whole(value: Any, csv: Any) -> None:
    assert read(csv(json.dumps({"_id": 1, "v": value}))) == [{"_id": 1, "v": value}]


def test_types_of_mongodb_are_found_in_any_order_and_keep_their_parts(csv: Any) -> None:
    record = {"r": {"$id": 7, "$ref": "users"}, "t": {"$timestamp": {"t": 60, "i": 2}}}
    assert read(csv(json.dumps(record))) == [{"r": "users/7", "t": "1970-01-01T00:01:00.000000002Z"}]


def test_json_may_stand_between_comments_and_fences(csv: Any) -> None:
    assert read(csv('```json\n// of today\n[{"a": "//b"}]\n```', "a.json")) == [{"a": "//b"}]


def test_nothing_behind_a_json_array_is_dropped(csv: Any) -> None:
    assert read(csv('[{"a": 1}]\n[]\n[{"a": 2}]\n{"a": 3}', "a.json")) == [{"a": 1}, {"a": 2}, {"a": 3}]


def test_a_type_that_json_does_not_have_is_rejected(csv: Any) -> None:
    path = csv('{"zip": 1067, "name": "Ann"}')
    assert read(path, wishes=ImportOptions(types={"name": "text"})) == [{"zip": 1067, "name": "Ann"}]
    with pytest.raises(FileError, match="zip has 1067, which is not text"):
        read(path, wishes=ImportOptions(types={"zip": "text"}))


@pytest.mark.parametrize("mark", [";", ",", "|", "\t"])
@pytest.mark.parametrize("values", ["a?b", "a?b c", "a b?c", "a b?c d", "a?b c d?e f", "a b c d e f g?h i?j"])
def test_a_single_column_may_have_separators_in_its_values(mark: str, values: str, csv: Any) -> None:
    texts = [value.replace("?", f"{mark} ") for value in values.split()]
    assert read(csv("\n".join(["remark", *texts]))) == [{"remark": text} for text in texts]


def test_a_single_column_is_distinguished_from_a_table_below_titles(csv: Any) -> None:
    assert read(csv("price\n1,5\n2,25\n")) == [{"price": 1.5}, {"price": 2.25}]
    assert read(csv("name\n" + "Ann\n" * 300 + "Lee, Bob\n"))[-1] == {"name": "Lee, Bob"}
    assert read(csv("Report\nby Ann\na;b\n1;2\n")) == [{"a": 1, "b": 2}]
    both = csv("tags\na;b\nc\nd;e\nf;g\n")
    with pytest.raises(AmbiguousInputError, match="--separator none"):
        read(both)
    assert read(both, wishes=ImportOptions(separator="none")) == [{"tags": tags} for tags in ("a;b", "c", "d;e", "f;g")]


def test_a_key_is_not_renamed_as_a_number(csv: Any) -> None:
    path = csv("item,n\n1.1,1\n1.10,2\n")
    assert read(path, wishes=ImportOptions(key=("item",))) == [{"item": "1.1", "n": 1}, {"item": "1.10", "n": 2}]


def test_compressed_files_are_decompressed(tmp_path: Path) -> None:
    text = b"a,b\n1,x\n"
    (tmp_path / "t.csv.gz").write_bytes(gzip.compress(text))
    with zipfile.ZipFile(tmp_path / "t.zip", "w") as archive:
        archive.writestr("folder/t.csv", text)
        archive.writestr("__MACOSX/t.csv", b"")
    for name in ("t.csv.gz", "t.zip"):
        assert read(tmp_path / name) == [{"a": 1, "b": "x"}]
