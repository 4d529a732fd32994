"""Expires the backups that a cluster's schedule no longer needs. Calls block.

Only scheduled ancestors of the cluster's newest backup are ever deleted, and none that another backup builds on. Any
other backup may be the last copy of its data.
"""

from __future__ import annotations

from collections.abc import Sequence
from itertools import pairwise, takewhile
from typing import Final

from themis_server.backup.errors import BackupKeyError, DamagedBackupError
from themis_server.backup.history import Origin, by_chain, in_order, is_ancestor
from themis_server.backup.manifest import CLOCK_SKEW_MS, BackupId, Manifest
from themis_server.backup.repository import Repository

_GAPS_MIN: Final = 4
"""The time between two backups counts as at most this fraction of the retention, so a clock jump expires little."""


class Retention:
    """Keeps what is needed to restore any time within `retention_s`, with a backup every `interval_s`."""

    def __init__(self, retention_s: int, interval_s: int) -> None:
        self._retention_ms = retention_s * 1000
        self._gap_ms_max = max(self._retention_ms // _GAPS_MIN, 2 * interval_s * 1000, CLOCK_SKEW_MS)
        self._origins: dict[BackupId, Origin | None] = {}
        """Of the ends of chains that the lineage does not name, so that their manifests are read only once."""

    def expire(self, repository: Repository, newest: Manifest) -> list[BackupId]:
        """Delete the ends of chains and the remains of interrupted backups, and return them; raises `BackupError`."""
        finished, incomplete = repository.survey()
        ends = [chain[-1] for chain in by_chain(finished).values()]
        self._origins = {
            end: self._origins.get(end) or _origin(repository, end)
            for end in ends
            if not is_ancestor(end, None, newest)
        }
        head = newest.backup_id
        own = {end.chain for end in ends if end == head or is_ancestor(end, self._origins.get(end), newest)}
        history = in_order([backup for backup in finished if backup.chain in own], newest.lineage, head)
        unneeded = own - {backup.chain for backup in self._needed(history)}
        unneeded -= {backup.chain for backup in history if not self._is_old(backup, head)}
        scheduled, chains = repository.scheduled(), by_chain(finished)
        expired = sorted(
            [one for name in unneeded for one in takewhile(scheduled.__contains__, reversed(chains[name]))]
        )
        expired += [
            backup
            for backup in sorted(scheduled.intersection(incomplete))
            if self._is_old(backup, head) and (backup.chain in unneeded or is_ancestor(backup, None, newest))
        ]
        repository.delete(expired)
        return expired

    def _is_old(self, backup: BackupId, newest: BackupId) -> bool:
        """Whether the date of a backup is outside the retention, on either side: a fast clock must not preserve it."""
        return abs(newest.created_ms - backup.created_ms) >= self._retention_ms

    def _needed(self, history: Sequence[BackupId]) -> Sequence[BackupId]:
        """Return a history from the last backup before the retention period on."""
        limit = self._gap_ms_max
        gaps = [max(-limit, min(later.created_ms - earlier.created_ms, limit)) for earlier, later in pairwise(history)]
        age_ms = sum(gaps)
        for position, gap_ms in enumerate(gaps):
            age_ms -= gap_ms
            if age_ms < self._retention_ms:
                return history[position:]
        return history[-1:]


def _origin(repository: Repository, backup: BackupId) -> Origin | None:
    """Return None if the manifest does not tell whose the backup is."""
    try:
        return Origin.of(repository.manifest(backup))
    except BackupKeyError as error:
        return _origin(Repository(repository.storage), backup) if error.key_id is None else None
    except DamagedBackupError:
        return None
