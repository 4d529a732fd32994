"""Operators that spill return what they return in memory, and what the model-based tester's evaluator returns."""

from __future__ import annotations

import errno
import os
from pathlib import Path
from random import Random
from typing import Any

import msgspec
import pytest

from robustness.model_based.model import clauses
from robustness.model_based.model.clauses import SortKey
from robustness.model_based.model.expressions import array_of, attribute, compare, literal, variable
from robustness.model_based.model.values import order_key
from server.tests.unit.query.helpers import ClusterStore, QueryOutput, ample_space, run_query, tight_space
from server.tests.unit.query.memory_store import MemoryStore
from themis_server._generated.names import key_of
from themis_server.query.aggregates import AGGREGATES
from themis_server.query.buffers import sorted_runs
from themis_server.query.errors import QueryError
from themis_server.query.execution import grouping
from themis_server.query.store import TransactionLimits

AWKWARD = [
    *(None, False, True, 0, 0.0, -0.0, 1, 1.0, -1, -2, 1.5, 2**53, 2.0**53, 2**53 + 1, 2**61 - 1, 2**64 - 1, -1e300),
    *("", "1", "a", "A", "a\0", "é", "e\u0301", "\uffff", "😀", "x" * 5000),
    *([], [None], [1], [1.0, None], [True], [[]], {}, {"a": None}, {"a": 1, "b": 2}, {"b": 2.0, "a": 1}, {"b": []}),
]
_ROWS = 500
D, E = variable("d"), variable("e")
A, B, N = [attribute(D, name) for name in "abn"]


def documents(count: int = _ROWS) -> list[dict[str, Any]]:
    """`a` is awkward, `b` has few values, `c` has many, and `to` is mostly the key of another document."""
    random = Random(count)
    return [
        {
            "_key": f"k{n}",
            "n": n,
            "a": random.choice(AWKWARD),
            "b": random.choice([0, 0, 0, 1, True, "x"]),
            "c": random.choice([random.randrange(200), random.random() * 1e6, None]),
            "to": f"k{random.randrange(count + 20)}" if n % 9 else random.choice(AWKWARD),
        }
        for n in range(count)
    ]


def filled(store: MemoryStore | None = None) -> MemoryStore:
    store = store or MemoryStore()
    store.create("things", documents())
    return store


def exact(rows: Any) -> bytes:
    """Unlike Python's equality, JSON tells 1 from 1.0 and true."""
    return msgspec.json.encode(rows)


def spilled(text: str, store: MemoryStore, directory: Path, checks: int = 1, **options: Any) -> QueryOutput:
    space = tight_space(directory, checks)
    output = run_query(text, store, spill=space, **options)
    assert space.written_bytes
    assert not list(directory.iterdir())
    return output


@pytest.fixture(autouse=True)
def small_pieces(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(grouping, "_PIECE_VALUES", 5)
    monkeypatch.setattr(grouping, "_FEW_VALUES", 5)
    monkeypatch.setattr(sorted_runs, "_RUN_BYTES", 1000)


_MODELED = {
    "sort": ([clauses.sort([SortKey(A)])], N),
    "sort descending": ([clauses.sort([SortKey(A, descending=True)])], N),
    "sort both ways": ([clauses.sort([SortKey(B, descending=True), SortKey(A)])], array_of([N, A])),
    "large top-k": ([clauses.sort([SortKey(A)]), clauses.limit(150, 20)], N),
    "count": ([clauses.collect({"k": A}, {}, count_into="m")], array_of([variable("k"), variable("m")])),
    "into": (
        [clauses.collect({"k": B, "l": A}, {"m": ("SUM", N), "u": ("COUNT_DISTINCT", N)}, into=("g", N))],
        array_of([variable(name) for name in "klmug"]),
    ),
    "distinct count": ([clauses.collect({}, {"u": ("COUNT_DISTINCT", A)})], variable("u")),
}


@pytest.mark.parametrize("checks", [1, 15])
@pytest.mark.parametrize("name", _MODELED)
def test_rows_are_those_of_the_model(name: str, checks: int, tmp_path: Path) -> None:
    steps, result = _MODELED[name]
    body = [clauses.each("d", literal(documents())), *steps]
    text = f"FOR d IN @rows {clauses.text_of(steps)} RETURN {result.text}"

    found = spilled(text, MemoryStore(), tmp_path, checks, params={"rows": documents()})

    assert exact(found.rows) == exact([result.evaluate(row) for row in clauses.rows_of(body)])


@pytest.mark.parametrize("direction", ["ASC", "DESC"])
@pytest.mark.parametrize(
    "key", [lambda n: n, lambda n: 0, lambda n: n % 3, lambda n: n // 70, lambda n: n * 7919 % 997]
)
def test_a_merge_in_several_passes_is_stable_however_its_runs_overlap(
    key: Any, direction: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    rows, widths, merge = [[key(n), n] for n in range(1000)], [], sorted_runs.Merge

    def observed(runs: Any) -> Any:
        widths.append(len(runs))
        return merge(runs)

    monkeypatch.setattr(sorted_runs, "Merge", observed)

    found = spilled(f"FOR r IN @rows SORT r[0] {direction} RETURN r", MemoryStore(), tmp_path, params={"rows": rows})

    assert found.rows == sorted(rows, key=lambda row: row[0], reverse=direction == "DESC")
    assert len(widths) > 1
    assert max(widths) <= 16


def test_distinct_keeps_the_first_of_equal_values_in_order(tmp_path: Path) -> None:
    values = [*range(100, 130), *[one["a"] for one in documents()]]

    found = spilled("FOR v IN @values RETURN DISTINCT v", MemoryStore(), tmp_path, params={"values": values})

    keys = [order_key(value) for value in values]
    assert exact(found.rows) == exact([values[keys.index(key)] for key in dict.fromkeys(keys)])


@pytest.mark.medium
def test_a_hash_join_gives_the_pairs_of_the_model_in_order(tmp_path: Path) -> None:
    store = filled()
    scanned = literal(run_query("FOR d IN things RETURN d", store).rows)
    tail = [clauses.where(compare(attribute(E, "a"), "==", A))]
    body = [clauses.each("d", scanned), clauses.limit(0, 60), clauses.each("e", scanned), *tail]

    found = spilled("FOR d IN things LIMIT 60 FOR e IN things FILTER e.a == d.a RETURN [d.n, e.n]", store, tmp_path)

    assert found.rows == [[row["d"]["n"], row["e"]["n"]] for row in clauses.rows_of(body)]


_ALL_AGGREGATES = ", ".join([f"a{at} = {name}(d.c)" for at, name in enumerate(AGGREGATES)])
_RESULTS = ", ".join([f"a{at}" for at in range(len(AGGREGATES))])
_QUERIES = [
    "FOR d IN things SORT d.a DESC RETURN d",
    "LET big = 1..1000 FOR d IN things SORT d.c RETURN [d.n, LENGTH(big)]",
    "FOR d IN things SORT d.n < 250 ? d.n : TO_STRING(d.n) RETURN d.n",
    "FOR d IN things COLLECT k = d.a INTO g RETURN [k, g]",
    "FOR d IN things LET x = d.n * 2 COLLECT k = d.b INTO g KEEP x RETURN [k, g]",
    f"FOR d IN things COLLECT k = d.b AGGREGATE {_ALL_AGGREGATES} RETURN [k, {_RESULTS}]",
    f"FOR d IN things COLLECT AGGREGATE {_ALL_AGGREGATES} RETURN [{_RESULTS}]",
    "FOR d IN things COLLECT k = d.c AGGREGATE m = MAX(d.a), s = SUM(d.a) SORT m RETURN DISTINCT [m, s]",
    "FOR d IN things COLLECT k = d.b INTO g = d RETURN [k, g]",
    "FOR d IN things SORT d.n DESC RETURN DISTINCT {c: d.c}",
    "FOR d IN things FOR e IN things FILTER e.c == d.n && e.b == d.b RETURN [d.n, e]",
    "FOR d IN things FILTER d.n < 9 FOR e IN things FILTER e.b == d.b RETURN [d.n, e.n]",
    "FOR d IN things FILTER d.n < 40 RETURN (FOR e IN things FILTER e.a == d.a SORT e.c LIMIT 9 RETURN e.n)",
    "FOR i IN 1..3 RETURN (FOR d IN things COLLECT k = d.n % (i * 9) AGGREGATE v = VARIANCE(d.c) RETURN v)",
]


@pytest.mark.medium
@pytest.mark.parametrize("checks", [1, 15])
@pytest.mark.parametrize("text", _QUERIES, ids=range(len(_QUERIES)))
def test_rows_and_warnings_are_those_of_a_query_in_memory(text: str, checks: int, tmp_path: Path) -> None:
    store = filled()
    expected = run_query(text, store)

    found = spilled(text, store, tmp_path, checks, profile=checks > 1)

    assert exact(found.rows) == exact(expected.rows)
    assert found.warnings == expected.warnings


@pytest.fixture
def methods(monkeypatch: pytest.MonkeyPatch) -> list[str]:
    """The changes between hash and sort aggregation, which begins at four groups."""
    found = []

    def observed(table: grouping.GroupTable, name: str, value: Any) -> None:
        if name == "is_bypassed" and value != getattr(table, name, False):
            found.append("sort" if value else "hash")
        object.__setattr__(table, name, value)

    monkeypatch.setattr(grouping.GroupTable, "__setattr__", observed)
    monkeypatch.setattr(grouping, "_CACHED_GROUPS", 3)
    return found


@pytest.mark.medium
@pytest.mark.parametrize("checks", [None, 1, 15])
@pytest.mark.parametrize("dense_rows", [3, 1000], ids=["may return to the table", "stays sorted"])
@pytest.mark.parametrize("nodes", [1, 3])
@pytest.mark.parametrize(
    "tail",
    [
        "COLLECT k = d.a RETURN k",
        "COLLECT k = d.a, l = d.b WITH COUNT INTO n RETURN [k, l, n]",
        "COLLECT k = d.c AGGREGATE n = COUNT(d.a), s = SUM(d.n), u = COUNT_DISTINCT(d.a) RETURN [k, n, s, u]",
        "COLLECT k = d.a AGGREGATE s = PUSH(FIRST(FOR i IN [d.n] RETURN -i)) INTO g RETURN [k, s, g]",
        "LIMIT 400 COLLECT k = d.a INTO g = d.n RETURN [k, g]",
        "COLLECT k = d.n % 5, l = d.b AGGREGATE u = UNIQUE(d.a), m = MAX(d.a), s = SUM(d.c) RETURN [k, l, u, m, s]",
        "COLLECT k = d.n % 7 AGGREGATE u = COUNT_DISTINCT(d.c), v = PUSH(d.n) RETURN [k, u, v]",
    ],
)
def test_sort_aggregation_gives_the_groups_of_a_hash_table(
    tail, nodes, dense_rows, checks, methods, tmp_path, monkeypatch
):
    monkeypatch.setattr(grouping, "_DENSE_ROWS", dense_rows)
    text, store = f"FOR d IN things {tail}", filled(ClusterStore(nodes) if nodes > 1 else None)
    space = ample_space(tmp_path) if checks is None else tight_space(tmp_path, checks)

    assert exact(run_query(text, store, spill=space).rows) == exact(run_query(text, store).rows)
    assert "sort" in methods
    assert bool(space.written_bytes) == (checks is not None)


@pytest.mark.medium
@pytest.mark.parametrize("checks", [None, 1, 15])
def test_every_aggregate_is_exact_after_a_return_to_the_hash_table(checks, methods, tmp_path):
    text = f"FOR i IN 1..3 FOR d IN things COLLECT k = d.n % 20 AGGREGATE {_ALL_AGGREGATES} RETURN [k, {_RESULTS}]"
    space = ample_space(tmp_path) if checks is None else tight_space(tmp_path, checks)

    found, expected = run_query(text, filled(), spill=space), run_query(text, filled())

    assert (exact(found.rows), found.warnings) == (exact(expected.rows), expected.warnings)
    assert methods == (["sort", "hash"] if checks is None else ["sort", "hash", "sort"])


@pytest.mark.parametrize(
    ("key", "expected"),
    [("i", ["sort"]), ("i % 499", ["sort"]), ("i % 40", ["sort", "hash"]), ("i % 3", []), ("FLOOR(i / 90)", [])],
)
def test_only_many_small_groups_are_sorted(key, expected, methods, tmp_path):
    found = run_query(f"FOR i IN 1..5000 COLLECT k = {key} WITH COUNT INTO n RETURN n", spill=ample_space(tmp_path))

    assert (sum(found.rows), methods) == (5000, expected)


@pytest.mark.parametrize(
    "text",
    [
        "FOR d IN things LET n = d.n SORT n RETURN d",
        "FOR d IN things COLLECT k = d.b AGGREGATE n = COUNT(), u = COUNT_DISTINCT(d.c), s = SUM(d.c) RETURN [n, u, s]",
        "FOR d IN things COLLECT AGGREGATE u = COUNT_DISTINCT(d.a), v = SORTED_UNIQUE(d.c) RETURN [u, v]",
    ],
)
def test_fragments_and_their_final_stage_spill(text: str, tmp_path: Path) -> None:
    found = spilled(text, filled(ClusterStore(3)), tmp_path, 8)

    assert exact(found.rows) == exact(run_query(text, filled()).rows)


@pytest.mark.medium
@pytest.mark.parametrize(
    "text",
    [
        "FOR d IN things UPDATE d WITH {n: d.n + 1} IN things RETURN [OLD.n, NEW.n]",
        "FOR d IN things SORT d.n LIMIT 300 REMOVE d IN things RETURN OLD.n",
        "FOR d IN things UPDATE CONCAT('k', d.n % 70) WITH {last: d.n} IN things RETURN [d.n, OLD.last]",
        "FOR d IN things INSERT {_key: CONCAT('new', d.n), a: d.a} IN things RETURN NEW.a",
    ],
)
@pytest.mark.parametrize("writes_max", [50, 10_000])
def test_writes_are_those_of_a_query_in_memory(text: str, writes_max: int, tmp_path: Path) -> None:
    stores = filled(), filled()
    for store in stores:
        store.transaction_limits = TransactionLimits(writes_max, 8 << 20, 1 << 20, 16 << 20)

    expected, found = run_query(text, stores[0], in_batches=True), spilled(text, stores[1], tmp_path, in_batches=True)

    assert exact(found.rows) == exact(expected.rows)
    assert len(found.rows) >= 300
    assert found.execution.stats == expected.execution.stats
    assert found.execution.stats.writes_in_parts == (writes_max == 50)
    assert stores[0].stored == stores[1].stored


def test_an_update_that_cannot_be_atomic_finds_out_without_reading_everything() -> None:
    store = filled()
    store.transaction_limits = TransactionLimits(5, 8 << 20, 1 << 20, 16 << 20, 50)
    before = dict(store.stored["things"])

    with pytest.raises(QueryError, match="more than 50 documents"):
        run_query("FOR d IN things UPDATE d WITH {n: 0} IN things", store)

    assert store.stored["things"] == before
    assert store.asked == ["scan things"] * 2


@pytest.mark.parametrize("few", [1000, 0], ids=["whole index", "index gives up"])
@pytest.mark.parametrize("order", ["d.a", "d.a DESC", "d.b", "d.b DESC, d.c DESC"])
def test_a_sort_by_an_index_gives_the_rows_of_a_plain_sort(order: str, few: int) -> None:
    store, text = filled(), f"FOR d IN things SORT {order} RETURN d.n"
    expected = run_query(text, store)
    store.index("things", "a")
    store.index("things", "b", "c")
    store.few = few

    found = run_query(text, store)

    assert (found.rows, found.warnings) == (expected.rows, expected.warnings)
    assert found.execution.stats.documents_looked_up
    assert found.execution.stats.documents_scanned == (0 if few else _ROWS)


@pytest.mark.medium
@pytest.mark.parametrize(("result", "scanned"), [("d", 0), ("d.n", 3000)])
def test_only_whole_documents_are_all_looked_up(result: str, scanned: int) -> None:
    store, text = MemoryStore(), f"FOR d IN things SORT d.c DESC RETURN {result}"
    store.create("things", documents(3000))
    expected = run_query(text, store)
    store.index("things", "c")

    found = run_query(text, store)

    assert found.rows == expected.rows
    assert found.execution.stats.documents_scanned == scanned


def test_a_sort_by_an_index_streams() -> None:
    store = filled()
    store.index("things", "n")

    found = run_query("FOR d IN things SORT d.n FOR i IN 1..2 LIMIT 4 RETURN d.n", store)

    assert found.rows == [0, 0, 1, 1]
    assert found.execution.stats.documents_looked_up < 5


@pytest.mark.medium
@pytest.mark.parametrize("key", ["== d.to", "IN [d.to, d._key, d.to]"])
def test_a_join_by_key_is_batched_and_gives_the_rows_of_a_nested_loop(key: str, tmp_path: Path) -> None:
    store = filled()
    store.create("many", [{"_key": f"k{n}", "n": n} for n in range(0, 24_000, 2)])
    text = f"FOR d IN things FOR e IN many FILTER e._key {key} RETURN [d.n, e.n]"
    keys = {f"k{n}": n for n in range(0, 24_000, 2)}
    expected = [
        [d["n"], keys[one]]
        for d in run_query("FOR d IN things RETURN d", store).rows
        for one in dict.fromkeys([str(d["to"]), *([d["_key"]] if "IN" in key else [])])
        if one in keys
    ]
    store.asked.clear()

    assert run_query(text, store).rows == expected
    assert len(store.asked) < 8
    assert run_query(text, store, spill=tight_space(tmp_path)).rows == expected


def test_a_named_document_is_joined_by_its_uuid() -> None:
    text = "FOR key IN @keys FOR d IN things FILTER key == d._key RETURN d.n"

    assert run_query(text, filled(), {"keys": [key_of("k1").uuid, ["k2"], "k3"]}).rows == [1, 3]


def test_into_gives_whole_documents() -> None:
    store = filled()
    text = "FOR d IN things LET x = d.n COLLECT odd = x % 2 INTO g RETURN g"
    scanned = run_query("FOR d IN things RETURN d", store).rows

    assert run_query(text, store).rows == [[{"d": d, "x": d["n"]} for d in scanned if d["n"] % 2 == k] for k in (0, 1)]


def test_a_batch_does_not_fail_for_a_row_beyond_the_limit() -> None:
    text = """
        FOR n IN 0..400 LET key = n < 90 ? CONCAT("k", n) : FAIL("too far")
          FOR d IN things FILTER d._key == key LIMIT @count RETURN d.n"""

    assert run_query(text, filled(), {"count": 90}).rows == list(range(90))
    with pytest.raises(QueryError, match="too far"):
        run_query(text, filled(), {"count": 91})


def test_a_full_disk_is_a_clear_error(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    def no_space(*_: object) -> int:
        raise OSError(errno.ENOSPC, "No space left on device")

    monkeypatch.setattr(os, "pwrite", no_space)
    space = tight_space(tmp_path)

    with pytest.raises(QueryError, match="data disk is full"):
        run_query("FOR i IN 1..100 SORT -i RETURN i", spill=space)
    space.close()

    assert space.held_bytes == 0


@pytest.mark.medium
@pytest.mark.parametrize("places", [1, 3])
@pytest.mark.parametrize("profile", [False, True])
@pytest.mark.parametrize(("offset", "count"), [(0, 0), (0, 5), (7, 3), (440, 20), (600, 1)])
def test_a_sorted_page_has_the_full_count(tmp_path: Path, places: int, profile: bool, offset: int, count: int) -> None:
    store = filled(ClusterStore(places) if places > 1 else None)
    text = f"FOR d IN things FILTER d.n >= 50 SORT d.a, d.n LIMIT {offset}, {count} RETURN d.n"
    ordered = [one["n"] for one in sorted(documents()[50:], key=lambda one: order_key(one["a"]))]
    for spill in (None, tight_space(tmp_path)):
        output = run_query(text, store, spill=spill, full_count=True, profile=profile)
        assert (output.rows, output.execution.stats.full_count) == (ordered[offset : offset + count], _ROWS - 50)


def test_a_sort_for_the_full_count_holds_only_its_page(tmp_path: Path) -> None:
    space = tight_space(tmp_path, checks=50)
    output = run_query("FOR i IN 1..50000 SORT i DESC LIMIT 1, 2 RETURN i", spill=space, full_count=True)
    assert (output.rows, output.execution.stats.full_count, space.written_bytes) == ([49999, 49998], 50000, 0)


@pytest.mark.parametrize(("source", "total"), [("LET i = 1", 1), ("FOR i IN []", 0), ("FOR i IN 1..9 LIMIT 4", 4)])
def test_the_full_count_of_a_short_sort(source: str, total: int) -> None:
    output = run_query(f"{source} SORT i LIMIT 1 RETURN i", full_count=True)
    assert (output.rows, output.execution.stats.full_count) == ([1][:total], total)


@pytest.mark.parametrize(("memory_bytes_max", "fits"), [(1 << 20, False), (16 << 20, True)])
def test_a_key_join_loads_a_collection_only_if_it_fits(tmp_path: Path, memory_bytes_max: int, fits: bool) -> None:
    store, space = MemoryStore(), ample_space(tmp_path, memory_bytes_max)
    store.create("wide", [{"_key": f"k{n}", "n": n, "text": "x" * 2000} for n in range(300)])
    text = "FOR i IN 0..299 FOR d IN wide FILTER d._key == CONCAT('k', i) RETURN d.n"
    output = run_query(text, store, spill=space)
    assert output.rows == list(range(300))
    assert (output.execution.stats.documents_looked_up < 300) == fits
