"""What a plan says of its steps is so."""

from __future__ import annotations

from typing import Any

import pytest

from server.tests.unit.query.asking import ask, people
from server.tests.unit.query.memory_store import MemoryStore
from themis_server._generated.models import QueryPlan
from themis_server.worker.saying import plan


def profile(text: str, store: MemoryStore, **options: Any) -> QueryPlan:
    explain = ask(text, store, profile=True, **options).answer.explain
    assert explain is not None
    return plan(explain())


@pytest.mark.parametrize(
    ("text", "marked"),
    [
        ("FOR p IN people FILTER p.age > 30 RETURN p", ["p"]),
        ("FOR p IN people FILTER p._key == 'bob' RETURN p", []),
        ("FOR p IN people FILTER p.city == 'Bonn' RETURN p", []),
        ("FOR c IN cities FOR p IN people FILTER p.age == c.rank RETURN p", ["c", "p"]),
        ("FOR n IN 1..3 RETURN n", []),
        ("FOR v IN OUTBOUND 'people/bob' knows RETURN v", []),
        ("FOR v IN INBOUND 'people/bob' knows RETURN v", ["v"]),
        ("FOR v IN ANY 'people/bob' knows RETURN v", ["v"]),
    ],
)
def test_steps_that_read_a_whole_collection_are_marked(text: str, marked: list[str]) -> None:
    store = people(has_indexes=True)
    store.create("knows", [{"_key": "1", "_from": "people/bob", "_to": "people/cem"}], "graph")
    store.index("knows", "_from")
    assert [step.text[0] for step in profile(text, store).steps if step.full_scan] == marked


def test_one_row_is_no_rows() -> None:
    assert profile("RETURN 1", people()).text.startswith("RETURN 1  1 row (about 1 row) in ")
