"""The counted requests, in groups that share their data."""

from __future__ import annotations

import asyncio
import contextlib
import tempfile
import uuid
from collections.abc import Callable, Iterator
from functools import cached_property, partial
from pathlib import Path
from random import Random
from typing import Final, NamedTuple

import msgspec

from benchmarks import servers
from benchmarks.application import clients, data
from benchmarks.application.requests import Request
from benchmarks.application.shapes import ALL_REQUESTS
from benchmarks.budgets.nodes import ProbedNode
from benchmarks.load import documents, requests
from benchmarks.tpcc import data as tpcc_data
from benchmarks.tpcc import one_request
from benchmarks.tpcc.inputs import Terminal
from benchmarks.tpcc.themisdb import ThemisSystem
from benchmarks.tpcc.transactions import MIX, NEW_ORDER, PAYMENT, Profile
from themis import AsyncThemisClient

ORDERS: Final = 4000
INPUTS: Final = 5
SCALE: Final = tpcc_data.Scale(warehouses=2, customers=30, items=1000)
FIRST_SEED: Final = 91
"""Its five inputs are average: New-Order has ten lines, and three Payments find the customer by name."""

Send = Callable[[], object]


class Driver:
    """Prepares requests for a node, and loads their data when the first needs it.

    Its methods take the number of an input, undo what that input wrote before, and return the step to count.
    """

    def __init__(self, node: ProbedNode, stack: contextlib.ExitStack, orders: int) -> None:
        self._node = node
        self._stack = stack
        self._orders = orders
        self._runner = stack.enter_context(asyncio.Runner())

    def put(self, number: int) -> Send:
        """Prepare a PUT that replaces a document of 200 bytes."""
        path = requests.entity_path(documents.uuids(number + 1)[number])
        return partial(self._node.send, requests.send("PUT", path, documents.document(number)))

    def get(self, number: int) -> Send:
        """Prepare a GET of that document."""
        path = requests.entity_path(documents.uuids(number + 1)[number])
        if not servers.answers(path)(self._node.port):
            self.put(number)()
        return partial(self._node.send, requests.get(path))

    def query(self, number: int, request: Request, *, atomic: bool = False, has_key: bool = False) -> Send:
        """Prepare a request of the application."""
        sizes, chance = self._application, Random(1)
        params = [request.draw(sizes, chance) for _ in range(number + 1)][number]
        if "doc" in params:
            collection = request.aql.partition(" INTO ")[2].split()[0]
            servers.ask(self._node.port, "DELETE", f"/entity/{data.urns(collection)}{params['key']}", b"")
        elif " REMOVE " in request.aql:
            key = data.key_of("sessions", int(params["token"].removeprefix("token")))
            self._node.send(requests.send("PUT", f"/entity/{data.urns('sessions')}{key}", msgspec.json.encode(params)))
        body = clients.query_body(request, params) | ({"options": {"atomic": True}} if atomic else {})
        message = requests.send("POST", "/query/aql", msgspec.json.encode(body))
        if has_key:
            message = message.replace(b"\r\n", f"\r\nIdempotency-Key: {uuid.uuid4()}\r\n".encode(), 1)
        return partial(self._node.send, message)

    def transaction(self, number: int, profile: Profile, *, is_interactive: bool) -> Send:
        """Prepare a transaction of TPC-C, which the Python SDK sends."""
        db, entered = self._tpcc, profile.draw(Terminal(SCALE, 1, FIRST_SEED + number))
        if profile is PAYMENT:
            self._runner.run(db.delete("document", "history", entered["receipt"]))
        if is_interactive:
            steps = partial(profile.interactive, **entered)
            return lambda: self._runner.run(db.run_transaction(steps, read_only=profile.read_only))
        return lambda: self._runner.run(db.with_options(atomic=True).query(one_request.statement(entered), entered))

    @cached_property
    def _application(self) -> data.Sizes:
        sizes = data.Sizes(self._orders)
        with tempfile.TemporaryDirectory() as folder:
            data.load_themis(self._node.port, data.write_files(Path(folder), sizes))
        return sizes

    @cached_property
    def _tpcc(self) -> AsyncThemisClient:
        ThemisSystem(self._node.endpoint, [], "colocated", SCALE, 1).load(tpcc_data.generate(SCALE))
        db = AsyncThemisClient(self._node.endpoint, "colocated", 120)
        self._stack.callback(lambda: self._runner.run(db.aclose()))
        return db


class Workload(NamedTuple):
    """One kind of request."""

    name: str
    prepare: Callable[[Driver, int], Send]
    is_long: bool = False
    """Whether one input is enough."""


def workloads() -> Iterator[Workload]:
    """Yield all workloads. Reads come first, so that their counts do not depend on the selection."""
    yield Workload("GET", Driver.get)
    yield Workload("PUT", Driver.put)
    for request in sorted(ALL_REQUESTS, key=lambda request: not request.written_before):
        query = partial(Driver.query, request=request)
        yield Workload(request.name, query)
        if request.name == "update a product":
            yield Workload(f"{request.name}, atomic", partial(query, atomic=True))
            yield Workload(f"{request.name}, with an idempotency key", partial(query, has_key=True))
    for profile in sorted(MIX, key=lambda profile: not profile.read_only):
        transaction, is_long = partial(Driver.transaction, profile=profile), profile not in (NEW_ORDER, PAYMENT)
        yield Workload(f"{profile.name}, interactive", partial(transaction, is_interactive=True), is_long)
        if not is_long:
            yield Workload(f"{profile.name}, in one request", partial(transaction, is_interactive=False))
