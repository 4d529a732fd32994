"""Writes, transactions and index builds. Each task reads back what it wrote."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from functools import partial
from typing import Final

from benchmarks.features import data
from benchmarks.features.calls import DB, Call, Handle
from benchmarks.features.data import CHANGING_ORDERS, CUSTOMERS, Document
from benchmarks.features.trial import Task, Trial

_SCRIPT: Final = """
    LET first = DOCUMENT(changing_orders, @first);
    UPDATE first WITH {mark: @mark} IN changing_orders;
    UPDATE @second WITH {mark: @mark} IN changing_orders;
    RETURN first"""
_IN_TRANSACTION: Final = 20
"""A large transaction writes one in so many documents."""


def _check_marked(trial: Trial, orders: Handle, marked: Sequence[Document]) -> None:
    keys = [order["_key"] for order in marked]
    trial.do(orders.get_many(keys).returns([order | {"mark": trial.number} for order in marked]))


def _new_orders(trial: Trial) -> list[Document]:
    return [order | {"_key": f"{order['_key']}-{trial.number}"} for order in trial.pick(data.orders(trial.size))]


def _insert(trial: Trial) -> None:
    orders, new = trial.stored(CHANGING_ORDERS), _new_orders(trial)
    trial.time([orders.insert(order) for order in new])
    trial.do(orders.delete_many([order["_key"] for order in new]).returns(len(new)))


def _delete(trial: Trial) -> None:
    orders, new = trial.stored(CHANGING_ORDERS), _new_orders(trial)
    trial.fill(orders, new)
    trial.time([orders.delete(order["_key"]).returns(True) for order in new])
    trial.do(orders.count().returns(trial.size))


def _put(orders: Handle, order: Document, mark: int) -> Call:
    return orders.put(order["_key"], order | {"mark": mark})


def _patch(orders: Handle, order: Document, mark: int) -> Call:
    return orders.patch(order["_key"], {"mark": mark})


def _update(orders: Handle, order: Document, mark: int) -> Call:
    return orders.update(order["_key"], set={"mark": mark}).returns(order | {"mark": mark})


def _update_by_index(orders: Handle, order: Document, mark: int) -> Call:
    return orders.update_where({"customer": order["customer"], "n": order["n"]}, set={"mark": mark}).returns(1)


def _mark_each(write: Callable[[Handle, Document, int], Call], trial: Trial) -> None:
    orders, picked = trial.stored(CHANGING_ORDERS), trial.pick(data.orders(trial.size))
    trial.time([write(orders, order, trial.number) for order in picked])
    _check_marked(trial, orders, picked)


def _transfers(trial: Trial, *, as_script: bool) -> None:
    orders, picked, mark = trial.stored(CHANGING_ORDERS), trial.pick(data.orders(trial.size)), trial.number
    calls = []
    for first, second in zip(picked[::2], picked[1::2], strict=True):
        steps = orders.get(first["_key"]), _patch(orders, first, mark), _patch(orders, second, mark)
        call = DB.transaction(*steps).returns([first], lambda answers: answers[:1])
        script = DB.run_script(_SCRIPT, {"first": first["_key"], "second": second["_key"], "mark": mark})
        calls.append(script.returns([first]).beside(call) if as_script else call)
    trial.time(calls)
    _check_marked(trial, orders, picked)


def _large_transaction(trial: Trial, *, updates: bool) -> None:
    orders, some = trial.stored(CHANGING_ORDERS), data.orders(trial.size)[::_IN_TRANSACTION]
    if updates:
        steps = [orders.update_many({order["_key"]: {"set": {"mark": trial.number}} for order in some})]
    else:
        steps = [_put(orders, order, trial.number) for order in some]
    trial.time([DB.transaction(*steps)])
    _check_marked(trial, orders, some)


def _next_value(trial: Trial) -> None:
    count = len(trial.pick(range(trial.size)))
    trial.time([DB.next_value(f"sequence{trial.number}").returns(n + 1) for n in range(count)])


def _put_many(trial: Trial) -> None:
    _load(trial, trial.create_scratch())


def _put_many_unique(trial: Trial) -> None:
    trial.do(trial.scratch.create_index(["email"], unique=True))
    _load(trial, trial.scratch)


def _put_many_children(trial: Trial) -> None:
    scratch = trial.create_scratch()
    trial.do(DB.add_foreign_key(scratch.name, "customer", trial.stored(CUSTOMERS).name))
    _load(trial, scratch)


def _load(trial: Trial, handle: Handle) -> None:
    orders = data.orders(trial.size)
    trial.time([handle.put_many(orders).returns(trial.size)])
    trial.do(handle.count().returns(trial.size))
    trial.do(handle.get(orders[-1]["_key"]).returns(orders[-1]))


def _replace_many(trial: Trial) -> None:
    orders, some = trial.stored(CHANGING_ORDERS), data.orders(trial.size)[::4]
    marked = [order | {"mark": trial.number} for order in some]
    trial.time([orders.put_many(marked).beside(orders.replace_many(marked)).returns(len(some))])
    _check_marked(trial, orders, some)


def _update_where(trial: Trial) -> None:
    orders, paid = trial.stored(CHANGING_ORDERS), _paid(trial)
    trial.time([orders.update_where({"state": "paid"}, set={"mark": trial.number}).returns(len(paid))])
    _check_marked(trial, orders, paid)


def _paid(trial: Trial) -> list[Document]:
    return [order for order in data.orders(trial.size) if order["state"] == "paid"]


def _delete_paid(trial: Trial, *, by_filter: bool) -> None:
    orders, paid = trial.stored(CHANGING_ORDERS), _paid(trial)
    call = orders.delete_where({"state": "paid"}) if by_filter else orders.delete_many([one["_key"] for one in paid])
    trial.time([call.returns(len(paid))])
    trial.do(orders.count().returns(trial.size - len(paid)))
    trial.fill(orders, paid)


def _create_index(trial: Trial, *, unique: bool) -> None:
    payments = data.payments(trial.size)
    trial.fill(trial.scratch, payments)
    trial.time([trial.scratch.create_index(["email"], unique=unique)])
    trial.do(trial.scratch.find({"email": payments[-1]["email"]}).returns(payments[-1:]))


TASKS: Final = (
    Task("insert", "short", _insert),
    Task("put", "short", partial(_mark_each, _put)),
    Task("patch", "short", partial(_mark_each, _patch)),
    Task("update", "short", partial(_mark_each, _update)),
    Task("update_where by index", "short", partial(_mark_each, _update_by_index)),
    Task("delete", "short", _delete),
    Task("transaction of a read and two patches", "short", partial(_transfers, as_script=False)),
    Task("run_script of the same", "short", partial(_transfers, as_script=True)),
    Task("next_value", "short", _next_value),
    Task("put_many", "bulk", _put_many),
    Task("put_many with a unique index", "bulk", _put_many_unique),
    Task("put_many with a foreign key, which MongoDB does not check", "bulk", _put_many_children),
    Task("put_many over a quarter of all", "bulk", _replace_many),
    Task("update_where, a fifth of all", "bulk", _update_where),
    Task("delete_where, a fifth of all", "bulk", partial(_delete_paid, by_filter=True)),
    Task("delete_many, a fifth of all", "bulk", partial(_delete_paid, by_filter=False)),
    Task("transaction of puts, 5% of all", "bulk", partial(_large_transaction, updates=False)),
    Task("transaction of update_many, 5% of all", "bulk", partial(_large_transaction, updates=True)),
    Task("create_index", "bulk", partial(_create_index, unique=False)),
    Task("create_index, unique", "bulk", partial(_create_index, unique=True)),
)
