"""Whatever happens to a file of a data directory, the node has all its data or refuses to start and changes nothing."""

from __future__ import annotations

import json
import re
from collections.abc import Callable, Iterator
from functools import cache
from pathlib import Path

import httpx
import pytest

from server.tests.cluster.harness import newcomer
from server.tests.crash.damage_matrix.deployment import TEXTS, Deployment
from server.tests.crash.damage_matrix.forked import ForkedNode
from server.tests.crash.damage_matrix.kinds import DATABASE_KINDS, KINDS, SINGLE_NODE_KINDS, damage, files_of
from server.tests.encryption import contents, need_extension
from tools import tree
from tools.matrices import is_sampled, sample
from tools.waiting import wait_for

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("plaintext_nodes")]

SETUPS = (
    [(1, "plaintext")] if is_sampled() else [(size, mode) for size in (1, 3) for mode in ("plaintext", "encrypted")]
)
"""A sample has only one, since preparing it costs as much as twenty cells."""


def exists(size: int, mode: str, image: str, kind: str, how: str) -> bool:
    """Whether there is such a file to damage. A clean stop changes only the databases, and empties their logs."""
    if image == "stopped":
        return size == 1 and kind in DATABASE_KINDS and not ("log" in kind and how in ("cut", "flipped"))
    return (size == 1 or kind not in SINGLE_NODE_KINDS) and (mode == "encrypted" or kind != "keyring")


CELLS = [
    (*setup, image, kind, how)
    for setup in SETUPS
    for image in ("killed", "stopped")
    for kind in KINDS
    for how in KINDS[kind].damages
    if exists(*setup, image, kind, how)
]


@pytest.fixture(scope="module")
def prepared(tmp_path_factory: pytest.TempPathFactory) -> Callable[[int, str], Deployment]:
    @cache
    def prepare(size: int, mode: str) -> Deployment:
        if mode == "encrypted":
            need_extension()
        made = Deployment(tmp_path_factory.mktemp("matrix"), size, is_encrypted=mode == "encrypted")
        try:
            made.prepare()
        finally:
            made.kill()
        return made

    return prepare


@pytest.fixture
def deployment(prepared: Callable[[int, str], Deployment], size: int, mode: str) -> Iterator[Deployment]:
    made = prepared(size, mode)
    yield made
    made.kill()


def changes(before: dict[Path, bytes | None], directory: Path) -> list[str]:
    names = {path.relative_to(directory) for path, _ in before.items() ^ contents(directory).items()}
    return sorted([str(name) for name in names])


@pytest.mark.parametrize(("size", "mode"), SETUPS)
def test_no_kind_of_file_is_left_out(deployment: Deployment, size: int, mode: str) -> None:
    for image in ("stopped", "killed"):
        deployment.restore(image)
        data = deployment.victim.data
        covered = {file for kind in KINDS for file in files_of(kind, data)}
        assert {path for path in data.rglob("*") if path.is_file()} - covered == set()
    if size == 1:
        listing = (tree.ROOT / "docs/operate/data-directory.md").read_text().partition("\n## ")[0]
        documented = set(re.findall(r"^    ([^\s/]+)", listing, re.MULTILINE))
        absent = {"keyring.json"} if mode == "plaintext" else {"sql-spill"}
        assert {file.relative_to(data).parts[0] for file in covered} == documented - absent


@pytest.mark.parametrize(("size", "mode", "image", "kind", "how"), sample(CELLS))
def test_complete_data_or_a_refusal(deployment: Deployment, size: int, image: str, kind: str, how: str) -> None:
    deployment.restore(image)
    victim, intact = deployment.victim, contents(deployment.victim.data)
    damage(kind, how, victim.data, deployment.older)
    assert changes(intact, victim.data), "the damage had no effect"
    damaged = contents(victim.data)
    # The node that could hide a lost log stays down, unless a repair needs it.
    peers = deployment.nodes[1 if kind.startswith("data-") else 2 :]
    for peer in peers:
        peer.spawn()

    if (refusal := victim.start_or_refusal()) is not None:
        reason = refusal.output.partition("the node does not start\n")[2]
        assert [name for name in changes(damaged, victim.data) if not name.startswith("dry-run")] == []
        assert (refusal.code, "Traceback" in refusal.output) == (1, False), refusal.output
        assert any(name in reason for name in KINDS[kind].named), reason
        if kind in DATABASE_KINDS:
            assert ("backup restore" if size == 1 else "replace-node node-1") in reason
        return

    for peer in peers:
        peer.wait_ready()
    if (kind, how) == ("data-table", "flipped"):  # a start does not read every block
        response = deployment.ask_replica(TEXTS).json()
        assert response.get("code") == "data_damaged" or dict(response["results"][0]) == deployment.articles
        wait_for(lambda: "storage.damaged" in victim.output(), "the node to report the damage")
        if size == 1:  # there is no other copy
            return
        wait_for(lambda: "storage.repaired" in victim.output(), "the repair")
    check_serves_everything(deployment, kind)


def check_serves_everything(deployment: Deployment, kind: str) -> None:
    with deployment.client() as db:
        deployment.check_documents(db)
        deployment.check_replica()
        db.put("document", "articles", "afterwards", {})
        (chain,) = [
            one for one in db.verify_audit_log().items if (one.node_id, one.log) == ("node-1", "administration")
        ]
        assert bool(chain.problems) == (kind == "audit")
    if deployment.authority:
        assert deployment.request("GET", "/ca.pem").text == deployment.authority.read_text()


@pytest.mark.parametrize(("size", "mode"), SETUPS[2:])
def test_the_remedy_in_a_refusal_works_on_three_nodes(deployment: Deployment) -> None:
    deployment.restore("killed")
    victim, *peers = deployment.nodes
    damage("both-logs", "deleted", victim.data, deployment.older)
    for peer in peers:
        peer.spawn()
    remedy = re.findall(r"`themis-admin ([^`]+)`", victim.start_or_refusal().output)[0]
    for peer in peers:
        peer.wait_ready()

    added = deployment.admin(*remedy.replace("NEW_NAME", "node-4").split(), "-o", "json", node=peers[0])
    state = newcomer(deployment.cluster, "node-4", json.loads(added)["token"])
    state.settings |= {name: victim.settings[name] for name in ("http.port", "peer.port")}  # on the same machine
    state.settings["cluster.join"] = deployment.cluster.nodes[1].peer
    replacement = ForkedNode(Path(state.data), Path(state.log), state.settings)

    def votes_everywhere() -> bool:
        shards = httpx.get(f"{replacement.endpoint}/topology", verify=False).json()["shards"]
        return all([replica["role"] for replica in shard["replicas"]] == ["voter"] * 3 for shard in shards)

    try:
        replacement.start()
        wait_for(votes_everywhere, "three voters in each shard", 120, every_s=0.5)
        with deployment.client(replacement) as db:
            deployment.check_documents(db)
    finally:
        replacement.kill()
