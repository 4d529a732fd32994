"""The spool of an encrypted node: what is written can be read, and no file shows it."""

from __future__ import annotations

import asyncio
import gzip
import io
import os
import socket
import tempfile
import zipfile
from base64 import b64encode
from pathlib import Path
from random import Random
from typing import IO

import pytest

from server.tests.encryption import files_below
from themis_cli.files.writers import WRITERS, WriteOptions
from themis_server._generated.models import ImportSettings, RejectedRow
from themis_server.admin.encryption.inventory import take_inventory
from themis_server.errors import ThemisServerError
from themis_server.files import rejects
from themis_server.files.child import encrypted
from themis_server.files.child.reading import read
from themis_server.files.messages import Read
from themis_server.files.upload import Upload
from themis_server.security.data_keys import DataKeys
from themis_server.security.encrypted_files import HEADER_BYTES

NODE_KEYS = DataKeys({1: bytes(32)})
KEYS = NODE_KEYS.throwaway
MARKER = b"CONFIDENTIAL"


def send(upload: Upload, part: int, data: bytes) -> None:
    asyncio.run(upload.write_part(part, b64encode(data).decode(), len(data)))


def uploaded(path: Path, content: bytes, part_bytes: int) -> Upload:
    upload = Upload(path, len(content), part_bytes, KEYS)
    for part in reversed(range(upload.parts)):
        send(upload, part, content[part * part_bytes : (part + 1) * part_bytes])
    return upload


def test_a_part_that_is_sent_again_gets_another_key(tmp_path: Path) -> None:
    upload, keystreams = Upload(tmp_path / "file", 40, 32, KEYS), set()
    for _ in range(3):
        send(upload, 0, bytes(32))
        keystreams.add((upload.path / "0").read_bytes()[HEADER_BYTES:])
    assert len(keystreams) == 3
    for _ in range(2):
        send(upload, 1, b"the rest")
    with pytest.raises(ThemisServerError, match="differs"):
        send(upload, 1, b"another!")


def test_only_the_process_that_wrote_the_spool_counts_it_as_encrypted(tmp_path: Path) -> None:
    uploaded(tmp_path / "spool", MARKER, 100)
    now, after_a_restart = (take_inventory(tmp_path, keys) for keys in (NODE_KEYS, DataKeys(NODE_KEYS.by_number)))
    assert (now.temporary_bytes, now.encrypted, now.plaintext) == (HEADER_BYTES + len(MARKER), {}, [])
    assert [file.path for file in after_a_restart.plaintext] == ["spool/0"]


@pytest.mark.parametrize("size", [1, 70_001, 210_003, 250_000])
def test_uploads_and_temporary_files_read_like_a_file(tmp_path: Path, size: int) -> None:
    random = Random(size)
    content = random.randbytes(size)
    source = encrypted.EncryptedUpload(uploaded(tmp_path / "file", content, 70_001).path, "name", KEYS)
    with source.open_stored() as parts, source.temporary_file() as temporary:
        temporary.writelines([content[:7], content[7:]])
        for file in (parts, temporary):
            assert file.seek(0, os.SEEK_END) == source.size == size
            for _ in range(50):
                start, count = random.randrange(size + 10), random.randrange(size + 10)
                file.seek(start)
                assert file.read(count) == content[start : start + count]


def test_a_temporary_file_is_never_overwritten() -> None:
    file = encrypted.temporary_file()
    file.write(b"first")
    file.flush()
    file.seek(0)
    file.write(b"other")
    with pytest.raises(io.UnsupportedOperation, match="appended"):
        file.close()


def zipped(content: bytes) -> bytes:
    out = io.BytesIO()
    with zipfile.ZipFile(out, "w") as archive:
        archive.writestr("rows", content)
    return out.getvalue()


@pytest.mark.parametrize("form", ["csv", "xlsx", "parquet", "parquet.gz", "jsonl.zip"])
def test_reading_an_upload_leaves_nothing_in_clear(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, form: str) -> None:
    out, (writer, _, packing) = io.BytesIO(), form.partition(".")
    WRITERS[writer]([{"n": n, "secret": MARKER.decode()} for n in range(500)], out, WriteOptions())
    content = {"": bytes, "gz": gzip.compress, "zip": zipped}[packing](out.getvalue())

    def kept_file(buffering: int = -1) -> IO[bytes]:
        return tempfile.NamedTemporaryFile(buffering=buffering, dir=tmp_path, prefix="temporary", delete=False)

    for module in (tempfile, encrypted):
        monkeypatch.setattr(module, "TemporaryFile", kept_file)
    upload = uploaded(tmp_path / "file", content, 3001)
    with socket.socket() as unused:
        status = read(Read(str(upload.path), form, str(tmp_path / "rejects"), ImportSettings()), KEYS, unused, print)

    assert status.preview is not None, status
    assert (status.preview.rows, status.preview.columns[1].examples[0].stored) == (500, MARKER.decode())
    assert bool(list(tmp_path.glob("temporary*"))) == (form == "parquet.gz")
    assert not [
        file for file in files_below(tmp_path) if any(map(file.read_bytes().__contains__, (MARKER, content[:16])))
    ]


def test_rejected_rows_are_read_in_pages_while_they_are_written(tmp_path: Path) -> None:
    path, rows = tmp_path / "rejects", [RejectedRow(row=n, reason="bad", record=MARKER.decode()) for n in range(1, 4)]
    with rejects.create_log(path, KEYS) as log:
        assert rejects.read_page(path, KEYS, "0", 2).items == []
        for row in rows:
            log.add(row)
        first = rejects.read_page(path, KEYS, "0", 2)
        assert [*first.items, *rejects.read_page(path, KEYS, str(first.cursor), 2).items] == rows
    assert MARKER not in path.read_bytes()
