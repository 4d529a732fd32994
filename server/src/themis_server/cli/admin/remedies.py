"""The parts of a command that a refusal offers for pasting."""

from __future__ import annotations

import argparse
import shlex
from datetime import datetime
from itertools import count
from typing import Any, Final
from urllib.parse import quote, urlencode

from themis_server.cli.admin.client import Client, NotFoundError, ResponseError

_STEM_MAX: Final = 48
"""Leaves room for a suffix within the 63 characters of a name."""
_PAGE: Final = 1000


def command_line(options: argparse.Namespace, *words: str) -> str:
    """Return a shell command that reaches the cluster as the running one does, and asks no more than it."""
    flags = [word for url in options.url or () for word in ("--url", url)]
    for name in ("ca", "cert", "key"):
        flags += [] if (path := getattr(options, name)) is None else [f"--{name}", str(path)]
    has_yes = getattr(options, "yes", False) and words[:2] != ("history", "copy")  # a copy never asks
    return shlex.join(["themis-admin", *words, *["--yes"] * has_yes, *flags])


def time_argument(time: datetime) -> str:
    """Spell a time that is in UTC, so that it means the same later and elsewhere."""
    return time.isoformat(timespec="milliseconds").replace("+00:00", "Z")


def namespace_path(namespace: str) -> str:
    """Return the URL path of a namespace."""
    return f"/namespaces/{quote(namespace, safe='')}"


def exists(client: Client, namespace: str, collection: str | None) -> bool:
    """Whether the cluster has a collection, or without one a namespace."""
    inner = "" if collection is None else f"/collections/{quote(collection, safe='')}"
    try:
        client.get(namespace_path(namespace) + inner)
    except NotFoundError:
        return False
    return True


def free_name(client: Client, namespace: str, collection: str | None, suffix: str) -> str:
    """Return an unused name for a copy of a collection, or without one of a namespace."""
    stem = f"{(collection or namespace)[:_STEM_MAX]}_{suffix}"
    names = (f"{stem}{number}" if number > 1 else stem for number in count(1))
    return next(name for name in names if not exists(client, *((namespace, name) if collection else (name, None))))


def listed_drops(client: Client, namespace: str, collection: str | None = None) -> list[Any]:
    """Return those of the latest writes that took whole collections away, newest first."""
    query = {"limit": _PAGE} | ({} if collection is None else {"collection": collection})
    try:
        page = client.get(f"{namespace_path(namespace)}/history?{urlencode(query)}")
    except ResponseError:  # the namespace is gone, or the history is off
        return []
    return [write for write in page["items"] if write.get("operation") not in (None, "undo")]
