"""What `themis-server recover promote` tells the operator."""

from __future__ import annotations

from collections.abc import Iterable
from datetime import UTC, datetime

from themis_server._generated.urn import uuid_from_bytes
from themis_server.maintenance.partial_transactions import PartialTransaction
from themis_server.metadata.catalog.catalog import Catalog
from themis_server.metadata.recovery.quorum_loss import Plan
from themis_server.metadata.topology.model import Node, Topology, shard_id
from themis_server.node.standby.promotion_restart import Losses


def preview(topology: Topology, source: Node, followers: Iterable[Node], complete_ms: int | None) -> str:
    """Describe a promotion that has not begun; `complete_ms` is when the source last had all writes, if it knows."""
    staying = {source.node_id, *(node.node_id for node in followers)}
    lost = [node.node_id for node in topology.nodes if node.node_id not in staying]
    return _text(
        f"{source.datacenter} would become the primary, with the data of {source.node_id}.",
        f"Permanently removed from the cluster: {', '.join(lost)}.",
        f"{source.node_id} has never had all shards at once, and cannot tell yet what may be lost."
        if complete_ms is None
        else f"Writes acknowledged after {_time(complete_ms)} may be lost.",
    )


def result(plan: Plan, losses: Losses, catalog: Catalog) -> str:
    """Describe a promotion that is done."""
    assert plan.topology is not None
    lines = [
        f"{plan.topology.primary} became the primary. Permanently removed from the cluster: {', '.join(plan.lost)}.",
        f"Writes acknowledged after {_time(losses.complete_ms)} may be lost. "
        f"The newest that is kept was made at {_time(losses.newest_ms)}.",
        f"Partial transactions: {len(losses.partial) or 'none'}{'' if losses.is_exhaustive else ' found'}.",
        *(_describe(transaction, catalog) for transaction in losses.partial),
    ]
    if not losses.is_exhaustive:
        lines.append(
            "The shards may end too far apart to find them all: check every transaction after "
            f"{_time(losses.complete_ms)}."
        )
    lines += [
        f"The move from {shard_id(move.source)} to {shard_id(move.target)} is "
        + ("being finished." if move.state == "committed" else "canceled; no key has moved.")
        for move in plan.topology.moves
        if move.is_active
    ]
    if losses.moving:
        lines.append(
            f"The keys of {', '.join(map(shard_id, losses.moving))} differ from the token table: restore a backup."
        )
    lines += [
        "Sequences fail until you set them. Only in a namespace with no trace of one left, they start again at 1.",
        "`themis-admin status --wait` lists violated constraints.",
    ]
    return _text(*lines)


def _describe(transaction: PartialTransaction, catalog: Catalog) -> str:
    kept = [
        f"{collection.namespace}/{collection.name}/{key.name or uuid_from_bytes(key.uuid)}"
        for key in transaction.kept
        if (collection := catalog.by_id.get(key.collection)) is not None  # the others are rebuilt, like claims
    ]
    missing = ", ".join(map(shard_id, transaction.missing)) or "an unknown shard"
    documents = " ".join(kept) or "no known document"
    return f"  {_time(transaction.started_ms)}  lost its part in {missing}; kept {documents}"


def _time(unix_ms: int) -> str:
    return f"{datetime.fromtimestamp(unix_ms / 1000, UTC):%Y-%m-%dT%H:%M:%S.%f}"[:-3] + "Z"


def _text(*lines: str) -> str:
    return "\n".join(lines) + "\n"
