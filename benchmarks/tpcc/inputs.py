"""What a terminal enters for each transaction (clauses 2.4.1 to 2.8.1). The same seed gives the same input."""

from __future__ import annotations

import time
from random import Random

from benchmarks.tpcc.data import DISTRICTS, Row, Scale, key, nonuniform


class Terminal:
    """Draws the input of one transaction for the warehouse `w`."""

    def __init__(self, scale: Scale, w: int, seed: int) -> None:
        self._scale = scale
        self._chance = Random(seed)
        self._w = w
        self._d = self._chance.randint(1, DISTRICTS)

    def new_order(self) -> Row:
        """Draw an order of 5 to 15 lines. One order in a hundred has an unknown item."""
        chance = self._chance
        c = nonuniform(chance, self._scale.customers)
        lines = [
            {"number": number, "i": nonuniform(chance, self._scale.items), "supply_w": self._warehouse(0.01)}
            | {"quantity": chance.randint(1, 10)}
            for number in range(1, chance.randint(5, 15) + 1)
        ]
        if chance.random() < 0.01:
            lines[0]["i"] = 0
        return {"w": self._w, "d": self._d, "c": c, "lines": lines, "now": int(time.time())}

    def payment(self) -> Row:
        """Draw a payment, and the key of its row in `history`."""
        amount, c_w = self._chance.randint(100, 500_000), self._warehouse(0.15)
        c_d = self._d if c_w == self._w else self._chance.randint(1, DISTRICTS)
        payer = {"c_w": c_w, "c_d": c_d, "customer": self._customer()}
        receipt = key(self._chance.getrandbits(96))
        return {"w": self._w, "d": self._d, **payer, "amount": amount, "receipt": receipt, "now": int(time.time())}

    def order_status(self) -> Row:
        """Draw a customer."""
        return {"c_w": self._w, "c_d": self._d, "customer": self._customer()}

    def delivery(self) -> Row:
        """Draw a carrier."""
        return {"w": self._w, "carrier": self._chance.randint(1, 10), "now": int(time.time())}

    def stock_level(self) -> Row:
        """Draw the quantity below which an item is running out."""
        return {"w": self._w, "d": self._d, "threshold": self._chance.randint(10, 20)}

    def _customer(self) -> int | str:
        """Draw a customer's number or last name."""
        if self._chance.random() >= 0.6:
            return nonuniform(self._chance, self._scale.customers)
        return f"name{nonuniform(self._chance, self._scale.names)}"

    def _warehouse(self, remote_share: float) -> int:
        if self._chance.random() >= remote_share:
            return self._w
        return (self._w + self._chance.randrange(self._scale.warehouses - 1)) % self._scale.warehouses + 1
