"""Writes files that only their owner can read, so that a crash leaves either the old content or the new."""

from __future__ import annotations

import errno
import os
from pathlib import Path

from themis_server.portability import sync_file
from themis_server.security.data_files import create_file, open_file
from themis_server.security.data_keys import DataKeys
from themis_server.security.encrypted_files import HeaderError, has_header

__all__ = ["create_encrypted", "read_private", "rename_durably", "sync_directory", "write_private"]


def read_private(file: Path, keys: DataKeys | None) -> bytes:
    """Return a file's content, decrypted if it is encrypted; raises `OSError`."""
    content = file.read_bytes()  # once only: it may be a pipe
    if not has_header(content):
        return content
    if keys is None:
        raise OSError(errno.EACCES, "a node has encrypted it; `themis-server print-secret` decrypts it", str(file))
    try:
        with open_file(file, keys) as reader:
            return reader.readall()
    except HeaderError as error:
        raise OSError(errno.EIO, str(error)) from error


def create_encrypted(file: Path, content: bytes, keys: DataKeys) -> None:
    """Create an encrypted file, and sync it; raises `OSError`."""
    with create_file(file, keys) as writer:
        writer.write(content)
        writer.sync()


def write_private(file: Path, content: bytes, keys: DataKeys | None = None) -> None:
    """Create or replace a file with mode 0600, encrypted if there are `keys`; raises `OSError`."""
    partial = file.with_name(f"{file.name}.partial")
    partial.unlink(missing_ok=True)
    with create_file(partial, keys) as writer:
        writer.write(content)
        writer.sync()
    rename_durably(partial, file)


def rename_durably(source: Path, target: Path) -> None:
    """Rename a file or a directory, and sync the directory that then holds it; raises `OSError`."""
    if source.is_dir():
        sync_directory(source)
    source.replace(target)
    sync_directory(target.parent)


def sync_directory(directory: Path) -> None:
    """Make the names in a directory durable; raises `OSError`."""
    descriptor = os.open(directory, os.O_RDONLY | os.O_DIRECTORY)
    try:
        sync_file(descriptor)
    finally:
        os.close(descriptor)
