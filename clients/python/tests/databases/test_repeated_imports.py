"""A file keeps the types that other files gave it, and a failed replacement says what it has dropped."""

from __future__ import annotations

import base64
import sqlite3
from contextlib import closing
from decimal import Decimal
from pathlib import Path
from typing import Any

import pytest

from clients.python.tests.databases.conftest import Copy, stored
from themis import ThemisClient, ThemisError
from themis_cli.files import stored_types

HEADER = "id,zip,gone,sure,size,day,at\n"
FIRST = "1,10115,f,true,,31.01.2024,2024-03-01 10:00:00\n2,80331,f,false,1.50,30.01.2024,2024-03-01 11:00:00\n"
SECOND = "3,01067,t,maybe,large,soon,2024-03-01 12:00:00\n"


def save(name: str, text: str) -> str:
    Path(name).write_text(text)
    return name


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
    upload = db.create_import("a.csv", len(content))
    db.send_import_part(upload.import_id, 0, base64.b64encode(content).decode())
    upload = db.start_import(upload.import_id, "t")
    while upload.state in ("reading", "loading"):
        upload = db.get_import(upload.import_id, max_wait_ms=5000)
    assert upload.state == "done", upload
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


def test_a_row_that_two_files_share_is_stored_once(copy: Copy, db: ThemisClient) -> None:
    copy(save("a.csv", "id,zip\n1,10115\n"), save("b.csv", "id,zip\n1,10115\n2,01067\n"), "-c", "t")
    assert sorted(row["zip"] for row in stored(db, "t").values()) == ["01067", "10115"]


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


def test_long_decimals_are_numbers_under_the_keys_that_their_strings_had(copy: Copy, db: ThemisClient) -> None:
    texts = ["3." + "3" * 33, "1" * 34, "1.234567890123456789E+30"]
    copy(save("old.json", "\n".join(f'{{"v": "{text}"}}' for text in texts)), "-c", "old")
    copy(save("new.json", "\n".join(f'{{"v": {{"$numberDecimal": "{text}"}}}}' for text in texts)), "-c", "new")
    assert stored(db, "new") == {key: {"v": Decimal(row["v"])} for key, row in stored(db, "old").items()}
    copy("new.json", "-c", "old")
    assert sorted(row["v"] for row in stored(db, "old").values()) == sorted(texts)
