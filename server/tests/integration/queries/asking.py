"""Queries of a node, and the processes that run them."""

from __future__ import annotations

import os
import threading
from pathlib import Path
from typing import Any

from server.tests.conformance import SpecClient
from server.tests.process import Node
from server.tests.rawhttp import Reply
from tools.waiting import wait_for

NAMESPACE = "shop"
ENDLESS = "FOR i IN 1..1000000000 FILTER i < 0 RETURN i"


class Asking:
    """Asks a node; every answer is checked against the specification."""

    def __init__(self, node: Node) -> None:
        self.node = node
        self.client = SpecClient(node.port)

    def fill(self, collection: str, count: int) -> None:
        """Write documents {n: 0}, {n: 1}, ..."""
        prefix = f"urn:themis:document:{NAMESPACE}:{collection}:00000000-0000-4000-8000-"
        items = [{"urn": f"{prefix}{n:012x}", "doc": {"n": n}} for n in range(count)]
        self.client.call("batchPut", {"items": items}, expect=200)

    def ask(self, query: str, *, expect: int | str = 200, **request: Any) -> Reply:
        """Run a query, and return the answer."""
        return self.client.call("queryAql", {"namespace": NAMESPACE, "query": query, **request}, expect=expect)

    def rows(self, query: str, **request: Any) -> list[Any]:
        """Run a query whose rows fit one answer."""
        answer = self.ask(query, **request).json()
        assert "cursor" not in answer
        rows: list[Any] = answer["results"]
        return rows

    def work(self) -> None:
        """Have a worker carry out a query that no node answers itself or from memory."""
        assert self.rows("FOR i IN RANGE(1, 1) RETURN i", options={"cache": False}) == [1]

    def answered_by_node(self) -> float:
        """Return how many questions the node has answered without a worker."""
        text = self.client.call("getMetrics", expect=200).body.decode()
        (line,) = [line for line in text.splitlines() if line.startswith('themis_queries_total{end="brief"}')]
        return float(line.split()[-1])

    def wait_for_intents(self) -> None:
        """Wait until the acknowledged writes are resolved: an index that is built meanwhile gets a second segment."""
        wait_for(lambda: metric(self, "themis_write_intents") == 0, "the resolution of the write intents")

    def next(self, cursor: str, *, expect: int | str = 200, **request: Any) -> Reply:
        """Fetch the rows that a cursor leads to."""
        return self.client.call("queryNext", request, cursor=cursor, expect=expect)

    def stop(self, query_id: str) -> bool:
        """Stop a query; return whether it ran until now."""
        return bool(self.client.call("queryStop", query_id=query_id, expect=200).json()["stopped"])

    def in_background(self, query: str, **request: Any) -> Waiting:
        """Run a query on a thread of its own."""
        return Waiting(self, query, request)

    def running(self) -> list[dict[str, Any]]:
        """Return the queries that run."""
        items: list[dict[str, Any]] = self.client.call("queryRunning", expect=200).json()["items"]
        return items

    def state_of(self, query_id: str) -> str:
        """Return what a query does; empty if it has ended."""
        return next((str(query["state"]) for query in self.running() if query["query_id"] == query_id), "")

    # Processes

    def fork_server(self) -> int:
        """Return the process that workers are forked from."""
        commands = {pid: Path(f"/proc/{pid}/cmdline").read_bytes() for pid in children(self.node.pid)}
        (found,) = [pid for pid, command in commands.items() if b"worker.bulk.process" not in command]
        return found

    def workers(self) -> list[int]:
        """Return the processes that run queries, or wait for some."""
        return children(self.fork_server())


class Waiting:
    """A query that somebody waits for."""

    def __init__(self, asking: Asking, query: str, request: dict[str, Any]) -> None:
        self._reply: Reply | None = None

        def run() -> None:
            self._reply = SpecClient(asking.node.port).call(
                "queryAql", {"namespace": NAMESPACE, "query": query, **request}
            )

        self._thread = threading.Thread(target=run)
        self._thread.start()

    def reply(self) -> Reply:
        """Wait for the answer."""
        self._thread.join(60)
        assert self._reply is not None
        return self._reply


def metric(node: Asking, name: str) -> float:
    lines = node.client.call("getMetrics", expect=200).body.decode().splitlines()
    return next(float(line.split()[1]) for line in lines if line.startswith(f"{name} "))


def children(pid: int) -> list[int]:
    """Return the processes that a process has begun, by any of its threads."""
    return [
        int(child) for task in Path(f"/proc/{pid}/task").iterdir() for child in (task / "children").read_text().split()
    ]


def sql_processes(node: Node) -> list[int]:
    """Return the processes that run SQL, or wait for some."""
    servers = [pid for pid in children(node.pid) if b"sql.engine" in Path(f"/proc/{pid}/cmdline").read_bytes()]
    return [pid for server in servers for pid in children(server)]


def is_there(pid: int) -> bool:
    """Whether a process runs."""
    try:
        os.kill(pid, 0)
    except ProcessLookupError:
        return False
    return "\nState:\tZ" not in Path(f"/proc/{pid}/status").read_text()


def wait_until_gone(pids: list[int]) -> None:
    """Wait until processes have ended."""
    wait_for(lambda: not any(is_there(pid) for pid in pids), f"the end of the processes {pids}")
