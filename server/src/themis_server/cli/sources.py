"""Loads the configuration selected by the command-line flags."""

from __future__ import annotations

import argparse
import os

from themis_server.cli import systemd
from themis_server.config import LoadedConfig, load_with_origins

__all__ = ["load_config"]

_SHORTCUT: str = "set "


def load_config(arguments: argparse.Namespace) -> LoadedConfig:
    """Load the configuration from flags, environment and file. `--set` overrides a shortcut flag.

    Without --config, a systemd service uses the file in its ConfigurationDirectory. Raises ConfigError.
    """
    overrides = {
        name.removeprefix(_SHORTCUT): text
        for name, text in vars(arguments).items()
        if name.startswith(_SHORTCUT) and text is not None
    }
    overrides.update(arguments.overrides)
    return load_with_origins(arguments.config or systemd.configuration_file(), os.environ, overrides)
