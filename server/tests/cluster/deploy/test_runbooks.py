"""The runbooks of docs/operate, each under the systemd unit and under the Helm chart."""

from __future__ import annotations

import ast
import json
import shutil
import ssl
import subprocess
from collections.abc import Callable, Iterator, Mapping
from contextlib import ExitStack, closing
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

import pytest

from robustness.network import CLIENTS, Network
from robustness.undo import Undo
from server.tests import etcd
from server.tests.cluster.deploy.chart import Chart
from server.tests.cluster.deploy.containers import CURRENT, PREVIOUS, Site
from server.tests.cluster.deploy.deployment import BACKUPS, PASSWORD, WAIT_S, Deployment
from server.tests.cluster.deploy.manual import GUIDES, commands
from server.tests.cluster.deploy.programs import program
from server.tests.cluster.deploy.unit import Unit
from server.tests.encryption import need_extension
from server.tests.unit.repair.tables import damage
from themis_server.security.certificates import make_ca
from themis_server.security.master_keys import create_key_file
from tools import previous
from tools.waiting import wait_for

pytestmark = pytest.mark.timeout(1800)

NOT_RUNBOOKS = {"background-work", "configure", "logs", "monitoring", "overload", "queries", "sizing"}
"""Pages that describe behavior, or whose remedies are links to the runbooks."""
PLAYED_OTHERWISE = {
    "history": "integration/test_history_manual.py, since it is for one shell",
    "kubernetes": "the class Chart",
    "migration": "test_migration.py, since it is for one shell",
}
SMALL = {"shards.count": 2, "memory.budget_bytes": "1GiB", "backup.interval_s": 3600}
ORDERS = "FOR n IN 1..200 INSERT {_key: CONCAT('o', n), n} INTO orders"
TOTAL = "RETURN SUM(FOR d IN orders RETURN d.n)"


def test_every_runbook_is_played_and_has_the_commands_that_are_taken_from_it() -> None:
    played = set()
    for file in Path(__file__).parent.glob("*.py"):
        for call in (node for node in ast.walk(ast.parse(file.read_text())) if isinstance(node, ast.Call)):
            words = [str(one.value) for one in call.args if isinstance(one, ast.Constant)]
            if len(words) > 1 and words[0].endswith(".md"):
                commands(*words)
                played.add(words[0].removesuffix(".md"))

    assert {page.stem for page in GUIDES.glob("*.md")} == played | NOT_RUNBOOKS | PLAYED_OTHERWISE.keys()


class Installer:
    """Runs one installation at a time. `shared` is the one that the last test left in order, if any."""

    def __init__(self, kind: type[Deployment], new_site: Callable[[tuple[str, ...]], Site]) -> None:
        self._kind, self._new_site = kind, new_site
        self._stack = ExitStack()
        self.shared: Deployment | None = None

    def install(
        self, settings: Mapping[str, Any], *, size: int = 3, release: str = CURRENT, is_encrypted: bool = False
    ) -> Deployment:
        self.close()
        if is_encrypted:
            need_extension()
        site = self._stack.enter_context(closing(self._new_site(tuple({CURRENT, release}))))
        made = self._kind(site, size, release, SMALL | dict(settings), is_encrypted=is_encrypted)
        made.install()
        made.query(ORDERS)
        return made

    def close(self) -> None:
        self.shared = None
        self._stack.close()


@pytest.fixture(scope="module")
def downloads() -> None:
    program("helm")
    previous.prepare()


@pytest.fixture(scope="module", params=[Unit, Chart], ids=["unit", "chart"])
def installer(
    request: pytest.FixtureRequest, network: Network, undo: Undo, tmp_path_factory: pytest.TempPathFactory
) -> Iterator[Installer]:
    def new_site(releases: tuple[str, ...]) -> Site:
        return Site(tmp_path_factory.mktemp("site"), network, undo, releases)

    with closing(Installer(request.param, new_site)) as made:
        yield made


@pytest.fixture
def cluster(installer: Installer, request: pytest.FixtureRequest) -> Iterator[Deployment]:
    """Three encrypted nodes, which must end the test whole, with their data, and without an unexpected error."""
    made = installer.shared or installer.install({}, is_encrypted=True)
    installer.shared, failures = None, request.session.testsfailed
    seen = {node: len(made.events(node)) for node in made.nodes}
    made.expected_errors.clear()
    yield made
    if request.session.testsfailed == failures:
        assert_intact(made, seen)
        installer.shared = made


def assert_intact(cluster: Deployment, seen: Mapping[str, int] | None = None) -> None:
    cluster.wait_until_whole()
    assert cluster.query(TOTAL, cluster.nodes[-1]) == [20_100]
    logged = [event for node in cluster.nodes for event in cluster.events(node)[(seen or {}).get(node, 0) :]]
    assert [one for one in logged if one["level"] == "error" and one["event"] not in cluster.expected_errors] == []


def new_key(folder: Path, name: str) -> bytes:
    create_key_file(folder / name)
    return (folder / name).read_bytes()


def releases(cluster: Deployment) -> set[str]:
    return {cluster.ask("/version", node).json()["server"] for node in cluster.nodes}


@pytest.mark.full
def test_backup_and_restore(cluster: Deployment) -> None:
    folder = {"/backups/shop": f"{BACKUPS}/manual"}
    cluster.follow("backup.md", "themis-admin backup create /backups/shop", replace=folder)
    cluster.query("UPDATE 'o1' WITH {note: 'later'} IN orders")
    cluster.follow("backup.md", "themis-admin backup create /backups/shop --incremental", replace=folder)
    listed = cluster.follow("backup.md", "themis-admin backup list", "themis-admin backup verify", replace=folder)
    assert listed.count("intact") >= 2
    cluster.query("FOR d IN orders FILTER d.n > 1 REMOVE d IN orders")

    now = {"2026-12-23 14:00": str(datetime.now(UTC)), " --as": " --accept-gap --as"}
    cluster.follow("backup.md", "themis-admin backup restore /backups/shop --to", replace=folder | now)
    assert cluster.query(TOTAL.replace("orders", "orders_before")) == [20_100]
    cluster.follow("backup.md", "themis-admin backup restore /backups/shop --overwrite", node="db-1", replace=folder)
    assert cluster.query("RETURN DOCUMENT('orders/o1').note") == ["later"]


@pytest.mark.full
def test_scheduled_backups_a_new_key_and_a_dropped_collection(cluster: Deployment, tmp_path: Path) -> None:
    cluster.put_secret("backup-key", new_key(tmp_path, "key"))
    cluster.follow("backup.md", "themis-admin backup request")
    assert cluster.ask("/namespaces/shop/collections/orders", method="DELETE").is_success

    listing = f"themis-admin backup list {BACKUPS} -o wide"
    wait_for(lambda: "shop/orders" in cluster.run(listing).stdout, "the backup of the drop", WAIT_S, 2)
    folder = {"/backups/shop": BACKUPS}
    cluster.follow("restore-tenants.md", "themis-admin backup restore /backups/shop --collection", replace=folder)


@pytest.mark.full
def test_key_rotation(cluster: Deployment) -> None:
    with cluster.writing():
        assert cluster.rotate_master_key().count("rotated") == 3
        cluster.follow("encryption.md", "themis-admin encryption rotate data-key", "themis-admin encryption status")
        assert cluster.restart("db-2")


@pytest.mark.full
def test_lost_master_keys(cluster: Deployment, tmp_path: Path) -> None:
    printed = cluster.follow("encryption.md", "themis-server keys new recovery.key")
    recovery = cluster.succeed("cat recovery.key; rm recovery.key").encode() + b"\n"
    cluster.settings["encryption.recovery_public_key"] = printed.split()[-1]
    assert cluster.restart("db-2")

    cluster.stop("db-2")
    key = new_key(tmp_path, "key")
    cluster.put_secret("master-key", recovery + key)
    cluster.start("db-2")
    assert cluster.lets_rollout_continue("db-2", WAIT_S)
    assert cluster.follow("encryption.md", "themis-admin encryption rotate master-key").count("rotated") == 3
    cluster.put_secret("master-key", key)
    assert cluster.restart("db-2")


@pytest.mark.full
def test_a_lost_password(cluster: Deployment) -> None:
    cluster.follow("access.md", "themis-server reset-admin", node="db-1")
    wait_for((cluster.disk("db-1") / "data/first-login").exists, "the one-time password", WAIT_S)

    secret = commands("access.md", "themis-server print-secret").partition(" --encryption-key-file")[0]
    login = commands("access.md", "{ cat").replace("cat /var/lib/themis/data/first-login", secret)
    session = cluster.succeed(f"NEW_PASSWORD='another {PASSWORD}'\n{login}", "db-1")

    assert "admin" in cluster.succeed(f"THEMIS_TOKEN={session} themis-admin user list")
    assert "unauthenticated" in cluster.run("THEMIS_TOKEN= themis-admin status").stderr
    cluster.follow("audit.md", "themis-admin audit verify")


@pytest.mark.full
def test_a_bad_setting_stops_a_rollout_at_the_first_node(cluster: Deployment) -> None:
    with cluster.writing():
        cluster.settings["limits.drain_timeot_s"] = 10
        assert not cluster.restart("db-2")
        assert "did you mean limits.drain_timeout_s" in cluster.log("db-2").replace("THEMIS_LIMITS_", "limits.").lower()

        del cluster.settings["limits.drain_timeot_s"]
        cluster.roll_out()


@pytest.mark.full
def test_a_new_ca_stops_a_rollout_unless_it_is_rotated_in_three_steps(cluster: Deployment, tmp_path: Path) -> None:
    make_ca(tmp_path, "themis", now=datetime.now(UTC))
    (old_ca, old_key), (new_ca, key) = (
        [(folder / name).read_bytes() for name in ("ca.pem", "ca-key.pem")] for folder in (cluster.secrets, tmp_path)
    )

    def change_ca(certificates: bytes, signing_key: bytes) -> None:
        (cluster.secrets / "ca.pem").write_bytes(certificates)
        (cluster.secrets / "ca-key.pem").write_bytes(signing_key)

    cluster.trust(old_ca + new_ca)
    with cluster.writing():
        change_ca(new_ca, key)
        cluster.stop("db-2")
        cluster.start("db-2")
        cluster.wait_until_serving("db-2")
        assert not cluster.lets_rollout_continue("db-2", 10)

        for step in ((old_ca + new_ca, old_key), (old_ca + new_ca, key), (new_ca, key)):
            change_ca(*step)
            for node in reversed(cluster.nodes):
                cluster.renew_certificate(node)
            cluster.wait_until_whole()

    for node in cluster.nodes:
        assert ssl.get_server_certificate((cluster.address(node), 8080), ca_certs=str(tmp_path / "ca.pem"))


@pytest.mark.full
def test_crashes(cluster: Deployment) -> None:
    with cluster.writing(may_fail=True):
        for node in cluster.nodes:
            cluster.crash(node)


@pytest.mark.full
def test_a_full_disk(cluster: Deployment) -> None:
    def resize(size: object) -> None:
        subprocess.run(["mount", "-o", f"remount,size={size}", cluster.disk("db-1")], check=True)

    def is_degraded() -> bool:
        return "degraded" in cluster.follow("disk-full.md", "themis-admin nodes")

    cluster.expected_errors.add("disk.reserve.reached")
    with cluster.writing():
        resize(shutil.disk_usage(cluster.disk("db-1")).used + (32 << 20))
        wait_for(is_degraded, "the node's report", WAIT_S, 2)
        assert cluster.query(TOTAL, "db-1") == [20_100]
        resize("2g")
        wait_for(lambda: not is_degraded(), "the node's recovery", WAIT_S, 2)


@pytest.mark.full
def test_damaged_data(cluster: Deployment) -> None:
    cluster.expected_errors.add("storage.damaged")
    cluster.query("FOR n IN 1..3000 INSERT {text: RANDOM_TOKEN(500)} INTO filler")
    with cluster.writing():
        cluster.stop("db-1")
        damage(cluster.disk("db-1") / "data/data")
        cluster.start("db-1")
        wait_for(lambda: cluster.count("db-1", "storage.repaired"), "the repair", WAIT_S, 1)
    cluster.follow("repair.md", "themis-admin verify-shards")


@pytest.mark.full
def test_a_lost_disk(cluster: Deployment) -> None:
    with cluster.writing(may_fail=True):
        replace_disk(cluster, "db-0")
    assert sum(cluster.count(node, "cluster.founded") for node in cluster.nodes) == 1


def restart_empty(cluster: Deployment, node: str) -> None:
    waits = cluster.count(node, "node.waiting")
    cluster.lose_disk(node)
    cluster.start(node)
    wait_for(lambda: cluster.count(node, "node.waiting") > waits, "the empty node", WAIT_S, 1)


def replace_disk(cluster: Deployment, node: str) -> None:
    restart_empty(cluster, node)
    assert "exists already" in cluster.init()
    assert not cluster.ask("/health/ready", node).is_success
    cluster.follow("cluster.md", "themis-admin replace-node", node="db-2", replace={"db-1": node})


@pytest.mark.full
def test_changes_of_nodes_and_replicas(cluster: Deployment) -> None:
    with cluster.writing():
        node = cluster.add_node()
        cluster.wait_until_whole()
        cluster.follow("cluster.md", "themis-admin drain", "themis-admin undrain", replace={"db-2": "db-0"})
        assert node in cluster.succeed("themis-admin shards")
        cluster.follow("cluster.md", "themis-admin transfer-leader", replace={" db-1": ""})
        cluster.follow("cluster.md", "themis-admin set-replicas", replace={"5": "1"})
        cluster.follow("cluster.md", "themis-admin set-replicas", replace={"5": "3"})
        cluster.follow("cluster.md", "themis-admin remove-node", replace={"db-2": node})
        wait_for(lambda: cluster.count(node, "node.dismissed"), "the removed node's end", WAIT_S, 1)
        cluster.kill(cluster.nodes.pop())
    assert node not in cluster.succeed("themis-admin nodes")


@pytest.mark.full
def test_quorum_loss(cluster: Deployment) -> None:
    wait_for(lambda: cluster.ask("/health/ready?caught_up=true").is_success, "a load balancer's check", WAIT_S, 1)
    for node in cluster.nodes[1:]:
        restart_empty(cluster, node)
    assert cluster.ask("/health/ready?caught_up=true").is_success

    with cluster.offline(*cluster.nodes):
        cluster.follow(
            "quorum-loss.md",
            "themis-server recover survey",
            "themis-server recover plan",
            "themis-server recover apply",
        )


@pytest.mark.full
def test_resharding_and_tenants(cluster: Deployment) -> None:
    cluster.succeed("themis-admin namespace create acme --placement colocated")
    cluster.query(ORDERS, namespace="acme")
    with cluster.writing():
        cluster.follow("resharding.md", "themis-admin add-shard --count", replace={"=8": "=2"})
        cluster.follow("resharding.md", "themis-admin rebalance --mode", "themis-admin rebalance-status")
        cluster.follow("resharding.md", "themis-admin split-shard", "themis-admin merge-shards")
        cluster.follow("tenants.md", "themis-admin namespace move acme --dedicated", "themis-admin namespace convert")
    cluster.follow("resharding.md", "themis-admin verify-shards")
    cluster.follow("jobs.md", "themis-admin jobs")
    cluster.follow("quotas.md", "themis-admin quota set", "themis-admin quota clear")
    assert cluster.query(TOTAL, namespace="acme") == [20_100]


@pytest.mark.full
def test_more_processes(installer: Installer) -> None:
    cluster = installer.install({})
    with cluster.writing():
        cluster.settings["node.processes"] = 2
        cluster.roll_out()
    with cluster.writing(may_fail=True):
        replace_disk(cluster, "db-1")
    cluster.follow("processes.md", "themis-server health")
    assert "db-1.process-2" in cluster.succeed("themis-admin nodes")
    assert_intact(cluster)


@pytest.mark.full
def test_upgrade_rollback_and_finalize(installer: Installer) -> None:
    cluster = installer.install({}, release=PREVIOUS)
    with cluster.writing():
        for release in (CURRENT, PREVIOUS, CURRENT):
            cluster.release = release
            cluster.roll_out()
            assert releases(cluster) == {release}
        cluster.follow("upgrade.md", "themis-admin upgrade finalize")
        cluster.follow("audit.md", "themis-admin audit verify")

        cluster.release = PREVIOUS
        assert not cluster.restart("db-2", 60)
        cluster.release = CURRENT
        assert cluster.restart("db-2")
    assert_intact(cluster)


@pytest.mark.full
def test_a_single_node_returns_to_its_copies_and_is_encrypted(installer: Installer) -> None:
    need_extension()
    cluster = installer.install({"cluster.auto_finalize": True}, size=1, release=PREVIOUS)
    cluster.release = CURRENT
    cluster.roll_out()
    cluster.query("REMOVE 'o1' IN orders")
    with cluster.offline("db-0"):
        cluster.follow("upgrade.md", "mv /var/lib/themis/data", "mv /var/lib/themis/upgraded")
        cluster.release = PREVIOUS
    assert_intact(cluster)
    assert releases(cluster) == {PREVIOUS}

    cluster.release = CURRENT
    cluster.roll_out()
    cluster.is_encrypted = True
    with cluster.offline("db-0"):
        cluster.follow("data-directory.md", "cp -a", replace={"/backup/": f"{BACKUPS}/"})
        cluster.follow("recovery.md", "truncate")
        cluster.succeed(commands("encryption.md", "themis-server encrypt").partition(" --encryption-key-file")[0])
    assert_intact(cluster)
    cluster.follow("encryption.md", "themis-admin encryption status")


@pytest.mark.full
def test_a_standby_site(installer: Installer) -> None:
    def wait_for_standby(site: str) -> None:
        wait_for(lambda: f"{site}, complete" in cluster.run("themis-admin status").stdout, "the standby", WAIT_S, 2)

    cluster = installer.install({"node.datacenter": "east"}, size=1, is_encrypted=True)
    cluster.follow("standby.md", "themis-admin set-primary east")
    cluster.settings["node.datacenter"] = "west"
    cluster.add_node()
    wait_for_standby("west")
    cluster.follow("standby.md", "themis-admin set-primary west")
    wait_for_standby("east")

    cluster.kill(cluster.nodes.pop())
    printed = cluster.follow("standby.md", "themis-server recover promote --data /var/lib/themis/data --yes")

    assert "east became the primary" in printed
    cluster.wait_until_whole()
    cluster.query("INSERT {} INTO created_afterwards")
    assert_intact(cluster)


@pytest.mark.full
def test_a_lost_etcd(installer: Installer, network: Network, tmp_path: Path) -> None:
    address = f"{network.hosts[CLIENTS]}:2379"
    with ExitStack() as stack:

        def start_etcd(name: str) -> subprocess.Popen[bytes]:
            urls = [f"--{flag}-client-urls=http://{address}" for flag in ("listen", "advertise")]
            log = stack.enter_context((tmp_path / f"{name}.log").open("wb"))
            server = subprocess.Popen([etcd.program("3.4"), f"--data-dir={tmp_path / name}", *urls], stderr=log)
            stack.enter_context(server)
            stack.callback(server.kill)
            return server

        first = start_etcd("first")
        cluster = installer.install({"metadata.store": "etcd", "metadata.etcd_endpoints": [address]})
        with cluster.writing():
            first.kill()
            first.wait()
            start_etcd("empty")
            wait_for(lambda: "older than" in cluster.run("themis-admin status").stdout, "the refusal", WAIT_S, 2)
            with cluster.offline("db-2"):
                cluster.follow(
                    "etcd.md",
                    "themis-server metadata write-back",
                    "themis-server metadata write-back --yes",
                    node="db-2",
                )
        cluster.query("INSERT {} INTO created_afterwards")
        assert json.loads(cluster.succeed("themis-admin status -o json"))["findings"] == []
        assert cluster.query(TOTAL) == [20_100]
        installer.close()
