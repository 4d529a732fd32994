"""A standby site, with the commands of its guide: a planned switch, a promotion, and the return of the old site."""

from __future__ import annotations

import asyncio
import os
import random
import re
import shlex
import shutil
import signal
import subprocess
import threading
import time
import uuid
from collections.abc import Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager, suppress
from functools import partial
from pathlib import Path
from typing import Any

import pytest

from benchmarks.sites import add_site, wait_complete
from server.tests.cluster.harness import Cluster, until, urn
from server.tests.cluster.test_recovery import dismissed, voters
from themis import ForeignKeyDefinition, ThemisClient, ThemisError, UniqueViolation
from themis_server.peer.sockets import KIND_RAFT, PREAMBLE_BYTES, kind_of
from tools import credentials, sdks, tree
from tools.cluster import access, process
from tools.cluster.state import NodeState

_GUIDE = tree.ROOT / "docs/operate/standby.md"
_PROMOTE = "themis-server recover promote --data /var/lib/themis/data"
_CONFIRMED = f"{_PROMOTE} --yes-data-may-be-lost"
_EAST = {"node.datacenter": "east"}
_ACCOUNTS = [f"a{number}" for number in range(24)]


def play(command: str, node: NodeState, code: int = 0) -> str:
    """Run a command of the guide on a node's machine, and return what it printed."""
    assert command in [line.strip() for line in _GUIDE.read_text().splitlines()]
    program, *arguments = shlex.split(command.replace("/var/lib/themis/data", node.data))
    environment = {**os.environ, "THEMIS_ENDPOINT": node.endpoint}
    done = subprocess.run(
        [tree.VENV / "bin" / program, *arguments], capture_output=True, text=True, env=environment, check=False
    )
    assert done.returncode == code, done.stdout + done.stderr
    return done.stdout + done.stderr


class Bank:
    """Transfers that write two accounts and an entry for each, with a unique index and a foreign key."""

    def __init__(self, db: ThemisClient) -> None:
        self.db = db
        self.tried: dict[str, list[str]] = {}
        self.acknowledged: list[str] = []
        self.errors: list[ThemisError] = []
        db.collection("accounts").put_many({name: {"balance": 0, "transfers": []} for name in _ACCOUNTS})
        db.create_collection("entries", "document")
        db.create_index("entries", ["reference"], unique=True)
        key = ForeignKeyDefinition(name="account", fields=["account"], references="accounts")
        db.set_schema("entries", {}, foreign_keys=[key])

    def transfer(self) -> None:
        name, pair = uuid.uuid4().hex[:12], random.sample(_ACCOUNTS, 2)

        def write(tx: Any) -> None:
            accounts = tx.collection("accounts")
            for account, amount in zip(pair, (-1, 1), strict=True):
                found = accounts.get(account)
                accounts.put(account, {"balance": found["balance"] + amount, "transfers": [*found["transfers"], name]})
                tx.collection("entries").put(f"{name}-{account}", {"reference": name + account, "account": account})

        self.tried[name] = pair
        self.db.run_transaction(write)
        self.acknowledged.append(name)

    @contextmanager
    def busy(self, writers: int = 4) -> Iterator[threading.Event]:
        """Transfer in the background, until the end of the block or until the event is set."""
        ended = threading.Event()

        def write() -> None:
            while not ended.is_set():
                try:
                    self.transfer()
                except ThemisError as error:
                    self.errors.append(error)

        with ThreadPoolExecutor(writers) as pool:
            running = [pool.submit(write) for _ in range(writers)]
            try:
                self.await_transfers(10)
                yield ended
            finally:
                ended.set()
        for writer in running:
            writer.result()

    def await_transfers(self, count: int) -> None:
        wanted = len(self.acknowledged) + count
        until(lambda: len(self.acknowledged) >= wanted, "transfers", 90)

    def stored(self) -> dict[str, set[str]]:
        """Return the documents in which each transfer shows."""
        accounts = dict(zip(_ACCOUNTS, self.db.batch_get("document", "accounts", _ACCOUNTS), strict=True))
        entries = set(self.db.query("FOR e IN entries RETURN e.reference"))
        return {
            name: {f"default/accounts/{one}" for one in pair if name in (accounts[one] or {})["transfers"]}
            | {f"default/entries/{name}-{one}" for one in pair if name + one in entries}
            for name, pair in self.tried.items()
        }

    def check_whole(self) -> None:
        stored = self.stored()
        assert [name for name in self.acknowledged if len(stored[name]) != 4] == []
        assert {len(documents) for documents in stored.values()} <= {0, 4}
        assert sum(self.db.query("FOR a IN accounts RETURN a.balance")) == 0


class Link:
    """A relay in front of a node's peer port, which can hold back what one of its peers replicates to it."""

    def __init__(self) -> None:
        self._loop = asyncio.new_event_loop()
        self._thread = threading.Thread(target=self._loop.run_forever, daemon=True)
        self._thread.start()
        self._raft_bytes: dict[asyncio.StreamReader, int] = {}
        self._held: asyncio.StreamReader | None = None
        self._servers: list[asyncio.Server] = []

    def put_before(self, node: NodeState) -> None:
        start = asyncio.start_server(partial(self._relay, int(node.settings["peer.port"])), "127.0.0.1", 0)
        self._servers.append(asyncio.run_coroutine_threadsafe(start, self._loop).result())
        node.settings["peer.advertise"] = f"127.0.0.1:{self._servers[-1].sockets[0].getsockname()[1]}"

    def hold_busiest_stream(self) -> None:
        counts = dict(self._raft_bytes)
        self._held = max(counts, key=counts.__getitem__)

    def close(self) -> None:
        async def end() -> None:
            for server in self._servers:
                server.close()
            tasks = asyncio.all_tasks() - {asyncio.current_task()}
            for task in tasks:
                task.cancel()
            await asyncio.gather(*tasks, return_exceptions=True)

        asyncio.run_coroutine_threadsafe(end(), self._loop).result()
        self._loop.call_soon_threadsafe(self._loop.stop)
        self._thread.join()
        self._loop.close()

    async def _relay(self, port: int, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        with ExitStack() as opened, suppress(OSError, asyncio.IncompleteReadError, asyncio.CancelledError):
            opened.callback(writer.close)
            preamble = await reader.readexactly(PREAMBLE_BYTES)
            from_node, to_node = await asyncio.open_connection("127.0.0.1", port)
            opened.callback(to_node.close)
            to_node.write(preamble)
            if kind_of(preamble) == KIND_RAFT:
                self._raft_bytes[reader] = 0
                opened.callback(self._raft_bytes.pop, reader)
            await asyncio.gather(self._copy(reader, to_node), self._copy(from_node, writer), return_exceptions=True)

    async def _copy(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        try:
            while data := await reader.read(1 << 16):
                if reader in self._raft_bytes:
                    self._raft_bytes[reader] += len(data)
                if reader is not self._held:
                    writer.write(data)
        finally:
            writer.close()


def lose_site(site: Sequence[NodeState]) -> None:
    for node in site:
        process.send(node, signal.SIGKILL)
    for node in site:
        assert process.wait_gone(node)


def rejoin(cluster: Cluster, old: Sequence[NodeState], through: NodeState) -> list[NodeState]:
    """Let the nodes of the old site join on empty directories."""
    for node in old:
        shutil.rmtree(node.data)
        cluster.nodes.remove(node)
    cluster.nodes.sort(key=lambda node: node is not through)
    return add_site(cluster.state, "east", [node.id for node in old], through)


@pytest.mark.core
def test_a_promotion_lists_every_partial_transaction(tmp_path: Path) -> None:
    with ExitStack() as stack:
        link = Link()
        stack.callback(link.close)
        cluster = stack.enter_context(Cluster.formed(tmp_path / "cluster", shards=6, settings=_EAST))
        east = list(cluster.nodes)
        play("themis-admin set-primary east", east[0])
        (west,) = add_site(cluster.state, "west", ["node-4"], east[0], link.put_before)
        db = stack.enter_context(ThemisClient([node.endpoint for node in cluster.nodes], timeout=60))
        bank = Bank(db)
        assert db.next_value("invoice") == 1
        assert "the primary site still runs (node-1" in play(_CONFIRMED, west, 1)
        assert re.search(r"standby +west, complete, \d+\.\d s behind", play("themis-admin status --wait", east[0]))

        with bank.busy() as ended:
            link.hold_busiest_stream()
            bank.await_transfers(8)
            ended.set()
            lose_site(east)
            status = play("themis-admin status", west, 1)
            assert "! no node of the primary site east answers" in status
            assert "metadata  embedded, NOT AVAILABLE\n" in status
            assert "Writes acknowledged after" in play(_PROMOTE, west, 1)
            report = play(_CONFIRMED, west)
        assert "west became the primary. Permanently removed from the cluster: node-1, node-2, node-3." in report
        assert play(_CONFIRMED, west) in report
        status = play("themis-admin status --wait", west)

        listed = [set(kept.split()) for kept in re.findall(r"; kept (.*)", report)]
        stored = bank.stored()
        assert [one for one in stored.values() if 0 < len(one) < 4 and one not in listed] == [], report
        whole = {name for name, documents in stored.items() if len(documents) == 4}
        assert whole >= set(bank.acknowledged[:8])
        assert "violate" not in status
        name = min(whole)
        with pytest.raises(UniqueViolation):
            db.collection("entries").put("again", {"reference": name + bank.tried[name][0], "account": "a0"})
        with pytest.raises(ThemisError, match="may have set this sequence back"):
            db.next_value("invoice")
        bank.transfer()


@pytest.mark.full
def test_a_standby_that_is_down_delays_moves_and_removals_and_a_promotion_keeps_its_data(tmp_path: Path) -> None:
    rows = {f"d{number}": {"n": number} for number in range(100)}
    with Cluster.formed(tmp_path / "cluster", nodes=1, shards=2, settings=_EAST) as cluster:
        east = cluster.nodes[0]
        play("themis-admin set-primary east", east)
        (west,) = add_site(cluster.state, "west", ["node-2"], east)
        with ThemisClient([east.endpoint], timeout=60) as db:
            for name in ("kept", "emptied"):
                db.collection(name).put_many(rows)
            cluster.kill(west)
            db.truncate_collection("emptied")
            db.collection("emptied").put("new", {})
            assert cluster.admin("merge-shards", "shard_001", "shard_002", "--wait", "--timeout", "2").returncode
            assert "standby.awaited" in Path(east.log).read_text()
            db.collection("kept").put("meanwhile", {"n": -1})
            cluster.start(west)
            until(lambda: "move.cutover" in Path(east.log).read_text(), "the cutover", 90)
        lose_site([east])
        play(_CONFIRMED, west)
        with ThemisClient([west.endpoint], timeout=60) as db:
            assert sorted(db.query("FOR d IN kept RETURN d.n")) == list(range(-1, 100))
            assert list(db.query("FOR d IN emptied RETURN d._key")) == ["new"]


@pytest.mark.full
def test_switches_lose_nothing_new_shards_reach_the_standby_and_a_lost_site_returns_as_one(tmp_path: Path) -> None:
    with Cluster.formed(tmp_path / "cluster", shards=4, settings=_EAST) as cluster:
        east = list(cluster.nodes)
        play("themis-admin set-primary east", east[0])
        west = add_site(cluster.state, "west", ["node-4", "node-5", "node-6"], east[0])
        with ThemisClient([node.endpoint for node in cluster.nodes], timeout=60) as db:
            bank = Bank(db)
            with bank.busy(2):
                play("themis-admin set-primary west --wait", east[0])
                assert list(voters(cluster, west[0]).values()) == [{node.id for node in west}] * 4
                bank.await_transfers(5)
                wait_complete(east)
                assert cluster.admin("set-primary", "east", "--wait").returncode == 0
                assert list(voters(cluster, west[0]).values()) == [{node.id for node in east}] * 4
                split = cluster.admin("split-shard", "shard_001", "--wait")
                assert split.returncode == 0, split.stderr
            assert bank.errors == []
            bank.check_whole()

            wait_complete(west)
            time.sleep(1)
            lose_site(east)
            cluster.kill(west[2])
            assert "Partial transactions: none" in play(_CONFIRMED, west[1])
            process.wait_ready(west[0])
            play("themis-admin status --wait", west[0])
            bank.check_whole()
            dismissed([west[2], *east])
            rejoined = rejoin(cluster, east[:1], west[0])
            assert "standby   east, complete" in play("themis-admin status --wait", west[0])
            assert cluster.admin("set-replicas", "2", "--wait").returncode == 0
            assert list(voters(cluster, rejoined[0]).values()) == [{"node-4", "node-5"}] * 5
            bank.transfer()


@pytest.mark.full
def test_a_restarted_primary_serves_only_once_it_knows_that_it_was_not_replaced(tmp_path: Path) -> None:
    with Cluster.formed(tmp_path / "cluster", shards=2, settings=_EAST, encrypted=True) as cluster:
        east = list(cluster.nodes)
        play("themis-admin set-primary east", east[0])
        (west,) = add_site(cluster.state, "west", ["node-4"], east[0])

        def start_unconfirmed() -> None:
            for node in east:
                process.spawn(node)
            for node in east:
                until(lambda: process.ask_json(node, "/health/live") is not None, f"{node.id} to listen", 90)  # noqa: B023
            until(lambda: process.ask_json(east[0], "/api/admin/status")["metadata"]["available"], "a quorum")
            for node in east:
                for answer in (
                    cluster.put(node, urn(), {}),
                    cluster.get(node, urn(1)),
                    cluster.ask(node, "GET", "/topology"),
                ):
                    assert answer.status_code == 503
                    assert "(node-4) has not confirmed" in answer.text

        cluster.kill(west)
        cluster.stop(east[0])
        cluster.start(east[0])
        assert cluster.put(east[0], urn(1), {"a": 1}).status_code == 201
        assert "standby   west, INCOMPLETE" in play("themis-admin status", east[0], 1)

        lose_site(east)
        start_unconfirmed()
        cluster.start(west)
        until(lambda: cluster.put(east[0], urn(2), {"a": 2}).is_success, "the primary to serve")
        wait_complete([west])
        time.sleep(1)

        endpoints = [node.endpoint for node in cluster.nodes]
        with ThemisClient(endpoints, timeout=60) as earlier:
            earlier.collection("things").put("before", {})
            time.sleep(1)
            lose_site(east)
            play(_CONFIRMED, west)
            # At another address, the new primary neither hears the old site nor is heard by it.
            cluster.stop(west)
            west.settings["peer.port"] = str(int(west.settings["peer.port"]) + 1)
            del west.settings["cluster.join"], west.settings["cluster.join_token_file"]
            cluster.start(west)
            start_unconfirmed()
            earlier.collection("things").put("earlier", {})
            with ThemisClient(endpoints, timeout=60) as later:
                later.collection("things").put("later", {})
        with ThemisClient([west.endpoint]) as db:
            assert list(db.batch_get("document", "things", ["before", "earlier", "later"])) == [{}, {}, {}]

        play("themis-admin remove-node node-4 --force", east[0])
        until(lambda: cluster.put(east[0], urn(), {}).is_success, "the old site to serve, by decree")


_JAVASCRIPT = """
import { createInterface } from "node:readline";
const { ThemisClient } = await import(process.argv[2]);
const db = new ThemisClient({ endpoints: process.argv.slice(3), token: process.env.THEMIS_TOKEN });
for await (const key of createInterface({ input: process.stdin })) {
  await db.put("document", "things", `javascript-${key}`, {});
  console.log(key);
}
await db.close();
"""
_JAVA = """
import dev.themisdb.client.ThemisClient;
import java.util.Map;
import java.util.Scanner;

class Follow {
  public static void main(String[] endpoints) {
    try (ThemisClient db = ThemisClient.builder().endpoints(endpoints).token(System.getenv("THEMIS_TOKEN")).build()) {
      for (Scanner keys = new Scanner(System.in); keys.hasNext(); ) {
        String key = keys.next();
        db.put("document", "things", "java-" + key, Map.of());
        System.out.println(key);
      }
    }
  }
}
"""


@pytest.mark.full
def test_all_sdks_follow_a_promotion_that_a_crash_interrupts_with_access_control_and_processes(tmp_path: Path) -> None:
    if not (tree.JAVASCRIPT / "dist").is_dir() or not sdks.java_libraries():
        pytest.skip("the SDKs are not built: ./themis test cluster does it")
    (script := tmp_path / "follow.mjs").write_text(_JAVASCRIPT)
    (program := tmp_path / "Follow.java").write_text(_JAVA)
    classes = os.pathsep.join(map(str, (tree.JAVA / "target/classes", *sdks.java_libraries())))
    commands = [["node", script, (tree.JAVASCRIPT / "dist/esm/index.js").as_uri()], ["java", "-cp", classes, program]]
    with ExitStack() as stack:
        cluster = stack.enter_context(Cluster.formed(tmp_path / "cluster", nodes=1, shards=2, settings=_EAST))
        east = cluster.nodes[0]
        play("themis-admin set-primary east", east)
        (source,) = add_site(cluster.state, "west", ["node-2"], east)
        two = {"node.processes": "2", "memory.budget_bytes": str(1 << 30)}
        (other,) = add_site(cluster.state, "west", ["node-3"], east, lambda node: node.settings.update(two))
        stack.enter_context(access.enforced(cluster.state))
        endpoints = [east.endpoint, source.endpoint]
        db = stack.enter_context(ThemisClient(endpoints, token=os.environ[credentials.VARIABLE]))
        start = partial(subprocess.Popen, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        clients = [stack.enter_context(start([*command, *endpoints])) for command in commands]

        def write(key: str) -> None:
            db.put("document", "things", f"python-{key}", {})
            for client in clients:
                print(key, file=client.stdin, flush=True)
                assert client.stdout.readline() == f"{key}\n"

        write("before")
        time.sleep(1)
        lose_site([east])
        with ThreadPoolExecutor() as pool:
            promotion = pool.submit(play, _CONFIRMED, source)
            until(lambda: "node.stopping" in Path(source.log).read_text(), "the restart", 60)
            cluster.kill(source)
            cluster.start(source)
            assert "west became the primary" in promotion.result()
        write("after")

        process.wait_ready(other)
        assert "nodes     3: 3 healthy" in play("themis-admin status --wait", other)
        keys = [f"{sdk}-{key}" for sdk in ("python", "javascript", "java") for key in ("before", "after")]
        assert list(db.batch_get("document", "things", keys)) == [{}] * 6
        assert cluster.get(other, urn()).status_code == 401
