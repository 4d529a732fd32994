"""With numeric strings among the data, a scan and an index have one outcome: the rows by value, or an error."""

from __future__ import annotations

import operator
from collections import Counter
from random import Random
from typing import Any

import pytest

from server.tests.unit.query.helpers import run_query
from server.tests.unit.query.memory_store import MemoryStore
from server.tests.unit.query.sharded_store import ShardedStore
from themis_server.query.errors import MisorderedError

OPERATORS = {"<": operator.lt, "<=": operator.le, ">": operator.gt, ">=": operator.ge, "==": operator.eq}
INDEXES = [("a",), ("b",), ("kind",), ("kind", "a"), ("a", "b"), ("kind", "b", "a")]
ENDINGS = {
    "SORT d.n RETURN d.n": lambda found: [one["n"] for one in found],
    "COLLECT WITH COUNT INTO n RETURN n": lambda found: [len(found)],
    "SORT d.a, d.n LIMIT 2 RETURN d.n": lambda found: [one["n"] for one in sorted(found, key=by_type)[:2]],
    "SORT d.a DESC, d.n DESC LIMIT 2 RETURN d.n": lambda found: [
        one["n"] for one in sorted(found, key=by_type)[:-3:-1]
    ],
}
Test = tuple[str, str, int]


def by_type(document: dict[str, Any]) -> tuple[Any, ...]:
    return isinstance(document["a"], str), document["a"], document["n"]


def verdict(document: dict[str, Any], tests: list[Test]) -> bool | None:
    """Return None where the answer depends on ordering a string against a number."""
    results = [
        (False if sign == "==" else None) if isinstance(document[name], str) else OPERATORS[sign](document[name], bound)
        for name, sign, bound in tests
    ]
    return False if False in results else None if None in results else True


def stores_of(documents: list[dict[str, Any]], random: Random) -> list[MemoryStore]:
    plain, columns, indexed = MemoryStore(), MemoryStore(), ShardedStore()
    columns.has_columns = True
    for store in (plain, columns, indexed):
        store.create("c", [{"_key": f"k{one['n']}", **one} for one in documents])
    for fields in random.sample(INDEXES, 2):
        indexed.index("c", *fields)
    return [plain, columns, indexed.build()]


def outcome(text: str, store: MemoryStore, **options: Any) -> list[Any] | None:
    try:
        return run_query(text, store, **options).rows
    except MisorderedError:
        return None


@pytest.mark.medium
def test_every_plan_fails_if_a_string_decides_on_a_row_and_otherwise_gives_the_right_rows() -> None:
    random, seen = Random(1), Counter[str]()
    for _ in range(20):
        documents = [{"n": n, "kind": n % 3, "a": random.randrange(12), "b": random.randrange(12)} for n in range(30)]
        for one in random.sample(documents, 2):
            one[random.choice("ab")] = random.choice(["5", "10", "7.50"])
        plain, columns, indexed = stores_of(documents, random)
        for ending, result in ENDINGS.items():
            tests = [(random.choice("ab"), random.choice(list(OPERATORS)), random.randrange(12)) for _ in range(2)]
            tests = random.sample([*tests, ("kind", "==", random.randrange(3))], random.randint(1, 3))
            condition = random.choice([" && ", " FILTER "]).join(f"d.{name} {sign} {n}" for name, sign, n in tests)
            text, verdicts = f"FOR d IN c FILTER {condition} {ending}", [verdict(one, tests) for one in documents]
            rows = result([one for one, holds in zip(documents, verdicts, strict=True) if holds])
            expected = None if None in verdicts else rows

            assert [outcome(text, plain, rules=["-all"]), outcome(text, plain), outcome(text, columns)] == [
                expected
            ] * 3
            # A LIMIT may end an index scan before a row whose place in the order is not in doubt.
            may_end_early = "LIMIT" in text and any(name == "b" for name, _, _ in tests)
            for scatters in (False, True):
                found = outcome(text, indexed, scatters=scatters)
                assert found == expected or (may_end_early and found == rows), (text, indexed.indexes)
            seen["fails" if expected is None else "passes"] += 1
    assert min(seen["fails"], seen["passes"]) > 15
