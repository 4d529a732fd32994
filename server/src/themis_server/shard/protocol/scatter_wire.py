"""The wire format of probes (see `query.scatter.probes`), which follows the rules of `shard.protocol.wire`."""

from __future__ import annotations

from typing import Annotated, Final

import msgspec
from msgspec import Meta

from themis_server.admission.background import in_background
from themis_server.query.scatter.probes import Matches, ShardProbe
from themis_server.shard.consistency.leadership import LeaderClaim
from themis_server.shard.consistency.read_guard import Role
from themis_server.shard.protocol.wire import KEYS_MAX, PARTS_MAX
from themis_server.statemachine.transactions.read_stamps import ReadStamp

_Group = Annotated[int, Meta(ge=1, le=0xFFFF)]
_Bytes = Annotated[int, Meta(ge=1, le=1 << 30)]
_Share = Annotated[float, Meta(ge=0, le=1)]

decode_probes: Final = msgspec.msgpack.Decoder(Annotated[list[ShardProbe], Meta(max_length=KEYS_MAX)]).decode


class ScatterRequest(msgspec.Struct, array_like=True, frozen=True):
    """Short probes of several shards of one node, which are read together."""

    probes: bytes
    """Encoded once for all nodes."""
    shards: Annotated[list[tuple[_Group, int, int]], Meta(min_length=1, max_length=PARTS_MAX)]
    """The group, the session's version and `ranges_since` of each."""
    share: _Share
    """The fraction of the documents that they should have."""
    level: Annotated[int, Meta(ge=0, le=2)]
    max_lag_ms: int
    bytes_max: _Bytes
    keeps_fresh: bool
    """Whether periodic barriers help the caller. A strong query has had its own."""
    confirms_claims: bool
    """Whether the caller hears from a majority of each shard's voters, so that a leader needs no barrier."""
    is_background: bool = msgspec.field(default_factory=in_background)


class ScatterResponse(msgspec.Struct, array_like=True, frozen=True):
    """A result for each probe, and the role, lag and version of each shard."""

    matches: list[Matches]
    grants: list[tuple[Role, int | None, int]]
    claims: dict[int, LeaderClaim]
    """By group. The results are valid only if the terms of all responses confirm these."""
    terms: dict[int, dict[int, int]]
    """Those of all the node's replicas by group, under its Raft id."""
    stamps: list[ReadStamp] = []


class ProbePart(msgspec.Struct, array_like=True, frozen=True):
    """Encoded probes of one shard."""

    group: _Group
    version: int
    collections: tuple[int, ...]
    probes: bytes
    share: _Share
    bytes_max: _Bytes
