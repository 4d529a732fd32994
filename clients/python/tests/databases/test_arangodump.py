"""An arangodump brings its indexes, schemas and graphs."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

import pytest

from clients.python.tests.databases.conftest import Copy, omitted, stored
from themis import SchemaViolation, ThemisClient, UniqueViolation


def dump(name: str, rows: list[Any], *indexes: Any, **parameters: Any) -> None:
    Path("dump").mkdir(exist_ok=True)
    structure = {"parameters": {"name": name, **parameters}, "indexes": indexes}
    Path(f"dump/{name}.structure.json").write_text(json.dumps(structure))
    Path(f"dump/{name}.data.json").write_text("".join(json.dumps(row) + "\n" for row in rows))


@pytest.mark.parametrize("is_split", [False, True])
def test_a_dump_resumes_adds_and_replaces(is_split: bool, copy: Copy, db: ThemisClient, request) -> None:
    if is_split:
        request.getfixturevalue("split")
    people = [{"_key": "ann", "_id": "people/ann", "_rev": "_a", "mail": "a"}, {"_key": "bob", "mail": "b"}]
    unique = {"type": "persistent", "name": "mails", "fields": ["mail"], "unique": True}
    geo = {"type": "geo", "name": "places", "fields": ["place"], "geoJson": False}
    dump("people", people, unique, geo, schema={"rule": {"required": ["mail"]}, "level": "strict"})
    dump("knows", [{"_key": "1", "_from": "people/ann", "_to": "people/bob"}], type=3)
    edges = {"collection": "knows", "from": ["people"], "to": ["people"]}
    dump("_graphs", [{"_key": "social", "edgeDefinitions": [edges]}, {"_key": "lost", "orphanCollections": ["x"]}])
    Path("dump/search.view.json").write_text("{}")
    friends = 'FOR v IN OUTBOUND "people/ann" GRAPH "social" RETURN v._key'

    data = Path("dump/people.data.json")
    intact = data.read_bytes()
    data.write_bytes(b"\x1f\x8b")
    copy("dump", status=1)
    assert db.get_collection("knows").options.description.startswith("INCOMPLETE")
    data.write_bytes(intact)
    said = copy("dump")

    assert "Copied 3 rows in 2 collections" in said
    assert (
        omitted(said)
        == omitted(copy("dump", "--dry-run"))
        == {"geo index places of people", "graph lost", "view search"}
    )
    assert db.query(friends) == ["bob"]
    assert not db.get_collection("knows").options.description
    assert [index.fields for index in db.list_indexes("knows")] == [["_from"], ["_to"]]
    for document, error in (({"mail": "a"}, UniqueViolation), ({}, SchemaViolation)):
        with pytest.raises(error):
            db.put("document", "people", "eve", document)
    db.put("document", "people", "eve", {"mail": "e"})
    assert "2 unchanged" in copy("dump")
    assert len(stored(db, "people")) == 3
    copy("dump", "--replace")
    assert (stored(db, "people"), db.query(friends)) == ({"ann": {"mail": "a"}, "bob": {"mail": "b"}}, ["bob"])
