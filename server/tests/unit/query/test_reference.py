"""The examples in the AQL reference give the results shown."""

from __future__ import annotations

import pytest

from server.tests.unit.query.helpers import people, rows
from themis_server.query.errors import Number, QueryError
from themis_server.query.functions.registry import FUNCTIONS, Example
from themis_server.query.geometry import prepared
from themis_server.query.parser import keywords
from themis_server.query.reference import OPERATIONS, Operation, render_reference

EXAMPLES = [
    pytest.param(example, id=example.call) for function in {id(f): f for f in FUNCTIONS.values()}.values()
    for example in function.examples
]  # fmt: skip


@pytest.mark.parametrize("example", EXAMPLES)
def test_an_example_gives_its_value(example: Example) -> None:
    try:
        found = rows(f"RETURN {example.call}")
    except QueryError as error:
        if error.number != Number.FUNCTION_NAME_UNKNOWN or prepared.IS_AVAILABLE:
            raise
        pytest.skip("s2geometry is not published for this machine")
    assert found == rows(f"RETURN {example.value}")


@pytest.mark.parametrize("operation", OPERATIONS, ids=lambda operation: str(operation.word))
def test_the_example_of_an_operation_gives_its_rows(operation: Operation) -> None:
    store = people()
    store.create("words")
    knows = [("alice", "bob"), ("bob", "cem")]
    store.create("knows", [{"_key": a, "_from": f"people/{a}", "_to": f"people/{b}"} for a, b in knows], "graph")
    assert rows(operation.example.call, store) == rows(f"RETURN {operation.example.value}")[0]


def test_every_operation_is_in_the_reference() -> None:
    forms_of_for = {"OUTBOUND", "SHORTEST_PATH", "PAGERANK", "SEARCH"}
    assert [each.word for each in OPERATIONS if each.word not in forms_of_for] == list(keywords.OPERATIONS)


def test_every_function_is_documented() -> None:
    silent = [function.name for function in FUNCTIONS.values() if not function.summary.endswith(".")]
    assert silent == []


def test_the_reference_has_the_whole_description_of_each_function() -> None:
    page = " ".join(render_reference().replace("\\|", "|").split())
    texts = [text for one in FUNCTIONS.values() for text in (one.summary, *one.details, one.introduction)]

    assert [text for text in texts if " ".join(text.split()) not in page] == []
