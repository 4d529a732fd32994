"""Loads the configuration selected by the command-line flags."""

from __future__ import annotations

import argparse
import os
from functools import partial

from themis_server.cli import systemd
from themis_server.config import Config, ConfigError, LoadedConfig, load_with_origins
from themis_server.config.processes import process_settings, stored_processes
from themis_server.portability import machine_memory_bytes

__all__ = ["load_config", "load_node_config", "load_process_configs", "overrides_of"]

_SHORTCUT: str = "set "


def load_config(arguments: argparse.Namespace) -> LoadedConfig:
    """Load the configuration from flags, environment and file. `--set` overrides a shortcut flag.

    Without --config, a systemd service uses the file in its ConfigurationDirectory. Raises ConfigError.
    """
    return _load(arguments, arguments.process)


def load_node_config(arguments: argparse.Namespace) -> Config:
    """Like `load_config`, for a command that must not take one data directory for the whole machine."""
    config = load_config(arguments).config
    if arguments.process is None and (stored := stored_processes(config.node.data_path)):
        problem = (
            f"{config.node.data_path} holds the data of several processes; run the command for each, with "
            f"--processes {stored[-1]} and --process 1 to {stored[-1]}"
        )
        raise ConfigError([problem])
    return config


def load_process_configs(arguments: argparse.Namespace) -> list[Config]:
    """Load the configuration of each selected process. Raises ConfigError."""
    config = load_config(arguments).config
    if config.node.processes == 1:
        return [config]
    return [_load(arguments, number).config for number in range(1, config.node.processes + 1)]


def overrides_of(arguments: argparse.Namespace) -> dict[str, str]:
    """Return the settings that the flags give."""
    overrides = {
        name.removeprefix(_SHORTCUT): text
        for name, text in vars(arguments).items()
        if name.startswith(_SHORTCUT) and text is not None
    }
    overrides.update(arguments.overrides)
    return overrides


def _load(arguments: argparse.Namespace, process: int | None) -> LoadedConfig:
    file, overrides = arguments.config or systemd.configuration_file(), overrides_of(arguments)
    machine_bytes = machine_memory_bytes()
    load = partial(load_with_origins, file, os.environ, machine_bytes=machine_bytes)
    loaded = load(overrides)
    return loaded if process is None else load(overrides | process_settings(loaded.config, process, machine_bytes))
