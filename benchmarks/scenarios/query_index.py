"""Ten documents by an index, beside other databases; and what indexes cost: to build one, and each write."""

from __future__ import annotations

import contextlib
import dataclasses
import http.client
import statistics
import time
from collections.abc import Callable, Iterator, Sequence
from typing import Any, Final

import msgspec

from benchmarks import process, rounds, servers
from benchmarks.bench import Bench
from benchmarks.figures import Bar, Figure, Series, paired_ratio
from benchmarks.load import requests, wrk
from benchmarks.load.filling import BATCH
from benchmarks.load.questions import Question
from benchmarks.load.rows import Rows, fill, store
from benchmarks.load.wrk import Load
from benchmarks.peers.mongodb import MongoDb, mongodb
from benchmarks.peers.peer import Contender, PeerMissingError, Setting
from benchmarks.peers.postgres import started
from benchmarks.peers.themisdb import ThemisDb
from tools.demo.entities import uuid5

_NAMESPACE: Final = "shop"
_SAME: Final = 10
"""So many documents have the same value."""
_CONNECTIONS: Final = 16
_AQL: Final = "FOR o IN orders FILTER o.customer == @customer RETURN o"
_SQL: Final = "SELECT doc FROM orders WHERE (doc->>'customer')::int = :i"
_WHAT: Final = f"{_SAME} documents by an index, c={_CONNECTIONS}"
_OURS: Final = "ThemisDB"
_UNCACHED: Final = "ThemisDB without its entity cache"
_BARS: Final = {"PostgreSQL, pgbench -M prepared": Bar(0.4), "MongoDB": Bar(2)}
_BUILT_PER_S: Final = Bar(1_000_000 / 120)
_FIELDS: Final = ("customer", "total", "day", "weight")
_WRITTEN: Final = 10
"""So many batches are written in a round."""
_MORE_ROUNDS: Final = 5
"""What a build takes, and what an index adds, is less than the differences between rounds."""
_US: Final = 1_000_000


def run(bench: Bench) -> list[Figure]:
    """Measure all in turn."""
    customers = bench.stored // _SAME
    orders = _written(bench, "orders", range(bench.stored))
    with servers.themis(bench.scratch / "node") as node:
        bench.say(f"storing {bench.stored:,} orders in ThemisDB")
        fill(node.port, [orders])
        built = _built(bench, node.port, "orders", _FIELDS[:1])
        return [
            Figure("documents indexed", built, "1/s", _BUILT_PER_S),
            *_looked_up(bench, node, orders, customers),
            *_writes(bench, node),
            *_beside_a_build(bench, node),
        ]


def _often(bench: Bench) -> rounds.Effort:
    return dataclasses.replace(bench.effort, rounds=_MORE_ROUNDS * bench.effort.rounds, round_s=1)


def _document(number: int, turn: int = 0) -> dict[str, Any]:
    return {
        "customer": number // _SAME + turn,
        "total": number * 7919 % 10_007 + turn,
        "day": number * 31 % 3_653 + turn,
        "weight": number * 13 % 1_009 + turn,
        "address": {"city": f"City {number % 97}", "street": f"Street {number}"},
        "note": "Leave it at the door, please, and ring twice.",
    }


def _rows(collection: str, numbers: Sequence[int], turn: int = 0) -> Iterator[tuple[str, bytes]]:
    for number in numbers:
        yield uuid5(f"{collection}/{number}"), msgspec.json.encode(_document(number, turn))


def _urns(collection: str) -> str:
    return f"urn:themis:document:{_NAMESPACE}:{collection}:"


def _written(bench: Bench, collection: str, numbers: Sequence[int]) -> Rows:
    rows = Rows(collection, _urns(collection), bench.scratch / f"{collection}.rows")
    with rows.file.open("wb") as lines:
        for uuid, document in _rows(collection, numbers):
            lines.write(b"%b\t%b\n" % (uuid.encode(), document))
    return rows


def _built(bench: Bench, port: int, collection: str, fields: Sequence[str]) -> float:
    """Have an index built; return how many documents it took in a second."""
    path = f"/namespaces/{_NAMESPACE}/collections/{collection}/indexes"
    began_s = time.monotonic()
    status, answer = servers.ask(port, "POST", path, msgspec.json.encode({"fields": fields, "name": fields[0]}))
    if status != http.client.ACCEPTED:
        raise servers.ServerError(f"an index was answered {status}: {answer[:300]!r}")
    while msgspec.json.decode(servers.ask(port, "GET", f"{path}/{fields[0]}")[1])["state"] != "ready":
        time.sleep(0.05)
    return bench.stored / (time.monotonic() - began_s)


def _beside_a_build(bench: Bench, node: servers.Running) -> list[Figure]:
    """Read as fast as the node answers, with and without an index being built meanwhile."""
    path = f"/namespaces/{_NAMESPACE}/collections/orders/indexes"
    gets = (requests.get(f"/entity/{_urns('orders')}{uuid}") for uuid, _ in _rows("orders", range(BATCH)))
    load = Load(requests.write_file(bench.scratch / "get.requests", gets), _CONNECTIONS)
    built: list[float] = []

    def alone(duration_s: float, number: int) -> float:
        process.wait_until_quiet(node.pid)
        return wrk.run(node.port, load, duration_s, number).requests_per_s

    def progress() -> float:
        index = msgspec.json.decode(servers.ask(node.port, "GET", f"{path}/total")[1])
        if index.get("state") != "building":
            raise servers.ServerError(f"an index was to be built for a whole round: {index}")
        return float(index["progress"])

    def beside(duration_s: float, number: int) -> float:
        servers.ask(node.port, "POST", path, msgspec.json.encode({"fields": ["total"]}))
        while not (before := progress()):
            time.sleep(0.01)
        began_s = time.monotonic()
        rate = wrk.run(node.port, load, duration_s, number).requests_per_s
        built.append((progress() - before) * bench.stored / (time.monotonic() - began_s))
        servers.ask(node.port, "DELETE", f"{path}/total")
        return rate

    bench.say("GETs with and without a build in turn")
    slowed, free = [
        Series(f"GETs {name}", "requests/s", tuple(taken))
        for name, taken in zip(
            ("beside a build", "alone"), rounds.alternate(_often(bench), [beside, alone]), strict=True
        )
    ]
    ratio, rate = paired_ratio(slowed.rounds, free.rounds), Series("indexed beside GETs", "1/s", tuple(built[1:]))
    return [
        Figure("GETs while an index is built, of GETs alone", ratio, "ratio per s", Bar(0.9), (slowed, free)),
        Figure("documents indexed meanwhile", statistics.fmean(rate.rounds), "1/s", _BUILT_PER_S, (rate,)),
    ]


# Looking up


def _looked_up(bench: Bench, node: servers.Running, orders: Rows, customers: int) -> list[Figure]:
    def asked(customer: int) -> bytes:
        params, options = {"customer": customer}, {"cache": False}
        body = {"namespace": _NAMESPACE, "query": _AQL, "params": params, "options": options}
        return requests.send("POST", "/query/aql", msgspec.json.encode(body))

    load = Load(requests.write_file(bench.scratch / "aql.requests", map(asked, range(customers))), _CONNECTIONS)
    setting = Setting(bench.programs, bench.scratch, bench.stored)
    contenders = {_OURS: _themis(node, load, customers)}
    figures = []
    with contextlib.ExitStack() as stack:
        bench.say(f"storing them in {_UNCACHED}")
        bare = stack.enter_context(servers.themis(bench.scratch / "uncached", storage__entity_cache_bytes="0"))
        fill(bare.port, [orders])
        _built(bench, bare.port, "orders", _FIELDS[:1])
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


def _themis(node: servers.Running, load: Load, customers: int) -> Contender:
    """Ask for each customer once: the others, too, have all that is asked for in their memory."""
    database = ThemisDb(node.pid, node.port, _NAMESPACE)
    for customer in range(customers):
        found = database.query(_AQL, params={"customer": customer})["results"]
        if [order["customer"] for order in found] != [customer] * _SAME:
            raise servers.ServerError(f"a look-up by index found {found} for customer {customer}")
    sample = rounds.contender(node, load)
    return lambda duration_s, number: sample(duration_s, number).requests_per_cpu_s


def _postgres(stack: contextlib.ExitStack, setting: Setting, orders: Rows, customers: int) -> Contender:
    server = stack.enter_context(started(setting.scratch))
    server.take(orders)
    server.execute("CREATE INDEX ON orders (((doc->>'customer')::int))", "VACUUM ANALYZE orders")
    return server.asking(_SQL, customers)


def _mongodb(stack: contextlib.ExitStack, setting: Setting, orders: Rows, customers: int) -> Contender:
    server: MongoDb = stack.enter_context(mongodb(setting, [orders], ("orders", "customer")))

    def measure(duration_s: float, number: int) -> float:
        before_s, begun_s, times = process.cpu_s(server.pid), time.monotonic(), 0
        while time.monotonic() - begun_s < duration_s:
            customer = (number * 7919 + times * 31) % customers
            server.ask(Question("", "", "", [{"$match": {"customer": customer}}], "orders"))
            times += 1
        process.wait_until_quiet(server.pid)
        return times / (process.cpu_s(server.pid) - before_s)

    return measure


# Writing


def _writes(bench: Bench, node: servers.Running) -> list[Figure]:
    """Write the same documents anew, with other values each time, into collections with ever more indexes."""
    counts = (0, 1, len(_FIELDS))
    numbers = range(_WRITTEN * BATCH)
    for count in counts:
        store(node.port, _urns(f"with{count}"), _rows(f"with{count}", numbers))
        for field in _FIELDS[:count]:
            _built(bench, node.port, f"with{count}", [field])

    def writing(count: int) -> Callable[[float, int], float]:
        collection = f"with{count}"

        def measure(_duration_s: float, number: int) -> float:
            rows = list(_rows(collection, numbers, number + 1))
            before_s = process.cpu_s(node.pid)
            store(node.port, _urns(collection), rows)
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
            Bar(18, at_least=False),
            (none, one),
        ),
        Figure(
            "what each further index adds",
            _added(many, one) / (len(_FIELDS) - 1),
            "CPU-us",
            Bar(9, at_least=False),
            (one, many),
        ),
    ]


def _added(more: Series, less: Series) -> float:
    """Return the median of the differences of neighbouring rounds."""
    return statistics.median([one - other for one, other in zip(more.rounds, less.rounds, strict=True)])
