"""The first step of every process that `launcher` starts. It is apart so that they need not import asyncio."""

from __future__ import annotations

import resource
import signal
import socket
import sys

from themis_server.portability import die_with, lower_priority, raise_oom_score


def attach() -> tuple[socket.socket, list[str]]:
    """Make this process yield to its node and end with it; return the socket to the node, and the arguments."""
    node, descriptor, *arguments = sys.argv[1:]
    die_with(int(node))
    lower_priority()
    raise_oom_score()
    resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
    # A service manager signals all processes, but a node that is stopping still finishes its requests.
    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, signal.SIG_IGN)
    return socket.socket(fileno=int(descriptor)), arguments
