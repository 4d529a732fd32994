"""A large file for a new collection is loaded as sorted runs, with the results of ordinary writes."""

from __future__ import annotations

import json
import re
from collections.abc import Callable
from contextlib import nullcontext
from pathlib import Path
from typing import Any

import pytest

from clients.python.tests.databases.conftest import Copy, names, requests_of
from themis import ThemisClient
from themis.errors import api_error
from themis_cli.files import file_load, pieces, staged_import
from themis_cli.files.staged_import import StagedImport
from themis_cli.schema import staged_change

ROWS = [json.dumps({"id": f"k{n}", "text": f"{n:0900}"}) for n in range(3000)]
ODD = [
    '{"id": "k1", "other": true}',
    '{"id": "k2999", "other": true}',
    '{"id": "a/b"}',
    '{"no": "key"}',
    '{"id": "e\\u0301", "_from": "v/e\\u0301", "exact": 1.10000000000000000001}',
    '{"id": "é"}',
    '{"id": "0E3A1C4B-6D1F-5C8E-9B57-2F4D8A1B7C60"}',
    '{"id": "huge", "n": 123456789012345678901234567890}',
    '{"id": "deep", "n": ' + "[" * 70 + "]" * 70 + "}",
    json.dumps({"id": "long", "text": "x" * (1 << 20)}),
]
LINES = "\n".join([*ROWS[:2500], ROWS[0], *ODD, *ROWS[2500:]])
TABLE = "\n".join(["id,text", *[f"{n},t{n:0900}" for n in range(2000)], "1,again"])
FULL = pytest.mark.full


@pytest.fixture(autouse=True)
def _small_pieces(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(pieces, "PIECE_BYTES", 900_000)


def contents(db: ThemisClient, name: str) -> list[Any]:
    return db.query(f"FOR d IN {name} SORT d._key RETURN MERGE(UNSET(d, '_id', '_rev'), {{text: MD5(d.text)}})")


@pytest.mark.parametrize(
    ("file", "text", "options"),
    [
        pytest.param("a.jsonl", LINES, "--key id", id="fail"),
        pytest.param("a.jsonl", LINES, "--key id --on-duplicate skip", id="skip", marks=FULL),
        pytest.param("a.jsonl", LINES, "--key id --on-duplicate replace", id="replace", marks=FULL),
        pytest.param("a.jsonl", LINES, "--key id --on-duplicate merge", id="merge", marks=FULL),
        pytest.param("a.jsonl", LINES, "", id="no key", marks=FULL),
        pytest.param("a.csv", TABLE, "--key id --table", id="table", marks=FULL),
        pytest.param("a.jsonl", "\n".join([*ROWS, '{"id": 1.5}']), "--primary-key id", id="violation", marks=FULL),
    ],
)
def test_it_stores_and_rejects_the_same_rows(
    file: str, text: str, options: str, copy: Copy, db: ThemisClient, monkeypatch: pytest.MonkeyPatch
) -> None:
    def load(name: str) -> tuple[int, Any]:
        before = requests_of(db, "loadEntities")
        said = copy(file, "-c", name, "--rejects", "no.jsonl", *options.split(), status=1)
        rejects = Path("no.jsonl").read_text().replace(f"{name}/", "")
        outcome = re.findall(r" s: (.*)", said), rejects, contents(db, name)
        return requests_of(db, "loadEntities") - before, outcome

    Path(file).write_text(text)
    loads, found = load("staged")
    monkeypatch.setattr(staged_import, "FILE_BYTES_MIN", 1 << 40)
    assert load("usual") == (0, found)
    assert loads >= 2
    assert names(db) == {"staged", "usual"}
    if "--table" in options:
        assert db.get_schema("staged").schema == db.get_schema("usual").schema


def before_second_piece(monkeypatch: pytest.MonkeyPatch, action: Callable[[], object]) -> None:
    calls = iter([lambda: None, action])

    def load_entities(*arguments: Any) -> Any:
        next(calls, lambda: None)()
        return pieces.load_entities(*arguments)

    monkeypatch.setattr(file_load, "load_entities", load_entities)


@pytest.mark.parametrize("is_killed", [False, True])
def test_an_interrupted_import_resumes(
    is_killed: bool, copy: Copy, db: ThemisClient, monkeypatch: pytest.MonkeyPatch
) -> None:
    def interrupt() -> None:
        raise KeyboardInterrupt

    Path("a.jsonl").write_text("\n".join(ROWS))
    index = {"name": "ids", "type": "persistent", "fields": ["id"]}
    sidecar = {"model": "relational", "options": {"description": "d"}, "indexes": [index]}
    Path("a.jsonl.collection.json").write_text(json.dumps(sidecar))
    with monkeypatch.context() as patch:
        before_second_piece(patch, interrupt)
        if is_killed:
            patch.setattr(StagedImport, "publishing", lambda _: nullcontext())
        assert "again to resume" in copy("a.jsonl", "-c", "t", status=130)
    assert names(db) == (set() if is_killed else {"t"})

    said = copy("a.jsonl", "-c", "t")
    assert "after row 1,000" in said
    assert ": 3,000 stored\n" in said
    assert (len(contents(db, "t")), staged_change.unfinished(db)) == (3000, [])
    assert (db.get_collection("t").options.description, [one.name for one in db.list_indexes("t")]) == ("d", ["ids"])
    assert sum(1 for _ in db.collection("t").changes(since="start", follow=False)) == 3000


def test_a_collection_that_is_created_meanwhile_gets_the_rows(
    copy: Copy, db: ThemisClient, monkeypatch: pytest.MonkeyPatch
) -> None:
    Path("a.jsonl").write_text("\n".join(['{"id": "a/b"}', *ROWS[:2000]]))
    before_second_piece(monkeypatch, lambda: db.put("document", "t", "other", {}))
    said = copy("a.jsonl", "-c", "t", "--key", "id", "--rejects", "no.jsonl", status=1)
    assert "2,000 stored, 1 rejected" in said
    assert (len(contents(db, "t")), names(db), staged_change.unfinished(db)) == (2001, {"t"}, [])
    assert len(Path("no.jsonl").read_text().splitlines()) == 1


@pytest.mark.parametrize("reason", ["exists", "images", "writer"])
def test_other_imports_are_written(reason: str, copy: Copy, db: ThemisClient, monkeypatch: pytest.MonkeyPatch) -> None:
    def refuse(*_: object, **__: object) -> None:
        raise api_error(403, {"code": "forbidden"}, attempts=1, request_id="-")

    monkeypatch.setattr(staged_import, "FILE_BYTES_MIN", 0)
    Path("a.jsonl").write_text("\n".join(ROWS[:200]))
    if reason == "exists":
        db.create_collection("t", "document")
    elif reason == "images":
        Path("a.jsonl.collection.json").write_text('{"model": "document", "options": {"change_images": true}}')
    else:
        monkeypatch.setattr(ThemisClient, "start_schema_change", refuse)
    assert "200 stored" in copy("a.jsonl", "-c", "t")
    assert not db.list_schema_changes()
