"""Random AQL that only reads. Each statement has one right order of rows, unless it is among the `unordered`."""

from __future__ import annotations

import json
from collections.abc import Callable
from random import Random
from typing import Final

from robustness.noninterference.data import NEAR_MARKER, RARE_KEYS, TAKEN_KEYS, WORDS


class Pick:
    """Random parts of requests."""

    def __init__(self, random: Random) -> None:
        self.random = random
        self.choice = random.choice

    def collection(self) -> str:
        """Return the name of a collection of documents."""
        return self.choice(["notes", "notes", "notes", "customers", "orders", "links"])

    def key(self) -> str:
        """Return a key, which is often hidden or missing."""
        return self.choice([f"k{self.random.randrange(24)}"] * 3 + [self.choice([*RARE_KEYS, *TAKEN_KEYS])])

    def field(self) -> str:
        """Return an attribute with scalar values, which is often hidden."""
        return self.choice(["salary", "salary", "email", "level", "rank", "kind", "tenant"])

    def text(self) -> str:
        """Return what someone types into a search box."""
        return " ".join(self.random.sample([*WORDS, *NEAR_MARKER, "mergr", "orch"], self.choice([1, 1, 2])))

    def vector(self) -> list[float]:
        """Return a vector to search for."""
        return [round(self.random.uniform(-1, 1), 3) for _ in range(3)]

    def condition(self) -> str:
        """Return a condition on `d`; most have an index."""
        number = self.random.randrange(9)
        return self.choice(
            [
                "true",
                f"d.salary > {number}",
                f"d.salary == {self.choice([number, 'null'])}",
                f"d.tenant == '{self.choice(['acme', 'cask'])}' AND d.rank >= {number}",
                f"d.kind == 'post' AND d.rank < {number}",
                f"LOWER(d.email) >= '{self.choice(WORDS)}'",
                "d.email LIKE '%zqx%'",
                f"'{self.choice(WORDS[:4])}' IN d.tags",
                f"d._key IN {json.dumps([self.key() for _ in range(4)])}",
                f"d._key == '{self.key()}'",
                f"d.level < {number} OR HAS(d, 'email')",
            ]
        )

    def search(self) -> str:
        """Return a full-text condition on `d`."""
        field, word = self.choice(["title", "body"]), self.choice([*WORDS, *NEAR_MARKER])
        return self.choice(
            [
                f"MATCH_TEXT([d.title, d.body], '{self.text()}')",
                f"MATCH_TEXT(d.{field}, '{self.text()}')",
                f"ANALYZER(d.{field} IN TOKENS('{self.text()}', 'text_en'), 'text_en')",
                f"ANALYZER(STARTS_WITH(d.{field}, '{word[:3]}'), 'text_en')",
                f"ANALYZER(LEVENSHTEIN_MATCH(d.{field}, '{word}', 1), 'text_en')",
                f"PHRASE(d.{field}, '{self.choice(WORDS)} {word}', 'text_en') OR d.salary == 3",
                f"d.{field} == '{word}'",
            ]
        )

    def walk(self) -> str:
        """Return the direction and the start of a traversal."""
        return f"{self.choice(['OUTBOUND', 'INBOUND', 'ANY'])} 'notes/{self.key()}'"

    def edges(self) -> str:
        """Return the edges of a traversal."""
        return self.choice(["links", "GRAPH 'net'"])

    def route(self, kind: str) -> str:
        """Return a search for paths between two vertices."""
        return f"ANY {kind} 'notes/{self.key()}' TO 'notes/{self.key()}' {self.edges()}"

    def loop(self) -> str:
        """Return a filtered loop over a collection."""
        return f"FOR d IN {self.collection()} FILTER {self.condition()}"


_Statement = Callable[[Pick], str]
_UNNAMED_GRAPH: Final = "GRAPH 'web'"
_SCORE: Final = "LET s = ROUND(BM25(d) * 1e5)"

ORDERED: Final[dict[str, _Statement]] = {
    "page": lambda p: (
        f"{p.loop()} SORT d.{p.field()} {p.choice(['', 'DESC'])}, d._key LIMIT {p.choice([0, 2])}, 7 RETURN d"
    ),
    "covered": lambda p: (
        f"FOR d IN notes FILTER d.kind == 'post' SORT d.rank, d.email RETURN [d.rank, d.{p.choice(['rank', 'email'])}]"
    ),
    "top": lambda p: "FOR d IN notes SORT d.{0} DESC LIMIT 3 RETURN d.{0}".format(p.field()),
    "count": lambda p: f"{p.loop()} COLLECT WITH COUNT INTO n RETURN n",
    "limited_count": lambda p: f"RETURN LENGTH({p.loop()} LIMIT 11 RETURN 1)",
    "length": lambda p: (
        f"RETURN {p.choice(['LENGTH({})', 'COUNT({})', 'COLLECTION_COUNT({!r})']).format(p.collection())}"
    ),
    "groups": lambda p: (
        f"{p.loop()} COLLECT g = d.{p.field()} AGGREGATE n = COUNT(1), m = MAX(d.salary), r = SUM(d.rank)"
        " SORT g RETURN [g, n, m, r]"
    ),
    "document": lambda p: f"RETURN DOCUMENT('{p.choice([p.collection(), 'invoices'])}/{p.key()}')",
    "documents": lambda p: f"RETURN DOCUMENT('{p.collection()}', {json.dumps([p.key() for _ in range(5)])})",
    "computed_name": lambda p: f"FOR c IN ['notes', NOOPT('invoices')] RETURN DOCUMENT(CONCAT(c, '/{p.key()}'))",
    "unnamed": lambda p: f"FOR d IN {p.choice(['invoices', 'invoice', 'zqxsecrat'])} RETURN d",
    "join": lambda p: (
        f"FOR d IN orders FILTER {p.condition()} FOR c IN customers FILTER c._key == d.customer"
        " SORT d._key RETURN [d._key, c]"
    ),
    "hash_join": lambda p: (
        "FOR c IN customers FOR d IN notes FILTER d.{0} == c.{0}"
        " COLLECT k = c._key WITH COUNT INTO n SORT k RETURN [k, n]"
    ).format(p.field()),
    "error": lambda p: f"{p.loop()} FILTER CONTAINS(d.title, 'zqx') OR CONTAINS(d.email, 'zqx') RETURN FAIL(d.email)",
    "warning": lambda p: f"{p.loop()} FILTER 1 / (CONTAINS(TO_STRING(d), 'zqx') ? 0 : 1) > 1 RETURN d",
    "misspelled": lambda p: f"FOR d IN notes FILTER d.{p.choice(['emial', 'salery', 'Email'])} == 1 RETURN d",
    "near": lambda _: "FOR d IN notes FILTER d.place SORT GEO_DISTANCE(d.place, [8.5, 47.5]) LIMIT 4 RETURN d._key",
    "within": lambda _: "FOR d IN notes FILTER GEO_DISTANCE(d.place, [8.4, 47.6]) < 30000 SORT d._key RETURN d._key",
    "search": lambda p: f"FOR d IN notes SEARCH {p.search()} {_SCORE} SORT s DESC, d._key RETURN [d._key, s]",
    "ranked": lambda p: f"FOR d IN notes SEARCH {p.search()} SORT BM25(d) DESC LIMIT 4 RETURN BM25(d)",
    "search_count": lambda p: (
        f"FOR d IN notes SEARCH {p.search()} COLLECT g = d.{p.field()} WITH COUNT INTO n SORT g RETURN [g, n]"
    ),
    "nearest": lambda p: (
        f"FOR d IN notes FILTER d.embedding AND ({p.condition()}) LET s = COSINE_SIMILARITY(d.embedding, {p.vector()})"
        " SORT s DESC LIMIT 4 RETURN [d._key, ROUND(s * 1e3)]"
    ),
    "reach": lambda p: (
        f"FOR d IN 1..4 {p.walk()} {p.edges()} OPTIONS {{order: 'bfs', uniqueVertices: 'global'}}"
        " COLLECT WITH COUNT INTO n RETURN n"
    ),
    "degree": lambda p: f"FOR d IN notes SORT d._key LIMIT 9 RETURN LENGTH(FOR v IN ANY d {p.edges()} RETURN 1)",
    "shortest": lambda p: (  # in a subquery, or full_count would count all simple paths
        f"RETURN (FOR r IN {p.route('K_SHORTEST_PATHS')} OPTIONS {{weightAttribute: 'weight'}} LIMIT 2 RETURN r.weight)"
    ),
    "distance": lambda p: f"RETURN LENGTH(FOR v IN {p.route('SHORTEST_PATH')} RETURN 1)",
    "unnamed_graph": lambda p: f"FOR v IN ANY 'notes/k1' {p.choice(['ties', _UNNAMED_GRAPH])} RETURN v",
    "pagerank": lambda p: f"FOR v, s IN PAGERANK(ANY {p.edges()}) SORT v._key, s RETURN [v, ROUND(s * 1e3)]",
    "components": lambda p: f"FOR v, c IN WEAK_COMPONENTS({p.edges()}) COLLECT g = c WITH COUNT INTO n SORT n RETURN n",
}
UNORDERED: Final[dict[str, _Statement]] = {
    "scan": lambda p: f"{p.loop()} RETURN {p.choice(['d', 'd._key', 'ATTRIBUTES(d, true, true)', 'd.salary'])}",
    "distinct": lambda p: f"{p.loop()} RETURN DISTINCT d.{p.field()}",
    "neighbors": lambda p: f"FOR v, e IN 1..2 {p.walk()} {p.edges()} RETURN [v, e]",
    "distinct_vertices": lambda p: f"FOR d IN 1..4 {p.walk()} {p.edges()} RETURN DISTINCT d._key",
    "paths": lambda p: (
        f"FOR d, e, r IN 1..3 {p.walk()} {p.edges()} PRUNE d.salary == 3 FILTER {p.condition()} RETURN r.edges[*]._key"
    ),
    "all_shortest": lambda p: f"FOR r IN {p.route('ALL_SHORTEST_PATHS')} RETURN r.edges[*]._key",
    "k_paths": lambda p: f"FOR r IN 1..3 {p.route('K_PATHS')} RETURN r.edges[*]._key",
}
