"""Checks that no source file exceeds the line limit."""

from __future__ import annotations

from collections.abc import Iterator

from tools.tidy.fault import Fault, Tree, is_generated

SOURCES = (".py", ".rs", ".ts", ".tsx", ".mts", ".cts", ".js", ".mjs", ".cjs", ".java", ".go")
LINES_MAX = 1000
BYTES_MAX = 1_000_000
_RELEASES = "robustness/upgrade/"
"""The archives of releases, which grow with the product."""


def check(tree: Tree) -> Iterator[Fault]:
    """Find sources of more than `LINES_MAX` lines, and files of more than `BYTES_MAX` bytes, unless generated."""
    for name, text in tree.texts(*SOURCES):
        lines = text.count("\n")
        if lines > LINES_MAX and not is_generated(name, text):
            yield Fault(name, lines, f"{lines} lines, at most {LINES_MAX}: split it by concept")
    for name in tree.files:
        size = (tree.root / name).stat().st_size
        if size > BYTES_MAX and not is_generated(name) and not name.startswith(_RELEASES):
            yield Fault(
                name,
                0,
                f"{size:,} bytes, at most {BYTES_MAX:,}: generate or install large data instead of committing it",
            )
