"""Staged changes and database copies while shards move, while the network is partitioned, and during an upgrade."""

from __future__ import annotations

import itertools
import sqlite3
import threading
from collections import Counter
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, contextmanager
from pathlib import Path
from typing import Any

import pytest

from robustness import network
from robustness.undo import Undo
from server.tests.backfills import ACCOUNTS, assert_backfilled, fill_accounts, keep_writing
from server.tests.cluster.harness import Cluster, until
from server.tests.schema_changes import change, checked_state, commit, ended, fill, load, rows_of, start, table
from themis import ForeignKeyViolation, RetryPolicy, ThemisClient, UniqueViolation
from themis_cli.databases import transfer
from themis_cli.files import pieces
from themis_cli.main import main
from tools.cluster import forming
from tools.cluster.state import NodeState

pytestmark = pytest.mark.timeout(900)

_NOTES = 4000
_REBALANCE = "/api/admin/rebalance"


def connect(*nodes: NodeState) -> ThemisClient:
    return ThemisClient([node.endpoint for node in nodes], "shop", 200, retry=RetryPolicy(retries_max=30))


class Source:
    """An SQLite file whose larger table takes several sorted runs. Each copy is of a new generation of its rows."""

    def __init__(self, folder: Path, patch: pytest.MonkeyPatch) -> None:
        self._file, self._patch, self.generation = folder / "shop.db", patch, 0
        patch.setattr(pieces, "PIECE_BYTES", 512 << 10)
        with closing(sqlite3.connect(self._file)) as source, source:
            source.execute("CREATE TABLE authors (id INTEGER PRIMARY KEY, mail TEXT UNIQUE, age INT)")
            source.execute("CREATE TABLE notes (id INTEGER PRIMARY KEY, author REFERENCES authors, text TEXT, age INT)")
            source.executemany("INSERT INTO authors VALUES (?, ?, 0)", [(n, f"m{n}") for n in range(100)])
            notes = [(n, n % 100, f"{n:0600}") for n in range(_NOTES)]
            source.executemany("INSERT INTO notes VALUES (?, ?, ?, 0)", notes)

    def copy(self, *nodes: NodeState, midway: Callable[[], object] = lambda: None) -> int:
        """Return the exit status. `midway` is called before the second piece of a staged copy."""
        self.generation, numbers = self.generation + 1, itertools.count()

        def load_entities(*arguments: Any) -> Any:
            if next(numbers) == 1:
                midway()
            return pieces.load_entities(*arguments)

        self._patch.setattr(transfer, "load_entities", load_entities)
        with closing(sqlite3.connect(self._file)) as source:
            source.executescript("UPDATE authors SET age = age + 1; UPDATE notes SET age = age + 1")
        urls = [f"--url={node.endpoint}" for node in nodes]
        return main(["import", str(self._file), "--replace", "--namespace", "shop", *urls])


def assert_copied(db: ThemisClient, generation: int) -> None:
    notes = db.query("FOR n IN notes SORT n.id RETURN [n.id, n.author, TO_NUMBER(n.text), n.age]")
    assert notes == [[n, n % 100, n, generation] for n in range(_NOTES)]
    assert db.query("FOR a IN authors COLLECT age = a.age WITH COUNT INTO n RETURN [age, n]") == [[generation, 100]]
    for name in ("authors", "notes"):
        assert checked_state(db, name) == "valid"
        assert {(one.state, db.verify_index(name, one.name).sound) for one in db.list_indexes(name)} == {
            ("ready", True)
        }
    with pytest.raises(UniqueViolation):
        db.collection("authors").insert({"id": -1, "mail": "m7"})
    with pytest.raises(ForeignKeyViolation):
        db.collection("notes").insert({"id": -1, "author": 100})


def assert_equal_replicas(cluster: Cluster) -> None:
    done = cluster.admin("verify-shards", "--checksums")
    assert done.returncode == 0, done.stdout + done.stderr


@pytest.fixture
def source(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Source:
    return Source(tmp_path, monkeypatch)


# Shards that move


def steer(cluster: Cluster, path: str, **body: object) -> None:
    answer = cluster.ask(cluster.nodes[0], "POST", path, json=body, timeout_s=60)
    assert answer.is_success, answer.text


def rebalance(cluster: Cluster) -> dict[str, Any]:
    return cluster.ask(cluster.nodes[0], "GET", _REBALANCE).json()


def await_moves(cluster: Cluster) -> None:
    until(lambda: rebalance(cluster)["state"] != "running", "the moves", 400)
    assert rebalance(cluster)["state"] == "done"


@contextmanager
def moving_ranges(cluster: Cluster) -> Iterator[list[str]]:
    """Split the first shard and merge it again, over and over. Yields the list of finished moves."""
    is_over, moves = threading.Event(), list[str]()

    def repeat() -> None:
        while not is_over.is_set():
            steer(cluster, "/api/admin/shards/shard_001/split", mode="fast")
            await_moves(cluster)
            moves.append(target := rebalance(cluster)["moves"][0]["target"])
            steer(cluster, f"/api/admin/shards/{target}/merge", mode="fast", target="shard_001")
            await_moves(cluster)

    with ThreadPoolExecutor(1) as pool:
        running = pool.submit(repeat)
        try:
            yield moves
        finally:
            is_over.set()
        running.result()


@pytest.mark.parametrize("nodes", [pytest.param(1, marks=pytest.mark.slow), pytest.param(3, marks=pytest.mark.full)])
def test_a_split_that_began_before_a_change_and_a_copy_ends_after_them(tmp_path: Path, source: Source, nodes: int):
    with Cluster.formed(tmp_path / "cluster", nodes=nodes, shards=1) as cluster, connect(*cluster.nodes) as db:
        fill_accounts(db, 200)
        assert source.copy(*cluster.nodes) == 0
        steer(cluster, "/api/admin/shards/shard_001/split", max_bytes_per_s=20_000)
        until(lambda: rebalance(cluster).get("copied_bytes"), "the move to copy", 60)
        steer(cluster, f"{_REBALANCE}/pause")

        assert change(db, ACCOUNTS).state == "done"
        assert source.copy(*cluster.nodes) == 0

        assert cluster.admin("rebalance", "resume", "--mode=fast", "--max-transfer-rate=100MB/s").returncode == 0
        await_moves(cluster)
        db.collection("accounts").patch("1", {"writes": 1})
        assert_backfilled(db, Counter(["1"]))
        assert_copied(db, source.generation)
        assert_equal_replicas(cluster)


@pytest.mark.full
@pytest.mark.parametrize("nodes", [1, 3])
def test_splits_and_merges_hide_no_document_from_a_change_or_a_copy(tmp_path: Path, source: Source, nodes: int) -> None:
    rows, stop, written = 600, threading.Event(), Counter[str]()
    unmet = {"name": "accounts", "schema": {"schema": {"required": ["absent"]}}}
    with Cluster.formed(tmp_path / "cluster", nodes=nodes, shards=1) as cluster, connect(*cluster.nodes) as db:
        fill_accounts(db, rows)
        with moving_ranges(cluster) as moves, ThreadPoolExecutor() as pool:
            while len(moves) < 2:
                assert [one.count for one in change(db, unmet).violations] == [rows]
            writer = pool.submit(keep_writing, db, rows, written, stop)
            try:
                outcome = change(db, ACCOUNTS)
            finally:
                stop.set()
            writer.result()
            assert (outcome.state, outcome.violations) == ("done", [])
            before = len(moves)
            while len(moves) < before + 2:
                assert source.copy(*cluster.nodes) == 0
        assert_backfilled(db, written)
        assert_copied(db, source.generation)
        assert_equal_replicas(cluster)


# Partitions


@pytest.fixture
def wired(tmp_path: Path) -> Iterator[tuple[Cluster, network.Network]]:
    """Three nodes, each in a network namespace."""
    if reasons := network.missing():
        pytest.skip(f"NOT TESTED: partitions need {', '.join(reasons)}")
    with Undo() as undo, Cluster.formed(tmp_path / "cluster", shards=3, hosts="each") as cluster:
        links = network.Network({node.id: node.client_host for node in cluster.nodes}, undo)
        links.create()
        cluster.close()
        for node in cluster.nodes:
            node.wrapper = links.command(node.id, ())
            node.settings["http.allow_open"] = "true"  # it cannot tell who owns a socket in another namespace
        links.enter()
        try:
            forming.start_again(cluster.state, lambda line: None)
            yield cluster, links
        finally:
            links.close()


def isolate(cluster: Cluster, links: network.Network, lost: NodeState) -> list[NodeState]:
    """Cut a node off from the others, which it returns. Clients still reach it."""
    others = [node for node in cluster.nodes if node is not lost]
    for other in others:
        links.cut_both(lost.id, other.id)
    return others


@pytest.mark.full
@pytest.mark.parametrize("state", ["building", "validating", "finishing"])
def test_the_majority_finishes_the_change_of_a_node_that_is_cut_off(wired, state: str) -> None:
    cluster, links = wired
    guests = {"name": "guests", "schema": {"schema": {"required": ["mail"]}}}
    wanted = table("teams", replace=True), table("users", "teams", replace=True), guests
    with connect(*cluster.nodes) as db:
        load(db, {"teams": rows_of(2), "users": rows_of(2)}, *wanted[:2])
        db.collection("guests").put_many({str(n): {"mail": n} for n in range(1000)})
        fill(db, begun := start(db, *wanted), {"teams": rows_of(1000), "users": rows_of(1000)})
        until(lambda: db.get_job(begun.change_id).node_id, "the owner")
        owner = cluster.node(db.get_job(begun.change_id).node_id)
        assert db.query("RETURN LENGTH(users)") == [2]
        commit(db, begun, *wanted)
        states = ["building", "validating", "finishing", "done"]
        until(lambda: db.get_schema_change(begun.change_id).state in states[states.index(state) :], state, 200)
        others = isolate(cluster, links, owner)

    with connect(*others) as db:
        assert ended(db, begun).state == "done"
        lengths = {"namespace": "shop", "query": "RETURN [LENGTH(teams), LENGTH(users)]"}
        assert cluster.ask(owner, "POST", "/query/aql", json=lengths, timeout_s=200).status_code == 503

        links.heal()  # its first requests meet the catalog that it had before
        for name, row in ("guests", {}), ("users", {"id": -1, "code": "c999", "amount": 1, "parent": 0}):
            insert = {"namespace": "shop", "query": f"INSERT @row INTO {name}", "params": {"row": row}}
            answer = cluster.ask(owner, "POST", "/query/aql", json=insert, timeout_s=200)
            assert answer.status_code in (409, 422, 503, 504), answer.text
        cluster.whole()
        assert cluster.ask(owner, "POST", "/query/aql", json=lengths, timeout_s=200).json()["results"] == [[1000, 1000]]
        assert (db.query("RETURN LENGTH(guests)"), checked_state(db, "guests")) == ([1000], "valid")
        assert all([db.verify_index("users", one.name).sound for one in db.list_indexes("users")])
    assert_equal_replicas(cluster)


@pytest.mark.full
def test_a_copy_goes_on_when_its_node_is_cut_off(wired, source: Source) -> None:
    cluster, links = wired
    assert source.copy(*cluster.nodes) == 0
    assert source.copy(*cluster.nodes, midway=lambda: isolate(cluster, links, cluster.nodes[0])) == 0
    links.heal()
    cluster.whole()
    with connect(cluster.nodes[0]) as db:
        assert_copied(db, source.generation)
    assert_equal_replicas(cluster)
