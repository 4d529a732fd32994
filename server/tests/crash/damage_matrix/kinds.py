"""The kinds of file in a data directory, and the ways to damage them."""

from __future__ import annotations

import os
import shutil
from collections.abc import Sequence
from pathlib import Path
from typing import NamedTuple

from themis_server.security.encrypted_files import HEADER_BYTES, has_header

DAMAGES = ("deleted", "cut", "flipped", "older")
_IN_PLACE = DAMAGES[:3]
"""For files that are written once, and so have no older copy."""
_DATABASES = ("raft", "data")
DERIVED = ("columns", "vectors", "words")
"""The first also has the files of SQL tables."""


class Kind(NamedTuple):
    """Files that are damaged together."""

    patterns: Sequence[str]
    named: Sequence[str] = ()
    """A refusal must contain one of these; without any, the node must start."""
    damages: Sequence[str] = DAMAGES


DATABASE_KINDS = {
    f"{name}-{label}": Kind([f"{name}/{pattern}"], [f"/{name}"])
    for name in _DATABASES
    for label, pattern in (("current", "CURRENT"), ("manifest", "MANIFEST-*"), ("log", "*.log"), ("table", "*.sst"))
} | {
    "both-logs": Kind(["raft/*.log", "data/*.log"], ["/raft"]),
    "both-databases": Kind(_DATABASES, ["raft"], ["deleted", "older"]),
}
SINGLE_NODE_KINDS = {
    "ca": Kind(["tls/ca.pem"], ["ca.pem"], _IN_PLACE),
    "ca-key": Kind(["tls/ca-key.pem"], ["ca-key.pem"], _IN_PLACE),
    "certificate": Kind(["tls/server.pem"], ["server.pem"], _IN_PLACE),
    "first-login": Kind(["first-login"]),
    "rollback-copy": Kind(["before-*/*", "before-*/*/*"], damages=_IN_PLACE),
}
KINDS = {
    **DATABASE_KINDS,
    **SINGLE_NODE_KINDS,
    "identity": Kind(["node.json"], ["node.json", "belongs to"], _IN_PLACE),
    "keyring": Kind(["keyring.json"], ["keyring"]),
    "watermarks": Kind(["*.watermark.json"]),
    "derived": Kind([f"{name}/*" for name in DERIVED]),
    "derived-manifests": Kind([f"{name}/*.note" for name in DERIVED]),
    "audit": Kind(["audit/*.jsonl"]),
    "rocksdb-auxiliary": Kind(
        [f"{name}/{file}" for name in _DATABASES for file in ("IDENTITY", "OPTIONS-*", "LOG*", "LOCK", "*.json")]
    ),
    "disposable": Kind(
        ["lock", "history", "queries/*/*", "spool/**/*", "snapshots/*/*", "runs/*", "dry-run/*/*", "sql-spill/*/*"]
    ),
}


def files_of(kind: str, directory: Path) -> list[Path]:
    """Return the files of a kind, or the directories of both databases."""
    found = sorted([path for pattern in KINDS[kind].patterns for path in directory.glob(pattern)])
    if kind == "derived":
        return [path for path in found if path.suffix != ".note"]
    return [path for path in found if path.is_file() or kind == "both-databases"]


def damage(kind: str, how: str, directory: Path, older: Sequence[Path]) -> None:
    """Damage the files of a kind. `older` has earlier copies of the directory, the latest first."""
    files = files_of(kind, directory)
    if kind.endswith("-table"):
        files = [max(files, key=lambda file: file.stat().st_size)]
    elif kind == "audit":  # a chain cannot show the loss of its end
        files = [file for file in files if file.name.startswith("administration")][-2:-1]
    for file in files:
        name = file.relative_to(directory)
        if file.is_dir():
            shutil.rmtree(file)
            if how == "older":
                shutil.copytree(older[0] / name, file)
            continue
        content = bytearray(file.read_bytes())
        middle = (len(content) + (HEADER_BYTES if has_header(content) else 0)) // 2
        if how == "deleted":
            file.unlink()
        elif how == "cut":
            os.truncate(file, middle)
        elif how == "flipped" and middle < len(content):
            content[middle] ^= 1
            file.write_bytes(content)
        elif how == "older":
            versions = [copy / name for copy in older if (copy / name).exists()]
            predecessors = [
                other for copy in older for other in files_of(kind, copy) if other.parent == copy / name.parent
            ]
            candidates = map(Path.read_bytes, versions + predecessors)
            file.write_bytes(next((other for other in candidates if other != content), content))
