"""Finds out which backups can be restored, by replaying their chains without a cluster. Calls block.

Every file is read once. Of a collection that increments build on, the keys are held in memory: 16 bytes per entity.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator
from concurrent.futures import Future
from typing import Final, NamedTuple, TypeAlias

import numpy as np
from numpy.typing import NDArray

from themis_server import __version__
from themis_server.backup import definition_parts
from themis_server.backup.chunks import decode_chunk, decode_json
from themis_server.backup.definitions import Definitions
from themis_server.backup.errors import BackupError, DamagedBackupError, StorageError, StorageUnavailableError
from themis_server.backup.history import by_chain
from themis_server.backup.manifest import BackupId, Basis, CollectionContents, Manifest, basis_of
from themis_server.backup.plan import Expectation, Plan, all_contents, check_definitions, check_release, contents_by_id
from themis_server.backup.repository import Repository, file_path
from themis_server.gateway.loading.bulk_loader import check_rows

_Keys: TypeAlias = NDArray[np.bytes_]
_Collections: TypeAlias = dict[str, _Keys | BackupError]
"""By identity: the sorted keys of a collection as of a backup, or why it cannot be restored."""


class _State(NamedTuple):
    """What the backups that build on one need of it."""

    collections: _Collections
    basis: Basis | None
    parts: definition_parts.Parts | BackupError
    is_valid: bool
    """Whether its definitions have passed their check."""


_NOTHING: Final = _State({}, None, {}, is_valid=False)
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
    states: dict[str | None, _State | BackupError] = {}
    for backup, manifest in sorted(manifests.items()):
        if isinstance(manifest, BackupError):
            states[backup] = manifest
            yield backup, [manifest]
            continue
        with repository.read_ahead([(backup, file) for file in manifest.files]) as reads:
            replay = _Replay(repository.storage.location, manifest, reads, keeps_keys=backup in children)
            states[backup] = replay.run(states.get(manifest.parent, _NOTHING))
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

    def run(self, parent: _State | BackupError) -> _State | BackupError:
        manifest = self._manifest
        try:
            check_release(manifest.release, __version__)
        except BackupError as error:
            return self._fail(error)
        earlier = parent if manifest.is_sparse else _NOTHING
        if isinstance(earlier, BackupError):
            self._inherit([earlier])
            return earlier
        basis = basis_of([manifest], earlier.basis)
        parts, is_valid = self._check_definitions(earlier, basis)
        collections: _Collections = {}
        inherited = [earlier.parts] if isinstance(earlier.parts, BackupError) else []
        for contents in all_contents(manifest, basis):
            before = _NO_KEYS if contents.is_whole else _continued(parent, contents)
            if isinstance(before, BackupError):
                inherited.append(before)
            collections[contents.identity] = self._apply(contents, before)
        self._inherit(inherited)
        return _State(collections, basis, parts, is_valid)

    def _inherit(self, faults: list[BackupError]) -> None:
        manifest = self._manifest
        if any([isinstance(fault, DamagedBackupError) for fault in faults]):
            self._fail(DamagedBackupError(f"{manifest.id} builds on {manifest.parent}, which is damaged"))
        elif faults:
            self._fail(BackupError(f"{manifest.id} builds on {manifest.parent}, which cannot be checked"))

    def _check_definitions(self, earlier: _State, basis: Basis) -> tuple[definition_parts.Parts | BackupError, bool]:
        """Return the `parts` and `is_valid` of its state."""
        manifest, data = self._manifest, self._next_file()
        if isinstance(earlier.parts, BackupError):
            return earlier.parts, False
        is_needed = definition_parts.is_needed_later(manifest)
        parts = None if is_needed else definition_parts.updated(earlier.parts, manifest, None)
        if data is not None:
            try:
                stored = decode_json(data, Definitions)
                parts = definition_parts.updated(earlier.parts, manifest, stored) if parts is None else parts
                if is_needed or manifest.removed or manifest.drop_ids or stored.drops or not earlier.is_valid:
                    _check_plans(definition_parts.completed(parts, manifest, stored), manifest, basis)
                return parts, True
            except BackupError as error:
                path = file_path(manifest.id, manifest.definitions)
                self._fail(DamagedBackupError(f"{self._location}/{path}: {error}"))
        return self.faults[-1] if parts is None else parts, False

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
        if written:
            keys = _after_writes(keys, np.frombuffer(written, _UUID), np.frombuffer(exists, np.bool_))
        if needs_keys:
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


def _check_plans(definitions: Definitions, manifest: Manifest, basis: Basis) -> None:
    """Raise `BackupError` unless a cluster would take the live definitions, and those of each drop."""
    by_id = contents_by_id(definitions, manifest, basis)
    for part in (definitions, *[drop.definitions for drop in definitions.drops]):
        expectations = [Expectation(0, by_id[one.record.id].entities) for one in part.collections]
        check_definitions(Plan(manifest.id, manifest.release, part, expectations, is_partial=False))


def _continued(parent: _State | BackupError, contents: CollectionContents) -> _Keys | BackupError:
    if isinstance(parent, BackupError):
        return parent
    return (
        keys
        if (keys := parent.collections.get(contents.identity)) is not None
        else DamagedBackupError(f"it lacks {contents.label}")
    )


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
