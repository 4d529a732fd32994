"""The entry point of the fork server of SQL processes."""

from __future__ import annotations

from themis_server.sql.engine.main_loop import prepare, serve
from themis_server.worker.processes.child_setup import attach
from themis_server.worker.processes.fork_server import ForkServer

if __name__ == "__main__":
    control, _ = attach()
    database = prepare()
    ForkServer(control, lambda sock: serve(sock, database)).run()
