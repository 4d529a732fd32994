"""`themis-server version`."""

from __future__ import annotations

import argparse
import platform
from pathlib import Path

import orjson

import themis_server
from themis_server.cli.output import print_text

__all__ = ["run"]


def run(arguments: argparse.Namespace) -> int:
    """Print the server version, its commit, and the Python version and platform."""
    facts = {
        "server": themis_server.__version__,
        "commit": _commit(),
        "python": platform.python_version(),
        "platform": platform.platform(),
    }
    if arguments.output == "json":
        return print_text(orjson.dumps(facts).decode() + "\n")
    built = f"commit {facts['commit']}, " if facts["commit"] else ""
    return print_text(f"themis-server {facts['server']} ({built}Python {facts['python']}, {facts['platform']})\n")


def _commit() -> str:
    """Return the commit recorded by the build; "" when running from the source tree."""
    written = Path(themis_server.__file__).with_name("commit.txt")
    return written.read_text(encoding="utf-8").strip() if written.exists() else ""
