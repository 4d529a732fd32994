"""`themis-admin backup` with backup keys, against real nodes."""

from __future__ import annotations

import shlex
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any, NamedTuple

import httpx
import pytest

from server.tests.backup_data import dump, fill
from server.tests.encryption import files_below, files_with, need_extension
from server.tests.integration.test_backups import Admin, admin
from server.tests.process import Fleet, Node
from themis_server.backup.repository import open_repository
from themis_server.security.master_keys import create_key_file, read_key_file
from tools import node_keys
from tools.waiting import wait_for

__all__ = ["admin"]

_MARKERS = (b"shop/users", b"pictures", b"example.org")
_KILLED_AT_THE_MANIFEST = """
import os, signal, sys
from pathlib import Path
from themis_server.cli.admin import main
rename = Path.replace
Path.replace = lambda old, new: os.kill(os.getpid(), signal.SIGKILL) if "manifests" in new.parts else rename(old, new)
main(sys.argv[1:])
"""


class Source(NamedTuple):
    """An encrypted node with the shop, and the key and folder of its schedule."""

    node: Node
    state: dict[str, Any]
    key: Path
    scheduled: Path


def _dump(node: Node) -> dict[str, Any]:
    with httpx.Client(base_url=node.endpoint, timeout=30) as client:
        return dump(client)


@pytest.fixture(autouse=True)
def _no_default_keys(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.delenv(node_keys.VARIABLE, raising=False)


@pytest.fixture(scope="module")
def source(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Source]:
    need_extension()
    folder = tmp_path_factory.mktemp("encrypted")
    create_key_file(key := folder / "backup.key")
    schedule = {"backup.destination": folder / "scheduled", "backup.key_file": key, "backup.interval_s": 1}
    with Fleet(folder) as fleet:
        node = fleet.start(settings=node_keys.settings(folder, "source") | schedule)
        with httpx.Client(base_url=node.endpoint, timeout=30) as client:
            fill(client)
        yield Source(node, _dump(node), key, folder / "scheduled")
        fleet.check_logs()


def test_a_backup_is_restored_under_another_master_key_or_none(
    source: Source, fleet: Fleet, admin: Admin, tmp_path: Path
) -> None:
    folder, by_command = tmp_path / "backups", ("--backup-key-command", shlex.join(["cat", str(source.key)]))
    taken = [admin.json(source.node, "create", folder, "--incremental", *by_command) for _ in range(2)]
    assert [row["kind"] for row in taken] == ["full", "incremental"]
    for settings in (node_keys.settings(tmp_path, "target"), {}):
        target = fleet.start(settings=settings)
        admin.json(target, "restore", folder, "--backup-key-file", source.key)
        assert _dump(target) == source.state

    plaintext = tmp_path / "plaintext"
    admin.json(target, "create", plaintext)
    wait_for(lambda: "backup.taken" in source.node.output(), "a scheduled backup")
    admin.json(None, "verify", source.scheduled, *by_command)
    for marker in _MARKERS:
        assert files_with(marker, plaintext)
        assert not files_with(marker, folder)
    for form in (read_key_file(source.key), source.key.read_bytes().strip()):
        assert not files_with(form, folder)
        assert form not in source.node.log.read_bytes()
    assert "cannot prove that it is authentic" in admin.error(target, "restore", plaintext, *by_command)
    assert admin.json(None, "list", plaintext, *by_command)["items"][0]["state"] == "plaintext"


def test_an_encrypted_node_refuses_plaintext_backups(
    source: Source, fleet: Fleet, admin: Admin, tmp_path: Path
) -> None:
    refusal = admin.error(source.node, "create", tmp_path / "backups")
    assert "backup_key_required" in refusal
    assert "--backup-key-file" in refusal
    assert not (tmp_path / "backups").exists()
    settings = node_keys.settings(tmp_path, "node") | {"backup.destination": tmp_path / "backups"}
    assert "set backup.key_file" in str(fleet.node(settings=settings).start_or_refusal())


def test_older_backups_are_read_with_older_keys(
    source: Source, admin: Admin, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    folder, old, new = tmp_path / "backups", ("--backup-key-file", source.key), tmp_path / "new.key"
    create_key_file(new)
    old_id = admin.json(source.node, "create", folder, *old)["key_id"]
    assert "no key was given; give that key with --backup-key-file" in admin.error(source.node, "restore", folder)
    monkeypatch.setenv("THEMIS_BACKUP_KEY_FILE", str(new))
    assert "or take a full backup" in admin.error(source.node, "create", folder, "--incremental")
    new_id = admin.json(source.node, "create", folder)["key_id"]
    listed = [(row["state"], row["key_id"]) for row in admin.json(None, "list", folder)["items"]]
    assert listed == [("locked", old_id), ("complete", new_id)]
    assert f"{old_id}, not with {new_id}" in admin.error(None, "verify", folder)
    both = (*old, "--backup-key-file", new)
    assert [row["state"] for row in admin.json(None, "verify", folder, *both)["items"]] == ["intact", "intact"]
    assert "with one key, but 2" in admin.error(source.node, "create", folder, *both)
    assert "inside the destination" in admin.error(source.node, "create", tmp_path)
    assert "cannot read the key file" in admin.error(source.node, "create", folder, "--backup-key-file", "")
    assert "check its quotes" in admin.error(source.node, "create", folder, "--backup-key-command", "'")


def test_a_killed_backup_leaves_nothing_readable(source: Source, admin: Admin, tmp_path: Path) -> None:
    key = ("--backup-key-file", str(source.key))
    create = ["backup", "create", str(tmp_path), *key, "--endpoint", source.node.endpoint]
    killed = subprocess.run([sys.executable, "-c", _KILLED_AT_THE_MANIFEST, *create], timeout=60, check=False)
    assert killed.returncode == -9
    assert files_below(tmp_path / "manifests")
    assert not [marker for marker in _MARKERS if files_with(marker, tmp_path)]
    assert not open_repository(str(tmp_path)).finished()
    assert admin.json(source.node, "create", tmp_path, "--incremental", *key)["kind"] == "full"
    assert [row["state"] for row in admin.json(None, "list", tmp_path, *key)["items"]] == ["incomplete", "complete"]
    admin.json(None, "verify", tmp_path, *key)


def test_a_copy_of_the_master_key_as_backup_key_is_refused(fleet: Fleet, admin: Admin, tmp_path: Path) -> None:
    need_extension()
    settings = node_keys.settings(tmp_path, "master")
    command = shlex.join(["cat", settings["encryption.key_file"]])
    node = fleet.start(
        settings=settings | {"backup.destination": tmp_path / "scheduled", "backup.key_command": command}
    )
    wait_for(lambda: "is the node's master key" in node.output(), "the schedule's failure")
    create_key_file(own := tmp_path / "backup.key")
    assert "is the node's master key" in admin.error(
        node, "create", tmp_path / "backups", "--backup-key-command", command
    )
    assert not files_below(tmp_path / "backups")
    assert admin.json(node, "create", tmp_path / "backups", "--backup-key-file", own)["kind"] == "full"
