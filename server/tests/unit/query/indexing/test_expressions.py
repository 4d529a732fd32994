"""Index expressions have the values of queries, and those are a stored format."""

import re
import unicodedata
from hashlib import sha256
from itertools import product
from pathlib import Path

import pytest

from server.tests.unit.query.helpers import rows, run_by_type
from themis._flows.provisioning import has_expressions
from themis_server._generated.models import IndexCreate
from themis_server.api.handlers.index_definition import apparent_expressions, definition_of
from themis_server.errors import ThemisServerError
from themis_server.indexes.secondary.digests import digest_of
from themis_server.query.functions.registry import FUNCTIONS
from themis_server.query.indexing.evaluation import evaluator_of
from themis_server.query.indexing.expressions import ALLOWED_FUNCTIONS
from themis_server.query.values import letter_case
from themis_server.storage import exact_json

VALUES = [
    *(
        None,
        True,
        0,
        -2.5,
        1e308,
        2**64 - 1,
        "",
        " Straße ΟΔΟΣ\0İ",
        "12",
        "2024-02-30T24:00:00Z",
        "2014-05-07T14:19:09.522Z",
    ),
    *([], [1, "x", None], [1e308, 1e308, 1e-7], {"x": [1.0]}),
]
WITH_LITERALS = {
    "CONCAT_SEPARATOR": '"-", a, b',
    "CONTAINS": 'a, "1"',
    "DATE_DIFF": 'a, b, "month", true',
    "DATE_TRUNC": 'a, "month"',
    "DATE_FORMAT": 'a, "%yyyy %mmm %k"',
    "SPLIT": 'a, "-"',
    "SUBSTITUTE": 'a, "1", "xy"',
    "IN_RANGE": "a, 0, b, true, false",
    "DATE_TIMESTAMP": "a, b, b",
    "CONCAT": "a, b",
    "NOT_NULL": "a, b",
}
CALLS = [
    f"{name}({WITH_LITERALS.get(name) or ', '.join('ab'[: FUNCTIONS[name].arguments_min])})"
    for name in sorted(ALLOWED_FUNCTIONS)
]
OPERATORS = ["+", "-", "*", "/", "%", "<", "<=", ">", ">=", "==", "!=", "IN", "NOT IN", "&&", "||", "?:", "? -1 :"]
EXPRESSIONS = [*CALLS, *[f"a {one} b" for one in OPERATORS], "[!a, -a, +a, a.x[0], a[-1]]"]


def defined(*fields, kind="persistent", **options):
    body = IndexCreate(fields=list(fields), **options)
    return definition_of(body, kind, apparent_expressions(body))


@pytest.mark.medium
def test_values_equal_those_of_queries_and_never_change():
    found = [[evaluator_of(text)({"a": a, "b": b}) for text in EXPRESSIONS] for a, b in product(VALUES, VALUES)]

    assert repr(exact_json.rounded(found)) == repr(
        run_by_type(f"FOR a IN @v FOR b IN @v RETURN [{', '.join(EXPRESSIONS)}]", params={"v": VALUES}).rows
    )
    assert digest_of(found, False).hex() == "d2d7a5eab75955f506616daa6a3235e8", (
        "stored entries change: this needs a new index format"
    )


@pytest.mark.medium
def test_an_index_without_checked_days_keeps_the_values_of_release_0_8():
    evaluators = [evaluator_of(text, checks_days=False) for text in EXPRESSIONS]
    found = [[evaluate({"a": a, "b": b}) for evaluate in evaluators] for a, b in product(VALUES, VALUES)]

    assert digest_of(found, False).hex() == "78bd45ff9a1d80e6ead2ce844e8765a5"


@pytest.mark.medium
def test_a_legacy_index_keeps_the_values_of_release_0_7():
    found = [[evaluator_of(one, True)({"a": a, "b": b}) for one in EXPRESSIONS] for a, b in product(VALUES, VALUES)]

    assert digest_of(found, True).hex() == "a8d2b21feea166461a49baee99fd1318"


TIMES = [
    *(None, 1772323200000, "x", "2025-03-01", "2026-03-01", "2026-03-01T00:00:00.000Z", "2026-02-28T23:00:00-01:00"),
    *("2026-03-01T00:00:00.000500000Z", ["2026-03-01T00:00:00.000Z", "2026-03-01T01:00:00+02:00"], {"x": "2026-03-01"}),
]
ON_TIMES = [
    *EXPRESSIONS,
    *[f'DATE_DIFF(a, b, "{unit}"{more})' for unit in ("Y", "months", "q", "w") for more in ("", ", true")],
    *('DATE_TRUNC(a, "week")', 'DATE_TRUNC(a, "Quarters")', "IN_RANGE(a, b, b, true, true)", "a >= DATE_TIMESTAMP(b)"),
    *('a IN [DATE_TRUNC(b, "day")]', "a + 1 > DATE_TIMESTAMP(b)", "MIN([a, b])", "MAX([a, b])"),
]


@pytest.mark.medium
def test_times_have_the_values_of_queries_or_in_a_legacy_index_those_of_release_0_7():
    def values(is_legacy):
        return [[evaluator_of(one, is_legacy)({"a": a, "b": b}) for one in ON_TIMES] for a, b in product(TIMES, TIMES)]

    assert values(False) == rows(f"FOR a IN @v FOR b IN @v RETURN [{', '.join(ON_TIMES)}]", v=TIMES)
    assert digest_of(values(True), True).hex() == "6d22f653358dd7b0559ae18705d6b498"


def test_a_value_beyond_the_limits_of_a_query_is_null():
    assert evaluator_of("CONCAT(a, a, a)")({"a": "x" * (6 << 20)}) is None


@pytest.mark.medium
def test_letter_case_does_not_depend_on_the_unicode_version(monkeypatch):
    monkeypatch.setattr(letter_case, "_IS_NATIVE", False)
    text = " ".join(
        [
            f"a{one}Σ {one}Σ{one} aΣ{one}"
            for one in map(chr, [*range(0x3400), *range(0xA600, 0xAC00), *range(0x10400, 0x11000)])
        ]
    )
    both = letter_case.lower_case(text) + letter_case.upper_case(text)

    assert sha256(both.encode()).hexdigest()[:16] == "140b451ad6dcb62f"
    if unicodedata.unidata_version == letter_case.UNICODE_VERSION:
        assert both.split(" ") == (text.lower() + text.upper()).split(" ")


def test_the_sdk_and_the_manual_know_every_function():
    manual = (Path(__file__).parents[5] / "docs/reference/indexes.md").read_text()
    assert [name for name in ALLOWED_FUNCTIONS if f"`{name}`" not in manual] == []
    assert [call for call in CALLS if not has_expressions(None, [call.lower()])] == []


@pytest.mark.parametrize("name", ["first-name", "Profit / Loss", "price(usd)", "(USD)", "Max(C) temp", "a[*].b", "C++"])
def test_an_unusual_attribute_is_no_expression(name):
    assert defined(name).fields == (name,)


@pytest.mark.parametrize(
    ("text", "listed"),
    [
        ("count( a.b )", "LENGTH(a.b)"),
        ("a*b", "(a * b)"),
        ("((a-b))", "(a - b)"),
        ("TRIM(`a b`, '[*]')", 'TRIM(`a b`, "[\\u002a]")'),
    ],
)
def test_a_listed_definition_creates_the_same_index(text, listed):
    first = defined(text, sparse=True, where="x OR y")
    assert first.fields == (f".{listed}",)
    assert defined(listed, sparse=True, where=first.where) == first


@pytest.mark.parametrize(
    ("text", "named"),
    [
        ("RAND()", "RAND"),
        ("SIN(a)", "SIN"),
        ("LOWER(a", "not an AQL expression"),
        ("LOWER(a, b)", "takes 1 argument"),
        ("DATE_DAY(a, 'CET')", "time zone"),
        ("TRIM(a, b)", "argument b"),
        ("LOWER(@a)", "bind parameter"),
        ("LENGTH(FOR x IN a RETURN x)", "subquery"),
        ("(a =~ 'x')", "=~"),
        ("LOWER(_key)", "_key"),
        ("LOWER(NEW.a)", "NEW.email"),
        ("LOWER(a[*])", "expansion"),
        ("LOWER('A')", "constant"),
        ("ABS(" * 33 + "a" + ")" * 33, "33 operations"),
        ("LOWER([" * 6 + "a" + "])" * 6, "64 times"),
        (".LOWER(a)", "invalid index field"),
    ],
)
def test_what_an_index_cannot_compute_is_refused_by_name(text, named):
    with pytest.raises(ThemisServerError, match=re.escape(named)):
        defined(text)


@pytest.mark.parametrize("kind", ["geo", "vector", "fulltext"])
def test_other_types_of_index_are_neither_computed_nor_partial(kind):
    for field, options in [("LOWER(a)", {}), ("_key", {}), ("a", {"where": "b"})]:
        with pytest.raises(ThemisServerError):
            defined(field, kind=kind, **options)
