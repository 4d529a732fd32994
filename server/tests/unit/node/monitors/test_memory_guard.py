"""The largest worker is killed when a control group's memory, less its page cache, exceeds the threshold."""

from __future__ import annotations

import os
import signal
import subprocess
import sys
from contextlib import ExitStack
from pathlib import Path

import pytest

from themis_server.node.monitors import memory_guard
from themis_server.portability import leaf_descendants

pytestmark = pytest.mark.medium

_HOLD = "import sys; held = b'x' * (int(sys.argv[1]) << 20); print(flush=True); sys.stdin.read()"


@pytest.mark.parametrize(
    "stat", ["anon 600\nshmem 300\nfile 9000", "rss 1\nshmem 200\ntotal_rss 600\ntotal_shmem 300\ncache 9000"]
)
def test_only_a_large_worker_is_killed_and_only_above_the_threshold(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, stat: str
) -> None:
    (tmp_path / "memory.stat").write_text(stat)
    with ExitStack() as stack:
        small, large = workers = [
            stack.enter_context(
                subprocess.Popen([sys.executable, "-c", _HOLD, mib], stdin=subprocess.PIPE, stdout=subprocess.PIPE)
            )
            for mib in ("1", "80")
        ]
        assert all(worker.stdout and worker.stdout.readline() for worker in workers)

        def own(pid: int) -> dict[int, int]:  # other tests may have left children
            return {child: size for child, size in leaf_descendants(pid).items() if child in (small.pid, large.pid)}

        monkeypatch.setattr(memory_guard, "leaf_descendants", own)

        memory_guard.check_memory({tmp_path: 900})
        assert own(os.getpid())[large.pid] >= 80 << 20
        memory_guard.check_memory({tmp_path: 899})
        assert large.wait(30) == -signal.SIGKILL
        memory_guard.check_memory({tmp_path: 899})
    assert small.returncode == 0
