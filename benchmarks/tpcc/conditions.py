"""The consistency conditions of clause 3.3.2, evaluated outside the database on all of its rows."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Mapping
from typing import TypeAlias

from benchmarks.tpcc.data import Row, Scale, Tables

_Totals: TypeAlias = Mapping[tuple[int, ...], int]


def violations(tables: Tables, scale: Scale) -> list[str]:
    """Return one line for each condition that does not hold, with an example."""
    found = []
    for condition, left, right in _equations(tables, scale):
        if wrong := [group for group in left.keys() | right.keys() if left.get(group, 0) != right.get(group, 0)]:
            first = min(wrong)
            found.append(f"condition {condition}: {left.get(first, 0)} is not {right.get(first, 0)} for {first}")
    return found


def _equations(tables: Tables, scale: Scale) -> Iterator[tuple[str, _Totals, _Totals]]:
    districts, customers, history = tables["district"], tables["customer"], tables["history"]
    orders, new, lines = tables["orders"], tables["new_order"], tables["order_line"]
    warehouse_ytd = _totals(tables["warehouse"], "w", "ytd")
    yield "1", warehouse_ytd, _totals(districts, "w", "ytd")

    last: _Totals = {(row["w"], row["d"]): row["next_o"] - 1 for row in districts}
    newest = _totals(new, "w d", "o", max)
    yield "2", last, _totals(orders, "w d", "o", max)
    yield "2", last, {**last, **newest}
    yield "3", _totals(new, "w d", "o", lambda numbers: max(numbers) - min(numbers) + 1), _counts(new, "w d")
    yield "4", _totals(orders, "w d", "line_count"), _counts(lines, "w d")

    open_orders = [row for row in orders if row["carrier"] is None]
    open_lines = [row for row in lines if row["delivered"] is None]
    yield "5", _counts(open_orders, "w d o"), _counts(new, "w d o")
    yield "6", _totals(orders, "w d o", "line_count"), _counts(lines, "w d o")
    yield "7", _totals(open_orders, "w d o", "line_count"), _counts(open_lines, "w d o")
    yield "8", warehouse_ytd, _totals(history, "w", "amount")
    yield "9", _totals(districts, "w d", "ytd"), _totals(history, "w d", "amount")

    amounts = _totals([row for row in lines if row["delivered"] is not None], "w d o", "amount")
    bills = [{**row, "amount": amounts.get((row["w"], row["d"], row["o"]), 0)} for row in orders]
    billed, balances = _totals(bills, "w d c", "amount"), _totals(customers, "w d c", "balance")
    yield "10", _add(balances, _totals(history, "c_w c_d c", "amount")), billed
    # The standard's form of this condition holds only until the first Delivery.
    delivered = _add(dict.fromkeys(last, scale.delivered), _totals(customers, "w d", "delivery_count"))
    yield "11", _counts(orders, "w d"), _add(_counts(new, "w d"), delivered)
    yield "12", _add(balances, _totals(customers, "w d c", "ytd")), billed

    # None of the twelve would notice a lost update of the stock.
    sold = [row for row in lines if row["o"] > scale.customers]
    yield "stock", _totals(tables["stock"], "w i", "ytd"), _totals(sold, "supply_w i", "quantity")


def _totals(rows: Iterable[Row], group_by: str, column: str, aggregate: Callable[[list[int]], int] = sum) -> _Totals:
    groups, names = defaultdict[tuple[int, ...], list[int]](list), group_by.split()
    for row in rows:
        groups[tuple([row[name] for name in names])].append(row[column])
    return {group: aggregate(values) for group, values in groups.items()}


def _counts(rows: Iterable[Row], group_by: str) -> _Totals:
    return _totals(rows, group_by, "w", len)


def _add(one: _Totals, other: _Totals) -> _Totals:
    return {group: one.get(group, 0) + other.get(group, 0) for group in one.keys() | other.keys()}
