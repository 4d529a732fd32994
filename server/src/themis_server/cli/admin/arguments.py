"""The flags that the subcommands of `themis-admin` share."""

from __future__ import annotations

import argparse
import os
from collections.abc import Callable
from pathlib import Path
from typing import TypeAlias

from themis_server.cli.admin.client import Client
from themis_server.quotes import strip_quotes

Actions: TypeAlias = "argparse._SubParsersAction[argparse.ArgumentParser]"
Verb: TypeAlias = Callable[[Client, argparse.Namespace], int]
"""Runs a subcommand against a cluster, and returns the exit code."""


def from_environment(variable: str) -> str:
    """Return an environment variable without the quotes that an env file may add; "" if it is unset."""
    return strip_quotes(os.environ.get(variable, ""))


def add_api_command(
    commands: Actions, name: str, summary: str, verb: Verb | None, *, places: bool = False
) -> argparse.ArgumentParser:
    """Add a command that talks to a cluster. In one that `places` a shard, --endpoint names the shard's node."""
    command = commands.add_parser(name, help=summary, description=summary, allow_abbrev=False)
    if places:
        command.add_argument(
            "--endpoint",
            metavar="NODE",
            dest="node_address",
            help="the shard's node: HOST:PORT, URL or node id (without another URL it also finds the cluster)",
        )
        command.add_argument("--datacenter", metavar="NAME", help="the node's datacenter, or where to choose a node")
    command.add_argument(
        *(["--url"] if places else ["--url", "--endpoint"]),
        metavar="URL",
        action="append",
        help="node URL; repeatable, the first one that serves is used",
    )
    for flag, what in (
        ("ca", "CA of the nodes' HTTPS certificates"),
        ("cert", "client certificate"),
        ("key", "private key of the client certificate"),
    ):
        variable = f"THEMIS_{flag.upper()}"
        command.add_argument(
            f"--{flag}",
            metavar="FILE",
            type=Path,
            default=from_environment(variable) or None,
            help=f"{what} (PEM; default: {variable})",
        )
    command.add_argument(
        "--request-timeout", metavar="SECONDS", type=float, default=15.0, help="timeout of each request (default: 15)"
    )
    add_output_flag(command)
    command.set_defaults(verb=verb, wait=False)
    return command


def add_output_flag(command: argparse.ArgumentParser) -> None:
    """Add --output."""
    command.add_argument(
        "-o",
        "--output",
        choices=("table", "wide", "json", "yaml"),
        default="table",
        help="output format (default: table)",
    )


def add_wait_flags(
    command: argparse.ArgumentParser, help_text: str = "wait until the operation has completed"
) -> argparse.ArgumentParser:
    """Add --wait and its --timeout."""
    command.add_argument("--wait", action="store_true", help=help_text)
    command.add_argument(
        "--timeout", metavar="SECONDS", type=float, default=600.0, help="timeout of --wait (default: 600)"
    )
    return command
