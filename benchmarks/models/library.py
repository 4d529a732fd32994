"""Articles with a text, a vector and readers: the data of the vector tasks and of the combined statement."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any, Final

import numpy as np

from benchmarks.load import embeddings, texts
from benchmarks.load.embeddings import DIMENSION, Floats, Integers
from benchmarks.models.bm25 import TextField
from benchmarks.models.tasks import TOP, Node
from benchmarks.peers.vectors import PgVector

OWNERS: Final = 1000
TOPICS: Final = 20
USERS: Final = 8
CANDIDATES: Final = 50
"""Of each ranking that is fused."""
_TEAMS: Final = 20
_TEAMS_PER_USER: Final = 2
_GRANTS_PER_TEAM: Final = 500
_FUSION_K: Final = 60
_BATCH: Final = 5000
_TABLES: Final = f"""
CREATE TABLE articles (
  n int PRIMARY KEY, owner int, topic int, metadata jsonb, body text, embedding vector({DIMENSION}),
  words tsvector GENERATED ALWAYS AS (to_tsvector('english', body)) STORED
);
CREATE TABLE grants (source text, target text, article int)"""
_INDEXES: Final = """
CREATE INDEX ON articles USING hnsw (embedding vector_cosine_ops); CREATE INDEX ON articles USING gin (words);
CREATE INDEX ON articles (owner); CREATE INDEX ON grants (source); CREATE INDEX ON grants (article); VACUUM ANALYZE"""


class Library:
    """The articles by number. Users belong to teams, and teams are granted articles.

    An owner has random articles, whereas a topic consists of whole clusters of vectors.
    """

    def __init__(self, count: int) -> None:
        random = np.random.default_rng(2)
        self.vectors, clusters = embeddings.generate(count, seed=1)
        self.topics, self.owners = clusters % TOPICS, random.integers(0, min(OWNERS, count // 50), count)
        self.bodies = list(texts.texts(count))
        self.text = TextField(self.bodies)
        self.teams = [random.choice(_TEAMS, _TEAMS_PER_USER, replace=False).tolist() for _ in range(USERS)]
        self.granted = [random.choice(count, _GRANTS_PER_TEAM, replace=False).tolist() for _ in range(_TEAMS)]

    def questions(self, count: int) -> list[dict[str, Any]]:
        """Return inputs with a vector, two words, and a value for each filter."""
        return [
            {
                "vector": vector,
                "text": f"{texts.WORDS[60 + at]} {texts.WORDS[600 + at]}",
                "owner": int(self.owners[at]),
                "topic": (int(cluster) + 1) % TOPICS,  # not that of the nearest vectors
                "user": f"users/u{at % USERS}",
                "liked": f"articles/a{at}",
                "number": at,
            }
            for some in [embeddings.generate(count, seed=2)]
            for at, (vector, cluster) in enumerate(zip(some.vectors.tolist(), some.clusters, strict=True))
        ]

    def document(self, n: int) -> dict[str, Any]:
        """Return an article."""
        owner, topic, vector = int(self.owners[n]), int(self.topics[n]), self.vectors[n].tolist()
        return {
            "n": n,
            "owner": owner,
            "topic": topic,
            "metadata": {"owner": owner},
            "body": self.bodies[n],
            "embedding": vector,
        }

    def store(self, node: Node) -> None:
        """Load and index a node."""
        articles, grants = node.db.collection("articles"), node.db.collection("grants")
        for first in range(0, len(self.vectors), _BATCH):
            articles.put_many({f"a{n}": self.document(n) for n in range(len(self.vectors))[first : first + _BATCH]})
        articles.create_index("embedding", type="vector", dimensions=DIMENSION)
        articles.create_index("body", type="fulltext", analyzer="text_en")
        articles.create_index("owner")
        node.db.collection("users").put_many({f"u{user}": {} for user in range(USERS)})
        node.db.collection("teams").put_many({f"t{team}": {"n": team} for team in range(_TEAMS)})
        grants.create_index("_from")
        grants.create_index("_to")
        grants.put_many({f"g{at}": {"_from": one[0], "_to": one[1]} for at, one in enumerate(self._grants())})

    def store_in(self, peer: PgVector) -> None:
        """Load and index PostgreSQL."""
        peer.ask(_TABLES)
        rows = zip(self.owners, self.topics, self.bodies, self.vectors, strict=True)
        peer.copy(
            "articles",
            (
                (n, owner, topic, f'{{"owner": {owner}}}', body, vector.tolist())
                for n, (owner, topic, body, vector) in enumerate(rows)
            ),
        )
        peer.copy("grants", self._grants())
        peer.ask(_INDEXES)

    def readable(self, user: str) -> Integers:
        """Return the articles that a user may read."""
        return np.unique([self.granted[team] for team in self.teams[int(user.removeprefix("users/u"))]])

    def similarities(self, vector: Sequence[float]) -> Floats:
        """Return the cosine of each article."""
        lengths = np.sqrt(np.einsum("ij,ij->i", self.vectors, self.vectors)) * np.linalg.norm(vector)
        cosines: Floats = self.vectors @ np.array(vector) / lengths
        return cosines

    def nearest(self, vector: Sequence[float], among: Integers | None = None, count: int = TOP) -> list[int]:
        """Return the most similar articles, by comparing all."""
        numbers = np.arange(len(self.vectors)) if among is None else among
        return list(numbers[np.argsort(-self.similarities(vector)[numbers])[:count]].tolist())

    def best(self, text: str, among: Integers | None = None, count: int = TOP) -> list[int]:
        """Return the articles with the highest BM25 scores; ties go to the lower number."""
        scores = self.text.scores(text)
        numbers = scores.keys() if among is None else scores.keys() & set(among.tolist())
        return sorted(numbers, key=lambda n: (-round(scores[n], 9), n))[:count]

    def fused(self, text: str, vector: Sequence[float], among: Integers | None, weight: int = 1) -> dict[int, float]:
        """Return the scores of reciprocal rank fusion, in which the text has a weight."""
        scores: dict[int, float] = {}
        for ranking, share in (
            (self.best(text, among, CANDIDATES), weight),
            (self.nearest(vector, among, CANDIDATES), 1),
        ):
            for rank, n in enumerate(ranking, 1):
                scores[n] = scores.get(n, 0) + share / (_FUSION_K + rank)
        return scores

    def _grants(self) -> list[tuple[str, str, int]]:
        members = [(f"users/u{user}", f"teams/t{team}", -1) for user, teams in enumerate(self.teams) for team in teams]
        return members + [
            (f"teams/t{team}", f"articles/a{n}", n) for team, some in enumerate(self.granted) for n in some
        ]


def fusion_sql(condition: str, weight: int = 1) -> str:
    """Return a hybrid search in SQL, as a template for `%`."""
    return f"""
    SELECT n FROM (
      (SELECT n, {weight}.0 / ({_FUSION_K} + row_number() OVER ()) AS score FROM (
        SELECT n FROM articles, to_tsquery('english', replace('%(text)s', ' ', '|')) query
        WHERE words @@ query AND {condition} ORDER BY ts_rank(words, query, 1) DESC, n LIMIT {CANDIDATES}) by_words)
      UNION ALL
      (SELECT n, 1.0 / ({_FUSION_K} + row_number() OVER ()) FROM (
        SELECT n FROM articles WHERE {condition} ORDER BY embedding <=> '%(vector)s' LIMIT {CANDIDATES}) by_vector)
    ) both_ GROUP BY n ORDER BY sum(score) DESC LIMIT {TOP}"""
