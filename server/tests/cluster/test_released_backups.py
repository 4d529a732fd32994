"""Directories and backups of every release since 0.4, plaintext and encrypted, give this one the same database."""

from __future__ import annotations

import subprocess
from pathlib import Path

import pytest

from server.tests import backup_data
from server.tests.cluster.harness import ADMIN, Cluster, client, until
from server.tests.schema_changes import commit, ended, fill, load, rows_of, start, table
from themis import ThemisClient
from tools import node_keys, previous

_RELEASES = [name for name in previous.RELEASES[previous.RELEASES.index("0.4") :] if name in previous.TESTED]


def _backup(program: Path, cluster: Cluster, *arguments: object) -> None:
    command = [program, "backup", *map(str, arguments), "--endpoint", cluster.nodes[0].endpoint]
    done = subprocess.run(command, capture_output=True, text=True, timeout=240, check=False)
    assert done.returncode == 0, done.stdout + done.stderr


def _dump(cluster: Cluster) -> dict:
    with client(cluster.nodes[0]) as http:
        return backup_data.dump(http)


@pytest.mark.usefixtures("nodes_of_both_kinds")
@pytest.mark.parametrize("name", _RELEASES)
@pytest.mark.core
def test_a_crashed_directory_opens_and_its_backups_restore_and_can_be_continued(tmp_path: Path, name: str) -> None:
    release, folder = previous.prepare(name), tmp_path / "backups"
    plan = {"nodes": 1, "encrypted": node_keys.is_default()}
    with (
        Cluster.formed(tmp_path / "source", shards=2, program=str(release.program), **plan) as source,
        Cluster.formed(tmp_path / "target", shards=3, **plan) as target,
    ):
        (node,) = source.nodes
        with client(node) as http:
            backup_data.fill(http)
            _backup(release.admin, source, "create", folder)
            backup_data.change(http)
        expected = _dump(source)
        _backup(release.admin, source, "create", folder, "--incremental")
        source.kill(node)

        source.install(node)
        source.start(node)
        assert _dump(source) == expected
        _backup(ADMIN, target, "restore", folder)
        assert _dump(target) == expected

        with client(node) as http:
            backup_data.put(http, "later", "upgraded", {})
        _backup(ADMIN, source, "create", folder, "--incremental")
        _backup(ADMIN, target, "restore", folder, "--overwrite")
        assert _dump(target) == _dump(source) != expected


_INVOICES = {
    "schema": {"properties": {"due": {"x-themis-type": "date"}, "paid": {"x-themis-type": "timestamptz"}}},
    "primary_key": ["id"],
    "generated": {"id": "sequence:invoices", "issued": "today"},
}
_HOUR_MS = 3_600_000
_START_MS = 1_800_000_000_000


def _hourly_sums(db: ThemisClient) -> list[float]:
    return [value for series in db.query_points("hours") for values in series.values.values() for value in values]


def _check_catalog(db: ThemisClient) -> None:
    """Each definition is in force, and what it maintains goes on from where it was."""
    invoices = db.collection("invoices")
    added = invoices.get(invoices.insert({"due": "2024-03-01T00:00:00Z", "paid": "2024-03-01 13:00:00+01:00"}).key)
    assert (added["due"], added["paid"]) == ("2024-03-01", "2024-03-01T12:00:00.000Z")
    assert (added["id"] > 50, len(added["issued"])) == (True, len("2024-03-01"))
    assert db.query("RETURN COUNT(FOR i IN invoices FILTER i.due == '2024-02-01 00:00' RETURN 1)") == [50]
    for name in ("invoices", "teams"):
        until(lambda name=name: db.get_index(name, "_primary_key").state == "ready", "the index")
        assert db.verify_index(name, "_primary_key").sound
    newest = db.query("FOR t IN teams SORT t.id DESC LIMIT 2 RETURN t.id")
    assert (newest, newest.stats.documents_scanned) == ([29, 28], 0)
    db.append_points("cpu", [{"time": _START_MS + _HOUR_MS, "n": 4}])
    until(lambda: _hourly_sums(db) == [3, 4], "the rule to downsample a new point", 60)


@pytest.mark.usefixtures("nodes_of_both_kinds")
@pytest.mark.parametrize("name", [pytest.param("0.7", marks=pytest.mark.full), previous.PREVIOUS])
def test_the_catalog_stays_in_force_in_its_directory_and_its_backup(tmp_path: Path, name: str) -> None:
    release, folder = previous.prepare(name), tmp_path / "backups"
    retired = {"catalog.primary_key_index": "true"} if name == "0.7" else {}
    plan = {"nodes": 1, "shards": 2, "encrypted": node_keys.is_default()}
    with Cluster.formed(tmp_path / "source", program=str(release.program), settings=retired, **plan) as source:
        (node,) = source.nodes
        with ThemisClient([node.endpoint], namespace="shop") as db:
            done = load(db, {"teams": rows_of(30)}, table("teams"))
            db.create_collection("invoices", "relational")
            db.set_schema("invoices", **_INVOICES)
            db.query("FOR n IN 1..50 INSERT {due: '2024-02-01T00:00:00Z'} INTO invoices")
            db.append_points("cpu", [{"time": _START_MS + n, "n": n} for n in (1, 2)])
            db.create_downsampling_rule("cpu", "hours", "1h", ["sum"], interval_s=1)
            until(lambda: _hourly_sums(db) == [3], "the rule's first run", 60)
            _backup(release.admin, source, "create", folder)
            fill(db, begun := start(db, table("users", "teams")), {"users": rows_of(5)})
        source.kill(node)

        node.settings.pop("catalog.primary_key_index", None)
        source.install(node)
        source.start(node)

        with ThemisClient([node.endpoint], namespace="shop") as db:
            _check_catalog(db)
            assert db.get_schema_change(done.change_id).state == "done"
            assert ended(db, commit(db, begun, table("users", "teams"))).state == "done"
            assert db.query("RETURN LENGTH(users)") == [5]
    with Cluster.formed(tmp_path / "target", **plan) as target:
        _backup(ADMIN, target, "restore", folder)
        with ThemisClient([target.nodes[0].endpoint], namespace="shop") as db:
            _check_catalog(db)
