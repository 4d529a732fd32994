"""A database whose log or manifest is damaged recovers or reports corruption; it never hangs."""

from __future__ import annotations

import shutil
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path
from random import Random

import pytest

from server.tests.crash_images import crash_image
from themis_server.storage.binding import Binding
from themis_server.storage.engine import Overlay
from themis_server.storage.errors import CorruptionError
from themis_server.storage.rocks import RocksEngine
from themis_server.storage.tuning import Role
from tools.matrices import sample

pytestmark = [pytest.mark.medium, pytest.mark.usefixtures("no_hang")]

BLOCK_BYTES, SECTOR_BYTES = 32 << 10, 512
RECYCLABLE_TYPES = (5, 6, 7, 8, 11)
# Records that are whole, one in three fragments, and one whose header spans two pages.
PAIRS = [(b"k%d" % n, b"\5" * size) for n, size in enumerate((4066, 10, 70_000, 10, 300))]


def crash(path: Path, role: Role, binding: Binding) -> None:
    """Leave a database whose log has all `PAIRS`."""
    with closing(RocksEngine(path.with_name("running"), role, binding=binding)) as engine:
        for key, value in PAIRS:
            overlay = Overlay(engine)
            overlay.put(key, value)
            engine.write(overlay)
        crash_image(path.with_name("running"), path)


def type_offsets(content: bytes) -> Iterator[int]:
    at = 0
    while at < len(content):
        yield at + 6
        at += 7 + int.from_bytes(content[at + 4 : at + 6], "little")
        at += left if (left := -at % BLOCK_BYTES) < 7 else 0


def survivors(file: Path, damaged: bytes, role: Role, binding: Binding) -> int | None:
    """Open a copy of the database with that file damaged; return how many pairs it has, or None if it is refused."""
    copy = file.parent.with_name("damaged")
    shutil.rmtree(copy, ignore_errors=True)
    shutil.copytree(file.parent, copy)
    (copy / file.name).write_bytes(damaged)
    try:
        engine = RocksEngine(copy, role, binding=binding)
    except CorruptionError:
        return None
    with closing(engine):
        found = list(engine.scan(b"k", b"l"))
    assert found == PAIRS[: len(found)]
    return len(found)


@pytest.mark.parametrize(
    ("role", "files", "expected"),
    [
        (Role.LOG, "*.log", {None}),
        (Role.STATE, "*.log", set(range(len(PAIRS)))),
        (Role.STATE, "MANIFEST-*", {None}),
    ],
)
def test_a_record_type_of_recycled_logs_is_corruption(
    tmp_path: Path, binding: Binding, role: Role, files: str, expected: set[int | None]
) -> None:
    crash(tmp_path / "db", role, binding)
    file = max((tmp_path / "db").glob(files))
    content, stored = binding.read(file), file.read_bytes()
    assert survivors(file, stored, role, binding) == len(PAIRS)
    outcomes = set()

    for number, at in enumerate(type_offsets(content)):
        damaged = bytearray(stored)
        damaged[binding.header_bytes + at] ^= content[at] ^ RECYCLABLE_TYPES[number % len(RECYCLABLE_TYPES)]
        outcomes.add(survivors(file, damaged, role, binding))

    assert outcomes == expected


@pytest.mark.parametrize("role", Role)
def test_zeros_or_noise_at_a_record_header_leave_a_prefix_or_an_error(
    tmp_path: Path, binding: Binding, role: Role
) -> None:
    crash(tmp_path / "db", role, binding)
    log, random = max((tmp_path / "db").glob("*.log")), Random(1)
    stored = log.read_bytes()

    for at in sample(list(type_offsets(binding.read(log)))):
        for start in (binding.header_bytes + at - before for before in (6, 2, 0)):
            size = min(SECTOR_BYTES, len(stored) - start)
            for filler in (bytes(size), random.randbytes(size)):
                damaged = stored[:start] + filler + stored[start + size :]
                assert survivors(log, damaged, role, binding) != len(PAIRS)
