"""What passes between a node and a child process, a line of JSON each. The first line is the order."""

from __future__ import annotations

from typing import TypeAlias, TypeVar

import msgspec

from themis_server._generated import models

T = TypeVar("T")


class WriteCsv(msgspec.Struct, frozen=True, tag=True):
    """Rows follow, one a line; the answer is the file."""

    separator: str
    decimal: str


class Read(msgspec.Struct, frozen=True, tag=True):
    """Read a file: into a collection or, without one, for a preview. The answers are `Told`."""

    file: str
    name: str
    rejects: str
    """Where rows that are not stored are written to."""
    options: models.ImportSettings
    namespace: str = "default"
    collection: str | None = None


class ListRows(msgspec.Struct, frozen=True, tag=True):
    """Read all of a collection. The answers are `Listed`."""

    namespace: str
    collection: str


Order: TypeAlias = WriteCsv | Read | ListRows


class Listed(msgspec.Struct, frozen=True):
    """So many bytes of rows follow, one a line. The last has none, and says how the listing has ended."""

    size: int = 0
    error: str | None = None
    losses: list[str] = []


class Told(msgspec.Struct, frozen=True):
    """How far an import is: the members of a `FileImport` that work on it changes."""

    state: models.ImportState
    questions: list[models.ImportQuestion] = []
    preview: models.ImportPreview | None = None
    progress: models.ImportProgress | None = None
    error: str | None = None

    @property
    def is_busy(self) -> bool:
        """Whether more is to come."""
        return self.state in ("reading", "loading")


def given(value: T | msgspec.UnsetType, default: T) -> T:
    """Return what was given, or what holds without it."""
    return default if isinstance(value, msgspec.UnsetType) else value
