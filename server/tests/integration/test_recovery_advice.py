"""A refusal of `history` or `backup restore` names a command that works when it is pasted into a shell."""

import re
import subprocess
import sys
from datetime import UTC, datetime
from pathlib import Path

import pytest

import themis
from server.tests.backup_data import repository_at, schedule_at
from server.tests.process import Fleet
from themis_server.cli.admin import main
from tools.waiting import wait_for

pytestmark = pytest.mark.usefixtures("backup_key")


@pytest.fixture(scope="module")
def scheduled(tmp_path_factory):
    folder = tmp_path_factory.mktemp("advice") / "the shop's $backups"
    with Fleet(tmp_path_factory.mktemp("node")) as fleet:
        yield fleet.start(settings={**schedule_at(folder), "backup.interval_s": 1}), folder
        fleet.check_logs()


class Operator:
    """Works in a namespace of its own, whose `orders` has one document."""

    def __init__(self, db, node, folder, capsys):
        self.db, self.folder, self._url, self._capsys = db, folder, ["--url", node.endpoint], capsys
        self.orders = db.collection("orders")
        self.orders.put("old", {})

    def run(self, *words, code=1):
        status, said = main([*map(str, words), "--yes", *self._url]), self._capsys.readouterr().err
        assert status == code, said
        return said

    def restore(self, *flags, folder=None, code=1):
        selection = "--collection", f"{self.db.namespace}/orders"
        return self.run("backup", "restore", folder or self.folder, *selection, *flags, code=code)

    def keys(self, name="orders"):
        return self.db.query(f"FOR d IN {name} SORT d._key RETURN d._key")

    def backed_up_time(self):
        """Return a time whose last backup has all earlier writes."""
        began, repository = datetime.now(UTC), repository_at(self.folder)

        def is_taken():
            self.db.collection("ticks").put("last", {})
            return sum(one.time > began for one in repository.finished()) > 1

        wait_for(is_taken, "two backups", 60)
        return datetime.now(UTC).isoformat()


@pytest.fixture
def operator(scheduled, capsys, request):
    node, folder = scheduled
    with themis.connect(node.endpoint, namespace=re.sub(r"\W", "_", request.node.name)[-40:]) as db:
        yield Operator(db, node, folder, capsys)


def paste(said, part):
    """Run the command in a message that has some words."""
    commands = [one for one in re.findall("`(themis-admin [^`]*)`", said) if part in one]
    assert len(commands) == 1, said
    script = f'PATH="{Path(sys.executable).parent}:$PATH"; {commands[0]}'
    done = subprocess.run(["/bin/sh", "-c", script], stdin=subprocess.DEVNULL, capture_output=True, check=False)
    assert done.returncode == 0, done.stderr


def test_a_name_that_is_in_use_again(operator):
    operator.db.admin.drop_collection("orders")
    operator.db.admin.create_collection("orders", "document")
    operator.orders.put("new", {})
    operator.backed_up_time()

    assert "--dropped" in operator.restore("--as", "later", code=0)
    said = operator.restore()
    paste(said, "--dropped")
    paste(said, "--as orders_restored")
    paste(operator.restore(), "history undo")
    assert [operator.keys(f"orders{suffix}") for suffix in ("_dropped", "_dropped2", "_restored", "")] == [
        *[["old"]] * 2,
        *[["new"]] * 2,
    ]


def test_a_time_or_a_drop_that_no_backup_has(operator, tmp_path):
    time = operator.backed_up_time()
    operator.orders.put("new", {})

    assert "`themis-admin history" not in operator.restore("--to", "2020-01-01", folder=tmp_path)
    paste(operator.restore("--to", time, "--as", "earlier", folder=tmp_path), "history copy")
    paste(operator.restore("--to", time, folder=tmp_path), "history revert")
    operator.db.admin.drop_collection("orders")
    paste(operator.restore("--dropped", folder=tmp_path), "history undo")
    assert operator.keys() == operator.keys("earlier") == ["old"]


def test_what_the_history_has_lost(operator):
    time, namespace = operator.backed_up_time(), operator.db.namespace
    operator.orders.put("new", {})
    operator.db.admin.drop_collection("orders", purge=True)
    (drop,) = [one.write_id for one in operator.db.admin.list_writes().items if one.operation]
    operator.backed_up_time()

    paste(operator.run("history", "revert", namespace, "--to", time, "--collection", "orders"), "backup restore")
    paste(operator.run("history", "undo", namespace, drop), "--dropped")
    paste(operator.run("history", "undo", namespace, "0" * 16), "backup list")
    assert (operator.keys(), operator.keys("orders_dropped")) == (["old"], ["new", "old"])
