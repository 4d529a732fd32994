"""Filters read keys as writes do, and order instants by time."""

from __future__ import annotations

import operator

import pytest

from server.tests.unit.query.helpers import run_query
from server.tests.unit.query.memory_store import MemoryStore
from themis_server.coordinator.document_filters import as_aql, as_predicate, parse, parse_restrictive, with_matching
from themis_server.errors import ThemisServerError

pytestmark = pytest.mark.medium

RANGES = {"$gt": operator.gt, "$gte": operator.ge, "$lt": operator.lt, "$lte": operator.le}
FRACTIONS = ["122", "122999999", "123", "123000000", "123000001", "123456000", "123999999", "124"]


def instant(fraction):
    return f"2026-03-01T12:00:00.{fraction}Z"


def select(store, where, matching="elements", rest="RETURN d._key"):
    text, params = as_aql(with_matching(parse(where), matching))
    return run_query(f"FOR d IN things {text} {rest}", store, params)


def things(documents, *indexed):
    store = MemoryStore()
    store.create("things", documents)
    for field in indexed:
        store.index("things", field)
    return store


@pytest.mark.parametrize("name", RANGES)
@pytest.mark.parametrize("field", ["at", "indexed", "array"])
def test_a_range_orders_instants_by_time(name, field):
    documents = [{"_key": f, "at": instant(f), "indexed": instant(f), "array": [0, instant(f)]} for f in FRACTIONS]
    store = things([*documents, {"_key": "none"}], "indexed")
    for bound in FRACTIONS:
        where = {field: {name: instant(bound)}}
        expected = [one for one in FRACTIONS if RANGES[name](float(f".{one}"), float(f".{bound}"))]
        found, matches = select(store, where), as_predicate(with_matching(parse(where), "elements"))
        assert (sorted(found.rows), found.warnings) == (expected, [])
        assert [one["_key"] for one in documents if matches(one)] == expected


@pytest.mark.parametrize("matching", ["whole", "elements"])
@pytest.mark.parametrize("names", [["$gt"], ["$lte"], ["$gt", "$lte"]])
@pytest.mark.parametrize("rest", ["SORT d.at LIMIT 3 RETURN d", "COLLECT WITH COUNT INTO n RETURN n"])
def test_a_range_of_instants_reads_no_more_than_one_of_other_strings(matching, names, rest):
    store = things([{"_key": f"k{n}", "at": instant(n)} for n in range(100, 900)], "at")

    def reads(suffix):
        where = {"at": {name: instant(300 if name == "$gt" else 700) + suffix for name in names}}
        stats = select(store, where, matching, rest).execution.stats
        return stats.documents_scanned + stats.documents_looked_up

    assert reads("") <= reads("!") + 2


@pytest.mark.parametrize("rest", ["SORT d.n DESC LIMIT 4 RETURN d.n", "COLLECT WITH COUNT INTO n RETURN n"])
@pytest.mark.parametrize("sparse", [False, True])
def test_an_index_serves_the_values_outside_a_range(rest, sparse):
    values = [None, True, 1, 2, 3, "a", [1], {"a": 1}]
    plain, indexed = [things([{"_key": f"k{at}", "n": n} for at, n in enumerate(values)]) for _ in range(2)]
    indexed.index("things", "n", sparse=sparse)
    text = f"FOR d IN things FILTER !IN_RANGE(d.n, @low, @high, true, true) {rest}"
    for params in [{"low": low, "high": high} for low in values for high in values]:
        assert run_query(text, indexed, params).rows == run_query(text, plain, params).rows, params


@pytest.mark.parametrize(
    ("operand", "expected"),
    [
        ("ada", ["ada"]),
        (7, ["7"]),
        ("others/ada", []),
        ({"$ne": "ada"}, ["7", "bob"]),
        ({"$nin": ["ada", "things/bob"]}, ["7"]),
        ({"$not": {"$in": [7, "bob"]}}, ["ada"]),
        ({"$gt": "ada"}, ["bob"]),
        ({"$gt": "things/ada"}, ["bob"]),
        ({"$ne": None}, ["7", "ada", "bob"]),
    ],
)
def test_an_id_without_its_collection_is_a_key(operand, expected):
    store = things([{"_key": key} for key in ("7", "ada", "bob")])
    assert sorted(select(store, {"$or": [{"_id": operand}]}).rows) == expected


def test_a_version_matches_its_revision():
    store = things([{"_key": "ada"}])
    (revision,) = select(store, {}, rest="RETURN d._rev").rows
    assert select(store, {"_rev": int(revision)}).rows == ["ada"]


@pytest.mark.parametrize("name", ["_key", "_id", "_rev"])
@pytest.mark.parametrize("value", [["ada", "bob"], {"$oid": "65b8"}, True, 1.5])
def test_a_value_that_no_system_attribute_can_have_is_refused(name, value):
    for where in ({name: {"$ne": value}}, {name: {"$nin": ["ada", value]}}, {f"{name}.part": {"$ne": "ada"}}):
        with pytest.raises(ThemisServerError, match=name):
            parse_restrictive(where)


@pytest.mark.parametrize("operand", [instant("123"), {"$in": [instant("123")]}])
@pytest.mark.parametrize(("other", "is_equal"), [("123000001", False), ("123000000", True)])
def test_an_equality_finds_every_spelling_of_an_instant(operand, other, is_equal):
    found = select(things([{"_key": one, "at": instant(one)} for one in ("123", other)]), {"at": operand})
    assert (sorted(found.rows), found.warnings) == (["123"] + [other] * is_equal, [])
