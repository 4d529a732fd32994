"""Derives the settings of each process from those of a machine with `node.processes`.

Process 1 keeps the configured name, directory and ports, so a node can gain processes without moving its data.
"""

from __future__ import annotations

import re
from pathlib import Path
from typing import Final
from urllib.parse import urlsplit

from themis_server.config.addresses import format_host_port, parse_host_port
from themis_server.config.errors import ConfigError
from themis_server.config.memory import BUDGET, BUDGET_BYTES_MIN
from themis_server.config.sections import NAME_PATTERN, Config
from themis_server.ids import PROCESS_LABEL, machine_of, process_label, process_name

REMOVED_MARKER: Final = "removed"


def process_settings(config: Config, number: int, machine_bytes: int) -> dict[str, str]:
    """Return the overrides that turn a machine's configuration into that of one process; raises `ConfigError`."""
    node, http, peer, offset = config.node, config.http, config.peer, number - 1
    if not 1 <= number <= node.processes:
        raise ConfigError([f"--process: there is no process {number}, because node.processes is {node.processes}"])
    budget_bytes = config.memory.budget_on(machine_bytes)
    if budget_bytes // node.processes < BUDGET_BYTES_MIN:
        problem = (
            f"{BUDGET}: {budget_bytes >> 20} MiB is too little for {node.processes} processes, which need "
            f"{BUDGET_BYTES_MIN >> 20} MiB each; raise it, or lower node.processes"
        )
        raise ConfigError([problem])
    settings = {"node.processes": "1", BUDGET: str(budget_bytes // node.processes)}
    settings["shards.count"] = str(config.shards.count)  # its default follows node.processes
    if not offset:
        return settings
    settings["node.id"] = process_name(node.id, number)
    settings["node.data_dir"] = str(node.data_path / process_label(number))
    settings["http.port"] = str(http.port and http.port + offset)
    if config.postgres.port:
        settings["postgres.port"] = str(config.postgres.port + offset)
    settings["peer.port"] = str(peer.port + offset)
    if http.advertise:
        url = urlsplit(http.advertise)
        address = format_host_port(url.hostname or "", (url.port or 0) + offset)
        settings["http.advertise"] = url._replace(netloc=address).geturl()
    if peer.advertise:
        host, port = parse_host_port(peer.advertise)
        settings["peer.advertise"] = format_host_port(host, port + offset)
    return settings


def stored_processes(data_path: Path) -> list[int]:
    """Return the numbers of the further processes that have a data directory and are not known to be removed."""
    paths = [path.parent for path in data_path.glob("process-*/node.json") if not is_removed(path.parent)]
    return sorted(int(label[1]) for path in paths if (label := PROCESS_LABEL.fullmatch(path.name)))


def is_removed(data_path: Path) -> bool:
    """Return whether this is the directory of a further process that its cluster has removed."""
    return (data_path / REMOVED_MARKER).exists()


def check_processes(config: Config) -> list[str]:
    """Return why the configuration cannot be divided among its processes."""
    node, http, peer, count = config.node, config.http, config.peer, config.node.processes
    if count == 1:
        return []
    problems = []
    if machine_of(node.id) != node.id or not re.fullmatch(NAME_PATTERN, process_name(node.id, count)):
        problems.append(f"node.id: {process_name(node.id, count)} cannot name a process; choose a shorter id")
    if node.kind != "data":
        problems.append("node.processes: each process of a read replica would hold all data; set it to 1")
    if not peer.port:
        problems.append("peer.port: is 0, but the processes find each other at consecutive ports; choose the first")
    elif abs(http.port - peer.port) < count or max(http.port, peer.port) + count > 1 << 16:
        problems.append(
            f"http.port, peer.port: {count} processes need {count} ports from each of {http.port} and {peer.port}; "
            "choose ranges that do not overlap and end below 65536"
        )
    if (first := config.postgres.port) and (
        min(abs(first - http.port), abs(first - peer.port)) < count or first + count > 1 << 16
    ):
        problems.append(
            f"postgres.port: {count} processes need {count} ports from {first}; choose a range that overlaps neither "
            "that of http.port nor that of peer.port, and ends below 65536"
        )
    if http.advertise and not re.search(r":[0-9]+/?$", http.advertise):
        problems.append(f"http.advertise: {http.advertise} needs a port, since each process advertises the next one")
    if http.requires_login and not (http.tls or peer.tls_cert):
        problems.append(
            f"http.tls_cert: several processes on {http.host} cannot share a generated certificate; issue one with "
            "`themis-admin certs`, and set http.tls_cert and http.tls_key"
        )
    return problems
