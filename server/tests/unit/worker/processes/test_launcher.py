"""What holds for every child process of a node."""

import asyncio
import os
import signal
from concurrent.futures import ThreadPoolExecutor

import pytest

from themis_server.worker.processes.launcher import ChildProcess

_ECHO = """
import os
from themis_server.worker.processes.child_setup import attach

node, names = attach()
print("stray output", flush=True)
while node.recv(1):
    node.sendall(f"{[os.environ.get(name) for name in names]}\\n".encode())
"""


@pytest.mark.medium
async def test_a_child_has_no_settings_and_ends_only_when_the_node_says_so(tmp_path, monkeypatch):
    (tmp_path / "echo.py").write_text(_ECHO)
    monkeypatch.setenv("THEMIS_TOKEN", "secret")
    environment = {"PYTHONPATH": str(tmp_path), "EXTRA": "given"}

    async def answer():
        writer.write(b"?")
        return await reader.readline()

    with ThreadPoolExecutor(1) as thread:
        starting = thread.submit(ChildProcess, "echo", "THEMIS_TOKEN", "EXTRA", environment=environment)
        child = await asyncio.wrap_future(starting)
        reader, writer = await child.open_streams()
        assert await answer() == b"[None, 'given']\n"
    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        os.kill(child.process.pid, number)

    assert await answer(), "neither the end of the caller's thread nor a signal ends it"
    assert await child.end() == -signal.SIGKILL
