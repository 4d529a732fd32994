"""Derives the limits of shard requests from the configuration."""

from __future__ import annotations

from typing import Final

from themis_server.config import Config
from themis_server.gateway.routing.dispatcher import DispatchLimits

_COMMAND_HEAD_BYTES: Final = 1 << 20
"""The most by which a command exceeds the batch that it carries."""


def command_bytes_max(config: Config) -> int:
    """Return the size of the largest command that a shard accepts."""
    return config.limits.batch_bytes_max + _COMMAND_HEAD_BYTES


def dispatch_limits(config: Config) -> DispatchLimits:
    """Return the limits for requests to other nodes."""
    limits = config.limits
    # Each part may add one entity to a response of the maximum size, and the total must fit in a frame.
    parts_max = max(1, (config.peer.frame_bytes_max - limits.batch_response_bytes_max) // limits.body_bytes_max)
    return DispatchLimits(config.cluster.leader_wait_s, limits.request_timeout_s, parts_max)
