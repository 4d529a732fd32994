"""Enforces access control in a local cluster, for chaos runs and benchmarks."""

from __future__ import annotations

import json
import os
from collections.abc import Iterator
from contextlib import contextmanager
from functools import partial
from http import HTTPStatus
from typing import Any, Final
from unittest.mock import patch

from tools import credentials
from tools.cluster import process
from tools.cluster.state import ClusterError, ClusterState, NodeState
from tools.waiting import wait_for

_USER: Final = "tester"
_TIMEOUT_S: Final = 30.0


@contextmanager
def enforced(cluster: ClusterState) -> Iterator[None]:
    """Make an open cluster enforce access, and put an admin's token into THEMIS_TOKEN meanwhile."""
    first = cluster.nodes[0]
    _change(first, "POST", "/access/users", {"name": _USER})
    _change(first, "PUT", f"/access/users/{_USER}/grants/admin?namespace=*", {})
    token = _change(first, "POST", "/access/tokens", {"user": _USER})["token"]
    _change(first, "PUT", "/access/mode", {"mode": "enforced"})
    with patch.dict(os.environ, {credentials.VARIABLE: ""}):
        for node in cluster.nodes:
            wait_for(partial(_refuses, node), f"{node.id} to enforce access", _TIMEOUT_S)
        os.environ[credentials.VARIABLE] = token
        yield


def _refuses(node: NodeState) -> bool:
    return process.ask(node, "GET", "/namespaces")[0] == HTTPStatus.UNAUTHORIZED


def _change(node: NodeState, method: str, path: str, body: object) -> Any:
    status, response = process.ask(node, method, path, body, _TIMEOUT_S)
    if status not in (HTTPStatus.OK, HTTPStatus.CREATED):
        raise ClusterError(f"{node.id} answered {method} {path} with {status}: {response.decode(errors='replace')}")
    return json.loads(response)
