"""A matrix is run whole unless a sample is asked for."""

from __future__ import annotations

from tools.matrices import sample


def test_all_cases_are_run_unless_a_sample_is_asked_for() -> None:
    assert sample("abcdefghi", {}) == "abcdefghi"
    assert sample("abcdefghi", {"TEST_ONE_OF": "4"}) == "aei"
