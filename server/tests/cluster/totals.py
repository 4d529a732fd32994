"""Adds up the balances of the collection `accounts` through every kind of strong read."""

from __future__ import annotations

from collections.abc import Sequence

from themis import ThemisClient

_QUERIES = (
    "RETURN SUM(FOR a IN accounts RETURN a.balance)",
    "FOR a IN accounts COLLECT AGGREGATE total = SUM(a.balance) RETURN total",
    "FOR a IN accounts RETURN a.balance",
    "FOR a IN accounts SORT a.balance RETURN a.balance",
    "FOR a IN DOCUMENT(accounts, @keys) RETURN a.balance",
    "FOR a IN accounts FOR b IN accounts FILTER b._key == a._key RETURN a.n % 2 ? a.balance : b.balance",
    "INSERT {total: SUM(FOR a IN accounts RETURN a.balance)} INTO reports RETURN NEW.total",
)


def totals(db: ThemisClient, keys: Sequence[str]) -> set[int]:
    """Return the distinct totals. Each query runs on a worker, inline, and with a cursor."""
    accounts = db.collection("accounts")
    found = [
        accounts.get_many(keys),
        accounts.find(),
        accounts.find({"n": {"$gte": 0}}, sort="n"),
        list(accounts.iterate()),
        [entity.doc for entity in db.iterate("accounts")],
    ]
    sums = {sum(account["balance"] for account in some) for some in found}
    for text in _QUERIES:
        params = {"keys": list(keys)} if "@keys" in text else {}
        sums |= {sum(db.with_options(batch_size=size).query(text, params)) for size in (1000, 1000, 2)}
    return sums
