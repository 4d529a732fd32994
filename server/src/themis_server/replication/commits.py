"""Delayed commit notifications from a leader to its followers.

Followers normally learn the commit index from the next entries. A separate message for each commit would cost as much
as the entries themselves: another iteration and a response from every follower. So the leader records what it
committed, and `notify` later informs only the followers that still lag. A follower waiting for a read barrier is
informed with the response, and a transfer target before it campaigns. Followers acknowledge a notification with their
next envelope, at the latest after a tick.
"""

from __future__ import annotations

from collections.abc import Mapping

from themis_server.replication.group import Group


class CommitNotifier:
    """Tracks the commit indexes that followers may not have learned yet."""

    def __init__(self, groups: Mapping[int, Group]) -> None:
        self._groups = groups
        self._committed: dict[int, int] = {}

    def __bool__(self) -> bool:
        return bool(self._committed)

    def record(self, group: Group) -> None:
        """Record that a group led by this node has committed entries."""
        if group.id not in self._committed:
            self._committed[group.id] = group.raft.commit

    def notify(self) -> list[Group]:
        """Send the recorded commit indexes to followers that lack them; return the groups that now have messages.

        Later commits wait for the next call, by which time new entries may have carried them.
        """
        due, self._committed = self._committed, {}
        notified = []
        for group_id, index in due.items():
            group = self._groups.get(group_id)
            if group is None or not group.is_leader:
                continue
            if group.raft.tell_commit(index):
                notified.append(group)
            elif group.raft.commit > index:
                self.record(group)
        return notified
