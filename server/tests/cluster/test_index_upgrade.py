"""Indexes that release 0.7 has built answer exactly, and stay in service, while they are upgraded."""

import threading
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from decimal import Decimal
from pathlib import Path
from random import Random

import pytest

import themis
from server.tests.cluster.harness import Cluster, until
from themis import ForeignKeyDefinition, UniqueViolation
from tools import previous
from tools.cluster import process

pytestmark = [pytest.mark.full, pytest.mark.usefixtures("plaintext_nodes", "sdk_accepts_old_servers")]

_TINY = Decimal("1e-18")
_INDEXES = {
    "amount": (["amount", "n"], {}),
    "serial": (["serial"], {"unique": True, "sparse": True}),
    "spread": (["rate"], {"scope": "global"}),
    "gross": (["(amount + 0.2)"], {}),
    "large": (["n"], {"where": "amount > 3"}),
    "owner": (["LOWER(owner)"], {}),
}


def _wallet(n: int, random: Random) -> dict:
    amount = Decimal(n % 40) / 10 + random.randint(-1, 1) * _TINY
    return {"n": n, "amount": amount, "rate": amount, "serial": n + _TINY, "owner": f"O{n % 50}", "bank": f"b{n % 3}"}


@contextmanager
def _writer(db):
    """Write documents that no checked query finds, with values that the formats treat differently."""
    stop = threading.Event()

    def write():
        random = Random(2)
        while not stop.wait(0.05):
            n = random.randrange(1000, 1020)
            amount = -n + random.randint(-1, 1) * _TINY
            db.collection("wallets").put(f"x{n}", _wallet(n, random) | {"amount": amount, "rate": amount, "owner": "x"})

    with ThreadPoolExecutor(1) as pool:
        running = pool.submit(write)
        try:
            yield
        finally:
            stop.set()
        running.result()


def _check(db, model, *, is_upgraded=False, may_scan=False):
    def found(condition, value, is_indexed=True):
        rows = db.query(f"FOR w IN wallets FILTER {condition} RETURN w.n", {"v": value})
        assert may_scan or not is_indexed or rows.stats.documents_scanned == 0, condition
        return sorted(rows)

    def having(holds):
        return [one["n"] for one in model if holds(one)]

    for value in (3 - _TINY, Decimal(3), 3 + _TINY):
        assert found("w.amount == @v", value) == having(lambda one, v=value: one["amount"] == v)
        assert found("w.rate == @v", value) == having(lambda one, v=value: one["rate"] == v)
        assert found("w.amount > @v && w.amount < 3.1", value) == having(
            lambda one, v=value: v < one["amount"] < Decimal("3.1")
        )
        counted = db.query("FOR w IN wallets FILTER w.amount > @v COLLECT WITH COUNT INTO n RETURN n", {"v": value})
        assert counted == [len(having(lambda one, v=value: one["amount"] > v))]
    assert (found("w.serial == @v", 7 + _TINY), found("w.serial == @v", 7)) == ([7], [])
    assert found("LOWER(w.owner) == @v", "o7") == having(lambda one: one["owner"] == "O7")
    tenth = having(lambda one: one["amount"] == Decimal("0.1"))
    assert found("w.amount + 0.2 == @v", Decimal("0.3"), is_upgraded) == tenth
    assert found("w.amount > 3 && w.n < @v", 200, False) == having(lambda one: one["amount"] > 3 and one["n"] < 200)
    ordered = sorted(model, key=lambda one: (one["amount"], one["n"]), reverse=True)
    first = db.query("FOR w IN wallets SORT w.amount DESC, w.n DESC LIMIT 5 RETURN w.n")
    assert first == [one["n"] for one in ordered[:5]]
    assert may_scan or first.stats.documents_scanned == 0
    with pytest.raises(UniqueViolation):
        db.collection("wallets").put("twin", {"serial": 7 + _TINY})


@pytest.mark.timeout(600)
@pytest.mark.parametrize("nodes", [1, 3])
def test_queries_are_exact_during_and_after_the_upgrade(tmp_path: Path, nodes: int) -> None:
    random, program = Random(1), str(previous.prepare("0.7").program)
    model = [_wallet(n, random) for n in range(400)]
    with (
        Cluster.formed(tmp_path / "cluster", nodes=nodes, shards=3, program=program) as cluster,
        themis.connect([node.endpoint for node in cluster.nodes], timeout=120) as db,
    ):
        wallets, twins = db.collection("wallets"), db.collection("twins")
        db.collection("banks").put_many({f"b{n}": {} for n in range(3)})
        wallets.put_many({f"w{one['n']}": one for one in model})
        db.admin.set_schema("wallets", {}, foreign_keys=[ForeignKeyDefinition(fields=["bank"], references="banks")])
        for name, (fields, options) in _INDEXES.items():
            wallets.create_index(fields, name=name, **options)
        twins.put_many({"a": {"x": 2**53 + 1}, "b": {"x": Decimal(f"{2**53 + 1}.0")}})
        twins.create_index(["x"], unique=True)

        earlier = db.admin.list_jobs()
        for node in cluster.nodes:
            cluster.stop(node)
        for node in cluster.nodes:
            cluster.install(node)
            process.spawn(node)
        for node in cluster.nodes:
            process.wait_ready(node)
        with _writer(db):

            def is_upgraded() -> bool:
                _check(db, model, may_scan=True)  # a query may have planned with the index that is just replaced
                assert {index.state for index in db.admin.list_indexes("wallets")} == {"ready"}
                jobs = [job for job in db.admin.list_jobs() if job.kind == "index_build" and job not in earlier]
                return sum(job.state != "running" for job in jobs) == len(_INDEXES) + 2

            until(is_upgraded, "the upgrade of the indexes", 300)

        _check(db, model, is_upgraded=True)
        assert sorted(index.name for index in db.admin.list_indexes("wallets")) == sorted([*_INDEXES, "fk_bank"])
        assert all(db.admin.verify_index("wallets", name).sound for name in _INDEXES)
        until(lambda: cluster.admin("verify-shards", "--checksums").returncode == 0, "equal replicas", 60)
        wallets.put("beside", {"serial": 7 + 2 * _TINY})
        with pytest.raises(themis.ForeignKeyViolation):
            db.collection("banks").delete("b1")
        (failed,) = [job for job in db.admin.list_jobs() if job.state == "failed"]
        assert failed.collection == "twins"
        assert len(db.query("FOR t IN twins FILTER t.x == @x RETURN 1", {"x": 2**53 + 1})) == 2
        with pytest.raises(UniqueViolation):
            twins.put("c", {"x": 2**53 + 1})
