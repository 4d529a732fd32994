"""The tables of SQL under row policies and hidden fields."""

from __future__ import annotations

from contextlib import suppress
from pathlib import Path
from typing import Any

import psycopg
import pyarrow.parquet as pq
import pytest

from server.tests import restricted_reads as reads
from server.tests.access_client import Caller, outcome, urn
from server.tests.confinement import need_confinement
from server.tests.integration.access.tenants import Tenants
from server.tests.process import Node
from server.tests.restricted_reads import MASKED, OWN
from tools.waiting import wait_for

pytestmark = pytest.mark.medium
STATEMENTS = [
    "SELECT * FROM people ORDER BY _key",
    "SELECT count(*), sum(n) FROM people",
    "SELECT email FROM people",
    "SELECT nn FROM people",
    "SELECT * FROM payroll",
    "SELECT * FROM payrol",
    "SELECT table_name, column_name, data_type FROM information_schema.columns ORDER BY ALL",
    "SHOW TABLES",
]
ON_THE_PORT = [
    *STATEMENTS[:6],
    'SELECT "EMAIL" FROM people',
    'SELECT "N" + true FROM people',
    'TABLE "Payroll"',
    'TABLE "PEOPLE"',
    "SELECT table_name, column_name, udt_name FROM information_schema.columns WHERE table_schema = 'public'",
]


def put(root: Caller, namespace: str, collection: str, documents: dict[int, dict[str, Any]]) -> None:
    items = [{"urn": urn(namespace, n, collection), "doc": one} for n, one in documents.items()]
    root.ok("POST", "/batch/put", {"items": items})


def seen(caller: Caller, namespace: str, text: str) -> Any:
    body = caller("POST", "/query/sql", {"namespace": namespace, "query": text}).json()
    if "results" not in body:
        return body["code"], body["detail"].replace(f"the namespace {namespace}", "its own namespace")
    return body["columns"], body["results"], body["extra"]["stats"]["documents_scanned"]


def seen_on_the_port(node: Node, caller: Caller, namespace: str, text: str) -> Any:
    url = f"postgresql://{caller.name}:{caller.token}@127.0.0.1:{node.settings['postgres.port']}/{namespace}"
    with psycopg.connect(url) as connection:
        try:
            cursor = connection.execute(text.encode())
        except psycopg.Error as error:
            return error.sqlstate, str(error)
        return [(one.name, one.type_display) for one in cursor.description or ()], cursor.fetchall()


def test_callers_that_take_turns_each_get_their_own_table(tenants: Tenants) -> None:
    need_confinement()
    reads.fill(tenants.root, "articles")
    for caller, visible in reads.callers_of(tenants.root, "articles"):
        reads.check_tables(caller, "articles", visible)


def test_hidden_rows_fields_and_collections_change_no_answer_type_name_or_error(tenants: Tenants, node: Node) -> None:
    need_confinement()
    root, visible = tenants.root, {n: {"tenant": "t1", "n": n} for n in range(5)}
    put(root, "alone", "people", visible)
    put(root, "among", "people", {n: one | {"email": "e"} for n, one in visible.items()})
    hidden = {n: {"tenant": "t2", "n": "text", "N": 1, f"secret{n % 9}": 1} for n in range(5, 1200)}
    put(root, "among", "people", hidden)
    for name in ("payroll", "PEOPLE"):
        put(root, "among", name, {1: {"salary": 1}})
    schemas = {"alone": {"tenant": {"type": "string"}}, "among": {"tenant": {"type": "string"}, "email": {}}}
    for namespace, properties in schemas.items():
        root.ok("PUT", f"/namespaces/{namespace}/collections/people/schema", {"schema": {"properties": properties}})
    assert seen(root, "among", "SELECT count(*) AS n FROM people_2")[1] == [{"n": 1200}]  # it has a table file now

    callers = {namespace: root.restricted({"people": MASKED}, namespace, tenant="t1") for namespace in schemas}
    alone, among = [[seen(caller, name, text) for text in STATEMENTS] for name, caller in callers.items()]
    assert among == alone
    assert [row["n"] for row in among[0][1]] == list(visible)
    assert [isinstance(one[0], str) for one in among] == [False, False, True, True, True, True, False, False]

    alone, among = [[seen_on_the_port(node, one, name, text) for text in ON_THE_PORT] for name, one in callers.items()]
    assert among == alone
    assert [state for state, _ in among[2:-1]] == ["42703"] * 2 + ["42P01"] * 2 + ["42703"] * 2 + ["42P01"] * 2


def test_hidden_values_change_no_decimal_time_or_struct_and_no_rows_give_an_empty_report(tenants: Tenants) -> None:
    need_confinement()
    root, nested = tenants.root, {"type": "object", "properties": {"fee": {"type": "number"}}}
    own = {"tenant": "t1", "price": 0.5, "at": "2026-03-01T12:00:00Z", "terms": {"fee": 1.5}, "email": {"fee": 1}}
    other = {"tenant": "t2", "price": 0.125, "at": "2026-03-01T12:00:00.000000001Z", "terms": {"other": 1}}
    put(root, "shaped", "people", {1: own, 2: other})
    schema = {"properties": {"terms": nested, "email": nested}}
    root.ok("PUT", "/namespaces/shaped/collections/people/schema", {"schema": schema})
    first, new = [root.restricted({"people": MASKED}, "shaped", tenant=name) for name in ("t1", "t3")]
    columns = seen(first, "shaped", "SELECT * EXCLUDE (_key, _id, _ref, tenant) FROM people")[0]
    assert {one["name"]: one["type"] for one in columns} == {
        "terms": "STRUCT(fee DECIMAL(18,1))",
        "at": "TIMESTAMP WITH TIME ZONE",
        "price": "DECIMAL(18,1)",
    }
    report = "SELECT date_trunc('day', \"at\"), sum(price), max({}.fee) AS fee FROM people GROUP BY 1"
    hidden, absent = [seen(new, "shaped", report.format(name)) for name in ("email", "nowhere")]
    assert hidden == absent
    assert hidden[1] == []


def test_a_changed_role_changes_the_table_at_once(tenants: Tenants) -> None:
    need_confinement()
    root = tenants.root
    put(root, "shop", "notes", {n: {"tenant": f"t{n % 3}"} for n in range(9)})
    ann, text = root.restricted({"notes": OWN}, tenant="t1"), "SELECT DISTINCT tenant FROM notes"
    assert seen(ann, "shop", text)[1] == [{"tenant": "t1"}]
    root.ok("PUT", f"/access/users/{ann.name}/attributes", {"attributes": {"tenant": "t2"}})
    assert seen(ann, "shop", text)[1] == [{"tenant": "t2"}]


def test_a_collection_that_a_caller_only_writes_is_no_table(tenants: Tenants) -> None:
    need_confinement()
    put(tenants.root, "shop", "inbox", {1: {"text": "secret"}})
    caller = tenants.root.restricted({"inbox": {"allow": ["insert"]}, "docs": {"allow": ["read"]}})
    assert outcome(caller("POST", "/query/sql", {"namespace": "shop", "query": "FROM inbox"})) == "query_invalid"
    assert seen(caller, "shop", "SHOW TABLES")[1] == [{"name": "docs"}]


def files_with(node: Node, text: str, pattern: str = "*[0-9a-f][0-9a-f]") -> list[Path]:
    found = []
    for path in (node.data / "columns").glob(pattern):
        with suppress(OSError):  # it has just gone
            found += [path.with_suffix("")] * (text in str(pq.read_table(path.with_suffix("")).to_pydict()))
    return found


@pytest.mark.parametrize("is_indexed", [False, True])
def test_a_table_file_of_a_restriction_shows_no_hidden_write(tenants: Tenants, node: Node, is_indexed: bool) -> None:
    need_confinement()
    root, namespace, size = tenants.root, f"large{is_indexed}".lower(), 4400 if is_indexed else 1200
    documents = {n: {"tenant": f"t{n % 4}", "n": n, "own": f"{namespace}-{n}.", "email": "zqx"} for n in range(size)}
    put(root, namespace, "people", documents)
    if is_indexed:
        root.ok("POST", path := f"/namespaces/{namespace}/collections/people/indexes", {"fields": ["tenant"]})
        wait_for(lambda: all(one["state"] == "ready" for one in root.ok("GET", path)["items"]), "the index")
    ann = root.restricted({"people": MASKED}, namespace, tenant="t1")

    def unordered(consistency: str) -> Any:
        text = "SELECT list(p::text), min(stats(n)::text), min(stats(_key)::text) FROM people p"
        body = {"namespace": namespace, "query": text, "options": {"consistency": consistency}}
        return ann.ok("POST", "/query/sql", body)["results"]

    def has_table_file() -> list[Path]:
        return unordered("eventual") and files_with(node, f"{namespace}-5.", "*.note")

    (file,) = wait_for(has_table_file, "the table file")
    assert (files_with(node, "zqx", file.name), files_with(node, "t2", file.name)) == ([], [])
    changes = [{2: {"tenant": "t2"}}, {9: documents[9] | {"email": "new"}}, {1: {"tenant": "t0"}, 6: {"tenant": "t1"}}]
    for written in changes:
        put(root, namespace, "people", written)
        assert unordered("strong") == unordered("snapshot")  # the latter has no table file
    assert has_table_file() == [file]

    root.ok("POST", "/batch/delete", {"urns": [urn(namespace, 5, "people")]})
    erased = {"collection": "people", "key": urn(namespace, 5, "people").rpartition(":")[2]}
    root.ok("POST", f"/namespaces/{namespace}/history/erase", erased)
    wait_for(lambda: not files_with(node, f"{namespace}-5."), "the erasure")
