"""The model-based tester with the size thresholds of the nodes lowered to a few rows."""

from __future__ import annotations

import importlib
import re
from typing import Any

import pytest

from robustness.model_based import thresholds
from robustness.model_based.builder import AQL
from robustness.model_based.client import Request
from robustness.model_based.coverage import PLANTED_LARGE_FAULTS
from robustness.model_based.model.database import Database
from robustness.model_based.parts import OversizedWrite
from robustness.model_based.related import USERS
from robustness.model_based.run import Failure, Options, run
from robustness.model_based.writes import Write


@pytest.mark.timeout(1500)
@pytest.mark.parametrize(
    ("nodes", "length"),
    [
        pytest.param(1, "brief", marks=pytest.mark.core),
        pytest.param(1, "writes", marks=pytest.mark.slow),
        pytest.param(3, "small", marks=pytest.mark.slow),
    ],
)
def test_nodes_agree_with_the_model_in_every_fallback(nodes: int, length: str) -> None:
    report = run(Options(1, nodes, length, low_thresholds=True))
    assert re.search(r"statements in parts: [1-9]", report)
    assert re.search(r"large transactions: [1-9]", report)


@pytest.mark.slow
@pytest.mark.parametrize("fault", PLANTED_LARGE_FAULTS)
def test_a_fault_in_large_statements_is_found(fault: str) -> None:
    with pytest.raises(Failure, match=r"\n  model: .*\n  replay: .* --low-thresholds"):
        run(Options(1, length="writes", planted=fault, low_thresholds=True))


@pytest.mark.core
def test_every_threshold_is_a_constant_of_the_server() -> None:
    for module, constants in thresholds.CONSTANTS.items():
        assert constants.keys() <= vars(importlib.import_module(module)).keys(), module


def _move(body: dict[str, Any]) -> Write:
    rows: list[Any] = [{f"old/{key}": None, f"new/{key}": {}} for key in "ab"]
    return Write(USERS, Request("POST", AQL, body), [], source_rows=rows)


@pytest.mark.parametrize(
    ("present", "is_known", "is_allowed"),
    [
        ("old/a old/b", True, True),
        ("new/a new/b", False, True),
        ("new/a new/b", True, False),
        ("new/a old/b", False, False),
    ],
)
def test_without_batches_a_failed_move_leaves_all_rows(present: str, is_known: bool, is_allowed: bool) -> None:
    database, write = Database({}), _move({})
    database.apply("old", {"a": {}, "b": {}})
    oversized = OversizedWrite(database, write, write.predict(database))
    found: dict[str, Any] = {one: {} if one in present.split() else None for one in oversized.ids}
    problem = {"code": "unique_violation", "detail": ""} if is_known else None
    assert (oversized.discrepancy(found, problem) is None, oversized.may_be_refused) == (is_allowed, False)


@pytest.mark.parametrize(
    ("present", "problem", "discrepancy"),
    [
        ("old/a old/b", {"detail": "nothing was written"}, None),
        ("new/a old/b", {"writes_executed": 2}, None),
        ("old/b", {"writes_executed": 1}, "one source row"),
        ("old/a new/a old/b", {"writes_executed": 1}, "one source row"),
        ("new/a old/b", {}, "writes_executed"),
        ("new/a old/b", {"writes_executed": 3}, "writes_executed"),
        ("new/a old/b", {"writes_executed": 2, "detail": "nothing was written"}, "says that nothing"),
        ("new/a old/b", {"writes_executed": 2, "code": "transaction_too_large"}, "refused after"),
    ],
)
def test_a_failed_move_leaves_whole_rows_and_says_how_many(present: str, problem: Any, discrepancy: str | None) -> None:
    database = Database({})
    database.apply("old", {"a": {}, "b": {}})
    write = _move({"options": {"in_batches": True}})
    oversized = OversizedWrite(database, write, write.predict(database))
    found: dict[str, Any] = {one: {} if one in present.split() else None for one in oversized.ids}
    message = oversized.discrepancy(found, {"code": "unique_violation", "detail": "", **problem})
    assert message is None if discrepancy is None else discrepancy in str(message)
    assert not oversized.may_be_refused
