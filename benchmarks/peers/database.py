"""The interface of a database in query comparisons, and a subprocess client for non-HTTP databases."""

from __future__ import annotations

import contextlib
import subprocess
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import Any, Final, Protocol

import msgspec

from benchmarks.load.queries import BenchmarkQuery
from benchmarks.process import CpuClock
from benchmarks.servers import ServerError

END: Final = "-- end of the answer --"
"""The line that ends an answer."""


class Database(Protocol):
    """A loaded database."""

    @property
    def name(self) -> str:
        """Its name in the results."""
        ...

    @property
    def pid(self) -> int:
        """The root of its process tree."""
        ...

    def ask(self, query: BenchmarkQuery) -> list[Any]:
        """Return all rows; raises `ServerError`."""
        ...


class Client:
    """A program that reads queries, and answers each with rows of JSON, a line each, and then `END`."""

    def __init__(self, process: subprocess.Popen[str], log: Path) -> None:
        self._process = process
        self._log = log
        self._clock = CpuClock([process.pid])

    def cpu_s(self) -> float:
        """Read the program's CPU clock. Only differences have meaning."""
        return self._clock.known_s()

    def ask(self, text: str) -> list[Any]:
        """Return the rows that the program answers; raises `ServerError` if it ends instead."""
        return list(self.rows(text))

    def rows(self, text: str) -> Iterator[Any]:
        """Like `ask`, lazily. All rows must be consumed."""
        assert self._process.stdin is not None
        assert self._process.stdout is not None
        with contextlib.suppress(BrokenPipeError):
            self._process.stdin.write(text)
            self._process.stdin.flush()
        for line in self._process.stdout:
            if line.rstrip("\n") == END:
                return
            yield msgspec.json.decode(line)
        raise ServerError(f"{Path(str(self._process.args[0])).name} failed:\n{self._log.read_text()[-1000:]}")  # type: ignore[index]


@contextlib.contextmanager
def client(command: Sequence[str], log: Path) -> Iterator[Client]:
    """Run a client program, with its standard error in `log`."""
    pipe = subprocess.PIPE
    with (
        log.open("wb") as errors,
        subprocess.Popen(command, stdin=pipe, stdout=pipe, stderr=errors, text=True) as process,
    ):
        try:
            yield Client(process, log)
        finally:
            process.kill()
