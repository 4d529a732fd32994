"""Build hook that records the commit in the distribution, for `themis --version`."""

from __future__ import annotations

import shutil
import subprocess
import tempfile
from pathlib import Path
from typing import Any

from hatchling.builders.hooks.plugin.interface import BuildHookInterface

_COMMIT = "src/themis/commit.txt"


class CustomBuildHook(BuildHookInterface):  # type: ignore[type-arg]  # the parameter is the builder's own affair
    """Adds a file with the commit hash to the build."""

    def initialize(self, version: str, build_data: dict[str, Any]) -> None:
        """Get the commit from git; a source distribution already has the file."""
        root = Path(self.root)
        if version == "editable" or (root / _COMMIT).exists() or not (root.parent.parent / ".git").exists():
            return
        if shutil.which("git") is None:
            return
        command = ["git", "-C", str(root), "describe", "--always", "--abbrev=40", "--exclude=*", "--dirty"]
        # git reports nothing for a directory that it does not trust because another user owns it.
        commit = subprocess.run(command, capture_output=True, text=True, check=False).stdout
        self._made = tempfile.TemporaryDirectory(prefix="themis-python-")  # as long as this object lives
        written = Path(self._made.name, "commit.txt")
        written.write_text(commit, encoding="utf-8")
        build_data["force_include"][str(written)] = _COMMIT.removeprefix("src/" if self.target_name == "wheel" else "")
