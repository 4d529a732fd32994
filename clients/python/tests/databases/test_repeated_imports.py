"""A file keeps the types that other files gave it, and a failed replacement says what it has dropped."""

from __future__ import annotations

import base64
import json
import sqlite3
from contextlib import closing
from decimal import Decimal
from pathlib import Path
from typing import Any
from uuid import UUID, uuid5

import pytest
from openpyxl import Workbook

from clients.python.tests.databases.conftest import Copy, stored
from themis import ThemisClient, ThemisError
from themis_cli.files import stored_types
from themis_cli.files.keys import KeyExtractor

HEADER = "id,zip,gone,sure,size,day,at\n"
FIRST = "1,10115,f,true,,31.01.2024,2024-03-01 10:00:00\n2,80331,f,false,1.50,30.01.2024,2024-03-01 11:00:00\n"
SECOND = "3,01067,t,maybe,large,soon,2024-03-01 12:00:00\n"


def save(name: str, text: str) -> str:
    Path(name).write_text(text)
    return name


def upload(db: ThemisClient, name: str, content: bytes) -> None:
    file = db.create_import(name, len(content))
    db.send_import_part(file.import_id, 0, base64.b64encode(content).decode())
    file = db.start_import(file.import_id, "t")
    while file.state in ("reading", "loading"):
        file = db.get_import(file.import_id, max_wait_ms=5000)
    assert file.state == "done", file
    db.delete_import(file.import_id)


@pytest.mark.parametrize("options", ["", "--table", "--key id", "--edge v/id v/zip"])
def test_one_of_several_files_is_imported_again(options: str, copy: Copy, db: ThemisClient) -> None:
    files = save("a.csv", HEADER + FIRST), save("b.csv", HEADER + SECOND)
    copy(*files, "-c", "t", *options.split())
    before = stored(db, "t")
    assert sorted(row["zip"] for row in before.values()) == ["01067", "10115", "80331"]
    for file in files:
        copy(file, "-c", "t", *options.split())
        assert stored(db, "t") == before


@pytest.mark.parametrize("is_widened", [True, False])
def test_a_file_is_recognized_by_its_last_remaining_row(is_widened: bool, copy: Copy, db: ThemisClient) -> None:
    first = save("a.csv", "id,zip\n" + "".join(f"{n},{10000 + n}\n" for n in range(3000)))
    second = save("b.csv", "id,zip\n-1,01067\n")
    for command in [[first, second]] if is_widened else [[first], [second]]:
        copy(*command, "-c", "t")
    before = stored(db, "t")
    db.query("FOR r IN t FILTER r.id NOT IN [-1, 2777] REMOVE r IN t")
    said = copy(first, "-c", "t")
    assert stored(db, "t") == before
    assert ("--type zip=text" in said) != is_widened


@pytest.mark.parametrize("width", [2, 3, 4, 12])
def test_a_last_row_is_found_among_documents_with_more_text_columns(width: int, copy: Copy, db: ThemisClient) -> None:
    names = [f"c{at}" for at in range(width)]
    header = ",".join(["id", *names]) + "\n"
    sparse = (",".join([f"r{n}", *("7" if n >> at % 9 & 1 else "" for at in range(width))]) for n in range(600))
    first = save("a.csv", header + "\n".join(sparse))
    copy(first, save("b.csv", header + "s" + ",07" * (width - 1) + ",7\n"), "-c", "t")
    db.put("document", "t", "texts", dict.fromkeys(names, "x"))
    before = stored(db, "t")
    db.query("FOR r IN t FILTER r.id NOT IN [null, 's', 'r511'] REMOVE r IN t")
    copy(first, "-c", "t")
    assert stored(db, "t") == before


@pytest.mark.parametrize("width", [2, 12, 400])
def test_types_that_the_sample_misses_are_found(width, copy, db, monkeypatch):
    monkeypatch.setattr(stored_types, "_SAMPLED_DOCUMENTS", 1)
    header = ",".join(["id", *(f"c{at}" for at in range(width))]) + "\n"
    first = save("a.csv", header + "".join(f"r{n}" + ",7" * width + "\n" for n in range(100)))
    copy(first, save("b.csv", header + "s,07,07" + ",7" * (width - 2)), "-c", "t")
    db.collection("t").put_many({f"k{n}": {"c0": n} for n in range(1000)})
    before = stored(db, "t")
    db.query("FOR r IN t FILTER r.id NOT IN [null, 's', 'r77'] REMOVE r IN t")
    copy(first, "-c", "t")
    assert stored(db, "t") == before


@pytest.mark.parametrize(
    ("count", "options", "is_noted"),
    [
        (5, "", False),
        (6, "", True),
        (800, "", True),
        (801, "", False),
        (6, "--type n=number", False),
        (6, "--key n", False),
    ],
)
def test_a_large_collection_is_scanned_unless_lookups_are_cheaper(count, options, is_noted, copy, db, monkeypatch):
    monkeypatch.setattr(stored_types, "_CHEAP_SCAN_MAX", 5)
    db.collection("t").put_many({f"k{n}": {"n": n} for n in range(count)})
    command = [save("a.csv", "id,n\nx,7\n"), "-c", "t", *options.split()]
    said = copy(*command)
    assert ("were scanned" in said) == is_noted
    assert "never equal" not in said
    assert "were scanned" not in copy(*command)
    assert len(stored(db, "t")) == count + 1


@pytest.mark.parametrize("width", [2, 5])
@pytest.mark.parametrize("lookup_cost", [0, 20])
def test_a_large_collection_gets_no_duplicates(width, lookup_cost, copy, db, monkeypatch):
    for name, value in {"_SAMPLED_DOCUMENTS": 0, "_CHEAP_SCAN_MAX": 0, "_LOOKUP_COST": lookup_cost}.items():
        monkeypatch.setattr(stored_types, name, value)
    header = ",".join(["id", *(f"c{at}" for at in range(width))]) + "\n"
    first = save("a.csv", header + "".join(f"r{n}" + ",7" * width + "\n" for n in range(100)))
    copy(first, save("b.csv", header + "s,07,07" + ",7" * (width - 2)), "-c", "t")
    before = stored(db, "t")
    db.query("FOR r IN t FILTER r.id NOT IN ['s', 'r77'] REMOVE r IN t")
    assert ("were scanned" in copy(first, "-c", "t")) == bool(lookup_cost)
    assert stored(db, "t") == before


@pytest.mark.parametrize(("combinations", "status"), [(256, 0), (257, 1)])
def test_too_many_combinations_of_types_are_refused(
    combinations: int, status: int, copy: Copy, db: ThemisClient
) -> None:
    documents = {f"k{n}": {f"c{at}": "x" if n >> at & 1 else 0 for at in range(10)} for n in range(combinations)}
    db.collection("t").put_many(documents)
    said = copy(half_widened(10)[0], "-c", "t", status=status)
    assert ("more than 256 combinations" in said) == bool(status)
    assert len(stored(db, "t")) == combinations + (0 if status else 2)


def half_widened(width: int) -> tuple[str, str]:
    """Two files, of which the second makes every other column text."""
    header = ",".join(f"c{at}" for at in range(width))
    first, second = (",".join(pair * (width // 2)) for pair in (["1", "2"], ["03", "4"]))
    return save("a.csv", f"{header}\n{first}\n{first[1:]}\n"), save("b.csv", f"{header}\n{second}\n")


@pytest.mark.parametrize("width", [2, 12])
def test_an_upload_finds_the_rows_of_the_command(width: int, copy: Copy, db: ThemisClient) -> None:
    copy(*half_widened(width), "-c", "t")
    before, content = stored(db, "t"), Path("a.csv").read_bytes()
    upload(db, "a.csv", content)
    assert stored(db, "t") == before


@pytest.mark.parametrize("policy", ["fail", "replace"])
def test_any_number_of_columns_keep_their_types(policy: str, copy: Copy, db: ThemisClient) -> None:
    copy(*half_widened(24), "-c", "t")
    db.put("document", "t", "texts", {f"c{at}": "x" for at in range(24)})
    before = stored(db, "t")
    copy("a.csv", "-c", "t", "--on-duplicate", policy)
    assert stored(db, "t") == before


def test_only_many_widened_columns_need_a_scan_and_its_failure_stores_nothing(
    copy: Copy, db: ThemisClient, monkeypatch: pytest.MonkeyPatch
) -> None:
    query = ThemisClient.query

    def fail(client, text, variables):
        if text.startswith("FOR") and "LIMIT" not in text:
            raise ThemisError("out of time")
        return query(client, text, variables)

    for name, width, options, status in (
        ("narrow", 8, [], 0),
        ("keyed", 12, ["--key", "c2", "--last-row", "2"], 0),
        ("wide", 16, [], 0),
        ("wider", 20, [], 1),
    ):
        copy(*half_widened(width), "-c", name, *options)
        before = stored(db, name)
        with monkeypatch.context() as patch:
            patch.setattr(ThemisClient, "query", fail)
            said = copy("a.csv", "-c", name, *options, status=status)
        assert ("declare the types" in said) == bool(status)
        assert stored(db, name) == before


def test_equal_rows_of_two_files_are_two_documents(copy: Copy, db: ThemisClient) -> None:
    Path("later").mkdir()
    tea, cake = "item,price\ntea,3\ntea,3\n", "cake,4\n"
    files = save("a.csv", tea), save("b.csv", tea), save("later/a.csv", tea + cake)
    for command in (files[:2], files[2:], files, [save("later/b.csv", tea)]):
        copy(*command, "-c", "t")
    assert sorted(row["price"] for row in stored(db, "t").values()) == [3] * 6 + [4]


def test_equal_rows_of_two_parts_of_a_file_are_two_documents(copy: Copy, db: ThemisClient) -> None:
    book = Workbook()
    for title in "ab":
        sheet = book.create_sheet(title)
        for row in (["item", "price"], ["tea", 3]):
            sheet.append(row)
    book.save("days.xlsx")
    save("days.json", '{"a": [{"item": "tea", "price": 3}], "b": [{"item": "tea", "price": 3}]}')
    for part in "aba":
        copy("days.xlsx", "--sheet", part, "-c", "t")
        copy("days.json", "--records", part, "-c", "t")
    assert list(stored(db, "t").values()) == [{"item": "tea", "price": 3}] * 4


def test_uploads_of_two_files_keep_their_equal_rows(db: ThemisClient) -> None:
    for name, rest in ("a.csv", b""), ("a.csv", b"cake,4\n"), ("b.csv", b""), ("a.csv", b""):
        upload(db, name, b"item,price\ntea,3\n" + rest)
    assert sorted(row["price"] for row in stored(db, "t").values()) == [3, 3, 3, 4]


def test_a_file_that_an_earlier_release_imported_keeps_its_keys(copy: Copy, db: ThemisClient) -> None:
    def earlier_key(row: dict[str, object]) -> str:
        return str(uuid5(UUID("0d6bb0c5-2d0c-5b61-8d1c-6a3d2b8f8f0e"), json.dumps(row, separators=(",", ":"))))

    rows = [{"n": n, "zip": "10115"} for n in range(20)]
    db.collection("t").put_many({earlier_key(row): row for row in rows[1:]})
    copy(save("a.csv", "n,zip\n" + "".join(f"{n},10115\n" for n in range(20))), "-c", "t")
    assert stored(db, "t") == {earlier_key(row): row for row in rows}
    for _ in range(2):
        copy(save("b.csv", "n,zip\n1,10115\n77,10115\n"), "-c", "t")
        assert len(stored(db, "t")) == 22


def test_a_percentage_keeps_its_digits(copy: Copy, db: ThemisClient) -> None:
    texts = ["7", "0.000000000000000123", "33.333333333333333333333"]
    copy(save("a.csv", "n,share\n" + "".join(f"1,{text}%\n" for text in texts)), "-c", "t", "--type", "share=fraction")
    assert {row["share"] for row in stored(db, "t").values()} == {Decimal(text) / 100 for text in texts}


def test_each_file_keeps_its_types_in_a_mixed_collection(copy: Copy, db: ThemisClient) -> None:
    rows = ["10115,1", "01067,2", "80331,3", "20095,04"]
    files = [save(f"{number}.csv", f"zip,n\n{row}\n") for number, row in enumerate(rows)]
    for command in (files[:2], files[2:3], files[3:], files[:1], files[2:3], files):
        copy(*command, "-c", "t")
    found = db.query("FOR r IN t SORT TO_NUMBER(r.n) RETURN [r.zip, r.n]")
    assert found == [["10115", 1], ["01067", 2], [80331, 3], [20095, "04"]]


def test_replacing_rows_corrects_their_type(copy: Copy, db: ThemisClient) -> None:
    file = save("a.csv", "id,n\n1,5\n")
    copy(file, "-c", "t", "--key", "id", "--type", "n=text")
    copy(file, "-c", "t", "--key", "id", "--on-duplicate", "replace")
    assert stored(db, "t") == {"1": {"id": 1, "n": 5}}


@pytest.mark.usefixtures("split")
def test_an_interrupted_replacement_keeps_every_table(
    copy: Copy, db: ThemisClient, monkeypatch: pytest.MonkeyPatch
) -> None:
    commit = ThemisClient.commit_schema_change

    def interrupt_at_b(client: ThemisClient, change_id: str, **body: Any) -> Any:
        if body["collections"][0].name == "b":
            raise KeyboardInterrupt
        return commit(client, change_id, **body)

    def ages(*collections: str) -> list[str]:
        return [row["age"] for name in collections for row in stored(db, name).values()]

    with closing(sqlite3.connect("new.sqlite")) as source:
        for name in "abc":
            source.executescript(f"CREATE TABLE {name} (age TEXT); INSERT INTO {name} VALUES ('new')")
            db.put("document", name, "1", {"age": "old"})
    with monkeypatch.context() as patch:
        patch.setattr(ThemisClient, "commit_schema_change", interrupt_at_b)
        said = copy("new.sqlite", "--replace", status=130)

    assert "some collections may have the new rows" in said
    assert ages("a", "b", "c") == ["new", "old", "old"]
    copy("new.sqlite", "--replace")
    assert ages("a", "b", "c") == ["new"] * 3


def test_long_decimals_are_numbers_that_equal_the_strings_of_an_earlier_import(copy: Copy, db: ThemisClient) -> None:
    texts = ["3." + "3" * 33, "1" * 34, "1.234567890123456789E+30"]
    db.collection("old").put_many({KeyExtractor([], 1).extract({"v": text}): {"v": text} for text in texts})
    copy(save("new.json", "\n".join(f'{{"v": {{"$numberDecimal": "{text}"}}}}' for text in texts)), "-c", "new")
    assert {row["v"] for row in stored(db, "new").values()} == set(map(Decimal, texts))
    copy("new.json", "-c", "old")
    assert sorted(row["v"] for row in stored(db, "old").values()) == sorted(texts)
