"""Benchmark clusters, formed as by `./themis cluster up`, with leader-aware request routing."""

from __future__ import annotations

import contextlib
import json
import time
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from pathlib import Path

from benchmarks import rounds, servers
from benchmarks.load import requests, wrk
from themis.placement import TokenTable
from tools import node_keys, ports
from tools.cluster import forming
from tools.cluster import process as nodes
from tools.cluster.running import Cluster as Cluster
from tools.cluster.state import ClusterError, ClusterState
from tools.waiting import wait_for

_COMPACTED_TIMEOUT_S = 600
_COMPACTED_QUIET_S = 12
"""Longer than the pause between two steps of space reclamation."""
_COMPACTED_POLL_S = 0.2
_SPLIT_TIMEOUT_S = 600.0
_BALANCED_S = 2.0
_BALANCED_TIMEOUT_S = 60.0


@dataclass(frozen=True, slots=True)
class Leaders:
    """The leader of each shard, as a client reads it from the topology."""

    table: TokenTable
    of_shard: Mapping[str, str]
    """Node ids; a shard that has no leader just now is not in it."""

    def shard_of(self, uuid: str) -> str:
        """Return the shard that holds a key."""
        return self.table.shard_for_uuid(uuid)

    def led_by(self, node_id: str) -> list[str]:
        """Return the shards that a node leads."""
        return sorted(shard for shard, leader in self.of_shard.items() if leader == node_id)

    def by_node(self, keys: Sequence[str]) -> dict[str, list[int]]:
        """Group the indexes of `keys` by their leader."""
        groups: dict[str, list[int]] = {}
        for index, key in enumerate(keys):
            leader = self.of_shard.get(self.shard_of(key))
            if leader is not None:
                groups.setdefault(leader, []).append(index)
        return groups

    def key_of_each_shard(self, keys: Sequence[str]) -> dict[str, str]:
        """Pick one key of every shard; raises `ServerError` if there are too few keys for that."""
        picked: dict[str, str] = {}
        for key in keys:
            picked.setdefault(self.shard_of(key), key)
        if missing := set(self.table.shard_ids()) - set(picked):
            raise servers.ServerError(f"no key falls into {', '.join(sorted(missing))}")
        return picked


def leaders(cluster: Cluster) -> Leaders:
    """Read the leaders and the token table from one topology; raises `ClusterError`."""
    topology = cluster.topology()
    led = {shard["shard_id"]: shard["leader"] for shard in topology["shards"] if shard["leader"]}
    return Leaders(TokenTable.from_wire(topology["tokens"]), led)


def wait_balanced(cluster: Cluster) -> None:
    """Wait until the leaders are balanced and stable, or until the timeout: some layouts cannot be balanced."""
    with suppress(TimeoutError):
        cluster.balanced(_BALANCED_S)


def spread(
    cluster: Cluster, folder: Path, name: str, keys: Sequence[str], made: Mapping[int, bytes] | None = None
) -> NodeRequests:
    """Write requests for keys into a file for each node: those of the keys it leads.

    Args:
        cluster: The cluster.
        folder: Where the files go.
        name: The prefix of the file names.
        keys: The keys.
        made: The request of the key at each place; a GET of the entity where it is None.
    """
    targets = []
    for node_id, indexes in sorted(leaders(cluster).by_node(keys).items()):
        asked = (requests.get(requests.entity_path(keys[i])) if made is None else made[i] for i in indexes)
        file = requests.write_file(folder / f"{name}-{node_id}.requests", asked)
        node = cluster.node(node_id)
        targets.append(wrk.Target(node.client_host, node.client_port, file, bool(cluster.ca)))
    return NodeRequests(targets)


def contender(cluster: Cluster, spread: NodeRequests, connections: int) -> rounds.Contender:
    """Return a contender that sends each request to its leader; `connections` is the total."""
    return lambda duration_s, number: rounds.take(
        cluster.pids, lambda: wrk.run_spread(spread.targets, connections, duration_s, number), number
    )


@dataclass(frozen=True, slots=True)
class NodeRequests:
    """Requests for each node of a cluster."""

    targets: list[wrk.Target] = field(default_factory=list)


@contextlib.contextmanager
def running(
    directory: Path,
    count: int = 3,
    *,
    shards: int = 0,
    replicas: int = 3,
    encrypted: bool = False,
    has_client_tls: bool = False,
    program: str = "",
    **settings: str,
) -> Iterator[Cluster]:
    """Form a cluster, wait until its leaders are balanced, and kill it on exit.

    Args:
        directory: A new directory for its data.
        count: Nodes.
        shards: A fixed number of shards; 0 leaves it to the nodes.
        replicas: Replicas per shard, limited by the number of nodes.
        encrypted: Whether its nodes are encrypted even without `--encrypted`.
        has_client_tls: Whether the client ports speak HTTPS.
        program: The `themis-server` of another build.
        settings: Overrides for all nodes, `section__key="value"`.

    Raises:
        ServerError: The cluster failed to form.
    """
    if shards:
        settings["cluster__auto_split"] = "false"
    plan = forming.Plan(
        directory=directory,
        nodes=count,
        base_port=ports.block(),
        shards=shards,
        replicas=replicas,
        program=program,
        has_client_tls=has_client_tls,
        encrypted=encrypted or node_keys.is_default(),
        settings={name.replace("__", "."): value for name, value in settings.items()},
    )
    try:
        with Cluster.running(plan) as cluster:
            if not shards:
                wait_for_copies(cluster)
            wait_balanced(cluster)
            yield cluster
    except (ClusterError, TimeoutError) as error:
        raise servers.ServerError(str(error)) from error


def wait_for_copies(cluster: Cluster) -> None:
    """Wait until a new cluster has given its spare nodes data."""

    def is_done() -> bool:
        shards = (nodes.ask_json(cluster.nodes[0], "/topology") or {}).get("shards", ())
        holders = {replica["node_id"] for shard in shards for replica in shard["replicas"]}
        status = nodes.ask_json(cluster.nodes[0], "/api/admin/rebalance") or {}
        return len(holders) >= len(cluster.nodes) - 1 and status.get("state") in ("idle", "done")

    if len(cluster.nodes) > cluster.state.replicas + 1:
        wait_for(is_done, "the spare nodes to have data", _SPLIT_TIMEOUT_S, nodes.POLL_S)
        cluster.whole()


def wait_for_shards(cluster: Cluster, shards: int) -> None:
    """Wait until a rebalance has given keys to so many shards, and their replicas and leaders are in place."""

    def is_done() -> bool:
        status = nodes.ask_json(cluster.nodes[0], "/api/admin/rebalance") or {}
        return status.get("state") == "done" and len(leaders(cluster).table.shard_ids()) >= shards

    wait_for(is_done, f"the cluster to have {shards} shards", _SPLIT_TIMEOUT_S, _BALANCED_S)
    cluster.whole()
    wait_balanced(cluster)


def terms(state: ClusterState) -> int:
    """Return the sum of the Raft terms of all groups. An election or a transfer of leadership adds one."""
    latest: dict[str, int] = {}
    for node in state.nodes:
        status, body = nodes.ask(node, "GET", f"/api/admin/nodes/{node.id}", None, _BALANCED_TIMEOUT_S)
        if status != 200:
            raise servers.ServerError(f"{node.id} did not describe itself: {status} {body[:300]!r}")
        for group in json.loads(body)["details"]["groups"]:
            latest[group["shard_id"]] = max(group["term"], latest.get(group["shard_id"], 0))
    return sum(latest.values())


def wait_for_compactions(state: ClusterState) -> None:
    """Wait until the nodes write no more SST files, so that one step does not pay for the one before."""
    changed_s = time.monotonic()
    known: set[Path] = set()

    def is_quiet() -> bool:
        nonlocal known, changed_s
        files = {file for node in state.nodes for file in Path(node.data, "data").glob("*.sst")}
        if files != known:
            known, changed_s = files, time.monotonic()
        return time.monotonic() - changed_s >= _COMPACTED_QUIET_S

    with suppress(TimeoutError):
        wait_for(is_quiet, "the end of compactions", _COMPACTED_TIMEOUT_S, _COMPACTED_POLL_S)
