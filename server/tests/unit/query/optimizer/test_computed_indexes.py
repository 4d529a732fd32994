"""Expression and partial indexes serve the queries that they can, and change no result."""

from itertools import product
from random import Random

import pytest

from server.tests.unit.query.helpers import run_by_type, run_for_comparison, run_query
from server.tests.unit.query.indexing.test_expressions import defined
from server.tests.unit.query.memory_store import MemoryStore
from themis_server.indexes.secondary.entries import Index
from themis_server.query import planning
from themis_server.query.run import Run
from tools.matrices import sample

VALUES = [None, False, True, 0, 1, 1.0, 7, "", "a", "Ab", [], [1], {}]
DOCUMENTS = [{"n": n, "a": a, "b": b} for n, (a, b) in enumerate(product(VALUES, VALUES))] + [{"n": -1}]


def indexed(*fields, **options):
    store, found = MemoryStore(), defined(*fields, **options)
    store.create("c", [{"_key": f"k{one['n']}", **one} for one in DOCUMENTS])
    store.has_all_data = True
    store.indexes["c"] = (
        Index(1, found.fields, "sparse" in options, "i", where=found.where, inputs=found.inputs, is_legacy=False),
    )
    return store


@pytest.mark.parametrize("checks_days", [False, True])
def test_an_index_takes_31_february_for_no_date_or_is_not_read(checks_days):
    store, found = MemoryStore(), defined("DATE_MONTH(a)")
    store.create("c", [{"_key": day, "a": day} for day in ("2026-02-28", "2026-02-31", "2026-03-03")])
    store.indexes["c"] = (Index(1, found.fields, inputs=found.inputs, is_legacy=False, checks_days=checks_days),)

    for month, days in ((3, ["2026-03-03"]), (None, ["2026-02-31"])):
        output = run_query("FOR d IN c FILTER DATE_MONTH(d.a) == @m RETURN d.a", store, {"m": month})
        assert (output.rows, output.execution.stats.documents_scanned) == (days, 0 if checks_days else 3)


def checked(store, text, **params):
    """Compare with the unoptimized plan; return the statistics."""
    found = run_for_comparison(text, store, params)
    assert found.rows == run_by_type(text, store, params, rules=["-all"]).rows, (store.indexes, text, params)
    return found.execution.stats


@pytest.mark.parametrize(
    ("field", "text", "params", "read_max"),
    [
        ("LOWER(a)", "FOR d IN c FILTER LOWER(@x) == lower(d['a']) RETURN d.n", {"x": "AB"}, 13),
        ("LOWER(a)", "FOR d IN c LET e = LOWER(d.a) FILTER e LIKE 'a%' RETURN d.n", {}, 26),
        ("LOWER(a)", "FOR x IN ['AB', 7] FOR d IN c FILTER LOWER(d.a) == LOWER(x) RETURN d.n", {}, 26),
        ("LOWER(a)", "FOR d IN c FILTER LOWER(d.a) == 'ab' COLLECT WITH COUNT INTO n RETURN n", {}, 0),
        ("LOWER(a)", "FOR d IN c SORT LOWER(d.a) DESC LIMIT 2 RETURN d.n", {}, 13),
        ("LOWER(a)", "FOR d IN c COLLECT AGGREGATE m = MAX(LOWER(d.a)) RETURN m", {}, 13),
        ("(n * -2)", "FOR d IN c FILTER -2 * d.n > -5 RETURN d.n", {}, 4),
        ("(n % 50)", "FOR d IN c FILTER d.n % @m < 1 RETURN d.n", {"m": 50}, 5),
        ("SPLIT(a, 'b')[0]", "FOR d IN c FILTER SPLIT(d.a, @s)[0] == 'A' RETURN d.n", {"s": "b"}, 13),
        ("NOT_NULL(a, b)", "FOR d IN c FILTER NOT_NULL(d.a, d.b) == 7 RETURN d.n", {}, 14),
        ("IS_NULL(a)", "FOR d IN c FILTER IS_NULL(d.a) == true RETURN d.n", {}, 14),
    ],
)
def test_an_expression_index_serves_its_expression(field, text, params, read_max):
    stats = checked(indexed(field), text, **params)
    assert (stats.documents_scanned, stats.documents_looked_up <= read_max) == (0, True)


def test_an_expression_is_not_taken_for_another_or_for_an_attribute():
    store, text = indexed("LEFT(a, 1)"), "FOR d IN c FILTER LEFT(d.a, @n) == 'A' RETURN d.n"
    assert [checked(store, text, n=n).documents_scanned > 0 for n in (1, 2, 1)] == [False, True, False]
    assert checked(store, "FOR d IN c FILTER d.`.LEFT(a, 1)` == null RETURN d.n").documents_scanned
    assert checked(indexed("LEFT(a, 1)", expressions=False), text, n=1).documents_scanned


@pytest.mark.parametrize(
    ("where", "implying", "others"),
    [
        (
            "a != true",
            ["!(d.a == true)", "!d.a", "IS_NULL(d.a)", "!HAS(d, 'a')", "NOT_NULL(d.a, false) == false"],
            ["true", "d.a != 1"],
        ),
        ("!a", ["d.a IN [null, false]", "d.a < true"], ["d.a != true"]),
        ("a == null", ["null == d.a"], ["!d.a", "true SORT d.n LIMIT 20 FILTER d.a == null"]),
        (
            "a >= 1",
            ["d.a > 1", "d.a == 7 || IS_STRING(d.a)", "IN_RANGE(d.a, 1, 7, true, true)"],
            ["d.a > 0", "d.a > d.b"],
        ),
        ("a != null", ["d.a", "LOWER(d.a) == 'a'", "d.a LIKE 'a%'", "1 IN d.a"], ["LOWER(d.a) == ''", "d.a LIKE '%'"]),
        ("a == 1 && b || a == 7", ["d.a IN [1, 7] FILTER d.b == 'a'"], ["d.a IN [1, 7]"]),
        ("a < b", ["d.b > d.a", "!(d.a >= d.b)"], ["d.a <= d.b"]),
    ],
)
def test_a_partial_index_needs_filters_that_imply_its_predicate(where, implying, others):
    store = indexed("n", where=where)
    text = "FOR d IN c FILTER d.n IN [-1, 3, 20, 30, 60, 80, 110, 150] FILTER {} RETURN d.n"
    assert [one for one in implying + others if not checked(store, text.format(one)).documents_scanned] == implying


@pytest.mark.parametrize(
    ("rest", "read_max"),
    [
        ("RETURN d.n", 13),
        ("SORT d.n DESC LIMIT 2 RETURN d.n", 2),
        ("COLLECT WITH COUNT INTO n RETURN n", 0),
        ("&& d.n > 80 COLLECT WITH COUNT INTO n RETURN n", 0),
    ],
)
def test_the_predicate_alone_selects_a_partial_index(rest, read_max):
    stats = checked(indexed("n", where="a == 7"), f"FOR d IN c FILTER d.a == @a {rest}", a=7)
    assert (stats.documents_scanned, stats.documents_looked_up <= read_max) == (0, True)


@pytest.mark.parametrize(
    ("text", "rule"),
    [
        ("FILTER d.a FILTER DISTANCE(d.n, d.b, 0, 0) < 9", "look-up-by-place"),
        ("FILTER d.a SORT L2_DISTANCE(d.b, [1]) LIMIT 3", "nearest-first"),
        ("SEARCH ANALYZER(d.b == 'ab', 'text_en') FILTER d.a LIMIT 3", "search-by-words"),
    ],
)
def test_a_whole_partial_index_does_not_displace_a_search(text, rule):
    store = indexed("n", where="a")
    store.index("c", "n", "b", is_geo=True)
    run = Run(store, now_ms=0, random=Random(0))
    assert rule in planning.plan_query(planning.Statement(f"FOR d IN c {text} RETURN d"), run).rules


def test_a_join_uses_a_sparse_expression_index_unless_it_looks_for_missing_values():
    store, text = indexed("LOWER(a)", sparse=True), "FOR x IN @v FOR d IN c FILTER LOWER(d.a) == x RETURN d.n"
    assert [checked(store, text, v=v).documents_scanned > 0 for v in (["ab", "7"], ["ab", ""])] == [False, True]


def test_one_cached_plan_serves_all_values_that_imply_the_predicate(monkeypatch):
    store, plans, build = indexed("n", where="n >= 160"), [], planning._build_plan
    monkeypatch.setattr(planning, "_build_plan", lambda *given: plans.append(given) or build(*given))
    for low in (165, 158, 160, 159, 163, 157):
        found = run_query("FOR d IN c FILTER d.n >= @low RETURN d.n", store, {"low": low})
        assert sorted(found.rows) == list(range(low, 169))
        assert (found.execution.stats.documents_scanned == 0) == (low >= 160)
    assert len(plans) == 3  # below, at and above the bound


@pytest.mark.parametrize(
    ("example", "matches", "scans"),
    [
        ("a: 'Ab', b: 7", True, False),
        ("a: 'AB', b: 7", False, False),
        ("a: 'Ab', b: 0", True, True),
        ("a: [1, null], b: 7", True, True),
    ],
)
def test_upsert_finds_documents_inside_and_outside_an_index(example, matches, scans):
    found = run_query(
        f"UPSERT {{{example}}} INSERT {{}} UPDATE {{}} IN c RETURN OLD != null", indexed("LOWER(a)", where="b")
    )
    assert (found.rows, found.execution.stats.documents_scanned > 0) == ([matches], scans)


@pytest.mark.parametrize("search", ["{a: 'Ab', b}", "FILTER CURRENT.a == 'Ab' && CURRENT.b == b && CURRENT.n != -1"])
def test_each_row_of_an_upsert_chooses_between_a_partial_and_a_plain_index(search):
    store, text = (
        indexed("LOWER(a)", where="b"),
        f"FOR b IN @all UPSERT {search} INSERT {{}} UPDATE {{}} IN c RETURN OLD.b",
    )
    for values in ([7], [7, 0, 7]):
        found = run_query(text, store, {"all": values})
        assert (found.rows, found.execution.stats.documents_scanned) == (values, 0)
        store.index("c", "a")


def condition(random, depth):
    if depth and random.random() < 0.5:
        form = random.choice(["({} && {})", "({} || {})", "!({} && {})"])
        return form.format(condition(random, depth - 1), condition(random, depth - 1))
    subject = random.choice(["d.a", "d.a", "d.a", "d.b", "LOWER(d.a)", "NOT_NULL(d.a, 1)"])
    forms = [
        "#",
        "!#",
        "IS_NUMBER(#)",
        "# == ?",
        "# != ?",
        "# < ?",
        "? < #",
        "# >= ?",
        "# IN [?, ?]",
        "# NOT IN ?",
        "? IN #",
        "# > d.b",
    ]
    text = random.choice(forms).replace("#", subject)
    while "?" in text:
        text = text.replace("?", random.choice(["null", "false", "true", "0", "1", "''", "'a'", "[1]", "@x", "@x"]), 1)
    return f"({text})"


@pytest.mark.medium
@pytest.mark.parametrize("seed", sample(range(20)))
def test_random_predicates_never_change_a_result(seed):
    random, uses = Random(seed), 0
    ends = [
        "RETURN d.n",
        "COLLECT WITH COUNT INTO n RETURN n",
        "SORT d.n LIMIT 3 RETURN d.n",
        "SORT d.n RETURN d.n",
        "LIMIT 3 RETURN d.n",
        "COLLECT AGGREGATE m = MAX(d.n) RETURN m",
        "COLLECT a = d.a RETURN TYPENAME(a)",
    ]
    for _ in range(12):
        where = condition(random, 1)
        store = indexed(random.choice("nna"), where=where.replace("d.", "").replace("@x", "1"))
        test = random.choice([where, condition(random, 2), f"{where} && {condition(random, 0)}", "true"])
        text = f"LET x = @x FOR d IN c FILTER {test} {random.choice(ends)}"
        uses += sum([not checked(store, text, x=x).documents_scanned for x in (1, 0, 7)])
    assert uses
