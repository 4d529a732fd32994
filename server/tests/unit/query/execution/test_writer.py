"""What INSERT, UPDATE, REPLACE, REMOVE and UPSERT do to documents."""

from __future__ import annotations

from typing import Any

import pytest

from server.tests.unit.query.helpers import people, rows, run_query
from themis_server._generated.names import key_of
from themis_server._generated.urn import uuid_to_bytes
from themis_server.query.errors import Number, QueryError
from themis_server.storage import values


def plain(document: Any) -> Any:
    return {name: value for name, value in document.items() if name not in ("_id", "_rev")}


def all_of(store: Any, collection: str = "cities") -> list[Any]:
    return [plain(document) for document in rows("FOR d IN @@c SORT d._key RETURN d", store, **{"@c": collection})]


def rejected(text: str, store: Any = None, **params: Any) -> Number:
    with pytest.raises(QueryError) as caught:
        run_query(text, store, params)
    return caught.value.number


def test_inserted_documents_have_the_key_that_they_name_or_a_new_uuid() -> None:
    store = people()
    (named, other) = rows("FOR d IN [{_key: 'Mainz', rank: 4}, {rank: 5}] INSERT d INTO cities RETURN NEW", store)
    assert (named["_key"], named["_id"], named["rank"]) == ("Mainz", "cities/Mainz", 4)
    assert len(other["_key"]) == 36
    assert rows("RETURN DOCUMENT('cities/Mainz')", store) == [named]
    assert rows("RETURN DOCUMENT(cities, @key)", store, key=other["_key"]) == [other]


def test_a_key_that_exists_is_rejected_and_nothing_is_written() -> None:
    store = people()
    before = all_of(store)
    text = "FOR d IN [{_key: 'Mainz'}, {_key: 'Ulm'}] INSERT d INTO cities"
    assert rejected(text, store) is Number.UNIQUE_CONSTRAINT_VIOLATED
    assert all_of(store) == before
    told = run_query(f"{text} OPTIONS {{ignoreErrors: true}}", store)
    assert (told.execution.stats.writes_executed, told.execution.stats.writes_ignored) == (1, 1)


@pytest.mark.parametrize(
    ("mode", "left"),
    [
        ("ignore", {"_key": "Ulm", "rank": 3}),
        ("update", {"_key": "Ulm", "rank": 3, "big": True}),
        ("replace", {"_key": "Ulm", "big": True}),
    ],
)
def test_an_insert_over_a_document(mode: str, left: Any) -> None:
    store = people()
    rows("INSERT {_key: 'Ulm', big: true} INTO cities OPTIONS {overwriteMode: @mode}", store, mode=mode)
    assert left in all_of(store)


def test_updates_merge_and_replacements_do_not() -> None:
    store = people()
    told = rows("FOR c IN cities FILTER c.rank > 1 SORT c._key UPDATE c WITH {rank: c.rank * 10} IN cities "
                "RETURN [OLD.rank, NEW.rank]", store)  # fmt: skip
    assert told == [[2, 20], [3, 30]]
    rows("REPLACE 'Ulm' WITH {only: 1} IN cities", store)
    assert all_of(store) == [{"_key": "Bonn", "rank": 20}, {"_key": "Köln", "rank": 1}, {"_key": "Ulm", "only": 1}]


def test_options_of_updates() -> None:
    store = people()
    rows("UPDATE 'Ulm' WITH {a: {b: 1, c: null}, rank: null} IN cities", store)
    rows("UPDATE 'Ulm' WITH {a: {d: 2}} IN cities", store)
    assert {"_key": "Ulm", "rank": None, "a": {"b": 1, "c": None, "d": 2}} in all_of(store)
    rows("UPDATE 'Ulm' WITH {a: {e: 3}, rank: null} IN cities OPTIONS {mergeObjects: false, keepNull: false}", store)
    assert {"_key": "Ulm", "a": {"e": 3}} in all_of(store)


@pytest.mark.parametrize(
    "change",
    [
        "UPDATE 'Ulm' WITH {rank: 2, o: {b: 2}} IN cities",
        "UPSERT {_key: 'Ulm'} INSERT {} UPDATE {rank: 2, o: {b: 2}} IN cities",
        "INSERT {_key: 'Ulm', rank: 2, o: {b: 2}} INTO cities OPTIONS {overwriteMode: 'update'}",
    ],
)
def test_what_a_change_leaves_alone_keeps_its_digits(change: str) -> None:
    store, digits = people(), "0.12345678901234567890123"
    cities, ulm = store.stored["cities"], uuid_to_bytes(key_of("Ulm").uuid)
    cities[ulm] = values.pack(7, f'{{"n": {digits}, "rank":1, "o":{{"n":{digits},"b":1}}}}'.encode(), "Ulm")
    rows(change, store)
    assert values.document_of(cities[ulm]).decode() == f'{{"n":{digits},"rank":2,"o":{{"n":{digits},"b":2}}}}'


def test_removed_documents_are_gone_and_still_known_as_old() -> None:
    store = people()
    assert rows("FOR c IN cities FILTER c.rank != 1 SORT c.rank REMOVE c IN cities RETURN OLD._key", store) == [
        "Bonn",
        "Ulm",
    ]
    assert [city["_key"] for city in all_of(store)] == ["Köln"]
    assert rejected("REMOVE 'Ulm' IN cities", store) is Number.DOCUMENT_NOT_FOUND


def test_the_same_document_may_be_changed_by_several_rows() -> None:
    store = people()
    rows("FOR i IN 1..3 UPDATE 'Ulm' WITH {[CONCAT('n', i)]: i} IN cities", store)
    assert {"_key": "Ulm", "rank": 3, "n1": 1, "n2": 2, "n3": 3} in all_of(store)


def test_an_upsert_creates_or_changes_and_sees_what_it_has_written() -> None:
    store = people()
    store.create("words")
    text = (
        "FOR w IN ['a', 'b', 'a', 'c', 'a'] UPSERT {word: w} INSERT {word: w, n: 1} UPDATE {n: OLD.n + 1} IN words "
        "RETURN [OLD == null, NEW.n]"
    )
    assert rows(text, store) == [[True, 1], [True, 1], [False, 2], [True, 1], [False, 3]]
    assert rows("FOR w IN words SORT w.word RETURN [w.word, w.n]", store) == [["a", 3], ["b", 1], ["c", 1]]


def test_an_upsert_by_key_and_by_condition() -> None:
    store = people()
    text = "UPSERT {_key: 'Ulm'} INSERT {_key: 'Ulm'} REPLACE {was: OLD.rank} IN cities RETURN NEW.was"
    assert rows(text, store) == [3]
    text = "UPSERT FILTER CURRENT.rank == 1 INSERT {} UPDATE {small: true} IN cities RETURN NEW._key"
    assert rows(text, store) == ["Köln"]


def test_all_changes_are_made_whatever_a_limit_lets_pass() -> None:
    store = people()
    assert rows("FOR i IN 1..5 INSERT {_key: CONCAT('k', i)} INTO cities LIMIT 2 RETURN NEW._key", store) == [
        "k1",
        "k2",
    ]
    assert len(all_of(store)) == 8


@pytest.mark.medium
def test_the_first_insert_makes_a_collection() -> None:
    store = people()
    assert rows(
        "FOR i IN 1..2500 INSERT {_key: CONCAT('k', i)} INTO fresh COLLECT WITH COUNT INTO n RETURN n", store
    ) == [2500]
    assert rows("RETURN LENGTH(fresh)", store) == [2500]
    assert rejected("INSERT {_key: 'k7'} INTO fresh", store) is Number.UNIQUE_CONSTRAINT_VIOLATED
    assert rows("UPSERT {a: 1} INSERT {a: 1} UPDATE {} IN other RETURN OLD", store) == [None]


def test_a_scan_does_not_see_the_querys_own_inserts() -> None:
    store = people()
    rows("FOR c IN cities INSERT {copy: c._key} INTO cities", store)
    assert len(all_of(store)) == 6


@pytest.mark.parametrize(
    ("text", "number"),
    [
        ("INSERT 5 INTO cities", Number.DOCUMENT_TYPE_INVALID),
        ("INSERT {_key: 5} INTO cities", Number.KEY_BAD),
        ("INSERT {_key: 'a/b'} INTO cities", Number.KEY_BAD),
        ("UPDATE {} WITH {} IN cities", Number.KEY_MISSING),
        ("UPDATE 'nowhere' WITH {} IN cities", Number.DOCUMENT_NOT_FOUND),
        ("UPDATE 'x' WITH {} IN nothing", Number.COLLECTION_NOT_FOUND),
        ("INSERT {} INTO cities FOR c IN cities RETURN c", Number.ACCESS_AFTER_MODIFICATION),
        ("INSERT {} INTO cities INSERT {} INTO cities", Number.ACCESS_AFTER_MODIFICATION),
        ("REMOVE 'Ulm' IN cities RETURN NEW", Number.COLLECTION_NOT_FOUND),
        (
            "FOR c IN cities REPLACE {_key: c._key, _rev: 'x'} WITH {} IN cities OPTIONS {ignoreRevs: false}",
            Number.CONFLICT,
        ),
    ],
)
def test_invalid_writes_are_rejected(text: str, number: Number) -> None:
    assert rejected(text) is number


@pytest.mark.parametrize(
    "change",
    [
        "UPDATE 'Ulm' WITH @new IN cities OPTIONS {versionAttribute: 'rank'}",
        "REPLACE 'Ulm' WITH @new IN cities OPTIONS {versionAttribute: 'rank'}",
        "UPSERT {_key: 'Ulm'} INSERT {} UPDATE @new IN cities OPTIONS {versionAttribute: 'rank'}",
        "INSERT MERGE(@new, {_key: 'Ulm'}) INTO cities OPTIONS {overwrite: true, versionAttribute: 'rank'}",
    ],
)
@pytest.mark.parametrize(
    ("version", "is_written"), [({"rank": 2}, False), ({"rank": 3}, False), ({"rank": 3.5}, True), ({}, True)]
)
def test_only_a_greater_version_is_written(change: str, version: dict[str, float], is_written: bool) -> None:
    store = people()
    told = run_query(f"{change} RETURN HAS(NEW, 'x')", store, {"new": {"x": 1, **version}})
    assert told.rows == rows("RETURN HAS(DOCUMENT('cities/Ulm'), 'x')", store) == [is_written]
    assert (told.execution.stats.writes_executed, told.execution.stats.writes_ignored) == (is_written, not is_written)


@pytest.mark.parametrize(
    "change",
    [
        "REMOVE {_key: 'Ulm', _rev: @rev} IN cities OPTIONS {ignoreRevs: false}",
        "UPDATE {_key: 'Ulm', _rev: @rev} IN cities OPTIONS {ignoreRevs: false}",
        "REPLACE 'Ulm' WITH {_rev: @rev} IN cities OPTIONS {ignoreRevs: false}",
        "UPSERT {_key: 'Ulm'} INSERT {} UPDATE {_rev: @rev} IN cities OPTIONS {ignoreRevs: false}",
        "INSERT {_key: 'Ulm', _rev: @rev} INTO cities OPTIONS {ignoreRevs: false, overwriteMode: 'update'}",
    ],
)
def test_the_revision_is_checked_on_request(change: str) -> None:
    store = people()
    ((old, new),) = rows("UPDATE 'Ulm' WITH {} IN cities RETURN [OLD._rev, NEW._rev]", store)
    assert rejected(change, store, rev=old) is Number.CONFLICT
    assert run_query(change, store, {"rev": new}).execution.stats.writes_executed == 1


@pytest.mark.parametrize(
    ("text", "number"),
    [
        ("UPDATE 'Ulm' WITH {} IN cities OPTIONS {keepnull: false}", Number.INVALID_OPTIONS_ATTRIBUTE),
        ("UPDATE 'Ulm' WITH {} IN cities OPTIONS {overwriteMode: 'ignore'}", Number.INVALID_OPTIONS_ATTRIBUTE),
        ("UPDATE 'Ulm' WITH {} IN cities OPTIONS {ignoreErrors: 'false'}", Number.BAD_PARAMETER),
        ("UPDATE 'Ulm' WITH {} IN cities OPTIONS {versionAttribute: 1}", Number.BAD_PARAMETER),
        ("REPLACE 'Ulm' WITH {} IN cities OPTIONS {keepNull: false}", Number.INVALID_OPTIONS_ATTRIBUTE),
        ("INSERT {} INTO cities OPTIONS {keepNull: false}", Number.INVALID_OPTIONS_ATTRIBUTE),
        ("REMOVE 'Ulm' IN cities OPTIONS {versionAttribute: 'rank'}", Number.INVALID_OPTIONS_ATTRIBUTE),
        (
            "UPSERT {a: 1} INSERT {} UPDATE {} IN cities OPTIONS {forceIndexHint: true}",
            Number.FORCED_INDEX_HINT_UNUSABLE,
        ),
        ("FOR c IN cities OPTIONS {collections: ['x']} RETURN c", Number.INVALID_OPTIONS_ATTRIBUTE),
        ("FOR c IN cities COLLECT r = c.rank OPTIONS {order: 1} RETURN r", Number.INVALID_OPTIONS_ATTRIBUTE),
    ],
)
def test_an_inapplicable_option_is_rejected(text: str, number: Number) -> None:
    assert rejected(text) is number


def test_hints_are_accepted_silently() -> None:
    hints = "OPTIONS {waitForSync: true, indexHint: 'x', refillIndexCaches: true, forceIndexHint: false}"
    told = run_query(f"FOR c IN cities {hints} REMOVE c IN cities {hints} COLLECT WITH COUNT INTO n RETURN n")
    assert (told.rows, told.warnings) == ([3], [])


@pytest.mark.parametrize("option", ["overwrite: true", "overwriteMode: 'update'"])
def test_an_option_of_insert_is_accepted_where_it_changes_nothing(option: str) -> None:
    text = f"UPDATE 'Ulm' WITH {{x: 1}} IN cities OPTIONS {{{option}}} RETURN [NEW.x, NEW.rank == OLD.rank]"
    assert rows(text, people()) == [[1, True]]


def test_an_exclusive_query_reads_and_writes_under_the_lock() -> None:
    store = people()
    rows("FOR c IN cities UPDATE c WITH {} IN cities OPTIONS {exclusive: true}", store)
    assert store.asked == ["lock cities", "scan cities", "fetch 3 of cities", "unlock"]
