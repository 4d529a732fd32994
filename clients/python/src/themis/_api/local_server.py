"""Finds `themis-server`, and uses the node of a data directory through its command `attach`."""

from __future__ import annotations

import os
import shutil
import subprocess
import sys
from pathlib import Path
from typing import Final

from themis.errors import ConfigurationError

__all__ = ["Attachment", "find_program"]

_PROGRAM: Final = "themis-server"
_VARIABLE: Final = "THEMIS_SERVER"


class Attachment:
    """Keeps the node of a directory running, until `detach` or the end of this process. Raises ConfigurationError.

    Attributes:
        url: The node's base URL.
    """

    def __init__(self, directory: Path) -> None:
        command, pipe = [find_program(), "attach", f"--data={directory}"], subprocess.PIPE
        self._owner = os.getpid()
        try:
            self._process = process = subprocess.Popen(command, stdin=pipe, stdout=pipe, stderr=pipe, text=True)
        except OSError as error:
            raise ConfigurationError(f"{command[0]} cannot be run: {error.strerror}") from error
        assert process.stdout is not None
        try:
            self.url: str = process.stdout.readline().strip()
        except BaseException:
            process.kill()
            process.communicate()
            raise
        if not self.url:
            message = process.communicate()[1].strip()
            if "invalid choice: 'attach'" in message:
                message = f"connecting to a directory needs {_PROGRAM} 0.7 or later: upgrade {command[0]}"
            raise ConfigurationError(message or f"{command[0]} ended with the code {process.returncode}")

    def detach(self) -> None:
        """Stop using the node. The last user waits until it has stopped."""
        if os.getpid() == self._owner:  # a forked child must not end its parent's use
            self._process.communicate("\n")


def find_program() -> str:
    """Return THEMIS_SERVER, else the program on the PATH or next to this Python. Raises ConfigurationError."""
    named = os.environ.get(_VARIABLE)
    if named:
        found = shutil.which(named)
        if found is None:
            raise ConfigurationError(f"{_VARIABLE} is {named!r}, which is not an executable")
        return found
    found = shutil.which(_PROGRAM) or shutil.which(_PROGRAM, path=str(Path(sys.executable).parent))
    if found is None:
        raise ConfigurationError(
            f"{_PROGRAM} was not found: install it (`pip install {_PROGRAM}`) or set {_VARIABLE} to its path"
        )
    return found
