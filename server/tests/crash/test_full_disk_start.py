"""A node starts on a disk without a free byte, and frees space."""

from __future__ import annotations

import base64
import os
from pathlib import Path

import pytest

from server.tests.process import Fleet, Node
from server.tests.rawhttp import exchange, request
from themis_server.storage.directory import BALLAST
from tools.waiting import wait_for

_URNS = [f"urn:themis:document:app:files:00000000-0000-4000-8000-{number:012x}" for number in range(24)]

pytestmark = pytest.mark.slow


def _put(node: Node, urn: str) -> int:
    body = b'{"pad":"%b"}' % base64.b64encode(os.urandom(600_000))
    return exchange(node.port, request("PUT", f"/entity/{urn}", body)).status


def _fill(disk: Path) -> None:
    figures = os.statvfs(disk)
    with (disk / "other").open("ab") as stream:
        os.posix_fallocate(stream.fileno(), 0, figures.f_bavail * figures.f_frsize)


def test_the_ballast_makes_room_for_a_start(small_disk: Path, tmp_path: Path) -> None:
    with Fleet(tmp_path / "logs") as fleet:
        node = fleet.start(data=small_disk / "node", settings={"storage.disk_reserve_bytes": 16 << 20})
        wait_for((small_disk / "node" / BALLAST).exists, "the ballast")
        assert {_put(node, urn) for urn in _URNS} == {201}
        assert node.stop() == 0
        _fill(small_disk)

        node.start()

        assert exchange(node.port, request("DELETE", "/namespaces/app/collections/files")).status == 200
        wait_for(lambda: _put(node, _URNS[0]) == 201, "writes to resume")
        assert node.stop() == 0
