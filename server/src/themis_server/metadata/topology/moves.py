"""Topology transitions that add shards and move hash ranges between them. Pure, like those of `transitions`.

    begin -> copying --commit--> committed --end--> done       --forget--> (gone)
                '------cancel--> canceling --end--> canceled

`commit` is the commit point of a move: it changes the token table. It and `cancel` exclude each other, because the
topology changes by compare-and-swap. The source shard's leader does the work (see `maintenance.moves.mover`).
"""

from __future__ import annotations

from collections.abc import Container
from typing import Final

from msgspec.structs import replace

from themis_server._generated.placement import TokenTable
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.metadata.topology import packed_tokens, transitions
from themis_server.metadata.topology.model import Move, Pace, ReplicaPlacement, Shard, Topology, shard_id
from themis_server.storage.hash_ranges import HashRanges

GROUP_MAX: Final = 0xFFFF


def add_shard(topology: Topology, group: int, node_id: str) -> Topology:
    """Add a shard that owns no keys yet. Its Raft group starts on one node, and the placer then adds replicas.

    A new shard is meant to spread the data, so it ends full replication.

    Raises:
        ThemisServerError: node_not_found; placement_refused if the number is taken or the node cannot hold voters.
    """
    name, node = shard_id(group), topology.node(node_id)
    if not 1 <= group <= GROUP_MAX:
        raise _refused(f"shards are numbered from 1 to {GROUP_MAX}, not {group}")
    if topology.shard(name) is not None or group in topology.deleted_shards:
        raise _refused(f"{name} exists or has existed, and numbers are never reused; choose another")
    if node is None:
        raise transitions.node_not_found(node_id)
    if not transitions.may_hold_voters(node):
        raise _refused(f"{node_id} is {node.state} and of kind {node.kind}; a shard needs a data node that is up")
    epoch = topology.epoch + 1
    shard = Shard(name, group, (ReplicaPlacement(node_id, "voter"),), since=epoch, founder=node_id)
    return replace(topology, epoch=epoch, shards=(*topology.shards, shard), fully_replicated=False)


def begin(topology: Topology, source: int, target: int, ranges: HashRanges, pace: Pace) -> Topology:
    """Start to move hash ranges from one shard to another. The move's id is the epoch of the result.

    Raises:
        ThemisServerError: shard_not_found; placement_refused if the source does not own the ranges, or one of the
            shards already takes part in a move.
    """
    for group in (source, target):
        if topology.shard(shard_id(group)) is None:
            raise ThemisServerError(ErrorCode.SHARD_NOT_FOUND, f"there is no shard {shard_id(group)!r}")
        if any(move.is_active and group in (move.source, move.target) for move in topology.moves):
            raise _refused(f"{shard_id(group)} already takes part in a move; wait for it to end")
    owned = HashRanges(TokenTable.from_wire(topology.tokens).ranges(shard_id(source)))
    if source == target or not ranges or ranges - owned:
        raise _refused(f"a move takes ranges that {shard_id(source)} owns to another shard")
    epoch = topology.epoch + 1
    return replace(topology, epoch=epoch, moves=(*topology.moves, Move(epoch, source, target, ranges.pairs, pace)))


def set_pace(topology: Topology, pace: Pace) -> Topology:
    """Throttle, pause or resume all moves."""
    moves = tuple([replace(move, pace=pace) if move.is_active else move for move in topology.moves])
    return topology if moves == topology.moves else replace(topology, epoch=topology.epoch + 1, moves=moves)


def cancel(topology: Topology, move_id: int, error: str = "") -> Topology:
    """Cancel a move unless it is committed. `error` is why it failed; empty if an operator canceled it."""
    move = topology.move(move_id)
    if move is None or move.state != "copying":
        return topology
    return _with_move(topology, replace(move, state="canceling", error=error))


def abandon_cutover(topology: Topology, move_id: int, attempt: int) -> Topology:
    """Make sure that this attempt at the cutover can no longer commit, unless it already has."""
    move = topology.move(move_id)
    if move is None or move.state != "copying" or move.attempt > attempt:
        return topology
    return _with_move(topology, replace(move, attempt=attempt + 1))


def commit(topology: Topology, move_id: int, attempt: int) -> Topology:
    """Give the ranges of a move to its target, unless the move was canceled or the attempt abandoned."""
    move = topology.move(move_id)
    if move is None or move.state != "copying" or move.attempt != attempt:
        return topology
    epoch = topology.epoch + 1
    return replace(
        _with_move(topology, replace(move, state="committed", committed_at=epoch)),
        tokens=packed_tokens.reassigned(topology.tokens, HashRanges(move.ranges), shard_id(move.target)),
        tokens_since=epoch,
        shard_weights=(),
        shards=tuple(
            replace(shard, ranges_since=epoch) if shard.group in (move.source, move.target) else shard
            for shard in topology.shards
        ),
    )


def end(topology: Topology, move_id: int) -> Topology:
    """Record that both shards have finished a committed or canceled move, and hold no copy of the other's rows."""
    move = topology.move(move_id)
    if move is None or move.state not in ("committed", "canceling"):
        return topology
    return _with_move(topology, replace(move, state="done" if move.state == "committed" else "canceled"))


def forget(topology: Topology, move_ids: Container[int]) -> Topology:
    """Remove moves that have ended."""
    moves = tuple([move for move in topology.moves if move.is_active or move.id not in move_ids])
    return topology if moves == topology.moves else replace(topology, epoch=topology.epoch + 1, moves=moves)


def _with_move(topology: Topology, move: Move) -> Topology:
    moves = tuple([move if other.id == move.id else other for other in topology.moves])
    return replace(topology, epoch=topology.epoch + 1, moves=moves)


def _refused(detail: str) -> ThemisServerError:
    return ThemisServerError(ErrorCode.PLACEMENT_REFUSED, detail)
