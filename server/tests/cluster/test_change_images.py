"""A constrained copy built from a feed with change images, on five nodes under concurrent writers, kills and moves."""

from __future__ import annotations

import itertools
import random
import threading
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

from robustness.checkers import revisions
from robustness.checkers.revisions import Commit, Image
from server.tests.cluster.harness import Cluster, until
from themis import ForeignKeyDefinition, ForeignKeyViolation, NotFound, ThemisClient, ThemisError, UniqueViolation
from themis.placement import TokenTable
from themis_server._generated.urn import uuid_from_bytes
from themis_server.statemachine.transactions.change_log import ORIGIN, prefix_of

_NAMES = ["teams", "players"]
_WRITERS = 4
_COMMITS_PER_FAULT = 80


def _define(db: ThemisClient, placement: str) -> None:
    db.create_namespace(db.namespace, placement=placement)
    for name in _NAMES:
        db.create_collection(name, "document")
    db.create_index("players", ["shirt"], unique=True)
    db.set_schema(
        "players", {}, foreign_keys=[ForeignKeyDefinition(fields=["team"], references="teams", on_delete="cascade")]
    )


def _state(db: ThemisClient) -> dict[str, dict]:
    text = "FOR d IN @@c RETURN [d._id, UNSET(d, '_id', '_key', '_rev')]"
    return {entity: document for name in _NAMES for entity, document in db.query(text, {"@c": name})}


class _Writers:
    def __init__(self, db: ThemisClient) -> None:
        self.commits: list[Commit] = []
        self.stop = threading.Event()
        self._db = db
        self._clock = itertools.count(1)

    def run(self, seed: int) -> None:
        chance = random.Random(seed)
        while not self.stop.wait(0.05):
            tag, written = next(self._clock), set()
            try:
                self._write(chance, tag, written)
            except (ForeignKeyViolation, UniqueViolation, NotFound):
                continue
            except ThemisError:
                self.commits.append(Commit(tag, frozenset(written), tag, None))
            else:
                if written:
                    self.commits.append(Commit(tag, frozenset(written), tag, next(self._clock)))

    def _write(self, chance: random.Random, tag: int, written: set[str]) -> None:
        db, team, (one, other) = self._db, f"t{chance.randrange(5)}", chance.sample([f"p{n}" for n in range(16)], 2)
        player = {"tag": tag, "team": team, "shirt": chance.randrange(30)}

        def swap_shirts(tx) -> None:
            players = tx.collection("players")
            found = {key: players.get(key) for key in (one, other)}
            written.clear()
            for key, partner in () if None in found.values() else ((one, other), (other, one)):
                players.patch(key, {"tag": tag, "shirt": found[partner]["shirt"]})
                written.add(f"players/{key}")

        kind = chance.choice(["put", "patch", "query", "found", "swap"] * 2 + ["disband"])
        if kind not in ("swap", "disband"):
            written.add(f"players/{one}")
        match kind:
            case "put":
                db.collection("players").put(one, player)
            case "patch":
                db.collection("players").patch(one, {"tag": tag, "shirt": player["shirt"]})
            case "query":
                db.query("INSERT @p INTO players OPTIONS {overwriteMode: 'replace'}", p={"_key": one, **player})
            case "found":
                written.add(f"teams/{team}")
                with db.transaction() as tx:
                    tx.collection("teams").put(team, {"tag": tag})
                    tx.collection("players").put(one, player)
            case "swap":
                db.run_transaction(swap_shirts)
            case "disband":
                db.collection("teams").delete(team)


class _Copier:
    def __init__(self, copy: ThemisClient) -> None:
        self.initial: dict[str, dict] = {}
        self.images: list[Image] = []
        self._copy = copy
        self._pending = []

    def follow(self, feed) -> None:
        for change in feed:
            entity = f"{change.urn.collection}/{change.key}"
            if change.transaction is None:
                self.initial[entity] = change.document
            else:
                marks = change.transaction, change.transaction_size, change.ends_transaction
                self.images.append(Image(entity, change.before, change.document, *marks))
            self._pending.append(change)
            if change.ends_transaction:
                self._copy.run_transaction(self._apply)
                self._pending = []

    def _apply(self, tx) -> None:
        for change in self._pending:
            if change.document is None:
                tx.collection(change.urn.collection).delete(change.key)
            else:
                tx.collection(change.urn.collection).put(change.key, change.document)


def _log_shard(cluster: Cluster, db: ThemisClient) -> dict:
    topology = cluster.topology()
    key = db.get_namespace("club").placement_key or uuid_from_bytes(prefix_of("club") + ORIGIN)
    owner = TokenTable.from_wire(topology["tokens"]).shard_for_uuid(key)
    return next(shard for shard in topology["shards"] if shard["shard_id"] == owner)


def _faults(cluster: Cluster, db: ThemisClient, placement: str):
    """Yield after each fault. All hit the shard of the logs."""

    def admin(*arguments: str) -> None:
        ended = cluster.admin(*arguments)
        assert ended.returncode == 0, ended.stdout + ended.stderr

    def kill_leader():
        until(lambda: all(cluster.leaders().values()), "leaders")
        cluster.kill(victim := cluster.node(cluster.leaders()[_log_shard(cluster, db)["shard_id"]]))
        yield
        cluster.start(victim)
        cluster.whole()

    yield
    yield from kill_leader()
    source = _log_shard(cluster, db)["shard_id"]
    if placement == "colocated":
        admin("namespace", "move", "club", "--shard", min(cluster.leaders().keys() - {source}), "--wait")
    else:
        admin("remove-shard", source, "--wait")
    until(lambda: _log_shard(cluster, db)["shard_id"] != source, "the new owner")
    yield
    shard = _log_shard(cluster, db)
    holders = {replica["node_id"] for replica in shard["replicas"]}
    newcomer = min({node.id for node in cluster.nodes} - holders)
    # Only a pin keeps the placer from moving the replica back.
    url = cluster.node(newcomer).endpoint
    admin("add-shard", f"--shard-id={shard['shard_id']}", f"--endpoint={url}", f"--url={url}")
    until(lambda: cluster.leaders()[shard["shard_id"]] == newcomer, "the newcomer to lead")
    yield
    yield from kill_leader()


@pytest.mark.slow
@pytest.mark.parametrize("placement", ["hashed", "colocated"])
def test_a_copy_with_the_same_constraints_equals_its_source(tmp_path: Path, placement: str) -> None:
    with Cluster.formed(tmp_path / "cluster", nodes=5, shards=5) as cluster:
        endpoints = [f"http://{node.client_host}:{node.client_port}" for node in cluster.nodes]
        with (
            ThemisClient(endpoints, namespace="club", timeout=120) as db,
            ThemisClient(endpoints, namespace="copy", timeout=120, max_retries=50) as copy,
            ThreadPoolExecutor(_WRITERS + 1) as threads,
        ):
            _define(db, placement)
            _define(copy, "colocated")
            db.collection("teams").put("t0", {"tag": 0})
            db.collection("players").put_many({f"p{n}": {"tag": 0, "team": "t0", "shirt": n} for n in range(8)})
            for name in _NAMES:
                db.alter_collection(name, change_images=True)
            writers, copier, late = _Writers(db), _Copier(copy), db.changes(_NAMES, follow=False).position
            with db.changes(_NAMES, since="start") as feed:
                running = [threads.submit(writers.run, seed) for seed in range(_WRITERS)]
                running.append(threads.submit(copier.follow, feed))
                try:
                    for _ in _faults(cluster, db, placement):
                        goal = len(writers.commits) + _COMMITS_PER_FAULT
                        until(lambda goal=goal: len(writers.commits) >= goal, "more commits", 120)
                finally:
                    writers.stop.set()
            for thread in running:
                thread.result()
            copier.follow(db.changes(_NAMES, since=feed.position, follow=False))

            found = revisions.check(writers.commits, copier.images, copier.initial, final := _state(db))
            unknown = sum([commit.acknowledged is None for commit in writers.commits])
            print(f"{len(writers.commits)} commits ({unknown} unacknowledged), {found.checked} changes")
            assert found.passed, found
            assert unknown < len(writers.commits) / 2
            assert _state(copy) == final
            again = [
                (one.transaction, one.before, one.document) for one in db.changes(_NAMES, since=late, follow=False)
            ]
            assert again == [(one.transaction, one.before, one.after) for one in copier.images]
