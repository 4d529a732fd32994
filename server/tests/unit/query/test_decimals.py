"""Generated decimals compare and calculate as in Python's `decimal`, on every path, with and without indexes."""

from __future__ import annotations

import json
import math
import operator
from collections import Counter
from decimal import Decimal, localcontext
from itertools import pairwise, product
from pathlib import Path
from random import Random
from typing import Any

import pytest
from msgspec import Raw

from server.tests.unit.query.helpers import ClusterStore, run_query, tight_space
from server.tests.unit.query.memory_store import MemoryStore
from themis_native import KeySet
from themis_server.indexes.secondary.digests import digest_of
from themis_server.indexes.secondary.entries import Index
from themis_server.indexes.secondary.key_encoding import encode_sortable, is_exact_scalar, leading_values
from themis_server.query.expressions import operators
from themis_server.query.values.hashing import hash_of
from themis_server.query.values.order import fingerprint
from themis_server.storage import exact_json

pytestmark = pytest.mark.medium

_COMPARISONS = {"==": operator.eq, "!=": operator.ne, "<": operator.lt, "<=": operator.le}
_COMPARISONS |= {">": operator.gt, ">=": operator.ge}
_CENTERS = ["0.1", "1", "-19.9", "0.3333333333333333", "4503599627370496", "9007199254740993", "1e19", "-1e30", "1e-9"]
_KINDS = ["scan", "columns", "index", "legacy index", "fragments", "spilled"]


@pytest.fixture(autouse=True)
def _all_digits():
    with localcontext(prec=500):
        yield


def _json(number: Decimal) -> str:
    text = f"{number:f}"
    return text if "." in text or -(2**63) <= number < 2**64 else f"{text}e0"


def _neighbors() -> list[str]:
    """Return numbers that share their doubles, some of them in several spellings."""
    found = []
    for center in map(Decimal, _CENTERS):
        steps = [Decimal(sign).scaleb(center.adjusted() - at) for sign in (1, -1) for at in (15, 16, 19, 45)]
        found += [_json(center + step) for step in [0, center * Decimal("0e-25"), *steps]]
    return ["0", "0.00", "0.10000000000000001", *found]


def _amount(random: Random) -> str:
    if random.random() < 0.2:
        return repr(
            random.choice([random.uniform(-1, 1) * 10 ** random.randint(-12, 14), 2.0 ** -random.randint(1, 60)])
        )
    digits = random.choice([1, 3, 6, 10, 15, 16, 17, 18, 19, 20, 30, 38, 39, 60])
    return _json(Decimal(random.randint(-(10**digits), 10**digits)).scaleb(-random.choice([0, 1, 2, 2, 8, 18, 30])))


class _Wallets:
    """A collection `w` of some amounts `x`, numbered by `n`."""

    def __init__(self, kind: str, amounts: list[str], folder: Path) -> None:
        self.exact = list(map(Decimal, amounts))
        self._store = store = ClusterStore(3) if kind == "fragments" else MemoryStore()
        store.create("w", [{"_key": f"k{n}", "n": n, "x": Raw(x)} for n, x in enumerate(amounts)])
        store.has_columns = kind == "columns"
        if "index" in kind:
            store.index("w", "x", "n", is_legacy=kind != "index")
        self._spill = tight_space(folder) if kind == "spilled" else None

    def __call__(self, text: str, **params: str) -> list[Any]:
        given = {name: exact_json.decode(value) for name, value in params.items()}
        return json.loads(run_query(text, self._store, given, spill=self._spill).json, parse_float=Decimal)


@pytest.mark.parametrize("kind", _KINDS[:4])
def test_filters_and_counts_use_all_digits(kind: str, tmp_path: Path) -> None:
    amounts = _neighbors()
    query = _Wallets(kind, amounts, tmp_path)

    for bound, (symbol, holds) in product(amounts[::2], _COMPARISONS.items()):
        wanted = [n for n, x in enumerate(query.exact) if holds(x, Decimal(bound))]
        assert sorted(query(f"FOR d IN w FILTER d.x {symbol} @x RETURN d.n", x=bound)) == wanted, (symbol, bound)
        counted = query(f"FOR d IN w FILTER d.x {symbol} @x COLLECT WITH COUNT INTO n RETURN n", x=bound)
        assert counted == [len(wanted)], (symbol, bound)
    for literal in amounts[::5]:
        wanted = [n for n, x in enumerate(query.exact) if x in (7, Decimal(literal))]
        assert sorted(query(f"FOR d IN w FILTER d.x IN [7, {literal}] RETURN d.n")) == wanted


@pytest.mark.parametrize("kind", _KINDS)
def test_sorts_groups_and_joins_use_all_digits(kind: str, tmp_path: Path) -> None:
    amounts = _neighbors() * (5 if kind == "spilled" else 3)
    Random(1).shuffle(amounts)
    query = _Wallets(kind, amounts, tmp_path)
    ordered = [n for _, n in sorted(zip(query.exact, range(len(amounts)), strict=True))]
    counts = Counter(query.exact)

    assert query("FOR d IN w SORT d.x, d.n RETURN d.n") == ordered
    for offset in (0, 13, 41, 100, 230):
        page = slice(offset, offset + 7)
        assert query(f"FOR d IN w SORT d.x, d.n LIMIT {offset}, 7 RETURN d.n") == ordered[page]
        assert query(f"FOR d IN w SORT d.x DESC, d.n DESC LIMIT {offset}, 7 RETURN d.n") == ordered[::-1][page]
    assert query("FOR d IN w COLLECT x = d.x WITH COUNT INTO n RETURN [x, n]") == sorted(map(list, counts.items()))
    assert sorted(query("FOR d IN w RETURN DISTINCT d.x")) == sorted(counts)
    assert len(query("FOR d IN w RETURN DISTINCT {a: [d.x]}")) == len(counts)
    assert query(
        "FOR d IN w COLLECT AGGREGATE a = MIN(d.x), b = MAX(d.x), c = COUNT_DISTINCT(d.x) RETURN [a, b, c]"
    ) == [[min(counts), max(counts), len(counts)]]
    joined = query("FOR d IN w FOR e IN w FILTER e.x == d.x COLLECT WITH COUNT INTO n RETURN n")
    assert joined == [sum(count * count for count in counts.values())]


@pytest.mark.parametrize("kind", ["scan", "columns", "fragments", "spilled"])
def test_sums_are_exact(kind: str, tmp_path: Path) -> None:
    random = Random(2)
    query = _Wallets(kind, [_amount(random) for _ in range(400)], tmp_path)
    exact = query.exact

    assert query("FOR d IN w COLLECT AGGREGATE s = SUM(d.x * 3 - 0.10) RETURN s") == [sum(exact) * 3 - 40]
    assert query("RETURN SUM(FOR d IN w RETURN d.x)") == [sum(exact)]
    grouped = query("FOR d IN w COLLECT g = d.n % 150 AGGREGATE s = SUM(d.x) RETURN s")
    assert grouped == [sum(exact[g::150]) for g in range(150)]
    windowed = query("FOR d IN w SORT d.n WINDOW {preceding: 2} AGGREGATE s = SUM(d.x) RETURN s")
    assert windowed == [sum(exact[max(n - 2, 0) : n + 1]) for n in range(400)]


def test_operators_are_exact_and_keep_their_places() -> None:
    random = Random(3)
    pairs = {operators.add: operator.add, operators.subtract: operator.sub, operators.multiply: operator.mul}
    for _ in range(4000):
        left, right = _amount(random), _amount(random)
        for apply, oracle in pairs.items():
            result = apply(None, exact_json.decode(left), exact_json.decode(right))
            text, wanted = exact_json.encode(result).decode(), oracle(Decimal(left), Decimal(right))

            assert Decimal(text) == wanted, (left, right)
            assert float(result) == float(wanted)
            assert type(exact_json.decode(text)) is type(result)
            if wanted.adjusted() < 40:
                assert Decimal(text).as_tuple().exponent == wanted.as_tuple().exponent, (left, right)


def test_a_double_stands_for_its_shortest_digits() -> None:
    random = Random(4)
    doubles = [random.uniform(1, 2) * 2.0 ** random.randint(-80, 52) for _ in range(20_000)]
    powers = [one for n in range(-80, 53) for one in (2.0**n, math.nextafter(2.0**n, 0))]
    for double in [*doubles, *powers, *[2.0**50 + n / 4 for n in range(8)]]:
        total = operators.add(None, double, 0)
        assert Decimal(exact_json.encode(total).decode()) == Decimal(repr(double))
        assert not isinstance(total, exact_json.LongDecimal)


@pytest.mark.parametrize(
    ("expression", "result"),
    [
        ("0.30 - 0.10", "0.20"),
        ("0.1 + 0.2 == 0.3", "true"),
        ("19.90 * 3", "59.70"),
        ("18446744073709551615 + 1", "18446744073709551616e0"),
        ("1e200 * 1e50", "1e250"),
        ("1e200 * 1e200", "null"),
        ("1e-200 * 1e-105", "1e-305"),
        ("'0.30000000000000000001' - 0.1", "0.20000000000000000001"),
        ("0.3 % 0.1", "0"),
        ("FLOOR(0.99999999999999999999)", "0"),
        ("CEIL(9007199254740992.01)", "9007199254740993"),
        ("PRODUCT([1.1, 1.1])", "1.21"),
        ("RANGE(0.1, 0.4, 0.1)", "[0.1,0.2,0.3,0.4]"),
        ("CONCAT(1.0000000000000000010, [-1.000000000000000001])", '"1.000000000000000001[-1.000000000000000001]"'),
        ("JSON_PARSE('[1.000000000000000001]')", "[1.000000000000000001]"),
    ],
)
def test_results(expression: str, result: str) -> None:
    assert run_query(f"RETURN {expression}").json.decode() == f"[{result}]"


def test_keys_and_hashes_agree_with_the_values() -> None:
    amounts = sorted(_neighbors(), key=Decimal)
    for left, right in product(amounts, amounts):
        one, other, keys = exact_json.decode(left), exact_json.decode(right), KeySet()
        is_equal = Decimal(left) == Decimal(right)
        keys.add(one)

        assert (one == other, len({one, other}) == 1, not keys.add(other)) == (is_equal,) * 3, (left, right)
        for digest in (fingerprint, hash_of, lambda value: digest_of([value], False)):
            assert (digest(one) == digest(other)) == is_equal, (left, right)
        if is_exact_scalar(one):
            assert (encode_sortable(one) == encode_sortable(other)) == is_equal, (left, right)
        assert leading_values(encode_sortable(one))[1] == is_exact_scalar(one)
    assert all(one <= other for one, other in pairwise(encode_sortable(exact_json.decode(x)) for x in amounts))


@pytest.mark.parametrize(
    ("where", "is_used"),
    [("x >= 1", True), ("x == 1 || x <= -19.9", True), ("x > 0", True), ("x > 1", False), ("!(x <= 1)", False)],
)
def test_a_legacy_partial_index_serves_unless_it_may_lack_a_document(where: str, is_used: bool) -> None:
    store, amounts = MemoryStore(), _neighbors()
    store.create("w", [{"_key": f"k{n}", "g": "a", "x": Raw(x)} for n, x in enumerate(amounts)])
    store.indexes["w"] = (Index(1, ("g",), name="i", where=where, inputs=("x",), is_legacy=True),)
    text = f"FOR d IN w FILTER d.g == 'a' && ({where.replace('x', 'd.x')}) COLLECT WITH COUNT INTO n RETURN n"

    found = run_query(text, store)

    assert found.rows == run_query(text, store, rules=["-all"]).rows
    assert (found.execution.stats.documents_scanned == 0) == is_used
