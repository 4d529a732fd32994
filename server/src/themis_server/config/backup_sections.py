"""The `[backup]` settings. The conventions of `sections` apply."""

from __future__ import annotations

import re
from pathlib import Path
from typing import Annotated, Final

from msgspec import Meta, Struct

from themis_server.config.cluster_sections import PATH
from themis_server.config.encryption_sections import Encryption, check_key_source

_DAY_S: Final = 86_400
S3_URL: Final = re.compile(r"s3://([A-Za-z0-9._-]+)(?:/([^?#]*))?")
"""A bucket and a prefix."""


class Backup(Struct, frozen=True, kw_only=True, forbid_unknown_fields=True):
    """Scheduled backups. Give all nodes the same settings; one of them takes each backup."""

    destination: Annotated[
        str,
        Meta(description="`s3://BUCKET/PREFIX`, or the absolute path of a folder that all nodes share. Empty: none."),
    ] = ""
    interval_s: Annotated[
        int,
        Meta(
            ge=1,
            le=366 * _DAY_S,
            description="Time between backups; they are incremental where possible, and skipped while nothing changes.",
        ),
    ] = 10
    full_interval_s: Annotated[int, Meta(ge=1, le=366 * _DAY_S, description="Time between full backups.")] = _DAY_S
    retention_s: Annotated[
        int,
        Meta(
            ge=0,
            le=36_600 * _DAY_S,
            description="How far back a restore can go. Older scheduled backups are deleted; 0 keeps all.",
        ),
    ] = 7 * _DAY_S
    key_file: Annotated[
        str,
        Meta(
            extra=PATH,
            description="File with the key that encrypts the backups, from `themis-server keys new`; not a master key. "
            "An encrypted node needs it, or key_command, for a schedule. It is read for each backup.",
        ),
    ] = ""
    key_command: Annotated[
        str, Meta(description="Instead of key_file: a command that prints the key, like encryption.key_command.")
    ] = ""
    key_command_timeout_s: Annotated[
        float, Meta(ge=0.1, le=3600, description="A backup fails if key_command takes longer.")
    ] = 30.0

    @property
    def has_key(self) -> bool:
        """Whether a backup key is configured."""
        return bool(self.key_file or self.key_command)


def check_backup(backup: Backup, encryption: Encryption, data_path: Path) -> list[str]:
    """Return the problems of the settings. The destination is not quoted, since a wrong one may hold a password."""
    problems = check_key_source("backup", backup.key_file, backup.key_command, data_path)
    is_folder = backup.destination.startswith("/")
    if backup.destination and not is_folder and not S3_URL.fullmatch(backup.destination):
        problems.append(
            "backup.destination: must be an absolute path or s3://BUCKET/PREFIX, without credentials or parameters"
        )
    if backup.destination and encryption.enabled and not backup.has_key:
        problems.append(
            "backup.key_file: is empty, but an encrypted node takes no plaintext backups; create a key with "
            "`themis-server keys new FILE`, and set backup.key_file or backup.key_command on every node"
        )
    if backup.key_file:
        key_file = Path(backup.key_file).resolve()
        if is_folder and key_file.is_relative_to(Path(backup.destination).resolve()):
            problems.append(
                f"backup.key_file: {backup.key_file} is inside backup.destination, so every copy of the backups would "
                "include their key; move it"
            )
        if encryption.key_file and key_file == Path(encryption.key_file).resolve():
            problems.append(
                "backup.key_file: is also encryption.key_file, so a new master key would lock the backups; create "
                "another key with `themis-server keys new FILE`"
            )
    return problems
