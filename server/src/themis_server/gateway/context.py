"""The request context, which every access to data carries."""

from __future__ import annotations

import math

import msgspec

from themis_server.shard.read_guard import STRONG, Consistency


class RequestContext(msgspec.Struct, frozen=True, gc=False):
    """On whose behalf, and under which guarantees, data is accessed."""

    consistency: Consistency = STRONG
    """The consistency level of reads, and the session: the version of each shard that the client has seen."""
    deadline_s: float = math.inf
    """No write is retried after this reading of the monotonic clock."""
    principal: str | None = None
    """The authenticated caller; None is anonymous, as all requests are while the server has no users."""


BACKGROUND = RequestContext()
"""Strong reads and no deadline, for work that no client request bounds."""
