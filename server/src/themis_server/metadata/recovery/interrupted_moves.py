"""Decides the moves that a promotion has interrupted. Pure.

The standby's copies of the source, the target and the metadata may end at different steps of a move. Standby barriers
(see `maintenance.moves.mover`) bound that: the source purges nothing until all three have the cutover.

    the source has released the range, or the target has adopted it     the move is committed, and its mover finishes it
    neither has, whatever the metadata says                             the source has all rows: the move is canceled
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

from msgspec.structs import replace

from themis_server.metadata.topology import packed_tokens
from themis_server.metadata.topology.model import Move, Topology, shard_id
from themis_server.storage.hash_ranges import HashRanges

_CANCELED: Final = "a promotion of the standby site has interrupted it, and no key has moved"


def decide(topology: Topology, ranges_epochs: Mapping[int, int]) -> Topology:
    """Return a topology of the same epoch, given the epoch at which each shard last changed its ranges."""
    for move in topology.moves:
        if move.state in ("copying", "committed") and {move.source, move.target} <= ranges_epochs.keys():
            topology = _decided(topology, move, {group: ranges_epochs[group] for group in (move.source, move.target)})
    return topology


def _decided(topology: Topology, move: Move, epochs: Mapping[int, int]) -> Topology:
    if (cutover := max(epochs.values())) > move.id:  # its id is the epoch at which it began
        decided, owner = replace(move, state="committed", committed_at=cutover), move.target
        epochs = dict.fromkeys(epochs, cutover)
    else:
        decided, owner = replace(move, state="canceling", committed_at=0, error=_CANCELED), move.source
    return replace(
        topology,
        moves=tuple([decided if other is move else other for other in topology.moves]),
        tokens=packed_tokens.reassigned(topology.tokens, HashRanges(move.ranges), shard_id(owner)),
        tokens_since=topology.epoch,
        shard_weights=(),
        shards=tuple([replace(one, ranges_since=epochs.get(one.group, one.ranges_since)) for one in topology.shards]),
    )
