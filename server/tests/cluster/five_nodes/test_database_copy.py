"""`themis import` copies a database to five nodes and replaces that copy, and loads a file, both as sorted runs."""

import sqlite3
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from pathlib import Path
from typing import Any

import pytest

from clients.python.tests.databases.key_questions import TABLES, declare_tables, excess_reads
from server.tests.cluster.harness import Cluster
from themis import ForeignKeyViolation, ThemisClient
from themis_cli.main import main


@pytest.fixture
def written(monkeypatch: pytest.MonkeyPatch) -> Counter[str]:
    """By collection, how many rows have taken the path of ordinary writes."""
    counts, batch_put = Counter[str](), ThemisClient.batch_put

    def count(client: ThemisClient, model: Any, collection: str, items: Any, **options: Any) -> Any:
        counts[collection.rpartition(".")[2]] += len(items)
        return batch_put(client, model, collection, items, **options)

    monkeypatch.setattr(ThemisClient, "batch_put", count)
    return counts


@pytest.mark.slow
def test_tables_that_refer_to_each_other(
    cluster: Cluster, tmp_path: Path, written: Counter[str], capfd: pytest.CaptureFixture[str]
) -> None:
    file, endpoints = tmp_path / "club.db", [node.endpoint for node in cluster.nodes]
    rows = [[n, 1000 - n, f"m{n}"] for n in range(1001)]
    notes = [[n, n % 1001, f"{n:0600}"] for n in range(4000)]
    with closing(sqlite3.connect(file)) as source, source:
        for name, other in ("ab", "ba"):
            source.execute(f"CREATE TABLE {name} (id INTEGER PRIMARY KEY, up INT REFERENCES {other}, mail TEXT UNIQUE)")
            source.executemany(f"INSERT INTO {name} VALUES (?, ?, ?)", rows)
        source.execute("CREATE TABLE notes (id INTEGER PRIMARY KEY, a INT REFERENCES a, text TEXT)")
        source.executemany("INSERT INTO notes VALUES (?, ?, ?)", notes)

    for _ in range(2):
        assert main(["import", str(file), "--replace", *(f"--url={url}" for url in endpoints)]) == 0

    assert "Left out" not in capfd.readouterr().out
    with ThemisClient(endpoints, timeout=120) as db:
        for name in "ab":
            assert db.query(f"FOR r IN {name} SORT r.id RETURN [r.id, r.up, r.mail]") == rows
            assert db.next_value(name) == 1001
        assert db.query("FOR r IN notes SORT r.id RETURN [r.id, r.a, r.text]") == notes
        assert db.query("FOR r IN notes FILTER r.a == 7 SORT r.id RETURN r.id") == [7, 1008, 2009, 3010]
        with pytest.raises(ForeignKeyViolation):
            db.collection("notes").insert({"id": 4000, "a": 1001})
    assert written["notes"] == 0 < written["a"]


@pytest.mark.slow
def test_primary_keys_keep_their_order_and_their_sequence(cluster: Cluster, tmp_path: Path) -> None:
    def insert(endpoint: str) -> list[int]:
        with ThemisClient([endpoint], timeout=120) as db:
            orders = db.collection("orders")
            first = orders.insert({}).key
            own = {"total": int(first)}
            orders.put_many([own, own])
            keys = [first, *[order["_key"] for order in orders.find(own, sort=["id"])]]
            return [*map(int, keys), *db.query("FOR n IN 1..2 INSERT {} INTO orders RETURN NEW.id")]

    file, endpoints = tmp_path / "shop.db", [node.endpoint for node in cluster.nodes]
    with closing(sqlite3.connect(file)) as source, ThemisClient(endpoints[1:2], timeout=120) as db:
        source.executescript(TABLES)
        assert main(["import", str(file), f"--url={endpoints[0]}"]) == 0
        assert {aql: count for aql, count in excess_reads(source, db).items() if count > 2} == {}

        with ThreadPoolExecutor(len(endpoints)) as pool:
            numbers = list(pool.map(insert, endpoints))

        assert all(own == sorted(own) for own in numbers)
        new = db.query("FOR r IN orders FILTER r.id > 1400 SORT r.id RETURN r.id")
        assert new == sorted(number for own in numbers for number in own)
        assert (len(new), new[0]) == (25, 1401)


@pytest.mark.slow
@pytest.mark.parametrize("placement", ["hashed", "colocated"])
def test_declared_primary_keys_serve_the_same_questions(cluster: Cluster, placement: str) -> None:
    endpoints = [node.endpoint for node in cluster.nodes]
    with closing(sqlite3.connect(":memory:")) as source, ThemisClient(endpoints, "shop", 120) as db:
        source.executescript(TABLES)
        db.create_namespace("shop", placement=placement)
        declare_tables(source, db, primary_key_index=True)
        assert {aql: count for aql, count in excess_reads(source, db).items() if count > 2} == {}


@pytest.mark.slow
def test_a_file(cluster: Cluster, tmp_path: Path, written: Counter[str], monkeypatch: pytest.MonkeyPatch) -> None:
    file, endpoints = tmp_path / "notes.csv", [node.endpoint for node in cluster.nodes]
    notes = [[n, f"t{n:0600}"] for n in range(4000)]
    file.write_text("id,text\n" + "".join(f"{n},{text}\n" for n, text in [*notes, notes[0]]))
    monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path))

    assert main(["import", str(file), "-c", "notes", "--key", "id", "--table", f"--url={endpoints[3]}"]) == 0

    assert written["notes"] == 1
    for endpoint in endpoints:
        with ThemisClient([endpoint], timeout=120) as db:
            assert db.query("FOR r IN notes SORT r.id RETURN [r.id, r.text]") == notes
