"""OpenID Connect across nodes: the rights of a token travel with its requests, and end with its key."""

from __future__ import annotations

from pathlib import Path

from server.tests.access_client import Caller, enforce, outcome, urn
from server.tests.cluster.harness import Cluster, client
from server.tests.oidc.provider import Provider
from tools.waiting import wait_for


def test_a_token_holds_on_every_node_until_its_key_is_withdrawn(tmp_path: Path) -> None:
    provider = Provider(tmp_path)
    with provider:
        ann_token, bob_token = provider.sign(), provider.sign(sub="bob", groups=["clerks"])
        forming = Cluster.formed(tmp_path / "cluster", settings=provider.node_settings())
        with forming as cluster, client(cluster.nodes[0]) as here, client(cluster.nodes[1]) as there:
            root = enforce(here)
            ann, bob = Caller(here, ann_token), Caller(here, bob_token)
            text = f"FOR d IN docs FILTER d.of RETURN DOCUMENT(CONCAT('{urn('bank')[:-4]}', '0000')).of || d.of"
            assert ann.query(text).json()["results"] == ["shop"] * 20
            assert root.query(text).json()["results"] == ["bank"] * 20
            path = "/query/cursor/" + ann.query(text, batch_size=1).json()["cursor"]
            assert outcome(bob.at(there)("POST", path, {})) == "cursor_not_found"
            assert ann.at(there).ok("POST", path, {})["results"] == ["shop"]
            path = "/imports/" + bob.ok("POST", "/imports", {"file_name": "a.csv", "size": 1})["import_id"]
            assert [outcome(one.at(there)("GET", path)) for one in (bob, root)] == [200, "import_not_found"]

            provider.stop()
            provider.rotate()
            provider.start()
            renewed, document = Caller(here, provider.sign()), f"/entity/{urn('shop')}"
            wait_for(lambda: renewed("GET", document).is_success, "the node to fetch the new keys", 60, 0.25)
            assert outcome(ann("GET", document)) == "unauthenticated"
