"""The index key encoding preserves the order and equality of values."""

from __future__ import annotations

from typing import Any

import pytest
from hypothesis import example, given, settings
from hypothesis import strategies as st

from themis_server.indexes.secondary.key_encoding import BYTES_MAX, DEPTH_MAX, encode_sortable, ordering_prefix
from themis_server.query.values.order import compare

pytestmark = pytest.mark.medium

_TEXTS = st.text(st.characters(codec="utf-8"), max_size=4) | st.sampled_from(["", "a", "ab", "a\0", "a\1", "\0", "\1"])
_NUMBERS = (
    st.integers(-(2**70), 2**70) | st.floats(allow_nan=False) | st.sampled_from([0, -0.0, 1, 1.0, 2**53, 2**53 + 1])
)
_SCALARS = st.none() | st.booleans() | _NUMBERS | _TEXTS
_VALUES = st.recursive(
    _SCALARS, lambda inner: st.lists(inner, max_size=3) | st.dictionaries(_TEXTS, inner, max_size=3), max_leaves=8
)


@pytest.mark.slow
@given(_VALUES, _VALUES)
@example([1], [1, None])
@example({"a": 1}, {"b": 1})
@example({"a": None}, {})
@example({"a": 1, "b": 2}, {"a": 1})
@settings(max_examples=1000)
def test_bytes_compare_as_values_do(one: Any, other: Any) -> None:
    left, right, wanted = encode_sortable(one), encode_sortable(other), compare(one, other)

    if wanted < 0:
        assert left <= right
    elif wanted > 0:
        assert left >= right
    else:
        assert left == right


@given(_SCALARS, _SCALARS)
@settings(max_examples=500)
def test_only_numbers_that_no_double_tells_apart_share_their_bytes(one: Any, other: Any) -> None:
    if encode_sortable(one) == encode_sortable(other):
        assert one.__class__ not in (int, float) or float(one) == float(other)
        assert one.__class__ in (int, float) or one == other


@pytest.mark.slow
@given(_VALUES, _VALUES, _VALUES, _VALUES)
@settings(max_examples=500)
def test_the_second_field_decides_only_where_the_first_is_the_same(one: Any, two: Any, three: Any, four: Any) -> None:
    if compare(one, three) < 0 and encode_sortable(one) != encode_sortable(three):
        assert encode_sortable(one) + encode_sortable(two) < encode_sortable(three) + encode_sortable(four)


def _nested(depth: int, innermost: Any) -> Any:
    for _ in range(depth):
        innermost = [innermost]
    return innermost


@pytest.mark.parametrize(
    ("less", "greater"),
    [
        ("x" * 5000 + "a", "x" * 5000 + "b"),
        ("x" * (BYTES_MAX - 3), "x" * (BYTES_MAX - 3) + "\0"),
        ("x" * 900, "x" * 2000),
        (["x" * 900, "a" * 900], ["x" * 900, "b" * 900]),
        (_nested(DEPTH_MAX + 5, 1), _nested(DEPTH_MAX + 5, 2)),
        (_nested(DEPTH_MAX - 2, 9), _nested(DEPTH_MAX + 5, 2)),
        ({"n" * 3000: 1}, {"n" * 2999: 1}),
        (-(10**400), 10**400),
    ],
)
def test_what_is_long_or_deep_is_cut_and_never_in_the_wrong_order(less: Any, greater: Any) -> None:
    assert encode_sortable(less) <= encode_sortable(greater)
    assert len(encode_sortable(greater)) <= BYTES_MAX


_LOSSY = st.sampled_from(
    [
        *[sign * (2**53 + step) for sign in (1, -1) for step in (-1, 0, 1, 2)],
        *["x" * length + end for length in range(BYTES_MAX - 6, BYTES_MAX + 1) for end in "ab"],
        *[_nested(depth, value) for depth in (DEPTH_MAX, DEPTH_MAX + 1) for value in (1, 2)],
    ]
)
_FIELD = (
    _LOSSY | st.integers(0, 1) | st.lists(_LOSSY | _SCALARS, max_size=2) | st.dictionaries(_TEXTS, _LOSSY, max_size=2)
)


@given(st.tuples(_FIELD, _FIELD), st.tuples(_FIELD, _FIELD))
@example((2**53 + 1, 0), (2**53, 1))
@example(([2**53 + 1, 0], 0), ([2**53, 1], 0))
@example(({"a": 2**53 + 1, "b": 0}, 0), ({"a": 2**53, "b": 1}, 0))
@example(("x" * BYTES_MAX + "b", 0), ("x" * BYTES_MAX + "a", 1))
@example((_nested(DEPTH_MAX + 1, 2), 0), (_nested(DEPTH_MAX + 1, 1), 1))
@settings(max_examples=300)
def test_the_ordering_prefix_of_several_fields_never_contradicts_their_order(
    one: tuple[Any, Any], other: tuple[Any, Any]
) -> None:
    left, right = [ordering_prefix(b"".join(map(encode_sortable, fields))) for fields in (one, other)]

    assert left == right or compare(list(one), list(other)) == (-1 if left < right else 1)


def test_exact_values_keep_all_their_bytes() -> None:
    entry = b"".join(map(encode_sortable, [None, True, 2**52 - 1, 0.5, "a\0b", [1, ["x"]], {"": 1, "é": {"b": []}}, 7]))
    assert ordering_prefix(entry) == entry
    assert (
        ordering_prefix(encode_sortable(2**60) + entry, len(encode_sortable(2**60))) == encode_sortable(2**60) + entry
    )
