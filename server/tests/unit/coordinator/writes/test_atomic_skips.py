"""In an atomic statement, a row that `ignoreErrors` skips must violate its constraint at the commit."""

from itertools import count

import pytest

from server.tests.unit.coordinator.database import Database, is_commit
from server.tests.unit.gateway.references import RESTRICT, foreign_key
from server.tests.unit.inprocess import InProcess
from themis_server.query.commit import read_set
from themis_server.query.commit.reads import READS_MAX
from themis_server.worker.protocol.write_messages import RequirementsRequest

pytestmark = pytest.mark.medium

TAKEN_VALUE = "INSERT {n: 1} INTO children"
MISSING_PARENT = "INSERT {n: 2, up: 'q'} INTO children"
RESTRICTED = "REMOVE 'p' IN parents"


def is_inspection(request) -> bool:
    return isinstance(request, RequirementsRequest)


@pytest.mark.parametrize(
    ("write", "moment", "concurrent", "written"),
    [
        (TAKEN_VALUE, (is_commit, 2), {"children/c": None}, 1),
        (TAKEN_VALUE, (is_commit, 2), {"children/c": {"n": 1}}, 0),
        (TAKEN_VALUE, (is_inspection, 1), {"children/c": None}, 1),
        (MISSING_PARENT, (is_commit, 2), {"parents/q": {}}, 1),
        (MISSING_PARENT, (is_commit, 2), {"parents/r": {}}, 0),
        (RESTRICTED, (is_commit, 3), {"children/c": None}, 1),
        (RESTRICTED, (is_commit, 3), {"children/d": {"n": 5}}, 0),
    ],
)
async def test_a_row_is_written_if_the_cause_of_its_violation_goes_first(write, moment, concurrent, written):
    (matches, nth), seen = moment, count(1)
    async with InProcess() as node:
        db = Database(node)
        await db.unique("children", "n")
        await db.define("children", foreign_key("up", "parents", RESTRICT))
        await db.transact({"parents/p": {}, "children/c": {"n": 1, "up": "p"}, "log/first": {}})

        async def interfere(request):
            if matches(request) and next(seen) == nth:
                await db.transact(concurrent)

        text = f"LET done = ({write} OPTIONS {{ignoreErrors: true}} RETURN 1) INSERT {{}} INTO log RETURN LENGTH(done)"
        output = await db.query(text, on_request=interfere, validates_reads=True)

        assert next(seen) > nth
        assert (output.rows, output.warnings, len(await db.rows("log"))) == ([written], [], 2)


@pytest.mark.parametrize("reads_max", [5, READS_MAX])
async def test_the_first_row_with_a_free_value_and_a_parent_is_written(monkeypatch, reads_max):
    monkeypatch.setattr(read_set, "READS_MAX", reads_max)
    async with InProcess() as node:
        db = Database(node)
        await db.unique("children", "n")
        await db.define("children", foreign_key("up", "parents", RESTRICT))
        await db.transact({"parents/p0": {}} | {f"children/c{n}": {"n": n} for n in range(8)})
        text = "FOR i IN 0..59 INSERT {n: i % 11, up: CONCAT('p', i % 2)} INTO children OPTIONS {ignoreErrors: true}"

        output = await db.query(f"{text} RETURN i", validates_reads=True)

        assert (output.rows, output.warnings) == ([8, 10, 20], [])
