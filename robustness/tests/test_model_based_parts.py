"""The parts of the model-based tester that need no node: the model, the judge, and the list of fast paths."""

from __future__ import annotations

import ast
import pkgutil
import sys
from itertools import pairwise
from pathlib import Path
from random import Random
from typing import Any

import pytest

from robustness.model_based import model
from robustness.model_based.builder import Builder
from robustness.model_based.coverage import ALL_FAULTS, OTHER_RULES, PATHS, Coverage
from robustness.model_based.families import FAMILIES
from robustness.model_based.model.constraints import ForeignKey, UniqueIndex
from robustness.model_based.model.database import Database
from robustness.model_based.model.draft import Draft
from robustness.model_based.model.values import merged, order_key
from robustness.model_based.oracle import Ranking, Rows
from themis_server.query.optimizer import enabled_rules


def test_the_model_imports_only_the_standard_library() -> None:
    imported = set()
    for path in Path(model.__file__).parent.glob("*.py"):
        for node in ast.walk(ast.parse(path.read_text(encoding="utf-8"))):
            if isinstance(node, ast.Import):
                imported |= {alias.name for alias in node.names}
            elif isinstance(node, ast.ImportFrom):
                imported.add(node.module or "")
    outside = {name.partition(".")[0] for name in imported if not name.startswith(model.__name__)}
    assert outside
    assert outside <= sys.stdlib_module_names


def test_the_model_orders_values_as_the_manual_says() -> None:
    ascending: list[Any] = [None, False, True, -1, 0, 2.0**53, 2**53 + 1, "", "B", "a", [], [0], {}, {"b": 1}, {"a": 0}]
    assert all(order_key(one) < order_key(other) for one, other in pairwise(ascending))
    assert order_key([1, {"a": None}, None]) == order_key([1.0, {}])


def test_the_model_patches_as_rfc_7396_does() -> None:
    old = {"a": {"b": "c"}, "d": [1], "e": 1}
    patch = {"a": {"b": "d", "c": None}, "d": {"x": {"y": None}}, "e": None}
    assert merged(old, patch, keep_null=False) == {"a": {"b": "d"}, "d": {"x": {}}}


def test_the_model_checks_unique_values_at_the_commit() -> None:
    database = Database({})
    database.apply("users", {"a": {"email": 1}, "b": {}})
    database.unique_indexes.append(UniqueIndex("users", "email", ("email",)))
    draft = Draft(database)
    assert {one.other for one in draft.commit({"users/c": {"email": 1.0}})} == {"a"}
    assert {one.other for one in draft.commit({"users/c": {"email": None}})} == {"b"}
    assert not draft.edits
    assert not draft.commit({"users/a": {}, "users/b": {"email": 1}, "users/c": {"email": True}})


@pytest.mark.parametrize(
    ("on_delete", "edits"),
    [
        ("restrict", {}),
        ("cascade", {"users/1": None, "users/2": None, "users/3": None}),
        ("set_null", {"users/1": None, "users/2": {}}),
    ],
)
def test_the_model_deletes_a_parent_as_the_manual_says(on_delete: str, edits: dict[str, Any]) -> None:
    database = Database({})
    database.apply("users", {"1": {}, "2": {"boss": 1}, "3": {"boss": "2"}, "orphan": {"boss": 9}})
    database.foreign_keys.append(ForeignKey("users", "boss", ("boss",), ("users",), on_delete))
    draft = Draft(database)
    assert not draft.violations({"users/orphan": {"boss": 9, "n": 1}})
    assert draft.violations({"users/4": {"boss": 9}})
    assert bool(draft.commit({"users/1": None})) == (on_delete == "restrict")
    assert draft.edits == edits


@pytest.mark.parametrize(
    ("answer", "is_right"),
    [
        (["b", "d"], True),
        (["c", "e"], True),
        (["d", "b"], False),
        (["b", "c"], False),
        (["b"], False),
        (["b", "d", "e"], False),
    ],
)
def test_a_limit_may_cut_ties_anywhere_and_nothing_else(answer: list[str], is_right: bool) -> None:
    expected = Rows([["a"], ["b", "c"], ["d", "e"]], slice(2, 4))
    assert (expected.discrepancy(answer) is None) == is_right


@pytest.mark.parametrize(
    ("rows", "answer"),
    [([1], [True]), ([2**53 + 1], [2.0**53]), ([{}], [{"a": None}]), ([1, 2], [1, 1]), ([1, 1], [1]), ([], [None])],
)
def test_rows_that_only_look_alike_are_wrong(rows: list[Any], answer: list[Any]) -> None:
    assert Rows([rows]).discrepancy(rows[::-1]) is None
    assert Rows([rows]).discrepancy(answer) is not None


@pytest.mark.parametrize(
    ("answer", "is_right"),
    [
        ([["a", 0.9], ["b", 0.5]], True),
        ([["a", 0.9], ["c", 0.5]], True),
        ([["a", 0.9], ["d", 0.1]], False),
        ([["a", 0.9], ["d", 0.5]], False),
        ([["b", 0.5], ["a", 0.9]], False),
        ([["a", 0.9]], False),
    ],
)
def test_a_ranking_has_the_best_with_their_own_scores(answer: list[Any], is_right: bool) -> None:
    expected = Ranking({"a": 0.9, "b": 0.5, "c": 0.5 + 1e-12, "d": 0.1}, 2, descending=True)
    assert (expected.discrepancy(answer) is None) == is_right


@pytest.mark.parametrize("name", FAMILIES)
def test_the_same_seeds_give_the_same_query_and_other_values_the_same_text(name: str) -> None:
    family = FAMILIES[name]
    first, again, other = (
        family.build(Builder(Database({}), family.collections[0], Random(1), Random(values))).body
        for values in (2, 2, 3)
    )
    assert first == again
    assert first.get("query") == other.get("query")


def test_every_rule_of_the_optimizer_has_to_be_reached() -> None:
    assert {path.evidence for path in PATHS if path.kind == "rule"} | OTHER_RULES == enabled_rules(())


def test_probes_and_faults_name_functions_of_the_server() -> None:
    probes = [path.evidence for path in PATHS if path.kind == "probe"]
    faults = [target for fault in ALL_FAULTS.values() for target in fault]
    assert all(callable(pkgutil.resolve_name(target)) for target in (*probes, *faults))
    assert {path.family for path in PATHS} <= FAMILIES.keys()


def test_a_path_is_missing_until_a_node_has_shown_it(tmp_path: Path) -> None:
    coverage = Coverage(tmp_path, nodes=1)
    coverage.instrumented_server(None)
    coverage.add_metrics('themis_queries_total{end="brief"} 3\nthemis_queries_total{end="remembered"} 0\n')
    coverage.add_rules(["ask-once"])
    missing = {path.name for path in coverage.missing()}
    assert {"result cache", "hash join", "rule count-groups"} <= missing
    assert missing.isdisjoint({"inline execution", "rule ask-once", "distributed fragments"})
    assert "NOT REACHED result cache" in coverage.report()


def test_an_outcome_is_missing_until_it_has_been_judged(tmp_path: Path) -> None:
    coverage = Coverage(tmp_path, nodes=1)
    coverage.add_outcome("delete: cascade")
    assert "delete: set_null" in coverage.missing_outcomes()
    assert "delete: cascade" not in coverage.missing_outcomes()
