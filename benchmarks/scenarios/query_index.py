"""Index lookup of ten documents, compared with other databases, and the write overhead of indexes."""

from __future__ import annotations

import contextlib
import dataclasses
import statistics
import time
from collections.abc import Callable
from typing import Final

import msgspec

from benchmarks import process, rounds, servers
from benchmarks.bench import Bench
from benchmarks.figures import Figure, Series, Threshold, paired_ratio
from benchmarks.load import requests
from benchmarks.load.orders import NAMESPACE, SAME, Index, order_rows, urns, write_orders
from benchmarks.load.preload import BATCH
from benchmarks.load.questions import BenchmarkQuery
from benchmarks.load.rows import Rows, fill, store
from benchmarks.load.wrk import Load
from benchmarks.peers.mongodb import MongoDb, mongodb
from benchmarks.peers.peer import Contender, PeerContext, PeerMissingError
from benchmarks.peers.postgres import started
from benchmarks.peers.themisdb import ThemisDb

_CONNECTIONS: Final = 16
_AQL: Final = "FOR o IN orders FILTER o.customer == @customer RETURN o"
_SQL: Final = "SELECT doc FROM orders WHERE (doc->>'customer')::int = :i"
_WHAT: Final = f"{SAME} documents by an index, c={_CONNECTIONS}"
_OURS: Final = "ThemisDB"
_UNCACHED: Final = "ThemisDB without its entity cache"
_BARS: Final = {"PostgreSQL, pgbench -M prepared": Threshold(0.4), "MongoDB": Threshold(2)}
_FIELDS: Final = ("customer", "total", "day", "weight")
_WRITTEN: Final = 10
"""So many batches are written in a round."""
_MORE_ROUNDS: Final = 5
"""What an index adds is less than the differences between rounds."""
_US: Final = 1_000_000


def run(bench: Bench) -> list[Figure]:
    """Measure all in turn."""
    customers = bench.stored // SAME
    orders = write_orders(bench.scratch, "orders", range(bench.stored))
    with servers.themis(bench.scratch / "node") as node:
        bench.say(f"storing {bench.stored:,} orders in ThemisDB")
        fill(node.port, [orders])
        Index(node.port, "orders", "customer").build()
        return [*_looked_up(bench, node, orders, customers), *_writes(bench, node)]


def _often(bench: Bench) -> rounds.Effort:
    return dataclasses.replace(bench.effort, rounds=_MORE_ROUNDS * bench.effort.rounds, round_s=1)


# Looking up


def _looked_up(bench: Bench, node: servers.RunningServer, orders: Rows, customers: int) -> list[Figure]:
    def asked(customer: int) -> bytes:
        params, options = {"customer": customer}, {"cache": False}
        body = {"namespace": NAMESPACE, "query": _AQL, "params": params, "options": options}
        return requests.send("POST", "/query/aql", msgspec.json.encode(body))

    load = Load(requests.write_file(bench.scratch / "aql.requests", map(asked, range(customers))), _CONNECTIONS)
    setting = PeerContext(bench.programs, bench.scratch, bench.stored)
    contenders = {_OURS: _themis(node, load, customers)}
    figures = []
    with contextlib.ExitStack() as stack:
        bench.say(f"storing them in {_UNCACHED}")
        bare = stack.enter_context(servers.themis(bench.scratch / "uncached", storage__entity_cache_bytes="0"))
        fill(bare.port, [orders])
        Index(bare.port, "orders", "customer").build()
        contenders[_UNCACHED] = _themis(bare, load, customers)
        for (name, bar), start in zip(_BARS.items(), (_postgres, _mongodb), strict=True):
            bench.say(f"storing them in {name}")
            try:
                contenders[name] = start(stack, setting, orders, customers)
            except PeerMissingError as error:
                figures.append(Figure(f"{_WHAT}, of {name}", None, "ratio per CPU-s", bar, note=str(error)))
        bench.say(f"{', '.join(contenders)} in turn")
        taken = rounds.alternate(bench.effort, list(contenders.values()))
    ours, uncached, *others = [
        Series(name, "requests/CPU-s", tuple(some)) for name, some in zip(contenders, taken, strict=True)
    ]
    unit = "ratio per CPU-s"
    for other in others:
        ratio, bare_ratio = paired_ratio(ours.rounds, other.rounds), paired_ratio(uncached.rounds, other.rounds)
        figures += [
            Figure(f"{_WHAT}, of {other.name}", ratio, unit, _BARS[other.name], (ours, other)),
            Figure(f"the same without the entity cache, of {other.name}", bare_ratio, unit, None, (uncached, other)),
        ]
    return figures


def _themis(node: servers.RunningServer, load: Load, customers: int) -> Contender:
    """Ask for each customer once: the others, too, have all that is asked for in their memory."""
    database = ThemisDb(node.pid, node.port, NAMESPACE)
    for customer in range(customers):
        found = database.query(_AQL, params={"customer": customer})["results"]
        if [order["customer"] for order in found] != [customer] * SAME:
            raise servers.ServerError(f"a look-up by index found {found} for customer {customer}")
    sample = rounds.contender(node, load)
    return lambda duration_s, number: sample(duration_s, number).requests_per_cpu_s


def _postgres(stack: contextlib.ExitStack, setting: PeerContext, orders: Rows, customers: int) -> Contender:
    server = stack.enter_context(started(setting.scratch))
    server.take(orders)
    server.execute("CREATE INDEX ON orders (((doc->>'customer')::int))", "VACUUM ANALYZE orders")
    return server.asking(_SQL, customers)


def _mongodb(stack: contextlib.ExitStack, setting: PeerContext, orders: Rows, customers: int) -> Contender:
    server: MongoDb = stack.enter_context(mongodb(setting, [orders], ("orders", "customer")))

    def measure(duration_s: float, number: int) -> float:
        before_s, begun_s, times = process.cpu_s(server.pid), time.monotonic(), 0
        while time.monotonic() - begun_s < duration_s:
            customer = (number * 7919 + times * 31) % customers
            server.ask(BenchmarkQuery("", "", "", [{"$match": {"customer": customer}}], "orders"))
            times += 1
        process.wait_until_quiet(server.pid)
        return times / (process.cpu_s(server.pid) - before_s)

    return measure


# Writing


def _writes(bench: Bench, node: servers.RunningServer) -> list[Figure]:
    """Write the same documents anew, with other values each time, into collections with ever more indexes."""
    counts = (0, 1, len(_FIELDS))
    numbers = range(_WRITTEN * BATCH)
    for count in counts:
        store(node.port, urns(f"with{count}"), order_rows(f"with{count}", numbers))
        for field in _FIELDS[:count]:
            Index(node.port, f"with{count}", field).build()

    def writing(count: int) -> Callable[[float, int], float]:
        collection = f"with{count}"

        def measure(_duration_s: float, number: int) -> float:
            rows = list(order_rows(collection, numbers, number + 1))
            before_s = process.cpu_s(node.pid)
            store(node.port, urns(collection), rows)
            process.wait_until_quiet(node.pid)
            return (process.cpu_s(node.pid) - before_s) / len(numbers) * _US

        return measure

    bench.say("writes with 0, 1 and 4 indexes in turn")
    none, one, many = [
        Series(f"a write with {count} indexes", "CPU-us", tuple(taken))
        for count, taken in zip(
            counts, rounds.alternate(_often(bench), [writing(count) for count in counts]), strict=True
        )
    ]
    return [
        Figure(
            "what the first index adds to a write",
            _added(one, none),
            "CPU-us",
            Threshold(18, at_least=False),
            (none, one),
        ),
        Figure(
            "what each further index adds",
            _added(many, one) / (len(_FIELDS) - 1),
            "CPU-us",
            Threshold(9, at_least=False),
            (one, many),
        ),
    ]


def _added(more: Series, less: Series) -> float:
    """Return the median of the differences of neighbouring rounds."""
    return statistics.median([one - other for one, other in zip(more.rounds, less.rounds, strict=True)])
