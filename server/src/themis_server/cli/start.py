"""`themis-server start`."""

from __future__ import annotations

import argparse
import sys

from themis_server.cli.sources import load_config
from themis_server.config import ConfigError
from themis_server.errors import StartRefusedError
from themis_server.security.preflight import check_tls_files

__all__ = ["run"]

_EXIT_FAILURE = 1


def run(arguments: argparse.Namespace) -> int:
    """Start a node and return its exit code when it has stopped."""
    try:
        loaded = load_config(arguments)
        notes = (*loaded.notes, *check_tls_files(loaded.config))
        # Importing the node is slow, so configuration errors are reported first.
        from themis_server.main import run as run_node

        return run_node(loaded.config, notes, reload_config=lambda: load_config(arguments).config)
    except (ConfigError, StartRefusedError) as error:
        print(f"themis-server: the node does not start\n{error}", file=sys.stderr)
        return _EXIT_FAILURE
