"""The runbooks of kubernetes.md, under the chart's commands and probes."""

from __future__ import annotations

import shutil
from collections.abc import Iterator
from contextlib import closing
from datetime import UTC, datetime
from pathlib import Path

import pytest

from robustness.network import Network
from server.tests.cluster.chart.kubelet import Kubelet
from server.tests.cluster.chart.programs import render
from server.tests.cluster.chart.test_events import PODS, Release, create_secrets
from server.tests.process import wait_for
from themis_server.security.certificates import make_ca

pytestmark = [pytest.mark.full, pytest.mark.timeout(900)]

VALUES = {"defaults": "0.7", "settings": {"shards": {"count": 2}}}


@pytest.fixture
def release(network: Network, tmp_path: Path) -> Iterator[Release]:
    create_secrets(tmp_path / "secrets")
    with closing(Kubelet(tmp_path, network, "db-nodes.default.svc.cluster.local")) as kubelet:
        made = Release(kubelet, VALUES)
        made.install()
        yield made


def run(release: Release, pod: str, *words: str) -> str:
    """As `kubectl exec`."""
    inside = release.kubelet.pods[pod]
    done = release.kubelet.run(inside.host, words, inside.variables | {"THEMIS_TOKEN": release.token})
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


def restart_together(release: Release, *pods: str, maintenance: bool) -> None:
    release.objects = render(release.kubelet.folder, VALUES | {"maintenance": maintenance})
    for pod in pods:
        assert release.kubelet.stop(pod) == 0
    release.start(*pods)


def test_a_new_ca_stops_at_the_first_pod_unless_it_is_rotated_in_three_steps(release: Release, tmp_path: Path) -> None:
    kubelet, secret, new = release.kubelet, tmp_path / "secrets" / "themis-ca", tmp_path / "new"
    make_ca(new, "themis", now=datetime.now(UTC))
    (old_ca, old_key), (new_ca, new_key) = (
        [(folder / name).read_bytes() for name in ("ca.pem", "ca-key.pem")] for folder in (secret, new)
    )

    def change_secret(ca: bytes, key: bytes) -> None:
        (secret / "ca.pem").write_bytes(ca)
        (secret / "ca-key.pem").write_bytes(key)

    change_secret(new_ca, new_key)
    kubelet.stop("db-2")
    release.start("db-2")
    wait_for(lambda: kubelet.log("db-2").read_text().count('"node.ready"') == 2, "the pod to serve", 120, 1)
    assert not any(kubelet.passes("db-2", "readinessProbe") for _ in range(10))
    assert all(kubelet.passes(pod, "readinessProbe") for pod in PODS[:2])

    for step in ((old_ca + new_ca, old_key), (old_ca + new_ca, new_key), (new_ca, new_key)):
        change_secret(*step)
        release.upgrade()


def test_a_survivor_stays_ready_and_recovers_in_maintenance_mode(release: Release, tmp_path: Path) -> None:
    kubelet, survey, plan = release.kubelet, tmp_path / "db-0.json", str(tmp_path / "plan.json")
    run(release, "db-0", "themis", "shell", "-c", "FOR n IN 1..20 INSERT {n} INTO numbers")
    for pod in PODS[1:]:
        kubelet.kill(pod)
        shutil.rmtree(tmp_path / "claims" / f"data-{pod}")
    release.start(*PODS[1:])
    release.wait("startupProbe", *PODS[1:])
    assert [kubelet.passes(pod, "readinessProbe") for pod in PODS] == [True, False, False]

    restart_together(release, *PODS, maintenance=True)
    assert not kubelet.passes("db-0", "readinessProbe")
    data = ("--data", kubelet.pods["db-0"].variables["THEMIS_NODE_DATA_DIR"])
    survey.write_text(run(release, "db-0", "themis-server", "recover", "survey", *data))
    run(release, "db-0", "themis-server", "recover", "plan", str(survey), "--lost", "db-1,db-2", "--out", plan)
    run(release, "db-0", "themis-server", "recover", "apply", *data, plan, "--yes-data-may-be-lost")
    restart_together(release, *PODS, maintenance=False)

    release.wait_until_whole()
    assert "210" in run(release, "db-2", "themis", "shell", "-c", "RETURN SUM(FOR d IN numbers RETURN d.n)")
