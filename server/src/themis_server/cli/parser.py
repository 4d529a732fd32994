"""Argument parser and entry point of `themis-server`. Only the module of the chosen command is imported."""

from __future__ import annotations

import argparse
from collections.abc import Callable, Sequence
from importlib import import_module
from pathlib import Path
from typing import Final

from themis_server._generated.strict_parser import StrictParser

__all__ = ["main"]

_EXIT_INTERRUPTED: Final = 130
_EPILOG: Final = "Settings: flags override THEMIS_<SECTION>_<KEY> variables, which override the file."


def main(argv: Sequence[str] | None = None) -> int:
    """Run the command; `argv` excludes the program name.

    Returns the exit code; a usage error raises SystemExit(2).
    """
    arguments = _parser().parse_args(argv)
    module, function = arguments.verb
    try:
        verb: Callable[[argparse.Namespace], int] = getattr(import_module(module, __package__), function)
        return verb(arguments)
    except KeyboardInterrupt:
        return _EXIT_INTERRUPTED


def _parser() -> argparse.ArgumentParser:
    parser: argparse.ArgumentParser = StrictParser(
        prog="themis-server", description="Run and maintain a ThemisDB node.", epilog=_EPILOG, allow_abbrev=False
    )
    commands = parser.add_subparsers(title="commands", metavar="COMMAND", required=True)
    _add_start(commands)
    _add_attach(commands)
    _add_health(commands)
    _add_config(commands)
    _add_certs(commands)
    _add_keys(commands)
    _add_encrypt(commands)
    _add_print_audit(commands)
    _add_print_secret(commands)
    _add_reset_admin(commands)
    _add_metadata(commands)
    _add_recover(commands)
    _add_version(commands)
    return parser


def _add_start(commands: argparse._SubParsersAction[argparse.ArgumentParser]) -> None:
    summary = "start a node in the foreground"
    command = commands.add_parser("start", help=summary, description=summary, epilog=_EPILOG, allow_abbrev=False)
    _add_source_flags(command)
    command.set_defaults(verb=(".start", "run"))


def _add_attach(commands: argparse._SubParsersAction[argparse.ArgumentParser]) -> None:
    summary = "start or join the node of a directory, print its URL, and use it until standard input has a line or ends"
    command = commands.add_parser("attach", help=summary, description=summary, allow_abbrev=False)
    command.add_argument("--data", type=Path, metavar="DIR", required=True, help="the node's data directory")
    command.set_defaults(verb=(".attach", "run"))


def _add_health(commands: argparse._SubParsersAction[argparse.ArgumentParser]) -> None:
    summary = "check whether the local node with this configuration is alive (for command-based health checks)"
    command = commands.add_parser("health", help=summary, description=summary, epilog=_EPILOG, allow_abbrev=False)
    command.add_argument("--ready", action="store_true", help="check readiness to serve requests instead of liveness")
    summary = "like --ready, and check that the node has rejoined its cluster and caught up since it started"
    command.add_argument("--caught-up", action="store_true", help=summary)
    _add_source_flags(command)
    command.set_defaults(verb=(".health", "run"))


def _add_config(commands: argparse._SubParsersAction[argparse.ArgumentParser]) -> None:
    config = commands.add_parser("config", help="check or print the configuration", allow_abbrev=False)
    actions = config.add_subparsers(title="commands", metavar="COMMAND", required=True)

    summary = "validate a configuration file, together with the environment"
    check = actions.add_parser("check", help=summary, description=summary, allow_abbrev=False)
    check.add_argument("file", type=Path, metavar="FILE", help="a TOML file")
    check.set_defaults(verb=(".configuration", "check_file"))

    summary = "print the effective configuration as commented TOML, with the source of each value"
    show = actions.add_parser("print", help=summary, description=summary, epilog=_EPILOG, allow_abbrev=False)
    show.add_argument("--defaults", action="store_true", help="print the defaults instead, as a template")
    _add_source_flags(show)
    show.set_defaults(verb=(".configuration", "print_config"))


def _add_certs(commands: argparse._SubParsersAction[argparse.ArgumentParser]) -> None:
    group = commands.add_parser("certs", help="generate TLS certificates for development", allow_abbrev=False)
    actions = group.add_subparsers(title="commands", metavar="COMMAND", required=True)

    summary = "generate the certificates and settings for connecting from another machine, and print instructions"
    command = actions.add_parser("dev", help=summary, description=summary, allow_abbrev=False)
    command.add_argument(
        "--dir", metavar="DIR", type=Path, default=Path("certs"), help="output directory (default: certs)"
    )
    command.add_argument(
        "--host",
        metavar="NAME",
        action="append",
        default=[],
        help="extra host name or address of this machine; repeatable, the first is advertised to clients",
    )
    command.add_argument("--port", metavar="N", type=int, default=8080, help="the node's HTTP port (default: 8080)")
    command.set_defaults(verb=(".certs", "dev"))


def _add_keys(commands: argparse._SubParsersAction[argparse.ArgumentParser]) -> None:
    group = commands.add_parser("keys", help="create or check keys for encryption at rest", allow_abbrev=False)
    actions = group.add_subparsers(title="commands", metavar="COMMAND", required=True)

    summary = "write a new master, recovery or backup key to a file"
    command = actions.add_parser("new", help=summary, description=summary, allow_abbrev=False)
    command.add_argument("file", type=Path, metavar="FILE", help="it must not exist yet")
    command.set_defaults(verb=(".encryption", "new_key"))

    summary = "check that the master key and the recovery key unlock a node's data directory; changes nothing"
    command = actions.add_parser("check", help=summary, description=summary, epilog=_EPILOG, allow_abbrev=False)
    command.add_argument("--recovery-key-file", type=Path, metavar="FILE", help="the recovery key to try")
    _add_source_flags(command)
    command.set_defaults(verb=(".encryption", "check_keys"))


def _add_encrypt(commands: argparse._SubParsersAction[argparse.ArgumentParser]) -> None:
    summary = "encrypt the data directory of a stopped node; safe to interrupt and rerun"
    command = commands.add_parser("encrypt", help=summary, description=summary, epilog=_EPILOG, allow_abbrev=False)
    _add_source_flags(command)
    command.set_defaults(verb=(".encryption", "encrypt"))


def _add_print_audit(commands: argparse._SubParsersAction[argparse.ArgumentParser]) -> None:
    summary = "print one of a node's audit logs as JSON lines, decrypted if need be; the node may be running"
    command = commands.add_parser("print-audit", help=summary, description=summary, epilog=_EPILOG, allow_abbrev=False)
    command.add_argument("log", choices=("administration", "logins", "refusals", "data"), help="the log to print")
    _add_source_flags(command)
    command.set_defaults(verb=(".printing", "print_log"))


def _add_print_secret(commands: argparse._SubParsersAction[argparse.ArgumentParser]) -> None:
    summary = "print the one-time password or the CA's key that a node generated, decrypted if need be"
    command = commands.add_parser("print-secret", help=summary, description=summary, epilog=_EPILOG, allow_abbrev=False)
    command.add_argument("file", choices=("first-login", "tls/ca-key.pem"), help="its path in the data directory")
    _add_source_flags(command)
    command.set_defaults(verb=(".printing", "print_secret"))


def _add_reset_admin(commands: argparse._SubParsersAction[argparse.ArgumentParser]) -> None:
    summary = "give the user admin a new one-time password, through the data directory of any node"
    command = commands.add_parser("reset-admin", help=summary, description=summary, epilog=_EPILOG, allow_abbrev=False)
    command.add_argument("--enforce", action="store_true", help="also refuse all clients that have no grant")
    _add_source_flags(command)
    command.set_defaults(verb=(".reset_admin", "run"))


def _add_metadata(commands: argparse._SubParsersAction[argparse.ArgumentParser]) -> None:
    group = commands.add_parser("metadata", help="restore cluster metadata from a stopped node", allow_abbrev=False)
    actions = group.add_subparsers(title="commands", metavar="COMMAND", required=True)

    summary = "write a stopped node's last known topology and catalog back to an etcd restored from backup"
    command = actions.add_parser("write-back", help=summary, description=summary, epilog=_EPILOG, allow_abbrev=False)
    mode = command.add_mutually_exclusive_group()
    mode.add_argument("--dry-run", action="store_true", help="show what would be written (the default)")
    mode.add_argument("--yes", action="store_true", help="perform the write")
    command.add_argument(
        "--without",
        metavar="NODE",
        action="append",
        default=[],
        help="a lost node that cannot be checked for newer metadata; repeatable",
    )
    _add_source_flags(command)
    command.set_defaults(verb=(".metadata", "write_back"))


def _add_recover(commands: argparse._SubParsersAction[argparse.ArgumentParser]) -> None:
    summary = "recover from permanent loss of quorum; a last resort that may lose acknowledged writes"
    group = commands.add_parser("recover", help=summary, description=summary, allow_abbrev=False)
    actions = group.add_subparsers(title="commands", metavar="COMMAND", required=True)

    summary = "print the state of a stopped node's data directory as JSON; run it on every surviving node"
    command = actions.add_parser("survey", help=summary, description=summary, allow_abbrev=False)
    command.add_argument("--data", type=Path, metavar="DIR", required=True, help="the node's data directory")
    _add_key_flag(command)
    command.set_defaults(verb=(".recover", "survey"))

    summary = "compute a recovery plan from the surveys of all survivors and show what may be lost; changes nothing"
    command = actions.add_parser("plan", help=summary, description=summary, allow_abbrev=False)
    command.add_argument("surveys", type=Path, nargs="+", metavar="SURVEY", help="output file of `recover survey`")
    command.add_argument(
        "--lost",
        metavar="NODE[,...]",
        action="append",
        default=[],
        help="nodes whose data directories are permanently lost; repeatable",
    )
    command.add_argument(
        "--accept-empty-shards",
        metavar="SHARD[,...]",
        action="append",
        default=[],
        help="shards with no surviving replica, to be recreated empty; repeatable",
    )
    command.add_argument("--out", type=Path, metavar="FILE", help="save the plan to a file, which must not exist yet")
    command.add_argument(
        "-o", "--output", choices=("text", "json"), default="text", help="output format (default: text)"
    )
    command.set_defaults(verb=(".recover", "plan"))

    summary = "apply a recovery plan to a stopped node's data directory; safe to rerun"
    command = actions.add_parser("apply", help=summary, description=summary, allow_abbrev=False)
    command.add_argument("plan", type=Path, metavar="PLAN", help="file saved by `recover plan --out`")
    command.add_argument("--data", type=Path, metavar="DIR", required=True, help="the node's data directory")
    command.add_argument(
        "--yes-data-may-be-lost",
        dest="confirmed",
        action="store_true",
        help="apply the plan; otherwise it is only shown",
    )
    _add_key_flag(command)
    command.set_defaults(verb=(".recover", "apply"))

    summary = "make the site of a running standby node the primary, after the primary site is lost; safe to rerun"
    command = actions.add_parser("promote", help=summary, description=summary, allow_abbrev=False)
    command.add_argument("--data", type=Path, metavar="DIR", required=True, help="the node's data directory")
    command.add_argument(
        "--yes-data-may-be-lost",
        dest="confirmed",
        action="store_true",
        help="promote the site; otherwise only show what may be lost",
    )
    command.set_defaults(verb=(".promote", "run"))


def _add_key_flag(command: argparse.ArgumentParser) -> None:
    command.add_argument("--encryption-key-file", default="", metavar="FILE", help="the key of an encrypted node")


def _add_version(commands: argparse._SubParsersAction[argparse.ArgumentParser]) -> None:
    summary = "print the version"
    command = commands.add_parser("version", help=summary, description=summary, allow_abbrev=False)
    command.add_argument(
        "-o", "--output", choices=("text", "json"), default="text", help="output format (default: text)"
    )
    command.set_defaults(verb=(".version", "run"))


def _add_source_flags(command: argparse.ArgumentParser) -> None:
    """Add the flags that select configuration sources; `sources.load_config` reads them."""
    command.add_argument(
        "--config",
        type=Path,
        metavar="FILE",
        help="TOML configuration file (default: built-in defaults and environment)",
    )
    shortcuts = (
        ("--data", "DIR", "node.data_dir"),
        ("--host", "HOST", "http.host"),
        ("--port", "N", "http.port"),
        ("--processes", "N", "node.processes"),
        ("--join", "HOST:PORT[,...]", "cluster.join"),
        ("--join-token-file", "FILE", "cluster.join_token_file"),
        ("--encryption-key-file", "FILE", "encryption.key_file"),
        ("--log-format", "FORMAT", "log.format"),
        ("--log-level", "LEVEL", "log.level"),
    )
    for flag, metavar, setting in shortcuts:
        command.add_argument(flag, dest=f"set {setting}", metavar=metavar, help=f"short for --set {setting}={metavar}")
    command.add_argument("--process", type=int, metavar="K", help="act on process K of a machine with several")
    command.add_argument(
        "--set",
        dest="overrides",
        action="append",
        default=[],
        type=_override,
        metavar="SECTION.KEY=VALUE",
        help="override any setting; repeatable (separate list items with commas)",
    )


def _override(text: str) -> tuple[str, str]:
    name, equals, value = text.partition("=")
    if not equals:
        raise argparse.ArgumentTypeError(f"{text!r} is not SECTION.KEY=VALUE")
    return name.strip(), value
