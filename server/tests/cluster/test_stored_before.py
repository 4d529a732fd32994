"""What older releases have stored opens afterwards, whole: on one node and on three, also if the step is broken off.

The data is made by real nodes of each earlier release. Afterwards every document, version,
count and remembered request must be what it was, and the shards must have gone on to the newer rules.
"""

from __future__ import annotations

import time
import uuid
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest

import themis
from server.tests.cluster import stored_models
from server.tests.cluster.harness import Cluster, until, urn
from themis_server.security.keyring import KEYRING, Keyring
from themis_server.security.master_keys import read_key_file
from themis_server.statemachine.contents import collection_stats
from themis_server.statemachine.rules import NEWEST
from themis_server.statemachine.state.machine import load_state
from themis_server.storage import keys
from themis_server.storage.binding import Binding
from themis_server.storage.read_only_instance import ReadOnlyInstance
from themis_server.storage.rocks import RocksEngine
from themis_server.storage.tuning import Role
from tools import previous
from tools.cluster import process
from tools.cluster.state import NodeState

_ENTITIES = 400
SHARDS = 4


@pytest.fixture(scope="module")
def before() -> str:
    """The `themis-server` of the release before."""
    return str(previous.prepare().program)


@pytest.fixture(scope="module")
def first() -> str:
    """The `themis-server` of the first release."""
    return str(previous.prepare(previous.FIRST).program)


@dataclass
class Stored:
    """What was stored, as its writers know it."""

    documents: dict[str, tuple[int, Any]] = field(default_factory=dict)
    """URN -> version and document."""
    gone: list[str] = field(default_factory=list)
    remembered: dict[str, tuple[str, int]] = field(default_factory=dict)
    """Idempotency key -> URN and version."""


def fill(cluster: Cluster, node: NodeState) -> Stored:
    """Store something of every kind through a node."""
    stored = Stored()
    for collection in ("things", "quiet", "dropped"):
        cluster.put_all(node, {urn(number, collection): {"n": number} for number in range(_ENTITIES)})
    options = {"options": {"change_feed": False}}
    assert cluster.ask(node, "PATCH", "/namespaces/app/collections/quiet", json=options).status_code == 200
    for number in range(0, _ENTITIES, 40):
        name = urn(number)
        assert cluster.ask(node, "PATCH", f"/entity/{name}", json={"patched": "é\u2028"}).status_code == 200
        assert cluster.ask(node, "DELETE", f"/entity/{urn(number + 1)}").status_code == 200
        stored.gone.append(urn(number + 1))
        key = str(uuid.uuid4())
        answer = cluster.put(node, urn(number + 2), {"n": -number}, **{"Idempotency-Key": key})
        stored.remembered[key] = urn(number + 2), answer.json()["version"]
    assert cluster.ask(node, "DELETE", "/namespaces/app/collections/dropped").status_code < 300
    stored.gone.append(urn(5, "dropped"))
    for collection in ("things", "quiet"):
        for item in _listed(cluster, node, collection):
            stored.documents[item["urn"]] = item["version"], item["doc"]
    assert len(stored.documents) == 2 * _ENTITIES - _ENTITIES // 40
    return stored


def _listed(cluster: Cluster, node: NodeState, collection: str) -> Iterator[dict[str, Any]]:
    cursor: dict[str, str] = {}
    while True:
        path = f"/namespaces/app/collections/{collection}/entities"
        page = cluster.ask(node, "GET", path, params={"include": "doc", "limit": 100, **cursor}).json()
        yield from page["items"]
        if not page.get("cursor"):
            return
        cursor = {"cursor": page["cursor"]}


def is_whole(cluster: Cluster, node: NodeState, stored: Stored) -> None:
    """Check through a node that everything is there, and can be gone on with."""
    found = {
        item["urn"]: (item["version"], item["doc"])
        for collection in ("things", "quiet")
        for item in _listed(cluster, node, collection)
    }
    assert found == stored.documents
    counted = cluster.ask(node, "GET", "/namespaces/app/collections/things/count").json()["count"]
    assert counted == _ENTITIES - _ENTITIES // 40
    for name in stored.gone:
        assert cluster.get(node, name).status_code == 404
    for key, (name, version) in stored.remembered.items():
        again = cluster.put(node, name, stored.documents[name][1], **{"Idempotency-Key": key})
        assert (again.json()["version"], again.headers.get("Idempotency-Replayed")) == (version, "true")
    name = urn(40)
    version, document = stored.documents[name]
    patched = cluster.ask(node, "PATCH", f"/entity/{name}", json={"new": 1}, headers={"If-Match": f'"{version}"'})
    assert patched.json()["version"] > version
    assert cluster.get(node, name).json() == {**document, "new": 1}
    stored.documents[name] = patched.json()["version"], {**document, "new": 1}


def can_be_indexed(cluster: Cluster, node: NodeState) -> None:
    """Have an index built over what an older release has stored, and find every document by it."""
    path = "/namespaces/app/collections/quiet/indexes"
    until(lambda: cluster.ask(node, "POST", path, json={"fields": ["n"]}).status_code < 300, "indexes to be allowed")
    until(lambda: cluster.ask(node, "GET", f"{path}/n").json().get("state") == "ready", "the index")
    asked = {"namespace": "app", "query": "FOR d IN quiet FILTER d.n >= 0 SORT d.n RETURN d.n"}

    def is_used() -> bool:
        answer = cluster.ask(node, "POST", "/query/aql", json={**asked, "options": {"cache": False}}).json()
        assert answer["results"] == list(range(_ENTITIES))
        return not answer["extra"]["stats"]["documents_scanned"]

    until(is_used, "all nodes to use the index")


def _binding(node: NodeState) -> Binding:
    key_file = node.settings.get("encryption.key_file")
    return Binding(Keyring.unlock(Path(node.data) / KEYRING, read_key_file(Path(key_file))).keys if key_file else None)


def goes_by_newest_rules(node: NodeState) -> None:
    """Check what a node that was stopped has on its disk."""
    state = RocksEngine(Path(node.data) / "data", Role.STATE, binding=_binding(node))
    try:
        for group in range(1, SHARDS + 1):
            assert load_state(state, group).rules == NEWEST, group
            assert state.get(keys.ownership(group)) is not None, group
            for key, raw in state.scan(*keys.counts_range(group)):
                entities = state.scan(*keys.entity_range(group, int.from_bytes(key[-4:])))
                assert collection_stats.decode(raw).entities == sum(1 for _ in entities)
    finally:
        state.close()


def _has_reached(node: NodeState) -> bool:
    return '"cluster.release.reached"' in Path(node.log).read_text(errors="replace")


@pytest.mark.full
def test_one_node_killed_again_and_again_while_it_changes_over_has_everything(tmp_path: Path, first: str) -> None:
    with Cluster.formed(tmp_path / "cluster", nodes=1, shards=SHARDS, program=first) as cluster:
        (node,) = cluster.nodes
        stored = fill(cluster, node)
        cluster.stop(node)
        cluster.install(node)
        for attempt in range(8):
            process.spawn(node)
            time.sleep(0.12 * attempt)  # each time a little further on its way
            cluster.kill(node)

        cluster.start(node)

        is_whole(cluster, node, stored)
        can_be_indexed(cluster, node)
        cluster.stop(node)
        goes_by_newest_rules(node)


def test_three_nodes_that_lose_power_while_they_change_over_have_everything(tmp_path: Path, before: str) -> None:
    settings = {"cluster.auto_finalize": "true"}
    with Cluster.formed(tmp_path / "cluster", shards=SHARDS, program=before, settings=settings) as cluster:
        stored = fill(cluster, cluster.nodes[0])
        stored_models.fill(cluster.nodes[0])
        for node in cluster.nodes:
            stored_models.indexes_are_sound(cluster.nodes[0])  # by the judgement of both releases
            cluster.stop(node)
            cluster.install(node)
            cluster.start(node)
            cluster.whole()
            stored_models.places_are_found(cluster, node)
        until(lambda: any(map(_has_reached, cluster.nodes)), "the last node to count as upgraded")

        for node in cluster.nodes:
            cluster.kill(node)
        for node in cluster.nodes:
            process.spawn(node)
        for node in cluster.nodes:
            process.wait_ready(node)
        cluster.whole()

        for node in cluster.nodes:
            is_whole(cluster, node, stored)
            stored_models.places_are_found(cluster, node)
        until(lambda: all(map(has_gone_on, cluster.nodes)), "the newer rules in every shard")
        stored_models.is_whole(cluster.nodes[0])
        can_be_indexed(cluster, cluster.nodes[0])
        _all_go_by_newest_rules(cluster)


@pytest.mark.parametrize("release", previous.TESTED)
def test_a_cluster_that_was_stopped_as_a_whole_starts_as_the_new_release(tmp_path: Path, release: str) -> None:
    program = str(previous.prepare(release).program)
    with Cluster.formed(tmp_path / "cluster", shards=SHARDS, program=program) as cluster:
        stored = fill(cluster, cluster.nodes[0])
        if release != previous.FIRST:
            stored_models.fill(cluster.nodes[0])
        for node in cluster.nodes:
            cluster.stop(node)
        for node in cluster.nodes:
            cluster.install(node)
            process.spawn(node)
        for node in cluster.nodes:
            process.wait_ready(node)
        cluster.whole()

        is_whole(cluster, cluster.nodes[1], stored)
        if release == previous.RELEASES[-1]:  # only this one can be returned to
            until(lambda: cluster.admin("upgrade", "finalize").returncode == 0, "the upgrade to be finalized")
        if release != previous.FIRST:
            stored_models.is_whole(cluster.nodes[1])
        _all_go_by_newest_rules(cluster)


@pytest.mark.full
@pytest.mark.parametrize("returns", [True, False])
def test_a_cluster_that_skips_a_release_waits_for_its_last_node(tmp_path: Path, returns: bool) -> None:
    program = str(previous.prepare(previous.RELEASES[-2]).program)
    with Cluster.formed(tmp_path / "cluster", shards=SHARDS, program=program) as cluster:
        one, two, last = cluster.nodes
        stored = fill(cluster, one)
        for node in cluster.nodes:
            cluster.stop(node)
            cluster.install(node)
        for node in (one, two):
            process.spawn(node)
        until(lambda: process.ask_json(one, "/topology"), "the node to listen", 60)
        until(lambda: f"start {last.id} on it" in cluster.put(one, urn(0), {}).text, "the remedy", 60)
        assert cluster.ask(one, "GET", "/health/ready").status_code == 503
        assert last.id in cluster.admin("nodes").stdout

        if returns:
            process.spawn(last)
        else:
            until(lambda: cluster.admin("remove-node", last.id, "--force", "--yes").returncode == 0, "the removal", 60)
            cluster.nodes.remove(last)

        for node in cluster.nodes:
            process.wait_ready(node)
        is_whole(cluster, two, stored)
        can_be_indexed(cluster, two)


def _all_go_by_newest_rules(cluster: Cluster) -> None:
    """Stop the nodes when the shards have gone on, and look at each one's disk."""
    for node in cluster.nodes:
        until(lambda node=node: has_gone_on(node), f"the newer rules in every shard of {node.id}")  # type: ignore[misc]
    for node in cluster.nodes:
        cluster.stop(node)
    for node in cluster.nodes:
        goes_by_newest_rules(node)


def has_gone_on(node: NodeState) -> bool:
    """Look into the files of a node while it runs."""
    state = ReadOnlyInstance(Path(node.data) / "data", Path(node.data).with_suffix(".notes"), binding=_binding(node))
    state.catch_up(0)
    reader = SimpleNamespace(get=lambda key: state.multi_get([key])[0])
    return all(
        load_state(reader, group).rules == NEWEST and reader.get(keys.ownership(group)) is not None
        for group in range(1, SHARDS + 1)
    )


@pytest.mark.full
def test_the_history_begins_with_the_upgrade_from_a_release_without_one(tmp_path: Path) -> None:
    with Cluster.formed(tmp_path / "cluster", nodes=1, program=str(previous.prepare("0.7").program)) as cluster:
        (node,) = cluster.nodes
        with themis.connect(node.endpoint, namespace="old") as db:
            db.query("FOR n IN 1..20 INSERT {n} INTO docs")
            since = db.collection("docs").changes().position
            db.query("FOR d IN docs UPDATE d WITH {n: 1} IN docs")
        cluster.stop(node)
        node.program = ""
        cluster.start(node)
        with themis.connect(node.endpoint, namespace="old") as db:

            def recorded_write() -> str | None:  # the shards switch their rules within seconds
                write_id = db.query("FOR d IN docs UPDATE d WITH {n: 1} IN docs").stats.write_id
                listed = db.admin.list_writes(min_documents=20).items
                return write_id if [one for one in listed if one.complete and one.write_id == write_id] else None

            until(recorded_write, "a write that the history has")
            assert db.admin.list_writes().complete_since is not None
            changes = list(db.collection("docs").changes(since=since, follow=False))
            assert (changes[0].before, changes[-1].before["n"]) == (None, 1)
            undo = db.admin.undo_write(db.query("FOR d IN docs REMOVE d IN docs").stats.write_id)
            assert db.admin.get_undo(undo.job_id, max_wait_ms=20_000).state == "done"
            assert db.query("FOR d IN docs RETURN d.n") == [1] * 20
