"""Questions that the node answers itself once a worker has: they come out the same."""

from __future__ import annotations

from typing import Any

import pytest

from server.tests.integration.queries.asking import NAMESPACE, Asking
from tools.waiting import wait_for

BRIEF = [
    "FOR d IN people FILTER d._key == @key RETURN d",
    "FOR d IN people FILTER d._key == @key RETURN {name: d.name, first: d.tags[0], old: d.age > 30, a: d.no.thing}",
    "FOR d IN people FILTER d._key == @key && d.age > 100 RETURN d",
    "FOR d IN people FILTER d._key == 'nobody' RETURN d",
    "FOR d IN people FILTER d._key IN ['cem', @key, 'nobody', 5.5] SORT d.age DESC RETURN d.name",
    "FOR d IN people FILTER d._key IN ['cem', 'alice', 'bob'] SORT d.name LIMIT 1, 1 RETURN d._rev",
    "FOR d IN people FILTER d._key == @key FOR c IN cities FILTER c._key == d.city RETURN MERGE(c, {of: d.name})",
    "LET d = DOCUMENT(people, @key) RETURN {name: d.name, id: d._id}",
    "RETURN DOCUMENT(CONCAT('people/', @key)) == null",
    "RETURN DOCUMENT('people/nobody')",
    "RETURN @key",
    "LET d = DOCUMENT('people', @key) RETURN d.age / 0",
    "FOR d IN people FILTER d._key == @key FOR i IN 1..3 RETURN DISTINCT [i % 2, RAND() < 2, 1..2]",
    "FOR c IN cities SORT c.rank DESC RETURN UPPER(c._key)",
    "FOR o IN orders FILTER o.by == @key SORT o.at DESC LIMIT 3 RETURN o",
    "FOR o IN orders FILTER o.at > 20 SORT o.at LIMIT 7, 30 RETURN o._key",
    "FOR o IN orders SORT o.by DESC LIMIT 25 RETURN o._key",
    "FOR o IN orders SORT o.at DESC RETURN o._key",
    "FOR o IN orders FILTER o.by == @key || o.at < 9 RETURN o._key",
    "FOR o IN orders FILTER o.at >= 3 && o.at < 40 COLLECT WITH COUNT INTO n RETURN n",
    "FOR o IN orders FILTER o.at < 30 COLLECT by = o.by AGGREGATE n = SUM(o.at) INTO ats = o.at RETURN [by, n, ats]",
    "FOR c IN cities RETURN (FOR o IN orders FILTER o.at == c.rank RETURN o)",
    "FOR o IN orders FILTER o.by == @key WINDOW {preceding: 1} AGGREGATE n = SUM(o.at) RETURN n",
    "FOR v, e, p IN 1..3 OUTBOUND CONCAT('people/', @key) knows RETURN p.vertices[*].name",
    "FOR v IN OUTBOUND SHORTEST_PATH 'people/alice' TO 'people/cem' knows RETURN v._key",
    "FOR o IN orders SEARCH ANALYZER(o.note IN TOKENS('foxes 7', 'text_en'), 'text_en') "
    "SORT BM25(o) DESC LIMIT 5 RETURN o._key",
    "RETURN LENGTH(orders)",
]
LONGER = [
    "FOR d IN people FILTER d.name == 'Alice' && @key != 1 RETURN d.name",
    "FOR d IN items FILTER ABS(d.n) == 7 && @key != 1 RETURN d.n",
    "RETURN @key =~ '^a'",
    "RETURN LENGTH(REPEAT(@key, 3))",
]
WRITES = [
    "INSERT {_key: 'new', n: 1} INTO @@to RETURN UNSET(NEW, '_id', '_rev')",
    "FOR d IN @@to FILTER d.n < 2 UPDATE d WITH {n: d.n + 1} IN @@to SORT OLD._key RETURN [OLD.n, NEW.n]",
    "UPSERT {n: 5} INSERT {_key: 'five', n: 5} UPDATE {again: true} IN @@to RETURN OLD == null",
    "UPSERT {n: 5} INSERT {_key: 'five', n: 5} UPDATE {again: true} IN @@to RETURN OLD == null",
    "FOR key IN ['new', 'none'] REMOVE key IN @@to OPTIONS {ignoreErrors: true} RETURN OLD.n",
    "FOR d IN @@to FILTER d.n == 99 REMOVE d IN @@to",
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
    for name, model in (("orders", "document"), ("knows", "graph")):
        shop.client.call("createCollection", {"name": name, "model": model}, namespace=NAMESPACE, expect=201)
    indexes = [("orders", ["by", "at"]), ("orders", ["at"]), ("knows", ["_from"]), ("knows", ["_to"])]
    for collection, fields in indexes:
        where = {"namespace": NAMESPACE, "collection": collection}
        name = shop.client.call("createIndex", {"fields": fields}, **where, expect=202).json()["name"]
        wait_for(
            lambda where=where, name=name: shop.client.call("getIndex", **where, index=name).json()["state"] == "ready",
            "the index",
        )
    shop.ask(
        "FOR i IN 1..200 INSERT {by: ['alice', 'bob', null][i % 3], at: i % 50, note: CONCAT('a fox ', i % 9)} "
        "INTO orders"
    )
    shop.ask(
        "FOR ends IN [['alice', 'bob'], ['bob', 'cem'], ['cem', 'alice']] "
        "INSERT {_from: CONCAT('people/', ends[0]), _to: CONCAT('people/', ends[1])} INTO knows"
    )
    return shop


def _ask(shop: Asking, query: str, **request: Any) -> tuple[dict[str, Any], bool]:
    """Return an answer without what differs each time, and whether the node itself has given it."""
    before = shop.answered_by_node()
    answer = shop.ask(query, **request).json()
    del answer["query_id"], answer["extra"]["stats"]["execution_time_s"], answer["extra"]["stats"]["memory_bytes_max"]
    answer["extra"]["stats"].pop("write_id", None)
    return answer, shop.answered_by_node() > before


@pytest.mark.parametrize("query", BRIEF)
def test_a_short_query_has_the_same_answer_inline_as_on_a_worker(people: Asking, query: str) -> None:
    request: dict[str, Any] = {"params": {"key": "alice"} if "@key" in query else {}, "options": {"cache": False}}
    (worked, by_worker), *others = [_ask(people, query, **request) for _ in range(3)]
    assert not by_worker
    assert others == [(worked, True)] * 2
    if request["params"]:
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
    assert (
        people.ask(next(one for one in BRIEF if "/ 0" in one), expect="query_failed", **divided).json()["error_num"]
        == 1562
    )
    assert (
        people.ask(BRIEF[0], expect="query_invalid").json()["detail"]
        == people.ask(BRIEF[0] + " ", expect="query_invalid").json()["detail"]
    )


def test_writes_have_the_same_effect_inline_as_on_a_worker(people: Asking) -> None:
    outcomes = []
    for collection in ("by_worker", "inline"):
        people.ask(f"FOR n IN 0..3 INSERT {{_key: TO_STRING(n), n}} INTO {collection}")
        answers = [_ask(people, f"{query} // {at}", params={"@to": collection}) for at, query in enumerate(WRITES)]
        assert {by_node for _, by_node in answers} == {collection == "inline"}
        stored = people.rows(f"FOR d IN {collection} RETURN UNSET(d, '_id', '_rev')")
        outcomes.append(([answer for answer, _ in answers], stored))
    assert outcomes[0] == outcomes[1]


def test_concurrent_increments_are_each_applied_once(people: Asking) -> None:
    query = "FOR c IN counters UPDATE c WITH {n: c.n + 1} IN counters RETURN NEW.n"
    people.ask("FOR i IN 1..2 INSERT {n: 0} INTO counters")
    rounds = [[people.in_background(query) for _ in range(4)] for _ in range(5) if people.rows(query)]
    answers = [waiting.reply().json()["results"] for started in rounds for waiting in started]
    assert len({tuple(answer) for answer in answers}) == 20
    assert people.rows("FOR c IN counters RETURN c.n") == [25, 25]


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
