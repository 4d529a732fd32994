"""Reads the TOML configuration file and locates settings in it for error messages."""

from __future__ import annotations

import codecs
import io
import re
import tomllib
from pathlib import Path
from typing import Any, Final

from themis_server.config.errors import ConfigError

__all__ = ["LineFinder", "read_toml"]

_BYTES_MAX: Final = 1 << 20
_SYNTAX: Final = (
    'text needs straight quotes, as in level = "info", true and false are lowercase, and no space is non-breaking'
)


class LineFinder:
    """Finds the line of a section or key for a message; tomllib does not tell, and a rough search is enough."""

    def __init__(self, file: Path, text: str) -> None:
        self._file = file
        self._lines = text.splitlines()

    def locate(self, section: str, key: str | None = None) -> str:
        """Return `file:line`, or the file alone when the line cannot be found."""
        number = self._find(section, key)
        return str(self._file) if number is None else f"{self._file}:{number}"

    def _find(self, section: str, key: str | None) -> int | None:
        header = re.compile(rf"\s*\[\s*{_quotable(section)}\s*[\].]")
        any_header = re.compile(r"\s*\[")
        top_level = re.compile(rf"\s*{_quotable(section)}\s*" + (rf"\.\s*{_quotable(key)}\s*[.=]" if key else "[.=]"))
        within = re.compile(rf"\s*{_quotable(key)}\s*[.=]") if key else None
        inside = False
        for number, line in enumerate(self._lines, start=1):
            if any_header.match(line):
                inside = header.match(line) is not None
                if inside and within is None:
                    return number
            elif top_level.match(line) or (inside and within is not None and within.match(line)):
                return number
        return None


def read_toml(file: Path) -> tuple[dict[str, Any], LineFinder]:
    """Return a file's tables and a `LineFinder` for it. Raises ConfigError."""
    try:
        with file.open("rb") as stream:
            content = stream.read(_BYTES_MAX + 1)
    except OSError as error:
        raise ConfigError([f"{file}: cannot be read: {error.strerror or error}"]) from error
    if len(content) > _BYTES_MAX:
        raise ConfigError([f"{file}: is too large for a configuration file (limit {_BYTES_MAX} bytes)"])
    text = _decode(file, content)
    try:
        return tomllib.loads(text), LineFinder(file, text)
    except tomllib.TOMLDecodeError as error:
        raise ConfigError([f"{file}: is not TOML: {error}; {_SYNTAX}"]) from error
    except RecursionError as error:
        raise ConfigError([f"{file}: is nested too deeply"]) from error


def _decode(file: Path, content: bytes) -> str:
    wide = content.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE))
    try:
        return io.TextIOWrapper(io.BytesIO(content), "utf-16" if wide else "utf-8-sig").read()
    except UnicodeDecodeError as error:
        line = content.count(b"\n", 0, error.start) + 1
        raise ConfigError([f"{file}:{line}: is not UTF-8 text; save the file as UTF-8"]) from error


def _quotable(name: str) -> str:
    return rf"""["']?{re.escape(name)}["']?"""
