"""`themis-admin init`: founds the cluster of nodes that wait with `cluster.seeds`."""

from __future__ import annotations

import argparse
from pathlib import Path

from themis_server.cli.admin import waiting
from themis_server.cli.admin.arguments import Actions, add_api_command
from themis_server.cli.admin.client import AdminError, Client, ResponseError, UnreachableError
from themis_server.cli.admin.output import render
from themis_server.cli.output import print_text
from themis_server.security.secret_files import SecretFileError, read_cluster_secret


def add_commands(commands: Actions) -> None:
    """Declare the subcommand."""
    command = add_api_command(commands, "init", "found the cluster of waiting nodes", init)
    command.add_argument(
        "--secret-file", metavar="FILE", type=Path, required=True, help="a copy of the nodes' cluster.secret_file"
    )
    command.add_argument(
        "--timeout", metavar="SECONDS", type=float, default=600.0, help="how long to wait for the seeds (default: 600)"
    )
    command.set_defaults(wait=True)


def init(client: Client, options: argparse.Namespace) -> int:
    """Found the cluster and wait until the contacted node serves it; change nothing if it exists."""
    try:
        client = client.with_token(read_cluster_secret(options.secret_file))
    except SecretFileError as error:
        raise AdminError(f"--secret-file: {error}") from error
    has_founded = False

    def pending() -> str:
        nonlocal has_founded
        try:
            has_founded |= client.request("POST", "/init")["outcome"] == "founded"
        except UnreachableError as error:
            return str(error)  # with its details, since the cause may be a missing --ca
        except ResponseError as error:
            if error.code == "route_not_found":  # only a waiting node has this route
                return ""
            if error.status == 503:
                return str(error)
            raise
        return "the nodes are starting" if has_founded else ""

    waiting.poll(options, pending, on_timeout="it is safe to repeat the command")
    message = "founded the cluster" if has_founded else "the cluster exists already; nothing was changed"
    return print_text(render({"founded": has_founded}, options.output, lambda wide: message))
