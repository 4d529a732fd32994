"""A file keeps the types that other files gave it, and a failed replacement says what it has dropped."""

from __future__ import annotations

import re
import sqlite3
from contextlib import closing
from pathlib import Path

import pytest

from clients.python.tests.databases.conftest import Copy, stored
from themis import ThemisClient

HEADER = "id,zip,gone,sure,size,day,at\n"
FIRST = "1,10115,f,true,,31.01.2024,2024-03-01 10:00:00\n2,80331,f,false,1.50,30.01.2024,2024-03-01 11:00:00\n"
SECOND = "3,01067,t,maybe,large,soon,2024-03-01 12:00:00\n"


def save(name: str, text: str) -> str:
    Path(name).write_text(text)
    return name


@pytest.mark.parametrize("options", ["", "--table", "--key id", "--edge v/id v/zip --datetimes milliseconds"])
def test_one_of_several_files_is_imported_again(options: str, copy: Copy, db: ThemisClient) -> None:
    files = save("a.csv", HEADER + FIRST), save("b.csv", HEADER + SECOND)
    copy(*files, "-c", "t", *options.split())
    before = stored(db, "t")
    assert sorted(row["zip"] for row in before.values()) == ["01067", "10115", "80331"]
    for file in files:
        copy(file, "-c", "t", *options.split())
        assert stored(db, "t") == before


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


def test_an_interrupted_replacement_keeps_every_table(
    copy: Copy, db: ThemisClient, monkeypatch: pytest.MonkeyPatch
) -> None:
    rename = ThemisClient.rename_collection

    def interrupt_at_b(client: ThemisClient, old: str, new: str) -> None:
        if new == "b":
            raise KeyboardInterrupt
        rename(client, old, new)

    def ages(*collections: str) -> list[str]:
        return [row["age"] for name in collections for row in stored(db, name).values()]

    with closing(sqlite3.connect("new.sqlite")) as source:
        for name in "abc":
            source.executescript(f"CREATE TABLE {name} (age TEXT); INSERT INTO {name} VALUES ('new')")
            db.put("document", name, "1", {"age": "old"})
    with monkeypatch.context() as patch:
        patch.setattr(ThemisClient, "rename_collection", interrupt_at_b)
        said = copy("new.sqlite", "--replace", status=130)

    assert "one by one: a, b, c" in said
    [staged] = re.findall(r"If b is missing, its new rows are in (\S+),", said)
    assert ages("a", staged, "c") == ["new", "new", "old"]
    copy("new.sqlite", "--replace")
    assert ages("a", "b", "c") == ["new"] * 3
