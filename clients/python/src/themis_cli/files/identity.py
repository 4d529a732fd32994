"""Tells one imported file from another: by its name, its content and the part of it that is read."""

from __future__ import annotations

import hashlib
from functools import cache, partial
from typing import Final
from unicodedata import normalize

from themis_cli.files.json_values import JsonReader
from themis_cli.files.keys import FileIdentity
from themis_cli.files.reader import RowReader
from themis_cli.files.source import InputFile
from themis_cli.files.workbook import SHEET

__all__ = ["identity_of"]

_BLOCK_BYTES: Final = 1 << 20


def identity_of(source: InputFile, rows: RowReader) -> FileIdentity:
    """Return the identity of a file, which is the same in any folder and for an upload."""

    @cache
    def identity() -> bytes:
        label = normalize("NFC", f"{source.name}\0{_part(rows)}\0")
        digest = hashlib.sha256(label.encode(errors="surrogatepass"))
        with source.open_stored() as file:
            for block in iter(partial(file.read, _BLOCK_BYTES), b""):
                digest.update(block)
        return digest.digest()

    return identity


def _part(rows: RowReader) -> str:
    if isinstance(rows, JsonReader):
        return rows.records_name
    return rows.description.removeprefix(SHEET) if rows.description.startswith(SHEET) else ""
