"""Transactions against a real node: a model of their writes, contention, and misuse. Conformance has the wire."""

from __future__ import annotations

import asyncio
import random
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from decimal import Decimal
from typing import Any

import pytest

from clients.python.tests.conftest import bare
from themis import (
    AsyncThemisClient,
    ConfigurationError,
    EntityNotFound,
    ThemisClient,
    TooLarge,
    TransactionConflict,
    TransactionEnded,
)
from themis.testing import FakeTransport, json_response

pytestmark = pytest.mark.medium


@pytest.fixture
def db(endpoint: str, namespace: str) -> Any:
    with ThemisClient(endpoint, namespace) as client:
        yield client


def random_object(rng: random.Random, depth: int = 2) -> dict[str, Any]:
    def value() -> Any:
        return random_object(rng, depth - 1) if depth and rng.random() < 0.5 else rng.choice([None, 1, [None]])

    return {name: value() for name in "ab" if rng.random() < 0.7}


def play(handle: Any, steps: list[tuple[Any, ...]]) -> list[Any]:
    return [bare(result) if op == "get" else None for op, *args in steps for result in [getattr(handle, op)(*args)]]


@pytest.mark.slow
def test_a_transaction_does_what_the_same_plain_calls_do(db: ThemisClient) -> None:
    """The model is the server itself, with its own merge patch."""
    rng, failed = random.Random(1), 0
    for number in range(120):
        key, before = f"k{number}", random_object(rng) if rng.random() < 0.9 else None
        ops = rng.choices(["patch", "get", "put", "delete"], [8, 2, 1, 1], k=rng.randint(2, 4))
        steps = [(op, key, random_object(rng)) if op in ("patch", "put") else (op, key) for op in ops]
        if before is not None:
            db.batch_put_by_urn({f"plain/{key}": before, f"buffered/{key}": before}).raise_for_errors()
        try:
            seen = play(db.collection("plain"), steps)
        except EntityNotFound:
            failed += 1
            with pytest.raises(EntityNotFound), db.transaction() as tx:
                play(tx.collection("buffered"), steps)
            assert db.get("document", "buffered", key) == before, steps
        else:
            with db.transaction() as tx:
                assert play(tx.collection("buffered"), steps) == seen, (before, steps)
            assert db.get("document", "buffered", key) == db.get("document", "plain", key), (before, steps)
    assert 0 < failed < 60


def test_sixteen_clients_all_get_through_on_two_hot_keys(db: ThemisClient, endpoint: str) -> None:
    db.collection("accounts").put_many({"a": {"n": 0}, "b": {"n": 0}})

    def transfer(tx: Any) -> int:
        a, b = tx.collection("accounts").get("a"), tx.collection("accounts").get("b")
        assert a["n"] + b["n"] == 0  # fails on a torn read, which must be rerun
        tx.collection("accounts").put("a", {"n": a["n"] - 1})
        tx.collection("accounts").put("b", {"n": b["n"] + 1})
        return b["n"]

    def work(_: int) -> list[int]:
        with ThemisClient(endpoint, db.namespace) as client:
            return [client.run_transaction(transfer) for _ in range(5)]

    with ThreadPoolExecutor(16) as threads:
        assert sorted(seen for each in threads.map(work, range(16)) for seen in each) == list(range(80))
    assert list(db.batch_get("document", "accounts", ["a", "b"])) == [{"n": -80}, {"n": 80}]


def test_tasks_run_transactions_side_by_side_but_not_inside_each_other(endpoint: str, namespace: str) -> None:
    async def increment(tx: Any) -> None:
        counters = tx.collection("counters")
        one, other = await asyncio.gather(counters.get("c"), counters.get("c"))
        assert one == other
        await counters.put("c", {"n": (one or {"n": 0})["n"] + 1})

    async def leave_a_call_running(tx: Any) -> None:
        await tx.collection("counters").put("c", {})
        running.append(asyncio.create_task(tx.collection("counters").get("d")))
        await asyncio.sleep(0)

    async def main() -> None:
        async with AsyncThemisClient(endpoint, namespace) as db:
            await asyncio.gather(*[db.run_transaction(increment) for _ in range(8)])
            with pytest.raises(ConfigurationError, match="nested"):
                await db.run_transaction(lambda _: db.run_transaction(increment))
            with pytest.raises(ConfigurationError, match="async def"):
                await db.run_transaction(lambda _: None)
            with pytest.raises(ConfigurationError, match="still running"):
                await db.run_transaction(leave_a_call_running)
            await running[0]
            assert await db.get("document", "counters", "c") == {"n": 8}

    running: list[asyncio.Task[Any]] = []
    asyncio.run(main())


def test_documents_are_copied_both_ways(db: ThemisClient) -> None:
    db.put("document", "things", "read", {"list": [1]})
    written = {"list": [2]}
    with db.transaction() as tx:
        things = tx.collection("things")
        things.put("written", written)
        for document in (written, things.get("read"), *things.get_many(["read", "written"])):
            document["list"].append(0)
        assert list(map(bare, things.get_many(["read", "written"]))) == [{"list": [1]}, {"list": [2]}]
    assert db.get("document", "things", "written") == {"list": [2]}


def test_merging_in_the_client_loses_no_digit(db: ThemisClient) -> None:
    @dataclass
    class Price:
        amount: Decimal

    price = Price(Decimal("0.12345678901234567890123"))
    db.put("document", "prices", "p", price)
    with db.transaction() as tx:
        tx.collection("prices").get_many(["p"])
        tx.collection("prices").patch("p", {"o": None})
        tx.collection("prices").patch("p", {"o": {}})
        assert tx.collection("prices", Price).get("p") == price
    assert db.get("document", "prices", "p", type=Price) == price


def test_no_run_begins_after_max_elapsed(db: ThemisClient) -> None:
    def always_stale(tx: Any) -> None:
        tx.collection("things").get_many(["a", "b"])
        db.put("document", "things", "a", {})

    with pytest.raises(TransactionConflict) as caught:
        db.run_transaction(always_stale, max_elapsed=1e-9)
    assert "after attempt 1; raise max_elapsed" in caught.value.__notes__[0]


@pytest.mark.slow
def test_misuse_is_refused_and_sends_nothing() -> None:
    async def coroutine(_: Any) -> None: ...

    transport = FakeTransport(lambda _: json_response(200, {}))
    with ThemisClient("http://fake", transport=transport) as db:
        with db.transaction() as tx:
            things = tx.collection("things")
            with pytest.raises(ConfigurationError, match="nested"):
                db.with_options(timeout=1).run_transaction(lambda _: None)
        for late in (lambda: things.put("a", {}), lambda: tx.collection("things").get("a"), tx.__enter__, tx.commit):
            with pytest.raises(TransactionEnded):
                late()
        for end in (lambda tx: tx.commit(), lambda tx: tx.rollback()):
            with pytest.raises(ConfigurationError, match="the function of a transaction cannot call"):
                db.run_transaction(end)
        with pytest.raises(ConfigurationError, match="cascades must be one of"):
            db.transaction(cascades=None)
        with pytest.raises(ConfigurationError, match="AsyncThemisClient"):
            db.run_transaction(coroutine)
        with pytest.raises(ConfigurationError, match="generator"):
            db.run_transaction(lambda tx: (yield tx.collection("things").delete("a")))
        with pytest.raises(ConfigurationError, match="query_idempotency_key"):
            db.with_options(query_idempotency_key="once").transaction()
        with pytest.raises(ConfigurationError, match="max_attempts"):
            db.run_transaction(print, max_attempts=0)
    assert transport.requests == []


@pytest.mark.slow
def test_more_reads_than_a_commit_can_validate_are_refused(db: ThemisClient) -> None:
    with pytest.raises(TooLarge, match="20,001 entities read"), db.transaction() as tx:
        tx.collection("things").get_many(map(str, range(20_001)))


def test_a_single_attempt_ends_with_commit_or_rollback(db: ThemisClient) -> None:
    first, second = db.transaction(), db.transaction()
    for tx in (first, second):
        tx.collection("things").insert({"_key": "a", "is_first": tx is first})
    first.commit()
    first.rollback()
    with pytest.raises(TransactionConflict):
        second.commit()
    with db.transaction() as tx:
        tx.collection("things").delete("a")
        tx.rollback()
    assert db.get("document", "things", "a") == {"is_first": True}


async def test_a_rollback_that_is_never_awaited_does_not_commit(endpoint: str, namespace: str) -> None:
    async def forget(db: AsyncThemisClient) -> None:
        async with db.transaction() as tx:
            await tx.collection("things").put("a", {})
            tx.rollback()

    async with AsyncThemisClient(endpoint, namespace) as db:
        with pytest.raises(ConfigurationError, match=r"rollback\(\) was never awaited"):
            await forget(db)
        tx = db.transaction()
        await tx.collection("things").put("b", {})
        await tx.commit()
        assert await db.query("FOR t IN things RETURN t._key") == ["b"]


def test_a_handle_brings_its_model_into_a_transaction(db: ThemisClient) -> None:
    db.create_collection("old", "vector")
    for name in ("old", "new"):
        with db.transaction() as tx:
            tx.collection(db.collection(name, model="relational")).put("a", {})
    assert {each.name: each.model for each in db.list_collections()} == {"old": "vector", "new": "relational"}
