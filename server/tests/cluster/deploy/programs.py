"""Helm and the Kubernetes API server, from conda-forge."""

from __future__ import annotations

import json
import subprocess
from collections.abc import Mapping
from pathlib import Path
from typing import Any

import pytest
import yaml

from benchmarks.peers import conda
from benchmarks.peers.peer import PeerMissingError
from tools import tree

CHART = str(tree.ROOT / "deploy" / "helm" / "themis")
RELEASE = "db"


def program(name: str) -> str:
    packages = ["kubernetes-helm=4", "kubernetes-server=1.34"]
    try:
        return str(conda.installed(tree.CACHE / "bench" / "programs", "kubernetes", packages) / name)
    except PeerMissingError as error:
        pytest.skip(str(error))


def helm(home: Path, values: Mapping[str, Any], *arguments: str) -> subprocess.CompletedProcess[str]:
    """Run Helm, which knows no cluster but that of `home/kubeconfig`."""
    return subprocess.run(
        [program("helm"), *arguments, "--values", "-"],
        input=json.dumps({"image": {"repository": "themis-server"}, **values}),
        env={"HOME": str(home), "KUBECONFIG": str(home / "kubeconfig")},
        capture_output=True,
        text=True,
        timeout=120,
        check=False,
    )


def render(home: Path, values: Mapping[str, Any]) -> dict[str, Any]:
    """Return the chart's objects by kind."""
    done = helm(home, values, "template", RELEASE, CHART)
    assert done.returncode == 0, done.stderr
    return {one["kind"]: one for one in yaml.safe_load_all(done.stdout) if one}
