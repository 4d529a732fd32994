"""Write queries under contention: another client writes between their reads and their writes.

The queries are streamed; those of the tests marked `BOTH_WAYS` also run as transactions.
"""

from __future__ import annotations

import tracemalloc
from collections.abc import Callable, Sequence
from copy import deepcopy
from itertools import count
from typing import Any

import pytest
from msgspec.structs import replace

from server.tests.unit.query.helpers import rows, run_query
from server.tests.unit.query.memory_store import MemoryStore
from themis_server.query.errors import Number, QueryError
from themis_server.query.store import Collection
from themis_server.query.writes import journal, seen_versions, write_log

RULES = pytest.mark.parametrize("rules", [(), ("-all",)])
BOTH_WAYS = pytest.mark.parametrize("atomic", [False, True])
KEYS = [f"k{number}" for number in range(12)]


class Crash(Exception):
    """The node dies."""


def counters(*keys: str, shards: int = 4, atomic: bool = False) -> MemoryStore:
    store = MemoryStore()
    store.streams = not atomic
    store.shards = shards
    store.create("c", [{"_key": key, "name": key, "n": 0} for key in keys])
    store.create("edges", [{"_key": "e", "_from": "c/start", "_to": "c/a"}], "graph")
    store.create("log")
    return store


def before_write(store: MemoryStore, number: int, action: str | Callable[[], object], *, times: int = 1) -> None:
    """Have a query, or something else, happen right before the write to a shard with this number, counted from 0."""
    writes = count()

    def hook() -> None:
        if number <= next(writes) < number + times:
            store.before_write = lambda: None
            run_query(action, store, seed=99) if isinstance(action, str) else action()
            store.before_write = hook

    store.before_write = hook


def crash() -> None:
    raise Crash


def numbers(store: MemoryStore) -> list[Any]:
    return rows("FOR d IN c SORT d._key RETURN d.n", store)


ADD_TEN = "FOR d IN c UPDATE d WITH {n: d.n + 10} IN c"
INCREMENTS = [
    "FOR d IN c FILTER d._key == 'a' UPDATE d WITH {n: d.n + 1} IN c",
    "FOR d IN c FILTER d.name == 'a' UPDATE d._key WITH {n: d.n + 1} IN c",
    "FOR d IN c FILTER d.name == 'a' UPDATE {_key: d._key, n: d.n + 1} IN c",
    "FOR d IN c FILTER d.name == 'a' UPDATE d.name WITH {n: d.n + 1} IN c",
    "FOR d IN c FILTER d.name == 'a' REPLACE MERGE(d, {n: d.n + 1}) IN c",
    "FOR d IN c SORT d.name LIMIT 1 UPDATE d WITH {n: d.n + 1} IN c OPTIONS {ignoreRevs: false}",
    "FOR d IN c FILTER d.name == 'a' UPDATE d WITH {n: d.n + 1} IN c OPTIONS {ignoreErrors: true}",
    "FOR d IN c FILTER d.name >= 'a' SORT d.name LIMIT 1 UPDATE d WITH {n: d.n + 1} IN c",
    "LET d = DOCUMENT('c/a') UPDATE d WITH {n: d.n + 1} IN c",
    "UPDATE 'a' WITH {n: DOCUMENT(c, 'a').n + 1} IN c",
    "LET n = FIRST(FOR d IN c FILTER d.name == 'a' RETURN d.n) UPDATE 'a' WITH {n: n + 1} IN c",
    "FOR d IN c FILTER d.name == 'a' COLLECT AGGREGATE n = MAX(d.n) UPDATE 'a' WITH {n: n + 1} IN c",
    "FOR x IN ['a'] FOR d IN c FILTER d.name == x UPDATE d WITH {n: d.n + 1} IN c",
    "FOR i IN 1..3 FOR d IN c FILTER d.name == 'a' UPDATE d WITH {n: d.n + 1} IN c",
    "FOR v IN OUTBOUND 'c/start' edges UPDATE v WITH {n: v.n + 1} IN c",
    "LET r = (FOR d IN c FILTER d.name == 'a' UPDATE d WITH {n: d.n + 1} IN c) RETURN r",
    "LET d = DOCUMENT('c/a') INSERT {_key: 'a', n: d.n + 1} INTO c OPTIONS {overwriteMode: 'update'}",
    "LET d = DOCUMENT('c/a') UPSERT {_key: 'a'} INSERT {} UPDATE {n: d.n + 1} IN c",
    "UPSERT {_key: 'a'} INSERT {} UPDATE {n: OLD.n + 1} IN c",
    "UPSERT {name: 'a'} INSERT {} REPLACE {n: OLD.n + 1} IN c",
    "UPSERT FILTER CURRENT.name == 'a' INSERT {} UPDATE {n: OLD.n + 1} IN c",
]


@pytest.mark.medium
@pytest.mark.parametrize("path", ["plain", "scan", "index", "columns"])
@pytest.mark.parametrize("text", INCREMENTS)
@BOTH_WAYS
def test_no_increment_is_lost(text: str, path: str, atomic: bool) -> None:
    store = counters("a", "start", atomic=atomic)
    store.has_columns = path == "columns"
    if path == "index":
        store.index("c", "name", "n")
    before_write(store, 0, ADD_TEN, times=3)
    run_query(text, store, rules=["-all"] if path == "plain" else [])
    assert numbers(store) == [31, 30]


@pytest.mark.parametrize("other", ["UPDATE 'a' WITH {n: 1} IN c", "REMOVE 'a' IN c"])
@pytest.mark.parametrize(
    "text",
    [
        "FOR d IN c FILTER d.n == 0 REMOVE d IN c RETURN 1",
        "FOR d IN c FILTER d.n == 0 LIMIT 1 REPLACE d WITH {} IN c RETURN 1",
        "FOR k IN (FOR d IN c FILTER d.n == 0 RETURN d.name) REMOVE k IN c RETURN 1",
        "LET d = DOCUMENT('c/a') FILTER d.n == 0 UPDATE d WITH {n: 5} IN c RETURN 1",
    ],
)
@BOTH_WAYS
def test_a_document_that_meets_the_filter_no_more_is_left_alone(text: str, other: str, atomic: bool) -> None:
    store = counters("a", atomic=atomic)
    before_write(store, 0, other)
    assert rows(text, store) == []
    assert numbers(store) == ([] if "REMOVE" in other else [1])


@pytest.mark.parametrize("shard", range(4))
@pytest.mark.parametrize("has_index", [False, True])
@pytest.mark.parametrize(
    "reading",
    [
        "FOR d IN c FILTER d.n >= 0",
        "FOR d IN c FILTER d.n >= 0 LIMIT 12",
        "FOR d IN (FOR e IN c FILTER e.n IN [0, 10] RETURN e)",
        f"FOR k IN {KEYS} LET d = DOCUMENT(c, k)",
    ],
)
def test_shards_that_have_committed_are_not_written_again(reading: str, has_index: bool, shard: int) -> None:
    store = counters(*KEYS)
    if has_index:
        store.index("c", "n")
    before_write(store, shard, "FOR d IN c FILTER d.n == 0 UPDATE d WITH {n: 10, late: true} IN c")
    told = run_query(f"{reading} UPDATE d WITH {{n: d.n + 1}} IN c RETURN [NEW._key, NEW.n - OLD.n]", store)
    assert sorted(told.rows) == sorted([key, 1] for key in KEYS)
    assert told.execution.stats.writes_executed == 12
    assert set(rows("FOR d IN c RETURN d.n - (d.late ? 10 : 0)", store)) == {1}


def test_only_what_had_a_conflict_is_read_again_and_rows_keep_their_order() -> None:
    store = counters(*KEYS)
    before_write(store, 0, "UPDATE 'k3' WITH {n: 10} IN c")
    assert rows("FOR d IN c SORT d._key UPDATE d WITH {n: d.n + 1} IN c RETURN d._key", store) == sorted(KEYS)
    assert store.asked.count("scan c") == 1


@pytest.mark.medium
@pytest.mark.parametrize(("size", "tries", "written"), [(12, 20, 0), (12, 40, 11), (1200, 2, 1199)])
def test_a_busy_document_holds_back_its_batch_only_for_a_while(size: int, tries: int, written: int) -> None:
    store = counters(*[f"k{number}" for number in range(size)], shards=1)
    store.tries_left = tries
    before_write(store, 0, "UPDATE 'k3' WITH {} IN c", times=1000)
    with pytest.raises(QueryError, match="time"):
        run_query("FOR d IN c UPDATE d WITH {n: d.n + 1} IN c", store)
    assert sum(numbers(store)) == written


def test_a_limit_is_filled_and_never_exceeded() -> None:
    store = counters(*KEYS)
    before_write(store, 1, "FOR d IN c FILTER !d.owner SORT d.name LIMIT 3 UPDATE d WITH {owner: 'other'} IN c")
    text = (
        "FOR d IN c FILTER !d.owner SORT d.name LIMIT 6 UPDATE d WITH {owner: 'me', token: UUID()} IN c RETURN d.name"
    )
    mine = rows(text, store)
    assert len(mine) == 6
    assert sorted(mine) == rows("FOR d IN c FILTER d.owner == 'me' SORT d.name RETURN d.name", store)


URGENT = "FOR i IN 1..8 INSERT {name: CONCAT('a', i), n: 0} INTO c"
TAKE_THREE = "FOR d IN c FILTER d.n == 0 && d.name >= 'k' SORT d.name LIMIT 3 REMOVE d IN c"


@pytest.mark.medium
@pytest.mark.parametrize("at", range(8))
@pytest.mark.parametrize("has_index", [False, True])
@pytest.mark.parametrize("order", ["", "SORT d.name", "SORT RAND()"])
@pytest.mark.parametrize("claim", ["REMOVE d IN c", "UPDATE d WITH {n: 1} IN c"])
def test_claimed_jobs_reach_later_writes_while_others_add_and_take_jobs(
    claim: str, order: str, has_index: bool, at: int
) -> None:
    store = counters(*KEYS)
    store.create("totals", [{"_key": name, "n": 0} for name in KEYS])
    if has_index:
        store.index("c", "n", "name")
    taken: list[Any] = []

    def others() -> None:
        taken.extend(rows(f"{TAKE_THREE} RETURN d.name", store))
        run_query(URGENT, store, seed=len(taken))
        rows("FOR t IN totals UPDATE t WITH {n: t.n + 100} IN totals", store)

    before_write(store, at, others)
    told = run_query(
        f"FOR d IN c FILTER d.n == 0 {order} LIMIT 6 {claim} INSERT {{of: d.name, token: UUID()}} INTO log "
        "COLLECT WITH COUNT INTO n FOR t IN totals UPDATE t WITH {n: t.n + n} IN totals",
        store,
    )
    logged = rows("FOR l IN log RETURN l.of", store)
    waiting = rows("FOR d IN c FILTER d.n == 0 RETURN d.name", store)
    assert sorted([*logged, *taken, *waiting]) == sorted([*KEYS, *[f"a{number}" for number in range(1, 9)]])
    assert len(logged) == 6
    assert rows("FOR t IN totals RETURN DISTINCT t.n", store) == [106]
    assert told.execution.stats.writes_executed == 6 + 6 + 12


def test_a_version_that_was_read_before_the_first_write_guards_a_later_one() -> None:
    store = counters(*KEYS)
    store.create("totals", [{"_key": "t", "n": 0}])

    def others() -> None:
        rows("UPDATE 't' WITH {n: 100} IN totals", store)
        rows("FOR d IN c FILTER d.n == 0 UPDATE d WITH {} IN c", store)

    before_write(store, 1, others)
    rows("FOR t IN totals FOR d IN c UPDATE d WITH {n: 1} IN c LIMIT 1 UPDATE t WITH {n: t.n + 1} IN totals", store)
    assert rows("FOR t IN totals RETURN t.n", store) == [101]


def test_a_limit_in_a_subquery_takes_again_what_was_removed() -> None:
    store = counters(*KEYS)
    before_write(store, 1, "FOR d IN c UPDATE d WITH {seen: true} IN c")
    removed = rows("FOR k IN (FOR d IN c LIMIT 6 RETURN d.name) REMOVE k IN c RETURN k", store)
    assert len(removed) == 6
    assert sorted(removed + rows("FOR d IN c RETURN d.name", store)) == sorted(KEYS)


def test_a_random_value_of_the_whole_query_is_the_same_after_a_conflict() -> None:
    store = counters(*KEYS)
    before_write(store, 1, "FOR d IN c FILTER !d.owner UPDATE d WITH {seen: true} IN c")
    tokens = rows("LET token = UUID() FOR d IN c UPDATE d WITH {owner: token} IN c RETURN DISTINCT token", store)
    assert len(tokens) == 1
    assert rows("FOR d IN c RETURN DISTINCT d.owner", store) == tokens


def test_a_transfer_is_completed_although_its_first_half_has_emptied_the_account() -> None:
    text = (
        "LET a = DOCUMENT('c/k0') LET b = DOCUMENT('c/k1') FILTER a.n >= 0 "
        "FOR x IN [[a, -5], [b, 5]] UPDATE x[0] WITH {n: x[0].n + x[1]} IN c"
    )
    store = counters("k0", "k1", shards=256)
    before_write(store, 0, "FOR d IN c FILTER d._key == 'k1' UPDATE d WITH {n: d.n + 10} IN c")
    rows(text, store)
    assert numbers(store) == [-5, 15]


def test_an_earlier_insert_is_not_repeated() -> None:
    store = counters(*KEYS)
    before_write(store, 5, "FOR d IN c UPDATE d WITH {seen: true} IN c")
    rows("FOR d IN c INSERT {of: d.name} INTO log REMOVE d IN c", store)
    assert rows("FOR l IN log SORT l.of RETURN l.of", store) == sorted(KEYS)
    assert numbers(store) == []


@BOTH_WAYS
def test_a_re_evaluation_keeps_the_numbers_of_its_keys(atomic: bool, monkeypatch: pytest.MonkeyPatch) -> None:
    def with_serial(name: str, namespace: str | None = None) -> Collection | None:
        found = find(name, namespace)
        return replace(found, primary_key=("id",), key_generators=(("id", "sequence:s"),)) if name == "log" else found

    store = counters(*KEYS, atomic=atomic)
    find = store.collection
    monkeypatch.setattr(store, "collection", with_serial)
    before_write(store, 0 if atomic else 5, "FOR d IN c UPDATE d WITH {seen: true} IN c")
    assert rows("FOR d IN c INSERT {} INTO log REMOVE d IN c RETURN OLD.seen", store).count(True) > 0
    assert sorted(map(int, rows("FOR l IN log RETURN l._key", store))) == list(range(1, 13))
    assert (store.sequences, numbers(store)) == ({"s": 12}, [])


@pytest.mark.parametrize("inserted", ["{left: d.n}", "{}"])
def test_a_diverged_re_evaluation_is_a_conflict(inserted: str) -> None:
    store = counters("a")
    before_write(store, 1, ADD_TEN)
    condition = "true" if "left" in inserted else "d.n == 0"
    with pytest.raises(QueryError, match="earlier writes to log") as raised:
        run_query(f"FOR d IN c FILTER {condition} INSERT {inserted} INTO log UPDATE d WITH {{n: d.n + 1}} IN c", store)
    assert raised.value.number is Number.CONFLICT
    assert (numbers(store), rows("RETURN LENGTH(log)", store)) == ([10], [1])


def test_a_query_that_has_outgrown_its_write_log_is_not_retried(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(write_log, "LOG_BYTES_MAX", 10)
    store = counters("a")
    before_write(store, 1, ADD_TEN)
    with pytest.raises(QueryError, match="cannot be retried"):
        run_query("FOR d IN c INSERT {} INTO log UPDATE d WITH {n: d.n + 1} IN c", store)
    assert rows("RETURN LENGTH(log)", store) == [1]


def test_a_write_without_a_before_image_is_never_repeated(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(write_log, "LOG_BYTES_MAX", 2000)
    store = counters()
    store.create("large", [{"_key": key, "text": "x" * 3000} for key in KEYS])
    before_write(store, 3, "FOR d IN large UPDATE d WITH {seen: true} IN large")
    with pytest.raises(QueryError, match="cannot be retried"):
        run_query("FOR d IN (FOR e IN large RETURN e) REMOVE d IN large", store)


def test_a_bulk_update_holds_no_third_copy_of_its_batch() -> None:
    store, size = counters(), 100 * 50_000
    store.create("large", [{"_key": f"k{number}", "text": "x" * 50_000} for number in range(100)])
    fetch, held = store.fetch, []

    def copying_fetch(collection: Collection, uuids: Sequence[bytes]) -> list[bytes | None]:
        return [one and bytes(bytearray(one)) for one in fetch(collection, uuids)]

    store.fetch = copying_fetch  # type: ignore[method-assign]
    before_write(store, 0, lambda: held.append(tracemalloc.get_traced_memory()[0]))
    tracemalloc.start()
    try:
        run_query("FOR d IN large UPDATE d._key WITH {n: 1} IN large", store)
    finally:
        tracemalloc.stop()
    assert held[0] < 3 * size  # the old documents, and the new texts in buffers of up to 1.5 times their size


@pytest.mark.parametrize("text", [INCREMENTS[0], INCREMENTS[8], INCREMENTS[-3], INCREMENTS[-1]])
@BOTH_WAYS
def test_conflicts_without_end_are_an_error_when_the_time_is_up(text: str, atomic: bool) -> None:
    store = counters("a", atomic=atomic)
    store.tries_left = 25
    before_write(store, 0, ADD_TEN, times=1000)
    with pytest.raises(QueryError, match="time") as raised:
        run_query(text, store)
    assert raised.value.number is Number.CONFLICT
    assert numbers(store)[0] % 10 == 0


@pytest.mark.parametrize(
    "text",
    [
        "UPSERT {_key: 'new'} INSERT {_key: 'new', n: 1} UPDATE {n: OLD.n + 1} IN c",
        "UPSERT {_key: 'new'} INSERT {n: 1} UPDATE {n: OLD.n + 1} IN c",
        "UPSERT {name: 'x'} INSERT {_key: 'new', name: 'x', n: 1} UPDATE {n: OLD.n + 1} IN c",
        "UPSERT FILTER CURRENT.n > 0 INSERT {_key: 'new', n: 1} UPDATE {n: OLD.n + 1} IN c",
        "INSERT {_key: 'new', n: DOCUMENT('c/new').n + 1} INTO c OPTIONS {overwrite: true}",
        "LET n = SUM(FOR d IN c RETURN d.n) INSERT {_key: 'new', n: n + 1} INTO c OPTIONS {overwrite: true}",
    ],
)
@BOTH_WAYS
def test_of_two_that_create_one_key_the_second_counts_on(text: str, atomic: bool) -> None:
    store = counters(atomic=atomic)
    before_write(store, 0, text)
    rows(text, store)
    assert numbers(store) == [2]


@BOTH_WAYS
def test_of_two_that_create_one_collection_the_second_counts_on(atomic: bool) -> None:
    store, text = (
        counters(atomic=atomic),
        "INSERT {_key: 'a', n: DOCUMENT('fresh/a').n + 1} INTO fresh OPTIONS {overwrite: true}",
    )
    before_write(store, 0, text)
    assert rows(f"{text} RETURN NEW.n", store) == [2]


@pytest.mark.parametrize("other", ["REMOVE 'a' IN c", "UPDATE 'a' WITH {name: 'b'} IN c"])
@pytest.mark.parametrize("search", ["{name: 'a'}", "FILTER CURRENT.name == 'a'"])
@BOTH_WAYS
def test_an_upsert_whose_document_is_gone_inserts(search: str, other: str, atomic: bool) -> None:
    store = counters("a", atomic=atomic)
    before_write(store, 0, other)
    text = f"UPSERT {search} INSERT {{name: 'a', n: 1}} UPDATE {{n: 5}} IN c RETURN [OLD, NEW.n]"
    assert rows(text, store) == [[None, 1]]
    assert 5 not in numbers(store)


def test_a_packed_read_set_retains_versions(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(seen_versions, "_RECENT_MAX", 2)
    read, uuids = seen_versions.SeenVersions(), [bytes([number]) * 16 for number in range(6)]
    for version, uuid in enumerate(uuids[:5], 1):
        read.record_reads([uuid], [version])
    read.record_reads(uuids[:1], [9])
    assert read.outdated(uuids, [9, 2, 7, 0, 5, 6]) == {uuids[0], uuids[2], uuids[3]}
    read.mark_complete()
    assert read.outdated(uuids[4:], [5, 6]) == {uuids[5]}


# Subqueries


@RULES
@pytest.mark.parametrize(
    "text",
    [
        "FOR d IN c LET x = (WRITE) FILTER d._key == 'k1' RETURN 1",
        "FOR d IN c LET x = (WRITE) FILTER false RETURN 1",
        "FOR d IN c LET x = (WRITE) LIMIT 1 RETURN 1",
        "FOR d IN c LET x = (WRITE) LIMIT 0 RETURN 1",
        "FOR d IN c LET x = (WRITE) SORT d.name LIMIT 1 RETURN 1",
        "FOR d IN c SORT d.name, (WRITE) LIMIT 1 RETURN 1",
        "FOR d IN c FILTER (WRITE) FILTER d.name == 'k1' RETURN 1",
        "FOR d IN c FILTER (WRITE) && d._key == 'k1' RETURN 1",
        "FOR d IN c FOR x IN (WRITE RETURN 1) FILTER d.n > 0 RETURN 1",
        "FOR d IN c LET x = (WRITE) FOR e IN edges FILTER e._key == d.name RETURN 1",
        "FOR d IN c LET x = (WRITE) COLLECT WITH COUNT INTO n RETURN n",
        "FOR d IN c LET x = (WRITE) FILTER PHRASE(d.name, 'k1', 'text_en') RETURN 1",
        "FOR y IN (FOR d IN c LET x = (WRITE) RETURN d) LIMIT 1 RETURN 1",
        "FOR d IN c RETURN (WRITE)",
    ],
)
@BOTH_WAYS
def test_a_subquery_writes_for_every_row_that_reaches_it(text: str, rules: tuple[str, ...], atomic: bool) -> None:
    store = counters(*KEYS, atomic=atomic)
    store.index("c", "name")
    store.has_words = True
    run_query(text.replace("WRITE", "INSERT {} INTO log"), store, rules=rules)
    assert len(store.stored["log"]) == 12


@RULES
@pytest.mark.parametrize(
    "text",
    [
        "FOR k IN @keys LET x = (FOR d IN c FILTER d._key == k UPDATE d WITH {n: d.n + 1} IN c) RETURN 1",
        "FOR k IN @keys LET x = (FOR d IN c FILTER d.name == k UPDATE d WITH {n: d.n + 1} IN c) RETURN 1",
        "FOR k IN @keys FOR d IN c FILTER d.name == k LET x = (UPDATE d WITH {n: d.n + 1} IN c) RETURN 1",
        "FOR k IN @keys LET n = (FOR d IN c RETURN d.n)[0] LET x = (UPDATE k WITH {n: n + 1} IN c) RETURN 1",
        "FOR k IN @keys UPSERT FILTER CURRENT.name IN [k] INSERT {} UPDATE {n: OLD.n + 1} IN c",
    ],
)
@BOTH_WAYS
def test_a_row_sees_what_subqueries_have_written_for_earlier_rows(
    text: str, rules: tuple[str, ...], atomic: bool
) -> None:
    store = counters("a", atomic=atomic)
    before_write(store, 0 if atomic else 70, ADD_TEN)
    run_query(text, store, {"keys": ["a"] * 80}, rules=rules)
    assert numbers(store) == [90]


@pytest.mark.parametrize(
    "text",
    [
        "FOR i IN 1..3 UPSERT FILTER CURRENT.w >= 1 INSERT {w: 1} UPDATE {} IN log",
        "FOR i IN 1..3 LET x = (UPSERT {w: 1} INSERT {w: 1} UPDATE {} IN fresh) RETURN 1",
    ],
)
@BOTH_WAYS
def test_an_upsert_finds_what_an_earlier_row_has_inserted(text: str, atomic: bool) -> None:
    store = counters(atomic=atomic)
    rows(text, store)
    assert len(store.stored.get("fresh", store.stored["log"])) == 1


@BOTH_WAYS
def test_the_update_of_an_upsert_is_evaluated_once(atomic: bool) -> None:
    store = counters("a", atomic=atomic)
    rows("UPSERT {name: 'a'} INSERT {} UPDATE {made: (INSERT {} INTO log)} IN c", store)
    assert len(store.stored["log"]) == 1


# Idempotency keys

KEYED = [
    "FOR i IN 1..12 INSERT {i, token: UUID()} INTO log RETURN NEW",
    "FOR d IN c UPDATE d WITH {n: d.n + 1} IN c INSERT {of: d.name, r: RAND()} INTO log RETURN NEW",
    "FOR d IN c FILTER d.n == 0 UPDATE d WITH {n: 1} IN c INSERT {of: d.name} INTO log RETURN NEW",
    "FOR d IN c REMOVE d IN c INSERT {of: d.name} INTO log RETURN NEW",
    "FOR i IN 1..12 UPSERT {i} INSERT {i} UPDATE {again: true} IN log RETURN NEW",
]


@pytest.mark.medium
@pytest.mark.parametrize("at", range(3))
@pytest.mark.parametrize("text", KEYED)
def test_the_retry_of_an_interrupted_query_writes_nothing(text: str, at: int) -> None:
    store = counters(*KEYS)
    before_write(store, at, crash)
    with pytest.raises(Crash):
        run_query(text, store, idempotency_key="once", seed=1)
    written = deepcopy(store.stored)
    with pytest.raises(QueryError) as raised:
        run_query(text, store, idempotency_key="once", seed=2)
    assert (raised.value.number, store.stored) == (Number.LOCKED, written)


@pytest.mark.parametrize("text", KEYED)
def test_a_concurrent_request_writes_nothing_and_a_later_one_gets_the_result(text: str) -> None:
    def overtake() -> None:
        with pytest.raises(QueryError, match="still running"):
            run_query(text, store, idempotency_key="once", seed=2)

    store = counters(*KEYS)
    before_write(store, 1, overtake)
    first = run_query(text, store, idempotency_key="once", seed=1).rows
    store.before_write = crash
    assert run_query(text, store, idempotency_key="once", seed=3).rows == first
    assert sorted(rows("FOR l IN log RETURN l", store), key=str) == sorted(first, key=str)
    assert len(first) == 12


def test_a_streamed_query_that_runs_out_of_time_records_how_far_it_got() -> None:
    store, text = counters(*KEYS, shards=1), "FOR d IN c UPDATE d WITH {n: d.n + 1} IN c"
    store.tries_left = 40
    before_write(store, 0, "UPDATE 'k3' WITH {} IN c", times=1000)
    for seed in (1, 2):
        with pytest.raises(QueryError, match="time") as raised:
            run_query(text, store, idempotency_key="once", seed=seed)
    assert raised.value.written == sum(numbers(store)) == 11


@BOTH_WAYS
def test_an_error_is_replayed(atomic: bool) -> None:
    store = counters(atomic=atomic)
    for _ in range(2):
        with pytest.raises(QueryError, match="no document"):
            run_query("REMOVE 'a' IN c", store, idempotency_key="once")
        rows("UPSERT {_key: 'a'} INSERT {n: 1} UPDATE {} IN c", store)
    assert numbers(store) == [1]


def test_a_query_whose_rows_outgrow_the_journal_is_never_written_twice(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(journal, "RECORD_BYTES_MAX", 100)
    store = counters()
    assert len(run_query(KEYED[0], store, idempotency_key="whole").rows) == 12
    with pytest.raises(QueryError, match="completed under this Idempotency-Key"):
        run_query(KEYED[0], store, idempotency_key="whole", seed=2)
    assert len(store.stored["log"]) == 12
