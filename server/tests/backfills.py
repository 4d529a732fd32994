"""A backfill with every kind of default and constraint, and an application that does not know its attributes."""

from __future__ import annotations

import random
import threading
from collections import Counter
from itertools import count
from uuid import uuid4

import pytest

from server.tests.schema_changes import checked_state
from themis import NotFound, ThemisClient, ThemisError

ACCOUNTS = {
    "name": "accounts",
    "schema": {
        "schema": {
            "required": ["team", "token", "number", "created", "level"],
            "properties": {"team": {"default": "all"}, "level": {"default": 1}, "number": {"type": "integer"}},
        },
        "generated": {"token": "uuid", "number": "sequence:accounts", "created": "now"},
        "foreign_keys": [{"name": "team", "fields": ["team"], "references": "teams"}],
    },
    "indexes": [
        {"name": "token", "fields": ["token"], "unique": True},
        {"name": "number", "fields": ["number"], "unique": True},
        {"name": "mail", "fields": ["team", "mail"], "unique": True},
        {"name": "level", "fields": ["level"], "scope": "global"},
    ],
}
_INCREMENT = "FOR a IN accounts FILTER a._key == @key UPDATE a WITH {writes: a.writes + 1} IN accounts"


def fill_accounts(db: ThemisClient, size: int) -> None:
    db.collection("teams").put("all", {})
    db.collection("accounts").put_many({str(n): {"mail": str(n), "writes": 0} for n in range(size)})


def keep_writing(db: ThemisClient, size: int, written: Counter[str], stop: threading.Event) -> None:
    """Write in every way, and count the writes of each document in it and in `written`."""
    accounts, choice = db.collection("accounts"), random.Random(0)
    for step in count():
        if stop.is_set():
            return
        key = f"new{step}" if step % 6 == 5 else str(choice.randrange(size))
        writes = written[key] + 1
        match step % 6:
            case 0:
                accounts.patch(key, {"writes": writes})
            case 1:
                # Without a key, the client does not retry a write query whose node is killed.
                db.with_options(query_idempotency_key=str(uuid4())).query(_INCREMENT, {"key": key})
            case 2:
                accounts.update(key, inc={"writes": 1})
            case 3:
                db.run_transaction(lambda tx, key=key, n=writes: tx.collection("accounts").patch(key, {"writes": n}))
            case _:
                accounts.put(key, {"mail": key, "writes": writes})
        written[key] = writes


def announces_only_what_holds(db: ThemisClient) -> bool:
    """Check that the documents have what the schema requires, and return whether that is anything."""
    try:
        required = db.get_schema("accounts").schema["required"]
    except NotFound:
        return False
    lacking = "FOR a IN accounts FILTER @names[* RETURN a[CURRENT]] ANY == null LIMIT 1 RETURN a"
    assert list(db.query(lacking, {"names": required})) == []
    return bool(required)


def assert_backfilled(db: ThemisClient, written: Counter[str]) -> None:
    rows = {row["_key"]: row for row in db.query("FOR a IN accounts RETURN a")}
    assert written
    assert {key: row["writes"] for key, row in rows.items() if row["writes"]} == written
    assert {(row["team"], row["level"], row["created"][:2]) for row in rows.values()} == {("all", 1, "20")}
    assert len({row["token"] for row in rows.values()}) == len({row["number"] for row in rows.values()}) == len(rows)
    assert checked_state(db, "accounts") == "valid"
    assert list(db.query("FOR a IN accounts FILTER a.level == 1 COLLECT WITH COUNT INTO n RETURN n")) == [len(rows)]
    for index in db.list_indexes("accounts"):
        assert db.verify_index("accounts", index.name).sound, index.name
    for name in ("token", "number", "mail"):
        lookup = f"FOR a IN accounts FILTER a.team == 'all' AND a.{name} == @value RETURN a._key"
        assert list(db.query(lookup, {"value": rows["0"][name]})) == ["0"]
        with pytest.raises(ThemisError, match="accounts/0 already has"):
            db.collection("accounts").put("twin", {name: rows["0"][name]})
    with pytest.raises(ThemisError, match="still refers to it"):
        db.collection("teams").delete("all")
