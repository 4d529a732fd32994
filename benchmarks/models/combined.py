"""One statement that searches by words and by a vector among the articles that a permission graph allows."""

from __future__ import annotations

from typing import Final

from benchmarks.bench import Bench
from benchmarks.figures import Figure, Grid, Threshold
from benchmarks.models import tasks
from benchmarks.models.library import CANDIDATES, USERS, Library, fusion_sql
from benchmarks.models.tasks import Node, PeerCall, Task, equal_to, top_of
from benchmarks.peers.vectors import PgVector

COST: Final = "text, vectors and a permission graph in one statement, relative to PostgreSQL with pgvector"
_READABLE: Final = "FOR v IN 1..3 OUTBOUND @user grants RETURN v._id"
_BY_WORDS: Final = f"""FOR a IN articles SEARCH ANALYZER(a.body IN TOKENS(@text, "text_en"), "text_en") {{}}
  SORT BM25(a) DESC, a.n LIMIT {CANDIDATES} RETURN a.n"""
_BY_VECTOR: Final = f"""FOR a IN articles {{}}
  SORT APPROX_NEAR_COSINE(a.embedding, @vector) DESC LIMIT {CANDIDATES} RETURN a.n"""
_PERMITTED: Final = "FILTER a._id IN readable"
STATEMENT: Final = f"""
LET readable = ({_READABLE})
LET by_words = ({_BY_WORDS.format(_PERMITTED)})
LET by_vector = ({_BY_VECTOR.format(_PERMITTED)})
FOR hit IN RANK_FUSION([by_words, by_vector]) LIMIT 10 RETURN hit.value"""
_SQL: Final = """
WITH RECURSIVE readable AS (
  SELECT target, article FROM grants WHERE source = '%(user)s'
  UNION SELECT g.target, g.article FROM readable JOIN grants g ON g.source = readable.target
)""" + fusion_sql("n IN (SELECT article FROM readable)")
_PARTS_GOAL: Final = Threshold(2, at_least=False)
_GRADE_MIN: Final = 0.9


def figures(bench: Bench, node: Node, library: Library, peer: PgVector | None) -> list[Figure]:
    """Measure the statement, and each of its three parts alone and without the permissions."""
    inputs = library.questions(USERS)
    whole = Task(
        "the combined statement",
        STATEMENT,
        inputs,
        top_of(lambda params: library.fused(params["text"], params["vector"], library.readable(params["user"]))),
        PeerCall("pgvector", lambda params: peer.ask(_SQL % params), peer.pid) if peer else None,
        grade_min=_GRADE_MIN,
    )
    parts = [
        Task(
            "its traversal",
            _READABLE,
            inputs,
            lambda params, found: (
                {one for one in found if one.startswith("articles/")}
                == {f"articles/a{n}" for n in library.readable(params["user"])}
            ),
        ),
        Task(
            "its text search",
            _BY_WORDS.format(""),
            inputs,
            equal_to(lambda params: library.best(params["text"], count=CANDIDATES)),
        ),
        Task(
            "its vector search",
            _BY_VECTOR.format(""),
            inputs,
            lambda params, found: (
                len(set(found) & set(library.nearest(params["vector"], count=CANDIDATES))) / CANDIDATES
            ),
            grade_min=_GRADE_MIN,
        ),
    ]
    outcomes = [tasks.measure(bench, node, task) for task in (whole, *parts)]
    first, *others = outcomes
    grid = Grid(tasks.HEAD[:-1], tuple(tasks.row(outcome, first)[:-1] for outcome in outcomes))
    steps = node.db.explain(STATEMENT, tasks.bound(STATEMENT, inputs[0])).steps
    plan = Grid(
        ("step of the combined statement", "how"),
        tuple((f"{'· ' * step.depth}`{f'{step.operation} {step.text}'.strip()}`", step.note or "") for step in steps),
    )
    for row in (*grid.rows, *plan.rows):
        bench.say(" | ".join(row))
    wrong = sum(outcome.verdict in {"wrong", "fails"} for outcome in outcomes)
    check = Figure("wrong answers of the combined statement and its parts", wrong, "statements", tasks.NONE, grid=grid)
    if wrong:
        return [check]
    reads = (first.reads or 0) / sum(one.reads or 0 for one in others)
    cost = first.cost_ms / sum(one.cost_ms for one in others)
    return [
        check,
        Figure(COST, first.ratio, "× CPU time", Threshold(5, at_least=False), grid=plan),
        Figure("the combined statement, relative to its parts", cost, "× CPU time", _PARTS_GOAL),
        Figure("documents that it reads, relative to its parts", reads, "×", _PARTS_GOAL),
    ]
