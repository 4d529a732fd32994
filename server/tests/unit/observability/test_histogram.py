from __future__ import annotations

import bisect
import math

import pytest
from hypothesis import given
from hypothesis import strategies as st

from themis_server.observability.histogram import Distribution, Histogram

BOUNDS = (0.1, 0.5, 1.0, 5.0)

observations = st.lists(st.floats(0, 10, allow_nan=False), min_size=1, max_size=200)


def filled(values: list[float]) -> Histogram:
    histogram = Histogram(BOUNDS)
    for value in values:
        histogram.observe(value)
    return histogram


def test_an_observation_on_a_bound_belongs_to_the_bucket_below_it() -> None:
    assert filled([0.1, 0.100001, 5.0, 5.1]).snapshot().counts == (1, 1, 0, 1, 1)


@pytest.mark.medium
@given(observations)
def test_a_histogram_loses_nothing(values: list[float]) -> None:
    snapshot = filled(values).snapshot()

    assert snapshot.count == len(values)
    assert snapshot.sum == pytest.approx(math.fsum(values))


@pytest.mark.medium
@given(observations, st.floats(0, 1))
def test_an_estimated_quantile_lies_in_the_bucket_of_the_true_one(values: list[float], q: float) -> None:
    estimate = filled(values).snapshot().quantile(q)

    true = sorted(values)[max(0, math.ceil(q * len(values)) - 1)]
    bucket = bisect.bisect_left(BOUNDS, true)
    lower = BOUNDS[bucket - 1] if bucket else 0.0
    upper = BOUNDS[min(bucket, len(BOUNDS) - 1)]
    assert estimate is not None
    assert lower - 1e-9 <= estimate <= upper + 1e-9


def test_a_quantile_is_linear_within_its_bucket() -> None:
    assert filled([0.6] * 10).snapshot().quantile(0.5) == pytest.approx(0.75)


def test_without_observations_there_is_no_quantile() -> None:
    assert Histogram(BOUNDS).snapshot().quantile(0.5) is None


@pytest.mark.parametrize("q", [-0.1, 1.1, math.nan])
def test_a_quantile_outside_of_0_to_1_is_refused(q: float) -> None:
    with pytest.raises(ValueError, match=r"within 0\.\.1"):
        filled([1.0]).snapshot().quantile(q)


@pytest.mark.medium
@given(observations, observations)
def test_what_came_since_a_snapshot_is_the_difference(before: list[float], after: list[float]) -> None:
    histogram = filled(before)
    earlier = histogram.snapshot()

    for value in after:
        histogram.observe(value)

    since = histogram.snapshot() - earlier
    assert since.counts == filled(after).snapshot().counts
    assert (earlier + since).counts == histogram.snapshot().counts


def test_distributions_of_other_buckets_do_not_mix() -> None:
    with pytest.raises(ValueError, match="different buckets"):
        filled([1.0]).snapshot() + Distribution((1.0,), (0, 0), 0.0)
