"""Finding a file and unpacking it: whatever comes out of here are the bytes that somebody saved."""

from __future__ import annotations

import bz2
import gzip
import io
import lzma
import shutil
import tempfile
import zipfile
import zlib
from collections.abc import Generator
from contextlib import contextmanager
from pathlib import Path
from typing import IO, Any, BinaryIO, Final

from themis.files.spreadsheetml import is_workbook
from themis.files.trouble import Unreadable, needed

__all__ = ["DAMAGES", "Input", "received"]

DAMAGES: Final = (EOFError, zlib.error, lzma.LZMAError, zipfile.BadZipFile, gzip.BadGzipFile)
"""What unpacking raises when a file is cut off or damaged."""

_GZIP: Final = b"\x1f\x8b"
_BZIP2: Final = b"BZh"
_XZ: Final = b"\xfd7zXZ\x00"
_ZSTD: Final = b"\x28\xb5\x2f\xfd"
_ZIP: Final = b"PK\x03\x04"
_FOREIGN: Final = {
    b"\xd0\xcf\x11\xe0": "a workbook of Excel 97 to 2003, or one with a password: save it as .xlsx, without one",
    b"%PDF": "a PDF: save the table that it was made from as .xlsx or CSV",
    b"SQLite format 3\x00": "a database of SQLite: export its tables as CSV",
}
_HEAD_BYTES: Final = 16


class Input:
    """A file, which may be opened several times.

    Attributes:
        name: What it is called in messages.
        path: Where it is.
    """

    def __init__(self, path: Path, name: str | None = None) -> None:
        self.path = path
        self.name = name or path.name
        self._size = path.stat().st_size
        self._raw: BinaryIO | None = None

    def open(self) -> BinaryIO:
        """Its content, unpacked; raises Unreadable for what is no text, table or JSON."""
        raw = self._raw = self.path.open("rb")
        head = raw.read(_HEAD_BYTES)
        raw.seek(0)
        if head.startswith(_GZIP):
            return _Unpacked(gzip.GzipFile(fileobj=raw), raw)
        if head.startswith(_BZIP2):
            return _Unpacked(bz2.BZ2File(raw), raw)
        if head.startswith(_XZ):
            return _Unpacked(lzma.LZMAFile(raw), raw)
        if head.startswith(_ZSTD):
            zstandard = needed("zstandard", "zstd", f"{self.name} is packed with zstd, which")
            return _Unpacked(zstandard.ZstdDecompressor().stream_reader(raw, read_across_frames=True), raw)
        if head.startswith(_ZIP):
            return self._member(raw)
        for mark, about in _FOREIGN.items():
            if head.startswith(mark):
                raw.close()
                raise Unreadable(f"{self.name} is {about}")
        return raw

    def share(self) -> float:
        """How much of it has been read since it was opened last, from 0 to 1."""
        if self._raw is None or self._raw.closed or not self._size:
            return 0.0
        return min(self._raw.tell() / self._size, 1.0)

    def _member(self, raw: BinaryIO) -> BinaryIO:
        """The one file of an archive; workbooks are archives, too, and are left as they are."""
        archive = zipfile.ZipFile(raw)
        names = archive.namelist()
        if is_workbook(archive):
            raw.seek(0)
            return raw
        files = [name for name in names if not name.endswith(("/", ".DS_Store")) and not name.startswith("__MACOSX/")]
        if len(files) == 1:
            return _Unpacked(archive.open(files[0]), raw)
        raw.close()
        if "xl/workbook.bin" in names:
            raise Unreadable(f"{self.name} is a binary workbook: save it as .xlsx")
        if "mimetype" in names or any(name.endswith(".iwa") for name in names):
            raise Unreadable(f"{self.name} is a document of LibreOffice or Numbers: save it as .xlsx or CSV")
        raise Unreadable(f"{self.name} holds {len(files)} files: unpack it, and name those to import")


class _Unpacked(io.BufferedReader):
    """What comes out of a packed file, which is closed with it."""

    def __init__(self, unpacked: Any, packed: BinaryIO) -> None:
        super().__init__(unpacked)
        self._packed = packed

    def close(self) -> None:
        super().close()
        self._packed.close()


@contextmanager
def received(stream: IO[bytes]) -> Generator[Input]:
    """What comes from a pipe, kept in a file meanwhile: it is read more than once."""
    with tempfile.TemporaryDirectory(prefix="themis-") as folder:
        path = Path(folder) / "input"
        with path.open("wb") as file:
            shutil.copyfileobj(stream, file)
        yield Input(path, "standard input")
