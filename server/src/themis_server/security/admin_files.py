"""The files in a data directory through which its owner becomes the cluster's admin."""

from __future__ import annotations

from pathlib import Path
from typing import Final

__all__ = ["ADMIN", "AdminFiles"]

ADMIN: Final = "admin"


class AdminFiles:
    """The one-time password, and the requests for a new one. Those are empty, so the node need not own them."""

    def __init__(self, data_path: Path) -> None:
        self.password = data_path / "first-login"
        self.reset = data_path / "reset-admin"
        self.reset_and_enforce = data_path / "reset-admin-and-enforce"
