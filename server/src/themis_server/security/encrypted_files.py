"""Reads and writes encrypted files, in the format that themis-rocks uses for RocksDB's.

    offset  bytes
    0       8      "THEMISE1"
    8       4      the number of the data key, big-endian
    12      32     a random salt
    44      16     a check value
    60      4036   zeros, so that the content starts at a page
    4096           the content in AES-256-CTR; the counter of offset N in the content is N // 16

HKDF-SHA256 derives the file's key and the check value from the data key, with the salt, and the first 12 bytes as info.
A file that is no longer than a header is empty. The content is not authenticated, so it needs its own checksums.
"""

from __future__ import annotations

import hmac
import io
import os
import secrets
import struct
from pathlib import Path
from typing import TYPE_CHECKING, Final, Self

from cryptography.hazmat.primitives.ciphers import Cipher, CipherContext, algorithms, modes
from cryptography.hazmat.primitives.hashes import SHA256
from cryptography.hazmat.primitives.kdf.hkdf import HKDF

from themis_server.portability import sync_file
from themis_server.security.data_keys import KEY_BYTES, DataKeys

if TYPE_CHECKING:
    from _typeshed import WriteableBuffer

__all__ = [
    "HEADER_BYTES",
    "EncryptedReader",
    "EncryptedWriter",
    "HeaderError",
    "cipher_at",
    "data_key_number",
    "has_header",
    "verified_key_number",
]

HEADER_BYTES: Final = 4096
_MAGIC: Final = b"THEMISE1"
_SALT_BYTES: Final = 32
_CHECK_BYTES: Final = 16
_BLOCK_BYTES: Final = 16
_FIELDS: Final = struct.Struct(f">8sI{_SALT_BYTES}s{_CHECK_BYTES}s")


class HeaderError(Exception):
    """A file is not encrypted with one of the given keys, or its header is damaged."""


class EncryptedWriter:
    """Appends to a new encrypted file, unbuffered. Disk failures raise `OSError`.

    An existing file cannot be continued, nor this one after a failure: that could use an offset twice under one key.
    """

    def __init__(self, path: Path, keys: DataKeys) -> None:
        """Create the file with mode 0600; raises `FileExistsError` if there is one."""
        self._keys = keys
        self._cipher: CipherContext | None = None
        self._file = io.FileIO(os.open(path, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600), "w")

    def write(self, content: bytes) -> None:
        """Append content. A failure closes the file."""
        if not content:
            return
        try:
            if self._cipher is None:
                self._cipher = self._write_header()
            self._append(self._cipher.update(content))
        except BaseException:
            self.close()
            raise

    def _write_header(self) -> CipherContext:
        """Choose the data key only now: a rotation retires one that no header names."""
        number, data_key = max(self._keys.by_number.items())
        salt = secrets.token_bytes(_SALT_BYTES)
        key, check = _derive(data_key, number, salt)
        self._append(_FIELDS.pack(_MAGIC, number, salt, check).ljust(HEADER_BYTES, b"\0"))
        self.sync()  # so that content behind a bad header is damage, and never the result of a crash
        return cipher_at(key, 0)

    def _append(self, raw: bytes) -> None:
        rest = memoryview(raw)
        while rest:
            rest = rest[self._file.write(rest) :]

    def sync(self) -> None:
        """Make the content durable."""
        sync_file(self._file.fileno())

    def close(self) -> None:
        """Close the file without syncing it."""
        self._file.close()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()


class EncryptedReader(io.RawIOBase):
    """The content of an encrypted file as a seekable stream; `io.BufferedReader` adds efficient lines."""

    def __init__(self, path: Path, keys: DataKeys) -> None:
        """Open the file; raises `OSError` or `HeaderError`. One that is empty now stays so for this reader."""
        self._descriptor = -1
        self._descriptor = os.open(path, os.O_RDONLY)
        self._offset = 0
        try:
            head = os.pread(self._descriptor, HEADER_BYTES + 1, 0)
            self._key = _file_key(path, head, keys) if len(head) > HEADER_BYTES else None
        except BaseException:
            self.close()
            raise

    def readable(self) -> bool:
        """Return True."""
        return True

    def seekable(self) -> bool:
        """Return True."""
        return True

    def readinto(self, buffer: WriteableBuffer) -> int:
        """Read content into `buffer`, and return how many bytes."""
        if self._key is None:
            return 0
        view = memoryview(buffer).cast("B")
        raw = os.pread(self._descriptor, len(view), HEADER_BYTES + self._offset)
        view[: len(raw)] = cipher_at(self._key, self._offset).update(raw)
        self._offset += len(raw)
        return len(raw)

    def seek(self, offset: int, whence: int = os.SEEK_SET) -> int:
        """Move to an offset in the content, and return it."""
        if whence == os.SEEK_CUR:
            offset += self._offset
        elif whence == os.SEEK_END:
            offset += max(os.fstat(self._descriptor).st_size - HEADER_BYTES, 0)
        if offset < 0:
            raise ValueError(f"cannot seek to the negative offset {offset}")
        self._offset = offset
        return offset

    def close(self) -> None:
        """Close the file."""
        descriptor, self._descriptor = self._descriptor, -1
        if descriptor >= 0:
            os.close(descriptor)
        super().close()


def data_key_number(path: Path) -> int | None:
    """Return the number of the data key that a file's header names; None if it has no such header."""
    with path.open("rb", buffering=0) as file:
        head = file.read(_FIELDS.size)
    return _FIELDS.unpack(head)[1] if len(head) == _FIELDS.size and head.startswith(_MAGIC) else None


def has_header(stored: bytes) -> bool:
    """Return whether these bytes begin like an encrypted file."""
    return stored.startswith(_MAGIC)


def verified_key_number(path: Path, head: bytes, keys: DataKeys) -> int:
    """Return which of `keys` encrypts the file that starts with `head`; raises `HeaderError` if none does."""
    head = head.ljust(_FIELDS.size, b"\0")
    _file_key(path, head, keys)
    return int(_FIELDS.unpack_from(head)[1])


def _file_key(path: Path, head: bytes, keys: DataKeys) -> bytes:
    magic, number, salt, check = _FIELDS.unpack_from(head)
    if magic != _MAGIC:
        raise HeaderError(f"{path}: it is not encrypted, or its header is damaged")
    if (data_key := keys.by_number.get(number)) is None:
        raise HeaderError(f"{path}: its data key {number} is not in the keyring")
    key, expected = _derive(data_key, number, salt)
    if not hmac.compare_digest(check, expected):
        raise HeaderError(f"{path}: it was encrypted with another keyring, or its header is damaged")
    return key


def _derive(data_key: bytes, number: int, salt: bytes) -> tuple[bytes, bytes]:
    """Return a file's key and check value."""
    derived = HKDF(SHA256(), KEY_BYTES + _CHECK_BYTES, salt, _MAGIC + number.to_bytes(4)).derive(data_key)
    return derived[:KEY_BYTES], derived[KEY_BYTES:]


def cipher_at(key: bytes, offset: int) -> CipherContext:
    """Return AES-256-CTR at an offset in the content; it encrypts and decrypts."""
    block, within = divmod(offset, _BLOCK_BYTES)
    cipher = Cipher(algorithms.AES(key), modes.CTR(block.to_bytes(_BLOCK_BYTES))).encryptor()
    cipher.update(bytes(within))
    return cipher
