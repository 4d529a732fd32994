"""The settings of deploy/etcd-cluster.yml, on real etcd processes."""

import re
import subprocess
from contextlib import ExitStack
from pathlib import Path
from typing import Any

import yaml

from server.tests import etcd
from server.tests.process import Fleet
from themis import ThemisClient
from tools import ports

DEPLOY = Path(__file__).parents[4] / "deploy"


def test_the_composed_etcd_keeps_the_metadata_of_a_node_with_a_member_lost(tmp_path: Path, fleet: Fleet) -> None:
    services: dict[str, Any] = yaml.safe_load((DEPLOY / "etcd-cluster.yml").read_text())["services"]
    # Each container's two ports become ports of this machine.
    local = {f"{name}:{port}": f"127.0.0.1:{ports.single()}" for name in services for port in (2379, 2380)}

    def localized(name: str, value: str) -> str:
        value = value.replace("0.0.0.0", name).replace("/var/lib/etcd", str(tmp_path / name))
        return re.sub(r"[\w-]+:\d+", lambda address: local[address[0]], value)

    with ExitStack() as stack:
        members = []
        for name, service in services.items():
            variables = {key: localized(name, value) for key, value in service["environment"].items()}
            members.append(stack.enter_context(subprocess.Popen([etcd.program("3.4")], env=variables)))
            stack.callback(members[-1].kill)
        endpoints = [local[f"{name}:{service['ports'][0].rpartition(':')[2]}"] for name, service in services.items()]
        node = fleet.start(settings={"metadata.store": "etcd", "metadata.etcd_endpoints": ",".join(endpoints)})
        members[0].kill()
        with ThemisClient([node.endpoint], max_retries=20) as db:
            db.create_collection("kept", "document")
            assert [collection.name for collection in db.list_collections()] == ["kept"]
        node.kill()
    assert len(members) == 3
