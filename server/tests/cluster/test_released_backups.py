"""Directories and backups of every release since 0.4, plaintext and encrypted, give this one the same database."""

from __future__ import annotations

import subprocess
from pathlib import Path

import pytest

from server.tests import backup_data
from server.tests.cluster.harness import ADMIN, Cluster, client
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
