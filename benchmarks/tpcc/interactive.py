"""The five transactions (clauses 2.4 to 2.8) with a request for each step. `transactions.sql` is PostgreSQL's form."""

from __future__ import annotations

from benchmarks.tpcc.data import DISTRICTS, Row, key
from themis import AsyncDatabaseTransaction


class UnknownItemError(Exception):
    """Rolls back one New-Order in a hundred."""


async def new_order(tx: AsyncDatabaseTransaction, *, w: int, d: int, c: int, lines: list[Row], now: int) -> None:
    """Enter an order, and take its lines from the stock."""
    await tx.query(
        """FOR w IN warehouse FILTER w._key == @warehouse FOR c IN customer FILTER c._key == @customer
           RETURN [w.tax, c.discount, c.last_name, c.credit]""",
        {"warehouse": key(w), "customer": key(w, d, c)},
    )
    ((o, _),) = await tx.query(
        """FOR d IN district FILTER d._key == @key
           UPDATE d WITH {next_o: d.next_o + 1} IN district RETURN [OLD.next_o, OLD.tax]""",
        {"key": key(w, d)},
    )
    items = await tx.query(
        "FOR i IN item FILTER i._key IN @keys RETURN i", {"keys": [key(line["i"]) for line in lines]}
    )
    prices = {item["i"]: item["price"] for item in items}
    if any(line["i"] not in prices for line in lines):
        raise UnknownItemError
    stock = await tx.query(
        """FOR line IN @lines
           COLLECT key = CONCAT(line.supply_w, "-", line.i) AGGREGATE sold = SUM(line.quantity), n = COUNT()
           FOR s IN stock FILTER s._key == key
           UPDATE s WITH {
             quantity: s.quantity - sold + (s.quantity - sold < 10 ? 91 : 0), ytd: s.ytd + sold,
             order_count: s.order_count + n, remote_count: s.remote_count + (s.w == @w ? 0 : n)
           } IN stock
           RETURN [key, SUBSTRING(s.info, 24 * (@d - 1), 24)]""",
        {"lines": lines, "w": w, "d": d},
    )
    order, infos = {"w": w, "d": d, "o": o}, dict(stock)
    head = {"c": c, "entered": now, "carrier": None, "line_count": len(lines)}
    await tx.collection("orders").put(key(w, d, o), order | head)
    await tx.collection("new_order").put(key(w, d, o), order)
    for line in lines:
        amount, info = line["quantity"] * prices[line["i"]], infos[key(line["supply_w"], line["i"])]
        row = {**order, **line, "amount": amount, "delivered": None, "info": info}
        await tx.collection("order_line").put(key(w, d, o, line["number"]), row)


async def payment(
    tx: AsyncDatabaseTransaction,
    *,
    w: int,
    d: int,
    c_w: int,
    c_d: int,
    customer: int | str,
    amount: int,
    receipt: str,
    now: int,
) -> None:
    """Book a customer's payment."""
    names = []
    for table, site in (("warehouse", key(w)), ("district", key(w, d))):
        ((name, _),) = await tx.query(
            """FOR s IN @@table FILTER s._key == @key
               UPDATE s WITH {ytd: s.ytd + @amount} IN @@table RETURN [s.name, s.address]""",
            {"@table": table, "key": site, "amount": amount},
        )
        names.append(name)
    c = await _customer(tx, c_w, c_d, customer)
    await tx.query(
        """FOR c IN customer FILTER c._key == @key
           UPDATE c WITH {
             balance: c.balance - @amount, ytd: c.ytd + @amount, payment_count: c.payment_count + 1,
             data: c.credit == "BC" ? LEFT(CONCAT_SEPARATOR(" ", c.c, c.d, c.w, @amount, c.data), 500) : c.data
           } IN customer
           RETURN [c.first_name, c.last_name, c.address, NEW.balance]""",
        {"key": key(c_w, c_d, c), "amount": amount},
    )
    row = {"w": w, "d": d, "c_w": c_w, "c_d": c_d, "c": c, "amount": amount, "paid": now}
    await tx.collection("history").put(receipt, {**row, "data": " ".join(names)})


async def order_status(tx: AsyncDatabaseTransaction, *, c_w: int, c_d: int, customer: int | str) -> None:
    """Read a customer's last order."""
    w, d, c = c_w, c_d, await _customer(tx, c_w, c_d, customer)
    await tx.collection("customer").get(key(w, d, c))
    (order,) = await tx.query(
        "FOR o IN orders FILTER o.w == @w && o.d == @d && o.c == @c SORT o.o DESC LIMIT 1 RETURN o",
        {"w": w, "d": d, "c": c},
    )
    await tx.query(
        "FOR l IN order_line FILTER l.w == @w && l.d == @d && l.o == @o RETURN l", {"w": w, "d": d, "o": order["o"]}
    )


async def delivery(tx: AsyncDatabaseTransaction, *, w: int, carrier: int, now: int) -> None:
    """Deliver the oldest new order of each district."""
    oldest = await tx.query(
        """LET oldest = (
             FOR d IN 1..@districts
             RETURN FIRST(FOR n IN new_order FILTER n.w == @w && n.d == d SORT n.o LIMIT 1 RETURN n))
           FOR n IN oldest FILTER n != null REMOVE n IN new_order RETURN CONCAT_SEPARATOR("-", n.w, n.d, n.o)""",
        {"w": w, "districts": DISTRICTS},
    )
    orders = await tx.query(
        "FOR key IN @keys UPDATE key WITH {carrier: @carrier} IN orders RETURN KEEP(NEW, 'd', 'o', 'c')",
        {"keys": oldest, "carrier": carrier},
    )
    bills = await tx.query(
        """FOR o IN @orders FOR l IN order_line FILTER l.w == @w && l.d == o.d && l.o == o.o
           UPDATE l WITH {delivered: @now} IN order_line
           COLLECT d = o.d, c = o.c AGGREGATE amount = SUM(l.amount)
           RETURN {customer: CONCAT_SEPARATOR("-", @w, d, c), amount}""",
        {"orders": orders, "w": w, "now": now},
    )
    await tx.query(
        """FOR bill IN @bills FOR c IN customer FILTER c._key == bill.customer
           UPDATE c WITH {balance: c.balance + bill.amount, delivery_count: c.delivery_count + 1} IN customer""",
        {"bills": bills},
    )


async def stock_level(tx: AsyncDatabaseTransaction, *, w: int, d: int, threshold: int) -> None:
    """Count the items of the last 20 orders that are running out."""
    (next_o,) = await tx.query("FOR d IN district FILTER d._key == @key RETURN d.next_o", {"key": key(w, d)})
    await tx.query(
        """FOR l IN order_line FILTER l.w == @w && l.d == @d && l.o >= @next_o - 20 && l.o < @next_o
           COLLECT i = l.i
           FOR s IN stock FILTER s._key == CONCAT(@w, "-", i) && s.quantity < @threshold
           COLLECT WITH COUNT INTO low RETURN low""",
        {"w": w, "d": d, "next_o": next_o, "threshold": threshold},
    )


async def _customer(tx: AsyncDatabaseTransaction, w: int, d: int, customer: int | str) -> int:
    """Choose a customer by number, or the middle one of those with a last name."""
    if isinstance(customer, int):
        return customer
    found = await tx.query(
        "FOR c IN customer FILTER c.w == @w && c.d == @d && c.last_name == @name SORT c.first_name RETURN c.c",
        {"w": w, "d": d, "name": customer},
    )
    return int(found[(len(found) - 1) // 2])
