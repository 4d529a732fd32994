"""The group `models` tells wrong answers and cliffs from tasks that work."""

from __future__ import annotations

import math
import os
from random import Random
from unittest.mock import Mock

import pytest

from benchmarks import rounds
from benchmarks.bench import Bench
from benchmarks.models import graphs, relevance, tasks, vectors
from benchmarks.models.bm25 import TextField
from benchmarks.models.tasks import Node, Outcome, PeerCall, Task, equal_to, top_of
from benchmarks.peers.peer import PeerMissingError
from themis.errors import ThemisError

NO_WAITING = rounds.Effort(rounds=3, round_s=0, warm_up_s=0)
TASK = Task("task", "RETURN 1", peer=PeerCall("other", Mock()), reads_max=200)


@pytest.mark.parametrize(
    ("outcome", "verdict"),
    [
        (Outcome(TASK, [99], [1], grade=1, reads=5000), "works"),
        (Outcome(TASK, [190], [10], grade=1, reads=200), "works"),
        (Outcome(TASK, [210], [10], grade=1, reads=200), "cliff"),
        (Outcome(TASK, [190], [10], grade=1, reads=201), "cliff"),
        (Outcome(TASK, [1], [1], grade=0.99), "wrong"),
        (Outcome(TASK, error="query_limit"), "fails"),
        (Outcome(Task("PromQL")), "missing"),
    ],
)
def test_verdicts(outcome, verdict):
    working, *_ = tasks.figures([outcome], "data")

    assert outcome.verdict == verdict
    assert working.value == (verdict == "works")
    assert len(working.grid.rows[0]) == len(working.grid.head)


@pytest.mark.parametrize(
    ("answer", "grade"),
    [("abc", 1), ("acb", 1), ("bac", 1 / 3), ("abx", 2 / 3), ("abb", 0), ("ab", 0), ("", 0)],
)
def test_a_ranking_may_differ_only_among_equal_scores(answer, grade):
    assert top_of(lambda _: {"a": 2.0, "b": 1.0, "c": 1.0})({}, list(answer)) == pytest.approx(grade)


@pytest.mark.parametrize(("answer", "grade"), [([[1, 0.1 + 0.2]], 1), ([[1, 0.301]], 0), ([[1, None]], 0), ([], 0)])
def test_answers_may_differ_only_in_the_last_digits(answer, grade):
    assert equal_to(lambda _: [(1, 0.3)])({}, answer) == grade


def test_each_side_is_graded_by_its_own_answers_and_an_error_ends_only_its_task(tmp_path, monkeypatch):
    monkeypatch.setattr(tasks.process, "wait_until_quiet", Mock())
    monkeypatch.setattr(tasks, "_contender", lambda *_: lambda *_: 1)
    inputs, expected = [{"n": 1}, {"n": 2}], equal_to(lambda params: params["n"])
    chosen = [
        Task("broken", Mock(side_effect=ThemisError("too much memory")), inputs, expected),
        Task("half", lambda _: 1, inputs, expected, PeerCall("other", lambda params: params["n"])),
    ]

    broken, half = tasks.measure_all(Bench(NO_WAITING, tmp_path, tmp_path, 0, 0), Node(os.getpid(), 0, Mock()), chosen)

    assert (broken.verdict, broken.error) == ("fails", "too much memory")
    assert (half.verdict, half.grade, half.peer_grade) == ("wrong", 0.5, 1)


def test_the_expected_scores_follow_the_formula():
    field = TextField(["dogs chase dog", "cat"])

    assert field.scores("dog") == pytest.approx({0: math.log(2) * 2 * 2.2 / (2 + 1.2 * (0.25 + 0.75 * 3 / 2))})
    assert field.with_phrase("chase dogs") == {0}
    assert field.with_phrase("dog dog") == set()


def test_a_typo_changes_only_the_longest_word():
    for seed in range(50):
        first, typo, last = relevance.with_typo("a balloon ride", Random(seed)).split()

        assert (first, last) == ("a", "ride")
        assert typo != "balloon"
        assert abs(len(typo) - len("balloon")) <= 1


def test_ndcg_counts_the_first_ten():
    assert [relevance.ndcg(range(20), relevant) for relevant in (0, 2, 10, 99)] == [1, 0.5, 0, 0]


@pytest.mark.full
@pytest.mark.parametrize(("scenario", "peer"), [(graphs, "Kuzu"), (vectors, "pgvector")])
def test_a_node_answers_correctly_and_a_missing_peer_is_named(scenario, peer, tmp_path, monkeypatch):
    for installer in ("benchmarks.peers.wheels.imported", "benchmarks.peers.vectors.installed"):
        monkeypatch.setattr(installer, Mock(side_effect=PeerMissingError("not installed")))

    figures = {figure.name: figure for figure in scenario.run(Bench(NO_WAITING, tmp_path, tmp_path, 5000, 0))}

    assert figures["tasks that are wrong or fail"].value == 0, figures[tasks.WORKING].grid
    assert (figures[peer].verdict, figures[peer].note) == ("not measured", "not installed")
