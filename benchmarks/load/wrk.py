"""Running wrk, the load generator, and reading what it reports."""

from __future__ import annotations

import shutil
import signal
import subprocess
import time
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Self

import msgspec

_SCRIPT = Path(__file__).with_name("replay.lua")
_MARK = "REPORT "
_GRACE_S = 60.0
_ENDLESS_S = 3600
_LOOPBACK = "127.0.0.1"


class WrkError(Exception):
    """wrk is not there, failed, or saw requests fail."""


class StallError(WrkError):
    """Not one request was answered in the time: the disk stood still, or the server does."""


@dataclass(frozen=True, slots=True)
class Load:
    """What is sent: the requests in a file, by so many connections at once."""

    requests: Path
    connections: int


@dataclass(frozen=True, slots=True)
class Target:
    """A server and the requests it is sent."""

    host: str
    port: int
    requests: Path


class Report(msgspec.Struct, frozen=True):
    """What wrk saw."""

    requests: int
    duration_us: int
    bytes: int
    failed: dict[str, int]
    p50_us: int
    p99_us: int

    @property
    def requests_per_s(self) -> float:
        """Answers per second of wall clock."""
        return self.requests / (self.duration_us / 1e6)

    @property
    def answer_bytes(self) -> float:
        """Bytes of an answer on average, head included."""
        return self.bytes / self.requests if self.requests else 0.0


def parse_report(output: str) -> Report:
    """Find the line that replay.lua printed.

    Raises:
        WrkError: It is not there, or says that requests failed: a server is not faster for refusing them.
    """
    lines = [line for line in output.splitlines() if line.startswith(_MARK)]
    if len(lines) != 1:
        raise WrkError(f"wrk printed no report:\n{output.strip()}")
    report = msgspec.json.decode(lines[0].removeprefix(_MARK), type=Report)
    failed = {kind: count for kind, count in report.failed.items() if count}
    if failed:
        raise WrkError(f"of {report.requests} requests failed: {failed}")
    if not report.requests:
        raise StallError("not one request was answered")
    return report


def require() -> None:
    """Make sure that wrk is installed; raises `WrkError` that says how to install it."""
    if shutil.which("wrk") is None:
        raise WrkError("wrk is not installed; on Debian: apt-get install -y wrk (./themis doctor tells for others)")


def run(port: int, load: Load, duration_s: float, seed: int) -> Report:
    """Send a load to a port of the loopback interface for a while; raises `WrkError` if wrk or a request failed."""
    return run_spread([Target(_LOOPBACK, port, load.requests)], load.connections, duration_s, seed)


def run_spread(targets: Sequence[Target], connections: int, duration_s: float, seed: int) -> Report:
    """Send each server its own requests for a while, all at once, by one process with a thread for each.

    Args:
        targets: The servers; each gets as many of the connections.
        connections: How many there are at most; what cannot be shared out evenly is left.
        duration_s: For how long, in whole seconds.
        seed: Makes the order of the requests.

    Raises:
        WrkError: wrk failed, or a request did.
    """
    command = _command(targets, connections, duration_s, seed)
    try:
        ended = subprocess.run(command, capture_output=True, text=True, timeout=duration_s + _GRACE_S, check=False)
    except subprocess.TimeoutExpired as error:
        raise WrkError(f"wrk did not end within {duration_s + _GRACE_S:.0f} s") from error
    if ended.returncode:
        raise WrkError(f"wrk ended with {ended.returncode}: {ended.stderr.strip() or ended.stdout.strip()}")
    return parse_report(ended.stdout)


class WrkProcess:
    """A load on a port of the loopback interface that goes on until it is ended, and can be watched meanwhile."""

    def __init__(self, port: int, load: Load) -> None:
        command = _command([Target(_LOOPBACK, port, load.requests)], load.connections, _ENDLESS_S, 0)
        self._process = subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        with self._process:
            self._process.kill()

    def bytes_per_s(self, duration_s: float) -> float:
        """Wait, and return how many bytes of answers came in a second meanwhile; raises `WrkError` if wrk has ended."""
        before, began_s = self._read_bytes(), time.monotonic()
        time.sleep(duration_s)
        return (self._read_bytes() - before) / (time.monotonic() - began_s)

    def end(self) -> Report:
        """End it, and return what wrk saw; raises `WrkError` if a request failed."""
        self._process.send_signal(signal.SIGINT)
        return parse_report(self._process.communicate(timeout=_GRACE_S)[0])

    def _read_bytes(self) -> int:
        if self._process.poll() is not None:
            raise WrkError(f"wrk ended with {self._process.returncode}: {self._process.communicate()[0].strip()}")
        counters = Path(f"/proc/{self._process.pid}/io").read_text(encoding="ascii").split()
        return int(counters[counters.index("rchar:") + 1])


def _command(targets: Sequence[Target], connections: int, duration_s: float, seed: int) -> list[str]:
    each = connections // len(targets)
    command = ["wrk", "--threads", str(len(targets)), "--connections", str(each * len(targets))]
    command += ["--duration", f"{duration_s:.0f}s", "--timeout", "20s", "--script", str(_SCRIPT)]
    command += [f"http://{targets[0].host}:{targets[0].port}", "--", str(seed)]
    for target in targets:
        command += [target.host, str(target.port), str(target.requests)]
    return command
