"""Runs a real node for tests: a subprocess on a free port, with a temporary data directory."""

from __future__ import annotations

import json
import os
import shutil
import subprocess
import tempfile
import time
import weakref
from collections.abc import Mapping
from pathlib import Path
from typing import Final, Self

from themis._api.local_server import find_program
from themis.errors import ConfigurationError

__all__ = ["LocalNode"]

_START_S: Final = 60.0
_STOP_S: Final = 30.0
_POLL_S: Final = 0.02
_LOG_SHOWN: Final = 2000


class LocalNode:
    """A node that runs until `stop()` is called; also a context manager.

    It runs the executable named by THEMIS_SERVER, else the `themis-server` on the PATH or next to this Python.
    `THEMIS_*` environment variables are not passed on. Raises ConfigurationError if no executable is found or the node
    does not start.

    Args:
        settings: Server settings by name: {"limits.body_bytes_max": 1_000_000}.

    Attributes:
        url: The node's base URL.
    """

    url: str

    def __init__(self, settings: Mapping[str, object] | None = None) -> None:
        command = [find_program(), "start", "--port", "0", "--log-format", "json", "--log-level", "info"]
        for name, value in (settings or {}).items():
            command += ["--set", f"{name}={str(value).lower() if isinstance(value, bool) else value}"]
        folder = Path(tempfile.mkdtemp(prefix="themis-node-"))
        log = folder / "log"
        clean = {name: value for name, value in os.environ.items() if not name.startswith("THEMIS_")}
        try:
            with log.open("wb") as output:
                process = subprocess.Popen(
                    [*command, "--data", str(folder / "data")],
                    stdin=subprocess.DEVNULL, stdout=output, stderr=output, env=clean, cwd=folder,
                )  # fmt: skip
        except OSError as error:
            shutil.rmtree(folder, ignore_errors=True)
            raise ConfigurationError(f"{command[0]} cannot be run: {error.strerror}") from error
        # Also stops the node on garbage collection or interpreter exit.
        self._end = weakref.finalize(self, _stop, process, folder)
        try:
            self.url = _wait_until_ready(process, log)
        except BaseException:
            self._end()
            raise

    def stop(self) -> None:
        """Stop the node and delete its data."""
        self._end()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.stop()

    def __repr__(self) -> str:
        return f"<LocalNode {self.url}>"


def _wait_until_ready(process: subprocess.Popen[bytes], log: Path) -> str:
    """Wait for the node to log that it is ready, and return its URL."""
    deadline = time.monotonic() + _START_S
    while True:
        ended = process.poll() is not None
        text = log.read_text(encoding="utf-8", errors="replace")
        for line in text.splitlines():
            if '"node.ready"' in line and line.endswith("}"):
                url: str = json.loads(line)["endpoint"]
                return url
        if ended:
            raise ConfigurationError(f"the node did not start:\n{text[-_LOG_SHOWN:]}")
        if time.monotonic() > deadline:
            raise ConfigurationError(f"the node was not ready in {_START_S:.0f} s:\n{text[-_LOG_SHOWN:]}")
        time.sleep(_POLL_S)


def _stop(process: subprocess.Popen[bytes], folder: Path) -> None:
    process.terminate()
    try:
        process.wait(_STOP_S)
    except subprocess.TimeoutExpired:
        process.kill()
        process.wait()
    shutil.rmtree(folder, ignore_errors=True)
