"""The tables of SQL under row policies and hidden fields."""

from __future__ import annotations

from typing import Any

import pytest

from server.tests import restricted_reads as reads
from server.tests.access_client import Caller, outcome, urn
from server.tests.confinement import need_confinement
from server.tests.integration.access.tenants import Tenants
from server.tests.restricted_reads import MASKED, OWN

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


def put(root: Caller, namespace: str, collection: str, documents: dict[int, dict[str, Any]]) -> None:
    items = [{"urn": urn(namespace, n, collection), "doc": one} for n, one in documents.items()]
    root.ok("POST", "/batch/put", {"items": items})


def seen(caller: Caller, namespace: str, text: str) -> Any:
    body = caller("POST", "/query/sql", {"namespace": namespace, "query": text}).json()
    if "results" not in body:
        return body["code"], body["detail"].replace(f"the namespace {namespace}", "its own namespace")
    return body["columns"], body["results"], body["extra"]["stats"]["documents_scanned"]


def test_callers_that_take_turns_each_get_their_own_table(tenants: Tenants) -> None:
    need_confinement()
    reads.fill(tenants.root, "articles")
    for caller, visible in reads.callers_of(tenants.root, "articles"):
        reads.check_tables(caller, "articles", visible)


def test_hidden_rows_fields_and_collections_change_no_answer_type_name_or_error(tenants: Tenants) -> None:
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
