"""A folder that arangodump made: for each collection its structure, and its documents, one a line."""

from __future__ import annotations

import re
from collections.abc import Iterator
from hashlib import md5
from pathlib import Path
from typing import Any, Final, NamedTuple

import msgspec

from themis._generated.models import Model
from themis.files.encoding import Encoding
from themis.files.json_values import JsonRows
from themis.files.opening import Input
from themis.files.piece import Member, Piece, Reject, is_object
from themis.files.trouble import Ask, Unreadable
from themis.files.wishes import Wishes

__all__ = ["DumpedCollection", "DumpedRows", "collections_of"]

_EDGES: Final = 3
_REMOVAL: Final = 2302
_DATA: Final = re.compile(r".*\.data\.(?:json|vpack)(?:\.gz)?")
_UTF_8: Final = Encoding("utf-8", "UTF-8")


class DumpedCollection(NamedTuple):
    """A collection of a dump: its name, its model, the files with its documents, and what is left out."""

    name: str
    model: Model
    files: list[Path]
    notes: list[str]


class _Parameters(msgspec.Struct, rename="camel"):
    name: str
    type: int = 0
    is_system: bool = False
    schema: Any = None


class _Structure(msgspec.Struct):
    parameters: _Parameters
    indexes: list[dict[str, Any]] = []


def collections_of(folder: Path) -> Iterator[DumpedCollection]:
    """The collections of a dump, but for those of the system; raises Unreadable if it is none, or cannot be read."""
    encryption = folder / "ENCRYPTION"
    if encryption.exists() and encryption.read_text(encoding="utf-8", errors="replace").strip() != "none":
        raise Unreadable(f"{folder} is an encrypted dump: restore it, and dump it without encryption")
    structures = sorted(folder.glob("*.structure.json"))
    if not structures:
        raise Unreadable(f"{folder} is a folder, and no dump of arangodump: it has no *.structure.json")
    data = sorted(file for file in folder.iterdir() if _DATA.fullmatch(file.name))
    if any(".vpack" in file.name for file in data):
        raise Unreadable(f"{folder} is a dump in VelocyPack: dump it without --dump-vpack")
    found: list[DumpedCollection] = []
    unclaimed = set(data)
    for path in structures:
        structure = _structure(path)
        parameters = structure.parameters
        files = _data_files(path.name.removesuffix(".structure.json"), parameters.name, data)
        unclaimed -= set(files)
        if not parameters.is_system and not parameters.name.startswith("_"):
            model: Model = "graph" if parameters.type == _EDGES else "document"
            found.append(DumpedCollection(parameters.name, model, files, _left_out(structure)))
    if unclaimed:
        raise Unreadable(f"{min(unclaimed)} belongs to no *.structure.json: import it by itself, and move it away")
    yield from found


def _structure(path: Path) -> _Structure:
    try:
        return msgspec.json.decode(path.read_text(encoding="utf-8-sig"), type=_Structure)
    except (msgspec.DecodeError, UnicodeDecodeError) as error:
        raise Unreadable(f"{path} describes no collection: {error}") from None


def _data_files(stem: str, name: str, data: list[Path]) -> list[Path]:
    """The files of a collection. Those of a cluster have the MD5 of its name, which its structure file lacks."""
    digest = md5(name.encode(), usedforsecurity=False).hexdigest()
    own = re.compile(rf"(?:{re.escape(stem)}|.*_{digest}(?:_s[0-9]+)?)(?:\.[0-9]+)?\.data\..*")
    return [file for file in data if own.fullmatch(file.name)]


def _left_out(structure: _Structure) -> list[str]:
    indexes = [index for index in structure.indexes if index.get("type") not in ("primary", "edge")]
    parts = [*(["indexes"] if indexes else []), *(["schema"] if structure.parameters.schema else [])]
    return [f"its documents are imported without its {' and '.join(parts)}"] if parts else []


class DumpedRows:
    """A file with documents of a dump, understood: see `Rows`."""

    def __init__(self, source: Input, ask: Ask) -> None:
        self._rows = JsonRows(source, _UTF_8, Wishes(), ask, is_dump=True)
        self.about, self.count, self.notes = "arangodump", self._rows.count, self._rows.notes
        self.members: list[Member] = [] if self._is_wrapped(self._rows.members) else self._rows.members

    def pieces(self) -> Iterator[Piece]:
        """See `Rows`."""
        for piece in self._rows.pieces():
            if not self.members:
                yield _unwrapped(piece)
            else:
                yield piece

    @staticmethod
    def _is_wrapped(members: list[Member]) -> bool:
        return {member.name for member in members} <= {"type", "data", "key", "rev"}


def _unwrapped(piece: Piece) -> Piece:
    """Documents of older releases, which are wrapped: {"type": 2300, "data": {...}}."""
    found = Piece([], [], list(piece.rejects))
    for row, wrapping in zip(piece.rows, piece.documents, strict=True):
        if wrapping.get("type") != _REMOVAL and is_object(document := wrapping.get("data")):
            found.rows.append(row)
            found.documents.append(document)
        else:
            found.rejects.append(Reject(row, "it says that a document was removed", wrapping))
    return found
