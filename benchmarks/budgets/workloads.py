"""The counted requests, and their data."""

from __future__ import annotations

import asyncio
import contextlib
import itertools
import tempfile
import uuid
from collections.abc import Callable, Iterator
from functools import cached_property, partial
from pathlib import Path
from random import Random
from typing import Final, NamedTuple

import msgspec

from benchmarks.application import clients, data
from benchmarks.application.requests import Params, Request
from benchmarks.application.shapes import ALL_REQUESTS
from benchmarks.budgets.nodes import POOL_RECORDS, ProbedCluster
from benchmarks.load import documents, requests
from benchmarks.tpcc import data as tpcc_data
from benchmarks.tpcc.inputs import Terminal
from benchmarks.tpcc.themisdb import Placement, ThemisSystem
from benchmarks.tpcc.transactions import DELIVERY, MIX, NEW_ORDER, PAYMENT, Form, Profile
from themis import AsyncThemisClient
from themis_server.gateway.transactions.records import identity_of

ORDERS: Final = 4000
SCALE: Final = tpcc_data.Scale(warehouses=2, customers=30, items=1000)
FIRST_SEED: Final = 91
"""Its five inputs are average: New-Order has ten lines, and three Payments find the customer by name."""
_TIMEOUT_S: Final = 120

Send = Callable[[], object]


class Driver:
    """Prepares requests for a cluster, and loads their data when the first needs it.

    Its methods take the number of an input, undo what that input wrote before, and return the step to count.
    """

    def __init__(self, cluster: ProbedCluster, stack: contextlib.ExitStack, orders: int) -> None:
        self._cluster = cluster
        self._stack = stack
        self._orders = orders
        self._runner = stack.enter_context(asyncio.Runner())
        self._stored: set[int] = set()
        self._keys_sent = 0
        self._users = itertools.count()
        self._clients: dict[Placement, AsyncThemisClient] = {}

    def put(self, number: int) -> Send:
        """Prepare a PUT that replaces a document of 200 bytes."""
        path = requests.entity_path(documents.uuids(number + 1)[number])
        return partial(self._cluster.send, requests.send("PUT", path, documents.document(number)))

    def keyed_put(self, _number: int) -> Send:
        """Prepare that PUT as the SDKs send it, with a generated idempotency key that evicts another."""
        path = requests.entity_path(documents.uuids(1)[0])
        request = requests.with_key(requests.send("PUT", path, documents.document(0)))
        for _ in range(self._keys_sent, POOL_RECORDS):
            self._cluster.send(requests.completed(request))
        self._keys_sent = POOL_RECORDS
        return partial(self._cluster.send, requests.completed(request))

    def get(self, number: int) -> Send:
        """Prepare a GET of that document."""
        path = requests.entity_path(documents.uuids(number + 1)[number])
        if number not in self._stored:
            self._stored.add(number)
            self.put(number)()
        return partial(self._cluster.send, requests.get(path))

    def query(self, number: int, request: Request, *, atomic: bool = False, has_key: bool = False) -> Send:
        """Prepare a request of the application."""
        sizes, chance = self._application, Random(1)
        params = [request.draw(sizes, chance) for _ in range(number + 1)][number]
        self._undo_query(request, params)
        body = clients.query_body(request, params) | ({"options": {"atomic": True}} if atomic else {})
        message = requests.send("POST", "/query/aql", msgspec.json.encode(body))
        if has_key:
            message = message.replace(b"\r\n", f"\r\nIdempotency-Key: {self._idempotency_key()}\r\n".encode(), 1)
        return partial(self._cluster.send, message)

    def uncached_lookup(self, _number: int, request: Request) -> Send:
        """Prepare a lookup of an email address that the node has not looked up before."""
        params = {"email": f"user{next(self._users)}@example.com"}
        return self.query(0, request._replace(draw=lambda _sizes, _chance: params))

    def inserting_upsert(self, number: int, request: Request) -> Send:
        """Prepare an UPSERT that finds nothing. It is given the new key, since a random one would vary the shard."""
        params = {"token": f"absent{number}", "key": data.key_of("absent", number)}
        aql = request.aql.replace("INSERT {", "INSERT {_key: @key, ")
        send = self.query(0, request._replace(aql=aql, draw=lambda _sizes, _chance: params))
        self._delete(data.urns("sessions") + params["key"])
        return send

    def colocated_get(self, number: int) -> Send:
        """Prepare a GET as the Python SDK sends it in a colocated namespace."""
        db = self._tpcc("colocated")
        return lambda: self._runner.run(db.get("document", "item", tpcc_data.key(number + 1)))

    def colocated_update(self, number: int) -> Send:
        """Prepare a short statement with an idempotency key in a colocated namespace."""
        db = self._tpcc("colocated").with_options(query_idempotency_key=self._idempotency_key())
        text = "FOR i IN item FILTER i._key == @key UPDATE i WITH {price: i.price + 1} IN item RETURN NEW.price"
        return lambda: self._runner.run(db.query(text, key=tpcc_data.key(number + 1)))

    def transaction(self, number: int, profile: Profile, placement: Placement, form: Form) -> Send:
        """Prepare a transaction of TPC-C, which the Python SDK sends."""
        db, entered = self._tpcc(placement), profile.draw(Terminal(SCALE, 1, FIRST_SEED + number))
        self._runner.run(_undo_transaction(db, profile, entered))
        if form is Form.INTERACTIVE:
            steps = partial(profile.interactive, **entered)
            return lambda: self._runner.run(db.run_transaction(steps, read_only=profile.read_only))
        if placement == "hashed":
            db = db.with_options(query_idempotency_key=self._idempotency_key())
        return lambda: self._runner.run(db.run_script(profile.script(entered), entered))

    def _idempotency_key(self) -> str:
        """Return a new key whose record is in the first shard, since a commit costs more for each shard."""
        tokens = self._cluster.tokens
        while True:
            key = str(uuid.uuid4())
            place = identity_of(key, b"").anchor
            if tokens.shard_for_uuid(str(uuid.UUID(bytes=place))) == min(tokens.shard_ids()):
                return key

    def _undo_query(self, request: Request, params: Params) -> None:
        if "INSERT MERGE" in request.aql:
            self._delete(data.urns(request.aql.partition(" INTO ")[2].split()[0]) + params["key"])
        elif "REMOVE" in request.aql:
            urn = data.urns("sessions") + data.key_of("sessions", int(params["token"].removeprefix("token")))
            self._cluster.send(requests.send("PUT", f"/entity/{urn}", msgspec.json.encode(params)))

    def _delete(self, urn: str) -> None:
        self._cluster.send(requests.send("PUT", f"/entity/{urn}", b"{}"))  # at first there is nothing to delete
        self._cluster.send(requests.send("DELETE", f"/entity/{urn}", b""))

    @cached_property
    def _application(self) -> data.Sizes:
        sizes = data.Sizes(self._orders)
        with tempfile.TemporaryDirectory() as folder:
            data.load_themis(self._cluster.port, data.write_files(Path(folder), sizes))
        return sizes

    def _tpcc(self, placement: Placement) -> AsyncThemisClient:
        if placement not in self._clients:
            ThemisSystem(self._cluster.endpoint, [], placement, SCALE, 1).load(tpcc_data.generate(SCALE))
            db = self._clients[placement] = AsyncThemisClient(self._cluster.endpoint, placement, _TIMEOUT_S)
            self._stack.callback(lambda: self._runner.run(db.aclose()))
        return self._clients[placement]


async def _undo_transaction(db: AsyncThemisClient, profile: Profile, entered: tpcc_data.Row) -> None:
    """Have a transaction write the same documents each time."""
    if profile is PAYMENT:
        await db.delete("document", "history", entered["receipt"])
    elif profile is NEW_ORDER:
        w, d, o = entered["w"], entered["d"], SCALE.customers + 1
        await db.patch("document", "district", tpcc_data.key(w, d), {"next_o": o})
        for table in ("orders", "new_order"):
            await db.delete("document", table, tpcc_data.key(w, d, o))
        await db.query(
            "FOR l IN order_line FILTER l.w == @w && l.d == @d && l.o == @o REMOVE l IN order_line", w=w, d=d, o=o
        )
    elif profile is DELIVERY:
        rows = [{"w": entered["w"], "d": d + 1, "o": SCALE.delivered + 1} for d in range(tpcc_data.DISTRICTS)]
        await db.collection("new_order").put_many({tpcc_data.key(*row.values()): row for row in rows})


class Workload(NamedTuple):
    """One kind of request."""

    name: str
    prepare: Callable[[Driver, int], Send]
    is_long: bool = False
    """Whether one input is enough."""
    has_fixed_route: bool = True
    """Whether it reaches the same node of a cluster each time."""


def workloads() -> Iterator[Workload]:
    """Yield all workloads. Reads come first, so that their counts do not depend on the selection."""
    yield Workload("GET", Driver.get)
    yield Workload("PUT", Driver.put)
    yield Workload("PUT, with an idempotency key", Driver.keyed_put, is_long=True)
    for request in sorted(ALL_REQUESTS, key=lambda request: not request.written_before):
        query = partial(Driver.query, request=request)
        yield Workload(request.name, query)
        if request.name == "user by email":
            yield Workload(f"{request.name}, not cached", partial(Driver.uncached_lookup, request=request))
        if request.aql.startswith("UPSERT"):
            yield Workload(f"{request.name}, inserting", partial(Driver.inserting_upsert, request=request))
        if request.name == "update a product":
            yield Workload(f"{request.name}, atomic", partial(query, atomic=True))
            yield Workload(f"{request.name}, with an idempotency key", partial(query, has_key=True))
    yield Workload("GET, colocated", Driver.colocated_get)
    yield Workload("update an item, colocated, with an idempotency key", Driver.colocated_update)
    for profile in sorted(MIX, key=lambda profile: not profile.read_only):
        is_long = profile not in (NEW_ORDER, PAYMENT)
        for form in Form:
            name, prepare = f"{profile.name}, {form}", partial(Driver.transaction, profile=profile, form=form)
            yield Workload(name, partial(prepare, placement="colocated"), is_long)
            if not is_long:
                yield Workload(
                    f"{name}, hashed", partial(prepare, placement="hashed"), is_long=True, has_fixed_route=False
                )
