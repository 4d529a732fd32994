"""Declares `themis-admin join-token`."""

from __future__ import annotations

import argparse
from typing import Final

from themis_server.cli.admin import cluster
from themis_server.cli.admin.arguments import Actions, add_api_command

DAY_S: Final = 86_400
_TTL_S: Final = range(60, 30 * DAY_S + 1)
"""Allowed lifetimes of a join token (spec/openapi.yaml)."""


def add_commands(commands: Actions) -> None:
    """Declare the subcommands."""
    tokens = commands.add_parser("join-token", help="create, list and revoke join tokens", allow_abbrev=False)
    actions = tokens.add_subparsers(title="commands", metavar="COMMAND", required=True)
    create = add_api_command(actions, "create", "create a join token and print it once", cluster.create_token)
    add_ttl_flag(create)
    create.add_argument("--description", metavar="TEXT", default="", help="note on the token's purpose")
    add_api_command(actions, "list", "list the valid tokens", cluster.list_tokens)
    revoke = add_api_command(actions, "revoke", "revoke a token", cluster.revoke_token)
    revoke.add_argument("token_id", metavar="ID", help="token id, as shown by `list`")


def add_ttl_flag(command: argparse.ArgumentParser) -> None:
    """Add the lifetime of the join token that a command creates."""
    command.add_argument(
        "--ttl", metavar="SECONDS", type=_ttl, default=DAY_S, help="token lifetime in seconds (default: 86400)"
    )


def _ttl(text: str) -> int:
    if not text.isdecimal() or int(text) not in _TTL_S:
        raise argparse.ArgumentTypeError(f"must be {_TTL_S[0]} to {_TTL_S[-1]} seconds, not {text!r}")
    return int(text)
