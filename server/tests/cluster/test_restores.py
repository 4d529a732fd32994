"""Restores by `themis-admin` into real nodes: a dropped tenant, and limits below those of the backup's cluster."""

from __future__ import annotations

import os
from pathlib import Path

import httpx
import pytest

from server.tests import backup_data
from server.tests.cluster.harness import Cluster
from server.tests.process import Fleet
from themis import ThemisClient
from themis_server.cli.admin import main
from tools.waiting import wait_for

pytestmark = [pytest.mark.usefixtures("backup_key"), pytest.mark.slow]

_SMALL = {
    "limits.body_bytes_max": 1 << 16,
    "limits.batch_bytes_max": 1 << 16,
    "limits.bodies_bytes_max": 1 << 20,
    "limits.proposal_bytes_max": 1 << 20,
}


def test_a_dropped_namespace_comes_back_whole_on_five_nodes(tmp_path: Path) -> None:
    folder = tmp_path / "backups"
    repository = backup_data.repository_at(folder)
    with Cluster.formed(
        tmp_path / "cluster", nodes=5, settings={**backup_data.schedule_at(folder), "backup.interval_s": "3600"}
    ) as cluster:
        endpoint = cluster.nodes[-1].endpoint
        with httpx.Client(base_url=endpoint, timeout=60, verify=False) as client, ThemisClient(endpoint) as db:
            backup_data.fill(client)
            assert main(["backup", "request", "--endpoint", endpoint]) == 0
            wait_for(repository.finished, "a backup", 90)
            backup_data.change(client)
            db.create_user("ann")
            db.grant_role("ann", "writer", namespace="shop")
            db.set_quota("shop", stored_bytes=1)
            expected = backup_data.dump(client), db.list_users(), db.get_quota("shop").limits
            db.drop_namespace("shop", force=True)
            wait_for(
                lambda: any([repository.manifest(one).drop_ids for one in repository.finished()]),
                "the backup of the drop",
                90,
            )
            assert main(["backup", "restore", str(folder), "--namespace", "shop", "--endpoint", endpoint]) == 0
            assert (backup_data.dump(client), db.list_users(), db.get_quota("shop").limits) == expected


def test_small_limits_refuse_only_a_huge_document_and_name_the_setting(
    fleet: Fleet, tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    source = fleet.start(settings={"limits.body_bytes_max": 24 << 20, "limits.batch_bytes_max": 24 << 20})
    scans = {f"s{number}": {"image": os.urandom(size).hex()} for number, size in enumerate([20_000] * 100 + [524_000])}
    with ThemisClient(source.endpoint) as db:
        db.batch_put("document", "scans", list(scans.items())).raise_for_errors()
        db.put("document", "large", "one", {"image": "0" * (2 << 20)})
        db.put("document", "huge", "one", {"image": os.urandom(10 << 20).hex()})
    assert main(["backup", "create", str(tmp_path / "backups"), "--endpoint", source.endpoint]) == 0
    with Cluster.formed(tmp_path / "cluster", settings={name: str(value) for name, value in _SMALL.items()}) as cluster:
        restore = [
            "backup",
            "restore",
            str(tmp_path / "backups"),
            "--endpoint",
            cluster.nodes[0].endpoint,
            "--collection",
        ]
        assert main([*restore, "default/scans"]) == 0
        with ThemisClient(cluster.nodes[1].endpoint) as db:
            assert {key: db.get("document", "scans", key) for key in scans} == scans
        for name in ("large", "huge"):
            assert main([*restore, f"default/{name}"]) == 1
            assert "raise limits.batch_bytes_max" in capsys.readouterr().err
