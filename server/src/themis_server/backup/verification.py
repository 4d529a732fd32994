"""Finds out which backups can be restored, by replaying their chains without a cluster. Calls block.

Every file is read once. Of a collection that increments build on, the keys are held in memory: 16 bytes per entity.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator
from concurrent.futures import Future
from typing import Final, TypeAlias

import numpy as np
from numpy.typing import NDArray

from themis_server import __version__
from themis_server.backup.chunks import decode_chunk, decode_json
from themis_server.backup.definitions import Definitions
from themis_server.backup.errors import BackupError, DamagedBackupError, StorageError, StorageUnavailableError
from themis_server.backup.history import by_chain
from themis_server.backup.manifest import BackupId, CollectionContents, Manifest
from themis_server.backup.plan import Expectation, Plan, check_definitions, check_release
from themis_server.backup.repository import Repository, file_path
from themis_server.gateway.loading.bulk_loader import check_rows

_Keys: TypeAlias = NDArray[np.bytes_]
_Collections: TypeAlias = dict[str, _Keys | BackupError]
"""By identity: the sorted keys of a collection as of a backup, or why it cannot be restored."""

_UUID: Final = "S16"
_NO_KEYS: Final[_Keys] = np.empty(0, _UUID)


def verify_backups(repository: Repository, backups: Iterable[BackupId]) -> dict[str, list[BackupError]]:
    """Return the faults of backups and of those that they build on. Exactly those without any can be restored.

    A fault that is no `DamagedBackupError` means that the backup could not be checked.
    """
    faults: dict[str, list[BackupError]] = {}
    wanted = sorted(backups)
    try:
        for chain in by_chain(wanted).values():
            faults.update(_verify_chain(repository, chain))
    except StorageUnavailableError as error:  # the storage has retried, and would for every further file
        for backup in wanted:
            faults.setdefault(str(backup), [error])
    return dict(sorted(faults.items()))


def _verify_chain(repository: Repository, chain: Iterable[BackupId]) -> Iterator[tuple[str, list[BackupError]]]:
    manifests = _manifests(repository, chain)
    children = Counter([one.parent for one in manifests.values() if isinstance(one, Manifest)])
    states: dict[str | None, _Collections | BackupError] = {}
    for backup, manifest in sorted(manifests.items()):
        if isinstance(manifest, BackupError):
            states[backup] = manifest
            yield backup, [manifest]
            continue
        with repository.read_ahead([(backup, file) for file in manifest.files]) as reads:
            replay = _Replay(repository.storage.location, manifest, reads, keeps_keys=backup in children)
            states[backup] = replay.run(states.get(manifest.parent, {}))
        children[manifest.parent] -= 1
        states = {one: state for one, state in states.items() if children[one]}
        yield backup, replay.faults


def _manifests(repository: Repository, backups: Iterable[BackupId]) -> dict[str, Manifest | BackupError]:
    found: dict[str, Manifest | BackupError] = {}
    wanted: list[str | None] = list(map(str, backups))
    while wanted:
        if (backup := wanted.pop()) is not None and backup not in found:
            try:
                found[backup] = manifest = repository.manifest(backup)
            except StorageUnavailableError:
                raise
            except BackupError as error:
                found[backup] = error
            else:
                manifest.lineage = None  # large, and not needed here
                wanted.append(manifest.parent)
    return found


class _Replay:
    """Applies one backup to the keys of its parent, and collects its `faults`."""

    def __init__(self, location: str, manifest: Manifest, reads: Iterator[Future[bytes]], *, keeps_keys: bool) -> None:
        self._manifest = manifest
        self._location = location
        self._keeps_keys = keeps_keys
        self._reads = reads
        self.faults: list[BackupError] = []

    def run(self, parent: _Collections | BackupError) -> _Collections | BackupError:
        manifest = self._manifest
        try:
            check_release(manifest.release, __version__)
        except BackupError as error:
            return self._fail(error)
        self._check_definitions()
        state: _Collections = {}
        inherited: list[BackupError] = []
        for contents in manifest.collections:
            before = _NO_KEYS if contents.is_whole else _continued(parent, contents)
            if isinstance(before, BackupError):
                inherited.append(before)
            state[contents.identity] = self._apply(contents, before)
        if any([isinstance(fault, DamagedBackupError) for fault in inherited]):
            self._fail(DamagedBackupError(f"{manifest.id} builds on {manifest.parent}, which is damaged"))
        elif inherited:
            self._fail(BackupError(f"{manifest.id} builds on {manifest.parent}, which cannot be checked"))
        return state

    def _check_definitions(self) -> None:
        manifest = self._manifest
        if (data := self._next_file()) is None:
            return
        expectations = [Expectation(len(one.chunks), one.entities) for one in manifest.collections]
        try:
            definitions = decode_json(data, Definitions)
            for drop in reversed(definitions.drops):  # their collections come last
                start = len(expectations) - len(drop.definitions.collections)
                check_definitions(
                    Plan(manifest.id, manifest.release, drop.definitions, expectations[start:], is_partial=False)
                )
                del expectations[start:]
            check_definitions(Plan(manifest.id, manifest.release, definitions, expectations, is_partial=False))
        except BackupError as error:
            self._fail(DamagedBackupError(f"{self._location}/{file_path(manifest.id, manifest.definitions)}: {error}"))

    def _apply(self, contents: CollectionContents, keys: _Keys | BackupError) -> _Keys | BackupError:
        needs_keys = self._keeps_keys or not contents.is_whole
        count, written, exists = 0, bytearray(), bytearray()
        for file in contents.chunks:
            if (data := self._next_file()) is None:
                keys = self.faults[-1]
                continue
            try:
                chunk = decode_chunk(data)
                check_rows(chunk.entities, chunk.points)
            except (BackupError, ValueError) as error:
                keys = self._fail(DamagedBackupError(f"{self._location}/{file_path(self._manifest.id, file)}: {error}"))
                continue
            count += len(chunk.entities)
            if needs_keys:
                written += b"".join([*chunk.deleted, *[entity[0] for entity in chunk.entities]])
                exists += bytes(len(chunk.deleted)) + b"\x01" * len(chunk.entities)
        if isinstance(keys, BackupError):
            return keys
        if needs_keys:
            keys = _after_writes(keys, np.frombuffer(written, _UUID), np.frombuffer(exists, np.bool_))
            count = len(keys)
        if count != contents.entities:
            problem = f"{contents.label} had {contents.entities} entities, but its restore would have {count}"
            self._fail(DamagedBackupError(f"{self._manifest.id} is inconsistent: {problem}; take a full backup"))
        return keys

    def _next_file(self) -> bytes | None:
        try:
            return next(self._reads).result()
        except StorageUnavailableError:
            raise
        except (DamagedBackupError, StorageError) as error:
            self._fail(error)
            return None

    def _fail(self, fault: BackupError) -> BackupError:
        self.faults.append(fault)
        return fault


def _continued(parent: _Collections | BackupError, contents: CollectionContents) -> _Keys | BackupError:
    if isinstance(parent, BackupError):
        return parent
    return parent.get(contents.identity, DamagedBackupError(f"it lacks {contents.label}"))


def _after_writes(keys: _Keys, written: _Keys, exists: NDArray[np.bool_]) -> _Keys:
    """Return sorted keys after a sequence of puts and deletes."""
    touched, last = np.unique(written[::-1], return_index=True)
    remains = exists[::-1][last]
    if not len(keys):
        return touched[remains]
    positions = np.searchsorted(keys, touched)
    existed = keys.take(positions, mode="clip") == touched
    if len(removed := positions[existed & ~remains]):
        keys = np.delete(keys, removed)
    if len(added := touched[remains & ~existed]):
        keys = np.insert(keys, np.searchsorted(keys, added), added)
    return keys
