"""The shell command that restores a scheduled backup, for an operator to copy."""

from __future__ import annotations

import shlex
from typing import Final

from msgspec.structs import replace

from themis_server.backup.schedule_state import TakenBackup
from themis_server.config import Backup

# A key command may contain a secret, so the shell asks for it.
KEY_COMMAND_FLAG: Final = (
    '--backup-key-command "${THEMIS_BACKUP_KEY_COMMAND:?set it to the backup.key_command of the nodes}"'
)


def restore_command(backup: TakenBackup, config: Backup, endpoint: str) -> str | None:
    """Return the command that restores a backup through `endpoint`; None if its destination is not known."""
    is_encrypted = bool(backup.key_id)
    if not backup.destination:
        backup, is_encrypted = replace(backup, destination=config.destination, key_file=config.key_file), config.has_key
    if not backup.destination:
        return None
    words = ["themis-admin", "backup", "restore", backup.destination, "--backup", backup.id, "--url", endpoint]
    if backup.key_file:
        return shlex.join([*words, "--backup-key-file", backup.key_file])
    return f"{shlex.join(words)} {KEY_COMMAND_FLAG}" if is_encrypted else shlex.join(words)
