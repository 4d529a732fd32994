"""A node starts with one shard and splits it before bulk loads."""

from __future__ import annotations

import json
import os
import subprocess
import sys
from pathlib import Path

import pytest

from server.tests.conformance import SpecClient
from server.tests.process import Fleet
from server.tests.uploads import ended, sent
from themis import ThemisClient
from themis_server.cli.admin import main
from tools.waiting import wait_for

pytestmark = pytest.mark.usefixtures("backup_key")

ROWS = 3000
LINES = "\n".join([json.dumps({"id": f"k{n}", "text": f"{n:02000}"}) for n in range(ROWS)]).encode()
SETTINGS = {"shards.count": None, "cluster.split_bytes": "256KiB", "cluster.split_after_s": 3600}


def counts(client: SpecClient) -> list[int]:
    return [shard["key_count"] for shard in client.call("adminTopology", expect=200).json()["shards"]]


@pytest.mark.parametrize("kind", ["upload", "command", "restore"])
def test_a_bulk_load_finds_its_shards_ready(kind: str, fleet: Fleet, tmp_path: Path) -> None:
    node = fleet.start(settings=SETTINGS)
    client = SpecClient(node.port)
    assert counts(client) == [0]

    if kind == "command":
        (tmp_path / "a.jsonl").write_bytes(LINES)
        command = [str(Path(sys.executable).with_name("themis")), "import", "a.jsonl", "-c", "a", "--key", "id"]
        subprocess.run(command, cwd=tmp_path, env={**os.environ, "THEMIS_ENDPOINT": node.endpoint}, check=True)
    else:
        source = node if kind == "upload" else fleet.start()
        with ThemisClient([source.endpoint]) as db:
            assert ended(db, db.start_import(sent(db, LINES, "a.ndjson"), "a", key=["id"], staged=True)).state == "done"
        if kind == "restore":
            assert main(["backup", "create", str(tmp_path / "backups"), "--endpoint", source.endpoint]) == 0
            assert main(["backup", "restore", str(tmp_path / "backups"), "--endpoint", node.endpoint]) == 0

    rebalance = client.call("adminRebalanceStatus", expect=200).json()
    assert rebalance["reason"].startswith("a bulk load would bring shard_001 to")
    assert (rebalance["rebalance_id"], rebalance["total_bytes"]) == (1, 0)
    wait_for(lambda: client.call("adminRebalanceStatus", expect=200).json()["state"] == "done", "the split", 60)
    assert sum(counts(client)) == ROWS
    assert len(counts(client)) == 4
    assert min(counts(client)) > ROWS / 5


def test_a_node_keeps_its_shards_without_the_setting(fleet: Fleet) -> None:
    node = fleet.start(settings={"shards.count": 8})
    node.stop()
    del node.settings["shards.count"]

    assert len(counts(SpecClient(node.start().port))) == 8
