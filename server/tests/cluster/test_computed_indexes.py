"""Expression and partial indexes on real nodes: under writers, through maintenance, and after release 0.4."""

import threading
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager, suppress
from random import Random

import pytest

from server.tests.cluster.harness import ADMIN, Cluster, client, until
from server.tests.cluster.test_released_backups import _backup
from server.tests.cluster.test_resharding import run
from themis import ThemisClient, UniqueViolation
from tools import previous
from tools.cluster import process

INDEXES = {
    "team": (["UPPER(team)", "(-n)"], {"where": "!gone", "scope": "global", "stored": ["mail"]}),
    "large": (["n", "_key"], {"where": "n >= 290"}),
    "expiry": (["seen"], {"where": "guest", "type": "ttl"}),
}


def connect(cluster):
    return ThemisClient([node.endpoint for node in cluster.nodes], namespace="acme", timeout=120)


@contextmanager
def writers(cluster, model):
    """Each has its own documents, and all compete for a few addresses."""
    stop = threading.Event()

    def write(number):
        random = Random(number)
        with connect(cluster) as db:
            while not stop.wait(0.1):
                key = f"u{random.randrange(number, 18, 3)}"
                changes = [{"mail": random.choice("aAbB")}, {"gone": random.random() < 0.5}, {"team": "T1"}]
                change = random.choice([*changes, {"n": random.uniform(280, 300)}])
                with suppress(UniqueViolation):
                    if number:
                        db.query("UPDATE @key WITH @change IN users", key=key, change=change)
                    else:
                        db.put("document", "users", key, model[key] | change)
                    model[key] |= change

    with ThreadPoolExecutor(3) as pool:
        running = [pool.submit(write, number) for number in range(3)]
        try:
            yield
        finally:
            stop.set()
        for one in running:
            one.result()


def check(db, model):
    until(lambda: {index.state for index in db.list_indexes("users")} == {"ready"}, "the indexes", 120)
    assert all(db.verify_index("users", name).sound for name in ("login", *INDEXES))
    live = {key: user for key, user in model.items() if not user.get("gone")}
    for mail in ("a", "b", "m100", "m101"):
        found = db.query(f"FOR u IN users FILTER LOWER(u.mail) == '{mail}' && !u.gone RETURN u._key")
        assert found == [key for key, user in live.items() if user.get("mail", "").lower() == mail]
        assert len(found) <= 1
        assert found.stats.routing.shards <= 2
    for team in ("T1", "T2", ""):
        found = db.query("FOR u IN users FILTER UPPER(u.team) == @t && !u.gone SORT -u.n LIMIT 3 RETURN u.n", t=team)
        assert found == sorted([one.get("n") for one in live.values() if one.get("team", "").upper() == team])[:-4:-1]
        assert (found.stats.routing.shards, found.stats.documents_scanned) == (1, 0)
    for low in (295, 285, 291, 289, 293):
        found = db.query(f"FOR u IN users FILTER u.n > {low} COLLECT WITH COUNT INTO n RETURN n")
        assert found == [sum([user.get("n", 0) > low for user in model.values()])]
        assert (found.stats.documents_scanned == 0) == (low > 290)
    with pytest.raises(UniqueViolation):
        db.put("document", "users", "twin", {"mail": "m101"})


@pytest.mark.timeout(900)
def test_indexes_hold_under_writers_and_through_a_move_a_kill_a_restore_and_a_conversion(tmp_path):
    model = {
        f"u{n}": {"mail": f"M{n}", "team": f"t{n % 30}", "n": n, "gone": n % 4 == 0, "seen": 1} for n in range(300)
    }
    model["empty"] = {}
    with Cluster.formed(tmp_path / "nodes", nodes=5, shards=5) as cluster, connect(cluster) as db:
        db.collection("users").put_many(model | {"guest": {"guest": True, "seen": 1}})
        db.create_index("users", ["LOWER(mail)"], where="!gone", unique=True, sparse=True, name="login")
        with writers(cluster, model):
            for name, (fields, options) in INDEXES.items():
                db.create_index("users", fields, name=name, wait=True, **options)
            run(cluster, "split-shard shard_001 --mode fast --wait")
        until(lambda: not db.exists("document", "users", "guest"), "the TTL index to delete", 60)
        cluster.kill(cluster.nodes[1])
        cluster.start(cluster.nodes[1])
        cluster.whole()
        check(db, model)
        run(cluster, "verify-shards --checksums")

        run(cluster, f"backup create {tmp_path}/backups")
        run(cluster, f"backup restore {tmp_path}/backups --overwrite")
        check(db, model)
        run(cluster, "namespace convert acme --placement colocated --wait")
        check(db, model)


def check_attribute_index(db):
    assert not db.create_index("users", ["LOWER(mail)"], wait=True).expressions
    assert db.query("FOR u IN users FILTER LOWER(u.mail) == 'a' RETURN u._key") == ["a"]
    db.put("document", "users", "b", {"LOWER(mail)": "a"})
    found = db.query("FOR u IN users FILTER u.`LOWER(mail)` == 'a' RETURN u._key")
    assert (found, found.stats.documents_scanned) == (["b"], 0)
    assert not db.create_index("users", ["length(cm)"]).expressions


@pytest.mark.full
@pytest.mark.timeout(600)
@pytest.mark.usefixtures("sdk_accepts_old_servers")
def test_an_index_of_release_0_4_keeps_its_meaning_and_new_kinds_wait_for_the_upgrade(tmp_path):
    release = previous.prepare("0.4")
    plan = {"nodes": 2, "shards": 2, "program": str(release.program)}
    with Cluster.formed(tmp_path / "nodes", **plan) as cluster, connect(cluster) as db:
        db.put("document", "users", "a", {"mail": "A", "length(cm)": 1})
        path = "/namespaces/acme/collections/users/indexes"
        assert cluster.ask(cluster.nodes[0], "POST", path, json={"fields": ["LOWER(mail)"]}).status_code == 202
        _backup(release.admin, cluster, "create", tmp_path / "backups")
        for node in cluster.nodes:
            cluster.stop(node)
            cluster.install(node, str(previous.prepare("0.5").program))
            cluster.start(node)
            cluster.whole()
            for body in [{"fields": ["UPPER(a)"]}, {"fields": ["a"], "where": "b"}] if node is cluster.nodes[0] else ():
                with client(node) as http:
                    assert "when all nodes have release 0.5" in http.post(path, json=body).text

        check_attribute_index(db)
        until(lambda: cluster.ask(cluster.nodes[0], "POST", path, json={"fields": ["_key"]}).is_success, "the upgrade")
        for node in cluster.nodes:
            cluster.stop(node)
        for node in cluster.nodes:
            cluster.install(node)
            process.spawn(node)
        for node in cluster.nodes:
            process.wait_ready(node)
        cluster.whole()
        check_attribute_index(db)
        _backup(ADMIN, cluster, "restore", tmp_path / "backups", "--overwrite")
        check_attribute_index(db)
        assert db.create_index("users", ["UPPER(mail)"], wait=True).expressions
