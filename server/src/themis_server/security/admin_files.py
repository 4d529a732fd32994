"""The files in a data directory through which its owner becomes the cluster's admin."""

from __future__ import annotations

import shlex
from pathlib import Path
from typing import Final

from themis_server.config import Config

__all__ = ["ADMIN", "AdminFiles", "password_command"]

ADMIN: Final = "admin"


class AdminFiles:
    """The one-time password, and the requests for a new one. Those are empty, so the node need not own them."""

    def __init__(self, data_path: Path) -> None:
        self.password = data_path / "first-login"
        self.reset = data_path / "reset-admin"
        self.reset_and_enforce = data_path / "reset-admin-and-enforce"


def password_command(config: Config, *, is_encrypted: bool) -> str:
    """Return the shell command that prints the one-time password. It holds no secret."""
    data_path, key_file = config.node.data_path, config.encryption.key_file
    if not is_encrypted:
        return shlex.join(["cat", str(AdminFiles(data_path).password)])
    key = ["--encryption-key-file", key_file] if key_file else ["--config", "FILE_WITH_THE_KEY_SETTING"]
    return shlex.join(["themis-server", "print-secret", "first-login", "--data", str(data_path), *key])
