"""What a reader of a change feed does when a shard cannot continue it."""

from __future__ import annotations

from collections.abc import Iterable

from themis_server.gateway.feed.position import position_expired
from themis_server.shard.protocol.wire import FeedGap


class StaleCollectionError(Exception):
    """A collection was dropped, or has gained or lost its change log; this node's catalog may not know yet."""


def check_gaps(found: Iterable[FeedGap]) -> None:
    """Raise `StaleCollectionError` or position_expired if any shard reports a gap."""
    gaps = set(found)
    if FeedGap.DROPPED in gaps:
        raise StaleCollectionError
    if FeedGap.ROLLED_BACK in gaps:
        raise position_expired("changes before the position were lost when the cluster was recovered or restored")
    if FeedGap.TRIMMED in gaps:
        raise position_expired("the position is older than the changes that are kept (storage.change_feed_retention_s)")
