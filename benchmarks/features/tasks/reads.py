"""Reads by key, by filter and in AQL, and the change feed."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Callable, Sequence
from functools import partial
from operator import itemgetter
from typing import Any, Final

from benchmarks.features import data
from benchmarks.features.calls import DB, Call, by_key
from benchmarks.features.data import CUSTOMERS, ORDERS, PAYMENTS, PER_CUSTOMER, Document
from benchmarks.features.trial import PYTHON, Task, Trial

_PAGE: Final = 20
_SCANS: Final = 4
"""The calls per round of a scan with a small result, so that preparing the statement does not dominate."""
_OF_CUSTOMER: Final = "FOR o IN orders FILTER o.customer == @customer"


def _get(trial: Trial) -> None:
    orders = trial.stored(ORDERS)
    calls = [orders.get(order["_key"]).returns(order) for order in trial.pick(data.orders(trial.size))]
    trial.time(calls * 15)  # as the first task, it also warms up the compilers of JavaScript and Java


def _get_many(trial: Trial) -> None:
    wanted = data.orders(trial.size)[::2]
    trial.time([trial.stored(ORDERS).get_many([order["_key"] for order in wanted]).returns(wanted)])


def _for_customers(trial: Trial, call: Callable[[str, list[Document]], Call]) -> None:
    """Time a call for some customers, given their key and their orders."""
    orders, count = data.orders(trial.size), trial.size // PER_CUSTOMER
    trial.stored(ORDERS)
    trial.time([call(data.key(n), orders[n::count]) for n in trial.pick(range(count))])


def _find(trial: Trial) -> None:
    orders = trial.stored(ORDERS)
    _for_customers(trial, lambda customer, own: orders.find({"customer": customer}).returns(own, by_key))


def _find_one(trial: Trial) -> None:
    orders = trial.stored(ORDERS)
    _for_customers(trial, lambda customer, own: orders.find_one({"customer": customer}, sort=["-n"]).returns(own[-1]))


def _count_by_index(trial: Trial) -> None:
    orders = trial.stored(ORDERS)
    _for_customers(trial, lambda customer, own: orders.count({"customer": customer}).returns(len(own)))


def _find_page(trial: Trial) -> None:
    orders, totals = trial.stored(ORDERS), sorted(order["total"] for order in data.orders(trial.size))
    trial.time(
        [
            orders.find({"total": {"$gte": low}}, sort=["total"], limit=_PAGE).returns(
                [{"total": total} for total in totals[totals.index(low) :][:_PAGE]]
            )
            for low in trial.pick(totals)
        ]
    )


def _find_by_scan(trial: Trial) -> None:
    orders = trial.stored(ORDERS)
    in_oslo = [order for order in data.orders(trial.size) if order["address"]["city"] == "Oslo"]
    trial.time(
        [
            orders.find({"address.city": "Oslo", "tags": tag}).returns(
                [order for order in in_oslo if tag in order["tags"]], by_key
            )
            for tag in data.words()[:_SCANS]
        ]
    )


def _find_top(trial: Trial) -> None:
    wanted = sorted(data.orders(trial.size), key=itemgetter("email"))[:_PAGE]
    trial.time([trial.stored(ORDERS).find({}, sort=["email"], limit=_PAGE).returns(wanted)] * _SCANS)


def _find_fields(trial: Trial) -> None:
    wanted = [{name: order[name] for name in ("_key", "email", "total")} for order in data.orders(trial.size)]
    trial.time([trial.stored(ORDERS).find({}, fields=["email", "total"]).returns(wanted, by_key)])


def _count_by_scan(trial: Trial) -> None:
    orders, counts = trial.stored(ORDERS), Counter(order["state"] for order in data.orders(trial.size))
    trial.time([orders.count({"state": state}).returns(count) for state, count in counts.items()])


def _count_all(trial: Trial) -> None:
    trial.time([trial.stored(ORDERS).count().returns(trial.size)] * _SCANS)


def _iterate(trial: Trial) -> None:
    trial.time([trial.stored(ORDERS).iterate({}).returns(data.orders(trial.size), by_key)])


def _query_by_index(trial: Trial) -> None:
    orders = trial.stored(ORDERS)
    _for_customers(
        trial,
        lambda customer, own: (
            DB.query(f"{_OF_CUSTOMER} COLLECT AGGREGATE total = SUM(o.total) RETURN {{total}}", {"customer": customer})
            .beside(orders.aggregate([{"$match": {"customer": customer}}, _sum_by(None)]))
            .returns([{"total": sum(order["total"] for order in own)}])
        ),
    )


def _sum_by(group: str | None) -> Document:
    return {"$group": {"_id": group, "total": {"$sum": "$total"}}}


def _query_groups(language: str, trial: Trial) -> None:
    totals: dict[str, float] = defaultdict(float)
    for order in data.orders(trial.size):
        totals[order["customer"]] += order["total"]
    text = "FOR o IN orders COLLECT key = o.customer AGGREGATE total = SUM(o.total) RETURN {_key: key, total}"
    in_sql = "SELECT customer AS _key, sum(total) AS total FROM orders GROUP BY customer"
    call = DB.sql(in_sql) if language == "sql" else DB.query(text, {})
    call = call.beside(trial.stored(ORDERS).aggregate([_sum_by("$customer")]))
    trial.time(
        [call.returns([{"_key": key, "total": total} for key, total in sorted(totals.items())], by_key)] * _SCANS
    )


def _query_join(trial: Trial) -> None:
    names = {customer["_key"]: customer["name"] for customer in data.customers(trial.size)}
    paid = [order for order in data.orders(trial.size) if order["state"] == "paid"]
    text = """FOR o IN orders FILTER o.state == "paid" FOR c IN customers FILTER c._key == o.customer
              RETURN {_key: o._key, name: c.name}"""
    lookup = {"from": trial.stored(CUSTOMERS).name, "localField": "customer", "foreignField": "_id", "as": "c"}
    pipeline = [{"$match": {"state": "paid"}}, {"$lookup": lookup}, {"$project": {"name": {"$first": "$c.name"}}}]
    call = DB.query(text, {}).beside(trial.stored(ORDERS).aggregate(pipeline))
    trial.time([call.returns([{"_key": order["_key"], "name": names[order["customer"]]} for order in paid], by_key)])


def _stream(trial: Trial) -> None:
    call = DB.stream("FOR o IN orders SORT o.n DESC RETURN o", {})
    peer = trial.stored(ORDERS).aggregate([{"$sort": {"n": -1}}])
    trial.time([call.beside(peer).returns(data.orders(trial.size)[::-1])])


def _explain(trial: Trial) -> None:
    orders = trial.stored(ORDERS)
    _for_customers(
        trial,
        lambda customer, _own: (
            DB.explain(f"{_OF_CUSTOMER} RETURN o", {"customer": customer})
            .returns(True, lambda plan: "index" in plan.lower())
            .beside(orders.explain({"customer": customer}).returns(True, lambda plan: "IXSCAN" in plan))
        ),
    )


def _frame(method: str, trial: Trial) -> None:
    call = Call(None, method, ("FOR p IN payments RETURN p", {}))
    peer = Call(trial.stored(PAYMENTS).name, method)
    trial.time([call.beside(peer).returns(data.payments(trial.size), by_key)])


def _as_documents(changes: Sequence[Any]) -> list[Document]:
    return by_key(change["document"] | {"_key": change["key"]} for change in changes)


def _list_changes(trial: Trial) -> None:
    orders, wanted = trial.stored(ORDERS), data.orders(trial.size)
    call = orders.changes(since="start", follow=False).returns(wanted, _as_documents)
    trial.time([call.beside(orders.iterate({}).returns(wanted, by_key))])


def _follow_changes(trial: Trial) -> None:
    scratch, written = trial.create_scratch(), data.orders(trial.size)[::4]
    position = trial.do(scratch.position())
    trial.fill(scratch, written)
    call = DB.changes([scratch.name], since=position, follow=False).beside(scratch.watch(position, len(written)))
    trial.time([call.returns(written, _as_documents)])


TASKS: Final = (
    Task("get", "short", _get),
    Task("find by index", "short", _find),
    Task("find a sorted page by index", "short", _find_page),
    Task("find_one by index", "short", _find_one),
    Task("count by index", "short", _count_by_index),
    Task("query a sum by index", "short", _query_by_index),
    Task("explain", "short", _explain),
    Task("get_many, half of all", "bulk", _get_many),
    Task("find by scan", "bulk", _find_by_scan),
    Task("find the first 20 by scan", "bulk", _find_top),
    Task("find two fields of all", "bulk", _find_fields),
    Task("count by scan", "bulk", _count_by_scan),
    Task("count all", "bulk", _count_all),
    Task("iterate", "bulk", _iterate),
    Task("query groups", "bulk", partial(_query_groups, "aql")),
    Task("sql groups", "bulk", partial(_query_groups, "sql")),
    Task("query a join", "bulk", _query_join),
    Task("stream, sorted", "bulk", _stream),
    *(
        Task(method, "bulk", partial(_frame, method), sdks=(PYTHON,))
        for method in ("query_arrow", "query_pandas", "query_polars")
    ),
    Task("changes, the first listing", "bulk", _list_changes),
    Task("changes, a quarter of all", "bulk", _follow_changes),
)
