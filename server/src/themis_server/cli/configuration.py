"""`themis-server config check` and `themis-server config print`."""

from __future__ import annotations

import argparse
import os
import sys

from themis_server.cli.output import print_text
from themis_server.cli.sources import load_config
from themis_server.config import Config, ConfigError, load_with_origins, render_toml, warnings
from themis_server.security.preflight import check_tls_files

__all__ = ["check_file", "print_config"]

_EXIT_FAILURE = 1


def check_file(arguments: argparse.Namespace) -> int:
    """Validate a configuration file and print the result."""
    try:
        loaded = load_with_origins(arguments.file, os.environ, {})
        notes = (*loaded.notes, *check_tls_files(loaded.config))
    except ConfigError as error:
        print(error, file=sys.stderr)
        return _EXIT_FAILURE
    for warning in (*notes, *warnings(loaded.config)):
        print(f"warning: {warning}", file=sys.stderr)
    return print_text(f"{arguments.file}: the configuration is valid\n")


def print_config(arguments: argparse.Namespace) -> int:
    """Print the effective configuration, or the defaults."""
    if arguments.defaults:
        return print_text(render_toml(Config()))
    try:
        loaded = load_config(arguments)
    except ConfigError as error:
        print(error, file=sys.stderr)
        return _EXIT_FAILURE
    for note in loaded.notes:
        print(f"warning: {note}", file=sys.stderr)
    return print_text(render_toml(loaded.config, loaded.origins))
