"""The audit events of every operation, refused or not, have their request and the namespace that it names."""

from __future__ import annotations

from contextlib import ExitStack
from functools import partial
from typing import Any

import pytest

from server.tests.integration.access.requests import Stage
from server.tests.integration.access.tenants import Request, Tenants, send
from server.tests.integration.access.walk import TABLE, error_of
from tools.waiting import wait_for

_OTHER_NAMESPACES = {"createNamespace": "spare", "dropNamespace": "spare"}


def _recorded(tenants: Tenants, caller: str, operation_id: str, made: Request) -> list[dict[str, Any]]:
    """Send a request, and return its events."""
    reply = send(tenants.port, tenants[caller], operation_id, made)
    latest = tenants.root.ok("GET", "/access/audit?limit=20")["items"]
    assert all(one.get("request_id") for one in latest if one["kind"] == "refused")
    events = [one for one in latest if one.get("request_id") == reply.header("x-request-id")]
    for event in events:
        assert (event["operation"], event["address"]) == (operation_id, "127.0.0.1")
        # A batch reports a refusal in an item, and a query as a collection that it does not find.
        is_wrapped = error_of(reply) and (reply.status == 200 or error_of(reply) == "query_invalid")
        assert event["status"] in ((403, 404) if is_wrapped else (reply.status,))
    return events


@pytest.mark.parametrize("operation_id", [name for name, row in TABLE.items() if set(row.values()) != {"ok"}])
def test_every_event_has_its_request_and_its_namespace(tenants: Tenants, operation_id: str) -> None:
    row = TABLE[operation_id]
    with ExitStack() as cleanup:
        made = Stage(tenants, tenants["writer"], cleanup).request(operation_id)
        names_shop = "shop" in repr((made.at, made.query, made.body))
        namespace = _OTHER_NAMESPACES.get(operation_id, "shop" if names_shop else None)
        events = []
        for caller in ("guest", "reader", "admin", "neighbor", "foreigner"):
            # Another user's import looks absent before any role is asked for.
            if row[caller] == "403" or (row[caller] == "absent" and namespace and "import_id" not in made.at):
                attempt = partial(_recorded, tenants, caller, operation_id, made)
                refusals = wait_for(attempt, f"a refusal of {caller} within the log's rate limit", 5, 0.2)
                assert {one["kind"] for one in refusals} == {"refused"}, caller
                events += refusals
        events += _recorded(tenants, "cluster", operation_id, made)
    if namespace is not None:
        assert {one.get("namespace") for one in events} <= {namespace}
