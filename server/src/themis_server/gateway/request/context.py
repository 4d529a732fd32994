"""The request context, which every access to data carries."""

from __future__ import annotations

import math

import msgspec

from themis_server.gateway.request.bindings import Bindings
from themis_server.gateway.request.collection_usage import CollectionUsage
from themis_server.gateway.request.write_tag import WriteTag
from themis_server.security.rights import NOBODY, SYSTEM, Principal
from themis_server.shard.consistency.read_guard import STRONG, Consistency


class RequestContext(msgspec.Struct, frozen=True, gc=False):
    """On whose behalf, and under which guarantees, data is accessed."""

    consistency: Consistency = STRONG
    """The consistency level of reads, and the session: the version of each shard that the client has seen."""
    deadline_s: float = math.inf
    """No write is retried after this reading of the monotonic clock."""
    principal: Principal = NOBODY
    """The caller. A context that was given none is refused wherever access is enforced."""
    min_version: float = math.inf
    """Its reads include at least this version of every shard. Strong reads that take no view include all."""
    usage: CollectionUsage | None = None
    """Set if the audit log records the request's collections."""
    bindings: Bindings | None = None
    """Set for a statement or a batch."""
    write: WriteTag | None = None
    """Its id in the history. Without one, each transaction or call of the write path gets its own."""


BACKGROUND = RequestContext(principal=SYSTEM)
"""Strong reads, no deadline and every right, for work that no client asked for."""
