"""`themis-server metadata write-back`."""

from __future__ import annotations

import argparse
import asyncio
import sys

from themis_server.cli.output import print_text
from themis_server.cli.sources import load_config
from themis_server.config import ConfigError
from themis_server.errors import StartRefusedError

__all__ = ["write_back"]

_EXIT_FAILURE = 1


def write_back(arguments: argparse.Namespace) -> int:
    """Write a stopped node's metadata back to a restored etcd; a dry run without --yes."""
    try:
        config = load_config(arguments).config
        from themis_server.node.recovery import writeback

        try:
            asyncio.run(
                writeback.write_back(
                    config,
                    arguments.without,
                    confirmed=arguments.yes,
                    output=_print_line,
                )
            )
        except writeback.WriteBackRefused as error:
            print(f"themis-server: {error}", file=sys.stderr)
            return _EXIT_FAILURE
    except (ConfigError, StartRefusedError) as error:
        print(f"themis-server: {error}", file=sys.stderr)
        return _EXIT_FAILURE
    return 0


def _print_line(line: str) -> None:
    print_text(line + "\n")
