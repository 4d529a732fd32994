"""Sends a single status request to a node, outside the workload. Does not raise if the node is unreachable."""

from __future__ import annotations

import json
import re
from http import HTTPStatus
from typing import Any

from tools import credentials
from tools.cluster import process

TIMEOUT_S = 1.0


def ask(endpoint: str, path: str, timeout_s: float = TIMEOUT_S) -> tuple[int, bytes]:
    """GET a path; returns status and body, (0, b"") when there is no answer in time."""
    try:
        return process.request("GET", endpoint + path, headers=credentials.authorization(), timeout_s=timeout_s)
    except ConnectionError:
        return 0, b""


def ask_json(endpoint: str, path: str, timeout_s: float = TIMEOUT_S) -> Any:
    """GET a path; returns the JSON of a 200, else None."""
    status, body = ask(endpoint, path, timeout_s)
    if status != HTTPStatus.OK:
        return None
    try:
        return json.loads(body)
    except ValueError:
        return None


def metric(endpoint: str, name: str, timeout_s: float = TIMEOUT_S) -> int | None:
    """Return the value of a counter or gauge without labels; None if the node does not report it."""
    found = re.search(rf"^{name} (\S+)$", ask(endpoint, "/metrics", timeout_s)[1].decode(), re.MULTILINE)
    return None if found is None else int(float(found[1]))
