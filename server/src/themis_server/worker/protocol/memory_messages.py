"""The messages by which the workers of an encrypted node share its memory for decrypted files."""

from __future__ import annotations

import msgspec


class UnmapFiles(msgspec.Struct, array_like=True, frozen=True, tag=11):
    """A command without an outcome: unmap the decrypted copies of some files."""

    paths: list[str]


class LocateCopy(msgspec.Struct, array_like=True, frozen=True, tag=70):
    """Get the decrypted copy of a derived file: `str`, the path that opens it, or a `MemoryRefusal`."""

    number: int
    path: str


class ReserveMemory(msgspec.Struct, array_like=True, frozen=True, tag=71):
    """Charge more bytes to the node's budget until the command ends: no value, or a `MemoryRefusal`."""

    number: int
    size: int


class KeepCopies(msgspec.Struct, array_like=True, frozen=True, tag=72):
    """Report that the worker has unmapped the copies of all other files: no value."""

    number: int
    paths: list[str]


class MemoryRefusal(msgspec.Struct, frozen=True):
    """The arguments of an `OSError`."""

    errno: int | None
    detail: str


MemoryRequest = LocateCopy | ReserveMemory | KeepCopies
