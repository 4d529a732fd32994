"""`themis-server recover survey|plan|apply`: offline recovery after a permanent loss of quorum."""

from __future__ import annotations

import argparse
import sys
from collections.abc import Iterable
from datetime import UTC, datetime
from pathlib import Path
from typing import TYPE_CHECKING, Final

from themis_server.cli.output import format_table, print_text
from themis_server.cli.sources import load_config
from themis_server.config import ConfigError, Encryption

if TYPE_CHECKING:
    from themis_server.metadata.recovery.quorum_loss import GroupPlan, Plan

__all__ = ["apply", "plan", "survey"]

_EXIT_FAILURE: Final = 1
_HEADERS: Final = (
    "GROUP",
    "ACTION",
    "VOTERS",
    "GONE",
    "SOURCE NODE",
    "LAST ENTRY",
    "LAST WRITE",
    "UNDECIDED",
    "DISCARDED",
)
_CONFIRM: Final = "--yes-data-may-be-lost"


def survey(arguments: argparse.Namespace) -> int:
    """Print the state of a stopped node's data directory as JSON."""
    from themis_server.metadata.recovery import quorum_loss as decisions
    from themis_server.node.recovery import quorum_loss as recovery

    try:
        found = recovery.survey(arguments.data, _encryption(arguments))
    except decisions.RecoveryRefused as error:
        return _fail(str(error))
    return print_text(decisions.encode(found).decode())


def plan(arguments: argparse.Namespace) -> int:
    """Compute and print a recovery plan from the surveys; save it with --out."""
    from themis_server.metadata.recovery import quorum_loss as decisions

    try:
        surveys = [decisions.decode(_read_file(file), decisions.Survey, str(file)) for file in arguments.surveys]
        new_plan = decisions.make_plan(surveys, _names(arguments.lost), _names(arguments.accept_empty_shards))
        if arguments.out is not None:
            _write_new_file(arguments.out, decisions.encode(new_plan))
    except decisions.RecoveryRefused as error:
        return _fail(str(error))
    if arguments.output == "json":
        return print_text(decisions.encode(new_plan).decode())
    hint = f"The plan is saved in {arguments.out}" if arguments.out is not None else "Use --out FILE to save the plan"
    return print_text(f"{_format_plan(new_plan)}\nNothing was changed. {hint}.\n")


def apply(arguments: argparse.Namespace) -> int:
    """Apply a plan to a stopped node's data directory; without the confirmation flag, only print it."""
    from themis_server.metadata.recovery import quorum_loss as decisions
    from themis_server.node.recovery import quorum_loss as recovery

    try:
        saved_plan = decisions.decode(_read_file(arguments.plan), decisions.Plan, str(arguments.plan))
        if not arguments.confirmed:
            saved_plan.check()
            print_text(_format_plan(saved_plan))
            return _fail(f"nothing was changed: back up the directory, then pass {_CONFIRM} to apply this plan")
        recovery.apply(arguments.data, saved_plan, _print_line, _encryption(arguments))
    except decisions.RecoveryRefused as error:
        return _fail(str(error))
    return 0


def _encryption(arguments: argparse.Namespace) -> Encryption:
    """Return the key of the flag, or else that of the node's settings. Raises `RecoveryRefused`."""
    from themis_server.metadata.recovery.quorum_loss import RecoveryRefused
    from themis_server.storage.directory import DataDirectoryError, is_encrypted

    try:
        if arguments.encryption_key_file or not is_encrypted(arguments.data):
            return Encryption(key_file=arguments.encryption_key_file)
        return load_config(argparse.Namespace(config=None, process=None, overrides={})).config.encryption
    except DataDirectoryError:
        return Encryption()  # opening the directory reports it
    except ConfigError as error:
        raise RecoveryRefused(f"{error}\nCorrect the node's settings, or pass --encryption-key-file") from error


def _format_plan(plan: Plan) -> str:
    lines = [format_table(_HEADERS, map(_row, plan.groups)), ""]
    missing: dict[str, list[str]] = {}
    for group in plan.groups:
        if group.missing:
            missing.setdefault(group.missing, []).append(group.name)
    lines += [f"Possible data loss in {', '.join(names)}: {what}." for what, names in missing.items()]
    if any(group.undecided for group in plan.groups):
        lines.append("UNDECIDED entries are not known to have been committed: they take effect, acknowledged or not.")
    survivors = ", ".join(survivor.node_id for survivor in plan.survivors)
    lines.append(f"Plan {plan.plan_id} for cluster {plan.cluster}, to be applied to: {survivors}.")
    if plan.topology is not None:
        lines.append(
            f"Permanently removed from the cluster: {', '.join(plan.lost)}. The epoch becomes {plan.topology.epoch}."
        )
    else:
        lines.append("The metadata is intact: the topology is unchanged.")
    return "\n".join(lines) + "\n"


def _row(group: GroupPlan) -> tuple[str, ...]:
    from themis_server.statemachine import version

    rebuilt = group.action == "rebuilt"
    written = datetime.fromtimestamp(version.to_unix_ms(group.last_version) / 1000, UTC)
    return (
        group.name,
        group.action,
        ", ".join(group.voters) or "-",
        ", ".join(group.gone) or "-",
        group.node or "-",
        f"{group.last_index} (term {group.last_term})" if rebuilt else "-",
        f"{written:%Y-%m-%dT%H:%M:%S}Z" if rebuilt and group.last_version else "-",
        str(group.undecided) if rebuilt else "-",
        ", ".join(group.discarded) or "-",
    )


def _names(lists: Iterable[str]) -> frozenset[str]:
    return frozenset(name.strip() for names in lists for name in names.split(",") if name.strip())


def _read_file(file: Path) -> bytes:
    from themis_server.metadata.recovery.quorum_loss import RecoveryRefused

    try:
        return file.read_bytes()
    except OSError as error:
        raise RecoveryRefused(f"{file} cannot be read: {error.strerror}") from error


def _write_new_file(file: Path, content: bytes) -> None:
    from themis_server.metadata.recovery.quorum_loss import RecoveryRefused

    try:
        with file.open("xb") as stream:
            stream.write(content)
    except OSError as error:
        raise RecoveryRefused(f"{file} cannot be written: {error.strerror}") from error


def _print_line(line: str) -> None:
    print_text(line + "\n")


def _fail(message: str) -> int:
    print(f"themis-server: {message}", file=sys.stderr)
    return _EXIT_FAILURE
