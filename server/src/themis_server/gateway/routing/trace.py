"""Counts the shards and nodes that a query contacts, and its rounds of requests to other nodes.

The current trace is a context variable, so the dispatcher finds it below any read, write or constraint check.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from typing import Final

import msgspec

from themis_server.gateway.request.provenance import Provenance

_current: Final[ContextVar[RoutingTrace | None]] = ContextVar("routing_trace", default=None)
current_trace: Final = _current.get


class RoutingTrace(msgspec.Struct, eq=False):
    """The requests of one query. Within `with trace:` those of the task, and of tasks that it starts, are recorded.

    Several tasks may be in such blocks at once, but blocks do not nest.
    """

    _provenance: Provenance
    """Has the local reads, which need no request."""
    _shards: set[str] = set()
    _nodes: set[str] = set()
    _rounds: int = 0
    completed: int = 0
    """The last round that has been answered. Requests that start before the next answer share one round."""

    def __enter__(self) -> None:
        _current.set(self)

    def __exit__(self, *_: object) -> None:
        _current.set(None)

    def send(self, node_id: str, shard_ids: Iterable[str], after: int = 0) -> int:
        """Record a request that follows round `after`, and return its round. One to this node takes none."""
        self._nodes.add(node_id)
        self._shards.update(shard_ids)
        number = after + (node_id != self._provenance.local_node_id)
        self._rounds = max(self._rounds, number)
        return number

    def complete(self, number: int) -> None:
        """Record that a round has been answered."""
        self.completed = max(self.completed, number)
        self._rounds = max(self._rounds, number)

    def counts(self) -> tuple[int, int, int]:
        """Return the numbers of shards, nodes and rounds so far."""
        served = self._provenance
        if not self._nodes:
            return len(served.shards), len(served.nodes), self._rounds
        return len(self._shards | served.shards), len(self._nodes | served.nodes), self._rounds


@contextmanager
def untraced() -> Iterator[None]:
    """Leave out requests that do not access a query's data, or that several queries share."""
    token = _current.set(None)
    try:
        yield
    finally:
        _current.reset(token)
