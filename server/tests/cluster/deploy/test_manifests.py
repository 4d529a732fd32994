"""Helm installs and upgrades the chart on a real API server, which also admits its pods as restricted ones."""

from __future__ import annotations

import json
import secrets
import shutil
import subprocess
from collections.abc import Iterator
from contextlib import ExitStack, suppress
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

import httpx
import pytest
import yaml

from robustness.network import Network
from server.tests.cluster.deploy.programs import CHART, RELEASE, helm, program, render
from themis_server import __version__
from themis_server.config import load
from themis_server.security.certificates import make_ca
from tools.waiting import wait_for

pytestmark = pytest.mark.full

URL = "https://127.0.0.1:6443"
EVERY_OPTION = {
    "image": {"repository": "themis-server", "tag": "next", "pullSecrets": [{"name": "pull"}]},
    "nodes": 5,
    "processes": 12,
    "secrets": {"encryption": "master", "backup": "backup"},
    "tls": {"extraHosts": ["*.example.org"]},
    "backup": {"s3": "s3://bucket/prefix", "credentialsSecret": "aws"},
    "settings": {
        "memory": {"budget_bytes": 1 << 32},
        "catalog": {"auto_create_namespaces": False},
        "postgres": {"port": 5432},
    },
    "spread": {"hosts": "ScheduleAnyway", "zones": "DoNotSchedule"},
    "partition": 2,
    "serviceAccountName": "themis",
    "podAnnotations": {"a": "b"},
    "podLabels": {"team": "shop"},
    "service": {"type": "NodePort", "annotations": {"a": "b"}},
    "extraVolumes": [{"name": "roots", "configMap": {"name": "roots"}}],
    "extraVolumeMounts": [{"name": "roots", "mountPath": "/etc/roots"}],
    "nodeSelector": {"disk": "ssd"},
    "tolerations": [{"key": "database", "operator": "Exists"}],
}


@pytest.fixture(scope="module")
def downloads() -> None:
    program("helm")


@pytest.fixture
def api(network: Network, tmp_path: Path) -> Iterator[httpx.Client]:
    if shutil.which("etcd") is None:
        pytest.skip("the API server needs etcd")
    token, key = secrets.token_hex(16), make_ca(tmp_path, "k", now=datetime.now(UTC)).file.with_name("ca-key.pem")
    (tmp_path / "tokens").write_text(f"{token},admin,1,system:masters\n")
    kubeconfig = {
        "clusters": [{"name": "test", "cluster": {"server": URL, "insecure-skip-tls-verify": True}}],
        "users": [{"name": "test", "user": {"token": token}}],
        "contexts": [{"name": "test", "context": {"cluster": "test", "user": "test", "namespace": "shop"}}],
        "current-context": "test",
    }
    (tmp_path / "kubeconfig").write_text(json.dumps(kubeconfig))
    flags = {
        "etcd-servers": "http://127.0.0.1:2379",
        "bind-address": "127.0.0.1",
        "advertise-address": "127.0.0.1",
        "endpoint-reconciler-type": "none",
        "cert-dir": tmp_path,
        "token-auth-file": tmp_path / "tokens",
        "service-account-issuer": URL,
        "service-account-key-file": tmp_path / "ca.pem",
        "service-account-signing-key-file": key,
        "disable-admission-plugins": "ServiceAccount",  # no controller creates them here
    }
    with ExitStack() as stack:
        log = stack.enter_context((tmp_path / "log").open("wb"))
        for command in (["etcd"], [program("kube-apiserver"), *(f"--{name}={value}" for name, value in flags.items())]):
            server = stack.enter_context(subprocess.Popen(command, cwd=tmp_path, stdout=log, stderr=log))
            stack.callback(server.kill)
        headers = {"Authorization": f"Bearer {token}"}
        client = stack.enter_context(httpx.Client(base_url=URL, headers=headers, verify=False, timeout=30))

        def is_ready() -> bool:
            assert server.poll() is None, (tmp_path / "log").read_text()[-2000:]
            with suppress(httpx.TransportError):
                return client.get("/readyz").is_success
            return False

        wait_for(is_ready, "the API server", 120, 0.5)
        yield client


def admit(api: httpx.Client, template: dict[str, Any]) -> httpx.Response:
    spec = template["spec"] | {"volumes": [*template["spec"]["volumes"], {"name": "data", "emptyDir": {}}]}
    pod = {"metadata": template["metadata"] | {"name": "pod"}, "spec": spec}
    return api.post("/api/v1/namespaces/shop/pods?dryRun=All&fieldValidation=Strict", json=pod)


def test_the_api_server_accepts_an_install_and_an_upgrade(api: httpx.Client, tmp_path: Path) -> None:
    namespace = {"name": "shop", "labels": {"pod-security.kubernetes.io/enforce": "restricted"}}
    api.post("/api/v1/namespaces", json={"metadata": namespace}).raise_for_status()
    for verb, values, tag in (("install", {}, __version__), ("upgrade", EVERY_OPTION, "next")):
        for arguments in (("lint", "--strict"), (verb, RELEASE)):
            done = helm(tmp_path, values, *arguments, CHART)
            assert done.returncode == 0, done.stdout + done.stderr

        node = api.get("/apis/apps/v1/namespaces/shop/statefulsets/db").json()["spec"]["template"]
        jobs = [job["spec"]["template"] for job in api.get("/apis/batch/v1/namespaces/shop/jobs").json()["items"]]
        budget = api.get("/apis/policy/v1/namespaces/shop/poddisruptionbudgets/db").json()["spec"]["selector"]
        services = api.get("/api/v1/namespaces/shop/services").json()["items"]
        spread = {rule["topologyKey"]: rule for rule in node["spec"]["topologySpreadConstraints"]}
        zones = spread["topology.kubernetes.io/zone"]
        assert (zones["maxSkew"], zones["labelSelector"]) == (1, budget)
        assert zones["whenUnsatisfiable"] == ("DoNotSchedule" if values else "ScheduleAnyway")
        assert len(jobs) == 1  # no controller has run the first one, as after a failed install
        for template in (node, *jobs):
            assert (response := admit(api, template)).is_success, response.text
            assert template["spec"]["containers"][0]["image"] == f"themis-server:{tag}"
            for selector in (budget["matchLabels"], *(service["spec"]["selector"] for service in services)):
                assert (selector.items() <= template["metadata"]["labels"].items()) == (template is node)

    finished = api.patch(
        "/apis/batch/v1/namespaces/shop/jobs/db-init-2/status",
        json={"status": {"succeeded": 1}},
        headers={"Content-Type": "application/merge-patch+json"},
    )
    assert finished.is_success, finished.text
    assert helm(tmp_path, EVERY_OPTION | {"nodes": 4}, "upgrade", RELEASE, CHART).returncode == 0
    assert api.get("/apis/batch/v1/namespaces/shop/jobs").json()["items"] == []
    assert api.get("/api/v1/namespaces/shop/services/db").json()["spec"]["type"] == "NodePort"

    assert admit(api, node | {"spec": node["spec"] | {"securityContext": {}}}).status_code == 403
    given = [
        one for one in node["spec"]["containers"][0]["env"] if one["name"].startswith(("THEMIS_MEM", "THEMIS_CAT"))
    ]
    config = load(None, {one["name"]: one["value"] for one in given}, {})
    assert (config.memory.budget_bytes, config.catalog.auto_create_namespaces) == (1 << 32, False)


@pytest.mark.parametrize(
    ("values", "problem"),
    [
        ({"image": {}}, "image.repository"),
        ({"replicas": 5}, "replicas"),
        ({"defaults": "0.7"}, "defaults"),
        ({"settings": {"http": {"port": 80}}}, "the chart sets it"),
        ({"backup": {"s3": "s3://bucket", "claim": "claim"}}, "choose one"),
        ({"backup": {"claim": "claim"}, "secrets": {"encryption": "key"}}, "a key for its backups"),
        ({"serviceMonitor": {"enabled": True}}, "the metrics need a token"),
    ],
)
def test_values_that_cannot_be_honored_are_refused(tmp_path: Path, values: dict[str, Any], problem: str) -> None:
    done = helm(tmp_path, values, "template", RELEASE, CHART)

    assert done.returncode == 1
    assert problem in done.stderr


def test_the_service_monitor_scrapes_each_process_once(tmp_path: Path) -> None:
    values = {"processes": 3, "serviceMonitor": {"enabled": True, "tokenSecret": "metrics"}}
    objects = [one for one in yaml.safe_load_all(helm(tmp_path, values, "template", RELEASE, CHART).stdout) if one]

    (monitor,) = [one["spec"] for one in objects if one["kind"] == "ServiceMonitor"]
    wanted = monitor["selector"]["matchLabels"].items()
    (service,) = [one for one in objects if one["kind"] == "Service" and wanted <= one["metadata"]["labels"].items()]
    ports = {port["name"]: port["port"] for port in service["spec"]["ports"]}
    assert [ports[endpoint["port"]] for endpoint in monitor["endpoints"]] == [8080, 8081, 8082]


def test_the_service_for_clients_has_the_postgres_port_if_the_nodes_open_it(tmp_path: Path) -> None:
    for values, expected in [({}, [8080]), ({"settings": {"postgres": {"port": 5432}}}, [8080, 5432])]:
        assert [port["port"] for port in render(tmp_path, values)["Service"]["spec"]["ports"]] == expected


def test_the_values_of_the_previous_chart_select_nothing_new(tmp_path: Path) -> None:
    added = ("maintenance", "service", "serviceMonitor", "preStopSeconds", "podLabels", "extraVolumes")

    objects = render(tmp_path, dict.fromkeys(added))  # as with --reuse-values

    assert objects["StatefulSet"]["spec"]["template"]["spec"]["containers"][0]["command"] == ["themis-server", "start"]


def test_a_pod_without_a_zone_does_not_start_if_zones_are_required(tmp_path: Path) -> None:
    pod = render(tmp_path, {"spread": {"zones": "DoNotSchedule"}})["StatefulSet"]["spec"]["template"]

    done = subprocess.run(pod["spec"]["initContainers"][0]["command"], capture_output=True, text=True, check=False)

    assert (done.returncode, len(done.stderr.splitlines())) == (1, 1)
    assert "no label topology.kubernetes.io/zone" in done.stderr
