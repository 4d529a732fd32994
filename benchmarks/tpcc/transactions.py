"""The five kinds of transaction, and their mix."""

from __future__ import annotations

from collections.abc import Awaitable, Callable
from enum import StrEnum
from typing import Final, NamedTuple

from benchmarks.tpcc import interactive, one_request
from benchmarks.tpcc.data import Row
from benchmarks.tpcc.inputs import Terminal


class Form(StrEnum):
    """How a client sends a transaction."""

    INTERACTIVE = "interactive"
    ONE_REQUEST = "in one request"


class Profile(NamedTuple):
    """A kind of transaction, and its share of the mix."""

    name: str
    percent: int
    draw: Callable[[Terminal], Row]
    interactive: Callable[..., Awaitable[None]]
    """Takes a transaction, and the input as keywords."""
    script: Callable[[Row], str]
    """Returns the script whose parameters are this input."""
    read_only: bool = False


NEW_ORDER: Final = Profile("New-Order", 45, Terminal.new_order, interactive.new_order, one_request.new_order)
PAYMENT: Final = Profile("Payment", 43, Terminal.payment, interactive.payment, one_request.payment)
DELIVERY: Final = Profile("Delivery", 4, Terminal.delivery, interactive.delivery, one_request.delivery)
MIX: Final = (
    NEW_ORDER,
    PAYMENT,
    Profile(
        "Order-Status", 4, Terminal.order_status, interactive.order_status, one_request.order_status, read_only=True
    ),
    DELIVERY,
    Profile("Stock-Level", 4, Terminal.stock_level, interactive.stock_level, one_request.stock_level, read_only=True),
)
