"""What the metrics and this node's report want to know of all its groups, gathered on the Raft thread in one visit."""

from __future__ import annotations

import asyncio
from collections.abc import Mapping
from dataclasses import dataclass, field
from functools import partial
from typing import Final

from themis_server.replication.driver import Driver
from themis_server.replication.thread import DriverThread
from themis_server.statemachine import meta

_EVERY_S: Final = 2.0
_LAG_ENTRIES: Final = 1000
"""A voter that lacks more than so many entries which are not new could not take over the lead."""


@dataclass(frozen=True)
class Survey:
    """The groups of a node at one moment.

    Args:
        lagging: Groups led here with a voter that lacks more than a few entries of what was committed at the last look.
        behind: By raft id of a member, the most committed entries that it is not known to have, over the groups led
            here.
        unapplied: By group, entries that are committed and not yet applied here.
        log_bytes: Size of all logs.
        log_entries: Entries in all logs.
        committed: By group, the last entry that is committed.
        known_behind: As `behind`, but only of shards, and where the member has told this leader how far it is.
    """

    lagging: tuple[int, ...] = ()
    behind: Mapping[int, int] = field(default_factory=dict)
    unapplied: Mapping[int, int] = field(default_factory=dict)
    log_bytes: int = 0
    log_entries: int = 0
    committed: Mapping[int, int] = field(default_factory=dict)
    known_behind: Mapping[int, int] = field(default_factory=dict)


class Surveyor:
    """Has the latest survey. Belongs to the event loop."""

    def __init__(self) -> None:
        self.last = Survey()

    async def watch(self, thread: DriverThread) -> None:
        """Take one survey after the other, without end."""
        while True:
            self.last = await asyncio.wrap_future(thread.inspect(partial(survey, last=self.last)))
            await asyncio.sleep(_EVERY_S)


def survey(driver: Driver, last: Survey) -> Survey:
    """Look at all groups; on the Raft thread.

    Members of a group that sleeps lack nothing, and are not looked at one by one.

    Args:
        driver: Whose groups.
        last: The last look. Under load a voter always lacks what was just written; one that lags lacks older entries.
    """
    lagging: list[int] = []
    behind: dict[int, int] = {}
    known_behind: dict[int, int] = {}
    unapplied: dict[int, int] = {}
    committed: dict[int, int] = {}
    log_bytes = log_entries = 0
    for group in driver.groups.values():
        log_bytes += group.size.bytes
        log_entries += max(group.last_logged - group.start.index, 0)
        committed[group.id] = group.raft.commit
        unapplied[group.id] = max(committed[group.id] - group.machine.state.applied_index, 0)
        if not group.view.is_leader:
            continue
        if group.view.quiesced:
            for member in group.others:
                behind.setdefault(member, 0)
                if group.id != meta.GROUP:
                    known_behind.setdefault(member, 0)
            continue
        status = group.status()
        for member in group.others:
            lacks = max(status.commit - status.match.get(member, 0), 0)
            behind[member] = max(behind.get(member, 0), lacks)
            # To a new leader everybody seems to lack the whole log, until they have answered.
            if group.id != meta.GROUP and status.match.get(member):
                known_behind[member] = max(known_behind.get(member, 0), lacks)
        due = last.committed.get(group.id, status.commit)
        if any(due - status.match.get(voter, 0) > _LAG_ENTRIES for voter in status.voters):
            lagging.append(group.id)
    return Survey(tuple(lagging), behind, unapplied, log_bytes, log_entries, committed, known_behind)
