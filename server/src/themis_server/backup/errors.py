"""The error of backup files and their storage."""

from __future__ import annotations


class BackupError(Exception):
    """A backup cannot be read or written. The message is for the operator, and has no secrets."""


class DamagedBackupError(BackupError):
    """A file of a backup is missing, or is not as it was written."""
