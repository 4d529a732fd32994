"""The errors of backup files and their storage."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final

NAME_TAKEN: Final = "the cluster already has"
"""How the refusal of a restore without --overwrite begins. The command adds the exact remedies to it."""
_LISTED_MAX: Final = 10


def listed(names: Sequence[str]) -> str:
    """Return the first few of some names, for a message."""
    more = f" and {len(names) - _LISTED_MAX} more" if len(names) > _LISTED_MAX else ""
    return ", ".join(names[:_LISTED_MAX]) + more


class BackupError(Exception):
    """A backup cannot be read or written. The message is for the operator, and has no secrets."""


class DamagedBackupError(BackupError):
    """A file of a backup is missing, or is not as it was written."""


class StorageError(BackupError):
    """The storage did not carry out a request. That says nothing about the files in it."""


class StorageUnavailableError(StorageError):
    """The storage is unreachable or throttles requests, also after retries."""


class AccessDeniedError(StorageError):
    """The credentials lack the permission for a request."""


class BackupKeyError(BackupError):
    """A backup needs a key that was not given, or is not encrypted although one was."""

    def __init__(self, message: str, key_id: str | None) -> None:
        super().__init__(message)
        self.key_id = key_id
        """Of the key that it needs; None if it is not encrypted."""
