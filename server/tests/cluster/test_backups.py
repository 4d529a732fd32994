"""Backups of three real nodes under transactions and a crash, and a restore into them through a crash."""

from __future__ import annotations

import json
import random
import threading
from contextlib import suppress
from pathlib import Path

import httpx
import pytest

from server.tests import backup_data
from server.tests.cluster.harness import Cluster, client
from server.tests.process import Fleet
from themis import ThemisClient, ThemisError
from themis_server.cli.admin import main
from tools.waiting import wait_for

pytestmark = pytest.mark.usefixtures("backup_key")

_ACCOUNTS = [f"a{number}" for number in range(24)]


def _transfer_until(stop: threading.Event, endpoints: list[str]) -> None:
    def transfer(tx) -> None:
        for key, amount in zip(random.sample(_ACCOUNTS, 2), (-1, 1), strict=True):
            tx.collection("accounts").put(key, {"balance": tx.collection("accounts").get(key)["balance"] + amount})

    with ThemisClient(endpoints, namespace="bank") as db:
        while not stop.is_set():
            with suppress(ThemisError):  # a node is killed; whatever the outcome, the sum stays
                db.run_transaction(transfer)


def test_every_scheduled_backup_is_consistent_and_the_schedule_survives_a_node(fleet: Fleet, tmp_path: Path) -> None:
    folder, stop = tmp_path / "backups", threading.Event()
    repository = backup_data.repository_at(folder)
    settings = {**backup_data.schedule_at(folder), "backup.interval_s": "1"}
    with Cluster.formed(tmp_path / "cluster", settings=settings) as cluster:
        endpoints = [node.endpoint for node in cluster.nodes]
        with ThemisClient(endpoints, namespace="bank") as db:
            db.batch_put("document", "accounts", [(key, {"balance": 100}) for key in _ACCOUNTS]).raise_for_errors()
        skipped = len(repository.finished()) + 1
        writers = [threading.Thread(target=_transfer_until, args=(stop, endpoints)) for _ in range(2)]
        for writer in writers:
            writer.start()
        try:
            wait_for(lambda: len(repository.finished()) >= skipped + 3, "three backups", 60, 0.1)
            cluster.kill(cluster.nodes[0])
            count = len(repository.finished())
            wait_for(lambda: len(repository.finished()) >= count + 3, "three backups by the survivors", 90, 0.1)
        finally:
            stop.set()
            for writer in writers:
                writer.join()
        assert cluster.metric(cluster.nodes[1], "themis_backup_last_success_timestamp_seconds") > 0
    target, states = fleet.start(settings={"shards.count": 3}), set()
    with ThemisClient(target.endpoint, namespace="bank") as db:
        for backup in repository.finished()[skipped:]:
            flags = ["--backup", str(backup), "--overwrite", "--endpoint", target.endpoint]
            assert main(["backup", "restore", str(folder), *flags]) == 0
            balances = tuple(db.query("FOR a IN accounts SORT a._key RETURN a.balance"))
            assert (len(balances), sum(balances)) == (len(_ACCOUNTS), 100 * len(_ACCOUNTS))
            states.add(balances)
    assert len(states) > 2
    assert repository.manifest(repository.finished()[-1]).parent is not None


@pytest.mark.usefixtures("nodes_of_both_kinds")
def test_three_nodes_with_one_down_restore_the_backup_of_one(
    fleet: Fleet, own_cluster: Cluster, tmp_path: Path
) -> None:
    source, folder = fleet.start(settings={"shards.count": 2}), str(tmp_path / "backups")
    with httpx.Client(base_url=source.endpoint, verify=False) as original:
        backup_data.fill(original)
        expected = backup_data.dump(original)
    assert main(["backup", "create", folder, "--endpoint", source.endpoint]) == 0
    own_cluster.kill(own_cluster.nodes[0])
    ended = own_cluster.admin("backup", "restore", folder, "-o", "json", node=own_cluster.nodes[1])
    assert ended.returncode == 0, ended.stderr
    assert json.loads(ended.stdout)["state"] == "restored"
    with client(own_cluster.nodes[2]) as restored:
        assert backup_data.dump(restored) == expected
