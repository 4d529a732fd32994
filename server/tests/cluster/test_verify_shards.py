"""verify-shards on real nodes: under load, and with damage planted in the files of one replica."""

from __future__ import annotations

import json
from pathlib import Path

import msgspec

from server.tests.cluster.harness import Cluster, load, urn
from themis import ThemisClient
from themis_server.storage import keys
from themis_server.storage.engine import Overlay
from themis_server.storage.rocks import RocksEngine, Role


def test_intact_replicas_agree_under_load_and_each_kind_of_damage_is_named(tmp_path: Path) -> None:
    with Cluster.formed(tmp_path, shards=4) as cluster:
        victim = cluster.nodes[2]
        cluster.put_all(cluster.nodes[0], {urn(number): {"text": "intact"} for number in range(200)})
        with load(cluster, cluster.nodes) as written:
            intact = cluster.admin("verify-shards", "--checksums", "-o", "json")
        assert intact.returncode == 0, intact.stdout + intact.stderr
        assert not written.errors
        for shard in json.loads(intact.stdout)["shards"]:
            assert len(shard["replicas"]) == 3
            assert len({replica["checksum"] for replica in shard["replicas"]}) == 1
        assert cluster.admin("verify-shards", "--checksums").returncode == 0  # every replica has applied everything

        cluster.stop(victim)
        absent = cluster.admin("verify-shards", "--checksums", "shard_001")
        assert absent.returncode == 1
        assert f"shard_001: FAILED: {victim.id}: it could not be compared" in absent.stdout

        state = RocksEngine(Path(victim.data) / "data", Role.STATE)
        damage = Overlay(state)
        rows = [next(state.scan(keys.entity_prefix(shard, 0), b"F", 1)) for shard in (1, 2)]
        damage.put(rows[0][0], rows[0][1].replace(b"intact", b"broken"))
        damage.delete(rows[1][0])
        damage.put(b"E\0\3" + rows[1][0][3:], rows[1][1])
        revision, epoch, ranges = msgspec.msgpack.decode(state.get(keys.ownership(4)))
        damage.put(keys.ownership(4), msgspec.msgpack.encode([revision, epoch, ranges[1:]]))
        state.write(damage)
        state.sync()
        state.close()
        cluster.start(victim)
        cluster.whole()

        damaged = cluster.admin("verify-shards", "--checksums")
        assert damaged.returncode == 1
        things = f"FAILED: {victim.id}, collection app/things"
        for expected in (
            f"shard_001: {things}: its entities differ from those on",
            f"shard_002: {things}: it has ",
            f"shard_003: {things}: 1 of its entities belong to another shard",
            f"shard_004: FAILED: {victim.id}: its stored hash ranges differ from the token table",
        ):
            assert expected in damaged.stdout
        assert all(f"FAILED: {node.id}" not in damaged.stdout for node in cluster.nodes[:2])


def test_the_claims_of_a_unique_index_are_not_reported_as_entities(tmp_path: Path) -> None:
    with Cluster.formed(tmp_path, nodes=1, shards=2) as cluster, ThemisClient([cluster.nodes[0].endpoint]) as db:
        db.collection("rooms").put_many({f"r{number}": {"door": number} for number in range(30)})
        db.create_index("rooms", ["door"], unique=True)

        shards = json.loads(cluster.admin("verify-shards", "-o", "json").stdout)["shards"]

        assert sum(shard["replicas"][0]["entities"] for shard in shards) == 30
