"""`--wait`: polls the cluster until an operation has completed or the timeout expires."""

from __future__ import annotations

import argparse
import math
import sys
from collections.abc import Callable, Mapping, Set
from typing import Any
from urllib.parse import quote

from tenacity import (
    RetryCallState,
    RetryError,
    Retrying,
    retry_if_result,
    stop_after_delay,
    wait_exponential,
)

from themis_server.cli.admin.client import AdminError, Client, NotFoundError, UnreachableError
from themis_server.ids import machine_of
from themis_server.polling import poll_blocking

_POLL_S = 0.5
_POLL_MAX_S = 2.0
_LEASE_WAIT_S = 30.0
_ENOUGH_VOTERS = 3
_NO_SUCCESSOR_HINT = ", and no other node can take over: add a node, or lower the replication factor (set-replicas)"


def until_settled(client: Client, options: argparse.Namespace, shard: str) -> None:
    """Wait until a shard's replicas match the topology."""

    def pending() -> str:
        response = client.get(f"/api/admin/shards/{quote(shard)}")
        return "" if response.get("settled") else f"{shard} is still being changed"

    poll(options, pending)


def until_replicated(client: Client, options: argparse.Namespace, count: int) -> None:
    """Wait until each shard has `count` voters, or as many as the nodes allow.

    It is not enough that no change is in progress: that also holds before the controller has planned any.
    """

    def pending() -> str:
        eligible = _eligible_nodes(client)
        shards = client.get("/api/admin/shards")["items"]
        changing = sum(
            not shard.get("settled") or len(_voters(shard)) != _target_voter_count(_voters(shard), eligible, count)
            for shard in shards
        )
        return f"{changing} shards are still being changed" if changing else ""

    poll(options, pending)


def until_switched(client: Client, options: argparse.Namespace, datacenter: str) -> None:
    """Wait until all voters are in a datacenter."""

    def pending() -> str:
        inside = {
            node["node_id"] for node in client.get("/api/admin/nodes")["items"] if node["datacenter"] == datacenter
        }
        groups = [*client.get("/api/admin/shards")["items"], *_metadata(client)]
        changing = sum(not group.get("settled") or not _voters(group) <= inside for group in groups)
        return f"groups that are still being changed: {changing}" if changing else ""

    poll(options, pending)


def _eligible_nodes(client: Client) -> set[str]:
    """Return the nodes that can currently host new voters."""
    return {
        node["node_id"]
        for node in client.get("/api/admin/nodes")["items"]
        if (node["kind"], node["state"], node["health"]) == ("data", "up", "healthy")
    }


def _voters(shard: Mapping[str, Any]) -> set[str]:
    return {replica["node_id"] for replica in shard["replicas"] if replica["role"] == "voter"}


def _target_voter_count(voters: Set[str], eligible: Set[str], count: int) -> int:
    """Return how many voters a shard gets. With too few nodes it is odd: one more would tolerate no more failures."""
    most = min(count, len(set(map(machine_of, voters | eligible))))
    return most if most == count or most % 2 else max(most - 1, len(voters))


def until_drained(client: Client, options: argparse.Namespace, node: str) -> None:
    """Wait until a node holds no shard replica and is no longer a metadata voter.

    Only leaders report actual membership; without one, the API shows the target placement. With embedded metadata,
    every node keeps a copy of it until the node is removed.
    """

    def pending() -> str:
        shards = client.get("/api/admin/shards")["items"]
        held = [shard for shard in shards if any(replica["node_id"] == node for replica in shard["replicas"])]
        others = _eligible_nodes(client) - {node}
        replicas = client.get(f"/api/admin/nodes/{quote(node)}")["node"]["replicas"]
        factor = client.get("/api/admin/status")["replicas"]
        if held:
            machines = set(map(machine_of, others))
            no_successor = len(machines) < factor and all(
                node in _voters(shard) and machines <= set(map(machine_of, _voters(shard) - {node})) for shard in held
            )
            hint = _NO_SUCCESSOR_HINT if no_successor else ""
            return f"{node} still holds {len(held)} replicas and leads {replicas['leaders']}{hint}"
        metadata = _metadata(client)
        leaderless = [shard["shard_id"] for shard in (*shards, *metadata) if shard.get("settled") is None]
        if leaderless:
            return f"no leader for {', '.join(leaderless[:5])}, so the membership is unknown"
        votes = replicas["voters"] or any(
            replica["node_id"] == node and "voter" in (replica["role"], replica["wanted"])
            for group in metadata
            for replica in group["replicas"]
        )
        # It gives up its vote without a successor if three other voters remain, or the replication factor is lower.
        no_successor = len(others) < _ENOUGH_VOTERS <= factor and any(others <= _voters(group) for group in metadata)
        return f"{node} is still a metadata voter{_NO_SUCCESSOR_HINT if no_successor else ''}" if votes else ""

    poll(options, pending, on_timeout=f"the drain continues; repeat this command to finish, or run: undrain {node}")


def _metadata(client: Client) -> list[Any]:
    """Return the status of the metadata Raft group in a list, which is empty if the metadata is in etcd."""
    try:
        return [client.get("/api/admin/shards/metadata")]
    except NotFoundError:
        return []


def metadata_voters(client: Client) -> int:
    """Return the number of metadata voters, rounded down to the odd one that the placer aims at; 0 with etcd."""
    return sum((len(_voters(group)) - 1) | 1 for group in _metadata(client))


def until_metadata_voters(client: Client, options: argparse.Namespace, count: int) -> None:
    """Wait until the metadata has `count` voters again, unless a node's new rack makes fewer the safer choice."""
    from themis_server.metadata.topology.failure_domains import (  # slow to import, and only needed here
        Domain,
        FailureDomains,
    )

    def pending() -> str:
        if (voters := metadata_voters(client)) >= count:
            return ""
        nodes = client.get("/api/admin/nodes")["items"]
        domains = FailureDomains(
            {node["node_id"]: Domain(node["datacenter"], node["rack"]) for node in nodes},
            (node["node_id"] for node in nodes if (node["kind"], node["state"]) == ("data", "up")),
        )
        is_safer = domains.best_survival(voters) > domains.best_survival(count)
        return "" if is_safer else f"the metadata has fewer than {count} voters"

    poll(options, pending)


def until_safe_to_restart(client: Client, options: argparse.Namespace) -> None:
    """Wait until a node can be restarted safely: all are healthy, all shards have leaders, no replica lags or moves.

    Conditions that do not resolve by themselves, such as too few nodes for the replication factor, are ignored.
    """

    def pending() -> str:
        response = client.get("/api/admin/status")
        if not response["metadata"]["available"]:
            return "the metadata is not writable"
        if response["shards"]["down"]:
            return f"{response['shards']['down']} shards have no leader"
        if response["unsettled"]:
            return f"replicas are still being changed: {', '.join(response['unsettled'][:5])}"
        if response.get("checking_constraints"):
            return "constraints are being rebuilt after the recovery"
        unreachable = {node["node_id"] for node in response.get("unreachable") or ()}
        for node in client.get("/api/admin/nodes")["items"]:
            if node["node_id"] in unreachable:
                return f"{node['node_id']} is not responding"
            if node["health"] != "healthy":
                return f"{node['node_id']} is {node['health']}"
            if node["replicas"]["lagging"]:
                return f"a shard led by {node['node_id']} has a lagging replica"
        for site in response.get("standby_sites", ()):
            if not site["complete"]:
                return f"the standby {site['datacenter']} does not have all shards yet"
        return ""

    poll(options, pending)


def until_up(client: Client, options: argparse.Namespace, node: str) -> None:
    """Wait until a node has joined and is up."""

    def pending() -> str:
        try:
            response = client.get(f"/api/admin/nodes/{quote(node)}")["node"]
        except NotFoundError:
            return f"{node} has not joined yet"
        ready = response["state"] == "up" and response["health"] == "healthy"
        return "" if ready else f"{node} is {response['state']}, {response['health']}"

    poll(options, pending)


def is_gone(client: Client, node: str) -> bool:
    """Return whether a member has stopped. One that is silent may only be slow, so wait for its lease to expire."""

    def known_health() -> str:
        described = client.get(f"/api/admin/nodes/{quote(node)}")
        if described.get("details") is not None or described["node"]["state"] == "joining":
            return "alive"
        return "down" if described["node"]["health"] == "down" else ""

    if health := poll_blocking(known_health, _POLL_S, _LEASE_WAIT_S):
        return health == "down"
    raise AdminError(f"{node} does not respond, but is not reported down yet; nothing was changed, so try again")


def wait_growing(first_s: float, timeout_s: float = math.inf) -> Callable[[RetryCallState], float]:
    """Return pauses that grow, because a status request costs the cluster work. None ends after the timeout."""
    growing = wait_exponential(first_s, max=_POLL_MAX_S, exp_base=1.2)
    return lambda state: max(min(growing(state), timeout_s - (state.seconds_since_start or 0)), 0)


def poll(
    options: argparse.Namespace, pending: Callable[[], str], *, on_timeout: str = "the operation continues"
) -> None:
    """With --wait, poll until `pending` returns "", printing its status whenever it changes.

    Raises:
        AdminError: the timeout expired; the operation continues in the cluster.
    """
    if not options.wait:
        return
    shown = ""

    def check() -> str:
        nonlocal shown
        try:
            status = pending()
        except UnreachableError as error:  # the endpoint may be the node that is restarting
            status = error.summary
        if status and status != shown:
            print(status, file=sys.stderr, flush=True)
            shown = status
        return status

    timeout_s = options.timeout
    try:
        Retrying(retry=retry_if_result(bool), wait=wait_growing(_POLL_S, timeout_s), stop=stop_after_delay(timeout_s))(
            check
        )
    except RetryError:
        raise AdminError(f"timed out after {timeout_s:g} s ({on_timeout}): {shown}") from None
