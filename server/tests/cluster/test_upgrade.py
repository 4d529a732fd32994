"""This release and the one before in one cluster: nodes are restarted as the other one, and nothing is lost.

The nodes of the release before are real ones (`tools.previous`). Clients are the SDK's, as an application has it: what
its rules retry is no failure, and what it reports is one.
"""

from __future__ import annotations

import asyncio
import json
import socket
import ssl
import struct
import threading
import time
import uuid
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

import pytest

from robustness.checkers import replicas
from robustness.survey import when_quiet
from robustness.workloads.callers import NAMESPACE
from server.tests import schema_changes
from server.tests.cluster import stored_models
from server.tests.cluster.harness import Cluster, join_token, keyed, newcomer, until, urn
from server.tests.encryption import contents, need_extension
from server.tests.schema_changes import rows_of, table
from themis import ThemisClient
from themis.errors import ThemisError
from themis_server import __version__
from themis_server.ids import raft_id
from themis_server.peer.hello import SUPPORTED_VERSIONS, Hello, Rejection, Versions, decode_handshake, encode_hello
from themis_server.peer.identity import Identity
from themis_server.peer.sockets import KIND_RAFT, preamble
from themis_server.storage.directory import FORMAT
from tools import previous
from tools.cluster import process
from tools.cluster.state import ClusterError, NodeState

_LOAD_S = 1.0
_COLLECTION = "upgrade"
_CALL_S = 20.0
MAJOR, MINOR = map(int, __version__.split(".")[:2])


@pytest.fixture(scope="module")
def before() -> str:
    """The `themis-server` of the release before."""
    return str(previous.prepare().program)


@dataclass
class Told:
    """What clients were told while nodes came and went."""

    acknowledged: dict[str, int] = field(default_factory=dict)
    """uuid -> version of the last write that was acknowledged."""
    failures: list[str] = field(default_factory=list)
    stale: list[str] = field(default_factory=list)
    """Strong reads that answered less than what had been acknowledged before they began."""


@contextmanager
def clients(cluster: Cluster, number: int = 4) -> Iterator[Told]:
    """Write, read and write again with the SDK while the body of the `with` runs, each client keys of its own."""
    told = Told()
    ended = threading.Event()

    def client(at: int) -> None:
        endpoints = [node.endpoint for node in (*cluster.nodes[at % 3 :], *cluster.nodes[: at % 3])]
        with ThemisClient(endpoints, namespace=NAMESPACE, timeout=_CALL_S) as db:
            own: list[str] = []
            while not ended.is_set():
                try:
                    key = str(uuid.uuid4()) if len(own) % 3 or not own else own[len(own) // 2]
                    told.acknowledged[key] = db.put("document", _COLLECTION, key, {"by": at}).version
                    own.append(key)
                    check = own[len(own) // 3]
                    found = db.get_entity("document", _COLLECTION, check)
                    if found is None or found.version < told.acknowledged[check]:
                        told.stale.append(f"{check}: {found}, {told.acknowledged[check]} was acknowledged")
                except ThemisError as error:
                    told.failures.append(repr(error))

    threads = [threading.Thread(target=client, args=(at,), daemon=True) for at in range(number)]
    for thread in threads:
        thread.start()
    try:
        yield told
    finally:
        ended.set()
        for thread in threads:
            thread.join(timeout=2 * _CALL_S)


def restart_as(cluster: Cluster, node: NodeState, program: str) -> None:
    """Stop a node cleanly and start it as another release, then wait as the manual says."""
    cluster.stop(node)
    cluster.install(node, program)
    cluster.start(node)
    assert _runs_before(node) == (program != "")
    cluster.whole()
    until(lambda: cluster.admin("status").returncode == 0, "themis-admin status to be content", 60)


def _runs_before(node: NodeState) -> bool:
    """Whether the process of a node is the release before, by the interpreter that it runs on."""
    return previous.known().home.name.encode() in Path(f"/proc/{node.pid}/cmdline").read_bytes()


def nothing_lost(cluster: Cluster, told: Told) -> None:
    """Check what every client was told against what is there, and every replica against the others."""
    assert told.failures == []
    assert told.stale == []
    assert len(told.acknowledged) > 50, "the load was too small to prove anything"
    endpoints = {node.id: node.endpoint for node in cluster.nodes}
    by_node = asyncio.run(when_quiet(endpoints, [_COLLECTION], 30.0))
    verdict = replicas.check(by_node, nodes_min=3)
    assert verdict.result == "pass", verdict
    for node_id, copies in by_node.items():
        assert {copy.urn.rpartition(":")[2]: copy.version for copy in copies} == told.acknowledged, node_id


@pytest.mark.parametrize("encrypted", [pytest.param(False, marks=pytest.mark.core), True])
def test_a_rolling_upgrade_under_load_fails_no_call_and_loses_nothing(
    tmp_path: Path, before: str, encrypted: bool
) -> None:
    if encrypted:
        need_extension()
    with Cluster.formed(tmp_path / "cluster", program=before, encrypted=encrypted) as cluster:
        stored_models.fill(cluster.nodes[0])
        with clients(cluster) as told:
            for node in cluster.nodes:
                time.sleep(_LOAD_S)
                restart_as(cluster, node, "")
            time.sleep(_LOAD_S)
        nothing_lost(cluster, told)
        stored_models.geo_index_is_rebuilt(cluster.nodes[0])


@pytest.mark.usefixtures("plaintext_nodes")
def test_all_nodes_go_back_under_load_until_it_is_finalized(tmp_path: Path, before: str) -> None:
    with Cluster.formed(tmp_path / "cluster", shards=2, program=before) as cluster:
        first = cluster.nodes[0]

        def advice() -> str:
            return " ".join(cluster.ask(first, "GET", "/api/admin/status").json().get("recommendations", []))

        advice_before = advice()
        with clients(cluster, 2) as told:
            for program in ("", before, ""):
                for node in cluster.nodes:
                    restart_as(cluster, node, program)
                if program:
                    until(lambda: advice() == advice_before, "the settings from before the upgrade")
                else:
                    until(lambda: "upgrade finalize" in advice(), "the advice to finalize")

            assert f"release {MAJOR}.{MINOR}" in cluster.admin("upgrade", "finalize", node=first).stdout

        nothing_lost(cluster, told)
        assert advice() == ""
        cluster.stop(first)
        cluster.install(first, before)
        with pytest.raises(ClusterError, match="cannot be downgraded"):
            cluster.start(first)


@pytest.mark.usefixtures("plaintext_nodes")
def test_an_upgrade_to_the_release_before_must_be_finalized_first(tmp_path: Path, before: str) -> None:
    # Compiling a real one takes a minute, and only the number of its release matters here.
    claim = f"import sys, themis_server; themis_server.__version__ = '{MAJOR}.{MINOR - 2}.0';"
    (oldest := tmp_path / "themis-server").write_text(Path(before).read_text().replace("import sys;", claim))
    oldest.chmod(0o700)
    with Cluster.formed(tmp_path / "cluster", shards=1, program=str(oldest)) as cluster:
        first = cluster.nodes[0]
        assert cluster.put(first, urn(1), {"n": 1}).status_code == 201
        for node in cluster.nodes:
            restart_as(cluster, node, before)
        cluster.stop(first)
        stored = contents(Path(first.data))

        cluster.install(first)
        with pytest.raises(ClusterError, match=r"is not finalized; .* run `themis-admin upgrade finalize`"):
            cluster.start(first)

        assert process.wait_gone(first)
        assert contents(Path(first.data)) == stored
        cluster.install(first, before)
        cluster.start(first)
        assert f"release {MAJOR}.{MINOR - 1}" in cluster.admin("upgrade", "finalize", node=first).stdout
        restart_as(cluster, first, "")
        assert cluster.get(first, urn(1)).json() == {"n": 1}


@pytest.mark.slow
@pytest.mark.usefixtures("plaintext_nodes")
def test_a_rebalance_among_both_releases_leaves_equal_replicas(tmp_path: Path, before: str) -> None:
    with Cluster.formed(tmp_path / "cluster", program=before) as cluster:
        stored_models.fill(cluster.nodes[0])
        for node in cluster.nodes[:2]:
            restart_as(cluster, node, "")
        with clients(cluster, 1) as told:
            until(lambda: len(told.acknowledged) > 100, "writes", 60)
            for command in ("add-shard --count=1", "rebalance --wait", "verify-shards --checksums"):
                done = cluster.admin(*command.split())
                assert done.returncode == 0, done.stdout + done.stderr
        nothing_lost(cluster, told)


def test_a_node_alone_that_finalizes_by_itself_goes_back_with_what_it_kept(tmp_path: Path, before: str) -> None:
    settings = {"cluster.auto_finalize": "true"}
    with Cluster.formed(tmp_path / "cluster", nodes=1, program=before, settings=settings) as cluster:
        (node,) = cluster.nodes
        key = str(uuid.uuid4())
        old = cluster.put(node, urn(1), {"n": 1}, **{"Idempotency-Key": key}).json()
        cluster.stop(node)

        node.program = ""
        cluster.start(node)
        assert cluster.get(node, urn(1)).json() == {"n": 1}
        again = cluster.put(node, urn(1), {"n": 1}, **{"Idempotency-Key": key})
        assert (again.json(), again.headers["Idempotency-Replayed"]) == (old, "true")
        assert cluster.put(node, urn(2), {"n": 2}).status_code == 201
        cluster.stop(node)

        data, aside = Path(node.data), tmp_path / "upgraded"
        data.rename(aside)
        (aside / f"before-{MAJOR}.{MINOR}").rename(data)
        node.program = before
        cluster.start(node)
        assert cluster.get(node, urn(1)).json() == {"n": 1}
        assert cluster.get(node, urn(2)).status_code == 404
        assert cluster.put(node, urn(3), {"n": 3}).status_code == 201


def _leads(cluster: Cluster, node: NodeState) -> int:
    return list(cluster.leaders().values()).count(node.id)


def test_two_releases_elect_replicate_and_read_together(tmp_path: Path, before: str) -> None:
    with Cluster.formed(tmp_path / "cluster", program=before) as cluster:
        newer = cluster.nodes[0]
        restart_as(cluster, newer, "")
        assert [node.program == "" for node in cluster.nodes] == [True, False, False]
        until(lambda: all(_leads(cluster, node) for node in cluster.nodes), "leaders of both releases", 60)

        for number in range(24):
            through, name = cluster.nodes[number % 3], urn(number)
            written = cluster.put(through, name, {"n": number})
            assert written.status_code == 201, written.text
            session = {"Themis-Session": written.headers["Themis-Session"]}
            for node in cluster.nodes:
                assert cluster.get(node, name).json() == {"n": number}
                for query in ({"consistency": "eventual"}, {"consistency": "bounded", "max_lag_ms": 5000}):
                    answer = cluster.get(node, name, session, **query)
                    assert (answer.status_code, answer.json()) == (200, {"n": number}), (node.id, query)

        # Typed puts need nothing new of a leader, whether their read is current or not.
        writer = {"properties": {"m": {}}}
        for number in range(24):
            cluster.put(cluster.nodes[1], urn(number), {"n": -number})
            typed = cluster.put(newer, urn(number), {"m": 1}, **{"Themis-Writer-Schema": json.dumps(writer)})
            assert typed.status_code == 200, typed.text
        body = {"items": [{"urn": urn(number), "doc": {"m": 2}} for number in range(24)], "writer_schema": writer}
        cluster.ask(newer, "POST", "/batch/put", json=body, headers=keyed())
        assert [cluster.get(newer, urn(n)).json() for n in range(24)] == [{"m": 2, "n": -n} for n in range(24)]

        # An older node could enforce none of these.
        for change in (
            {"schema": {}, "checks": {"new": "OLD == null"}},
            {"schema": {}, "checks": {"all": "NEW.a ALL > 0"}},
            {"schema": {"properties": {"a": {"items": {"x-themis-type": "date"}}}}},
        ):
            refused = cluster.ask(newer, "POST", "/namespaces/default/collections/any/check/schema", json=change)
            assert (refused.status_code, "all nodes have release" in refused.text) == (503, True), refused.text

        # A leader of either release dies, and the others replace it.
        with clients(cluster) as told:
            for victim in (newer, cluster.nodes[1]):
                time.sleep(_LOAD_S)
                until(lambda victim=victim: _leads(cluster, victim) > 0, "a shard that it leads", 60)  # type: ignore[misc]
                cluster.kill(victim)
                until(lambda: None not in cluster.leaders().values(), "leaders among the others")
                cluster.start(victim)
                cluster.whole()
        nothing_lost(cluster, told)


def test_queries_give_the_same_rows_through_nodes_of_either_release(tmp_path: Path, before: str) -> None:
    queries = {
        "FOR t IN things FILTER t.n > 9 COLLECT odd = t.n % 2 WITH COUNT INTO n SORT odd RETURN [odd, n]": [
            [0, 95],
            [1, 95],
        ],
        "FOR t IN things SORT t.n DESC LIMIT 2 RETURN t.n": [199, 198],
        "FOR t IN things SEARCH t.n >= 198 SORT t.n RETURN t.n": [198, 199],
        "FOR a IN things FOR b IN few FILTER b.n == a.n SORT a.n RETURN [a.n, b.n]": [[n, n] for n in range(5)],
        "FOR b IN few FOR a IN things FILTER b.n == a.n && a.n > 2 SORT a.n RETURN a.n + b.n": [6, 8],
        "FOR a IN things LET more = a.n + 1 FOR b IN few FILTER b.n == more SORT b.n RETURN [a.n, b.n]": [
            [n - 1, n] for n in range(1, 5)
        ],
        "FOR a IN things FILTER a.n IN (FOR b IN few RETURN b.n) SORT a.n RETURN a.n": [0, 1, 2, 3, 4],
    }
    with Cluster.formed(tmp_path / "cluster", program=before) as cluster:
        for collection, count in (("things", 200), ("few", 5)):
            cluster.put_all(cluster.nodes[0], {urn(n, collection): {"n": n} for n in range(count)})
        restart_as(cluster, cluster.nodes[0], "")
        until(lambda: all(_leads(cluster, node) for node in cluster.nodes), "leaders of both releases", 60)
        for query, expected in queries.items():
            for node in cluster.nodes:
                answer = cluster.ask(node, "POST", "/query/aql", json={"namespace": "app", "query": query})
                assert answer.json().get("results") == expected, (node.id, answer.text)
        script = cluster.ask(cluster.nodes[0], "POST", "/transactions/script", json={"query": "LET a = 1; RETURN a"})
        assert script.json().get("results") == [1], script.text
        # What this release defines, nodes of the previous one enforce.
        schema = {"propertyNames": {"pattern": "^(?!_)"}}
        body = {"schema": schema, "foreign_keys": [{"fields": ["thing"], "references": "things"}]}
        defined = cluster.ask(cluster.nodes[0], "PUT", "/namespaces/app/collections/few/schema", json=body)
        assert defined.status_code == 200, defined.text
        for node in cluster.nodes:
            assert cluster.put(node, urn(9, "few"), {"_n": 1}).json()["code"] == "schema_violation"
            assert cluster.put(node, urn(9, "few"), {"thing": "none"}).json()["code"] == "foreign_key_violation"
        _queries_write_beside_the_release_before(cluster)
        for number, node in enumerate(cluster.nodes[:2]):  # either release begins a schema change
            with ThemisClient([node.endpoint], namespace="app", timeout=60, discover=False) as db:
                name = f"table{number}"
                assert schema_changes.load(db, {name: rows_of(30)}, table(name)).state == "done"
                assert db.verify_index(name, "_primary_key").sound


def _queries_write_beside_the_release_before(cluster: Cluster) -> None:
    """The first node runs this release: its writes hold on shards that either release leads."""
    newer, *older = cluster.nodes

    def ask(node: NodeState, query: str, headers: dict[str, str] | None = None) -> Any:
        answer = cluster.ask(node, "POST", "/query/aql", json={"namespace": "app", "query": query}, headers=headers)
        return answer.json().get("results", answer.json())

    increment = "FOR t IN things FILTER t.n < 24 UPDATE t WITH {a: t.a + 1} IN things"
    upsert = "FOR i IN 1..24 UPSERT {_key: CONCAT('k', i)} INSERT {b: 1} UPDATE {b: OLD.b + 1} IN counters"
    old_upsert = "FOR n IN 0..23 UPSERT {n} INSERT {} UPDATE {a: OLD.a + 1} IN things"
    move = "FOR t IN things FILTER t.n >= 100 SORT t.n LIMIT 5 REMOVE t IN things INSERT {n: t.n} INTO moved"
    work = [(newer, increment), (newer, upsert), (newer, move), *[(node, old_upsert) for node in older]] * 4
    with ThreadPoolExecutor(8) as pool:
        assert list(pool.map(lambda one: ask(*one), work)) == [[]] * len(work)

    # Each release recognizes the other's idempotency records.
    for nodes in (cluster.nodes, cluster.nodes[::-1]):
        key = keyed()
        assert [ask(node, increment, key) for node in nodes] == [[]] * len(nodes)
    for node in cluster.nodes:
        assert ask(node, "FOR t IN things FILTER t.a RETURN t.a", keyed()) == [14] * 24, node.id
        assert ask(node, "FOR c IN counters RETURN c.b") == [4] * 24, node.id
        assert ask(node, "FOR m IN moved SORT m.n RETURN m.n") == list(range(100, 120)), node.id


def test_nodes_of_either_release_join_are_drained_and_removed_while_both_run(tmp_path: Path, before: str) -> None:
    with Cluster.formed(tmp_path / "cluster", program=before) as cluster:
        newer, older, stays = cluster.nodes
        restart_as(cluster, newer, "")
        with clients(cluster) as told:
            # Each comes in through a node of the other release.
            fourth = _joined(cluster, "node-4", before, through=newer)
            _leaves(cluster, older, asked=stays)
            fifth = _joined(cluster, "node-5", "", through=stays)
            _leaves(cluster, newer, asked=fifth)
            assert [_runs_before(node) for node in (stays, fourth, fifth)] == [True, True, False]
            cluster.whole()
            time.sleep(_LOAD_S)
        assert {node["node_id"] for node in cluster.topology(fourth)["nodes"]} == {stays.id, "node-4", "node-5"}
        nothing_lost(cluster, told)


def _joined(cluster: Cluster, name: str, program: str, *, through: NodeState) -> NodeState:
    """Have a node of a release join, and wait until it has replicas."""
    node = newcomer(cluster, name, join_token(cluster), **{"cluster.join": through.peer})
    node.program = program
    if program:
        node.settings.pop("encryption.key_file", None)
    cluster.start(node)
    cluster.nodes.append(node)
    until(lambda: _voters(cluster, node) >= 2, f"replicas on {name}", 60)
    return node


def _leaves(cluster: Cluster, node: NodeState, *, asked: NodeState) -> None:
    """Have a node drained and removed, and wait until it has noticed."""
    drained = cluster.admin("drain", node.id, "--wait", "--timeout", "90", node=asked)
    assert drained.returncode == 0, drained.stderr
    removed = cluster.admin("remove-node", node.id, node=asked)
    assert removed.returncode == 0, removed.stderr
    until(lambda: not process.alive(node), f"the end of {node.id}")
    cluster.nodes.remove(node)


def _voters(cluster: Cluster, node: NodeState) -> int:
    found = json.loads(cluster.admin("nodes", "-o", "json").stdout)["items"]
    return int(next((each["replicas"]["voters"] for each in found if each["node_id"] == node.id), 0))


def test_each_release_takes_a_snapshot_of_the_other(tmp_path: Path, before: str) -> None:
    settings = {"raft.log_retain_bytes": str(1 << 20), "raft.log_compact_bytes": str(1 << 20)}
    with Cluster.formed(tmp_path / "cluster", shards=2, settings=settings, program=before) as cluster:
        first, second, third = cluster.nodes
        _miss_much(cluster, third, as_program="", collection="old-to-new")
        restart_as(cluster, second, "")
        _miss_much(cluster, first, as_program=before, collection="new-to-old")
        assert [_runs_before(node) for node in cluster.nodes] == [True, False, False]


def _miss_much(cluster: Cluster, lagging: NodeState, *, as_program: str, collection: str) -> None:
    """Stop a node, write more than logs are kept for, start it as a release, and wait until it has a snapshot of it."""
    cluster.stop(lagging)
    others = [node for node in cluster.nodes if node is not lagging]
    names = [urn(number, collection) for number in range(4000)]
    for start in range(0, len(names), 500):
        cluster.put_all(others[0], {name: {"text": "x" * 2000} for name in names[start : start + 500]})
        time.sleep(0.6)  # the log is looked at for compaction twice a second
    installed = _installed(lagging)
    cluster.install(lagging, as_program)
    cluster.start(lagging)
    until(lambda: _installed(lagging) > installed, "a snapshot", 60)
    cluster.whole()

    def has_all() -> bool:
        answers = [cluster.get(lagging, name, consistency="eventual") for name in names[::500]]
        return all(a.status_code == 200 and a.headers["Themis-Node"] == lagging.id for a in answers)

    until(has_all, "the data on the node that lagged")


def _installed(node: NodeState) -> int:
    return Path(node.log).read_text(errors="replace").count('"snapshot.installed"')


# What is refused by name


def _greeting(to: NodeState, of: NodeState, versions: Versions, release: str) -> Hello | Rejection:
    """Greet a node as another one, of a release and with the versions of the protocol that it would speak."""
    context = ssl.create_default_context(ssl.Purpose.SERVER_AUTH, cafile=of.settings["peer.tls_ca"])
    context.check_hostname = False
    context.load_cert_chain(of.settings["peer.tls_cert"], of.settings["peer.tls_key"])
    instance = json.loads((Path(of.data) / "node.json").read_text())["instance"]
    identity = Identity(of.settings["node.cluster"], of.id, raft_id(of.id), instance, 1, release)
    payload = encode_hello(identity, versions)
    host, _, port = to.peer.rpartition(":")
    with socket.create_connection((host, int(port)), timeout=20.0) as plain:
        plain.sendall(preamble(KIND_RAFT))
        with context.wrap_socket(plain, server_hostname=host) as stream, stream.makefile("rb") as answers:
            stream.sendall(struct.pack(">I", len(payload)) + payload)
            return decode_handshake(answers.read(int.from_bytes(answers.read(4))))


def _refusals(cluster: Cluster, node: NodeState) -> float:
    found = 0.0
    for line in cluster.ask(node, "GET", "/metrics").text.splitlines():
        if line.startswith("themis_peer_refusals_total{") and 'by="self"' in line and "version_unsupported" in line:
            found += float(line.rpartition(" ")[2])
    return found


@pytest.mark.parametrize(
    ("versions", "release", "named"),
    [
        (Versions(71, 72), __version__, "71 to 72"),
        (SUPPORTED_VERSIONS, f"{MAJOR}.{MINOR + 2}.0", f"{MAJOR}.{MINOR + 2}.0"),
        (SUPPORTED_VERSIONS, f"{MAJOR + 1}.0.0", f"{MAJOR + 1}.0.0"),
        (SUPPORTED_VERSIONS, "0.0.1", "0.0.1"),
    ],
    ids=["versions that nobody speaks", "too new a release", "another major release", "a release that all have left"],
)
def test_who_greets_out_of_range_is_refused_by_name_and_counted(
    cluster: Cluster, versions: Versions, release: str, named: str
) -> None:
    node, other, _ = cluster.nodes
    counted = _refusals(cluster, node)

    answer = _greeting(node, other, versions, release)

    assert isinstance(answer, Rejection)
    assert answer.code == "version_unsupported"
    assert named in answer.detail
    assert other.id in answer.detail
    until(lambda: _refusals(cluster, node) == counted + 1, "the refusal to be counted")


def test_a_directory_of_a_later_format_is_refused_with_both_formats_named(own_cluster: Cluster) -> None:
    cluster = own_cluster
    node = cluster.nodes[2]
    cluster.stop(node)
    file = Path(node.data) / "node.json"
    written = json.loads(file.read_text())
    file.write_text(json.dumps({**written, "format": FORMAT + 7, "later": {"a": 1}}))

    process.spawn(node)
    with pytest.raises(ClusterError) as refused:
        process.wait_ready(node)

    assert process.wait_gone(node)
    assert f"format {FORMAT + 7}" in str(refused.value)
    assert f"reads format {FORMAT}:" in str(refused.value)
    # Nothing of it was touched: the release that wrote it goes on with it.
    assert json.loads(file.read_text())["format"] == FORMAT + 7
    file.write_text(json.dumps(written))
    cluster.start(node)
    cluster.whole()
