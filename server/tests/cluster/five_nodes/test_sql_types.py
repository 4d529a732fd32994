"""Attributes with an SQL type answer as Python's own times do, in every spelling and on every path."""

from __future__ import annotations

import operator
from datetime import UTC, datetime, timedelta, timezone
from itertools import product

import pytest

import themis
from tools import matrices

pytestmark = [pytest.mark.slow, pytest.mark.filterwarnings("error::themis.QueryWarning")]

SIGNS = {"==": "eq", "!=": "ne", "<": "lt", "<=": "le", ">": "gt", ">=": "ge"}
FILTERS = {"==": "$eq", "!=": "$ne", "<": "$lt", "<=": "$lte", ">": "$gt", ">=": "$gte"}
TYPES = {
    "day": "date",
    "local": "timestamp",
    "instant": "timestamptz",
    "spaced": "datetime",
    "took": "interval",
    "code": "char",
}
SCHEMA = {"properties": {name: {"x-themis-type": sql_type} for name, sql_type in TYPES.items()}}
TEMPORAL = ("day", "local", "instant", "spaced")
START = datetime(2024, 1, 31, tzinfo=UTC)
TIMES = [START + timedelta(hours=12 * n) for n in range(8)]


def spellings(moment):
    local = moment.replace(tzinfo=None)
    found = [moment, local, local.isoformat(" "), moment.astimezone(timezone(timedelta(hours=-5))).isoformat()]
    return [*found, f"{local.isoformat()}.000000000Z", *([moment.date()] if not moment.hour else [])]


def value_of(name, n):
    return TIMES[n].replace(hour=0) if name == "day" else TIMES[n]


def row(n):
    """Each row has other spellings."""
    times = {name: (some := spellings(value_of(name, n)))[n % len(some)] for name in TEMPORAL}
    return {"n": n, **times, "took": f"PT{n * 30}M", "code": "ab"[n % 2] + " " * n}


def stored(n):
    local = TIMES[n].replace(tzinfo=None).isoformat(timespec="milliseconds")
    times = {"day": local[:10], "local": local, "instant": f"{local}Z", "spaced": local[:19].replace("T", " ")}
    return {"n": n, **times, "took": n * 1800, "code": "ab"[n % 2]}


@pytest.fixture
def db(cluster):
    with themis.connect(cluster.nodes[0].endpoint, namespace="typed", timeout=120) as db:
        for name in ("scanned", "indexed"):
            db.admin.create_collection(name, "relational")
            db.admin.set_schema(name, SCHEMA)
        for name in (*TEMPORAL, "took"):
            db.admin.create_index("indexed", [name], wait=True)
        yield db


def fill(db):
    for name in ("scanned", "indexed"):
        db.collection(name).put_many({n: row(n) for n in range(8)})


@pytest.mark.core
def test_every_write_stores_one_spelling(db):
    rows = db.collection("indexed")
    rows.put(0, row(0))
    rows.put_many({1: row(1), **{n: {"n": n} for n in (2, 3, 4)}})
    rows.patch(2, row(2))
    rows.update(3, set=row(3))
    assert db.query("UPDATE '4' WITH @row IN indexed RETURN NEW.local", {"row": row(4)}) == [stored(4)["local"]]

    def insert_and_find(transaction):
        transaction.query("INSERT @row INTO indexed", {"row": row(5)})
        return transaction.query("FOR r IN indexed FILTER r.local == @t RETURN r.n", {"t": TIMES[5]})

    assert db.transaction(insert_and_find) == [5]
    upsert = "FOR t IN @times UPSERT {local: t} INSERT MERGE(@row, {local: t}) UPDATE {} IN indexed"
    for _ in range(2):
        db.query(upsert, {"times": spellings(TIMES[6]), "row": row(6)})
        db.query("UPSERT {local: @t} INSERT @row UPDATE {} IN indexed", {"t": TIMES[7], "row": row(7)})
        db.query(upsert.replace("indexed", "scanned"), {"times": spellings(TIMES[6]), "row": row(6)})
    assert db.collection("scanned").count() == 1
    rows.update(0, min={"local": "2024-01-31 23:00"}, max={"instant": "2024-01-31T02:00+05:00", "took": "PT0S"})
    rows.update_where({"n": 0}, min={"local": "2024-01-31 23:00"})
    assert db.query("FOR r IN indexed SORT r.n RETURN UNSET(r, '_key', '_id', '_rev')") == list(map(stored, range(8)))


def test_every_spelling_of_a_bound_selects_the_same_rows(db):
    fill(db)
    cases = product(("scanned", "indexed"), TEMPORAL, SIGNS, TIMES[2:4])
    for table, name, sign, bound in matrices.sample(list(cases)):
        expected = [n for n in range(8) if getattr(operator, SIGNS[sign])(value_of(name, n), bound)]
        rows, text = db.collection(table), f"FOR r IN {table} FILTER r.{name} {sign} {{}} SORT r.n RETURN r.n"
        for given in spellings(bound):
            where = {name: {FILTERS[sign]: given}}
            assert db.query(text.format("@t"), {"t": given}) == expected, (text, given)
            assert [one["n"] for one in rows.find(where, sort=["n"])] == expected, where
            changes = rows.changes(since="start", follow=False, filter=where)
            assert sorted([one.document["n"] for one in changes if one.type == "put"]) == expected, where
        for computed in ("DATE_ISO8601(@t)", "DATE_TIMESTAMP(@t)", "DATE_ADD(@t, 0, 'day')"):
            found = db.query(text.format(computed), {"t": bound})
            assert found == expected, (text, computed)
            assert table == "scanned" or sign == "!=" or found.stats.documents_scanned <= len(expected) + 2


def test_the_type_follows_a_value_through_a_query(db):
    fill(db)
    db.collection("plain").put("a", {"n": 8, "local": TIMES[2]})
    for text, expected in {
        "FOR r IN scanned LET t = r.local LET u = DATE_ISO8601(@t) FILTER u == t RETURN r.n": [2],
        "FOR r IN (FOR s IN scanned RETURN {t: s.local, n: s.n}) FILTER r.t == @t RETURN r.n": [2],
        "FOR r IN scanned COLLECT d = r.day WITH COUNT INTO n FILTER d == @t RETURN n": [2],
        "FOR r IN indexed FILTER r.local IN [@t, DATE_ADD(@t, 1, 'day')] RETURN r.n": [2, 4],
        "FOR r IN scanned FILTER r.local IN UNIQUE([@t]) && [r.day] ALL == @t && POSITION([@t], r.day) RETURN r.n": [2],
        "FOR r IN indexed FILTER IN_RANGE(r.local, @t, DATE_ADD(@t, 1, 'day'), true, false) RETURN r.n": [2, 3],
        "FOR r IN scanned FILTER IN_RANGE(@t, r.day, r.local, true, true) RETURN r.n": [2, 3],
        "FOR r IN scanned FILTER NOT_NULL(r.absent, r.day) == @t && r.n > 2 RETURN r.n": [3],
        "FOR r IN UNION((FOR a IN scanned RETURN a), (FOR b IN plain RETURN b)) FILTER r.local == @t RETURN r.n": [
            2,
            8,
        ],
        "FOR r IN scanned FILTER r.local == @t FOR s IN indexed FILTER s.day == r.instant RETURN s.n": [2, 3],
        "FOR r IN scanned FILTER r.day == @t FOR s IN indexed FILTER s.local == r.day RETURN s.n": [2, 2],
        "FOR r IN indexed FILTER [r.local, r.n] > [@t, 2] && r.n < 5 RETURN r.n": [3, 4],
        "LET after = NOOPT([@t, 2]) FOR r IN scanned FILTER [r.day, r.n] IN [after] RETURN r.n": [2],
        "FOR r IN scanned FILTER [r.day, r.spaced] == [@t, @t] || MATCHES(r, [{day: @t, n: 3}]) RETURN r.n": [2, 3],
        "FOR r IN scanned SEARCH r.day == DATE_ISO8601(@t) && r.local <= @t RETURN r.n": [2],
        "FOR n IN 1..3 FILTER DOCUMENT('scanned', TO_STRING(n)).local >= @t RETURN n": [2, 3],
    }.items():
        assert sorted(db.query(text, {"t": TIMES[2]})) == expected, text
    assert db.query("FOR r IN scanned FILTER r.code == 'b  ' && r.took > 'PT2H' SORT r.n RETURN r.n") == [5, 7]
    for table in ("scanned", "indexed"):
        rows, where = db.collection(table), {"took": {"$gte": "PT1H", "$lt": "PT90M"}}
        assert [one["n"] for one in rows.find(where)] == [2]
        assert [
            one.document["n"] for one in rows.changes(since="start", follow=False, filter=where) if one.type == "put"
        ] == [2]
    db.collection("plain").put("b", {"took": 5})
    assert [db.collection("plain").count({"took": {"$lt": text}}) for text in ("PT1H", "1 day", "09:00")] == [0] * 3
    assert db.collection("indexed").delete_where({"day": {"$gte": TIMES[2]}, "took": {"$lt": "PT2H"}}) == 2


def test_a_primary_key_is_made_of_cast_values(db):
    db.admin.create_collection("totals", "relational")
    db.admin.set_schema("totals", SCHEMA, primary_key=["day"])
    assert db.query("INSERT {day: DATE_ISO8601(2024, 2, 1)} INTO totals RETURN NEW._key") == ["2024-02-01"]
    db.collection("totals").insert({"day": TIMES[4]})
    with pytest.raises(themis.DuplicateKey):
        db.collection("totals").insert({"day": TIMES[2]})
    assert db.query("FOR t IN totals FILTER t.day == @t RETURN t._key", {"t": TIMES[4]}) == ["2024-02-02"]


def test_a_filter_orders_the_times_within_a_millisecond(db):
    moments, rows = [START + timedelta(microseconds=n) for n in (0, 1, 10, 999, 1000, 1001)], db.collection("indexed")
    rows.put_many({n: {"n": n, **dict.fromkeys(TEMPORAL, one)} for n, one in enumerate(moments)})
    for name, sign, bound in matrices.sample(list(product(TEMPORAL[1:], ("<", "<=", ">", ">="), moments))):
        expected = [n for n, one in enumerate(moments) if getattr(operator, SIGNS[sign])(one, bound)]
        assert [one["n"] for one in rows.find({name: {FILTERS[sign]: bound}}, sort=["n"])] == expected, (
            name,
            sign,
            bound,
        )


def test_stored_rows_must_be_converted_first(db):
    db.collection("plain").put("a", {"day": TIMES[2]})
    with pytest.raises(themis.ApiError, match=r"plain/a has a value of day that does not fit.*TO_SQL_TYPE"):
        db.admin.set_schema("plain", SCHEMA)
    db.query("FOR r IN plain UPDATE r WITH {day: TO_SQL_TYPE(r.day, 'date')} IN plain")
    db.admin.set_schema("plain", SCHEMA)
    assert db.collection("plain").count({"day": TIMES[2]}) == 1
