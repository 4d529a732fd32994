"""Opens an input file and transparently decompresses it (gzip, bzip2, xz, zstd, zip)."""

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

from themis_cli.files.errors import FileError, import_optional
from themis_cli.files.spreadsheetml import is_workbook

__all__ = ["DECOMPRESSION_ERRORS", "InputFile", "spool"]

DECOMPRESSION_ERRORS: Final = (EOFError, zlib.error, lzma.LZMAError, zipfile.BadZipFile, gzip.BadGzipFile)
"""The exceptions that decompressors raise for a truncated or corrupt file."""

_GZIP: Final = b"\x1f\x8b"
_BZIP2: Final = b"BZh"
_XZ: Final = b"\xfd7zXZ\x00"
_ZSTD: Final = b"\x28\xb5\x2f\xfd"
_ZIP: Final = b"PK\x03\x04"
_UNSUPPORTED_FORMATS: Final = {
    b"\xd0\xcf\x11\xe0": "an Excel 97-2003 or password-protected workbook: save it as .xlsx without a password",
    b"%PDF": "a PDF: save the original table as .xlsx or CSV",
    b"PGDMP": "a pg_dump archive: restore it, and pass the URL of that database to themis import",
    b"SQLite format 3\x00": "an SQLite database: pass its path, uncompressed, to themis import",
}
_HEAD_BYTES: Final = 16


class InputFile:
    """An input file that can be opened repeatedly. A subclass may store it in another way.

    Attributes:
        name: The name used in messages.
        path: The location on disk.
        size: Its size before decompression.
    """

    def __init__(self, path: Path, name: str | None = None) -> None:
        self.path = path
        self.name = name or path.name
        self.size = path.stat().st_size
        self._raw: BinaryIO | None = None

    def open_stored(self) -> BinaryIO:
        """Open the content without decompressing it."""
        return self.path.open("rb")

    @contextmanager
    def random_access(self) -> Generator[Path | BinaryIO]:
        """Yield the same content for a library that takes a file or, faster, a path."""
        yield self.path

    def temporary_file(self) -> BinaryIO:
        """Create a file for a decompressed copy; it is deleted when closed."""
        return tempfile.TemporaryFile()

    def open(self) -> BinaryIO:
        """Open the decompressed content. Raises FileError for a known unsupported format."""
        raw = self._raw = self.open_stored()
        head = raw.read(_HEAD_BYTES)
        raw.seek(0)
        if head.startswith(_GZIP):
            return _DecompressedStream(gzip.GzipFile(fileobj=raw), raw)
        if head.startswith(_BZIP2):
            return _DecompressedStream(bz2.BZ2File(raw), raw)
        if head.startswith(_XZ):
            return _DecompressedStream(lzma.LZMAFile(raw), raw)
        if head.startswith(_ZSTD):
            zstandard = import_optional("zstandard", "zstd", f"{self.name} is compressed with zstd, which")
            return _DecompressedStream(zstandard.ZstdDecompressor().stream_reader(raw, read_across_frames=True), raw)
        if head.startswith(_ZIP):
            return self._member(raw)
        for mark, about in _UNSUPPORTED_FORMATS.items():
            if head.startswith(mark):
                raw.close()
                raise FileError(f"{self.name} is {about}")
        return raw

    def fraction_read(self) -> float:
        """The fraction (0 to 1) of the file read since it was last opened."""
        if self._raw is None or self._raw.closed or not self.size:
            return 0.0
        return min(self._raw.tell() / self.size, 1.0)

    def _member(self, raw: BinaryIO) -> BinaryIO:
        """Open the only file in a zip archive. Workbooks, which are also zip archives, are returned as they are."""
        archive = zipfile.ZipFile(raw)
        names = archive.namelist()
        if is_workbook(archive):
            raw.seek(0)
            return raw
        files = [name for name in names if not name.endswith(("/", ".DS_Store")) and not name.startswith("__MACOSX/")]
        if len(files) == 1:
            return _DecompressedStream(archive.open(files[0]), raw)
        raw.close()
        if "xl/workbook.bin" in names:
            raise FileError(f"{self.name} is a binary workbook: save it as .xlsx")
        if "mimetype" in names or any(name.endswith(".iwa") for name in names):
            raise FileError(f"{self.name} is a LibreOffice or Numbers document: save it as .xlsx or CSV")
        raise FileError(f"{self.name} contains {len(files)} files: extract it and name the files to import")


class _DecompressedStream(io.BufferedReader):
    """A decompressed stream that also closes the underlying file."""

    def __init__(self, decompressed: Any, compressed: BinaryIO) -> None:
        super().__init__(decompressed)
        self._compressed = compressed

    def close(self) -> None:
        super().close()
        self._compressed.close()


@contextmanager
def spool(stream: IO[bytes]) -> Generator[InputFile]:
    """Spool a pipe to a temporary file, because the input is read more than once."""
    with tempfile.TemporaryDirectory(prefix="themis-") as folder:
        path = Path(folder) / "input"
        with path.open("wb") as file:
            shutil.copyfileobj(stream, file)
        yield InputFile(path, "standard input")
