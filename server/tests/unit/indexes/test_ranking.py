"""Rankings yield ordered pages, and vector measures are as exact as in Python."""

from __future__ import annotations

import math
from collections.abc import Callable
from itertools import pairwise
from typing import Any

import msgspec
import numpy as np
import pytest
from hypothesis import given
from hypothesis import strategies as st

from server.tests.unit.indexes.in_memory import segment_of
from themis_server.indexes.segments import KEY_BYTES
from themis_server.indexes.vector.ranking import Matrix, Measure, PreFilter, Ranking, nulls, pages
from themis_server.indexes.vector.vector_segment import VectorFormat, vector_name
from themis_server.storage import values

_SCORES = st.lists(st.sampled_from([0.0, 0.5, 0.501, 1.0, 2.0, float("nan")]) | st.floats(-2, 2, width=32), max_size=80)
_NUMBERS = st.floats(-1e6, 1e6) | st.integers(-1000, 1000)
_METRICS = ("cosine", "product", "distance")


def ranked(scores: Any, doubt: float, first: int) -> Ranking:
    ranking = Ranking(first)
    ranking.add(np.array(scores, np.float64), doubt)
    return ranking


def matrix_of(vectors: Any) -> Matrix:
    stored = [values.pack(1, msgspec.json.encode({"v": vector})) for vector in np.array(vectors).tolist()]
    pairs = [(at.to_bytes(KEY_BYTES), one) for at, one in enumerate(stored)]
    return segment_of(VectorFormat([vector_name("v", len(vectors[0]))]), pairs).content.matrix


@pytest.mark.medium
@given(_SCORES, st.sampled_from([0, 0.01, 1]), st.integers(0, 20))
def test_they_are_parted_where_the_order_is_certain(scores: list[float], doubt: float, first: int) -> None:
    found, ranking = np.array(scores), ranked(scores, doubt, first)

    parted, without = list(pages(ranking)), [number for page in nulls(ranking) for number in page]

    assert without == np.flatnonzero(np.isnan(found)).tolist()
    assert sorted([number for page in parted for number in page] + without) == list(range(len(scores)))
    for page, following in pairwise(parted):
        assert min(found[page]) - max(found[following]) > doubt


def test_the_best_do_not_wait_for_many_that_are_the_same() -> None:
    found = np.ones(100_000)
    found[77], found[7] = 3, 2

    assert next(pages(ranked(found, 1e-6, 64))).tolist() == [77, 7]


def test_indistinguishable_scores_share_a_page() -> None:
    ranking = ranked([1, math.nan, 3], math.inf, 1)

    assert list(nulls(ranking)) == []
    assert [sorted(page) for page in pages(ranking)] == [[0, 1, 2]]


@pytest.mark.medium
@given(st.lists(st.tuples(_NUMBERS, _NUMBERS), min_size=1, max_size=40), st.sampled_from([None, 2]))
def test_vectors_are_measured_as_python_does(pairs: list[tuple[float, float]], indent: int | None) -> None:
    one, other = map(list, zip(*pairs, strict=True))
    text = msgspec.json.encode(one)
    text = msgspec.json.format(text, indent=indent) if indent else text
    product, lengths = 0.0, math.hypot(*one) * math.hypot(*other)
    for a, b in pairs:
        product += a * b
    cosine = max(-1, min(1, product / lengths)) if lengths else math.nan

    for metric, expected in zip(_METRICS, (cosine, product, math.dist(one, other)), strict=True):
        measure = Measure(metric, other)
        assert measure.of(one) == pytest.approx(expected, rel=1e-15, abs=1e-15, nan_ok=True)
        assert repr(measure.of_json(text)) == repr(measure.of(one))


@pytest.mark.parametrize("scale", [5e-324, 2.0**-700, 1, 2.0**900])
def test_lengths_are_exact_however_large_or_small(scale: float) -> None:
    assert Measure("distance", [0, 0]).of([3 * scale, -4 * scale]) == 5 * scale


def test_lengths_are_rounded_once() -> None:
    vectors = np.random.default_rng(1).normal(size=(500, 300)).tolist()
    measure = Measure("distance", [0] * 300)

    assert [measure.of(vector) for vector in vectors] == [math.hypot(*vector) for vector in vectors]


@pytest.mark.parametrize("other", [[1], [1, 2, 3], [], [1, True], [1, None], [1, "2"], ["1,2"], [[1, 2]], [[1], [2]]])
def test_what_is_no_vector_of_the_dimension_is_not_measured(other: list[Any]) -> None:
    measure = Measure("cosine", [1, 2])

    assert measure.of(other) is None
    assert measure.of_json(msgspec.json.encode(other)) is None


@pytest.mark.parametrize("metric", _METRICS)
@pytest.mark.parametrize("dimension", [1, 7, 8, 35])
def test_rounding_never_brings_a_vector_onto_too_late_a_page(metric: str, dimension: int) -> None:
    random = np.random.default_rng(dimension)
    vectors = random.normal(size=(20, dimension)).repeat(10, axis=0) + random.normal(size=(200, dimension)) * 1e-7
    measure, ranking = Measure(metric, random.normal(size=dimension).tolist()), Ranking(3)
    exact = np.array([measure.of(vector) for vector in vectors.tolist()]) * (-1 if metric == "distance" else 1)

    assert matrix_of(vectors).rank(ranking, measure) == 200

    parted = list(pages(ranking))
    assert len(parted) > 1
    assert all(min(exact[page]) > max(exact[following]) for page, following in pairwise(parted))


@pytest.mark.medium
@pytest.mark.parametrize("metric", _METRICS)
@pytest.mark.parametrize("dimension", [2, 48, 1100])
def test_vectors_that_8_bits_cannot_tell_apart_come_in_order(metric: str, dimension: int) -> None:
    random = np.random.default_rng(dimension)
    vectors = random.choice([-1, 1], dimension) * (1 + random.normal(size=(600, dimension)) * 0.02)
    vectors[::2, 0] *= 30  # an outlier makes the other numbers coarse
    measure, ranking = Measure(metric, vectors[1].tolist()), Ranking(3)
    exact = np.array([measure.of(vector) for vector in vectors.tolist()]) * (-1 if metric == "distance" else 1)

    matrix_of(vectors[:200]).rank(ranking, measure)
    matrix_of(vectors[200:]).rank(ranking, measure, first=200)

    parted = list(pages(ranking))
    assert len(parted) > 1
    assert sorted(np.concatenate(parted)) == list(range(600))
    assert all(min(exact[page]) > max(exact[following]) for page, following in pairwise(parted))


def test_a_prefilter_passes_matching_unknown_and_modified_vectors() -> None:
    matrix, measure, ranking = matrix_of([[at] for at in range(8)]), Measure("product", [1]), Ranking(8)
    live = np.array([1, 1, 1, 0, 1, 0, 1, 1], np.uint8)
    prefilter = PreFilter(8, [(np.array([0, 1, 0, 1, 9, 0, 1, 1], np.uint16), b"\0\1")], untested=[2, 5], live=live)

    assert matrix.rank(ranking, measure, [(0, 3), (3, 7)], prefilter, count_max=3) is None
    assert matrix.rank(ranking, measure, [(0, 3), (3, 7)], prefilter, first=100, count_max=4) == 4
    assert [sorted(page) for page in pages(ranking)] == [[101, 102, 104, 106]]
    assert prefilter.part(8) == 5 / 8


@pytest.mark.parametrize(
    "wrong",
    [
        lambda: Measure("taxi", [1]),
        lambda: Measure("cosine", [True]),
        lambda: PreFilter(2, [(np.zeros(3, np.uint16), b"")], [], None),
        lambda: PreFilter(2, [], [2], None),
        lambda: PreFilter(2, [], [], np.ones(3, np.uint8)),
        lambda: matrix_of([[1, 2]]).rank(Ranking(1), Measure("cosine", [1])),
        lambda: matrix_of([[1]]).rank(Ranking(1), Measure("cosine", [1]), [(0, 2)]),
        lambda: matrix_of([[1]]).rank(Ranking(1), Measure("cosine", [1]), None, PreFilter(2, [], [], None)),
        lambda: Ranking(1).add(np.zeros(4)[::2], 0),
    ],
)
def test_what_does_not_fit_is_rejected(wrong: Callable[[], object]) -> None:
    with pytest.raises(ValueError, match=r"there|vector|array"):
        wrong()
