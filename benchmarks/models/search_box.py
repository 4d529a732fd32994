"""The operation `search` on a catalog of products, beside Meilisearch and the previous release."""

from __future__ import annotations

import contextlib
import statistics
import time
from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from functools import partial
from itertools import cycle, islice
from random import Random
from typing import Any, Final, NamedTuple

from benchmarks import process, rounds
from benchmarks.bench import Bench
from benchmarks.figures import Figure, Grid, Threshold, number, paired_ratio
from benchmarks.load import dictionaries
from benchmarks.models import combined, tasks
from benchmarks.models.library import USERS, Library
from benchmarks.models.tasks import Node, Params, PeerCall
from benchmarks.peers import meilisearch
from benchmarks.peers.meilisearch import Meilisearch
from tools import previous

MEAN: Final = "CPU time of server and client relative to Meilisearch, geometric mean"
_SIZES: Final = (20_000, 200_000)
_INPUTS: Final = 2000
"""So many that caches of words gain little."""
_CALLS_MIN: Final = 5
_BATCH: Final = 10_000
_ROUND_SHARE: Final = 0.4
_FIELDS: Final = {"title": 3, "body": 1}
_SETTINGS: Final = {
    "searchableAttributes": list(_FIELDS),
    "filterableAttributes": ["brand", "category", "price", "tags"],
    "pagination": {"maxTotalHits": max(_SIZES)},
}
_TEXT_GOAL: Final = Threshold(0.45, at_least=False)
_BLANK_GOAL: Final = Threshold(0.07, at_least=False)
_PERMISSION_GOAL: Final = Threshold(0.4, at_least=False)
_HEAD: Final = ("search", "server + client, CPU-ms", "release before", "× its server", "Meilisearch", "× both")
_MS: Final = 1000


class Request(NamedTuple):
    """One search, as each product spells it."""

    text: str
    ours: Params
    theirs: Params


class _Cost(NamedTuple):
    server_ms: float
    client_ms: float


def run(bench: Bench) -> list[Figure]:
    """Measure each kind of search at both sizes, and the statement with a permission graph."""
    with contextlib.ExitStack() as stack:
        peers = stack.enter_context(tasks.Peers(bench))
        peer = peers.start(meilisearch.NAME, meilisearch.running(bench.programs, bench.scratch))
        nodes = [stack.enter_context(tasks.node(bench, *one)) for one in ((), (previous.prepare().program, "previous"))]
        measured = {name: costs for size in _SIZES for name, costs in _searches(bench, size, nodes, peer)}
        if bench.selects(name := f"text, vectors and a permission graph, {_SIZES[0]:,}"):
            measured[name] = _permissions(bench, nodes)
            bench.say(" | ".join(_row(name, measured[name])))
        ratios = [_against_peer(costs) for costs in measured.values() if costs[2:]]
        grid = Grid(_HEAD, tuple(_row(*one) for one in measured.items()))
        mean = Figure(MEAN, statistics.geometric_mean(ratios) if ratios else None, "× CPU time", grid=grid)
        return [mean, *[_against_previous(*one) for one in measured.items()], *peers.missing]


def products(count: int) -> list[dict[str, Any]]:
    """Return products with the words of WordNet, 200 brands, 45 categories, prices in cents, and up to three tags."""
    entries, random = list(dictionaries.synsets()), Random(1)
    return [
        {
            "n": n,
            "title": " ".join([*entry.names[:2], random.choice(entries).names[0]]),
            "body": f"{entry.definition} {random.choice(entries).definition}",
            "brand": f"brand {int(200 * random.random() ** 2)}",
            "category": f"category {entry.category}",
            "price": random.randrange(100, 10_000) / 100,
            "tags": [f"tag {tag}" for tag in random.sample(range(30), random.randrange(4))],
        }
        for n, entry in enumerate(random.choices(entries, k=count))
    ]


def requests(rows: Sequence[Params]) -> dict[str, list[Request]]:
    """Return each kind of search. Its words are drawn from the 100th to the 2,000th most frequent."""
    random, frequent = Random(2), Counter(word for row in rows for word in row["body"].split()).most_common(2000)
    words = [word for word, _ in frequent[100:] if word.isalpha() and len(word) > 4]
    facets, tagged = {"facets": ["brand", "category"]}, {"facets": ["brand", "tags"]}

    def two_words() -> str:
        return " ".join(random.sample(words, 2))

    def misspelled(text: str) -> str:
        return text[:2] + text[3:1:-1] + text[4:]

    def cheap(text: str, more: Params) -> Request:
        price = random.randrange(10, 90)
        return Request(text, {"filter": {"price": {"$lt": price}}, **more}, {"filter": f"price < {price}", **more})

    def with_tag(tag: str) -> Request:
        return Request("", {"filter": {"tags": tag}, **tagged}, {"filter": f"tags = '{tag}'", **tagged})

    kinds: dict[str, Callable[[], Request]] = {
        "words": lambda: Request(two_words(), {}, {}),
        "a typo, with facets": lambda: Request(misspelled(random.choice(words)), facets, facets),
        "words, with a filter": lambda: cheap(two_words(), {}),
        "words, with highlights": lambda: Request(
            two_words(), {"highlight": True}, {"attributesToHighlight": [*_FIELDS]}
        ),
        "blank, with a range and facets": lambda: cheap("", facets),
        "blank, with arrays in filter and facets": lambda: with_tag(f"tag {random.randrange(30)}"),
    }
    return {name: [make() for _ in range(_INPUTS)] for name, make in kinds.items()}


def store(node: Node, collection: str, rows: Sequence[Params]) -> None:
    """Load and index products."""
    for first in range(0, len(rows), _BATCH):
        node.db.collection(collection).put_many({f"p{row['n']}": dict(row) for row in rows[first : first + _BATCH]})
    node.db.collection(collection).create_index(list(_FIELDS), type="fulltext", analyzer="text_en")
    # A rare word starts to build the column file.
    for _ in range(2):
        search(node, collection, Request("zebra", {"facets": _SETTINGS["filterableAttributes"]}, {}))
        process.wait_until_quiet(node.pid, timeout_s=tasks.QUIET_S)


def search(node: Node, collection: str, request: Any) -> Any:
    """Search ThemisDB."""
    return node.db.collection(collection).search(request.text, fields=_FIELDS, **request.ours)


def _searches(
    bench: Bench, size: int, nodes: Sequence[Node], peer: Meilisearch | None
) -> Iterator[tuple[str, list[list[_Cost]]]]:
    rows, collection = products(size), f"products{size}"
    kinds = {name: some for kind, some in requests(rows).items() if bench.selects(name := f"{kind}, {size:,}")}
    if not kinds:
        return
    bench.say(f"storing {size:,} products")
    sides = [PeerCall("ThemisDB", partial(search, node, collection), node.pid) for node in nodes]
    for node in nodes:
        store(node, collection, rows)
    if peer is not None:
        peer.load(collection, rows, _SETTINGS)
        sides.append(PeerCall(meilisearch.NAME, partial(_search_peer, peer, collection), peer.pid))
    for name, some in kinds.items():
        yield name, (costs := _measure(bench, sides, some))
        bench.say(" | ".join(_row(name, costs)))


def _search_peer(peer: Meilisearch, index: str, request: Any) -> Any:
    return peer.search(index, request.text, limit=tasks.TOP, **request.theirs)


def _permissions(bench: Bench, nodes: Sequence[Node]) -> list[list[_Cost]]:
    library = Library(_SIZES[0])
    for node in nodes:
        library.store(node)
    inputs = [tasks.bound(combined.STATEMENT, one) for one in library.questions(USERS)]
    sides = [PeerCall("ThemisDB", partial(node.db.query, combined.STATEMENT), node.pid) for node in nodes]
    return _measure(bench, sides, inputs)


def _measure(bench: Bench, sides: Sequence[PeerCall], inputs: Sequence[Any]) -> list[list[_Cost]]:
    def cost(side: PeerCall, duration_s: float, round_number: int) -> _Cost:
        assert side.pid is not None
        some = islice(cycle(inputs), round_number * len(inputs) // (tasks.ROUNDS + 1), None)
        server, client_s, calls = process.CpuClock([side.pid]), time.process_time(), 0
        end_s = time.monotonic() + duration_s
        while calls < _CALLS_MIN or time.monotonic() < end_s:
            side.ask(next(some))
            calls += 1
        client_s = time.process_time() - client_s
        if not round_number:  # the first searches start to build derived files
            process.wait_until_quiet(side.pid, timeout_s=tasks.QUIET_S)
        return _Cost(server.elapsed_s() * _MS / calls, client_s * _MS / calls)

    effort = replace(bench.effort, rounds=tasks.ROUNDS, round_s=bench.effort.round_s * _ROUND_SHARE)
    return rounds.alternate(effort, [partial(cost, side) for side in sides])


def _against_peer(costs: Sequence[Sequence[_Cost]]) -> float:
    return paired_ratio(list(map(sum, costs[0])), list(map(sum, costs[2])))


def _against_previous(name: str, costs: Sequence[Sequence[_Cost]]) -> Figure:
    goal = _BLANK_GOAL if name.startswith("blank") else _PERMISSION_GOAL if name.startswith("text") else _TEXT_GOAL
    ratio = paired_ratio(*[[one.server_ms for one in side] for side in costs[:2]])
    return Figure(f"{name}: the server's CPU time relative to {previous.PREVIOUS}", ratio, "× CPU time", goal)


def _row(name: str, costs: Sequence[Sequence[_Cost]]) -> tuple[str, ...]:
    ours, before, *theirs = [
        " + ".join(number(statistics.median(some)) for some in zip(*side, strict=True)) for side in costs
    ]
    peer = (*theirs, number(_against_peer(costs))) if theirs else ("", "")
    return name, ours, before, number(_against_previous(name, costs).value or 0), *peer
