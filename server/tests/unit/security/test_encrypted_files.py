from __future__ import annotations

import io
import os
from pathlib import Path
from random import Random

import pytest

from themis_server.security.data_keys import DataKeys
from themis_server.security.encrypted_files import (
    HEADER_BYTES,
    EncryptedReader,
    EncryptedWriter,
    HeaderError,
    data_key_number,
)

KEYS = DataKeys({1: bytes(32), 2: bytes(range(32))})


def write(path: Path, *pieces: bytes) -> Path:
    with EncryptedWriter(path, KEYS) as writer:
        for piece in pieces:
            writer.write(piece)
    return path


def test_any_range_reads_as_it_was_written(tmp_path: Path) -> None:
    random = Random(1)
    pieces = [random.randbytes(random.randrange(100)) for _ in range(200)]
    content = b"".join(pieces)

    with EncryptedReader(write(tmp_path / "file", *pieces), KEYS) as reader:
        assert reader.read() == content
        assert reader.seek(-3, os.SEEK_END) == reader.tell() == len(content) - 3
        for _ in range(200):
            at, size = random.randrange(len(content) + 20), random.randrange(100)
            reader.seek(at)
            assert reader.read(size) == content[at : at + size]
    assert data_key_number(tmp_path / "file") == 2
    assert (tmp_path / "file").stat().st_mode & 0o777 == 0o600


def test_lines_are_read_through_a_buffer(tmp_path: Path) -> None:
    with io.BufferedReader(EncryptedReader(write(tmp_path / "file", b"one\ntw", b"o\n"), KEYS)) as reader:
        assert list(reader) == [b"one\n", b"two\n"]


def test_no_two_files_or_blocks_share_a_key_stream(tmp_path: Path) -> None:
    streams = b"".join(write(tmp_path / name, bytes(800), bytes(800)).read_bytes()[HEADER_BYTES:] for name in "ab")

    assert len({streams[at : at + 16] for at in range(0, 3200, 16)}) == 200


def test_a_file_is_not_continued(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    with pytest.raises(FileExistsError):
        write(write(tmp_path / "file", b"a"), b"b")

    def fail(_: int) -> None:
        raise OSError("no space")

    writer = EncryptedWriter(tmp_path / "failed", KEYS)
    monkeypatch.setattr(os, "fsync", fail)
    with pytest.raises(OSError, match="no space"):
        writer.write(b"a")
    with pytest.raises(ValueError, match="closed"):
        writer.write(b"a")


@pytest.mark.parametrize("size", [0, 10, HEADER_BYTES])
def test_a_file_no_longer_than_a_header_is_empty(tmp_path: Path, size: int) -> None:
    (tmp_path / "file").write_bytes(bytes(size))

    with EncryptedReader(tmp_path / "file", KEYS) as reader:
        assert reader.read() == b""
    assert data_key_number(tmp_path / "file") is None


def test_a_file_of_other_keys_is_an_error_and_not_noise(tmp_path: Path) -> None:
    file = write(tmp_path / "file", b"content")
    (tmp_path / "plain").write_bytes(b"x" * 5000)

    with pytest.raises(HeaderError, match="data key 2 is not in the keyring"):
        EncryptedReader(file, DataKeys({1: bytes(32)}))
    with pytest.raises(HeaderError, match="another keyring"):
        EncryptedReader(file, DataKeys({2: bytes(32)}))
    with pytest.raises(HeaderError, match="not encrypted"):
        EncryptedReader(tmp_path / "plain", KEYS)
