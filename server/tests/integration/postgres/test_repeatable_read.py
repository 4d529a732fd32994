"""All statements of a REPEATABLE READ transaction see one state, or fail with 40001."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import ExitStack
from datetime import UTC, datetime
from uuid import uuid4

import httpx
import psycopg
import pytest

import themis
from server.tests.integration.postgres.conftest import CURSORS_MAX
from server.tests.sql_tables import check_repeatable_reads

pytestmark = [pytest.mark.medium, pytest.mark.core]

BEGIN = "BEGIN ISOLATION LEVEL REPEATABLE READ"


@pytest.fixture
def namespace() -> str:
    return f"n{uuid4().hex}"


@pytest.fixture
def db(served, namespace) -> Iterator[themis.Database]:
    with themis.connect(f"{served.endpoint}/{namespace}") as connected:
        for name in ("a", "b", "c"):
            connected.collection(name).put("k", {"n": 1})
        yield connected


@pytest.fixture
def reader(served, db, namespace) -> Iterator[psycopg.Connection]:
    with psycopg.connect(served.url, dbname=namespace, autocommit=True, prepare_threshold=None) as made:
        yield made


def sums(reader: psycopg.Connection, *tables: str) -> list[int]:
    return [reader.execute(f"SELECT sum(n) FROM {name}").fetchall()[0][0] for name in tables]


def test_later_writes_are_seen_only_by_the_next_transaction(served, db, reader):
    def append(day: int) -> None:
        db.collection("points").append_points([{"time": datetime(2026, 1, day, tzinfo=UTC), "n": 1}], tags={"a": "b"})

    append(1)
    reader.execute(BEGIN)
    assert sums(reader, "a") == [1]
    for name in ("a", "b", "new"):
        db.collection(name).put("other", {"n": 10})
    append(2)
    assert [db.sql(f"SELECT count(*) AS n FROM {name}")[0]["n"] for name in ("a", "b", "points")] == [2, 2, 2]
    assert sums(reader, "a", "b", "c", "points") == [1, 1, 1, 1]
    listed = reader.execute("SELECT table_name FROM information_schema.tables WHERE table_schema = 'public'")
    assert sorted(listed) == [("a",), ("b",), ("c",), ("points",)]
    reader.execute("COMMIT AND CHAIN")
    assert sums(reader, "a", "b", "new", "points") == [11, 11, 10, 2]
    reader.close()
    served.wait_for_states()


@pytest.mark.parametrize(
    ("change", "table"),
    [
        pytest.param(lambda db: db.admin.drop_collection("a"), "a", id="drop"),
        pytest.param(lambda db: db.collection("b").truncate(), "b", id="truncate"),
        pytest.param(lambda db: db.admin.set_schema("b", {"properties": {"m": {"type": "string"}}}), "b", id="schema"),
        pytest.param(lambda db: db.admin.erase_history("a", "k"), "a", id="erasure"),
    ],
)
def test_a_transaction_that_cannot_have_its_state_fails(db, reader, change, table):
    reader.execute(BEGIN)
    assert sums(reader, "a") == [1]
    change(db)
    with pytest.raises(psycopg.errors.SerializationFailure):
        sums(reader, table)
    reader.execute(f"ROLLBACK; {BEGIN}")
    assert sums(reader, "c") == [1]


def test_a_cursor_keeps_the_state_beyond_the_commit(db, reader):
    reader.execute(f"{BEGIN}; DECLARE held CURSOR WITH HOLD FOR SELECT n FROM a; COMMIT")
    db.collection("a").put("k", {"n": 2})
    with pytest.raises(psycopg.NotSupportedError):  # the node would have to run its query again
        reader.execute("FETCH held", binary=True)
    assert reader.execute("FETCH held").fetchall() == [(1,)]


def test_it_is_listed_and_stopped_like_a_cursor(served, reader):
    reader.execute(f"{BEGIN}; SELECT 1")
    (listed,) = httpx.get(f"{served.endpoint}/query/running", timeout=60).json()["items"]
    assert (listed["query"], listed["state"]) == (BEGIN, "idle")
    with themis.connect(served.endpoint) as db:
        db.admin.stop_query(listed["query_id"])
    with pytest.raises(psycopg.errors.QueryCanceled):
        sums(reader, "a")


def test_it_counts_against_the_limit_of_cursors(served, reader):
    with ExitStack() as stack:
        for _ in range(CURSORS_MAX):
            stack.enter_context(psycopg.connect(served.url, autocommit=True)).execute(f"{BEGIN}; SELECT 1")
        with pytest.raises(psycopg.errors.InsufficientResources, match=r"query\.cursors_max"):
            reader.execute(f"{BEGIN}; SELECT 1")
    reader.execute(f"ROLLBACK; {BEGIN}")
    assert sums(reader, "a") == [1]


def test_sums_beside_transfers(served, db, namespace, reader):
    with themis.ThemisClient(served.endpoint, namespace=namespace) as client:
        check_repeatable_reads(client, reader, size=1200, sums=10)
