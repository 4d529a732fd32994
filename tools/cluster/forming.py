"""Forms a local cluster: creates certificates, starts and joins nodes, and waits for full replication.

The first node bootstraps a single-node cluster and the others join with a token, as they would on separate machines.
"""

from __future__ import annotations

import json
import shutil
import socket
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from datetime import UTC, datetime
from http import HTTPStatus
from pathlib import Path
from typing import Literal

from themis_server.security import certificates
from tools import node_keys, node_memory
from tools.cluster import etcd, process
from tools.cluster.state import FILE, ClusterError, ClusterState, EtcdState, NodeState, load
from tools.waiting import wait_for

_SETTLED_TIMEOUT_S = 120.0
_SETTLED_POLL_S = 0.2
PEER_OFFSET = 1000
POSTGRES_PORT = "postgres.port"
_TOKEN_TTL_S = 3600
RECREATE = "Create another with --data DIR, or remove this one first: ./themis cluster down --delete"
_CLUSTER = "themis"
_KEYS = "keys"
_FIXED = frozenset(
    {"node.id", "node.cluster", "node.data_dir", "node.kind", "http.host", "http.port", "peer.host", "peer.port"}
    | {"shards.count", "shards.replicas", "shards.virtual_nodes", "metadata.store", "cluster.join"}
)
"""The settings that identify a node, or that only a new cluster reads."""


@dataclass(frozen=True, kw_only=True)
class Plan:
    """The desired cluster."""

    directory: Path
    nodes: int = 3
    read_replicas: int = 0
    base_port: int = 8080
    """Client port of the first node; the next ones follow, peer ports are 1000 above."""
    shards: int = 8
    """How many it starts with: several, so that tests cover requests that span shards. 0 leaves it to the nodes."""
    replicas: int = 3
    hosts: Literal["one", "each"] = "one"
    """With `each`, node N listens on 127.77.0.N and all use the same ports, which allows network faults."""
    racks: int = 0
    """The number of racks; 0 gives each node its own."""
    metadata: Literal["embedded", "etcd"] = "embedded"
    etcd_members: int = 1
    """The number of etcd members, if etcd is used."""
    settings: Mapping[str, str] = field(default_factory=dict)
    """Further settings, for all nodes."""
    program: str = ""
    """The `themis-server` to run; empty for this tree's."""
    encrypted: bool = field(default_factory=node_keys.is_default)
    """Whether each node gets a master key of its own, in the folder `keys`."""
    has_client_tls: bool = False
    """Whether the client ports speak HTTPS, with the certificates of the peer ports."""
    postgres_port: int = 0
    """Where the first node serves the PostgreSQL protocol, if it has to be started; 0 leaves that to the settings."""


def up(plan: Plan, say: Callable[[str], None]) -> ClusterState:
    """Restart the cluster in the plan's directory with the plan's settings, or create it if there is none.

    Args:
        plan: The desired cluster.
        say: Receives progress messages.

    Raises:
        ClusterError: As `form`.
    """
    if (plan.directory / FILE).exists():
        known = load(plan.directory)
        if known.whole:
            _apply(known, plan.settings, say)
            if plan.postgres_port and not process.alive(known.nodes[0]):
                known.nodes[0].settings[POSTGRES_PORT] = str(plan.postgres_port)
            start_again(known, say)
            return known
        say("The existing cluster is incomplete; re-creating it.")
        end_all(known)
        delete(known)
    return form(plan, say)


def _apply(state: ClusterState, settings: Mapping[str, str], say: Callable[[str], None]) -> None:
    """Change settings of all nodes, and restart those that run, one at a time. Nothing changes if one is invalid."""
    changed = [node for node in state.nodes if not settings.items() <= node.settings.items()]
    for node in changed:
        if fixed := [name for name in _FIXED & settings.keys() if settings[name] != node.settings.get(name)]:
            raise ClusterError(f"{min(fixed)} cannot be changed in the cluster in {state.dir}. {RECREATE}")
        process.check_settings(node, {**node.settings, **settings})
    for node in changed:
        node.settings |= settings
        state.save()
        if process.alive(node):
            process.stop(node)
            process.spawn(node)
            state.save()
            process.wait_ready(node)
            say(f"{node.id} has restarted with the new settings")


def form(plan: Plan, say: Callable[[str], None]) -> ClusterState:
    """Create a cluster in an empty directory and wait until it is fully replicated.

    Args:
        plan: The desired cluster.
        say: Receives progress messages.

    Raises:
        ClusterError: A port is taken, or a node does not start.
        TimeoutError: The cluster does not settle.
    """
    _require_new(plan.directory)
    members = _etcd(plan)
    state = ClusterState(
        dir=str(plan.directory),
        nodes=_nodes(plan, etcd.settings(members)),
        metadata=plan.metadata,
        replicas=_replicas(plan),
        etcd=members,
        whole=False,
    )
    for node in state.nodes:
        _require_port(node.client_host, node.client_port)
        _require_port(*_address(node.peer))
    for member in members:
        _require_port(*_address(member.client))
        _require_port(*_address(member.peer))
    plan.directory.mkdir(parents=True, exist_ok=True, mode=0o700)
    state.save()  # first, so that an interrupted setup is recognized
    _issue(plan.directory / "certs", state.nodes)
    if plan.encrypted:
        for node in state.nodes:
            give_key(state, node)
    if members:
        etcd.issue(members)
    first, *others = state.nodes
    try:
        _start_etcd(state, say)
        process.spawn(first)
        state.save()
        process.wait_ready(first)
        say(f"{first.id} is ready at {first.endpoint}")
        if others:
            token = join_token(first)
            for node in others:
                file = Path(node.settings["cluster.join_token_file"])
                file.touch(mode=0o600)
                file.write_text(token + "\n")
                process.spawn(node)
            state.save()
            for node in others:
                process.wait_ready(node)
                say(f"{node.id} is ready at {node.endpoint}")
        wait_whole(state)
        state.whole = True
        state.save()
    except BaseException:
        end_all(state)
        raise
    return state


def _start_etcd(state: ClusterState, say: Callable[[str], None]) -> None:
    started = etcd.start(state.etcd)
    state.save()
    for member in started:
        say(f"{member.id} is ready at {member.client}")


def start_again(state: ClusterState, say: Callable[[str], None]) -> None:
    """Start a cluster's stopped processes, and wait until it is fully replicated."""
    _start_etcd(state, say)
    stopped = [node for node in state.nodes if not process.alive(node)]
    for node in stopped:
        process.spawn(node)
    state.save()
    for node in stopped:
        process.wait_ready(node)
        say(f"{node.id} is ready at {node.endpoint}")
    wait_whole(state)


def wait_whole(state: ClusterState, timeout_s: float = _SETTLED_TIMEOUT_S) -> None:
    """Wait until every shard has a leader and all its replicas, and every running node knows that.

    A node that refuses to show its shards need only have caught up.
    """
    running = [node for node in state.nodes if process.alive(node)]
    refusing = {node.id for node in running if process.refuses(node)}
    why = "no node responds"

    def whole() -> bool:
        nonlocal why
        for node in running:
            if not process.alive(node):
                raise ClusterError(process.failure(node))
            if node.id in refusing:
                lacking = "" if process.has_caught_up(node) else "it has not caught up"
            else:
                lacking = _lacking(node, state)
            if lacking:
                why = f"{node.id}: {lacking}"
                return False
        return True

    wait_for(whole, "the cluster to be fully replicated", timeout_s, _SETTLED_POLL_S, details=lambda: why)


def _lacking(node: NodeState, state: ClusterState) -> str:
    """Describe what is missing in a node's view of the cluster; empty if nothing is."""
    topology = process.ask_json(node, "/topology")
    if topology is None:
        return "it does not respond"
    missing = {other.id for other in state.nodes} - {known["node_id"] for known in topology["nodes"]}
    if missing:
        return f"its topology lacks {', '.join(sorted(missing))}"
    leaderless = [shard["shard_id"] for shard in topology["shards"] if shard["leader"] is None]
    if leaderless:
        return f"{len(leaderless)} shards have no leader"
    few = [
        shard["shard_id"]
        for shard in topology["shards"]
        if sum(replica["role"] == "voter" for replica in shard["replicas"]) < state.replicas
    ]
    if few:
        return f"{len(few)} shards have fewer than {state.replicas} replicas"
    listing = process.ask_json(node, "/api/admin/shards")
    unsettled = [shard["shard_id"] for shard in (listing or {"items": []})["items"] if not shard.get("settled")]
    if unsettled or listing is None:
        return f"the replicas of {len(unsettled)} shards are still being created"
    if state.metadata == "embedded" and not (process.ask_json(node, "/api/admin/shards/metadata") or {}).get("settled"):
        return "the metadata replicas are still being created"
    return ""


def _replicas(plan: Plan) -> int:
    """Return the replication factor. With too few nodes, round down to an odd number."""
    if plan.nodes >= plan.replicas:
        return plan.replicas
    return plan.nodes if plan.nodes % 2 else plan.nodes - 1


def _etcd(plan: Plan) -> list[EtcdState]:
    if plan.metadata != "etcd":
        return []
    etcd.require()
    numbers = range(1, plan.etcd_members + 1)
    hosts = [f"127.77.1.{number}" if plan.hosts == "each" else "127.0.0.1" for number in numbers]
    return etcd.plan(plan.directory, plan.etcd_members, hosts, plan.base_port)


def _nodes(plan: Plan, metadata: Mapping[str, str]) -> list[NodeState]:
    nodes: list[NodeState] = []
    for number in range(1, plan.nodes + plan.read_replicas + 1):
        name = f"node-{number}"
        if plan.hosts == "each":
            host, port = f"127.77.0.{number}", plan.base_port
        else:
            host, port = "127.0.0.1", plan.base_port + number - 1
        home = plan.directory / name
        certs = plan.directory / "certs"
        rack = (number - 1) % plan.racks + 1 if plan.racks else number
        settings = {
            "node.id": name,
            "node.cluster": _CLUSTER,
            "node.data_dir": str(home),
            "node.rack": f"rack{rack}",
            "node.kind": "data" if number <= plan.nodes else "read_replica",
            "http.host": host,
            "http.port": str(port),
            "peer.host": host,
            "peer.port": str(port + PEER_OFFSET),
            "peer.tls_ca": str(certs / "ca.pem"),
            "peer.tls_cert": str(certs / f"{name}.pem"),
            "peer.tls_key": str(certs / f"{name}-key.pem"),
            **({"shards.count": str(plan.shards)} if plan.shards else {}),
            "shards.replicas": str(plan.replicas),
            "log.format": "json",
            **metadata,
            **plan.settings,
        }
        if plan.has_client_tls:
            settings |= {"http.tls_cert": settings["peer.tls_cert"], "http.tls_key": settings["peer.tls_key"]}
        if nodes:
            settings["cluster.join"] = nodes[0].peer
            settings["cluster.join_token_file"] = str(plan.directory / f"{name}.token")
        elif plan.postgres_port:
            settings[POSTGRES_PORT] = str(plan.postgres_port)
        nodes.append(
            NodeState(
                id=name,
                endpoint=f"{'https' if plan.has_client_tls else 'http'}://{host}:{port}",
                peer=f"{host}:{port + PEER_OFFSET}",
                data=str(home),
                log=str(plan.directory / f"{name}.log"),
                settings=settings,
                environment=node_memory.environment(plan.nodes + plan.read_replicas),
                program=plan.program,
            )
        )
    return nodes


def _issue(directory: Path, nodes: list[NodeState]) -> None:
    now = datetime.now(UTC)
    authority = certificates.make_ca(directory, _CLUSTER, now=now)
    for node in nodes:
        certificates.issue_node(authority, node.id, [node.client_host], directory, now=now)


def give_key(cluster: ClusterState, node: NodeState) -> None:
    """Configure a master key for a node, which must be new or converted before its next start."""
    node.settings |= node_keys.settings(Path(cluster.dir) / _KEYS, node.id)


def newcomer(cluster: ClusterState, name: str, token: str, settings: Mapping[str, str]) -> NodeState:
    """Describe a node that joins a cluster, with a certificate of its CA, and its own key if the first node has one."""
    directory = Path(cluster.dir)
    first = cluster.nodes[0]
    port = 1 + max(node.client_port for node in cluster.nodes)
    file = directory / f"{name}.token"
    file.write_text(token)
    if not (directory / "certs" / f"{name}.pem").exists():
        authority = certificates.load_ca(directory / "certs")
        certificates.issue_node(authority, name, ["127.0.0.1"], directory / "certs", now=datetime.now(UTC))
    node = NodeState(
        id=name,
        endpoint=f"http://127.0.0.1:{port}",
        peer=f"127.0.0.1:{port + 1000}",
        data=str(directory / name),
        log=str(directory / f"{name}.log"),
        settings={
            **{setting: value for setting, value in first.settings.items() if setting != POSTGRES_PORT},
            "node.id": name,
            "node.data_dir": str(directory / name),
            "node.rack": f"rack-{name}",
            "http.port": str(port),
            "peer.port": str(port + 1000),
            "peer.tls_cert": str(directory / "certs" / f"{name}.pem"),
            "peer.tls_key": str(directory / "certs" / f"{name}-key.pem"),
            "cluster.join": first.peer,
            "cluster.join_token_file": str(file),
            **settings,
        },
        environment=node_memory.environment(len(cluster.nodes) + 1),
    )
    if "encryption.key_file" in first.settings.keys() - settings.keys():
        give_key(cluster, node)
    Path(node.log).unlink(missing_ok=True)
    return node


def join_token(node: NodeState) -> str:
    """Create a join token."""
    try:
        status, body = process.ask(node, "POST", "/api/admin/join-tokens", {"ttl_s": _TOKEN_TTL_S})
    except ConnectionError as error:
        raise ClusterError(f"{node.id} could not create a join token: {error}") from error
    if status != HTTPStatus.CREATED:
        raise ClusterError(f"{node.id} could not create a join token: {body.decode(errors='replace')}")
    token: str = json.loads(body)["token"]
    return token


def _require_new(directory: Path) -> None:
    if (directory / FILE).exists():
        raise ClusterError(f"There is a cluster in {directory} already. Remove it: ./themis cluster down --delete")
    if directory.exists() and any(directory.iterdir()):
        raise ClusterError(f"{directory} is not empty. Choose another directory: --data DIR")


def _require_port(host: str, port: int) -> None:
    with socket.socket(socket.AF_INET, socket.SOCK_STREAM) as probe:
        probe.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        try:
            probe.bind((host, port))
        except OSError as error:
            raise ClusterError(
                f"{host} port {port} cannot be used: {error.strerror}. Choose others: --port N"
            ) from error


def _address(text: str) -> tuple[str, int]:
    host, _, port = text.rpartition(":")
    return host, int(port)


def delete(state: ClusterState) -> None:
    """Delete the files of a stopped cluster."""
    shutil.rmtree(state.dir)


def stop_all(cluster: ClusterState) -> None:
    """Stop all nodes in parallel, then etcd. Kill any process that does not stop in time."""
    process.stop(*cluster.nodes)
    process.stop(*cluster.etcd)
    cluster.save()


def end_all(cluster: ClusterState) -> None:
    """Kill every process, as a machine crash would."""
    running = [program for program in cluster.programs if process.alive(program)]
    process.kill(*running)
    if running:
        cluster.save()
