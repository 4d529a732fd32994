from __future__ import annotations

from typing import Any

import pytest

from server.tests.unit.query.functions.helpers import call, warned
from themis_server.query.errors import Number, QueryError

JANE = {"_key": "jane", "name": "Jane", "home": {"city": "Bonn", "name": "flat"}}


@pytest.mark.parametrize(
    "arguments",
    [
        ("ATTRIBUTES", None),
        ("VALUES", [1]),
        ("ENTRIES", "yes"),
        ("KEEP", 1, "a"),
        ("UNSET", None, "a"),
        ("KEEP_RECURSIVE", [], "a"),
        ("UNSET_RECURSIVE", 1, "a"),
        ("MERGE", 3, {}),
        ("MERGE", {}, None),
        ("MERGE_RECURSIVE", {}, []),
        ("TRANSLATE", "", 1),
        ("VALUE", None, []),
        ("VALUE", {}, "a"),
        ("MATCHES", {}, 1),
        ("ZIP", 0, []),
        ("ZIP", ["a", "b"], [1]),
    ],
)
def test_what_is_no_object_is_rejected(arguments: tuple[str, Any]) -> None:
    assert warned(*arguments) == Number.FUNCTION_ARGUMENT_TYPE_MISMATCH


def test_has_never_warns_and_counts_null_as_present() -> None:
    assert call("HAS", {"a": None}, "a") is True
    assert call("HAS", {"1": 0}, 1) is True
    assert call("HAS", None, "a") is call("HAS", ["a"], "a") is call("HAS", {}, None) is False


def test_names_can_be_given_one_by_one_or_as_arrays() -> None:
    assert call("KEEP", JANE, "_key", ["name", "no"]) == {"_key": "jane", "name": "Jane"}
    assert call("UNSET", JANE, ["home"], "_key") == {"name": "Jane"}


def test_recursive_filters_look_into_objects_but_not_into_arrays() -> None:
    listed = {**JANE, "pets": [{"name": "Rex"}]}

    assert call("UNSET_RECURSIVE", listed, "name") == {
        "_key": "jane", "home": {"city": "Bonn"}, "pets": [{"name": "Rex"}],
    }  # fmt: skip
    assert call("KEEP_RECURSIVE", listed, "home", "name") == {"name": "Jane", "home": {"name": "flat"}}


def test_merging_takes_the_later_value_and_only_the_recursive_one_joins_objects_within() -> None:
    moved = {"home": {"city": "Köln"}, "age": None}

    assert call("MERGE", JANE, moved) == {**JANE, **moved}
    assert call("MERGE_RECURSIVE", JANE, moved)["home"] == {"city": "Köln", "name": "flat"}
    assert call("MERGE_RECURSIVE", [{"a": [1]}, {"a": [2]}, {"a": {"b": 1}}]) == {"a": {"b": 1}}
    assert call("MERGE", []) == call("MERGE_RECURSIVE", []) == {}
    assert JANE["home"] == {"city": "Bonn", "name": "flat"}


def test_one_object_is_too_little_to_merge_recursively() -> None:
    with pytest.raises(QueryError) as refused:
        call("MERGE_RECURSIVE", {})
    assert refused.value.number == Number.FUNCTION_ARGUMENT_NUMBER_MISMATCH


@pytest.mark.parametrize(
    ("example", "matches"),
    [({}, True), ({"age": None}, True), ({"name": "Jane"}, True), ({"name": "jane"}, False), ({"home": {}}, False)],
)
def test_an_example_matches_by_its_own_attributes_and_null_stands_for_nothing(example: Any, matches: bool) -> None:
    assert call("MATCHES", JANE, example) is matches
    assert call("MATCHES", JANE, [{"no": 1}, example], True) == (1 if matches else -1)
    assert call("MATCHES", "Jane", example) is False


def test_a_path_leads_through_objects_and_arrays_or_nowhere() -> None:
    tree = {"a": [{"b": 1}, {"b": {"1": 2}}]}

    assert call("VALUE", tree, ["a", -1, "b", 1]) == 2
    assert call("VALUE", tree, []) == tree
    assert call("VALUE", tree, ["a", 2, "b"]) is call("VALUE", tree, ["a", 0, "b", "c"]) is None


def test_translate_looks_up_string_and_tells_a_default_of_null_from_none() -> None:
    assert call("TRANSLATE", 1, {"1": None}, "no") is None
    assert call("TRANSLATE", True, {"true": "yes"}) == "yes"
    assert call("TRANSLATE", 2, {}) == 2
    assert call("TRANSLATE", 2, {}, None) is None


def test_zip_makes_names_of_anything() -> None:
    assert call("ZIP", [1, None, "a"], [[], None, 3]) == {"1": [], "": None, "a": 3}
