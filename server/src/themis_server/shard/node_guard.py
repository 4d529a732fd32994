"""The read guard for several replicas of one node, at the cost of one.

Most of what `read_guard` checks rarely changes: a state is complete, and owns the ranges that the read was routed by.
A guard establishes that once, and keeps a stamp of the values that it depends on. None of them ever returns to an
earlier value, and the Raft thread replaces each before the state changes. So while the stamp is the same, it all holds.

    1  `is_current`, `has_reached`    the state that is read next is at least this fresh
    2  `intents`                      after step 1, so that they cover that freshness
    3  read storage, or pin a view
    4  `is_intact`, `versions`
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from itertools import repeat
from operator import attrgetter, ge
from typing import Final

from themis_server.shard.consistency.read_guard import is_state_intact
from themis_server.shard.replica import Replica
from themis_server.statemachine.state.intents import Intent
from themis_server.storage.ownership import FIRST_EPOCH, ShardOwnership

INSTALL_BITS: Final = 32

_stamp: Final = attrgetter("installs", "ownership_ahead", "removed")
_leads_alone: Final = attrgetter("leads_alone")
_has_unapplied_commits: Final = attrgetter("has_unapplied_commits")
_intents: Final = attrgetter("intents")
_version: Final = attrgetter("version")
_version_ahead: Final = attrgetter("version_ahead")


def generation(installs: int, ranges_since: int) -> int:
    """Return a number that changes whenever a shard's rows change without being written: by a snapshot or a move."""
    return installs + ((ranges_since - FIRST_EPOCH) << INSTALL_BITS)


class NodeGuard:
    """Some local replicas, ordered by Raft group, under the `ranges_since` of one shard map. Immutable."""

    def __init__(self, replicas: Sequence[Replica], ranges_since: Mapping[int, int]) -> None:
        self.replicas = replicas
        self.ranges_since = ranges_since
        self.groups = tuple([one.group for one in replicas])
        self.shard_ids = [one.shard_id for one in replicas]
        self._views = [one.view for one in replicas]
        self._stamps = list(map(_stamp, self._views))
        self.shards: list[tuple[int, int]] = []
        """The group of each, and the `generation` of its state."""
        self.moving: list[tuple[int, ShardOwnership]] = []
        """Those that store rows which they do not own."""
        self.is_readable = True
        """Whether each has a complete state, and the ranges of the shard map."""
        for group, view, (installs, owned, _) in zip(self.groups, self._views, self._stamps, strict=True):
            is_routed = view.ownership is owned and owned.epoch == ranges_since.get(group)
            if not (is_routed and is_state_intact(view, installs) and view.members.voters):
                self.is_readable = False
            if owned.has_foreign_rows:
                self.moving.append((group, owned))
            self.shards.append((group, generation(installs, owned.epoch)))

    def is_intact(self) -> bool:
        """Whether no replica has been replaced, removed or given other ranges since the guard was made."""
        return list(map(_stamp, self._views)) == self._stamps

    def is_current(self) -> bool:
        """Whether `Replica.is_current` holds for all."""
        views = self._views
        return all(map(_leads_alone, views)) and not any(map(_has_unapplied_commits, views))

    def has_reached(self, session: Mapping[str, int]) -> bool:
        """Whether all have applied their version in a session."""
        return all(map(ge, map(_version, self._views), map(session.get, self.shard_ids, repeat(0))))

    def applied(self) -> list[int]:
        """Return the version of each shard that a read is sure to see. Before `intents`, which then covers them."""
        return list(map(_version, self._views))

    def has_passed(self, applied: list[int]) -> bool:
        """Whether a read can have seen anything after some `applied` versions."""
        return list(map(_version_ahead, self._views)) != applied

    def intents(self) -> Sequence[tuple[str, tuple[Intent, ...]]]:
        """Return the shards that have write intents, with those."""
        if not any(map(_intents, self._views)):
            return ()
        return [(one.shard_id, intents) for one in self.replicas if (intents := one.view.intents)]

    def versions(self) -> dict[str, int]:
        """Return the greatest version of each shard that a read can have seen."""
        return dict(zip(self.shard_ids, map(_version_ahead, self._views), strict=True))
