"""Real nodes with and without a key: what they serve, what survives a kill, and what their files show."""

from __future__ import annotations

import os
import shutil
import signal
import subprocess
import sys
from pathlib import Path

import pytest

from server.tests.encryption import contents, files_below, files_with, need_extension
from server.tests.process import SERVER, Fleet, Node
from themis import ThemisClient

pytestmark = pytest.mark.usefixtures("plaintext_nodes")  # these tests choose their own keys

MARKER = "CONFIDENTIAL"
DOCUMENTS = 300


def themis_server(*arguments: str | Path) -> str:
    return subprocess.run([SERVER, *arguments], capture_output=True, text=True, check=True).stdout


@pytest.fixture
def key_file(tmp_path: Path) -> Path:
    need_extension()
    themis_server("keys", "new", tmp_path / "master.key")
    return tmp_path / "master.key"


def fill(node: Node) -> None:
    with ThemisClient([node.endpoint]) as db:
        db.put("document", "people", "alice", {"n": 0, "secret": MARKER})
        db.query(
            "FOR n IN 1..@count INSERT {_key: TO_STRING(n), n, secret: CONCAT(@marker, n)} INTO people",
            count=DOCUMENTS,
            marker=MARKER,
        )


def check(node: Node) -> None:
    with ThemisClient([node.endpoint]) as db:
        assert db.get("document", "people", "alice") == {"n": 0, "secret": MARKER}
        secrets = db.query("FOR p IN people FILTER p.n > 0 SORT p.n RETURN p.secret")
    assert secrets == [f"{MARKER}{n}" for n in range(1, DOCUMENTS + 1)]
    assert files_below(node.data / "queries"), "no worker has opened the files"
    assert not [event for event in node.events() if event["event"] == "query.files.unread"]


def exposed(node: Node) -> set[str]:
    """Return the directories of the databases in which a file shows the marker."""
    names = ("raft", "data", "snapshots", "queries")
    return {name for name in names if files_with(MARKER.encode(), node.data / name)}


def test_a_node_with_a_key_survives_a_kill_and_shows_no_marker(fleet: Fleet, key_file: Path, tmp_path: Path) -> None:
    node = fleet.start(environment={"THEMIS_ENCRYPTION_KEY_FILE": str(key_file)})
    fill(node)
    check(node)
    node.kill()
    assert exposed(node) == set()

    before = contents(node.data)
    themis_server("keys", "new", tmp_path / "wrong.key")
    node.environment = {"THEMIS_ENCRYPTION_KEY_FILE": str(tmp_path / "wrong.key")}
    refused = node.start_or_refusal()
    assert refused is not None
    assert (refused.code, "wrong key" in refused.output, "Traceback" in refused.output) == (1, True, False)
    assert contents(node.data) == before

    node.environment = {"THEMIS_ENCRYPTION_KEY_COMMAND": f"cat {key_file}"}
    check(node.start())
    assert node.stop() == 0
    assert "node-1" in themis_server("recover", "survey", "--data", node.data, "--encryption-key-file", key_file)
    assert exposed(node) == set()


def test_a_node_without_a_key_shows_the_markers_until_it_is_converted(fleet: Fleet, key_file: Path) -> None:
    node = fleet.start(settings={"encryption.key_file": ""})
    fill(node)
    node.kill()
    assert exposed(node) == {"raft", "data"}

    themis_server("encrypt", "--data", node.data, "--encryption-key-file", key_file)

    assert exposed(node) == set()
    node.settings["encryption.key_file"] = key_file
    check(node.start())


_KILLED_IN_THE_STATE = """
import os, signal, sys
from themis_server.cli import main

def kill(event, arguments):
    if event == "os.rename" and "/data/MANIFEST" in str(arguments[1]):
        os.kill(os.getpid(), signal.SIGKILL)

sys.addaudithook(kill)
main(sys.argv[1:])
"""


def test_a_conversion_outlasts_a_kill_and_a_full_disk(fleet: Fleet, key_file: Path, small_disk: Path) -> None:
    node = fleet.start(data=small_disk / "node", settings={"storage.disk_reserve_bytes": 0})
    fill(node)
    node.kill()
    node.settings["encryption.key_file"] = key_file
    encrypt = ["encrypt", "--data", str(node.data), "--encryption-key-file", str(key_file)]

    def fails_on_a_full_disk(free_bytes: int) -> None:
        with (small_disk / "ballast").open("wb") as ballast:
            os.posix_fallocate(ballast.fileno(), 0, shutil.disk_usage(small_disk).free - free_bytes)
        done = subprocess.run([SERVER, *encrypt], capture_output=True, text=True, check=False)
        assert (done.returncode, "No space left" in done.stderr, "Traceback" in done.stderr) == (1, True, False)
        (small_disk / "ballast").unlink()

    fails_on_a_full_disk(0)
    killed = subprocess.run([sys.executable, "-c", _KILLED_IN_THE_STATE, *encrypt], check=False)
    assert killed.returncode == -signal.SIGKILL
    fails_on_a_full_disk(4096)
    refused = node.start_or_refusal()
    assert refused is not None
    assert "partly encrypted" in refused.output

    themis_server(*encrypt)

    assert exposed(node) == set()
    check(node.start())
