"""Writes the frames of one backup to a repository, encrypted if that has a key. Calls block."""

from __future__ import annotations

import threading
from collections import deque
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import suppress

from themis_server.backup.encryption import BackupCipher
from themis_server.backup.errors import AccessDeniedError, BackupError
from themis_server.backup.manifest import (
    ENCRYPTED_FORMAT,
    PLAINTEXT_FORMAT,
    SPARSE_ENCRYPTED_FORMAT,
    SPARSE_PLAINTEXT_FORMAT,
    BackupId,
    File,
    Manifest,
    add_header,
    encode_manifest,
)
from themis_server.backup.repository import TRANSFERS, Repository, file_path, manifest_path, marker_path, scheduled_path
from themis_server.backup.stream import Begin, Content, End, Failure, Frame


class BackupWriter:
    """Call `add` with every frame, then `result`; and `close` in any case. The first two raise `BackupError`."""

    def __init__(self, repository: Repository, *, is_scheduled: bool = False) -> None:
        self._is_scheduled = is_scheduled
        self._repository = repository
        self._storage = repository.storage
        self._cipher = BackupCipher(repository.keys[0]) if repository.keys else None
        self._pool = ThreadPoolExecutor(TRANSFERS, "backup-writer")
        self._pending: deque[Future[None]] = deque()
        self._lock = threading.Lock()
        """A canceled task calls `close` while its `add` still runs in another thread."""
        self._is_closed = False
        self._id = ""
        self._files: set[File] = set()
        self._manifest: Manifest | None = None

    def add(self, frame: Frame) -> None:
        """Store a frame. `End` waits for all files, and then writes the manifest."""
        with self._lock:
            if not self._is_closed:
                self._add(frame)

    def _add(self, frame: Frame) -> None:
        match frame:
            case Begin():
                if BackupId.parse(frame.id) is None or self._is_taken(frame.id):
                    raise BackupError(f"the backup id {frame.id[:64]!r} is invalid or taken; run the backup again")
                self._id = frame.id
                self._storage.write(marker_path(frame.id), b"")
                if self._is_scheduled:
                    self._storage.write(scheduled_path(frame.id), b"")
            case Content():
                self._files.add(frame.file)
                self._pending.append(self._pool.submit(self._write, frame))
                self._wait(TRANSFERS)
            case End():
                self._wait(0)
                if frame.manifest.id != self._id or self._files != set(frame.manifest.files):
                    raise BackupError("the files that arrived are not those of the manifest")
                self._write_manifest(frame.manifest)
                self._manifest = frame.manifest
                self._repository.mark_complete(self._id)
            case Failure():
                raise BackupError(frame.detail)

    def result(self) -> Manifest:
        """Return the manifest of the whole backup."""
        if self._manifest is None:
            raise BackupError("the node stopped sending before the backup was complete; run it again")
        return self._manifest

    def close(self) -> None:
        """Remove the files of a backup that did not become whole."""
        with self._lock:
            self._is_closed = True
        self._pool.shutdown(cancel_futures=True)
        if self._id and self._manifest is None:
            with suppress(BackupError):  # the caller reports the first error, and what remains is marked as incomplete
                self._repository.discard(self._id)

    def _is_taken(self, backup: str) -> bool:
        try:
            return bool(self._storage.names(f"data/{backup}"))
        except AccessDeniedError:  # write-only credentials; only two increments in the same millisecond can collide
            return False

    def _write(self, content: Content) -> None:
        if File.of(content.file.number, content.data) != content.file:
            raise BackupError("a chunk was damaged on its way from the node; run the backup again")
        path = file_path(self._id, content.file)
        self._storage.write(path, content.data if self._cipher is None else self._cipher.encrypt(path, content.data))

    def _write_manifest(self, manifest: Manifest) -> None:
        path, body = manifest_path(self._id), encode_manifest(manifest)
        if self._cipher is None:
            number = SPARSE_PLAINTEXT_FORMAT if manifest.is_sparse else PLAINTEXT_FORMAT
        else:
            number = SPARSE_ENCRYPTED_FORMAT if manifest.is_sparse else ENCRYPTED_FORMAT
            body = self._cipher.encrypt_manifest(path, body)
        self._storage.write(path, add_header(number, body))

    def _wait(self, pending_max: int) -> None:
        while len(self._pending) > pending_max:
            self._pending.popleft().result()
