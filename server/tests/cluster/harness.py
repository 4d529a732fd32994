"""What tests do with a cluster: requests to any node, load in the background, nodes that come and go."""

from __future__ import annotations

import math
import os
import subprocess
import sys
import threading
import time
import uuid
from collections import Counter
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

import httpx

from robustness import processes
from server.tests.process import SERVER
from themis import ThemisClient
from tools import node_keys, ports, previous
from tools.cluster import forming, log, process, running
from tools.cluster.state import ClusterState, NodeState
from tools.waiting import wait_for

ADMIN = Path(sys.executable).parent / "themis-admin"
# Faults are what these tests make, so these are no surprise in a log.
_EXPECTED_ERRORS = {"node.dismissed", "node.estranged"}
_TIMEOUT_S = 60.0
"""Beyond a node's own limits, so that a slow request ends with the node's answer."""


def _expected(event: Mapping[str, Any]) -> bool:
    """Whether an error is no surprise: early releases cut off who was accepted just before they end, and say so."""
    exception = str(event.get("exception", ""))
    return event.get("event") in _EXPECTED_ERRORS or (
        str(previous.known().home.parent) in exception and "the handler is closed" in exception
    )


def urn(number: int | None = None, collection: str = "things") -> str:
    """Return the URN of an entity, of a number or of none that was there before."""
    key = uuid.uuid4() if number is None else uuid.UUID(int=number + 1)
    return f"urn:themis:document:app:{collection}:{key}"


def client(node: NodeState, timeout_s: float = _TIMEOUT_S) -> httpx.Client:
    """Return a client of one node."""
    # It is plain HTTP, and to verify, each client would first read all authorities there are: 0.1 s of a core.
    return httpx.Client(base_url=node.endpoint, timeout=timeout_s, verify=False)


def keyed(**headers: str) -> dict[str, str]:
    """Return headers of a write that nodes may send again themselves, where its leader is lost."""
    return {"Idempotency-Key": str(uuid.uuid4()), **headers}


class Cluster(running.Cluster):
    """A cluster with the requests and the checks of logs that only tests need."""

    def __init__(self, state: ClusterState) -> None:
        super().__init__(state)
        self.expected_errors: set[str] = set()
        """Further error events that a test provokes."""

    @classmethod
    @contextmanager
    def formed(cls, directory: Path, *, nodes: int = 3, **plan: Any) -> Iterator[Cluster]:
        """Form a cluster in `directory`; end every process of it afterwards."""
        settings = {"cluster.node_lease_s": "3", "log.level": "info", **plan.pop("settings", {})}
        if plan.get("program"):  # releases before 0.4 cannot encrypt
            plan.setdefault("encrypted", False)
        planned = forming.Plan(directory=directory, nodes=nodes, base_port=ports.block(), settings=settings, **plan)
        with cls.running(planned) as made:
            yield made
        made.check_logs()

    @contextmanager
    def borrowed(self) -> Iterator[None]:
        """Prepare a shared cluster for its next user: all nodes running and no data. Check its logs afterwards."""
        forming.start_again(self.state, lambda line: None)
        with ThemisClient(self.endpoints, timeout=120) as db:
            for namespace in db.list_namespaces():
                db.drop_namespace(namespace.name, force=True, purge=True)
        yield
        self.check_logs()

    def check_logs(self) -> None:
        """Fail if a node logged an error."""
        for node in self.nodes:
            for event in log.events(Path(node.log)):
                if (
                    event.get("level") == "error"
                    and not _expected(event)
                    and event["event"] not in self.expected_errors
                ):
                    said = str(event)
                    raise AssertionError(f"{node.id}: {said[:400]} ... {said[-800:]}" if len(said) > 1200 else said)

    # Requests

    def ask(
        self, node: NodeState, method: str, path: str, *, timeout_s: float = _TIMEOUT_S, **options: Any
    ) -> httpx.Response:
        """Make one request to a node."""
        with client(node, timeout_s) as made:
            return made.request(method, path, **options)

    def put(self, node: NodeState, name: str, document: Mapping[str, Any], **headers: str) -> httpx.Response:
        """Write an entity through a node, under a key of its own if none is given."""
        return self.ask(node, "PUT", f"/entity/{name}", json=document, headers=keyed(**headers))

    def put_all(self, node: NodeState, documents: Mapping[str, Mapping[str, Any]]) -> None:
        """Write entities through a node, in one batch, and check that each was."""
        items = [{"urn": name, "doc": document} for name, document in documents.items()]
        answer = self.ask(node, "POST", "/batch/put", json={"items": items}, headers=keyed())
        assert all("version" in item for item in answer.json()["items"]), answer.text[:800]

    def get(self, node: NodeState, name: str, headers: Mapping[str, str] | None = None, **query: Any) -> httpx.Response:
        """Read an entity through a node."""
        return self.ask(node, "GET", f"/entity/{name}", params=query, headers=headers or {})

    def leader_of(self, name: str) -> NodeState:
        """Return the node that answers strong reads of an entity, after it was written."""
        return self.node(self.get(self.nodes[0], name).headers["Themis-Node"])

    def metric(self, node: NodeState, name: str) -> float:
        """Return a figure of a node, summed up over its labels; 0 if it is absent."""
        lines = self.ask(node, "GET", "/metrics").text.splitlines()
        return sum(float(line.rpartition(" ")[2]) for line in lines if line.startswith((f"{name} ", f"{name}{{")))

    def admin(self, *arguments: str, node: NodeState | None = None) -> subprocess.CompletedProcess[str]:
        """Run themis-admin against a node (all of them, if none is given)."""
        endpoints = [node] if node else [n for n in self.nodes if process.alive(n)]
        environment = os.environ | {"THEMIS_ENDPOINT": ",".join(asked.endpoint for asked in endpoints)}
        return subprocess.run(
            [str(ADMIN), *arguments], env=environment, capture_output=True, text=True, timeout=120, check=False
        )

    # Nodes come and go

    def pause(self, node: NodeState) -> None:
        """Stop a node's threads, and wait until the last of them stands."""
        processes.pause(node.pid)

    def encrypt(self, node: NodeState) -> None:
        """Give a stopped node a key, and convert its data."""
        forming.give_key(self.state, node)
        done = subprocess.run([SERVER, "encrypt", *data_flags(node)], capture_output=True, text=True, check=False)
        assert done.returncode == 0, done.stderr

    def install(self, node: NodeState, program: str = "") -> None:
        """Choose the release of a stopped node; under `--encrypted`, moving to this tree's also converts its data."""
        node.program = program
        if not program and node_keys.is_default() and "encryption.key_file" not in node.settings:
            self.encrypt(node)


def newcomer(cluster: Cluster, name: str, token: str, **settings: str) -> NodeState:
    """Describe a node that joins the cluster, with a certificate of its CA."""
    return forming.newcomer(cluster.state, name, token, settings)


def data_flags(node: NodeState) -> list[str]:
    """Return the flags with which `themis-server` opens the data of a stopped node."""
    key_file = node.settings.get("encryption.key_file")
    return ["--data", node.data, *(["--encryption-key-file", key_file] if key_file else [])]


def join_token(cluster: Cluster) -> str:
    """Make a join token."""
    made = cluster.admin("join-token", "create", "--ttl", "600")
    assert made.returncode == 0, made.stderr
    return made.stdout.strip()


@dataclass
class Written:
    """What one writer was told."""

    acknowledged: dict[str, int] = field(default_factory=dict)
    """URN -> version."""
    statuses: Counter[int | str] = field(default_factory=Counter)
    since_s: float = math.inf
    """When the load was under way: the first writes also make the namespace and the collection."""
    longest_s: float = 0.0
    """How long the slowest write took of those that began after that."""
    errors: list[str] = field(default_factory=list)


@contextmanager
def load(cluster: Cluster, through: list[NodeState], *, writers: int = 4) -> Iterator[Written]:
    """Write new entities through nodes, each with an idempotency key, while the body of the `with` runs.

    It begins once the first of them was acknowledged.
    """
    written = Written()
    ended = threading.Event()

    def write(number: int) -> None:
        node = through[number % len(through)]
        with client(node, 15.0) as made:
            while not ended.is_set():
                name, began_s = urn(collection="load"), time.monotonic()
                try:
                    answer = made.put(f"/entity/{name}", json={"by": number}, headers=keyed())
                except httpx.HTTPError as error:
                    written.statuses[type(error).__name__] += 1
                    continue
                if began_s >= written.since_s:
                    written.longest_s = max(written.longest_s, time.monotonic() - began_s)
                written.statuses[answer.status_code] += 1
                if answer.status_code == httpx.codes.CREATED:
                    written.acknowledged[name] = answer.json()["version"]
                else:
                    written.errors.append(answer.text)

    threads = [threading.Thread(target=write, args=(number,), daemon=True) for number in range(writers)]
    for thread in threads:
        thread.start()
    try:
        until(lambda: written.acknowledged, "the load to begin")
        written.since_s = time.monotonic()
        yield written
    finally:
        ended.set()
        for thread in threads:
            thread.join(timeout=30)


def until(probe: Callable[[], object], what: str, timeout_s: float = 30.0) -> None:
    """`wait_for`, with pauses that suit probes that send requests."""
    wait_for(probe, what, timeout_s, every_s=0.05)
