"""How often `collection.search` and Meilisearch, both with their defaults, put the intended document first."""

from __future__ import annotations

from collections import Counter
from typing import Final

from benchmarks.bench import Bench
from benchmarks.figures import Figure, Grid, Threshold
from benchmarks.models import known_items, tasks
from benchmarks.peers import meilisearch

_QUERIES: Final = 25
"""For each kind and way of spelling."""
_SEED: Final = 1
_HEAD: Final = ("kind", "spelling", "queries", "ThemisDB", meilisearch.NAME, f"only {meilisearch.NAME}")


def run(bench: Bench) -> list[Figure]:
    """Send each query to both."""
    counts: dict[tuple[str, str], Counter[tuple[bool, bool]]] = {}
    with tasks.Peers(bench) as peers, tasks.node(bench) as node:
        peer = peers.start(meilisearch.NAME, meilisearch.running(bench.programs, bench.scratch))
        if peer is None:
            return peers.missing
        for name, (rows, fields, queries) in known_items.kinds(_QUERIES, _SEED).items():
            numbered, collection = [{"n": n, **row} for n, row in enumerate(rows)], node.db.collection(name)
            collection.put_many({f"d{n}": row for n, row in enumerate(numbered)})
            peer.load(name, numbered, {"searchableAttributes": list(fields)})
            for text, spelling, intended in queries:
                ours = [hit.document["n"] for hit in collection.search(text, fields=dict(fields), limit=1).hits]
                theirs = [hit["n"] for hit in peer.search(name, text, limit=1)["hits"]]
                counts.setdefault((name, spelling), Counter())[ours == [intended], theirs == [intended]] += 1
                if theirs == [intended] != ours:
                    bench.say(f"{text!r} means {rows[intended]['title']!r}, not {[rows[n]['title'] for n in ours]}")
    counts["all", ""] = sum(counts.values(), Counter())
    grid = Grid(_HEAD, tuple((*key, *map(str, _cells(some))) for key, some in counts.items()))
    asked, first, peer_first, missed = _cells(counts["all", ""])
    return [
        Figure("queries whose intended document is first", first, f"of {asked}", Threshold(peer_first), grid=grid),
        Figure(f"queries for which only {meilisearch.NAME} puts it first", missed, f"of {peer_first}", tasks.NONE),
    ]


def _cells(counts: Counter[tuple[bool, bool]]) -> tuple[int, int, int, int]:
    both, only_theirs = counts[True, True], counts[False, True]
    return counts.total(), both + counts[True, False], both + only_theirs, only_theirs
