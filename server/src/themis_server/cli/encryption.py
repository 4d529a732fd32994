"""`themis-server keys new|check` and `themis-server encrypt`."""

from __future__ import annotations

import argparse
import sys
from pathlib import Path
from typing import Final

from themis_server.cli.output import print_text
from themis_server.cli.sources import load_node_config
from themis_server.clock import SystemClock
from themis_server.config import ConfigError
from themis_server.security.keyring import KEYRING, Keyring, WrongKeyError, public_key_of
from themis_server.security.master_keys import EncryptionKeyError, create_key_file, load_master_keys, read_key_file
from themis_server.storage.directory import DataDirectoryError, is_encrypted

__all__ = ["check_keys", "encrypt", "new_key"]

_EXIT_FAILURE: Final = 1

_CREATED: Final = """\
Wrote a new key to {file}. Keep a copy elsewhere: nobody can read an encrypted node without its key.

As a master key:     themis-server start --encryption-key-file {file}
As a backup key:     themis-admin backup create DESTINATION --backup-key-file {file}
As a cluster secret: copy it to every node, and set cluster.secret_file
As a recovery key:   move the file off this machine, and set
                     encryption.recovery_public_key = "{public_key}"
"""


def new_key(arguments: argparse.Namespace) -> int:
    """Write a new key to a file."""
    try:
        key = create_key_file(arguments.file)
    except EncryptionKeyError as error:
        return _fail(str(error))
    return print_text(_CREATED.format(file=arguments.file, public_key=public_key_of(key).hex()))


def check_keys(arguments: argparse.Namespace) -> int:
    """Try the master key and the recovery key on a node's keyring. Changes nothing; the node may be running."""
    try:
        config = load_node_config(arguments)
        if not is_encrypted(config.node.data_path):
            return _fail(f"{config.node.data_path} is not encrypted; `themis-server encrypt` converts it")
    except (ConfigError, DataDirectoryError) as error:
        return _fail(str(error))
    path, recovery_file = config.node.data_path / KEYRING, arguments.recovery_key_file
    if not config.encryption.enabled and recovery_file is None:
        return _fail("there is no key to check: give --encryption-key-file, --recovery-key-file or both")
    status = 0
    for is_recovery in (False, True):
        name = "recovery key" if is_recovery else "master key"
        try:
            if is_recovery:
                keys = [] if recovery_file is None else [read_key_file(recovery_file)]
            else:
                keys = load_master_keys(config.encryption)
            print_text(f"{name}: {_check_keys(path, keys, is_recovery=is_recovery) if keys else 'not given'}\n")
        except EncryptionKeyError as error:
            status = _fail(f"{name}: {error}")
    return status


def _check_keys(path: Path, keys: list[bytes], *, is_recovery: bool) -> str:
    try:
        keyring = Keyring.unlock(path, *keys)
    except WrongKeyError as error:
        if not is_recovery:
            raise
        why = "another recovery key, or the file is damaged" if error.has_recovery_key else "no recovery key"
        raise EncryptionKeyError(
            f"it does not unlock {path}: the node has {why}. To use this one, restart the node with "
            f'encryption.recovery_public_key = "{public_key_of(keys[0]).hex()}"'
        ) from error
    if keyring.is_recovering != is_recovery:
        raise EncryptionKeyError(f"it is the {'master' if is_recovery else 'recovery'} key of {path}")
    notes = [f"unlocks {len(keyring.keys.by_number)} data key(s)"]
    if len(keys) > 1 and keyring.is_master_key(keys[-1]):
        notes.append(f"it is the last of {len(keys)} keys, and the others can be removed")
    elif len(keys) > 1:
        notes.append(f"it is NOT the last of {len(keys)} keys: keep it until `encryption rotate master-key` succeeds")
    if keyring.recovery_public_key is None:
        notes.append("the node has no recovery key")
    return "; ".join(notes)


def encrypt(arguments: argparse.Namespace) -> int:
    """Encrypt the data directory of a stopped node."""
    try:
        config = load_node_config(arguments)
        from themis_server.node.storage import encryption

        encryption.encrypt(config.node.data_path, config.encryption, SystemClock().unix_ms(), _print_line)
    except (ConfigError, DataDirectoryError) as error:
        return _fail(str(error))
    return 0


def _print_line(line: str) -> None:
    print_text(line + "\n")


def _fail(message: str) -> int:
    print(f"themis-server: {message}", file=sys.stderr)
    return _EXIT_FAILURE
