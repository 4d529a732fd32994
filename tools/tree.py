"""Paths of the repository's directories."""

from __future__ import annotations

import hashlib
import shutil
import subprocess
from collections.abc import Iterator, Sequence
from fnmatch import fnmatchcase
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
VENV = ROOT / ".venv"
PYTHON = VENV / "bin" / "python"
CACHE = ROOT / ".cache"
LOGS = CACHE / "log"
REQUIREMENTS = ROOT / "requirements"
NATIVE = ROOT / "server" / "native"
ROCKS = ROOT / "server" / "rocks"
SERVER = ROOT / "server"
CLIENT = ROOT / "clients" / "python"
JAVASCRIPT = ROOT / "clients" / "javascript"
JAVA = ROOT / "clients" / "java"
CONSOLE = ROOT / "admin-ui"
CONFORMANCE = ROOT / "conformance"
REPORTS = CACHE / "test"


def digest(path: Path) -> str:
    """Return a short digest of a file's content; empty if there is no such file."""
    return hashlib.sha256(path.read_bytes()).hexdigest()[:12] if path.is_file() else ""


def git(root: Path, *arguments: str) -> str | None:
    """Return the output of a git command, or None if it fails or `root` is not the top of a checkout.

    A source archive that is unpacked inside another repository is not a checkout.
    """
    if not (root / ".git").exists() or shutil.which("git") is None:
        return None
    done = subprocess.run(["git", "-C", str(root), *arguments], capture_output=True, text=True, check=False)
    return None if done.returncode else done.stdout


def tracked_files(root: Path = ROOT) -> list[Path]:
    """Name every file that belongs to the tree: tracked by git, or not ignored.

    Args:
        root: The top directory of a checkout or of a source archive.

    Returns:
        Absolute paths of regular files, sorted; symbolic links and files deleted but not yet committed are left out.
    """
    listing = git(root, "ls-files", "--cached", "--others", "--exclude-standard", "-z")
    paths = _unignored(root, ()) if listing is None else (root / name for name in set(listing.split("\0")))
    return sorted(path for path in paths if path.is_file() and not path.is_symlink())


def _unignored(folder: Path, rules: Sequence[tuple[Path, str]]) -> Iterator[Path]:
    """Walk a folder and apply the .gitignore files, which must not use `!` or `**`."""
    if (file := folder / ".gitignore").is_file():
        lines = file.read_text(encoding="utf-8").splitlines()
        rules = [*rules, *((folder, line) for line in lines if line and not line.startswith("#"))]
    for path in folder.iterdir():
        if path.name != ".git" and not path.is_symlink() and not any(_ignores(*rule, path) for rule in rules):
            yield from _unignored(path, rules) if path.is_dir() else [path]


def _ignores(folder: Path, rule: str, path: Path) -> bool:
    pattern = rule.removesuffix("/")
    if "/" in pattern:
        matches = ("/" / path.relative_to(folder)).match(f"/{pattern.removeprefix('/')}")
    else:
        matches = fnmatchcase(path.name, pattern)
    return matches and (pattern == rule or path.is_dir())
