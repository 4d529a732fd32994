"""Writes and reads runs. Integers are big-endian.

page ...    length:4 checksum:8 rows                    the checksum is an XXH3-64, seeded with the page's offset
footer      rows:8 size:8 digest:16 end:8 "THEMRUN1" checksum:8         `end` is the footer's own offset
"""

from __future__ import annotations

import errno
import os
import re
import struct
from collections.abc import Iterable, Iterator, Sequence
from contextlib import contextmanager
from typing import BinaryIO, Final, Self

import xxhash

from themis_server.security.encrypted_files import HeaderError
from themis_server.storage.errors import CorruptRun, EngineError
from themis_server.storage.pages import Row
from themis_server.storage.rocks_errors import translate_error
from themis_server.storage.runs.files import RunFiles
from themis_server.storage.runs.pages import Paginator, RunDigest, RunInfo, ascends, decode_page, encode_page

PAGE_BYTES: Final = 256 << 10
ROW_BYTES: Final = 128
"""What a decoded row takes in memory, beside its key and value."""
_MAGIC: Final = b"THEMRUN1"
_PAGE_HEADER: Final = struct.Struct(">IQ")
_FOOTER: Final = struct.Struct(">QQ16sQ8s")
_FOOTER_BYTES: Final = _FOOTER.size + 8
_NAME: Final = re.compile(r"[0-9a-z_-]{1,200}")


class RunWriter:
    """Writes one run; one thread at a time. After an error, only `discard` is left, which a `with` block calls."""

    def __init__(self, files: RunFiles, name: str) -> None:
        self._name = name
        with _writing(name):
            self._file = files.create(name)
        self._paginator = Paginator(PAGE_BYTES, ROW_BYTES)
        self._digest = RunDigest()
        self._offset = 0
        self._last_key: bytes | None = None

    def add(self, rows: Sequence[Row]) -> None:
        """Add rows. Their keys must ascend across all calls."""
        if not ascends(rows, self._last_key):
            raise EngineError(f"the keys of run {self._name} must ascend")
        if rows:
            self._last_key = rows[-1][0]
            self._write_pages(map(encode_page, self._paginator.add(rows)))

    def add_page(self, page: bytes) -> None:
        """Add a page of another run, undecoded. Readers check its order."""
        self._write_pages([*map(encode_page, self._paginator.flush()), page])

    def _write_pages(self, pages: Iterable[bytes]) -> None:
        for page in pages:
            self._digest.add(page)
            with _writing(self._name):
                self._file.write(_PAGE_HEADER.pack(len(page), xxhash.xxh3_64_intdigest(page, self._offset)) + page)
            self._offset += _PAGE_HEADER.size + len(page)

    def finish(self, expected: RunInfo | None = None) -> RunInfo:
        """Make the run durable and visible; raises `CorruptRun` instead if it is not the expected one."""
        self._write_pages(map(encode_page, self._paginator.flush()))
        info = self._digest.info()
        _compare(self._name, info, expected)
        footer = _FOOTER.pack(info.rows, info.size_bytes, info.digest, self._offset, _MAGIC)
        with _writing(self._name):
            self._file.write(footer + xxhash.xxh3_64_digest(footer))
            self._file.finish()
        return info

    def discard(self) -> None:
        """Remove the run unless it is finished. Idempotent."""
        with _writing(self._name):
            self._file.discard()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.discard()


class RunStore:
    """A node's runs by name, for any thread or process. Methods block, and raise `CorruptRun` or `DiskFull`.

    A finished run stays until it is removed. One whose name begins with `tmp-` stays only until the next start.
    """

    def __init__(self, files: RunFiles) -> None:
        self._files = files

    def create(self, name: str) -> RunWriter:
        """Start a run, which replaces any other of that name when it is finished."""
        return RunWriter(self._files, _checked(name))

    def write(self, name: str, batches: Iterable[Sequence[Row]]) -> RunInfo:
        """Write and finish a whole run."""
        with self.create(name) as writer:
            for rows in batches:
                writer.add(rows)
            return writer.finish()

    def read(self, name: str, expected: RunInfo | None = None) -> Iterator[list[Row]]:
        """Yield the rows of a run. Only the end proves that they match its digest."""
        last_key = None
        for page in self._verified_pages(name, expected):
            rows = decode_page(page)
            if not (rows and ascends(rows, last_key)):
                raise CorruptRun(f"run {name} has an empty page, or keys out of order")
            last_key = rows[-1][0]
            yield rows

    def verify(self, name: str, expected: RunInfo | None = None) -> None:
        """Check all of a run, without decoding it."""
        for _ in self._verified_pages(name, expected):
            pass

    def _verified_pages(self, name: str, expected: RunInfo | None) -> Iterator[bytes]:
        with _reading(name), self._files.open(_checked(name)) as file:
            info, end = _read_footer(file, name)
            _compare(name, info, expected)
            digest = RunDigest()
            for page in _read_pages(file, name, 0, end):
                digest.add(page)
                yield page
            _compare(name, digest.info(), info)

    def read_pages(self, name: str, position: int = 0, bytes_max: int = 1 << 20) -> tuple[list[bytes], int | None]:
        """Return undecoded pages, up to the one that reaches `bytes_max`, and the next position; None at the end."""
        pages = []
        with _reading(name), self._files.open(_checked(name)) as file:
            _, end = _read_footer(file, name)
            for page in _read_pages(file, name, position, end):
                pages.append(page)
                if position + bytes_max <= file.tell() < end:
                    return pages, file.tell()
        return pages, None

    def info(self, name: str) -> RunInfo | None:
        """Return what the footer of a run says; None if there is no such run."""
        with _reading(name):
            try:
                with self._files.open(_checked(name)) as file:
                    return _read_footer(file, name)[0]
            except FileNotFoundError:
                return None

    def names(self) -> list[str]:
        """Return the names of the finished runs, sorted."""
        return self._files.names()

    def link(self, name: str, new_name: str) -> None:
        """Durably give a finished run a second name, without copying it."""
        with _writing(new_name):
            self._files.link(_checked(name), _checked(new_name))

    def remove(self, name: str) -> None:
        """Remove a run. Idempotent; reads in progress continue."""
        with _writing(name):
            self._files.remove(_checked(name))


def _checked(name: str) -> str:
    if not _NAME.fullmatch(name):
        raise ValueError(f"the name of a run must match {_NAME.pattern}, unlike {name!r}")
    return name


def _compare(name: str, found: RunInfo, expected: RunInfo | None) -> None:
    if expected is not None and found != expected:
        raise CorruptRun(
            f"run {name} has {found.rows} rows with digest {found.digest.hex()}, "
            f"instead of {expected.rows} with digest {expected.digest.hex()}"
        )


def _read_footer(file: BinaryIO, name: str) -> tuple[RunInfo, int]:
    offset = file.seek(max(file.seek(0, os.SEEK_END) - _FOOTER_BYTES, 0))
    footer = file.read(_FOOTER.size)
    if file.read() == xxhash.xxh3_64_digest(footer):
        rows, size_bytes, digest, end, magic = _FOOTER.unpack(footer)
        if (end, magic) == (offset, _MAGIC):
            return RunInfo(rows, size_bytes, digest), end
    raise CorruptRun(f"run {name} is truncated, or its footer is damaged")


def _read_pages(file: BinaryIO, name: str, offset: int, end: int) -> Iterator[bytes]:
    if not 0 <= offset <= end:
        raise CorruptRun(f"run {name} has no page at offset {offset}")
    file.seek(offset)
    while offset < end:
        length, checksum = _PAGE_HEADER.unpack(file.read(_PAGE_HEADER.size))
        following = offset + _PAGE_HEADER.size + length
        if following > end or xxhash.xxh3_64_intdigest(page := file.read(length), offset) != checksum:
            raise CorruptRun(f"the page at offset {offset} of run {name} fails its checksum")
        yield page
        offset = following


@contextmanager
def _reading(name: str) -> Iterator[None]:
    try:
        yield
    except (OSError, HeaderError, struct.error) as error:
        is_damage = not isinstance(error, OSError) or isinstance(error, FileNotFoundError) or error.errno == errno.EIO
        raise (CorruptRun if is_damage else EngineError)(f"run {name} cannot be read: {error}") from error


@contextmanager
def _writing(name: str) -> Iterator[None]:
    try:
        yield
    except OSError as error:
        raise translate_error(error, f"run {name} cannot be written") from error
