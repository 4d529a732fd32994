"""A node and its workers run with the facilities of Linux hidden from Python."""

from __future__ import annotations

import errno
import fcntl
import os
import re
import subprocess
import sys
from pathlib import Path

import httpx
import pytest

from server.tests.process import Fleet
from themis import ThemisClient
from themis_server import portability
from themis_server.cli import main as themis_server

ANOTHER_UNIX = """
import os, sys, time

def hide(event, arguments):
    if event in ("open", "os.listdir") and str(arguments[0]).startswith(("/proc", "/sys")):
        raise FileNotFoundError(2, "hidden", arguments[0])

sys.addaudithook(hide)
system = os.uname_result(("Other", *os.uname()[1:]))
os.uname = lambda: system
del os.fdatasync, os.memfd_create, os.posix_fallocate, os.posix_fadvise, os.sched_getaffinity, time.CLOCK_BOOTTIME
"""


@pytest.fixture
def another_unix(tmp_path: Path) -> dict[str, str]:
    (tmp_path / "sitecustomize.py").write_text(ANOTHER_UNIX)
    return {"PYTHONPATH": str(tmp_path)}


@pytest.mark.slow
def test_a_node_stores_documents_and_runs_a_large_query(fleet: Fleet, another_unix: dict[str, str]) -> None:
    settings = {"encryption.key_file": "", "query.inline_max_s": 0, "http.allow_open": True}
    node = fleet.start(environment=another_unix, settings=settings)
    assert "this system has no /proc" in node.output()
    with ThemisClient([node.endpoint]) as db:
        list(db.query("FOR n IN 0..299 INSERT {n} INTO things"))
        sums = list(db.query("FOR a IN things FOR b IN things COLLECT total = a.n + b.n RETURN total"))

    assert sums == list(range(599))
    assert "process_open_fds" in httpx.get(f"{node.endpoint}/metrics", verify=False).text
    assert node.stop() == 0


@pytest.mark.medium
def test_a_node_that_cannot_tell_its_users_apart_trusts_none(fleet: Fleet, another_unix: dict[str, str]) -> None:
    node = fleet.start(environment=another_unix, settings={"encryption.key_file": ""})
    refused = httpx.get(f"{node.endpoint}/namespaces")
    assert refused.status_code == 401
    assert "themis-server reset-admin" in refused.json()["detail"]

    assert themis_server(["reset-admin", "--data", str(node.data)]) == 0
    login = {"user": "admin", "password": (node.data / "first-login").read_text().strip(), "new_password": "a new one"}
    token = httpx.post(f"{node.endpoint}/access/login", json=login).json()["token"]

    assert httpx.get(f"{node.endpoint}/namespaces", headers={"Authorization": f"Bearer {token}"}).status_code == 200


def test_files_memory_and_orphans_have_fallbacks(another_unix: dict[str, str]) -> None:
    program = """
import os, time
from themis_server import portability
from themis_server.worker.processes.memory import MemoryLimit, ProcessMemory
with portability.anonymous_file("test") as file:
    portability.allocate(file.fileno(), (1 << 20) + 1)
    portability.sync_data(file.fileno())
    assert file.read() == bytes((1 << 20) + 1)
parent, (waiting, watching) = os.getpid(), os.pipe()
if not os.fork():
    with MemoryLimit(ProcessMemory(), 1 << 20) as limit:
        held = b"x" * (32 << 20)
        print(16 << 20 < limit.used_bytes() < 48 << 20, flush=True)
    portability.die_with(parent)
    os.close(watching)
    time.sleep(30)
    print("survived")
else:
    os.close(watching)
    os.read(waiting, 1)
"""
    assert subprocess.check_output([sys.executable, "-c", program], env=another_unix, timeout=60) == b"True\n"


def test_a_failed_full_sync_is_an_error_unless_it_is_unsupported(monkeypatch: pytest.MonkeyPatch) -> None:
    failures, synced = [errno.ENOTSUP, errno.EIO], list[int]()

    def fail(descriptor: int, command: int) -> None:
        raise OSError(failures.pop(0), "failed")

    monkeypatch.setattr(fcntl, "F_FULLFSYNC", 51, raising=False)
    monkeypatch.setattr(fcntl, "fcntl", fail)
    monkeypatch.setattr(os, "fsync", synced.append)

    portability.sync_file(7)
    with pytest.raises(OSError, match="failed"):
        portability.sync_file(8)
    assert synced == [7]


def test_no_other_module_depends_on_linux() -> None:
    own = Path(portability.__file__)
    linux = re.compile(r'"/(proc|sys)/|\bos\.(fdatasync|memfd_create|posix_f|sched_|eventfd|pidfd)|CLOCK_BOOTTIME')

    assert [file for file in own.parent.rglob("*.py") if linux.search(file.read_text())] == [own]
