"""Tables that come as files: declared types, several files, times and primary keys."""

from __future__ import annotations

import base64
from datetime import UTC, datetime
from decimal import Decimal
from pathlib import Path

from clients.python.tests.databases.conftest import Copy, stored
from themis import ThemisClient


def save(name: str, text: str) -> str:
    Path(name).write_text(text)
    return name


def test_the_schema_decides_the_types(copy: Copy, db: ThemisClient) -> None:
    properties = {
        "id": {"type": "integer"},
        "phone": {"anyOf": [{"$ref": "#/$defs/phone"}, {"type": "null"}]},
        "gone": {"type": "boolean"},
        "version": {"type": ["number", "null"]},
        "word": {"enum": ["true", "[1]"]},
        "day": {"type": "string"},
    }
    text = 'id,phone,gone,version,word,day\n007,1403,f,1.10,true,31.01.2024\n8,"",0,,true,\n'
    db.create_namespace(db.namespace)
    for name in ("local", "uploaded"):
        db.create_collection(name, "relational")
        db.set_schema(name, {"properties": properties, "$defs": {"phone": {"type": "string"}}}, primary_key=["id"])

    copy(save("t.csv", text), "-c", "local")
    upload = db.create_import("t.csv", len(text))
    db.send_import_part(upload.import_id, 0, base64.b64encode(text.encode()).decode())
    upload = db.start_import(upload.import_id, "uploaded")
    while upload.state in ("reading", "loading"):
        upload = db.get_import(upload.import_id, max_wait_ms=5000)

    assert stored(db, "uploaded") == stored(db, "local")
    assert stored(db, "local") == {
        "7": {"id": 7, "phone": "1403", "gone": False, "version": Decimal("1.1"), "word": "true", "day": "2024-01-31"},
        "8": {"id": 8, "phone": "", "gone": False, "word": "true"},
    }


def test_files_agree_on_types_and_keep_their_own_spelling(copy: Copy, db: ThemisClient) -> None:
    first = save("a.csv", "id,zip,gone,price,late\n1,10115,f,1.5,\n")
    second = save("b.csv", "id;zip;gone;price;late\n2;01067;t;2,5;3\n")
    copy(first, second, "-c", "t", "--table", "--key", "id")
    assert stored(db, "t") == {
        "1": {"id": 1, "zip": "10115", "gone": False, "price": Decimal("1.5")},
        "2": {"id": 2, "zip": "01067", "gone": True, "price": Decimal("2.5"), "late": 3},
    }
    assert "--type gone=boolean" in copy(first, "-c", "alone", "--dry-run")


def test_times_equal_those_of_the_sdk(copy: Copy, db: ThemisClient) -> None:
    table = save("t.csv", "id,at\n1,2024-03-01 11:00:00+01\n2,2024-03-01 10:00:00.5+00\n")
    export = save("t.jsonl", '{"id": 3, "at": {"$date": "2024-03-01T10:00:00Z"}}\n')
    plain = save("plain.json", '[{"id": 4, "at": "2024-03-01T05:00:00-05:00"}]')
    assert copy(table, export, plain, "-c", "t", "--dry-run").count("→ 2024-03-01T10:00:00.000Z") == 3
    copy(table, export, plain, "-c", "t")
    found = db.query("FOR r IN t SORT r.at, r.id RETURN [r.id, r.at == @t]", t=datetime(2024, 3, 1, 10, tzinfo=UTC))
    assert found == [[1, True], [3, True], [4, True], [2, False]]


def test_no_digit_of_a_time_or_a_decimal_is_lost(copy: Copy, db: ThemisClient) -> None:
    long = "12345678901234567890.12"
    copy(save("t.csv", f"at,price\n2024-03-01 10:00:00.000001Z,{long}\n"), "-c", "t", "--primary-key", "at")
    at = "2024-03-01T10:00:00.000001000Z"
    assert stored(db, "t") == {at: {"at": at, "price": Decimal(long)}}


def test_exported_strings_and_those_declared_as_text_are_not_times(copy: Copy, db: ThemisClient) -> None:
    at = "2024-03-01T11:00:00+01:00"
    file = save("t.jsonl", f'{{"_key": "a", "at": "{at}"}}\n{{"_id": "b", "at": ["{at}"], "as_sent": "{at}"}}\n')
    copy(file, "-c", "t", "--type", "as_sent=text")
    assert stored(db, "t") == {"a": {"at": at}, "b": {"at": ["2024-03-01T10:00:00.000Z"], "as_sent": at}}


def test_rows_with_times_in_an_older_encoding_are_not_stored_twice(copy: Copy, db: ThemisClient) -> None:
    file = save("t.jsonl", '{"at": "2024-03-01T10:00:00Z"}')
    copy(file, "-c", "t", "--type", "at=text")
    assert "1 unchanged" in copy(file, "-c", "t")
    copy(file, "-c", "t", "--on-duplicate", "replace")
    assert list(stored(db, "t").values()) == [{"at": "2024-03-01T10:00:00.000Z"}]


def test_several_columns_become_the_primary_key(copy: Copy, db: ThemisClient) -> None:
    file = save("t.csv", "a,b,n\n1,7,2\n")
    assert "--primary-key" in copy(file, "-c", "plain", "--table", "--key", "a", "b")
    assert "without a primary key" in copy(file, "-c", "plain", "--primary-key", "a", "b", status=1)
    for name, *options in (["open"], ["closed", "--table"]):
        copy(file, "-c", name, "--primary-key", "a", "b", *options)
        assert (list(stored(db, name)), db.get_schema(name).primary_key) == (["1,7"], ["a", "b"])


def test_a_further_file_does_not_change_rows_that_are_stored(copy: Copy, db: ThemisClient) -> None:
    first = save("a.csv", "zip,gone,day\n10115,f,31.01.2024\n")
    second = save("b.csv", "zip,gone,day\n01067,t,soon\n")
    copy(first, "-c", "t")
    copy(second, "-c", "t")
    before = stored(db, "t")
    said = copy(first, second, "-c", "t")
    assert stored(db, "t") == before
    assert "--type zip=text" in said


def test_files_that_were_made_to_agree_can_be_imported_again(copy: Copy, db: ThemisClient) -> None:
    files = save("a.csv", "zip,gone,day\n10115,f,31.01.2024\n"), save("b.csv", "zip,gone,day\n01067,t,soon\n")
    for name, *options in (["open"], ["closed", "--table"]) * 2:
        copy(*files, "-c", name, *options)
        rows = sorted((row["zip"], row["gone"]) for row in stored(db, name).values())
        assert rows == [("01067", True), ("10115", False)]


def test_a_file_that_violates_the_schema_does_not_spoil_the_others(copy: Copy, db: ThemisClient) -> None:
    db.create_namespace(db.namespace)
    db.create_collection("t", "relational")
    db.set_schema("t", {"properties": {"n": {"type": "integer"}}})
    copy(save("a.csv", "id,n\n1,5\n"), save("b.csv", "id,n\n2,many\n"), "-c", "t", "--key", "id", status=1)
    assert stored(db, "t") == {"1": {"id": 1, "n": 5}}
