"""What the commands report about a cluster that enforces access, while its backups fail and it loses its nodes."""

from __future__ import annotations

import shlex
import subprocess
from pathlib import Path

import pytest

from server.tests.access_client import Caller, urn
from server.tests.cluster.harness import ADMIN, Cluster, client, until
from tools.cluster import __main__ as command

pytestmark = pytest.mark.slow

PASSWORD = "correct horse battery"


def test_the_commands_tell_what_fails_and_what_to_do(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    folder = tmp_path / "the shop's backups"
    folder.write_text("in the way")
    settings = {"backup.destination": str(folder), "backup.interval_s": "86400"}
    with Cluster.formed(tmp_path / "cluster", shards=1, encrypted=False, settings=settings) as cluster:
        first, second, third = cluster.nodes
        with client(first) as http:
            anybody = Caller(http)
            anybody.ok("POST", "/namespaces", {"name": "shop", "placement": "colocated"})
            anybody.ok("PUT", f"/entity/{urn('shop')}", {"kept": True})
            root, reader = anybody.new_user("admin *", password=PASSWORD), anybody.new_user("reader shop")
            root.ok("PUT", "/access/mode", {"mode": "enforced"})

            # Two of these nodes forward the query to the leader, which refuses it.
            for node in cluster.nodes:
                with client(node) as other:
                    assert reader.at(other).query("FOR d IN docs REMOVE d IN docs").status_code == 403
            events = root.ok("GET", "/access/audit?namespace=shop&kind=refused")["items"]
            assert [(one["operation"], one["status"], one["address"]) for one in events] == [
                ("queryAql", 403, "127.0.0.1")
            ] * 3

            monkeypatch.delenv("THEMIS_TOKEN", raising=False)
            cluster.kill(third)
            assert command.main(["up", "--data", cluster.state.dir]) == 0
            cluster.nodes[2] = third = command.state.load(Path(cluster.state.dir)).nodes[2]
            shown = capsys.readouterr().out
            assert "set THEMIS_TOKEN" in shown
            assert "not ready" not in shown
            assert len(root.ok("GET", "/access/audit?kind=refused")["items"]) <= len(events) + 2 * 3 + 1
            monkeypatch.setenv("THEMIS_TOKEN", root.token)

            def status(expected: str, code: int) -> str:
                def is_shown() -> bool:
                    runs.append(cluster.admin("status", node=first))
                    return expected in runs[-1].stdout

                runs: list[subprocess.CompletedProcess[str]] = []
                until(is_shown, expected, 60)
                assert runs[-1].returncode == code
                return runs[-1].stdout

            root.ok("POST", "/api/admin/backups/request")
            assert "themis-admin backup request" in status("! the scheduled backup failed on node-", 1)
            folder.unlink()
            root.ok("POST", "/api/admin/backups/request")
            status("No problems found.", 0)

            (backup,) = root.ok("GET", "/api/admin/backups")["items"]
            root.ok("DELETE", f"/entity/{urn('shop')}")
            restore = backup["restore_command"].replace("themis-admin", shlex.quote(str(ADMIN)), 1)
            subprocess.run(["/bin/sh", "-c", f"{restore} --overwrite"], check=True, stdin=subprocess.DEVNULL)
            assert root.ok("GET", f"/entity/{urn('shop')}") == {"kept": True}

            cluster.kill(third)
            status("Degraded, but serving. node-1 gets no answer from node-3. One more loss can stop it.", 1)
            cluster.kill(second)
            shown = status("No quorum. node-1 gets no answer from node-2, node-3.", 1)
            assert "nodes     3: 1 healthy, 2 down" in shown
            assert not [words for words in ("moves in progress", "the loss of", "continue") if words in shown]
            refused = anybody("POST", "/access/login", {"user": root.name, "password": PASSWORD}).json()
            assert refused["detail"].startswith("nobody can log in now")
            assert "no quorum" in refused["detail"]
