"""Write queries as transactions: all or nothing, validated reads, revisions, constraints and idempotency."""

from __future__ import annotations

from copy import deepcopy
from random import Random
from typing import Any

import msgspec
import pytest

from server.tests.unit.query.executors.test_write_executor import (
    BOTH_WAYS,
    KEYED,
    KEYS,
    Crash,
    before_write,
    counters,
    crash,
    numbers,
)
from server.tests.unit.query.helpers import rows, run_query
from server.tests.unit.query.memory_store import MemoryStore
from themis_server._generated.names import key_of
from themis_server._generated.urn import uuid_to_bytes
from themis_server.query.errors import QueryError, RefusedWriteError, UnsupportedError
from themis_server.query.writes.placeholders import with_revisions


def bank(*keys: str, **limits: int) -> MemoryStore:
    store = counters(*(keys or KEYS), atomic=True)
    store.transaction_limits = msgspec.structs.replace(store.transaction_limits, **limits)
    return store


def contents(store: MemoryStore, collection: str) -> list[Any]:
    return rows(f"FOR d IN {collection} SORT d._key RETURN UNSET(d, '_rev')", store)


@pytest.mark.parametrize(
    "text",
    [
        "FOR d IN c UPDATE d WITH {n: 1} IN c INSERT {_key: 'same'} INTO log",
        "FOR d IN c REMOVE d IN c INSERT {} INTO fresh RETURN FAIL('no')",
        "FOR i IN 1..2500 INSERT {_key: CONCAT('k', 2500 - i)} INTO c",
        "FOR d IN c LET x = (INSERT {} INTO log) UPDATE 'missing' WITH {} IN c",
        "INSERT {} INTO log RETURN REPEAT('x', 2000)",
    ],
)
def test_a_query_that_fails_writes_nothing(text: str) -> None:
    store = bank(row_bytes_max=1000)
    before = deepcopy(store.stored)
    with pytest.raises(QueryError):
        run_query(text, store)
    assert store.stored == before


@pytest.mark.parametrize(("limit", "fits"), [("writes_max", 12), ("bytes_max", 12 * len('{"n":1}'))])
def test_beyond_the_limit_a_query_fails_unless_it_asks_for_batches(limit: str, fits: int) -> None:
    text = "FOR d IN c REPLACE d WITH {n: d.n + 1} IN c"
    assert not run_query(text, bank(**{limit: fits}), in_batches=True).execution.stats.writes_in_parts

    store = bank(**{limit: fits - 1, f"large_{limit}": fits - 1})
    with pytest.raises(RefusedWriteError, match=f"writes more than {fits - 1} .* set in_batches") as raised:
        run_query(text, store)
    assert (raised.value.refusal.code, set(numbers(store))) == ("transaction_too_large", {0})
    for _ in range(2):
        told = run_query(text, store, in_batches=True, idempotency_key="once")
        assert (told.warnings, told.execution.stats.writes_in_parts) == ([], True)
        assert (told.execution.stats.writes_executed, set(numbers(store))) == (12, {1})


@pytest.mark.medium
@pytest.mark.parametrize("has_index", [False, True])
@pytest.mark.parametrize("seed", range(20))
def test_a_query_sees_its_buffered_writes_as_it_sees_committed_ones(seed: int, has_index: bool) -> None:
    random = Random(seed)
    write = [
        "UPSERT {n: s.a, _key: s.key} INSERT {_key: s.key, n: s.a} UPDATE {n: s.b} IN c OPTIONS {ignoreErrors: true}",
        "INSERT {_key: s.key, n: s.b} INTO c OPTIONS {overwriteMode: 'update'}",
        "INSERT {_key: s.key, n: s.b} INTO c OPTIONS {ignoreErrors: true}",
        "FOR d IN c FILTER d.n == s.a SORT d._key UPDATE d WITH {n: s.b + 1} IN c",
        "REMOVE s.key IN c OPTIONS {ignoreErrors: true}",
    ][seed % 5]
    text = (
        "FOR s IN @steps LET seen = [LENGTH(c), DOCUMENT(c, s.key).n, (FOR d IN c SORT d._key RETURN d._key), "
        "(FOR d IN c FILTER d.n == s.a SORT d._key RETURN d._key), (FOR d IN c SORT d.n DESC LIMIT 2 RETURN d.n)] "
        f"LET made = ({write} RETURN [OLD._key, OLD.n]) RETURN [seen, made]"
    )
    steps = [{"key": f"k{random.randrange(20)}", "a": random.randrange(3), "b": random.randrange(3)} for _ in range(30)]
    results = []
    for atomic in (False, True):
        store = counters(*KEYS, atomic=atomic)
        if has_index:
            store.index("c", "n")
        told = run_query(text, store, {"steps": steps})
        stats = told.execution.stats
        results.append((told.rows, stats.writes_executed, stats.writes_ignored, contents(store, "c")))
    assert results[0] == results[1]


# Conflicts


@pytest.mark.parametrize(
    "other",
    [
        "LET n = DOCUMENT('c/b').n",
        "LET n = FIRST(FOR d IN c FILTER d._key == 'b' RETURN d.n)",
        "LET n = DOCUMENT('log/b').n",
        "LET n = LAST(FOR i IN 1..100 RETURN DOCUMENT(log, i < 100 ? 'x' : 'b').n)",
    ],
)
def test_a_document_read_by_key_is_unchanged_at_the_commit(other: str) -> None:
    store = bank("a", "b")
    before_write(store, 0, "UPDATE 'b' WITH {n: 1} IN c INSERT {_key: 'b', n: 1} INTO log")
    assert rows(f"{other} FILTER !n UPDATE 'a' WITH {{n: 1}} IN c RETURN 1", store) == []
    assert rows("RETURN DOCUMENT('c/a').n", store) == [0]


@pytest.mark.parametrize("writes_max", [12, 11, 6, 5])
@pytest.mark.parametrize("target", ["log", "c"])
def test_reads_by_key_are_validated_however_many_they_are(writes_max: int, target: str) -> None:
    store = bank(writes_max=writes_max)
    before_write(store, 0, "REMOVE 'k3' IN c")
    text = f"LET found = DOCUMENT(c, @keys) INSERT {{n: LENGTH(found)}} INTO {target} RETURN NEW.n"
    told = run_query(text, store, {"keys": KEYS})
    assert (told.rows, told.warnings, told.execution.stats.writes_in_parts) == ([11], [], False)


def test_a_conflict_repeats_the_query_with_the_same_random_values() -> None:
    text = "FOR d IN c INSERT {left: d.n, token: UUID()} INTO log UPDATE d WITH {n: d.n + 1} IN c"
    calm, store = bank("a"), bank("a")
    before_write(store, 0, "UPDATE 'a' WITH {n: 10} IN c")
    assert run_query(text, store).execution.stats.writes_executed == 2
    run_query(text, calm)
    assert contents(store, "log") == [{**contents(calm, "log")[0], "left": 10}]


@pytest.mark.medium
@pytest.mark.parametrize("during", ["evaluation", "commit"])
@pytest.mark.parametrize(("size", "conflicts"), [(12, 2), (2500, 1)])
def test_a_query_that_keeps_conflicting_locks_its_documents(size: int, conflicts: int, during: str) -> None:
    keys = [f"k{number}" for number in range(size)]
    store, added, fetch = bank(*keys), [], MemoryStore.fetch

    def add_ten() -> None:
        key = keys[-len(added) * 5 - 1]
        if uuid_to_bytes(key_of(key).uuid) not in store.locked:
            added.append(key)
            store.create("c", [{"_key": key, "n": 10}])

    def fetch_after_write(collection: Any, uuids: Any) -> Any:
        if uuids[0] == min(store.stored["c"]):
            add_ten()
        return fetch(store, collection, uuids)

    if during == "commit":
        store.before_write = add_ten
    else:
        store.fetch = fetch_after_write  # type: ignore[method-assign]
    run_query("FOR d IN c UPDATE d WITH {n: d.n + 1} IN c", store)
    assert (len(added), store.locked) == (conflicts, set())
    assert rows("RETURN SUM(FOR d IN c RETURN d.n)", store) == [size + 10 * conflicts]


# Revisions


@pytest.mark.parametrize(
    "returned",
    [
        "NEW._rev",
        "NEW['_rev']",
        "NEW._rev != OLD._rev && NEW._rev",
        "CONCAT('', NEW._rev)",
        "{doc: NEW}.doc._rev",
        "FIRST([NEW][*]._rev) && MERGE(NEW, {a: MD5(NEW.name)})._rev",
    ],
)
def test_a_returned_revision_is_the_committed_one(returned: str) -> None:
    store, text = bank(), f"FOR d IN c SORT d._key UPDATE d WITH {{n: 1}} IN c RETURN {returned}"
    for seed in (1, 2):
        told = run_query(text, store, idempotency_key="once", seed=seed)
        assert told.rows == rows("FOR d IN c SORT d._key RETURN d._rev", store)


def test_a_query_makes_one_version_of_a_document() -> None:
    text = "FOR i IN 1..2 RETURN FIRST(UPSERT {_key: 'new'} INSERT {} UPDATE {} IN log RETURN NEW._rev)"
    store = bank()
    first, second = rows(text, store)
    assert [first] == [second] == rows("FOR d IN log RETURN d._rev", store)


def test_a_document_that_was_removed_again_has_no_revision() -> None:
    assert with_revisions(b'["7700001", "a\\"7700001", "7700000"]', b"77", [5, 0]) == b'[null, "a\\"", "5"]'


@pytest.mark.parametrize(
    "rest",
    [
        "INSERT {_key: NEW._rev} INTO log RETURN NEW._key",
        "RETURN SUBSTRING(NEW._rev, 0, 10)",
        "LET r = [{doc: NEW}] RETURN TO_STRING(FIRST(r[*].doc)._rev * 1)",
        "LET r = [{doc: NEW}] RETURN FIRST(r[* RETURN LEFT(CURRENT.doc._rev, 10)])",
        "COLLECT AGGREGATE r = MAX(NEW._rev) RETURN r",
        "RETURN MD5(NEW) && NEW._rev",
    ],
)
def test_a_query_that_needs_a_new_revision_before_its_commit_needs_batches(rest: str) -> None:
    store, text = bank("a"), f"UPDATE 'a' WITH {{n: 1}} IN c {rest}"
    with pytest.raises(UnsupportedError, match="_rev"):
        run_query(text, store)
    told = run_query(text, store, in_batches=True)
    assert told.execution.stats.writes_in_parts
    assert told.rows == rows("RETURN DOCUMENT('c/a')._rev", store)


# Constraints


def users(*, atomic: bool = True) -> MemoryStore:
    store = counters("a", "b", atomic=atomic)
    store.unique["c"] = "name"
    return store


@BOTH_WAYS
def test_ignore_errors_skips_the_rows_that_violate_a_constraint(atomic: bool) -> None:
    store, text = users(atomic=atomic), "FOR name IN ['x', 'a', 'y', 'b'] INSERT {name} INTO c"
    told = run_query(f"{text} OPTIONS {{ignoreErrors: true}} INSERT {{of: NEW.name}} INTO log RETURN NEW.of", store)
    assert told.rows == rows("FOR l IN log SORT l.of RETURN l.of", store) == ["x", "y"]
    assert (told.execution.stats.writes_executed, told.execution.stats.writes_ignored) == (4, 2)
    with pytest.raises(RefusedWriteError):
        run_query(f"INSERT {{}} INTO log OPTIONS {{ignoreErrors: true}} {text}", store, seed=8)


@BOTH_WAYS
@pytest.mark.parametrize("has_index", [False, True])
def test_an_upsert_updates_what_a_concurrent_one_inserted(atomic: bool, has_index: bool) -> None:
    store, text = users(atomic=atomic), "UPSERT {name: 'x'} INSERT {name: 'x', n: 1} UPDATE {n: OLD.n + 1} IN c"
    if has_index:
        store.index("c", "name")
    before_write(store, 0, text)
    assert rows(f"{text} RETURN NEW.n", store) == [2]
    tries = store.tries_left
    with pytest.raises(RefusedWriteError):
        run_query("UPSERT {name: 'y'} INSERT {name: 'a'} UPDATE {} IN c", store, seed=8)
    assert store.tries_left == tries - 1


# Idempotency keys


@pytest.mark.parametrize("how", ["crash", "overtaken"])
@pytest.mark.parametrize("text", KEYED)
def test_a_query_with_a_key_commits_once(text: str, how: str) -> None:
    store, answers = bank(), []

    def request(seed: int) -> None:
        answers.append(sorted(run_query(text, store, idempotency_key="once", seed=seed).rows, key=str))

    before_write(store, 0, crash if how == "crash" else lambda: request(2))
    try:
        request(1)
    except Crash:
        assert not store.stored["log"]
        request(3)
    request(4)
    logged = sorted(rows("FOR l IN log RETURN l", store), key=str)
    assert len(logged) == 12
    assert all(answer == logged for answer in answers)
