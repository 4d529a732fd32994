"""The backups at one destination: listing, reading and deleting them. Calls block.

manifests/ID            written last
data/ID/NUMBER          the definitions and the chunks
data/ID/incomplete      exists while the backup is written or deleted, which tells that from a lost manifest
data/ID/complete        overrides `incomplete` where that cannot be deleted
scheduled/ID            exists if a schedule took it, and so may expire it
"""

from __future__ import annotations

import random
from collections import deque
from collections.abc import Generator, Iterable, Iterator, Sequence
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import closing, suppress
from pathlib import Path
from typing import Final, TypeVar

from themis_server.backup.encryption import BackupCipher, BackupKey
from themis_server.backup.errors import BackupError, BackupKeyError, DamagedBackupError, StorageError
from themis_server.backup.folder import FolderStorage
from themis_server.backup.manifest import (
    ENCRYPTED_FORMAT,
    SPARSE_ENCRYPTED_FORMAT,
    BackupId,
    Basis,
    File,
    Manifest,
    basis_of,
    decode_manifest,
    split_header,
)
from themis_server.backup.storage import Storage
from themis_server.config.backup_sections import S3_URL

TRANSFERS: Final = 4
"""Files read or written at a time."""
_INCOMPLETE: Final = "incomplete"
_COMPLETE: Final = "complete"
_SCHEDULED: Final = "scheduled"
_SAMPLE: Final = 4

T = TypeVar("T")


def open_repository(destination: str, keys: Sequence[BackupKey] = ()) -> Repository:
    """Return the repository in a folder or at s3://BUCKET/PREFIX; raises `BackupError`."""
    if destination and "://" not in destination:
        return Repository(FolderStorage(Path(destination)), keys)
    if (found := S3_URL.fullmatch(destination)) is None:
        # The value is not shown: it may hold a password.
        raise BackupError("the destination must be a folder or s3://BUCKET/PREFIX, without credentials or parameters")
    try:
        from themis_server.backup.s3 import S3Storage
    except ModuleNotFoundError as error:
        raise BackupError(f"S3 needs the package {error.name}: install themis-server[s3]") from None
    return Repository(S3Storage(found[1], (found[2] or "").strip("/")), keys)


def manifest_path(backup: BackupId | str) -> str:
    """Return where a backup's manifest is."""
    return f"manifests/{backup}"


def file_path(backup: BackupId | str, file: File) -> str:
    """Return where a file of a backup is."""
    return f"data/{backup}/{file.number:08d}"


def marker_path(backup: BackupId | str) -> str:
    """Return the path of the file that marks a backup as incomplete."""
    return f"data/{backup}/{_INCOMPLETE}"


def scheduled_path(backup: BackupId | str) -> str:
    """Return the path of the mark of a scheduled backup. It is no part of the manifest, which may be unreadable."""
    return f"{_SCHEDULED}/{backup}"


def _sample(items: Sequence[T]) -> list[T]:
    return random.sample(items, min(len(items), _SAMPLE))


class Repository:
    """The backups in a storage. All methods raise `BackupError`.

    With keys it reads only encrypted backups, since anybody can forge a plaintext one. The first key encrypts new ones.
    """

    def __init__(self, storage: Storage, keys: Sequence[BackupKey] = ()) -> None:
        self.storage = storage
        self.keys = keys
        self._ciphers: dict[str, BackupCipher] = {}
        """Of the backups whose manifests were read."""

    def finished(self) -> list[BackupId]:
        """Return the backups that were finished, by date. That includes those that have lost their manifest."""
        return self.survey()[0]

    def survey(self) -> tuple[list[BackupId], list[BackupId]]:
        """Return the finished backups and the incomplete ones, each by date."""
        started = self._ids("data")
        finished, incomplete = self._ids("manifests"), []
        for backup in sorted(started - finished):
            names = self.storage.names(f"data/{backup}")
            if _COMPLETE in names or (_INCOMPLETE not in names and any(map(str.isdecimal, names))):
                finished.add(backup)
            elif names:
                incomplete.append(backup)
        return sorted(finished), incomplete

    def scheduled(self) -> set[BackupId]:
        """Return the backups that a schedule has begun. Release 0.7 did not mark them."""
        return self._ids(_SCHEDULED)

    def _ids(self, folder: str) -> set[BackupId]:
        return set(filter(None, map(BackupId.parse, self.storage.names(folder))))

    def manifest(self, backup: BackupId | str) -> Manifest:
        """Read the manifest of a backup."""
        with suppress(DamagedBackupError):  # damage counts only if it repeats, since it may have happened in transit
            return self._read_manifest(backup)
        return self._read_manifest(backup)

    def _read_manifest(self, backup: BackupId | str) -> Manifest:
        path = manifest_path(backup)
        data = self.storage.read(path)
        if data is None:
            raise self._fault(path, "is missing")
        try:
            format_number, body = split_header(data)
            is_encrypted = format_number in (ENCRYPTED_FORMAT, SPARSE_ENCRYPTED_FORMAT)
            manifest = decode_manifest(self._plain_body(str(backup), body, is_encrypted=is_encrypted))
        except BackupKeyError as error:
            raise BackupKeyError(f"{self.storage.location}/{path} {error}", error.key_id) from None
        except BackupError as error:
            raise self._fault(path, str(error)) from None
        if manifest.is_sparse != (format_number > ENCRYPTED_FORMAT):
            raise self._fault(path, f"is damaged: it is not of format {format_number}")
        if manifest.id != str(backup):
            raise self._fault(path, "is the manifest of another backup")
        parent = manifest.parent
        if manifest.is_sparse if parent is None else not (BackupId.parse(parent) and parent < manifest.id):
            raise self._fault(path, "does not name an earlier backup as its parent")
        return manifest

    def _plain_body(self, backup: str, body: bytes, *, is_encrypted: bool) -> bytes:
        if not is_encrypted:
            if self.keys:
                raise BackupKeyError("is not encrypted, so the key cannot prove that it is authentic", None)
            return body
        cipher = BackupCipher.of_manifest(body, self.keys)
        body = cipher.decrypt_manifest(manifest_path(backup), body)
        self._ciphers[backup] = cipher
        return body

    def key_id(self, backup: str) -> str | None:
        """Return the id of a backup's key; None if it is not encrypted."""
        return self._cipher(backup).key_id if self.keys else None

    def _cipher(self, backup: str) -> BackupCipher:
        if backup not in self._ciphers:
            self.manifest(backup)
        return self._ciphers[backup]

    def chain(self, backup: BackupId | str) -> Iterator[Manifest]:
        """Yield the manifest of a backup, and those of the backups that it builds on, newest first."""
        manifest = self.manifest(backup)
        yield manifest
        while manifest.parent is not None:
            manifest = self.manifest(manifest.parent)
            yield manifest

    def basis(self, backup: BackupId | str, known: Iterable[Basis] = ()) -> Basis:
        """Return the basis for an increment on a backup. The manifests before a `known` one are not read."""
        by_id, manifests = {one.id: one for one in known}, []
        for manifest in self.chain(backup):
            if manifest.id in by_id:
                return by_id[manifest.id]
            manifests.append(manifest)
            if not manifest.is_sparse or manifest.parent in by_id:
                break
        return basis_of(manifests[::-1], by_id.get(manifests[-1].parent or ""))

    def read(self, backup: str, file: File) -> bytes:
        """Read and decrypt a file, and check it against its checksum."""
        with suppress(DamagedBackupError):  # as in `manifest`
            return self._read_file(backup, file)
        return self._read_file(backup, file)

    def _read_file(self, backup: str, file: File) -> bytes:
        path = file_path(backup, file)
        data = self.storage.read(path)
        if data is None:
            raise self._fault(path, "is missing")
        if self.keys:
            cipher = self._cipher(backup)
            try:
                data = cipher.decrypt(path, data)
            except BackupError as error:
                raise self._fault(path, str(error)) from None
        if File.of(file.number, data) != file:
            raise self._fault(path, "is damaged: its checksum does not match")
        return data

    def read_ahead(self, files: Iterable[tuple[str, File]]) -> closing[Generator[Future[bytes]]]:
        """Provide the results of `read` in order, while threads read a few further files until the block ends."""
        return closing(self._reads(files))

    def _reads(self, files: Iterable[tuple[str, File]]) -> Generator[Future[bytes]]:
        pending: deque[Future[bytes]] = deque()
        with ThreadPoolExecutor(TRANSFERS) as pool:
            for backup, file in files:
                pending.append(pool.submit(self.read, backup, file))
                if len(pending) > TRANSFERS:
                    yield pending.popleft()
            yield from pending

    def mark_complete(self, backup: str) -> None:
        """Take back the mark of a backup whose manifest is written, also without the permission to delete."""
        try:
            self.storage.delete(marker_path(backup))
        except StorageError:
            self.storage.write(f"data/{backup}/{_COMPLETE}", b"")

    def delete(self, backups: Iterable[BackupId]) -> None:
        """Delete backups, in an order in which none outlives its parent."""
        for backup in sorted(backups, reverse=True):
            # First, so that without the permission to delete nothing is marked.
            self.storage.delete(f"data/{backup}/{_COMPLETE}")
            self.storage.write(marker_path(backup), b"")
            self.discard(str(backup))

    def discard(self, backup: str) -> None:
        """Delete a backup that is marked as incomplete."""
        self.storage.delete(manifest_path(backup))
        for name in self.storage.names(f"data/{backup}"):
            if name != _INCOMPLETE:
                self.storage.delete(f"data/{backup}/{name}")
        self.storage.delete(scheduled_path(backup))
        self.storage.delete(marker_path(backup))

    def checked_basis(self, backup: BackupId) -> Basis:
        """Return the `basis` of a backup, after reading every file of its chain."""
        try:
            for manifest in self.chain(backup):
                self._check([(manifest.id, file) for file in manifest.files])
            return self.basis(backup)
        except BackupKeyError as error:
            raise BackupError(f"{error}; an increment needs the key of its parent, or take a full backup") from None
        except DamagedBackupError as error:
            raise BackupError(f"{error}; nothing can build on it, so take a full backup") from None

    def spot_check(self, chain: Sequence[BackupId]) -> None:
        """Check a chain, given oldest first, at a bounded cost: its ends and a random sample of the rest."""
        known = set(map(str, chain))
        for backup in sorted({chain[0], chain[-1], *_sample(chain)}):
            manifest = self.manifest(backup)
            if manifest.parent is not None and manifest.parent not in known:
                raise self._fault(manifest_path(manifest.parent), "is missing")
            self._check([(manifest.id, file) for file in {manifest.definitions, *_sample(manifest.files)}])

    def _check(self, files: Iterable[tuple[str, File]]) -> None:
        with self.read_ahead(files) as reads:
            for read in reads:
                read.result()

    def _fault(self, path: str, predicate: str) -> DamagedBackupError:
        return DamagedBackupError(f"{self.storage.location}/{path} {predicate}")
