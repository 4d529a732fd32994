"""The `large` scenario tells different answers apart."""

from __future__ import annotations

from benchmarks.scenarios.large import digest


def test_a_digest_ignores_system_attributes_and_the_order_of_attributes() -> None:
    ours, theirs = [{"_key": "k", "_id": "c/k", "_rev": "1", "a": 1, "b": 2}], [{"b": 2, "a": 1}]

    assert digest(ours, is_ordered=True) == digest(theirs, is_ordered=True)


def test_a_digest_depends_on_the_order_of_rows_only_if_the_query_does() -> None:
    assert digest([1, 2], is_ordered=False) == digest([2, 1], is_ordered=False)
    assert digest([1, 2], is_ordered=True) != digest([2, 1], is_ordered=True)
    assert digest([1, 1, 2], is_ordered=False) != digest([1, 2, 2], is_ordered=False)
