"""The command that restores a scheduled backup means the same to a shell and to `themis-admin`."""

from __future__ import annotations

import subprocess

from themis_server.backup.restore_command import restore_command
from themis_server.backup.schedule_state import TakenBackup
from themis_server.config import Backup

ID = "20261223T130000.125Z-1a2b3c4d"
ENDPOINT = "http://[::1]:8080"


def _arguments(backup: TakenBackup, config: Backup, **environment: str) -> list[str] | str:
    """Return what a shell passes to the command, or its complaint."""
    command = restore_command(backup, config, ENDPOINT).replace("themis-admin", "printf '%s\\0'", 1)
    done = subprocess.run(["/bin/sh", "-c", command], env=environment, capture_output=True, text=True, check=False)
    return done.stderr or done.stdout.split("\0")[:-1]


def test_a_backup_is_restored_from_where_and_with_the_key_that_it_was_taken() -> None:
    folder, key = "/back ups/it's $(echo x) `y` *;\n", '/keys/"ü" $HOME'
    taken = TakenBackup(ID, 0, True, 1, folder, "key-id", key)

    assert _arguments(taken, Backup(destination="/moved")) == [
        *("backup", "restore", folder, "--backup", ID, "--url", ENDPOINT),
        *("--backup-key-file", key),
    ]


def test_a_key_command_is_not_disclosed() -> None:
    taken, config = TakenBackup(ID, 0, True, 1, "s3://b/p", "key-id"), Backup(key_command="vault --token secret")

    assert "secret" not in restore_command(taken, config, ENDPOINT)
    assert "backup.key_command" in _arguments(taken, config)
    assert _arguments(taken, config, THEMIS_BACKUP_KEY_COMMAND="cat key")[-2:] == ["--backup-key-command", "cat key"]


def test_a_backup_that_an_older_node_has_listed_is_taken_to_be_at_the_current_destination() -> None:
    taken = TakenBackup(ID, 0, True, 1)

    assert _arguments(taken, Backup(destination="/b"))[2:] == ["/b", "--backup", ID, "--url", ENDPOINT]
    assert restore_command(taken, Backup(), ENDPOINT) is None
