"""The files of runs: written once, and visible only when finished."""

from __future__ import annotations

import io
import os
import shutil
from itertools import count
from pathlib import Path
from typing import BinaryIO, Final, Protocol

from themis_server.portability import sync_file
from themis_server.security.data_files import create_file, open_file
from themis_server.security.data_keys import DataKeys
from themis_server.security.private_files import rename_durably, sync_directory

RUNS: Final = "runs"
"""Their directory, beside the databases."""
FINISHED_SUFFIX: Final = ".run"
TEMPORARY_PREFIX: Final = "tmp-"
_SYNC_BYTES: Final = 8 << 20
"""One large sync would delay those of the Raft log."""
_numbers = count()


def temporary_name() -> str:
    """Return a new name for a run that need not outlive this process."""
    return f"{_temporary_prefix(os.getpid())}{next(_numbers)}"


def _temporary_prefix(pid: int) -> str:
    return f"{TEMPORARY_PREFIX}pid{pid}-"


class UnfinishedFile(Protocol):
    """A file that is being written."""

    def write(self, content: bytes) -> None:
        """Append to it."""
        ...

    def finish(self) -> None:
        """Put it in place of any file of its name; durably, unless the name is temporary."""
        ...

    def discard(self) -> None:
        """Remove it unless it is finished. Idempotent."""
        ...


class RunFiles(Protocol):
    """Files by name. Failures raise `OSError`, `HeaderError` or `DiskFull`."""

    def create(self, name: str) -> UnfinishedFile:
        """Start a file."""
        ...

    def open(self, name: str) -> BinaryIO:
        """Open a finished file."""
        ...

    def names(self) -> list[str]:
        """Return the names of the finished files, sorted."""
        ...

    def link(self, name: str, new_name: str) -> None:
        """Durably give a finished file a second name."""
        ...

    def remove(self, name: str) -> None:
        """Remove a finished file. Idempotent."""
        ...


class RunDirectory:
    """`RunFiles` on disk, shared by a node and its workers."""

    def __init__(self, path: Path, keys: DataKeys | None) -> None:
        self.path = path
        self._keys = keys

    def _file(self, name: str) -> Path:
        return self.path / (name + FINISHED_SUFFIX)

    def create(self, name: str) -> UnfinishedFile:
        """Start a file."""
        self.path.mkdir(mode=0o700, exist_ok=True)
        return _DiskFile(self._file(name), self._keys)

    def open(self, name: str) -> BinaryIO:
        """Open a finished file."""
        return io.BufferedReader(open_file(self._file(name), self._keys))

    def names(self) -> list[str]:
        """Return the names of the finished files, sorted."""
        return sorted([file.stem for file in self.path.glob(f"*{FINISHED_SUFFIX}")])

    def link(self, name: str, new_name: str) -> None:
        """Durably give a finished file a second name."""
        unfinished = self.path / f"{temporary_name()}.open"
        try:
            try:
                os.link(self._file(name), unfinished)
            except OSError:  # a file system without hard links
                shutil.copy(self._file(name), unfinished)
            with unfinished.open("rb") as file:
                sync_file(file.fileno())
            sync_directory(self.path.parent)
            rename_durably(unfinished, self._file(new_name))
        finally:
            unfinished.unlink(missing_ok=True)

    def remove(self, name: str) -> None:
        """Remove a finished file."""
        self._file(name).unlink(missing_ok=True)

    def remove_temporary(self, pid: int | None = None) -> None:
        """Remove the unfinished and temporary files of a process that has ended; by default, all of them."""
        for file in self.path.glob(f"{TEMPORARY_PREFIX if pid is None else _temporary_prefix(pid)}*"):
            file.unlink(missing_ok=True)


class _DiskFile:
    def __init__(self, target: Path, keys: DataKeys | None) -> None:
        self._target = target
        self._path = target.with_name(f"{temporary_name()}.open")
        self._writer = create_file(self._path, keys)
        self._is_durable = not target.name.startswith(TEMPORARY_PREFIX)
        self._unsynced_bytes = 0

    def write(self, content: bytes) -> None:
        self._writer.write(content)
        self._unsynced_bytes += len(content)
        if self._is_durable and self._unsynced_bytes >= _SYNC_BYTES:
            self._writer.sync()
            self._unsynced_bytes = 0

    def finish(self) -> None:
        with self._writer:
            if self._is_durable:
                self._writer.sync()
                sync_directory(self._target.parent.parent)  # the directory may be new
                rename_durably(self._path, self._target)
            else:
                self._path.rename(self._target)

    def discard(self) -> None:
        self._writer.close()
        self._path.unlink(missing_ok=True)
