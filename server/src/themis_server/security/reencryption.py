"""Replaces an encrypted file by a copy under the newest data key."""

from __future__ import annotations

import os
from collections.abc import Generator
from pathlib import Path
from typing import Final

from themis_server.security.data_files import create_file, open_file
from themis_server.security.data_keys import DataKeys
from themis_server.security.private_files import rename_durably

__all__ = ["COPY_NAME", "reencrypt"]

COPY_NAME: Final = "reencrypted.partial"
"""The name of an unfinished copy. One like the original's could look to RocksDB like a file of its own."""
_PIECE_BYTES: Final = 1 << 20


def reencrypt(path: Path, keys: DataKeys) -> Generator[int, None, None]:
    """Replace a file that nothing appends to, yielding the size of each piece. Raises `OSError` or `HeaderError`.

    Leaves a file alone that its owner replaces meanwhile. If the owner deletes or replaces it just before the rename,
    the obsolete content comes back, as it may after a crash. Only one file of a directory may be copied at a time.
    """
    copy, before = path.with_name(COPY_NAME), path.stat()
    copy.unlink(missing_ok=True)
    try:
        with open_file(path, keys) as source:  # while it is open, no other file gets its inode
            with create_file(copy, keys) as writer:
                while piece := source.read(_PIECE_BYTES):
                    writer.write(piece)
                    yield len(piece)
                writer.sync()
            os.utime(copy, ns=(before.st_atime_ns, before.st_mtime_ns))  # recovery orders column files by age
            if os.path.samestat(before, path.stat()):
                rename_durably(copy, path)
    finally:
        copy.unlink(missing_ok=True)
