"""`python -m themis_server.worker FD DATA [--encrypted]`: the fork server; FD is its control socket."""

from __future__ import annotations

import socket
import sys
from pathlib import Path
from typing import Final

from themis_server.observability.confidential import hide_user_data
from themis_server.query import engine
from themis_server.query.values.patterns import set_match_timeout
from themis_server.storage.binding import load_extension
from themis_server.worker.fork_server import ENCRYPTED, ForkServer
from themis_server.worker.process import run_worker

_RECURSION_LIMIT: Final = 10_000
"""Plans are walked recursively, and the parser accepts chains of 500 operators and 100 levels of nesting."""

if __name__ == "__main__":
    sys.setrecursionlimit(_RECURSION_LIMIT)
    set_match_timeout(None)  # a query that times out is killed with its process
    if ENCRYPTED in sys.argv[3:]:
        load_extension()
        hide_user_data()  # standard error is the node's log
    ForkServer(socket.socket(fileno=int(sys.argv[1])), lambda sock: run_worker(sock, engine, Path(sys.argv[2]))).run()
