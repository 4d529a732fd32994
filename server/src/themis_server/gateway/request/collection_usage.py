"""Collects the collections that a request reads and writes, for the audit log.

Within `tracking`, each `RequestContext` that the gateway makes for the caller carries the usage, and the resolver adds
to it. So it also covers names that a query computes, and work that goes on after the response.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from typing import Final

from themis_server.gateway.request.access import AccessEvent, CollectionUse
from themis_server.security.rights import Principal

_current: Final[ContextVar[CollectionUsage | None]] = ContextVar("collection_usage", default=None)


class CollectionUsage:
    """The collections of one request. Each use is either taken or reported, once. Event loop only."""

    def __init__(self, principal: Principal, event: AccessEvent, report: Callable[[AccessEvent], None]) -> None:
        """`event` describes the request."""
        self.principal = principal
        self.event = event
        self._report = report
        self._seen: set[CollectionUse] = set()
        self._pending: list[CollectionUse] = []
        self._is_detached = False

    def add(self, namespace: str, collection: str, *, is_write: bool) -> None:
        """Record a use of a collection."""
        if (use := CollectionUse(namespace, collection, is_write)) not in self._seen:
            self._seen.add(use)
            self._pending.append(use)
            if self._is_detached:
                self._report_pending()

    def take(self) -> tuple[CollectionUse, ...]:
        """Return the uses since the last call."""
        taken, self._pending = tuple(self._pending), []
        return taken

    def detach(self) -> None:
        """Report the remaining uses, and all later ones, as events of their own."""
        self._is_detached = True
        self._report_pending()

    def _report_pending(self) -> None:
        if self._pending:
            self._report(self.event._replace(collections=self.take()))


def usage_of(principal: Principal) -> CollectionUsage | None:
    """Return the current request's usage, unless the work is for another principal, such as the node itself."""
    usage = _current.get()
    return usage if usage is not None and usage.principal == principal else None


@contextmanager
def tracking(usage: CollectionUsage | None) -> Iterator[None]:
    """Set the usage of this task, and of the tasks that it starts."""
    token = _current.set(usage)
    try:
        yield
    finally:
        _current.reset(token)
