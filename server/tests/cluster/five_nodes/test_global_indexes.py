"""Global and unique indexes on five nodes, through a crash, a large statement, a restore and conversions."""

from __future__ import annotations

from pathlib import Path

import pytest

from server.tests.cluster.harness import Cluster, until
from themis import ThemisClient, ThemisError

_NEWEST = "FOR t IN tickets FILTER t.owner == @value SORT t.at DESC LIMIT 10 RETURN t"
_BY_NUMBER = "FOR t IN tickets FILTER t.at == @value RETURN t"
_OWNERS = 20


@pytest.mark.slow
def test_lookups_stay_right_and_routed(cluster: Cluster, tmp_path: Path) -> None:
    endpoints = [f"http://{node.client_host}:{node.client_port}" for node in cluster.nodes]
    with ThemisClient(endpoints, namespace="shop", timeout=200) as db:

        def check(count: int) -> None:
            for owner, node in enumerate(cluster.nodes * 2):
                newest = range(owner, count, _OWNERS)[::-1][:10]
                for text, numbers, shards in [(_NEWEST, newest, 1), (_BY_NUMBER, [owner], 2)]:
                    body = {"query": text, "params": {"value": owner}, "namespace": "shop"}
                    found = cluster.ask(node, "POST", "/query/aql", json=body, timeout_s=60).json()
                    ids = [f"tickets/t{number}" for number in numbers]
                    assert [found["results"]] == db.query("RETURN DOCUMENT(@ids)", ids=ids)
                    assert found["extra"]["stats"]["routing"]["shards"] <= shards

        db.collection("tickets").put_many({f"t{n}": {"owner": n % _OWNERS, "at": n} for n in range(1200)})
        for fields, options in [(["tags[*]"], {}), (["at"], {"type": "ttl"}), (["at"], {"type": "geo"})]:
            with pytest.raises(ThemisError, match="use scope local"):
                db.create_index("tickets", fields, scope="global", **options)
        assert db.create_index("tickets", ["owner", "at"], scope="global").state == "building"
        cluster.kill(cluster.nodes[0])
        cluster.start(cluster.nodes[0])
        cluster.whole()
        assert db.create_index("tickets", ["owner", "at"], scope="global", wait=True).scope == "global"
        db.create_index("tickets", ["at"], unique=True)
        check(1200)
        assert "global index lookup in 1 shard" in db.explain(_NEWEST, value=1).text

        for command in (["create"], ["restore", "--overwrite"]):
            ended = cluster.admin("backup", *command, str(tmp_path / "backup"))
            assert ended.returncode == 0, ended.stderr
        check(1200)
        for placement in ("colocated", "hashed"):
            db.set_placement("shop", placement)
            until(lambda: db.get_placement("shop").state == "done", "the conversion", 200)
            check(1200)

        db.query("FOR n IN 1200..11200 INSERT {_key: CONCAT('t', n), owner: n % @m, at: n} IN tickets", m=_OWNERS)
        check(11_201)
        verified = db.verify_index("tickets", "owner_at")
        assert (verified.sound, verified.copies.documents) == (True, 11_201)
        assert [one.name for one in db.list_collections()] == ["tickets"]


@pytest.mark.slow
def test_following_the_advice_against_fan_out_leaves_one_shard(cluster: Cluster) -> None:
    latest = "FOR t IN tickets FILTER t.at > @value SORT t.at DESC LIMIT 10 RETURN t"
    with ThemisClient([node.endpoint for node in cluster.nodes], namespace="desk", timeout=200) as db:

        def shards(text: str) -> int:
            return db.query(text, value=7).stats.routing.shards

        db.collection("tickets").put_many({f"t{n}": {"owner": n % 100, "at": n} for n in range(1200)})
        db.create_index("tickets", ["at"], wait=True)
        assert min(shards(_NEWEST), shards(latest)) > 1

        (index,) = db.explain(_NEWEST, value=7).suggested_routing.global_indexes
        db.create_index(index.collection, index.fields, scope="global", wait=True)
        assert (shards(_NEWEST), db.explain(_NEWEST, value=7).suggested_routing) == (1, None)

        assert db.explain(latest, value=7).suggested_routing.colocation
        db.set_placement("desk", "colocated", wait=True)
        assert (shards(latest), db.explain(latest, value=7).suggested_routing) == (1, None)
