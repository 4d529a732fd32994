"""Schema changes on five nodes, while clients read and write through each of them."""

import itertools
import threading
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager

import pytest

from server.tests.backfills import ACCOUNTS, announces_only_what_holds, assert_backfilled, fill_accounts, keep_writing
from server.tests.cluster.harness import Cluster, until
from server.tests.schema_changes import change, commit, ended, fill, load, rows_of, start, table
from themis import RetryPolicy, ThemisClient, ThemisError
from tools.waiting import wait_for

pytestmark = [pytest.mark.slow, pytest.mark.parametrize("placement", ["hashed", "colocated"])]


@pytest.fixture
def db(cluster: Cluster, placement: str):
    with ThemisClient([node.endpoint for node in cluster.nodes], namespace="shop", timeout=120) as client:
        client.create_namespace("shop", placement=placement)
        yield client


@contextmanager
def on_each_node(cluster: Cluster, work):
    """Call `work(node)` again and again for every node while the body runs."""
    is_over = threading.Event()

    def repeat(node):
        while not is_over.wait(0.02):
            work(node)

    with ThreadPoolExecutor() as pool:
        running = [pool.submit(repeat, node) for node in cluster.nodes]
        try:
            yield
        finally:
            is_over.set()
        for one in running:
            one.result()


def query(cluster: Cluster, node, text: str):
    """Return the rows of a query that a certain node runs, or the code of its error."""
    body = cluster.ask(node, "POST", "/query/aql", json={"namespace": "shop", "query": text}).json()
    return body.get("code") or body["results"]


def test_readers_see_all_collections_replaced_at_once(cluster: Cluster, db: ThemisClient) -> None:
    wanted = table("teams", replace=True), table("users", "teams", replace=True), table("notes", replace=True)
    scans = [f"(FOR d IN {one['name']} RETURN d.age)" for one in wanted]
    texts = itertools.cycle(
        [f"RETURN UNION({', '.join(scans)})", "RETURN [DOCUMENT('teams/1').age, DOCUMENT('notes/2').age]"]
    )
    newest, seen = [0], Counter()

    def read(node):
        at_least, rows = newest[0], query(cluster, node, next(texts))
        if isinstance(rows, str):
            seen[rows] += 1
            return
        (age,) = set(rows[0])
        assert (len(rows[0]) in (2, 60), age >= at_least) == (True, True)
        newest[0] = max(newest[0], age)
        seen[age] += 1

    def replace(age):
        assert load(db, {one["name"]: rows_of(20, age=age) for one in wanted}, *wanted).state == "done"
        newest[0] = age

    replace(0)
    with on_each_node(cluster, read):
        for age in (1, 2, 3):
            replace(age)
        wait_for(lambda: seen[3], "a read of the last")
    assert seen.keys() == {0, 1, 2, 3}


def test_concurrent_writes_leave_no_violation_under_the_new_definitions(cluster: Cluster, db: ThemisClient) -> None:
    """Each writer removes its violation again, so that some attempts succeed and some fail."""
    load(db, {"teams": rows_of(300), "users": rows_of(300)}, table("teams"), table("users"))
    loose = {"name": "users", "schema": {"schema": {}, "primary_key": ["id"]}, "indexes": []}
    numbers, outcomes = itertools.count(1000), Counter()
    faults = ["amount: 0, parent: 1", "amount: 1, parent: -1", "amount: 1, parent: 1, code: 'c1'"]
    is_published = threading.Event()

    def write(node):
        number, was_published = next(numbers), is_published.is_set()
        row = f"MERGE({{id: {number}, code: 'c{number}'}}, {{{faults[number % 3]}}})"
        result = query(cluster, node, f"INSERT {row} INTO users")
        outcomes[str(result)] += 1
        assert result in ([], "schema_violation", "foreign_key_violation", "unique_violation")
        assert result or not was_published
        if not result and number % 5 == 0:
            is_published.wait(0.3)
        if not result and not is_published.is_set():
            query(cluster, node, f"REMOVE '{number}' IN users")

    for _ in range(3):
        assert change(db, loose).state == "done"
        is_published.clear()
        with on_each_node(cluster, write):
            wait_for(lambda: change(db, table("users", "teams", load=False)).state == "done", "a success", 300)
            is_published.set()
            assert db.query("RETURN LENGTH(users)") == [300]
        assert db.query("RETURN LENGTH(users)") == [300]
        assert db.verify_index("users", "code").sound
    assert len(outcomes) == 4


def test_another_node_finishes_the_change_of_a_killed_one(cluster: Cluster, db: ThemisClient) -> None:
    wanted = table("teams", replace=True), table("users", "teams", replace=True)
    wanted[1]["indexes"].append({"name": "far", "fields": ["amount", "code"], "scope": "global"})
    load(db, {"teams": rows_of(2), "users": rows_of(2)}, *wanted)
    fill(db, begun := start(db, *wanted), {"teams": rows_of(3000), "users": rows_of(3000)})
    owner = wait_for(lambda: db.get_job(begun.change_id).node_id, "the owner")
    assert commit(db, begun, *wanted).state == "building"
    cluster.kill(cluster.node(owner))
    with pytest.raises(ThemisError, match="unique"):
        db.collection("users", model="relational").insert({"id": -1, "code": "c1", "amount": 1, "parent": 0})
    assert ended(db, begun).state == "done"
    assert db.query("RETURN [LENGTH(teams), LENGTH(users)]") == [[3000, 3000]]
    assert all([db.verify_index("users", one.name).sound for one in db.list_indexes("users")])


@pytest.mark.full
@pytest.mark.timeout(900)
def test_every_document_gets_its_defaults_after_a_kill_during_the_backfill(cluster, placement):
    rows, stop, written = 1500, threading.Event(), Counter()
    endpoints, retry = [node.endpoint for node in cluster.nodes], RetryPolicy(retries_max=20)

    with ThemisClient(endpoints, namespace="club", timeout=200, retry=retry) as db, ThreadPoolExecutor() as pool:
        db.create_namespace("club", placement=placement)
        fill_accounts(db, rows)
        writer = pool.submit(keep_writing, db, rows, written, stop)
        try:
            begun = start(db, ACCOUNTS)
            until(lambda: db.get_schema_change(begun.change_id).state == "finishing", "the publication", 400)
            cluster.kill(runner := cluster.node(db.get_job(begun.change_id).node_id))
            until(lambda: announces_only_what_holds(db), "the required attributes", 400)
            outcome = ended(db, begun)
        finally:
            stop.set()
        writer.result()

        assert (outcome.state, outcome.violations) == ("done", [])
        cluster.start(runner)
        cluster.whole()
        assert_backfilled(db, written)
