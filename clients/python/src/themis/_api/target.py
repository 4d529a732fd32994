"""Parses what `connect` is given: URLs with credentials and a namespace, or a directory."""

from __future__ import annotations

import os
import re
from collections.abc import Sequence
from pathlib import Path
from typing import Any, Final, TypeAlias
from urllib.parse import unquote

from themis._core.options import DEFAULT_URL, URL_VARIABLES
from themis.errors import ConfigurationError

__all__ = ["Target", "directory_of", "url_options"]

Target: TypeAlias = str | os.PathLike[str] | Sequence[str] | None
"""A URL, several, a directory, or None for THEMIS_URL."""

_PATH: Final = re.compile(r"[./~]|[A-Za-z]:[\\/]")
_NEXT_URL: Final = re.compile(r"['\"\s]*,['\"\s]*(?=\w+://)")
_HOST: Final = r"(?:[\w.-]+|\[[\w:.%]+\])(?::\d{1,5})?"
_URL: Final = re.compile(
    rf"(?P<scheme>https?)://(?:(?P<user>[^:/?#]+)(?::(?P<password>[^/?#]*))?@)?"
    rf"(?P<hosts>{_HOST}(?:,\s*{_HOST})*)(?:/(?P<namespace>[\w.-]+))?/?",
    re.IGNORECASE,
)


def directory_of(target: Target) -> Path | None:
    """Return the directory that a target names, if it names one."""
    if isinstance(target, os.PathLike) or (isinstance(target, str) and _PATH.match(target)):
        return Path(target)
    return None


def url_options(target: Any, given: dict[str, Any]) -> dict[str, Any]:
    """Add what URLs say to the arguments of a client. Raises ConfigurationError."""
    if target is None:
        target = next(filter(None, (os.environ.get(name, "").strip() for name in URL_VARIABLES)), DEFAULT_URL)
    options: dict[str, Any] = {**given, "endpoints": []}
    for text in [target] if isinstance(target, str) else target:
        for url in _NEXT_URL.split(str(text).strip(" \t\r\n'\",")):
            if (parts := _URL.fullmatch(url)) is None:
                raise ConfigurationError(
                    f"cannot connect to {_redacted(text)!r:.120}: expected http[s]://[user:password@]host[:port]"
                    "[/namespace] with a percent-encoded password, or a directory such as ./data"
                )
            options["endpoints"] += [f"{parts['scheme']}://{host.strip()}" for host in parts["hosts"].split(",")]
            for name in ("user", "password", "namespace"):
                if parts[name] and options.setdefault(name, unquote(parts[name])) != unquote(parts[name]):
                    raise ConfigurationError(f"the URLs and options give different values for the {name}: give it once")
    return options


def _redacted(text: object) -> str:
    """Leave out what may be a secret: credentials, a query string, and whatever follows a colon but a port."""
    shown = re.sub(r"^(\w+://)?.*@", r"\1***@", str(text), flags=re.DOTALL)
    if re.search(r"[?#=].*@", str(text), flags=re.DOTALL):
        shown = shown.partition("@")[0]
    return re.sub(r"([?#=]|:(?!//|\d{1,5}(?:[/,?]|$))).+", r"\1***", shown, flags=re.DOTALL)
