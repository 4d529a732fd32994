"""A real node rotates both keys under concurrent writes and queries, and is killed in the middle."""

from __future__ import annotations

import itertools
import json
import threading
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import pytest

from server.tests.encryption import files_below, need_extension
from server.tests.process import Fleet, Node
from themis import ThemisClient, ThemisError
from themis_server.cli import admin
from themis_server.security.encrypted_files import data_key_number
from themis_server.security.master_keys import create_key_file
from tools.waiting import wait_for

DOCUMENTS = 2000
WRITERS = 3


class Model:
    """What was acknowledged, and the writes whose outcome the kill has hidden."""

    def __init__(self) -> None:
        self.acknowledged: dict[str, int] = {}
        self.unknown: dict[str, int] = {}
        self.counter = itertools.count()
        self.may_fail = False

    def write(self, db: ThemisClient, writer: int) -> None:
        value = next(self.counter)
        key = f"{writer}-{value % 200}"
        self.unknown[key] = value
        db.put("document", "written", key, {"key": key, "value": value})
        self.acknowledged[key] = self.unknown.pop(key)

    def check(self, node: Node) -> None:
        with ThemisClient([node.endpoint]) as db:
            stored = dict(db.query("FOR w IN written RETURN [w.key, w.value]"))
            read(db)
        self.acknowledged |= {key: value for key, value in self.unknown.items() if stored.get(key) == value}
        self.unknown.clear()
        assert stored == self.acknowledged


def read(db: ThemisClient) -> None:
    assert db.query("RETURN SUM(FOR d IN still RETURN d.n)") == [DOCUMENTS * (DOCUMENTS + 1) // 2]


@contextmanager
def load(node: Node, model: Model) -> Iterator[None]:
    done = threading.Event()

    def work(number: int) -> None:
        with ThemisClient([node.endpoint], max_retries=0) as db:
            try:
                while not done.is_set():
                    model.write(db, number) if number < WRITERS else read(db)
            except ThemisError:
                if not model.may_fail:
                    raise

    model.may_fail, before = False, dict(model.acknowledged)
    with ThreadPoolExecutor(WRITERS + 1) as threads:
        clients = [threads.submit(work, number) for number in range(WRITERS + 1)]
        try:
            wait_for(lambda: model.acknowledged != before, "writes")
            yield
        finally:
            done.set()
    for client in clients:
        client.result()


def test_both_keys_are_rotated_under_load_and_a_kill_loses_nothing(
    fleet: Fleet, tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    need_extension()
    master, old, new = (tmp_path / f"{name}.key" for name in ("master", "old", "new"))
    create_key_file(old)
    create_key_file(new)
    master.write_text(old.read_text())
    node = fleet.start(settings={"encryption.key_file": master, "encryption.rotation_bytes_per_s": 1024})
    with ThemisClient([node.endpoint]) as db:
        db.put("document", "still", "first", {"n": 0})
        db.query("FOR n IN 1..@count INSERT {n} INTO still", count=DOCUMENTS)
    model = Model()

    def run(*arguments: str, status: int = 0) -> str:
        assert admin.main([*arguments, "--endpoint", node.endpoint]) == status
        return "".join(capsys.readouterr())

    def data_keys() -> dict[int, Any]:
        (described,) = json.loads(run("encryption", "status", "-o", "json"))["items"]
        return {key["number"]: key for key in described["keys"]["data_keys"]}

    with load(node, model):
        assert "already the master key" in run("encryption", "rotate", "master-key", status=1)
        master.write_text(old.read_text() + new.read_text())
        run("encryption", "rotate", "master-key")
        run("encryption", "rotate", "data-key")
        wait_for(lambda: data_key_number(node.data / "data" / "CURRENT") == 2, "the databases to reopen", 60)
        assert "under data key 2" in run("encryption", "status", "--check")
        model.may_fail = True
        node.kill()

    node.settings["encryption.key_file"] = old
    refused = node.start_or_refusal()
    assert refused is not None
    assert "wrong key" in refused.output
    assert 1 in set(map(data_key_number, files_below(node.data)))
    node.settings = {"encryption.key_file": new}
    model.check(node.start())
    with load(node, model):
        run("encryption", "status", "--wait", "--timeout", "60")
        assert list(data_keys()) == [2]
        assert "retired on node-1" in run("encryption", "rotate", "data-key", "--wait", "--timeout", "60")
    model.check(node)

    events = json.loads(run("audit", "list", "--operation", "adminRotateKey", "-o", "json"))["items"]
    assert events[0]["details"] == {"kind": "data", "rotated": "node-1"}
    run("audit", "verify")
    (node.data / "notes.txt").write_text("left by an operator")
    assert "plaintext: notes.txt" in run("encryption", "status", "--check", status=1)
    (node.data / "notes.txt").unlink()
    node.kill()
    lock = node.data / "lock"
    assert lock.read_text().split()[1:] == [node.endpoint]
    files = [file for file in files_below(node.data) if ".json" not in file.suffixes and file != lock]
    assert set(map(data_key_number, files)) == {3}
    model.check(node.start())
