"""Reads the secrets that an operator provides in files: the cluster secret and the first admin password."""

from __future__ import annotations

import hmac
import re
from pathlib import Path
from typing import Final

from themis_server.security.text_files import read_normalized
from themis_server.security.tokens import token_hash

_SECRET: Final = re.compile(r"[!-~]{32,512}")
_PASSWORD: Final = re.compile(r".{8,1024}")


class SecretFileError(Exception):
    """A file holds no usable secret. The message repeats nothing of its content."""


def read_cluster_secret(file: str | Path) -> str:
    """Return the cluster secret in a file; raises `SecretFileError`."""
    secret = _read(file).strip()
    if not _SECRET.fullmatch(secret):
        raise SecretFileError(
            f"{file} must hold 32 to 512 ASCII characters without spaces; create it with `themis-server keys new FILE`"
        )
    return secret


def is_cluster_secret(given: str, file: str | Path) -> bool:
    """Compare in constant time. The file is read each time, so a new secret needs no restart."""
    return hmac.compare_digest(token_hash(given), token_hash(read_cluster_secret(file)))


def read_password(file: str | Path) -> str:
    """Return the password in a file, without surrounding whitespace; raises `SecretFileError`."""
    password = _read(file).strip()
    if not _PASSWORD.fullmatch(password):
        raise SecretFileError(f"{file} must hold one line of 8 to 1024 characters")
    return password


def _read(file: str | Path) -> str:
    try:
        return read_normalized(Path(file)).decode()
    except OSError as error:
        raise SecretFileError(f"{file} cannot be read: {error.strerror}") from error
    except UnicodeDecodeError:
        raise SecretFileError(f"{file} is not UTF-8 text") from None
