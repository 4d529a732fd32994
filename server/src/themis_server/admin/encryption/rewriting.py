"""Puts a serving node's files under its newest data key, each in the way that its owner allows.

raft/, data/             RocksDB compacts each table, and reopens to start new logs and a new manifest
audit/                   the chain replaces the file between two appends
written once             a re-encrypted copy is renamed over it: derived files, runs, checkpoints, RocksDB's other files
queries/, *.partial      deleted when the workers that may be writing them have exited
anything else            left alone: snapshots/ empties itself, and the rest is not the node's
"""

from __future__ import annotations

import errno
import re
import shutil
from collections.abc import Awaitable, Callable, Iterable, Mapping, Sequence
from contextlib import closing, suppress
from dataclasses import dataclass
from fnmatch import fnmatch
from functools import partial
from pathlib import Path
from typing import Final, Protocol, TypeAlias

from themis_server.admin.audit.chain import Chain
from themis_server.admin.encryption.checkpoints import CHECKPOINTS
from themis_server.security.data_keys import DataKeys
from themis_server.security.reencryption import COPY_NAME, reencrypt
from themis_server.storage.runs.files import FINISHED_SUFFIX, RUNS
from themis_server.threads import finish_in_thread

_WRITTEN_ONCE: Final = ("columns", "vectors", "words", "history", "tls", "first-login", CHECKPOINTS)
_STAGED: Final = "snapshots"
_OPEN_IN_ROCKSDB: Final = re.compile(r"[0-9]+\.log|MANIFEST-[0-9]+|CURRENT|LOG")

Pause: TypeAlias = Callable[[int, float], Awaitable[None]]
"""Called after each step, with the bytes that it wrote and the seconds that the rate limit demands."""


class Database(Protocol):
    """An encrypted `RocksEngine`. Its methods block, and may find that they cannot act yet."""

    def rewrite_table(self, name: str) -> int:
        """Compact an SST file; return the bytes written."""
        ...

    def start_new_logs(self) -> None:
        """Replace the files that it appends to."""
        ...


@dataclass(frozen=True, kw_only=True)
class FileOwners:
    """The parts of a node that keep files open."""

    databases: Mapping[str, Database]
    """By the name of their directory."""
    audit_chains: Sequence[Chain]
    replace_workers: Callable[[], Awaitable[None]]


class FileRewriter:
    """Rewrites files at a limited rate. Event loop only; raises `OSError`, `HeaderError` or `EngineError`."""

    def __init__(self, root: Path, keys: DataKeys, owners: FileOwners, bytes_per_s: int, reserve_bytes: int) -> None:
        self._root = root
        self._keys = keys
        self._owners = owners
        self._bytes_per_s = bytes_per_s
        self._reserve_bytes = reserve_bytes
        self._compacted: set[Path] = set()
        """Tables that are obsolete, and stay only as long as a view pins them."""

    async def rewrite(self, paths: Sequence[Path], pause: Pause) -> None:
        """Rewrite those of some files that can be now."""
        for name, database in self._owners.databases.items():
            if any([path.parent == self._root / name and _OPEN_IN_ROCKSDB.fullmatch(path.name) for path in paths]):
                await finish_in_thread(database.start_new_logs)
        for path in paths:
            with suppress(FileNotFoundError):  # its owner has deleted it
                await self._rewrite(path, pause)

    async def _rewrite(self, path: Path, pause: Pause) -> None:
        top = self._top(path)
        if self.is_disposable(path) or path in self._compacted:
            return
        if (database := self._owners.databases.get(top)) and path.parent == self._root / top:
            if path.suffix == ".sst":
                await finish_in_thread(partial(self._check_space, path))
                if written := await finish_in_thread(partial(database.rewrite_table, path.name)):
                    self._compacted.add(path)
                    await self._throttle(written, pause)
            elif not _OPEN_IN_ROCKSDB.fullmatch(path.name):
                await self._copy(path, pause)
        elif top == "audit":
            await self._throttle(await finish_in_thread(partial(self._rewrite_audit_file, path)), pause)
        elif any([fnmatch(top, pattern) for pattern in _WRITTEN_ONCE]) or (top, path.suffix) == (RUNS, FINISHED_SUFFIX):
            await self._copy(path, pause)

    def _rewrite_audit_file(self, path: Path) -> int:
        size, number = self._check_space(path), path.stem.rpartition("-")[2]
        for chain in self._owners.audit_chains:
            if number.isdecimal() and chain.files.path_of(int(number)) == path:
                chain.reencrypt(int(number))
                return size
        return 0

    async def _copy(self, path: Path, pause: Pause) -> None:
        await finish_in_thread(partial(self._check_space, path))
        with closing(reencrypt(path, self._keys)) as pieces:
            while size := await finish_in_thread(lambda: next(pieces, 0)):
                await self._throttle(size, pause)

    def _check_space(self, path: Path) -> int:
        """Return the size of a file, if a second one fits without stopping the node's writes."""
        size, free = path.stat().st_size, shutil.disk_usage(path.parent).free
        if free < size + self._reserve_bytes:
            raise OSError(
                errno.ENOSPC,
                f"rewriting {path} needs {size} bytes above storage.disk_reserve_bytes = {self._reserve_bytes}, and "
                f"{free} are free; make room",
            )
        return size

    async def _throttle(self, written_bytes: int, pause: Pause) -> None:
        await pause(written_bytes, written_bytes / self._bytes_per_s)

    def is_disposable(self, path: Path) -> bool:
        """Whether a file is a worker's info log, or was never finished."""
        top = self._top(path)
        return top in ("queries", "tls.partial") or (path.suffix == ".partial" and top != _STAGED)

    async def release(self, disposable: Sequence[Path]) -> None:
        """Wait until no worker can hold or write a file under an old key, and delete what was left behind."""
        self._compacted.clear()
        await self._owners.replace_workers()
        await finish_in_thread(partial(_delete, disposable))

    async def remove_copies(self, paths: Iterable[Path]) -> None:
        """Delete those of `paths` that are the unfinished copies of an interrupted rewrite."""
        await finish_in_thread(partial(_delete, [path for path in paths if path.name == COPY_NAME]))

    def explain(self, path: Path) -> str:
        """Say what a file that `rewrite` has left is waiting for."""
        top, name = self._top(path), str(path.relative_to(self._root)).encode(errors="backslashreplace").decode()
        if top in self._owners.databases:
            return f"waiting for reads, backups or compactions to release {name}"
        if top == _STAGED:
            return f"waiting for the installation of a snapshot to release {name}"
        if top == RUNS or any([fnmatch(top, pattern) for pattern in _WRITTEN_ONCE]):
            return f"waiting to rewrite {name}"
        return f"waiting for {name}, which is not one of the node's files: move it out of the data directory"

    def _top(self, path: Path) -> str:
        return path.relative_to(self._root).parts[0]


def _delete(paths: Iterable[Path]) -> None:
    for path in paths:
        path.unlink(missing_ok=True)
