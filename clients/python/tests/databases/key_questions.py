"""The questions that a primary key answers without a scan, in SQL and in AQL."""

from __future__ import annotations

from typing import Any

from themis import ThemisClient

TABLES = """
CREATE TABLE orders (id integer PRIMARY KEY, total integer);
CREATE TABLE codes (code text PRIMARY KEY, total integer);
CREATE TABLE readings (device integer, number integer, total integer, PRIMARY KEY (device, number));
WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 1500)
    INSERT INTO orders SELECT i - 100, i % 7 FROM n;
INSERT INTO codes SELECT 'c' || (id + 100), total FROM orders;
INSERT INTO readings SELECT (id + 100) % 50, id, total FROM orders"""

_QUESTIONS = [
    # The table, its clauses in SQL and in AQL.
    ("orders", "ORDER BY id DESC LIMIT 10", "SORT r.id DESC LIMIT 10"),
    ("orders", "ORDER BY id LIMIT 10", "SORT r.id LIMIT 10"),
    ("orders", "WHERE id > 95 ORDER BY id LIMIT 10", "FILTER r.id > 95 SORT r.id LIMIT 10"),
    ("orders", "WHERE id < 5 ORDER BY id DESC LIMIT 10", "FILTER r.id < 5 SORT r.id DESC LIMIT 10"),
    ("orders", "WHERE id BETWEEN 995 AND 1004 ORDER BY id", "FILTER r.id >= 995 AND r.id <= 1004 SORT r.id"),
    ("orders", "WHERE id IN (7, 70) ORDER BY id", "FILTER r.id IN [7, 70] SORT r.id"),
    ("codes", "ORDER BY code DESC LIMIT 10", "SORT r.code DESC LIMIT 10"),
    ("codes", "WHERE code > 'c5' ORDER BY code LIMIT 10", "FILTER r.code > 'c5' SORT r.code LIMIT 10"),
    ("codes", "WHERE code LIKE 'c77%' ORDER BY code", "FILTER r.code LIKE 'c77%' SORT r.code"),
    ("readings", "WHERE device = 7 ORDER BY number", "FILTER r.device == 7 SORT r.number"),
    ("readings", "WHERE device = 7 ORDER BY number DESC LIMIT 3", "FILTER r.device == 7 SORT r.number DESC LIMIT 3"),
    ("readings", "ORDER BY device DESC, number DESC LIMIT 10", "SORT r.device DESC, r.number DESC LIMIT 10"),
    ("readings", "ORDER BY device, number DESC LIMIT 10", "SORT r.device, r.number DESC LIMIT 10"),
    (
        "readings",
        "WHERE (device, number) > (7, 1200) ORDER BY device, number LIMIT 10",
        "FILTER r.device > 7 OR (r.device == 7 AND r.number > 1200) SORT r.device, r.number LIMIT 10",
    ),
    (
        "readings",
        "WHERE (device, number) > (7, 1200) ORDER BY device, number LIMIT 10",
        "FILTER [r.device, r.number] > [7, 1200] SORT r.device, r.number LIMIT 10",
    ),
]
_COLUMNS = {"orders": "r.id, r.total", "codes": "r.code, r.total", "readings": "r.device, r.number, r.total"}
QUESTIONS = [
    *(
        (f"SELECT {_COLUMNS[table]} FROM {table} r {sql}", f"FOR r IN {table} {aql} RETURN [{_COLUMNS[table]}]")
        for table, sql, aql in _QUESTIONS
    ),
    ("SELECT max(id) FROM orders", "FOR r IN orders COLLECT AGGREGATE m = MAX(r.id) RETURN [m]"),
    ("SELECT min(code) FROM codes", "FOR r IN codes COLLECT AGGREGATE m = MIN(r.code) RETURN [m]"),
    (
        "SELECT min(id), max(id) FROM orders",
        "FOR r IN orders COLLECT AGGREGATE a = MIN(r.id), b = MAX(r.id) RETURN [a, b]",
    ),
    (
        "SELECT max(number) FROM readings WHERE device = 7",
        "FOR r IN readings FILTER r.device == 7 COLLECT AGGREGATE m = MAX(r.number) RETURN [m]",
    ),
    (
        "SELECT o.id, r.total FROM orders o JOIN readings r ON device = id WHERE id IN (3, 4) ORDER BY id, number",
        "FOR o IN orders FILTER o.id IN [3, 4] FOR r IN readings FILTER r.device == o.id SORT o.id, r.number "
        "RETURN [o.id, r.total]",
    ),
]


def excess_reads(source: Any, db: ThemisClient) -> dict[str, int]:
    """Check the answers of a copy. Returns how many more documents each question has read than it returns."""
    excess = {}
    for sql, aql in QUESTIONS:
        answer = db.query(aql)
        assert answer == list(map(list, source.execute(sql))), aql
        excess[aql] = answer.stats.documents_scanned + answer.stats.documents_looked_up - len(answer)
    return excess


def declare_tables(source: Any, db: ThemisClient, **options: Any) -> None:
    """Create the tables as a user would, with no index but what their primary keys bring."""
    for table, columns in _COLUMNS.items():
        names = columns.replace("r.", "").split(", ")
        db.create_collection(table, "relational")
        db.set_schema(table, {}, primary_key=names[:-1], **options)
        rows = source.execute(f"SELECT {columns} FROM {table} r")
        db.collection(table).put_many([dict(zip(names, row, strict=True)) for row in rows])
