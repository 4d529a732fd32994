"""Updates, sequences and pages on five nodes: through the loss of a leader, and after a restore."""

from __future__ import annotations

from concurrent.futures import ThreadPoolExecutor

import pytest

from server.tests.cluster.harness import until
from themis import PutManyError, ThemisClient, connect

pytestmark = pytest.mark.slow

WRITERS, ROUNDS = 20, 15


@pytest.mark.parametrize("scope", ["local", "global"])
def test_an_array_is_found_in_any_shard(cluster, scope):
    with connect([node.endpoint for node in cluster.nodes], namespace=f"arrays-{scope}", timeout=120) as db:
        posts = db.collection("posts")
        posts.put_many({f"k{n}": {"topic": n % 2, "at": n} for n in range(300)})
        posts.create_index(["topic", "at"], scope=scope)

        def newest():
            page = posts.find({"topic": 1}, sort={"at": -1}, limit=2, fields={"topic": 0})
            return [post["at"] for post in page]

        assert newest() == [299, 297]
        posts.update("k298", set={"topic": [0, 1]})
        assert newest() == [299, 298]
        assert posts.count({"topic": 1}) == 151
        assert posts.delete_where({"topic": {"$ne": 1}}) == 149


def test_updates_and_sequences_apply_once_through_a_failover_and_a_restore(cluster, tmp_path):
    with ThreadPoolExecutor(WRITERS) as pool:
        endpoints, counts, numbers = [node.endpoint for node in cluster.nodes], [], []

        def client(first=0):
            return ThemisClient(endpoints[first:] + endpoints[:first], "shop", timeout=120, max_retries=30)

        def write(writer):
            with client(writer % 5) as db:
                for _ in range(ROUNDS):
                    counts.append(db.collection("users").update("k1", inc={"n": 1, "paid": 0.1})["n"])
                    floor = max(numbers, default=0)
                    numbers.append(number := db.next_value("invoice"))
                    assert number > floor
                assert db.collection("users").update_where({"at": 0}, inc={"visits": 1}) == 3

        with client() as db:
            users = db.collection("users")
            users.put_many({f"k{n}": {"at": n // 3} for n in range(300)})
            db.create_index("users", ["at"], wait=True)
            leader = cluster.leader_of(str(db.get_entity("document", "users", "k1").urn))

            writers = pool.map(write, range(WRITERS))
            until(lambda: len(counts) > 40, "the first updates")
            cluster.kill(leader)
            list(writers)

            assert sorted(counts) == sorted(numbers) == list(range(1, WRITERS * ROUNDS + 1))
            assert db.get("document", "users", "k1") == {"at": 0, "n": 300, "paid": 30, "visits": WRITERS}

            for sort in ([], ["-at"]):
                found, asked = [], {"op": "find", "namespace": "shop", "collection": "users", "sort": sort, "limit": 25}
                for node in [node for node in cluster.nodes if node is not leader] * 3:
                    page = cluster.ask(node, "POST", "/documents/read", json=asked).json()
                    stats = page["extra"]["stats"]
                    assert stats["documents_scanned"] + stats["documents_looked_up"] <= 50
                    found += [one["_key"] for one in page["results"]]
                    asked["after"] = page.get("next")
                assert (len(set(found)), asked["after"]) == (300, None)

            cluster.start(leader)
            cluster.whole()
            assert cluster.admin("backup", "create", str(tmp_path / "backup")).returncode == 0
            db.drop_namespace("shop", force=True)
            assert cluster.admin("backup", "restore", str(tmp_path / "backup")).returncode == 0
            assert db.next_value("invoice") == 301


def test_rival_transactions_update_many_documents_under_a_unique_index(cluster):
    with connect([node.endpoint for node in cluster.nodes], namespace="many-updates", timeout=120) as db:
        seats = db.collection("seats")
        seats.put_many({n: {"seat": n} for n in range(6000)})  # enough to be indexed by sorted runs
        index = seats.create_index("seat", unique=True)
        shift = {n: {"inc": {"seat": -1}} for n in range(40)}

        with ThreadPoolExecutor(4) as pool:
            counts = pool.map(lambda _: db.transaction(lambda tx: tx.collection(seats).update_many(shift)), range(4))
            assert list(counts) == [40] * 4

        assert [seat["seat"] for seat in seats.get_many(range(41))] == [*range(-4, 36), 40]
        with pytest.raises(PutManyError) as caught:
            seats.put_many({f"new{n}": {"seat": n} for n in (-4, 37, 5999)})
        assert [failure.error.code for failure in caught.value.failures] == ["unique_violation"] * 2
        assert db.admin.verify_index("seats", index.name).sound
