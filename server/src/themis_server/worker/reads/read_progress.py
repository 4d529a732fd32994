"""Tells the node how far a query has read, for its status and, if it writes, for its time limit."""

from __future__ import annotations

import time
from collections.abc import Callable, Iterable, Iterator, Sized
from typing import Final, TypeVar

from themis_server.query.store import Collection
from themis_server.worker.backoff import Backoff
from themis_server.worker.protocol import replies
from themis_server.worker.protocol.channel import Channel
from themis_server.worker.protocol.messages import CountEntities
from themis_server.worker.protocol.write_messages import ProgressReport

Page = TypeVar("Page", bound=Sized | None)

_INTERVAL_MAX_S: Final = 0.25
_REPORTS_PER_LIMIT: Final = 20
_REPORTED_MIN: Final = 10_000
"""A smaller read is not worth a message, unless it earns time."""
_PASSES: Final = 2
"""A large write reads its input twice: it first tries to be one transaction."""


class ReadProgress:
    """Counts the documents that one query reads.

    A write must read its input first, so that earns time too. Only two passes over its collections do, which leaves
    the time limit to end a runaway join.
    """

    def __init__(
        self,
        runtime_s: float,
        count_documents: Callable[[], int],
        report: Callable[[int, int], None],
        now_s: Callable[[], float] = time.monotonic,
    ) -> None:
        """`report` takes the documents read in all, and how many more of them have earned time."""
        self.earns_time = False
        self._interval_s = min(runtime_s / _REPORTS_PER_LIMIT, _INTERVAL_MAX_S)
        self._count_documents = count_documents
        self._report = report
        self._now_s = now_s
        self._due_s = now_s() + self._interval_s
        self._read = self._earned = 0
        self._earned_max: int | None = None

    def add(self, documents: int, *, at_once: bool = False) -> None:
        """Count documents, and report them if that is due."""
        self._read += documents
        if self._read < _REPORTED_MIN and not self.earns_time:
            return
        if (now_s := self._now_s()) < self._due_s and not at_once:
            return
        self._due_s = now_s + self._interval_s
        if self.earns_time and self._earned_max is None:
            self._earned_max = _PASSES * self._count_documents()
        before, self._earned = self._earned, min(self._read, self._earned_max or 0)
        self._report(self._read, self._earned - before)

    def counted(self, pages: Iterable[Page]) -> Iterator[Page]:
        """Pass pages of documents through."""
        for page in pages:
            self.add(0 if page is None else len(page))
            yield page


def reporting_to(
    channel: Channel, collections: Iterable[Collection | None], backoff: Backoff, per_document_s: float
) -> ReadProgress:
    """Return the progress of a query, given a live view of the collections that it has looked up."""

    def count_documents() -> int:
        requests = [CountEntities(channel.next_number(), one, is_estimate=True) for one in collections if one]
        return sum([replies.NUMBER.decode(channel.call(one)) for one in requests])

    def report(read: int, earning: int) -> None:
        backoff.extend(earning * per_document_s)
        channel.call(ProgressReport(channel.next_number(), read, earning))  # a paused job withholds the reply

    return ReadProgress(backoff.runtime_s, count_documents, report)
