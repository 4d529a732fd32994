"""The flags that give `themis-admin backup` its keys. The keys stay in this process: no node sees them."""

from __future__ import annotations

import argparse
import os
from pathlib import Path
from typing import Final

from themis_server.backup.encryption import BackupKey
from themis_server.backup.errors import BackupKeyError
from themis_server.cli.admin.client import AdminError
from themis_server.config.encryption_sections import is_command
from themis_server.quotes import strip_quotes
from themis_server.security.master_keys import EncryptionKeyError, read_key_file, run_key_command

_FILE_VARIABLE: Final = "THEMIS_BACKUP_KEY_FILE"
_COMMAND_VARIABLE: Final = "THEMIS_BACKUP_KEY_COMMAND"


def add_key_flags(command: argparse.ArgumentParser, *, is_reading: bool) -> None:
    """Add the flags; a command that only reads takes several keys."""
    repeatable = "; repeatable" if is_reading else ""
    for flag, metavar, what, variable in (
        ("--backup-key-file", "FILE", "backup key, from `themis-server keys new`", _FILE_VARIABLE),
        ("--backup-key-command", "COMMAND", "command that prints a backup key", _COMMAND_VARIABLE),
    ):
        command.add_argument(flag, metavar=metavar, action="append", help=f"{what}{repeatable} (default: {variable})")


def load_keys(options: argparse.Namespace) -> list[BackupKey]:
    """Return the keys that the flags name, or without flags the environment; raises `AdminError`."""
    files, commands = options.backup_key_file or [], options.backup_key_command or []
    if not files and not commands:
        files, commands = _from_environment(_FILE_VARIABLE), _from_environment(_COMMAND_VARIABLE)
    if not all(map(is_command, commands)):
        raise AdminError("--backup-key-command is not a command line; check its quotes")
    for file in files:
        if options.destination and Path(file).resolve().is_relative_to(Path(options.destination).resolve()):
            raise AdminError(f"{file} is inside the destination, so every copy of the backups has their key; move it")
    try:
        keys = [read_key_file(Path(file)) for file in files]
        keys += [run_key_command(command, "--backup-key-command", None) for command in commands]
    except EncryptionKeyError as error:
        raise AdminError(str(error)) from None
    return list(map(BackupKey, keys))


def with_remedy(error: BackupKeyError) -> str:
    """Return the message of an error, with what to do about it."""
    if error.key_id is None:
        return f"{error}; if you know that it was taken without a key, repeat the command without one"
    return f"{error}; give that key with --backup-key-file or --backup-key-command"


def _from_environment(variable: str) -> list[str]:
    value = strip_quotes(os.environ.get(variable, ""))
    return [value] if value else []
