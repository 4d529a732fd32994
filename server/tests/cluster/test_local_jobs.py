"""Backups, restores, imports, queries, repairs and key rotations on real nodes: through a kill, and an upgrade."""

import shutil
from pathlib import Path

import pytest

from server.tests import seaweed
from server.tests.cluster.harness import Cluster, until
from server.tests.cluster.test_repair import DOCUMENTS, read_all
from server.tests.encryption import need_extension
from server.tests.unit.repair.tables import damage
from server.tests.uploads import ended, sent
from themis import NotFound, ThemisClient
from themis_server.cli.admin import backup, main
from themis_server.security.master_keys import create_key_file
from tools import previous
from tools.waiting import wait_for

pytestmark = pytest.mark.timeout(900)

_WAIT_S = 180
_FILE = b"n\n" + b"\n".join(b"%d" % n for n in range(12_000))
_RESTORE = ["--collection", "app/things", "--as", "copy"]
_CRAWL = {"encryption.rotation_bytes_per_s": "1024", "raft.snapshot_bytes_per_s": "65536"}
_UPDATE = "FOR t IN things UPDATE t WITH {slept: SLEEP(1)} IN things"


@pytest.fixture
def backup_key_file(tmp_path, monkeypatch):
    need_extension()
    create_key_file(key := tmp_path / "backup.key")
    monkeypatch.setenv("THEMIS_BACKUP_KEY_FILE", str(key))
    return str(key)


def _client(node):
    return ThemisClient([node.endpoint], namespace="app", discover=False, timeout=_WAIT_S)


def _newest(db, kind, node=None):
    def find():
        return [job for job in db.list_jobs() if job.kind == kind and (node is None or job.node_id == node.id)]

    return wait_for(find, kind, _WAIT_S)[0].job_id


def _outcome(db, job):
    until(lambda: db.get_job(job).ended_at, job, _WAIT_S)
    return db.get_job(job).state


def _abandon_restore(node, destination, *flags):
    def die(client, path, body):
        if "/chunks" in path:
            raise SystemExit
        return send(client, path, body)

    send = backup._send
    with pytest.MonkeyPatch.context() as patch, pytest.raises(SystemExit):  # noqa: PT012
        patch.setattr(backup, "_send", die)
        main(["backup", "restore", destination, *_RESTORE, *flags, "--endpoint", node.endpoint])


def _restart_damaged(cluster, node):
    cluster.expected_errors = {"storage.damaged", "task.failed"}
    cluster.stop(node)
    damage(Path(node.data, "data"))
    node.settings = {**node.settings, **_CRAWL, "storage.scrub_interval_s": "1"}
    cluster.start(node)


def _restart_at_full_speed(cluster, node):
    node.settings = {name: value for name, value in node.settings.items() if name not in _CRAWL}
    cluster.start(node)


@pytest.mark.usefixtures("plaintext_nodes")
def test_a_kill_fails_a_query_but_not_a_restore(tmp_path):
    folder = str(tmp_path / "backups")
    settings = {"backup.destination": folder, "backup.interval_s": "3600"}
    with Cluster.formed(tmp_path / "cluster", nodes=1, shards=2, settings=settings) as cluster:
        (node,) = cluster.nodes
        cluster.put_all(node, DOCUMENTS)
        with _client(node) as db:
            assert cluster.admin("backup", "create", folder).returncode == 0
            query = db.start_query("RETURN SLEEP(60)").query_id
            _abandon_restore(node, folder)
            restore = _newest(db, "restore")

            cluster.kill(node)
            cluster.start(node)

            assert [_outcome(db, job) for job in (query, restore)] == ["failed", "done"]
            assert db.query("RETURN SUM(FOR d IN copy RETURN d.n)") == [sum(range(len(DOCUMENTS)))]


@pytest.mark.full
@pytest.mark.skipif(shutil.which("etcd") is None, reason="etcd is not installed")
def test_an_encrypted_cluster_with_etcd_and_s3_loses_the_node_of_its_jobs(tmp_path, monkeypatch, backup_key_file):
    url = f"s3://{seaweed.BUCKET}/jobs"
    settings = {"backup.destination": url, "backup.key_file": backup_key_file, "backup.interval_s": "3600"}
    plan = {"shards": 2, "metadata": "etcd", "encrypted": True, "settings": settings}
    with seaweed.running(tmp_path / "s3", monkeypatch), Cluster.formed(tmp_path / "cluster", **plan) as cluster:
        survivor, _, node = cluster.nodes
        cluster.put_all(node, DOCUMENTS)
        with _client(survivor) as db, _client(node) as doomed:
            assert cluster.admin("backup", "create", url).returncode == 0
            assert _outcome(db, _newest(db, "backup")) == "done"
            _restart_damaged(cluster, node)
            repair = db.pause_job(_newest(db, "repair")).job_id
            assert cluster.admin("encryption", "rotate", "data-key").returncode == 0
            rotation = db.pause_job(_newest(db, "key_rotation", node)).job_id
            doomed.start_import(sent(doomed, _FILE), "rows", staged=True)
            load = doomed.pause_job(_newest(doomed, "import")).job_id
            query = doomed.start_query("RETURN SLEEP(60)").query_id
            _abandon_restore(node, url)
            restore = _newest(db, "restore", node)

            cluster.kill(node)

            assert [_outcome(db, job) for job in (load, query, restore)] == ["failed", "failed", "done"]
            assert {one.name for one in db.list_collections()} == {"things", "copy"}
            assert db.query("RETURN SUM(FOR d IN copy RETURN d.n)") == [sum(range(len(DOCUMENTS)))]
            _restart_at_full_speed(cluster, node)
            for job in (repair, rotation):
                assert db.get_job(job).state == "paused"
                db.resume_job(job)
            assert [_outcome(db, job) for job in (repair, rotation)] == ["done", "done"]
            assert cluster.admin("verify-shards", "--checksums").returncode == 0


@pytest.mark.full
def test_work_that_the_previous_release_began_finishes_or_says_that_it_is_lost(tmp_path, backup_key_file):
    folder = str(tmp_path / "backups")
    settings = {"backup.destination": folder, "backup.key_file": backup_key_file, "backup.interval_s": "3600"}
    plan = {"shards": 2, "program": str(previous.prepare().program), "encrypted": True, "settings": settings}
    with Cluster.formed(tmp_path / "cluster", **plan) as cluster:
        first, _, node = cluster.nodes
        cluster.put_all(node, DOCUMENTS)

        def scheduled_backup():
            taken = len(cluster.ask(first, "POST", "/api/admin/backups/request").json()["items"])
            until(lambda: len(cluster.ask(first, "GET", "/api/admin/backups").json()["items"]) > taken, "it", _WAIT_S)
            return cluster.ask(first, "GET", "/api/admin/backups").json()["items"][0]

        with _client(first) as db:
            chosen = ["--backup", scheduled_backup()["backup_id"]]
            _abandon_restore(first, folder, *chosen)
            _restart_damaged(cluster, node)
            until(lambda: cluster.metric(node, "themis_storage_damaged"), "the repair", _WAIT_S)
            assert cluster.admin("encryption", "rotate", "data-key").returncode == 0
            query = db.start_query(_UPDATE).query_id
            db.start_import(upload := sent(db, _FILE), "rows")

            for one in (node, *cluster.nodes[:2]):
                cluster.kill(one)
                one.program = ""
                _restart_at_full_speed(cluster, one)
                until(lambda: cluster.metric(node, "themis_storage_repairs_total"), "the repair", _WAIT_S)
                cluster.whole()

            assert [_outcome(db, _newest(db, kind, node)) for kind in ("repair", "key_rotation")] == ["done", "done"]
            assert db.query_status(query).state == "lost"
            with pytest.raises(NotFound, match="restarted"):
                db.get_import(upload)
            assert ended(db, db.start_import(sent(db, _FILE), "rows")).state == "done"
            assert cluster.admin("backup", "restore", folder, *_RESTORE, *chosen).returncode == 0
            assert {one.name for one in db.list_collections()} == {"things", "copy", "rows"}
            assert db.query("RETURN [LENGTH(copy), LENGTH(rows)]") == [[len(DOCUMENTS), 12_000]]
            assert not scheduled_backup()["full"]
            assert read_all(cluster, node, DOCUMENTS) == DOCUMENTS
