"""Access control across nodes: a change made on one holds on the others, and calls between them carry the caller."""

from __future__ import annotations

from server.tests.access_client import REVOCATIONS, enforce, outcome, urn
from server.tests.cluster.harness import Cluster, client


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
        path = "/imports/" + bob.ok("POST", "/imports", {"file_name": "a.csv", "size": 1})["import_id"]
        assert [outcome(one.at(there)("GET", path)) for one in (bob, root)] == [200, "import_not_found"]
        assert root.ok("GET", "/access/refusals")["items"]
        root.ok("PUT", "/access/mode", {"mode": "open"})
