"""The `[backup]` settings. The conventions of `sections` apply."""

from __future__ import annotations

import re
from typing import Annotated, Final

from msgspec import Meta, Struct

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
        int, Meta(ge=1, le=366 * _DAY_S, description="Time between backups; they are incremental where possible.")
    ] = 60
    full_interval_s: Annotated[int, Meta(ge=1, le=366 * _DAY_S, description="Time between full backups.")] = _DAY_S
    retention_s: Annotated[
        int,
        Meta(
            ge=0,
            le=36_600 * _DAY_S,
            description="How far back a restore can go. Older backups at the destination are deleted; 0 keeps all.",
        ),
    ] = 7 * _DAY_S


def check_backup(backup: Backup) -> list[str]:
    """Return the problems of the settings. The destination is not quoted, since a wrong one may hold a password."""
    if not backup.destination or backup.destination.startswith("/") or S3_URL.fullmatch(backup.destination):
        return []
    return ["backup.destination: must be an absolute path or s3://BUCKET/PREFIX, without credentials or parameters"]
