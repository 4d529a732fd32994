"""The commands of docs/operate/migration.md, from a node of the previous release and back, under load from its SDK.

With `-s`, the test shows each command and its output.
"""

from __future__ import annotations

import json
import os
import re
import signal
import subprocess
import sys
import time
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path
from typing import Any

import httpx
import pytest

from server.tests.cluster import stored_models
from server.tests.cluster.harness import ADMIN, until
from themis import ThemisClient
from tools import ports, previous, tree
from tools.cluster.state import NodeState

_GUIDE = tree.ROOT / "docs" / "operate" / "migration.md"
_ORDERS = {f"order-{number}": {"number": number, "text": "x" * 400} for number in range(1000)}


class Guide:
    """One shell that runs the guide section by section. Only the ports differ from the page."""

    def __init__(self, shell: subprocess.Popen[str], output: Path) -> None:
        self._shell, self._output = shell, output
        base = ports.block()
        self.endpoint = f"http://127.0.0.1:{base}"
        text = re.sub(r"\b[89]08[012]\b", lambda port: str(int(port[0]) - 8080 + base), _GUIDE.read_text("utf-8"))
        self.unread = {
            section.partition("\n")[0]: blocks
            for section in re.split(r"^#+ ", text, flags=re.MULTILINE)
            if (blocks := re.findall(r"^```bash\n(.*?)^```$", section, re.MULTILINE | re.DOTALL))
        }

    def run(self, heading: str) -> str:
        """Run the commands under a heading, each of which must succeed, and return their output."""
        print(f"\n# {heading}")
        commands = re.findall(r"^\S.*(?:\n[ }].*)*", "".join(self.unread.pop(heading)), re.MULTILINE)
        return "".join(map(self._type, commands))

    def _type(self, command: str) -> str:
        assert self._shell.stdin is not None
        assert self._shell.stdout is not None
        began_s = time.monotonic()
        print(f"{{ {command}\n}} >{self._output} 2>&1 </dev/null; echo", file=self._shell.stdin, flush=True)
        try:
            has_succeeded = bool(self._shell.stdout.readline())  # the shell exits at the first failure
        finally:
            output = self._output.read_text("utf-8")
            print(f"$ {command}    # {time.monotonic() - began_s:.1f} s\n{output}", end="", flush=True)
        assert has_succeeded, f"{command}\n{output}"
        return output

    def get(self, path: str) -> Any:
        """Return a response of the first node."""
        return httpx.get(self.endpoint + path, timeout=30, verify=False).raise_for_status().json()

    def releases(self) -> list[str]:
        """Return the release of each node."""
        return [node["version"] for node in self.get("/api/admin/nodes")["items"]]

    def layout(self) -> tuple[int, int, set[int]]:
        """Return the number of nodes, of shards that hold entities, and of each shard's replicas."""
        shards = self.get("/api/admin/topology")["shards"]
        replicas = {len(shard["replicas"]) for shard in self.get("/api/admin/shards")["items"]}
        return len(self.get("/topology")["nodes"]), sum(shard["key_count"] > 0 for shard in shards), replicas

    def documents(self, collection: str) -> dict[str, Any]:
        """Return a collection by key, having checked that a scan and reads by key agree."""
        with ThemisClient([self.endpoint]) as db:
            rows = list(db.query(f"FOR d IN {collection} RETURN [d._key, UNSET(d, '_key', '_id', '_rev')]"))
            found = dict(rows)
            assert list(db.batch_get("document", collection, list(found))) == [document for _, document in rows]
        return found


@contextmanager
def guide_in(folder: Path, old_server: Path) -> Iterator[Guide]:
    """Open the shell, and end it with all that it started."""
    environment = {name: value for name, value in os.environ.items() if not name.startswith("THEMIS_")}
    environment |= {"OLD_SERVER": str(old_server), "PATH": f"{ADMIN.parent}{os.pathsep}{os.environ['PATH']}"}
    pipe = subprocess.PIPE
    with subprocess.Popen(
        ["bash", "-eu"], cwd=folder, env=environment, stdin=pipe, stdout=pipe, text=True, start_new_session=True
    ) as shell:
        try:
            yield Guide(shell, folder / "output")
        finally:
            with suppress(ProcessLookupError):
                os.killpg(shell.pid, signal.SIGKILL)


class Clients:
    """A writer and a reader in a process that has the previous release's SDK."""

    def __init__(self, stack: ExitStack, guide: Guide, collection: str, *retries: str) -> None:
        self._guide, self._collection = guide, collection
        program = Path(__file__).with_name("released_clients.py")
        self._process = stack.enter_context(
            subprocess.Popen(
                [sys.executable, "-P", str(program), guide.endpoint, collection, *retries],
                env=os.environ | {"PYTHONPATH": str(previous.known().home / "clients" / "python" / "src")},
                stdin=subprocess.PIPE,
                stdout=subprocess.PIPE,
                text=True,
            )
        )
        stack.callback(self._process.kill)

    def _report(self) -> dict[str, Any]:
        assert self._process.stdin is not None
        assert self._process.stdout is not None
        print(file=self._process.stdin, flush=True)
        report: dict[str, Any] = json.loads(self._process.stdout.readline())
        assert (report["version"], report["failures"]) == (previous.known().version, [])
        return report

    def progress(self) -> dict[str, int]:
        """Wait until both have made further calls, none of which may have failed; return what is acknowledged."""
        before = self._report()
        until(lambda: all(self._report()[call] > before[call] + 2 for call in ("write", "read")), "writes and reads")
        return dict(self._report()["acknowledged"])

    def finish(self) -> None:
        """Stop them, and check that the collection is exactly what was acknowledged."""
        report = json.loads(self._process.communicate(timeout=60)[0])
        print(f"# {self._collection}: {report['write']} writes, {report['read']} reads, errors: {report['failures']}")
        assert report["failures"] == []
        expected = {key: {"number": number} for key, number in report["acknowledged"].items()}
        assert self._guide.documents(self._collection) == expected


@pytest.mark.timeout(900)
def test_the_guide_leads_from_one_old_node_to_three_with_16_shards_and_back(tmp_path: Path) -> None:
    before = previous.prepare()
    with guide_in(tmp_path, before.program) as guide, ExitStack() as stack:
        guide.run("From one node to a cluster")
        assert guide.releases() == [before.version]
        node = NodeState(id="node-1", endpoint=guide.endpoint, peer="", data="", log="", settings={})
        stored_models.fill(node)
        with ThemisClient([guide.endpoint]) as db:
            db.collection("orders").put_many(_ORDERS)
        patient = Clients(stack, guide, "patient", "100")
        patient.progress()

        guide.run("Upgrade the node")
        default = Clients(stack, guide, "plain")

        def step(heading: str) -> str:
            default.progress()
            output = guide.run(heading)
            for clients in (patient, default):
                clients.progress()
            assert guide.documents("orders") == _ORDERS
            return output

        step("Add two nodes")
        assert guide.layout() == (3, 8, {3})
        assert step("Add eight shards").count("on node-1, node-2, node-3") == 16
        assert guide.layout() == (3, 16, {3})
        stored_models.is_whole(node)
        assert '"Alice"' in step("Bring keys from another system")

        assert "no keys   shard_009, shard_010" in step("Undo the rebalance")
        assert guide.layout() == (3, 8, {3})
        assert guide.get("/api/admin/status")["findings"] == []
        step("Return to one node")
        assert guide.layout() == (1, 8, {1})
        for clients in (patient, default):
            clients.finish()
        with ThemisClient([guide.endpoint]) as db:
            assert db.get("document", "users", "users:123") == {"id": "users:123", "name": "Alice"}

        written = {name: guide.documents(name) for name in ("orders", "patient", "plain", "users")}
        guide.run("Return to 0.8")
        assert guide.releases() == [before.version]
        assert {name: guide.documents(name) for name in written} == written
        with ThemisClient([guide.endpoint]) as db:
            db.put("document", "orders", "again", {})
        assert not guide.unread
