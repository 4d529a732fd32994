"""The input (`Tree`) and output (`Fault`) of a tidy rule."""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path

from tools import tree

_HEADER = re.compile(r"\W*Generated from .*: do not edit\.")


@dataclass(frozen=True, slots=True)
class Fault:
    """A rule violation. `line` is 0 if it concerns the whole file."""

    path: str
    line: int
    text: str

    def __str__(self) -> str:
        place = f"{self.path}:{self.line}" if self.line else self.path
        return f"{place}: {self.text}"


@dataclass(frozen=True)
class Tree:
    """The files that belong to a work tree, by their paths relative to its top."""

    root: Path

    @cached_property
    def files(self) -> tuple[str, ...]:
        """Every file, as a path with forward slashes, sorted."""
        return tuple(path.relative_to(self.root).as_posix() for path in tree.tracked_files(self.root))

    @cached_property
    def names(self) -> frozenset[str]:
        """Every file and every directory that holds one."""
        folders = {parent.as_posix() for name in self.files for parent in Path(name).parents}
        return frozenset(folders.union(self.files))

    def read(self, name: str) -> str | None:
        """Return a file's text, or none for a binary file."""
        data = (self.root / name).read_bytes()
        if b"\0" in data:
            return None
        return data.decode("utf-8", errors="replace")

    def texts(self, *endings: str) -> Iterator[tuple[str, str]]:
        """Yield the name and text of every text file, optionally filtered by suffix."""
        for name in self.files:
            if not endings or name.endswith(endings):
                text = self.read(name)
                if text is not None:
                    yield name, text


def is_generated(name: str, text: str = "") -> bool:
    """Whether a file is generated: it lies in a folder of such files, or its first line says so."""
    in_folder = "/_generated/" in f"/{name}" or (name.endswith(".java") and "/generated/" in name)
    return in_folder or _HEADER.match(text) is not None
