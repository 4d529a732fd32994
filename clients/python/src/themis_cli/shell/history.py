"""Persistent command history: a private file with one JSON string per line.

Entries that may contain secrets are not saved: parameter values, lines that mention a password or token, and lines that
start with a space.
"""

from __future__ import annotations

import os
import re
from pathlib import Path
from typing import Final

import msgspec

__all__ = ["HistoryFile"]

_ENTRIES_MAX: Final = 5_000
_ENTRY_CHARS_MAX: Final = 20_000
_SECRETS: Final = re.compile(
    r"\s|\.params\b|.*(?:pass(?:word|wd|phrase)|secret|token|credential|(?:api|private)_?key)",
    re.IGNORECASE | re.DOTALL,
)


class HistoryFile:
    """The history file, created with its first entry. I/O errors disable the history but never the shell.

    Args:
        path: The location; by default in the XDG state directory.
    """

    def __init__(self, path: Path | None = None) -> None:
        self._path = path if path is not None else _folder() / "shell_history"
        self._warning = ""
        self._is_usable = True

    def read(self) -> list[str]:
        """Return all entries, oldest first."""
        try:
            lines = self._path.read_bytes().splitlines()
            if len(lines) > 2 * _ENTRIES_MAX:
                lines = lines[-_ENTRIES_MAX:]
                shorter = self._path.with_suffix(f".{os.getpid()}")
                _append(shorter, b"".join(line + b"\n" for line in lines))
                shorter.replace(self._path)
        except FileNotFoundError:
            return []
        except OSError as error:
            self._disable(error)
            return []
        return [entry for line in lines[-_ENTRIES_MAX:] if (entry := _entry(line))]

    def add(self, text: str) -> None:
        """Append an entry, unless it may contain a secret."""
        if not self._is_usable or not text.strip() or len(text) > _ENTRY_CHARS_MAX or _SECRETS.match(text):
            return
        try:
            self._path.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
            _append(self._path, msgspec.json.encode(text) + b"\n")
        except OSError as error:
            self._disable(error)

    def take_warning(self) -> str:
        """Return, once, the warning that history is disabled; otherwise empty."""
        warning, self._warning = self._warning, ""
        return warning

    def _disable(self, error: OSError) -> None:
        self._is_usable = False
        self._warning = f"History is not saved: {error}"


def _append(path: Path, data: bytes) -> None:
    descriptor = os.open(path, os.O_WRONLY | os.O_APPEND | os.O_CREAT, 0o600)
    with os.fdopen(descriptor, "ab") as file:
        file.write(data)


def _entry(line: bytes) -> str:
    try:
        return msgspec.json.decode(line, type=str)
    except (msgspec.DecodeError, UnicodeDecodeError):  # a partial line from a killed shell
        return ""


def _folder() -> Path:
    return Path(os.environ.get("XDG_STATE_HOME") or Path.home() / ".local" / "state") / "themis"
