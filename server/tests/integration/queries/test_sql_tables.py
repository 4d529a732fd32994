"""Collections as tables on one node: their freshness, their types, and their files."""

from __future__ import annotations

from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path
from uuid import UUID

import httpx
import pytest

from server.tests import sql_points, sql_tables
from server.tests.access_client import enforce
from server.tests.encryption import files_below, files_with, need_extension
from server.tests.process import Fleet, Node
from server.tests.sql_tables import Ask, asking, documents_read, rows_of, types_of
from themis import ThemisClient
from tools import node_keys
from tools.matrices import seeds
from tools.waiting import wait_for

pytestmark = pytest.mark.medium
SIZE = 1200
"""Fewer documents get no table file."""
SUM = "SELECT sum(n), count(*) FROM items"
MARKER = "zqxjmarker"


@pytest.fixture(scope="module")
def node(fleet: Fleet) -> Node:
    return fleet.start(settings={"shards.count": 3})


@contextmanager
def connected(node: Node, namespace: str) -> Iterator[tuple[ThemisClient, Ask]]:
    with ThemisClient([node.endpoint], namespace=namespace) as db, asking(node.endpoint, namespace) as ask:
        yield db, ask


@pytest.fixture
def app(node: Node, request: pytest.FixtureRequest) -> Iterator[tuple[ThemisClient, Ask]]:
    """A namespace of the test's own."""
    with connected(node, request.node.originalname[5:45].strip("_")) as both:
        yield both


def fill(db: ThemisClient, count: int = SIZE, name: str = "items") -> None:
    db.collection(name).put_many({f"k{n}": {"n": 1, "text": MARKER} for n in range(count)})


def work(ask: Ask, **options: str) -> tuple[int, int, int]:
    """Return the sum, the count, and the documents that were read for them."""
    response = ask(SUM, **options)
    return *rows_of(response)[0], documents_read(response)


def table_files(node: Node) -> list[Path]:
    return [path.with_suffix("") for path in (node.data / "columns").glob("*.note")]


def test_generated_statements_between_writes_have_the_answers_of_sqlite(app) -> None:
    sql_tables.check_generated_statements(app[0], [app[1]], seeds(1)[0], rounds=7, size=SIZE)


def test_no_statement_sees_half_a_transfer(app) -> None:
    sql_tables.check_transfers(app[0], [app[1]], size=SIZE, sums=15)


def test_a_statement_reads_only_the_documents_that_changed(app) -> None:
    db, ask = app
    fill(db)
    wait_for(lambda: work(ask) == (SIZE, SIZE, 0), "the write intents to be resolved")
    assert work(ask, consistency="eventual") == (SIZE, SIZE, 0)
    items = db.collection("items")
    items.put("k1", {"n": 11, "new": True})
    items.put("other", {"n": 100})
    items.delete("k2")
    answer = SIZE + 109, SIZE
    assert work(ask)[:2] == answer
    assert work(ask) == (*answer, 0)
    assert work(ask, consistency="snapshot") == (*answer, SIZE)
    items.put("other", {"n": 0.5})
    assert work(ask)[:2] == (SIZE + 9.5, SIZE)
    items.put("k3", {"n": 2})
    assert work(ask) == (SIZE + 10.5, SIZE, 1)


def test_a_table_follows_its_collection_when_that_is_replaced(app) -> None:
    db, ask = app
    fill(db)
    assert work(ask)[0] == SIZE
    db.rename_collection("items", "Old")
    fill(db, 3)
    assert rows_of(ask("SELECT count(*), min(_id) FROM old UNION ALL SELECT count(*), min(_id) FROM ITEMS")) == [
        (SIZE, "Old/k0"),
        (3, "items/k0"),
    ]
    db.truncate_collection("Old")
    assert rows_of(ask("SELECT count(*) FROM old")) == [(0,)]
    db.drop_collection("Old")
    with pytest.raises(AssertionError, match="old does not exist"):
        ask("FROM old")
    fill(db, 1, "ITEMS")
    assert rows_of(ask("SELECT (SELECT count(*) FROM items_1), (SELECT count(*) FROM items_2)")) == [(1, 3)]


def test_a_schema_gives_the_types_as_long_as_every_value_fits(app) -> None:
    db, ask = app
    db.collection("items").put_many({f"k{n}": {"price": 1, "due": "2024-02-29"} for n in range(SIZE)})
    shown = "SELECT * EXCLUDE (_key, _id, _ref) FROM items LIMIT 0"
    assert types_of(ask(shown)) == {"due": "DATE", "price": "BIGINT"}
    declared = {"price": {"x-themis-type": "numeric(7,2)"}, "due": {"x-themis-type": "date"}, "n": {"type": "integer"}}
    db.set_schema("items", {"properties": declared})
    assert list(types_of(ask(shown)).items()) == [("price", "DECIMAL(7,2)"), ("due", "DATE"), ("n", "BIGINT")]
    db.collection("items").put("odd", {"due": "infinity"})
    assert rows_of(ask("SELECT max(due), typeof(max(due)), sum(price) FROM items")) == [("infinity", "VARCHAR", SIZE)]


def test_a_table_file_follows_the_lists_and_structs_of_its_schema(app) -> None:
    db, ask = app
    items, shown = db.collection("items"), "SELECT lines FROM items LIMIT 0"
    items.put_many({f"k{n}": {"lines": [{"price": 0.1}]} for n in range(SIZE)})
    assert types_of(ask(shown)) == {"lines": "JSON"}
    db.set_schema("items", {"properties": {"lines": {"items": {"properties": {"price": {"type": "number"}}}}}})
    total = "SELECT sum(line.price) FROM items, unnest(lines) AS t(line)"
    assert rows_of(ask(total)) == [(SIZE / 10,)]
    items.put("odd", {"lines": [{"note": "a"}]})
    assert types_of(ask(shown)) == {"lines": "JSON"}
    items.put("odd", {"lines": [{"price": 0.25}]})
    assert rows_of(ask(total)) == [(SIZE / 10 + 0.25,)]
    db.truncate_collection("items")
    assert rows_of(ask(total)) == [(None,)]


def test_a_mixture_of_dates_and_times_sorts_as_in_aql_and_narrows_again(app) -> None:
    db, ask = app
    items, shown = db.collection("items"), "SELECT due FROM items LIMIT 0"
    items.put_many({f"k{n}": {"due": "2024-02-29"} for n in range(SIZE)})
    assert types_of(ask(shown)) == {"due": "DATE"}
    items.put("local", {"due": "2024-03-01 00:30"})
    assert types_of(ask(shown)) == {"due": "TIMESTAMP"}
    items.put_many({"day": {"due": "2024-03-01"}, "east": {"due": "2024-03-01T01:00+02:00"}})
    items.put("west", {"due": "2024-02-29T23:00:00-05:00"})
    in_aql = db.query("FOR i IN items SORT i.due DESC LIMIT 4 RETURN i._key")
    in_sql = [key for (key,) in rows_of(ask("SELECT _key FROM items ORDER BY due DESC LIMIT 4"))]
    assert in_sql == in_aql == ["west", "local", "day", "east"]
    items.delete_many(["west", "local", "east"])
    assert types_of(ask(shown)) == {"due": "DATE"}


def test_thousands_of_attributes_stay_within_reach(app) -> None:
    db, ask = app
    db.collection("items").put_many({f"k{n}": {"n": 1, f"only{n}": n} for n in range(3000)})
    assert list(types_of(ask("FROM items LIMIT 0"))) == ["_key", "n", "_id", "_ref", "_rest"]
    db.collection("items").put("k7", {"n": 1, "only8": 80})
    assert rows_of(ask("SELECT sum(n), sum((_rest->>'only8')::int), count(_rest->>'only7') FROM items")) == [
        (3000, 88, 0)
    ]
    db.set_schema("items", {"properties": {"only8": {"type": "integer"}}})
    assert rows_of(ask("SELECT sum(only8), count(_rest->>'only8') FROM items")) == [(88, 0)]


def test_edges_join_their_vertices_in_any_spelling_and_points_have_times(app) -> None:
    db, ask = app
    ann = db.put("document", "people", "ann", {"age": 30})
    db.collection("people").put("bob", {"age": 40})
    db.put("graph", "knows", "e", {"_from": str(ann.urn), "_to": "people/bob"})
    joined = "SELECT a.age, b.age FROM knows JOIN people a ON a._ref = _from_ref JOIN people b ON b._id = _to"
    assert rows_of(ask(joined)) == [(30, 40)]
    points = "SELECT epoch_ms(time), host, load FROM cpu ORDER BY 1"
    db.append_points("cpu", {"time": [1000, 2000], "load": [0.5, 1.5]}, tags={"host": "a"})
    assert rows_of(ask(points)) == [(1000, "a", 0.5), (2000, "a", 1.5)]
    db.append_points("cpu", {"time": [3000], "load": [2]}, tags={"host": "b"})
    assert rows_of(ask(points))[2:] == [(3000, "b", 2)]
    listed = "SELECT column_name, data_type FROM information_schema.columns WHERE table_name = 'cpu' ORDER BY 1"
    assert dict(rows_of(ask(listed))) == types_of(ask("FROM cpu"))


def test_generated_statements_have_the_same_answers_from_the_selected_points_as_from_all(app) -> None:
    sql_points.check_generated_statements(app[0], [app[1]], seeds(1)[0], count=25)


def test_a_statement_reads_only_the_points_that_it_selects(app) -> None:
    sql_points.check_points_read(app[0], [app[1]])


def test_types_of_points_do_not_depend_on_the_range(app) -> None:
    sql_points.check_types(app[0], [app[1]])


def test_statements_succeed_while_points_change_their_columns(app) -> None:
    db, ask = app
    values = [1, 1.5, "text", True]

    def write() -> None:
        for n in range(60):
            point = {"time": [n], f"f{n // len(values)}": [values[n % len(values)]]}
            db.append_points("cpu", point, tags={"host": "a", f"t{n // 7}": "x"})
            written.append(n)

    written: list[int] = []
    db.append_points("cpu", {"time": [-1], "f0": [0]}, tags={"host": "a"})
    with ThreadPoolExecutor() as threads:
        writing = threads.submit(write)
        while not writing.done():
            before = len(written)
            assert before <= len(ask("FROM cpu WHERE host = 'a' AND time >= '1970-01-01'")["results"]) <= 60
        writing.result()
    assert set(types_of(ask("SELECT COLUMNS('^f') FROM cpu")).values()) == {"JSON"}


def test_documents_in_place_of_series_are_rows_but_series_without_points_are_not(app) -> None:
    db, ask = app
    db.put("timeseries", "weather", key := str(UUID(int=1)), {"at": "2026-03-01T23:30:00-05:00", "temp": 39.5})
    db.put("timeseries", "weather", str(UUID(int=2)), {"at": "2026-03-02T01:00:00+02:00", "temp": 41})
    assert rows_of(ask("SELECT _key, temp FROM weather WHERE \"at\" >= '2026-03-02'")) == [(key, 39.5)]
    listed = "SELECT column_name, data_type FROM information_schema.columns WHERE table_name = 'weather'"
    assert dict(rows_of(ask(listed))) == types_of(ask("FROM weather"))
    db.put("timeseries", "idle", "host=a", {"host": "a"})
    assert rows_of(ask("SELECT count(*), min(time) FROM idle")) == [(0, None)]


def test_points_do_not_silently_displace_the_documents_of_a_time_series(app) -> None:
    db, ask = app
    db.put("timeseries", "weather", "monday", {"temp": 39.5})
    db.append_points("weather", {"time": [1000], "temp": [41]}, tags={"path": "a/b"})
    with pytest.raises(AssertionError, match=r"both points and documents that are not series, such as monday"):
        ask("SELECT count(*) FROM weather")
    assert rows_of(ask("SHOW TABLES")) == [("weather",)]
    db.collection("weather").delete("monday")
    # A series whose tags are lost is still a series.
    db.query("FOR s IN weather UPDATE s WITH {path: 'c/d'} IN weather")
    assert rows_of(ask("SELECT path, temp FROM weather")) == [("c/d", 41)]


@pytest.mark.slow
@pytest.mark.parametrize("is_encrypted", [False, True])
def test_the_table_file_outlasts_a_kill_and_is_rebuilt_after_damage(tmp_path: Path, is_encrypted: bool) -> None:
    if is_encrypted:
        need_extension()
    with Fleet(tmp_path) as fleet:
        node = fleet.start(
            settings=node_keys.settings(tmp_path, "master") if is_encrypted else {"encryption.key_file": ""}
        )
        with connected(node, "app") as (db, ask):
            fill(db)
            fill(db, 3, "few")
            wait_for(lambda: work(ask, consistency="eventual")[2] == 0 and table_files(node), "the manifest")
            db.collection("items").put("k1", {"n": 2, "text": MARKER})
            assert rows_of(ask("SELECT sum(items.n), min(few.text) FROM items, few")) == [(3 * SIZE + 3, MARKER)]
        node.kill()
        folder, (file,) = node.data / "columns", table_files(node)
        assert len(files_with(MARKER.encode(), folder)) == (0 if is_encrypted else 3)
        assert bool(files_with(b"PAR1", folder)) != is_encrypted
        with connected(node.start(), "app") as (_, ask):
            assert list(folder.glob("*[0-9a-f][0-9a-f]")) == [file]
            total, _, read = work(ask)
            assert (total, table_files(node)) == (SIZE + 1, [file])
            assert read <= SIZE  # the recovery may also have the keys of the load
        node.kill()
        content = bytearray(file.read_bytes())
        content[len(content) // 2] ^= 1
        file.write_bytes(content)
        with connected(node.start(), "app") as (db, ask):
            assert work(ask) == (SIZE + 1, SIZE, SIZE)
            for path in folder.iterdir():
                path.unlink()
            db.collection("items").delete("k1")
            assert work(ask)[:2] == (SIZE - 1, SIZE - 1)
        fleet.check_logs()


def check_restricted_table(node: Node) -> None:
    """A role gets a table file of its own, and after a write one that is merged."""
    with httpx.Client(base_url=node.endpoint, timeout=120) as http:
        root, before = enforce(http), len(wait_for(lambda: table_files(node), "the first manifest"))
        ann = root.restricted({"items": {"allow": ["read"], "where": "doc.n == 1"}}, "app")

        def count() -> int:
            return ann.ok("POST", "/query/sql", {"namespace": "app", "query": SUM})["results"][0]["sum(n)"]

        first = count()
        wait_for(lambda: len(table_files(node)) > before, "the manifest")
        root.ok("POST", "/query/aql", {"namespace": "app", "query": f"INSERT {{n: 1, text: '{MARKER}'}} IN items"})
        assert (first, count()) == (SIZE - 1, SIZE)


@pytest.mark.slow
def test_an_encrypted_node_leaves_no_plaintext_in_any_folder(tmp_path: Path) -> None:
    need_extension()
    (scratch := tmp_path / "node" / "tmp").mkdir(parents=True)
    with Fleet(scratch.parent) as fleet:
        node = fleet.start(settings=node_keys.settings(tmp_path, "master"), environment={"TMPDIR": str(scratch)})
        with connected(node, "app") as (db, ask):
            fill(db)
            db.append_points("cpu", {"time": [1000], "load": [0.5]}, tags={"host": MARKER})
            for consistency in ("strong", "strong", "snapshot"):  # a table file; with a mask and a delta; without
                found = ask("SELECT min(text), min(host) FROM items, cpu", consistency=consistency)
                assert rows_of(found) == [(MARKER, MARKER)]
                db.collection("items").put("k1", {"text": MARKER})
            with pytest.raises(AssertionError, match="memory"):  # elsewhere it would spill
                ask("SELECT text || range AS t FROM items, range(5000) ORDER BY t", memory_limit=64 << 20)
        check_restricted_table(node)
        node.kill()
        assert files_below(node.data / "columns")
        assert files_with(MARKER.encode(), scratch.parent) + files_with(b"PAR1", node.data / "columns", scratch) == []
        fleet.check_logs()


@pytest.mark.slow
def test_tables_beyond_the_budget_are_built_for_each_statement(tmp_path: Path) -> None:
    with Fleet(tmp_path) as fleet:
        node = fleet.start(settings={"query.columns_bytes_max": 25_000})
        with connected(node, "app") as (db, ask):
            fill(db)
            fill(db, name="others")
            for _ in range(2):
                assert rows_of(ask("SELECT count(*) FROM items JOIN others USING (_key)")) == [(SIZE,)]
                assert sum(path.stat().st_size for path in (node.data / "columns").glob("*")) <= 25_000
        fleet.check_logs()
