"""Asks before a command destroys something or locks somebody out."""

from __future__ import annotations

import argparse
import sys

from themis_server.cli.admin.client import AdminError


def add_yes_flag(command: argparse.ArgumentParser) -> argparse.ArgumentParser:
    """Give a command `--yes`, and return it."""
    command.add_argument("--yes", action="store_true", help="do not ask for confirmation")
    return command


def confirm(options: argparse.Namespace, question: str, *, scripts_need_yes: bool = True) -> None:
    """Raise `AdminError` unless the user agrees. With `scripts_need_yes`, also if there is no terminal to ask."""
    if options.yes:
        return
    if not sys.stdin.isatty():
        if scripts_need_yes:
            raise AdminError(f"{question} There is no terminal to ask; confirm with --yes")
        return
    print(f"{question} [y/N] ", end="", file=sys.stderr, flush=True)
    if sys.stdin.readline().strip().lower() not in ("y", "yes"):
        raise AdminError("nothing was changed")
