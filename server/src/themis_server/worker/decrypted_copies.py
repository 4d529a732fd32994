"""The decrypted copies of an encrypted node's derived files, which the node and its workers all map.

A copy is an anonymous memory file (memfd) of the node, made when a worker first asks for it. It needs no mounted file
system, and the kernel frees it when the processes end, however they do. Workers open it through /proc.

    in use     counts against the budget; the node and any worker may map it
    evicted    because its file was deleted, or to make room; counts until its last busy holder has finished
    freed      every holder has been told to unmap it, and the node closes it
"""

from __future__ import annotations

import asyncio
import errno
import os
import shutil
from collections.abc import Collection
from dataclasses import dataclass, field
from pathlib import Path
from typing import Final, Protocol

from themis_server.indexes.derived_files import PIECE_BYTES, EncryptedFiles
from themis_server.portability import memory_file, shared_path
from themis_server.security.data_keys import DataKeys
from themis_server.worker.protocol.memory_messages import LocateCopy, MemoryRefusal, MemoryRequest, ReserveMemory

_SWEEP_S: Final = 1.0
"""How often the node looks for copies whose files were deleted."""


class Holder(Protocol):
    """A process that maps copies (`connection.WorkerConnection`)."""

    @property
    def is_idle(self) -> bool:
        """Whether it runs no command. Only then can it unmap files."""
        ...

    def unmap(self, paths: Collection[str]) -> None:
        """Tell it to unmap files before its next command."""
        ...


@dataclass
class _Copy:
    size: int
    descriptor: int
    decryption: asyncio.Future[None]
    holders: set[Holder] = field(default_factory=set)
    is_evicted: bool = False

    @property
    def is_busy(self) -> bool:
        """Whether it cannot be freed now."""
        return not (self.decryption.done() and all([holder.is_idle for holder in self.holders]))

    @property
    def location(self) -> Path:
        return shared_path(self.descriptor)


class DecryptedCopies:
    """Keeps one copy of each file that is in use, within a budget. Event loop only."""

    def __init__(self, keys: DataKeys, bytes_max: int, sweep_s: float = _SWEEP_S) -> None:
        self.keys = keys
        self.files = EncryptedFiles(keys, self)
        """The node's own access to derived files. It maps only copies that exist, so it never waits."""
        self._bytes_max = bytes_max
        self._sweep_s = sweep_s
        self._copies: dict[str, _Copy] = {}
        """By the path of the file; the most recently requested one is last."""
        self._reserved: dict[Holder, int] = {}
        self._sweep_timer: asyncio.TimerHandle | None = None

    def used_bytes(self) -> int:
        """Return the size of all copies and reservations."""
        return sum([copy.size for copy in self._copies.values()]) + sum(self._reserved.values())

    # The node's `SharedMemory`

    def locate(self, path: Path) -> Path:
        """Return where a finished copy can be opened; raises `OSError` if there is none."""
        copy = self._copies.get(str(path))
        if copy is None or copy.is_evicted or not copy.decryption.done() or copy.decryption.exception():
            raise BlockingIOError(errno.EAGAIN, "the file has not been decrypted", str(path))
        return copy.location

    def reserve(self, size: int) -> None:
        """Refuse: only workers build segments."""
        raise AssertionError("the node does not spool")

    def keep_only(self, paths: Collection[str]) -> None:
        """Do nothing: an eviction unmaps the node's own mappings at once."""

    # Workers

    async def serve(self, request: MemoryRequest, holder: Holder) -> str | MemoryRefusal | None:
        """Return the value of the reply to a busy holder's request."""
        try:
            if isinstance(request, LocateCopy):
                return str(await self._acquire(request.path, holder))
            if isinstance(request, ReserveMemory):
                self._make_room(request.size)
                self._reserved[holder] = self._reserved.get(holder, 0) + request.size
            else:
                self._give_back(holder, self._copies.keys() - request.paths)
        except OSError as error:
            return MemoryRefusal(error.errno, error.strerror or str(error))
        return None

    def on_idle(self, holder: Holder) -> None:
        """End a holder's reservation, and have it unmap what was evicted while it was busy."""
        self._reserved.pop(holder, None)
        if evicted := [path for path, copy in self._copies.items() if copy.is_evicted and holder in copy.holders]:
            holder.unmap(evicted)
            self._give_back(holder, evicted)

    def on_exit(self, holder: Holder) -> None:
        """Take everything back from a holder that has exited."""
        self._reserved.pop(holder, None)
        self._give_back(holder, list(self._copies))

    async def close(self) -> None:
        """Evict all copies, and wait for the threads that decrypt."""
        if self._sweep_timer is not None:
            self._sweep_timer.cancel()
        for path in list(self._copies):
            self._evict(path)
        await asyncio.gather(*[copy.decryption for copy in self._copies.values()], return_exceptions=True)

    async def _acquire(self, path: str, holder: Holder) -> Path:
        """Return where the copy of a file can be opened, decrypting it in a thread if need be. Raises `OSError`."""
        copy = self._copies[path] = self._copies.pop(path) if path in self._copies else self._decrypt(path)
        copy.holders.add(holder)
        copy.is_evicted = False
        await asyncio.shield(copy.decryption)
        return copy.location

    def _decrypt(self, path: str) -> _Copy:
        size = self.files.size(Path(path))
        self._make_room(size)
        descriptor, loop = memory_file("themis-decrypted"), asyncio.get_running_loop()
        copy = _Copy(size, descriptor, loop.run_in_executor(None, self._fill, Path(path), descriptor))
        copy.decryption.add_done_callback(lambda _: self._on_decrypted(path, copy))
        if self._sweep_timer is None:
            self._sweep_timer = loop.call_later(self._sweep_s, self._sweep)
        return copy

    def _fill(self, path: Path, descriptor: int) -> None:
        with self.files.open(path) as source, os.fdopen(descriptor, "wb", closefd=False) as target:
            shutil.copyfileobj(source, target, PIECE_BYTES)

    def _on_decrypted(self, path: str, copy: _Copy) -> None:
        if copy.decryption.exception() is not None:
            copy.holders.clear()
            copy.is_evicted = True
        if self._copies.get(path) is copy:
            self._free_if_unused(path)

    # Eviction

    def _make_room(self, size: int) -> None:
        """Evict copies until `size` more bytes fit; raises `OSError` unless they fit at once."""
        if self.used_bytes() + size <= self._bytes_max:
            return
        self._evict_deleted()
        if size + sum(self._reserved.values()) <= self._bytes_max:
            # A process does not ask again for what it has mapped, so a copy that none has is the least recently used.
            own = self.files.mapped_paths()
            ranks = {path: (copy.is_busy, bool(copy.holders) or path in own) for path, copy in self._copies.items()}
            for path in sorted(ranks, key=ranks.__getitem__):
                pending = self._evicted_bytes() if self._copies[path].is_busy else 0
                if self.used_bytes() - pending + size <= self._bytes_max:
                    break
                self._evict(path)
        if self.used_bytes() + size > self._bytes_max:
            raise OSError(
                errno.ENOMEM,
                f"it needs {size} more bytes of memory for decrypted data, and {self.used_bytes()} of "
                f"{self._bytes_max} are in use; raise encryption.memory_bytes_max",
            )

    def _evicted_bytes(self) -> int:
        return sum([copy.size for copy in self._copies.values() if copy.is_evicted])

    def _sweep(self) -> None:
        self._evict_deleted()
        loop = asyncio.get_running_loop()
        self._sweep_timer = loop.call_later(self._sweep_s, self._sweep) if self._copies else None

    def _evict_deleted(self) -> None:
        for path in [path for path in self._copies if not os.access(path, os.F_OK)]:
            self._evict(path)

    def _evict(self, path: str) -> None:
        copy = self._copies[path]
        copy.is_evicted = True
        self.files.unmap([path])
        for holder in [holder for holder in copy.holders if holder.is_idle]:
            copy.holders.remove(holder)
            holder.unmap([path])
        self._free_if_unused(path)

    def _give_back(self, holder: Holder, paths: Collection[str]) -> None:
        for path in paths:
            self._copies[path].holders.discard(holder)
            self._free_if_unused(path)

    def _free_if_unused(self, path: str) -> None:
        copy = self._copies[path]
        if copy.is_evicted and not copy.holders and copy.decryption.done():
            del self._copies[path]
            # Freeing a gigabyte takes the kernel a tenth of a second.
            asyncio.get_running_loop().run_in_executor(None, os.close, copy.descriptor)
