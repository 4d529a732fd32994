"""The state file of a local cluster: everything needed to find, end and start its nodes again."""

from __future__ import annotations

import os
from collections.abc import Sequence
from pathlib import Path
from typing import Protocol, TypeVar

import msgspec

FILE = "cluster.json"
NEEDS_TOKEN = "The cluster enforces access. To see or change its shards, set THEMIS_TOKEN to an operator's token."
_FORMAT = 1


class ClusterError(Exception):
    """A cluster operation failed. The message gives the reason and the remedy."""


class Program(Protocol):
    """A cluster process, with the information needed to find it, signal it and read its log."""

    id: str
    log: str
    pid: int
    started: int


class NodeState(msgspec.Struct, kw_only=True):
    """A node's identity, addresses, start options and process."""

    id: str
    endpoint: str
    """URL of its client port."""
    peer: str
    """HOST:PORT of its peer port."""
    data: str
    log: str
    settings: dict[str, str]
    """The settings passed to `themis-server start --set`."""
    environment: dict[str, str] = {}
    wrapper: list[str] = []
    """A command prefix, such as `ip netns exec NAME`."""
    program: str = ""
    """The `themis-server` to run; empty for this tree's."""
    pid: int = 0
    """0 while it is not running."""
    started: int = 0
    """The process's start time in clock ticks since boot (proc(5), field 22), which detects pid reuse."""

    @property
    def client_port(self) -> int:
        """The port of its endpoint."""
        return int(self.endpoint.rpartition(":")[2])

    @property
    def client_host(self) -> str:
        """The host of its endpoint."""
        return self.endpoint.partition("://")[2].rpartition(":")[0]

    @property
    def client_ca(self) -> str:
        """The file with the CA of its endpoint; empty for plain HTTP."""
        return self.settings.get("peer.tls_ca", "") if self.endpoint.startswith("https:") else ""


class EtcdState(msgspec.Struct, kw_only=True):
    """A member of the cluster's etcd."""

    id: str
    client: str
    """HOST:PORT for clients, with mutual TLS."""
    peer: str
    """HOST:PORT for the other members, with mutual TLS."""
    data: str
    log: str
    certs: str
    """The folder with the authority of this etcd, and the certificates of its members and clients."""
    pid: int = 0
    """0 while it is not running."""
    started: int = 0
    """The process's start time, as for a node."""


class ClusterState(msgspec.Struct, kw_only=True):
    """The saved state of a cluster."""

    dir: str
    nodes: list[NodeState]
    metadata: str = "embedded"
    replicas: int = 3
    etcd: list[EtcdState] = []
    """Empty with embedded metadata."""
    whole: bool = True
    """False until the cluster is first fully replicated. An interrupted setup cannot be resumed."""
    format: int = _FORMAT

    @property
    def programs(self) -> list[NodeState | EtcdState]:
        """All processes in shutdown order: nodes, then etcd."""
        return [*self.nodes, *self.etcd]

    def node(self, name: str) -> NodeState:
        """Return a node by its id or its number (1 is node-1); raises `ClusterError`."""
        return _named(name, self.nodes)

    def program(self, name: str) -> NodeState | EtcdState:
        """Return a node as `node` does, or a member of etcd by its id; raises `ClusterError`."""
        return _named(name, self.programs)

    def save(self) -> None:
        """Write the state file atomically."""
        file = Path(self.dir) / FILE
        partial = file.with_suffix(".partial")
        partial.write_bytes(msgspec.json.format(msgspec.json.encode(self), indent=2) + b"\n")
        os.replace(partial, file)


_ProgramT = TypeVar("_ProgramT", bound=Program)


def _named(name: str, programs: Sequence[_ProgramT]) -> _ProgramT:
    for program in programs:
        if name in (program.id, program.id.removeprefix("node-")):
            return program
    raise ClusterError(f"There is no node {name!r}; there are {', '.join(program.id for program in programs)}.")


def load(directory: Path) -> ClusterState:
    """Read the state of the cluster in `directory`. Raise `ClusterError` if it is missing or was copied."""
    file = directory / FILE
    try:
        state = msgspec.json.decode(file.read_bytes(), type=ClusterState)
    except FileNotFoundError as error:
        raise ClusterError(f"There is no cluster in {directory}. Create one: ./themis cluster up --nodes 3") from error
    except (OSError, msgspec.MsgspecError) as error:
        raise ClusterError(f"{file} cannot be read: {error}") from error
    if state.format > _FORMAT:
        raise ClusterError(f"{file} was written by a newer release (format {state.format}).")
    if Path(state.dir).resolve() != directory.resolve():
        # Its nodes, and what `down --delete` removes, would be those of the directory that it was copied from.
        raise ClusterError(
            f"{directory} is a copy of the cluster in {state.dir}, or was moved from there, and cannot be used. To "
            f"use the original: --data {state.dir}. Otherwise delete {directory}."
        )
    return state
