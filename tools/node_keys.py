"""Master keys for the nodes that clusters, tests and benchmarks start on this machine."""

from __future__ import annotations

import contextlib
import os
import tempfile
from pathlib import Path
from typing import Final

from tools import tree

VARIABLE: Final = "TEST_ENCRYPTED"
"""Set to 1, it encrypts every such node. A variable, so that it reaches the programs that a test starts."""


def is_default() -> bool:
    """Whether new nodes are encrypted unless they ask otherwise."""
    return os.environ.get(VARIABLE) == "1"


def settings(folder: Path, name: str) -> dict[str, str]:
    """Return the settings that encrypt a node with the key NAME.key in `folder`, which is created if it is missing."""
    return {"encryption.key_file": str(_key_file(folder / f"{name}.key"))}


def default_settings() -> dict[str, str]:
    """Return the settings for a node outside any cluster. All share a key, so their data may be copied and kept."""
    return settings(tree.CACHE / "keys", "node") if is_default() else {}


def default_backup_keys() -> list[Path]:
    """Return the file of the backup key that nodes require if they are encrypted by default."""
    return [_key_file(tree.CACHE / "keys" / "backup.key")] if is_default() else []


def _key_file(path: Path) -> Path:
    # Imported late: cryptography is slow to load.
    from themis_server.security.master_keys import create_key_file

    if not path.exists():
        path.parent.mkdir(parents=True, exist_ok=True, mode=0o700)
        # If two processes race to create it, both get the winner's complete key.
        with tempfile.TemporaryDirectory(dir=path.parent) as draft, contextlib.suppress(FileExistsError):
            create_key_file(Path(draft, path.name))
            path.hardlink_to(Path(draft, path.name))
    return path
