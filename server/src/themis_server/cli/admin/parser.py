"""Argument parser and entry point of `themis-admin`. It imports only the module that declares the chosen command."""

from __future__ import annotations

import argparse
import sys
from collections.abc import Callable, Sequence
from importlib import import_module
from typing import Final

from themis_server._generated.strict_parser import StrictParser
from themis_server.cli.admin.address import DEFAULT_URL, default_urls
from themis_server.cli.admin.arguments import Verb, from_environment
from themis_server.cli.admin.client import AdminError, Client, TlsFiles

__all__ = ["main"]

_EXIT_FAILURE: Final = 1
_EXIT_INTERRUPTED: Final = 130
_COMMANDS: Final = {
    ".founding": ("init",),
    ".cluster_commands": (
        "status",
        "nodes",
        "node",
        "shards",
        "shard",
        "transfer-leader",
        "add-node",
        "replace-node",
        "drain",
        "undrain",
        "remove-node",
        "replace-replica",
        "set-replicas",
        "set-primary",
        "upgrade",
    ),
    ".jobs": ("jobs",),
    ".resharding_commands": (
        "init-shard",
        "add-shard",
        "split-shard",
        "merge-shards",
        "remove-shard",
        "rebalance",
        "rebalance-status",
        "verify-shards",
    ),
    ".backup_commands": ("backup",),
    ".history": ("history",),
    ".trust": ("trust",),
    ".access": ("login", "logout", "whoami", "user", "role", "grant", "revoke", "grants", "token", "access"),
    ".view_as": ("view-as",),
    ".namespaces": ("namespace",),
    ".quotas": ("quota",),
    ".indexes": ("index",),
    ".queries": ("slow-queries",),
    ".audit": ("audit",),
    ".encryption": ("encryption",),
    ".join_token_commands": ("join-token",),
    ".certs": ("certs",),
}
"""The commands that each module's `add_commands` declares, in the order of the help."""


def main(argv: Sequence[str] | None = None) -> int:
    """Run one command; `argv` excludes the program name.

    Returns 0 on success, 1 on failure (reason on standard error) or if `status` has findings, 2 for a usage error.
    """
    arguments = sys.argv[1:] if argv is None else argv
    options = _parser(arguments[0] if arguments else None).parse_args(arguments)
    try:
        offline: Callable[[argparse.Namespace], int] | None = getattr(options, "offline", None)
        if offline is not None:
            return offline(options)
        endpoints = options.url or default_urls(getattr(options, "node_address", None))
        if options.verb is None:  # `trust` has no CA to connect with yet
            from themis_server.cli.admin.trust import trust

            return trust(endpoints, options)
        tls = TlsFiles(options.ca, options.cert, options.key)
        client = Client(endpoints, tls, options.request_timeout, from_environment("THEMIS_TOKEN").strip())
        verb: Verb = options.verb
        return verb(client, options)
    except KeyboardInterrupt:
        return _EXIT_INTERRUPTED
    except Exception as error:
        if (reason := _reason(error)) is None:
            raise
        print(f"themis-admin: {reason}", file=sys.stderr)
        return _EXIT_FAILURE


def _reason(error: Exception) -> str | None:
    """Return what to tell the operator about an error, or None if it is a bug."""
    if isinstance(error, AdminError):
        return str(error)
    # Not above: these load the cryptography of backups and certificates, which most commands do not need.
    from themis_server.backup.errors import BackupError, BackupKeyError
    from themis_server.cli.admin.backup_keys import with_remedy
    from themis_server.security.certificates import CertificateError
    from themis_server.security.names import InvalidName

    if isinstance(error, BackupKeyError):
        return with_remedy(error)
    return str(error) if isinstance(error, BackupError | CertificateError | InvalidName) else None


def _parser(command: str | None = None) -> argparse.ArgumentParser:
    """Return a parser for one command, or for all if it is unknown: the help and the usage error list them."""
    parser: argparse.ArgumentParser = StrictParser(
        prog="themis-admin",
        description="Administer a ThemisDB cluster.",
        epilog=f"Connects to --url, else THEMIS_URL or THEMIS_ENDPOINT, else {DEFAULT_URL}, with any THEMIS_TOKEN.",
        allow_abbrev=False,
    )
    commands = parser.add_subparsers(title="commands", metavar="COMMAND", required=True)
    declaring = [module for module, names in _COMMANDS.items() if command in names]
    for module in declaring or _COMMANDS:
        import_module(module, __package__).add_commands(commands)
    return parser
