"""Reads keys, certificates and tokens regardless of the encoding and whitespace added by editors and shells."""

from __future__ import annotations

import codecs
from pathlib import Path

from themis_server.security.data_keys import DataKeys
from themis_server.security.private_files import read_private

__all__ = ["normalize", "read_normalized"]


def read_normalized(path: str | Path, keys: DataKeys | None = None) -> bytes:
    """Return a text file, normalized; raises `OSError`. `keys` decrypt what a node generated."""
    return normalize(read_private(Path(path), keys))


def normalize(content: bytes) -> bytes:
    """Return text as UTF-8 with plain line ends, without indentation and byte order marks.

    A mark may stand before any line: bundles are made by concatenating files.
    """
    if content.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE)):
        content = content.decode("utf-16", "replace").encode()
    return b"".join([line.strip() + b"\n" for line in content.replace(codecs.BOM_UTF8, b"").splitlines()])
