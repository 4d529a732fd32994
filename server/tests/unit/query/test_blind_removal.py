"""A REMOVE by filter relies on the versions of its scan, unless something needs the stored documents."""

from __future__ import annotations

import pytest

from server.tests.unit.query.executors.test_write_executor import BOTH_WAYS, KEYS, before_write, counters
from server.tests.unit.query.helpers import rows, run_query
from server.tests.unit.query.memory_store import MemoryStore
from themis_server.query.errors import QueryError
from themis_server.query.writes import seen_versions

REMOVE = "FOR d IN c FILTER d.n == 0 REMOVE d IN c"


def fetched(store: MemoryStore) -> int:
    return sum(int(call.split()[1]) for call in store.asked if call.startswith("fetch"))


@BOTH_WAYS
@pytest.mark.parametrize("is_packed", [False, True])
@pytest.mark.parametrize("rest", ["", "OPTIONS {ignoreErrors: true}", "RETURN d", "COLLECT WITH COUNT INTO n RETURN n"])
def test_no_document_is_read_again(monkeypatch, rest, is_packed, atomic):
    if is_packed:
        monkeypatch.setattr(seen_versions, "_RECENT_MAX", 2)
    store = counters(*KEYS, atomic=atomic)
    assert run_query(f"{REMOVE} {rest}", store).execution.stats.writes_executed == len(KEYS)
    assert (fetched(store), store.stored["c"]) == (0, {})


@BOTH_WAYS
@pytest.mark.parametrize(
    "rest",
    [
        "RETURN OLD.name",
        "LET gone = OLD RETURN gone.name",
        "FILTER OLD.n == 0 RETURN d.name",
        "RETURN FIRST(FOR i IN 1..2 RETURN OLD.name)",
        "LET gone = OLD COLLECT name = d.name INTO group RETURN group[0].gone.name",
    ],
)
def test_old_is_the_document_wherever_it_is_used(rest, atomic):
    assert sorted(rows(f"{REMOVE} {rest}", counters(*KEYS, atomic=atomic))) == sorted(KEYS)


@BOTH_WAYS
@pytest.mark.parametrize(
    ("text", "error"),
    [
        ("FOR d IN c REMOVE {_key: d._key, _rev: '999'} IN c OPTIONS {ignoreRevs: false}", "no longer at revision"),
        ("FOR d IN c FOR i IN 1..2 REMOVE d IN c", "has no document"),
    ],
)
def test_another_revision_and_a_second_removal_are_still_errors(text, error, atomic):
    with pytest.raises(QueryError, match=error):
        run_query(text, counters(*KEYS, atomic=atomic))


@BOTH_WAYS
def test_documents_that_change_after_the_scan_are_filtered_again(atomic):
    store = counters(*KEYS, atomic=atomic)
    changes = ["UPDATE 'k1' WITH {n: 1} IN c", "UPDATE 'k2' WITH {seen: true} IN c", "REMOVE 'k3' IN c"]
    before_write(store, 0, lambda: [run_query(text, store) for text in changes])
    assert sorted(rows(f"{REMOVE} RETURN d.name", store)) == sorted({*KEYS} - {"k1", "k3"})
    assert rows("FOR d IN c RETURN d.name", store) == ["k1"]


def test_no_document_is_read_again_under_a_key():
    store = counters(*KEYS)
    run_query(REMOVE, store, idempotency_key="once")
    assert (fetched(store), store.stored["c"]) == (0, {})
