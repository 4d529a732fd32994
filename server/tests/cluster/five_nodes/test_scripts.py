"""Concurrent transfers by script, through all of five nodes."""

from __future__ import annotations

from concurrent.futures import ThreadPoolExecutor
from random import Random

import pytest

from server.tests.cluster.harness import Cluster
from themis import ThemisClient

_ACCOUNTS = "abcd"
_TRANSFER = """
LET rest = FIRST(FOR a IN accounts FILTER a._key == @payer UPDATE a WITH {n: a.n - @amount} IN accounts RETURN NEW.n);
ASSERT(rest >= 0, "insufficient funds");
UPDATE @payee WITH {n: DOCUMENT(accounts, @payee).n + @amount} IN accounts;
LET number = LENGTH(ledger);
INSERT {number, payer: @payer, payee: @payee, amount: @amount, rest} INTO ledger RETURN number"""
_TOTAL = "LET a = DOCUMENT(accounts, 'a').n; RETURN a + SUM(FOR x IN accounts FILTER x._key != 'a' RETURN x.n)"


@pytest.mark.parametrize("placement", [pytest.param("hashed", marks=pytest.mark.core), "colocated"])
def test_concurrent_transfers_have_a_serial_order(cluster: Cluster, placement: str) -> None:
    def transfer_through(node) -> list[int]:
        def run(script, key, **params):
            body = {"namespace": "bank", "query": script, "params": params}
            return cluster.ask(node, "POST", "/transactions/script", json=body, headers={"Idempotency-Key": key}).json()

        random, numbers = Random(node.id), []
        for at in range(6):
            payer, payee = random.sample(_ACCOUNTS, 2)
            params = {"payer": payer, "payee": payee, "amount": random.randint(1, 9)}
            first, again = [run(_TRANSFER, f"{placement}-{node.id}-{at}", **params) for _ in range(2)]
            assert "results" in first or first.get("error_num") == 1593, first
            assert again.get("results") == first.get("results")
            numbers += first.get("results", [])
            assert run(_TOTAL, "total")["results"] == [40]
        return numbers

    with ThemisClient([cluster.nodes[0].endpoint], namespace="bank", timeout=120) as db:
        db.create_namespace("bank", placement=placement)
        db.create_collection("ledger", "document")
        db.query("FOR key IN @keys INSERT {_key: key, n: 10} INTO accounts", keys=list(_ACCOUNTS))
        with ThreadPoolExecutor(len(cluster.nodes)) as pool:
            acknowledged = sorted([number for some in pool.map(transfer_through, cluster.nodes) for number in some])

        ledger, balances = db.query("FOR l IN ledger SORT l.number RETURN l"), dict.fromkeys(_ACCOUNTS, 10)
        assert [entry["number"] for entry in ledger] == acknowledged == list(range(len(ledger))) != []
        for entry in ledger:
            balances[entry["payer"]] -= entry["amount"]
            balances[entry["payee"]] += entry["amount"]
            assert balances[entry["payer"]] == entry["rest"] >= 0
        assert dict(db.query("FOR a IN accounts RETURN [a._key, a.n]")) == balances


@pytest.mark.parametrize("placement", [pytest.param("hashed", marks=pytest.mark.core), "colocated"])
def test_copies_of_new_documents_have_their_revisions_in_any_order_of_collections(cluster, placement) -> None:
    script = """
        INSERT {} INTO history;
        FOR n IN 1..5 INSERT {n} INTO carts INSERT {copy: NEW} INTO history;
        LET entry = FIRST(INSERT {} INTO bills INSERT {copy: NEW} INTO history RETURN NEW);
        INSERT {copy: entry} INTO history INSERT {copy: NEW} INTO carts"""
    check = """FOR d IN UNION((FOR h IN history RETURN h), (FOR c IN carts RETURN c))
        FILTER d.copy RETURN d.copy == DOCUMENT(d.copy._id)"""
    with ThemisClient([cluster.nodes[0].endpoint], namespace="audited", timeout=120) as db:
        db.create_namespace("audited", placement=placement)
        for _ in range(3):
            db.run_script(script)
        assert db.query(check) == [True] * 24


@pytest.mark.parametrize("options", [pytest.param({}, marks=pytest.mark.core), {"unique": True}, {"scope": "global"}])
def test_searches_and_traversals_to_a_vertex_read_little_in_every_form(cluster, options) -> None:
    with ThemisClient([cluster.nodes[0].endpoint], namespace="club", timeout=120) as db:
        guests = db.with_options(namespace="guests")
        guests.query("INSERT {_key: 'm7', n: -7} INTO fans")
        (namesake,) = guests.query("RETURN URN('fans/m7')")
        db.create_collection("likes", "graph")
        db.create_index("likes", ["_to", "_from"], wait=True, **options)
        db.query("INSERT {_from: @namesake, _to: 'bands/x'} INTO likes", namesake=namesake)
        db.query("""FOR n IN 1..200 INSERT {_key: CONCAT('m', n), n, bio: CONCAT('word', n)} INTO fans
            INSERT {_from: NEW._id, _to: 'bands/x'} INTO likes""")
        db.create_index("fans", ["bio"], type="fulltext", wait=True)
        expected = {
            "FOR v IN INBOUND 'bands/x' likes FILTER v._id == 'fans/m7' RETURN v.n": {7, -7},
            "FOR v IN INBOUND 'bands/x' likes FILTER v._key IN ['m7', 'm8'] RETURN v.n": {7, -7, 8},
            "FOR f IN fans SEARCH ANALYZER(f.bio == 'word7', 'text_en') SORT BM25(f) DESC LIMIT 2 RETURN f.n": {7},
        }
        for text in [*expected] * 2:
            for rows in (
                db.query(f"FOR n IN UNION(({text}), []) RETURN n"),
                db.run_script(f"INSERT {{}} INTO visits; {text}"),
                db.run_transaction(lambda tx, text=text: tx.query(text)),
            ):
                assert set(rows) == expected[text]
                assert rows.stats.documents_scanned + rows.stats.documents_looked_up < 30, text
