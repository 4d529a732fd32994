"""Answers that are given again while nothing that they came from has changed."""

from __future__ import annotations

from typing import Any

from server.tests.integration.queries.asking import NAMESPACE, Asking

_WORK = "LET worked = LENGTH(FOR i IN 1..200000 FILTER i % 3 == 0 RETURN i) FILTER worked > 0"
"""Takes some milliseconds: what takes less is run anew."""
_ALL = f"{_WORK} FOR d IN kept SORT d.n RETURN d.n"


def _ask(shop: Asking, query: str, **request: Any) -> tuple[list[Any], bool]:
    """Return the rows, and whether they came from memory."""
    answer = shop.ask(query, **request).json()
    return answer["results"], answer["extra"]["stats"].get("from_cache", False)


def test_the_same_question_is_answered_from_memory_until_something_is_written(shop: Asking) -> None:
    shop.fill("kept", 2)
    assert [_ask(shop, _ALL) for _ in range(3)] == [([0, 1], False), ([0, 1], False), ([0, 1], True)]
    assert _ask(shop, _ALL, options={"cache": False}) == ([0, 1], False)
    assert _ask(shop, _ALL, options={"full_count": True}) == ([0, 1], False)
    shop.ask("INSERT {n: 2} INTO kept")
    assert [_ask(shop, _ALL) for _ in range(2)] == [([0, 1, 2], False), ([0, 1, 2], True)]


def test_another_collection_of_the_same_name_has_answers_of_its_own(shop: Asking) -> None:
    query = f"{_WORK} FOR d IN renewed RETURN d.n"
    shop.fill("renewed", 1)
    assert [_ask(shop, query) for _ in range(3)][-1] == ([0], True)
    shop.client.call("dropCollection", namespace=NAMESPACE, collection="renewed")
    shop.fill("renewed", 2)
    assert sorted(_ask(shop, query)[0]) == [0, 1]


def test_what_differs_each_time_and_what_writes_is_run_each_time(shop: Asking) -> None:
    shop.fill("counted", 1)
    assert len({_ask(shop, f"{_WORK} RETURN RAND()")[0][0] for _ in range(4)}) == 4
    for _ in range(3):
        _ask(shop, "INSERT {n: 1} INTO counted")
    assert shop.rows("RETURN LENGTH(counted)") == [4]


def test_a_cached_result_keeps_its_full_count(shop: Asking) -> None:
    shop.fill("paged", 5)
    for query, total in [("FOR d IN paged LIMIT 2 RETURN 1", 5), ("FOR d IN paged FILTER d.n < 0 LIMIT 2 RETURN 1", 0)]:
        stats = [shop.ask(f"{_WORK} {query}", options={"full_count": True}).json()["extra"]["stats"] for _ in range(3)]
        assert [one.get("full_count") for one in stats] == [total] * 3
        assert stats[-1]["from_cache"]
