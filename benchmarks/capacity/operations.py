"""What an operator does to the large collection and its cluster."""

from __future__ import annotations

import os
import shutil
import subprocess
import time
from collections.abc import Callable, Container
from contextlib import suppress
from pathlib import Path
from typing import Any, Final

from benchmarks.capacity import mails
from benchmarks.servers import ServerError
from themis import ThemisClient
from themis.placement import TokenTable
from tools import node_keys, tree
from tools.cluster import forming, usage
from tools.cluster import process as nodes
from tools.cluster.process import kill
from tools.cluster.state import ClusterState, NodeState
from tools.waiting import wait_for

_TIMEOUT_S: Final = 4 * 3600
_REQUEST_TIMEOUT_S: Final = 120
_DELETES_PER_BATCH: Final = 1000
_ATOMIC_MAX: Final = 1_000_000
_POLL_S: Final = 0.2
_PLACED_POLL_S: Final = 1.0
_PLACED_S: Final = 2.0
"""The placer takes a step every second."""
_WAIT: Final = ("--wait", f"--timeout={_TIMEOUT_S}")
_FREED_TIMEOUT_S: Final = 300
_EMPTY_NODE_BYTES: Final = 4 << 20


class CapacityOperations:
    """Each operation returns how many bytes it has processed, or 0, and raises if it fails."""

    def __init__(
        self, state: ClusterState, count: int, backups: Path, kill: Callable[[NodeState], None] = kill
    ) -> None:
        self._kill = kill
        self._state = state
        self._count = count
        self._bytes = count * mails.DOCUMENT_BYTES
        self._backup = [str(backups), *(f"--backup-key-file={file}" for file in node_keys.default_backup_keys())]
        self._kinds: set[int] = set()
        """The kinds of mails that should exist."""

    @property
    def endpoints(self) -> list[str]:
        """The URLs of the current nodes."""
        return [node.endpoint for node in self._state.nodes]

    def disk_bytes(self) -> int:
        """Return the disk usage of all nodes."""
        return sum(usage.disk_bytes(Path(node.data)) for node in self._state.nodes)

    def verify(self) -> None:
        """Check that the data is what the operations so far should have left; raises `ServerError`."""
        with self.client() as db:
            if self._kinds:
                mails.verify(db, self._count, self._kinds)
            elif mails.NAME in [collection.name for collection in db.list_collections()]:
                raise ServerError(f"{mails.NAME} exists after its drop")

    def load(self) -> int:
        """Store all documents through the SDK."""
        with self.client() as db:
            db.collection(mails.NAME).put_many((mails.key(n), mails.document(n)) for n in range(self._count))
        self._kinds = set(range(mails.KINDS))
        return self._bytes

    def group(self) -> int:
        """Count all documents by kind, after a write that rules out the result cache."""
        with self.client() as db:
            db.collection(mails.NAME).put(mails.key(0), mails.document(0))
            found = sorted(db.with_options(max_runtime_ms=3_600_000).query(mails.GROUP))
        if found != mails.groups(self._count, self._kinds):
            raise ServerError(f"the groups are wrong: {found}")
        return 0

    def restart(self) -> int:
        """Kill a node, start it, and wait until every shard has a leader."""
        self._kill(self._state.nodes[-1])
        forming.start_again(self._state, lambda _: None)
        return 0

    def add_shard(self) -> None:
        """Add an empty shard for the next rebalance."""
        self._admin("add-shard", "--count=1")
        forming.wait_whole(self._state)

    def rebalance(self, *flags: str) -> int:
        """Run a rebalance to its end."""
        self._admin("rebalance", *flags, *_WAIT)
        status = self._get("/api/admin/rebalance")
        if status["state"] != "done" or not status["copied_bytes"]:
            raise ServerError(f"the rebalance is {status['state']} after {status['copied_bytes']:,} bytes")
        return int(status["copied_bytes"])

    def back_up(self) -> int:
        """Take a full backup."""
        self._admin("backup", "create", *self._backup)
        return self._bytes

    def back_up_deletes(self, backups: Path) -> int:
        """Add an incremental backup to a full one from before the deletes."""
        self._admin("backup", "create", str(backups), *self._backup[1:], "--incremental")
        return self._bytes - self._bytes * len(self._kinds) // mails.KINDS

    def remove(self) -> int:
        """Remove one kind by one statement, under the default time limit."""
        with self.client() as db:
            matches = self._bytes // mails.DOCUMENT_BYTES // mails.KINDS
            db.with_options(in_batches=matches >= _ATOMIC_MAX).query(mails.REMOVE)
        self._kinds.remove(mails.REMOVED_KIND)
        return self._bytes // mails.KINDS

    def delete(self) -> int:
        """Delete all kinds but one by key, in batches."""
        kept = {min(self._kinds)}
        keys = [mails.key(n) for kind in self._kinds - kept for n in range(kind, self._count, mails.KINDS)]
        with self.client() as db:
            for start in range(0, len(keys), _DELETES_PER_BATCH):
                db.batch_delete("document", mails.NAME, keys[start : start + _DELETES_PER_BATCH]).raise_for_errors()
        self._kinds = kept
        return len(keys) * mails.DOCUMENT_BYTES

    def drop(self) -> int:
        """Drop the collection, and wait until nine tenths of the disk space are free."""
        left_bytes_max = self.disk_bytes() // 10 + _EMPTY_NODE_BYTES * len(self._state.nodes)
        with self.client() as db:
            db.drop_collection(mails.NAME, purge=True)
        self._kinds.clear()
        with suppress(TimeoutError):  # it misses the goal, but the later steps can still be measured
            wait_for(lambda: self.disk_bytes() <= left_bytes_max, "free disk space", _FREED_TIMEOUT_S, _POLL_S)
        return 0

    def restore(self) -> int:
        """Restore the dropped collection."""
        self._admin("backup", "restore", *self._backup, "--collection", f"default/{mails.NAME}")
        self._kinds = set(range(mails.KINDS))
        return self._bytes

    def add_nodes(self, count: int) -> int:
        """Add nodes, and double the shards for the next rebalance; wait until all replicas are in place."""
        before, added = self._replicas(), list[NodeState]()
        for _ in range(count):
            added.append(self._newcomer())
            self._state.nodes.append(added[-1])
            nodes.spawn(added[-1])
        for node in added:
            nodes.wait_ready(node, _TIMEOUT_S)
        self._admin("add-shard", f"--count={len({shard for shard, _ in before})}")
        self.wait_placed()
        return self._copied_since(before)

    def remove_nodes(self, count: int) -> int:
        """Drain and remove the last nodes."""
        before, leaving = self._replicas(), self._state.nodes[-count:]
        for node in leaving:  # all at once, so that none takes the replicas of another
            status, answer = nodes.ask(node, "POST", f"/api/admin/nodes/{node.id}/drain", None, _REQUEST_TIMEOUT_S)
            if status != 200:
                raise ServerError(f"{node.id} was not drained: {status} {answer[:300]!r}")
        for node in leaving:
            self._admin("remove-node", node.id, *_WAIT)
            self._kill(node)
            self._state.nodes.remove(node)
            shutil.rmtree(node.data)
        self.wait_placed()
        return self._copied_since(before)

    def verify_shards(self) -> int:
        """Compare the checksums of all replicas."""
        self._admin("verify-shards", "--checksums")
        return self._bytes * self._state.replicas

    def replace_node(self, position: int = -1) -> int:
        """Replace a node by an empty one. It is killed and wiped first, unless it has the only copy of its data."""
        state, old = self._state, self._state.nodes[position]
        before, new = self._replicas(), self._newcomer()
        if state.replicas > 1:
            self._kill(old)
            shutil.rmtree(old.data)
            wait_for(lambda: self._is_down(old.id), f"{old.id} to be reported as down", every_s=_POLL_S)
        state.nodes.append(new)
        nodes.spawn(new)
        nodes.wait_ready(new, _TIMEOUT_S)
        if state.replicas > 1:  # only now, or its replicas would be rebuilt on other nodes first
            self._admin("remove-node", old.id, "--force")
        else:
            self._admin("remove-node", old.id, *_WAIT)
            self._kill(old)
        state.nodes.remove(old)
        self.wait_placed(_PLACED_S if state.replicas > 1 else 0.0)
        return self._copied_since(before)

    def wait_placed(self, quiet_s: float = _PLACED_S) -> None:
        """Wait until no replica moves, and the placer has begun no other move for `quiet_s`."""
        epoch, since_s = None, 0.0

        def is_placed() -> bool:
            nonlocal epoch, since_s
            if stopped := [node for node in self._state.nodes if not nodes.alive(node)]:
                raise ServerError(nodes.failure(stopped[0]))
            status = self._get("/api/admin/status")
            if status["unsettled"] or status["epoch"] != epoch:
                epoch, since_s = status["epoch"], time.monotonic()
            return not status["unsettled"] and time.monotonic() - since_s >= quiet_s

        wait_for(is_placed, "the replicas to be in place", _TIMEOUT_S, _PLACED_POLL_S)
        forming.wait_whole(self._state, _TIMEOUT_S)

    def _newcomer(self) -> NodeState:
        first, number = self._state.nodes[0], max(int(node.id.rpartition("-")[2]) for node in self._state.nodes) + 1
        node = forming.newcomer(self._state, f"node-{number}", forming.join_token(first), {})
        node.program = first.program
        return node

    def _replicas(self) -> dict[tuple[str, str], int]:
        """Return the bytes of documents in each replica that has any, by shard and node."""
        topology = self._get("/topology")
        table = TokenTable.from_wire(topology["tokens"])
        hashes = {name: sum(end - start + 1 for start, end in table.ranges(name)) for name in table.shard_ids()}
        return {
            (shard["shard_id"], replica["node_id"]): self._bytes * hashes[shard["shard_id"]] >> 64
            for shard in topology["shards"]
            if shard["shard_id"] in hashes
            for replica in shard["replicas"]
        }

    def _copied_since(self, before: Container[tuple[str, str]]) -> int:
        return sum(size for replica, size in self._replicas().items() if replica not in before)

    def _is_down(self, node_id: str) -> bool:
        listing = nodes.ask_json(self._state.nodes[0], "/api/admin/nodes") or {"items": []}
        return any(node["node_id"] == node_id and node["health"] == "down" for node in listing["items"])

    def client(self) -> ThemisClient:
        """Return a new client whose timeout outlasts bulk operations."""
        return ThemisClient(self.endpoints, timeout=_TIMEOUT_S)

    def _get(self, path: str, node: NodeState | None = None) -> Any:
        asked = node or self._state.nodes[0]
        return wait_for(lambda: nodes.ask_json(asked, path), f"an answer to GET {path}", _REQUEST_TIMEOUT_S, _POLL_S)

    def _admin(self, *arguments: str) -> None:
        command = [
            str(tree.VENV / "bin" / "themis-admin"),
            *arguments,
            f"--request-timeout={_REQUEST_TIMEOUT_S}",
        ]
        environment = os.environ | {"THEMIS_ENDPOINT": ",".join(self.endpoints)}
        ended = subprocess.run(
            command,
            env=environment,
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            timeout=_TIMEOUT_S,
            check=False,
        )
        if ended.returncode:
            raise ServerError(f"themis-admin {arguments[0]} failed: {(ended.stderr or ended.stdout).strip()[-500:]}")
