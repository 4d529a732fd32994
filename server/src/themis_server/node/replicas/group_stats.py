"""Collects lag and log statistics of all local groups, for the metrics and the node report, on the Raft thread."""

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
"""A voter that is more than this many older entries behind cannot take over leadership."""


@dataclass(frozen=True)
class GroupStats:
    """The statistics of a node's groups at one moment.

    Args:
        lagging: The led groups with a voter that is well behind the commit index of the previous collection.
        behind: By member raft id, the most committed entries that it has not acknowledged, over the led groups.
        unapplied: By group, the entries that are committed but not yet applied here.
        log_bytes: The size of all logs.
        log_entries: The entries in all logs.
        committed: By group, the commit index.
        known_behind: Like `behind`, but only for shards, and only where the member has reported its progress.
    """

    lagging: tuple[int, ...] = ()
    behind: Mapping[int, int] = field(default_factory=dict)
    unapplied: Mapping[int, int] = field(default_factory=dict)
    log_bytes: int = 0
    log_entries: int = 0
    committed: Mapping[int, int] = field(default_factory=dict)
    known_behind: Mapping[int, int] = field(default_factory=dict)


class GroupStatsCollector:
    """Holds the latest `GroupStats`. Event loop only."""

    def __init__(self) -> None:
        self.last = GroupStats()

    async def watch(self, thread: DriverThread) -> None:
        """Collect the statistics periodically until canceled."""
        while True:
            self.last = await asyncio.wrap_future(thread.inspect(partial(collect_group_stats, last=self.last)))
            await asyncio.sleep(_EVERY_S)


def collect_group_stats(driver: Driver, last: GroupStats) -> GroupStats:
    """Collect the statistics of all groups; call on the Raft thread.

    Members of a quiesced group are up to date and are not examined individually.

    Args:
        driver: The Raft driver.
        last: The previous result. Under load every voter lacks the newest entries; a lagging one lacks older ones.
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
            lag = max(status.commit - status.match.get(member, 0), 0)
            behind[member] = max(behind.get(member, 0), lag)
            # To a new leader, every member appears to lack the whole log until it has responded.
            if group.id != meta.GROUP and status.match.get(member):
                known_behind[member] = max(known_behind.get(member, 0), lag)
        due = last.committed.get(group.id, status.commit)
        if any(due - status.match.get(voter, 0) > _LAG_ENTRIES for voter in status.voters):
            lagging.append(group.id)
    return GroupStats(tuple(lagging), behind, unapplied, log_bytes, log_entries, committed, known_behind)
