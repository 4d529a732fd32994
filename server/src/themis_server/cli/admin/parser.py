"""Argument parser and entry point of `themis-admin`."""

from __future__ import annotations

import argparse
import os
import sys
from collections.abc import Callable, Sequence
from functools import partial
from pathlib import Path
from typing import Final, TypeAlias

from themis_server._generated.strict_parser import StrictParser
from themis_server._generated.time_arguments import TIME_HELP, parse_time
from themis_server.backup.errors import BackupError, BackupKeyError
from themis_server.cli.admin import (
    access,
    audit,
    backup,
    certs,
    cluster,
    conversion,
    encryption,
    founding,
    history,
    indexes,
    jobs,
    namespaces,
    queries,
    quotas,
    resharding,
    trust,
    view_as,
)
from themis_server.cli.admin.address import DEFAULT_URL, default_urls
from themis_server.cli.admin.backup_choice import GAP_MAX_S
from themis_server.cli.admin.backup_keys import add_key_flags, with_remedy
from themis_server.cli.admin.client import AdminError, Client, TlsFiles
from themis_server.cli.admin.confirmation import add_yes_flag
from themis_server.config.values import strip_quotes
from themis_server.security.certificates import CA_DAYS, NODE_DAYS, CertificateError
from themis_server.security.names import InvalidName

__all__ = ["main"]

_EXIT_FAILURE: Final = 1
_EXIT_INTERRUPTED: Final = 130
_DAY_S: Final = 86_400
_TTL_S: Final = range(60, 30 * _DAY_S + 1)
"""Allowed lifetimes of a join token (spec/openapi.yaml)."""
_Handler = Callable[[Client, argparse.Namespace], int]


def main(argv: Sequence[str] | None = None) -> int:
    """Run one command; `argv` excludes the program name.

    Returns 0 on success, 1 on failure (reason on standard error) or if `status` has findings, 2 for a usage error.
    """
    options = _parser().parse_args(argv)
    try:
        offline: Callable[[argparse.Namespace], int] | None = getattr(options, "offline", None)
        if offline is not None:
            return offline(options)
        endpoints = options.url or default_urls(getattr(options, "node_address", None))
        if options.verb is None:  # `trust` has no CA to connect with yet
            return trust.trust(endpoints, options)
        tls = TlsFiles(options.ca, options.cert, options.key)
        client = Client(endpoints, tls, options.request_timeout, _from_environment("THEMIS_TOKEN").strip())
        verb: _Handler = options.verb
        return verb(client, options)
    except (AdminError, BackupError, CertificateError, InvalidName) as error:
        print(f"themis-admin: {with_remedy(error) if isinstance(error, BackupKeyError) else error}", file=sys.stderr)
        return _EXIT_FAILURE
    except KeyboardInterrupt:
        return _EXIT_INTERRUPTED


def _parser() -> argparse.ArgumentParser:
    parser: argparse.ArgumentParser = StrictParser(
        prog="themis-admin",
        description="Administer a ThemisDB cluster.",
        epilog=f"Connects to --url, else THEMIS_URL or THEMIS_ENDPOINT, else {DEFAULT_URL}, with any THEMIS_TOKEN.",
        allow_abbrev=False,
    )
    commands = parser.add_subparsers(title="commands", metavar="COMMAND", required=True)

    founding.add_arguments(_add_api_command(commands, "init", "found the cluster of waiting nodes", founding.init))
    command = _add_api_command(commands, "status", "show a summary of cluster health", cluster.status)
    _add_wait_flags(command, "wait until it is safe to restart a node (for rolling restarts)")
    _add_api_command(commands, "nodes", "list the nodes", cluster.nodes)
    _add_node_command(commands, "node", "describe a node", cluster.node_show)
    _add_api_command(commands, "shards", "list the shards", cluster.shards)
    shard = commands.add_parser("shard", help="describe a shard", allow_abbrev=False)
    shown = _add_api_command(
        shard.add_subparsers(metavar="COMMAND", required=True), "show", "describe a shard", cluster.shard_show
    )
    shown.add_argument("shard", metavar="SHARD", help="shard id, e.g. shard_001")

    command = _add_api_command(
        commands, "transfer-leader", "transfer a shard's leadership to another node", cluster.transfer_leader
    )
    command.add_argument("shard", metavar="SHARD", help="shard id")
    command.add_argument("node", metavar="NODE", nargs="?", help="new leader (default: the most up-to-date voter)")

    command = _add_wait_flags(
        _add_api_command(commands, "add-node", "create a join token and start command for a new node", cluster.add_node)
    )
    command.add_argument("node", metavar="NODE", help="id of the new node")
    command.add_argument(
        "--ttl", metavar="SECONDS", type=_ttl, default=_DAY_S, help="token lifetime in seconds (default: 86400)"
    )

    summary = "abandon a lost node, so that it can return on an empty directory, or a successor can join"
    command = add_yes_flag(_add_wait_flags(_add_api_command(commands, "replace-node", summary, cluster.replace_node)))
    command.add_argument("lost", metavar="NODE", help="id of the lost node")
    command.add_argument("node", metavar="NEW", nargs="?", help="id of a successor that needs a join token")
    command.set_defaults(ttl=_DAY_S)

    _add_wait_flags(_add_machine_command(commands, "drain", "move all replicas off a node", cluster.drain))
    _add_machine_command(commands, "undrain", "cancel the drain of a node", cluster.undrain)
    command = _add_wait_flags(
        _add_machine_command(commands, "remove-node", "remove a node permanently", cluster.remove_node)
    )
    command.add_argument(
        "--force", action="store_true", help="remove it even if it holds replicas; it can never rejoin"
    )
    add_yes_flag(command)

    command = _add_wait_flags(
        _add_api_command(commands, "replace-replica", "move a replica to another node", cluster.replace_replica)
    )
    command.add_argument("shard", metavar="SHARD", help="shard id")
    command.add_argument("source", metavar="FROM", help="node that holds the replica")
    command.add_argument("target", metavar="TO", nargs="?", help="destination node (default: chosen by the cluster)")
    command.add_argument(
        "--force",
        action="store_true",
        help="proceed even if the shard has no leader; data held only by lost nodes is discarded",
    )

    command = _add_wait_flags(
        _add_api_command(commands, "set-replicas", "set the replication factor", cluster.set_replicas)
    )
    command.add_argument("count", metavar="N", type=int, help="replicas per shard; an odd number is recommended")

    summary = "keep all voters in one datacenter, and make the others standby sites; switches without losing a write"
    command = _add_wait_flags(_add_api_command(commands, "set-primary", summary, cluster.set_primary))
    choice = command.add_mutually_exclusive_group(required=True)
    choice.add_argument("datacenter", metavar="DATACENTER", nargs="?", help="a value of node.datacenter")
    choice.add_argument("--none", action="store_true", help="let all datacenters hold voters again")

    upgrade = commands.add_parser("upgrade", help="finalize an upgrade", allow_abbrev=False)
    summary = "enable the features of the release that all nodes run; this rules out a rollback"
    actions = upgrade.add_subparsers(metavar="COMMAND", required=True)
    add_yes_flag(_add_api_command(actions, "finalize", summary, cluster.finalize_upgrade))

    jobs.add_arguments(_add_api_command(commands, "jobs", "list, pause, resume, cancel or wait for jobs", jobs.run))
    _add_resharding(commands)
    _add_backups(commands)
    history.add_commands(commands, _add_api_command)
    summary = f"fetch the cluster's CA into --ca (default: THEMIS_CA, else {trust.DEFAULT_FILE})"
    _add_api_command(commands, "trust", summary, None).add_argument(
        "fingerprint", metavar="FINGERPRINT", type=trust.parse_fingerprint, help="as the node printed it: sha256:..."
    )
    access.add_commands(commands, _add_api_command)
    view_as.add_commands(commands, _add_api_command)
    _add_placement(namespaces.add_commands(commands, _add_api_command))
    quotas.add_commands(commands, _add_api_command)
    indexes.add_commands(commands, _add_api_command)
    _add_api_command(commands, "slow-queries", "list slow statements and suggest indexes", queries.list_slow)
    audit.add_commands(commands, _add_api_command)
    encryption.add_commands(commands, _add_api_command)
    _add_tokens(commands)
    _add_certs(commands)
    return parser


def _from_environment(variable: str) -> str:
    """Return an environment variable without the quotes that an env file may add; "" if it is unset."""
    return strip_quotes(os.environ.get(variable, ""))


_Actions: TypeAlias = "argparse._SubParsersAction[argparse.ArgumentParser]"


def _add_api_command(
    commands: _Actions, name: str, summary: str, verb: _Handler | None, *, places: bool = False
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
            default=_from_environment(variable) or None,
            help=f"{what} (PEM; default: {variable})",
        )
    command.add_argument(
        "--request-timeout", metavar="SECONDS", type=float, default=15.0, help="timeout of each request (default: 15)"
    )
    _add_output_flag(command)
    command.set_defaults(verb=verb, wait=False)
    return command


def _add_output_flag(command: argparse.ArgumentParser) -> None:
    command.add_argument(
        "-o",
        "--output",
        choices=("table", "wide", "json", "yaml"),
        default="table",
        help="output format (default: table)",
    )


def _add_node_command(commands: _Actions, name: str, summary: str, verb: _Handler) -> argparse.ArgumentParser:
    command = _add_api_command(commands, name, summary, verb)
    command.add_argument("node", metavar="NODE", help="node id")
    return command


def _add_machine_command(commands: _Actions, name: str, summary: str, verb: _Handler) -> argparse.ArgumentParser:
    command = _add_node_command(commands, name, summary, verb)
    command.add_argument("--machine", action="store_true", help="include all processes of the machine of this name")
    return command


def _add_wait_flags(
    command: argparse.ArgumentParser, help_text: str = "wait until the operation has completed"
) -> argparse.ArgumentParser:
    command.add_argument("--wait", action="store_true", help=help_text)
    command.add_argument(
        "--timeout", metavar="SECONDS", type=float, default=600.0, help="timeout of --wait (default: 600)"
    )
    return command


def _ttl(text: str) -> int:
    if not text.isdecimal() or int(text) not in _TTL_S:
        raise argparse.ArgumentTypeError(f"must be {_TTL_S[0]} to {_TTL_S[-1]} seconds, not {text!r}")
    return int(text)


def _add_moving(commands: _Actions, name: str, summary: str, verb: _Handler) -> argparse.ArgumentParser:
    command = _add_api_command(commands, name, summary, verb)
    command.add_argument("--mode", choices=("gradual", "fast"), help="gradual (the default) yields to client requests")
    command.add_argument(
        "--max-transfer-rate",
        metavar="RATE",
        type=resharding.parse_rate,
        help="limit for all moves together, e.g. 100MB/s; 0 for none (the default)",
    )
    command.add_argument("--dry-run", action="store_true", help="print the plan and change nothing")
    command.add_argument("--wait", action="store_true", help="wait until the moves have ended")
    command.add_argument("--timeout", metavar="SECONDS", type=float, help="timeout of --wait (default: none)")
    return command


def _add_placement(actions: _Actions) -> None:
    move = _add_moving(actions, "move", "move a colocated namespace to another shard", resharding.move_namespace)
    move.add_argument("--shard", metavar="SHARD", help="destination")
    move.add_argument(
        "--dedicated",
        action=argparse.BooleanOptionalAction,
        help="reserve the shard for this namespace; without --shard, add one",
    )
    convert = _add_api_command(actions, "convert", "change the placement; pauses writes", conversion.convert)
    goal = convert.add_mutually_exclusive_group(required=True)
    goal.add_argument("--placement", choices=("hashed", "colocated"), help="the new placement")
    goal.add_argument("--cancel", action="store_true", help="cancel the running conversion")
    show = _add_api_command(actions, "placement", "show the placement and its conversion", conversion.show_placement)
    for command in (move, _add_wait_flags(convert), _add_wait_flags(show, "wait until the conversion has ended")):
        command.add_argument("namespace", metavar="NAMESPACE", help="namespace name")


def _add_resharding(commands: _Actions) -> None:
    add_moving = partial(_add_moving, commands)

    command = _add_api_command(
        commands, "init-shard", "adopt a shard that a node holds, and pin it there", resharding.init_shard, places=True
    )
    command.add_argument("--shard-id", metavar="SHARD", default="shard_001", help="shard id (default: shard_001)")
    command = _add_api_command(
        commands, "add-shard", "add shards, or place an existing one on a node", resharding.add_shard, places=True
    )
    which = command.add_mutually_exclusive_group()
    which.add_argument("--shard-id", metavar="SHARD", help="shard id, e.g. shard_009 (default: the next unused one)")
    which.add_argument("--count", metavar="N", type=int, default=1, help="how many shards to add (default: 1)")

    command = add_moving("split-shard", "move half of a shard to a new one", resharding.split_shard)
    command.add_argument("shard", metavar="SHARD", help="shard id")
    command = add_moving("merge-shards", "move a shard into another, and remove it", resharding.merge_shards)
    command.add_argument("shard", metavar="FROM", help="shard to remove")
    command.add_argument("target", metavar="INTO", help="shard that remains")
    command = add_moving("remove-shard", "spread a shard over the others, and remove it", resharding.remove_shard)
    command.add_argument("shard", metavar="SHARD", help="shard id")

    command = add_moving("rebalance", "even out the shards, or steer the running rebalance", resharding.rebalance)
    command.add_argument(
        "action",
        nargs="?",
        default="start",
        choices=("start", "pause", "resume", "throttle", "cancel", "rollback"),
        help="default: start; throttle changes the pace, rollback reverses the last rebalance",
    )
    command.add_argument("--by", choices=("size", "load"), help="what to even out (default: size)")
    command = _add_api_command(
        commands, "rebalance-status", "show the progress of the rebalance", resharding.rebalance_status
    )
    command.add_argument("--watch", action="store_true", help="show each change until the rebalance ends")

    command = _add_api_command(commands, "verify-shards", "check the data of the shards", resharding.verify_shards)
    command.add_argument("shards", metavar="SHARD", nargs="*", help="shard ids (default: all)")
    command.add_argument("--checksums", action="store_true", help="also compare all replicas of each shard")


def _add_backups(commands: _Actions) -> None:
    group = commands.add_parser("backup", help="create, list, verify and restore backups", allow_abbrev=False)
    actions = group.add_subparsers(title="commands", metavar="COMMAND", required=True)

    def add_offline(name: str, summary: str, offline: Callable[[argparse.Namespace], int]) -> argparse.ArgumentParser:
        command = actions.add_parser(name, help=summary, description=summary, allow_abbrev=False)
        _add_output_flag(command)
        command.set_defaults(offline=offline)
        return command

    create = _add_api_command(actions, "create", "back up the running cluster", backup.create)
    _add_api_command(actions, "request", "take the next scheduled backup now; an operator may", backup.request)
    listing = add_offline("list", "list the backups at a destination", backup.list_backups)
    verify = add_offline("verify", "check every file of the backups at a destination", backup.verify)
    restore = _add_api_command(actions, "restore", "restore a backup, or resume its restore", backup.restore)
    delete = add_yes_flag(add_offline("delete", "delete a backup, or those of one history", backup.delete))
    doomed = delete.add_mutually_exclusive_group(required=True)
    doomed.add_argument("--backup", metavar="ID", help="delete this backup and those that build on it")
    for flags in (doomed, restore):
        summary = "a history as `list` names it, or the id of its cluster"
        flags.add_argument("--history", metavar="NAME", help=summary)
    for command in (create, listing, verify, restore, delete):
        command.add_argument("destination", metavar="DESTINATION", help="folder on this machine, or s3://BUCKET/PREFIX")
        add_key_flags(command, is_reading=command is not create)
    create.add_argument("--incremental", action="store_true", help="store only the changes since the last backup")
    verify.add_argument("--backup", metavar="ID", help="check only this backup and those that it builds on")
    which = restore.add_mutually_exclusive_group()
    which.add_argument("--backup", metavar="ID", help="restore this backup (default: the last one taken)")
    which.add_argument(
        "--to",
        metavar="TIME",
        type=parse_time,
        help=f"restore the last backup before this time, {TIME_HELP}",
    )
    restore.add_argument(
        "--accept-gap", action="store_true", help=f"accept a backup more than {GAP_MAX_S} s older than --to"
    )
    part = restore.add_mutually_exclusive_group()
    part.add_argument("--collection", metavar="NAMESPACE/NAME", help="restore only this collection")
    part.add_argument("--namespace", metavar="NAME", help="restore only this namespace, with its quota and grants")
    restore.add_argument("--as", dest="new_name", metavar="NAME", help="give that collection or namespace another name")
    restore.add_argument(
        "--dropped", action="store_true", help="take the one that was dropped last, though its name is in use again"
    )
    with_users = restore.add_mutually_exclusive_group()
    with_users.add_argument(
        "--with-access", action="store_true", help="keep grants on all namespaces, even if the cluster has other data"
    )
    with_users.add_argument(
        "--without-access", action="store_true", help="leave out users, grants, tokens and the access mode"
    )
    restore.add_argument(
        "--overwrite", action="store_true", help="replace collections, graphs and saved queries of the same names"
    )
    add_yes_flag(restore)
    restore.add_argument(
        "--without-expiry", action="store_true", help="leave out TTL indexes and the retention of points"
    )


def _add_tokens(commands: _Actions) -> None:
    tokens = commands.add_parser("join-token", help="create, list and revoke join tokens", allow_abbrev=False)
    actions = tokens.add_subparsers(title="commands", metavar="COMMAND", required=True)
    create = _add_api_command(actions, "create", "create a join token and print it once", cluster.create_token)
    create.add_argument(
        "--ttl", metavar="SECONDS", type=_ttl, default=_DAY_S, help="token lifetime in seconds (default: 86400)"
    )
    create.add_argument("--description", metavar="TEXT", default="", help="note on the token's purpose")
    _add_api_command(actions, "list", "list the valid tokens", cluster.list_tokens)
    revoke = _add_api_command(actions, "revoke", "revoke a token", cluster.revoke_token)
    revoke.add_argument("token_id", metavar="ID", help="token id, as shown by `list`")


def _add_certs(commands: _Actions) -> None:
    group = commands.add_parser("certs", help="issue certificates for nodes and clients", allow_abbrev=False)
    actions = group.add_subparsers(title="commands", metavar="COMMAND", required=True)

    def add(
        name: str, summary: str, offline: Callable[[argparse.Namespace], int], days: int
    ) -> argparse.ArgumentParser:
        command = actions.add_parser(name, help=summary, description=summary, allow_abbrev=False)
        command.add_argument(
            "--dir", metavar="DIR", type=Path, default=Path("certs"), help="CA directory (default: certs)"
        )
        command.add_argument("--days", metavar="N", type=int, default=days, help=f"validity in days (default: {days})")
        command.set_defaults(offline=offline)
        return command

    ca = add("ca", "create a cluster's certificate authority (CA)", certs.make_ca, CA_DAYS)
    ca.add_argument(
        "--cluster", metavar="NAME", default="themis", help="cluster name, as in node.cluster (default: themis)"
    )
    node = add("node", "issue a node's certificate", certs.issue_node, NODE_DAYS)
    node.add_argument("node", metavar="NODE", help="node.id of the node")
    node.add_argument(
        "--host",
        metavar="NAME",
        action="append",
        default=[],
        help="host name or IP address of the node, for HTTPS; repeatable",
    )
    node.add_argument("--into", metavar="DIR", type=Path, help="output directory (default: the CA directory)")
    client = add("client", "issue a client's certificate", certs.issue_client, NODE_DAYS)
    client.add_argument("name", metavar="NAME", help="client name")
    client.add_argument("--into", metavar="DIR", type=Path, help="output directory (default: the CA directory)")
