"""Reads an arangodump directory: a structure file and JSON Lines data files per collection."""

from __future__ import annotations

import re
from collections.abc import Iterator
from hashlib import md5
from pathlib import Path
from typing import Any, Final, NamedTuple

import msgspec

from themis._generated.models import Model
from themis_cli.files.encoding import Encoding
from themis_cli.files.errors import AmbiguityResolver, FileError
from themis_cli.files.import_options import ImportOptions
from themis_cli.files.json_values import JsonReader
from themis_cli.files.reader import ColumnPreview, RejectedRow, RowChunk, is_object
from themis_cli.files.source import InputFile

__all__ = ["DumpCollection", "DumpReader", "read_dump_collections"]

_EDGES: Final = 3
_REMOVAL: Final = 2302
_NOT_APPLIED: Final = (
    "the record is a deletion marker, not a document, and is not applied: "
    "restore the dump into ArangoDB 3.7 or later, and dump it again"
)
_DATA: Final = re.compile(r".*\.data\.(?:json|vpack)(?:\.gz)?")
_UTF_8: Final = Encoding("utf-8", "UTF-8")


class DumpCollection(NamedTuple):
    """A collection in a dump: name, model, data files, and the content of its structure file."""

    name: str
    model: Model
    files: list[Path]
    structure: _Structure


class _Parameters(msgspec.Struct, rename="camel"):
    name: str
    type: int = 0
    is_system: bool = False
    schema: dict[str, Any] | None = None
    computed_values: list[dict[str, Any]] | None = None
    key_options: dict[str, Any] = {}


class _Structure(msgspec.Struct):
    parameters: _Parameters
    indexes: list[dict[str, Any]] = []


def read_dump_collections(folder: Path, *, system: bool = False) -> Iterator[DumpCollection]:
    """Yield a dump's ordinary or system collections. Raises FileError if it is not a readable dump."""
    encryption = folder / "ENCRYPTION"
    if encryption.exists() and encryption.read_text(encoding="utf-8", errors="replace").strip() != "none":
        raise FileError(f"{folder} is an encrypted dump: restore it and dump it again without encryption")
    structures = sorted(folder.glob("*.structure.json"))
    if not structures:
        raise FileError(
            f"{folder} is a directory but not an arangodump or mongodump: it has no *.structure.json or *.bson"
        )
    data = sorted(file for file in folder.iterdir() if _DATA.fullmatch(file.name))
    if any(".vpack" in file.name for file in data):
        raise FileError(f"{folder} is a VelocyPack dump: dump it again without --dump-vpack")
    found: list[DumpCollection] = []
    unclaimed = set(data)
    for path in structures:
        structure = _read_structure(path)
        parameters = structure.parameters
        files = _data_files(path.name.removesuffix(".structure.json"), parameters.name, data)
        unclaimed -= set(files)
        if system == (parameters.is_system or parameters.name.startswith("_")):
            model: Model = "graph" if parameters.type == _EDGES else "document"
            found.append(DumpCollection(parameters.name, model, files, structure))
    if unclaimed:
        raise FileError(f"{min(unclaimed)} has no matching *.structure.json: import it separately and move it out")
    yield from found


def _read_structure(path: Path) -> _Structure:
    try:
        return msgspec.json.decode(path.read_text(encoding="utf-8-sig"), type=_Structure)
    except (msgspec.DecodeError, UnicodeDecodeError) as error:
        raise FileError(f"{path} is not a valid collection structure: {error}") from None


def _data_files(stem: str, name: str, data: list[Path]) -> list[Path]:
    """Return a collection's data files. Cluster dumps add the MD5 of its name to them, not to the structure file."""
    digest = md5(name.encode(), usedforsecurity=False).hexdigest()
    own = re.compile(rf"(?:{re.escape(stem)}|.*_{digest}(?:_s[0-9]+)?)(?:\.[0-9]+)?\.data\..*")
    return [file for file in data if own.fullmatch(file.name)]


class DumpReader:
    """A `RowReader` for one data file of a dump."""

    def __init__(self, source: InputFile, resolve: AmbiguityResolver) -> None:
        self._rows = JsonReader(source, _UTF_8, ImportOptions(), resolve, is_dump=True)
        self.description, self.count, self.notes = "arangodump", self._rows.count, self._rows.notes
        self.columns: list[ColumnPreview] = [] if self._is_wrapped(self._rows.columns) else self._rows.columns

    def chunks(self) -> Iterator[RowChunk]:
        """See `RowReader`."""
        for chunk in self._rows.chunks():
            if not self.columns:
                yield _unwrap(chunk)
            else:
                yield chunk

    @staticmethod
    def _is_wrapped(members: list[ColumnPreview]) -> bool:
        return {member.name for member in members} <= {"type", "data", "key", "rev"}


def _unwrap(chunk: RowChunk) -> RowChunk:
    """Unwrap documents in the envelope format of older ArangoDB releases: {"type": 2300, "data": {...}}."""
    found = RowChunk([], [], list(chunk.rejects))
    for row, envelope in zip(chunk.rows, chunk.documents, strict=True):
        if envelope.get("type") != _REMOVAL and is_object(document := envelope.get("data")):
            found.rows.append(row)
            found.documents.append(document)
        else:
            found.rejects.append(RejectedRow(row, _NOT_APPLIED, envelope))
    return found
