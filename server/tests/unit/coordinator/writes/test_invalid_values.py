"""A statement that writes fails where a read would replace a value by null, inline and in a worker."""

import pytest
import pytest_asyncio

from server.tests.unit.coordinator.database import Database
from server.tests.unit.coordinator.open_transaction import Tx
from server.tests.unit.coordinator.query_cluster import five_nodes
from server.tests.unit.query.helpers import people, run_query
from themis_server.errors import ThemisServerError
from themis_server.query.errors import Number, QueryError

pytestmark = pytest.mark.medium

SESSIONS = {"old": {"until": "2001-01-01", "n": 1}, "odd": {"until": "31.12.2099", "n": 0}}
INVALID = [
    "FOR s IN sessions FILTER DATE_TIMESTAMP(s.until) < DATE_NOW() REMOVE s IN sessions",
    "FOR s IN sessions UPDATE s WITH {until: DATE_ISO8601(s.until)} IN sessions",
    "FOR s IN sessions UPDATE s WITH {n: 1 / s.n} IN sessions OPTIONS {ignoreErrors: true}",
    "FOR s IN sessions COLLECT AGGREGATE total = SUM(s.until) INSERT {total} INTO sessions",
    "INSERT {n: SQRT(-1)} INTO sessions",
    "UPDATE 'odd' WITH {n: 2} IN sessions RETURN DATE_YEAR(NEW.until)",
]


@pytest_asyncio.fixture(scope="module", loop_scope="module")
async def node(tmp_path_factory):
    async with five_nodes(tmp_path_factory.mktemp("workers")) as (_, nodes):
        await Database(nodes[0].node).transact({f"sessions/{key}": one for key, one in SESSIONS.items()})
        yield nodes[0]


@pytest.mark.asyncio(loop_scope="module")
@pytest.mark.parametrize("text", INVALID)
async def test_an_invalid_value_fails_a_query_a_script_and_a_statement_of_a_transaction(node, text):
    script = f"INSERT {{}} INTO sessions; {text}"
    for run in (
        lambda: node.run(text),
        lambda: node.run(text, validates_reads=True, atomic=True),
        lambda: node.run(script, validates_reads=True, atomic=True, is_script=True),
        lambda: Tx(node).query(text),
    ):
        with pytest.raises(ThemisServerError, match="does not go on with null"):
            await run()
    assert await Database(node.node).rows("sessions") == SESSIONS


@pytest.mark.asyncio(loop_scope="module")
async def test_a_read_in_a_transaction_only_warns(node):
    assert await Tx(node).write("sessions/new", {}).query("RETURN 1 / 0") == [None]


@pytest.mark.parametrize(
    "guarded",
    [
        "FOR p IN people FILTER p.age != null FILTER 62 / p.age == 2",
        "FOR p IN people LET share = p.age ? 62 / p.age : 0 FILTER share == 2",
        "FOR c IN cities FOR p IN people FILTER p.city == c._key FILTER 62 / p.age == 2",
    ],
)
@pytest.mark.parametrize("has_indexes", [False, True])
def test_a_guard_keeps_an_invalid_value_from_failing_a_write(guarded, has_indexes):
    found = run_query(f"{guarded} REMOVE p IN people RETURN OLD._key", people(has_indexes=has_indexes))
    assert (found.rows, found.warnings) == (["alice"], [])


def test_a_warning_that_replaces_no_value_fails_a_write_only_on_request():
    text = "INSERT {checked: WARN(false, 'look')} INTO people RETURN NEW.checked"
    assert run_query(text)[:2] == ([False], [Number.WARNING_RAISED])
    with pytest.raises(QueryError, match="look"):
        run_query(text, fail_on_warning=True)
