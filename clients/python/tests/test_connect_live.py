"""`connect` against a real node."""

import asyncio
import fcntl
import os
import subprocess
import sys
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from dataclasses import asdict, dataclass
from datetime import UTC, datetime, timedelta
from decimal import Decimal
from pathlib import Path
from typing import Annotated, Any, Literal

import pytest
from pydantic import BaseModel, BeforeValidator, Field, PlainSerializer, computed_field

import themis
from themis import ConfigurationError, Database, DuplicateKey, ForeignKeyDefinition, PreconditionFailed
from themis.transport.message import FailureKind, TransportFailure
from themis.transport.sockets import SocketTransport

pytestmark = pytest.mark.medium

MINUTE = timedelta(minutes=1)
LONG = Decimal("12345678901234567890.10")
Cents = Annotated[
    Decimal,
    PlainSerializer(lambda amount: int(amount * 100)),
    BeforeValidator(lambda value: Decimal(value) / 100 if isinstance(value, int) else value),
]


@dataclass
class Lap:
    took: timedelta
    _key: str | None = None
    _rev: str | None = None


@dataclass
class Stop:
    embedding: list[float]
    fare: Decimal | None = None


class Road(BaseModel):
    start: str = Field(alias="_from")
    end: str = Field(alias="_to")


class Post(BaseModel, extra="forbid"):
    kind: Literal["post"] = "post"
    street: str


class Pickup(BaseModel, extra="forbid"):
    kind: Literal["pickup"] = "pickup"
    counter: int = 1


class Parcel(BaseModel):
    key: str | None = Field(None, alias="_key")
    price: Cents = Field(Decimal(0), serialization_alias="cents")
    tips: list[Cents] = []
    delivery: Post | Pickup | None = None
    note: str | None = None
    transit: timedelta = MINUTE

    @computed_field
    def is_free(self) -> bool:
        return not self.price


@pytest.fixture
def db(endpoint: str, namespace: str) -> Iterator[Database]:
    with themis.connect(f"{endpoint}/{namespace}") as database:
        yield database


@pytest.mark.parametrize("form", [None, Lap])
def test_every_read_gives_the_same_document(db: Database, form: Any) -> None:
    laps = db.collection("laps", form)
    receipt = laps.insert({"_key": "a", "took": MINUTE})
    expected = Lap(MINUTE, "a", receipt.rev) if form else {"_key": "a", "_rev": receipt.rev, "took": 60}

    def reads(it: Any) -> list[Any]:
        return [it.get("a"), *it.get_many(["a"]), *it.find({"took": MINUTE}), it.find_one()]

    found = [*reads(laps), *laps.iterate(), next(laps.changes(since="start")).document]
    for read_only in (False, True):
        found += db.transaction(lambda tx: reads(tx.collection(laps)), read_only=read_only)
    assert found == [expected] * 14
    text = "FOR l IN laps FILTER l.took == @took RETURN l"
    for run in (db.query, db.stream, db.run_script):
        assert list(run(text, {"took": MINUTE}, type=Lap)) == [Lap(MINUTE, "a", receipt.rev)]


@pytest.mark.parametrize("form", [None, Lap])
@pytest.mark.parametrize("in_transaction", [False, True])
def test_only_the_key_decides_identity(db: Database, form: Any, in_transaction: bool) -> None:
    db.collection("laps").put("a", {"took": MINUTE})

    def write(within: Any) -> None:
        laps = within.collection("laps", form)
        lap = laps.get("a")
        with pytest.raises(DuplicateKey):
            laps.insert(lap)
        assert laps.put_many([lap, lap, ("b", lap)]) == 3
        assert (laps.put(7, lap).key, laps.patch("b", lap).key, laps.count()) == ("7", "b", 3)
        assert (laps.delete(7), laps.delete(7), laps.delete_many(["b", "b", "c"])) == (True, False, 1)

    db.transaction(write) if in_transaction else write(db)
    assert [(each.key, each.doc) for each in db.client.iterate("laps")] == [("a", {"took": 60})]


def test_a_revision_is_a_condition_only_as_if_match(db: Database) -> None:
    notes = db.collection("notes")
    first = notes.insert({})
    note = notes.get(first.key)
    assert (first.created, notes.put(first.key, note, if_match=first.rev).created) == (True, False)
    assert notes.put(first.key, note).rev == notes.get(first.key)["_rev"]
    with pytest.raises(PreconditionFailed):
        notes.patch(first.key, {}, if_match=note["_rev"])


def test_a_missing_collection_is_empty_and_can_be_indexed(db: Database) -> None:
    it = db.collection("parcels", Parcel)
    assert (it.get("a"), it.get_many(["a"]), it.count(), it.delete_many(["a"])) == (None, [None], 0, 0)
    assert it.find() == list(it.iterate()) == it.vector_search([1.0]) == it.query_points() == []
    assert it.graph_traverse("v/a") == it.graph_paths("v/a", "v/b") == []
    indexes = [it.create_index([field, "tips[*]"]) for field in ("-price", "price")]
    assert [(index.fields, index.state) for index in indexes] == [(["cents", "tips[*]"], "ready")] * 2
    assert [each.name for each in db.admin.list_collections()] == ["parcels"]


def test_edges_vectors_and_points(db: Database) -> None:
    stops, roads, load = db.collection("stops"), db.collection("roads"), db.collection("load")
    stops.put_many({"a": {"embedding": [1, 0], "tags": ["x"], "fare": LONG}, "b": {"embedding": [0, 1]}})
    receipt = roads.put("ab", {"_from": "stops/a", "_to": "stops/b"})
    assert asdict(receipt) == {
        "key": "ab",
        "rev": roads.get("ab")["_rev"],
        "created": True,
        "write_id": receipt.write_id,
        "undoable": True,
        "document": None,
    }
    assert roads.get("ab") == roads.find_one()
    assert roads.graph_traverse("stops/a") == ["stops/b"]
    assert roads.graph_paths("stops/a", "stops/b") == [themis.DocumentPath(["stops/a", "stops/b"], ["roads/ab"], 1)]
    assert stops.vector_search([0, 1], filter={"tags": "x"}) == [themis.DocumentMatch("a", 0, stops.get("a"))]
    typed = db.collection("stops", Stop)
    assert [match.doc for match in typed.vector_search([0, 1])] == [Stop([0, 1]), Stop([1, 0], LONG)]
    assert load.append_points([{"time": 1, "value": 2}]) == len(load.query_points()) == 1


@pytest.mark.parametrize("in_transaction", [False, True])
def test_edges_create_a_graph_collection(db: Database, in_transaction: bool) -> None:
    edge, road = {"_from": "stops/a", "_to": "stops/b"}, Road(_from="stops/a", _to="stops/b")
    db.collection("document_existing").put("a", {})
    db.collection("graph_indexed", Road).create_index("end")

    def write(within: Any) -> None:
        within.collection("graph_insert").insert(edge)
        within.collection("graph_many", Road).put_many([road, ("b", road)])
        within.collection("graph_upsert", Road).update("a", set={"start": "s/a", "end": "s/b"}, upsert=True)
        within.collection("graph_model").update("a", set_on_insert=road, upsert=True)
        read = within.collection("graph_read")
        assert (read.get("a"), read.get("b"), read.delete("c"), read.count()) == (None, None, False, 0)
        read.put("a", edge)
        assert (read.get("a")["_to"], read.count()) == ("stops/b", 1)
        within.collection("document_existing").put_many([edge])
        within.collection("document_mail").insert({"_from": "ann", "_to": "bob"})
        within.collection("document_mixed").put_many([{}, edge])

    db.transaction(write) if in_transaction else write(db)
    models = {each.name: each.model for each in db.admin.list_collections()}
    assert (len(models), models) == (9, {name: name.partition("_")[0] for name in models})


def test_a_query_whose_response_is_lost_writes_once(endpoint: str, namespace: str) -> None:
    losses = ["/query/aql"]

    class Lossy(SocketTransport):
        def send(self, request: Any, timeout: float) -> Any:
            response = super().send(request, timeout)
            if request.target in losses:
                raise TransportFailure(FailureKind.LOST, losses.pop(), sent=True)
            return response

    with themis.connect(endpoint, namespace=namespace, transport=Lossy()) as db:
        db.collection("notes").insert({})
        db.client.topology()  # replaces the view that shows whether the server honors keys
        db.query("INSERT {} INTO notes")
        assert (losses, db.collection("notes").count()) == ([], 2)


def test_a_view_is_closed_only_with_its_database(db: Database) -> None:
    with db.with_options(timeout=60) as view:
        notes = view.collection("notes")
    assert notes.count() == db.collection("notes").count() == 0
    db.close()
    with pytest.raises(themis.ClientClosed):
        notes.count()


def test_durations_are_ordered_and_older_ones_survive(db: Database) -> None:
    laps = db.collection("laps", Lap)
    laps.put_many(Lap(timedelta(seconds=seconds), str(seconds)) for seconds in (8, 9, 100, 200_000))
    assert laps.delete_where({"took": {"$lt": timedelta(seconds=9)}}) == 1
    db.collection("laps").put("old", {"took": "P2D"})
    with pytest.raises(themis.QueryError, match="themis convert"):
        laps.find({"took": {"$lt": MINUTE}})
    with pytest.raises(themis.QueryError):
        laps.delete_where({"took": {"$not": {"$gte": MINUTE}}})
    with pytest.raises(themis.QueryError):
        laps.update("old", min={"took": timedelta(days=3)})
    assert laps.update("100", inc={"took": MINUTE}).took == timedelta(seconds=160)
    with pytest.warns(themis.QueryWarning, match="themis convert"):
        assert [lap.took.total_seconds() for lap in laps.iterate(sort="took")] == [9, 160, 200_000, 172_800]


@pytest.mark.slow
def test_an_empty_frame_has_the_columns_of_a_full_one(db: Database) -> None:
    db.collection("planes").put("a", {"seats": 1, "a.b": {"c": 2}, "tags": [{"d": 3}]})
    for tail in (
        "RETURN p",
        "RETURN p.seats",
        "RETURN {seats: p.seats, '2014': 1, p}",
        "RETURN {...p, n: 1}",
        "RETURN MERGE(UNSET(p, '_id', ['tags']), {n: 1})",
        "RETURN KEEP(p, @names)",
        "LET row = {n: 1} RETURN DISTINCT row",
        "COLLECT seats = p.seats WITH COUNT INTO n RETURN {seats, n}",
        "LET some = (FOR q IN @@all RETURN q) FOR one IN some RETURN one",
        "UPDATE p WITH {} IN planes RETURN NEW",
    ):
        text = f"FOR p IN planes FILTER p.seats > @seats {tail}"
        params = {name: value for name, value in (("names", ["seats"]), ("@all", "planes")) if f"@{name}" in tail}
        full, empty = (db.query_arrow(text, {"seats": seats, **params}) for seats in (0, 9))
        assert (full.num_rows, empty.num_rows) == (1, 0)
        assert sorted(empty.column_names) == sorted(full.column_names), tail
    assert db.query_arrow("FOR p IN planes UPDATE p WITH {} IN planes").column_names == []
    assert db.query_arrow("FOR p IN planes LIMIT 0 REMOVE p IN planes RETURN {n: 1}", profile=True).column_names == [
        "n"
    ]

    db.admin.create_collection("new", "relational")
    db.admin.set_schema("new", {"properties": {"n": {"type": "integer"}}})
    assert list(db.query_pandas("FOR n IN new RETURN n").columns) == ["_key", "_id", "_rev", "n"]
    assert db.query_polars("FOR n IN new RETURN {b: 1, a: 2}").columns == ["b", "a"]


def test_frames_are_stored_like_documents(db: Database) -> None:
    import pyarrow

    rows = [{"n": 1, "took": MINUTE, "at": datetime(2026, 3, 1, 0, 0, micros, micros, UTC)} for micros in (0, 1)]
    laps, table = db.collection("laps"), pyarrow.Table.from_pylist(rows)
    assert laps.put_many(table) + laps.put_many(table.to_pandas()) == 4
    assert [laps.count(row) for row in rows] == [2, 2]
    assert db.query_arrow("FOR l IN laps RETURN l.took")["value"].to_pylist() == [60] * 4


def test_a_serializer_applies_once_to_every_write(db: Database) -> None:
    class Change(BaseModel):
        price: Decimal = Decimal(0)
        note: str | None = "unset"

    parcels, two = db.collection("parcels", Parcel), Decimal(2)
    parcels.put_many(Parcel(_key=key, note="n") for key in "abcdef")
    db.admin.set_schema("parcels", Parcel)
    parcels.patch("a", {"price": two})
    parcels.patch("b", Change(price=two, note=None))
    parcels.update("c", set=Change(price=two))
    parcels.update("d", set=Parcel(price=two))
    parcels.update("e", inc={"price": two}, push={"tips": {"$each": [two], "$slice": 3}})
    db.transaction(lambda tx: tx.collection(parcels).update_where({"key": "f"}, max={"price": two}))
    assert [parcel.note for parcel in parcels.find({"price": two}, sort="key")] == ["n", None, *"nnnn"]
    assert parcels.find({"tips": two}, fields=["price", "tips"]) == [{"_key": "e", "cents": 200, "tips": [200]}]


@pytest.mark.parametrize("note", ["n", None])
def test_a_patch_replaces_a_variant_and_refreshes_what_it_can_compute(db: Database, note: str | None) -> None:
    parcels, change = db.collection("parcels", Parcel), Parcel(delivery=Pickup(), price=Decimal(1), note=note)
    parcels.put_many(Parcel(_key=key, delivery=Post(street="s")) for key in "abc")
    parcels.patch("a", change)
    parcels.update("b", set=change)
    db.transaction(lambda tx: tx.collection(parcels).patch("c", change))
    assert [parcel.delivery for parcel in parcels.find({"is_free": False})] == [Pickup()] * 3


def test_a_recreated_parent_loses_its_old_children(db: Database) -> None:
    db.collection("lists").put("l", {})
    db.collection("items").put("old", {"list": "l"})
    reference = ForeignKeyDefinition(fields=["list"], references="lists", on_delete="cascade")
    db.admin.set_schema("items", {}, foreign_keys=[reference])

    def recreate(tx: Any) -> None:
        tx.collection("lists").delete("l")
        tx.collection("lists").put("l", {})
        tx.collection("items").put("new", {"list": "l"})

    db.transaction(recreate)
    assert db.query("FOR i IN items RETURN i._key") == ["new"]


async def test_the_async_twin_serializes_concurrent_writers(endpoint: str, namespace: str) -> None:
    async with themis.connect_async(endpoint, namespace=namespace) as db:
        laps = db.collection("laps", Lap)
        await laps.create_index("took")
        await laps.put_many(Lap(timedelta(0), str(number)) for number in range(1200))

        async def add(tx: Any) -> None:
            lap = await tx.collection(laps).get(0)
            await tx.collection(laps).put_many({"0": Lap(lap.took + MINUTE)})

        async def forget(tx: Any) -> None:
            tx.collection(laps).delete(0)

        await asyncio.gather(*[db.transaction(add) for _ in range(3)], laps.update(0, inc={"took": MINUTE}))
        with pytest.raises(ConfigurationError, match="never awaited"):
            await db.transaction(forget)
        assert await db.collection("copies").put_many(laps.iterate()) == 1200
        assert await db.query("RETURN SUM(FOR c IN copies RETURN c.took)", type=timedelta) == [4 * MINUTE]


def test_a_directory_has_one_node_until_its_last_user_is_gone(tmp_path: Path) -> None:
    with ThreadPoolExecutor(2) as threads:
        first, second = threads.map(themis.connect, [tmp_path / "d", str(tmp_path / "d")])
    with second:
        with first:
            first.collection("notes").put("a", {})
        assert second.collection("notes").count() == 1
    with (tmp_path / "d/attach/node").open() as running:
        fcntl.flock(running, fcntl.LOCK_EX | fcntl.LOCK_NB)

    program = "import themis; notes = themis.connect('./d').collection('notes'); print(notes.count()); input()"
    pipe = subprocess.PIPE
    with subprocess.Popen([sys.executable, "-uc", program], cwd=tmp_path, stdin=pipe, stdout=pipe) as user:
        assert user.stdout.readline() == b"1\n"
        user.kill()
    with (tmp_path / "d/attach/node").open() as running:
        fcntl.flock(running, fcntl.LOCK_EX)


@pytest.mark.medium
def test_a_first_query_on_a_directory_loads_no_unused_library(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("PYTHONPROFILEIMPORTTIME", "1")
    with themis.connect(tmp_path) as db:
        assert db.query("RETURN 1") == [1]
    loaded = {line.rpartition("|")[2].strip() for line in (tmp_path / "attach/node.log").read_text().splitlines()}

    assert "rocksdict" in loaded
    assert not loaded & {"boto3", "cryptography.x509", "grpc", "httpx", "jwt", "openpyxl", "pyarrow", "rich", "yaml"}


@pytest.mark.slow
def test_a_directory_can_be_opened_after_its_node_crashed(tmp_path: Path) -> None:
    with themis.connect(tmp_path) as db:
        db.collection("notes").put("a", {})
        os.kill(int((tmp_path / "lock").read_text().split()[0]), 9)
    with themis.connect(tmp_path) as db:
        assert db.collection("notes").count() == 1
    (tmp_path / "node.json").unlink()
    with pytest.raises(ConfigurationError, match="not a complete data directory"):
        themis.connect(tmp_path)


def test_a_node_that_was_started_by_hand_is_joined_and_left_running(
    db: Database, endpoint: str, tmp_path_factory: pytest.TempPathFactory
) -> None:
    (lock,) = [
        path for path in tmp_path_factory.getbasetemp().glob("node[0-9]*/d/lock") if endpoint in path.read_text()
    ]
    with themis.connect(lock.parent, namespace=db.namespace) as local:
        local.collection("notes").put("a", {})
    assert db.collection("notes").count() == 1
