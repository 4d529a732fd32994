"""Runs a program in a pseudo-terminal, to test interactive input and output."""

from __future__ import annotations

import fcntl
import os
import re
import struct
import subprocess
import sys
import termios
import threading
import time
from collections.abc import Mapping, Sequence
from typing import Self

__all__ = ["CTRL_C", "CTRL_D", "ENTER", "TAB", "Terminal"]

ENTER, TAB, CTRL_C, CTRL_D = "\r", "\t", "\x03", "\x04"

_DEADLINE_S = 60.0
# The session of the program gets the terminal, so that Ctrl-C reaches it.
_LAUNCH = "import fcntl, os, sys, termios; fcntl.ioctl(0, termios.TIOCSCTTY, 0); os.execv(sys.argv[1], sys.argv[1:])"
_CONTROL = re.compile(r"\x1b(?:\[[0-9;?]*[A-Za-z]|\][^\x07]*\x07|[=>78])")


class Terminal:
    """Runs a program, types, and reads what it writes. A context manager, which ends it.

    Args:
        command: The program and its arguments.
        columns: How wide the terminal is.
        lines: How high it is.
        environment: Variables beside those of the test.
    """

    def __init__(
        self,
        command: Sequence[str],
        *,
        columns: int = 80,
        lines: int = 24,
        environment: Mapping[str, str] | None = None,
    ) -> None:
        self._master, slave = os.openpty()
        fcntl.ioctl(slave, termios.TIOCSWINSZ, struct.pack("HHHH", lines, columns, 0, 0))
        # Disable cursor position requests, which this terminal does not respond to.
        variables = {**os.environ, "TERM": "xterm", "PROMPT_TOOLKIT_NO_CPR": "1", **(environment or {})}
        self.process = subprocess.Popen(
            [sys.executable, "-c", _LAUNCH, *command],
            stdin=slave,
            stdout=slave,
            stderr=slave,
            env=variables,
            start_new_session=True,
        )
        os.close(slave)
        self._written = bytearray()
        self._seen = 0
        self._reader = threading.Thread(target=self._read, daemon=True)
        self._reader.start()

    def _read(self) -> None:
        while True:
            try:
                data = os.read(self._master, 65536)
            except OSError:  # the program has ended
                return
            self._written += data

    @property
    def raw(self) -> str:
        """Everything that the terminal got, as it got it."""
        return self._written.decode("utf-8", "replace")

    def type(self, text: str) -> None:
        """Press keys."""
        os.write(self._master, text.encode())

    def wait_for(self, pattern: str) -> str:
        """Wait until the program writes something that was not waited for yet; returns what it wrote up to there."""
        deadline = time.monotonic() + _DEADLINE_S
        while True:
            has_ended = not self._reader.is_alive()
            text = _CONTROL.sub("", self.raw).replace("\r", "")
            found = re.search(pattern, text[self._seen :], re.MULTILINE)
            if found is not None:
                before = text[self._seen : self._seen + found.end()]
                self._seen += found.end()
                return before
            assert not has_ended, f"it ended without {pattern!r}: {text[self._seen :]!r}"
            assert time.monotonic() < deadline, f"no {pattern!r} in {text[self._seen :]!r}"
            time.sleep(0.01)

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        if self.process.poll() is None:
            self.process.kill()
        self.process.wait(_DEADLINE_S)
        os.close(self._master)
