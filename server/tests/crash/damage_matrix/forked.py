"""Real server processes that skip the imports, which are most of the cost of a start."""

from __future__ import annotations

import multiprocessing
import os
import sys
from pathlib import Path

from server.tests.process import Node
from themis_server.cli import main
from tools.cluster import process
from tools.waiting import wait_for

_CONTEXT = multiprocessing.get_context("forkserver")
_CONTEXT.set_forkserver_preload(["themis_server.main", "themis_server.cli.start", "pytest", __name__])


def _serve(arguments: list[str], environment: dict[str, str], log: Path) -> None:
    os.setsid()
    os.environ.clear()
    os.environ.update(environment)
    with log.open("ab") as output:
        for stream in (1, 2):
            os.dup2(output.fileno(), stream)
    sys.exit(main(arguments))


class _ForkedProcess:
    """What `Node` uses of a `Popen`."""

    def __init__(self, arguments: list[str], environment: dict[str, str], log: Path) -> None:
        self._process = _CONTEXT.Process(target=_serve, args=(arguments, environment, log))
        self._process.start()
        self.pid = self._process.pid
        wait_for(self._has_session, "the node to have a process group")

    def _has_session(self) -> bool:
        try:
            return os.getpgid(self.pid) == self.pid
        except ProcessLookupError:
            return True

    def poll(self) -> int | None:
        return self._process.exitcode

    def wait(self, timeout_s: float | None = None) -> int:
        self._process.join(timeout_s)
        assert self._process.exitcode is not None, "the node still runs"
        return self._process.exitcode


class ForkedNode(Node):
    """A node of the release that this interpreter has installed."""

    def _launch(self, command: list[str], environment: dict[str, str]) -> _ForkedProcess:
        forked = _ForkedProcess(command[1:], environment, self.log)
        process.record(self._launched, forked.pid)
        return forked
