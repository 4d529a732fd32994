"""The entry point of the fork server. Its arguments are `DATA [--encrypted]`."""

from __future__ import annotations

import sys
from pathlib import Path
from typing import Final

from themis_server.observability.confidential import hide_user_data
from themis_server.query import engine
from themis_server.query.values.patterns import set_match_timeout
from themis_server.storage.binding import load_extension
from themis_server.worker.process import run_worker
from themis_server.worker.processes.child_setup import attach
from themis_server.worker.processes.fork_server import ENCRYPTED, ForkServer

_RECURSION_LIMIT: Final = 10_000
"""Plans are walked recursively, and the parser accepts chains of 500 operators and 100 levels of nesting."""

if __name__ == "__main__":
    control, (data, *flags) = attach()
    sys.setrecursionlimit(_RECURSION_LIMIT)
    set_match_timeout(None)  # a query that times out is killed with its process
    if ENCRYPTED in flags:
        load_extension()
        hide_user_data()  # standard error is the node's log
    ForkServer(control, lambda sock: run_worker(sock, engine, Path(data))).run()
