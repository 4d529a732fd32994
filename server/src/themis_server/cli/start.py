"""`themis-server start`."""

from __future__ import annotations

import argparse
import gc
import os
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from importlib import import_module

from themis_server.cli.attach import stop_when_unused
from themis_server.cli.sources import load_config
from themis_server.cli.systemd import SUPERVISOR_FD
from themis_server.config import ConfigError, Node
from themis_server.config.processes import stored_processes
from themis_server.errors import StartRefusedError
from themis_server.ids import process_label, process_name
from themis_server.security.preflight import check_tls_files
from themis_server.worker.processes.launcher import ONE_BLAS_THREAD

__all__ = ["run"]

_EXIT_FAILURE = 1
_CA_FILE = "SSL_CERT_FILE"
# Requests create few reference cycles; the default of 700 would run the collector every 20 requests.
_GC_THRESHOLDS = (20_000, 20, 50)


def run(arguments: argparse.Namespace) -> int:
    """Start a node, or the processes of a machine, and return its exit code when it has stopped."""
    try:
        if arguments.process is not None and SUPERVISOR_FD not in os.environ:
            raise StartRefusedError("--process: the processes of a machine start together; use --processes N")
        loaded = load_config(arguments)
        notes = (*loaded.notes, *check_tls_files(loaded.config))
        if arguments.process is None:
            _check_stored_processes(loaded.config.node)
        if loaded.config.node.processes > 1:
            from themis_server.cli import machine

            return machine.run(arguments, loaded)
        stop_when_unused(loaded.config.node.data_path)
        # Importing the node is slow, so configuration errors are reported first.
        with _importing_the_node():
            from themis_server.main import run as run_node

        return run_node(loaded.config, notes, reload_config=lambda: load_config(arguments).config)
    except (ConfigError, StartRefusedError) as error:
        print(f"themis-server: the node does not start\n{error}", file=sys.stderr)
        return _EXIT_FAILURE


@contextmanager
def _importing_the_node() -> Iterator[None]:
    """Spare the imports the work that a node does not need."""
    for name, value in ONE_BLAS_THREAD.items():  # further threads would spin, from the import of NumPy on
        os.environ.setdefault(name, value)
    gc.disable()  # modules live as long as the process
    try:
        _import_aiohttp()
        yield
    finally:
        gc.freeze()
        gc.set_threshold(*_GC_THRESHOLDS)
        gc.enable()


def _import_aiohttp() -> None:
    """Keep it from parsing the system's CAs for its default TLS context. The node's requests bring their own."""
    configured = os.environ.get(_CA_FILE)
    os.environ[_CA_FILE] = os.devnull
    try:
        import_module("aiohttp")
    finally:
        if configured is None:
            del os.environ[_CA_FILE]
        else:
            os.environ[_CA_FILE] = configured


def _check_stored_processes(node: Node) -> None:
    """Refuse to leave out a process that the cluster has not removed: it may hold the only copy of a shard."""
    last = max(stored_processes(node.data_path), default=1)
    if last > node.processes:
        raise StartRefusedError(
            f"node.processes: is {node.processes}, but {node.data_path} holds the data of process {last}. Start with "
            f"--processes {last}. To run fewer, then run `themis-admin remove-node {process_name(node.id, last)} "
            f"--wait`, and restart. If that was done, delete {node.data_path / process_label(last)}"
        )
