"""Identifies the code that a benchmark measures."""

from __future__ import annotations

import shutil
import subprocess
from dataclasses import replace
from pathlib import Path

from benchmarks import pages, records
from benchmarks.records import MeasuredCommit
from themis_server import __version__


def current(root: Path) -> MeasuredCommit | None:
    """Return the revision of a tree, or None if it is not a git checkout."""
    if not (root / ".git").exists() or shutil.which("git") is None:
        return None
    commit = _git(root, "rev-parse", "HEAD").strip()
    return rechecked(root, MeasuredCommit(commit, is_dirty=False, release=__version__.rpartition(".")[0]))


def rechecked(root: Path, earlier: MeasuredCommit) -> MeasuredCommit:
    """Mark a revision as dirty if the tree differs from its commit, even through a later commit."""
    changed = _git(root, "diff", "--name-only", "--no-renames", "-z", earlier.commit)
    untracked = _git(root, "ls-files", "--others", "--exclude-standard", "-z")
    names = filter(None, (changed + untracked).split("\0"))
    is_dirty = earlier.is_dirty or not all(_only_results_differ(root, earlier.commit, name) for name in names)
    return replace(earlier, is_dirty=is_dirty)


def _only_results_differ(root: Path, commit: str, name: str) -> bool:
    if name in pages.WITH_TABLES and (root / name).exists():
        before, after = _git(root, "show", f"{commit}:{name}"), (root / name).read_text(encoding="utf-8")
        return pages.without_tables(before) == pages.without_tables(after)
    return name.startswith(f"{records.FOLDER}/")


def _git(root: Path, *arguments: str) -> str:
    return subprocess.check_output(["git", *arguments], cwd=root, encoding="utf-8")
