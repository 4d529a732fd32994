"""Write queries as transactions on a real node: failures, limits, contention, constraints and idempotency keys."""

from __future__ import annotations

import threading
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from itertools import count
from typing import Any

from server.tests.integration.queries.asking import NAMESPACE, Asking
from tools.waiting import wait_for

ATOMIC = {"atomic": True}


def together(shop: Asking, clients: int, work: Callable[[Asking, int], Any]) -> list[Any]:
    with ThreadPoolExecutor(clients) as pool:
        return list(pool.map(lambda number: work(Asking(shop.node), number), range(clients)))


def with_unique_email(shop: Asking, collection: str) -> None:
    shop.ask(f"INSERT {{_key: 'ada', email: 'ada'}} INTO {collection}")
    at = {"namespace": NAMESPACE, "collection": collection}
    shop.client.call("createIndex", {"name": "email", "fields": ["email"], "unique": True}, at=at)
    wait_for(
        lambda: shop.client.call("getIndex", at={**at, "index": "email"}).json()["state"] == "ready", "the unique index"
    )


def test_a_query_that_fails_times_out_or_is_stopped_writes_nothing(shop: Asking) -> None:
    shop.ask("INSERT {_key: 'k2500'} INTO intact")
    shop.client.call(
        "setSchema", {"schema": {"properties": {"n": {"maximum": 9}}}}, namespace=NAMESPACE, collection="intact"
    )
    insert, slow = "FOR n IN 1..20 INSERT {} INTO intact", "RETURN SLEEP(n * 10)"
    problems = [
        shop.ask("FOR n IN 1..2500 INSERT {_key: CONCAT('k', n)} INTO intact", expect="query_conflict").json(),
        shop.ask("FOR n IN 1..20 INSERT {} INTO never INSERT {n} INTO intact", expect="schema_violation").json(),
        shop.ask(f"{insert} RETURN FAIL()", expect="query_failed").json(),
        shop.ask(f"{insert} {slow}", options={"max_runtime_ms": 300}, expect="query_limit").json(),
    ]
    waiting = shop.in_background(f"{insert} {slow}", query_id="doomed")
    wait_for(lambda: shop.state_of("doomed") == "running", "the query to run")
    assert shop.stop("doomed")
    assert waiting.reply().json()["code"] == "query_stopped"
    assert not any("writes_executed" in problem for problem in problems)
    assert shop.rows("RETURN [LENGTH(intact), 'never' IN COLLECTIONS()[*].name]") == [[1, False]]


def test_large_documents_need_not_fit_in_the_memory_of_their_statement(shop: Asking) -> None:
    options = {"memory_limit": 64 << 20}

    shop.ask("FOR n IN 1..160 INSERT {text: REPEAT('x', 400000)} INTO scrolls", options=options)
    shop.ask("FOR s IN scrolls UPDATE s WITH {is_read: true} IN scrolls", options=options)

    assert shop.rows("FOR s IN scrolls FILTER s.is_read COLLECT WITH COUNT INTO n RETURN n") == [160]


def test_beyond_a_small_transaction_a_query_is_atomic_unless_it_asks_for_batches(shop: Asking) -> None:
    with_unique_email(shop, "large")
    insert = "FOR n IN 1..20 INSERT {email: n < 20 ? n : 'ada', text: REPEAT('x', 500000)} INTO large"
    for options in ({}, ATOMIC):
        assert "writes_executed" not in shop.ask(insert, options=options, expect="unique_violation").json()
    assert shop.rows("RETURN LENGTH(large)") == [1]
    extra = shop.ask(f"{insert} OPTIONS {{ignoreErrors: true}}").json()["extra"]
    assert [extra["stats"].get(f"writes_{name}") for name in ("executed", "ignored", "in_parts")] == [19, 1, None]
    assert extra["warnings"] == []
    again = "FOR n IN 101..120 INSERT {email: n < 120 ? n : 1, text: REPEAT('x', 500000)} INTO large"
    assert shop.ask(again, options={"in_batches": True}, expect="unique_violation").json()["writes_executed"] == 19


def test_beyond_the_limit_a_query_is_refused_with_the_option_for_batches(shop: Asking) -> None:
    problem = shop.ask("FOR n IN 0..1000000 INSERT {} INTO endless", expect="transaction_too_large").json()
    assert (problem["limit"], "in_batches" in problem["detail"]) == (1_000_000, True)
    assert shop.rows("RETURN 'endless' IN COLLECTIONS()[*].name") == [False]
    shop.ask("INSERT {} INTO endless", options={"in_batches": True, **ATOMIC}, expect="invalid_body")


def test_the_largest_update_commits_under_concurrent_writes(shop: Asking) -> None:
    shop.ask("FOR n IN 0..9999 INSERT {_key: TO_STRING(n), n: 0} INTO accounts", options=ATOMIC)
    stop, numbers = threading.Event(), count()

    def work(client: Asking, number: int) -> int:
        if not number:
            try:
                client.ask("FOR a IN accounts UPDATE a WITH {n: a.n + 1} IN accounts", options=ATOMIC)
            finally:
                stop.set()
            return 10_000
        added = 0
        while not stop.is_set():
            increment = "LET a = DOCUMENT(accounts, @key) UPDATE a WITH {n: a.n + 1} IN accounts"
            client.ask(increment, params={"key": str(next(numbers) * 37 % 10_000)})
            added += 1
        return added

    added = together(shop, 3, work)
    assert shop.rows("LET n = (FOR a IN accounts RETURN a.n) RETURN [MIN(n), SUM(n)]") == [[1, sum(added)]]


def test_sixteen_clients_increment_one_document(shop: Asking) -> None:
    shop.ask("INSERT {_key: 'hot', n: 0} INTO counters")
    text = "LET c = DOCUMENT('counters/hot') UPDATE c WITH {n: c.n + 1} IN counters INSERT {} INTO ticks RETURN c.n"
    seen = together(shop, 16, lambda client, _: [client.rows(text)[0] for _ in range(5)])
    assert sorted([n for some in seen for n in some]) == list(range(80))
    assert shop.rows("RETURN LENGTH(ticks)") == [80]


def test_write_skew_by_key_is_impossible(shop: Asking) -> None:
    shop.ask("FOR n IN 0..3 INSERT {_key: TO_STRING(n), on_call: true} INTO doctors")
    leave = (
        "LET team = DOCUMENT(doctors, ['0', '1', '2', '3']) FILTER COUNT(team[* FILTER CURRENT.on_call]) > 1 "
        "UPDATE @me WITH {on_call: false} IN doctors RETURN SLEEP(0.1)"
    )
    together(shop, 4, lambda client, number: client.rows(leave, params={"me": str(number)}))
    assert shop.rows("FOR d IN doctors FILTER d.on_call RETURN 1") == [1]


def test_upserts_on_a_unique_attribute_all_succeed_and_violations_are_named(shop: Asking) -> None:
    with_unique_email(shop, "users")
    upsert = (
        "FOR email IN ['x', 'y'] UPSERT {email} INSERT {email, n: 1} UPDATE {n: OLD.n + 1} IN users RETURN SLEEP(0.02)"
    )
    together(shop, 6, lambda client, _: client.rows(upsert))
    assert shop.rows("FOR u IN users FILTER u.n SORT u.email RETURN [u.email, u.n]") == [["x", 6], ["y", 6]]

    taken = shop.ask("UPSERT {n: 0} INSERT {email: 'ada'} UPDATE {} IN users", expect="unique_violation").json()
    assert (taken["error_num"], taken["existing_key"]) == (1210, "ada")
    skipping = "FOR email IN ['b', 'ada', 'b', 'c'] INSERT {email} INTO users OPTIONS {ignoreErrors: true} RETURN email"
    answer = shop.ask(skipping).json()
    assert (answer["results"], answer["extra"]["stats"]["writes_ignored"]) == (["b", "c"], 2)


def test_requests_with_one_key_commit_once_and_return_the_stored_documents(shop: Asking) -> None:
    with_unique_email(shop, "keyed")
    schema = {"schema": {"properties": {"plan": {"default": "free"}}}, "generated": {"at": "now"}}
    shop.client.call("setSchema", schema, namespace=NAMESPACE, collection="keyed", expect=200)
    body = {"namespace": NAMESPACE, "query": "FOR n IN 1..9 INSERT {email: n} INTO keyed RETURN NEW"}

    def send(client: Asking, _: int) -> Any:
        return client.client.call("queryAql", body, headers={"Idempotency-Key": "once"}, expect=200).json()["results"]

    answers = [*together(shop, 4, send), send(shop, 0)]
    stored = shop.rows("FOR k IN keyed FILTER k.plan == 'free' SORT k.email RETURN k")
    assert (len(stored), answers) == (9, [stored] * 5)
