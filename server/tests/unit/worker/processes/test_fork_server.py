"""The end of the fork server."""

from __future__ import annotations

import subprocess
import sys

import pytest

pytestmark = pytest.mark.medium

_LATE_SIGCHLD = """
import signal, socket
from themis_server.worker.processes.fork_server import ForkServer

control, node = socket.socketpair()
node.close()
ForkServer(control, print).run()
signal.raise_signal(signal.SIGCHLD)
"""


def test_a_worker_that_dies_after_the_node_is_gone_leaves_no_traceback_in_the_log():
    ended = subprocess.run([sys.executable, "-c", _LATE_SIGCHLD], capture_output=True, text=True, check=True)
    assert ended.stderr == ""
