from __future__ import annotations

from typing import Any

import pytest

from server.tests.unit.query.functions.helpers import call, warned
from themis_server.query.errors import Number


@pytest.mark.parametrize(
    ("name", "text", "digits"),
    [
        ("CRC32", "123456789", "E3069283"),
        ("CRC32", "", "0"),
        ("FNV64", "a", "AF63DC4C8601EC8C"),
        ("MD5", "", "d41d8cd98f00b204e9800998ecf8427e"),
        ("SHA1", "abc", "a9993e364706816aba3e25717850c26c9cd0d89d"),
        ("SHA256", "abc", "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad"),
    ],
)
def test_hashes_are_those_that_their_standards_give_as_examples(name: str, text: str, digits: str) -> None:
    assert call(name, text) == digits


def test_a_hash_never_changes() -> None:
    # Programs store them: a change of these figures would part what belongs together.
    assert [call("HASH", value) for value in (None, True, 1, "1", [1], {"a": [1]})] == [
        5034909227642819,
        1691732955396504,
        4382818569608965,
        2088432055570384,
        6635802767255159,
        5846560742909486,
    ]


@pytest.mark.parametrize(
    ("one", "two"),
    [
        (1, 1.0),
        ({"a": 1, "b": 2}, {"b": 2.0, "a": 1}),
        ({}, {"a": None}),
        ([1], [1, None]),
        ([{"a": [0]}], [{"a": [0.0]}]),
    ],
)
def test_equal_values_have_one_hash(one: Any, two: Any) -> None:
    assert call("HASH", one) == call("HASH", two)


def test_values_of_other_types_have_other_hashes() -> None:
    values = [None, False, True, 0, 1, "", "0", "1", "null", "true", [], [0], ["1"], {}, {"a": 0}, "{}", "x" * 127]
    hashes = {call("HASH", value) for value in values}

    assert len(hashes) == len(values)
    assert all(0 <= made < 2**53 for made in hashes)


def test_signatures_are_about_as_alike_as_the_sets() -> None:
    one, two = [{*call("MINHASH", list(range(start, start + 1000)), 400)} for start in (0, 500)]

    assert len(one) == len(two) == 400
    assert len(one & two) / len(one | two) == pytest.approx(1 / 3, abs=2 * call("MINHASH_ERROR", 400))


def test_a_signature_is_of_a_set() -> None:
    assert call("MINHASH", ["a", "b", "a"], 5) == call("MINHASH", ["a", "b"], 2)
    assert call("MINHASH", [], 5) == []
    assert warned("MINHASH", "a", 5) == Number.ARRAY_EXPECTED
    assert warned("MINHASH", ["a"], 0) == Number.FUNCTION_ARGUMENT_TYPE_MISMATCH


def test_an_error_tells_the_size_of_a_signature() -> None:
    assert [call("MINHASH_COUNT", error) for error in (0.5, 0.1, 0.05)] == [4, 100, 400]
    assert call("MINHASH_ERROR", 100) == 0.1
    for wrong in (0, 1, "0.1", None):
        assert warned("MINHASH_COUNT", wrong) == Number.FUNCTION_ARGUMENT_TYPE_MISMATCH
    assert warned("MINHASH_ERROR", 0) == Number.FUNCTION_ARGUMENT_TYPE_MISMATCH
