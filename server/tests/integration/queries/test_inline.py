"""Questions that the node answers itself once a worker has: they come out the same."""

from __future__ import annotations

from typing import Any

import pytest

from server.tests.integration.queries.asking import NAMESPACE, Asking

BRIEF = [
    "FOR d IN people FILTER d._key == @key RETURN d",
    "FOR d IN people FILTER d._key == @key RETURN {name: d.name, first: d.tags[0], old: d.age > 30, a: d.no.thing}",
    "FOR d IN people FILTER d._key == @key && d.age > 100 RETURN d",
    "FOR d IN people FILTER d._key == 'nobody' RETURN d",
    "FOR d IN people FILTER d._key IN ['cem', @key, 'nobody', 5] SORT d.age DESC RETURN d.name",
    "FOR d IN people FILTER d._key IN ['cem', 'alice', 'bob'] SORT d.name LIMIT 1, 1 RETURN d._rev",
    "FOR d IN people FILTER d._key == @key FOR c IN cities FILTER c._key == d.city RETURN MERGE(c, {of: d.name})",
    "LET d = DOCUMENT(people, @key) RETURN {name: d.name, id: d._id}",
    "RETURN DOCUMENT(CONCAT('people/', @key)) == null",
    "RETURN DOCUMENT('people/nobody')",
    "RETURN @key",
    "LET d = DOCUMENT('people', @key) RETURN d.age / 0",
]
LONGER = [
    "FOR d IN people FILTER d.name == 'Alice' && @key != 1 RETURN d.name",
    "FOR i IN 1..3 FILTER @key != i RETURN i",
    "FOR d IN people FILTER d._key == @key FOR i IN 1..3 RETURN i",
    "RETURN [@key, RAND() < 2]",
    "FOR d IN people FILTER d._key == @key RETURN DISTINCT d.name",
    "LET a = [@key,1,2,3,4,5,6,7] LET b = [a,a,a,a,a,a,a,a] LET c = [b,b,b,b,b,b,b,b] RETURN LENGTH([c,c,c])",
]


@pytest.fixture(scope="module")
def people(shop: Asking) -> Asking:
    shop.ask("FOR c IN [{_key: 'Bonn', rank: 2}, {_key: 'Ulm', rank: 3}] INSERT c INTO cities")
    shop.ask(
        "FOR d IN @people INSERT d INTO people",
        params={
            "people": [
                {"_key": "alice", "name": "Alice", "age": 31, "city": "Bonn", "tags": ["tea", "go"]},
                {"_key": "bob", "name": "Bob", "age": 24, "city": "Paris"},
                {"_key": "cem", "name": 'Cem "C" Ö', "age": 47, "city": "Ulm"},
                {"_key": "large", "name": "Large", "text": "x" * 100_000},
            ]
        },
    )
    return shop


def _ask(shop: Asking, query: str, **request: Any) -> tuple[dict[str, Any], bool]:
    """Return an answer without what differs each time, and whether the node itself has given it."""
    before = shop.answered_by_node()
    answer = shop.ask(query, **request).json()
    del answer["query_id"], answer["extra"]["stats"]["execution_time_s"], answer["extra"]["stats"]["memory_bytes_max"]
    return answer, shop.answered_by_node() > before


@pytest.mark.parametrize("query", BRIEF)
def test_what_reads_a_few_documents_by_key_is_answered_by_the_node(people: Asking, query: str) -> None:
    request: dict[str, Any] = {"params": {"key": "alice"}} if "@key" in query else {}
    (worked, by_worker), *others = [_ask(people, query, **request) for _ in range(3)]
    assert not by_worker
    assert others == [(worked, True)] * 2
    if request:
        assert _ask(people, query, params={"key": "bob"})[1]


@pytest.mark.parametrize("query", LONGER)
def test_what_may_take_longer_is_left_to_workers(people: Asking, query: str) -> None:
    request = {"params": {"key": "alice"}, "options": {"cache": False}}
    answers = [_ask(people, query, **request) for _ in range(3)]
    assert answers == [(answers[0][0], False)] * 3


def test_what_is_too_large_or_goes_wrong_is_left_to_workers_each_time(people: Asking) -> None:
    query = BRIEF[0]
    for _ in range(2):
        assert _ask(people, query, params={"key": "alice"})[0]["results"][0]["name"] == "Alice"
        answer, by_node = _ask(people, query, params={"key": "large"})
        assert (len(answer["results"][0]["text"]), by_node) == (100_000, False)
    divided = {"params": {"key": "alice"}, "options": {"fail_on_warning": True}}
    assert people.ask(BRIEF[-1], expect="query_failed", **divided).json()["error_num"] == 1562
    assert (
        people.ask(BRIEF[0], expect="query_invalid").json()["detail"]
        == people.ask(BRIEF[0] + " ", expect="query_invalid").json()["detail"]
    )


def test_what_is_written_is_seen_at_once(people: Asking) -> None:
    query = "FOR d IN people FILTER d._key == 'dana' RETURN d.age"
    for age in range(4):
        assert people.rows(query) == ([] if age == 0 else [age - 1])
        people.ask(f"UPSERT {{_key: 'dana'}} INSERT {{_key: 'dana', age: {age}}} UPDATE {{age: {age}}} IN people")
    people.ask("REMOVE 'dana' IN people")
    assert people.rows(query) == []


def test_another_collection_of_the_same_name_is_looked_into(people: Asking) -> None:
    query = "FOR d IN brief FILTER d._key == 'a' RETURN d.n"
    for n in range(2):
        people.ask(f"INSERT {{_key: 'a', n: {n}}} INTO brief")
        assert [people.rows(query) for _ in range(3)] == [[n]] * 3
        people.client.call("dropCollection", namespace=NAMESPACE, collection="brief")
    people.ask(query, expect="query_invalid")
