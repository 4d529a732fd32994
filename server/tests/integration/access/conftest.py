"""One node that enforces access, for all tests of this folder."""

from __future__ import annotations

import re
from collections.abc import Iterator

import httpx
import pytest

from server.tests.integration.access.tenants import PASSWORD, SETTINGS, Tenants
from server.tests.process import Fleet, Node
from tools import ports


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    with Fleet(tmp_path_factory.mktemp("access")) as fleet:
        started = fleet.start(
            settings=SETTINGS | {"log.level": "debug", "log.slow_request_ms": 1, "postgres.port": ports.single()}
        )
        yield started
        fleet.check_logs()
        assert not re.search(rf"themis-(token|session)-\w|{PASSWORD}", started.output())


@pytest.fixture(scope="module")
def tenants(node: Node) -> Iterator[Tenants]:
    with httpx.Client(base_url=node.endpoint, timeout=30, verify=False) as http:
        yield Tenants(http)
