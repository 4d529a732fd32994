"""Both entry points store the same forms on every route, and the roadmap's program runs, against a real node."""

from __future__ import annotations

import uuid
from collections.abc import Iterator
from dataclasses import dataclass
from datetime import UTC, datetime, time, timedelta, timezone
from decimal import Decimal
from typing import Any

import pandas as pd
import pyarrow as pa
import pytest

import themis
from clients.python.tests.conftest import bare
from themis import ThemisClient

pytestmark = pytest.mark.medium

TOKYO = timezone(timedelta(hours=9))
LESS = {"at": datetime(2026, 3, 1, 18, tzinfo=TOKYO), "cost": Decimal("5.00"), "took": timedelta(seconds=9)}
MORE = {"at": datetime(2026, 3, 1, 12, tzinfo=UTC), "cost": Decimal("200.00"), "took": timedelta(days=2)}
BETWEEN = {"at": datetime(2026, 3, 1, 10, tzinfo=UTC), "cost": Decimal(100), "took": timedelta(minutes=1)}
VALUES = {**LESS, "opens": time(9, 30), "data": b"\xff"}
STORED = {"at": "2026-03-01T09:00:00.000Z", "cost": 5, "took": 9, "opens": "09:30:00", "data": "/w=="}


@pytest.fixture(params=["ThemisClient", "connect"])
def client(request: pytest.FixtureRequest, endpoint: str, namespace: str) -> Iterator[ThemisClient]:
    is_plain = request.param == "ThemisClient"
    with ThemisClient(endpoint, namespace) if is_plain else themis.connect(endpoint, namespace=namespace).client as one:
        yield one


def test_every_write_stores_the_same_forms(client: ThemisClient) -> None:
    calls = client.collection("calls")
    calls.put_many({key: {} for key in ("patched", "updated")})
    client.put("document", "calls", "flat", VALUES)
    client.insert("document", "calls", VALUES)
    client.patch("document", "calls", "patched", VALUES)
    client.batch_put("document", "calls", {"batch": VALUES}).raise_for_errors()
    client.query("INSERT @values INTO calls", values=VALUES)
    client.run_script("INSERT @values INTO calls", values=VALUES)
    calls.put("handle", VALUES)
    calls.update("updated", set=VALUES)
    for documents in ([VALUES], pd.DataFrame([VALUES]), pa.Table.from_pylist([VALUES])):
        calls.put_many(documents)
    with client.transaction() as tx:
        tx.collection(calls).insert(VALUES)
        tx.query("INSERT @values INTO calls", {"values": VALUES})

    assert list(map(bare, calls.find())) == [STORED] * 13
    assert calls.count(VALUES) == 13


def test_every_filter_compares_by_value(client: ThemisClient) -> None:
    calls = client.collection("calls", model="vector")
    calls.put_many({key: {**call, "embedding": [1], "note": "x"} for key, call in (("less", LESS), ("more", MORE))})
    for name, bound in BETWEEN.items():
        above: Any = {name: {"$gt": bound}}
        assert [call["_key"] for call in calls.find(sort=name)] == ["less", "more"]
        assert [call["_key"] for call in calls.find(above)] == ["more"]
        assert client.query(f"FOR c IN calls FILTER c.{name} > @bound RETURN c._key", bound=bound) == ["more"]
        assert [match.key for match in client.vector_search([1], metadata_filter=above)] == ["more"]
        assert client.search("calls", "x", fields={"note": 1}, filter=above).total == 1
        assert [change.key for change in client.changes("calls", since="start", filter=above, follow=False)] == ["more"]
    assert calls.delete_where({"at": {"$gt": datetime(2026, 3, 1, 13, tzinfo=UTC)}}) == 0


def test_points_have_the_same_forms(client: ThemisClient) -> None:
    client.append_points("calls", [{"time": LESS["at"], "cost": Decimal("5.5"), "took": LESS["took"]}])
    (series,) = client.query_points("calls", start=LESS["at"], end=MORE["at"])
    assert series.values == {"cost": [5.5], "took": [9]}


def test_no_read_loses_a_digit(client: ThemisClient) -> None:
    @dataclass
    class Call:
        at: datetime
        rate: float

    stored = {"at": "2026-03-01T09:00:00.000000007Z", "rate": Decimal("7.000000000000000321")}
    client.put("document", "calls", "a", stored)
    untyped = client.get("document", "calls", "a")
    for call in (untyped, client.get("document", "calls", "a", type=Call), themis.read_as(untyped, Call)):
        client.put("document", "calls", "b", call)
        assert repr(client.get("document", "calls", "b")) == repr(untyped)
    assert client.query_pandas("RETURN {rates: [DOCUMENT('calls/a').rate]}")["rates"][0] == [7.0]


def test_typed_reads_accept_the_older_forms(client: ThemisClient) -> None:
    @dataclass
    class Call:
        at: datetime
        cost: Decimal
        took: timedelta

    client.put("document", "calls", "a", {"at": "2026-03-01T18:00:00+09:00", "cost": "5.00", "took": "PT9S"})
    assert client.get("document", "calls", "a", type=Call) == client.collection("calls", Call).get("a") == Call(**LESS)


def test_the_program_of_the_roadmap(endpoint: str) -> None:
    node_uuid, friend_uuid = "7c9e6679-7425-40de-944b-e07fc1f90ae7", str(uuid.uuid4())
    with ThemisClient([endpoint], namespace="social") as social:
        for each in (node_uuid, friend_uuid):
            social.put("graph", "nodes", each, {})
        social.insert("graph", "knows", {"_from": f"nodes/{node_uuid}", "_to": f"nodes/{friend_uuid}"})

    with ThemisClient(endpoints=[endpoint], namespace="customer_a", timeout=30, max_retries=3) as client:
        user_uuid, note_uuid = str(uuid.uuid4()), str(uuid.uuid4())
        assert client.put("relational", "users", user_uuid, {"name": "Alice", "age": 30})
        assert client.get("relational", "users", user_uuid) == {"name": "Alice", "age": 30}
        assert [user["_key"] for user in client.query("FOR u IN users FILTER u.age > 25 RETURN u")] == [user_uuid]
        friends = client.graph_traverse(f"urn:themis:graph:social:nodes:{node_uuid}", max_depth=2)
        assert friends == [f"urn:themis:graph:social:nodes:{friend_uuid}"]
        client.put("vector", "notes", note_uuid, {"embedding": [0.1, 0.2]})
        (similar,) = client.vector_search([0.1, 0.2], top_k=5)
        assert (similar["uuid"], similar["score"]) == (note_uuid, pytest.approx(1))
        assert client.delete("relational", "users", user_uuid)
        assert client.get("relational", "users", user_uuid) is None
