"""`themis-server start --processes 2` on the directory of a single node."""

from __future__ import annotations

import os
import signal
import subprocess
from pathlib import Path

import pytest

from server.tests.cluster.test_seeds import admin, get
from server.tests.process import SERVER, Fleet, Node
from themis import ThemisClient
from themis_server.storage.directory import is_in_use
from tools import ports
from tools.waiting import wait_for

SECOND = "node-1.process-2"


def wait_for_event(machine: Node, event: str, count: int = 1) -> None:
    wait_for(lambda: machine.output().count(f'"{event}"') >= count or not machine.running, event, every_s=0.1)
    assert machine.running, machine.output()


def numbers(machine: Node, collection: str = "things") -> list[object]:
    with ThemisClient([machine.endpoint]) as db:
        return list(db.query(f"FOR t IN {collection} SORT t.n RETURN t.n"))


def test_a_node_gains_a_process_that_is_supervised_and_backed_up(fleet: Fleet, tmp_path: Path) -> None:
    base = ports.block()
    settings = {"shards.count": 2, "shards.replicas": 1, "peer.port": base + 1000, "http.port": base}
    machine = fleet.start(settings=settings, environment={"TMPDIR": str(tmp_path)})
    with ThemisClient([machine.endpoint]) as db:
        list(db.query("FOR n IN 0..49 INSERT {n} INTO things"))
    assert machine.stop() == 0
    machine.settings["node.processes"] = 2
    machine.spawn()
    wait_for_event(machine, "machine.ready")

    def is_spread() -> bool:
        shards = get(machine, "/api/admin/shards").json()["items"]
        return {shard["leader"] for shard in shards if shard.get("settled")} == {"node-1", SECOND}

    wait_for(is_spread, "a shard in each process", every_s=0.3)
    assert get(machine, "/api/admin/status").json()["notes"] == ["the machine node-1 runs 2 of the nodes"]

    (pid,) = [
        event["pid"] for event in machine.events() if event["event"] == "process.started" and event["node"] == SECOND
    ]
    machine.expected_errors.add("process.exited")
    os.kill(pid, signal.SIGKILL)
    wait_for_event(machine, "node.ready", 3)
    wait_for(is_spread, "the restarted process", every_s=0.3)
    assert [event["process"] for event in machine.events() if event["event"] == "node.ready"][-1] == SECOND
    assert numbers(machine) == list(range(50))

    (tmp_path / "backup-key").write_text("ab" * 32)
    backups = (str(tmp_path / "backups"), "--backup-key-file", str(tmp_path / "backup-key"))
    for command in (("create", *backups), ("restore", *backups, "--collection", "default/things", "--as", "copy")):
        done = admin(machine, "backup", *command)
        assert done.returncode == 0, done.stderr
    assert numbers(machine, "copy") == list(range(50))

    machine.signal(signal.SIGKILL)  # only the supervisor
    wait_for(lambda: machine.output().count('"node.stopped"') == 2, "the orphans to stop", every_s=0.1)
    assert not is_in_use(machine.data)
    assert not is_in_use(machine.data / "process-2")


@pytest.mark.full
def test_processes_follow_new_ports_and_a_removed_one_blocks_no_start(fleet: Fleet, tmp_path: Path) -> None:
    base = ports.block()
    settings = {"shards.count": 2, "node.processes": 2, "peer.port": base + 1000, "http.port": base}
    machine = fleet.node(settings=settings, environment={"TMPDIR": str(tmp_path)})
    machine.port = base
    machine.expected_errors |= {"node.dismissed"}

    def restart(**changes: object) -> None:
        assert machine.stop() == 0
        machine.settings |= {name.replace("_", "."): value for name, value in changes.items()}
        machine.spawn()
        wait_for_event(machine, "machine.ready" if machine.settings["node.processes"] == 2 else "node.ready")

    def is_caught_up() -> bool:
        flags = [f"--set={name}={value}" for name, value in machine.settings.items()]
        command = [str(SERVER), "health", "--caught-up", f"--data={machine.data}", *flags]
        return subprocess.run(command, capture_output=True, check=False).returncode == 0

    machine.spawn()
    wait_for_event(machine, "machine.ready")
    leaders = lambda: {shard["leader"] for shard in get(machine, "/api/admin/shards").json()["items"]}  # noqa: E731
    wait_for(lambda: leaders() == {"node-1", SECOND}, "a shard in each process", every_s=0.3)
    with ThemisClient([machine.endpoint]) as db:
        list(db.query("FOR n IN 0..49 INSERT {n} INTO things"))

    restart(peer_port=base + 1010)
    wait_for(is_caught_up, "both processes to rejoin", every_s=1)
    assert numbers(machine) == list(range(50))

    assert admin(machine, "remove-node", SECOND, "--wait").returncode == 0
    restart()
    assert [event["node"] for event in machine.events() if event["event"] == "process.removed"] == [SECOND]
    wait_for(is_caught_up, "the remaining process", every_s=1)
    restart(node_processes=1)
    assert (machine.data / "process-2/node.json").exists(), "only the operator deletes data"
    assert numbers(machine) == list(range(50))
