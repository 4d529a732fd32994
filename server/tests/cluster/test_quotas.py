"""Quotas and the audit log across three nodes."""

from __future__ import annotations

import itertools
from contextlib import ExitStack

from server.tests.access_client import enforce, outcome, urn
from server.tests.cluster.harness import Cluster, client

QUOTA = "/access/quotas/shop"


def test_quotas_and_the_audit_log_span_the_nodes(own_cluster: Cluster) -> None:
    with ExitStack() as stack:
        clients = [stack.enter_context(client(node)) for node in own_cluster.nodes]
        root = enforce(clients[0])
        callers = first, second, third = [root.at(http) for http in clients]

        def set_quota(**limits: int) -> None:
            for caller in callers:  # each node has applied its own change when it responds
                caller.ok("PUT", QUOTA, limits)

        def put(number: int, collection: str = "docs") -> int | str:
            return outcome(callers[number % 3]("PUT", f"/entity/{urn('shop', number, collection)}", {"t": "x" * 980}))

        set_quota(stored_bytes=50_000, collections=3)
        assert [put(number, f"c{number}") for number in range(1, 5)] == [201, 201, "quota_exceeded", "quota_exceeded"]
        refused = next(number for number in itertools.count(100) if put(number) != 201)
        assert put(refused) == "quota_exceeded"
        quotas = [caller.ok("GET", QUOTA) for caller in callers]
        (stored,) = {quota["usage"]["stored_bytes"] for quota in quotas}
        assert 49_000 < stored < 62_500
        first.ok("POST", "/batch/delete", {"urns": [urn("shop", number) for number in range(100, 120)]})
        assert [put(number) for number in (200, 201, 202)] == [201] * 3
        third.ok("PUT", QUOTA, {"stored_bytes": 1 << 20, "remove": ["collections"]})
        lines = "\n".join([f"cpu,host=h{host} v={n} {n}" for host in range(20) for n in range(100)])
        before = third.ok("GET", QUOTA)["usage"]["stored_bytes"]
        first.ok("POST", "/write?db=shop", lines.encode())  # the raised quota holds at once
        assert 32_000 < second.ok("GET", QUOTA)["usage"]["stored_bytes"] - before < 40_000

        # A query with fragments on all nodes counts only on the node that received it.
        set_quota(requests_per_s=1, concurrent_queries=1)
        scan = "FOR d IN docs FILTER d.of RETURN d.of"
        assert all(["cursor" in caller.query(scan, batch_size=1).json() for caller in callers])
        assert first.ok("GET", QUOTA)["usage"]["concurrent_queries"] == 0  # their cursors are idle

        events, query = [], "/access/audit?operation=setQuota&limit=2"
        page = second.ok("GET", query)
        while "next_page" in page:
            events += page["items"]
            page = third.ok("GET", f"{query}&page={page['next_page']}")
        ids = [node.id for node in own_cluster.nodes]
        assert [event["node_id"] for event in events + page["items"]][::-1] == [*ids, ids[2], *ids]
        assert first.ok("GET", "/access/audit/verification")["intact"]

        own_cluster.kill(own_cluster.nodes[2])
        assert first.ok("GET", query)["missing"] == [ids[2]]
        verification = first.ok("GET", "/access/audit/verification")
        assert (verification["intact"], verification["missing"]) == (False, [ids[2]])
