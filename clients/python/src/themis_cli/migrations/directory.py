"""Reads a directory of migration files."""

from __future__ import annotations

import hashlib
import re
from pathlib import Path
from typing import Final, NamedTuple

from themis_cli.schema.directives import VALID_CHECKSUM, arguments_of, without_directives
from themis_cli.schema.errors import SchemaError
from themis_cli.schema.yaml_text import read_text
from themis_cli.shell.statements import tokenize

__all__ = ["Migration", "Statement", "checksum_of", "read_directory"]

_NAME: Final = re.compile(r"(\d{1,15})(?:[_-].*)?\.(?:aql|ya?ml|json)", re.ASCII | re.IGNORECASE)
_IGNORED: Final = re.compile(r"\..*|README.*|.*\.md|.*~", re.IGNORECASE)


class Statement(NamedTuple):
    """An AQL statement, and the line and column of the file at which it begins."""

    text: str
    line: int
    column: int


class Migration(NamedTuple):
    """A numbered file."""

    number: int
    path: Path
    text: str

    @property
    def is_aql(self) -> bool:
        """Whether it has AQL statements, and not definitions."""
        return self.path.suffix.lower() == ".aql"

    @property
    def checksum(self) -> str:
        """What its record gets. A schema file may need more consent later, so its directives do not count."""
        return checksum_of(self.text if self.is_aql else without_directives(self.text))

    def matches(self, checksum: str) -> bool:
        """Whether this is its checksum: as it is, before it got its directives, or as one of them says."""
        earlier = arguments_of(VALID_CHECKSUM, self.text)
        return checksum in (checksum_of(self.text), checksum_of(without_directives(self.text)), *earlier)

    def keeping(self, checksum: str) -> str:
        """Return the line by which it goes on matching a checksum after an edit."""
        return f"{'//' if self.is_aql else '#'} themis: {VALID_CHECKSUM} {checksum}"

    def statements(self) -> list[Statement]:
        """Split it at semicolons. Raises SchemaError if a string or a comment does not end."""
        spans: list[tuple[int, int]] = []
        is_continued = False
        for token in tokenize(self.text):
            if token.is_open:
                line, column = self._position(token.at)
                raise SchemaError(f"{self.path}:{line}:{column}: this string or comment is never closed")
            if token.text == ";":
                is_continued = False
            elif token.kind not in ("comment", "space"):
                spans.append((spans.pop()[0] if is_continued else token.at, token.at + len(token.text)))
                is_continued = True
        return [Statement(self.text[start:end], *self._position(start)) for start, end in spans]

    def _position(self, offset: int) -> tuple[int, int]:
        return self.text.count("\n", 0, offset) + 1, offset - self.text.rfind("\n", 0, offset)


def checksum_of(text: str) -> str:
    """Return the SHA-256 of a text, apart from the blank lines around it."""
    return hashlib.sha256(text.strip().encode()).hexdigest()


def read_directory(directory: Path) -> list[Migration]:
    """Return the migrations in numerical order. A misnamed file raises SchemaError, or it would never run."""
    if not directory.is_dir():
        raise SchemaError(f"{directory} is not a directory; name the one that holds the migration files")
    found: dict[int, Migration] = {}
    for path in sorted(directory.iterdir()):
        if _IGNORED.fullmatch(path.name):
            continue
        if (name := _NAME.fullmatch(path.name)) is None:
            raise SchemaError(f"{path} is not named like 001_tables.yaml or 002_backfill.aql; rename or remove it")
        if (number := int(name[1])) in found:
            raise SchemaError(f"{found[number].path} and {path} both have the number {number}; renumber the newer")
        found[number] = Migration(number, path, read_text(path))
    if not found:
        raise SchemaError(f"{directory} has no migrations; begin with: themis schema dump {directory}/001_initial.yaml")
    return [found[number] for number in sorted(found)]
