"""Creates and loads master, recovery and backup keys. All are 32 random bytes, written as base64 or hex."""

from __future__ import annotations

import base64
import os
import re
import secrets
import shlex
import subprocess
from pathlib import Path
from typing import Final

from themis_server.config import Encryption
from themis_server.config.encryption_sections import is_key
from themis_server.portability import sync_file
from themis_server.security.data_keys import KEY_BYTES
from themis_server.security.private_files import sync_directory
from themis_server.security.text_files import normalize, read_normalized

__all__ = ["EncryptionKeyError", "create_key_file", "load_master_keys", "read_key_file", "run_key_command"]

_FILE_BYTES_MAX: Final = 1024
_KEY: Final = re.compile(rb"[0-9a-fA-F]{64}|[A-Za-z0-9+/]{43}=")
"""It needs no separator: a key may be appended to a file that lacks its final line break."""


class EncryptionKeyError(Exception):
    """A key is missing, malformed or wrong; the message says what to do, and never contains the key."""


def create_key_file(path: Path) -> bytes:
    """Write a new key durably to a new file with mode 0600, and return it; raises `EncryptionKeyError`."""
    key = secrets.token_bytes(KEY_BYTES)
    try:
        with open(os.open(path, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600), "wb") as stream:
            stream.write(base64.b64encode(key) + b"\n")
            stream.flush()
            sync_file(stream.fileno())
        sync_directory(path.parent)
    except FileExistsError as error:
        raise EncryptionKeyError(f"{path} exists, and data may depend on it; choose another name") from error
    except OSError as error:
        raise EncryptionKeyError(f"cannot write {path}: {error.strerror}") from error
    return key


def load_master_keys(settings: Encryption) -> list[bytes]:
    """Return the configured keys, the newest last; there are two during a rotation. Raises `EncryptionKeyError`."""
    if settings.key_file:
        return _parse(_read(Path(settings.key_file)), settings.key_file)
    if settings.key_command:
        return _parse(*_run(settings.key_command, "encryption.key_command", settings.key_command_timeout_s))
    return []


def read_key_file(path: Path) -> bytes:
    """Return the key in a file; raises `EncryptionKeyError`."""
    return _parse_one(_read(path), str(path))


def run_key_command(command_line: str, setting: str, timeout_s: float | None) -> bytes:
    """Return the key that a command prints; `setting` names it in an `EncryptionKeyError`."""
    return _parse_one(*_run(command_line, setting, timeout_s))


def _read(path: Path) -> bytes:
    try:
        if path.is_file() and path.stat().st_size > _FILE_BYTES_MAX:
            raise EncryptionKeyError(f"{path} is not a key file: it has more than {_FILE_BYTES_MAX} bytes")
        return read_normalized(path)
    except OSError as error:
        if is_key(str(path)):
            raise EncryptionKeyError("a key was given in place of a key file; give the path of a file") from None
        raise EncryptionKeyError(f"cannot read the key file {path}: {error.strerror}") from error


def _run(command_line: str, setting: str, timeout_s: float | None) -> tuple[bytes, str]:
    """Return a command's output, and what to call it in a message."""
    command = shlex.split(command_line)
    name = f"{setting} ({command[0]})"  # its arguments do not belong in a log
    try:
        done = subprocess.run(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, timeout=timeout_s, check=False)
    except OSError as error:
        if is_key(command[0]):
            raise EncryptionKeyError(f"{setting} is a key; give a command that prints it") from None
        raise EncryptionKeyError(f"cannot run {name}: {error.strerror}") from None
    except subprocess.TimeoutExpired:
        raise EncryptionKeyError(
            f"{name} did not finish within {setting}_timeout_s = {timeout_s:g}; check the key service"
        ) from None
    if done.returncode != 0:
        raise EncryptionKeyError(f"{name} failed with exit code {done.returncode}; see its messages above")
    return normalize(done.stdout), f"the output of {name}"


def _parse(text: bytes, source: str) -> list[bytes]:
    if not text.strip():
        raise EncryptionKeyError(f"{source} is empty; it must hold a key, such as `themis-server keys new` writes")
    found = _KEY.findall(text)
    if not found or _KEY.sub(b"", text).strip():
        raise EncryptionKeyError(
            f"{source} is not a key of {KEY_BYTES} bytes in base64 or hex, such as `themis-server keys new` writes"
        )
    return [base64.b64decode(key) if key.endswith(b"=") else bytes.fromhex(key.decode()) for key in found]


def _parse_one(text: bytes, source: str) -> bytes:
    key, *others = _parse(text, source)
    if others:
        raise EncryptionKeyError(f"{source} holds {len(others) + 1} keys; give only one")
    return key
