"""Chooses the RocksDB binding: rocksdict for plaintext files, or themis-rocks, which encrypts every file.

Both have the same classes and file contents. The few files that `storage` accesses without RocksDB go through here too.
"""

from __future__ import annotations

from collections.abc import Iterator
from importlib import import_module
from pathlib import Path
from types import ModuleType
from typing import Final

import rocksdict
from rocksdict import Options, Rdict, RdictIter, ReadOptions, SstFileWriter  # type: ignore[attr-defined, unused-ignore]

from themis_server.security.data_files import create_file, open_file
from themis_server.security.data_keys import DataKeys
from themis_server.security.encrypted_files import HEADER_BYTES, HeaderError
from themis_server.storage.errors import CorruptionError, EngineError

__all__ = ["PLAINTEXT", "Binding", "Options", "Rdict", "RdictIter", "ReadOptions", "SstFileWriter", "load_extension"]

_PIECE_BYTES: Final = 1 << 20


class Binding:
    """How a process reads and writes a node's database files. rocksdict's classes serve as the types of both."""

    def __init__(self, keys: DataKeys | None) -> None:
        """Encrypt with `keys`, including those added later; raises `EngineError` if themis-rocks is missing."""
        self.keys = keys
        self.api: ModuleType = rocksdict if keys is None else load_extension()
        """The module with the classes."""
        self.header_bytes = 0 if keys is None else HEADER_BYTES
        """Where a file's content starts."""
        if keys is not None:
            self._env = self.api.EncryptedEnv()
            keys.subscribe(self._env.add_key)

    def options(self) -> Options:
        """Return the default options of a database."""
        options: Options = self.api.Options(raw_mode=True)
        if self.keys is not None:
            options.set_env(self._env)
        return options

    def open(self, path: Path, options: Options, **arguments: object) -> Rdict:
        """Open a database; further arguments are those of `Rdict`."""
        if self.keys is None:
            # Otherwise rocksdict gives an existing database its stored options, and a block cache of 8 MiB.
            arguments["column_families"] = {"default": options}
        database: Rdict = self.api.Rdict(str(path), options, **arguments)
        return database

    def is_closed(self, error: Exception) -> bool:
        """Whether a call failed because the database is closed, or another thread is closing it."""
        # During a close, which releases the GIL, rocksdict rejects access from other threads with this RuntimeError.
        is_borrowed = type(error) is RuntimeError and "mutably borrowed" in str(error)
        return is_borrowed or isinstance(error, self.api.DbClosedError)

    def size(self, path: Path) -> int:
        """Return the size of a file's content; raises `OSError`."""
        return max(path.stat().st_size - self.header_bytes, 0)

    def read(self, path: Path) -> bytes:
        """Return a file's content; raises `OSError` or `CorruptionError`."""
        return b"".join(self.read_pieces(path))

    def read_pieces(self, path: Path) -> Iterator[bytes]:
        """Like `read`, a piece at a time."""
        try:
            with open_file(path, self.keys) as stream:
                while piece := stream.read(_PIECE_BYTES):
                    yield piece
        except HeaderError as error:
            raise CorruptionError(str(error)) from error

    def write(self, path: Path, content: bytes) -> None:
        """Create or overwrite a file, and sync it; raises `OSError`."""
        path.unlink(missing_ok=True)
        with create_file(path, self.keys) as writer:
            writer.write(content)
            writer.sync()


def load_extension() -> ModuleType:
    """Import themis-rocks; raises `EngineError` if it is not installed."""
    try:
        return import_module("themis_rocks")
    except ImportError as error:
        raise EngineError(
            f"encryption at rest needs the package themis-rocks ({error}): install themis-server[encryption]"
        ) from error


PLAINTEXT: Final = Binding(None)
