"""Vector tasks, and one statement that combines text, vectors and a graph, beside PostgreSQL with pgvector."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Collection, Iterator
from dataclasses import replace
from typing import Any, Final

import numpy as np

from benchmarks.bench import Bench
from benchmarks.figures import Figure
from benchmarks.load.embeddings import DIMENSION, Integers
from benchmarks.models import combined, tasks
from benchmarks.models.library import CANDIDATES, Library, fusion_sql
from benchmarks.models.tasks import TOP, TOP_READS, Grader, Node, Params, PeerCall, Task, top_of
from benchmarks.peers import vectors
from benchmarks.peers.peer import PeerContext
from benchmarks.peers.vectors import PgVector

_INPUTS: Final = 20
_RECALL_MIN: Final = 0.93
"""The promise is a mean of 95%, and twenty searches are a small sample."""
_SIMILAR: Final = 0.6
_NEAR: Final = "SORT APPROX_NEAR_COSINE(a.embedding, @vector) DESC"
_TOP_TEN: Final = f"FOR a IN articles {_NEAR} LIMIT 10 RETURN a.n"
_ORDER: Final = "ORDER BY embedding <=> '%(vector)s'"
_SQL: Final = f"SELECT n FROM articles {_ORDER} LIMIT 10"


def run(bench: Bench) -> list[Figure]:
    """Measure the tasks on 55,000 articles, which is more than a node searches exactly."""
    library = Library(bench.stored * 55 // 100)
    with tasks.Peers(bench) as peers, tasks.node(bench) as node:
        peer = peers.start(vectors.NAME, vectors.pgvector(PeerContext(bench.programs, bench.scratch, bench.stored)))
        if peer:
            library.store_in(peer)
        bench.say(f"storing {len(library.vectors):,} articles")
        library.store(node)
        made = _VectorTasks(library, node, peer)
        reading = tasks.measure_all(bench, node, [*made.plain(), *made.filtered(), *made.composed(), *made.hybrid()])
        of_combined = combined.figures(bench, node, library, peer)
        writing = tasks.measure_all(bench, node, made.writing(), plain=reading[0])
        data = f"{len(library.vectors):,} generated vectors of {DIMENSION} dimensions"
        return [*tasks.figures([*reading, *writing], data), *of_combined, *peers.missing]


def _recall(expected: Callable[[Params], Collection[Any]]) -> Grader:
    def grade(params: Params, answer: list[Any]) -> float:
        wanted = set(expected(params))
        return len(wanted.intersection(answer)) / max(len(wanted), len(answer)) if wanted or answer else 1

    return grade


class _VectorTasks:
    def __init__(self, library: Library, node: Node, peer: PgVector | None) -> None:
        self._library, self._db, self._peer = library, node.db, peer
        self._inputs = library.questions(_INPUTS)

    def plain(self) -> Iterator[Task]:
        """Yield the searches without a filter."""
        library = self._library
        yield self._approximate("top ten", _TOP_TEN, self._nearest, _SQL)
        yield self._approximate(
            "third page",
            f"FOR a IN articles {_NEAR} LIMIT 20, 10 RETURN a.n",
            lambda params: library.nearest(params["vector"], count=30)[20:],
            f"{_SQL} OFFSET 20",
        )
        exact = self._approximate(
            "exact search",
            "FOR a IN articles SORT COSINE_SIMILARITY(a.embedding, @vector) DESC LIMIT 10 RETURN a.n",
            self._nearest,
            "SELECT n FROM articles ORDER BY (embedding <=> '%(vector)s') + 0 LIMIT 10",
        )
        yield replace(exact, inputs=self._inputs[:5], grade_min=1)
        yield self._approximate(
            "second sort key",
            f"FOR a IN articles {_NEAR}, a.n LIMIT 10 RETURN a.n",
            self._nearest,
            """SELECT n FROM (SELECT n, embedding <=> '%(vector)s' AS far FROM articles ORDER BY far LIMIT 10) a
               ORDER BY far, n""",
        )
        yield Task(
            "minimum similarity",
            f"""FOR a IN articles LET near = COSINE_SIMILARITY(a.embedding, @vector)
                FILTER near > {_SIMILAR} SORT near DESC RETURN a.n""",
            self._inputs[:5],
            _recall(lambda params: np.flatnonzero(library.similarities(params["vector"]) > _SIMILAR).tolist()),
            self._sql(f"SELECT n FROM articles WHERE embedding <=> '%(vector)s' < {1 - _SIMILAR}"),
            2 * TOP_READS,
        )
        yield Task("sparse vectors")

    def filtered(self) -> Iterator[Task]:
        """Yield the searches among some articles."""
        library = self._library

        def of_owner(params: Params) -> list[int]:
            return library.nearest(params["vector"], self._owned(params))

        yield self._approximate(
            "filter that keeps 0.1%",
            f"FOR a IN articles FILTER a.owner == @owner {_NEAR} LIMIT 10 RETURN a.n",
            of_owner,
            f"SELECT n FROM articles WHERE owner = %(owner)s {_ORDER} LIMIT 10",
        )
        yield self._approximate(
            "filter correlated with the vectors",
            f"FOR a IN articles FILTER a.topic == @topic {_NEAR} LIMIT 10 RETURN a.n",
            lambda params: library.nearest(params["vector"], np.flatnonzero(library.topics == params["topic"])),
            f"SELECT n FROM articles WHERE topic = %(topic)s {_ORDER} LIMIT 10",
        )
        yield self._approximate(
            "nested filter, as LangChain writes it",
            f'FOR a IN articles FILTER (a.metadata["owner"] == @owner) {_NEAR} LIMIT 10 RETURN a.n',
            of_owner,
            f"""SELECT n FROM articles WHERE metadata @> '{{"owner": %(owner)s}}' {_ORDER} LIMIT 10""",
        )

    def composed(self) -> Iterator[Task]:
        """Yield the searches within larger statements."""
        library = self._library
        yield self._approximate(
            "similar to a stored document",
            """LET liked = DOCUMENT(@liked)
               FOR a IN articles SORT APPROX_NEAR_COSINE(a.embedding, liked.embedding) DESC LIMIT 10 RETURN a.n""",
            lambda params: library.nearest(library.vectors[params["number"]].tolist()),
            """SELECT n FROM articles
               ORDER BY embedding <=> (SELECT embedding FROM articles WHERE n = %(number)s) LIMIT 10""",
        )
        yield self._approximate(
            "subquery", f"LET best = ({_TOP_TEN}) FOR n IN best RETURN n", self._nearest, f"SELECT n FROM ({_SQL}) a"
        )

        def groups(params: Params) -> list[str]:
            counts = Counter(library.owners[library.nearest(params["vector"], count=CANDIDATES)].tolist())
            return [f"{owner}:{count}" for owner, count in counts.items()]

        yield self._approximate(
            "grouping",
            f"""FOR a IN articles {_NEAR} LIMIT {CANDIDATES}
                COLLECT owner = a.owner WITH COUNT INTO hits RETURN CONCAT(owner, ":", hits)""",
            groups,
            f"""SELECT to_json(owner || ':' || count(*))
                FROM (SELECT owner FROM articles {_ORDER} LIMIT {CANDIDATES}) a GROUP BY owner""",
        )
        yield self._approximate(
            "search, then traversal",
            f"FOR a IN articles {_NEAR} LIMIT 10 FOR team IN INBOUND a grants RETURN DISTINCT team._id",
            lambda params: [
                f"teams/t{team}"
                for found in [set(self._nearest(params))]
                for team, granted in enumerate(library.granted)
                if not found.isdisjoint(granted)
            ],
            f"SELECT to_json(source) FROM ({_SQL}) a JOIN grants ON article = n GROUP BY source",
        )
        within = self._approximate(
            "traversal, then search",
            f"""LET readable = (FOR v IN 2..2 OUTBOUND @user grants RETURN v._id)
                FOR a IN articles FILTER a._id IN readable {_NEAR} LIMIT 10 RETURN a.n""",
            lambda params: library.nearest(params["vector"], library.readable(params["user"])),
            f"""SELECT n FROM articles WHERE n IN (SELECT b.article FROM grants a JOIN grants b ON b.source = a.target
                WHERE a.source = '%(user)s') {_ORDER} LIMIT 10""",
        )
        yield replace(within, inputs=self._inputs[:8], reads_max=None)  # the traversal reads each grant

    def hybrid(self) -> Iterator[Task]:
        """Yield the fusions of a text search and a vector search."""
        library, inputs = self._library, self._inputs[:8]

        def call(params: Params, **filter_: int) -> list[int]:
            options: Any = {"text": params["text"], "text_attribute": "body", "analyzer": "text_en"}
            found = self._db.collection("articles").vector_search(params["vector"], TOP, filter_ or None, **options)
            return [match.doc["n"] for match in found]

        def fused(among: Callable[[Params], Integers | None]) -> Grader:
            # The call orders equal text scores as it likes, which moves an article by a few ranks.
            def grade(params: Params, answer: list[int]) -> float:
                scores = library.fused(params["text"], params["vector"], among(params))
                least = 0.95 * sorted(scores.values())[-TOP]
                return sum(scores.get(n, 0) >= least for n in set(answer)) / TOP

            return grade

        yield Task("hybrid call", call, inputs, fused(lambda _: None), self._sql(fusion_sql("true")), None, _RECALL_MIN)
        yield Task(
            "hybrid call with a selective filter",
            lambda params: call(params, owner=params["owner"]),
            inputs,
            fused(self._owned),
            self._sql(fusion_sql("owner = %(owner)s")),
            grade_min=_RECALL_MIN,
        )
        yield Task(
            "fusion weights",
            f"""LET by_words = (FOR a IN articles SEARCH ANALYZER(a.body IN TOKENS(@text, "text_en"), "text_en")
                  SORT BM25(a) DESC, a.n LIMIT {CANDIDATES} RETURN a.n)
                LET by_vector = (FOR a IN articles {_NEAR} LIMIT {CANDIDATES} RETURN a.n)
                FOR hit IN RANK_FUSION([by_words, by_vector], [2, 1]) LIMIT 10 RETURN hit.value""",
            inputs,
            top_of(lambda params: library.fused(params["text"], params["vector"], None, weight=2)),
            self._sql(fusion_sql("true", weight=2)),
            TOP_READS,
            _RECALL_MIN,
        )

    def writing(self) -> list[Task]:
        """Return the tasks that write, and then search. They change the library, so they come last."""
        articles, library = self._db.collection("articles"), self._library
        inputs = [{**params, "nearest": self._nearest(params)[0]} for params in self._inputs]

        def update(params: Params) -> Any:
            articles.patch(f"a{params['number']}", {"embedding": params["vector"]})
            library.vectors[params["number"]] = params["vector"]
            return self._db.query(_TOP_TEN, {"vector": params["vector"]})

        def delete(params: Params) -> Any:
            key = f"a{params['nearest']}"
            articles.delete(key)
            found = self._db.query(_TOP_TEN, {"vector": params["vector"]})
            articles.put(key, library.document(params["nearest"]))
            return found

        def without_nearest(params: Params, answer: list[int]) -> float:
            others = [n for n in library.nearest(params["vector"], count=TOP + 1) if n != params["nearest"]]
            return 0 if params["nearest"] in answer else _recall(lambda _: others[:TOP])(params, answer)

        def with_updated(params: Params, answer: list[int]) -> float:
            return _recall(self._nearest)(params, answer) if answer[:1] == [params["number"]] else 0

        columns = "n, owner, topic, metadata, body, embedding"
        their_update = f"UPDATE articles SET embedding = '%(vector)s' WHERE n = %(number)s; {_SQL}"
        their_delete = f"""WITH gone AS (DELETE FROM articles WHERE n = %(nearest)s RETURNING {columns})
            SELECT to_json(gone) AS kept FROM gone \\gset
            {_SQL};
            INSERT INTO articles ({columns}) SELECT {columns} FROM json_populate_record(null::articles, :'kept')"""
        return [
            Task("update, then search", update, inputs, with_updated, self._sql(their_update), TOP_READS, _RECALL_MIN),
            Task(
                "delete, search, and put back",
                delete,
                inputs,
                without_nearest,
                self._sql(their_delete),
                TOP_READS,
                _RECALL_MIN,
            ),
        ]

    def _nearest(self, params: Params) -> list[int]:
        return self._library.nearest(params["vector"])

    def _owned(self, params: Params) -> Integers:
        return np.flatnonzero(self._library.owners == params["owner"])

    def _approximate(self, name: str, statement: str, expected: Callable[[Params], Collection[Any]], sql: str) -> Task:
        return Task(name, statement, self._inputs, _recall(expected), self._sql(sql), TOP_READS, _RECALL_MIN)

    def _sql(self, template: str) -> PeerCall | None:
        peer = self._peer
        return PeerCall(vectors.NAME, lambda params: peer.ask(template % params), peer.pid) if peer else None
