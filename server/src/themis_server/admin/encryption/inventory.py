"""Walks a data directory, which may be in use, and classifies each file by its header."""

from __future__ import annotations

import os
import re
import stat
from dataclasses import dataclass, field
from pathlib import Path
from typing import Final, NamedTuple, TypeAlias

from themis_server.ids import PROCESS_LABEL
from themis_server.security.data_keys import DataKeys
from themis_server.security.encrypted_files import HEADER_BYTES, HeaderError, verified_key_number
from themis_server.storage.directory import BALLAST

FileId: TypeAlias = tuple[int, int]
"""A device and an inode."""

_IN_CHECKPOINT: Final = r"(before[-.][^/]+/)?"
_READABLE: Final = {
    rf"{_IN_CHECKPOINT}node\.json(\.partial)?": "the identity and format of the node",
    rf"{_IN_CHECKPOINT}keyring\.json(\.partial)?": "the data keys, wrapped by the master key",
    rf"{_IN_CHECKPOINT}(lock|(raft|data)/(repair(ed)?/[a-z]+/)?LOCK)": "a lock file, with at most a process id and URL",
    rf"{_IN_CHECKPOINT}(raft|data)\.watermark\.json": "how many writes of a database are on disk",
    rf"{_IN_CHECKPOINT}tls(\.partial)?/ca\.pem": "the public certificate of the generated CA",
    re.escape(BALLAST): "empty space that is held for the next start",
}
"""What stays readable by design, as patterns of paths, and why."""
_READABLE_BYTES_MAX: Final = 1 << 20
"""A larger file is not what its name says."""
_FIELDS_BYTES: Final = 64
_MOVABLE: Final = frozenset(
    ["raft", "data", "snapshots", "runs", "queries", "columns", "vectors", "words", "audit", "history", "spool", "tls"]
)
"""The node's directories. An operator may link one to another disk, so only these links are followed."""


class EncryptedFile(NamedTuple):
    """A file whose header matches a data key."""

    paths: list[Path]
    """All its hard links."""
    size_bytes: int
    key_number: int


class OtherFile(NamedTuple):
    """A file that is not encrypted; its path is relative to the data directory."""

    path: str
    size_bytes: int
    reason: str


@dataclass
class Inventory:
    """The files of a data directory."""

    encrypted: dict[tuple[FileId, bytes], EncryptedFile] = field(default_factory=dict)
    temporary_bytes: int = 0
    """The size of the files under the throwaway key."""
    readable: list[OtherFile] = field(default_factory=list)
    plaintext: list[OtherFile] = field(default_factory=list)
    unexamined: list[OtherFile] = field(default_factory=list)
    """Those of `plaintext` that could not be looked into, and so may use any key."""


def take_inventory(root: Path, keys: DataKeys | None) -> Inventory:
    """Examine every file below `root`. Blocks; files may come and go meanwhile."""
    walk = _Walk(root, keys)
    pending = [root]
    while pending:
        path = pending.pop()
        try:
            pending += walk.visit(path)
        except FileNotFoundError:
            continue
        except OSError as error:
            walk.add_unreadable(path, error)
    return walk.inventory


class _Walk:
    def __init__(self, root: Path, keys: DataKeys | None) -> None:
        self._root = root
        self._keys = keys
        self._throwaway = None if keys is None else keys.throwaway
        self._seen: set[FileId] = set()
        self.inventory = Inventory()

    def visit(self, path: Path) -> list[Path]:
        """Record a file, or return the entries of a directory."""
        if path.parent == self._root and PROCESS_LABEL.fullmatch(path.name) and (path / "lock").exists():
            return []  # the data directory of another process, which has its own keys and its own report
        is_followed = path == self._root or (path.parent == self._root and path.name in _MOVABLE and path.is_dir())
        status = path.stat(follow_symlinks=is_followed)
        if stat.S_ISDIR(status.st_mode):
            return sorted(path.iterdir(), reverse=True)
        if stat.S_ISREG(status.st_mode):
            self._add_file(path)
        elif stat.S_ISLNK(status.st_mode):
            self._add_unexamined(path, "a symbolic link, which is not followed")
        else:
            self.inventory.plaintext.append(OtherFile(self._name(path), 0, "not a regular file"))
        return []

    def _add_file(self, path: Path) -> None:
        descriptor = os.open(path, os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK)
        try:
            status = os.fstat(descriptor)  # first: a file that has a size has begun its header
            head = os.pread(descriptor, HEADER_BYTES, 0)
        finally:
            os.close(descriptor)
        inventory, name, size = self.inventory, self._name(path), status.st_size
        identity = (status.st_dev, status.st_ino)
        number = _key_number(path, head, self._keys)
        if number is not None:
            # The header tells files apart even if one is deleted during the walk, and another gets its inode.
            file = inventory.encrypted.setdefault((identity, head[:_FIELDS_BYTES]), EncryptedFile([], size, number))
            file.paths.append(path)
        elif _key_number(path, head, self._throwaway) is not None:
            inventory.temporary_bytes += size
        elif (size <= _READABLE_BYTES_MAX or name == BALLAST) and (reason := _why_readable(name)):
            inventory.readable.append(OtherFile(name, size, reason))
        elif size and (status.st_nlink == 1 or identity not in self._seen):
            self._seen.add(identity)
            reason = "the node has no key" if self._keys is None else "not encrypted with a key of this node"
            inventory.plaintext.append(OtherFile(name, size, reason))

    def add_unreadable(self, path: Path, error: OSError) -> None:
        """Record a file or a directory that cannot be read."""
        if path == self._root / "lost+found" and isinstance(error, PermissionError):
            self.inventory.readable.append(OtherFile(path.name, 0, "belongs to the file system"))
        else:
            self._add_unexamined(path, f"cannot be read: {error.strerror}")

    def _add_unexamined(self, path: Path, reason: str) -> None:
        file = OtherFile(self._name(path), 0, reason)
        self.inventory.plaintext.append(file)
        self.inventory.unexamined.append(file)

    def _name(self, path: Path) -> str:
        return os.fsencode(path.relative_to(self._root)).decode(errors="backslashreplace")


def _key_number(path: Path, head: bytes, keys: DataKeys | None) -> int | None:
    try:
        return None if keys is None else verified_key_number(path, head, keys)
    except HeaderError:
        return None


def _why_readable(name: str) -> str | None:
    return next((reason for pattern, reason in _READABLE.items() if re.fullmatch(pattern, name)), None)
