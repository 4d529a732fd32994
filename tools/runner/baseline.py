"""The digests of the test files as they last passed. A file that differs from its digest is not sampled.

The baseline is a file in the tree because CI has no other way to know which commits are new.
"""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path
from typing import Final

from tools import tree

FILE: Final = ".ci/baseline"
_HEADER: Final = "# Written by ./themis test. A test file that differs from its digest here is not sampled."


def read(root: Path) -> dict[str, str]:
    """Return the digest of each test file, by its relative path."""
    _header, *lines = (root / FILE).read_text(encoding="utf-8").splitlines()
    return {file: digest for digest, file in map(str.split, lines)}


def update(root: Path, passed: Mapping[str, str]) -> bool:
    """Store the digests of files that have passed, and drop deleted files. Return whether the baseline changed."""
    before = read(root)
    after = {file: digest for file, digest in {**before, **passed}.items() if (root / file).is_file()}
    if after != before:
        lines = [_HEADER, *(f"{digest} {file}" for file, digest in sorted(after.items())), ""]
        (root / FILE).write_text("\n".join(lines), encoding="utf-8")
    return after != before


def changed(root: Path, files: set[str]) -> set[str]:
    """Return those of the files that are new or differ from the baseline."""
    known = read(root)
    return {file for file in files if known.get(file) != tree.digest(root / file)}
