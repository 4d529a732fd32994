"""Encrypted derived files, and the memory that holds their decrypted copies."""

from __future__ import annotations

import asyncio
import errno
import os
import threading
from collections.abc import AsyncIterator, Collection
from pathlib import Path
from random import Random
from typing import Any, cast

import pytest

from server.tests.encryption import files_with
from server.tests.unit.derived.test_recovery import _until
from themis_server.indexes.derived_files import PIECE_BYTES, EncryptedFiles
from themis_server.security.data_keys import DataKeys
from themis_server.security.encrypted_files import EncryptedWriter
from themis_server.worker.decrypted_copies import DecryptedCopies
from themis_server.worker.protocol.memory_messages import KeepCopies, LocateCopy, MemoryRefusal, ReserveMemory

BUDGET = 3 * PIECE_BYTES


class _Worker:
    """A holder that starts busy."""

    def __init__(self, copies: DecryptedCopies) -> None:
        self._copies = copies
        self.is_idle = False
        self.unmapped: list[str] = []

    def unmap(self, paths: Collection[str]) -> None:
        assert self.is_idle
        self.unmapped += [Path(path).name for path in paths]

    async def read(self, path: Path) -> bytes | int | None:
        """Return the content of a file's copy, or the number of the error."""
        reply = await self._copies.serve(LocateCopy(0, str(path)), self)
        return reply.errno if isinstance(reply, MemoryRefusal) else Path(str(reply)).read_bytes()

    def finish(self) -> None:
        self.is_idle = True
        self._copies.on_idle(self)


@pytest.fixture
async def copies() -> AsyncIterator[DecryptedCopies]:
    made = DecryptedCopies(DataKeys({1: os.urandom(32)}), BUDGET, sweep_s=0.001)
    yield made
    await made.close()


def write(copies: DecryptedCopies, path: Path, size: int = PIECE_BYTES) -> bytes:
    content = Random(path.name).randbytes(size)
    with copies.files.create(path) as file:
        file.writelines([content[:5], content[5:]])
    return content


@pytest.mark.parametrize("size", [1, 4097, 2 * PIECE_BYTES + 7])
async def test_the_node_and_its_workers_share_one_copy(copies: DecryptedCopies, tmp_path: Path, size: int) -> None:
    content = write(copies, path := tmp_path / "a", size)
    with pytest.raises(BlockingIOError):
        copies.files.map(path)

    assert await asyncio.gather(_Worker(copies).read(path), _Worker(copies).read(path)) == [content] * 2

    assert (copies.files.map(path)[:], copies.used_bytes()) == (content, size)


async def test_the_event_loop_does_not_decrypt(
    copies: DecryptedCopies, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    content, threads, real = write(copies, tmp_path / "a"), [], copies.files.open
    monkeypatch.setattr(copies.files, "open", lambda path: threads.append(threading.current_thread()) or real(path))

    assert await _Worker(copies).read(tmp_path / "a") == content

    assert [thread is threading.current_thread() for thread in threads] == [False]


async def test_a_copy_that_nobody_maps_is_evicted_first(copies: DecryptedCopies, tmp_path: Path) -> None:
    idle, gone, busy = _Worker(copies), _Worker(copies), _Worker(copies)
    for name, worker in zip("abc", (idle, gone, busy), strict=True):
        assert write(copies, tmp_path / name) == await worker.read(tmp_path / name)
    idle.finish()
    copies.on_exit(gone)

    assert write(copies, tmp_path / "d") == await busy.read(tmp_path / "d")
    assert idle.unmapped == []
    assert write(copies, tmp_path / "e") == await busy.read(tmp_path / "e")
    assert (idle.unmapped, copies.used_bytes()) == (["a"], BUDGET)


async def test_a_copy_counts_until_its_query_ends(copies: DecryptedCopies, tmp_path: Path) -> None:
    first, second = _Worker(copies), _Worker(copies)
    assert write(copies, tmp_path / "a", BUDGET) == await first.read(tmp_path / "a")
    content = write(copies, tmp_path / "b")

    assert (await second.read(tmp_path / "b"), copies.used_bytes()) == (errno.ENOMEM, BUDGET)
    first.finish()

    assert (await second.read(tmp_path / "b"), first.unmapped) == (content, ["a"])


async def test_a_worker_gives_back_only_what_it_does_not_map(copies: DecryptedCopies, tmp_path: Path) -> None:
    worker = _Worker(copies)
    for name in "abc":
        assert write(copies, tmp_path / name) == await worker.read(tmp_path / name)

    await copies.serve(KeepCopies(0, [str(tmp_path / "a"), str(tmp_path / "b")]), worker)

    assert await copies.serve(ReserveMemory(0, PIECE_BYTES), worker) is None
    assert isinstance(await copies.serve(ReserveMemory(0, 1), worker), MemoryRefusal)


async def test_a_file_larger_than_the_budget_evicts_nothing(copies: DecryptedCopies, tmp_path: Path) -> None:
    worker = _Worker(copies)
    assert write(copies, tmp_path / "a") == await worker.read(tmp_path / "a")
    worker.finish()
    write(copies, tmp_path / "large", BUDGET + 1)

    assert (await _Worker(copies).read(tmp_path / "large"), worker.unmapped) == (errno.ENOMEM, [])


async def test_the_copy_of_a_deleted_file_is_freed(copies: DecryptedCopies, tmp_path: Path) -> None:
    worker = _Worker(copies)
    path = tmp_path / "a"
    assert write(copies, path) == await worker.read(path)
    location = copies.locate(path)
    worker.finish()

    path.unlink()

    await _until(lambda: "themis-decrypted" not in os.path.realpath(location))
    assert (worker.unmapped, copies.used_bytes()) == (["a"], 0)


async def test_an_unreadable_file_takes_no_memory(copies: DecryptedCopies, tmp_path: Path) -> None:
    (tmp_path / "plaintext").write_bytes(bytes(5000))

    found = [await _Worker(copies).read(tmp_path / name) for name in ("plaintext", "missing")]

    assert (found, copies.used_bytes()) == ([errno.EBADMSG, errno.ENOENT], 0)


async def test_a_file_may_be_replaced_by_a_copy_under_a_new_key(copies: DecryptedCopies, tmp_path: Path) -> None:
    worker = _Worker(copies)
    contents = {name: write(copies, tmp_path / name) for name in ("mapped", "unread")}
    await worker.read(tmp_path / "mapped")
    mapping = copies.files.map(tmp_path / "mapped")

    copies.keys.add(2, os.urandom(32))
    for name, content in contents.items():
        with EncryptedWriter(tmp_path / "copy", copies.keys) as writer:
            writer.write(content)
        (tmp_path / "copy").replace(tmp_path / name)

    assert mapping[:] == contents["mapped"]
    assert {name: await worker.read(tmp_path / name) for name in contents} == contents
    assert copies.used_bytes() == 2 * PIECE_BYTES


async def test_an_unfinished_file_shows_nothing_and_is_removed(copies: DecryptedCopies, tmp_path: Path) -> None:
    def fail() -> None:
        with copies.files.create(tmp_path / "a") as file:
            file.write(b"secret" * PIECE_BYTES)
            assert [(path.name, path.stat().st_size > PIECE_BYTES) for path in tmp_path.iterdir()] == [
                ("a.partial", True)
            ]
            assert not files_with(b"secretsecret", tmp_path)
            raise LookupError

    with pytest.raises(LookupError):
        fail()
    assert not list(tmp_path.iterdir())


def test_spooled_data_is_charged_and_stays_off_the_disk(tmp_path: Path) -> None:
    class Memory(list[int]):
        reserve = list.append

    files = EncryptedFiles(DataKeys({1: os.urandom(32)}), cast(Any, reserved := Memory()))
    chunks = [b"a", bytes(3 * PIECE_BYTES), b"b"]

    spooled = files.spool(chunks, tmp_path)

    assert spooled == b"".join(chunks)
    assert 0 <= sum(reserved) - len(spooled) <= PIECE_BYTES
    mappings = Path("/proc/self/maps").read_text()
    assert ("/memfd:themis-spool" in mappings, str(tmp_path) in mappings) == (True, False)
