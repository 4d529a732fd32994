"""A node that backs up to an imitation of S3 reports its failures, and tells how to restore each backup."""

from __future__ import annotations

import shlex

import httpx
import pytest

from server.tests.access_client import Caller, urn
from server.tests.process import Fleet
from server.tests.unit.backup.test_s3 import Store, bucket
from themis_server.cli.admin import main
from tools import node_keys
from tools.waiting import wait_for

__all__ = ["bucket"]

pytestmark = [pytest.mark.slow, pytest.mark.skipif(node_keys.is_default(), reason="it would need a backup key")]


def test_a_denied_backup_is_a_finding_and_the_next_one_can_be_restored(bucket: Store, fleet: Fleet) -> None:
    bucket.denied = {"PUT"}
    node = fleet.start(settings={"backup.destination": "s3://bucket", "backup.interval_s": 86_400})
    with httpx.Client(base_url=node.endpoint) as http:
        caller = Caller(http)
        caller.ok("PUT", f"/entity/{urn('shop')}", {"kept": True})

        def back_up_until(state: str) -> list[str]:
            caller.ok("POST", "/api/admin/backups/request")
            wait_for(lambda: caller.ok("GET", "/api/admin/status")["health"]["state"] == state, state, every_s=0.2)
            return caller.ok("GET", "/api/admin/status")["findings"]

        (finding,) = back_up_until("degraded")
        assert "AccessDenied" in finding
        assert "none has succeeded" in finding
        bucket.denied.clear()
        assert back_up_until("healthy") == []

        schedule = caller.ok("GET", "/api/admin/backups")
        assert schedule["destination"] == "s3://bucket"
        caller.ok("DELETE", f"/entity/{urn('shop')}")
        assert main([*shlex.split(schedule["items"][-1]["restore_command"])[1:], "--overwrite"]) == 0
        assert caller.ok("GET", f"/entity/{urn('shop')}") == {"kept": True}
