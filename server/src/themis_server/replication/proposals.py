"""A group's pending proposals, waiting for their log entries to be applied.

An entry carries all proposals of one iteration, which amortizes its cost under load.

An entry's fate is decided once an entry is applied at its index or later, or with a higher term: terms never decrease
along a log, so no entry of a lower term can follow (Ongaro and Ousterhout, "In Search of an Understandable Consensus
Algorithm", 2014, 5.3). Being overwritten in this node's log decides nothing: another node may still have the entry, be
elected, and commit it.
"""

from __future__ import annotations

from collections import deque
from collections.abc import Sequence

import msgspec

from themis_server.replication.outcome import Completion, NotLeader, OutcomeUnknown, Proposal
from themis_server.statemachine.commands.command import Result


class _Waiting(msgspec.Struct, frozen=True):
    index: int
    term: int
    handles: list[object]


class PendingProposals:
    """Pending proposals in the order in which they were proposed: by term, then by index.

    A proposal is reported as having had no effect only when it can never be committed.
    """

    __slots__ = ("_waiting",)

    def __init__(self) -> None:
        self._waiting: deque[_Waiting] = deque()

    def __len__(self) -> int:
        return len(self._waiting)

    def expect(self, first: int, term: int, handles: list[list[object]]) -> None:
        """Register the handles that wait for the entries from index `first` on."""
        for index, part in enumerate(handles, first):
            self._waiting.append(_Waiting(index, term, part))

    def applied(self, index: int, term: int, results: Sequence[Result], leader: int) -> list[Completion]:
        """Return the completions that applying the entry at `index` decides."""
        completions: list[Completion] = []
        while self._waiting and (self._waiting[0].index <= index or self._waiting[0].term < term):
            waiting = self._waiting.popleft()
            if waiting.index == index and waiting.term == term:
                completions.extend(map(Completion, waiting.handles, results))
            else:
                completions += _ended(waiting, NotLeader(leader))
        return completions

    def skipped_by_snapshot(self, index: int) -> list[Completion]:
        """Complete the proposals up to `index`, which a snapshot has replaced, with an unknown outcome."""
        unknown = OutcomeUnknown("a snapshot replaced the log before the write was seen committed")
        completions = [done for waiting in self._waiting if waiting.index <= index for done in _ended(waiting, unknown)]
        self._waiting = deque(waiting for waiting in self._waiting if waiting.index > index)
        return completions

    def abandon(self, reason: str) -> list[Completion]:
        """Complete all proposals with an unknown outcome: they may still take effect."""
        unknown = OutcomeUnknown(reason)
        completions = [done for waiting in self._waiting for done in _ended(waiting, unknown)]
        self._waiting.clear()
        return completions


def _ended(waiting: _Waiting, error: Exception) -> list[Completion]:
    return [Completion(handle, error) for handle in waiting.handles]


def split_into_entries(proposals: list[Proposal], entry_bytes_max: int) -> list[list[Proposal]]:
    """Split proposals into as few entries as their size allows."""
    found: list[list[Proposal]] = [[]]
    size = 0
    for proposal in proposals:
        size += len(proposal.command)
        if size > entry_bytes_max and found[-1]:
            found.append([])
            size = len(proposal.command)
        found[-1].append(proposal)
    return found
