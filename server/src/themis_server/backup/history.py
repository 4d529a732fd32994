"""Sorts the backups at a destination into histories, each in the order in which its backups were taken. Calls block.

    A1 ── A2 ── B1 ── B2      history B
           └─── C1            history C: the cluster went back to a copy of its directories, or was cloned
    D1 ── D2                  history D: another cluster

One manifest is read per chain.
"""

from __future__ import annotations

import heapq
from collections.abc import Iterable, Sequence
from typing import NamedTuple

from themis_server.backup.errors import BackupError, StorageUnavailableError
from themis_server.backup.manifest import BackupId, Lineage, Manifest
from themis_server.backup.repository import Repository


class BackupHistory(NamedTuple):
    """A backup that no other descends from, after all its ancestors."""

    backups: list[BackupId]
    manifest: Manifest | BackupError
    """A manifest of its last chain, or why none can be read."""

    @property
    def head(self) -> BackupId:
        """The backup that was taken last."""
        return self.backups[-1]

    @property
    def name(self) -> str:
        """What the operator calls it."""
        return self.head.chain

    @property
    def cluster(self) -> str | None:
        """The id of its cluster, if that is known."""
        return self.manifest.cluster if isinstance(self.manifest, Manifest) else None


class Origin(NamedTuple):
    """The small part of a manifest that places its backup in a history."""

    cluster: str
    lineage_id: str
    sequence: int
    versions: dict[str, int]
    identities: frozenset[str]
    """Of the collections, for a cluster without an id."""

    @classmethod
    def of(cls, manifest: Manifest) -> Origin:
        """Extract it."""
        lineage = manifest.lineage or Lineage()
        versions = {shard_id: position.version for shard_id, position in manifest.shards.items()}
        identities = frozenset() if manifest.cluster else manifest.identities
        return cls(manifest.cluster, lineage.id, lineage.sequence, versions, identities)


def is_ancestor(backup: BackupId, origin: Origin | None, later: Manifest) -> bool:
    """Whether `later` descends from a backup. `origin` is None if that backup's manifest is not at hand."""
    lineage = later.lineage
    if lineage is not None and backup in lineage:
        return True
    if origin is None or origin.cluster != later.cluster:
        return False
    if lineage is not None and origin.lineage_id:
        return origin.lineage_id == lineage.id and lineage.has_forgotten(backup, origin.sequence)
    # Without a lineage, as before release 0.5, the clock and the versions of all shards must agree.
    return (
        bool(later.cluster or origin.identities & later.identities)
        and backup < later.backup_id
        and all([origin.versions.get(shard_id, 0) <= position.version for shard_id, position in later.shards.items()])
    )


def by_chain(backups: Iterable[BackupId]) -> dict[str, list[BackupId]]:
    """Group backups into their chains. An increment's id is above its parent's, whatever the clock says."""
    chains: dict[str, list[BackupId]] = {}
    for backup in sorted(backups):
        chains.setdefault(backup.chain, []).append(backup)
    return chains


def in_order(backups: Iterable[BackupId], lineage: Lineage | None, head: BackupId) -> list[BackupId]:
    """Order the backups of a history. Their times count only where the lineage does not contradict them."""
    chains = by_chain(backups)
    runs: list[list[BackupId]] = []
    for name in () if lineage is None else lineage.chains:
        if chain := chains.pop(name, None):
            if not runs or chain[-1] < runs[-1][-1]:  # the clock was set back
                runs.append([])
            runs[-1] += chain
    recorded = [backup for run in runs for backup in sorted(run)]
    return [*[backup for backup in heapq.merge(recorded, *chains.values()) if backup != head], head]


def find_histories(repository: Repository, finished: Sequence[BackupId]) -> list[BackupHistory]:
    """Return the histories of a repository's finished backups; raises `StorageUnavailableError`."""
    chains = by_chain(finished)
    origins: dict[BackupId, Origin | None] = {}
    heads: dict[BackupId, Manifest | BackupError] = {}

    def precedes(last: BackupId, later: Manifest | BackupError) -> bool:
        return isinstance(later, Manifest) and is_ancestor(last, origins[last], later)

    for last in sorted([chain[-1] for chain in chains.values()], reverse=True):
        found = _manifest_of(repository, chains[last.chain])
        origins[last] = Origin.of(found) if isinstance(found, Manifest) else None
        if not any([precedes(last, later) for later in heads.values()]):
            heads = {head: other for head, other in heads.items() if not precedes(head, found)} | {last: found}
    histories = []
    for head, found in sorted(heads.items()):
        lineage = found.lineage if isinstance(found, Manifest) else None
        whole = {last.chain for last in origins if last == head or precedes(last, found)}
        members = [backup for backup in finished if backup.chain in whole or (lineage and backup in lineage)]
        histories.append(BackupHistory(in_order(members, lineage, head), found))
    return histories


def _manifest_of(repository: Repository, chain: Sequence[BackupId]) -> Manifest | BackupError:
    """Return the last manifest of a chain, or another if that is damaged, or else its fault."""
    faults: list[BackupError] = []
    for backup in sorted({chain[0], *chain[-2:]}, reverse=True):
        try:
            return repository.manifest(backup)
        except StorageUnavailableError:
            raise
        except BackupError as error:
            faults.append(error)
    return faults[0]


def chain_to_continue(finished: Sequence[BackupId], own: Sequence[BackupId]) -> list[BackupId]:
    """Return the chain that a cluster's next increment should build on; `own` are its `Lineage.ends`.

    That is the last one that it wrote here, or else the one with the latest date. The node has the last word.
    """
    chains = by_chain(finished)
    return next((chains[end.chain] for end in reversed([*finished[-1:], *own]) if end.chain in chains), [])
