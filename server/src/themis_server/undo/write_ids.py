"""The write ids of undos and reverts. They are recognizable, so the history alone shows what has been taken back."""

from __future__ import annotations

from hashlib import blake2b
from typing import Final

from themis_server.gateway.request.write_tag import WriteTag

_RANDOM_BYTES: Final = 5


def undo_id(write_id: bytes, number: int) -> bytes:
    """Return the id of one of a write's undos, which are numbered from 0."""
    return blake2b(b"undo %d of %b" % (number, write_id), digest_size=len(write_id)).digest()


def new_revert_id() -> bytes:
    """Return a random id that ends in a checksum."""
    return _with_checksum(WriteTag.new().id)


def is_revert(write_id: bytes) -> bool:
    """Whether an id has the checksum of a revert."""
    return write_id == _with_checksum(write_id)


def _with_checksum(write_id: bytes) -> bytes:
    start = write_id[:_RANDOM_BYTES]
    return start + blake2b(b"revert " + start).digest()[: len(write_id) - len(start)]
