"""`themis-server print-audit` and `print-secret`: read files from a data directory, which may be encrypted."""

from __future__ import annotations

import argparse
import sys
from typing import Final

from themis_server.cli.output import print_text
from themis_server.cli.sources import load_config, load_node_config
from themis_server.config import Config, ConfigError
from themis_server.security.data_keys import DataKeys
from themis_server.security.keyring import KEYRING, Keyring
from themis_server.security.master_keys import EncryptionKeyError, load_master_keys
from themis_server.security.private_files import read_private
from themis_server.storage.directory import DataDirectoryError, is_encrypted

__all__ = ["print_log", "print_secret"]

_SECRETS: Final = {
    "first-login": "the password was used, or never made; `themis-server reset-admin` makes a new one",
    "tls/ca-key.pem": "this node has not generated a CA, or its key was moved away",
}
"""The files that `print-secret` prints, and why each may be missing."""
_EXIT_FAILURE: Final = 1


def print_log(arguments: argparse.Namespace) -> int:
    """Print the lines of one log, the oldest first. Changes nothing; the node may be running."""
    from themis_server.admin.audit.files import AuditFiles
    from themis_server.admin.audit.records import decode_line

    status = 0
    try:
        config = load_node_config(arguments)
        files = AuditFiles(config.node.data_path / "audit", arguments.log, _data_keys(config))
        for number in files.numbers():
            lines = files.read(number).split(b"\n")[:-1]
            events = [line for line in lines if decode_line(line) is not None]
            print_text("".join([f"{line.decode(errors='replace')}\n" for line in events]))
            if len(events) < len(lines):
                status = _fail(f"{files.name_of(number)} is damaged: lines that are not audit events were left out")
    except (ConfigError, DataDirectoryError, EncryptionKeyError, OSError) as error:
        return _fail(str(error))
    return status


def print_secret(arguments: argparse.Namespace) -> int:
    """Print a secret that the node generated. Changes nothing; the node may be running."""
    try:
        config = load_config(arguments).config
        secret = read_private(config.node.data_path / arguments.file, _data_keys(config))
    except FileNotFoundError as error:
        return _fail(f"there is no {error.filename}: {_SECRETS[arguments.file]}")
    except (ConfigError, DataDirectoryError, EncryptionKeyError, OSError) as error:
        return _fail(str(error))
    return print_text(secret.decode(errors="replace"))


def _data_keys(config: Config) -> DataKeys | None:
    path = config.node.data_path
    if not (path / "node.json").exists():
        raise DataDirectoryError(f"{path} is not the data directory of a node; name it with --data")
    if not is_encrypted(path):
        return None
    keys = load_master_keys(config.encryption)
    if not keys:
        raise EncryptionKeyError(f"{path} is encrypted: give its master key with --encryption-key-file")
    return Keyring.unlock(path / KEYRING, *keys).keys


def _fail(message: str) -> int:
    print(f"themis-server: {message}", file=sys.stderr)
    return _EXIT_FAILURE
