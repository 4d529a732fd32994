"""`themis-admin` subcommands that inspect and change a cluster."""

from __future__ import annotations

import argparse
import re
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from typing import Any
from urllib.parse import quote

from themis_server.cli.admin import waiting
from themis_server.cli.admin.client import AdminError, Client
from themis_server.cli.admin.confirmation import confirm
from themis_server.cli.admin.output import Column, printable, render, table
from themis_server.cli.output import print_text
from themis_server.ids import machine_of

_MIB = 1 << 20

_NODES = (
    Column("NODE", lambda node: node["node_id"]),
    Column("STATE", lambda node: node["state"]),
    Column("HEALTH", lambda node: node["health"]),
    Column("KIND", lambda node: node["kind"]),
    Column("RACK", lambda node: f"{node['datacenter']}/{node['rack']}"),
    Column("LEADS", lambda node: node["replicas"]["leaders"]),
    Column("VOTES", lambda node: node["replicas"]["voters"]),
    Column("LEARNS", lambda node: node["replicas"]["learners"]),
    Column("LAGGING", lambda node: node["replicas"]["lagging"]),
    Column("DISK FREE", lambda node: _size(node.get("disk", {}).get("free_bytes"))),
    Column("WHY", lambda node: node["reasons"]),
    Column("ENDPOINT", lambda node: node["endpoint"], wide=True),
    Column("PEER", lambda node: node["peer"], wide=True),
    Column("VERSION", lambda node: node["version"], wide=True),
    Column("SILENT SINCE", lambda node: node.get("unreachable_since"), wide=True),
)
_SHARDS = (
    Column("SHARD", lambda shard: shard["shard_id"]),
    Column("HEALTH", lambda shard: shard["health"]),
    Column("LEADER", lambda shard: shard["leader"]),
    Column("SETTLED", lambda shard: shard.get("settled")),
    Column("VOTERS", lambda shard: _members(shard, "voter")),
    Column("LEARNERS", lambda shard: _members(shard, "learner")),
    Column("TERM", lambda shard: shard.get("leader_term"), wide=True),
    Column("COMMIT", lambda shard: shard.get("commit"), wide=True),
    Column("LAG", lambda shard: _lags(shard), wide=True),
)
_REPLICAS = (
    Column("NODE", lambda replica: replica["node_id"]),
    Column("ROLE", lambda replica: replica["role"]),
    Column("WANTED", lambda replica: replica.get("wanted")),
    Column("STATE", lambda replica: replica["state"]),
    Column("LAG", lambda replica: replica.get("lag_entries")),
    Column("APPLIED", lambda replica: replica.get("applied")),
    Column("MATCH", lambda replica: replica.get("match"), wide=True),
)
_TOKENS = (
    Column("TOKEN ID", lambda token: token["token_id"]),
    Column("EXPIRES", lambda token: token["expires_at"]),
    Column("CREATED", lambda token: token["created_at"], wide=True),
    Column("FOR", lambda token: token["description"]),
)


def status(client: Client, options: argparse.Namespace) -> int:
    """Print a cluster summary. Return 1 if there are findings, except with --wait."""
    waiting.until_safe_to_restart(client, options)
    response = client.get("/api/admin/status")

    def draw(wide: bool) -> str:
        nodes, shards, metadata = response["nodes"], response["shards"], response["metadata"]
        is_standalone = nodes["total"] == 1 and shards["healthy"] > 0
        replicas = "a single copy of each" if is_standalone else f"{response['replicas']} replicas each"
        lines = [
            f"cluster {response['cluster']}, topology epoch {response['epoch']}, reported by {response['node_id']}",
            f"nodes     {_counts(nodes)}",
            f"shards    {_counts(shards)}, {replicas}",
            f"metadata  {metadata['store']}, {'available' if metadata['available'] else 'NOT AVAILABLE'}"
            + (f", led by {metadata['leader']}" if metadata.get("leader") else ""),
        ]
        if wide:
            lines.append(f"coordinator  {response['coordinator'] or '-'}")
        if primary := response.get("primary"):
            lines.append(f"primary   {primary}")
            lines += map(_standby_line, response.get("standby_sites", ()))
        if empty := response.get("shards_without_keys"):
            lines.append(f"no keys   {', '.join(empty)}; {_remedy_for_empty_shards(client)}")
        lines += _health_lines(response["health"])
        return "\n".join(map(printable, lines))

    print_text(render(response, options.output, draw))
    return 1 if response["findings"] and not options.wait else 0


def _health_lines(health: Mapping[str, Any]) -> Iterator[str]:
    for loss in health["losses"]:
        yield f"{'survives' if loss['survived'] else 'at risk ':10}{loss['description']}"
    yield f"checked   {_whole_seconds(health['checked_at'])}"
    yield ""
    yield health["summary"]
    for finding in health["findings"]:
        since = f" (noticed at {_whole_seconds(finding['since'])})" if "since" in finding else ""
        yield f"{'note:' if finding['severity'] == 'notice' else '!'} {finding['problem']}{since}"
        if "remedy" in finding:
            yield f"  {finding['remedy']}"


def _whole_seconds(time: str) -> str:
    return re.sub(r"\.[0-9]+", "", time)


def _remedy_for_empty_shards(client: Client) -> str:
    with suppress(AdminError):  # the status must also print while the metadata is unavailable
        if (state := client.get("/api/admin/rebalance").get("state")) in ("running", "paused"):
            return f"a rebalance is {state}: themis-admin rebalance-status"
    return "to give them some: themis-admin rebalance"


def _standby_line(site: Mapping[str, Any]) -> str:
    lag = f", {site['lag_s']:.1f} s behind" if "lag_s" in site else ""
    return f"standby   {site['datacenter']}, {'complete' if site['complete'] else 'INCOMPLETE'}{lag}"


def nodes(client: Client, options: argparse.Namespace) -> int:
    """List the nodes."""
    response = client.get("/api/admin/nodes")
    return print_text(render(response, options.output, lambda wide: table(response["items"], _NODES, wide=wide)))


def node_show(client: Client, options: argparse.Namespace) -> int:
    """Describe one node."""
    response = client.get(_node_path(options.node))

    def draw(wide: bool) -> str:
        text = table([response["node"]], _NODES, wide=wide)
        details = response.get("details")
        if details is None:
            return f"{text}\n\nThe node is not responding."
        columns = (
            Column("SHARD", lambda group: group["shard_id"]),
            Column("ROLE", lambda group: group["role"]),
            Column("STATE", lambda group: group["state"]),
            Column("TERM", lambda group: group["term"]),
            Column("APPLIED", lambda group: group["applied"]),
            Column("COMMIT", lambda group: group["commit"]),
            Column("LOG", lambda group: _size(group["log_bytes"])),
        )
        return f"{text}\n\nup for {details['uptime_s']:.0f} s\n\n{table(details['groups'], columns, wide=wide)}"

    return print_text(render(response, options.output, draw))


def shards(client: Client, options: argparse.Namespace) -> int:
    """List the shards."""
    response = client.get("/api/admin/shards")

    def draw(wide: bool) -> str:
        unreachable = [node["node_id"] for node in response.get("unreachable") or ()]
        text = table(response["items"], _SHARDS, wide=wide)
        return f"{text}\n\nno response from {', '.join(unreachable)}" if unreachable else text

    return print_text(render(response, options.output, draw))


def shard_show(client: Client, options: argparse.Namespace) -> int:
    """Describe one shard."""
    return _show_shard(client.get(f"/api/admin/shards/{quote(options.shard)}"), options)


def _show_shard(response: Mapping[str, Any], options: argparse.Namespace) -> int:
    def draw(wide: bool) -> str:
        return f"{table([response], _SHARDS, wide=wide)}\n\n{table(response['replicas'], _REPLICAS, wide=wide)}"

    return print_text(render(response, options.output, draw))


def transfer_leader(client: Client, options: argparse.Namespace) -> int:
    """Transfer a shard's leadership; returns once the new leader has taken over."""
    body = {"target": options.node} if options.node else {}
    response = client.request("POST", f"/api/admin/shards/{quote(options.shard)}/transfer-leader", body)
    return _print_result(
        response, options, f"{response['shard_id']} is led by {response['leader']} (term {response['leader_term']})"
    )


def replace_replica(client: Client, options: argparse.Namespace) -> int:
    """Move a replica to another node."""
    path = f"/api/admin/shards/{quote(options.shard)}"
    body = {"source": options.source} | ({"target": options.target} if options.target else {})
    if options.force:
        body["force"] = True
    response = client.request("POST", f"{path}/replace-replica", body)
    waiting.until_settled(client, options, options.shard)
    members = ", ".join(replica["node_id"] for replica in response["replicas"])
    text = f"target placement of {response['shard_id']}: {members} (epoch {response['epoch']})"
    return _print_result(
        response, options, f"{text}\nBalancing may move it back, unless add-shard pins it to its node."
    )


def set_replicas(client: Client, options: argparse.Namespace) -> int:
    """Set the replication factor."""
    response = client.request("PUT", "/api/admin/replicas", {"replicas": options.count})
    waiting.until_replicated(client, options, options.count)
    return _print_result(
        response, options, f"replication factor set to {response['replicas']} (epoch {response['epoch']})"
    )


def set_primary(client: Client, options: argparse.Namespace) -> int:
    """Choose the primary datacenter, or switch to a standby site."""
    response = client.request("PUT", "/api/admin/primary", {"datacenter": options.datacenter or ""})
    if datacenter := response["datacenter"]:
        waiting.until_switched(client, options, datacenter)
    text = f"the primary is {datacenter}" if datacenter else "all datacenters hold voters"
    return _print_result(response, options, f"{text} (epoch {response['epoch']}){_small_site_note(client, datacenter)}")


def _small_site_note(client: Client, datacenter: str) -> str:
    members = client.get("/api/admin/nodes")["items"]
    machines = {machine_of(node["node_id"]) for node in members if node["datacenter"] == datacenter}
    return f"\nWith fewer than three nodes, {datacenter} cannot lose one: add more." if 0 < len(machines) < 3 else ""


def finalize_upgrade(client: Client, options: argparse.Namespace) -> int:
    """Enable the features of the release that all nodes run."""
    confirm(
        options, "Finalize the upgrade, so that no node can return to the previous release?", scripts_need_yes=False
    )
    response = client.request("POST", "/api/admin/upgrade/finalize")
    return _print_result(
        response, options, f"the cluster is at release {response['release']} (epoch {response['epoch']})"
    )


def drain(client: Client, options: argparse.Namespace) -> int:
    """Move all replicas off a node or a machine."""
    return _print_states(_drain(client, options, _selected(client, options)), options)


def undrain(client: Client, options: argparse.Namespace) -> int:
    """Cancel the drain of a node or a machine."""
    names = _selected(client, options)
    return _print_states([client.request("POST", f"{_node_path(name)}/undrain") for name in names], options)


def remove_node(client: Client, options: argparse.Namespace) -> int:
    """Remove a node or a machine from the cluster permanently."""
    names = _selected(client, options)
    confirm(options, f"Remove {', '.join(names)} from the cluster permanently?", scripts_need_yes=False)
    if options.wait and not options.force:
        _drain(client, options, names)
    query = "?force=true" if options.force else ""
    responses = [client.request("DELETE", _node_path(name) + query) for name in names]
    lines = [f"{response['removed']} is removed (epoch {response['epoch']})" for response in responses]
    return _print_result(responses if options.machine else responses[0], options, "\n".join(lines))


def _selected(client: Client, options: argparse.Namespace) -> list[str]:
    return _processes(client, options.node) if options.machine else [options.node]


def _processes(client: Client, name: str) -> list[str]:
    """Return the nodes that a name covers. The first process comes last, since it may be the client's endpoint."""
    members = [node["node_id"] for node in client.get("/api/admin/nodes")["items"]]
    return sorted((member for member in members if machine_of(member) == name), reverse=True) or [name]


def _node_path(name: str) -> str:
    return f"/api/admin/nodes/{quote(name)}"


def _drain(client: Client, options: argparse.Namespace, names: Sequence[str]) -> list[Any]:
    responses = [client.request("POST", f"{_node_path(name)}/drain") for name in names]
    for name in names:
        waiting.until_drained(client, options, name)
    return responses


def _print_states(responses: Sequence[Any], options: argparse.Namespace) -> int:
    lines = [f"{response['node_id']} is {response['state']} (epoch {response['epoch']})" for response in responses]
    return _print_result(responses if options.machine else responses[0], options, "\n".join(lines))


def replace_node(client: Client, options: argparse.Namespace) -> int:
    """Abandon a stopped node's replicas, and prepare the join of its successor."""
    if options.node is None:
        return _readmit(client, options)
    members = {node["node_id"]: node for node in client.get("/api/admin/nodes")["items"]}
    if options.node in members:
        raise AdminError(f"{options.node} is taken: the successor of {options.lost} needs a new name")
    if options.lost not in members:
        raise AdminError(f"{options.lost} is no member; if it was removed, run: themis-admin add-node {options.node}")
    confirm(options, f"Remove {options.lost} and its replicas permanently?", scripts_need_yes=False)
    for name in _processes(client, options.lost):
        client.request("DELETE", f"{_node_path(name)}?force=true")
    return add_node(client, options, members[options.lost]["datacenter"])


def _readmit(client: Client, options: argparse.Namespace) -> int:
    """Remove a node's lost directory from the cluster, which frees its name for the empty one that waits."""
    # A repeated command must not remove the successor.
    lost = [name for name in _processes(client, options.lost) if waiting.is_gone(client, name)]
    if not lost:
        raise AdminError(
            f"{options.lost} is running or joining, so its data is not lost; nothing was changed. "
            f"To remove it anyway, run: themis-admin remove-node {options.lost} --force"
        )
    confirm(options, f"Abandon the data directory of {', '.join(lost)} permanently?", scripts_need_yes=False)
    voters = waiting.metadata_voters(client) if options.wait else 0
    for name in lost:
        client.request("DELETE", f"{_node_path(name)}?force=true")
    response = {"replaced": lost}
    if not options.wait:
        return _print_result(response, options, f"{options.lost} may now join through cluster.seeds, without its data")
    for name in lost:
        waiting.until_up(client, options, name)
    waiting.until_replicated(client, options, client.get("/api/admin/status")["replicas"])
    waiting.until_metadata_voters(client, options, voters)
    waiting.until_safe_to_restart(client, options)
    return _print_result(response, options, f"{options.lost} has rejoined")


def add_node(client: Client, options: argparse.Namespace, datacenter: str = "") -> int:
    """Create a join token and print the start command; with --wait, wait until the node is up."""
    members = client.get("/api/admin/nodes")["items"]
    if any(node["node_id"] == options.node for node in members):
        raise AdminError(
            f"{options.node} is already in the cluster and needs no token to restart on its data directory. "
            f"If the directory is lost, run: themis-admin remove-node {options.node} --force"
        )
    seeds = [node["peer"] for node in members if node["peer"]]
    if not seeds:
        raise AdminError(
            f"{options.node} could not join, because no node has a peer port. "
            "First restart the existing node with peer.host, peer.tls_cert, peer.tls_key and peer.tls_ca; "
            "see docs/operate/tls.md"
        )
    response = client.request("POST", "/api/admin/join-tokens", {"ttl_s": options.ttl, "description": options.node})
    datacenters = {node["datacenter"] for node in members}
    datacenter = datacenter or (datacenters.pop() if len(datacenters) == 1 else "DATACENTER")
    cluster = client.get("/api/admin/status")["cluster"]
    # Set both hosts: the topology publishes them, and a client port on 127.0.0.1 would send clients to themselves.
    peer, http = (
        f" \\\n    --set {port}.host=ADDRESS --set {port}.{authority}=ca.pem"
        f" --set {port}.tls_cert={options.node}.pem --set {port}.tls_key={options.node}-key.pem"
        for port, authority in (("peer", "tls_ca"), ("http", "tls_client_ca"))
    )
    # Where clients log in instead of presenting certificates, the client port serves the peer certificate.
    ports = peer + (" --host ADDRESS" if client.has_token and options.cert is None else http)
    text = (
        f"Join token for {options.node}, valid until {response['expires_at']} (shown only once):\n\n"
        f"  {response['token']}\n\n"
        "Run this on the new machine. ADDRESS is where others reach it and RACK is its failure domain.\n"
        f"It needs a certificate from the cluster's CA (themis-admin certs node {options.node} --host ADDRESS):\n\n"
        f"  themis-server start --set node.cluster={cluster} --set node.id={options.node} \\\n"
        f"    --data /var/lib/themis --set node.datacenter={datacenter} --set node.rack=RACK \\\n"
        f"    --join {','.join(seeds)} --join-token-file FILE{ports}\n"
    )
    print_text(render(response | {"join": seeds}, options.output, lambda wide: text))
    waiting.until_up(client, options, options.node)
    return 0


def create_token(client: Client, options: argparse.Namespace) -> int:
    """Create a join token."""
    body = {"ttl_s": options.ttl, "description": options.description}
    response = client.request("POST", "/api/admin/join-tokens", body)
    return print_text(render(response, options.output, lambda wide: response["token"]))


def list_tokens(client: Client, options: argparse.Namespace) -> int:
    """List the join tokens."""
    response = client.get("/api/admin/join-tokens")
    return print_text(render(response, options.output, lambda wide: table(response["items"], _TOKENS, wide=wide)))


def revoke_token(client: Client, options: argparse.Namespace) -> int:
    """Revoke a join token."""
    response = client.request("DELETE", f"/api/admin/join-tokens/{quote(options.token_id)}")
    return _print_result(response, options, f"join token {response['revoked']} is revoked")


def _print_result(response: Any, options: argparse.Namespace, message: str) -> int:
    return print_text(render(response, options.output, lambda wide: message))


def _members(shard: Mapping[str, Any], role: str) -> Sequence[str]:
    return [replica["node_id"] for replica in shard["replicas"] if replica["role"] == role]


def _lags(shard: Mapping[str, Any]) -> Sequence[str]:
    return [
        f"{replica['node_id']}={replica['lag_entries']}" for replica in shard["replicas"] if replica.get("lag_entries")
    ]


def _counts(counts: Mapping[str, int]) -> str:
    parts = [f"{counts[name]} {name}" for name in ("healthy", "degraded", "down") if counts[name]]
    return f"{counts['total']}: {', '.join(parts)}"


def _size(size_bytes: int | None) -> str | None:
    if size_bytes is None:
        return None
    return f"{size_bytes / (1 << 30):.1f} GiB" if size_bytes >= 1 << 30 else f"{size_bytes / _MIB:.1f} MiB"
