"""The protocol between a node and a child process: one JSON message per line, starting with `Start`."""

from __future__ import annotations

from pathlib import Path
from typing import TypeAlias, TypeVar

import msgspec

from themis_server._generated import models

T = TypeVar("T")


class WriteCsv(msgspec.Struct, frozen=True, tag=True):
    """Task: convert the JSON lines that follow to CSV."""

    separator: str
    decimal: str


class Read(msgspec.Struct, frozen=True, tag=True):
    """Task: load a file into a collection or, without one, preview it. The child sends `ImportStatus` messages.

    After each in the state `loading` it waits for a line, which the node withholds to pace or pause the job.
    """

    file: str
    name: str
    rejects: str
    """The path of the file for rejected rows."""
    options: models.ImportSettings
    namespace: str = "default"
    collection: str | None = None
    allows_empty: bool = False

    @property
    def piece(self) -> Path:
        """Where a staged import puts the rows for an `IngestPiece`."""
        return Path(self.rejects).with_name("piece")


class ListRows(msgspec.Struct, frozen=True, tag=True):
    """Task: read a whole collection. The child sends `RowBlockHeader` messages."""

    namespace: str
    collection: str


ChildTask: TypeAlias = WriteCsv | Read | ListRows


class Start(msgspec.Struct, frozen=True):
    """The first message to a child. On an encrypted node, `key` is the throwaway key of the spool."""

    task: ChildTask
    key: bytes | None


class RowBlockHeader(msgspec.Struct, frozen=True):
    """Precedes `size` bytes of rows, one per line. The final header has size 0 and reports the outcome."""

    size: int = 0
    error: str | None = None
    losses: list[str] = []


class CreateStaging(msgspec.Struct, frozen=True, tag=True):
    """A child's request for its staging collection. The reply is the name."""

    model: models.Model


class IngestPiece(msgspec.Struct, frozen=True, tag=True):
    """A child's request to load the file at `Read.piece`. The reply lists the positions of the rows that were."""


PieceRow: TypeAlias = tuple[str, bytes]
"""A key and a document. A piece is a list of them in MessagePack."""


class ImportStatus(msgspec.Struct, frozen=True, tag=True):
    """The status of an import: the members of `FileImport` that change as it runs."""

    state: models.ImportState
    questions: list[models.ImportQuestion] = []
    preview: models.ImportPreview | None = None
    progress: models.ImportProgress | None = None
    error: str | None = None

    @property
    def is_busy(self) -> bool:
        """Whether the import is still running."""
        return self.state in ("reading", "loading")


ChildMessage: TypeAlias = ImportStatus | CreateStaging | IngestPiece


def or_default(value: T | msgspec.UnsetType, default: T) -> T:
    """Return `value`, or `default` if it is unset."""
    return default if isinstance(value, msgspec.UnsetType) else value
