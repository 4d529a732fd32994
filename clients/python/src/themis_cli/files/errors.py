"""Import and export errors. Each message names the cause and the option that resolves it."""

from __future__ import annotations

import shlex
from collections.abc import Callable, Sequence
from importlib import import_module
from typing import Any, NamedTuple, TypeAlias

__all__ = [
    "Ambiguity",
    "AmbiguityResolver",
    "AmbiguousInputError",
    "Choice",
    "FileError",
    "MalformedRowsError",
    "NoRowsError",
    "import_optional",
]


class FileError(Exception):
    """A file cannot be read or written. The message gives the cause and the remedy."""


class NoRowsError(FileError):
    """A file has no rows, which is a mistake unless it is the export of an empty collection."""


class MalformedRowsError(FileError):
    """Some rows are malformed; the file can be imported if they are skipped."""

    def __init__(self, problem: str, remedy: str) -> None:
        super().__init__(f"{problem} {remedy}")
        self.problem = problem


class Choice(NamedTuple):
    """One interpretation of ambiguous input, and the option that selects it."""

    meaning: str
    option: str
    value: str

    @property
    def flag(self) -> str:
        """The option as typed on the command line."""
        return f"--{self.option} {shlex.quote(self.value)}"


class Ambiguity(NamedTuple):
    """Input that has several interpretations: a question for the user, and the choices."""

    text: str
    choices: Sequence[Choice]

    def __str__(self) -> str:
        return "\n".join([self.text, *(f"  {choice.flag}  {choice.meaning}" for choice in self.choices)])


class AmbiguousInputError(FileError):
    """A file cannot be imported until its ambiguities are resolved."""

    def __init__(self, *ambiguities: Ambiguity) -> None:
        super().__init__("\n".join(map(str, ambiguities)))
        self.ambiguities = ambiguities


AmbiguityResolver: TypeAlias = Callable[[AmbiguousInputError], Choice]
"""Prompts the user about the first ambiguity, or re-raises the error when not interactive."""


def import_optional(module: str, extra: str, purpose: str) -> Any:
    """Import an optional dependency. Raises FileError with the install command if it is missing."""
    try:
        return import_module(module)
    except ImportError:
        raise FileError(f"{purpose} needs an optional dependency: pip install 'themis-python[{extra}]'") from None
