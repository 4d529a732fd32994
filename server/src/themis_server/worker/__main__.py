"""`python -m themis_server.worker FD DATA`: the nursery of a node, which speaks to socket FD and has directory DATA."""

from __future__ import annotations

import socket
import sys
from pathlib import Path
from typing import Final

from themis_server.query import engine
from themis_server.query.values.patterns import set_match_timeout
from themis_server.worker.fork_server import ForkServer
from themis_server.worker.process import run_worker

_CALLS_DEEP: Final = 10_000
"""Plans are walked by recursion: what the parser lets pass has up to 500 operators in a row and 100 levels."""

if __name__ == "__main__":
    sys.setrecursionlimit(_CALLS_DEEP)
    set_match_timeout(None)  # a query that takes too long is ended with its process
    ForkServer(socket.socket(fileno=int(sys.argv[1])), lambda sock: run_worker(sock, engine, Path(sys.argv[2]))).run()
