"""An encrypted cluster restores by sorted runs that nobody can read, and survives the damage of all of them."""

from pathlib import Path

import pytest

from server.tests.cluster.harness import Cluster, until
from server.tests.encryption import files_with, need_extension
from themis import ThemisClient
from themis_server.security.master_keys import create_key_file

MARKER = "a-secret-of-a-restored-document"


@pytest.mark.slow
@pytest.mark.timeout(600)
def test_runs_are_unreadable_and_a_node_that_missed_them_gets_snapshots(tmp_path):
    need_extension()
    create_key_file(key := tmp_path / "backup.key")
    backups = str(tmp_path / "backups"), "--backup-key-file", str(key)
    with Cluster.formed(tmp_path / "cluster", shards=2, encrypted=True) as cluster:

        def admin(*arguments):
            ended = cluster.admin(*arguments)
            assert ended.returncode == 0, ended.stdout + ended.stderr

        *present, away = cluster.nodes
        folders = [Path(node.data, "runs") for node in present]
        with ThemisClient([node.endpoint for node in present], namespace="mail", timeout=120) as db:
            db.collection("sent").put_many({f"k{n}": {"n": n, "text": MARKER * 30} for n in range(3000)})
            db.create_index("sent", ["n"])
        admin("backup", "create", *backups)
        cluster.kill(away)
        admin("backup", "restore", *backups, "--collection", "mail/sent", "--as", "found")

        runs = [file for folder in folders for file in folder.glob("ingest-*")]
        assert len(runs) >= 4
        assert not files_with(MARKER.encode(), *folders)
        for run in runs:
            with run.open("r+b") as file:
                file.truncate(run.stat().st_size // 2)
        cluster.start(away)

        until(lambda: "ingestion.waiting" in Path(away.log).read_text(), "the search for the runs", 120)
        until(lambda: not any([run.exists() for run in runs]), "the removal of the runs", 120)
        until(lambda: cluster.admin("verify-shards", "--checksums").returncode == 0, "equal replicas", 120)
