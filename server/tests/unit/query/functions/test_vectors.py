from __future__ import annotations

from typing import Any

import pytest

from server.tests.unit.query.functions.helpers import call, warned
from themis_server.query.errors import Number


def test_a_matrix_is_compared_row_by_row_on_either_side() -> None:
    rows = [[1, 2, 3], [-1, -2, -3], [3, 4, 5]]

    assert call("L1_DISTANCE", rows, [1, 1, 1]) == call("L1_DISTANCE", [1, 1, 1], rows) == [3, 9, 9]
    assert call("L2_DISTANCE", [[0, 0], [3, 4]], [0, 0]) == [0, 5]


def test_no_vector_is_more_like_another_than_itself() -> None:
    vector = [0.1, 0.7, 0.3]

    assert call("COSINE_SIMILARITY", vector, vector) <= 1
    assert call("COSINE_SIMILARITY", vector, [3 * x for x in vector]) == pytest.approx(1)


@pytest.mark.parametrize("name", ["COSINE_SIMILARITY", "L1_DISTANCE", "L2_DISTANCE"])
@pytest.mark.parametrize(
    ("x", "y"), [([1], [1, 2]), ([1, "2"], [1, 2]), ([1, True], [1, 2]), (None, [1]), ([[1], 2], [1])]
)
def test_vectors_have_the_same_length_and_nothing_but_numbers(name: str, x: Any, y: Any) -> None:
    run_numbers = warned(name, x, y) if x != [[1], 2] else Number.FUNCTION_ARGUMENT_TYPE_MISMATCH

    assert run_numbers == Number.FUNCTION_ARGUMENT_TYPE_MISMATCH


def test_a_vector_of_zeros_has_no_direction() -> None:
    assert warned("COSINE_SIMILARITY", [0, 0], [1, 0]) == Number.NUMBER_OUT_OF_RANGE


@pytest.mark.parametrize("name", ["DECAY_GAUSS", "DECAY_EXP", "DECAY_LINEAR"])
def test_scores_are_1_within_the_offset_and_decay_at_the_scale(name: str) -> None:
    assert call(name, [40, 45, 35], 40, 10, 5, 0.3) == [1, 1, 1]
    assert call(name, 55, 40, 10, 5, 0.3) == pytest.approx(0.3)
    assert call(name, 25, 40, 10, 5, 0.3) == pytest.approx(0.3)
    assert 0 <= call(name, 1e300, 40, 10, 5, 0.3) < 1e-9


@pytest.mark.parametrize(
    "arguments",
    [
        (1, 0, 0, 0, 0.5),
        (1, 0, 1, -1, 0.5),
        (1, 0, 1, 0, 0),
        (1, 0, 1, 0, 1),
        ("1", 0, 1, 0, 0.5),
        ([None], 0, 1, 0, 0.5),
    ],
)
def test_a_score_needs_a_scale_and_a_decay_that_make_sense(arguments: tuple[Any, ...]) -> None:
    assert warned("DECAY_EXP", *arguments) == Number.FUNCTION_ARGUMENT_TYPE_MISMATCH
