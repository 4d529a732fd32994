"""Saved queries by GET, and the tokens that can do nothing else."""

from __future__ import annotations

import base64
import csv
import io
import re
from concurrent.futures import ThreadPoolExecutor
from typing import Any
from urllib.parse import urlencode

import pytest

from server.tests.access_client import REVOCATIONS, Caller, outcome
from server.tests.conformance import operations
from server.tests.integration.access.tenants import MARKER, Tenants
from server.tests.process import Node
from tools.waiting import wait_for

QUERIES = "/namespaces/shop/queries"
ROWS = f"{QUERIES}/report/rows.json"
CSV = f"{QUERIES}/report/rows.csv"


def save(tenants: Tenants, text: str, name: str = "report", **members: Any) -> None:
    tenants["writer"].ok("PUT", f"{QUERIES}/{name}", {"query": text, **members})


def issue(user: Caller, **members: Any) -> Caller:
    return user.new_token(user.name, namespaces=["shop"], saved_query="report", **members)


def test_it_works_in_the_url_and_in_headers_and_is_never_logged(tenants: Tenants, node: Node) -> None:
    save(tenants, "FOR d IN docs LIMIT 1 RETURN {of: d.of}")
    holder, nobody = issue(tenants["reader"]), tenants["nobody"]
    basic = base64.b64encode(f"any:{holder.token}".encode()).decode()

    assert holder.ok("GET", ROWS) == {"results": [{"of": MARKER}], "warnings": []}
    assert nobody("GET", f"{CSV}?token={holder.token}").text == f"of\r\n{MARKER}\r\n"
    assert nobody("GET", CSV, Authorization=f"Basic {basic}").headers["Cache-Control"] == "no-store"
    assert outcome(nobody("GET", CSV, Authorization=f"Basic {basic}")) == 200

    escaped = holder.token.replace("-", "%2D", 2)
    assert outcome(nobody("GET", f"{CSV}?%74oken={escaped}&@a=1")) == "forbidden"
    wait_for(lambda: "rows.csv" in tenants.root("GET", "/access/audit").text, "the refusal in the audit log")
    assert holder.token[-30:] not in node.output() + tenants.root("GET", "/access/audit").text


def test_no_other_operation_accepts_it(tenants: Tenants) -> None:
    save(tenants, "RETURN 1")
    holder = issue(tenants.root)
    holder.ok("GET", ROWS)

    accepted = {
        name
        for name, operation in operations().items()
        if operation.spec["x-themis-access"]["role"] != "public"
        and holder(operation.method, re.sub(r"\{\w+\}", "shop", operation.path)).status_code != 401
    }

    assert accepted == {"getSavedQueryJson", "getSavedQueryCsv"}
    assert tenants["nobody"]("GET", f"/query?db=shop&q=SHOW+DATABASES&p={holder.token}").status_code == 401


def test_it_runs_only_its_query_with_its_parameters(tenants: Tenants) -> None:
    for name in ("report", "twin"):
        save(tenants, "RETURN [@customer, @year]", name, params={"customer": "ann", "year": 2025})
    holder = issue(tenants.root, query_parameters=["year"])

    assert holder.ok("GET", f"{ROWS}?@year=2026")["results"] == [["ann", 2026]]
    assert outcome(holder("GET", f"{ROWS}?@customer=bob")) == "forbidden"
    assert {outcome(holder("GET", f"{QUERIES}/{name}/rows.csv")) for name in ("twin", "absent")} == {"forbidden"}
    assert outcome(holder("GET", ROWS.replace("shop", "rival"))) == "namespace_not_found"


def test_an_edit_of_the_query_ends_it(tenants: Tenants) -> None:
    save(tenants, "RETURN @a", params={"a": 1})
    holder = issue(tenants["reader"])

    save(tenants, "RETURN @a", params={"a": 1}, title="Another title", view="chart")
    assert outcome(holder("GET", ROWS)) == 200
    for text, value in (("RETURN @a", 2), ("RETURN [@a, docs]", 1)):
        save(tenants, text, params={"a": value})
        assert "has changed" in holder("GET", ROWS).json()["detail"]


@pytest.mark.parametrize("revoked", REVOCATIONS)
def test_it_ends_with_the_rights_of_its_user(tenants: Tenants, revoked: str) -> None:
    save(tenants, "RETURN 1")
    holder = issue(tenants.root.new_user("reader shop"))
    holder.ok("GET", ROWS)

    tenants.root.ok("DELETE", REVOCATIONS[revoked](holder))

    assert holder("GET", ROWS).status_code == (403 if revoked == "grant" else 401)


def test_an_expired_one_names_its_remedy(tenants: Tenants) -> None:
    save(tenants, "RETURN 1")
    holder = issue(tenants["reader"], ttl_s=1)

    wait_for(lambda: holder("GET", ROWS).status_code == 401, "the expiry")

    assert "create a new one for the saved query" in holder("GET", ROWS).text


def test_a_revocation_ends_a_request_that_is_running(tenants: Tenants) -> None:
    save(tenants, "RETURN SLEEP(20)")
    holder = issue(tenants["reader"])
    with ThreadPoolExecutor() as pool:
        running = pool.submit(holder, "GET", ROWS)
        wait_for(lambda: "SLEEP" in tenants.root("GET", "/query/running").text, "the query")

        tenants.root.ok("DELETE", f"/access/tokens/{holder.token_id}")

        assert outcome(running.result()) == "unauthenticated"


def test_a_url_takes_no_other_token(tenants: Tenants) -> None:
    response = tenants["nobody"]("GET", f"{ROWS}?token={tenants.root.token}")

    assert response.status_code == 401
    assert "only a token for one saved query" in response.text


def test_what_cannot_be_issued(tenants: Tenants) -> None:
    save(tenants, "RETURN LENGTH(@@c)", params={"@c": "docs"})
    valid = {"namespaces": ["shop"], "saved_query": "report"}

    for caller, body, code in (
        ("foreigner", valid, "namespace_not_found"),
        ("narrowed", valid, "forbidden"),
        ("reader", valid | {"saved_query": "absent"}, "saved_query_not_found"),
        ("reader", valid | {"query_parameters": ["typo"]}, "invalid_body"),
        ("reader", valid | {"query_parameters": ["@c"]}, "invalid_body"),
        ("reader", {"saved_query": "report"}, "invalid_body"),
        ("reader", {"query_parameters": ["a"]}, "invalid_body"),
    ):
        assert outcome(tenants[caller]("POST", "/access/tokens", body)) == code, body


def test_a_get_request_never_writes(tenants: Tenants) -> None:
    for text in ("INSERT {} INTO docs", "LET unused = (INSERT {} INTO fresh) RETURN 1"):
        save(tenants, text)
        before = tenants.state()

        assert outcome(tenants.root("GET", ROWS)) == "query_invalid"
        assert tenants.state() == before


def test_parameters_have_the_types_of_their_saved_values(tenants: Tenants) -> None:
    save(tenants, "RETURN [@s, @n, @b, @a, @x]", params={"s": "", "n": 0, "b": True, "a": [], "x": None})
    given = {"@s": '007" ä&', "@n": "-1.5", "@b": "false", "@a": '["x"]', "@x": "{}"}

    assert tenants.root.ok("GET", f"{ROWS}?{urlencode(given)}")["results"] == [['007" ä&', -1.5, False, ["x"], {}]]
    for wrong in (
        "@n=x",
        "@n=null",
        "@n=",
        '@n=1,"s":2',
        "@n=1e999",
        f"@n={10**30}",
        "@b=1",
        "@a={}",
        "@typo=1",
        "n=1",
        "@n=1&@n=2",
    ):
        assert outcome(tenants.root("GET", f"{ROWS}?{wrong}")) == "invalid_parameter", wrong


def test_csv_has_every_column_and_no_formula(tenants: Tenants) -> None:
    rows = [{"a": "=1+1", "=b": -5}, {"a": 'x,"y"\nü', "c": {"d": [True]}}, {"a": " @sum", "c": None}, "-x"]
    save(tenants, "FOR r IN @rows RETURN r", params={"rows": rows})

    assert list(csv.reader(io.StringIO(tenants.root("GET", CSV).text))) == [
        ["a", "'=b", "c", "value"],
        ["'=1+1", "-5", "", ""],
        ['x,"y"\nü', "", '{"d":[true]}', ""],
        ["' @sum", "", "", ""],
        ["", "", "", "'-x"],
    ]


def test_a_result_is_whole_or_an_error(tenants: Tenants) -> None:
    save(tenants, "FOR i IN 1..@n RETURN i", params={"n": 100_000})
    holder = issue(tenants["reader"], query_parameters=["n"])

    assert holder.ok("GET", ROWS)["results"] == list(range(1, 100_001))
    assert outcome(holder("GET", f"{ROWS}?@n=900000")) == "query_limit"
    wait_for(lambda: not tenants.root.ok("GET", "/query/running")["items"], "the cursor to be closed")
