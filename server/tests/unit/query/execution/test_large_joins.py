"""Joins, `DOCUMENT` and WINDOW beyond memory give the rows of plain nested loops."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest

from robustness.model_based.model.values import order_key
from server.tests.unit.query.execution.test_spilling import documents, exact, filled, spilled
from server.tests.unit.query.helpers import run_query, tight_space
from server.tests.unit.query.memory_store import MemoryStore
from themis_server._generated.names import key_of
from themis_server.query.buffers import sorted_runs
from themis_server.query.codegen import joins
from themis_server.query.errors import QueryError
from themis_server.query.execution import hash_join, spilled_table
from themis_server.query.execution.spilled_table import SpilledTable
from themis_server.query.spill.space import SpillSpace
from themis_server.query.store import Collection

pytestmark = pytest.mark.medium

THINGS = run_query("FOR d IN things RETURN d", filled()).rows


@pytest.fixture(autouse=True)
def small_sizes(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(joins, "_PARTITIONED_MIN", 0)
    monkeypatch.setattr(hash_join, "_PACKED_KEYS", 20)
    monkeypatch.setattr(sorted_runs, "_RUN_BYTES", 2000)


@pytest.fixture
def passes(monkeypatch: pytest.MonkeyPatch) -> list[int]:
    """The number of partitions in each pass of a Grace join. A pass takes 256 rows."""
    found, grace_join = [], SpilledTable._grace_join

    def counted(table: SpilledTable, rows: Any, partitions: int) -> Any:
        found.append(partitions)
        return grace_join(table, rows, partitions)

    monkeypatch.setattr(SpilledTable, "_grace_join", counted)
    monkeypatch.setattr(spilled_table, "_MEMORY_PER_ROW", 4096)
    monkeypatch.setattr(spilled_table, "_MEMORY_PER_PARTITION", 1024)
    monkeypatch.setattr(spilled_table, "_PARTITION_SHARE", 512)
    monkeypatch.setattr(spilled_table, "_LOADED_SHARE", 1 << 20)
    return found


def pairs(left: str, right: str) -> list[tuple[Any, Any]]:
    keyed = [(order_key(e[right]), e) for e in THINGS]
    return [(d, e) for d in THINGS for key in [order_key(d[left])] for other, e in keyed if other == key]


@pytest.mark.parametrize("checks", [1, 15])
@pytest.mark.parametrize(("left", "right"), [("a", "a"), ("c", "n"), ("n", "c"), ("to", "a"), ("a", "b")])
def test_a_grace_join_gives_the_pairs_in_order(
    left: str, right: str, checks: int, passes: list[int], tmp_path: Path
) -> None:
    text = f"FOR i IN 1..2 FOR d IN things FOR e IN things FILTER e.{right} == d.{left} RETURN [d.n, e.n, e.c]"

    found = spilled(text, filled(), tmp_path, checks)

    assert exact(found.rows) == exact([[d["n"], e["n"], e["c"]] for d, e in pairs(left, right)] * 2)
    assert len(passes) > 1
    assert passes[0] > 1


def test_a_packed_table_that_fits_is_loaded(passes: list[int], tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(spilled_table, "_LOADED_SHARE", 3)
    growing = tight_space(tmp_path).memory_bytes
    # Memory is free again once the table has its own file, beside that of its runs.
    space: SpillSpace = SpillSpace(tmp_path, 1 << 20, lambda: 0 if len(space.files) > 1 else growing(), max)

    found = run_query("FOR d IN things FOR e IN things FILTER e.a == d.a RETURN [d.n, e.n]", filled(), spill=space)

    assert found.rows == [[d["n"], e["n"]] for d, e in pairs("a", "a")]
    assert (bool(space.written_bytes), passes) == (True, [])


@pytest.mark.parametrize(
    ("tail", "expected"),
    [
        ("RETURN e.c", lambda d, e: e["c"]),
        ("RETURN d.n", lambda d, e: d["n"]),
        ("RETURN FIRST(FOR i IN [1] RETURN e.c)", lambda d, e: e["c"]),
        ("FOR f IN things FILTER f.n == e.c RETURN f.n", lambda d, e: e["c"]),
    ],
)
def test_a_hash_table_keeps_the_attributes_that_are_used_later(tail: str, expected: Any) -> None:
    found = run_query(f"FOR d IN things FOR e IN things FILTER e.c == d.n && e.b != null {tail}", filled())

    assert found.rows == [expected(d, e) for d, e in pairs("n", "c")]


def test_a_join_does_not_read_far_beyond_a_limit(passes: list[int], tmp_path: Path) -> None:
    text = "FOR i IN 0..1000000000 FOR e IN things FILTER e.n == i % 500 LIMIT 900 RETURN e.n"

    assert spilled(text, filled(), tmp_path).rows == [i % 500 for i in range(900)]
    assert not passes


def test_a_value_from_before_the_loops_is_not_spilled_with_each_row(passes: list[int], tmp_path: Path) -> None:
    text = "LET big = 1..9000 FOR d IN things FOR e IN things FILTER e.n == d.n SORT e.n RETURN big[e.n]"
    space = tight_space(tmp_path)

    assert run_query(text, filled(), spill=space).rows == list(range(1, 501))
    assert passes
    assert space.written_bytes < 500_000


@pytest.mark.parametrize("tail", ["", "LIMIT 3000"])
def test_a_join_by_key_that_outgrows_its_cache_becomes_a_hash_join(tail: str, tmp_path: Path) -> None:
    keys = [*[d["to"] for d in documents()], key_of("k1").uuid, ["k2"], "K3"] * 10
    numbers = {d["_key"]: d["n"] for d in THINGS} | {key_of("k1").uuid: 1}
    text = f"FOR key IN @keys FOR e IN things FILTER e._key == key {tail} RETURN [key, e.n]"

    found = spilled(text, filled(), tmp_path, params={"keys": keys})

    expected = [[key, numbers[key]] for key in keys if isinstance(key, str) and key in numbers]
    assert found.rows == expected[: 3000 if tail else None]
    assert found.execution.stats.documents_looked_up < 1000


@pytest.mark.parametrize("profile", [False, True])
@pytest.mark.parametrize(
    ("tail", "expected"),
    [
        ("RETURN e.a", lambda d, e: e["a"]),
        ("RETURN d.to", lambda d, e: d["to"]),
        ("RETURN e", lambda d, e: e),
        ("FILTER e._key != 'none' RETURN [e._id, e.c]", lambda d, e: [e["_id"], e["c"]]),
        ("RETURN FIRST(FOR j IN [1] RETURN e.c)", lambda d, e: e["c"]),
        ("FOR f IN things FILTER f._key == CONCAT('k', e.n) RETURN [f.a, e.b]", lambda d, e: [e["a"], e["b"]]),
    ],
)
def test_a_join_by_key_keeps_what_is_used_later(tail: str, expected: Any, profile: bool, tmp_path: Path) -> None:
    text = f"FOR i IN 1..4 FOR d IN things FOR e IN things FILTER e._key == d.to {tail}"
    rows = exact([expected(d, e) for d, e in pairs("to", "_key")] * 4)

    assert exact(run_query(text, filled(), profile=profile).rows) == rows
    assert exact(spilled(text, filled(), tmp_path, profile=profile).rows) == rows


@pytest.mark.slow
@pytest.mark.parametrize("key", ["DOCUMENT('things', d._key).to", "FIRST(FOR i IN [1] RETURN d.to)", "NOOPT(d).to"])
def test_the_key_of_a_join_may_be_the_last_use_of_a_variable(key: str) -> None:
    found = run_query(f"FOR d IN things FOR e IN things FILTER e._key == {key} RETURN e.n", filled())

    assert found.rows == [e["n"] for _, e in pairs("to", "_key")]


def test_a_join_by_key_does_not_spill_unused_attributes(tmp_path: Path) -> None:
    store, space = MemoryStore(), tight_space(tmp_path)
    store.create("wide", [{"_key": f"k{n}", "n": n, "text": "x" * 10_000} for n in range(200)])
    text = "FOR i IN 0..1999 FOR e IN wide FILTER e._key == CONCAT('k', i % 200) RETURN e.n"

    assert run_query(text, store, spill=space).rows == list(range(200)) * 10
    assert 0 < space.written_bytes < 200 * 10_000 // 10


def test_a_join_by_key_reports_an_error_wherever_it_changes_its_method(tmp_path: Path) -> None:
    store = MemoryStore()
    store.create("few", [{"_key": f"k{n}"} for n in range(60)])
    text = (
        "FOR i IN 0..999 LET k = i < @end ? CONCAT('k', i % 60) : FAIL('late') FOR e IN few FILTER e._key == k RETURN 1"
    )

    for end in range(0, 200, 3):
        with pytest.raises(QueryError, match="late"):
            run_query(text, store, {"end": end}, spill=tight_space(tmp_path))


def with_many() -> MemoryStore:
    store = filled()
    store.create("many", [{"_key": f"k{n}", "n": n, "next": f"things/k{n + 1}"} for n in range(0, 24_000, 2)])
    return store


@pytest.fixture(scope="module")
def many() -> MemoryStore:
    return with_many()


@pytest.mark.parametrize(
    "tail",
    [
        "LET e = {} RETURN [d.n, e]",
        "FILTER {0}.n > 100 && d.b RETURN d",
        "SORT {}.n, d.n LIMIT 400 RETURN d.n",
        "COLLECT k = {0}.n % 7 INTO g = {0} RETURN [k, g]",
        "RETURN [(FOR i IN 1..1 RETURN d.n), {0}._key, DOCUMENT({0}.next).n]",
        "FOR x IN [{}] RETURN DISTINCT x",
    ],
)
@pytest.mark.parametrize("call", ["DOCUMENT('many', d.to)", "DOCUMENT(CONCAT('many/', d.to))"])
def test_document_in_a_loop_is_batched(tail: str, call: str, many: MemoryStore) -> None:
    # A call in a branch is evaluated row by row.
    expected = run_query(f"FOR d IN things {tail.format(f'(d.n >= 0 ? {call} : 0)')}", many)
    many.asked.clear()

    found = run_query(f"FOR d IN things {tail.format(call)}", many)

    assert exact(found.rows) == exact(expected.rows)
    assert sum("many" in one for one in many.asked) < 100


@pytest.mark.parametrize("call", ["DOCUMENT(v)", "DOCUMENT('things', v)", "DOCUMENT(v, 'k1')", "DOCUMENT(v, null)"])
def test_a_batch_of_document_takes_every_form_of_argument(call: str, many: MemoryStore) -> None:
    urns = run_query("FOR id IN ['things/k4', 'many/k4'] RETURN URN(id)", many).rows
    forms = ["k1", "things", "things/k2", "many/k2", "many/k3", "none/k1", "things/", "urn:x", key_of("k5").uuid, *urns]
    values = [*forms, {"_id": "things/k6"}, ["things/k7", "k8"], *[d["a"] for d in THINGS[:40]]] * 4

    found = run_query(f"FOR v IN @values RETURN {call}", many, {"values": values})

    assert found.rows == [run_query(f"LET v = @v RETURN {call}", many, {"v": value}).rows[0] for value in values]
    assert any(found.rows)


def test_document_does_not_touch_a_collection_named_beyond_the_limit_or_in_a_branch() -> None:
    class GuardedStore(MemoryStore):
        def collection(self, name: str, namespace: str | None = None) -> Collection | None:
            assert name != "secret"
            return super().collection(name, namespace)

    store = filled(GuardedStore())
    text = """
        FOR n IN 0..400 LET d = DOCUMENT(CONCAT(n < 300 ? "things" : "secret", "/k", n))
          LIMIT 300 RETURN d ? d.n : DOCUMENT("secret/k1")"""

    assert run_query(text, store).rows == list(range(300))


@pytest.mark.parametrize("checks", [1, 15])
@pytest.mark.parametrize("by_value", [False, True])
@pytest.mark.parametrize(("before", "after"), [(3, 0), (0, 40), (None, 2), (5, None), (None, None), (900, 900)])
def test_a_window_spills(before: int | None, after: int | None, by_value: bool, checks: int, tmp_path: Path) -> None:
    low, high = ["'unbounded'" if bound is None else bound for bound in (before, after)]
    text = f"""
        FOR d IN things WINDOW {"d.c WITH" if by_value else ""} {{preceding: {low}, following: {high}}}
          AGGREGATE s = SUM(d.n), m = MAX(d.n) RETURN [d.a, s, m]"""
    keyed = [(d["c"] if by_value else at, d) for at, d in enumerate(THINGS)]
    expected = [[d["a"], None, None] for key, d in keyed if key is None]
    keyed = sorted([pair for pair in keyed if pair[0] is not None], key=lambda pair: pair[0])
    for key, d in keyed:
        frame = [
            e["n"]
            for other, e in keyed
            if (before is None or other >= key - before) and (after is None or other <= key + after)
        ]
        expected.append([d["a"], sum(frame), max(frame)])

    assert exact(spilled(text, filled(), tmp_path, checks).rows) == exact(expected)
