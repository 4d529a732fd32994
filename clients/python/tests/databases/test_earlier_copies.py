"""A table keeps the encoding of the copy that it joins."""

from __future__ import annotations

from datetime import UTC, datetime, timedelta

import psycopg
import pytest

from clients.python.tests.databases.conftest import stored

pytestmark = pytest.mark.medium

MOMENT = datetime(2024, 2, 1, tzinfo=UTC)
CURRENT = {"id": 1, "at": "2024-02-01T00:00:00.000Z", "took": 172_800, "code": "en"}
EARLIER = {"at": "2024-02-01T00:00:00.000000000Z", "took": "P2D", "code": "en  "}


@pytest.fixture
def source(url):
    with psycopg.connect(url, autocommit=True) as connection:
        connection.execute("""CREATE TABLE rentals (id int PRIMARY KEY, at timestamptz, took interval, code char(4));
            INSERT INTO rentals VALUES (1, '2024-02-01 00:00Z', '2 days', 'en')""")
    return url


@pytest.mark.parametrize(("column", "kept"), [("at", ["at", "took"]), ("took", ["took"]), ("code", ["code"])])
def test_a_table_that_joins_an_earlier_copy_gets_its_encoding(column, kept, source, copy, db):
    db.create_collection("old", "relational")
    db.set_schema("old", {"properties": {column: {"maxLength": len(EARLIER[column])}}, "additionalProperties": False})
    db.put("relational", "old", "1", {column: EARLIER[column]})
    for flags in ([], ["--replace"]):
        assert "has an earlier copy" in copy(source, *flags)
        assert stored(db, "rentals")["1"] == CURRENT | {name: EARLIER[name] for name in kept}
    assert db.query(f"FOR r IN rentals FOR o IN old FILTER r.{column} == o.{column} RETURN r.id") == [1]


def test_a_new_copy_has_the_encoding_of_the_sdk(source, copy, db):
    assert "Note:" not in copy(source)
    rentals, values = db.collection("rentals"), {"at": MOMENT, "took": timedelta(days=2), "code": "en  "}
    rentals.insert({"id": 2, **values})
    assert stored(db, "rentals")["2"] == CURRENT | {"id": 2}
    assert rentals.count(values) == rentals.count({"at": {"$gte": MOMENT}, "took": {"$gt": timedelta(0)}}) == 2
