"""Installs peers that are Python packages, outside the tree's own environment."""

from __future__ import annotations

import importlib
import sys
from collections.abc import Sequence
from pathlib import Path
from typing import Any

from benchmarks.peers.peer import install
from tools import tree


def imported(programs: Path, module: str, packages: Sequence[str]) -> Any:
    """Return a module, after installing its packages if needed; raises `PeerMissingError`."""
    folder = programs / module
    done, wanted = folder / "installed", " ".join([sys.implementation.cache_tag, *packages])
    if not done.exists() or done.read_text(encoding="utf-8") != wanted:
        folder.mkdir(parents=True, exist_ok=True)
        command = [str(tree.VENV / "bin" / "uv"), "pip", "install", "--python", sys.executable, "--target", str(folder)]
        install([*command, "--only-binary", ":all:", *packages], programs)
        done.write_text(wanted, encoding="utf-8")
    if str(folder) not in sys.path:
        sys.path.append(str(folder))  # last, so that the locked versions of shared packages win
    return importlib.import_module(module)
