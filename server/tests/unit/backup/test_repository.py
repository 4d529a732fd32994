"""The files of backups: damage, interruptions, a full disk and expiry."""

from __future__ import annotations

import errno
import itertools
import os
from functools import partial
from pathlib import Path

import msgspec
import pytest

from server.tests.unit.backup.transfer import back_up, frames_of, id_of, store
from server.tests.unit.inprocess import InProcess, urn
from themis_server.backup.encryption import BackupKey
from themis_server.backup.errors import BackupError
from themis_server.backup.manifest import Manifest, add_header, encode_manifest, split_header
from themis_server.backup.plan import plan_restore
from themis_server.backup.repository import Repository, open_repository
from themis_server.backup.retention import Retention
from themis_server.backup.selection import Selection
from themis_server.backup.stream import Content, Failure
from themis_server.backup.verification import verify_backups
from themis_server.backup.writer import BackupWriter
from themis_server.gateway.entities.batch import WriteItem
from themis_server.gateway.request.context import BACKGROUND
from themis_server.statemachine.commands.command import WriteOp

pytestmark = pytest.mark.medium


@pytest.fixture(params=[[], [BackupKey(bytes(32))]], ids=["plaintext", "encrypted"])
def repository(tmp_path: Path, request: pytest.FixtureRequest) -> Repository:
    return open_repository(str(tmp_path), request.param)


async def _next(node: InProcess, repository: Repository, previous: Manifest | None = None, **marks: bool) -> Manifest:
    await node.batches.write(BACKGROUND, WriteOp.PUT, [WriteItem(urn(number), b"{}") for number in range(12)], None)
    return await back_up(node, repository, previous, **marks)


def _files(folder: Path) -> dict[Path, bytes]:
    return {path: path.read_bytes() for path in folder.rglob("*") if path.is_file()}


@pytest.mark.slow
async def test_verify_finds_a_flipped_bit_in_any_file_and_any_missing_file(
    repository: Repository, tmp_path: Path
) -> None:
    async with InProcess() as node:
        full = await _next(node, repository)
        last = await _next(node, repository, await _next(node, repository, full))
    assert list(verify_backups(repository, [id_of(last)]).values()) == [[], [], []]
    files = _files(tmp_path)
    assert len(files) == 12
    for path, data in files.items():
        flips = [data[:at] + bytes([data[at] ^ 1 << at % 8]) + data[at + 1 :] for at in range(0, len(data), 37)]
        for damaged in (None, data[:-1], data + b"\n", *flips):
            if damaged is None:
                path.unlink()
            else:
                path.write_bytes(damaged)
            faults = verify_backups(repository, repository.finished())
            is_needed = path.name != "00000000" or path.parent.name in (full.id, last.id)
            assert bool(faults[last.id]) == is_needed, (path, damaged)
            assert str(path) in str(faults)
        path.write_bytes(data)


@pytest.mark.slow
async def test_every_bit_of_a_manifest_counts(repository: Repository, tmp_path: Path) -> None:
    async with InProcess() as node:
        manifest = await _next(node, repository)
    path = tmp_path / "manifests" / manifest.id
    data = path.read_bytes()
    for at, bit in itertools.product(range(len(data)), range(8)):
        with path.open("r+b") as file:
            file.write(data[:at] + bytes([data[at] ^ 1 << bit]) + data[at + 1 :])
        with pytest.raises(BackupError):
            repository.manifest(manifest.id)


async def test_a_later_format_or_release_is_refused(tmp_path: Path) -> None:
    repository = open_repository(str(tmp_path))
    with pytest.raises(BackupError, match="has format 5"):
        split_header(add_header(5, b"{}"))
    async with InProcess() as node:
        manifest = msgspec.structs.replace(await _next(node, repository), release="9.0.0")
    repository.storage.write(f"manifests/{manifest.id}", add_header(1, encode_manifest(manifest)))
    with pytest.raises(BackupError, match="taken by release 9"):
        plan_restore(repository, id_of(manifest), Selection())


async def test_nothing_builds_on_a_broken_chain(repository: Repository) -> None:
    async with InProcess() as node:
        full = await _next(node, repository)
        last = await _next(node, repository, full)
    assert repository.checked_basis(repository.finished()[-1]).id == last.id
    repository.storage.delete(f"manifests/{full.id}")
    with pytest.raises(BackupError, match="take a full backup"):
        repository.checked_basis(repository.finished()[-1])
    with pytest.raises(BackupError, match="is missing"):
        plan_restore(repository, id_of(last), Selection())


async def test_nothing_builds_on_a_chain_with_any_damaged_or_missing_file(
    repository: Repository, tmp_path: Path
) -> None:
    async with InProcess() as node:
        last = await _next(node, repository, await _next(node, repository))
    for path, data in _files(tmp_path / "data").items():
        for harm, fault in ((partial(path.write_bytes, data + b"!"), "is damaged"), (path.unlink, "is missing")):
            harm()
            with pytest.raises(BackupError, match=f"{path.name} {fault}.*take a full backup"):
                repository.checked_basis(repository.finished()[-1])
        path.write_bytes(data)
    assert repository.checked_basis(repository.finished()[-1]).id == last.id


async def test_an_interrupted_backup_is_never_taken_for_a_whole_one(repository: Repository, tmp_path: Path) -> None:
    async with InProcess() as node:
        good = await _next(node, repository)
        frames = await frames_of(node)
    before = _files(tmp_path)
    first = next(at for at, frame in enumerate(frames) if isinstance(frame, Content))
    garbled = msgspec.structs.replace(frames[first], data=b"garbled")
    for arrived in (
        *[frames[:count] for count in range(len(frames))],
        [*frames[:-1], Failure("snapshot_lost")],
        [*frames[:first], *frames[first + 1 :]],
        [*frames[:first], garbled, *frames[first + 1 :]],
    ):
        with pytest.raises(BackupError):
            store(repository, arrived)
        assert _files(tmp_path) == before

    killed = BackupWriter(repository)
    for frame in frames[:-1]:
        killed.add(frame)
    finished, incomplete = repository.survey()
    assert (finished, len(incomplete)) == ([id_of(good)], 1)
    assert repository.checked_basis(repository.finished()[-1]).id == good.id
    killed.close()


async def test_a_disk_that_fills_up_at_any_write_harms_nothing(
    repository: Repository, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    async with InProcess() as node:
        await _next(node, repository)
        frames = await frames_of(node)
    before, real = _files(tmp_path), os.open
    for room in range(len([frame for frame in frames if isinstance(frame, Content)]) + 2):
        created = itertools.count()

        def open_file(path: str, flags: int, mode: int = 0o777, room: int = room, created=created) -> int:
            if flags & os.O_CREAT and next(created) >= room:
                raise OSError(errno.ENOSPC, os.strerror(errno.ENOSPC))
            return real(path, flags, mode)

        with monkeypatch.context() as patch:
            patch.setattr(os, "open", open_file)
            with pytest.raises(BackupError, match=r"cannot write .*: No space left on device"):
                store(repository, frames)
        assert _files(tmp_path) == before


async def test_expiry_keeps_what_any_time_since_the_limit_needs(tmp_path: Path) -> None:
    for limit, expected in enumerate([0, 0, 0, 3, 3, 5]):
        repository, manifest, taken = open_repository(str(tmp_path / str(limit))), None, []
        async with InProcess() as node:
            for is_full in (True, False, False, True, False, True):
                manifest = await _next(node, repository, None if is_full else manifest, is_scheduled=True)
                taken.append(id_of(manifest))
        assert Retention(5 - limit, 1).expire(repository, manifest) == taken[:expected]
        assert repository.survey() == (taken[expected:], [])
        assert not any(verify_backups(repository, repository.finished()).values())
        assert len(repository.storage.names("data")) == len(repository.scheduled()) == len(taken) - expected


@pytest.mark.parametrize(
    "destination", ["", "https://host/x", "s3://", "s3://key:secret@bucket/x", "s3://b/x?k=secret"]
)
def test_a_wrong_destination_is_refused_without_being_quoted(destination: str) -> None:
    with pytest.raises(BackupError, match="must be a folder or s3") as raised:
        open_repository(destination)
    assert "secret" not in str(raised.value)
