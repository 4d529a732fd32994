"""Digests are equal exactly if the values are equal in AQL."""

from itertools import product

import pytest

from themis_server.indexes.secondary.digests import digest_of
from themis_server.query.values.order import equal

pytestmark = pytest.mark.medium

_SCALARS = [
    *[None, False, True, 0, -0.0, 1, 1.0, 1.5, -1, 10, 2**53, 2**53 + 1, float(2**53), 2**63, float(2**63), 1e300],
    *["", "n", "1", "i1;", "a", "A", "\u00e9", "e\u0301", "a\0", "x" * 2000, "x" * 2001],
]
_VALUES = [
    *_SCALARS,
    *[shape for one in _SCALARS for shape in ([one], [one, None], [None, one], [[one]], {"a": one}, {"": one})],
    *[[], {}, {"a": 1, "b": 2}, {"b": 2.0, "a": 1, "c": None}, {"a": {"b": 2}}, ["a", 1], [[], []], [[[]]]],
]


def test_digests_agree_with_aql_equality():
    digests = [(value, digest_of([value], False)) for value in _VALUES]
    for (left, one), (right, other) in product(digests, repeat=2):
        assert (one == other) == equal(left, right), (left, right)


def test_the_stored_format_does_not_change():
    assert (
        digest_of(["\u00e9", 1.0, 1.5, None, [True, False], {"a": -2}], False).hex()
        == "5ef1d3f028ffaf8354ca60d4586255bd"
    )
