"""Access control across nodes: a change made on one holds on the others, and calls between them carry the caller."""

from __future__ import annotations

from functools import partial
from pathlib import Path

import httpx

from server.tests.access_client import REVOCATIONS, Caller, enforce, outcome, urn
from server.tests.cluster.harness import Cluster, client, join_token, newcomer
from server.tests.integration.access.tenants import SETTINGS, Tenants
from server.tests.integration.access.walk import TABLE, Walk
from tools.cluster import process
from tools.matrices import is_sampled
from tools.waiting import wait_for

_CARRY_THE_CALLER = ("queryAql", "queryNext", "queryClose", "queryStop", "getImport")
_NOT_FORWARDED = ("getExport", "cancelExport")
"""Only the node that created an export knows it."""


def test_grants_and_revocations_hold_on_every_node(own_cluster: Cluster) -> None:
    first, second, third = own_cluster.nodes
    with client(first) as here, client(second) as there, client(third) as elsewhere:
        root = enforce(here)
        bob = root.new_user("writer shop")
        for revocation in REVOCATIONS.values():
            ann = root.new_user("reader shop").at(there)
            assert ann.ok("GET", f"/entity/{urn('shop')}") == {"of": "shop"}
            text = f"FOR d IN docs FILTER d.of RETURN DOCUMENT(CONCAT('{urn('bank')[:-4]}', '0000')).of || d.of"
            assert ann.query(text).json()["results"] == ["shop"] * 20
            assert root.query(text).json()["results"] == ["bank"] * 20
            path = "/query/cursor/" + ann.query(text, batch_size=1).json()["cursor"]
            assert outcome(bob.at(elsewhere)("POST", path, {})) == "cursor_not_found"
            assert ann.at(elsewhere).ok("POST", path, {})["results"] == ["shop"]
            feed = "/namespaces/shop/collections/docs/changes/stream?heartbeat_ms=20000"
            with there.stream("GET", feed, headers=ann.headers) as stream:
                assert stream.status_code == 200
                root.ok("DELETE", revocation(ann))
                assert b"event: problem" in stream.read()
            assert ann("GET", f"/entity/{urn('shop')}").status_code in (401, 403)
        role = root.new_role({"docs": {"allow": ["read"]}})
        member = root.new_user(f"{role} shop").at(there)
        path = "/query/cursor/" + member.query("FOR d IN docs RETURN d", batch_size=1).json()["cursor"]
        with there.stream("GET", feed, headers=member.headers) as stream:
            root.ok(
                "PUT", f"/namespaces/shop/roles/{role}", {"collections": {"docs": {"allow": ["read"], "hide": ["of"]}}}
            )
            assert b"have changed" in stream.read()
        assert outcome(member.at(elsewhere)("POST", path, {})) in ("forbidden", "cursor_not_found")
        assert member.ok("GET", f"/entity/{urn('shop')}") == {}
        path = "/imports/" + bob.ok("POST", "/imports", {"file_name": "a.csv", "size": 1})["import_id"]
        assert [outcome(one.at(there)("GET", path)) for one in (bob, root)] == [200, "import_not_found"]
        assert root.ok("GET", "/access/refusals")["items"]
        root.ok("PUT", "/access/mode", {"mode": "open"})


def test_an_end_user_travels_to_other_nodes(tmp_path: Path) -> None:
    """With one replica, most shards are on other nodes."""
    with Cluster.formed(tmp_path, replicas=1) as cluster:
        first, second, _ = cluster.nodes
        with client(first) as here, client(second) as there:
            root = enforce(here)
            items = [{"urn": urn("shop", n, "notes"), "doc": {"n": n, "odd": n % 2}} for n in range(40)]
            root.ok("POST", "/batch/put", {"items": items})
            role = root.new_role({"notes": {"allow": ["read"], "where": "doc.odd == @auth.odd"}})
            web = root.new_service(role)
            odd, even = web.acting(role, odd=1).at(there), web.acting(role, odd=0).at(there)
            text = "FOR d IN notes SORT d.n RETURN d.n"
            for caller, start in ((odd, 1), (even, 0)) * 3:
                assert caller.query(text).json()["results"] == list(range(start, 40, 2))
            path = "/query/cursor/" + odd.query(text, batch_size=1).json()["cursor"]
            assert [outcome(one.at(here)("POST", path, {})) for one in (even, odd)] == ["cursor_not_found", 200]
            root.ok("DELETE", f"/access/users/{web.name}/grants/{role}?namespace=shop&act_as=true")
            wait_for(lambda: outcome(odd("POST", path, {})) == "forbidden", "the revocation to arrive")


def test_forwarded_requests_follow_the_access_table(tmp_path: Path) -> None:
    """With one replica, most shards are on other nodes. So are the cursors and imports."""
    settings = {name: str(value) for name, value in SETTINGS.items()}
    of_tenants = [name for name, row in TABLE.items() if "absent" in row.values() and name not in _NOT_FORWARDED]
    with Cluster.formed(tmp_path, replicas=1, settings=settings) as cluster:
        first, second, _ = cluster.nodes
        with client(first) as here, client(second) as there:
            tenants = Tenants(here)
            wait_for(lambda: there.get("/version").status_code == 401, "the mode to arrive")
            for operation_id in _CARRY_THE_CALLER if is_sampled() else of_tenants:
                Walk(tenants, operation_id, there.base_url.port or 0).run()


def test_a_node_that_was_away_or_is_new_enforces_from_its_first_request(own_cluster: Cluster) -> None:
    first, _, third = own_cluster.nodes
    joining = newcomer(own_cluster, "node-4", join_token(own_cluster))
    own_cluster.stop(third)
    with client(first) as here:
        wait_for(lambda: here.post("/namespaces", json={"name": "default"}).status_code < 500, "a metadata leader")
        root = Caller(here).new_user("admin *")
        root.ok("PUT", "/access/mode", {"mode": "enforced"})
    own_cluster.nodes.append(joining)
    for node in (third, joining):
        process.spawn(node)
        with client(node) as there:
            assert wait_for(partial(_first_status, there), "the port to open", 60, every_s=0.001) == 401


def _first_status(http: httpx.Client) -> int:
    try:
        return http.get("/version").status_code
    except httpx.TransportError:
        return 0
