"""The five transactions (clauses 2.4 to 2.8) in AQL. `transactions.sql` has the same steps for PostgreSQL."""

from __future__ import annotations

import time
from collections.abc import Awaitable, Callable
from random import Random
from typing import Final, NamedTuple

from benchmarks.tpcc.data import DISTRICTS, Scale, key, nonuniform
from themis import AsyncTransaction


class UnknownItemError(Exception):
    """Rolls back one New-Order in a hundred."""


class Terminal:
    """One attempt at a transaction for the warehouse `w`. Attempts with the same seed have the same input."""

    def __init__(self, tx: AsyncTransaction, scale: Scale, w: int, seed: int) -> None:
        self._tx = tx
        self._scale = scale
        self._chance = Random(seed)
        self._w = w
        self._d = self._chance.randint(1, DISTRICTS)

    async def new_order(self) -> None:
        """Enter an order of 5 to 15 lines, and take them from the stock."""
        tx, chance, w, d = self._tx, self._chance, self._w, self._d
        c = nonuniform(chance, self._scale.customers)
        lines = [
            {"i": nonuniform(chance, self._scale.items), "supply_w": self._warehouse(0.01)}
            | {"quantity": chance.randint(1, 10)}
            for _ in range(chance.randint(5, 15))
        ]
        if chance.random() < 0.01:
            lines[0]["i"] = 0
        await tx.query(
            """FOR w IN warehouse FILTER w._key == @warehouse FOR c IN customer FILTER c._key == @customer
               RETURN [w.tax, c.discount, c.last_name, c.credit]""",
            warehouse=key(w),
            customer=key(w, d, c),
        )
        ((o, _),) = await tx.query(
            """FOR d IN district FILTER d._key == @key
               UPDATE d WITH {next_o: d.next_o + 1} IN district RETURN [OLD.next_o, OLD.tax]""",
            key=key(w, d),
        )
        items = await tx.query("FOR i IN item FILTER i._key IN @keys RETURN i", keys=[key(line["i"]) for line in lines])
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
            lines=lines,
            w=w,
            d=d,
        )
        order, infos = {"w": w, "d": d, "o": o}, dict(stock)
        head = {"c": c, "entered": int(time.time()), "carrier": None, "line_count": len(lines)}
        await tx.put("document", "orders", key(w, d, o), order | head)
        await tx.put("document", "new_order", key(w, d, o), order)
        for number, line in enumerate(lines, start=1):
            amount, info = line["quantity"] * prices[line["i"]], infos[key(line["supply_w"], line["i"])]
            row = {**order, "number": number, **line, "amount": amount, "delivered": None, "info": info}
            await tx.put("document", "order_line", key(w, d, o, number), row)

    async def payment(self) -> None:
        """Book a customer's payment."""
        tx, w, d = self._tx, self._w, self._d
        amount, c_w = self._chance.randint(100, 500_000), self._warehouse(0.15)
        c_d = d if c_w == w else self._chance.randint(1, DISTRICTS)
        names = []
        for table, site in (("warehouse", key(w)), ("district", key(w, d))):
            ((name, _),) = await tx.query(
                """FOR s IN @@table FILTER s._key == @key
                   UPDATE s WITH {ytd: s.ytd + @amount} IN @@table RETURN [s.name, s.address]""",
                {"@table": table, "key": site, "amount": amount},
            )
            names.append(name)
        c = await self._customer(c_w, c_d)
        await tx.query(
            """FOR c IN customer FILTER c._key == @key
               UPDATE c WITH {
                 balance: c.balance - @amount, ytd: c.ytd + @amount, payment_count: c.payment_count + 1,
                 data: c.credit == "BC" ? LEFT(CONCAT_SEPARATOR(" ", c.c, c.d, c.w, @amount, c.data), 500) : c.data
               } IN customer
               RETURN [c.first_name, c.last_name, c.address, NEW.balance]""",
            key=key(c_w, c_d, c),
            amount=amount,
        )
        row = {"w": w, "d": d, "c_w": c_w, "c_d": c_d, "c": c, "amount": amount, "paid": int(time.time())}
        await tx.put("document", "history", key(self._chance.getrandbits(96)), {**row, "data": " ".join(names)})

    async def order_status(self) -> None:
        """Read a customer's last order."""
        tx, w, d = self._tx, self._w, self._d
        c = await self._customer(w, d)
        await tx.get("document", "customer", key(w, d, c))
        (order,) = await tx.query(
            "FOR o IN orders FILTER o.w == @w && o.d == @d && o.c == @c SORT o.o DESC LIMIT 1 RETURN o", w=w, d=d, c=c
        )
        await tx.query(
            "FOR l IN order_line FILTER l.w == @w && l.d == @d && l.o == @o RETURN l", w=w, d=d, o=order["o"]
        )

    async def delivery(self) -> None:
        """Deliver the oldest new order of each district."""
        tx, w = self._tx, self._w
        oldest = await tx.query(
            """LET oldest = (
                 FOR d IN 1..@districts
                 RETURN FIRST(FOR n IN new_order FILTER n.w == @w && n.d == d SORT n.o LIMIT 1 RETURN n))
               FOR n IN oldest FILTER n != null REMOVE n IN new_order RETURN CONCAT_SEPARATOR("-", n.w, n.d, n.o)""",
            w=w,
            districts=DISTRICTS,
        )
        orders = await tx.query(
            "FOR key IN @keys UPDATE key WITH {carrier: @carrier} IN orders RETURN KEEP(NEW, 'd', 'o', 'c')",
            keys=oldest,
            carrier=self._chance.randint(1, 10),
        )
        bills = await tx.query(
            """FOR o IN @orders FOR l IN order_line FILTER l.w == @w && l.d == o.d && l.o == o.o
               UPDATE l WITH {delivered: @now} IN order_line
               COLLECT d = o.d, c = o.c AGGREGATE amount = SUM(l.amount)
               RETURN {customer: CONCAT_SEPARATOR("-", @w, d, c), amount}""",
            orders=orders,
            w=w,
            now=int(time.time()),
        )
        await tx.query(
            """FOR bill IN @bills FOR c IN customer FILTER c._key == bill.customer
               UPDATE c WITH {balance: c.balance + bill.amount, delivery_count: c.delivery_count + 1} IN customer""",
            bills=bills,
        )

    async def stock_level(self) -> None:
        """Count the items of the last 20 orders that are running out."""
        tx, w, d = self._tx, self._w, self._d
        (next_o,) = await tx.query("FOR d IN district FILTER d._key == @key RETURN d.next_o", key=key(w, d))
        await tx.query(
            """FOR l IN order_line FILTER l.w == @w && l.d == @d && l.o >= @next_o - 20 && l.o < @next_o
               COLLECT i = l.i
               FOR s IN stock FILTER s._key == CONCAT(@w, "-", i) && s.quantity < @threshold
               COLLECT WITH COUNT INTO low RETURN low""",
            w=w,
            d=d,
            next_o=next_o,
            threshold=self._chance.randint(10, 20),
        )

    async def _customer(self, w: int, d: int) -> int:
        """Choose a customer by number, or the middle one of those with a last name."""
        if self._chance.random() >= 0.6:
            return nonuniform(self._chance, self._scale.customers)
        found = await self._tx.query(
            "FOR c IN customer FILTER c.w == @w && c.d == @d && c.last_name == @name SORT c.first_name RETURN c.c",
            w=w,
            d=d,
            name=f"name{nonuniform(self._chance, self._scale.names)}",
        )
        return int(found[(len(found) - 1) // 2])

    def _warehouse(self, remote_share: float) -> int:
        if self._chance.random() >= remote_share:
            return self._w
        return (self._w + self._chance.randrange(self._scale.warehouses - 1)) % self._scale.warehouses + 1


class Profile(NamedTuple):
    """A kind of transaction, and its share of the mix."""

    name: str
    percent: int
    run: Callable[[Terminal], Awaitable[None]]
    read_only: bool = False


NEW_ORDER: Final = Profile("New-Order", 45, Terminal.new_order)
PAYMENT: Final = Profile("Payment", 43, Terminal.payment)
MIX: Final = (
    NEW_ORDER,
    PAYMENT,
    Profile("Order-Status", 4, Terminal.order_status, read_only=True),
    Profile("Delivery", 4, Terminal.delivery),
    Profile("Stock-Level", 4, Terminal.stock_level, read_only=True),
)
