"""`themis-server start --processes N`: builds the command of each process, and hands them to the supervisor.

Process 1 founds or joins the cluster as a single node would. The others use `cluster.seeds`, or else join through it.
"""

from __future__ import annotations

import argparse
import fcntl
import os
import secrets
import sys
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from datetime import UTC, datetime
from pathlib import Path

from themis_server.cli.sources import load_process_configs, overrides_of
from themis_server.cli.supervisor import Supervisor
from themis_server.config import Config, LoadedConfig
from themis_server.config.addresses import format_host_port
from themis_server.config.processes import is_removed
from themis_server.observability import log
from themis_server.security import certificates
from themis_server.security.private_files import write_private


def run(arguments: argparse.Namespace, loaded: LoadedConfig) -> int:
    """Run the processes until they have stopped, and return the exit code; raises `ConfigError`."""
    config = loaded.config
    paths = {one.node.id: one.node.data_path for one in load_process_configs(arguments)}
    handler = log.configure(format=config.log.format, level=config.log.level)
    with _private_folder() as folder:
        shared = overrides_of(arguments) | _local_credentials(config, folder)
        if not config.peer.enabled and "shards.replicas" not in loaded.origins:
            shared["shards.replicas"] = "1"  # no other machine can join
        commands = {}
        for number, name in enumerate(paths, start=1):
            settings = shared if number == 1 else shared | _seeds_of_others(config)
            commands[name] = [
                *(sys.executable, "-P", "-m", "themis_server", "start", f"--process={number}"),
                *([f"--config={arguments.config}"] if arguments.config else []),
                *(f"--set={setting}={value}" for setting, value in settings.items()),
            ]
        try:
            return Supervisor(commands, lambda name: is_removed(paths[name])).run()
        finally:
            handler.flush()


@contextmanager
def _private_folder() -> Iterator[Path]:
    with tempfile.TemporaryDirectory(prefix="themis-") as folder:
        descriptor = os.open(folder, os.O_RDONLY)
        try:
            fcntl.flock(descriptor, fcntl.LOCK_SH)  # systemd-tmpfiles spares a locked directory
            yield Path(folder)
        finally:
            os.close(descriptor)


def _local_credentials(config: Config, folder: Path) -> dict[str, str]:
    """Create what the processes need to trust each other, unless it is configured. It is valid for this run only."""
    settings = {}
    if not config.cluster.secret_file:
        write_private(folder / "secret", secrets.token_hex(32).encode())
        settings["cluster.secret_file"] = str(folder / "secret")
    if not config.peer.enabled:
        now = datetime.now(UTC)
        authority = certificates.make_ca(folder / "ca", config.node.cluster, now=now)
        files = certificates.issue_node(authority, config.node.id, (), folder, now=now, valid_days=certificates.CA_DAYS)
        settings |= {
            "peer.host": "127.0.0.1",
            "peer.advertise": "",
            "peer.tls_cert": str(files.certificate),
            "peer.tls_key": str(files.key),
            "peer.tls_ca": str(files.ca),
        }
    return settings


def _seeds_of_others(config: Config) -> dict[str, str]:
    if config.cluster.seeds:
        return {}
    peer = config.peer
    first = (peer.advertise or format_host_port(peer.host, peer.port)) if peer.enabled else f"127.0.0.1:{peer.port}"
    return {"cluster.seeds": first, "cluster.join": ""}
