"""CPU time covers a whole process tree, including threads and reaped children."""

from __future__ import annotations

import subprocess
import sys
from collections.abc import Callable
from pathlib import Path

import pytest

from benchmarks import process


@pytest.mark.skipif(not Path("/proc/self/io").exists(), reason="the kernel has no I/O accounting")
def test_writes_include_running_and_ended_children(tmp_path: Path) -> None:
    write = "import sys; open(sys.argv[1], 'wb', 0).write(bytes(8 << 20)); print(flush=True); sys.stdin.read()"
    script = '"$0" -Bc "$1" a </dev/null >/dev/null; "$0" -Bc "$1" b; true'
    command = ["sh", "-c", script, sys.executable, write]
    with subprocess.Popen(command, cwd=tmp_path, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as shell:
        shell.stdout.readline()
        assert process.written_bytes(shell.pid) == pytest.approx(16 << 20, abs=100)


def test_a_process_that_is_not_there_is_an_error() -> None:
    with subprocess.Popen(["true"]) as ended:
        pass

    with pytest.raises(ProcessLookupError):
        process.cpu_s(ended.pid)


_BURN = """
import sys, threading, time, subprocess
def burn(seconds):
    end = time.thread_time() + seconds
    while time.thread_time() < end: pass
if sys.argv[1] == "thread":
    thread = threading.Thread(target=burn, args=(0.4,)); thread.start(); thread.join()
elif sys.argv[1] == "child":
    subprocess.run([sys.executable, "-c", sys.argv[2], "self", sys.argv[2]], check=True, input=b"", capture_output=True)
elif sys.argv[1] == "grandchild":
    inner = '"$0" -Sc "$1" self; true'
    sys.exit(subprocess.run(["sh", "-c", inner, sys.executable, sys.argv[2]]).returncode)
elif sys.argv[1] == "self":
    burn(0.4)
print("done", flush=True)
sys.stdin.read()
"""


@pytest.fixture
def burnt() -> Callable[[str], float]:
    """Run a real process that burns 0.4 s of CPU in some way, and ask what it used."""

    def run(how: str) -> float:
        with subprocess.Popen(
            [sys.executable, "-S", "-c", _BURN, how, _BURN], stdin=subprocess.PIPE, stdout=subprocess.PIPE
        ) as child:
            assert child.stdout is not None
            assert child.stdout.readline() == b"done\n"
            used_s = process.cpu_s(child.pid)
            child.communicate()
        return used_s

    return run


@pytest.mark.parametrize("how", ["self", "thread", "child", "grandchild"])
def test_the_cpu_of_threads_ended_children_and_living_descendants_counts(
    burnt: Callable[[str], float], how: str
) -> None:
    assert 0.39 < burnt(how) < 1.0


def test_waiting_for_quiet_ends_at_the_first_quiet_interval(monkeypatch: pytest.MonkeyPatch) -> None:
    readings = iter([0.0, 1.0, 2.0, 2.0, 3.0])
    monkeypatch.setattr(process, "cpu_s_of", lambda _roots: next(readings))

    process.wait_until_quiet(1, timeout_s=3600)

    assert list(readings) == [3.0]
