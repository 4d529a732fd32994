"""Every trait of a collection holds after every action, and the tester notices if one does not."""

from __future__ import annotations

import pytest

from robustness.model_based.coverage import PLANTED_TRAIT_FAULTS
from robustness.model_based.model.constraints import ForeignKey, UniqueIndex
from robustness.model_based.model.database import Database
from robustness.model_based.model.history import Change, undone
from robustness.model_based.run import Failure
from robustness.model_based.traits.pairs import ACTIONS, Pairs
from robustness.model_based.traits.run import Options, run
from tools import matrices

SYMPTOMS = {
    "refilled-undo": ("defaults", "revert", "k[0-9] differs"),
    "expired-undo": ("ttl", "undo", "the undo ends otherwise"),
    "exposing-revert": ("hidden-fields", "revert", "would show a hidden field"),
    "endless-disk": ("short-disk", "erase", "a short disk takes a put"),
}


@pytest.mark.full
@pytest.mark.timeout(3600)
@pytest.mark.parametrize(("nodes", "placement"), [(1, "hashed"), (3, "hashed"), (5, "colocated")])
def test_every_trait_holds_after_every_action(nodes, placement) -> None:
    table = run(Options(matrices.SEED, nodes, placement))
    print(table)
    assert table.endswith("99 of 99 pairs covered")


@pytest.mark.slow
@pytest.mark.core
@pytest.mark.timeout(900)
def test_the_drawn_traits_hold_after_a_third_of_the_actions() -> None:
    table = run(Options(matrices.SEED, actions=ACTIONS[matrices.ROTATION % 3 :: 3], rounds=1))
    print(table)
    assert "\n0 of" not in table


@pytest.mark.full
@pytest.mark.timeout(900)
@pytest.mark.parametrize("fault", PLANTED_TRAIT_FAULTS)
def test_a_planted_fault_is_found_by_its_pair(fault: str) -> None:
    trait, action, symptom = SYMPTOMS[fault]
    with pytest.raises(Failure, match=symptom) as failure:
        run(Options(1, traits=(trait,), actions=(action,), plant=fault))
    assert str(failure.value).endswith(f"--seed 1 --traits {trait} --actions {action} --plant {fault}")


def test_a_pair_is_missing_until_a_scenario_has_checked_it() -> None:
    pairs = Pairs(("ttl", "graph"), ("undo", "drop"))
    pairs.add({"ttl", "graph"}, "undo")
    pairs.add({"ttl"}, "drop")
    assert pairs.missing() == [("graph", "drop")]
    assert pairs.table().splitlines()[2:] == ["graph     1     -", "3 of 4 pairs covered"]


def test_the_model_undoes_by_path_and_keeps_later_changes() -> None:
    database = Database({})
    database.apply("items", {"a": {"size": {"w": 0, "h": 9}, "n": 5}})
    change = Change({"size": {"w": 1, "h": 2}, "n": 3}, {"size": {"w": 0, "h": 2}, "n": 0})
    assert undone(database, {"items/a": change}) == ({"items/a": {"size": {"w": 1, "h": 9}, "n": 5}}, {"items/a"})


def test_the_model_blocks_the_children_of_a_document_whose_value_is_taken() -> None:
    database = Database({})
    database.unique_indexes = [UniqueIndex("items", "by_code", ("code",))]
    database.foreign_keys = [ForeignKey("parts", "of_item", ("item",), ("items",), "cascade")]
    database.apply("items", {"later": {"code": 1}})
    deleted = {"items/a": {"code": 1}, "items/b": {"code": 2}, "parts/p": {"item": "a"}}
    changes = {identifier: Change(document, None) for identifier, document in deleted.items()}
    assert undone(database, changes) == ({"items/b": {"code": 2}}, {"items/a", "parts/p"})
