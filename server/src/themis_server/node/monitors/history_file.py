"""The file that holds the metrics history across restarts."""

from __future__ import annotations

from pathlib import Path

from themis_server.security.data_files import create_file, open_file
from themis_server.security.data_keys import DataKeys
from themis_server.security.encrypted_files import HeaderError


class HistoryFile:
    """A `HistoryStore` in a data directory; encrypted if there are `keys`."""

    def __init__(self, data_path: Path, keys: DataKeys | None) -> None:
        self._path = data_path / "history"
        self._keys = keys

    def read(self) -> bytes:
        """See `HistoryStore`."""
        try:
            with open_file(self._path, self._keys) as reader:
                return reader.readall()
        except HeaderError as error:
            raise OSError(str(error)) from error

    def replace(self, content: bytes) -> None:
        """See `HistoryStore`."""
        partial = self._path.with_suffix(".partial")
        partial.unlink(missing_ok=True)
        with create_file(partial, self._keys) as writer:
            writer.write(content)
        partial.replace(self._path)
