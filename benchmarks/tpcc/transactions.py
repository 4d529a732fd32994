"""The five kinds of transaction, and their mix."""

from __future__ import annotations

from collections.abc import Awaitable, Callable
from typing import Final, NamedTuple

from benchmarks.tpcc import interactive
from benchmarks.tpcc.data import Row
from benchmarks.tpcc.inputs import Terminal


class Profile(NamedTuple):
    """A kind of transaction, and its share of the mix."""

    name: str
    percent: int
    draw: Callable[[Terminal], Row]
    interactive: Callable[..., Awaitable[None]]
    """Takes a transaction, and the input as keywords."""
    read_only: bool = False


NEW_ORDER: Final = Profile("New-Order", 45, Terminal.new_order, interactive.new_order)
PAYMENT: Final = Profile("Payment", 43, Terminal.payment, interactive.payment)
MIX: Final = (
    NEW_ORDER,
    PAYMENT,
    Profile("Order-Status", 4, Terminal.order_status, interactive.order_status, read_only=True),
    Profile("Delivery", 4, Terminal.delivery, interactive.delivery),
    Profile("Stock-Level", 4, Terminal.stock_level, interactive.stock_level, read_only=True),
)
