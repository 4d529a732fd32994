"""Matches a data directory with the configured master key: unlocks an encrypted one, or converts a plaintext one.

A conversion replaces one file at a time, atomically, and tells the converted ones by their header:

    keyring.json     written first; a plaintext directory ignores it
    encrypting       created next; while it exists, an encrypted directory does not start
    node.json        gets the encrypted format, which older releases refuse; the conversion must now be finished
    the files        then `encrypting` is removed
"""

from __future__ import annotations

import shutil
from collections.abc import Callable, Iterator
from contextlib import closing, contextmanager
from pathlib import Path
from typing import Final

from themis_server.config import Encryption
from themis_server.replication import offline
from themis_server.replication.log import Log
from themis_server.replication.snapshot.recover import recover
from themis_server.security.data_files import create_file
from themis_server.security.data_keys import DataKeys
from themis_server.security.encrypted_files import data_key_number
from themis_server.security.keyring import KEYRING, Keyring
from themis_server.security.master_keys import EncryptionKeyError, load_master_keys
from themis_server.security.private_files import sync_directory, write_private
from themis_server.statemachine.commands.command import UnreadableEntry
from themis_server.storage.binding import PLAINTEXT, Binding, load_extension
from themis_server.storage.databases import dry_run, open_databases
from themis_server.storage.directory import (
    ENCRYPTED_FORMAT,
    DamagedDirectoryError,
    DataDirectory,
    DataDirectoryError,
    check_owner,
)
from themis_server.storage.errors import EngineError

CHECKPOINT_PREFIX: Final = "before-"
"""Rollback checkpoints are complete data directories inside the node's own."""
_MARKER: Final = "encrypting"
_PARTIAL_SUFFIX: Final = ".encrypting"
_CONVERTED: Final = ("raft", "data", "snapshots", "runs", "columns", "vectors", "words", "audit")
_DISPOSABLE: Final = ("queries", "spool", "sql-spill", "before.partial", "tls.partial")
_SINGLE_FILES: Final = ("history", "first-login", "tls/ca-key.pem", "tls/server.pem")
_HOW_TO_GIVE_A_KEY: Final = "--encryption-key-file, encryption.key_file or encryption.key_command"


def unlock(directory: DataDirectory, settings: Encryption, now_ms: int) -> tuple[Keyring | None, Binding]:
    """Return a directory's keyring, if it is encrypted, and the binding for its files.

    A new directory is given a keyring if a key is configured. Raises `DataDirectoryError`, having changed nothing.
    """
    path, stored = directory.path, directory.stored_format()
    if not settings.enabled:
        if stored == ENCRYPTED_FORMAT:
            raise DataDirectoryError(f"{path} is encrypted: give its master key with {_HOW_TO_GIVE_A_KEY}")
        return None, PLAINTEXT
    if stored is not None and stored != ENCRYPTED_FORMAT:
        current = path / "raft" / "CURRENT"
        with _as_directory_error(path):
            if current.exists() and data_key_number(current) is not None:
                raise DamagedDirectoryError(
                    f"{path / 'node.json'} is corrupt or an older copy: it has format {stored}, but the databases "
                    f"are encrypted, which is format {ENCRYPTED_FORMAT}"
                )
        raise DataDirectoryError(
            f"{path} is not encrypted, but a key is configured: convert it with `themis-server encrypt`, or start "
            "without the key"
        )
    if (path / _MARKER).exists():
        raise DataDirectoryError(f"{path} is only partly encrypted: run `themis-server encrypt` again to finish")
    with _as_directory_error(path):
        keyring = _keyring(path, settings, now_ms, is_new=stored is None)
        return keyring, Binding(keyring.keys)


def encrypt(path: Path, settings: Encryption, now_ms: int, output: Callable[[str], None]) -> None:
    """Encrypt the files of a stopped node. Idempotent, also after a crash; raises `DataDirectoryError`."""
    if not settings.enabled:
        raise DataDirectoryError(f"give the master key with {_HOW_TO_GIVE_A_KEY}; `themis-server keys new` creates one")
    check_owner(path)
    with closing(DataDirectory(path)) as directory, _as_directory_error(path):
        is_plaintext = directory.existing().format != ENCRYPTED_FORMAT
        if is_plaintext:
            with dry_run(path, PLAINTEXT) as databases:
                recover(*databases)
                for group in Log(databases.log).groups():
                    offline.read(databases.log, databases.state, group, directory.existing().raft_id)
        keyring = _keyring(path, settings, now_ms, is_new=is_plaintext)
        update_recovery_key(keyring, settings)
        if is_plaintext:
            # Replays the logs now: once encrypted, the pages that a power failure left unwritten could not be found.
            open_databases(path, PLAINTEXT).close()
        if not is_plaintext and not (path / _MARKER).exists():
            output(f"{path} is already encrypted.")
            return
        count = _convert(directory, keyring.keys)
    output(f"Encrypted {count} files in {path}. Start the node with the same key.")


def _keyring(path: Path, settings: Encryption, now_ms: int, *, is_new: bool) -> Keyring:
    load_extension()
    master_keys = load_master_keys(settings)
    if is_new:
        recovery = bytes.fromhex(settings.recovery_public_key) or None
        return Keyring.create(path / KEYRING, master_keys[-1], recovery, now_ms)
    return Keyring.unlock(path / KEYRING, *master_keys)


def update_recovery_key(keyring: Keyring, settings: Encryption) -> None:
    """Wrap the data keys for the configured recovery key, if that is a new one; raises `DataDirectoryError`."""
    recovery = bytes.fromhex(settings.recovery_public_key)
    if recovery and recovery != keyring.recovery_public_key:
        with _as_directory_error(keyring.path.parent):
            keyring.set_recovery_public_key(recovery)


def _convert(directory: DataDirectory, keys: DataKeys) -> int:
    """Convert a directory that has its keyring, and the checkpoints in it; return the number of files converted."""
    path, count = directory.path, 0
    write_private(path / _MARKER, b"")
    directory.raise_format(ENCRYPTED_FORMAT)
    for disposable in _DISPOSABLE:
        if (path / disposable).exists():
            shutil.rmtree(path / disposable)
    for name in _CONVERTED:
        if (path / name).exists():
            count += _convert_tree(path / name, keys)
    for name in _SINGLE_FILES:
        (path / f"{name}.partial").unlink(missing_ok=True)
        if (path / name).exists():
            count += _convert_file(path / name, keys)
            sync_directory((path / name).parent)
    for checkpoint in sorted(path.glob(f"{CHECKPOINT_PREFIX}*")):
        write_private(checkpoint / KEYRING, (path / KEYRING).read_bytes())
        with closing(DataDirectory(checkpoint)) as nested:
            count += _convert(nested, keys)
    sync_directory(path)
    (path / _MARKER).unlink()
    sync_directory(path)
    return count


def _convert_tree(folder: Path, keys: DataKeys) -> int:
    count = 0
    for partial in folder.glob(f"*{_PARTIAL_SUFFIX}"):
        partial.unlink()
    for file in sorted(folder.iterdir()):
        count += _convert_tree(file, keys) if file.is_dir() else _convert_file(file, keys)
    sync_directory(folder)
    return count


def _convert_file(file: Path, keys: DataKeys) -> int:
    if not file.stat().st_size or data_key_number(file) is not None:
        return 0
    partial = file.with_name(file.name + _PARTIAL_SUFFIX)
    partial.unlink(missing_ok=True)
    with create_file(partial, keys) as writer:
        for piece in PLAINTEXT.read_pieces(file):
            writer.write(piece)
        writer.sync()
    partial.replace(file)
    return 1


@contextmanager
def _as_directory_error(path: Path) -> Iterator[None]:
    try:
        yield
    except (EncryptionKeyError, EngineError, UnreadableEntry) as error:
        raise DataDirectoryError(str(error)) from error
    except OSError as error:
        raise DataDirectoryError(f"cannot encrypt {path}: {error}. Fix that, and run the command again") from error
