"""Under `ignoreErrors`, the first row that takes a unique value wins it, whatever other rows write to its document."""

from random import Random

import pytest

from server.tests.unit.coordinator.database import Database
from server.tests.unit.inprocess import InProcess

pytestmark = pytest.mark.medium

KEYS = "abcde"
OPTIONS = "OPTIONS {ignoreErrors: true}"


def applied_one_by_one(rows):
    """Return the numbers of the rows that set `plain` or take a free value."""
    first = {}
    return [
        at for at, (_, name, value) in enumerate(rows) if first.setdefault((name, value), at) == at or name == "plain"
    ]


@pytest.mark.parametrize(
    "text",
    [
        f"FOR r IN ROWS UPDATE r IN items {OPTIONS} RETURN r.at",
        f"FOR i IN 0..2 FOR at IN (FOR r IN SLICE(ROWS, 5 * i, 5) UPDATE r IN items {OPTIONS} RETURN r.at) RETURN at",
        f"FOR r IN ROWS UPSERT {{_key: r._key}} INSERT r UPDATE r IN items {OPTIONS} RETURN r.at",
        "FOR r IN ROWS INSERT r INTO items OPTIONS {ignoreErrors: true, overwriteMode: 'update'} RETURN r.at",
    ],
    ids=["update", "subquery", "upsert", "overwrite"],
)
async def test_rows_win_values_in_their_order(text):
    random = Random(1)
    async with InProcess() as node:
        db = Database(node)
        await db.unique("items", "x")
        await db.unique("items", "y")
        for _ in range(6):
            await db.transact({f"items/{key}": {"x": key, "y": key} for key in KEYS})
            rows = [(key, name, random.randrange(3)) for key in KEYS for name in ("x", "y", "plain")]
            random.shuffle(rows)
            given = [{"_key": key, name: value, "at": at} for at, (key, name, value) in enumerate(rows)]

            output = await db.query(text.replace("ROWS", str(given)))

            assert output.rows == applied_one_by_one(rows), rows
