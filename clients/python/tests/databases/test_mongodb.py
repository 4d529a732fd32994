"""Copies of a real MongoDB, and of what mongodump makes of it."""

from __future__ import annotations

import subprocess
from collections.abc import Iterator
from datetime import UTC, datetime
from decimal import Decimal
from pathlib import Path
from typing import Any
from uuid import UUID

import bson
import pytest
from pymongo import MongoClient

from clients.python.tests.databases.conftest import Copy, names, omitted, stored
from server.tests import mongodb
from themis import ThemisClient, UniqueViolation
from themis_cli.databases.target import Target
from tools.waiting import wait_for

HEX, GUID = "65e1a7a0aaaaaaaaaaaaaaaa", "550e8400-e29b-41d4-a716-446655440000"
VALUES: list[tuple[Any, Any]] = [
    *((same, same) for same in (None, True, -(2**31), "", "e\u0301\0😀", [], {"a.b": {"$date": 5, "_id": 1}})),
    (bson.Int64(2**63 - 1), 2**63 - 1),
    *((float(text), Decimal(text)) for text in ("0.1", "-0.0", "5.0", "5e-324")),
    *((float(text), text) for text in ("NaN", "-Infinity")),
    *((bson.Decimal128(text), Decimal(text)) for text in ("19.90", "1" * 34, "0." + "3" * 34, "1E+3")),
    *((bson.Decimal128(text), text) for text in ("NaN", "1E+6000", "1E-6000")),
    (datetime(2024, 3, 1, 10, tzinfo=UTC), "2024-03-01T10:00:00.000Z"),
    (bson.DatetimeMS(-1), "1969-12-31T23:59:59.999Z"),
    (bson.DatetimeMS(2**63 - 1), "+292278994-08-17T07:12:55.807Z"),
    (bson.Timestamp(1, 7), "1970-01-01T00:00:01.000000007Z"),
    (bson.ObjectId(HEX), HEX),
    (b"\x00\xff", "AP8="),
    (bson.Binary(b"\x01", 128), "AQ=="),
    (bson.Binary.from_uuid(UUID(GUID)), GUID),
    (bson.Regex("^a/", "im"), "/^a//im"),
    (bson.Code("f()"), "f()"),
    (bson.Code("x", {"x": 1}), {"$code": "x", "$scope": {"x": 1}}),
    (bson.DBRef("users", bson.ObjectId(HEX)), f"users/{HEX}"),
    (bson.DBRef("users", 1, "other"), {"$ref": "users", "$id": 1, "$db": "other"}),
    (bson.MinKey(), {"$minKey": 1}),
    (bson.MaxKey(), {"$maxKey": 1}),
]
IDS: list[tuple[Any, Any]] = [
    (bson.ObjectId(HEX), HEX),
    *((same, same) for same in (HEX, 1, "1", 1.5, "", "a/b", "é", "e\u0301", GUID.upper(), GUID, None, {"a": 1})),
    (bson.Binary.from_uuid(UUID(GUID)), GUID),
    (bson.DatetimeMS(0), "1970-01-01T00:00:00.000Z"),
]


@pytest.fixture(scope="module")
def mongo(tmp_path_factory: pytest.TempPathFactory) -> Iterator[MongoClient[Any]]:
    with mongodb.running(tmp_path_factory.mktemp("mongodb"), "--replSet=one") as client:
        client.admin.command("replSetInitiate")
        wait_for(lambda: client.admin.command("hello")["isWritablePrimary"], "a primary", 90, 0.1)
        shop = client.shop
        shop.create_collection("a log/2", capped=True, size=4096)
        shop.create_collection("everyone", viewOn="users")
        shop.create_collection("meters", timeseries={"timeField": "at"})
        shop.meters.insert_many([{"_id": 1, "at": bson.DatetimeMS(0)} for _ in range(2)])
        shop.users.create_index("tags", unique=True, sparse=True)
        shop.users.create_index("mail", unique=True, partialFilterExpression={"age": {"$gte": 18}})
        shop.users.create_index([("bio", "text")])
        shop.users.create_index([("home", "2dsphere")])
        shop.users.create_index("seen", expireAfterSeconds=60)
        shop.users.create_index("age", expireAfterSeconds=60)
        shop.users.create_index("$**")
        shop.users.insert_one({"_id": "ann", "_key": 5, "tags": ["a", "b"], "mail": "a", "age": 30})
        shop.ids.insert_many([{"_id": id_, "at": at} for at, (id_, _) in enumerate(IDS)])
        shop.values.insert_many([{"_id": f"v{at}", "v": v, "in": [{"v": v}]} for at, (v, _) in enumerate(VALUES)])
        yield client


def url_of(mongo: MongoClient[Any], database: str) -> str:
    assert mongo.address is not None
    return f"mongodb://127.0.0.1:{mongo.address[1]}/{database}?directConnection=true"


def dump(mongo: MongoClient[Any], *flags: str) -> str:
    subprocess.run([mongodb.dump_program(), "--quiet", url_of(mongo, "shop"), *flags], check=True)
    return "dump"


@pytest.mark.parametrize("flags", ["", "--out=dump --gzip", "--archive=dump --gzip"])
def test_values_keys_and_indexes(flags: str, mongo: MongoClient[Any], copy: Copy, db: ThemisClient) -> None:
    source = dump(mongo, *flags.split()) if flags else url_of(mongo, "shop")
    announced = omitted(copy(source, "--dry-run"))

    assert omitted(copy(source)) == announced
    assert announced == {
        "index $**_1 of users",
        "index age_1 of users",
        "size limit of a_log_2",
        "time series meters, with its documents" if flags else "time series options of meters",
        "view everyone",
    }
    assert names(db) - {"meters"} == {"a_log_2", "ids", "users", "values"}
    assert flags or len(stored(db, "meters")) == 2
    values = stored(db, "values")
    for at, (_, value) in enumerate(VALUES):
        assert repr(values[f"v{at}"]) == repr({"v": value, "in": [{"v": value}]})
    ids = {row["at"]: row.get("_source_id", key) for key, row in stored(db, "ids").items()}
    assert ids == {at: id_ for at, (_, id_) in enumerate(IDS)}
    assert db.query("RETURN DOCUMENT(ids, ROW_KEY('a/b'))._source_id") == ["a/b"]
    assert stored(db, "users") == {"ann": {"_source_key": 5, "tags": ["a", "b"], "mail": "a", "age": 30}}
    assert {index.type for index in db.list_indexes("users")} == {"persistent", "fulltext", "geo", "ttl"}
    for document in ({"tags": ["b"]}, {"mail": "a", "age": 18}):
        with pytest.raises(UniqueViolation):
            db.put("document", "users", "bob", document)
    db.put("document", "users", "bob", {"mail": "a", "age": 17})


def test_a_truncated_dump_is_refused(mongo: MongoClient[Any], copy: Copy, db: ThemisClient) -> None:
    dump(mongo, "--collection=ids", "--archive=archive")
    dump(mongo, "--collection=ids")
    archive, data = Path("archive"), Path("dump/shop/ids.bson")
    archive.write_bytes(archive.read_bytes()[:-4].rpartition(b"\xff" * 4)[0])  # it ends between two documents
    data.write_bytes(data.read_bytes()[:-1])
    for source in ("archive", "dump", str(data)):
        assert "truncated" in copy(source, status=1)
    assert "ids" not in names(db)


def test_later_writes_are_not_copied(
    mongo: MongoClient[Any], copy: Copy, db: ThemisClient, monkeypatch: pytest.MonkeyPatch
) -> None:
    mongo.busy.t.insert_many([{"n": n} for n in range(200)])
    stage = Target.stage

    def write_then_stage(target: Target) -> None:
        mongo.busy.t.update_many({}, {"$set": {"n": 0}})
        stage(target)

    monkeypatch.setattr(Target, "stage", write_then_stage)
    copy(url_of(mongo, "busy"))
    assert sorted(row["n"] for row in stored(db, "t").values()) == list(range(200))
    assert "names no database" in copy(url_of(mongo, ""), status=1)
    assert "hunter2" not in copy(url_of(mongo, "busy").replace("//", "//ann:hunter2@"), status=1)


def test_the_newest_ten_are_read_by_the_order_of_ids(mongo: MongoClient[Any], copy: Copy, db: ThemisClient) -> None:
    source = mongo.ordered
    source.objects.insert_many([{"n": n} for n in range(300)])
    source.numbers.insert_many([{"_id": n, "n": n} for n in range(300)])
    copy(url_of(mongo, "ordered"))
    for name, attribute in (("objects", "_key"), ("numbers", "_source_id")):
        newest = db.query(f"FOR d IN {name} SORT d.{attribute} DESC LIMIT 10 RETURN d.n")
        assert newest == [found["n"] for found in source[name].find().sort("_id", -1).limit(10)]
        assert newest.stats.documents_scanned + newest.stats.documents_looked_up == 10
