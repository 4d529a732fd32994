"""A number that a query only moves keeps its digits, and the DECIMAL_ functions calculate with all of them."""

from __future__ import annotations

import json
import math
import re
from fractions import Fraction
from pathlib import Path
from random import Random
from typing import Any

import pytest
from msgspec import Raw

from server.tests.unit.query.helpers import ClusterStore, rows, run_query, tight_space
from server.tests.unit.query.memory_store import MemoryStore
from themis_server.query.errors import QueryError
from themis_server.query.functions.registry import FUNCTIONS
from themis_server.storage import exact_json

pytestmark = pytest.mark.medium

NUMBERS = [
    *("-19.90", "0.00", "0.00000001", "0.10000000000000001", "2.5", "7.000000000000000321", "9007199254740993"),
    *("18446744073709551615", "123456789012345678901234567890e0", "923456789012345678901234567890.10"),
]


def texts(text: str, store: MemoryStore | None = None, **options: Any) -> list[Any]:
    """Return a query's rows with the text of each number."""
    return json.loads(run_query(text, store, **options).json, parse_float=str, parse_int=str)


def wallets(store: MemoryStore | None = None, numbers: list[str] = NUMBERS) -> MemoryStore:
    store = store or MemoryStore()
    store.create("w", [{"_key": f"k{n}", "n": n, "x": Raw(x), "o": {"a": [Raw(x)]}} for n, x in enumerate(numbers)])
    return store


@pytest.mark.parametrize(
    "text",
    [
        "FOR d IN w FILTER d.x > -100 SORT d.x RETURN d.x",
        "FOR d IN w SORT d.x LIMIT 10 RETURN d.o.a[0]",
        "FOR d IN w SORT d.n RETURN FIRST(VALUES(KEEP(UNSET(MERGE(d, {y: d.x}), 'x'), 'y')))",
        "FOR d IN w SORT d.n RETURN DISTINCT -(-d.x) == 1 ? null : TO_NUMBER(d.x)",
        "FOR d IN w COLLECT x = d.x RETURN x",
        "FOR d IN w COLLECT n = d.n AGGREGATE x = MAX(d.x) RETURN x",
        "FOR d IN w COLLECT n = d.n INTO g RETURN g[0].d.x",
        "FOR d IN w FOR e IN w FILTER e.x == d.x SORT d.n RETURN e.x",
        "FOR n IN 0..9 RETURN DOCUMENT(w, CONCAT('k', n)).x",
        f"FOR x IN SORTED_UNIQUE([{', '.join(NUMBERS)}]) RETURN x",
    ],
)
def test_reads_keep_digits(text: str) -> None:
    columnar, indexed = wallets(), wallets()
    columnar.has_columns = True
    indexed.index("w", "x")

    for store in (wallets(), columnar, indexed, wallets(ClusterStore(3))):
        assert texts(text, store) == NUMBERS


@pytest.mark.parametrize(
    "loop",
    [
        "FOR d IN w",
        "FOR e IN w FOR d IN w FILTER d.n == e.n",
        "FOR e IN w FILTER e.n < 10 FOR d IN w FILTER d.x == e.x",
        "FOR e IN w COLLECT n = e.n INTO g LET d = g[0].e",
        "FOR d IN (FOR e IN w RETURN DISTINCT KEEP(e, 'n', 'x', 'o'))",
    ],
)
def test_spilled_rows_keep_digits(tmp_path: Path, loop: str) -> None:
    space = tight_space(tmp_path)

    found = texts(f"{loop} SORT d.x RETURN [d.x, d.o]", wallets(numbers=NUMBERS * 50), spill=space)

    assert space.written_bytes
    assert found == [[x, {"a": [x]}] for x in NUMBERS for _ in range(50)]


@pytest.mark.parametrize(
    "write",
    [
        "INSERT {n: d.n, y: d.x} INTO c",
        "UPSERT {y: d.x} INSERT {n: d.n, y: d.x} UPDATE {} IN c",
        "UPDATE d WITH {y: d.x, x: null} IN w",
        "REPLACE d WITH {n: d.n, y: d.o.a[0]} IN w",
    ],
)
def test_writes_keep_digits(write: str) -> None:
    store = wallets()

    assert texts(f"FOR d IN w SORT d.n {write} RETURN NEW.y", store) == NUMBERS
    assert [one["y"] for one in texts(f"FOR d IN {write[-1]} SORT d.n RETURN d", store)] == NUMBERS


def test_literals_and_parameters_keep_digits_in_a_shared_plan() -> None:
    for number in [*NUMBERS, "2.50", "2.500"]:
        params = {"p": exact_json.decode(number)}
        assert texts(f"RETURN [{number}, @p]", params=params, parameterizes=True) == [[number, number]]
    assert texts("RETURN [.50, 0.5, 18446744073709551617, -9223372036854775809]") == [
        ["0.50", "0.5", "18446744073709551617e0", "-9223372036854775809e0"]
    ]


def test_other_functions_treat_an_exact_number_as_its_double() -> None:
    number = re.compile(r"""("(?:\\.|[^"\\])*"|'[^']*')|(?<![\w.])(\d+)(\.\d+)?(?![\w.])""")

    def result(call: str, zeros: str) -> Any:
        return run_query("RETURN " + number.sub(lambda m: m[1] or f"{m[2]}{m[3] or '.0'}{zeros}", call))[:2]

    calls = {one.call for function in FUNCTIONS.values() if function.is_pure for one in function.examples}
    for call in calls:
        if "DECIMAL" not in call:
            assert result(call, "0") == result(call, ""), call


def _amount(random: Random) -> str:
    return f"{random.randint(-(10**25), 10**25) // 10 ** random.randint(0, 25)}.{random.randrange(1, 10**6):06}"


def test_decimal_arithmetic_agrees_with_fractions() -> None:
    random = Random(3)
    text = "RETURN [DECIMAL_ADD(@a, @b), DECIMAL_SUB(@a, @b), DECIMAL_MUL(@a, @b), DECIMAL_DIV(@a, @b, 2)]"
    for _ in range(200):
        left, right = _amount(random), _amount(random)
        a, b = Fraction(left), Fraction(right)
        cents = math.floor(abs(a / b) * 100 + Fraction(1, 2)) * (1 if a * b > 0 else -1)

        (found,) = texts(text, params={"a": exact_json.decode(left), "b": right})

        assert list(map(Fraction, found)) == [a + b, a - b, a * b, Fraction(cents, 100)]


def test_decimal_sums_are_exact_across_shards_spills_and_windows(tmp_path: Path) -> None:
    random = Random(4)
    amounts = [_amount(random) for _ in range(300)]
    exact = list(map(Fraction, amounts))
    grouped = "FOR d IN w COLLECT g = d.n % 70 AGGREGATE s = DECIMAL_SUM(d.x) RETURN s"
    windowed = "FOR d IN w SORT d.n WINDOW {preceding: 2} AGGREGATE s = DECIMAL_SUM(d.x) RETURN s"

    for store, spill in [(wallets(ClusterStore(5), amounts), None), (wallets(None, amounts), tight_space(tmp_path))]:
        assert list(map(Fraction, texts(grouped, store, spill=spill))) == [sum(exact[g::70]) for g in range(70)]
        assert list(map(Fraction, texts(windowed, store))) == [sum(exact[max(n - 2, 0) : n + 1]) for n in range(300)]


def test_a_decimal_result_keeps_the_scale_and_the_type_of_its_first_operand() -> None:
    calls = ["1.50, '1'", "'1.50', 1", "null, '2'", "1, 2", "18446744073709551615, 1", "-0.10, 0.10"]

    found = run_query(f"RETURN [{', '.join(f'DECIMAL_ADD({one})' for one in calls)}]").json

    assert found == b'[[2.50,"2.50","2",3,18446744073709551616e0,0.00]]'


@pytest.mark.parametrize(
    ("call", "message"),
    [
        ("DECIMAL_ADD('12 EUR', 1)", 'got "12 EUR"'),
        ("DECIMAL_SUM([1, true])", "got true"),
        ("DECIMAL_SUM(1)", "expected an array"),
        ("DECIMAL_ADD('NaN', 1)", "expected a number"),
        ("DECIMAL_ADD('1e-99999999999999999999', 1)", "300 digits"),
        ("DECIMAL_ADD(1e-301, 1)", "300 digits"),
        ("DECIMAL_MUL(1e299, 10)", "300 digits"),
        ("DECIMAL_DIV(1, 0, 2)", "division by zero"),
        ("DECIMAL_ROUND(1, 0.5)", "places must be"),
    ],
)
def test_what_cannot_be_calculated_exactly_fails(call: str, message: str) -> None:
    with pytest.raises(QueryError, match=message):
        rows(f"RETURN {call}")
